/* SPDX-License-Identifier: MIT */
/* Tests the option concurrency: many calls in flight in one worker, and no transaction during
 * them. */
#include "endpoint.h"

#include "base/buf.h"
#include "base/fd.h"
#include "mq/certs.h"

#include <signal.h>
#include <stdio.h>

#define MANY "    concurrency: 150\n"
#define HTTP "    options:\n      url: ${ENDPOINT}/\n"
#define ASKS "      reconcile: {url: \"${ENDPOINT}/o/{key}\"}\n"
#define REPEATS "      idempotent: true\n"
#define TABLE "    options: {table: effect}\n"
#define OURS "FROM pg_stat_activity WHERE application_name = 'inboxd main'"

enum { N = 150 };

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

static void publish_all(const char *prefix, int n, const char *body)
{
	for (int i = 0; i < n; i++) {
		AUTO(free) char *id = xasprintf("%s%d", prefix, i);
		publish(&w, w.queue, &(struct msg){.id = id, .body = body});
	}
	publish_confirm(&w);
}

/* A new connection to the broker holds few messages until one is settled. */
static void warm_up(void)
{
	publish_text(&w, "first", "work");
	WAIT_FOR(inbox_rows(&w) == 1, 30);
}

static void begin_held(const char *name, const char *more)
{
	begin(name, "http", more);
	warm_up();
	publish_all("m", N, "hold");
	WAIT_FOR(requests("POST") == 1 + N, 30);
}

static void go(void)
{
	sql(&w, "INSERT INTO go DEFAULT VALUES");
}

/* Ends the leases and the delays of parked messages.  Always returns true. */
static bool pass_time(void)
{
	sql(&w,
		"UPDATE in_progress SET until = now() WHERE key IN (SELECT key FROM parked WHERE "
		"token IS DISTINCT FROM run_token)");
	make_due(&w, "next_at > now() AND token IS DISTINCT FROM run_token");
	return true;
}

static void end_with_all_once(int n)
{
	all_once(&w, n);
	ck_assert_int_eq(sql_int(&w, "SELECT count(*) FROM in_progress"), 0);
	world_end(&w);
}

/* ---- without faults -------------------------------------------------------------------------- */

START_TEST(so_many_calls_are_in_flight_without_a_transaction_and_they_share_commits)
{
	begin_held("callsmany", MANY HTTP "      result: true\n");
	publish_all("later", N, "work");
	publish_all("m", N, "hold");
	WAIT_FOR(queue_state(w.queue).unacked >= 2 * N, 30);
	WAIT_FOR(sql_int(&w, "SELECT count(*) " OURS " AND xact_start IS NULL") == 1, 30);
	ck_assert_int_eq(sql_int(&w, "SELECT count(*) " OURS), 1);
	ck_assert_int_eq(requests("POST"), 1 + N);
	ck_assert_int_lt(sql_int(&w, "SELECT count(DISTINCT xmin::text) FROM in_progress"), N);
	go();
	all_once(&w, 1 + 2 * N);
	ck_assert_int_eq(requests("POST"), 1 + 2 * N);
	ck_assert_int_lt(sql_int(&w, "SELECT count(DISTINCT xmin::text) FROM inbox"), 2 * N);
	ck_assert_int_eq(sql_int(&w, "SELECT count(*) FROM result WHERE data = 'made'"), 1 + 2 * N);
	publish_text(&w, "m1", "hold");
	publish_text(&w, "m2", "other content");
	wait_for_parked_states(&w, "m2 mismatch");
	ck_assert_int_eq(requests("POST"), 1 + 2 * N);
	ck_assert_int_eq(sql_int(&w, "SELECT count(*) FROM in_progress"), 0);
	world_end(&w);
}
END_TEST

static const char *states_by_key(void)
{
	return sql_text(&w,
		"SELECT string_agg(key_text(key) || ' ' || state, ', ' ORDER BY key) FROM parked");
}

