/* SPDX-License-Identifier: MIT */
/* Tests long-running programs that send a greeting: their start, what they publish, and the notice
 * of the commit. */
#include "foreground.h"

#include "base/buf.h"
#include "base/fd.h"

#include <sysexits.h>

#define DONE "{\"outcome\": \"done\"}"
#define AWAITS "{\"outcome\": \"done\", \"after_commit\": true}"

static struct world w;
static struct daemon d;
static char out[200];

static void configure(const char *start, const char *options, const char *more)
{
	AUTO(free) char *text = xasprintf(
		"    commit: at_end\n    outbox: true\n    options:\n      long_running: true\n"
		"      command: [/usr/bin/python3, %s/harness/handlers/greets.py, %s]\n%s%s",
		environment("INBOXD_TEST_SOURCES"), start, options, more);
	config_handler(&w, "exec", text);
}

static void begin(const char *start, const char *more)
{
	world_begin(&w, "protocol");
	(void)snprintf(out, sizeof out, "%s-out", w.name);
	queue_declare(&w, out, NULL);
	configure(start, "", more);
}

static void end(void)
{
	queue_delete(&w, out);
	world_end(&w);
}

/* "@" stands for the name of the other queue. */
static void put(const char *id, const char *answers)
{
	AUTO(buf) struct buf body = {0};
	for (const char *p = answers; *p != '\0'; p++)
		buf_addf(&body, "%.*s", *p == '@' ? (int)sizeof out : 1, *p == '@' ? out : p);
	publish_text(&w, id, buf_str(&body));
}

START_TEST(what_it_publishes_is_sent_once_and_only_with_its_work)
{
	begin("well", "");
	for (int copy = 0; copy < 2; copy++)
		put("a",
			"[{\"outcome\": \"done\", \"publish\": [{\"routing_key\": \"@\", "
			"\"body_base64\": \"AP8=\", \"properties\": {\"headers\": {\"n\": 7}}}, "
			"{\"routing_key\": \"@\", \"properties\": {\"delay\": \"1 hour\"}}, "
			"{\"routing_key\": \"gone\", \"properties\": {\"answer\": true}}]}]");
	put("b", "[{\"outcome\": \"reject\", \"publish\": [{\"routing_key\": \"@\"}]}]");
	put("c",
		"[{\"outcome\": \"done\", \"publish\": [{\"routing_key\": \"@\", \"body\": \"é\", "
		"\"properties\": {\"answer\": true, \"correlation_id\": \"c-1\"}}]}]");
	daemon_start_main(&w, &d);
	WAIT_FOR(effects(&w) == 2 && sql_int(&w, "SELECT count(*) FROM outbox") == 0, 60);
	ck_assert_int_eq(sql_int(&w, "SELECT count(*) FROM outbox_delayed"), 1);
	ck_assert_int_eq(queue_state(out).ready, 2);
	for (int i = 0; i < 2; i++) {
		amqp_message_t m = message_get(&w, out);
		if (message_header(&m, "n") != NULL) {
			ck_assert_mem_eq(m.body.bytes, "\0\xff", 2);
		} else {
			is_text(m.body, "é");
			is_text(m.properties.correlation_id, "c-1");
		}
		amqp_destroy_message(&m);
	}
	ck_assert_int_ge(
		log_lines(&d, "\\\"key\\\": \\\"message_id\\\", \\\"not_before\\\": null"), 1);
	end();
}
END_TEST

