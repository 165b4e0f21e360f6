/* SPDX-License-Identifier: MIT */
/* A quorum queue drops a message after 20 deliveries, and each restart costs one delivery. */
#include "harness.h"

#include "base/buf.h"
#include "base/fd.h"

#include <signal.h>
#include <stdlib.h>

enum { MESSAGES = 300, LIMIT = 20 };

/* Exempts the trial of a worker that starts from a trigger. */
#define UNLESS_PROBE "WHEN (current_query() NOT LIKE '%%probe_parked%%') "

static struct world w;
static struct daemon d;

static void count_deliveries(int n, int times)
{
	for (int i = 0; i < times; i++) {
		ck_assert_int_eq(requeue_messages(&w, w.queue), n);
		WAIT_FOR(queue_state(w.queue).ready == n, 30);
	}
}

/* Fills a quorum queue with n messages, each of which has been delivered `counted` times. */
static void begin(const char *name, int n, int counted)
{
	world_begin(&w, name);
	queue_delete(&w, w.queue);
	queue_declare_limited(&w, w.queue, "quorum", LIMIT);
	publish_many(&w, w.queue, "m", n);
	count_deliveries(n, counted);
}

static void configure(int handler_ms, int workers)
{
	config_write(&w, "inboxd", "stop_timeout: 500ms\n",
		"  main: {queue: %s, handler: effect, workers: %d, crash_limit: 1000, "
		"options: {table: %s.effect, delay_ms: %d}}\n",
		w.queue, workers, w.name, handler_ms);
}

static void end_with_all_done(int n)
{
	configure(0, 1);
	daemon_start(&w, "inboxd", &d);
	WAIT_FOR(queue_state(w.queue).ready == 0 && is_settled(w.queue), 60);
	/* The attempts of daemons that were killed have leases. */
	WAIT_FOR((make_due(&w, "next_at > now() + '5 s'"), parked(&w, NULL) == 0), 90);
	ck_assert_int_eq(effect_keys(&w), n);
	ck_assert_int_eq(effects(&w), n);
	world_end(&w);
}

/* Ends each daemon at a random moment after it has begun to consume.  If `signal` is 0, both stops
 * and kills are used. */
static void restart_often(int signal, int counted, int most_handler_ms, int most_life_ms)
{
	unsigned seed = (unsigned)(signal + counted);
	begin("restarts", MESSAGES, counted);
	for (int i = 0; i < sized(LIMIT + 4 - counted, 50); i++) {
		configure(rand_r(&seed) % (most_handler_ms + 1), signal != 0 ? 1 : 1 + i % 3);
		daemon_start(&w, "inboxd", &d);
		WAIT_FOR(log_lines(&d, "event=consuming") > i, 60);
		sleep_until_random_moment(rand_r(&seed) % most_life_ms * wait_factor());
		int how = signal != 0 ? signal : rand_r(&seed) % 2 != 0 ? SIGTERM : SIGKILL;
		ck_assert_int_eq(kill(d.pid, how), 0);
		(void)daemon_wait(&d, 30);
		WAIT_FOR(session_size(&d) == 0 && queue_state(w.queue).consumers == 0, 30);
	}
	end_with_all_done(MESSAGES);
}

START_TEST(quick_stops_drop_nothing)
{
	restart_often(SIGTERM, 0, 800, 200);
}
END_TEST

START_TEST(quick_kills_drop_nothing)
{
	restart_often(SIGKILL, 0, 10000, 400);
}
END_TEST

START_TEST(nor_do_both_if_all_messages_are_near_the_limit)
{
	restart_often(0, 12, 10000, 200);
}
END_TEST

/* Each daemon lives for about one commit of parked messages, and parking the whole prefetch takes
 * thirteen commits. */
