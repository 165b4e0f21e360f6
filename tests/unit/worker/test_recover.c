/* SPDX-License-Identifier: MIT */
/* Tests which step recover_decide chooses after each result of a transaction. */
#include "worker/batch/batch.h"

#include "unit.h"

#include <stdio.h>
#include <string.h>

enum fact {
	/* The first group of facts describes the current try of the transaction. */
	ONE_CALL = 1 << 0,
	GIVEN_UP = 1 << 1,
	ISOLATED = 1 << 2,
	LEASED = 1 << 3,
	ENDED_BATCH = 1 << 4,
	JOINED = 1 << 5,
	/* The second group of facts describes the message that caused the failure. */
	REJECTS = 1 << 6,
	SAYS_DONE = 1 << 7,
	REPEATS = 1 << 8,
	AGAIN = 1 << 9,
	/* The third group of facts describes the earlier tries of the transaction. */
	WAS_AGAIN = 1 << 10,
	WAS_ONE_BY_ONE = 1 << 11,
	WAS_REOPENED = 1 << 12,
	WAS_REPEATED = 1 << 13, /* The transaction was repeated three times. */
	WAS_REPEATED_MOST = 1 << 14,
	WAS_WATCHED = 1 << 15,
	N_FACTS = 16,
};

enum { NOBODY = 9 };

struct row {
	const char *what;
	enum rc rc;
	unsigned n_jobs, n_runnable, culprit;
	const char *sqlstate;
	unsigned facts;
	enum step step;
	enum outcome outcome;
};

static struct config_sqlstate done_if_there = {.state = "23505", .rc = RC_OK};
static const struct config_route route = {.sqlstates = &done_if_there, .n_sqlstates = 1};

static struct recovery decide(const struct row *r)
{
	static struct host_item items[3];
	static struct tx_result t;
	const struct tries before = {.repeats = (r->facts & WAS_REPEATED_MOST) != 0 ? 4
			: (r->facts & WAS_REPEATED) != 0                            ? 3
										    : 0,
		.look_ms = (r->facts & WAS_WATCHED) != 0,
		.is_performing_again = (r->facts & WAS_AGAIN) != 0,
		.is_one_by_one = (r->facts & WAS_ONE_BY_ONE) != 0,
		.is_reopened = (r->facts & WAS_REOPENED) != 0};
	t = (struct tx_result){.rc = r->rc,
		.n_jobs = r->n_jobs,
		.n_runnable = r->n_runnable,
		.items = items,
		.look_ms = r->n_runnable == 1 && strcmp(r->sqlstate, "57014") == 0,
		.report = {.failed = r->culprit < r->n_runnable ? r->culprit : r->n_runnable,
			.has_ended_batch = (r->facts & ENDED_BATCH) != 0,
			.suspects_join = (r->facts & JOINED) != 0},
		.was_one_call = (r->facts & ONE_CALL) != 0,
		.has_given_up = (r->facts & GIVEN_UP) != 0,
		.is_isolated = (r->facts & ISOLATED) != 0,
		.must_wait = (r->facts & LEASED) != 0};
	(void)snprintf(t.err.sqlstate, sizeof t.err.sqlstate, "%s", r->sqlstate);
	for (unsigned i = 0; i < r->n_runnable; i++) {
		const unsigned own = i == r->culprit ? r->facts : SAYS_DONE;
		items[i].outcome = (own & SAYS_DONE) != 0 ? HOST_DONE
			: (own & REJECTS) != 0            ? HOST_REJECT
							  : HOST_RETRY;
		items[i].is_repeated = (own & REPEATS) != 0;
		items[i].is_again = (own & AGAIN) != 0;
		(void)snprintf(items[i].err.sqlstate, sizeof items[i].err.sqlstate, "%s",
			i == r->culprit ? r->sqlstate : "");
	}
	return recover_decide(&route, &before, &t);
}

