/* SPDX-License-Identifier: MIT */
/* Effects outside the transaction: the handler http, programs, and perform in C. */
#include "endpoint.h"

#include "base/buf.h"
#include "base/fd.h"
#include "mq/certs.h"

#include <signal.h>
#include <stdio.h>

#define HTTP "    options:\n      url: ${ENDPOINT}/\n"
#define ASKS "      reconcile: {url: \"${ENDPOINT}/o/{key}\"}\n"

static struct world w;
static struct daemon d;

static void begin(const char *name, const char *handler, const char *more)
{
	world_begin(&w, name);
	if (strcmp(handler, "http") == 0)
		endpoint_start(&w, NULL);
	config_handler(&w, handler, more);
	daemon_start_main(&w, &d);
}

static int64_t requests(const char *method)
{
	return sql_int(&w, "SELECT count(*) FROM request WHERE method = '%s'", method);
}

/* As if leases and delays were over.  Always true. */
static bool pass_time(void)
{
	sql(&w, "UPDATE in_progress SET until = now()");
	make_due(&w, "next_at > now() AND token IS DISTINCT FROM run_token");
	return true;
}

static const char *results(void)
{
	return sql_text(
		&w, "SELECT string_agg(encode(data, 'escape'), ' ' ORDER BY key) FROM result");
}

static void end_with_all_once(int n)
{
	all_once(&w, n);
	ck_assert_int_eq(sql_int(&w, "SELECT count(*) FROM in_progress"), 0);
	world_end(&w);
}

/* ---- requests -------------------------------------------------------------------------------- */

START_TEST(a_request_has_the_body_the_keys_and_the_trace_and_a_duplicate_makes_none)
{
	amqp_table_entry_t trace = entry_text("traceparent", "00-ab-cd-01");
	const amqp_basic_properties_t properties = {
		._flags = AMQP_BASIC_MESSAGE_ID_FLAG | AMQP_BASIC_HEADERS_FLAG,
		.message_id = amqp_cstring_bytes("k"),
		.headers = {1, &trace}};
	world_begin(&w, "httprequest");
	endpoint_start(&w, NULL);
	run_shell(&w, "printf '\\357\\273\\277Bearer t\\r\\n' >$1/token", w.dir);
	(void)setenv("DIR", w.dir, 1);
	config_handler(&w, "http",
		"    options:\n      url: ${ENDPOINT}/o/{json:/id}\n      method: PUT\n      "
		"result: true\n"
		"      headers: {X-Id: \"{{{json:/id}} {idempotency_key}\"}\n      header_files: "
		"{file: \"${DIR}/token\"}\n");
	daemon_start_main(&w, &d);
	for (int i = 0; i < 2; i++) {
		publish(&w, w.queue,
			&(struct msg){.body = "{\"id\":\"a/b?\"}", .properties = &properties});
		WAIT_FOR(has_outcomes(&w, i == 0 ? "processed" : "duplicate", 1), 30);
	}
	ck_assert_str_eq(
		sql_text(&w,
			"SELECT concat_ws('|', path, h ->> 'Authorization', h ->> 'traceparent', h "
			"->> 'Content-Type', "
			"replace(h ->> 'X-Id', h ->> 'Idempotency-Key', 'K'), (SELECT encode(body, "
			"'escape') FROM effect)) FROM request r (key, method, path, h)"),
		"/o/a%2Fb%3F|Bearer t|00-ab-cd-01|application/json|{a/b?} K|{\"id\":\"a/b?\"}");
	ck_assert_str_eq(results(), "made");
	publish_text(&w, "up", "{\"id\": \"..\"}");
	publish_text(&w, "line", "{\"id\": \"a\\r\\nAdmin: 1\"}");
	publish_text(&w, "none", "{}");
	publish_text(&w, "broken", "{");
	wait_for_parked_states(&w, "up failed, line failed, none failed, broken failed");
	ck_assert_int_eq(requests("PUT"), 1);
	world_end(&w);
}
END_TEST

