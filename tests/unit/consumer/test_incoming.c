/* SPDX-License-Identifier: MIT */
/* Tests how the events of the broker become deliveries in the window. */
#include "consumer/broker/broker.h"

#include "base/fd.h"
#include "base/log.h"
#include "unit.h"

enum { NOW_US = 5000000 };

static struct config_consumer config;
static struct stats_slot slot;
static struct window window;
static struct stream stream;
static struct slow_start slow_start;
static struct incoming in;

static void begin(bool is_stream)
{
	static const char *const sources[] = {"message_id"}; /* No test message has a message_id. */
	size_t bad;
	struct err err;
	log_init(L_ERROR, LOG_LOGFMT);
	memset(&slot, 0, sizeof slot);
	config = (struct config_consumer){.stream = is_stream,
		.max_message_bytes = 8,
		.defaults.batch_max = 40,
		.delivery_limit = 20};
	ck_assert_int_eq(key_rule_parse(sources, 1, ON_MISSING_KEY_PROCESS, &config.defaults.key,
				 &bad, &err),
		RC_OK);
	window_init(&window, NULL);
	stream = (struct stream){.queue = "q", .slot = &slot};
	slow_start = (struct slow_start){0};
	in = (struct incoming){&config, &slot, &window, &stream, &slow_start,
		&config.delivery_limit, .receive = {.config = &config}};
}

static void end(void)
{
	receive_done(&in.receive);
	window_done(&window);
	key_rule_done(&config.defaults.key);
}

/* Begins the delivery of a message with one header. */
static enum stream_problem deliver(
	const char *header, int64_t value, bool redelivered, uint64_t body_size)
{
	AUTO(buf) struct buf properties = {0};
	buf_add(&properties, "\x20\0", 2);
	buf_add_u32(&properties, (uint32_t)strlen(header) + 10);
	buf_add_byte(&properties, (uint8_t)strlen(header));
	buf_add_str(&properties, header);
	buf_add_byte(&properties, 'l');
	buf_add_u64(&properties, (uint64_t)value);
	const struct mq_event ev = {.kind = MQ_DELIVERY,
		.tag = window.next_tag,
		.properties = buf_bytes(&properties),
		.body_size = body_size,
		.redelivered = redelivered};
	return incoming_begin(&in, &ev, NOW_US);
}

static enum stream_problem deliver_at(int64_t offset, uint64_t body_size)
{
	return deliver("x-stream-offset", offset, false, body_size);
}

static const struct delivery *with_tag(uint64_t tag)
{
	const struct delivery *d = window_find(&window, &(struct delivery_ref){.tag = tag});
	ck_assert_ptr_nonnull(d);
	return d;
}

START_TEST(a_message_enters_the_window_with_the_last_piece_of_its_body)
{
	begin(false);
	ck_assert_int_eq(deliver("other", 1, false, 4), STREAM_OK);
	ck_assert_uint_eq(stats_get(&slot, STATS_delivered), 1);
	ck_assert_int_eq(incoming_piece(&in, bytes_str("ab"), NOW_US), STREAM_OK);
	ck_assert(window.n_held == 0 && !slow_start.has_delivery);
	ck_assert_int_eq(incoming_piece(&in, bytes_str("cd"), NOW_US + 1), STREAM_OK);
	ck_assert(window.n_ready == 1 && slow_start.has_delivery);
	ck_assert(with_tag(1)->flags == 0 && with_tag(1)->received_at_us == NOW_US + 1);
	end();
}
END_TEST

START_TEST(a_large_message_enters_at_once_and_only_once)
{
	begin(false);
	ck_assert_int_eq(deliver("other", 1, false, 9), STREAM_OK);
	ck_assert(with_tag(1)->is_large);
	in.receive.state = RECEIVE_DROPPING;
	ck_assert_int_eq(incoming_piece(&in, bytes_str("123456789"), NOW_US), STREAM_OK);
	ck_assert(window.n_held == 1 && in.receive.state == RECEIVE_NONE);
	end();
}
END_TEST

START_TEST(a_message_near_the_delivery_limit_is_marked)
{
	begin(false);
	ck_assert_int_eq(deliver("x-delivery-count", 10, true, 0), STREAM_OK);
	ck_assert(with_tag(1)->flags == ITEM_NEAR_LIMIT && slow_start.is_near);
	ck_assert_int_eq(deliver("x-delivery-count", 9, true, 0), STREAM_OK);
	ck_assert(with_tag(2)->flags == 0 && !slow_start.is_near);
	end();
}
END_TEST

START_TEST(in_a_queue_only_the_first_delivery_may_not_look_like_one_from_a_stream)
{
	begin(false);
	ck_assert_int_eq(deliver_at(5, 0), STREAM_SUSPECTED);
	ck_assert(window.n_held == 0 && stats_get(&slot, STATS_delivered) == 0);
	ck_assert_int_eq(deliver("x-stream-offset", 5, true, 0), STREAM_OK);
	ck_assert_int_eq(deliver_at(6, 0), STREAM_OK);
	ck_assert_uint_eq(window.n_ready, 2);
	end();
}
END_TEST

START_TEST(the_messages_of_a_stream_have_offsets_and_wait_for_each_other)
{
	begin(true);
	for (int64_t offset = 100; offset < 142; offset++)
		ck_assert_int_eq(deliver_at(offset, 0), STREAM_OK);
	ck_assert(window.n_held == 42 && window.n_ready == 1);
	ck_assert_uint_eq(with_tag(41)->flags, ITEM_OF_STREAM | ITEM_RESUMED);
	ck_assert_uint_eq(with_tag(42)->flags, ITEM_OF_STREAM);
	const struct mq_event undecodable = {
		.kind = MQ_DELIVERY, .tag = 43, .properties = bytes_str("\xff")};
	ck_assert_int_eq(incoming_begin(&in, &undecodable, NOW_US), STREAM_OK);
	ck_assert(with_tag(43)->must_park && with_tag(43)->offsets.from == 142 &&
		with_tag(43)->offsets.to == 143);
	ck_assert_int_eq(deliver("other", 143, false, 0), STREAM_BAD_OFFSET);
	end();
}
END_TEST

START_TEST(the_marked_message_of_a_stream_is_compared_and_never_runs)
{
	for (int is_large = 0; is_large <= 1; is_large++) {
		begin(true);
		stream.awaited_mark = 7;
		ck_assert_int_eq(deliver_at(0, is_large ? 9 : 2), STREAM_OK);
		ck_assert_int_eq(incoming_piece(&in, bytes_str("ab"), NOW_US),
			is_large ? STREAM_OK : STREAM_REPLACED);
		ck_assert_int_eq(in.receive.state, is_large ? RECEIVE_DROPPING : RECEIVE_NONE);
		ck_assert(window.n_held == 0 && window.n_decided == 1);
		end();
	}
}
END_TEST

UNIT_SUITE("consumer/incoming", a_message_enters_the_window_with_the_last_piece_of_its_body,
	a_large_message_enters_at_once_and_only_once, a_message_near_the_delivery_limit_is_marked,
	in_a_queue_only_the_first_delivery_may_not_look_like_one_from_a_stream,
	the_messages_of_a_stream_have_offsets_and_wait_for_each_other,
	the_marked_message_of_a_stream_is_compared_and_never_runs)