START_TEST(each_call_ends_by_its_own_status_or_time_limit)
{
	static const char *const statuses[] = {"204", "400", "409", "410", "418", "500", "504"};
	begin("callsstatus", "http",
		MANY "    retry: {immediate: 0, delays: [10m]}\n" HTTP
		     "      timeout: 3s\n      statuses: {410: done, 418: mismatch}\n");
	publish_text(&w, "slow", "hold");
	for (size_t i = 0; i < sizeof statuses / sizeof statuses[0]; i++) {
		AUTO(free) char *body = xasprintf("status:%s", statuses[i]);
		publish_text(&w, statuses[i], body);
	}
	WAIT_FOR(parked(&w, NULL) == 6, 30);
	ck_assert_str_eq(states_by_key(),
		"400 failed, 409 waiting, 418 mismatch, 500 unresolved, 504 unresolved, slow "
		"unresolved");
	ck_assert_str_eq(sql_text(&w, "SELECT key_text(key) FROM parked ORDER BY id DESC"), "slow");
	ck_assert_int_eq(inbox_rows(&w), 2);
	ck_assert_int_eq(sql_int(&w, "SELECT count(*) FROM parked WHERE crashes <> 0"), 0);
	inboxctl_ok(&w, ARGS("try", "main", "/dev/null", "--body", "--id", "tried", "--outside"));
	ck_assert_int_eq(sql_int(&w, "SELECT count(*) FROM request WHERE key = 'tried'"), 1);
	world_end(&w);
}
END_TEST

/* Parks 20 messages.  Four successes between them keep the breaker closed. */
static void park_twenty(const char *prefix, const char *body)
{
	for (int i = 0; i < 4; i++) {
		AUTO(free) char *id = xasprintf("%s%d", prefix, i);
		const int64_t n_parked = parked(&w, NULL), n_done = inbox_rows(&w);
		publish_all(id, 5, body);
		WAIT_FOR(parked(&w, NULL) == n_parked + 5, 30);
		publish_text(&w, id, "work");
		WAIT_FOR(inbox_rows(&w) == n_done + 1, 30);
	}
}

START_TEST(retries_are_in_flight_together_and_ask_first_where_they_must)
{
	begin("callsretry", "http", MANY "    retry: {immediate: 0, delays: [1h, 1h]}\n" HTTP ASKS);
	park_twenty("refused", "status:409 hold");
	park_twenty("dropped", "drop hold");
	park_twenty("lost", "lose");
	(void)pass_time();
	WAIT_FOR(requests("POST") == 72 + 40 && inbox_rows(&w) == 12 + 20, 30);
	ck_assert_int_eq(requests("GET"), 40);
	ck_assert_int_eq(sql_int(&w, "SELECT count(*) FROM parked WHERE attempts = 2"), 40);
	go();
	end_with_all_once(72);
}
END_TEST

START_TEST(routes_without_calls_run_while_the_calls_of_another_are_in_flight)
{
	begin("callsroutes", "http",
		MANY
		"    route: body\n    routes:\n"
		"      hold: {options: {url: \"${ENDPOINT}/\"}}\n"
		"      row: {handler: effect, options: {table: effect}}\n      other: ignore\n");
	publish_all("row", 20, "row");
	publish_all("call", 20, "hold");
	publish_all("other", 20, "other");
	publish_all("more", 20, "row");
	WAIT_FOR(requests("POST") == 20 && effects(&w) == 40, 30);
	go();
	end_with_all_once(60);
}
END_TEST

START_TEST(a_slow_route_neither_ends_the_worker_nor_keeps_effects_from_being_stored)
{
	begin("callsslow", "http",
		MANY "    handler_timeout: 4s\n    route: body\n    routes:\n"
		     "      work: {options: {url: \"${ENDPOINT}/\"}}\n"
		     "      slow: {handler: sql, options: {statement: SELECT pg_sleep(0.5)}}\n");
	warm_up();
	publish_all("slow", 30, "slow");
	publish_all("call", 10, "work");
	WAIT_FOR(sql_int(&w, "SELECT count(*) FROM inbox WHERE key_text(key) ~ 'call'") == 10, 60);
	ck_assert_int_lt(inbox_rows(&w), 41);
	WAIT_FOR(inbox_rows(&w) == 41, 60);
	nobody_was_blamed(&w, &d);
	ck_assert_int_eq(log_lines(&d, "event=process_died"), 0);
	world_end(&w);
}
END_TEST

