/* SPDX-License-Identifier: MIT */
/* A parked message keeps its last attempts, inboxctl shows them, and tries the message. */
#include "endpoint.h"

#include "base/buf.h"
#include "base/fd.h"

#include <sysexits.h>

#define ONCE "    retry: {immediate: 0, delays: []}\n"

static struct world w;
static struct daemon d;

static void put(const char *id, const char *act)
{
	publish(&w, w.queue, &(struct msg){.id = id, .act = act});
	publish_confirm(&w);
}

/* Returns a member of the newest attempt. */
static const char *newest(const char *key, const char *member)
{
	return sql_text(&w,
		"SELECT last_attempts -> 0 ->> '%s' FROM parked WHERE key_text(key) = '%s'", member,
		key);
}

static void has(const char *text, const char *part)
{
	ck_assert_msg(strstr(text, part) != NULL, "no \"%s\" in: %.1500s", part, text);
}

static int ctl_with_id(const char *first, const char *second, const char *key, const char *option)
{
	AUTO(free) char *id =
		xstrdup(sql_text(&w, "SELECT max(id) FROM parked WHERE key_text(key) = '%s'", key));
	return inboxctl(&w, "inboxd", ARGS(first, second, id, option));
}

static void wait_for_failed(int n)
{
	WAIT_FOR(sql_int(&w, "SELECT count(*) FROM parked WHERE state <> 'waiting'") == n, 60);
}

START_TEST(a_program_leaves_the_end_of_its_errors_and_its_statement_in_the_last_five_attempts)
{
	world_begin(&w, "attempts");
	config_handler(&w, "exec",
		"    retry: {immediate: 6, delays: []}\n    options: {command: [/bin/sh]}\n");
	publish_text(&w, "a",
		"seq 20000 >&2; psql -c 'SELECT 1' -c \"SELECT 'secret'::integer\" -c 'SELECT 2' "
		">/dev/null 2>&1; printf '\\033[2J\\377\\tthe end\\n' >&2; exit 75");
	daemon_start_main(&w, &d);
	wait_for_failed(1);
	ck_assert_str_eq(sql_text(&w,
				 "SELECT jsonb_path_query_array(last_attempts, '$[*].attempt') "
				 "FROM parked"),
		"[7, 6, 5, 4, 3]");
	ck_assert_str_eq(newest("a", "statement"), "SELECT 'secret'::integer");
	has(newest("a", "error"), "\"secret\" (SQLSTATE 22P02)");
	const int64_t size =
		sql_int(&w, "SELECT octet_length(last_attempts -> 0 ->> 'output') FROM parked");
	ck_assert_int_le(size, 16384);
	ck_assert_int_gt(size, 16000);

	ck_assert_int_eq(ctl_with_id("parked", "show", "a", NULL), 0);
	has(said, "\nattempt 7 at 20");
	has(said, "\n  statement  SELECT 'secret'::integer\n");
	has(said, "\n             20000\n");
	has(said, "    the end\n");
	ck_assert_ptr_null(strchr(said, '\033'));
	ck_assert_int_eq(ctl_with_id("parked", "show", "a", "--json"), 0);
	has(said, "\"last_attempts\": [\n    {\"attempt\": 7, \"at\": \"20");
	has(said, "19999\\n20000\\n");
	ck_assert_int_eq(log_lines(&d, "secret"), 0);
	ck_assert_int_eq(
		sql_int(&w, "SELECT count(*) FROM parked_view v WHERE v::text ~ 'secret|19999'"),
		0);
	world_end(&w);
}
END_TEST

START_TEST(a_long_running_program_leaves_only_what_belongs_to_each_message)
{
	world_begin(&w, "attempts");
	AUTO(free) char *options = xasprintf(ONCE
		"    options:\n      long_running: true\n"
		"      command: [/usr/bin/python3, %s/harness/handlers/greets.py, well]\n",
		environment("INBOXD_TEST_SOURCES"));
	config_handler(&w, "exec", options);
	daemon_start_main(&w, &d);
	publish_text(&w, "caught",
		"[{\"outcome\": \"done\", \"do\": \"print('earlier', file=sys.stderr)\\n"
		"try: cursor.execute('SELECT 1/0')\\nexcept Exception: pass\"}]");
	WAIT_FOR(effects(&w) == 1, 30);
	publish_text(&w, "plain",
		"[{\"outcome\": \"reject\", \"do\": \"print('its trace', file=sys.stderr)\"}]");
	wait_for_failed(1);
	ck_assert_str_eq(newest("plain", "output"), "its trace");
	ck_assert_str_eq(newest("plain", "statement"), "");
	publish_text(&w, "dies", "[{\"do\": \"cursor.execute('SELECT * FROM nowhere')\"}]");
	wait_for_failed(2);
	has(newest("dies", "output"), "Traceback (most recent call last):\n");
	ck_assert_str_eq(newest("dies", "statement"), "SELECT * FROM nowhere");
	has(newest("dies", "error"), "42P01");
	world_end(&w);
}
END_TEST

