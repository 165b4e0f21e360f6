/* SPDX-License-Identifier: MIT */
/* Messages on their way in, held and passed on. */
#include "consumer/broker/receive.h"

#include "base/fd.h"
#include "config/fixture.h"
#include "message/maker.h"
#include "message/props.h"
#include "unit.h"

#include <stdio.h>

static struct config_consumer config;
static struct receive r;

static void setup(void)
{
	struct err err;
	size_t bad;
	const char *sources[] = {"body"};
	ck_assert_int_eq(
		key_rule_parse(sources, 1, ON_MISSING_KEY_PARK, &config.defaults.key, &bad, &err),
		RC_OK);
	config.max_message_bytes = 9;
	r = (struct receive){.config = &config};
}

static void done(void)
{
	receive_done(&r);
	key_rule_done(&config.defaults.key);
}

static struct message head_of(size_t body_size)
{
	return (struct message){.exchange = bytes_str("e"),
		.routing_key = bytes_str("rk"),
		.properties = bytes_of("\0", 2),
		.body = bytes_of(NULL, body_size),
		.body_size = body_size,
		.redelivered = true};
}

START_TEST(a_message_in_pieces_is_one_with_its_key_behind_it)
{
	setup();
	const struct message head = head_of(5);
	ck_assert(!receive_begin(&r, &head));
	ck_assert(!receive_piece(&r, bytes_str("12")));
	ck_assert_int_eq(r.state, RECEIVE_BODY);
	ck_assert(receive_piece(&r, bytes_str("345")));
	ck_assert(r.state == RECEIVE_NONE && !r.must_park);
	struct reader reader = reader_of(buf_bytes(&r.item));
	struct message m;
	ck_assert(message_decode(&reader, &m));
	ck_assert_uint_eq(m.body.size, 5);
	ck_assert_mem_eq(m.body.data, "12345", 5);
	ck_assert(m.redelivered);
	ck_assert_uint_eq(r.key_size, 33); /* its kind and a SHA-256 */
	ck_assert_uint_eq(reader_left(&reader), r.key_size);
	ck_assert_int_eq(*reader.p, KEY_BODY);
	done();
}
END_TEST

START_TEST(what_has_no_key_or_no_shape_is_to_be_parked)
{
	setup();
	const struct message head = head_of(0);
	ck_assert(receive_begin(&r, &head));
	ck_assert(r.must_park);
	ck_assert_int_eq(r.park_reason, PARK_NO_KEY);
	ck_assert_str_ne(r.why.text, "");
	struct message spoilt = head;
	spoilt.properties = bytes_str("\xff");
	ck_assert(receive_begin(&r, &spoilt));
	ck_assert(r.must_park && r.state == RECEIVE_NONE);
	ck_assert_int_eq(r.park_reason, PARK_UNDECODABLE);
	ck_assert_uint_eq(r.key_size, 0);
	done();
}
END_TEST

START_TEST(the_rest_of_an_aborted_message_is_nothing)
{
	setup();
	const struct message head = head_of(5);
	ck_assert(!receive_begin(&r, &head));
	r.state = RECEIVE_NONE;
	ck_assert(!receive_piece(&r, bytes_str("12345")));
	ck_assert(!receive_begin(&r, &head));
	ck_assert(receive_piece(&r, bytes_str("12345")));
	done();
}
END_TEST

START_TEST(a_large_message_is_parked_from_its_head_and_its_body_is_only_counted)
{
	setup();
	const struct message head = head_of(10);
	ck_assert(receive_begin(&r, &head));
	ck_assert_int_eq(r.state, RECEIVE_HELD);
	ck_assert(r.must_park);
	ck_assert_int_eq(r.park_reason, PARK_TOO_LARGE);
	ck_assert_str_eq(r.why.text, "body of 10 bytes is over max_message_bytes = 9");
	struct reader reader = reader_of(buf_bytes(&r.item));
	struct message m;
	ck_assert(message_decode(&reader, &m));
	ck_assert_uint_eq(m.body_size, 10);
	ck_assert_uint_eq(m.body.size + reader_left(&reader), 0);
	size_t size = r.item.size;
	r.state = RECEIVE_PASSING;
	ck_assert(!receive_piece(&r, bytes_str("1234")));
	r.state = RECEIVE_DROPPING;
	ck_assert(receive_piece(&r, bytes_str("567890")));
	ck_assert_int_eq(r.state, RECEIVE_NONE);
	ck_assert_uint_eq(r.item.size, size);
	ck_assert_int_eq(r.park_reason, PARK_TOO_LARGE);
	done();
}
END_TEST

/* ---- the limit of quorum queues -------------------------------------------------------------- */