START_TEST(calls_go_through_tls_with_a_client_certificate)
{
	struct cert cert;
	world_begin(&w, "callstls");
	AUTO(free) char *pem = xasprintf("%s/cert.pem", w.dir);
	cert_make(&cert, "endpoint", "IP:127.0.0.1", -1, 1, NULL);
	cert_write(&cert, pem, NULL);
	cert_free(&cert);
	(void)setenv("PEM", pem, 1);
	endpoint_start(&w, pem);
	config_handler(&w, "http", MANY HTTP "      tls: {ca: \"${PEM}\", cert: \"${PEM}\"}\n");
	daemon_start_main(&w, &d);
	publish_all("m", 30, "hold");
	WAIT_FOR(requests("POST") == 30, 30);
	go();
	all_once(&w, 30);
	/* The server may close a connection that is idle for long just when it is used. */
	WAIT_FOR(sql_int(&w, "SELECT (max(at) < now() - '1.2 s'::interval)::int FROM effect"), 30);
	publish_text(&w, "late", "work");
	all_once(&w, 31);
	ck_assert_int_eq(sql_int(&w, "SELECT count(DISTINCT port) FROM request"), 31);
	end_with_all_once(31);
}
END_TEST

START_TEST(what_cannot_be_kept_is_refused_by_name)
{
	static const char *const cases[][3] = {
		{"http", MANY "    stream: true\n" HTTP, "must be 1 for a stream"},
		{"http", MANY "    dedup: own_key\n" HTTP, "needs `dedup: inbox`"},
		{"http", MANY "    on_missing_key: process\n" HTTP, "needs a key for its lease"},
		{"http", MANY "    route: body\n    routes: {a: {on_missing_key: process}}\n" HTTP,
			"needs a key for its lease"},
		{"http", MANY "    prefetch: 100\n" HTTP, "cannot be reached"},
		{"effect", MANY TABLE, "makes no outside calls"},
		{"effect", MANY TABLE "    route: body\n    routes: {a: {}}\n", "no route makes"},
		{"performs", MANY, "waits for each of its calls"},
		{"exec", MANY "    options: {outside: true, command: /bin/true}\n",
			"waits for each of its calls"},
		{"exec", "    options: {idempotent: true, command: /bin/true}\n",
			"it needs `outside"},
		{"http", "    concurrency: 500\n" HTTP "      result: true\n",
			"max_result_bytes to 524KiB"},
		{"exec",
			"    concurrency: 500\n    options: {outside: true, long_running: true, "
			"result: true, command: cat}\n",
			"max_result_bytes to 524KiB"},
		{"http", "    workers: 500\n" HTTP, "set concurrency"},
		{"http", "    idempotent: true\n" HTTP, "goes under options"},
		{"http", "    concurrency: 2000\n" HTTP, "needs more open files"}};
	world_begin(&w, "callswrong");
	w.most_descriptors = 1024;
	(void)setenv("ENDPOINT", "http://127.0.0.1:1", 1);
	for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
		AUTO(free) char *log = xasprintf("%s/%zu.log", w.dir, i);
		config_handler(&w, cases[i][0], cases[i][1]);
		daemon_start_logging(&w, "inboxd", log, &d);
		ck_assert_int_eq(daemon_wait(&d, 30), 78);
		ck_assert_msg(log_lines(&d, cases[i][2]) != 0, "not said: %s", cases[i][2]);
	}
	world_end(&w);
}
END_TEST

/* ---- order ----------------------------------------------------------------------------------- */

#define BY_VERSION "    order: {entity: \"header:act\", version: message_id}\n"

static void publish_of(const char *entity, const char *id, const char *body)
{
	publish(&w, w.queue, &(struct msg){.id = id, .body = body, .act = entity});
	publish_confirm(&w);
}

START_TEST(an_entity_has_one_call_at_a_time_and_none_that_is_stale_or_behind)
{
	begin("callsorder", "http", MANY BY_VERSION "    retry: {immediate: 0}\n" HTTP);
	publish_of("a", "12", "hold");
	publish_of("a", "11", "work");
	publish_of("a", "13", "work");
	publish_of("b", "21", "status:409 work");
	publish_of("b", "22", "work");
	publish_of("c", "31", "work");
	wait_for_parked_states(&w, "21 waiting, 22 waiting");
	WAIT_FOR(inbox_rows(&w) == 1, 30);
	ck_assert_int_eq(requests("POST"), 3);
	WAIT_FOR(pass_time() && inbox_rows(&w) == 3, 30);
	go();
	WAIT_FOR(inbox_rows(&w) == 6, 30);
	ck_assert_str_eq(effects_in_order(&w), "31 21 22 12 13");
	ck_assert_int_eq(sql_int(&w, "SELECT count(*) FROM in_progress"), 0);
	world_end(&w);
}
END_TEST