START_TEST(statuses_mean_what_the_manual_says)
{
	static const char *const statuses[] = {
		"204", "400", "409", "410", "418", "422", "500", "501", "503", "504", "507"};
	begin("httpstatus", "http",
		"    retry: {immediate: 0, delays: [10m]}\n" HTTP
		"      statuses: {410: done, 418: mismatch, 501: retry}\n");
	for (size_t i = 0; i < sizeof statuses / sizeof statuses[0]; i++) {
		AUTO(free) char *body = xasprintf("status:%s", statuses[i]);
		publish_text(&w, statuses[i], body);
	}
	wait_for_parked_states(&w,
		"400 failed, 409 waiting, 418 mismatch, 422 failed, 500 unresolved, "
		"501 waiting, 503 unresolved, 504 unresolved, 507 unresolved");
	ck_assert_int_eq(inbox_rows(&w), 2);
	world_end(&w);
}
END_TEST

START_TEST(an_idempotent_endpoint_gets_the_same_idempotency_key_again)
{
	begin("httpsame", "http", HTTP "      idempotent: true\n");
	publish_text(&w, "a", "drop status:500 work");
	publish_text(&w, "b", "work");
	wait_for_parked_states(&w, "a waiting");
	(void)pass_time();
	all_once(&w, 2);
	ck_assert_int_eq(requests("POST"), 4);
	ck_assert_int_eq(
		sql_int(&w, "SELECT count(DISTINCT headers -> 'Idempotency-Key') FROM request"), 2);
	end_with_all_once(2);
}
END_TEST

START_TEST(tls_checks_both_sides_and_a_request_that_was_not_sent_is_not_unresolved)
{
	struct cert cert;
	world_begin(&w, "httptls");
	AUTO(free) char *pem = xasprintf("%s/cert.pem", w.dir);
	cert_make(&cert, "endpoint", "IP:127.0.0.1", -1, 1, NULL);
	cert_write(&cert, pem, NULL);
	cert_free(&cert);
	(void)setenv("PEM", pem, 1);
	endpoint_start(&w, pem);
	config_handler(&w, "http", "    retry: {delays: []}\n" HTTP);
	daemon_start_main(&w, &d);
	publish_text(&w, "a", "work");
	wait_for_parked_states(&w, "a failed");
	ck_assert_int_eq(daemon_stop(&d), 0);
	config_handler(&w, "http", HTTP "      tls: {ca: \"${PEM}\", cert: \"${PEM}\"}\n");
	inboxctl_ok(&w, ARGS("parked", "retry", "1"));
	daemon_start_main(&w, &d);
	end_with_all_once(1);
}
END_TEST

/* With TLS 1.3 the client sends before it learns that its certificate is refused. */
START_TEST(a_refused_client_certificate_is_named_and_leaves_nothing_unresolved)
{
	static char large[4 << 20];
	struct cert cert;
	world_begin(&w, "httpnocert");
	AUTO(free) char *pem = xasprintf("%s/cert.pem", w.dir);
	cert_make(&cert, "endpoint", "IP:127.0.0.1", -1, 1, NULL);
	cert_write(&cert, pem, NULL);
	cert_free(&cert);
	(void)setenv("PEM", pem, 1);
	endpoint_start(&w, pem);
	config_handler(&w, "http",
		"    retry: {immediate: 9, delays: [10m]}\n" HTTP "      tls: {ca: \"${PEM}\"}\n");
	daemon_start_main(&w, &d);
	publish_text(&w, "small", "work");
	publish_text(&w, "large", memset(large, 'x', sizeof large - 1));
	WAIT_FOR(sql_int(&w,
			 "SELECT count(*) FROM parked WHERE state <> 'waiting' OR "
			 "next_at > now() + '5 min'") == 2,
		60);
	ck_assert_str_eq(parked_states(&w), "small waiting, large waiting");
	ck_assert_int_eq(
		sql_int(&w, "SELECT count(*) FROM parked WHERE detail ~ 'client certificate'"), 2);
	world_end(&w);
}
END_TEST