/* clang-format off */
static const struct row rows[] = {
	{"committed", RC_OK, 3, 3, NOBODY, "", 0, STEP_STOP, OUTCOME_DONE},
	{"all keys exist", RC_OK, 3, 0, NOBODY, "", 0, STEP_STOP, OUTCOME_DONE},
	{"no answer to COMMIT", RC_UNKNOWN, 3, 3, NOBODY, "", 0, STEP_STOP, OUTCOME_LOST},
	{"the disk is full", RC_UNAVAILABLE, 1, 1, 0, "53100", 0, STEP_STOP, OUTCOME_LOST},

	{"one asks for a retry", RC_RETRY, 1, 1, 0, "", 0, STEP_STOP, OUTCOME_PARKED},
	{"one is rejected", RC_RETRY, 1, 1, 0, "", REJECTS, STEP_STOP, OUTCOME_PARKED},
	{"the only new one fails", RC_RETRY, 3, 1, 0, "23514", 0, STEP_STOP, OUTCOME_PARKED},
	{"its COMMIT fails", RC_REJECT, 1, 1, NOBODY, "23514", 0, STEP_STOP, OUTCOME_PARKED},

	{"one of several fails", RC_RETRY, 3, 3, 1, "23514", 0, STEP_CUT, OUTCOME_ALONE},
	{"their COMMIT fails", RC_REJECT, 3, 3, NOBODY, "23514", ONE_CALL, STEP_STOP, OUTCOME_ALONE},
	{"their gate fails", RC_RETRY, 3, 3, NOBODY, "22012", 0, STEP_STOP, OUTCOME_ALONE},
	{"handle_batch fails", RC_RETRY, 3, 3, NOBODY, "", ONE_CALL, STEP_ONE_BY_ONE, OUTCOME_ALONE},
	{"the claim fails", RC_RETRY, 3, 0, NOBODY, "", JOINED, STEP_STOP, OUTCOME_ALONE},
	{"and again", RC_RETRY, 3, 3, NOBODY, "", ONE_CALL | WAS_ONE_BY_ONE, STEP_STOP, OUTCOME_ALONE},
	{"joined rows fail", RC_RETRY, 3, 3, NOBODY, "42703", JOINED, STEP_ONE_BY_ONE, OUTCOME_ALONE},
	{"one joined row fails", RC_RETRY, 1, 1, 0, "42703", JOINED, STEP_ONE_BY_ONE, OUTCOME_PARKED},

	{"a type may have changed", RC_RETRY, 1, 1, 0, "22P02", 0, STEP_REOPEN, OUTCOME_PARKED},
	{"also if it is rejected", RC_RETRY, 1, 1, 0, "42804", REJECTS, STEP_REOPEN, OUTCOME_PARKED},
	{"but only once", RC_RETRY, 1, 1, 0, "22P02", WAS_REOPENED, STEP_STOP, OUTCOME_PARKED},
	{"and not at COMMIT", RC_RETRY, 1, 1, NOBODY, "42804", 0, STEP_STOP, OUTCOME_PARKED},

	{"its row is there", RC_RETRY, 1, 1, 0, "23505", SAYS_DONE, STEP_MARK_DONE, OUTCOME_PARKED},
	{"as COMMIT finds", RC_REJECT, 1, 1, NOBODY, "23505", 0, STEP_MARK_DONE, OUTCOME_PARKED},
	{"of the first, which ran alone", RC_RETRY, 3, 3, 0, "23505", SAYS_DONE | ENDED_BATCH, STEP_MARK_DONE, OUTCOME_ALONE},
	{"unless in one call", RC_RETRY, 3, 3, 0, "23505", SAYS_DONE | ENDED_BATCH | ONE_CALL, STEP_CUT, OUTCOME_ALONE},
	{"of one among others", RC_RETRY, 3, 3, 0, "23505", SAYS_DONE, STEP_CUT, OUTCOME_ALONE},
	{"of a joined row", RC_RETRY, 1, 1, 0, "23505", SAYS_DONE | JOINED, STEP_ONE_BY_ONE, OUTCOME_PARKED},
	{"the handler says otherwise", RC_RETRY, 1, 1, 0, "23505", REJECTS, STEP_STOP, OUTCOME_PARKED},

	{"one meets a deadlock", RC_RETRY, 1, 1, 0, "40P01", 0, STEP_REPEAT, OUTCOME_PARKED},
	{"for the fourth time", RC_RETRY, 1, 1, 0, "40P01", WAS_REPEATED, STEP_REPEAT, OUTCOME_PARKED},
	{"for the fifth time", RC_RETRY, 1, 1, 0, "40P01", WAS_REPEATED_MOST, STEP_STOP, OUTCOME_PARKED},
	{"its COMMIT is in conflict", RC_RETRY, 1, 1, NOBODY, "40001", ISOLATED, STEP_REPEAT, OUTCOME_PARKED},
	{"its claim is", RC_RETRY, 1, 0, NOBODY, "40001", ISOLATED, STEP_REPEAT, OUTCOME_PARKED},
	{"their claim is", RC_RETRY, 3, 0, NOBODY, "40P01", 0, STEP_REPEAT, OUTCOME_CONFLICT},
	{"several meet a deadlock", RC_RETRY, 3, 3, 1, "40P01", 0, STEP_STOP, OUTCOME_CONFLICT},
	{"one of several meets a lock", RC_RETRY, 3, 3, 1, "55P03", GIVEN_UP, STEP_CUT_BLOCKED, OUTCOME_CONFLICT},
	{"nobody knows which", RC_RETRY, 3, 3, NOBODY, "55P03", GIVEN_UP | ONE_CALL, STEP_STOP, OUTCOME_CONFLICT},
	{"one has waited in full", RC_RETRY, 1, 1, 0, "55P03", GIVEN_UP, STEP_STOP, OUTCOME_PARKED},
	{"nobody saw why it was cancelled", RC_RETRY, 1, 1, 0, "57014", 0, STEP_WATCH, OUTCOME_PARKED},
	{"not even then", RC_RETRY, 1, 1, 0, "57014", WAS_WATCHED, STEP_STOP, OUTCOME_PARKED},

	{"one asks to be repeated", RC_RETRY, 1, 1, 0, "", REPEATS, STEP_REPEAT, OUTCOME_PARKED},
	{"one of several does", RC_RETRY, 3, 3, 1, "", REPEATS, STEP_GIVE_BACK, OUTCOME_ALONE},
	{"the level has risen", RC_RETRY, 3, 3, 1, "23514", ISOLATED, STEP_GIVE_BACK, OUTCOME_ALONE},

	{"the effect has not happened", RC_RETRY, 1, 1, 0, "", AGAIN, STEP_PERFORM_AGAIN, OUTCOME_PARKED},
	{"twice in a row", RC_RETRY, 1, 1, 0, "", AGAIN | WAS_AGAIN, STEP_STOP, OUTCOME_PARKED},
	{"a conflict after an open call", RC_RETRY, 1, 1, 0, "40001", LEASED, STEP_STOP, OUTCOME_PARKED},
	{"a row after an open call", RC_REJECT, 1, 1, NOBODY, "23505", LEASED, STEP_STOP, OUTCOME_PARKED},
};
/* clang-format on */

