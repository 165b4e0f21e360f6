/* SPDX-License-Identifier: MIT */
/* Simulates daemons that share a server with 100 connections, in steps of 20 ms, and
 * tests single decisions. */
#include "supervisor/budget.h"

#include "unit.h"

#include <sys/param.h>

enum { LIMIT = 100, RESERVE = 10, CONSUMERS = 20, STEP_MS = 20, LOGIN_MS = 100 };

struct daemon {
	struct budget budget;
	struct budget_facts facts;
	struct claimant all[CONSUMERS];
	size_t n;
	uint32_t sessions;
};

struct server {
	struct daemon daemons[2];
	uint64_t now_ms;
	uint32_t of_application, most_used;
};

static void begin(struct daemon *d, size_t n, uint32_t wanted)
{
	*d = (struct daemon){.n = n};
	for (size_t i = 0; i < n; i++)
		d->all[i] = (struct claimant){.wanted = wanted, .cost = 1};
}

static uint32_t used(const struct server *s)
{
	return s->of_application + s->daemons[0].sessions + s->daemons[1].sessions;
}

/* A worker measures after its login, and some worker does every three seconds. */
static void step(struct server *s, struct daemon *d)
{
	uint32_t granted = 0;
	d->facts.now_ms = s->now_ms;
	(void)budget_decide(&d->budget, &d->facts, d->all, d->n);
	for (size_t i = 0; i < d->n; i++)
		granted += (d->all[i].running = d->all[i].granted) * d->all[i].cost;
	const bool logs_in = granted > d->sessions && s->now_ms >= d->budget.round_ms + LOGIN_MS;
	d->sessions = logs_in ? granted : MIN(d->sessions, granted);
	d->facts.is_logging_in = granted > d->sessions;
	const uint32_t others = used(s) - d->sessions;
	if (logs_in || (d->sessions != 0 && s->now_ms >= d->facts.capacity.at_ms + 3000))
		d->facts.capacity =
			(struct capacity){s->now_ms, LIMIT - MIN(others, LIMIT), RESERVE};
	s->most_used = MAX(s->most_used, used(s));
}

static void run(struct server *s, uint32_t seconds)
{
	for (uint32_t ms = 0; ms < seconds * 1000; ms += STEP_MS) {
		s->now_ms += STEP_MS;
		step(s, &s->daemons[0]);
		step(s, &s->daemons[1]);
	}
}

static void expect_between(const struct daemon *d, uint32_t least, uint32_t most)
{
	for (size_t i = 0; i < d->n; i++)
		ck_assert_msg(d->all[i].granted >= least && d->all[i].granted <= most,
			"consumer %zu has %u", i, d->all[i].granted);
}

START_TEST(a_second_daemon_gets_its_first_workers_and_the_server_is_never_full)
{
	for (uint32_t delay_s = 0; delay_s < 8; delay_s++) {
		struct server s = {.now_ms = 100000, .of_application = 5};
		begin(&s.daemons[0], CONSUMERS, 8);
		run(&s, delay_s);
		begin(&s.daemons[1], CONSUMERS, 8);
		run(&s, 20);
		expect_between(&s.daemons[0], 1, 4);
		expect_between(&s.daemons[1], 1, 4);
		run(&s, 20);
		ck_assert_uint_eq(used(&s), LIMIT - RESERVE);
		ck_assert_uint_lt(s.most_used, LIMIT);
	}
}
END_TEST

START_TEST(further_workers_yield_to_the_application_and_first_ones_do_not)
{
	struct server s = {.now_ms = 100000};
	begin(&s.daemons[0], 10, 16);
	run(&s, 5);
	expect_between(&s.daemons[0], 9, 9);
	s.of_application = 10;
	run(&s, 4);
	expect_between(&s.daemons[0], 8, 8);
	s.of_application = 89;
	run(&s, 4);
	expect_between(&s.daemons[0], 1, 1);
	begin(&s.daemons[1], 1, 1);
	run(&s, 1);
	expect_between(&s.daemons[1], 1, 1);
}
END_TEST

START_TEST(consumers_share_the_option_evenly_by_their_sessions)
{
	struct server s = {.now_ms = 100000};
	struct daemon *d = &s.daemons[0];
	begin(d, 3, 1);
	d->facts.most = 13;
	d->all[0].wanted = 32;
	run(&s, 3);
	ck_assert_uint_eq(d->all[0].granted, 11);
	d->all[1].wanted = 32;
	run(&s, 3);
	ck_assert(d->all[0].granted == 6 && d->all[1].granted == 6);
	d->all[2].cost = 5;
	run(&s, 3);
	ck_assert(d->all[0].granted == 4 && d->all[1].granted == 4 && d->all[2].granted == 1);
}
END_TEST

