/* SPDX-License-Identifier: MIT */
/* Tests what a program's commit means to its next messages and to other workers.
 * tests/generated/differential/ compares single programs with PostgreSQL. */
#include "harness.h"

#include "base/buf.h"
#include "base/fd.h"

#include <stdio.h>

static struct world w;
static struct daemon d;

/* Sets up a long-running program.  `each` runs for a message with its `key`, and may change
 * `answer`. */
static void begin(const char *name, const char *each, const char *more)
{
	world_begin(&w, name);
	AUTO(free) char *path = xasprintf("%s/program.py", w.dir);
	FILE *f = fopen(path, "we");
	ck_assert(f != NULL &&
		fprintf(f,
			"import json, os, sys, psycopg2\n"
			"db = psycopg2.connect('')\n"
			"db.autocommit = True\n"
			"cursor, memory = db.cursor(), {}\n"
			"def run(sql, *values):\n"
			"  cursor.execute(sql, values)\n"
			"  return cursor.description and cursor.fetchone()[0]\n"
			"for line in sys.stdin:\n"
			"  key, answer = json.loads(line)['key'], 'ok'\n"
			"%s"
			"  print(answer, flush=True)\n",
			each) > 0 &&
		fclose(f) == 0);
	AUTO(free) char *lines =
		xasprintf("%s    commit: at_end\n    retry: {immediate: 0, delays: []}\n"
			  "    options: {command: [/usr/bin/python3, %s], long_running: true}\n",
			more, path);
	config_handler(&w, "exec", lines);
}

static void create(const char *statements)
{
	sql(&w, "SET ROLE inboxd; %s; RESET ROLE", statements);
}

START_TEST(each_message_has_its_own_transaction_by_default)
{
	begin("own", "  run('INSERT INTO effect (key) VALUES (%s)', key)\n", "");
	publish_many(&w, w.queue, "message", 50);
	daemon_start_main(&w, &d);
	all_once(&w, 50);
	ck_assert_int_eq(sql_int(&w, "SELECT count(DISTINCT xmin::text) FROM inbox"), 50);
	world_end(&w);
}
END_TEST

/* The id that the program remembers is that of a row in a message that it rejects. */
static void forget_what_is_undone(const char *more)
{
	begin("undone",
		"  if key != 'reads' and 'id' not in memory:\n"
		"    memory['id'] = run('INSERT INTO customer DEFAULT VALUES RETURNING id')\n"
		"  if key in ('first', 'reads'): answer = run(\"SELECT 'reject'\")\n"
		"  else: run('INSERT INTO effect (key, size, pid) VALUES (%s, %s, %s)', key, "
		"memory['id'], os.getpid())\n",
		more);
	create("CREATE TABLE customer (id serial)");
	publish_text(&w, "first", "x");
	publish_many(&w, w.queue, "before", 5);
	publish_text(&w, "reads", "x");
	publish_many(&w, w.queue, "behind", 5);
	daemon_start_main(&w, &d);
	WAIT_FOR(effects(&w) == 10 && parked(&w, "rejected") == 2, 60);
	ck_assert_int_eq(sql_int(&w, "SELECT count(*) FROM effect JOIN customer ON id = size"), 10);
}

START_TEST(a_program_is_started_anew_only_if_a_rollback_undoes_its_commit)
{
	forget_what_is_undone("");
	ck_assert_int_eq(sql_int(&w, "SELECT count(DISTINCT pid) FROM effect"), 1);
	world_end(&w);
}
END_TEST

START_TEST(the_same_holds_for_what_it_has_answered_in_a_batch)
{
	forget_what_is_undone("    batch: {max: 20, time: 10s}\n");
	world_end(&w);
}
END_TEST

START_TEST(a_deferred_trigger_runs_once_for_each_row_and_with_its_settings)
{
	begin("deferred",
		"  for i in range(200):\n"
		"    run(\"SET LOCAL app.who = '%s'; INSERT INTO kid VALUES (%s)\", i, i)\n",
		"");
	create("CREATE SEQUENCE runs; CREATE TABLE kid (i int); "
	       "CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN "
	       "INSERT INTO effect (key, size, pid) "
	       "VALUES (current_setting('app.who'), nextval('runs'), NEW.i); RETURN NULL; END $$; "
	       "CREATE CONSTRAINT TRIGGER note AFTER INSERT ON kid INITIALLY DEFERRED "
	       "FOR EACH ROW EXECUTE FUNCTION note()");
	publish_text(&w, "one", "x");
	daemon_start_main(&w, &d);
	WAIT_FOR(inbox_rows(&w) == 1, 60);
	ck_assert_int_eq(sql_int(&w, "SELECT count(*) FROM effect WHERE key = pid::text"), 200);
	ck_assert_int_eq(sql_int(&w, "SELECT last_value FROM runs"), 200);
	world_end(&w);
}
END_TEST