static void wait_for_entity(const char *name, const char *of_second)
{
	struct daemon second;
	begin(name, "http", "    concurrency: 2\n    prefetch: 2\n" BY_VERSION HTTP);
	publish_of("a", "11", "hold");
	publish_of("b", "21", "hold");
	WAIT_FOR(requests("POST") == 2, 30);
	config_write(&w, "second", "",
		"  main:\n    queue: %s\n    handler: http\n%s" BY_VERSION HTTP, w.queue,
		of_second);
	daemon_start(&w, "second", &second);
	publish_of("a", "12", "work");
	publish_of("c", "31", "work");
	WAIT_FOR(inbox_rows(&w) != 0, 30);
	ck_assert_str_eq(effects_in_order(&w), "31");
	go();
	all_once(&w, 4);
	ck_assert_str_eq(
		sql_text(
			&w, "SELECT string_agg(key, ' ' ORDER BY seq) FROM effect WHERE key < '2'"),
		"11 12");
	end_with_all_once(4);
}

START_TEST(another_daemon_waits_for_the_call_of_an_entity)
{
	wait_for_entity("callsentity", MANY);
}
END_TEST

START_TEST(so_does_one_without_concurrency)
{
	wait_for_entity("callsplain", "    workers: 2\n");
}
END_TEST

/* ---- what holds calls back ------------------------------------------------------------------- */

START_TEST(calls_begin_at_the_rate_and_stay_in_flight)
{
	begin("callsrate", "http", MANY "    rate: 20/s\n" HTTP);
	publish_all("m", 41, "hold");
	WAIT_FOR(requests("POST") == 41, 30);
	ck_assert_int_ge(
		sql_int(&w,
			"SELECT (extract(epoch FROM max(at) - min(at)) * 1000)::int FROM request"),
		1500);
	go();
	end_with_all_once(41);
}
END_TEST

START_TEST(after_retry_after_one_call_is_tried_and_no_attempt_is_used)
{
	begin("callshold", "http", MANY HTTP);
	warm_up();
	publish_text(&w, "refused", "status:429:2 hold");
	WAIT_FOR(log_lines(&d, "event=held_back") == 1, 30);
	publish_all("m", N, "work");
	WAIT_FOR(requests("POST") >= 3, 30);
	stays_calm(&d, 1);
	ck_assert_int_eq(requests("POST"), 3);
	ck_assert_int_ge(sql_int(&w,
				 "SELECT (extract(epoch FROM max(at) - min(at)) * 1000)::int FROM "
				 "request WHERE key = 'refused'"),
		1990);
	go();
	all_once(&w, 2 + N);
	nobody_was_blamed(&w, &d);
	end_with_all_once(2 + N);
}
END_TEST

START_TEST(nor_does_a_call_begin_meanwhile_whose_lease_was_on_its_way)
{
	begin("callslate", "http", MANY HTTP);
	warm_up();
	publish_text(&w, "refused", "blocked:429:3 work");
	WAIT_FOR(requests("POST") == 2, 30);
	sql(&w, "BEGIN; LOCK in_progress IN SHARE MODE");
	publish_all("m", 20, "work");
	WAIT_FOR(sql_int(&w, "SELECT count(*) FROM pg_locks WHERE NOT granted") != 0, 30);
	WAIT_FOR(sql_int(&w, "SELECT count(*) FROM answered") == 1, 30);
	sql(&w, "CREATE TABLE freed AS SELECT clock_timestamp() AS at; COMMIT");
	all_once(&w, 22);
	ck_assert_int_eq(sql_int(&w,
				 "SELECT count(*) FROM request r, freed f WHERE key ~ '^m' AND "
				 "r.at < f.at + interval '1.5 s'"),
		0);
	nobody_was_blamed(&w, &d);
	end_with_all_once(22);
}
END_TEST

START_TEST(an_open_breaker_lets_one_call_through_at_a_time)
{
	begin("callsbreaker", "http",
		"    concurrency: 10\n    retry: {immediate: 0, delays: [10m]}\n"
		"    breaker: {failures: 5, pause: 200ms}\n" HTTP "      statuses: {500: retry}\n");
	publish_all("bad", 5, "status:500 work");
	WAIT_FOR(log_lines(&d, "event=breaker_open") == 1, 30);
	publish_all("m", 20, "hold");
	WAIT_FOR(requests("POST") >= 6, 30);
	stays_calm(&d, 1);
	ck_assert_int_eq(requests("POST"), 6);
	go();
	WAIT_FOR(pass_time() && inbox_rows(&w) == 25, 30);
	end_with_all_once(25);
}
END_TEST