START_TEST(nor_do_kills_that_leave_no_time_to_park_the_whole_prefetch)
{
	enum { MANY = 400, COUNTED = 13 };
	begin("brief", MANY, COUNTED);
	config_main(&w, "%s", "");
	sql(&w,
		"CREATE FUNCTION slow() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN "
		"PERFORM pg_sleep(0.005); RETURN NULL; END $$; "
		"CREATE TRIGGER slow AFTER INSERT ON parked EXECUTE FUNCTION slow()");
	for (int i = COUNTED; i < LIMIT + 2; i++) {
		const long before = parked(&w, NULL);
		daemon_start(&w, "inboxd", &d);
		WAIT_FOR(parked(&w, NULL) > before, 60);
		ck_assert_int_eq(kill(d.pid, SIGKILL), 0);
		(void)daemon_wait(&d, 30);
		WAIT_FOR(session_size(&d) == 0 && queue_state(w.queue).consumers == 0, 30);
	}
	sql(&w, "DROP TRIGGER slow ON parked");
	end_with_all_done(MANY);
}
END_TEST

/* The parking of the first message waits for our lock until the daemon is stopping. */
START_TEST(messages_near_the_limit_are_parked_during_a_stop)
{
	begin("stop", 5, LIMIT - 1);
	config_main(&w, "%s", "");
	sql(&w,
		"CREATE FUNCTION hold() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN "
		"PERFORM pg_advisory_xact_lock_shared(32); RETURN NULL; END $$; "
		"CREATE TRIGGER hold AFTER INSERT ON parked " UNLESS_PROBE
		"EXECUTE FUNCTION hold(); "
		"SELECT pg_advisory_lock(32)");
	daemon_start_main(&w, &d);
	WAIT_FOR(sql_int(&w, "SELECT count(*) FROM pg_locks WHERE NOT granted") == 1 &&
			inboxctl(&w, "inboxd", ARGS("metrics")) == 0 &&
			strstr(said, "inboxd_in_flight{consumer=\"main\"} 5\n") != NULL,
		30);
	ck_assert_int_eq(kill(d.pid, SIGTERM), 0);
	WAIT_FOR(log_lines(&d, "event=draining") == 1, 30);
	sql(&w, "SELECT pg_advisory_unlock(32)");
	ck_assert_int_eq(daemon_wait(&d, 30), 0);
	ck_assert_int_eq(parked(&w, "redelivered"), 5);
	end_with_all_done(5);
}
END_TEST

static void send_waiting(const char *file, const char *id)
{
	AUTO(free) char *act = xasprintf("wait:%s/%s", w.dir, file);
	publish(&w, w.queue, &(struct msg){.id = id, .act = act});
}

static void let_go(const char *id)
{
	AUTO(free) char *path = xasprintf("%s/%s", w.dir, id);
	touch(path);
}

/* The message that is requeued last is delivered last, whatever its delivery count. */
static void return_the_first_ones_last(int first, int n)
{
	uint64_t begin = 0;
	WAIT_FOR(queue_state(w.queue).ready == n, 30);
	for (int i = 0; i < n; i++) {
		const uint64_t tag = message_hold(&w, w.queue);
		begin = i == 0 ? tag : begin;
	}
	for (int i = 0; i < n; i++) {
		message_give_back(&w, begin + (uint64_t)((i + first) % n));
		WAIT_FOR(queue_state(w.queue).ready == i + 1, 30);
	}
}