/* A message with nothing but a header table. */
static bool is_near(struct buf *table, bool redelivered, uint32_t limit)
{
	AUTO(buf) struct buf raw = {0};
	struct props p = {0};
	p.value[PROP_HEADERS] = buf_bytes(table);
	props_encode(&raw, &p);
	const struct message m = {.properties = buf_bytes(&raw), .redelivered = redelivered};
	return receive_is_near_limit(limit, &m);
}

static bool is_near_after(int64_t count, bool redelivered, uint32_t limit)
{
	AUTO(buf) struct buf table = {0};
	field_add_string(&table, "other", bytes_str("x"));
	field_add_integer(&table, "x-delivery-count", count);
	return is_near(&table, redelivered, limit);
}

START_TEST(half_of_a_quorum_queues_limit_is_near)
{
	ck_assert(!is_near_after(9, true, 20));
	ck_assert(is_near_after(10, true, 20));
	ck_assert(is_near_after(1, true, 3));
	ck_assert(is_near_after(1, true, 1));
	ck_assert(!is_near_after(0, true, 1));
}
END_TEST

START_TEST(a_count_that_no_quorum_queue_has_written_says_nothing)
{
	AUTO(buf) struct buf text = {0};
	AUTO(buf) struct buf acquired = {0};
	ck_assert(!is_near_after(99, false, 20)); /* the first delivery: it is a publisher's */
	ck_assert(!is_near(&(struct buf){0}, true, 20));
	field_add_string(&text, "x-delivery-count", bytes_str("99"));
	ck_assert(!is_near(&text, true, 20));
	/* What was only given back has no limit since RabbitMQ 4.3. */
	field_add_integer(&acquired, "x-acquired-count", 99);
	ck_assert(!is_near(&acquired, true, 20));
}
END_TEST

START_TEST(only_a_natural_number_is_an_offset_and_a_stream_redelivers_nothing)
{
	static const struct {
		const char *wire;
		bool redelivered;
		uint64_t offset;
		bool is_like_stream, is_near;
	} cases[] = {
		{"l\0\0\0\0\0\0\0\0", false, 0, .is_like_stream = true},
		{"l\0\0\0\0\0\0\0\7", true, 7},
		{"l\x80\0\0\0\0\0\0\0", false, OFFSET_UNKNOWN},
		{"L\x80\0\0\0\0\0\0\0", true, OFFSET_UNKNOWN, .is_near = true},
		{"S\0\0\0\4text", false, OFFSET_UNKNOWN},
		{"T\0\0\0\0\0\0\0\77", true, OFFSET_UNKNOWN},
		{"? damaged", true, OFFSET_UNKNOWN},
	};
	struct maker m = {0};
	const struct message bare = head_of(0);
	ck_assert(!receive_is_counted(&bare) && receive_offset(&bare) == OFFSET_UNKNOWN);
	for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
		maker_begin(&m);
		maker_header_raw(&m, "x-stream-offset", cases[i].wire, 9);
		maker_header_raw(&m, "x-delivery-count", cases[i].wire, 9);
		(void)maker_end(&m);
		m.message.redelivered = cases[i].redelivered;
		ck_assert_uint_eq(receive_offset(&m.message), cases[i].offset);
		ck_assert_int_eq(receive_is_like_stream(&m.message), cases[i].is_like_stream);
		ck_assert_int_eq(receive_is_near_limit(20, &m.message), cases[i].is_near);
		ck_assert_int_eq(
			receive_is_counted(&m.message), strchr("lL", cases[i].wire[0]) != NULL);
		m.message.properties.size--;
		ck_assert(!receive_is_counted(&m.message));
	}
	maker_done(&m);
}
END_TEST

/* ---- keys ------------------------------------------------------------------------------------ */

/* Returns the key and the entity of the message that was received, or why it is parked. */
static const char *received(struct buf *out)
{
	struct reader reader = reader_of(buf_bytes(&r.item));
	struct message m;
	ck_assert(message_decode(&reader, &m) && reader_left(&reader) == r.key_size);
	if (r.must_park)
		buf_add_str(out, park_reason_name(r.park_reason));
	if (r.key_size != 0)
		key_text(bytes_of(reader.p, r.key_size), out);
	if (r.entity.size != 0) {
		buf_add_str(out, " of ");
		key_text(buf_bytes(&r.entity), out);
	}
	return buf_str(out);
}

#define ROUTES "route: 'property:type', routes: {a: {}, i: ignore}"
#define OWN_KEYS "route: 'property:type', routes: {a: {}, i: ignore, b: {key: 'json:/id'}}"