START_TEST(a_message_near_the_delivery_limit_is_parked_while_calls_are_in_flight)
{
	world_begin(&w, "callslimit");
	endpoint_start(&w, NULL);
	queue_delete(&w, w.queue);
	queue_declare_limited(&w, w.queue, "quorum", 3);
	config_handler(&w, "http", "    concurrency: 2\n    delivery_limit: 3\n" HTTP);
	publish_text(&w, "near", "work");
	ck_assert_int_eq(requeue_messages(&w, w.queue), 1);
	const uint64_t tag = message_hold(&w, w.queue);
	daemon_start_main(&w, &d);
	publish_all("m", 2, "hold");
	WAIT_FOR(requests("POST") == 2, 30);
	message_give_back(&w, tag);
	WAIT_FOR(parked(&w, "redelivered") == 1, 10);
	ck_assert_int_eq(requests("POST"), 2);
	go();
	end_with_all_once(3);
}
END_TEST

/* ---- stops and outages ----------------------------------------------------------------------- */

START_TEST(a_stop_waits_for_the_calls_in_flight_and_begins_no_others)
{
	begin_held("callsstop", MANY HTTP);
	publish_all("later", 10, "work");
	ck_assert_int_eq(kill(d.pid, SIGTERM), 0);
	WAIT_FOR(log_lines(&d, "event=draining") == 1, 30);
	stays_calm(&d, 2);
	go();
	ck_assert_int_eq(daemon_wait(&d, 30), 0);
	ck_assert_int_eq(inbox_rows(&w), 1 + N);
	WAIT_FOR(queue_state(w.queue).ready == 10, 30);
	ck_assert_int_eq(requests("POST"), 1 + N);
	world_end(&w);
}
END_TEST

START_TEST(a_worker_that_is_recycled_finishes_its_calls_first)
{
	begin("callsrecycled", "http", MANY "    worker: {recycle_after: 40}\n" HTTP);
	publish_all("m", 400, "work");
	all_once(&w, 400);
	ck_assert_int_gt(log_lines(&d, "recycled"), 0);
	end_with_all_once(400);
}
END_TEST

START_TEST(a_large_body_is_parked_while_calls_are_in_flight)
{
	static char large[3 << 20];
	begin_held("callslarge", MANY "    max_message_bytes: 64KiB\n" HTTP);
	publish_text(&w, "large", memset(large, 'x', sizeof large - 1));
	WAIT_FOR(parked(&w, "too_large") == 1, 30);
	go();
	WAIT_FOR(inbox_rows(&w) == 1 + N, 30);
	world_end(&w);
}
END_TEST

START_TEST(calls_outlive_their_session_and_their_connection_to_the_broker)
{
	begin_held("callsoutage", MANY HTTP "      result: true\n");
	sql(&w, "SELECT pg_terminate_backend(pid, 10000) " OURS);
	WAIT_FOR(log_lines(&d, "event=worker_down") != 0, 30);
	close_consuming_connection(w.queue);
	WAIT_FOR(log_lines(&d, "event=consuming") >= 2, 30);
	go();
	all_once(&w, 1 + N);
	ck_assert_int_eq(requests("POST"), 1 + N);
	ck_assert_int_eq(sql_int(&w, "SELECT count(*) FROM result"), 1 + N);
	end_with_all_once(1 + N);
}
END_TEST

START_TEST(answers_count_although_the_database_stalls_for_longer_than_the_leases)
{
	/* The endpoint must answer within this time, also on a loaded machine. */
	begin("callsstall", "http", MANY "    handler_timeout: 12s\n" HTTP);
	warm_up();
	publish_all("m", 20, "hold");
	WAIT_FOR(requests("POST") == 21, 30);
	sql(&w, "BEGIN; INSERT INTO go DEFAULT VALUES; COMMIT AND CHAIN; LOCK inbox");
	WAIT_FOR(sql_int(&w, "SELECT count(*) FROM in_progress WHERE until > clock_timestamp()") ==
			0,
		30);
	sql(&w, "COMMIT");
	WAIT_FOR(inbox_rows(&w) == 21 || parked(&w, NULL) != 0, 90);
	ck_assert_str_eq(sql_text(&w, "SELECT coalesce(min(reason), '') FROM parked"), "");
	all_once(&w, 21);
	ck_assert_int_eq(requests("POST"), 21);
	end_with_all_once(21);
}
END_TEST

