/* SPDX-License-Identifier: MIT */
/* Streams, whose offset is committed with the work. */
#include "harness.h"

#include "base/buf.h"
#include "base/fd.h"

#include <signal.h>

#define STREAM "    topology: {type: stream}\n"
#define ONLY_OFFSETS STREAM "    dedup: none\n" /* no inbox hides a repeat */

static struct world w;
static struct daemon d;

/* A channel that has used the old stream may confirm a message that the new one never gets. */
static void renew_stream(void)
{
	queue_delete(&w, w.queue);
	broker_reconnect(&w);
	queue_declare(&w, w.queue, "stream");
}

static void begin(const char *name, const char *more)
{
	world_begin(&w, name);
	renew_stream();
	config_main(&w, "%s", more);
}

static int64_t stored_offset(void)
{
	return sql_int(&w, "SELECT coalesce(max(next_offset), 0) FROM stream");
}

static void end_with_numbers_up_to(int n)
{
	WAIT_FOR(stored_offset() == n, 200);
	ck_assert_int_eq(effects(&w), n);
	ck_assert_int_eq(sql_int(&w,
				 "SELECT count(*) FROM (SELECT key::int + 1 - row_number() OVER "
				 "(ORDER BY seq) AS off FROM effect) x WHERE off <> 0"),
		0);
	world_end(&w);
}

START_TEST(five_kills_leave_no_gap_and_no_repeat)
{
	const int n = how_many(30000) / 2;
	begin("streamkills", ONLY_OFFSETS);
	publish_many(&w, w.queue, "", n);
	for (int i = 1; i <= 5; i++) {
		daemon_start(&w, "inboxd", &d);
		WAIT_FOR(stored_offset() >= i * n / 8, 90);
		ck_assert_int_eq(kill(d.pid, SIGKILL), 0);
		(void)daemon_wait(&d, 10);
		WAIT_FOR(session_size(&d) == 0, 10);
		ck_assert_int_eq(
			sql_int(&w,
				"SELECT next_offset - (SELECT count(*) FROM effect) FROM stream"),
			0);
	}
	daemon_start(&w, "inboxd", &d);
	end_with_numbers_up_to(n);
}
END_TEST

START_TEST(two_daemons_on_one_stream_handle_each_message_once)
{
	struct daemon second;
	begin("streamtwo", ONLY_OFFSETS);
	config_write(&w, "second", "",
		"  main:\n    queue: %s\n    handler: effect\n    batch: {max: 1}\n    options: "
		"{table: %s.effect}\n" ONLY_OFFSETS,
		w.queue, w.name);
	daemon_start(&w, "inboxd", &d);
	daemon_start(&w, "second", &second);
	WAIT_FOR(
		log_lines(&d, "event=consuming") != 0 && log_lines(&second, "event=consuming") != 0,
		30);
	publish_many(&w, w.queue, "", 3000);
	end_with_numbers_up_to(3000);
}
END_TEST

START_TEST(what_fails_is_parked_and_the_stream_goes_on)
{
	static char large[5000];
	amqp_table_entry_t forged = entry_int("x-stream-offset", 1000000);
	const amqp_basic_properties_t properties = {
		._flags = AMQP_BASIC_MESSAGE_ID_FLAG | AMQP_BASIC_HEADERS_FLAG,
		.message_id = amqp_cstring_bytes("forged"),
		.headers = {1, &forged}};
	const struct msg all[] = {{.id = "0", .body = "0"}, {.id = "rejected", .act = "reject"},
		{.id = "1", .body = "other"}, {.id = "a"}, {.id = NULL},
		{.id = "large", .body = large, .size = sizeof large},
		{.id = "crashes", .act = "crash"}, {.id = "retried", .act = "retry:1"},
		{.properties = &properties}, {.id = "a"}, {.id = "b"}};
	begin("streamfails",
		STREAM "    max_message_bytes: 1KiB\n    crash_limit: 1\n    breaker: {failures: "
		       "2, pause: 100ms}\n");
	publish_many(&w, w.queue, "", 100); /* batches grow */
	for (size_t i = 0; i < sizeof all / sizeof all[0]; i++)
		publish(&w, w.queue, &all[i]);
	daemon_start(&w, "inboxd", &d);
	WAIT_FOR(stored_offset() >= 111, 60);
	wait_for_parked_states(&w, "rejected failed, 1 mismatch, failed, failed, crashes failed");
	ck_assert_int_eq(stored_offset(), 111);
	sql(&w, "SELECT parked_discard(id) FROM parked; UPDATE stream SET next_offset = 0");
	WAIT_FOR(stored_offset() == 111, 60);
	ck_assert_int_eq(log_lines(&d, "event=revived"), 0);
	ck_assert_int_eq(effects(&w), 104);
	world_end(&w);
}
END_TEST

