/* SPDX-License-Identifier: MIT */
/* inboxctl status, pause and resume. */
#include "harness.h"

#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>

#include "base/json.h"

static struct world w;
static struct daemon d;

/* Whether a field of the first consumer has this JSON text. */
static bool shows(const char *config, const char *field, const char *text)
{
	char pointer[64];
	struct json value;
	(void)snprintf(pointer, sizeof pointer, "/consumers/0/%s", field);
	if (inboxctl(&w, config, ARGS("status", "--json")) > 1)
		return false;
	ck_assert_msg(json_find(bytes_str(said), pointer, &value), "no JSON: %s", said);
	return bytes_equal(value.raw, bytes_str(text));
}

static bool is_paused(const char *config)
{
	return shows(config, "state", "\"paused by operator\"");
}

static void expect(int code, const char *text, const char *const arguments[])
{
	int got = inboxctl(&w, "inboxd", arguments);
	ck_assert_msg(got == code && strstr(said, text) != NULL, "exit code %d: %s", got, said);
}

/* Publishes a message whose act depends on a file.  Returns the name of the file. */
static const char *publish_depending(const char *id, const char *act)
{
	static char text[400];
	(void)snprintf(text, sizeof text, "%s:%s/go", act, w.dir);
	publish(&w, w.queue, &(struct msg){.id = id, .act = text});
	publish_confirm(&w);
	return strchr(text, ':') + 1;
}

START_TEST(a_pause_holds_for_every_daemon_and_over_a_restart)
{
	struct daemon other;
	world_begin(&w, "pause");
	expect(1, "no consumer \"main\"", ARGS("pause", "main"));
	config_write(&w, "other", "",
		"  main: {queue: %s, workers: 2, prefetch: 10, handler: effect, "
		"options: {table: %s.effect}}\n",
		w.queue, w.name);
	daemon_start_main(&w, &d);
	daemon_start(&w, "other", &other);
	WAIT_FOR(queue_state(w.queue).consumers == 2, 30);
	expect(0, "paused", ARGS("pause", "main", "--reason", "a migration"));
	expect(0, "already", ARGS("pause", "main", "--reason", "another"));
	WAIT_FOR(is_paused("inboxd") && is_paused("other"), 20);
	expect(0, "Z: a migration\n", ARGS("status"));
	expect(0, "\n  next: inboxctl resume main\n", ARGS("status"));
	expect(0, "inboxd_consumer_paused{consumer=\"main\"} 1\n", ARGS("metrics"));
	publish_many(&w, w.queue, "m", 30);
	ck_assert_int_eq(daemon_stop(&d), 0);
	daemon_start(&w, "inboxd", &d);
	WAIT_FOR(is_paused("inboxd") && shows("other", "in_flight", "10"), 20);
	ck_assert_int_eq(daemon_stop(&other), 0);
	daemon_start(&w, "other", &other);
	WAIT_FOR(is_paused("other") && shows("inboxd", "queued", "30"), 20);
	ck_assert_int_eq(effects(&w), 0);
	expect(0, "inboxd_deliveries_total{consumer=\"main\"} 0\n", ARGS("metrics"));
	expect(0, "resumed", ARGS("resume", "main"));
	expect(0, "no operator", ARGS("resume", "main"));
	WAIT_FOR(queue_state(w.queue).consumers == 2, 20);
	all_once(&w, 30);
	world_end(&w);
}
END_TEST

