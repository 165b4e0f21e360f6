/* SPDX-License-Identifier: MIT */
/* Messages on their way in, held and passed on. */
#include "consumer/broker/receive.h"

#include "base/fd.h"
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
	receive_undecodable(&r, &head);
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
	done();
}
END_TEST

/* ---- the limit of quorum queues -------------------------------------------------------------- */

/* A message with nothing but a header table. */
static bool is_near(struct buf *table, bool redelivered, uint32_t limit, const char *declared)
{
	AUTO(buf) struct buf raw = {0};
	struct props p = {0};
	char type[10];
	(void)snprintf(type, sizeof type, "%s", declared != NULL ? declared : "");
	const struct config_consumer c = {
		.delivery_limit = limit, .topology = {.declare = declared != NULL, .type = type}};
	p.value[PROP_HEADERS] = buf_bytes(table);
	props_encode(&raw, &p);
	const struct message m = {.properties = buf_bytes(&raw), .redelivered = redelivered};
	return receive_is_near_limit(&c, &m);
}

static bool is_near_after(int64_t count, bool redelivered, uint32_t limit, const char *declared)
{
	AUTO(buf) struct buf table = {0};
	field_add_string(&table, "other", bytes_str("x"));
	field_add_integer(&table, "x-delivery-count", count);
	return is_near(&table, redelivered, limit, declared);
}

START_TEST(half_of_a_quorum_queues_limit_is_near)
{
	ck_assert(!is_near_after(9, true, 20, NULL));
	ck_assert(is_near_after(10, true, 20, NULL));
	ck_assert(is_near_after(10, true, 20, "quorum"));
	/* A broker may accept any type for a queue that exists. */
	ck_assert(is_near_after(99, true, 20, "classic"));
	ck_assert(is_near_after(1, true, 3, NULL));
	ck_assert(is_near_after(1, true, 1, NULL));
	ck_assert(!is_near_after(0, true, 1, NULL));
}
END_TEST

START_TEST(a_count_that_no_quorum_queue_has_written_says_nothing)
{
	AUTO(buf) struct buf text = {0};
	AUTO(buf) struct buf acquired = {0};
	ck_assert(
		!is_near_after(99, false, 20, NULL)); /* the first delivery: it is a publisher's */
	ck_assert(!is_near(&(struct buf){0}, true, 20, NULL));
	field_add_string(&text, "x-delivery-count", bytes_str("99"));
	ck_assert(!is_near(&text, true, 20, NULL));
	/* What was only given back has no limit since RabbitMQ 4.3. */
	field_add_integer(&acquired, "x-acquired-count", 99);
	ck_assert(!is_near(&acquired, true, 20, NULL));
}
END_TEST

UNIT_SUITE("consumer/receive", a_message_in_pieces_is_one_with_its_key_behind_it,
	what_has_no_key_or_no_shape_is_to_be_parked, the_rest_of_an_aborted_message_is_nothing,
	a_large_message_is_parked_from_its_head_and_its_body_is_only_counted,
	half_of_a_quorum_queues_limit_is_near,
	a_count_that_no_quorum_queue_has_written_says_nothing)
