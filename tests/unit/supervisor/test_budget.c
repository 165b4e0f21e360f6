/* SPDX-License-Identifier: MIT */
/* Simulates daemons that share a server with 100 connections, in steps of 20 ms. */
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

UNIT_SUITE("supervisor/budget", a_second_daemon_gets_its_first_workers_and_the_server_is_never_full,
	further_workers_yield_to_the_application_and_first_ones_do_not,
	consumers_share_the_option_evenly_by_their_sessions,
	without_a_server_only_first_workers_run)
