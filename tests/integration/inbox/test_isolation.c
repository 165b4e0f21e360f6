/* SPDX-License-Identifier: MIT */
/* Handlers run at the user's isolation level. */
#include "endpoint.h"
#include "pooler.h"

#include "base/buf.h"
#include "base/fd.h"

#define NO_RETRY "    retry: {immediate: 0, delays: []}\n"
#define CALLS "    options: {statement: \"SELECT work($1, $2)\", parameters: [message_id, body]}\n"
#define WRITES_LEVEL                                 \
	"INSERT INTO effect (key, body) VALUES (k, " \
	"convert_to(current_setting('transaction_isolation'), 'UTF8'));"

static struct world w;
static struct daemon d;

/* The function work gets the id as k and the body as b. */
static void define_work(const char *statements)
{
	sql(&w,
		"CREATE OR REPLACE FUNCTION work(k text, b text) RETURNS text SECURITY DEFINER "
		"SET search_path FROM CURRENT LANGUAGE plpgsql AS $$ BEGIN %s RETURN k; END $$; "
		"GRANT EXECUTE ON FUNCTION work TO inboxd",
		statements);
}

static void begin(const char *name, const char *level, const char *statements)
{
	world_begin(&w, name);
	if (level != NULL)
		sql(&w, "ALTER ROLE inboxd SET default_transaction_isolation = '%s'", level);
	define_work(statements);
}

static void start(const char *handler, const char *more)
{
	config_handler(&w, handler, more);
	daemon_start_main(&w, &d);
}

static void all_ran_alone_at(int n, const char *level)
{
	all_once(&w, n);
	ck_assert_str_eq(
		sql_text(&w,
			"SELECT string_agg(DISTINCT convert_from(body, 'UTF8'), ',') FROM effect"),
		level);
	ck_assert_int_eq(sql_int(&w, "SELECT count(DISTINCT xmin::text) FROM effect"), n);
}

static int64_t advisory_locks(void)
{
	return sql_int(&w,
		"SELECT count(*) FROM pg_locks WHERE locktype = 'advisory' AND pid <> "
		"pg_backend_pid()");
}

START_TEST(fifty_seats_are_booked_fifty_times_by_four_workers)
{
	begin("seats", "serializable",
		"IF NOT EXISTS (SELECT FROM booking WHERE seat = b::int % 50) THEN "
		"PERFORM pg_sleep(0.002); INSERT INTO booking VALUES (b::int % 50); END "
		"IF;" WRITES_LEVEL);
	sql(&w, "CREATE TABLE booking (seat int)");
	config_handler(&w, "sql", "    workers: 4\n" NO_RETRY CALLS);
	daemon_start_main(&w, &d);
	publish_many(&w, w.queue, "m", 200);
	all_ran_alone_at(200, "serializable");
	ck_assert_int_eq(sql_int(&w, "SELECT count(*) FROM booking"), 50);
	nobody_was_blamed(&w, &d);
	world_end(&w);
}
END_TEST

START_TEST(the_options_of_the_conninfo_give_the_level_also_behind_a_pooler_and_in_a_trial)
{
	begin("levels", NULL, WRITES_LEVEL);
	struct pooler pooler = pooler_start(&w, "transaction");
	AUTO(free) char *databases = xasprintf(
		"databases:\n  pooled:\n    conninfo: host=127.0.0.1 port=%d dbname=inboxd_test "
		"user=inboxd password=%s options=-cdefault_transaction_isolation=serializable\n"
		"    schema: %s\n    prepared_statements: false\n",
		pooler.port, environment("INBOXD_TEST_PGPASSWORD"), w.name);
	config_write(&w, "inboxd", databases,
		"  main:\n    queue: %s\n    handler: sql\n    workers: 4\n    options: "
		"{statement: "
		"\"SELECT %s.work($1, $2)\", parameters: [message_id, body]}\n",
		w.queue, w.name);
	publish_many(&w, w.queue, "m", 60);
	publish_many(&w, w.queue, "m", 60);
	daemon_start_main(&w, &d);
	all_ran_alone_at(60, "serializable");
	ck_assert_int_eq(daemon_stop(&d), 0);
	ck_assert_int_eq(advisory_locks(), 0);
	AUTO(free) char *query = xasprintf(
		"SELECT convert_from(body, 'UTF8') FROM %s.effect WHERE key = 'tried'", w.name);
	inboxctl_ok(&w,
		ARGS("try", "main", "/dev/null", "--body", "--id", "tried", "--query", query,
			"--value", "serializable"));
	pooler_stop(&pooler);
	world_end(&w);
}
END_TEST

