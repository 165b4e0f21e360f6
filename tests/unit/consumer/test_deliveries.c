/* SPDX-License-Identifier: MIT */
/* Tests what the consumer reads from the broker, and what it tells the broker. */
#include "rig.h"

#include "mq/fake_broker.h"
#include "mq/internal.h"

#include <sys/epoll.h>

static struct consumer c;

static void receive(void)
{
	deliveries_receive(&c, rig_now_ms());
}

static const char *request(void)
{
	deliveries_request(&c, rig_now_ms());
	return rig_sent();
}

static void send_method(uint16_t channel, uint32_t method, const char *arguments, size_t size)
{
	struct buf frames = {0};
	add_method(&frames, channel, method, bytes_of(arguments, size));
	rig_send(&frames);
}

static void consume(void)
{
	ck_assert_ptr_nonnull(strstr(request(), "consume"));
	send_method(1, METHOD(60, 21), "\1t", 2); /* basic.consume-ok */
	ck_assert_str_eq(request(), "");
}

/* ---- reading --------------------------------------------------------------------------------- */

START_TEST(a_delivery_with_an_unexpected_tag_ends_the_connection)
{
	static const uint64_t tags[] = {1, 3};
	for (EACH(tag, tags)) {
		rig_begin(&c, "");
		rig_deliver("a");
		rig_send_head(*tag, &(struct props){0}, 0);
		ck_assert_str_eq(rig_sent(), "close");
		ck_assert_uint_eq(c.window.n_held, 1);
		ck_assert_int_eq(rig_logged("is not the next one"), 1);
		rig_end();
	}
}
END_TEST

START_TEST(a_stream_is_left_if_a_message_has_no_offset_or_is_not_the_last_committed_one)
{
	rig_begin(&c, "stream: true, workers: 1");
	rig_send_head(1, &(struct props){0}, 0);
	ck_assert_str_eq(rig_sent(), "close");
	rig_end();

	struct buf headers = {0};
	field_add_integer(&headers, "x-stream-offset", 0);
	rig_begin(&c, "stream: true, workers: 1");
	c.stream.awaited_mark = 77;
	rig_send_head(1, &(struct props){.value[PROP_HEADERS] = buf_bytes(&headers)}, 1);
	rig_send_body(1);
	ck_assert_str_eq(rig_settle(), "close");
	ck_assert_int_eq(rig_logged("event=stream_replaced"), 1);
	buf_done(&headers);
	rig_end();
}
END_TEST

START_TEST(nothing_is_read_while_messages_or_the_journal_fill_prefetch_bytes)
{
	rig_begin(&c, "prefetch_bytes: 4096");
	rig_send_head(1, &(struct props){0}, RIG_MAX_BYTES);
	rig_send_body(RIG_MAX_BYTES);
	rig_deliver("ab");
	ck_assert(c.window.n_held == 1 && c.connection.watch.asked == 0);
	ck_assert_uint_eq(deliveries_next_ms(&c, rig_now_ms()), UINT64_MAX);
	rig_run(OUTCOME_PARKED);
	c.journal_state.pending_bytes = 4097;
	receive();
	ck_assert_uint_eq(c.window.n_held, 0);
	c.journal_state.pending_bytes = 4096;
	receive();
	ck_assert(c.window.n_held == 2 && c.connection.watch.asked == EPOLLIN);
	rig_end();
}
END_TEST

START_TEST(a_large_body_passes_to_its_worker_and_the_journal_as_fast_as_the_worker_reads)
{
	enum { BACKLOG = 1 << 20 };
	rig_begin(&c, "journal: 1h");
	rig_deliver_large();
	rig_send_body(RIG_MAX_BYTES);
	ck_assert(task_facts_of(&c, NULL).is_large_held);
	struct worker_process *p = rig_give(0, TASK_PARK, 1);
	(void)buf_reserve(&p->channel.out, BACKLOG);
	p->channel.out.size += BACKLOG;
	receive();
	ck_assert_uint_eq(c.incoming.receive.left, c.incoming.receive.size);
	p->channel.out.size -= BACKLOG;
	receive();
	ck_assert_int_eq(rig_commands(p, TO_PARK_PIECE), 1);
	rig_send_body(RIG_MAX_BYTES);
	ck_assert_int_eq(rig_commands(p, TO_PARK_END), 1);
	rig_tell(p, rig_outcome(FROM_OUTCOMES, 1, OUTCOME_PARKED));
	ck_assert_str_eq(rig_journal(), "4096 bytes at 0, 4096 bytes at 4096, message");
	ck_assert_str_eq(rig_settle(), "ack 1");
	rig_end();
}
END_TEST