START_TEST(a_pause_lets_the_running_message_end_and_holds_the_others_in_order)
{
	world_begin(&w, "running");
	daemon_start_main(&w, &d);
	const char *go = publish_depending("first", "wait");
	WAIT_FOR(shows("inboxd", "in_flight", "1"), 20);
	publish_many(&w, w.queue, "m", 9);
	expect(0, "paused", ARGS("pause", "main"));
	WAIT_FOR(
		inboxctl(&w, "inboxd", ARGS("status")) == 0 && strstr(said, "reason: slow") != NULL,
		20);
	touch(go);
	WAIT_FOR(is_paused("inboxd") && shows("inboxd", "in_flight", "9"), 20);
	ck_assert_int_eq(effects(&w), 1);
	expect(0, "resumed", ARGS("resume", "main"));
	all_once(&w, 10);
	expect(0, "inboxd_deliveries_total{consumer=\"main\"} 10\n", ARGS("metrics"));
	expect(0, "inboxd_joined_rows_total{consumer=\"main\"} ", ARGS("metrics"));
	expect(0, "inboxd_batch_failures_total{consumer=\"main\"} ", ARGS("metrics"));
	ck_assert_str_eq(sql_text(&w, "SELECT string_agg(key, ' ' ORDER BY seq) FROM effect"),
		"first m0 m1 m2 m3 m4 m5 m6 m7 m8");
	world_end(&w);
}
END_TEST

START_TEST(retries_wait_for_the_end_of_a_pause_and_count_as_success)
{
	world_begin(&w, "retries");
	config_main(&w, "%s", "    breaker: {failures: 1}\n");
	daemon_start_main(&w, &d);
	const char *go = publish_depending("a", "reject-unless");
	WAIT_FOR(shows("inboxd", "parked", "1"), 20);
	/* Without the handler's words: every user of the host can read this. */
	ck_assert(shows("inboxd", "last_error", "\"a message was parked as failed: rejected\""));
	WAIT_FOR(shows("inboxd", "state", "\"breaker open\""), 20);
	expect(1, "next: inboxctl parked list --consumer main --group", ARGS("status"));
	sql(&w, "SELECT pause_consumer('main')");
	WAIT_FOR(is_paused("inboxd"), 20);
	touch(go);
	expect(0, "", ARGS("parked", "retry", "--all", "--yes"));
	stays_calm(&d, 5);
	ck_assert_int_eq(effects(&w), 0);
	ck_assert(shows("inboxd", "last_success", "null"));
	sql(&w, "SELECT resume_consumer('main')");
	WAIT_FOR(shows("inboxd", "parked", "0") && !shows("inboxd", "last_success", "null"), 20);
	WAIT_FOR(shows("inboxd", "state", "\"consuming\""), 20);
	all_once(&w, 1);
	world_end(&w);
}
END_TEST

START_TEST(pause_and_resume_are_seen_while_the_handler_does_not_open)
{
	world_begin(&w, "closed");
	config_write(&w, "inboxd", "",
		"  main: {queue: %s, handler: sql, options: {statement: TABLE %s.effect}}\n",
		w.queue, w.name);
	daemon_start_main(&w, &d);
	ck_assert_int_eq(daemon_stop(&d), 0);
	sql(&w, "SELECT pause_consumer('main'); ALTER TABLE effect RENAME TO away");
	daemon_start(&w, "inboxd", &d);
	WAIT_FOR(is_paused("inboxd"), 20);
	expect(0, "resumed", ARGS("resume", "main"));
	WAIT_FOR(shows("inboxd", "state", "\"paused\""), 20);
	expect(1, "does not exist", ARGS("status"));
	world_end(&w);
}
END_TEST

START_TEST(a_queue_that_is_deleted_during_a_pause_is_logged)
{
	world_begin(&w, "gone");
	daemon_start_main(&w, &d);
	ck_assert_str_eq(sql_text(&w, "SELECT pause_consumer('main')"), "t");
	WAIT_FOR(is_paused("inboxd"), 20);
	queue_delete(&w, w.queue);
	WAIT_FOR(log_lines(&d, "event=queue_gone") == 1, 20);
	world_end(&w);
}
END_TEST

START_TEST(since_is_the_first_of_many_refusals)
{
	char since[32];
	world_begin(&w, "since");
	daemon_start_main(&w, &d);
	queue_delete(&w, w.queue);
	WAIT_FOR(shows("inboxd", "state", "\"connecting\""), 20);
	ck_assert_int_eq(sscanf(strstr(said, "\"since\""), "\"since\": %31[^,]", since), 1);
	int refusals = log_lines(&d, "event=channel_closed");
	WAIT_FOR(log_lines(&d, "event=channel_closed") >= refusals + 3, 40);
	ck_assert_msg(shows("inboxd", "since", since), "%s", said);
	ck_assert(shows("inboxd", "queued", "null"));
	queue_declare(&w, w.queue, NULL);
	WAIT_FOR(shows("inboxd", "reason", "null") && shows("inboxd", "queued", "0"), 30);
	expect(0, "s ago: broker 127.0.0.1:", ARGS("status")); /* the last error stays */
	world_end(&w);
}
END_TEST

