/* SPDX-License-Identifier: MIT */
/* The functions publish and claim take few locks, however many keys a transaction has, and keep
 * their guarantees. */
#include "harness.h"

#include "base/buf.h"
#include "base/fd.h"

enum { MOST_LOCKS = 500 };

static struct world w;

#define PUBLISH(key) "publish('', 'q', '', order_key => " key ")"
/* After this statement a transaction has many locks. */
#define MANY "SELECT " PUBLISH("pg_backend_pid() || ' ' || i") " FROM generate_series(1, 600) i"
#define FEW "SELECT"

static int64_t own_locks(void)
{
	return sql_int(&w, "SELECT count(*) FROM pg_locks WHERE pid = pg_backend_pid()");
}

static void register_main(void)
{
	sql(&w,
		"SELECT register_entry('main', 'main', NULL, NULL, '/', 'q', 'id', 'body', 0, "
		"NULL, NULL, NULL)");
}

START_TEST(the_number_of_keys_in_a_transaction_is_not_limited_by_locks)
{
	static const char *const calls[] = {PUBLISH("i::text"), "claim('main', i::text)"};
	const int n = sized(2000, 50000);
	world_begin(&w, "manykeys");
	register_main();
	for (size_t c = 0; c < sizeof calls / sizeof calls[0]; c++) {
		for (int again = 0; again < 2; again++) {
			sql(&w, "BEGIN; SELECT count(%s) FROM generate_series(1, %d) i", calls[c],
				n);
			ck_assert_int_le(own_locks(), MOST_LOCKS + 30);
			sql(&w, "COMMIT");
		}
		/* The statements imitate the messages of a batch, each of which may take one more
		 * lock. */
		sql(&w, "BEGIN");
		for (int i = 0; i < 20; i++)
			sql(&w,
				"RESET ALL; SET search_path = %s; "
				"SELECT count(%s) FROM generate_series(%d, %d) i",
				w.name, calls[c], n + 1 + 100 * i, n + 100 * (i + 1));
		ck_assert_int_le(own_locks(), MOST_LOCKS + 50);
		sql(&w, "COMMIT");
	}
	ck_assert_int_eq(sql_int(&w, "SELECT count(*) FROM outbox"), 2 * n + 2000);
	ck_assert_int_eq(inbox_rows(&w), n + 2000);
	world_end(&w);
}
END_TEST

START_TEST(a_key_that_comes_again_is_not_locked_again)
{
	world_begin(&w, "again");
	sql(&w,
		"BEGIN; SAVEPOINT s; SELECT " PUBLISH(
			"(i %% 1000)::text") " FROM generate_series(1, 5000) i");
	ck_assert_int_le(
		sql_int(&w, "SELECT pg_stat_get_xact_tuples_inserted('order_lock'::regclass)"),
		1000);
	sql(&w, "COMMIT");
	ck_assert_int_eq(sql_int(&w, "SELECT count(*) FROM order_lock"), 0);
	world_end(&w);
}
END_TEST

/* ---- two transactions ------------------------------------------------------------------------ */

static void has_succeeded(PGconn *db)
{
	for (PGresult *res; (res = PQgetResult(db)) != NULL; PQclear(res))
		ck_assert_msg(PQresultStatus(res) != PGRES_FATAL_ERROR, "%s", PQerrorMessage(db));
}

static void run(PGconn *db, const char *statement)
{
	ck_assert_int_eq(PQsendQuery(db, statement), 1);
	has_succeeded(db);
}

static PGconn *connect_other(void)
{
	PGconn *db = PQconnectdb(environment("INBOXD_TEST_ADMIN_CONNINFO"));
	AUTO(free) char *settings =
		xasprintf("SET search_path = %s; SET statement_timeout = '60s'", w.name);
	run(db, settings);
	return db;
}

static bool waits(PGconn *db)
{
	return sql_int(&w, "SELECT cardinality(pg_blocking_pids(%d))", PQbackendPID(db)) != 0;
}

/* The cases differ in when the first transaction takes the key, whether the second has many locks,
 * and how the first ends. */