START_TEST(workers_are_served_after_2000_events)
{
	struct buf frames = {0};
	rig_begin(&c, "");
	rig_send_head(1, &(struct props){0}, 2001);
	for (int i = 0; i < 2001; i++)
		add_body(&frames, bytes_str("x"));
	rig_send(&frames);
	ck_assert_uint_eq(c.incoming.receive.left, 1);
	ck_assert_uint_eq(deliveries_next_ms(&c, rig_now_ms()), rig_now_ms());
	receive();
	ck_assert_uint_eq(c.window.n_held, 1);
	ck_assert_uint_eq(deliveries_next_ms(&c, rig_now_ms()), UINT64_MAX);
	rig_end();
}
END_TEST

START_TEST(workers_are_served_after_a_body_that_may_have_been_much_work_to_decompress)
{
	struct buf frames = {0};
	rig_begin(&c, "key: 'json:/id', max_message_bytes: 16MiB");
	rig_send_head(1, &(struct props){.value[PROP_CONTENT_ENCODING] = bytes_str("gzip")}, 4);
	add_body(&frames, bytes_str("\x1f\x8b\x08\xff"));
	rig_send(&frames);
	ck_assert_uint_eq(deliveries_next_ms(&c, rig_now_ms()), rig_now_ms());
	rig_deliver("a");
	ck_assert_uint_eq(c.window.n_held, 2);
	rig_end();
}
END_TEST

START_TEST(reading_waits_two_milliseconds_while_no_worker_needs_a_message)
{
	rig_begin(&c, "workers: 1, prefetch: 100");
	consume();
	rig_deliver("a");
	ck_assert_uint_eq(deliveries_next_ms(&c, rig_now_ms()), UINT64_MAX);
	const struct worker_process *p = rig_give(0, TASK_BATCH, 1);
	rig_deliver("bc");
	ck_assert(c.window.n_ready == 1 && c.connection.watch.asked == 0);
	ck_assert_uint_eq(deliveries_next_ms(&c, rig_now_ms()), rig_now_ms() + 2);

	/* A message that has begun is read to its end. */
	rig_pass_ms(2);
	rig_send_head(4, &(struct props){0}, 1);
	rig_send_body(1);
	ck_assert_uint_eq(c.window.n_ready, 3);

	/* In a burst, a free worker waits for a full batch. */
	rig_tell(p, rig_outcome(FROM_OUTCOMES, 1, OUTCOME_DONE));
	c.tasks.dispatch.burst_until_us = UINT64_MAX;
	c.tasks.dispatch.burst_wait_ms = 4;
	ck_assert_uint_eq(deliveries_next_ms(&c, rig_now_ms()), rig_now_ms() + 2);

	/* The answer to basic.cancel is read at once. */
	connection_consume(&c.connection, 0, false, rig_now_ms());
	ck_assert_uint_eq(deliveries_next_ms(&c, rig_now_ms()), UINT64_MAX);
	rig_end();
}
END_TEST

/* ---- settling, and the end of a connection --------------------------------------------------- */

START_TEST(an_ack_never_covers_an_older_delivery_that_still_runs)
{
	rig_begin(&c, "");
	rig_deliver("abcde");
	const struct worker_process *slow = rig_give(1, TASK_BATCH, 1);
	rig_run(OUTCOME_DONE);
	rig_run(OUTCOME_DONE);
	ck_assert_uint_eq(deliveries_settle(&c, rig_now_ms(), 100), rig_now_ms() + 100);
	ck_assert_str_eq(rig_sent(), "");
	rig_pass_ms(100);
	ck_assert_uint_eq(deliveries_settle(&c, rig_now_ms(), 100), UINT64_MAX);
	ck_assert_str_eq(rig_sent(), "ack 2, ack 3");
	rig_run(OUTCOME_DONE);
	rig_tell(slow, rig_outcome(FROM_OUTCOMES, 1, OUTCOME_DONE));
	ck_assert_str_eq(rig_settle(), "ack up to 4");
	ck_assert_uint_eq(stats_get(c.slot, STATS_acked), 4);
	rig_end();
}
END_TEST

