/* SPDX-License-Identifier: MIT */
/* If the called service is busy, the consumer is held back, and no message fails. */
#include "endpoint.h"

#include "base/buf.h"
#include "base/fd.h"

#include <signal.h>
#include <stdio.h>
#include <time.h>

/* A message has only one attempt, so it fails if a refusal counts as an attempt. */
#define ONCE "    retry: {immediate: 0, delays: []}\n"
#define QUICK "    breaker: {failures: 2, pause: 100ms}\n"
#define HTTP "    options:\n      url: ${ENDPOINT}/\n"

static struct world w;
static struct daemon d;

static void begin(const char *name, const char *more)
{
	world_begin(&w, name);
	endpoint_start(&w, NULL);
	config_handler(&w, "http", more);
}

static void publish_all(int n, const char *body)
{
	for (int i = 0; i < n; i++) {
		AUTO(free) char *id = xasprintf("%02d", i);
		publish(&w, w.queue, &(struct msg){.id = id, .body = body});
	}
	publish_confirm(&w);
}

static int64_t requests(void)
{
	return sql_int(&w, "SELECT count(*) FROM request");
}

static bool status_has(const char *text)
{
	(void)inboxctl(&w, "inboxd", ARGS("status"));
	return strstr(said, text) != NULL;
}

START_TEST(an_endpoint_that_takes_five_a_second_gets_that_rate_and_fails_none)
{
	const int n = sized(15, 100);
	begin("heldrate", ONCE "    workers: 8\n" HTTP);
	publish_all(n, "limit");
	daemon_start_main(&w, &d);
	WAIT_FOR(inbox_rows(&w) + parked(&w, "retry") == n, 120);
	int64_t ms = sql_int(&w,
		"SELECT (extract(epoch FROM max(at) - min(at)) * 1000)::bigint "
		"FROM request");
	(void)printf("held back: %d of %d done in %d ms, by %d requests\n", (int)inbox_rows(&w), n,
		(int)ms, (int)requests());
	ck_assert_int_eq(inbox_rows(&w), n);
	ck_assert_int_le(requests(), 3 * n);
	ck_assert_int_le(ms, (int64_t)(3 * n * 200 * wait_factor()));
	all_once(&w, n);
	world_end(&w);
}
END_TEST

START_TEST(no_delivery_and_no_retry_runs_while_the_consumer_is_held_back)
{
	begin("heldall", "    workers: 4\n    retry: {immediate: 0, delays: [10m]}\n" HTTP);
	daemon_start_main(&w, &d);
	publish_text(&w, "retry", "status:409 work");
	wait_for_parked_states(&w, "retry waiting");
	publish_text(&w, "refused", "status:429:2 work");
	WAIT_FOR(log_lines(&d, "event=held_back") == 1, 30);
	sql(&w, "UPDATE parked SET next_at = now()");
	publish_all(5, "work");
	all_once(&w, 7);
	ck_assert_int_eq(sql_int(&w,
				 "SELECT count(*) FROM request WHERE at < (SELECT min(at) + '2 s' "
				 "FROM request WHERE key = 'refused')"),
		2);
	world_end(&w);
}
END_TEST

/* Ends all leases and delays.  Always returns true. */
static bool pass_time(void)
{
	sql(&w,
		"UPDATE in_progress SET until = now() WHERE until > now() AND EXISTS (SELECT FROM "
		"parked p WHERE p.key = in_progress.key AND p.token IS DISTINCT FROM p.run_token)");
	make_due(&w, "next_at > now() AND token IS DISTINCT FROM run_token");
	return true;
}

START_TEST(a_503_of_an_idempotent_endpoint_costs_neither_the_place_nor_the_time_of_a_lease)
{
	begin("idempotent503", "    handler_timeout: 10m\n" QUICK HTTP "      idempotent: true\n");
	publish(&w, w.queue, &(struct msg){.id = "a", .body = "status:503 status:503 work"});
	publish(&w, w.queue, &(struct msg){.id = "b", .body = "work"});
	publish_confirm(&w);
	daemon_start_main(&w, &d);
	WAIT_FOR(inbox_rows(&w) == 2, 60);
	ck_assert_str_eq(
		sql_text(&w, "SELECT string_agg(key, '' ORDER BY at) FROM request"), "aaab");
	ck_assert_int_eq(log_lines(&d, "event=parked"), 0);
	ck_assert_int_eq(sql_int(&w, "SELECT count(*) FROM in_progress"), 0);
	world_end(&w);
}
END_TEST