START_TEST(a_user_with_one_channel_consumes_without_the_depth)
{
	char broker[128];
	world_begin(&w, "channel");
	user_make("narrow", "secret");
	user_permit("narrow", ".*", ".*");
	(void)broker_eval("%s",
		"rabbit_auth_backend_internal:set_user_limits(<<\"narrow\">>, "
		"#{<<\"max-channels\">> => 1}, <<\"test\">>)");
	(void)snprintf(broker, sizeof broker,
		"brokers: {default: {uri: \"amqp://narrow:secret@127.0.0.1:%s\"}}\n",
		environment("INBOXD_TEST_AMQP_PORT"));
	config_write(&w, "inboxd", broker,
		"  main: {queue: %s, handler: effect, options: {table: %s.effect}}\n", w.queue,
		w.name);
	daemon_start(&w, "inboxd", &d);
	WAIT_FOR(shows("inboxd", "state", "\"consuming\""), 30);
	/* The broker counts channels a moment late, and may have allowed the second one.  Without a
	 * queue it is opened again for each question. */
	sql(&w, "SELECT pause_consumer('main')");
	WAIT_FOR(is_paused("inboxd"), 20);
	int connects = log_lines(&d, "event=connected");
	bool has_consumer = queue_state(w.queue).consumers == 1;
	queue_delete(&w, w.queue);
	WAIT_FOR(log_lines(&d, "closed by the broker: 530 NOT_ALLOWED") != 0, 30);
	/* RabbitMQ 3.10 may move a consumer to a queue that is back at once, and deliver nothing.
	 */
	WAIT_FOR(!has_consumer || log_lines(&d, "event=connected") > connects, 30);
	queue_declare(&w, w.queue, NULL);
	sql(&w, "SELECT resume_consumer('main')");
	publish_many(&w, w.queue, "m", 3);
	all_once(&w, 3);
	int connections = log_lines(&d, "event=connected");
	stays_calm(&d, 4);
	ck_assert_int_eq(log_lines(&d, "event=connected"), connections);
	ck_assert(shows("inboxd", "queued", "null"));
	world_end(&w);
}
END_TEST

START_TEST(everybody_may_watch_without_the_configuration)
{
	char path[340], script[1024];
	struct stat st;
	world_begin(&w, "watch");
	mode_t mask = umask(0077); /* as in the unit */
	daemon_start_main(&w, &d);
	(void)umask(mask);
	(void)snprintf(path, sizeof path, "%s/inboxd.run/stats", w.dir);
	ck_assert_int_eq(stat(path, &st), 0);
	ck_assert_uint_eq(st.st_mode & 0777, 0640);
	(void)snprintf(script, sizeof script,
		"test \"$('%s' -c absent status --watch --runtime-directory \"$1\"/inboxd.run | "
		"grep -c -m 2 '^main  *consuming')\" = 2",
		built("inboxctl"));
	run_shell(&w, script, w.dir);
	world_end(&w);
}
END_TEST

UNIT_SUITE_TIMEOUT(120, "integration/status",
	SLOW(a_pause_holds_for_every_daemon_and_over_a_restart),
	SLOW(a_pause_lets_the_running_message_end_and_holds_the_others_in_order),
	SLOW(retries_wait_for_the_end_of_a_pause_and_count_as_success),
	pause_and_resume_are_seen_while_the_handler_does_not_open,
	SLOW(a_queue_that_is_deleted_during_a_pause_is_logged),
	SLOW(since_is_the_first_of_many_refusals),
	SLOW(a_user_with_one_channel_consumes_without_the_depth),
	SLOW(everybody_may_watch_without_the_configuration))
