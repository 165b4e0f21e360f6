/* SPDX-License-Identifier: MIT */
/* Tests which of the lost deliveries of a key runs, and which are left to their causes. */
#include "ctl/recover/plan.h"
#include "unit.h"

/* A delivery is a letter for its outcome, and one for its fingerprint.  `verdicts` has a letter for
 * each: r run, f failed, x refused, m mismatch, and - for nothing. */
static const struct {
	const char *deliveries, *verdicts;
	bool is_ordered;
} keys[] = {
	{"Da Ua Mb Cb", "r-m-"},
	{"Ua Da", "-r"},
	{"Ua Ua", "r-"},
	{"Pa Pa Pb", "mmr"},
	{"Pa Pb Ca", "mr-"},
	{"Pa Pb Ua", "rm-"},
	{"Fa Ca", "x-"},
	{"Fa Ua", "r-"},
	{"Fa Ra", "-r"},
	{"Fa Db", "mr"},
	{"Ca", "r"},
	{"?a Ua", "r-"},
	{"?a ?b", "ff"},
	{"?a ?b Ua", "rm-"},
	{"Fa Pb Ub", "rr-", true},
	{"Da Mb Ua", "rm-", true},
};

static void check_key(size_t which)
{
	static const char outcomes[] = "?UDPRCFM", verdicts[] = "rufxmeo-";
	const size_t n = strlen(keys[which].verdicts);
	struct plan plan = {0};
	char found[8] = "";
	for (size_t i = 0; i < 2 * n; i++) { /* Each page is there twice. */
		const char *d = keys[which].deliveries + 3 * (i % n);
		plan_add(&plan,
			&(struct lacking){.id = i % n,
				.consumer = "c",
				.key = "k",
				.fingerprint = bytes_of(d + 1, 1),
				.outcome = (enum journal_outcome)(strchr(outcomes, *d) - outcomes),
				.verdict = *d == 'M' ? VERDICT_MISMATCH : VERDICT_RUN,
				.is_ordered = keys[which].is_ordered,
				.cause_consumer = "",
				.cause_key = ""});
	}
	plan_decide(&plan);
	for (size_t i = 0; i < n; i++)
		found[i] = verdicts[plan_verdict(&plan, i, 0)];
	ck_assert_msg(
		strcmp(found, keys[which].verdicts) == 0, "%s: %s", keys[which].deliveries, found);
	plan_done(&plan);
}

START_TEST(only_the_delivery_runs_that_had_won)
{
	for (size_t i = 0; i < sizeof keys / sizeof keys[0]; i++)
		check_key(i);
}
END_TEST

START_TEST(a_chain_is_left_to_its_first_lost_cause)
{
	static const char *const chain[][2] = {{"3", "2"}, {"2", "1"}, {"1", "0"}};
	struct plan plan = {0};
	for (size_t i = 0; i < 3; i++)
		plan_add(&plan,
			&(struct lacking){.id = i,
				.consumer = "c",
				.key = chain[i][0],
				.outcome = JOURNAL_WAS_DONE,
				.cause_consumer = "c",
				.cause_key = chain[i][1]});
	plan_decide(&plan);
	ck_assert_int_eq(plan_verdict(&plan, 0, 0), VERDICT_FOLLOWS);
	ck_assert_int_eq(plan_verdict(&plan, 1, 0), VERDICT_FOLLOWS);
	ck_assert_int_eq(plan_verdict(&plan, 2, 0), VERDICT_RUN);
	plan_done(&plan);
}
END_TEST

UNIT_SUITE("ctl/recover/plan", only_the_delivery_runs_that_had_won,
	a_chain_is_left_to_its_first_lost_cause)
