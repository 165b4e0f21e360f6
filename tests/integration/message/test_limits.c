/* SPDX-License-Identifier: MIT */
/* Limits: of the broker's deliveries, of failures in a row, of what may be parked. */
#include "harness.h"

#include "base/fd.h"

#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/wait.h>

/* ---- what the broker delivers again ---------------------------------------------- */

static int started(struct world *w)
{
	return (int)sql_int(w, "SELECT count(*) FROM started");
}

static void config_debug(struct world *w, const char *more)
{
	config_write(w, "inboxd", "log: {level: debug}\n",
		"  main:\n    queue: %s\n    handler: effect\n    options: {table: %s.effect}\n%s",
		w->queue, w->name, more);
}

/* Ten messages that were delivered once before, of which as many as expected are parked before they
 * run. */
static void check_redelivered(struct world *w, const char *more, int expected)
{
	struct daemon d;
	config_debug(w, more);
	publish_many(w, w->queue, "m", 10);
	ck_assert_int_eq(requeue_messages(w, w->queue), 10);
	daemon_start_main(w, &d);
	WAIT_FOR(effects(w) == 10 && is_settled(w->queue) && parked(w, NULL) == 0, 30);
	ck_assert_int_eq(effect_keys(w), 10);
	ck_assert_int_eq(inbox_rows(w), 10);
	ck_assert_int_eq(log_lines(&d, "reason=redelivered"), expected);
	ck_assert_int_eq(started(w), 0);
	ck_assert_int_eq(daemon_stop(&d), 0);
}

START_TEST(what_a_classic_queue_delivers_again_runs_at_once)
{
	struct world w;
	world_begin(&w, "again");
	check_redelivered(&w, "", 0);
	world_end(&w);
}
END_TEST

START_TEST(what_a_quorum_queue_delivers_again_runs_as_usual_far_below_its_limit)
{
	struct world w;
	world_begin(&w, "counted");
	queue_delete(&w, w.queue);
	queue_declare(&w, w.queue, "quorum");
	check_redelivered(&w, "", 0);
	world_end(&w);
}
END_TEST

START_TEST(what_a_quorum_queue_may_soon_drop_is_parked_before_it_runs)
{
	struct world w;
	world_begin(&w, "near");
	queue_delete(&w, w.queue);
	queue_declare_limited(&w, w.queue, "quorum", 3);
	check_redelivered(&w, "    delivery_limit: 3\n", 10);
	world_end(&w);
}
END_TEST

START_TEST(a_redelivered_copy_of_a_message_that_is_done_is_a_duplicate_and_leaves_nothing)
{
	struct world w;
	struct daemon d;
	world_begin(&w, "done");
	config_debug(&w, "");
	publish_many(&w, w.queue, "m", 10);
	daemon_start_main(&w, &d);
	WAIT_FOR(effects(&w) == 10 && is_settled(w.queue), 30);
	ck_assert_int_eq(daemon_stop(&d), 0);
	publish_many(&w, w.queue, "m", 10);
	ck_assert_int_eq(requeue_messages(&w, w.queue), 10);
	daemon_start_main(&w, &d);
	WAIT_FOR(is_settled(w.queue), 30);
	ck_assert_int_eq(effects(&w), 10);
	ck_assert_int_eq(parked(&w, NULL), 0);
	ck_assert_int_eq(started(&w), 0);
	world_end(&w);
}
END_TEST

/* Three messages that are the same in every byte and have no key: all are to be processed. */
START_TEST(redelivered_messages_without_key_are_all_processed_where_that_is_asked_for)
{
	struct world w;
	struct daemon d;
	world_begin(&w, "unkeyed");
	config_debug(&w, "    on_missing_key: process\n");
	for (int i = 0; i < 3; i++)
		publish(&w, w.queue, &(struct msg){.body = "same"});
	publish_confirm(&w);
	ck_assert_int_eq(requeue_messages(&w, w.queue), 3);
	daemon_start_main(&w, &d);
	WAIT_FOR(effects(&w) == 3 && is_settled(w.queue), 30);
	ck_assert_int_eq(parked(&w, NULL), 0);
	ck_assert_int_eq(started(&w), 0);
	world_end(&w);
}
END_TEST