START_TEST(slow_handlers_do_not_hide_messages_near_the_limit_behind_them)
{
	enum { NEAR = 10, SLOW = 40, SIZE = 50000 };
	static const char *const options[] = {
		"    batch: {max: 1}\n", "    batch: {max: 1}\n    workers: 2\n"};
	AUTO(free) char *body = memset(xcalloc(1, SIZE + 1), 'x', SIZE);
	for (int k = 0; k < 2; k++) {
		begin(k == 0 ? "hidden" : "hidden_two", NEAR, LIMIT - 3);
		AUTO(free) char *act = xasprintf("wait:%s/go", w.dir);
		publish_text(&w, "quick", "x");
		for (int i = 0; i < SLOW; i++) {
			AUTO(free) char *id = xasprintf("slow%d", i);
			publish(&w, w.queue, &(struct msg){.id = id, .body = body, .act = act});
		}
		return_the_first_ones_last(NEAR, NEAR + 1 + SLOW);
		config_main(&w, "%s", options[k]);
		daemon_start_main(&w, &d);
		WAIT_FOR(
			sql_int(&w, "SELECT count(*) FROM parked WHERE key_text(key) LIKE 'm%%'") ==
				NEAR,
			20);
		let_go("go");
		all_once(&w, NEAR + 1 + SLOW);
		world_end(&w);
	}
}
END_TEST

/* Our lock delays the worker until retries no longer wait for the first connection. */
START_TEST(after_a_late_start_messages_near_the_limit_are_parked_before_a_retry)
{
	begin("late", 0, 0);
	config_main(&w,
		"    batch: {max: 1}\n"
		"    topology: {type: quorum, arguments: {x-delivery-limit: %d}}\n",
		LIMIT);
	send_waiting("go", "a");
	send_waiting("go", "b");
	publish_confirm(&w);
	count_deliveries(2, LIMIT / 2);
	daemon_start_main(&w, &d);
	WAIT_FOR(parked(&w, NULL) == 2 && is_settled(w.queue), 30);
	ck_assert_int_eq(kill(d.pid, SIGKILL), 0);
	(void)daemon_wait(&d, 30);
	WAIT_FOR(session_size(&d) == 0 && queue_state(w.queue).consumers == 0, 30);

	publish_many(&w, w.queue, "m", 5);
	count_deliveries(5, LIMIT / 2);
	sql(&w, "BEGIN; LOCK parked");
	daemon_start(&w, "inboxd", &d);
	WAIT_FOR(log_lines(&d, "event=connected") == 2, 30);
	sleep_past_time_limit(1200);
	sql(&w, "COMMIT");
	WAIT_FOR(parked(&w, NULL) == 7, 20);
	let_go("go");
	WAIT_FOR((make_due(&w, "next_at > now() + '5 s'"), parked(&w, NULL) == 0), 90);
	all_once(&w, 7);
	world_end(&w);
}
END_TEST

static void lose_connections_during_a_handler(const char *options)
{
	enum { LOW_LIMIT = 4 };
	world_begin(&w, "busy");
	queue_delete(&w, w.queue);
	queue_declare_limited(&w, w.queue, "quorum", LOW_LIMIT);
	config_main(&w,
		"    batch: {max: 1}\n    prefetch: 100\n    delivery_limit: %d\n"
		"    handler_timeout: 5m\n%s",
		LOW_LIMIT, options);
	daemon_start_main(&w, &d);
	publish_text(&w, "quick", "x");
	all_once(&w, 1);
	send_waiting("go", "slow");
	publish_many(&w, w.queue, "m", 5);
	for (int i = 1; i <= LOW_LIMIT + 1; i++) {
		WAIT_FOR(log_lines(&d, "event=connected") == i, 60);
		POLL_UNTIL(queue_state(w.queue).unacked == 6, 3, 50);
		if (queue_state(w.queue).consumers == 0)
			break;
		close_consuming_connection(w.queue);
	}
	ck_assert_int_ge(log_lines(&d, "event=returned_near_limit"), 1);
	let_go("go");
	all_once(&w, 7);
	world_end(&w);
}

START_TEST(lost_connections_drop_nothing_while_the_only_worker_is_busy)
{
	lose_connections_during_a_handler("");
}
END_TEST

START_TEST(lost_connections_drop_nothing_behind_a_running_message_of_an_entity)
{
	lose_connections_during_a_handler("    workers: 2\n    order: {entity: routing_key}\n");
}
END_TEST

