/* SPDX-License-Identifier: MIT */
/* The grid for a program with `commit: real`.  The key of a message begins with its body, which
 * tells real_commits.py what to do. */
#include "field.h"
#include "points.h"

#include "base/buf.h"
#include "base/fd.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static const char *const bodies[] = {"commit reject", "commit die", "commit commit", "read"};

static const struct point {
	const char *point;
	size_t n_bodies;  /* So many bodies take turns as the first message. */
	bool is_in_doubt; /* A program has ended, and the database does not know how. */
} points[] = {
	{.point = "before-lease", 1, false},
	{.point = "leased", 1, false},
	{.point = "before-program", 1, false},
	{.point = "program-ended", 4, true},
	{.point = "before-attempt-ended", 2, true}, /* Only attempts that fail come here. */
	{.point = "attempt-ended", 2, false},
	{.point = "claimed", 3, false},
	{.point = "commit-sent", 3, false},
	{.point = "committed", 1, false},
	{.point = "before-park", 1, false},
	{.point = "parked", 1, false},
	{.point = "before-outcomes", 1, false},
};

static const enum fault_action actions[] = {KILL_WORKER, KILL_SUPERVISOR, CUT_DATABASE, CUT_BROKER};

enum {
	N_BODIES = sizeof bodies / sizeof bodies[0],
	N_POINTS = sizeof points / sizeof points[0],
	N_ACTIONS = sizeof actions / sizeof actions[0],
};

/* An outcome is the state of a key, and the steps of the program that have left a row. */
struct policy {
	const char *interrupted;
	const char *usual[N_BODIES];
	const char *after_doubt[N_BODIES];
};

static const struct policy ask = {"ask",
	{"failed committed 0", "unresolved committed 0", "done 01", "done"},
	{"unresolved committed 0", "unresolved committed 0", "unresolved committed 01", "done"}};

static const struct policy retry = {"retry", {"failed committed 0", "done 00", "done 01", "done"},
	{"failed committed 00", "done 00", "done 0101", "done"}};

static struct field f;

static const char *outcome_of(const char *key)
{
	return sql_text(&f.w,
		"SELECT concat_ws(' ', (SELECT 'done' FROM inbox_view WHERE key = k), "
		"(SELECT string_agg(state || ' ' || effect, ', ') FROM parked_view WHERE key = k), "
		"(SELECT string_agg(size::text, '' ORDER BY seq) FROM effect WHERE key = k)) "
		"FROM (VALUES ('%s')) v (k)",
		key);
}

static void publish_bodies(size_t cell, size_t first)
{
	for (size_t i = 0; i < N_BODIES; i++) {
		const char *body = bodies[(first + i) % N_BODIES];
		AUTO(free) char *key = xasprintf("%s %zu", body, cell);
		publish(&f.w, f.w.queue, &(struct msg){.id = key, .body = body});
	}
	publish_confirm(&f.w);
}

/* The delay of a parked message ends early.  The lease of an attempt does not: its takeover must
 * not wait for that. */
static bool is_quiet(void)
{
	make_due(&f.w,
		"state = 'waiting' AND next_at > now() AND changed_at < now() - interval '3 s'");
	return oracle_is_quiet(&f.w);
}

static void run_cell(const struct policy *policy, const struct point *point,
	enum fault_action action, size_t first, size_t cell)
{
	standing_arm(&f.standing, point->point);
	publish_bodies(cell, first);
	ck_assert_msg(standing_wait(&f.standing, 20), "no process reaches %s", point->point);
	WAIT_FOR(field_act(&f, &f.d[0], action) != 0, 30);
	standing_release(&f.standing);
	field_revive(&f);
	publish_bodies(cell, first); /* Copies must change nothing. */
	WAIT_FOR(is_quiet(), 30);
	for (size_t i = 0; i < N_BODIES; i++) {
		AUTO(free) char *key = xasprintf("%s %zu", bodies[i], cell);
		const char *outcome = outcome_of(key);
		bool is_in_doubt = point->is_in_doubt && i == first && action != CUT_BROKER;
		ck_assert_msg(strcmp(outcome, policy->usual[i]) == 0 ||
				(is_in_doubt && strcmp(outcome, policy->after_doubt[i]) == 0),
			"%s at %s of '%s': '%s' is '%s'", fault_action_names[action], point->point,
			bodies[first], key, outcome);
	}
	field_renew(&f, &f.d[0]);
}

static void run_grid(const struct policy *policy)
{
	const char *only = getenv("INBOXD_FAULT_POINT");
	AUTO(free) char *program = realpath("tests/crashes/faults/real_commits.py", NULL);
	size_t cell = fault_turn(), tested = 0;
	ck_assert_ptr_nonnull(program);
	field_begin(&f, "gridreal", 0, "");
	config_write(&f.w, "inboxd", "",
		"  main:\n    queue: %s\n    handler: exec\n    workers: 1\n"
		"    commit: real\n    interrupted: %s\n    batch: {max: 3}\n"
		"    options: {command: [/usr/bin/python3, '%s', %s], long_running: true}\n"
		"    crash_limit: 1000\n    retry: {immediate: 100}\n"
		"    breaker: {failures: 1000000}\n",
		f.w.queue, policy->interrupted, program, f.w.name);
	f.n_daemons = 1;
	daemon_start_main(&f.w, &f.d[0]);
	for (const struct point *point = points; point < points + N_POINTS; point++) {
		if (only != NULL && strstr(point->point, only) == NULL)
			continue;
		for (size_t i = 0; i < point->n_bodies * N_ACTIONS; i++)
			if (cell++ % fault_stride() == 0)
				run_cell(policy, point, actions[i / point->n_bodies],
					i % point->n_bodies, tested++);
	}
	(void)printf("faults: real commits with %s, %zu cells\n", policy->interrupted, tested);
	(void)fflush(stdout);
	field_end(&f);
}

START_TEST(no_fault_repeats_a_real_commit)
{
	run_grid(&ask);
}
END_TEST

START_TEST(with_retry_only_an_interrupted_program_runs_again)
{
	run_grid(&retry);
}
END_TEST

UNIT_SUITE_TIMEOUT(900, "faults/real_commits", SLOW(no_fault_repeats_a_real_commit),
	SLOW(with_retry_only_an_interrupted_program_runs_again))
