/* SPDX-License-Identifier: MIT */
/* Messages that share a transaction get the results that they would get alone, and harm nobody. */
#include "harness.h"

#include "base/buf.h"
#include "base/fd.h"

#define NO_RETRY "    retry: {immediate: 0, delays: []}\n    breaker: {failures: 1000}\n"
#define ONE_WORKER "    workers: 1\n    batch: {max: 100, time: 5s}\n" NO_RETRY
#define CALLS "    options: {statement: \"SELECT work($1, $2)\", parameters: [message_id, body]}\n"
#define INSERTS                                                                           \
	"    options: {statement: \"INSERT INTO effect (key) VALUES ($1)\", parameters: " \
	"message_id}\n"
#define WRITE "INSERT INTO effect (key) VALUES (k);"

static struct world w;
static struct daemon d;

static void begin(const char *name, const char *tables)
{
	world_begin(&w, name);
	sql(&w,
		"%s; GRANT ALL ON ALL TABLES IN SCHEMA %s TO inboxd; "
		"GRANT ALL ON ALL SEQUENCES IN SCHEMA %s TO inboxd",
		tables, w.name, w.name);
}

/* The function work gets the id as k and the body as b. */
static void define_work(const char *statements)
{
	sql(&w,
		"CREATE FUNCTION work(k text, b text) RETURNS void LANGUAGE plpgsql AS $$ BEGIN %s "
		"END $$; "
		"GRANT EXECUTE ON FUNCTION work TO inboxd",
		statements);
}

static void start(const char *handler, const char *more)
{
	config_handler(&w, handler, more);
	daemon_start_main(&w, &d);
}

static int64_t transactions(void)
{
	return sql_int(&w, "SELECT count(DISTINCT xmin::text) FROM inbox");
}

static void no_batch_has_failed(void)
{
	ck_assert_int_eq(inboxctl(&w, "inboxd", ARGS("metrics")), 0);
	ck_assert_ptr_nonnull(strstr(said, "inboxd_batch_failures_total{consumer=\"main\"} 0\n"));
}

/* The handler misbehave executes the header sql. */
static void send_statement(const char *id, const char *acts, const char *statement)
{
	amqp_table_entry_t entries[] = {entry_text("do", acts), entry_text("sql", statement)};
	const amqp_basic_properties_t p = {
		._flags = AMQP_BASIC_MESSAGE_ID_FLAG | AMQP_BASIC_HEADERS_FLAG,
		.message_id = amqp_cstring_bytes(id),
		.headers = {2, entries}};
	publish(&w, w.queue, &(struct msg){.properties = &p});
	publish_confirm(&w);
}

/* ---- deferred constraints -------------------------------------------------------------------- */

#define ACCOUNTS                                                                                  \
	"CREATE TABLE account AS SELECT n AS id, 0 AS balance FROM generate_series(0, 9) n; "     \
	"CREATE TABLE audit (key text); "                                                         \
	"CREATE FUNCTION covered() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN "                 \
	"IF (SELECT balance FROM account WHERE id = NEW.id) < 0 THEN RAISE check_violation; END " \
	"IF; "                                                                                    \
	"INSERT INTO audit VALUES (current_setting('app.key', true)); RETURN NULL; END $$; "      \
	"CREATE CONSTRAINT TRIGGER covered AFTER UPDATE ON account INITIALLY DEFERRED "           \
	"FOR EACH ROW EXECUTE FUNCTION covered()"

START_TEST(a_deferred_trigger_runs_for_each_message_with_its_settings)
{
	begin("deferred", ACCOUNTS);
	/* A withdrawal and a deposit for each account.  Each goes below zero on its way. */
	define_work("PERFORM set_config('app.key', k, true); "
		    "UPDATE account SET balance = balance - 5 WHERE id = b::int / 2; "
		    "UPDATE account SET balance = balance + 10 * (b::int % 2) WHERE id = b::int / "
		    "2;" WRITE);
	publish_many(&w, w.queue, "m", 20);
	start("sql", ONE_WORKER CALLS);
	WAIT_FOR(effects(&w) + parked(&w, NULL) == 20, 30);
	ck_assert_int_eq(parked(&w, "sql_error"), 10);
	ck_assert_int_eq(sql_int(&w, "SELECT count(*) FROM account WHERE balance = 5"), 10);
	ck_assert_int_eq(sql_int(&w, "SELECT count(*) FROM audit JOIN effect USING (key)"), 20);
	world_end(&w);
}
END_TEST