START_TEST(a_stop_that_cannot_park_messages_near_the_limit_says_so)
{
	begin("unparked", 5, LIMIT / 2);
	configure(0, 1);
	sql(&w,
		"CREATE FUNCTION refuse() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN "
		"RAISE disk_full; END $$; "
		"CREATE TRIGGER refuse BEFORE INSERT ON parked " UNLESS_PROBE
		"EXECUTE FUNCTION refuse()");
	daemon_start(&w, "inboxd", &d);
	WAIT_FOR(log_lines(&d, "event=near_delivery_limit") == 1, 30);
	ck_assert_int_eq(daemon_stop(&d), 0);
	ck_assert_int_eq(log_lines(&d, "event=returned_near_limit"), 1);
	world_end(&w);
}
END_TEST

START_TEST(a_start_holds_few_deliveries_until_it_has_finished_some)
{
	begin("few", 0, 0);
	config_main(&w, "    workers: 2\n    batch: {max: 1}\n    prefetch: 100\n");
	send_waiting("first", "a");
	send_waiting("first", "b");
	publish_many(&w, w.queue, "before", 30);
	send_waiting("second", "c");
	send_waiting("second", "d");
	publish_many(&w, w.queue, "behind", 200);
	daemon_start_main(&w, &d);
	WAIT_FOR(queue_state(w.queue).unacked == 10, 30);
	let_go("first");
	WAIT_FOR(queue_state(w.queue).unacked >= 100 && queue_state(w.queue).consumers == 1, 30);
	let_go("second");
	all_once(&w, 234);
	ck_assert_int_eq(log_lines(&d, "event=consuming"), 1);
	ck_assert_int_eq(log_lines(&d, "event=connected"), 1);
	world_end(&w);
}
END_TEST

/* The second daemon ends before it has finished a message.  With an entity, the last daemon parks
 * all messages. */
START_TEST(restarts_keep_the_order_of_a_quorum_queue)
{
	enum { N = 45, QUICK = 15 };
	static const char *const options[] = {
		"", "    workers: 2\n    order: {entity: routing_key}\n"};
	for (int i = 0; i < 2; i++) {
		AUTO(buf) struct buf expected = {0};
		begin(i == 0 ? "one_worker" : "entity", 0, 0);
		for (int k = 0; k < N; k++) {
			AUTO(free) char *id = xasprintf("m%d", k);
			if (k == QUICK)
				send_waiting("go", id);
			else
				publish_text(&w, id, "x");
			buf_addf(&expected, "%s%s", k != 0 ? " " : "", id);
		}
		publish_confirm(&w);
		config_main(&w,
			"    crash_limit: 1000\n    batch: {max: 1}\n    prefetch: 100\n"
			"    delivery_limit: %d\n%s",
			LIMIT, options[i]);
		for (int life = 0; life < (i == 0 ? 2 : LIMIT / 2); life++) {
			daemon_start(&w, "inboxd", &d);
			WAIT_FOR(effects(&w) == QUICK &&
					queue_state(w.queue).unacked >=
						(life == 0 ? N - QUICK : 10),
				30);
			ck_assert_int_eq(kill(d.pid, SIGKILL), 0);
			(void)daemon_wait(&d, 30);
			WAIT_FOR(session_size(&d) == 0 && queue_state(w.queue).consumers == 0, 30);
		}
		let_go("go");
		daemon_start(&w, "inboxd", &d);
		WAIT_FOR((make_due(&w, "next_at > now() + '5 s'"), effects(&w) == N), 90);
		ck_assert_str_eq(effects_in_order(&w), buf_str(&expected));
		world_end(&w);
	}
}
END_TEST

