/* SPDX-License-Identifier: MIT */
/* Tests offsets, the mark of the last committed message, and queues that turn out to be streams. */
#include "consumer/broker/stream.h"

#include "base/clock.h"
#include "base/fd.h"
#include "base/log.h"
#include "unit.h"

static struct stats_slot slot;
static struct stream s;

/* Returns the stream offset at which the connection begins to read. */
static uint64_t begin(uint64_t offset, uint64_t mark)
{
	uint64_t first = OFFSET_UNKNOWN;
	log_init(L_ERROR, LOG_LOGFMT);
	memset(&slot, 0, sizeof slot);
	s = (struct stream){.queue = "q", .slot = &slot};
	ck_assert(!stream_note_stored(&s, (struct position){offset, mark}));
	ck_assert(stream_begin(&s, &first));
	return first;
}

START_TEST(a_connection_begins_with_the_marked_message_once_the_position_is_current)
{
	uint64_t first;
	ck_assert_uint_eq(begin(100, 0), 100);
	ck_assert_uint_eq(begin(100, 7), 99);
	s.settled = 120;
	ck_assert(!stream_begin(&s, &first));
	ck_assert(!stream_note_stored(&s, (struct position){120, 8}));
	ck_assert(stream_begin(&s, &first));
	ck_assert_uint_eq(first, 119);
	ck_assert(stream_note_stored(&s, (struct position){119, 0}));
}
END_TEST

START_TEST(an_offset_may_leave_a_gap_but_may_not_go_back)
{
	static const struct {
		uint64_t stored, mark;
		bool has_delivered;
		uint64_t offset;
		enum stream_problem problem;
		uint64_t from, skipped, awaited_mark;
	} rows[] = {
		{100, 0, false, 100, STREAM_OK, 100, 0, 0},
		{100, 0, false, 101, STREAM_OK, 100, 0, 0},
		{100, 0, false, 102, STREAM_OK, 100, 2, 0},
		{100, 0, true, 110, STREAM_OK, 100, 0, 0},
		{100, 0, true, 111, STREAM_OK, 100, 11, 0},
		{0, 0, false, 500, STREAM_OK, 0, 0, 0}, /* A new consumer has lost no messages. */
		{100, 7, false, 99, STREAM_OK, 99, 0, 7},
		/* The stream has deleted the last committed message, but no later one. */
		{100, 7, false, 100, STREAM_OK, 100, 0, 0},
		{100, 7, false, 105, STREAM_OK, 100, 5, 0},
		{100, 7, false, 98, STREAM_BAD_OFFSET, 0, 0, 7},
		{100, 0, false, OFFSET_UNKNOWN, STREAM_BAD_OFFSET, 0, 0, 0},
	};
	for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
		struct offsets at = {0};
		(void)begin(rows[i].stored, rows[i].mark);
		s.has_delivered = rows[i].has_delivered;
		ck_assert_msg(stream_accept(&s, rows[i].offset, &at) == rows[i].problem &&
				at.from == rows[i].from &&
				at.to == (rows[i].problem == STREAM_OK ? rows[i].offset + 1 : 0) &&
				stats_get(&slot, STATS_skipped) == rows[i].skipped &&
				s.awaited_mark == rows[i].awaited_mark,
			"row %zu", i);
	}
}
END_TEST

START_TEST(the_first_message_must_have_the_stored_mark_unless_it_is_large)
{
	const struct message m = {
		.properties = bytes_of("\0\0", 2), .body = bytes_str("body"), .body_size = 4};
	AUTO(buf) struct buf encoded = {0};
	message_encode_head(&encoded, &m);
	buf_add_str(&encoded, "body");
	(void)begin(100, order_mark(&m));
	ck_assert_uint_ne(s.awaited_mark, 0);
	ck_assert_int_eq(stream_check_mark(&s, buf_bytes(&encoded), false), STREAM_OK);
	ck_assert_uint_eq(s.awaited_mark, 0);
	(void)begin(100, 7);
	ck_assert_int_eq(stream_check_mark(&s, buf_bytes(&encoded), false), STREAM_REPLACED);
	(void)begin(100, 7);
	ck_assert_int_eq(stream_check_mark(&s, buf_bytes(&encoded), true), STREAM_OK);
}
END_TEST