START_TEST(a_message_that_ends_the_daemon_is_parked_in_the_end)
{
	begin("streamends", STREAM "    crash_limit: 1\n");
	publish(&w, w.queue, &(struct msg){.id = "bad", .act = "end-daemon"});
	publish_text(&w, "good", "x");
	for (int i = 0; i < 3; i++) {
		daemon_start(&w, "inboxd", &d);
		(void)daemon_wait(&d, 60);
		WAIT_FOR(session_size(&d) == 0, 10);
	}
	daemon_start(&w, "inboxd", &d);
	WAIT_FOR(stored_offset() == 2, 60);
	ck_assert_int_eq(parked(&w, "daemon_crashed"), 1);
	world_end(&w);
}
END_TEST

START_TEST(a_stream_that_was_made_anew_is_not_read_until_the_offset_is_set_back)
{
	begin("streamanew", ONLY_OFFSETS);
	publish_many(&w, w.queue, "old", 3);
	daemon_start(&w, "inboxd", &d);
	WAIT_FOR(stored_offset() == 3, 30);
	sql(&w, "UPDATE stream SET next_offset = 2");
	WAIT_FOR(stored_offset() == 3, 30);
	ck_assert_int_eq(daemon_stop(&d), 0);
	renew_stream();
	daemon_start(&w, "inboxd", &d);
	WAIT_FOR(log_lines(&d, "level=warning event=stream_silent") == 1, 60);
	publish_many(&w, w.queue, "new", 4);
	WAIT_FOR(log_lines(&d, "level=error event=stream_replaced") == 1, 60);
	sql(&w, "DELETE FROM stream");
	WAIT_FOR(stored_offset() == 4, 30);
	ck_assert_str_eq(effects_in_order(&w), "old0 old1 old2 old2 new0 new1 new2 new3");
	world_end(&w);
}
END_TEST

static bool status_names_the_remedy(void)
{
	return inboxctl(&w, "inboxd", ARGS("status")) == 1 && strstr(said, "next_offset") != NULL;
}

/* Replaces a stream of three messages, of which this is the last, by one with a single message. */
static void shorten_stream(const char *name, const struct msg *last)
{
	begin(name, ONLY_OFFSETS);
	publish_many(&w, w.queue, "old", 2);
	publish(&w, w.queue, last);
	daemon_start(&w, "inboxd", &d);
	WAIT_FOR(stored_offset() == 3, 30);
	ck_assert_int_eq(daemon_stop(&d), 0);
	renew_stream();
	publish_text(&w, "first", "x");
	daemon_start(&w, "inboxd", &d);
	WAIT_FOR(status_names_the_remedy(), 25);
	ck_assert_int_eq(log_lines(&d, "event=stream_silent"), 1);
}

START_TEST(a_shorter_stream_fails_the_status_until_the_offset_is_set_back)
{
	shorten_stream("streamshort", &(struct msg){.id = "last", .body = "x"});
	sql(&w, "UPDATE stream SET next_offset = 0");
	WAIT_FOR(stored_offset() == 1, 30);
	ck_assert_str_eq(effects_in_order(&w), "old0 old1 last first");
	WAIT_FOR(inboxctl(&w, "inboxd", ARGS("status")) == 0, 10);
	world_end(&w);
}
END_TEST