START_TEST(a_wrong_answer_fails_its_message_with_a_reason)
{
	static const char *const cases[][2] = {
		{"\"publish\": {}", "a publish that is not an array"},
		{"\"publish\": [1]", "a message is not an object"},
		{"\"publish\": [{\"queue\": \"q\"}]", "queue is not one of exchange"},
		{"\"publish\": [{\"body\": {}}]", "body is no string"},
		{"\"publish\": [{\"body\": \"\", \"body_base64\": \"\"}]", "stands twice"},
		{"\"publish\": [{\"body_base64\": \"?\"}]", "is not base64"},
		{"\"publish\": [{\"exchange\": \"a\\u0000\"}]", "exchange has a NUL"},
		{"\"publish\": [{\"properties\": {\"colour\": 1}}]", "colour is no property"},
		{"\"publish\": [{\"exchange\": \"x\", \"properties\": {\"answer\": true}}]",
			"answer is no property"},
		{"\"delay_ms\": 1.5", "delay_ms that is not a whole number"},
		{"\"after_commit\": 1", "neither true nor false"},
	};
	enum { N = sizeof cases / sizeof cases[0] };
	begin("well", "    retry: {immediate: 0, delays: []}\n    breaker: {failures: 100}\n");
	for (size_t i = 0; i < N; i++) {
		AUTO(free) char *id = xasprintf("%zu", i);
		AUTO(free) char *body = xasprintf("[{\"outcome\": \"done\", %s}]", cases[i][0]);
		put(id, body);
	}
	daemon_start_main(&w, &d);
	WAIT_FOR(parked(&w, NULL) == N, 120);
	for (size_t i = 0; i < N; i++) {
		const char *detail =
			sql_text(&w, "SELECT detail FROM parked_view WHERE key = '%zu'", i);
		ck_assert_msg(strstr(detail, cases[i][1]) != NULL, "%s", detail);
	}
	ck_assert_int_eq(effects(&w), 0);
	end();
}
END_TEST

START_TEST(it_chooses_the_delay_of_a_retry_and_may_warn)
{
	begin("well", "");
	put("a", "[{\"outcome\": \"retry\", \"delay_ms\": 7200000}]");
	put("b", "[{\"outcome\": \"done\", \"warning\": \"the stock is low\"}]");
	daemon_start_main(&w, &d);
	WAIT_FOR(effects(&w) == 1 && log_lines(&d, "the stock is low") == 1, 60);
	ck_assert_int_eq(
		sql_int(&w,
			"SELECT round(extract(epoch FROM next_at - parked_at) / 60) FROM parked"),
		120);
	end();
}
END_TEST

START_TEST(it_hears_of_the_real_commit_before_the_next_message_in_each_kind_of_batch)
{
	static const char *const kinds[][2] = {{"", ""}, {"", "    batch: {max: 10}\n"},
		{"      outside: true\n", ""}, {"", "    order: {entity: routing_key}\n"}};
	for (size_t k = 0; k < sizeof kinds / sizeof kinds[0]; k++) {
		begin("well", "");
		configure("well", kinds[k][0], kinds[k][1]);
		sql(&w, "ALTER TABLE effect ADD tx xid8 DEFAULT pg_current_xact_id()");
		for (int i = 0; i < 12; i++) {
			AUTO(free) char *id = xasprintf("%d", i);
			put(id,
				i % 4 != 2 ? "[" DONE "]"
					   : "[{\"outcome\": \"done\", \"after_commit\": true, "
					     "\"publish\": [{\"routing_key\": \"@\"}]}, "
					     "{\"outcome\": \"done\", \"publish\": "
					     "[{\"routing_key\": \"@\"}]}]");
		}
		daemon_start_main(&w, &d);
		WAIT_FOR(effects(&w) == 15 && queue_state(out).ready == 6, 60);
		ck_assert_str_eq(
			effects_in_order(&w), "0 1 2 2-after 3 4 5 6 6-after 7 8 9 10 10-after 11");
		ck_assert_int_eq(sql_int(&w,
					 "SELECT count(*) FROM effect a JOIN effect b ON b.key = "
					 "a.key || '-after' AND b.tx > a.tx"),
			3);
		amqp_message_t first = message_get(&w, out), second = message_get(&w, out);
		ck_assert_mem_ne(first.properties.message_id.bytes,
			second.properties.message_id.bytes, first.properties.message_id.len);
		amqp_destroy_message(&first);
		amqp_destroy_message(&second);
		ck_assert_int_eq(log_lines(&d, "has started") + log_lines(&d, "level=warning"),
			1 + log_lines(&d, "origin_unknown"));
		end();
	}
}
END_TEST