#define TWO_MODES                                                                               \
	"CREATE TABLE parent (id text PRIMARY KEY); "                                           \
	"CREATE TABLE child (id text CONSTRAINT late REFERENCES parent INITIALLY DEFERRED); "   \
	"CREATE TABLE once (n int CONSTRAINT \"At once\" UNIQUE DEFERRABLE); INSERT INTO once " \
	"VALUES (1)"

static void run_with_both_modes(void)
{
	define_work("INSERT INTO child VALUES (k); INSERT INTO parent VALUES (k); "
		    "BEGIN INSERT INTO once VALUES (1); DELETE FROM once; "
		    "EXCEPTION WHEN unique_violation THEN " WRITE " END;");
	publish_many(&w, w.queue, "m", 20);
	start("sql", ONE_WORKER CALLS);
	all_once(&w, 20);
	no_batch_has_failed();
}

START_TEST(each_message_finds_the_constraints_in_their_initial_modes)
{
	begin("modes", TWO_MODES);
	run_with_both_modes();
	ck_assert_int_lt(transactions(), 10);
	world_end(&w);
}
END_TEST

START_TEST(constraints_of_one_name_and_two_modes_give_each_message_a_transaction)
{
	begin("ambiguous", TWO_MODES "; ALTER TABLE once RENAME CONSTRAINT \"At once\" TO late");
	run_with_both_modes();
	ck_assert_int_eq(transactions(), 20);
	ck_assert_int_eq(log_lines(&d, "event=not_batched"), 1);
	inboxctl_ok(&w, ARGS("doctor"));
	ck_assert_ptr_nonnull(strstr(said, "because a constraint that is DEFERRABLE"));
	world_end(&w);
}
END_TEST

START_TEST(no_later_message_makes_up_for_a_joined_row)
{
	begin("joined",
		"ALTER TABLE effect ADD UNIQUE (size) INITIALLY DEFERRED, ALTER size SET DEFAULT "
		"1; "
		"INSERT INTO effect (key) VALUES ('there')");
	send_statement("a", "queue", "");
	send_statement("b", "queue", "");
	send_statement("delete", "sql", "DELETE FROM effect WHERE key <> 'b'");
	start("misbehave", ONE_WORKER);
	wait_for_parked_states(&w, "a failed, b failed");
	world_end(&w);
}
END_TEST

START_TEST(rows_stay_joined_under_a_deferred_key)
{
	begin("stayjoined", "ALTER TABLE effect ADD UNIQUE (key) INITIALLY DEFERRED");
	publish_many(&w, w.queue, "m", 50);
	start("sql", ONE_WORKER INSERTS);
	all_once(&w, 50);
	ck_assert_int_eq(sql_int(&w, "SELECT count(DISTINCT (xmin::text, cmin::text)) FROM effect"),
		transactions());
	ck_assert_int_lt(transactions(), 25);
	world_end(&w);
}
END_TEST

START_TEST(no_trigger_sees_half_of_a_message_whose_batch_comes_back_to_it)
{
	begin("back",
		"CREATE TABLE step (key text); "
		"CREATE FUNCTION count_steps() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN "
		"INSERT INTO effect (key, size) SELECT NEW.key, count(*) FROM step WHERE key = "
		"NEW.key; "
		"RETURN NULL; END $$; "
		"CREATE CONSTRAINT TRIGGER counted AFTER INSERT ON step INITIALLY DEFERRED "
		"FOR EACH ROW EXECUTE FUNCTION count_steps()");
	publish_many(&w, w.queue, "m", 20);
	start("interleaves", ONE_WORKER);
	WAIT_FOR(inbox_rows(&w) == 20, 20);
	ck_assert_int_eq(sql_int(&w, "SELECT count(*) FROM effect WHERE size = 2"), 40);
	ck_assert_int_lt(transactions(), 10);
	nobody_was_blamed(&w, &d);
	world_end(&w);
}
END_TEST

/* ---- lock waits ------------------------------------------------------------------------------ */

#define ROWS "CREATE TABLE account AS SELECT n AS id, 0 AS balance FROM generate_series(0, 9) n"
#define UPDATE_LAST "UPDATE account SET balance = balance + 1 WHERE id = 2"