/* ---- kill -9 --------------------------------------------------------------------------------- */

/* Half of the calls take effect after the kill, and half never do. */
static void kill_in_flight(const char *name, const char *more, bool is_daemon)
{
	begin(name, "http", more);
	warm_up();
	publish_all("done", N / 2, "hold");
	publish_all("not", N / 2, "stall work");
	WAIT_FOR(requests("POST") == 1 + N, 30);
	if (is_daemon) {
		ck_assert_int_eq(kill(d.pid, SIGKILL), 0);
		(void)daemon_wait(&d, 10);
		WAIT_FOR(session_size(&d) == 0, 10);
		daemon_start(&w, "inboxd", &d);
	} else {
		role_kill(&d, "inboxd: worker main 1");
	}
	go();
	WAIT_FOR(effects(&w) == 1 + N / 2 && queue_state(w.queue).unacked == N, 30);
	WAIT_FOR(sql_int(&w, "SELECT (max(at) < now() - '2 s'::interval)::int FROM effect"), 30);
	ck_assert_int_eq(requests("POST") + requests("GET"), 1 + N);
	sql(&w, "UPDATE in_progress SET until = now()");
}

static void repeats_after_kill(const char *name, bool is_daemon)
{
	kill_in_flight(name, MANY HTTP REPEATS, is_daemon);
	WAIT_FOR(inbox_rows(&w) == 1 + N && is_settled(w.queue), 60);
	ck_assert_int_eq(requests("POST"), 1 + 2 * N);
	ck_assert_int_eq(effect_keys(&w), 1 + N);
	ck_assert_int_eq(
		sql_int(&w, "SELECT count(DISTINCT headers -> 'Idempotency-Key') FROM request"),
		1 + N);
	ck_assert_int_eq(parked(&w, NULL), 0);
	world_end(&w);
}

START_TEST(after_a_killed_daemon_an_idempotent_endpoint_gets_the_same_keys_again)
{
	repeats_after_kill("callskillsame", true);
}
END_TEST

START_TEST(so_it_does_after_a_killed_worker)
{
	repeats_after_kill("callskillworker", false);
}
END_TEST

START_TEST(after_a_killed_daemon_reconcile_is_asked_for_each_call)
{
	kill_in_flight("callskillasks", MANY HTTP ASKS, true);
	all_once(&w, 1 + N);
	ck_assert_int_eq(requests("GET"), N);
	ck_assert_int_eq(requests("POST"), 1 + N + N / 2);
	end_with_all_once(1 + N);
}
END_TEST

START_TEST(with_neither_each_call_is_unresolved_and_none_is_repeated)
{
	kill_in_flight("callskillneither", MANY HTTP, true);
	WAIT_FOR(sql_int(&w, "SELECT count(*) FROM parked WHERE state = 'unresolved'") == N, 60);
	WAIT_FOR(is_settled(w.queue), 30);
	ck_assert_int_eq(requests("POST"), 1 + N);
	world_end(&w);
}
END_TEST

/* ---- handlers in C --------------------------------------------------------------------------- */

START_TEST(a_handle_that_fails_in_a_batch_is_repeated_without_any_call)
{
	begin("callsc", "defers", MANY "    batch: {max: 100}\n");
	sql(&w, "ALTER TABLE effect ADD CONSTRAINT closed CHECK (key <> 'm7')");
	publish_all("m", 50, "receipt");
	publish_text(&w, "quick", "receipt");
	WAIT_FOR(effects(&w) == 50, 30);
	wait_for_parked_states(&w, "m7 failed");
	sql(&w, "ALTER TABLE effect DROP CONSTRAINT closed");
	inboxctl_ok(&w, ARGS("parked", "retry", "1"));
	all_once(&w, 51);
	ck_assert_int_eq(log_lines(&d, "text=called"), 51);
	ck_assert_int_eq(sql_int(&w, "SELECT count(*) FROM effect WHERE body = 'receipt'"), 51);
	publish_text(&w, "statement", "x");
	wait_for_parked_states(&w, "statement unresolved");
	ck_assert_int_eq(
		sql_int(&w, "SELECT count(*) FROM parked WHERE detail ~ 'concurrency'"), 1);
	world_end(&w);
}
END_TEST

