/* SPDX-License-Identifier: MIT */
#include "stats/alone.h"

#include "unit.h"

#include <signal.h>
#include <sys/wait.h>
#include <unistd.h>

static int fd;
static struct stats *stats;
static struct stats_slot *a, *b, *c;

static void create(void)
{
	struct err err;
	ck_assert_int_eq(stats_create(NULL, &fd, &stats, &err), RC_OK);
	a = stats_slot_take(stats, STATS_WORKER, "orders", 0);
	b = stats_slot_take(stats, STATS_WORKER, "orders", 1);
	c = stats_slot_take(stats, STATS_WORKER, "billing", 0);
}

static void destroy(void)
{
	stats_unmap(stats);
	(void)close(fd);
}

START_TEST(nothing_begins_while_one_is_to_run_alone)
{
	create();
	ck_assert(alone_enter(stats, a));
	ck_assert(alone_enter(stats, c));
	ck_assert(alone_ask(stats, a));
	ck_assert(!alone_enter(stats, b));
	ck_assert(!alone_ask(stats, b));
	ck_assert(alone_has_others(stats, a));
	alone_leave(stats, c);
	ck_assert(!alone_enter(stats, c));
	ck_assert(!alone_has_others(stats, a));
	ck_assert(alone_enter(stats, a));
	alone_leave(stats, a);
	ck_assert(alone_enter(stats, b));
	ck_assert(alone_enter(stats, c));
	ck_assert(alone_ask(stats, b));
	destroy();
}
END_TEST

/* The supervisor says it in the name of one that is dead. */
START_TEST(the_end_of_any_but_the_one_that_runs_alone_changes_nothing_for_the_others)
{
	create();
	ck_assert(alone_ask(stats, a));
	alone_leave(stats, b);
	ck_assert(!alone_enter(stats, b));
	alone_leave(stats, a);
	ck_assert(alone_enter(stats, b));
	destroy();
}
END_TEST

/* The child begins and ends runs as quickly as it can.  While the parent is alone, none is under
 * way. */
START_TEST(two_processes_never_run_beside_each_other_when_one_is_alone)
{
	create();
	pid_t child = fork();
	while (child == 0) {
		if (!alone_enter(stats, b))
			continue;
		stats_set(b, STATS_in_batch, 1);
		stats_add(b, STATS_processed, 1);
		stats_set(b, STATS_in_batch, 0);
		alone_leave(stats, b);
	}
	for (int i = 0; i < 2000; i++) {
		uint64_t before = stats_get(b, STATS_processed);
		ck_assert(alone_ask(stats, a));
		while (alone_has_others(stats, a))
			;
		uint64_t at = stats_get(b, STATS_processed);
		for (int looks = 0; looks < 20; looks++)
			ck_assert_uint_eq(stats_get(b, STATS_in_batch), 0);
		ck_assert_uint_eq(stats_get(b, STATS_processed), at);
		alone_leave(stats, a);
		while (i % 100 == 0 && stats_get(b, STATS_processed) == before)
			;
	}
	ck_assert_int_eq(kill(child, SIGKILL), 0);
	ck_assert_int_eq(waitpid(child, NULL, 0), child);
	destroy();
}
END_TEST

UNIT_SUITE("stats/alone", nothing_begins_while_one_is_to_run_alone,
	the_end_of_any_but_the_one_that_runs_alone_changes_nothing_for_the_others,
	two_processes_never_run_beside_each_other_when_one_is_alone)