/* The n-th run waits for the lock n.  Meanwhile the row that it is going to write is changed. */
static void spoil_runs(int first, int last)
{
	for (int n = first; n <= last; n++) {
		WAIT_FOR(sql_int(&w,
				 "SELECT count(*) FROM pg_locks WHERE objid = %d AND NOT granted",
				 n) == 1,
			20);
		sql(&w, "UPDATE hot SET n = n + 1");
		sql(&w, "SELECT pg_advisory_unlock(%d)", n);
	}
}

START_TEST(a_serialization_failure_costs_no_attempt_however_often_unless_it_is_raised)
{
	begin("repeats", "repeatable read",
		"IF b = 'raise' THEN RAISE serialization_failure; END IF; "
		"PERFORM pg_advisory_xact_lock(nextval('runs')); UPDATE hot SET n = n + "
		"1;" WRITES_LEVEL);
	sql(&w,
		"CREATE SEQUENCE runs; CREATE TABLE hot AS SELECT 0 AS n; "
		"SELECT pg_advisory_lock(n) FROM generate_series(1, 13) n WHERE n <> 7");
	start("sql", "    workers: 1\n" NO_RETRY CALLS);
	publish_text(&w, "delivery", "x");
	spoil_runs(1, 6);
	all_ran_alone_at(1, "repeatable read");
	ck_assert_int_eq(log_lines(&d, "event=conflict"), 1);
	(void)inboxctl(&w, "inboxd", ARGS("status"));
	ck_assert_ptr_nonnull(strstr(said, "in conflict with others"));

	publish_text(&w, "retry", "raise");
	wait_for_parked_states(&w, "retry failed");
	sql(&w, "UPDATE parked SET body = 'x'; SELECT parked_retry(id) FROM parked");
	spoil_runs(8, 13);
	all_ran_alone_at(2, "repeatable read");
	ck_assert_int_eq(log_lines(&d, "event=parked"), 1);
	world_end(&w);
}
END_TEST

START_TEST(a_message_whose_entity_is_locked_is_busy_and_keeps_no_lock)
{
	begin("early", "serializable", WRITES_LEVEL);
	sql(&w, "CREATE TABLE seen (id bigint)");
	start("sql", "    workers: 1\n    order: {entity: body}\n" CALLS);
	define_work("INSERT INTO seen SELECT classid::bigint << 32 | objid::bigint FROM pg_locks "
		    "WHERE locktype = 'advisory' AND pid = pg_backend_pid();" WRITES_LEVEL);
	publish_text(&w, "first", "entity");
	all_once(&w, 1);
	ck_assert_int_eq(sql_int(&w,
				 "SELECT count(pg_advisory_lock(id)) FROM seen WHERE id <> "
				 "(SELECT key_lock(consumer, key) FROM inbox)"),
		1);
	publish_text(&w, "second", "entity");
	WAIT_FOR(sql_int(&w,
			 "SELECT count(*) FROM pg_stat_activity WHERE query = 'ROLLBACK' AND "
			 "application_name = 'inboxd main'") == 1 &&
			advisory_locks() == 0,
		20);
	ck_assert_int_eq(inbox_rows(&w), 1);
	sql(&w, "SELECT pg_advisory_unlock_all()");
	all_ran_alone_at(2, "serializable");
	ck_assert_int_eq(advisory_locks(), 0);
	world_end(&w);
}
END_TEST

START_TEST(messages_keep_their_order_behind_a_failed_one)
{
	begin("behind", "serializable",
		"IF k = '0' THEN PERFORM 1 / count(*) FROM mended; END IF;" WRITES_LEVEL);
	sql(&w, "CREATE TABLE mended ()");
	publish_many(&w, w.queue, "", 30);
	start("sql", "    workers: 4\n    order: {entity: routing_key}\n" CALLS);
	WAIT_FOR(parked(&w, "behind") == 29, 30);

	/* A retry with an older snapshot would not wake a message that relies on it, so it must
	 * fail. */
	PGconn *retry = PQconnectdb(environment("INBOXD_TEST_ADMIN_CONNINFO"));
	PQclear(PQexec(retry, "BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT"));
	sql(&w,
		"SELECT will_be_woken(consumer, entity, place + 1) FROM parked WHERE state = "
		"'failed'");
	AUTO(free) char *take = xasprintf("DELETE FROM %s.parked WHERE state = 'failed'", w.name);
	PGresult *res = PQexec(retry, take);
	ck_assert_pstr_eq(PQresultErrorField(res, PG_DIAG_SQLSTATE), "40001");
	PQclear(res);
	PQfinish(retry);

	sql(&w,
		"INSERT INTO mended DEFAULT VALUES; SELECT parked_retry(id) FROM parked WHERE "
		"state = 'failed'");
	all_ran_alone_at(30, "serializable");
	ck_assert_int_eq(sql_int(&w,
				 "SELECT count(*) FROM (SELECT key::int + 1 - row_number() OVER "
				 "(ORDER BY seq) AS off FROM effect) x WHERE off <> 0"),
		0);
	world_end(&w);
}
END_TEST