static void blames_only(const char *name, const char *key, const char *reason)
{
	begin(name, "defers", MANY "    handler_timeout: 500ms\n    crash_limit: 2\n");
	publish_all("m", 5, "x");
	publish_text(&w, key, "x");
	WAIT_FOR(pass_time() && has_outcomes(&w, "unresolved", 1) && effects(&w) == 5, 90);
	ck_assert_int_eq(parked(&w, NULL), 1);
	ck_assert_int_eq(parked(&w, reason), 1);
	ck_assert_int_eq(effect_keys(&w), 5);
	world_end(&w);
}

START_TEST(a_message_that_ends_its_worker_is_found_by_running_alone)
{
	blames_only("callscrash", "crashes", "crashed");
}
END_TEST

START_TEST(so_is_one_whose_call_is_never_completed)
{
	blames_only("callshang", "hangs", "timed_out");
}
END_TEST

/* ---- programs -------------------------------------------------------------------------------- */

#define DONE "{\"outcome\": \"done\"}"

static void begin_program_with(
	const char *name, int together, const char *more, const char *options)
{
	AUTO(free) char *script = realpath("tests/harness/handlers/concurrent_calls.py", NULL);
	AUTO(free) char *all =
		xasprintf(MANY "%s    options: {outside: true, long_running: true, result: true, "
			       "command: [/usr/bin/python3, %s, \"%d\"], %s}\n",
			more, script, together, options);
	begin(name, "exec", all);
}

static void begin_program(const char *name, int together, const char *more)
{
	begin_program_with(name, together, more, "");
}

START_TEST(a_program_answers_its_calls_in_any_order)
{
	static char large[200000];
	(void)snprintf(large, sizeof large, "%*s", (int)sizeof large - 1, DONE);
	begin_program("callsprogram", 105, "    retry: {immediate: 0, delays: [10m]}\n");
	publish_all("m", 100, DONE);
	publish_text(&w, "large", large);
	publish_text(&w, "a", "{\"outcome\": \"reject\"}");
	publish_text(&w, "b", "{\"outcome\": \"retry\"}");
	publish_text(&w, "c", "{\"outcome\": \"unknown\", \"reason\": \"no answer\"}");
	publish_text(&w, "d", "{\"outcome\": \"done\", \"publish\": [{}]}");
	WAIT_FOR(inbox_rows(&w) == 101 && parked(&w, NULL) == 4, 30);
	ck_assert_str_eq(states_by_key(), "a failed, b waiting, c unresolved, d unresolved");
	ck_assert_int_eq(sql_int(&w,
				 "SELECT count(*) FROM result WHERE convert_from(data, 'UTF8') = "
				 "key_text(key)"),
		101);
	ck_assert_int_lt(sql_int(&w, "SELECT count(DISTINCT xmin::text) FROM inbox"), 101);
	world_end(&w);
}
END_TEST

START_TEST(a_program_that_ends_or_is_late_leaves_its_calls_unresolved_and_is_started_anew)
{
	begin_program("callsends", 2, "    handler_timeout: 3s\n");
	publish_text(&w, "a", DONE);
	publish_text(&w, "b", "exit");
	WAIT_FOR(parked(&w, NULL) == 2 && log_lines(&d, "event=worker_down") == 1, 30);
	publish_text(&w, "c", DONE);
	publish_text(&w, "d", "never");
	WAIT_FOR(parked(&w, NULL) == 3 && log_lines(&d, "event=worker_down") == 2, 30);
	publish_all("m", 2, DONE);
	WAIT_FOR(inbox_rows(&w) == 3, 30);
	ck_assert_str_eq(states_by_key(), "a unresolved, b unresolved, d unresolved");
	inboxctl_ok(&w, ARGS("restart", "main"));
	world_end(&w);
}
END_TEST

START_TEST(an_idempotent_program_gets_an_unknown_call_again_and_a_busy_one_holds_back)
{
	begin_program_with("callsagain", 1, "", "idempotent: true");
	publish_text(&w, "a", "{\"outcome\": \"unknown\"}\n" DONE);
	WAIT_FOR(pass_time() && inbox_rows(&w) == 1, 30);
	publish_text(&w, "b", "{\"outcome\": \"busy\", \"delay_ms\": 1700}\n" DONE);
	WAIT_FOR(inbox_rows(&w) == 2, 30);
	ck_assert_int_eq(log_lines(&d, "event=held_back"), 1);
	ck_assert_int_eq(log_lines(&d, "for_ms=1700"), 1);
	ck_assert_int_eq(log_lines(&d, "event=parked"), 1);
	ck_assert_int_eq(parked(&w, NULL), 0);
	world_end(&w);
}
END_TEST