/* Nothing tells them apart, so each may be one of its own. */
START_TEST(redelivered_messages_without_key_are_all_parked)
{
	struct world w;
	struct daemon d;
	world_begin(&w, "equal");
	config_debug(&w, "");
	for (int i = 0; i < 10; i++)
		publish(&w, w.queue, &(struct msg){.body = "same"});
	publish_confirm(&w);
	ck_assert_int_eq(requeue_messages(&w, w.queue), 10);
	daemon_start(&w, "inboxd", &d);
	WAIT_FOR(is_settled(w.queue), 30);
	ck_assert_int_eq(parked(&w, "no_key"), 10);
	world_end(&w);
}
END_TEST

static int n_in_transaction(struct world *w)
{
	return (int)sql_int(w, "SELECT count(*) FROM pg_stat_activity WHERE " IS_IN_HANDLER);
}

/* A message that waits in its handler for a file of that name. */
static void publish_waiting(struct world *w, const char *queue, const char *id, const char *name)
{
	AUTO(free) char *act = xasprintf("wait:%s/%s", w->dir, name);
	publish(w, queue, &(struct msg){.id = id, .act = act});
	publish_confirm(w);
}

static void let_go(struct world *w, const char *name)
{
	AUTO(free) char *file = xasprintf("%s/%s", w->dir, name);
	touch(file);
}

/* None is done before all have begun. */
START_TEST(what_the_broker_delivers_again_runs_in_as_many_workers_as_there_are)
{
	struct world w;
	struct daemon d;
	world_begin(&w, "parallel");
	config_debug(&w, "    workers: 3\n");
	for (int i = 0; i < 3; i++)
		publish_waiting(&w, w.queue, (const char *[]){"a", "b", "c"}[i], "go");
	ck_assert_int_eq(requeue_messages(&w, w.queue), 3);
	daemon_start_main(&w, &d);
	WAIT_FOR(n_in_transaction(&w) == 3, 20);
	ck_assert_int_eq(started(&w), 3);
	let_go(&w, "go");
	WAIT_FOR(is_settled(w.queue), 20);
	ck_assert_int_eq(effects(&w), 3);
	ck_assert_int_eq(effect_keys(&w), 3);
	ck_assert_int_eq(started(&w), 0);
	world_end(&w);
}
END_TEST

START_TEST(an_orderly_stop_takes_back_what_was_counted)
{
	struct world w;
	struct daemon d;
	world_begin(&w, "takeback");
	config_write(&w, "inboxd", "stop_timeout: 100ms\n",
		"  main: {queue: %s, handler: effect, crash_limit: 1, options: {table: "
		"%s.effect}}\n",
		w.queue, w.name);
	publish_waiting(&w, w.queue, "m", "go");
	ck_assert_int_eq(requeue_messages(&w, w.queue), 1);
	for (int i = 0; i < 4; i++) {
		daemon_start(&w, "inboxd", &d);
		WAIT_FOR(n_in_transaction(&w) == 1, 20);
		ck_assert_int_eq(sql_int(&w, "SELECT count FROM started"), 1);
		ck_assert_int_eq(daemon_stop(&d), 0);
		ck_assert_int_eq(started(&w), 0);
	}
	let_go(&w, "go");
	daemon_start(&w, "inboxd", &d);
	WAIT_FOR(effects(&w) == 1 && is_settled(w.queue), 20);
	ck_assert_int_eq(parked(&w, NULL), 0);
	world_end(&w);
}
END_TEST

/* The daemon lives on, so the next run is not counted again. */
START_TEST(a_run_is_counted_once_though_its_worker_dies)
{
	struct world w;
	struct daemon d;
	world_begin(&w, "workerdies");
	config_debug(&w, "    workers: 1\n    batch: {time: 10s}\n");
	publish_many(&w, w.queue, "first", 20); /* batches grow */
	publish_waiting(&w, w.queue, "a", "go");
	publish_waiting(&w, w.queue, "b", "go");
	ck_assert_int_eq(requeue_messages(&w, w.queue), 22);
	daemon_start_main(&w, &d);
	WAIT_FOR(sql_int(&w, "SELECT count(*) FROM started WHERE key = '\\x0161'") == 1 &&
			n_in_transaction(&w) == 1,
		20);
	ck_assert_int_eq(kill(role_pid(&d, "inboxd: worker main 1"), SIGKILL), 0);
	WAIT_FOR(effects(&w) == 20 && n_in_transaction(&w) == 1, 20);
	ck_assert_int_eq(sql_int(&w, "SELECT coalesce(max(count), 1) FROM started"), 1);
	let_go(&w, "go");
	WAIT_FOR(effect_keys(&w) == 22 && is_settled(w.queue), 30);
	ck_assert_int_eq(effects(&w), 22);
	ck_assert_int_eq(started(&w), 0);
	world_end(&w);
}
END_TEST