/* The program unlocks after its commit, which is before the real one. */
START_TEST(an_advisory_lock_guards_its_work_until_others_can_see_it)
{
	begin("advisory",
		"  run('SELECT pg_advisory_lock(7)')\n"
		"  run('UPDATE counter SET n = %s', run('SELECT n FROM counter') + 1)\n"
		"  run('SELECT pg_advisory_unlock(7), pg_sleep(0.005)')\n",
		"    workers: 4\n");
	create("CREATE TABLE counter AS SELECT 0 AS n");
	daemon_start_main(&w, &d);
	publish_many(&w, w.queue, "message", 100);
	WAIT_FOR(inbox_rows(&w) == 100, 60);
	ck_assert_int_eq(sql_int(&w, "SELECT n FROM counter"), 100);
	world_end(&w);
}
END_TEST

START_TEST(a_program_that_asks_for_serializable_gets_it_without_losing_attempts)
{
	begin("seats",
		"  run('BEGIN ISOLATION LEVEL SERIALIZABLE')\n"
		"  if run('SELECT count(*) FROM effect') < 10:\n"
		"    run('SELECT pg_sleep(0.01); INSERT INTO effect (key) VALUES (%s)', key)\n"
		"  run('COMMIT')\n",
		"    workers: 3\n");
	daemon_start_main(&w, &d);
	publish_many(&w, w.queue, "message", 30);
	WAIT_FOR(inbox_rows(&w) + parked(&w, NULL) == 30, 90);
	nobody_was_blamed(&w, &d);
	ck_assert_int_eq(effects(&w), 10);
	world_end(&w);
}
END_TEST

START_TEST(a_function_that_is_created_while_the_program_runs_is_known)
{
	begin("catalog",
		"  if key == 'enters': run('SELECT enter()')\n"
		"  run(\"INSERT INTO effect (key) VALUES (coalesce(current_setting('app.who', "
		"true), '') "
		"|| %s)\", key)\n",
		"");
	daemon_start_main(&w, &d);
	publish_text(&w, "before", "x");
	WAIT_FOR(inbox_rows(&w) == 1 && is_settled(w.queue), 30);
	create("CREATE FUNCTION enter() RETURNS text RETURN set_config('app.who', 'ann ', true)");
	sleep_past_time_limit(1000); /* the relay caches what it has read for at most this time */
	publish_text(&w, "enters", "x");
	WAIT_FOR(inbox_rows(&w) == 2, 30);
	ck_assert_str_eq(effects_in_order(&w), "before enters");
	world_end(&w);
}
END_TEST

/* The second connection reads what earlier messages of the batch have written, which is allowed.
 * That of the message "meets" reads what its own first connection has not committed. */
START_TEST(a_second_connection_in_a_batch_is_not_blamed_for_earlier_messages)
{
	begin("second",
		"  run('BEGIN')\n"
		"  if key in ('second', 'meets'):\n"
		"    run('INSERT INTO customer DEFAULT VALUES')\n"
		"    other = psycopg2.connect('')\n"
		"    other.cursor().execute('TABLE ' + ('effect' if key == 'second' else "
		"'customer'))\n"
		"    other.close()\n"
		"  run('INSERT INTO effect (key) VALUES (%s); COMMIT', key)\n",
		"    workers: 1\n    batch: {max: 100, time: 20s}\n");
	create("CREATE TABLE customer ()");
	daemon_start_main(&w, &d);
	publish_many(&w, w.queue, "warm", 200);
	WAIT_FOR(inbox_rows(&w) == 200, 60);
	sql(&w, "BEGIN; LOCK effect");
	publish_text(&w, "waits", "x");
	WAIT_FOR(sql_int(&w,
			 "SELECT count(*) FROM pg_locks WHERE relation = 'effect'::regclass "
			 "AND NOT granted") == 1,
		30);
	publish_many(&w, w.queue, "before", 5);
	publish_text(&w, "second", "x");
	publish_text(&w, "meets", "x");
	WAIT_FOR(queue_state(w.queue).unacked == 8, 30);
	sql(&w, "COMMIT");
	WAIT_FOR(inbox_rows(&w) + parked(&w, NULL) == 208, 60);
	wait_for_parked_states(&w, "meets failed");
	ck_assert_int_eq(effects(&w), 207);
	ck_assert_int_eq(sql_int(&w, "SELECT count(*) FROM customer"), 1);
	world_end(&w);
}
END_TEST

/* ---- locks that are held beyond the program's commit ----------------------------------------- */

