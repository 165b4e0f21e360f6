/* SPDX-License-Identifier: MIT */
/* Tests how large bodies are passed to a worker. */
#include "consumer/broker/broker.h"

#include "base/fd.h"
#include "unit.h"

static struct receive receive;
static struct worker_process worker; /* No worker process runs, so frames stay in the channel. */
static struct large large;

static void begin(uint64_t body_size)
{
	receive = (struct receive){.state = RECEIVE_HELD, .left = body_size};
	worker = (struct worker_process){.channel.fd = -1, .task = TASK_PARK};
	large_init(&large, &receive, &(struct config_broker){0});
	large_begin(&large, &worker);
}

static void expect_frame(struct channel *sent, uint8_t type, const char *payload)
{
	struct frame f;
	ck_assert_int_eq(channel_next(sent, &f), 1);
	ck_assert_int_eq(f.type, type);
	ck_assert_uint_eq(f.payload.size, strlen(payload));
	ck_assert_mem_eq(f.payload.data, payload, f.payload.size);
}

START_TEST(the_pieces_go_to_the_worker_and_the_end_follows_the_last_one)
{
	begin(5);
	large_pass(&large, bytes_str("abc"));
	ck_assert_int_eq(receive.state, RECEIVE_PASSING);
	large_pass(&large, bytes_str("de"));
	ck_assert_int_eq(receive.state, RECEIVE_NONE);
	large_abort(&large); /* The body is complete, so the worker still parks the message. */
	ck_assert_int_eq(worker.task, TASK_PARK);
	struct channel sent = {.fd = -1, .in = worker.channel.out};
	expect_frame(&sent, TO_PARK_PIECE, "abc");
	expect_frame(&sent, TO_PARK_PIECE, "de");
	expect_frame(&sent, TO_PARK_END, "");
	ck_assert_uint_eq(sent.in_used, sent.in.size);
	channel_done(&sent);
}
END_TEST

START_TEST(nothing_is_read_while_a_megabyte_waits_for_the_worker)
{
	static const char piece[1 << 19];
	begin(1 << 30);
	large_pass(&large, bytes_of(piece, sizeof piece));
	ck_assert(large_has_room(&large));
	large_pass(&large, bytes_of(piece, sizeof piece));
	ck_assert(!large_has_room(&large));
	channel_done(&worker.channel);
}
END_TEST

START_TEST(the_end_of_the_connection_frees_the_worker)
{
	begin(5);
	large_abort(&large);
	ck_assert_int_eq(worker.task, TASK_NONE);
	struct channel sent = {.fd = -1, .in = worker.channel.out};
	expect_frame(&sent, TO_PARK_ABORT, "");
	channel_done(&sent);
}
END_TEST

START_TEST(the_rest_is_dropped_only_if_its_own_worker_dies)
{
	begin(5);
	large_note_death(&large, &(struct worker_process){0});
	ck_assert_int_eq(receive.state, RECEIVE_PASSING);
	large_note_death(&large, &worker);
	ck_assert_int_eq(receive.state, RECEIVE_DROPPING);
	receive.state = RECEIVE_BODY; /* The body of the next message is arriving. */
	large_note_death(&large, &worker);
	ck_assert_int_eq(receive.state, RECEIVE_BODY);
}
END_TEST

START_TEST(a_message_is_held_for_a_third_of_the_consumer_timeout_and_ten_minutes_at_most)
{
	static const uint32_t rows[][2] = {{0, 600000}, {60000, 20000}, {3600000, 600000}};
	for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
		large_init(&large, &receive,
			&(struct config_broker){.consumer_timeout_ms = rows[i][0]});
		ck_assert_uint_eq(large.backoff.cap_ms, rows[i][1]);
	}
}
END_TEST

UNIT_SUITE("consumer/large_body", the_pieces_go_to_the_worker_and_the_end_follows_the_last_one,
	nothing_is_read_while_a_megabyte_waits_for_the_worker,
	the_end_of_the_connection_frees_the_worker, the_rest_is_dropped_only_if_its_own_worker_dies,
	a_message_is_held_for_a_third_of_the_consumer_timeout_and_ten_minutes_at_most)