START_TEST(a_queue_that_ends_with_its_last_consumer_outlives_a_start)
{
	world_begin(&w, "ends");
	queue_delete(&w, w.queue);
	ck_assert_ptr_nonnull(amqp_queue_declare(
		w.broker, 2, amqp_cstring_bytes(w.queue), 0, 1, 0, 1, amqp_empty_table));
	publish_many(&w, w.queue, "m", MESSAGES);
	config_main(&w, "    workers: 2\n");
	daemon_start_main(&w, &d);
	all_once(&w, MESSAGES);
	world_end(&w);
}
END_TEST

static void declare_single_active(const char *name, const char *type)
{
	amqp_table_entry_t arguments[] = {entry_text("x-queue-type", type),
		{amqp_cstring_bytes("x-single-active-consumer"),
			{.kind = AMQP_FIELD_KIND_BOOLEAN, .value.boolean = 1}}};
	world_begin(&w, name);
	queue_delete(&w, w.queue);
	queue_declare_with(&w, w.queue, 2, arguments);
}

/* A classic queue of RabbitMQ 3 crashes if a message is published to a backlog just after its
 * active consumer was cancelled.  So this publishes all the time. */
static void publish_until_done(int n_before, int n_done)
{
	int n = n_before;
	for (; effects(&w) < n_done && n < 100 * MESSAGES; n += 20) {
		AUTO(free) char *prefix = xasprintf("%d-", n);
		publish_many(&w, w.queue, prefix, 20);
	}
	WAIT_FOR(effects(&w) == n, 120);
	ck_assert_int_eq(log_lines(&d, "event=cancelled_by_broker"), 0);
	world_end(&w);
}

START_TEST(a_single_active_consumer_goes_on_after_its_start)
{
	static const char *const types[] = {"classic", "quorum"};
	for (size_t i = 0; i < sizeof types / sizeof types[0]; i++) {
		declare_single_active(types[i], types[i]);
		publish_many(&w, w.queue, "m", MESSAGES);
		config_main(&w, "    workers: 2\n");
		daemon_start(&w, "inboxd", &d);
		publish_until_done(MESSAGES, MESSAGES);
	}
}
END_TEST

START_TEST(the_next_one_goes_on_when_its_breaker_opens)
{
	struct daemon next;
	declare_single_active("breaker", "classic");
	config_write(&w, "second", "",
		"  main: {queue: %s, handler: effect, options: {table: %s.effect}}\n", w.queue,
		w.name);
	config_main(&w, "    prefetch: 1\n    breaker: {failures: 1, pause: 1h}\n");
	daemon_start_main(&w, &d);
	daemon_start(&w, "second", &next);
	WAIT_FOR(queue_state(w.queue).consumers == 2, 30);
	/* The first daemon learns of the other one together with the backlog. */
	AUTO(free) char *act = xasprintf("wait:%s/first", w.dir);
	publish(&w, w.queue, &(struct msg){.id = "first", .act = act});
	publish(&w, w.queue, &(struct msg){.id = NULL});
	publish_many(&w, w.queue, "m", MESSAGES);
	WAIT_FOR(inboxctl(&w, "inboxd", ARGS("metrics")) == 0 &&
			strstr(said, "inboxd_queue_messages{consumer=\"main\"} 301\n") != NULL,
		30);
	let_go("first");
	publish_until_done(MESSAGES + 1, MESSAGES);
}
END_TEST

/* ---- the type of a queue that inboxd declares ------------------------------------------------ */

static const char *type_in(const char *vhost)
{
	return broker_eval("{ok, Q} = rabbit_amqqueue:lookup(rabbit_misc:r(<<\"%s\">>, queue, "
			   "<<\"%s\">>)), amqqueue:get_type(Q)",
		vhost, w.queue);
}