START_TEST(without_a_server_only_first_workers_run)
{
	struct daemon d;
	begin(&d, CONSUMERS, 4);
	for (d.facts.now_ms = 100000; d.facts.now_ms < 103500; d.facts.now_ms += STEP_MS) {
		(void)budget_decide(&d.budget, &d.facts, d.all, d.n);
		d.facts.is_logging_in = true;
	}
	expect_between(&d, 1, 1);
}
END_TEST

/* ---- single decisions ------------------------------------------------------------------------ */

enum { NOW = 100000 };

/* clang-format off */
#define SERVER(age_ms, sessions) .capacity = {NOW - (age_ms), sessions, RESERVE}
#define UNTOLD(age_ms) .capacity = {NOW - (age_ms), .is_unlimited = true}
#define PROXY .capacity = {NOW, .is_unlimited = true, .is_indirect = true}
#define HAS(n, wanted) {wanted, n, 1, n, .least = 1}
#define NEW(cost) {1, 0, cost, 0, .least = 1}

static const struct decision {
	const char *title;
	struct budget before;
	struct budget_facts facts;
	struct claimant all[3];
	uint32_t granted[3];
	struct budget after;
	bool is_soon;
} decisions[] = {
	{"nobody wants more", {.held_ms = NOW - 1}, {SERVER(0, 100)}, {HAS(1, 1)}, {1}},
	{"a round takes a third", {0}, {SERVER(1499, 20)}, {HAS(1, 20)}, {4}, {NOW}, true},
	{"draining sessions count", {0}, {SERVER(0, 20), .draining = 6}, {HAS(1, 20)},
		{2}, {NOW}, true},
	{"ending workers count", {0}, {SERVER(0, 20)}, {{20, 7, 1, 1}}, {2}, {NOW}, true},
	{"the reserve stays free", {0}, {SERVER(0, 11)}, {HAS(1, 20)}, {1}},
	{"a round waits for its logins", {NOW - 2999}, {SERVER(0, 20), .is_logging_in = true},
		{HAS(1, 20)}, {1}, {NOW - 2999}, true},
	{"but not for ever", {NOW - 3000}, {SERVER(0, 20), .is_logging_in = true},
		{HAS(1, 20)}, {4}, {NOW}, true},
	{"slow logins are part of the next round", {NOW - 3000}, {SERVER(0, 21)},
		{{20, 3, 1, 3, .logging_in = 2}, HAS(1, 20)}, {3, 2}, {NOW}, true},
	{"and their consumer waits for them", {NOW - 3000}, {SERVER(0, 30)},
		{{20, 1, 1, 1, .logging_in = 1}}, {1}, {NOW - 3000}},
	{"the capacity is older than the round", {NOW - 100}, {SERVER(101, 20)}, {HAS(1, 20)},
		{1}, {NOW - 100}},
	{"the capacity is not fresh", {0}, {SERVER(1500, 20)}, {HAS(1, 20)}, {1}},
	{"but all workers are busy", {0}, {SERVER(50000, 20), .logged_in = 1}, {HAS(1, 20)},
		{2}, {NOW}, true},
	{"a pool has its eight until they have ended", {0}, {PROXY},
		{{20, 9, 1, 9, .least = 1}, HAS(1, 20)}, {5, 1}},
	{"the machine has just started", {0}, {.now_ms = 1000}, {HAS(3, 20)}, {3}},
	{"connections were lacking", {.calm_until_ms = NOW + 1}, {SERVER(0, 20)}, {HAS(1, 20)},
		{1}, {.calm_until_ms = NOW + 1}},
	{"a server that does not tell admits all", {0}, {UNTOLD(9999), .most = 12}, {HAS(1, 20)},
		{12}, {NOW}, true},
	{"unless its answer is stale", {0}, {UNTOLD(10000)}, {HAS(1, 20)}, {1}},
	{"the fewest workers come first", {0}, {SERVER(0, 18)}, {HAS(3, 9), HAS(2, 9)},
		{3, 3}, {NOW}, true},
	{"in either order", {0}, {SERVER(0, 18)}, {HAS(2, 9), HAS(3, 9)}, {3, 3}, {NOW}, true},
	{"unless they are enough", {0}, {SERVER(0, 18)}, {HAS(2, 2), HAS(3, 9)},
		{2, 4}, {NOW}, true},
	{"all sessions of a worker must fit", {0}, {UNTOLD(0), .most = 10},
		{{9, 1, 2, 1}, {1, 5, 1, 1}}, {2, 1}, {NOW}, true},
	{"ranges add eight to a pool", {0}, {PROXY}, {HAS(1, 20), HAS(1, 3), {9, 9, 1, 9, .least = 9}},
		{7, 3, 9}, {NOW}, true},
	{"programs count there", {0}, {PROXY}, {{20, 1, 1, 1, .least = 1, .has_programs = true}},
		{5}, {NOW}, true},
	{"unless the option says more", {0}, {PROXY, .most = 14, .occasional = 2}, {HAS(1, 20)},
		{12}, {NOW}, true},
	{"other roles need room", {0}, {SERVER(0, 13), .occasional = 2}, {HAS(1, 20)}, {1}},

	{"but when they use it, nobody yields", {0}, {SERVER(0, 15), .occasional = 2}, {HAS(5, 5)},
		{5}},
	{"a lack takes workers back", {0}, {SERVER(9999, 12)}, {HAS(5, 5)},
		{2}, {.calm_until_ms = NOW + 5000}},
	{"unless it is stale", {0}, {SERVER(10000, 12)}, {HAS(5, 5)}, {5}},
	{"or may come from our logins", {0}, {.capacity = {NOW, 13, RESERVE, .unsure = 2}},
		{HAS(5, 9)}, {5}},
	{"a first worker stays", {0}, {SERVER(0, 10)}, {HAS(1, 5)}, {1}},
	{"unwanted workers are no lack", {0}, {SERVER(0, 14)}, {HAS(5, 2)}, {2}},
	{"nor is an uneven share", {0}, {SERVER(0, 16)}, {HAS(5, 9), HAS(1, 9)}, {3, 1}},
	{"also beside unwanted workers", {0}, {SERVER(0, 17)}, {HAS(5, 9), HAS(1, 9), HAS(4, 1)},
		{3, 1, 1}},

	{"few first workers log in blindly", {0}, {0}, {NEW(2), NEW(2), NEW(2)},
		{1, 1, 0}, {NOW, NOW}, true},
	{"the others wait for them", {NOW - 1}, {.is_logging_in = true}, {NEW(1)},
		{0}, {NOW - 1, NOW}, true},
	{"for one round", {NOW - 1, NOW - 3000}, {.is_logging_in = true}, {NEW(5), NEW(5)},
		{1, 1}, {NOW, NOW}, true},
	{"they may use half of the reserve", {0}, {SERVER(0, 11)}, {NEW(1), NEW(1), NEW(1)},
		{1, 1, 0}, {NOW, NOW}, true},
	{"they wait for another daemon", {0, NOW - 5999}, {SERVER(0, 5)}, {NEW(1)},
		{0}, {0, NOW - 5999}, true},
	{"until it should have yielded", {0, NOW - 6000}, {SERVER(0, 5)}, {NEW(5), NEW(5)},
		{1, 1}, {NOW, NOW}, true},
	{"a server that does not tell admits them", {0}, {UNTOLD(0)}, {NEW(5), HAS(3, 9), NEW(5)},
		{1, 3, 1}, {NOW, NOW}, true},
};
/* clang-format on */

