/* SPDX-License-Identifier: MIT */
/* However often and wherever a message comes, its effect happens once. */
#include "harness.h"

#include <stdio.h>

START_TEST(each_message_has_one_effect_and_one_inbox_row)
{
	struct world w;
	struct daemon d;
	world_begin(&w, "each");
	daemon_start_main(&w, &d);
	publish_many(&w, w.queue, "a", 1000);
	all_once(&w, 1000);
	ck_assert_int_eq(
		sql_int(&w,
			"SELECT count(*) FROM effect WHERE 'a' || encode(body, 'escape') = key"),
		1000);
	ck_assert_int_eq(
		sql_int(&w, "SELECT count(DISTINCT key) FROM inbox_view WHERE key LIKE 'a%%'"),
		1000);
	ck_assert_int_eq(daemon_stop(&d), 0);
	world_end(&w);
}
END_TEST

START_TEST(copies_within_one_batch_are_one_effect)
{
	struct world w;
	struct daemon d;
	world_begin(&w, "batch");
	config_main(&w, "%s", "    batch: {max: 50}\n");
	/* All of it waits before the daemon comes, so that batches are full. */
	for (int i = 0; i < 5; i++)
		publish(&w, w.queue, &(struct msg){.id = "b1"});
	publish_many(&w, w.queue, "b-", 45);
	daemon_start_main(&w, &d);
	all_once(&w, 46);
	world_end(&w);
}
END_TEST

/* n keys, each `copies` times, in an order that brings copies together and keeps them apart. */
static void publish_copies(struct world *w, const char *queue, int n, int copies)
{
	for (int i = 0; i < n * copies; i++) {
		char id[32], body[32];
		int k = (i * 7 + i / n) % n;
		(void)snprintf(id, sizeof id, "k%d", k);
		(void)snprintf(body, sizeof body, "%d", k);
		publish(w, queue, &(struct msg){.id = id, .body = body});
	}
	publish_confirm(w);
}

START_TEST(copies_between_workers_are_one_effect)
{
	struct world w;
	struct daemon d;
	world_begin(&w, "workers");
	config_main(&w, "%s", "    workers: 4\n    batch: {max: 20}\n");
	publish_copies(&w, w.queue, 501, 6);
	daemon_start_main(&w, &d);
	all_once(&w, 501);
	ck_assert_int_gt(sql_int(&w, "SELECT count(DISTINCT pid) FROM effect"), 1);
	world_end(&w);
}
END_TEST

START_TEST(copies_between_two_daemons_on_one_queue_are_one_effect)
{
	struct world w;
	struct daemon a, b;
	world_begin(&w, "daemons");
	static const char consumer[] =
		"  main:\n    queue: %s\n    handler: effect\n    prefetch: 20\n"
		"    options: {table: %s.effect, delay_ms: 1}\n";
	config_write(&w, "a", "", consumer, w.queue, w.name);
	config_write(&w, "b", "", consumer, w.queue, w.name);
	daemon_start(&w, "a", &a);
	daemon_start(&w, "b", &b);
	WAIT_FOR(queue_state(w.queue).consumers == 2, 20);
	publish_copies(&w, w.queue, 501, 4);
	all_once(&w, 501);
	ck_assert_int_eq(sql_int(&w, "SELECT count(DISTINCT pid) FROM effect"), 2);
	world_end(&w);
}
END_TEST

START_TEST(copies_of_a_message_in_flight_go_with_it_and_other_content_is_a_mismatch)
{
	struct world w;
	struct daemon d;
	char file[320], act[400];
	world_begin(&w, "flight");
	(void)snprintf(file, sizeof file, "%s/go", w.dir);
	(void)snprintf(act, sizeof act, "wait:%s", file);
	for (int i = 0; i < 50; i++)
		publish(&w, w.queue,
			&(struct msg){.id = "k", .body = i == 20 ? "other" : "same", .act = act});
	publish_confirm(&w);
	daemon_start_main(&w, &d);
	WAIT_FOR(queue_state(w.queue).unacked == 50, 20);
	touch(file);
	WAIT_FOR(is_settled(w.queue), 20);
	ck_assert_int_eq(effects(&w), 1);
	ck_assert_int_eq(parked(&w, "mismatch"), 1);
	ck_assert_int_eq(parked(&w, NULL), 1);
	ck_assert_int_eq(daemon_stop(&d), 0);
	/* Nobody has looked for them in the database one by one. */
	ck_assert_int_lt(sql_int(&w, "SELECT idx_scan FROM pg_stat_user_tables WHERE relid = 'inbox'::regclass"),
		25);
	world_end(&w);
}
END_TEST

/* One that finds its message failed has it run again. */
START_TEST(copies_of_a_message_that_fails_in_flight_do_not_go_with_it)
{
	struct world w;
	struct daemon d;
	world_begin(&w, "failing");
	for (int i = 0; i < 4; i++)
		publish(&w, w.queue, &(struct msg){.id = "k", .act = "reject"});
	publish_confirm(&w);
	daemon_start_main(&w, &d);
	WAIT_FOR(log_lines(&d, "reason=rejected") >= 2 && is_settled(w.queue), 20);
	ck_assert_int_eq(effects(&w), 0);
	ck_assert_int_eq(parked(&w, NULL), 1);
	world_end(&w);
}
END_TEST