/* As frameworks do, this program notes an error and goes on to the next message. */
#define RECORDS(statements)                                         \
	"  try:\n" statements "    error = None\n"                  \
	"  except psycopg2.Error as e: error = e.pgcode.encode()\n" \
	"  run('INSERT INTO effect (key, body) VALUES (%s, %s)', key, error)\n"
#define ADD_TO(id) "    run('UPDATE account SET balance = balance + 1 WHERE id = %s', " id ")\n"
#define ACCOUNTS "CREATE TABLE account AS SELECT n AS id, 0 AS balance FROM generate_series(0, 9) n"

static void hold(int id)
{
	sql(&w, "BEGIN; UPDATE account SET balance = balance WHERE id = %d", id);
}

static bool has_waited(int ms)
{
	return sql_int(&w,
		       "SELECT count(*) FROM pg_locks WHERE "
		       "waitstart < clock_timestamp() - interval '%d ms'",
		       ms) == 1;
}

static void end_without_errors(int n, int sum)
{
	all_once(&w, n);
	ck_assert_int_eq(sql_int(&w, "SELECT count(body) FROM effect"), 0);
	ck_assert_int_eq(sql_int(&w, "SELECT sum(balance) FROM account"), sum);
	nobody_was_blamed(&w, &d);
	world_end(&w);
}

START_TEST(a_deadlock_over_a_row_that_it_has_committed_does_not_reach_the_program)
{
	begin("deadlock", RECORDS(ADD_TO("0") ADD_TO("1")), "");
	create(ACCOUNTS);
	daemon_start_main(&w, &d);
	sql(&w, "SET deadlock_timeout = '1min'");
	hold(1);
	publish_text(&w, "a", "x");
	WAIT_FOR(has_waited(0), 20);
	sql(&w, "UPDATE account SET balance = balance WHERE id = 0; COMMIT");
	end_without_errors(1, 2);
}
END_TEST

START_TEST(nor_does_the_end_of_a_wait_by_a_limit_that_is_not_its_own)
{
	begin("limit", RECORDS(ADD_TO("0")),
		"    handler_timeout: 4s\n    order: {entity: routing_key}\n");
	create(ACCOUNTS);
	daemon_start_main(&w, &d);
	hold(0);
	publish_text(&w, "a", "x");
	WAIT_FOR(log_lines(&d, "event=lock_timeout") != 0, 30);
	sql(&w, "COMMIT");
	all_once(&w, 1);
	ck_assert_int_eq(sql_int(&w, "SELECT count(body) FROM effect"), 0);
	ck_assert_int_eq(sql_int(&w, "SELECT sum(balance) FROM account"), 1);
	ck_assert_int_eq(log_lines(&d, "event=parked"), log_lines(&d, "reason=locked"));
	world_end(&w);
}
END_TEST

START_TEST(it_gets_the_errors_about_locks_that_it_has_asked_for)
{
	begin("asks", RECORDS("    run(json.loads(line)['message']['body'])\n"),
		"    handler_timeout: 8s\n    batch: {max: 20, time: 10s}\n");
	create(ACCOUNTS);
	hold(0);
	publish_text(&w, "a", "DO $$ BEGIN RAISE deadlock_detected; END $$");
	publish_text(&w, "b", "SELECT id FROM account FOR UPDATE NOWAIT");
	publish_text(&w, "c", "SET lock_timeout = '50ms'; DELETE FROM account");
	publish_text(&w, "d", "SET lock_timeout = '4100ms'; DELETE FROM account");
	daemon_start_main(&w, &d);
	all_once(&w, 4);
	ck_assert_str_eq(
		sql_text(&w,
			"SELECT encode(string_agg(body, ' ' ORDER BY key), 'escape') FROM effect"),
		"40P01 55P03 55P03 55P03");
	sql(&w, "COMMIT");
	world_end(&w);
}
END_TEST

START_TEST(a_conflict_that_a_function_has_only_raised_is_an_attempt)
{
	begin("raises", "  run(\"DO $$ BEGIN RAISE SQLSTATE %s; END $$\", key)\n", "");
	publish_text(&w, "40001", "x");
	publish_text(&w, "40P01", "x");
	publish_text(&w, "55P03", "x");
	daemon_start_main(&w, &d);
	WAIT_FOR(parked(&w, NULL) == 3, 60);
	world_end(&w);
}
END_TEST

START_TEST(the_line_of_a_program_that_has_not_greeted_says_nothing_of_its_batch)
{
	begin("strict",
		"  assert 'batched' not in line\n"
		"  run('INSERT INTO effect (key) VALUES (%s)', key)\n",
		"    batch: {max: 20, time: 10s}\n");
	publish_many(&w, w.queue, "m", 20);
	daemon_start_main(&w, &d);
	all_once(&w, 20);
	ck_assert_int_lt(sql_int(&w, "SELECT count(DISTINCT xmin::text) FROM inbox"), 20);
	world_end(&w);
}
END_TEST