START_TEST(each_fact_has_its_effect_on_a_decision)
{
	for (size_t i = 0; i < sizeof decisions / sizeof decisions[0]; i++) {
		struct decision d = decisions[i];
		size_t n = 0;
		while (n < 3 && d.all[n].cost != 0)
			n++;
		d.facts.now_ms = d.facts.now_ms != 0 ? d.facts.now_ms : NOW;
		const bool is_soon = budget_decide(&d.before, &d.facts, d.all, n);
		for (size_t k = 0; k < n; k++)
			ck_assert_msg(d.all[k].granted == d.granted[k], "%s: consumer %zu has %u",
				d.title, k, d.all[k].granted);
		ck_assert_msg(memcmp(&d.before, &d.after, sizeof d.after) == 0, "%s", d.title);
		ck_assert_msg(is_soon == d.is_soon, "%s", d.title);
	}
}
END_TEST

START_TEST(sessions_are_allowed_unless_they_are_known_not_to_fit)
{
	struct budget_facts f = {NOW, {NOW, 20, RESERVE, .unsure = 2}};
	ck_assert(budget_allows(&f, 12) && !budget_allows(&f, 13));
	f.most = 50;
	ck_assert(!budget_allows(&f, 13));
	f.capacity.at_ms = 0;
	ck_assert(budget_allows(&f, 50) && !budget_allows(&f, 51));
}
END_TEST

UNIT_SUITE("supervisor/budget", a_second_daemon_gets_its_first_workers_and_the_server_is_never_full,
	further_workers_yield_to_the_application_and_first_ones_do_not,
	consumers_share_the_option_evenly_by_their_sessions,
	without_a_server_only_first_workers_run, each_fact_has_its_effect_on_a_decision,
	sessions_are_allowed_unless_they_are_known_not_to_fit)