START_TEST(a_marked_message_that_does_not_come_is_reported_after_the_timeout)
{
	struct config_broker broker = {.connect_timeout_ms = 5000};
	const struct config_consumer config = {.broker = &broker};
	struct connection connection = {
		.config = &config, .state = CONNECTION_CONSUMING, .received_at_ms = 1000};
	(void)begin(100, 7);
	stream_expect_mark(&s, &connection, 6000);
	connection.consuming_since_ms = 1000;
	stream_expect_mark(&s, &connection, 5999);
	ck_assert(!s.is_silent);
	stream_expect_mark(&s, &connection, 6000);
	ck_assert_ptr_nonnull(strstr(slot.error, "it is empty"));
	(void)begin(100, 0);
	stream_expect_mark(&s, &connection, 6000);
	ck_assert(!s.is_silent);
}
END_TEST

START_TEST(a_silence_lasts_until_the_position_changes_or_a_later_message_comes)
{
	uint64_t first;
	struct offsets at;
	(void)begin(100, MARK_ANY);
	ck_assert_int_eq(stream_check_mark(&s, bytes_str(""), false), STREAM_OK);
	s.is_silent = true;
	for (int connections = 0; connections < 2; connections++) {
		ck_assert(!stream_note_stored(&s, (struct position){100, MARK_ANY}));
		ck_assert(stream_begin(&s, &first) && first == 99);
		ck_assert_int_eq(stream_check_mark(&s, bytes_str(""), false), STREAM_REPLACED);
		ck_assert_ptr_nonnull(stream_trouble(&s));
	}
	ck_assert(stream_note_stored(&s, (struct position){100, 0}));
	ck_assert_ptr_null(stream_trouble(&s));
	(void)begin(100, MARK_ANY);
	s.is_silent = true; /* The delivery was only slow, and has no hash either. */
	ck_assert_int_eq(stream_check_mark(&s, bytes_str(""), true), STREAM_OK);
	ck_assert_ptr_null(stream_trouble(&s));
	(void)begin(100, 7);
	s.is_silent = true;
	ck_assert_int_eq(stream_accept(&s, 100, &at), STREAM_OK);
	ck_assert_ptr_null(stream_trouble(&s));
}
END_TEST

START_TEST(two_connections_in_a_row_that_begin_like_a_stream_show_one)
{
	(void)begin(0, 0);
	ck_assert_int_eq(stream_check_first(&s, true), STREAM_SUSPECTED);
	ck_assert_int_eq(stream_check_first(&s, false), STREAM_OK);
	ck_assert_int_eq(stream_check_first(&s, true), STREAM_SUSPECTED);
	ck_assert_int_eq(stream_check_first(&s, true), STREAM_REFUSED);
	ck_assert_int_eq(stream_check_first(&s, true), STREAM_REFUSED);
}
END_TEST

START_TEST(only_a_suspicion_connects_again_at_once)
{
	static const struct {
		enum stream_problem problem;
		uint64_t wait_ms;
		const char *error;
	} rows[] = {
		{STREAM_SUSPECTED, 0, "set `stream: true`"},
		{STREAM_REFUSED, 30000, "set `stream: true`"},
		{STREAM_REPLACED, 30000, "stream_replaced"},
	};
	(void)begin(0, 0);
	for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
		struct connection connection = {0};
		const uint64_t before_ms = clock_ms();
		stream_leave(&s, rows[i].problem, &connection);
		ck_assert_uint_ge(connection.open_at_ms, before_ms + rows[i].wait_ms);
		ck_assert_uint_le(connection.open_at_ms, clock_ms() + rows[i].wait_ms);
		ck_assert_ptr_nonnull(strstr(connection.error, rows[i].error));
	}
}
END_TEST

UNIT_SUITE("consumer/stream",
	a_connection_begins_with_the_marked_message_once_the_position_is_current,
	an_offset_may_leave_a_gap_but_may_not_go_back,
	the_first_message_must_have_the_stored_mark_unless_it_is_large,
	a_marked_message_that_does_not_come_is_reported_after_the_timeout,
	a_silence_lasts_until_the_position_changes_or_a_later_message_comes,
	two_connections_in_a_row_that_begin_like_a_stream_show_one,
	only_a_suspicion_connects_again_at_once)