START_TEST(an_outage_opens_no_breaker_and_keeps_the_order)
{
	static const char *const cases[][2] = {{"closed:429", ""},
		{"closed:503:0", "      idempotent: true\n"},
		{"closed:503", "      reconcile: ${ENDPOINT}/o/{key}\n"},
		{"closed:503", "      statuses: {503: retry}\n"},
		{"closed:403", "      statuses: {403: busy}\n"}};
	const int n_cases = sizeof cases / sizeof cases[0];
	AUTO(buf) struct buf consumers = {0};
	world_begin(&w, "heldorder");
	endpoint_start(&w, NULL);
	for (int i = 0; i < n_cases; i++) {
		AUTO(free) char *queue = xasprintf("%s.%d", w.name, i);
		queue_declare(&w, queue, NULL);
		buf_addf(&consumers,
			"  c%d:\n    queue: %s\n    handler: http\n    workers: 2\n"
			"    order: {entity: routing_key}\n%s%s",
			i, queue, ONCE QUICK HTTP, cases[i][1]);
		for (int k = 0; k < 4; k++) {
			AUTO(free) char *id = xasprintf("%d%d", i, k);
			publish(&w, queue, &(struct msg){.id = id, .body = cases[i][0]});
		}
	}
	publish_confirm(&w);
	config_write(&w, "inboxd", "", "%s", buf_str(&consumers));
	daemon_start(&w, "inboxd", &d);
	WAIT_FOR(pass_time() &&
			sql_int(&w,
				"SELECT count(*) FROM (SELECT FROM request WHERE method = 'POST' "
				"GROUP BY left(key, 1) HAVING count(*) >= 6) r") == n_cases,
		60);
	sql(&w, "INSERT INTO go DEFAULT VALUES");
	WAIT_FOR(pass_time() && inbox_rows(&w) == 4 * n_cases, 60);
	all_once(&w, 4 * n_cases);
	for (int i = 0; i < n_cases; i++)
		ck_assert_str_eq(sql_text(&w,
					 "SELECT string_agg(right(key, 1), '' ORDER BY seq) FROM "
					 "effect WHERE key LIKE '%d_'",
					 i),
			"0123");
	ck_assert_int_eq(log_lines(&d, "breaker_open"), 0);
	ck_assert_int_eq(daemon_stop(&d), 0);
	for (int i = 0; i < n_cases; i++) {
		AUTO(free) char *queue = xasprintf("%s.%d", w.name, i);
		queue_delete(&w, queue);
	}
	world_end(&w);
}
END_TEST

START_TEST(messages_that_are_always_refused_neither_fail_nor_stop_the_others)
{
	begin("heldone", ONCE QUICK HTTP);
	publish_text(&w, "a", "status:429");
	publish_text(&w, "b", "status:429");
	publish_text(&w, "c", "status:429 status:429 status:429 status:429:7200");
	publish_all(20, "work");
	daemon_start_main(&w, &d);
	WAIT_FOR(inbox_rows(&w) == 20, 60);
	WAIT_FOR(sql_int(&w, "SELECT count(*) FROM parked WHERE next_at > now() + '1h'") == 1, 60);
	publish_text(&w, "later", "work");
	WAIT_FOR(inbox_rows(&w) == 21, 30);
	ck_assert_str_eq(parked_states(&w), "a waiting, b waiting, c waiting");
	ck_assert_int_eq(parked(&w, "held_back"), 3);
	ck_assert_int_eq(log_lines(&d, "breaker_open"), 0);
	world_end(&w);
}
END_TEST

START_TEST(a_long_hold_is_a_state_that_keeps_no_delivery_and_delays_no_stop)
{
	begin("heldlong", ONCE HTTP);
	publish_text(&w, "first", "status:429:7200 work");
	publish_all(5, "work");
	daemon_start(&w, "inboxd", &d); /* the daemon consumes only for a moment */
	wait_for_parked_states(&w, "first waiting");
	WAIT_FOR(queue_state(w.queue).ready == 5 && queue_state(w.queue).consumers == 0, 30);
	WAIT_FOR(status_has("held") && status_has("the endpoint answered with status 429"), 30);
	inboxctl_ok(&w, ARGS("metrics"));
	ck_assert_ptr_nonnull(strstr(said, "inboxd_held_back_total{consumer=\"main\"} 1\n"));
	ck_assert_int_eq(kill(d.pid, SIGHUP), 0);
	WAIT_FOR(log_lines(&d, "event=reloaded") == 1, 30);
	ck_assert_int_eq(daemon_stop(&d), 0);
	ck_assert_int_eq(requests(), 1);
	ck_assert_int_eq(log_lines(&d, "event=given_back"), 1);
	daemon_start_main(&w, &d);
	WAIT_FOR(inbox_rows(&w) == 5, 30);
	ck_assert_str_eq(
		sql_text(&w, "SELECT attempts || ' ' || (next_at > now() + '1h') FROM parked"),
		"0 true");
	inboxctl_ok(&w, ARGS("parked", "retry", "1"));
	all_once(&w, 6);
	world_end(&w);
}
END_TEST