START_TEST(a_wrong_answer_is_named_where_its_message_is_parked)
{
	begin_program("callswrongly", 1, "    handler_timeout: 3s\n");
	publish_text(&w, "a", "{\"outcome\": \"success\"}");
	WAIT_FOR(sql_int(&w,
			 "SELECT count(*) FROM parked WHERE detail ~ 'mismatch, busy and "
			 "unknown'") == 1,
		30);
	publish_text(&w, "b", "{\"outcome\": \"done\", \"call\": null}");
	WAIT_FOR(sql_int(&w,
			 "SELECT count(*) FROM parked WHERE detail ~ 'without the number of a "
			 "call'") == 1,
		30);
	world_end(&w);
}
END_TEST

START_TEST(a_trial_waits_for_the_answer_of_such_a_program)
{
	begin_program("callstrial", 1, "");
	AUTO(free) char *file = xasprintf("%s/body", w.dir);
	run_shell(&w, "echo '" DONE "' >$1", file);
	inboxctl_ok(&w, ARGS("try", "main", file, "--body", "--id", "a", "--outside"));
	world_end(&w);
}
END_TEST

START_TEST(a_program_must_say_that_it_takes_many_calls)
{
	world_begin(&w, "callsmute");
	config_handler(&w, "exec",
		MANY "    handler_timeout: 1s\n"
		     "    options: {outside: true, long_running: true, command: /bin/cat}\n");
	daemon_start(&w, "inboxd", &d);
	WAIT_FOR(log_lines(&d, "no handshake arrived within handler_timeout") != 0, 30);
	world_end(&w);
}
END_TEST

UNIT_SUITE_TIMEOUT(300, "integration/calls",
	so_many_calls_are_in_flight_without_a_transaction_and_they_share_commits,
	SLOW(each_call_ends_by_its_own_status_or_time_limit),
	SLOW(retries_are_in_flight_together_and_ask_first_where_they_must),
	routes_without_calls_run_while_the_calls_of_another_are_in_flight,
	SLOW(a_slow_route_neither_ends_the_worker_nor_keeps_effects_from_being_stored),
	calls_go_through_tls_with_a_client_certificate, what_cannot_be_kept_is_refused_by_name,
	an_entity_has_one_call_at_a_time_and_none_that_is_stale_or_behind,
	another_daemon_waits_for_the_call_of_an_entity, so_does_one_without_concurrency,
	calls_begin_at_the_rate_and_stay_in_flight,
	SLOW(after_retry_after_one_call_is_tried_and_no_attempt_is_used),
	SLOW(nor_does_a_call_begin_meanwhile_whose_lease_was_on_its_way),
	SLOW(an_open_breaker_lets_one_call_through_at_a_time),
	a_message_near_the_delivery_limit_is_parked_while_calls_are_in_flight,
	SLOW(a_stop_waits_for_the_calls_in_flight_and_begins_no_others),
	a_worker_that_is_recycled_finishes_its_calls_first,
	a_large_body_is_parked_while_calls_are_in_flight,
	SLOW(calls_outlive_their_session_and_their_connection_to_the_broker),
	SLOW(answers_count_although_the_database_stalls_for_longer_than_the_leases),
	SLOW(after_a_killed_daemon_an_idempotent_endpoint_gets_the_same_keys_again),
	SLOW(so_it_does_after_a_killed_worker),
	after_a_killed_daemon_reconcile_is_asked_for_each_call,
	SLOW(with_neither_each_call_is_unresolved_and_none_is_repeated),
	a_handle_that_fails_in_a_batch_is_repeated_without_any_call,
	SLOW(a_message_that_ends_its_worker_is_found_by_running_alone),
	SLOW(so_is_one_whose_call_is_never_completed), a_program_answers_its_calls_in_any_order,
	SLOW(a_program_that_ends_or_is_late_leaves_its_calls_unresolved_and_is_started_anew),
	SLOW(an_idempotent_program_gets_an_unknown_call_again_and_a_busy_one_holds_back),
	SLOW(a_wrong_answer_is_named_where_its_message_is_parked),
	a_trial_waits_for_the_answer_of_such_a_program, a_program_must_say_that_it_takes_many_calls)
