/* SPDX-License-Identifier: MIT */
/* The user's order of dates, forms and time limits hold for handlers. */
#include "pooler.h"

#include "base/buf.h"
#include "base/fd.h"

#define ONE_WORKER "    workers: 1\n    retry: {immediate: 0, delays: []}\n"
#define WRITES(value)                                                               \
	"    options:\n      parameters: [message_id, body]\n      statement: >-\n" \
	"        INSERT INTO effect (key, body) VALUES ($1, convert_to(" value ", 'UTF8'))\n"
#define LIMITS "concat(current_setting('statement_timeout'), ' ', current_setting('lock_timeout'))"

static struct world w;
static struct daemon d;

static const char *bodies(void)
{
	return sql_text(
		&w, "SELECT string_agg(DISTINCT convert_from(body, 'UTF8'), ',') FROM effect");
}

/* Runs some messages with this body in a batch, and then one alone. */
static void run_with(const char *body)
{
	static const char *const ids[] = {"a", "b", "c", "d"};
	for (size_t i = 0; i < sizeof ids / sizeof ids[0]; i++)
		publish_text(&w, ids[i], body);
	daemon_start_main(&w, &d);
	WAIT_FOR(effects(&w) + parked(&w, NULL) == 4, 20);
	publish_text(&w, "single", body);
	all_once(&w, 5);
}

START_TEST(statements_of_sql_read_and_write_values_as_the_role_does)
{
	world_begin(&w, "forms");
	sql(&w,
		"ALTER ROLE inboxd SET datestyle = 'SQL, DMY'; "
		"ALTER ROLE inboxd SET intervalstyle = iso_8601; "
		"ALTER ROLE inboxd SET bytea_output = escape; "
		"ALTER ROLE inboxd SET extra_float_digits = -12");
	config_handler(&w, "sql",
		ONE_WORKER WRITES("concat_ws(' ', $2::date, interval '1 day', 'x'::bytea, pi())"));
	run_with("03.04.2026");
	ck_assert_str_eq(bodies(), "03/04/2026 P1D x 3.14");
	world_end(&w);
}
END_TEST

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

static void write_dates(void)
{
	static const char insert[] =
		"INSERT INTO effect (key, body) VALUES (gen_random_uuid(), "
		"convert_to(concat('03.04.26'::date, ' ', interval '1 day'), 'UTF8'))";
	send_statement("a", "sql", insert);
	send_statement("b", "sql", insert);
	daemon_start_main(&w, &d);
	WAIT_FOR(effects(&w) == 2, 20);
	send_statement("reset", "sql", "PREPARE left_behind AS SELECT");
	WAIT_FOR(inbox_rows(&w) == 3, 20);
	send_statement("c", "sql", insert);
	WAIT_FOR(effects(&w) == 3, 20);
	ck_assert_str_eq(bodies(), "2026-04-03 1 day");
}

START_TEST(a_handler_in_c_has_the_order_of_the_role_and_the_forms_of_inboxd)
{
	world_begin(&w, "dates");
	sql(&w,
		"ALTER ROLE inboxd SET datestyle = 'German, DMY'; "
		"ALTER ROLE inboxd SET intervalstyle = iso_8601");
	config_handler(&w, "misbehave", ONE_WORKER);
	write_dates();
	world_end(&w);
}
END_TEST

START_TEST(so_it_has_behind_a_pooler)
{
	world_begin(&w, "pooleddates");
	sql(&w,
		"ALTER ROLE inboxd SET datestyle = 'German, DMY'; ALTER ROLE inboxd SET "
		"search_path = %s",
		w.name);
	struct pooler pooler = pooler_start(&w, "transaction");
	AUTO(free) char *databases = xasprintf(
		"databases:\n  pooled:\n    conninfo: host=127.0.0.1 port=%d dbname=inboxd_test "
		"user=inboxd password=%s\n    schema: %s\n    prepared_statements: false\n",
		pooler.port, environment("INBOXD_TEST_PGPASSWORD"), w.name);
	config_write(&w, "inboxd", databases,
		"  main:\n    queue: %s\n    handler: misbehave\n" ONE_WORKER, w.queue);
	write_dates();
	ck_assert_int_eq(daemon_stop(&d), 0);
	pooler_stop(&pooler);
	world_end(&w);
}
END_TEST

START_TEST(only_the_limits_of_the_user_hold_for_the_statements_of_the_handler)
{
	world_begin(&w, "shorter");
	sql(&w,
		"ALTER ROLE inboxd SET statement_timeout = '1h'; ALTER ROLE inboxd SET "
		"lock_timeout = 50");
	config_handler(&w, "sql", ONE_WORKER WRITES(LIMITS " || $2"));
	run_with("!");
	ck_assert_str_eq(bodies(), "1h 50ms!");
	world_end(&w);
}
END_TEST