START_TEST(it_hears_of_no_commit_that_has_failed_and_a_failure_after_one_undoes_only_itself)
{
	begin("well", "");
	put("a",
		"[{\"outcome\": \"done\", \"after_commit\": true, \"publish\": [{\"properties\": "
		"{\"colour\": 1}}]}, {\"outcome\": \"done\", \"do\": \"print('heard')\"}]");
	put("b", "[" AWAITS ", {\"outcome\": \"reject\", \"reason\": \"no mail\"}]");
	put("c", "[" AWAITS ", {\"do\": \"os._exit(1)\"}]");
	put("d", "[" AWAITS ", " AWAITS "]");
	put("e", "[" DONE "]");
	daemon_start_main(&w, &d);
	WAIT_FOR(inbox_rows(&w) == 4 && is_settled(w.queue), 60);
	ck_assert_str_eq(effects_in_order(&w), "b c d d-after e");
	ck_assert_str_eq(parked_states(&w), "a failed");
	ck_assert_int_eq(log_lines(&d, "heard"), 0);
	ck_assert_int_eq(log_lines(&d, "event=after_commit_failed"), 2);
	end();
}
END_TEST

START_TEST(a_trial_has_no_commit_to_tell_of)
{
	begin("well", "");
	AUTO(free) char *path = xasprintf("%s/messages.json", w.dir);
	run_shell(&w,
		"m() { echo '{\"properties\": {\"message_id\": \"'$1'\"}, \"body\": [" AWAITS
		", {}]}'; }; echo \"[$(m a), $(m b)]\" >$1",
		path);
	inboxctl_ok(&w, ARGS("try", "main", path));
	ck_assert_ptr_null(strstr(said, "-after"));
	end();
}
END_TEST

START_TEST(a_greeting_that_comes_late_still_counts)
{
	begin("late", "");
	put("a", "[" AWAITS ", " DONE "]");
	daemon_start_main(&w, &d);
	WAIT_FOR(effects(&w) == 2, 60);
	ck_assert_int_eq(parked(&w, NULL), 0);
	end();
}
END_TEST

START_TEST(a_check_fails_if_the_program_does_not_get_ready)
{
	static const struct {
		const char *start, *more, *says;
		int code;
	} cases[] = {
		{"well", "", "schema and handler are ready", EX_OK},
		{"dies", "", "a module is missing", EX_CONFIG},
		{"newer", "", "it greets with protocol 3", EX_CONFIG},
		{"hangs", "    handler_timeout: 5s\n", "was not ready within", EX_CONFIG},
	};
	begin("well", "");
	for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
		configure(cases[i].start, "", cases[i].more);
		const int code = run_inboxd(&w, "inboxd", ARGS("--check", "--connect"));
		ck_assert_msg(code == cases[i].code && strstr(said, cases[i].says) != NULL, "%d %s",
			code, said);
	}
	end();
}
END_TEST

START_TEST(a_check_also_waits_for_a_program_that_does_not_greet)
{
	static const struct {
		const char *script;
		int code;
	} cases[] = {
		{"psql -c 'SELECT 1'; while read -r line; do echo ok; done; exit 1", EX_OK},
		{"psql -c 'SELECT 1'; sleep 1.5; exit 1", EX_CONFIG},
		{"exit 0", EX_CONFIG},
	};
	world_begin(&w, "protocol");
	for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
		AUTO(free) char *text = xasprintf(
			"    options: {long_running: true, command: [/bin/sh, -c, \"%s\"]}\n",
			cases[i].script);
		config_handler(&w, "exec", text);
		const int code = run_inboxd(&w, "inboxd", ARGS("--check", "--connect"));
		ck_assert_msg(code == cases[i].code, "%s: %d %s", cases[i].script, code, said);
	}
	world_end(&w);
}
END_TEST

