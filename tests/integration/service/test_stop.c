/* SPDX-License-Identifier: MIT */
/* Ending: running work is finished, the rest is given back untouched, and nobody waits longer than
 * told. */
#include "harness.h"

#include "base/fd.h"
#include "proxy.h"

#include <signal.h>
#include <stdio.h>
#include <stdlib.h>

START_TEST(sigterm_finishes_what_is_running_and_gives_the_rest_back)
{
	struct world w;
	struct daemon d;
	world_begin(&w, "drain");
	config_main(&w, "%s", "    prefetch: 50\n    batch: {max: 1}\n");
	for (int i = 0; i < 60; i++) {
		char id[] = {'m', (char)('0' + i / 10), (char)('0' + i % 10), '\0'};
		publish(&w, w.queue, &(struct msg){.id = id, .act = "sleep:1000"});
	}
	publish_confirm(&w);
	daemon_start_main(&w, &d);
	WAIT_FOR(effects(&w) == 1, 10);
	int64_t begun = now_ms();
	ck_assert_int_eq(daemon_stop(&d), 0);
	ck_assert_int_lt(now_ms() - begun, (int64_t)(3000 * wait_factor()));
	/* What was running when the signal came is committed, and nothing was begun after it. */
	int64_t done = effects(&w);
	ck_assert_int_ge(done, 1);
	ck_assert_int_le(done, 2);
	struct queue_state s = queue_state(w.queue);
	ck_assert_int_eq(s.ready, 60 - done);
	ck_assert_int_eq(s.unacked, 0);
	ck_assert_int_eq(inbox_rows(&w), done);
	WAIT_FOR(session_size(&d) == 0, 5);
	world_end(&w);
}
END_TEST

static const char *const pair[] = {"first", "second"};

/* One worker and nothing that fails: also what was given back keeps its place. */
static void check_order(const char *name, const char *type)
{
	enum { N = 60 };
	struct world w;
	struct daemon d;
	world_begin(&w, name);
	queue_delete(&w, w.queue);
	queue_declare(&w, w.queue, type);
	config_write(&w, "inboxd", "",
		"  main: {queue: %s, handler: effect, prefetch: 50, batch: {max: 4}, "
		"options: {table: %s.effect, delay_ms: 50}}\n",
		w.queue, w.name);
	publish_many(&w, w.queue, "m", N);
	daemon_start(&w, "inboxd", &d);
	WAIT_FOR(effects(&w) >= 8, 20);
	ck_assert_int_eq(daemon_stop(&d), 0);
	ck_assert_int_lt(effects(&w), N - 8);
	WAIT_FOR(queue_state(w.queue).ready == N - effects(&w), 10);
	daemon_start(&w, "inboxd", &d);
	WAIT_FOR(effects(&w) >= N && is_settled(w.queue) && parked(&w, NULL) == 0, 60);
	ck_assert_str_eq(sql_text(&w, "SELECT string_agg(key, ' ' ORDER BY seq) FROM effect"),
		sql_text(&w,
			"SELECT string_agg('m' || i, ' ' ORDER BY i) FROM generate_series(0, "
			"59) i"));
	world_end(&w);
}

START_TEST(what_is_given_back_to_a_quorum_queue_runs_in_its_order_after_the_next_start)
{
	check_order("orderq", "quorum");
}
END_TEST

START_TEST(what_is_given_back_to_a_classic_queue_runs_in_its_order_after_the_next_start)
{
	check_order("orderc", "classic");
}
END_TEST

/* Two daemons on a quorum queue with a single active consumer, and n messages in it.  The first one
 * reaches the database through the proxy, if there is one.  Then RabbitMQ 4 gets a classic queue,
 * because a daemon without a database stays subscribed to a quorum queue that may expire. */