START_TEST(giving_back_acknowledges_what_is_done_and_closes_once)
{
	rig_begin(&c, "");
	rig_deliver("abc");
	(void)rig_give(1, TASK_BATCH, 1);
	rig_run(OUTCOME_DONE);
	deliveries_give_back(&c, rig_now_ms());
	deliveries_give_back(&c, rig_now_ms());
	ck_assert_str_eq(rig_sent(), "ack 2, close");
	ck_assert_int_eq(rig_logged("given_back deliveries=2"), 1);
	deliveries_forget_if_lost(&c);
	ck_assert_int_eq(rig_logged("returned_near_limit"), 0);
	rig_end();
}
END_TEST

START_TEST(a_lost_connection_voids_its_deliveries_and_an_incomplete_body)
{
	rig_begin(&c, "");
	rig_deliver("ab");
	rig_run(OUTCOME_DONE);
	window_mark_near_limit(&c.window, rig_delivery(2));
	(void)rig_give(0, TASK_BATCH, 1);
	rig_deliver_large();
	const struct worker_process *p = rig_give(1, TASK_PARK, 1);
	c.resize.holds_acks = true;
	deliveries_forget_if_lost(&c);
	ck_assert_uint_eq(c.window.n_held, 2);

	connection_fail(&c.connection, "reset by peer");
	deliveries_forget_if_lost(&c);
	ck_assert(c.window.by_tag == NULL && c.window.generation == 1 && c.window.next_tag == 1);
	ck_assert_int_eq(rig_commands(p, TO_PARK_ABORT), 1);
	ck_assert_int_eq(c.incoming.receive.state, RECEIVE_NONE);
	ck_assert(!c.resize.holds_acks && !c.limits.slow_start.has_delivery);
	ck_assert_int_eq(rig_logged("returned_near_limit queue=q deliveries=1"), 1);
	ck_assert_str_eq(request(), "close");
	rig_end();
}
END_TEST

START_TEST(a_cap_outlasts_its_connection_unless_the_broker_allows_only_one_consumer)
{
	for (int is_single = 0; is_single < 2; is_single++) {
		rig_begin(&c, "");
		c.connection.has_one_consumer = is_single;
		c.limits.pace.cap = c.connection.cap = 7;
		ck_assert_int_eq(limit_facts_of(&c).is_uncounted, is_single);
		connection_fail(&c.connection, "reset by peer");
		deliveries_forget_if_lost(&c);
		ck_assert_uint_eq(c.limits.pace.cap, is_single ? 0 : 7);
		rig_end();
	}
}
END_TEST

/* ---- asking for deliveries ------------------------------------------------------------------- */

START_TEST(a_connection_asks_for_few_deliveries_until_one_is_settled)
{
	rig_begin(&c, "prefetch: 100");
	ck_assert_str_eq(request(), "prefetch 10, consume");
	send_method(1, METHOD(60, 21), "\1t", 2);
	rig_deliver("ab");
	ck_assert_str_eq(request(), "");
	rig_run(OUTCOME_DONE);
	rig_pass_ms(1000);
	ck_assert_str_eq(request(), "prefetch 100, consume, cancel");
	ck_assert(c.limits.pace.since_ms == 0 && c.connection.cap == 0);
	ck_assert_int_eq(rig_logged("event=consuming"), 1);
	rig_end();
}
END_TEST

START_TEST(a_consumer_is_cancelled_only_when_no_held_delivery_can_be_overtaken)
{
	static const struct {
		unsigned version;
		const char *first, *last;
	} brokers[] = {{4, "prefetch 10, consume", "cancel"},
		{3, "prefetch 100, consume", "ack 1, close"}};
	for (EACH(k, brokers)) {
		rig_begin(&c, "prefetch: 100");
		c.connection.place.version = k->version;
		ck_assert_str_eq(request(), k->first);
		send_method(2, METHOD(50, 11), "\0\0\0\0\0\0\0\0\2",
			9); /* The queue has two consumers. */
		rig_deliver("a");
		c.limits.breaker.is_open = true;
		ck_assert_str_eq(request(), "");
		rig_run(OUTCOME_PARKED);
		ck_assert_str_eq(request(), k->last);
		ck_assert_int_eq(rig_logged("given_back"), 0);
		rig_end();
	}
}
END_TEST

START_TEST(a_new_consumer_waits_until_at_most_half_a_prefetch_and_ten_are_held)
{
	rig_begin(&c, "prefetch: 4");
	rig_deliver("abcdefghijklm");
	ck_assert_str_eq(request(), "");
	rig_run(OUTCOME_DONE);
	ck_assert_str_eq(request(), "prefetch 4, consume");
	rig_end();
}
END_TEST

