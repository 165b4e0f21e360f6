/* SPDX-License-Identifier: MIT */
/* The entry after_commit: only for committed work, and harmless if it fails. */
#include "harness.h"

static struct world w;
static struct daemon d;

static void send_one(const char *id)
{
	publish(&w, w.queue, &(struct msg){.id = id, .body = "hooked"});
	publish_confirm(&w);
}

START_TEST(it_runs_once_for_each_commit_and_for_nothing_else)
{
	world_begin(&w, "hook");
	config_handler(&w, "hook", "");
	for (const char *const *id = ARGS("a", "a", "rejected", "b", "retried", "c"); *id != NULL;
		id++)
		send_one(*id);
	daemon_start_main(&w, &d);
	WAIT_FOR(effects(&w) == 4 && is_settled(w.queue), 30);
	send_one("b");
	send_one("last");
	WAIT_FOR(log_lines(&d, "key=last") == 1, 30);
	ck_assert_int_eq(log_lines(&d, "text=hooked"), 5);
	world_end(&w);
}
END_TEST

START_TEST(its_failure_crash_or_hang_changes_no_outcome)
{
	int n = 0;
	world_begin(&w, "badhook");
	config_handler(&w, "hook", "    handler_timeout: 5s\n");
	daemon_start_main(&w, &d);
	for (const char *const *id = ARGS("writes", "crashes", "hangs", "good"); *id != NULL;
		id++) {
		send_one(*id);
		n++;
		WAIT_FOR(log_lines(&d, "text=hooked") == n, 40);
	}
	all_once(&w, 4);
	ck_assert_int_eq(log_lines(&d, "event=after_commit_failed"), 1);
	ck_assert_int_eq(log_lines(&d, "event=parked"), 0);
	world_end(&w);
}
END_TEST

UNIT_SUITE_TIMEOUT(120, "integration/after_commit",
	it_runs_once_for_each_commit_and_for_nothing_else,
	SLOW(its_failure_crash_or_hang_changes_no_outcome))