START_TEST(wrong_options_are_refused_and_a_trial_calls_only_on_request)
{
	static const char *const cases[][3] = {
		{"http", "url: file:///etc/passwd", "must begin with http"},
		{"http", "url: 'http://a{header:h}/'", "before the first placeholder"},
		{"http", "url: 'http://a/{jsn:/a}'", "jsn"},
		{"http", "url: 'http://a/{key'", "is not closed"},
		{"http", "url: 'http://a/', headers: {'a b': c}", "the name of a header"},
		{"http", "url: 'http://a/', tls: {ca: /nowhere}", "No such file"},
		{"http", "url: 'http://a/', tls: {ca: /bin/true}", "no certificate in PEM"},
		{"http", "url: 'http://a/', tls: {cert: /bin/true}", "no certificate in PEM"},
		{"http", "url: 'http://a/#{key}'", "is not sent"},
		{"http", "url: 'http://a/', reconcile: 'http://a/:id'", "by a placeholder"},
		{"exec", "command: /bin/true, reconcile: /bin/true", "needs `outside: true`"},
		{"exec", "command: /bin/true, outside: true, reconcile: /nowhere", "/nowhere"},
		{"http", "url: '${ENDPOINT}'", "add --outside"}};
	world_begin(&w, "httpwrong");
	endpoint_start(&w, NULL);
	for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
		AUTO(free) char *options = xasprintf("    options: {%s}\n", cases[i][1]);
		config_handler(&w, cases[i][0], options);
		ck_assert_int_ge(inboxctl(&w, "inboxd",
					 ARGS("try", "main", "/dev/null", "--body", "--id", "a")),
			64);
		ck_assert_msg(strstr(said, cases[i][2]) != NULL, "%s", said);
	}
	inboxctl_ok(&w, ARGS("try", "main", "/dev/null", "--body", "--id", "a", "--outside"));
	ck_assert_int_eq(requests("POST"), 1);
	ck_assert_int_eq(inbox_rows(&w), 0);
	world_end(&w);
}
END_TEST

/* ---- unknown outcomes ------------------------------------------------------------------------ */

START_TEST(a_call_without_an_answer_is_not_repeated_until_a_person_resolves_it)
{
	begin("unresolved", "http", HTTP);
	publish_text(&w, "opens the connection", "work");
	publish_text(&w, "done", "lose");
	publish_text(&w, "again", "drop work");
	wait_for_parked_states(&w, "done unresolved, again unresolved");
	(void)pass_time();
	publish_text(&w, "done", "lose");
	publish_text(&w, "done", "other content");
	wait_for_parked_states(&w, "done unresolved, again unresolved, done mismatch");
	ck_assert_int_eq(log_lines(&d, "level=warning event=unresolved"), 2);
	inboxctl_ok(&w, ARGS("parked", "discard", "1"));
	inboxctl_ok(&w, ARGS("parked", "restore", "1"));
	inboxctl_ok(&w, ARGS("parked", "retry", "2"));
	WAIT_FOR(has_outcomes(&w, "unresolved", 3), 30);
	ck_assert_int_eq(requests("POST"), 3);
	ck_assert_int_eq(inboxctl(&w, "inboxd", ARGS("parked", "resolve", "1")), 64);
	ck_assert_int_eq(inboxctl(&w, "inboxd", ARGS("parked", "resolve", "done", "3")), 1);
	sql(&w, "DELETE FROM parked WHERE id = 3");
	inboxctl_ok(&w, ARGS("parked", "resolve", "done", "1"));
	inboxctl_ok(&w, ARGS("parked", "resolve", "again", "--all", "--yes"));
	end_with_all_once(3);
}
END_TEST

START_TEST(reconcile_is_asked_after_the_lease_and_its_answer_is_the_result)
{
	begin("reconciled", "http", "    handler_timeout: 10m\n" HTTP ASKS "      result: true\n");
	publish_text(&w, "a", "lose");
	publish_text(&w, "b", "drop work");
	publish_text(&w, "c", "cut");
	wait_for_parked_states(&w, "a waiting, b waiting, c waiting");
	ck_assert_int_eq(inboxctl(&w, "inboxd", ARGS("parked", "retry", "1", "2", "3")), 1);
	make_due(&w, "true");
	WAIT_FOR(sql_int(&w,
			 "SELECT count(*) FROM parked WHERE token <> run_token AND attempts = 1 "
			 "AND next_at > now() + '5 min'") == 3,
		30);
	ck_assert_int_eq(requests("GET"), 0);
	(void)pass_time();
	all_once(&w, 3);
	ck_assert_str_eq(results(), "found made found");
	end_with_all_once(3);
}
END_TEST