START_TEST(each_try_has_its_step_and_its_outcome)
{
	for (const struct row *r = rows; r < rows + sizeof rows / sizeof rows[0]; r++) {
		struct recovery got = decide(r);
		ck_assert_msg(got.step == r->step && got.outcome == r->outcome,
			"%s: step %d and outcome %d, not %d and %d", r->what, got.step, got.outcome,
			r->step, r->outcome);
	}
}
END_TEST

/* Returns whether a recovery step is possible, and cannot be repeated for ever. */
static bool is_sound(const struct row *r, enum step step)
{
	if (r->rc != RC_RETRY && r->rc != RC_REJECT)
		return step == STEP_STOP; /* Work that may be committed must never run again. */
	switch (step) {
	case STEP_REPEAT:
		return (r->facts & (WAS_REPEATED_MOST | LEASED)) == 0;
	case STEP_PERFORM_AGAIN:
		return (r->facts & WAS_AGAIN) == 0 && r->n_runnable == 1;
	case STEP_WATCH:
		return (r->facts & (WAS_WATCHED | LEASED)) == 0;
	case STEP_MARK_DONE:
		return r->n_runnable != 0 && strcmp(r->sqlstate, "23505") == 0;
	case STEP_CUT:
	case STEP_CUT_BLOCKED:
		return r->n_runnable > 1 && r->culprit < r->n_runnable;
	case STEP_GIVE_BACK:
		return r->n_jobs > 1;
	case STEP_ONE_BY_ONE:
		return (r->facts & WAS_ONE_BY_ONE) == 0;
	case STEP_REOPEN:
		return (r->facts & WAS_REOPENED) == 0 && r->n_runnable == 1;
	case STEP_STOP:
		break;
	}
	return true;
}

START_TEST(whatever_the_facts_are_the_tries_come_to_an_end_and_no_company_is_blamed)
{
	for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
		struct row r = rows[i];
		for (r.facts = 0; r.facts < 1u << N_FACTS; r.facts++) {
			struct recovery got = decide(&r);
			if (!is_sound(&r, got.step) ||
				(got.outcome == OUTCOME_PARKED && r.n_runnable > 1))
				ck_abort_msg("%s with facts %#x: step %d, outcome %d", r.what,
					r.facts, got.step, got.outcome);
		}
	}
}
END_TEST

UNIT_SUITE("worker/recover", each_try_has_its_step_and_its_outcome,
	whatever_the_facts_are_the_tries_come_to_an_end_and_no_company_is_blamed)