static void hold_last_row(void)
{
	sql(&w, "BEGIN; " UPDATE_LAST);
}

/* The third message waits for a row that the test has locked, for longer than a batch would wait.
 * It locks no other row meanwhile. */
static void see_it_wait_alone(void)
{
	WAIT_FOR(effects(&w) == 2 &&
			sql_int(&w,
				"SELECT count(*) FROM pg_locks WHERE "
				"waitstart < clock_timestamp() - interval '400 ms'") == 1,
		10);
	sql(&w, "UPDATE account SET balance = balance WHERE id < 2; COMMIT");
	all_once(&w, 3);
	ck_assert_int_eq(sql_int(&w, "SELECT balance FROM account WHERE id = 2"), 2);
	ck_assert_int_eq(log_lines(&d, "level=warning"), 0);
	world_end(&w);
}

START_TEST(a_batch_gives_up_its_wait_whatever_the_options_say_of_that_error)
{
	begin("givesup", ROWS);
	define_work("UPDATE account SET balance = balance + 1 WHERE id = b::int;" WRITE);
	publish_many(&w, w.queue, "m", 3);
	hold_last_row();
	start("sql", "    workers: 1\n    retry: {sqlstates: {55P03: done}}\n" CALLS);
	see_it_wait_alone();
}
END_TEST

START_TEST(a_function_cannot_catch_the_end_of_that_wait)
{
	begin("catches", ROWS);
	define_work("BEGIN UPDATE account SET balance = balance + 1 WHERE id = b::int; "
		    "EXCEPTION WHEN OTHERS THEN NULL; END;" WRITE);
	publish_many(&w, w.queue, "m", 3);
	hold_last_row();
	start("sql", ONE_WORKER CALLS);
	see_it_wait_alone();
}
END_TEST

START_TEST(functions_are_read_again_after_each_change_and_only_then)
{
	static const struct {
		const char *change, *catching;
	} steps[] = {
		{"SELECT", ""},
		{"CREATE FUNCTION f() RETURNS void LANGUAGE plpgsql AS 'BEGIN END'", "0"},
		{"CREATE OR REPLACE FUNCTION f() RETURNS void LANGUAGE plpgsql AS "
		 "'BEGIN EXCEPTION WHEN OTHERS THEN END'",
			"1"},
		{"CREATE OR REPLACE FUNCTION f() RETURNS void LANGUAGE plpgsql AS "
		 "'BEGIN EXCEPTION WHEN /* a; b */ no_data_found -- c; d\n"
		 "OR query_canceled THEN END'",
			"2"},
		{"CREATE OR REPLACE FUNCTION f() RETURNS void LANGUAGE plpgsql AS $$ BEGIN "
		 "PERFORM CASE WHEN true THEN 'image/*' ELSE '--' END; PERFORM 'query_canceled'; "
		 "EXCEPTION WHEN unique_violation THEN END $$",
			"0"},
		{"CREATE TABLE t ()", ""},
		{"DROP FUNCTION f", "0"},
	};
	begin("versions", "CREATE TABLE seen AS SELECT * FROM catalog_facts('')");
	for (size_t i = 0; i < sizeof steps / sizeof steps[0]; i++) {
		sql(&w, "%s", steps[i].change);
		ck_assert_str_eq(
			sql_text(&w,
				"UPDATE seen SET (catching, functions) = (SELECT catching, "
				"functions FROM catalog_facts(seen.functions)) RETURNING catching"),
			steps[i].catching);
	}
	world_end(&w);
}
END_TEST

START_TEST(nor_can_one_that_catches_a_cancel)
{
	begin("cancels", ROWS);
	define_work("BEGIN UPDATE account SET balance = balance + 1 WHERE id = b::int; "
		    "EXCEPTION WHEN query_canceled OR lock_not_available THEN NULL; END;" WRITE);
	publish_many(&w, w.queue, "m", 3);
	hold_last_row();
	start("sql", ONE_WORKER CALLS);
	see_it_wait_alone();
}
END_TEST

START_TEST(nor_can_a_block_of_code)
{
	begin("block", ROWS);
	send_statement("a", "ok", "");
	send_statement("b", "ok", "");
	send_statement("c", "sql,ok",
		"DO $$ BEGIN " UPDATE_LAST "; EXCEPTION WHEN OTHERS THEN NULL; END $$");
	hold_last_row();
	start("misbehave", ONE_WORKER);
	see_it_wait_alone();
}
END_TEST