static void begin_pair(
	struct world *w, const char *name, struct daemon d[2], int n, const struct proxy *database)
{
	char quick[512];
	world_begin(w, name);
	(void)snprintf(quick, sizeof quick, "brokers: {quick: {uri: \"%s\", heartbeat: 2s}}\n",
		environment("INBOXD_TEST_AMQP_URI"));
	queue_delete(w, w->queue);
	const bool is_quorum =
		database == NULL || strncmp(broker_eval("rabbit_misc:version()"), "\"3.", 3) == 0;
	amqp_table_entry_t arguments[] = {
		entry_text("x-queue-type", is_quorum ? "quorum" : "classic"),
		entry_int("x-single-active-consumer", 1)};
	arguments[1].value.kind = AMQP_FIELD_KIND_BOOLEAN;
	arguments[1].value.value.boolean = 1;
	queue_declare_with(w, w->queue, 2, arguments);
	for (int i = 0; i < 2; i++) {
		w->database_port = i == 0 && database != NULL ? proxy_port(database) : 0;
		config_write(w, pair[i], quick,
			"  main: {queue: %s, handler: effect, broker: quick, prefetch: 50, "
			"batch: {max: 4}, breaker: {failures: 3, pause: 200ms}, "
			"options: {table: %s.effect, delay_ms: 5}}\n",
			w->queue, w->name);
		daemon_start(w, pair[i], &d[i]);
		WAIT_FOR(log_lines(&d[i], "event=consuming") == 1, 20);
	}
	publish_many(w, w->queue, "m", n);
}

static int64_t out_of_order(struct world *w)
{
	return sql_int(w,
		"SELECT count(*) FROM (SELECT substr(key, 2)::integer, "
		"lag(substr(key, 2)::integer) OVER (ORDER BY seq) FROM effect) "
		"x (this, last) WHERE this < last");
}

/* As after the end of a daemon that the server has not noticed yet. */
START_TEST(one_worker_keeps_the_order_where_an_old_session_still_holds_a_key)
{
	struct world w;
	struct daemon d;
	world_begin(&w, "orderb");
	config_main(&w, "%s", "");
	daemon_start_main(&w, &d);
	ck_assert_int_eq(daemon_stop(&d), 0);
	publish_many(&w, w.queue, "m", 60);
	WAIT_FOR(queue_state(w.queue).ready == 60, 10);
	ck_assert_int_eq(requeue_messages(&w, w.queue), 60);
	sql(&w,
		"SELECT pg_advisory_lock(key_lock(id, '\\x016d3230')) "
		"FROM consumer WHERE name = 'main'");
	daemon_start_main(&w, &d);
	WAIT_FOR(effects(&w) >= 20, 20);
	sleep_to_see_nothing_happen(300); /* time for others to pass */
	ck_assert_int_eq(effects(&w), 20);
	sql(&w, "SELECT pg_advisory_unlock_all()");
	WAIT_FOR(effects(&w) == 60 && is_settled(w.queue), 30);
	ck_assert_int_eq(out_of_order(&w), 0);
	ck_assert_int_eq(sql_int(&w, "SELECT count(*) FROM started"), 0);
	ck_assert_int_eq(daemon_stop(&d), 0);
	world_end(&w);
}
END_TEST

START_TEST(a_single_active_consumer_that_stops_hands_over_in_order)
{
	enum { N = 600 };
	struct world w;
	struct daemon d[2];
	begin_pair(&w, "handover", d, N, NULL);
	for (int i = 0; i < 3; i++) {
		int64_t before = effects(&w);
		WAIT_FOR(effects(&w) > before + 30, 30);
		ck_assert_int_eq(daemon_stop(&d[i % 2]), 0);
		ck_assert_int_lt(effects(&w), N);
		daemon_start(&w, pair[i % 2], &d[i % 2]);
		WAIT_FOR(queue_state(w.queue).consumers == 2, 20);
	}
	all_once(&w, N);
	ck_assert_int_eq(out_of_order(&w), 0);
	world_end(&w);
}
END_TEST

START_TEST(a_single_active_consumer_keeps_the_order_while_the_database_is_away)
{
	enum { N = 600 };
	struct world w;
	struct daemon d[2];
	begin_pair(&w, "keeps", d, N, NULL);
	WAIT_FOR(effects(&w) > 30, 30);
	postgres_stop(&w, "fast");
	WAIT_FOR(log_lines(&d[0], "event=paused") + log_lines(&d[1], "event=paused") == 2, 20);
	postgres_start(&w);
	all_once(&w, N);
	ck_assert_int_eq(out_of_order(&w), 0);
	world_end(&w);
}
END_TEST