/* The batch gives up its wait early, so a deadlock never ends its session, and no function can
 * catch that error. */
START_TEST(behind_others_it_gives_up_its_wait_and_waits_alone)
{
	begin("behind", RECORDS("    run('SELECT add(%s)', key[-1])\n"),
		"    batch: {max: 20, time: 10s}\n");
	create(ACCOUNTS "; CREATE FUNCTION add(n int) RETURNS void LANGUAGE plpgsql AS $$ BEGIN "
			"UPDATE account SET balance = balance + 1 WHERE id = n; "
			"EXCEPTION WHEN OTHERS OR query_canceled THEN NULL; END $$");
	publish_many(&w, w.queue, "m", 3);
	hold(2);
	daemon_start_main(&w, &d);
	WAIT_FOR(effects(&w) == 2 && has_waited(800), 12);
	sql(&w, "UPDATE account SET balance = balance WHERE id < 2; COMMIT");
	end_without_errors(3, 3);
}
END_TEST

START_TEST(batches_of_workers_that_change_the_same_rows_lose_nothing)
{
	begin("same", RECORDS(ADD_TO("int(key[1:]) * 7 % 10")),
		"    workers: 4\n    batch: {max: 20}\n");
	create(ACCOUNTS);
	publish_many(&w, w.queue, "m", 300);
	daemon_start_main(&w, &d);
	end_without_errors(300, 300);
}
END_TEST

START_TEST(a_limit_of_its_own_ends_a_wait_for_good_only_when_it_runs_alone)
{
	begin("alone",
		"  try: run('SELECT id FROM account WHERE id = %s FOR UPDATE NOWAIT', key[1])\n"
		"  except psycopg2.Error: run(\"SELECT nextval('heard')\")\n"
		"  run('INSERT INTO effect (key, size) VALUES (%s, txid_current())', key)\n",
		"    batch: {max: 20, time: 10s}\n");
	create(ACCOUNTS "; CREATE SEQUENCE heard");
	publish_many(&w, w.queue, "m", 6);
	hold(2);
	daemon_start_main(&w, &d);
	all_once(&w, 6);
	sql(&w, "COMMIT");
	ck_assert_int_eq(sql_int(&w,
				 "SELECT count(*) FROM effect WHERE size = (SELECT size FROM "
				 "effect WHERE key = 'm2')"),
		1);
	ck_assert_int_eq(sql_int(&w, "SELECT nextval('heard')"), 2);
	nobody_was_blamed(&w, &d);
	world_end(&w);
}
END_TEST

START_TEST(a_message_whose_time_ends_in_a_statement_says_so)
{
	begin("late", "  while True: run('SELECT pg_sleep(1.5)')\n", "    handler_timeout: 2s\n");
	publish_text(&w, "a", "x");
	daemon_start_main(&w, &d);
	WAIT_FOR(parked(&w, NULL) == 1, 60);
	ck_assert_ptr_nonnull(
		strstr(sql_text(&w, "SELECT detail FROM parked_view"), "was still running"));
	world_end(&w);
}
END_TEST

UNIT_SUITE_TIMEOUT(120, "integration/commits",
	a_second_connection_in_a_batch_is_not_blamed_for_earlier_messages,
	each_message_has_its_own_transaction_by_default,
	a_program_is_started_anew_only_if_a_rollback_undoes_its_commit,
	the_same_holds_for_what_it_has_answered_in_a_batch,
	a_deferred_trigger_runs_once_for_each_row_and_with_its_settings,
	an_advisory_lock_guards_its_work_until_others_can_see_it,
	a_program_that_asks_for_serializable_gets_it_without_losing_attempts,
	a_function_that_is_created_while_the_program_runs_is_known,
	a_deadlock_over_a_row_that_it_has_committed_does_not_reach_the_program,
	nor_does_the_end_of_a_wait_by_a_limit_that_is_not_its_own,
	SLOW(it_gets_the_errors_about_locks_that_it_has_asked_for),
	SLOW(a_conflict_that_a_function_has_only_raised_is_an_attempt),
	the_line_of_a_program_that_has_not_greeted_says_nothing_of_its_batch,
	a_limit_of_its_own_ends_a_wait_for_good_only_when_it_runs_alone,
	a_message_whose_time_ends_in_a_statement_says_so,
	behind_others_it_gives_up_its_wait_and_waits_alone,
	batches_of_workers_that_change_the_same_rows_lose_nothing)