START_TEST(what_reconcile_cannot_answer_is_unresolved)
{
	begin("unanswered", "http",
		"    retry: {immediate: 2, delays: []}\n" HTTP
		"      reconcile: ${ENDPOINT}/{key}\n");
	publish_text(&w, "403", "lose");
	publish_text(&w, "500", "lose");
	wait_for_parked_states(&w, "403 waiting, 500 waiting");
	(void)pass_time();
	wait_for_parked_states(&w, "403 unresolved, 500 unresolved");
	ck_assert_int_eq(requests("GET"), 1 + 2);
	ck_assert_int_eq(requests("POST"), 2);
	world_end(&w);
}
END_TEST

START_TEST(with_reconcile_no_request_is_repeated_after_a_5xx_without_a_question)
{
	static const int statuses[] = {500, 501, 502, 504, 507, 519, 520, 599, 503};
	const int n = sizeof statuses / sizeof statuses[0];
	begin("asksfirst", "http",
		"    breaker: {failures: 100, pause: 100ms}\n" HTTP ASKS
		"      statuses: {502: retry}\n");
	for (int i = 0; i < 2 * n; i++) {
		AUTO(free) char *body =
			xasprintf("%s:%d work", i % 2 == 0 ? "late" : "status", statuses[i / 2]);
		AUTO(free) char *id = xasprintf("m%d", i);
		publish_text(&w, id, body);
	}
	WAIT_FOR(pass_time() && inbox_rows(&w) == 2 * n, 60);
	ck_assert_int_eq(effects(&w), 2 * n);
	ck_assert_int_eq(requests("GET"), 2 * n);
	end_with_all_once(2 * n);
}
END_TEST

START_TEST(an_unknown_outcome_holds_back_its_entity_although_it_has_versions)
{
	begin("unknownorder", "http",
		"    order: {entity: routing_key, version: message_id}\n" HTTP ASKS);
	publish_text(&w, "2", "lose");
	publish_text(&w, "1", "work");
	publish_text(&w, "3", "work");
	wait_for_parked_states(&w, "2 waiting, 1 waiting, 3 waiting");
	(void)pass_time();
	wait_for_parked_states(&w, "");
	ck_assert_str_eq(effects_in_order(&w), "2 3");
	world_end(&w);
}
END_TEST

/* ---- owners that are slow or dead ------------------------------------------------------------ */

static void begin_held(const char *name, const char *more)
{
	begin(name, "http", more);
	publish_text(&w, "a", "hold");
	WAIT_FOR(requests("POST") == 1, 30);
}

static void end_sessions(void)
{
	sql(&w,
		"SELECT pg_terminate_backend(pid, 10000) FROM pg_stat_activity WHERE "
		"application_name = 'inboxd main'");
}

START_TEST(another_daemon_waits_for_a_slow_owner_even_if_that_has_lost_its_session)
{
	struct daemon second;
	begin_held("slowowner",
		"    handler_timeout: 10m\n    prefetch: 1\n" HTTP ASKS "      result: true\n");
	end_sessions();
	config_write(&w, "second", "",
		"  main:\n    queue: %s\n    handler: http\n    workers: 2\n" HTTP ASKS
		"      result: true\n",
		w.queue);
	daemon_start(&w, "second", &second);
	publish_text(&w, "a", "hold");
	publish_text(&w, "b", "work");
	WAIT_FOR(inbox_rows(&w) == 1 && queue_state(w.queue).unacked == 2, 30);
	sql(&w, "INSERT INTO go DEFAULT VALUES");
	all_once(&w, 2);
	ck_assert_int_eq(requests("GET"), 0);
	ck_assert_str_eq(results(), "made made");
	end_with_all_once(2);
}
END_TEST