static int ended_waits(void)
{
	return postgres_log_lines("deadlock detected") + postgres_log_lines("due to lock timeout");
}

/* Two batches that change the same rows in different order wait for each other until the server ends one. */
START_TEST(workers_that_change_the_same_rows_seldom_deadlock)
{
	enum { N = 1500, ROWS = 20 };
	struct world w;
	struct daemon d;
	world_begin(&w, "rows");
	sql(&w, "CREATE TABLE stock AS SELECT i, 0 AS n FROM generate_series(0, %d) i", ROWS - 1);
	sql(&w, "GRANT ALL ON stock TO inboxd");
	config_write(&w, "inboxd", "",
		"  main:\n    queue: %s\n    handler: sql\n    workers: 4\n    options:\n"
		"      statement: UPDATE \"%s\".stock SET n = n + 1 WHERE i = $1::int\n"
		"      parameters: [body]\n",
		w.queue, w.name);
	for (int i = 0; i < N; i++) {
		char id[16], row[16];
		(void)snprintf(id, sizeof id, "m%d", i);
		(void)snprintf(row, sizeof row, "%d", i * i % 97 % ROWS);
		publish(&w, w.queue, &(struct msg){.id = id, .body = row});
	}
	publish_confirm(&w);
	int before = ended_waits();
	daemon_start_main(&w, &d);
	WAIT_FOR(sql_int(&w, "SELECT sum(n) FROM stock") == N && is_settled(w.queue), 60);
	ck_assert_int_eq(parked(&w, NULL), 0);
	ck_assert_int_le(ended_waits() - before, 12);
	world_end(&w);
}
END_TEST

START_TEST(copies_that_come_after_a_restart_are_known)
{
	struct world w;
	struct daemon d;
	world_begin(&w, "restart");
	daemon_start_main(&w, &d);
	publish_many(&w, w.queue, "r", 300);
	all_once(&w, 300);
	ck_assert_int_eq(daemon_stop(&d), 0);
	publish_many(&w, w.queue, "r", 300);
	daemon_start_main(&w, &d);
	all_once(&w, 300);
	world_end(&w);
}
END_TEST

/* ---- duplicates are cheap -------------------------------------------------------------------- */

/* What has been written to these tables so far, as the sessions that have ended told. */
static int64_t writes(struct world *w)
{
	sql(w, "SELECT pg_stat_clear_snapshot()");
	return sql_int(w,
		"SELECT sum(n_tup_ins + n_tup_upd + n_tup_del) FROM pg_stat_user_tables WHERE "
		"schemaname = '%s' AND relname IN ('inbox', 'parked', 'outbox', 'effect')",
		w->name);
}

static int64_t sessions_that(struct world *w, const char *condition)
{
	return sql_int(w,
		"SELECT count(*) FROM pg_stat_activity WHERE usename = 'inboxd' AND "
		"application_name LIKE 'inboxd%%' AND %s",
		condition);
}

START_TEST(duplicates_write_nothing_and_an_idle_daemon_holds_no_transaction_and_no_snapshot)
{
	enum { N = 2000, PROBED = 20 }; /* Each start tries to park so many rows. */
	struct world w;
	struct daemon d;
	world_begin(&w, "nothing");
	publish_many(&w, w.queue, "m", N);
	daemon_start_main(&w, &d);
	WAIT_FOR(effects(&w) == N && is_settled(w.queue), 60);
	ck_assert_int_eq(daemon_stop(&d), 0);
	WAIT_FOR(writes(&w) == 2 * N + PROBED, 20);

	publish_many(&w, w.queue, "m", N);
	daemon_start_main(&w, &d);
	WAIT_FOR(is_settled(w.queue), 60);
	ck_assert_int_ge(sessions_that(&w, "true"), 1);
	STAYS_TRUE(sessions_that(&w,
			   "(state LIKE 'idle in transaction%' OR "
			   "(state = 'idle' AND backend_xmin IS NOT NULL))") == 0,
		50, 20);
	/* A new one at the end shows that what went before it has been counted. */
	publish_many(&w, w.queue, "new", 1);
	WAIT_FOR(effects(&w) == N + 1 && is_settled(w.queue), 30);
	ck_assert_int_eq(daemon_stop(&d), 0);
	WAIT_FOR(writes(&w) > 2 * (N + PROBED) + 1, 20);
	ck_assert_int_eq(writes(&w), 2 * (N + PROBED) + 2);
	world_end(&w);
}
END_TEST

UNIT_SUITE_TIMEOUT(120, "integration/once", each_message_has_one_effect_and_one_inbox_row,
	copies_within_one_batch_are_one_effect, copies_between_workers_are_one_effect,
	copies_between_two_daemons_on_one_queue_are_one_effect,
	copies_of_a_message_in_flight_go_with_it_and_other_content_is_a_mismatch,
	copies_of_a_message_that_fails_in_flight_do_not_go_with_it,
	workers_that_change_the_same_rows_seldom_deadlock,
	copies_that_come_after_a_restart_are_known,
	SLOW(duplicates_write_nothing_and_an_idle_daemon_holds_no_transaction_and_no_snapshot))