START_TEST(a_stream_begins_at_the_stored_offset_once_that_is_fresh)
{
	rig_begin(&c, "stream: true, workers: 1, prefetch: 100");
	ck_assert(limit_facts_of(&c).is_uncounted);
	c.stream.settled = 5;
	ck_assert_str_eq(request(), "");
	c.stream.stored.offset = 5;
	ck_assert_str_eq(request(), "prefetch 100, consume");
	ck_assert_uint_eq(c.connection.offset, 5);
	c.stream.next = 6;
	ck_assert_str_eq(request(), "");
	ck_assert_uint_eq(c.stream.next, 6);
	rig_end();
}
END_TEST

START_TEST(a_drain_asks_for_nothing)
{
	rig_begin(&c, "");
	c.is_draining = true;
	ck_assert_str_eq(request(), "");
	rig_end();
}
END_TEST

START_TEST(a_pause_keeps_the_deliveries_unless_no_worker_is_ready_for_two_heartbeats)
{
	rig_begin(&c, "workers: 1, prefetch: 100");
	consume();
	rig_deliver("a");
	c.limits.breaker.is_full = true;
	ck_assert_str_eq(request(), "");
	c.limits.breaker.is_full = false;
	ck_assert_str_eq(request(), "");
	ck_assert_int_eq(rig_logged("event=consuming"), 2);
	rig_tell(c.workers.all, (struct notice){FROM_LEAVING});
	ck_assert_str_eq(request(), "");
	rig_pass_ms(119999);
	ck_assert_str_eq(request(), "");
	rig_pass_ms(1);
	ck_assert_str_eq(request(), "close");
	rig_end();
}
END_TEST

static void report_consumers(char n)
{
	const char declare_ok[9] = {[8] = n};
	send_method(2, METHOD(50, 11), declare_ok, sizeof declare_ok);
}

START_TEST(the_only_consumer_stays_if_nothing_else_keeps_its_queue_from_expiring)
{
	rig_begin(&c, "workers: 1, prefetch: 100");
	c.connection.place.version = 4;
	c.connection.limit.may_expire = true;
	consume();
	rig_deliver("a");
	report_consumers(1);
	rig_tell(c.workers.all, (struct notice){FROM_LEAVING});
	ck_assert_str_eq(request(), "");
	rig_pass_ms(120000);
	ck_assert_str_eq(request(), "");
	report_consumers(2);
	ck_assert_str_eq(request(), "");
	c.connection.limit.deliveries = MQ_LIMIT_NONE; /* So it can come back. */
	ck_assert_str_eq(request(), "close");
	rig_end();
}
END_TEST

START_TEST(the_log_warns_once_if_a_queue_without_a_consumer_cannot_be_renewed)
{
	static const struct {
		unsigned version;
		bool may_expire, has_no_depth;
		char n_consumers;
		int n_warnings;
	} rows[] = {{4, true, false, 0, 1}, {4, true, false, 1, 0}, {4, false, false, 0, 0},
		{3, true, false, 0, 0}, {3, false, true, 0, 1}};
	for (EACH(row, rows)) {
		rig_begin(&c, "");
		const int before = rig_logged("queue_may_expire");
		c.connection.place.version = row->version;
		c.connection.limit.may_expire = row->may_expire;
		c.connection.has_no_depth = row->has_no_depth;
		report_consumers(row->n_consumers);
		const uint64_t at_ms = c.connection.idle_since_ms + 5000;
		connection_check(&c.connection, true, at_ms - 1);
		ck_assert_int_eq(rig_logged("queue_may_expire"), before);
		connection_check(&c.connection, true, at_ms);
		connection_check(&c.connection, true, at_ms + 1);
		ck_assert_int_eq(rig_logged("queue_may_expire"), before + row->n_warnings);
		rig_end();
	}
}
END_TEST

START_TEST(a_wait_near_the_timeout_of_the_broker_gives_the_deliveries_back_once_none_runs)
{
	rig_begin(&c, "prefetch: 100");
	consume();
	rig_deliver("a");
	c.limits.backpressure.timeout_ms = 60000;
	(void)backpressure_refused(&c.limits.backpressure, 30000, false, rig_now_ms());
	ck_assert_str_eq(request(), "");
	const struct worker_process *p = rig_give(0, TASK_BATCH, 1);
	(void)backpressure_refused(&c.limits.backpressure, 30001, false, rig_now_ms());
	ck_assert_str_eq(request(), "");
	rig_tell(p, rig_outcome(FROM_OUTCOMES, 1, OUTCOME_REFUSED));
	ck_assert_str_eq(request(), "close");
	rig_end();
}
END_TEST

