/* SPDX-License-Identifier: MIT */
/* Tests which delivery limit follows from the broker's description of a queue. */
#include "mq/limit.h"

#include "fake_broker.h"
#include "unit.h"

#include "base/fd.h"

#include <string.h>

#define QUORUM(members) "{\"type\": \"quorum\"" members "}"
#define ARGUMENT(n) ", \"arguments\": {\"x-delivery-limit\": " #n "}"
#define POLICY(n) ", \"effective_policy_definition\": {\"delivery-limit\": " #n "}"

START_TEST(the_lowest_limit_holds)
{
	static const struct {
		const char *queue;
		uint32_t on_3, on_4;
	} rows[] = {
		{"{\"type\": \"classic\"" POLICY(5) "}", MQ_LIMIT_NONE, MQ_LIMIT_NONE},
		{QUORUM(""), MQ_LIMIT_NONE, 20},
		{QUORUM(POLICY(0)), 0, 0},
		{QUORUM(ARGUMENT(50)), 50, 50},
		{QUORUM(ARGUMENT(50) POLICY(5)), 5, 5},
		{QUORUM(ARGUMENT(5) POLICY(50)), 5, 5},
		{QUORUM(ARGUMENT(-1)), 0, MQ_LIMIT_NONE},
		{QUORUM(POLICY(1000000) ", \"delivery_limit\": 20"), 20, 20},
		{QUORUM(POLICY(-1) ", \"delivery_limit\": 20"), 20, 20},
		{QUORUM(POLICY(5) ", \"delivery_limit\": 20"), 5, 5},
		{QUORUM(POLICY(50) ", \"delivery_limit\": \"unlimited\""), 50, 50},
		{QUORUM(POLICY(4294967297)), MQ_LIMIT_NONE, MQ_LIMIT_NONE},
	};
	for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
		const struct bytes queue = bytes_str(rows[i].queue);
		ck_assert_msg(mq_limit_of(queue, 3) == rows[i].on_3, "3: %s", rows[i].queue);
		ck_assert_msg(mq_limit_of(queue, 4) == rows[i].on_4, "4: %s", rows[i].queue);
	}
	ck_assert_uint_eq(mq_limit_of(bytes_str(QUORUM(ARGUMENT(-1) POLICY(5))), 4), 5);
}
END_TEST

static size_t n_allowed; /* The broker closes the connection after so many new channels. */
static uint16_t closing_code;

static void answer(int fd, uint32_t question, struct buf *frames)
{
	fake_await(fd, question);
	fake_send(fd, frames);
	frames->size = 0;
}

static void describe_script(struct fake_broker *f, int fd)
{
	static const char locator[] = "PRECONDITION_FAILED - invalid arg 'x-queue-leader-locator'";
	static const char type[] =
		"PRECONDITION_FAILED - inequivalent arg 'x-queue-type' but current is 'quorum'";
	AUTO(buf) struct buf out = {0};
	fake_accept(f, fd);
	add_method(&out, 1, METHOD(50, 11), bytes_of("\1q\0\0\0\0\0\0\0\0", 10));
	answer(fd, METHOD(50, 10), &out);
	for (size_t i = 0; i <= n_allowed; i++) {
		add_close(&out, 1, 406, i == 0 ? locator : type);
		answer(fd, METHOD(50, 10), &out);
		if (i < n_allowed)
			add_method(&out, 1, METHOD(20, 11), bytes_of("\0\0\0", 4));
		else
			add_close(&out, 0, closing_code, "no more channels");
		answer(fd, METHOD(20, 10), &out);
	}
	fake_await(fd, METHOD(10, 51));
}

START_TEST(a_limit_of_channels_ends_the_questions_and_leaves_the_assumed_limit)
{
	for (size_t i = 0; i < 4; i++) {
		const bool is_limited = i < 2;
		struct fake_broker f;
		struct mq_conn *c;
		struct mq_place place;
		struct mq_limit limit;
		struct err err = {0};
		n_allowed = i % 2;
		closing_code = is_limited ? 530 : 320;
		fake_start(&f, describe_script);
		const struct config_consumer consumer = {
			.broker = &f.broker, .queue = UNCONST("q")};
		ck_assert_int_eq(mq_conn_open(&f.broker, 0, "test", -1, &c, &place, &err), RC_OK);
		place.version = 4;
		mq_limit_read(c, &place, &consumer, (struct mq_limit_past){0}, -1, &limit, &err);
		ck_assert(mq_is_lost(c) && strstr(err.text, "no more channels") != NULL);
		ck_assert_int_eq(err.rc, RC_UNAVAILABLE);
		ck_assert_uint_eq(limit.deliveries, MQ_LIMIT_ASSUMED);
		ck_assert_int_eq(limit.past.lacks_channels, is_limited);
		ck_assert_int_eq(limit.risk[0] != '\0', is_limited);
		ck_assert_int_eq(strstr(limit.risk, "max-channels") != NULL, is_limited);
		mq_conn_close(c, false);
		fake_stop(&f);
	}
}
END_TEST

/* The second reading has no connection, so it cannot ask the queue. */
START_TEST(a_limit_of_channels_does_not_end_the_questions_to_the_management_api)
{
	struct fake_broker f;
	struct mq_conn *c;
	struct mq_place place;
	struct mq_limit first, second;
	struct err err = {0};
	n_allowed = 0;
	closing_code = 530;
	fake_start(&f, describe_script);
	struct config_broker broker = f.broker;
	broker.management = UNCONST("http://[no address");
	const struct config_consumer consumer = {.broker = &broker, .queue = UNCONST("q")};
	ck_assert_int_eq(mq_conn_open(&broker, 0, "test", -1, &c, &place, &err), RC_OK);
	place.version = 4;
	mq_limit_read(c, &place, &consumer, (struct mq_limit_past){0}, -1, &first, &err);
	mq_conn_close(c, false);
	ck_assert(first.past.lacks_channels);
	mq_limit_read(NULL, &place, &consumer, first.past, -1, &second, &err);
	ck_assert(second.past.lacks_channels && second.risk[0] != '\0');
	ck_assert_str_eq(second.risk, first.risk);
	fake_stop(&f);
}
END_TEST

UNIT_SUITE("mq/limit", the_lowest_limit_holds,
	a_limit_of_channels_ends_the_questions_and_leaves_the_assumed_limit,
	a_limit_of_channels_does_not_end_the_questions_to_the_management_api)