/* The first program ends while the next message is on its way, and the last one while none is. */
START_TEST(a_program_may_end_well_between_messages)
{
	static const char *const batches[] = {"", "    batch: {max: 10}\n"};
	for (size_t k = 0; k < 2; k++) {
		begin("well", batches[k]);
		for (char id[] = "a"; id[0] <= 'd'; id[0]++)
			put(id, "[{\"outcome\": \"done\", \"do\": \"goes_on = False\"}]");
		daemon_start_main(&w, &d);
		all_once(&w, 4);
		WAIT_FOR(log_lines(&d, "has started") == 5, 30);
		ck_assert_int_eq(log_lines(&d, "has exited normally"), 4);
		ck_assert_int_eq(log_lines(&d, "level=warning"), 0);
		end();
	}
}
END_TEST

START_TEST(a_statement_at_its_end_fails_and_lets_it_finish)
{
	begin("well", "");
	put("a",
		"[{\"outcome\": \"done\", \"do\": \"import atexit; "
		"atexit.register(print, 'has finished', file=sys.stderr); "
		"atexit.register(cursor.execute, 'SELECT 1')\"}]");
	daemon_start_main(&w, &d);
	all_once(&w, 1);
	ck_assert_int_eq(daemon_stop(&d), 0);
	ck_assert_int_eq(log_lines(&d, "has finished"), 1);
	end();
}
END_TEST

START_TEST(a_write_before_the_first_message_is_the_programs_own_error)
{
	begin("writes", "");
	ck_assert_int_eq(run_inboxd(&w, "inboxd", ARGS("--check", "--connect")), EX_CONFIG);
	ck_assert_msg(strstr(said, "must not write before its first message") != NULL, "%s", said);
	configure("catches", "", "");
	ck_assert_msg(run_inboxd(&w, "inboxd", ARGS("--check", "--connect")) == EX_OK, "%s", said);
	end();
}
END_TEST

START_TEST(a_check_does_not_start_the_worker_of_a_framework)
{
	static const char *const cases[][2] = {
		{"true, command: [/bin/true, -m, celery, -A, shop, worker]", "inboxd.celery"},
		{"true, command: [/bin/true, venv/bin/celery, worker]", "inboxd.celery"},
		{"true, command: [/bin/true, \"messenger:consume\"]", "inboxd:consume"},
		{"false, command: [/bin/true, -m, inboxd.celery]", "long_running: true"},
		{"false, command: [/bin/true, \"inboxd:consume\"]", "long_running: true"},
		{"false, command: [/bin/true, node_modules/inboxd/bin/nestjs.js]",
			"long_running: true"},
		{"true, command: [/bin/true, -m, inboxd.celery, -A, worker]", ": ok"},
	};
	world_begin(&w, "protocol");
	for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
		AUTO(free) char *text = xasprintf("    options: {long_running: %s}\n", cases[i][0]);
		config_handler(&w, "exec", text);
		(void)run_inboxd(&w, "inboxd", ARGS("--check"));
		ck_assert_msg(strstr(said, cases[i][1]) != NULL, "%s: %s", cases[i][0], said);
	}
	world_end(&w);
}
END_TEST

UNIT_SUITE_TIMEOUT(240, "integration/protocol",
	what_it_publishes_is_sent_once_and_only_with_its_work,
	a_wrong_answer_fails_its_message_with_a_reason,
	it_chooses_the_delay_of_a_retry_and_may_warn,
	it_hears_of_the_real_commit_before_the_next_message_in_each_kind_of_batch,
	it_hears_of_no_commit_that_has_failed_and_a_failure_after_one_undoes_only_itself,
	a_trial_has_no_commit_to_tell_of, a_greeting_that_comes_late_still_counts,
	SLOW(a_check_fails_if_the_program_does_not_get_ready),
	SLOW(a_program_may_end_well_between_messages),
	a_statement_at_its_end_fails_and_lets_it_finish,
	a_write_before_the_first_message_is_the_programs_own_error,
	a_check_does_not_start_the_worker_of_a_framework,
	a_check_also_waits_for_a_program_that_does_not_greet)