START_TEST(the_facts_say_how_the_free_worker_runs_messages)
{
	rig_begin(&c, "");
	struct worker_process *p = c.workers.all;
	p->wish.batching = BATCHING_SERIES;
	ck_assert_int_eq(task_facts_of(&c, p).wish.batching, BATCHING_SERIES);
	ck_assert_int_eq(task_facts_of(&c, NULL).wish.batching, c.workers.all->wish.batching);
	ck_assert(!task_facts_of(&c, p).has_calls);
	rig_deliver("a");
	ck_assert(task_facts_of(&c, rig_give(0, TASK_CALLS, 1)).has_calls);
	rig_end();
}
END_TEST

/* ---- a prefetch that follows the work -------------------------------------------------------- */

enum circumstance {
	HOLDS_ONE = 1 << 0,
	NEAR_LIMIT = 1 << 1, /* The last delivery was near the delivery limit. */
	RETURNED = 1 << 2,   /* The queue had delivered the last message before. */
	AT_RISK = 1 << 3,
	STARTED = 1 << 4, /* The slow start is over. */
	HAS_PARKED = 1 << 5,
	RETRY_DUE = 1 << 6,
	HELD_BACK = 1 << 7,
	TRIAL = 1 << 8,
	NO_MEMORY = 1 << 9,
	DRAINING = 1 << 10,
};

static void arrange(unsigned is)
{
	rig_deliver(is & HOLDS_ONE ? "a" : "");
	c.limits.slow_start.is_near = is & NEAR_LIMIT;
	c.limits.slow_start.is_returned = is & RETURNED;
	c.limits.slow_start.is_at_risk = is & AT_RISK;
	c.limits.slow_start.is_over = is & STARTED;
	c.limits.breaker.parked = is & HAS_PARKED ? 1 : 0;
	c.tasks.retry_at_ms = rig_now_ms() + (is & RETRY_DUE ? 0 : 1);
	c.limits.backpressure.room = is & (HELD_BACK | TRIAL) ? 1 : 0;
	c.limits.backpressure.until_ms = is & HELD_BACK ? rig_now_ms() + 1000 : 0;
	c.limits.backpressure.has_given_back = c.connection.is_tentative = is & TRIAL;
	c.journal_state.pending_bytes = is & NO_MEMORY ? UINT64_MAX : 0;
	c.is_draining = is & DRAINING;
}

START_TEST(a_single_worker_first_awaits_the_depth_of_the_queue_unless_it_is_limited_or_has_a_retry)
{
	static const unsigned waits[] = {0, HAS_PARKED, RETRY_DUE, NEAR_LIMIT, HOLDS_ONE};
	static const unsigned consumes[] = {
		HAS_PARKED | RETRY_DUE, NEAR_LIMIT | HOLDS_ONE, AT_RISK, HELD_BACK, TRIAL};
	for (EACH(is, waits)) {
		rig_begin(&c, "workers: 1");
		arrange(*is);
		ck_assert_msg(strcmp(request(), "") == 0, "circumstances %#x", *is);
		rig_end();
	}
	for (EACH(is, consumes)) {
		rig_begin(&c, "workers: 1");
		arrange(*is);
		ck_assert_msg(strstr(request(), "consume") != NULL, "circumstances %#x", *is);
		rig_end();
	}
}
END_TEST

START_TEST(no_cap_is_chosen_while_no_delivery_is_wanted)
{
	rig_begin(&c, "workers: 1");
	(void)rig_give(0, TASK_RETRY, 0);
	ck_assert_str_eq(request(), "");
	ck_assert(c.connection.cap == 0 && c.tasks.dispatch.prefetch == c.config->prefetch);
	rig_end();
}
END_TEST

START_TEST(a_single_worker_keeps_its_whole_prefetch_if_the_queue_may_have_a_single_active_consumer)
{
	rig_begin(&c, "workers: 1");
	c.connection.limit.may_be_single = true;
	ck_assert_ptr_nonnull(strstr(request(), "consume"));
	ck_assert(c.resize.is_fixed && c.connection.cap == c.config->prefetch);
	rig_end();
}
END_TEST