/* Two daemons have ended while it ran.  What others had begun ends first, and nothing begins beside
 * it, of whatever consumer. */
START_TEST(a_message_that_ran_when_daemons_ended_runs_alone_in_the_whole_daemon)
{
	struct world w;
	struct daemon d;
	char other[100];
	world_begin(&w, "alone");
	(void)snprintf(other, sizeof other, "%s-other", w.queue);
	queue_declare(&w, other, "classic");
	AUTO(free) char *one = xasprintf(
		"  other: {queue: %s, workers: 2, handler: effect, options: {table: %s.effect}}\n",
		other, w.name);
	AUTO(free) char *both = xasprintf(
		"%s  main: {queue: %s, workers: 2, handler: effect, options: {table: %s.effect}}\n",
		one, w.queue, w.name);
	config_write(&w, "inboxd", "", "%s", both);
	publish_waiting(&w, w.queue, "suspect", "suspect");
	ck_assert_int_eq(requeue_messages(&w, w.queue), 1);
	for (int count = 1; count <= 2; count++) {
		daemon_start(&w, "inboxd", &d);
		WAIT_FOR(n_in_transaction(&w) == 1, 20);
		ck_assert_int_eq(sql_int(&w, "SELECT count FROM started"), count);
		ck_assert_int_eq(kill(d.pid, SIGKILL), 0);
		ck_assert_int_eq(daemon_wait(&d, 10), 128 + SIGKILL);
		WAIT_FOR(n_in_transaction(&w) == 0 && queue_state(w.queue).ready == 1, 20);
	}
	config_write(&w, "inboxd", "", "%s", one);
	publish_waiting(&w, other, "slow", "slow");
	daemon_start(&w, "inboxd", &d);
	WAIT_FOR(n_in_transaction(&w) == 1, 20);
	config_write(&w, "inboxd", "", "%s", both);
	ck_assert_int_eq(kill(d.pid, SIGHUP), 0);
	WAIT_FOR(log_lines(&d, "event=runs_alone") == 1, 20);
	publish(&w, other, &(struct msg){.id = "late"});
	publish_confirm(&w);
	WAIT_FOR(queue_state(other).unacked == 2, 20);
	ck_assert_int_eq(sql_int(&w, "SELECT count FROM started"), 2);
	let_go(&w, "slow");
	WAIT_FOR(sql_int(&w, "SELECT count FROM started") == 3 && n_in_transaction(&w) == 1, 20);
	ck_assert_str_eq(sql_text(&w, "SELECT string_agg(key, ' ') FROM effect"), "slow");
	let_go(&w, "suspect");
	WAIT_FOR(effects(&w) == 3 && is_settled(w.queue) && is_settled(other), 20);
	ck_assert_int_eq(started(&w), 0);
	ck_assert_int_eq(parked(&w, NULL), 0);
	world_end(&w);
}
END_TEST

static bool is_dead(const struct daemon *d)
{
	siginfo_t si = {.si_pid = 0};
	return waitid(P_PID, (id_t)d->pid, &si, WEXITED | WNOHANG | WNOWAIT) == 0 && si.si_pid != 0;
}

static bool is_over(struct world *w)
{
	return sql_int(w, "SELECT count(*) FROM parked WHERE state = 'failed'") == 1;
}

/* A message whose handler takes the whole daemon down, among good ones that run beside it; whoever
 * restarts services restarts it.  Leases are cut short instead of waited for.  No failure is
 * forgiven: those beside it must not be charged with one. */