START_TEST(nor_can_a_handler_with_a_savepoint)
{
	begin("savepoint", ROWS);
	publish_many(&w, w.queue, "m", 3);
	hold_last_row();
	start("goes_on", ONE_WORKER);
	see_it_wait_alone();
}
END_TEST

START_TEST(a_slow_statement_does_not_end_a_batch_unless_something_catches_errors)
{
	begin("slow", ROWS);
	ck_assert_int_eq(sql_int(&w, "SELECT catching FROM catalog_facts('')"), 0);
	define_work("PERFORM pg_sleep(0.3) WHERE b = '1';" WRITE);
	publish_many(&w, w.queue, "m", 3);
	start("sql", ONE_WORKER CALLS);
	all_once(&w, 3);
	no_batch_has_failed();
	world_end(&w);
}
END_TEST

/* ---- sequences and times --------------------------------------------------------------------- */

START_TEST(a_sequence_keeps_its_cache)
{
	begin("cached", "ALTER SEQUENCE effect_seq_seq CACHE 1000");
	for (int i = 0; i < 30; i++) {
		AUTO(free) char *id = xasprintf("m%d", i);
		/* The messages cause single statements, joined ones, and the reset of a session. */
		send_statement(id,
			i < 10 ? "ok"
				: i % 5 != 0 ? "queue"
					     : "sql,ok",
			"PREPARE p AS SELECT");
	}
	start("misbehave", ONE_WORKER);
	all_once(&w, 30);
	ck_assert_int_lt(sql_int(&w, "SELECT max(seq) FROM effect"), 1000);
	world_end(&w);
}
END_TEST

START_TEST(doctor_warns_of_a_unique_key_over_the_time_of_the_transaction)
{
	begin("now",
		"CREATE TABLE a (sensor int, at timestamptz DEFAULT now(), PRIMARY KEY (sensor, "
		"at)); "
		"CREATE TABLE b (at timestamp DEFAULT LOCALTIMESTAMP); "
		"CREATE UNIQUE INDEX b_second ON b (date_trunc('second', at)); "
		"CREATE TABLE c (at timestamptz DEFAULT CURRENT_TIMESTAMP UNIQUE); "
		"CREATE TABLE good (id serial, n int, at timestamptz DEFAULT now(), PRIMARY KEY "
		"(id, at), "
		"UNIQUE (n) INCLUDE (at), exact timestamptz DEFAULT clock_timestamp() UNIQUE)");
	config_main(&w, "    batch: {max: 100}\n");
	ck_assert_int_eq(inboxctl(&w, "inboxd", ARGS("doctor", "--json")), 1);
	ck_assert_str_eq(
		sql_text(&w,
			"SELECT string_agg(substring(f ->> 'text' FROM '\\.(\\w+)'), ' ') FROM "
			"json_array_elements($j$%s$j$) f WHERE f ->> 'text' ^@ 'unique'",
			said),
		"a_pkey b_second c_at_key");
	config_main(&w, "    batch: {max: 1}\n");
	inboxctl_ok(&w, ARGS("doctor"));
	world_end(&w);
}
END_TEST

UNIT_SUITE_TIMEOUT(60, "integration/sharing",
	a_deferred_trigger_runs_for_each_message_with_its_settings,
	each_message_finds_the_constraints_in_their_initial_modes,
	constraints_of_one_name_and_two_modes_give_each_message_a_transaction,
	no_later_message_makes_up_for_a_joined_row, rows_stay_joined_under_a_deferred_key,
	no_trigger_sees_half_of_a_message_whose_batch_comes_back_to_it,
	a_batch_gives_up_its_wait_whatever_the_options_say_of_that_error,
	a_function_cannot_catch_the_end_of_that_wait, nor_can_one_that_catches_a_cancel,
	functions_are_read_again_after_each_change_and_only_then, nor_can_a_block_of_code,
	nor_can_a_handler_with_a_savepoint,
	a_slow_statement_does_not_end_a_batch_unless_something_catches_errors,
	a_sequence_keeps_its_cache, doctor_warns_of_a_unique_key_over_the_time_of_the_transaction)