START_TEST(a_single_active_consumer_that_alone_has_lost_its_database_hands_over_in_order)
{
	enum { N = 300 };
	struct world w;
	struct daemon d[2];
	struct proxy *database =
		proxy_start(PROXY_POSTGRES, (uint16_t)atoi(environment("INBOXD_TEST_PGPORT")));
	begin_pair(&w, "alone", d, N, database);
	WAIT_FOR(effects(&w) > 30, 30);
	proxy_refuse(database, true);
	(void)proxy_cut(database);
	ck_assert_int_lt(effects(&w), N);
	all_once(&w, N);
	ck_assert_int_eq(out_of_order(&w), 0);
	ck_assert_int_eq(log_lines(&d[0], "event=given_back"), 1);
	ck_assert_int_eq(daemon_stop(&d[0]), 0);
	proxy_stop(database);
	world_end(&w);
}
END_TEST

START_TEST(a_single_active_consumer_whose_breaker_opens_keeps_the_order)
{
	enum { N = 200 };
	struct world w;
	struct daemon d[2];
	begin_pair(&w, "opens", d, 0, NULL);
	/* The others come while it runs. */
	publish(&w, w.queue, &(struct msg){.id = "x0", .act = "sleep:1000"});
	for (int i = 1; i <= 5; i++) {
		const char id[] = {'x', (char)('0' + i), '\0'};
		publish(&w, w.queue, &(struct msg){.id = id, .act = "reject"});
	}
	publish_many(&w, w.queue, "m", N);
	WAIT_FOR(effects(&w) == N + 1 && is_settled(w.queue), 60);
	ck_assert_int_eq(parked(&w, "rejected"), 5);
	ck_assert_int_eq(
		log_lines(&d[0], "event=breaker_open") + log_lines(&d[1], "event=breaker_open"), 1);
	ck_assert_int_eq(out_of_order(&w), 0);
	world_end(&w);
}
END_TEST

static void restart(struct world *w, const char *file, struct daemon *d)
{
	int connected = log_lines(d, "event=connected");
	int64_t before = effects(w);
	WAIT_FOR(effects(w) > before + 50, 30);
	ck_assert_int_eq(daemon_stop(d), 0);
	daemon_start(w, file, d);
	WAIT_FOR(log_lines(d, "event=connected") > connected, 20);
}

START_TEST(two_daemons_restarted_in_turn_under_load_lose_and_repeat_nothing)
{
	enum { N = 3000 };
	struct world w;
	struct daemon d[2];
	world_begin(&w, "rolling");
	for (int i = 0; i < 2; i++) {
		config_write(&w, pair[i], "",
			"  main: {queue: %s, handler: effect, prefetch: 40, batch: {max: 10}, "
			"options: {table: %s.effect, delay_ms: 5}}\n",
			w.queue, w.name);
		daemon_start(&w, pair[i], &d[i]);
	}
	publish_many(&w, w.queue, "m", N);
	for (int i = 0; i < 4; i++)
		restart(&w, pair[i % 2], &d[i % 2]);
	ck_assert_int_lt(effects(&w), N); /* all of it was under load */
	WAIT_FOR(effects(&w) >= N && is_settled(w.queue), 60);
	ck_assert_int_eq(effect_keys(&w), N);
	ck_assert_int_eq(effects(&w), N);
	WAIT_FOR(parked(&w, NULL) == 0, 30);
	world_end(&w);
}
END_TEST

START_TEST(a_second_sigterm_forces_the_end_and_nothing_half_done_is_committed)
{
	struct world w;
	struct daemon d;
	world_begin(&w, "force");
	daemon_start_main(&w, &d);
	publish_and_hold_handler(&w, "long");
	WAIT_FOR(queue_state(w.queue).unacked == 1, 10);
	ck_assert_int_eq(kill(d.pid, SIGTERM), 0);
	WAIT_FOR(log_lines(&d, "event=stopping") != 0, 10);
	sleep_to_see_nothing_happen(1000);
	ck_assert_int_gt(session_size(&d), 1); /* it waits for the handler */
	ck_assert_int_eq(kill(d.pid, SIGTERM), 0);
	(void)daemon_wait(&d, 5);
	WAIT_FOR(session_size(&d) == 0, 5);
	WAIT_FOR(queue_state(w.queue).ready == 1, 10);
	ck_assert_int_eq(effects(&w), 0);
	ck_assert_int_eq(inbox_rows(&w), 0);
	world_end(&w);
}
END_TEST