static void check_killer(const char *name, const char *type, int workers, int n)
{
	struct world w;
	struct daemon d;
	int lives = 0;
	world_begin(&w, name);
	queue_delete(&w, w.queue);
	queue_declare_limited(&w, w.queue, type, strcmp(type, "quorum") == 0 ? 3 : 0);
	char more[200];
	(void)snprintf(more, sizeof more,
		"    prefetch: 50\n    delivery_limit: 3\n    workers: %d\n    crash_limit: 1\n"
		"    retry: {immediate: 0, delays: []}\n",
		workers);
	config_debug(&w, more);
	publish(&w, w.queue, &(struct msg){.id = "killer", .act = "end-daemon"});
	publish_many(&w, w.queue, "good", n);
	while (!is_over(&w)) {
		ck_assert_int_lt(lives++, 12);
		sql(&w, "UPDATE parked SET next_at = clock_timestamp() WHERE state = 'waiting'");
		daemon_start(&w, "inboxd", &d);
		WAIT_FOR(is_dead(&d) || is_over(&w), 60);
		if (is_dead(&d))
			ck_assert_int_eq(daemon_wait(&d, 10), 128 + SIGKILL);
	}
	ck_assert_int_ge(lives, 3);
	WAIT_FOR(effects(&w) == n && is_settled(w.queue), 60);
	ck_assert_int_eq(
		sql_int(&w, "SELECT count(DISTINCT key) FROM effect WHERE key LIKE 'good%%'"), n);
	ck_assert_int_eq(parked(&w, NULL), 1);
	ck_assert_str_eq(sql_text(&w, "SELECT key || ' ' || reason FROM parked_view"),
		"killer daemon_crashed");
	ck_assert_int_eq(started(&w), 0);
	world_end(&w);
}

START_TEST(a_message_that_takes_the_daemon_with_it_ends_as_failed_on_a_classic_queue)
{
	check_killer("killer", "classic", 4, 9);
}
END_TEST

START_TEST(a_message_that_takes_the_daemon_with_it_is_not_dropped_by_the_limit_of_a_quorum_queue)
{
	check_killer("killerq", "quorum", 4, 9);
}
END_TEST

/* They are parked before it runs again: the queue counts each of its runs for all that are held. */
START_TEST(what_stands_behind_a_message_that_takes_the_daemon_with_it_is_not_dropped_either)
{
	check_killer("killerq1", "quorum", 1, 40);
}
END_TEST

/* ---- failures in a row ----------------------------------------------------------- */

static int in_queue(struct world *w)
{
	struct queue_state s = queue_state(w->queue);
	return s.ready + s.unacked;
}

/* Forty messages that all fail until the file is there. */
static void publish_failing(struct world *w, char *file, size_t size)
{
	char act[400];
	(void)snprintf(file, size, "%s/mended", w->dir);
	(void)snprintf(act, sizeof act, "reject-unless:%s", file);
	for (int i = 0; i < 40; i++) {
		char id[16];
		(void)snprintf(id, sizeof id, "m%d", i);
		publish(w, w->queue, &(struct msg){.id = id, .act = act});
	}
	publish_confirm(w);
}

START_TEST(a_handler_that_fails_everything_is_stopped_tried_and_goes_on_once_it_is_mended)
{
	struct world w;
	struct daemon d;
	char file[320];
	world_begin(&w, "breaker");
	config_main(&w, "%s", "    breaker: {failures: 3, pause: 400ms}\n    prefetch: 20\n");
	publish_failing(&w, file, sizeof file);
	daemon_start_main(&w, &d);
	WAIT_FOR(log_lines(&d, "event=breaker_open") == 1, 30);
	int64_t at_first = parked(&w, NULL);
	ck_assert_int_ge(at_first, 3);
	/* One at a time, and none is lost meanwhile. */
	WAIT_FOR(parked(&w, NULL) >= at_first + 3, 30);
	ck_assert_int_lt(parked(&w, NULL), 20);
	ck_assert_int_eq(effects(&w), 0);
	touch(file);
	WAIT_FOR(log_lines(&d, "event=breaker_closed") == 1, 30);
	WAIT_FOR(is_settled(w.queue), 30);
	ck_assert_int_eq(effects(&w) + parked(&w, "rejected"), 40);
	ck_assert_int_eq(effect_keys(&w), effects(&w));
	ck_assert_int_lt(parked(&w, NULL), 20);
	ck_assert_int_eq(log_lines(&d, "event=breaker_open"), 1);
	world_end(&w);
}
END_TEST

