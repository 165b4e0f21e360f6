/* SPDX-License-Identifier: MIT */
/* `23505: done`: rows that were there before inboxd was introduced are no failures. */
#include "harness.h"

#include <signal.h>
#include <stdio.h>

static struct world w;
static struct daemon d;

#define INSERT                                                                                   \
	"    options: {statement: 'INSERT INTO orders VALUES ($1)', parameters: [message_id]}\n" \
	"    retry: {immediate: 1, delays: []"
#define DONE ", sqlstates: {23505: done}}\n"

static void begin(const char *name, const char *more)
{
	world_begin(&w, name);
	sql(&w,
		"CREATE TABLE orders (id text PRIMARY KEY, by text DEFAULT current_user); "
		"GRANT ALL ON orders TO PUBLIC");
	config_handler(&w, "sql", more);
}

/* Publishes 20 messages, of which every other one was handled before. */
static void publish_half_known(const char *prefix)
{
	sql(&w, "INSERT INTO orders SELECT '%s' || 2 * i, 'before' FROM generate_series(0, 9) i",
		prefix);
	publish_many(&w, w.queue, prefix, 20);
}

static void all_are_there(int n)
{
	WAIT_FOR(inbox_rows(&w) == n && is_settled(w.queue) && parked(&w, NULL) == 0, 60);
	ck_assert_int_eq(sql_int(&w, "SELECT count(*) FROM orders"), n);
	ck_assert_int_eq(sql_int(&w, "SELECT count(*) FROM orders WHERE by = 'before'"), n / 2);
	ck_assert_int_eq(log_lines(&d, "event=already_done"), 0);
}

START_TEST(rows_from_before_are_done_when_the_configuration_says_so)
{
	begin("there", INSERT "}\n");
	publish_half_known("parked");
	daemon_start_main(&w, &d);
	WAIT_FOR(parked(&w, "sql_error") == 10 && is_settled(w.queue), 60);
	ck_assert_int_eq(inbox_rows(&w), 10);

	config_handler(&w, "sql", INSERT DONE);
	ck_assert_int_eq(kill(d.pid, SIGHUP), 0);
	WAIT_FOR(log_lines(&d, "event=reloaded") == 1, 30);
	ck_assert_int_eq(inboxctl(&w, "inboxd", ARGS("parked", "retry", "--all", "--yes")), 0);
	all_are_there(20);
	publish_half_known("batch");
	all_are_there(40);

	/* The error comes at COMMIT. */
	sql(&w,
		"ALTER TABLE orders DROP CONSTRAINT orders_pkey, "
		"ADD UNIQUE (id) DEFERRABLE INITIALLY DEFERRED");
	publish_half_known("deferred");
	all_are_there(60);
	ck_assert_int_eq(inboxctl(&w, "inboxd", ARGS("status", "--json")), 0);
	ck_assert_msg(strstr(said, "\"processed\": 60,") != NULL, "%s", said);
	world_end(&w);
}
END_TEST

static int64_t waiting(const char *table)
{
	return sql_int(&w,
		"SELECT count(*) FROM pg_locks WHERE NOT granted AND "
		"(relation = to_regclass('%s') OR '%s' = '')",
		table, table);
}

START_TEST(a_worker_that_dies_between_rollback_and_commit_does_no_harm)
{
	begin("between", INSERT DONE);
	PGconn *other = PQconnectdb(environment("INBOXD_TEST_ADMIN_CONNINFO"));
	char lock[200];
	(void)snprintf(lock, sizeof lock, "BEGIN; LOCK TABLE %s.inbox IN SHARE MODE", w.name);
	daemon_start_main(&w, &d);
	sql(&w, "BEGIN; INSERT INTO orders VALUES ('one', 'before')");
	publish(&w, w.queue, &(struct msg){.id = "one"});
	publish_confirm(&w);
	WAIT_FOR(waiting("") == 1, 30); /* the handler's INSERT */
	ck_assert_int_eq(PQsendQuery(other, lock), 1);
	WAIT_FOR(waiting("inbox") == 1, 30);
	sql(&w, "COMMIT");
	PQclear(PQgetResult(other)); /* the lock is granted: the worker has rolled back */
	WAIT_FOR(waiting("inbox") == 1, 30);
	role_kill(&d, "inboxd: worker main 1");
	ck_assert_int_eq(inbox_rows(&w), 0);
	PQfinish(other);
	WAIT_FOR(inbox_rows(&w) == 1 && is_settled(w.queue) && parked(&w, NULL) == 0, 60);
	ck_assert_str_eq(sql_text(&w, "SELECT string_agg(by, ' ') FROM orders"), "before");
	world_end(&w);
}
END_TEST

UNIT_SUITE_TIMEOUT(90, "integration/there",
	rows_from_before_are_done_when_the_configuration_says_so,
	a_worker_that_dies_between_rollback_and_commit_does_no_harm)