START_TEST(the_stop_timeout_ends_a_handler_and_rolls_it_back)
{
	struct world w;
	struct daemon d;
	world_begin(&w, "timeout");
	config_write(&w, "inboxd", "stop_timeout: 1s\n",
		"  main: {queue: %s, handler: effect, options: {table: %s.effect}}\n", w.queue,
		w.name);
	daemon_start_main(&w, &d);
	publish_and_hold_handler(&w, "long");
	WAIT_FOR(queue_state(w.queue).unacked == 1, 10);
	ck_assert_int_eq(kill(d.pid, SIGTERM), 0);
	(void)daemon_wait(&d, 5);
	WAIT_FOR(queue_state(w.queue).ready == 1, 10);
	ck_assert_int_eq(effects(&w), 0);
	world_end(&w);
}
END_TEST

START_TEST(an_idle_daemon_ends_at_once)
{
	struct world w;
	struct daemon d;
	world_begin(&w, "idle");
	daemon_start_main(&w, &d);
	int64_t begun = now_ms();
	ck_assert_int_eq(daemon_stop(&d), 0);
	ck_assert_int_lt(now_ms() - begun, (int64_t)(2000 * wait_factor()));
	world_end(&w);
}
END_TEST

/* Nothing listens on port 1: neither an exit nor a storm of tries, and SIGTERM is heard. */
START_TEST(servers_that_are_away_are_no_exit_and_do_not_delay_the_end)
{
	struct world w;
	struct daemon d;
	world_begin(&w, "away");
	char servers[1024];
	(void)snprintf(servers, sizeof servers,
		"brokers: {away: {uri: \"amqp://127.0.0.1:1\"}, here: {uri: \"%s\"}}\n"
		"databases: {away: {conninfo: \"host=127.0.0.1 port=1\"}, "
		"here: {conninfo: \"%s\", schema: %s}}\n",
		environment("INBOXD_TEST_AMQP_URI"), environment("INBOXD_TEST_CONNINFO"), w.name);
	config_write(&w, "inboxd", servers,
		"  one: {queue: %s, handler: effect, broker: away, database: here, "
		"options: {table: %s.effect}}\n"
		"  two: {queue: %s, handler: effect, broker: here, database: away, "
		"options: {table: %s.effect}}\n",
		w.queue, w.name, w.queue, w.name);
	publish_many(&w, w.queue, "a", 10);
	daemon_start(&w, "inboxd", &d);
	WAIT_FOR(session_size(&d) == 9, 10); /* each database has a janitor and an observer */
	sleep_to_see_nothing_happen(3000);
	ck_assert_int_lt(log_lines(&d, ""), 60);
	int64_t begun = now_ms();
	ck_assert_int_eq(daemon_stop(&d), 0);
	ck_assert_int_lt(now_ms() - begun, (int64_t)(3000 * wait_factor()));
	WAIT_FOR(queue_state(w.queue).ready == 10, 5);
	world_end(&w);
}
END_TEST

enum { CRASH_LIMIT = 1 }; /* of the next tests */
#define SOON "stop_timeout: 100ms\n"

static void config_retry(struct world *w, const char *top, const char *handler)
{
	config_write(w, "inboxd", top,
		"  main: {queue: %s, workers: 1, crash_limit: %d, delivery_limit: 3, retry: "
		"{immediate: 0, delays: []}, "
		"handler: %s}\n",
		w->queue, CRASH_LIMIT, handler);
}

/* The next run that was counted in the database, and whose claim has the row.  Returns its token.
 */
static int64_t wait_for_run(struct world *w, int64_t after)
{
	WAIT_FOR(sql_int(w,
			 "SELECT count(*) FROM parked p JOIN pg_stat_activity a ON a.backend_xid = "
			 "p.xmax "
			 "WHERE run_token = token AND token > %lld AND "
			 "(attempts, crashes, losses, unanswered) = (1, 0, 0, 0)",
			 (long long)after) == 1,
		20);
	return sql_int(w, "SELECT token FROM parked");
}

static void begin_limited(struct world *w, const char *name)
{
	world_begin(w, name);
	queue_delete(w, w->queue);
	queue_declare_limited(w, w->queue, "quorum", 3);
}