/* Starts the daemon in a virtual host whose default type of queue is quorum. */
static void start_in_vhost(const char *topology)
{
	AUTO(free) char *broker = xasprintf(
		"brokers: {main: {uri: \"amqp://inboxd:%s@127.0.0.1:%s/typed\"}}\n",
		environment("INBOXD_TEST_AMQP_PASSWORD"), environment("INBOXD_TEST_AMQP_PORT"));
	AUTO(free) char *consumer = xasprintf(
		"  main: {queue: %s, handler: effect, topology: %s, options: {table: effect}}\n",
		w.queue, topology);
	config_write(&w, "inboxd", broker, "%s", consumer);
	int before = log_lines(&d, "event=consuming");
	daemon_start(&w, "inboxd", &d);
	WAIT_FOR(log_lines(&d, "event=consuming") > before, 30);
	ck_assert_int_eq(daemon_stop(&d), 0);
}

START_TEST(a_new_queue_without_a_type_gets_the_default_of_its_virtual_host)
{
	static const struct {
		const char *first, *then, *type;
	} cases[] = {
		{"{}", "{}", "rabbit_quorum_queue"},
		/* An earlier release has declared the queue as classic. */
		{"{type: classic}", "{}", "rabbit_classic_queue"},
		{"{arguments: {x-queue-mode: lazy}}", "{arguments: {x-queue-mode: lazy}}",
			"rabbit_classic_queue"},
	};
	SKIP_UNLESS(strncmp(broker_eval("rabbit_misc:version()"), "\"3.10", 5) != 0,
		"default types of virtual hosts");
	world_begin(&w, "typed");
	for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
		(void)broker_eval(
			"rabbit_vhost:delete(<<\"typed\">>, <<\"test\">>), "
			"rabbit_vhost:add(<<\"typed\">>, #{default_queue_type => "
			"<<\"quorum\">>}, <<\"test\">>), "
			"rabbit_auth_backend_internal:set_permissions(<<\"inboxd\">>, "
			"<<\"typed\">>, <<\".*\">>, <<\".*\">>, <<\".*\">>, <<\"test\">>)");
		start_in_vhost(cases[i].first);
		start_in_vhost(cases[i].then);
		ck_assert_str_eq(type_in("typed"), cases[i].type);
	}
	world_end(&w);
}
END_TEST

START_TEST(a_queue_that_was_declared_as_classic_still_opens_without_a_type)
{
	world_begin(&w, "classic");
	queue_delete(&w, w.queue);
	queue_declare(&w, w.queue, "classic");
	config_main(&w, "    topology: {}\n");
	AUTO(free) char *config = xasprintf("%s/inboxd.yaml", w.dir);
	run_program(&w, "check.out", ARGS(built("inboxd"), "--check", "--connect", "-c", config));
	daemon_start_main(&w, &d);
	publish_text(&w, "a", "x");
	all_once(&w, 1);
	world_end(&w);
}
END_TEST

UNIT_SUITE_TIMEOUT(400, "integration/delivery_limit", SLOW(quick_stops_drop_nothing),
	SLOW(nor_do_kills_that_leave_no_time_to_park_the_whole_prefetch),
	SLOW(quick_kills_drop_nothing), SLOW(nor_do_both_if_all_messages_are_near_the_limit),
	messages_near_the_limit_are_parked_during_a_stop,
	SLOW(slow_handlers_do_not_hide_messages_near_the_limit_behind_them),
	SLOW(after_a_late_start_messages_near_the_limit_are_parked_before_a_retry),
	SLOW(lost_connections_drop_nothing_while_the_only_worker_is_busy),
	SLOW(lost_connections_drop_nothing_behind_a_running_message_of_an_entity),
	a_stop_that_cannot_park_messages_near_the_limit_says_so,
	a_start_holds_few_deliveries_until_it_has_finished_some,
	SLOW(restarts_keep_the_order_of_a_quorum_queue),
	a_queue_that_ends_with_its_last_consumer_outlives_a_start,
	a_single_active_consumer_goes_on_after_its_start,
	the_next_one_goes_on_when_its_breaker_opens,
	a_new_queue_without_a_type_gets_the_default_of_its_virtual_host,
	a_queue_that_was_declared_as_classic_still_opens_without_a_type)