START_TEST(only_the_same_order_key_waits_however_many_locks_either_transaction_has)
{
	static const char *const firsts[] = {"SELECT " PUBLISH("'k'"),
		MANY "; SELECT " PUBLISH("'k'"), "SELECT " PUBLISH("'k'") "; " MANY};
	static const char *const seconds[] = {FEW, MANY};
	static const char *const ends[] = {"COMMIT", "ROLLBACK TO s"};
	static const char *const levels[] = {"READ COMMITTED", "REPEATABLE READ"};
	world_begin(&w, "waits");
	PGconn *first = connect_other(), *second = connect_other();
	for (int i = 0; i < 3 * 2 * 2 * 2; i++) {
		AUTO(free) char *begin =
			xasprintf("BEGIN ISOLATION LEVEL %s; SELECT; SAVEPOINT s", levels[i / 12]);
		run(first, begin);
		run(second, begin);
		run(first, firsts[i % 3]);
		run(second, seconds[i / 3 % 2]);
		run(second, "SELECT " PUBLISH("'other'"));
		ck_assert_int_eq(
			PQsendQuery(second, "SELECT publish('', 'q', 'last', order_key => 'k')"),
			1);
		WAIT_FOR(waits(second), 30);
		run(first, "RESET inboxd.locks; SELECT " PUBLISH("'k'") ", " PUBLISH("'k'"));
		ck_assert(waits(second));
		run(first, ends[i / 6 % 2]);
		has_succeeded(second);
		run(second, "COMMIT");
		run(first, "SET client_min_messages = error; COMMIT");
		ck_assert_str_eq(
			sql_text(&w,
				"SELECT encode(body, 'escape') FROM outbox WHERE order_key = "
				"'k' ORDER BY id DESC"),
			"last");
		sql(&w, "DELETE FROM outbox");
	}
	PQfinish(first);
	PQfinish(second);
	world_end(&w);
}
END_TEST

START_TEST(a_daemon_that_meets_a_key_of_a_large_load_does_its_work_only_if_the_load_does_not)
{
	static const char *const ends[] = {"COMMIT", "ROLLBACK"};
	struct daemon d;
	world_begin(&w, "load");
	daemon_start_main(&w, &d);
	PGconn *load = connect_other();
	for (int i = 0; i < 2; i++) {
		AUTO(free) char *claims = xasprintf(
			"BEGIN; SELECT claim('main', '%s ' || i) FROM generate_series(1, 600) i",
			ends[i]);
		AUTO(free) char *early = xasprintf("%s 1", ends[i]);
		AUTO(free) char *late = xasprintf("%s 600", ends[i]);
		run(load, claims);
		publish_text(&w, early, "x");
		publish_text(&w, late, "x");
		WAIT_FOR(sql_int(&w,
				 "SELECT count(*) FROM pg_stat_activity WHERE %d = ANY "
				 "(pg_blocking_pids(pid))",
				 PQbackendPID(load)) != 0,
			30);
		run(load, ends[i]);
		WAIT_FOR(is_settled(w.queue), 30);
		ck_assert_int_eq(effects(&w), 2 * i);
	}
	ck_assert_int_eq(effect_keys(&w), 2);
	nobody_was_blamed(&w, &d);
	PQfinish(load);
	world_end(&w);
}
END_TEST

/* The call may have had its effect, although its transaction is rolled back. */
START_TEST(a_large_load_does_not_take_a_key_whose_call_began_while_it_ran)
{
	world_begin(&w, "called");
	register_main();
	PGconn *load = connect_other(), *worker = connect_other();
	run(load, "BEGIN; SELECT claim('main', i::text) FROM generate_series(1, 600) i");
	run(worker,
		"SELECT open_leases(id, ARRAY[key_of('k')], ARRAY[''::bytea], "
		"ARRAY[key_lock(id, key_of('k'))], '{}', 1, 60000, NULL, NULL, true, NULL) FROM "
		"consumer");
	run(worker, "BEGIN; INSERT INTO inbox SELECT now(), id, key_of('k'), '' FROM consumer");
	ck_assert_int_eq(PQsendQuery(load, "SELECT claim('main', 'k')"), 1);
	WAIT_FOR(waits(load), 30);
	run(worker, "ROLLBACK");
	PGresult *res = PQgetResult(load);
	ck_assert_pstr_eq(PQresultErrorField(res, PG_DIAG_SQLSTATE), "55006");
	PQclear(res);
	PQfinish(load);
	PQfinish(worker);
	world_end(&w);
}
END_TEST

UNIT_SUITE_TIMEOUT(180, "integration/locks",
	the_number_of_keys_in_a_transaction_is_not_limited_by_locks,
	a_key_that_comes_again_is_not_locked_again,
	SLOW(only_the_same_order_key_waits_however_many_locks_either_transaction_has),
	a_daemon_that_meets_a_key_of_a_large_load_does_its_work_only_if_the_load_does_not,
	a_large_load_does_not_take_a_key_whose_call_began_while_it_ran)