/* pgbench can use each protocol to send a statement. */
START_TEST(the_statement_that_failed_is_found_in_a_pipeline_and_among_prepared_ones)
{
	static const char *const cases[][3] = {{"run", "extended", "SELECT 1/(random() * 0)::int"},
		{"prepared", "prepared", "SELECT 2/(random() * 0)::int"},
		{"parse", "extended", "SELECT nothing"}};
	world_begin(&w, "attempts");
	config_handler(&w, "exec", ONCE "    options: {command: [/bin/sh]}\n");
	daemon_start_main(&w, &d);
	for (int i = 0; i < 3; i++) {
		AUTO(free) char *script =
			xasprintf("printf '%%s\\n' '\\startpipeline' 'SELECT 1;' '%s;' 'SELECT 3;' "
				  "'\\endpipeline' | pgbench -n -t 1 -M %s -f -",
				cases[i][2], cases[i][1]);
		publish_text(&w, cases[i][0], script);
		wait_for_failed(i + 1);
		has(newest(cases[i][0], "statement"), cases[i][2]);
	}
	world_end(&w);
}
END_TEST

START_TEST(of_several_statements_the_one_that_failed_is_kept_also_in_a_batch)
{
	world_begin(&w, "attempts");
	sql(&w, "ALTER TABLE effect ADD CHECK (size < 100)");
	config_handler(&w, "sql",
		"    batch: {max: 100}\n"
		"    options:\n      statements:\n"
		"        - {statement: 'INSERT INTO effect (key) VALUES ($1)', parameters: "
		"[body]}\n"
		"        - {statement: 'INSERT INTO effect (size) VALUES ($1)', parameters: "
		"[body]}\n"
		"        - {statement: 'SELECT 3'}\n");
	publish_many(&w, w.queue, "k", 101);
	daemon_start_main(&w, &d);
	wait_for_failed(1);
	ck_assert_str_eq(newest("k100", "statement"), "INSERT INTO effect (size) VALUES ($1)");
	has(newest("k100", "error"), "Failing row contains");
	ck_assert_str_eq(newest("k100", "reason"), "sql_error");
	world_end(&w);
}
END_TEST

START_TEST(a_handler_in_c_leaves_its_statement_or_its_crashes_and_other_messages_nothing)
{
	char host[256] = "";
	world_begin(&w, "attempts");
	config_main(&w, "    crash_limit: 3\n    retry: {immediate: 0, delays: [10ms, 10ms]}\n");
	put("sql", "sql");
	put("crash", "crash");
	put(NULL, NULL);
	daemon_start_main(&w, &d);
	wait_for_failed(3);
	ck_assert_str_ne(newest("sql", "statement"), "");
	has(newest("sql", "error"), "SQLSTATE");
	ck_assert_str_eq(newest("crash", "reason"), "crashed");
	ck_assert_str_eq(newest("crash", "attempt"), "3");
	ck_assert_int_eq(gethostname(host, sizeof host - 1), 0);
	ck_assert_str_eq(newest("crash", "host"), host);
	ck_assert_int_eq(sql_int(&w,
				 "SELECT max(jsonb_array_length(last_attempts)) FROM parked "
				 "WHERE reason = 'crashed'"),
		3);
	ck_assert_str_eq(
		sql_text(&w, "SELECT reason FROM parked WHERE last_attempts IS NULL"), "no_key");
	world_end(&w);
}
END_TEST

START_TEST(an_endpoint_leaves_the_beginning_of_its_answer)
{
	world_begin(&w, "attempts");
	endpoint_start(&w, NULL);
	config_handler(&w, "http",
		ONCE "    options:\n      url: ${ENDPOINT}/\n      statuses: {500: retry}\n");
	publish_text(&w, "a", "status:500 trace ");
	daemon_start_main(&w, &d);
	wait_for_failed(1);
	ck_assert_str_eq(
		sql_text(&w, "SELECT left(last_attempts -> 0 ->> 'output', 21) FROM parked"),
		"Traceback:\nstatus:500");
	ck_assert_int_le(
		sql_int(&w, "SELECT length(last_attempts -> 0 ->> 'output') FROM parked"), 4096);
	ck_assert_int_eq(log_lines(&d, "Traceback"), 0);
	ck_assert_int_eq(ctl_with_id("try", "--parked", "a", NULL), EX_USAGE);
	has(said, "--outside");

	publish_text(&w, "b", "lose");
	wait_for_failed(2);
	ck_assert_int_eq(ctl_with_id("try", "--parked", "b", "--outside"), 1);
	has(said, "may have happened");
	ck_assert_int_eq(effects(&w), 1);
	world_end(&w);
}
END_TEST