START_TEST(a_kept_session_has_the_limits_of_the_user_from_the_start)
{
	world_begin(&w, "keptlimits");
	sql(&w, "ALTER ROLE inboxd SET statement_timeout = '2s'");
	config_handler(
		&w, "holds", ONE_WORKER "    handler_timeout: 6s\n    options: {keep: true}\n");
	run_with("SELECT " LIMITS);
	ck_assert_str_eq(bodies(), "2s 0");
	world_end(&w);
}
END_TEST

/* Blocks a message until it has waited longer than both of the user's time limits. */
static void hold_up(const char *table, const char *id)
{
	sql(&w, "BEGIN; LOCK TABLE %s IN EXCLUSIVE MODE", table);
	publish_text(&w, id, "0");
	WAIT_FOR(sql_int(&w,
			 "SELECT count(*) FROM pg_locks WHERE relation = '%s'::regclass AND "
			 "waitstart < clock_timestamp() - interval '600 ms'",
			 table) == 1,
		10);
	sql(&w, "COMMIT");
}

START_TEST(limits_of_the_user_end_the_statement_of_a_handler_and_none_of_ours)
{
	world_begin(&w, "ours");
	sql(&w,
		"ALTER ROLE inboxd SET statement_timeout = 500; ALTER ROLE inboxd SET lock_timeout "
		"= 50");
	config_handler(&w, "sql",
		ONE_WORKER "    options: {statement: SELECT pg_sleep($1), result: true}\n");
	daemon_start_main(&w, &d);
	hold_up("inbox", "claim");
	WAIT_FOR(inbox_rows(&w) == 1, 20);
	hold_up("result", "commit");
	WAIT_FOR(inbox_rows(&w) == 2, 20);
	ck_assert_int_eq(log_lines(&d, "level=warning"), 0);
	publish_text(&w, "slow", "2");
	WAIT_FOR(parked(&w, "timed_out") == 1, 20);
	world_end(&w);
}
END_TEST

START_TEST(check_and_doctor_name_what_is_overridden_and_still_pass)
{
	static char checked[4000];
	world_begin(&w, "overridden");
	sql(&w,
		"ALTER ROLE inboxd SET datestyle = 'German, DMY'; "
		"ALTER ROLE inboxd SET statement_timeout = '1h'; ALTER ROLE inboxd SET "
		"lock_timeout = '1s'; "
		"ALTER ROLE inboxd SET idle_in_transaction_session_timeout = '1s'; "
		"ALTER ROLE inboxd SET standard_conforming_strings = off; "
		"ALTER ROLE inboxd SET synchronous_commit = remote_apply");
	config_main(&w, "%s", "");
	inboxctl_ok(&w, ARGS("doctor", "--json"));
	ck_assert_str_eq(sql_text(&w,
				 "SELECT string_agg(split_part(f ->> 'text', ' ', 1), ' ') FROM "
				 "json_array_elements($j$%s$j$) f WHERE f ->> 'check' = 'settings'",
				 said),
		"datestyle standard_conforming_strings "
		"idle_in_transaction_session_timeout");
	ck_assert_ptr_nonnull(strstr(said, "'German, DMY', but the handler runs with 'ISO, DMY'"));

	config_handler(&w, "sql", WRITES("$2"));
	AUTO(free) char *config = xasprintf("%s/inboxd.yaml", w.dir);
	AUTO(free) char *output = xasprintf("%s/check.out", w.dir);
	run_program(&w, "check", ARGS(built("inboxd"), "-c", config, "--check", "--connect"));
	file_read(output, checked, sizeof checked);
	ck_assert_ptr_nonnull(strstr(checked, "standard_conforming_strings is set to 'off'"));
	ck_assert_ptr_null(strstr(checked, "statement_timeout is set"));
	ck_assert_ptr_null(strstr(checked, "datestyle"));
	world_end(&w);
}
END_TEST

UNIT_SUITE_TIMEOUT(60, "integration/settings",
	statements_of_sql_read_and_write_values_as_the_role_does,
	a_handler_in_c_has_the_order_of_the_role_and_the_forms_of_inboxd, so_it_has_behind_a_pooler,
	only_the_limits_of_the_user_hold_for_the_statements_of_the_handler,
	a_kept_session_has_the_limits_of_the_user_from_the_start,
	limits_of_the_user_end_the_statement_of_a_handler_and_none_of_ours,
	check_and_doctor_name_what_is_overridden_and_still_pass)