START_TEST(an_owner_that_is_stopped_with_its_supervisor_does_not_outlive_its_lease)
{
	begin_held("stopped", "    handler_timeout: 5s\n" HTTP ASKS);
	pid_t worker = role_pid(&d, "inboxd: worker main 1");
	ck_assert(worker > 0 && kill(d.pid, SIGSTOP) == 0 && kill(worker, SIGSTOP) == 0);
	sql(&w, "INSERT INTO go DEFAULT VALUES");
	WAIT_FOR(role_pid(&d, "inboxd: worker main 1") == 0, 30);
	ck_assert_int_eq(kill(d.pid, SIGCONT), 0);
	end_with_all_once(1);
}
END_TEST

START_TEST(workers_that_are_killed_at_random_leave_one_call_for_each_key)
{
	const int kills = how_many(50000) / 2000, n = 10 * kills;
	begin("httpkills", "http",
		"    workers: 2\n    handler_timeout: 5s\n    crash_limit: 100\n    retry: "
		"{immediate: 100}\n    breaker: {failures: 1000}\n" HTTP ASKS);
	for (int i = 0; i < kills; i++) {
		AUTO(free) char *prefix = xasprintf("%d-", i),
				*role = xasprintf("inboxd: worker main %d", 1 + i % 2);
		WAIT_FOR(role_pid(&d, role) != 0, 60);
		pid_t pid = role_pid(&d, role);
		int64_t until = requests("POST") + 1 + random() % 5;
		publish_many(&w, w.queue, prefix, 10);
		POLL_UNTIL(requests("POST") >= until, 2, 1);
		ck_assert(pid > 0 && kill(pid, SIGKILL) == 0);
		WAIT_FOR(role_pid(&d, role) != pid, 10);
	}
	WAIT_FOR(inbox_rows(&w) == n, 120);
	(void)printf("http: %d messages, %d kills: %d calls, %d questions, %d parked\n", n, kills,
		(int)requests("POST"), (int)requests("GET"), (int)parked(&w, NULL));
	ck_assert_int_gt(requests("GET"), 0);
	end_with_all_once(n);
}
END_TEST

/* ---- handlers in C, and programs ------------------------------------------------------------- */

START_TEST(writes_that_fail_after_the_call_are_repeated_without_it)
{
	begin("performs", "performs", "");
	sql(&w, "ALTER TABLE effect ADD CONSTRAINT closed CHECK (false)");
	publish_text(&w, "a", "receipt");
	wait_for_parked_states(&w, "a failed");
	sql(&w, "ALTER TABLE effect DROP CONSTRAINT closed");
	inboxctl_ok(&w, ARGS("parked", "retry", "1"));
	all_once(&w, 1);
	ck_assert_int_eq(log_lines(&d, "text=called"), 1);
	ck_assert_str_eq(sql_text(&w, "SELECT encode(body, 'escape') FROM effect"), "receipt");
	end_with_all_once(1);
}
END_TEST

START_TEST(a_perform_that_always_crashes_or_passes_on_an_error_is_unresolved)
{
	begin("performsbadly", "performs", "    crash_limit: 2\n");
	publish_text(&w, "statement", "x");
	publish_text(&w, "crashes", "x");
	WAIT_FOR(pass_time() && has_outcomes(&w, "unresolved", 2), 60);
	ck_assert_int_eq(log_lines(&d, "text=called"), 1 + 2);
	wait_for_parked_states(&w, "statement unresolved, crashes unresolved");
	world_end(&w);
}
END_TEST

START_TEST(only_the_word_of_a_program_says_that_nothing_has_happened)
{
	begin("outsideexec", "exec",
		"    retry: {immediate: 1, delays: []}\n    options: {outside: true, command: "
		"/bin/sh, reconcile: [/usr/bin/env, ASKED=1, /bin/sh]}\n");
#define WRITES "psql -c \"INSERT INTO effect (key) VALUES ('$INBOXD_KEY')\"; "
	publish_text(&w, "plain", WRITES);
	publish_text(&w, "rejects", WRITES "exit 65");
	publish_text(&w, "retries", "[ $ASKED ] || exit 75");
	publish_text(&w, "done", WRITES "[ $ASKED ] || kill -9 $$");
	publish_text(&w, "again", WRITES "[ -z $ASKED ] && [ $INBOXD_ATTEMPT = 2 ]");
	publish_text(&w, "unknown", "exit 2");
	publish_text(&w, "raises",
		"[ -z $ASKED ] && [ $INBOXD_ATTEMPT = 2 ] && exit; echo Traceback >&2; exit 1");
	WAIT_FOR(parked(&w, NULL) == 6, 30);
	(void)pass_time();
	wait_for_parked_states(
		&w, "rejects failed, retries failed, unknown unresolved, raises unresolved");
	ck_assert_str_eq(sql_text(&w, "SELECT string_agg(key, ' ' ORDER BY key) FROM effect"),
		"again done plain");
	world_end(&w);
}
END_TEST