static void stop_retry(struct world *w, struct daemon *d, int times, const char *top,
	const char *act, const char *handler)
{
	config_retry(w, top, handler);
	publish(w, w->queue, &(struct msg){.id = "m", .act = act});
	publish_confirm(w);
	/* So near the limit of a quorum queue it is parked before it runs, and has the one attempt.
	 */
	ck_assert_int_eq(requeue_messages(w, w->queue), 1);
	for (int i = 0; i < times; i++) {
		daemon_start(w, "inboxd", d);
		(void)wait_for_run(w, 0);
		ck_assert_int_eq(daemon_stop(d), 0);
		ck_assert_int_eq(sql_int(w,
					 "SELECT count(*) FROM parked WHERE state = 'waiting' AND "
					 "next_at <= now() AND run_token <> token AND "
					 "(attempts, crashes, losses, unanswered) = (0, 0, 0, 0)"),
			1);
	}
}

START_TEST(a_stop_or_reload_costs_the_retry_that_it_ends_no_attempt)
{
	struct world w;
	struct daemon d;
	begin_limited(&w, "lastretry");
	AUTO(free) char *go = xasprintf("%s/go", w.dir);
	AUTO(free) char *act = xasprintf("wait:%s", go);
	AUTO(free) char *handler = xasprintf("effect, options: {table: %s.effect}", w.name);
	stop_retry(&w, &d, CRASH_LIMIT + 3, SOON, act, handler);
	daemon_start(&w, "inboxd", &d);
	int64_t token = wait_for_run(&w, 0);
	AUTO(free) char *changed = xasprintf("%s, prefetch: 9", handler);
	config_retry(&w, SOON, changed);
	ck_assert_int_eq(kill(d.pid, SIGHUP), 0);
	(void)wait_for_run(&w, token);
	touch(go);
	all_once(&w, 1);
	world_end(&w);
}
END_TEST

/* The server has not noticed yet that the worker is gone. */
START_TEST(a_stop_costs_the_retry_whose_statement_it_ends_no_attempt)
{
	struct world w;
	struct daemon d;
	begin_limited(&w, "laststatement");
	stop_retry(&w, &d, 1, SOON, "", "sql, options: {statement: SELECT pg_sleep(50)}");
	/* psql sets application_name. */
	sql(&w, "DELETE FROM parked");
	stop_retry(&w, &d, 1, SOON, "",
		"exec, commit: at_end, options: {command: [psql, -c, SELECT pg_sleep(50)]}");
	world_end(&w);
}
END_TEST

START_TEST(a_stop_costs_a_retry_no_attempt_behind_a_pooler_either)
{
	struct world w;
	struct daemon d;
	begin_limited(&w, "lastpooled");
	AUTO(free) char *top = xasprintf(SOON
		"databases: {main: {conninfo: \"%s\", schema: %s, prepared_statements: false}}\n",
		environment("INBOXD_TEST_CONNINFO"), w.name);
	AUTO(free) char *act = xasprintf("wait:%s/never", w.dir);
	AUTO(free) char *handler = xasprintf("effect, options: {table: %s.effect}", w.name);
	stop_retry(&w, &d, 1, top, act, handler);
	world_end(&w);
}
END_TEST

UNIT_SUITE_TIMEOUT(90, "integration/stop", sigterm_finishes_what_is_running_and_gives_the_rest_back,
	SLOW(what_is_given_back_to_a_quorum_queue_runs_in_its_order_after_the_next_start),
	SLOW(what_is_given_back_to_a_classic_queue_runs_in_its_order_after_the_next_start),
	one_worker_keeps_the_order_where_an_old_session_still_holds_a_key,
	SLOW(a_single_active_consumer_that_stops_hands_over_in_order),
	SLOW(a_single_active_consumer_keeps_the_order_while_the_database_is_away),
	SLOW(a_single_active_consumer_that_alone_has_lost_its_database_hands_over_in_order),
	SLOW(a_single_active_consumer_whose_breaker_opens_keeps_the_order),
	SLOW(two_daemons_restarted_in_turn_under_load_lose_and_repeat_nothing),
	a_second_sigterm_forces_the_end_and_nothing_half_done_is_committed,
	the_stop_timeout_ends_a_handler_and_rolls_it_back, an_idle_daemon_ends_at_once,
	SLOW(servers_that_are_away_are_no_exit_and_do_not_delay_the_end),
	SLOW(a_stop_or_reload_costs_the_retry_that_it_ends_no_attempt),
	SLOW(a_stop_costs_the_retry_whose_statement_it_ends_no_attempt),
	a_stop_costs_a_retry_no_attempt_behind_a_pooler_either)