/* The messages share one struct, so none may inherit anything from the one before it. */
START_TEST(a_message_gets_the_key_of_its_route_or_a_reason_to_be_parked)
{
	static const struct {
		const char *options, *type, *id, *body, *result;
	} cases[] = {
		{"order: {entity: 'property:type'}", "a", "m", "x", "m of a"},
		{"", "a", NULL, "x", "no_key"},
		{"", "a", "m", "\xe9 is not decoded", "m"},
		{"on_missing_key: process", "a", NULL, "x", ""},
		{"key: 'json:/id'", "a", "m", "x", "unusable_key"},
		{"key: 'json:/id'", "a", "m", "{\"id\": \"\xe9\"}", "\xc3\xa9"},
		{"key: [routing_key, message_id]", "a", "m", "x", "first, m"},
		{ROUTES, "a", NULL, "x", "no_key"},
		{ROUTES, "i", NULL, "x", ""},
		{ROUTES, "unknown", NULL, "x", ""},
		{ROUTES, "unknown", "m", "x", "m"},
		{OWN_KEYS, "a", "m", "x", "m"},
		{OWN_KEYS, "b", "m", "{\"id\": 7}", "b, 7"},
		{OWN_KEYS, "i", "m", "x", ""},
		{OWN_KEYS, "unknown", "m", "x", ""},
	};
	struct maker m = {0};
	for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
		AUTO(buf) struct buf text = {0}, result = {0};
		buf_addf(&text, "consumers: {c: {queue: q, handler: sql, %s}}", cases[i].options);
		struct config *all = config_of(buf_str(&text));
		r.config = all->consumers[0];
		maker_begin(&m);
		maker_text(&m, PROP_CONTENT_TYPE, "application/json; charset=iso-8859-1");
		maker_text(&m, PROP_TYPE, cases[i].type);
		maker_text(&m, PROP_MESSAGE_ID, cases[i].id);
		maker_header(
			&m, "inboxd-queue", "rk"); /* It is a dead letter that was moved back. */
		maker_header(&m, "inboxd-exchange", "e");
		maker_header(&m, "inboxd-routing-key", "first");
		maker_body(&m, cases[i].body);
		(void)maker_end(&m);
		ck_assert(!receive_begin(&r, &m.message) && receive_piece(&r, m.message.body));
		ck_assert_str_eq(received(&result), cases[i].result);
		config_free(all);
	}
	/* Only the six bodies of consumers with a json: key were converted. */
	ck_assert_uint_eq(r.unpacked_bytes, strlen("{\"id\": \"é\"}{\"id\": 7}xxxx"));
	maker_done(&m);
	receive_done(&r);
}
END_TEST

START_TEST(a_body_of_exactly_max_message_bytes_is_joined)
{
	setup();
	const struct message head = head_of(9);
	ck_assert(!receive_begin(&r, &head) && receive_piece(&r, bytes_str("123456789")) &&
		!r.must_park);
	done();
}
END_TEST

START_TEST(a_message_that_cannot_be_decoded_is_parked_whole)
{
	setup();
	const struct message head = head_of(5);
	struct message m;
	ck_assert(!receive_begin(&r, &head));
	buf_clear(&r.item);
	ck_assert(receive_piece(&r, bytes_str("123456")));
	ck_assert(r.must_park && r.park_reason == PARK_UNDECODABLE);
	ck_assert_str_eq(r.why.text, "it was damaged in memory");

	struct message spoilt = head;
	spoilt.properties = bytes_of("\x20\0\0\0\0\3\1h?", 9);
	ck_assert(!receive_begin(&r, &spoilt) && receive_piece(&r, bytes_str("12345")));
	ck_assert(r.must_park && r.park_reason == PARK_UNDECODABLE);
	struct reader reader = reader_of(buf_bytes(&r.item));
	ck_assert(message_decode(&reader, &m) && m.redelivered && bytes_match(m.body, "12345"));
	ck_assert(bytes_match(m.exchange, "e") && bytes_match(m.routing_key, "rk"));
	ck_assert(bytes_equal(m.properties, spoilt.properties));
	done();
}
END_TEST

UNIT_SUITE("consumer/receive", a_message_in_pieces_is_one_with_its_key_behind_it,
	what_has_no_key_or_no_shape_is_to_be_parked, the_rest_of_an_aborted_message_is_nothing,
	a_large_message_is_parked_from_its_head_and_its_body_is_only_counted,
	half_of_a_quorum_queues_limit_is_near,
	a_count_that_no_quorum_queue_has_written_says_nothing,
	only_a_natural_number_is_an_offset_and_a_stream_redelivers_nothing,
	a_message_gets_the_key_of_its_route_or_a_reason_to_be_parked,
	a_body_of_exactly_max_message_bytes_is_joined,
	a_message_that_cannot_be_decoded_is_parked_whole)