START_TEST(an_idempotent_program_runs_again_after_an_unknown_outcome)
{
	begin("outsideagain", "exec",
		"    options: {outside: true, idempotent: true, command: /bin/sh}\n");
	publish_text(&w, "a", WRITES "[ $INBOXD_ATTEMPT = 2 ] || kill -9 $$");
	WAIT_FOR(parked(&w, NULL) == 1, 30);
	(void)pass_time();
	all_once(&w, 1);
	world_end(&w);
}
END_TEST

START_TEST(a_program_and_its_children_end_with_a_daemon_that_is_killed)
{
	begin("outsideorphan", "exec", "    options: {outside: true, command: /bin/sh}\n");
	publish_text(&w, "a", "sleep 100 & echo sleeps >&2; wait");
	WAIT_FOR(log_lines(&d, "sleeps") != 0, 30);
	ck_assert_int_eq(kill(d.pid, SIGKILL), 0);
	(void)daemon_wait(&d, 10);
	WAIT_FOR(session_size(&d) == 0, 10);
	world_end(&w);
}
END_TEST

START_TEST(a_long_running_program_that_ends_without_an_answer_leaves_it_unresolved)
{
	begin("outsidelong", "exec",
		"    options:\n      outside: true\n      long_running: true\n"
		"      command: [/bin/sed, -uE, '/ENDS/Q; s/.*\"key\": "
		"?(\"[a-z]*\").*/{\"outcome\": \\1}/']\n");
	publish_text(&w, "done", "x");
	publish_text(&w, "reject", "x");
	publish_text(&w, "sent", "x");
	publish_text(&w, "ends", "ENDS");
	wait_for_parked_states(&w, "reject failed, sent unresolved, ends unresolved");
	ck_assert_int_eq(inbox_rows(&w), 1);
	world_end(&w);
}
END_TEST

UNIT_SUITE_TIMEOUT(300, "integration/outside",
	a_request_has_the_body_the_keys_and_the_trace_and_a_duplicate_makes_none,
	statuses_mean_what_the_manual_says,
	an_idempotent_program_runs_again_after_an_unknown_outcome,
	SLOW(an_idempotent_endpoint_gets_the_same_idempotency_key_again),
	tls_checks_both_sides_and_a_request_that_was_not_sent_is_not_unresolved,
	a_refused_client_certificate_is_named_and_leaves_nothing_unresolved,
	wrong_options_are_refused_and_a_trial_calls_only_on_request,
	a_call_without_an_answer_is_not_repeated_until_a_person_resolves_it,
	SLOW(reconcile_is_asked_after_the_lease_and_its_answer_is_the_result),
	what_reconcile_cannot_answer_is_unresolved,
	with_reconcile_no_request_is_repeated_after_a_5xx_without_a_question,
	an_unknown_outcome_holds_back_its_entity_although_it_has_versions,
	another_daemon_waits_for_a_slow_owner_even_if_that_has_lost_its_session,
	SLOW(an_owner_that_is_stopped_with_its_supervisor_does_not_outlive_its_lease),
	SLOW(workers_that_are_killed_at_random_leave_one_call_for_each_key),
	writes_that_fail_after_the_call_are_repeated_without_it,
	a_perform_that_always_crashes_or_passes_on_an_error_is_unresolved,
	only_the_word_of_a_program_says_that_nothing_has_happened,
	a_program_and_its_children_end_with_a_daemon_that_is_killed,
	a_long_running_program_that_ends_without_an_answer_leaves_it_unresolved)