START_TEST(a_shorter_stream_is_noticed_although_the_last_message_had_no_body)
{
	shorten_stream("streamnobody", &(struct msg){.id = "last", .body = ""});
	publish_many(&w, w.queue, "new", 3);
	WAIT_FOR(log_lines(&d, "event=stream_replaced") == 1, 30);
	ck_assert_int_eq(effects(&w), 3);
	sql(&w, "UPDATE stream SET next_offset = 0");
	WAIT_FOR(stored_offset() == 4, 30);
	ck_assert_str_eq(effects_in_order(&w), "old0 old1 last first new0 new1 new2");
	world_end(&w);
}
END_TEST

START_TEST(a_last_message_without_a_hash_is_not_handled_again_after_a_restart)
{
	static char large[500000];
	const struct msg all[] = {{.id = "empty", .body = ""},
		{.id = "large", .body = large, .size = sizeof large}, {.id = "last"}};
	begin("streamnohash", ONLY_OFFSETS "    max_message_bytes: 1KiB\n");
	for (int i = 0; i < 3; i++) {
		publish(&w, w.queue, &all[i]);
		daemon_start(&w, "inboxd", &d);
		WAIT_FOR(stored_offset() == i + 1, 30);
		ck_assert_int_eq(daemon_stop(&d), 0);
	}
	ck_assert_str_eq(effects_in_order(&w), "empty last");
	ck_assert_int_eq(parked(&w, "too_large"), 1);
	world_end(&w);
}
END_TEST

START_TEST(messages_that_retention_has_deleted_show_as_a_gap)
{
	static char body[10000];
	amqp_table_entry_t small[] = {entry_text("x-queue-type", "stream"),
		entry_int("x-max-length-bytes", 100000),
		entry_int("x-stream-max-segment-size-bytes", 20000)};
	world_begin(&w, "streamgap");
	queue_delete(&w, w.queue);
	queue_declare_with(&w, w.queue, 3, small);
	config_main(&w, "    stream: true\n");
	publish_many(&w, w.queue, "before", 3);
	daemon_start_main(&w, &d);
	WAIT_FOR(effects(&w) == 3, 30);
	inboxctl_ok(&w, ARGS("metrics"));
	ck_assert_ptr_nonnull(strstr(said, "inboxd_stream_skipped_total{consumer=\"main\"} 0\n"));
	ck_assert_int_eq(daemon_stop(&d), 0);

	memset(body, 'x', sizeof body - 1);
	for (int i = 0; i < 100; i++) {
		AUTO(free) char *id = xasprintf("m%d", i);
		publish_text(&w, id, body);
	}
	daemon_start_main(&w, &d);
	WAIT_FOR(sql_int(&w, "SELECT count(*) FROM effect WHERE key = 'm99'") == 1, 60);
	inboxctl_ok(&w, ARGS("metrics"));
	const char *series = strstr(said, "inboxd_stream_skipped_total{");
	ck_assert_int_lt(effects(&w), 103);
	ck_assert_int_ge(strtol(strchr(series, ' '), NULL, 10), 103 - effects(&w));
	(void)inboxctl(&w, "inboxd", ARGS("status"));
	ck_assert_ptr_nonnull(strstr(said, "reason: gap: up to "));
	world_end(&w);
}
END_TEST

UNIT_SUITE_TIMEOUT(300, "integration/streams", messages_that_retention_has_deleted_show_as_a_gap,
	five_kills_leave_no_gap_and_no_repeat,
	SLOW(two_daemons_on_one_stream_handle_each_message_once),
	SLOW(what_fails_is_parked_and_the_stream_goes_on),
	a_message_that_ends_the_daemon_is_parked_in_the_end,
	SLOW(a_shorter_stream_fails_the_status_until_the_offset_is_set_back),
	SLOW(a_shorter_stream_is_noticed_although_the_last_message_had_no_body),
	SLOW(a_last_message_without_a_hash_is_not_handled_again_after_a_restart),
	SLOW(a_stream_that_was_made_anew_is_not_read_until_the_offset_is_set_back))