START_TEST(a_stopped_consumer_that_holds_nothing_asks_the_broker_for_one_message_at_a_time)
{
	struct world w;
	struct daemon d;
	char file[320];
	const char *const status[] = {"status", NULL};
	char runtime[340];
	world_begin(&w, "asking");
	(void)snprintf(runtime, sizeof runtime, "%s/run-inboxd", w.dir);
	ck_assert_int_eq(mkdir(runtime, 0755), 0); /* as systemd makes it */
	config_main(&w, "%s", "    breaker: {failures: 1, pause: 300ms}\n    prefetch: 20\n");
	publish(&w, w.queue, &(struct msg){.id = "first", .act = "reject"});
	publish_confirm(&w);
	daemon_start(&w, "inboxd", &d); /* it may have stopped consuming by the first look */
	WAIT_FOR(parked(&w, NULL) == 1 && is_settled(w.queue), 30);
	WAIT_FOR(log_lines(&d, "event=breaker_open") == 1, 30);
	publish_failing(&w, file, sizeof file);
	WAIT_FOR(parked(&w, NULL) >= 4, 30);
	/* What was not asked for has not been given out. */
	ck_assert_int_le(queue_state(w.queue).unacked, 1);
	ck_assert_int_eq(in_queue(&w) + (int)parked(&w, NULL) >= 41, 1);
	ck_assert_int_eq(inboxctl(&w, "inboxd", status), 1);
	touch(file);
	WAIT_FOR(is_settled(w.queue), 30);
	ck_assert_int_eq(effects(&w) + parked(&w, NULL), 41);
	WAIT_FOR(inboxctl(&w, "inboxd", status) == 0, 10);
	world_end(&w);
}
END_TEST

START_TEST(a_mistyped_key_does_not_drain_the_queue)
{
	struct world w;
	struct daemon d;
	world_begin(&w, "mistyped");
	config_main(&w, "%s", "    key: header:no-such\n    breaker: {failures: 5, pause: 1h}\n");
	publish_many(&w, w.queue, "m", 100);
	daemon_start_main(&w, &d);
	WAIT_FOR(log_lines(&d, "event=breaker_open") == 1, 30);
	ck_assert_int_eq(parked(&w, "no_key"), 5);
	ck_assert_int_eq(daemon_stop(&d), 0);
	WAIT_FOR(queue_state(w.queue).ready == 95, 30);
	world_end(&w);
}
END_TEST

START_TEST(a_crash_while_one_message_is_tried_does_not_end_the_tries)
{
	struct world w;
	struct daemon d;
	world_begin(&w, "crashing");
	config_main(&w, "%s",
		"    breaker: {failures: 2, pause: 200ms}\n    crash_limit: 1\n    prefetch: 4\n");
	for (int i = 0; i < 6; i++) {
		char id[16];
		(void)snprintf(id, sizeof id, "m%d", i);
		publish(&w, w.queue, &(struct msg){.id = id, .act = "crash"});
	}
	publish(&w, w.queue, &(struct msg){.id = "good"});
	publish_confirm(&w);
	daemon_start_main(&w, &d);
	WAIT_FOR(effects(&w) == 1 && is_settled(w.queue), 90);
	ck_assert_int_eq(parked(&w, "crashed"), 6);
	ck_assert_int_eq(log_lines(&d, "event=breaker_open"), 1);
	ck_assert_int_eq(log_lines(&d, "event=breaker_closed"), 1);
	world_end(&w);
}
END_TEST

/* The second of each pair has other content.  It waits for the first, and so all of them come last.
 */
START_TEST(mismatches_between_good_messages_do_not_open_the_breaker)
{
	enum { N = 20 };
	struct world w;
	struct daemon d;
	world_begin(&w, "between");
	config_main(&w, "%s", "    breaker: {failures: 5, pause: 1h}\n    batch: {max: 50}\n");
	for (int i = 0; i < N; i++) {
		char id[16];
		(void)snprintf(id, sizeof id, "k%d", i);
		publish(&w, w.queue, &(struct msg){.id = id, .body = "one"});
		publish(&w, w.queue, &(struct msg){.id = id, .body = "other"});
	}
	publish_confirm(&w);
	daemon_start_main(&w, &d);
	WAIT_FOR(effects(&w) == N && parked(&w, "mismatch") == N, 30);
	ck_assert_int_eq(log_lines(&d, "event=breaker_open"), 0);
	world_end(&w);
}
END_TEST

/* ---- what may be parked ---------------------------------------------------------- */