START_TEST(an_outage_beyond_the_consumer_timeout_costs_one_delivery)
{
	world_begin(&w, "heldtimeout");
	endpoint_start(&w, NULL);
	AUTO(free) char *broker =
		xasprintf("brokers: {main: {uri: \"%s\", consumer_timeout: 2s}}\n",
			environment("INBOXD_TEST_AMQP_URI"));
	config_write(&w, "inboxd", broker,
		"  main:\n    queue: %s\n    handler: http\n    handler_timeout: 1s\n"
		"    workers: 2\n    prefetch: 20\n    breaker: {pause: 300ms}\n" HTTP
		"      idempotent: true\n",
		w.queue);
	publish_all(20, "closed:429");
	daemon_start_main(&w, &d);
	WAIT_FOR(log_lines(&d, "event=given_back") == 1, 30);
	int64_t before = requests();
	WAIT_FOR(requests() >= before + sized(4, 8), 30);
	ck_assert_int_le(queue_state(w.queue).unacked, 1);
	sql(&w, "INSERT INTO go DEFAULT VALUES");
	all_once(&w, 20);
	world_end(&w);
}
END_TEST

START_TEST(nor_does_it_change_the_order_of_a_quorum_queue)
{
	world_begin(&w, "heldquorum");
	queue_delete(&w, w.queue);
	queue_declare(&w, w.queue, "quorum");
	endpoint_start(&w, NULL);
	AUTO(free) char *broker =
		xasprintf("brokers: {main: {uri: \"%s\", consumer_timeout: 2s}}\n",
			environment("INBOXD_TEST_AMQP_URI"));
	config_write(&w, "inboxd", broker,
		"  main:\n    queue: %s\n    handler: http\n    handler_timeout: 1s\n"
		"    order: {entity: routing_key}\n" HTTP "      idempotent: true\n",
		w.queue);
	for (char id[] = "a"; id[0] <= 'h'; id[0]++)
		publish_text(&w, id, "closed:429:2");
	daemon_start(&w, "inboxd", &d);
	WAIT_FOR(log_lines(&d, "event=given_back") >= 2, 60);
	sql(&w, "INSERT INTO go DEFAULT VALUES");
	WAIT_FOR(pass_time() && effects(&w) == 8, 90);
	ck_assert_str_eq(effects_in_order(&w), "a b c d e f g h");
	world_end(&w);
}
END_TEST

START_TEST(retry_after_makes_a_delay_longer_and_never_shorter)
{
	char date[64];
	const time_t then = time(NULL) + 8 * 3600 + 1800;
	(void)strftime(date, sizeof date, "status:500:%a,_%d_%b_%Y_%H:%M:%S_GMT", gmtime(&then));
	const char *const bodies[] = {"status:500:1", "status:409:0", "status:500:-5",
		"status:500:soon", "status:408:45000", date, "status:500:99999999999999999999999"};
	begin("retryafter",
		"    retry: {immediate: 0, delays: [90m], jitter: 0%}\n" HTTP
		"      statuses: {500: retry}\n");
	daemon_start_main(&w, &d);
	for (size_t i = 0; i < sizeof bodies / sizeof bodies[0]; i++)
		publish_text(&w, bodies[i], bodies[i]);
	WAIT_FOR(parked(&w, NULL) == 7, 30);
	ck_assert_str_eq(
		sql_text(&w,
			"SELECT string_agg(floor(extract(epoch FROM next_at - changed_at + "
			"'1 min') / 3600)::text, ' ' ORDER BY id) FROM parked"),
		"1 1 1 1 12 8 24");
	world_end(&w);
}
END_TEST

START_TEST(a_trial_says_retry_and_does_not_wait)
{
	begin("heldtry", ONCE HTTP);
	run_shell(&w, "printf status:429:3 >$1/body", w.dir);
	AUTO(free) char *body = xasprintf("%s/body", w.dir);
	inboxctl_ok(&w,
		ARGS("try", "main", body, "--body", "--id", "a", "--outside", "--expect", "retry"));
	ck_assert_msg(strstr(said, "status 429") != NULL, "%s", said);
	ck_assert_int_eq(requests(), 1);
	world_end(&w);
}
END_TEST

START_TEST(a_handler_in_c_holds_back_from_inside_a_batch)
{
	world_begin(&w, "heldbatch");
	config_handler(&w, "holds_back", ONCE QUICK "    batch: {max: 100}\n");
	publish_many(&w, w.queue, "m", 200);
	daemon_start_main(&w, &d);
	all_once(&w, 200);
	ck_assert_int_ge(log_lines(&d, "event=held_back"), 1);
	world_end(&w);
}
END_TEST

UNIT_SUITE_TIMEOUT(300, "integration/hold_back",
	SLOW(an_endpoint_that_takes_five_a_second_gets_that_rate_and_fails_none),
	SLOW(no_delivery_and_no_retry_runs_while_the_consumer_is_held_back),
	a_503_of_an_idempotent_endpoint_costs_neither_the_place_nor_the_time_of_a_lease,
	SLOW(an_outage_opens_no_breaker_and_keeps_the_order),
	messages_that_are_always_refused_neither_fail_nor_stop_the_others,
	SLOW(a_long_hold_is_a_state_that_keeps_no_delivery_and_delays_no_stop),
	SLOW(an_outage_beyond_the_consumer_timeout_costs_one_delivery),
	SLOW(nor_does_it_change_the_order_of_a_quorum_queue),
	retry_after_makes_a_delay_longer_and_never_shorter, a_trial_says_retry_and_does_not_wait,
	a_handler_in_c_holds_back_from_inside_a_batch)
