/* SPDX-License-Identifier: MIT */
/* Tests that only the broker's ack makes a message count as published. */
#include "publisher/internal.h"

#include "base/fd.h"
#include "mq/recorder.h"
#include "unit.h"

#include <stdlib.h>

static struct recorder broker;
static struct stats_slot slot;
static struct publisher p;

/* The messages 1 to n await their confirms.  Each has its number as its routing key. */
static void begin(int n)
{
	static struct config_database database;
	database.name = UNCONST("default");
	log_init(L_ERROR, LOG_LOGFMT);
	recorder_begin(&broker);
	p = (struct publisher){.broker = &broker.fake.broker,
		.database = &database,
		.slot = &slot,
		.errors.slot = &slot,
		.events = -1,
		.stop_fd = -1,
		.window = WINDOW_MAX};
	broker_connect(&p);
	for (int i = 1; i <= n; i++) {
		const char key = (char)('0' + i);
		confirms_add(&p.confirms, i,
			confirm_hash(bytes_str("e"), bytes_of(&key, 1), bytes_of("\0", 2)), NULL);
	}
}

static void end(void)
{
	broker_disconnect(&p, false);
	recorder_end(&broker);
	confirms_done(&p.confirms);
	destinations_done(&p.destinations);
}

static void add_event(struct buf *frames, const char *event)
{
	AUTO(buf) struct buf arguments = {0};
	const struct bytes text = bytes_str(event);
	const char *digits = event + strcspn(event, "0123456789");
	const uint16_t number = (uint16_t)strtoul(digits, NULL, 10);
	if (bytes_match(text, "ack*") || bytes_match(text, "nack*")) {
		buf_add_u64(&arguments, number);
		buf_add_byte(&arguments, strstr(event, "up to") != NULL);
		add_method(
			frames, 1, METHOD(60, event[0] == 'a' ? 80 : 120), buf_bytes(&arguments));
	} else if (bytes_match(text, "return*")) {
		buf_add_u16(&arguments, 312);
		add_short(&arguments, "NO_ROUTE");
		add_short(&arguments, "e");
		add_short(&arguments, digits);
		add_method(frames, 1, METHOD(60, 50), buf_bytes(&arguments));
		add_header(frames, 0, bytes_of("\0", 2));
	} else if (bytes_match(text, "close*")) {
		add_close(frames, strstr(event, "channel") != NULL, number, "NO");
	} else if (bytes_match(text, "consume-ok")) {
		add_method(frames, 1, METHOD(60, 21), bytes_str("\1t"));
	} else {
		add_method(frames, 0, METHOD(10, bytes_match(text, "block") ? 60 : 61),
			bytes_str("\4disk"));
	}
}

/* A message that is not shown is forgotten, so its row stays as it is. */
static void describe(struct buf *out)
{
	for (size_t i = 0; i < p.confirms.n; i++) {
		const struct confirm *f = &p.confirms.items[i];
		buf_addf(out, "%d %s; ", (int)f->id,
			f->is_open                 ? "open"
				: f->error != NULL ? f->error
						   : "published");
	}
	if (p.window != WINDOW_MAX)
		buf_addf(out, "window %u; ", p.window);
	if (p.has_more)
		buf_add_str(out, "poll; ");
	buf_add_str(out, p.mq == NULL ? "down " : p.is_blocked ? "blocked" : "up");
	buf_add_str(out, p.errors.texts[PUBLISHER_NO_BROKER]);
}

#define REFUSED "refused: a queue is full, or has failed; "
#define RETURNED "returned by exchange \"e\": 312 NO_ROUTE; "

START_TEST(a_message_is_published_only_if_the_broker_acknowledges_it_without_a_return)
{
	static const struct {
		int n;
		const char *events[3], *result;
	} cases[] = {
		{3, {"ack 2"}, "1 open; 2 published; 3 open; up"},
		{3, {"ack up to 2"}, "1 published; 2 published; 3 open; up"},
		{2, {"nack 2"}, "1 open; 2 " REFUSED "up"},
		{2, {"nack 1", "ack up to 2"}, "1 " REFUSED "2 published; up"},
		{3, {"ack 2", "nack up to 3"}, "1 " REFUSED "2 published; 3 " REFUSED "up"},
		{2, {"return 2", "ack up to 2"}, "1 published; 2 " RETURNED "up"},
		/* A return that matches no open message may be for any of them. */
		{1, {"return 9", "ack 1"}, "1 " RETURNED "up"},
		{2, {"return 9", "ack up to 2"}, "1 " RETURNED "2 " RETURNED "window 1; poll; up"},
		{2, {"ack 1", "return 1", "ack 2"}, "1 published; 2 " RETURNED "up"},
		/* A message is blamed for a closed channel only if it was open alone. */
		{2, {"ack 1", "close channel 404"}, "1 published; 2 404 NO; poll; up"},
		{3, {"ack 2", "close channel 404"}, "2 published; window 1; poll; up"},
		{8, {"close channel 406"}, "window 2; poll; up"},
		{1, {"close channel 403"}, "poll; down "},
		{1, {"close 541"}, "1 541 NO; poll; down "},
		{0, {"close 541"}, "down closed by the broker: 541 NO"},
		{1, {"close 320"}, "down closed by the broker: 320 NO"},
		{1, {"block"}, "1 open; blocked"},
		{1, {"block", "unblock"}, "1 open; up"},
		{1, {"consume-ok"}, "1 open; up"},
	};
	for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
		AUTO(buf) struct buf frames = {0}, result = {0};
		begin(cases[i].n);
		for (size_t k = 0; k < 3 && cases[i].events[k] != NULL; k++)
			add_event(&frames, cases[i].events[k]);
		recorder_send(&broker, p.mq, &frames);
		p.answered_ms = 0;
		broker_read(&p);
		describe(&result);
		ck_assert_str_eq(buf_str(&result), cases[i].result);
		ck_assert_uint_ne(p.answered_ms, 0);
		end();
	}
}
END_TEST

START_TEST(only_the_exchange_of_the_blamed_message_is_refused)
{
	AUTO(buf) struct buf frames = {0};
	const struct destination good = {1, 2}, missing = {3, 4};
	const char *error = NULL;
	begin(2);
	p.confirms.items[0].to = good;
	p.confirms.items[1].to = missing;
	add_event(&frames, "ack 1");
	add_event(&frames, "close channel 404");
	recorder_send(&broker, p.mq, &frames);
	broker_read(&p);
	ck_assert_int_ne(
		destinations_choose(&p.destinations, good, REFUSAL_NONE, 0, &error), SEND_NOT);
	ck_assert_int_eq(
		destinations_choose(&p.destinations, missing, REFUSAL_NONE, 0, &error), SEND_NOT);
	ck_assert_str_eq(error, "404 NO");
	end();
}
END_TEST

START_TEST(a_message_without_an_answer_fails_after_30_seconds)
{
	AUTO(buf) struct buf result = {0};
	begin(1);
	broker_check_silence(&p, p.answered_ms + 29999);
	ck_assert_uint_eq(p.confirms.n_open, 1);
	broker_check_silence(&p, p.answered_ms + 30000);
	describe(&result);
	ck_assert_str_eq(buf_str(&result), "1 no confirm within 30 s; down no confirm within 30 s");
	end();
}
END_TEST

UNIT_SUITE("publisher/broker",
	a_message_is_published_only_if_the_broker_acknowledges_it_without_a_return,
	only_the_exchange_of_the_blamed_message_is_refused,
	a_message_without_an_answer_fails_after_30_seconds)