/* 20 messages come twice. */
static void run_twice(const char *more, int n_effects)
{
	AUTO(free) char *all = xasprintf(NO_RETRY CALLS "%s", more);
	publish_many(&w, w.queue, "m", 20);
	publish_many(&w, w.queue, "m", 20);
	start("sql", all);
	WAIT_FOR(effects(&w) == n_effects && (n_effects == 40 || has_outcomes(&w, "duplicate", 20)),
		30);
	ck_assert_int_eq(
		sql_int(&w, "SELECT count(*) FROM effect WHERE body = 'serializable'"), n_effects);
	nobody_was_blamed(&w, &d);
	world_end(&w);
}

START_TEST(versions_are_committed_in_their_order)
{
	begin("versions", "serializable", WRITES_LEVEL);
	run_twice("    order: {entity: routing_key, version: body}\n", 20);
}
END_TEST

START_TEST(a_shadow_runs_each_copy)
{
	begin("shadow", "serializable", WRITES_LEVEL);
	run_twice("    dedup: shadow\n", 40);
}
END_TEST

START_TEST(a_stream_passes_its_duplicates)
{
	begin("stream", "serializable", WRITES_LEVEL);
	queue_delete(&w, w.queue);
	queue_declare(&w, w.queue, "stream");
	run_twice("    topology: {type: stream}\n", 20);
}
END_TEST

START_TEST(own_keys_answers_and_published_messages_are_there_once)
{
	enum { N = 40 };
	begin("answers", "serializable", "");
	AUTO(free) char *next = xasprintf("%s.next", w.queue);
	AUTO(free) char *more = xasprintf(NO_RETRY
		"    workers: 4\n    dedup: own_key\n    outbox: true\n    reply: true\n    "
		"options:\n"
		"      statement: INSERT INTO effect (key) VALUES ($1) ON CONFLICT DO NOTHING\n"
		"      parameters: message_id\n      publish: {routing_key: %s}\n",
		next);
	queue_declare(&w, next, NULL);
	sql(&w, "CREATE UNIQUE INDEX ON effect (key)");
	for (int i = 0; i < 2 * N; i++) {
		AUTO(free) char *id = xasprintf("m%d", i / 2);
		const amqp_basic_properties_t p = {
			._flags = AMQP_BASIC_MESSAGE_ID_FLAG | AMQP_BASIC_REPLY_TO_FLAG,
			.message_id = amqp_cstring_bytes(id),
			.reply_to = amqp_cstring_bytes(next)};
		publish(&w, w.queue, &(struct msg){.properties = &p});
	}
	publish_confirm(&w);
	start("sql", more);
	WAIT_FOR(is_settled(w.queue) && sql_int(&w, "SELECT count(*) FROM outbox") == 0, 30);
	ck_assert_int_eq(effects(&w), N);
	ck_assert_int_eq(queue_state(next).ready, 3 * N);
	nobody_was_blamed(&w, &d);
	queue_delete(&w, next);
	world_end(&w);
}
END_TEST

START_TEST(an_endpoint_is_called_once_for_each_key)
{
	begin("called", "serializable", "");
	endpoint_start(&w, NULL);
	start("http",
		"    workers: 4\n    options: {url: \"${ENDPOINT}/\", result: true}\n" NO_RETRY);
	publish_many(&w, w.queue, "m", 30);
	publish_many(&w, w.queue, "m", 30);
	all_once(&w, 30);
	ck_assert_int_eq(sql_int(&w, "SELECT count(*) FROM request"), 30);
	world_end(&w);
}
END_TEST

UNIT_SUITE_TIMEOUT(90, "integration/isolation", fifty_seats_are_booked_fifty_times_by_four_workers,
	the_options_of_the_conninfo_give_the_level_also_behind_a_pooler_and_in_a_trial,
	SLOW(a_serialization_failure_costs_no_attempt_however_often_unless_it_is_raised),
	a_message_whose_entity_is_locked_is_busy_and_keeps_no_lock,
	messages_keep_their_order_behind_a_failed_one, versions_are_committed_in_their_order,
	a_shadow_runs_each_copy, a_stream_passes_its_duplicates,
	own_keys_answers_and_published_messages_are_there_once,
	an_endpoint_is_called_once_for_each_key)