START_TEST(acks_wait_for_the_replacement_of_a_consumer_only_if_that_holds_up_nothing)
{
	static const unsigned obstacles[] = {NO_MEMORY, NEAR_LIMIT, DRAINING};
	rig_begin(&c, "");
	consume();
	rig_deliver("a");
	connection_set_cap(&c.connection, 20, rig_now_ms());
	for (EACH(is, obstacles)) {
		arrange(0);
		(void)request();
		ck_assert(c.resize.holds_acks);
		arrange(*is);
		(void)request();
		ck_assert_msg(!c.resize.holds_acks, "circumstances %#x", *is);
	}
	ck_assert_uint_eq(c.tasks.dispatch.prefetch, 20);
	rig_end();
}
END_TEST

START_TEST(returned_messages_lift_the_cap_when_the_slow_start_ends)
{
	static const struct {
		const char *title;
		unsigned is;
		uint16_t prefetch, cap; /* The prefetch 0 stands for the configured one. */
		bool is_lifted;
	} cases[] = {
		{"more returned messages may wait", RETURNED | STARTED, 10, 10, true},
		{"the message is new", STARTED, 10, 10},
		{"the slow start goes on", RETURNED, 10, 10},
		{"the consumer is a trial", RETURNED | STARTED | TRIAL, 10, 10},
		{"the work has lowered the cap", RETURNED | STARTED, 10, 9},
		{"the prefetch is whole already", RETURNED | STARTED, 0, UINT16_MAX},
	};
	for (EACH(k, cases)) {
		rig_begin(&c, "");
		ck_assert_str_eq(request(), "prefetch 10, consume");
		arrange(k->is | HOLDS_ONE);
		c.connection.prefetch =
			k->prefetch != 0 ? k->prefetch : (uint16_t)c.config->prefetch;
		c.connection.cap = k->cap;
		(void)request();
		ck_assert_msg(c.connection.cap == (k->is_lifted ? c.config->prefetch : k->cap),
			"%s", k->title);
		rig_end();
	}
}
END_TEST

START_TEST(the_cap_makes_room_beside_deliveries_that_cannot_run)
{
	rig_begin(&c, "");
	consume();
	rig_deliver("aaaaaaaabc");
	(void)rig_give(0, TASK_BATCH, 1);
	(void)request();
	rig_pass_ms(c.limits.pace.period_ms);
	(void)request();
	ck_assert_uint_eq(c.limits.pace.cap, c.limits.pace.least + 2 * 7);
	rig_end();
}
END_TEST

UNIT_SUITE("consumer/deliveries", a_delivery_with_an_unexpected_tag_ends_the_connection,
	a_stream_is_left_if_a_message_has_no_offset_or_is_not_the_last_committed_one,
	nothing_is_read_while_messages_or_the_journal_fill_prefetch_bytes,
	a_large_body_passes_to_its_worker_and_the_journal_as_fast_as_the_worker_reads,
	workers_are_served_after_2000_events,
	workers_are_served_after_a_body_that_may_have_been_much_work_to_decompress,
	reading_waits_two_milliseconds_while_no_worker_needs_a_message,
	an_ack_never_covers_an_older_delivery_that_still_runs,
	giving_back_acknowledges_what_is_done_and_closes_once,
	a_lost_connection_voids_its_deliveries_and_an_incomplete_body,
	a_cap_outlasts_its_connection_unless_the_broker_allows_only_one_consumer,
	a_connection_asks_for_few_deliveries_until_one_is_settled,
	a_consumer_is_cancelled_only_when_no_held_delivery_can_be_overtaken,
	a_new_consumer_waits_until_at_most_half_a_prefetch_and_ten_are_held,
	a_stream_begins_at_the_stored_offset_once_that_is_fresh, a_drain_asks_for_nothing,
	a_pause_keeps_the_deliveries_unless_no_worker_is_ready_for_two_heartbeats,
	the_only_consumer_stays_if_nothing_else_keeps_its_queue_from_expiring,
	the_log_warns_once_if_a_queue_without_a_consumer_cannot_be_renewed,
	a_wait_near_the_timeout_of_the_broker_gives_the_deliveries_back_once_none_runs,
	the_facts_say_how_the_free_worker_runs_messages,
	a_single_worker_first_awaits_the_depth_of_the_queue_unless_it_is_limited_or_has_a_retry,
	no_cap_is_chosen_while_no_delivery_is_wanted,
	a_single_worker_keeps_its_whole_prefetch_if_the_queue_may_have_a_single_active_consumer,
	acks_wait_for_the_replacement_of_a_consumer_only_if_that_holds_up_nothing,
	returned_messages_lift_the_cap_when_the_slow_start_ends,
	the_cap_makes_room_beside_deliveries_that_cannot_run)