static const char *all_tables(void)
{
	return sql_text(&w,
		"SELECT md5(string_agg(p::text, '' ORDER BY id)) || (SELECT count(*) FROM inbox) "
		"|| "
		"(SELECT count(*) FROM effect) FROM parked p");
}

START_TEST(a_trial_runs_a_parked_message_in_any_state_and_changes_nothing)
{
	static const char *const keys[] = {"failed", "behind", "taken", "later"};
	amqp_table_entry_t at = entry_text("at", "2030-01-01T00:00:00Z");
	AUTO(free) char *large = xcalloc(300001, 1);
	memset(large, 'x', 300000);
	world_begin(&w, "attempts");
	sql(&w, "ALTER TABLE effect ADD CONSTRAINT refuses CHECK (key <> 'failed')");
	config_main(&w,
		"    max_message_bytes: 100kB\n    not_before: header:at\n"
		"    order: {entity: 'property:type'}\n");
	for (int i = 0; i < 6; i++) {
		const char *id = i < 4 ? keys[i] : i == 4 ? "taken" : "large";
		const amqp_basic_properties_t p = {._flags = AMQP_BASIC_MESSAGE_ID_FLAG |
				AMQP_BASIC_TYPE_FLAG | AMQP_BASIC_HEADERS_FLAG,
			.message_id = amqp_cstring_bytes(id),
			.type = amqp_cstring_bytes(i < 2 ? "same" : id),
			.headers = {i == 3, &at}};
		publish(&w, w.queue,
			&(struct msg){.properties = &p,
				.body = i == 5   ? large
					: i == 4 ? "other"
						 : "x"});
	}
	publish_confirm(&w);
	daemon_start_main(&w, &d);
	WAIT_FOR(parked(&w, NULL) == 5, 60);
	AUTO(free) char *before = xstrdup(all_tables());
	ck_assert_int_eq(ctl_with_id("try", "--parked", "failed", NULL), 1);
	has(said, "outcome      reject\n");
	has(said, "refuses");

	/* A trial needs none of the locks that a daemon takes. */
	sql(&w, "ALTER TABLE effect DROP CONSTRAINT refuses");
	sql(&w,
		"BEGIN; SELECT pg_advisory_xact_lock(key_lock(consumer, key)) FROM parked FOR "
		"UPDATE");
	for (int i = 0; i < 4; i++) {
		ck_assert_msg(ctl_with_id("try", "--parked", keys[i], NULL) == 0, "%s", said);
		has(said, "INSERT INTO");
		ck_assert((strstr(said, "a daemon would not run it") != NULL) == (i == 2));
	}
	sql(&w, "ROLLBACK");
	AUTO(free) char *id = xstrdup(sql_text(&w, "SELECT id FROM parked WHERE body IS NULL"));
	AUTO(free) char *query = xasprintf("SELECT max(size) FROM %s.effect", w.name);
	inboxctl_ok(&w, ARGS("try", "main", "--parked", id, "--query", query, "--value", "300000"));
	ck_assert_str_eq(all_tables(), before);

	ck_assert_int_eq(inboxctl(&w, "inboxd", ARGS("try", "--parked", "999")), 1);
	ck_assert_int_eq(
		inboxctl(&w, "inboxd", ARGS("try", "--parked", id, "--id", "x")), EX_USAGE);
	ck_assert_int_eq(inboxctl(&w, "inboxd", ARGS("try", "main")), EX_USAGE);
	world_end(&w);
}
END_TEST

UNIT_SUITE_TIMEOUT(240, "integration/attempts",
	a_program_leaves_the_end_of_its_errors_and_its_statement_in_the_last_five_attempts,
	a_long_running_program_leaves_only_what_belongs_to_each_message,
	the_statement_that_failed_is_found_in_a_pipeline_and_among_prepared_ones,
	of_several_statements_the_one_that_failed_is_kept_also_in_a_batch,
	a_handler_in_c_leaves_its_statement_or_its_crashes_and_other_messages_nothing,
	an_endpoint_leaves_the_beginning_of_its_answer,
	a_trial_runs_a_parked_message_in_any_state_and_changes_nothing)
