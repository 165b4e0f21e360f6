/* SPDX-License-Identifier: MIT */
/* Tests the option stream_start. */
#include "harness.h"
#include "proxy.h"

#include "base/buf.h"
#include "base/fd.h"

#include <stdlib.h>
#include <time.h>

static struct world w;
static struct daemon d;

/* The stream has an old message.  Returns a time after it; such times have whole seconds. */
static time_t begin(void)
{
	world_begin(&w, "start");
	queue_delete(&w, w.queue);
	queue_declare(&w, w.queue, "stream");
	publish_text(&w, "old", "x");
	const time_t after = time(NULL) + 2;
	WAIT_FOR(time(NULL) >= after, 10);
	return after;
}

static void start(const char *where)
{
	config_main(&w, "    stream: true\n    dedup: none\n    stream_start: %s\n", where);
	daemon_start(&w, "inboxd", &d);
}

/* Publishes a last message, and expects these effects. */
static void end_with(const char *keys)
{
	publish_text(&w, "last", "x");
	WAIT_FOR(sql_int(&w, "SELECT count(*) FROM effect WHERE key = 'last'") != 0, 60);
	ck_assert_str_eq(effects_in_order(&w), keys);
	ck_assert_int_eq(log_lines(&d, "stream_gap"), 0);
	world_end(&w);
}

START_TEST(the_end_skips_all_that_is_there_but_only_once)
{
	(void)begin();
	publish_text(&w, "recent", "x");
	start("end");
	WAIT_FOR(log_lines(&d, "event=consuming") != 0, 30);
	publish_text(&w, "new", "x");
	WAIT_FOR(effects(&w) != 0, 30);
	ck_assert_int_eq(daemon_stop(&d), 0);
	publish_text(&w, "meanwhile", "x");
	start("end");
	end_with("new meanwhile last");
}
END_TEST

START_TEST(the_place_holds_before_any_message_whatever_the_option_says_later)
{
	static const char *const later[] = {"end", "first"};
	for (size_t i = 0; i < 2; i++) {
		(void)begin();
		start("end");
		WAIT_FOR(log_lines(&d, "event=consuming") != 0, 30);
		ck_assert_int_eq(daemon_stop(&d), 0);
		publish_text(&w, "meanwhile", "x");
		start(later[i]);
		end_with("meanwhile last");
	}
}
END_TEST

START_TEST(nothing_is_missed_while_the_first_start_cannot_reach_the_broker)
{
	struct proxy *proxy = proxy_start(
		PROXY_BYTES, (uint16_t)strtol(environment("INBOXD_TEST_AMQP_PORT"), NULL, 10));
	(void)begin();
	w.broker_port = proxy_port(proxy);
	proxy_refuse(proxy, true);
	start("end");
	WAIT_FOR(sql_int(&w, "SELECT count(*) FROM stream") != 0, 30);
	publish_text(&w, "meanwhile", "x");
	const int failures = log_lines(&d, "connecting again");
	WAIT_FOR(log_lines(&d, "connecting again") > failures + 1, 60);
	proxy_refuse(proxy, false);
	WAIT_FOR(log_lines(&d, "event=consuming") != 0, 60);
	end_with("meanwhile last");
	proxy_stop(proxy);
}
END_TEST

START_TEST(a_time_skips_what_the_broker_got_before_it)
{
	const time_t second = begin();
	AUTO(free) char *after = xasprintf("%lld", (long long)second);
	WAIT_FOR(time(NULL) > second, 10); /* Erlang's clock may lag behind the system's. */
	publish_text(&w, "new", "x");
	start(after);
	WAIT_FOR(effects(&w) != 0, 30);
	ck_assert_int_eq(daemon_stop(&d), 0);
	start(after);
	end_with("new last");
}
END_TEST

START_TEST(a_time_that_has_not_come_is_waited_for_and_can_still_be_changed)
{
	(void)begin();
	start("2999-01-01");
	WAIT_FOR(inboxctl(&w, "inboxd", ARGS("status")) == 1 &&
			strstr(said, "waits for its stream_start") != NULL,
		30);
	ck_assert_ptr_nonnull(strstr(said, "paused"));
	ck_assert_int_eq(daemon_stop(&d), 0);
	publish_text(&w, "early", "x");
	AUTO(free) char *soon = xasprintf("%lld", (long long)time(NULL) + 3);
	start(soon);
	WAIT_FOR(log_lines(&d, "event=consuming") != 0, 30);
	end_with("last");
}
END_TEST

UNIT_SUITE_TIMEOUT(180, "integration/stream_start", the_end_skips_all_that_is_there_but_only_once,
	SLOW(the_place_holds_before_any_message_whatever_the_option_says_later),
	SLOW(nothing_is_missed_while_the_first_start_cannot_reach_the_broker),
	a_time_skips_what_the_broker_got_before_it,
	SLOW(a_time_that_has_not_come_is_waited_for_and_can_still_be_changed))