START_TEST(no_more_than_parked_max_are_parked_and_retries_go_on_meanwhile)
{
	struct world w;
	struct daemon d;
	world_begin(&w, "full");
	/* With a larger prefetch, the worker may take several messages at once, and runs all. */
	config_main(&w, "%s",
		"    parked: {max: 5}\n    prefetch: 3\n    retry: {immediate: 0, delays: "
		"[2s]}\n");
	publish(&w, w.queue, &(struct msg){.id = "later", .act = "retry:1"});
	for (int i = 0; i < 8; i++) {
		char id[16];
		(void)snprintf(id, sizeof id, "bad%d", i);
		publish(&w, w.queue, &(struct msg){.id = id, .act = "reject"});
	}
	publish_many(&w, w.queue, "good", 10);
	daemon_start_main(&w, &d);
	WAIT_FOR(log_lines(&d, "event=parked_full") == 1, 30);
	/* The retry frees a place, which one more takes. */
	WAIT_FOR(effects(&w) == 1 && parked(&w, NULL) == 5, 30);
	ck_assert_str_eq(sql_text(&w, "SELECT key FROM effect"), "later");
	WAIT_FOR(in_queue(&w) == 13, 10);
	sql(&w, "UPDATE parked SET state = 'discarded', token = DEFAULT");
	WAIT_FOR(is_settled(w.queue), 30);
	ck_assert_int_eq(effects(&w), 11);
	ck_assert_int_eq(parked(&w, "rejected"), 8);
	world_end(&w);
}
END_TEST

START_TEST(an_open_breaker_lets_no_queue_drop_what_another_daemon_gave_back)
{
	static const char *const names[] = {"inboxd", "other"};
	struct world w;
	struct daemon d[2];
	world_begin(&w, "passed");
	queue_delete(&w, w.queue);
	queue_declare_limited(&w, w.queue, "quorum", 1);
	for (int i = 0; i < 2; i++) {
		config_write(&w, names[i], "",
			"  main: {queue: %s, handler: effect, delivery_limit: 1,\n"
			"    breaker: {failures: 1, pause: 10m}, options: {table: %s.effect}}\n",
			w.queue, w.name);
		daemon_start(&w, names[i], &d[i]);
	}
	WAIT_FOR(queue_state(w.queue).consumers == 2, 30);
	sql(&w, "BEGIN; LOCK inbox"); /* until both hold their half */
	for (char id[] = "a"; id[0] < 'a' + 10; id[0]++)
		publish(&w, w.queue, &(struct msg){.id = id, .act = "reject"});
	publish_confirm(&w);
	WAIT_FOR(queue_state(w.queue).unacked == 10, 30);
	sql(&w, "COMMIT");
	for (int i = 0; i < 2; i++)
		WAIT_FOR(log_lines(&d[i], "event=breaker_open") == 1, 30);
	ck_assert_int_eq(daemon_stop(&d[0]), 0);
	WAIT_FOR(parked(&w, NULL) >= 5 + 1, 30);
	ck_assert_int_eq(daemon_stop(&d[1]), 0);
	WAIT_FOR(queue_state(w.queue).ready + parked(&w, NULL) == 10, 30);
	world_end(&w);
}
END_TEST

UNIT_SUITE_TIMEOUT(150, "integration/limits", what_a_classic_queue_delivers_again_runs_at_once,
	what_a_quorum_queue_delivers_again_runs_as_usual_far_below_its_limit,
	what_a_quorum_queue_may_soon_drop_is_parked_before_it_runs,
	a_redelivered_copy_of_a_message_that_is_done_is_a_duplicate_and_leaves_nothing,
	redelivered_messages_without_key_are_all_processed_where_that_is_asked_for,
	redelivered_messages_without_key_are_all_parked,
	what_the_broker_delivers_again_runs_in_as_many_workers_as_there_are,
	SLOW(an_orderly_stop_takes_back_what_was_counted),
	a_run_is_counted_once_though_its_worker_dies,
	a_message_that_ran_when_daemons_ended_runs_alone_in_the_whole_daemon,
	a_message_that_takes_the_daemon_with_it_ends_as_failed_on_a_classic_queue,
	a_message_that_takes_the_daemon_with_it_is_not_dropped_by_the_limit_of_a_quorum_queue,
	what_stands_behind_a_message_that_takes_the_daemon_with_it_is_not_dropped_either,
	a_handler_that_fails_everything_is_stopped_tried_and_goes_on_once_it_is_mended,
	a_stopped_consumer_that_holds_nothing_asks_the_broker_for_one_message_at_a_time,
	a_mistyped_key_does_not_drain_the_queue,
	a_crash_while_one_message_is_tried_does_not_end_the_tries,
	mismatches_between_good_messages_do_not_open_the_breaker,
	SLOW(no_more_than_parked_max_are_parked_and_retries_go_on_meanwhile),
	an_open_breaker_lets_no_queue_drop_what_another_daemon_gave_back)
