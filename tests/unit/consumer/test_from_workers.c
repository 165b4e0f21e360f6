/* SPDX-License-Identifier: MIT */
/* Tests what the consumer does with each notice of a worker, and with its death. */
#include "rig.h"

#include "base/clock.h"
#include "base/fd.h"
#include "base/log.h"
#include "plugin/crash.h"

#define STREAM "stream: true, workers: 1"

static struct consumer c;

static void go_down(const struct worker_process *p)
{
	rig_tell(p,
		(struct notice){
			FROM_DOWN, .down = {RC_UNAVAILABLE, .text = bytes_str("shut down")}});
}

static void die(const struct worker_process *p, int report_fd)
{
	const struct control m = {
		CONTROL_GONE, p->index, p->life, .status = 3, .handler_ran = true};
	from_workers_note_death(&c, &m, report_fd, rig_now_ms());
}

static void take_retries(const struct worker_process *p, enum lane lane, uint32_t n)
{
	rig_tell(p, (struct notice){FROM_TAKEN, .taken = {{.parked_id = 7, .token = 8}, lane, n}});
}

/* Returns a number that grows by 1 for each message that counts against `rate`. */
static uint64_t rated(void)
{
	return c.limits.rate_limit.next_ns / c.limits.rate_limit.interval_ns;
}

/* The wait for a busy service is over, and one message tests the service. */
static void await_service(void)
{
	c.limits.backpressure.room = 1;
	c.limits.backpressure.awaits_answer = true;
}

/* ---- each outcome ---------------------------------------------------------------------------- */

enum effect {
	ACK = 1 << 0,
	ACK_COPY = 1 << 1,
	PARKED = 1 << 2,  /* The message counts towards parked.max. */
	FAILURE = 1 << 3, /* It counts for the breaker. */
	UNRATED = 1 << 4, /* It does not count against `rate`. */
	KNOWN = 1 << 5,   /* It does not count against `rate` if the inbox has found it. */
	NOW = 1 << 6,     /* It goes to a worker again at once. */
	LATER = 1 << 7,
	ALONE = 1 << 8,
	IN_TURN = 1 << 9, /* Batches take turns. */
};

static const unsigned effects[OUTCOME_COUNT] = {
	[OUTCOME_DONE] = ACK | ACK_COPY,
	[OUTCOME_PARKED] = ACK | PARKED | FAILURE,
	[OUTCOME_INVALID] = ACK | PARKED | FAILURE,
	[OUTCOME_OWN_FAILURE] = ACK | PARKED,
	[OUTCOME_DUPLICATE] = ACK | ACK_COPY | KNOWN,
	[OUTCOME_PRESENT] = ACK | KNOWN,
	[OUTCOME_STALE] = ACK | ACK_COPY | UNRATED,
	[OUTCOME_EXPIRED] = ACK | ACK_COPY | UNRATED,
	[OUTCOME_WAITS] = ACK,
	[OUTCOME_BEHIND] = ACK | PARKED | UNRATED,
	[OUTCOME_SET_BACK] = ACK | PARKED,
	[OUTCOME_UNCOUNTED] = ACK,
	[OUTCOME_DELAYED] = ACK | UNRATED,
	[OUTCOME_QUEUED] = ACK | UNRATED,
	[OUTCOME_UNROUTED] = ACK | PARKED | UNRATED,
	[OUTCOME_IGNORED] = ACK | UNRATED,
	[OUTCOME_PARKED_DUE] = ACK | PARKED,
	[OUTCOME_BUSY] = LATER,
	[OUTCOME_LOCKED] = LATER | ALONE,
	[OUTCOME_FOLLOWS] = LATER | UNRATED,
	[OUTCOME_AGAIN] = NOW,
	[OUTCOME_ALONE] = NOW | ALONE,
	[OUTCOME_CONFLICT] = NOW | IN_TURN,
	[OUTCOME_BLOCKED] = NOW | ALONE | IN_TURN,
	[OUTCOME_LOST] = NOW | ALONE,
	[OUTCOME_CRASHED] = NOW | ALONE,
	[OUTCOME_REFUSED] = NOW | ALONE,
	[OUTCOME_SOLO] = NOW | ALONE,
	[OUTCOME_CALLING] = NOW,
};

#define EXPECT(condition) ck_assert_msg(condition, "outcome %d: %s", v, #condition)
#define HAS(effect) ((effects[v] & (effect)) != 0)

static void check_delivery(enum outcome v)
{
	const struct delivery *d = rig_delivery(1);
	EXPECT((d->state == DELIVERY_READY) == HAS(NOW));
	EXPECT((d->state == DELIVERY_DELAYED) == HAS(LATER));
	EXPECT(d->flags == ((HAS(ALONE) ? ITEM_ALONE : 0) | (v == OUTCOME_SOLO ? ITEM_SOLO : 0)));
	EXPECT(d->must_park == (v == OUTCOME_CRASHED));
	EXPECT((rig_delivery(2)->state == DELIVERY_BEHIND) == !HAS(ACK));
	EXPECT(strcmp(rig_settle(), HAS(ACK_COPY) ? "ack up to 2" : HAS(ACK) ? "ack 1" : "") == 0);
}

static void check_counts(enum outcome v)
{
	EXPECT(stats_get(c.slot, STATS_duplicates_concurrent) == HAS(ACK_COPY));
	EXPECT(stats_get(c.slot, STATS_parked) == HAS(PARKED));
	EXPECT((stats_get(c.slot, STATS_processed_at_s) != 0) == (v == OUTCOME_DONE));
	EXPECT(c.slot->histogram[STATS_delivery_seconds].sum == (HAS(ACK) ? 5000 : 0));
	EXPECT(c.limits.breaker.in_row == HAS(FAILURE));
	EXPECT(c.limits.breaker.done_tag == (v == OUTCOME_DONE));
	EXPECT(c.limits.slow_start.has_settled == HAS(ACK));
	EXPECT(c.limits.pause.awaits_success == !HAS(ACK));
	EXPECT(c.limits.backpressure.awaits_answer == !HAS(ACK));
	EXPECT(c.limits.backpressure.room == (v == OUTCOME_DONE ? 2 : 1));
	EXPECT(c.tasks.has_older_retry == (v == OUTCOME_PARKED_DUE));
	EXPECT(c.scaling.period.tasks == 1);
}

static void check_each_outcome(enum task task)
{
	const bool is_batch = task == TASK_BATCH;
	for (enum outcome v = 0; v < OUTCOME_COUNT; v++) {
		rig_begin(&c, "rate: 1/h, batch: {time: 1m}");
		await_service();
		c.limits.pause.awaits_success = true;
		rig_deliver("aa");
		const struct worker_process *p = rig_give(1, task, 1);
		const uint64_t before = rated();
		rig_pass_ms(5);
		rig_tell(p, rig_outcome(is_batch ? FROM_OUTCOMES : FROM_CALLS, 1, v));
		check_delivery(v);
		check_counts(v);
		EXPECT(before - rated() == HAS(UNRATED | KNOWN));
		EXPECT(c.scaling.period.done ==
			(is_batch ? HAS(ACK) && !HAS(PARKED) : v == OUTCOME_DONE));
		EXPECT((c.tasks.dispatch.in_turn_until_us != 0) == (is_batch && HAS(IN_TURN)));
		EXPECT(workers_is_free(p) == is_batch && p->calls.n == 0);
		rig_end();
	}
}

START_TEST(each_outcome_of_a_batch_has_its_effects_and_no_others)
{
	check_each_outcome(TASK_BATCH);
}
END_TEST

START_TEST(each_outcome_of_a_call_has_the_same_effects_but_ends_no_task)
{
	check_each_outcome(TASK_CALLS);
}
END_TEST

START_TEST(each_message_of_a_batch_has_its_own_outcome_and_an_unknown_one_settles_nothing)
{
	static const enum outcome outcomes[] = {
		OUTCOME_DONE, OUTCOME_BLOCKED, OUTCOME_PARKED, OUTCOME_COUNT};
	AUTO(buf) struct buf entries = {0};
	rig_begin(&c, "");
	rig_deliver("abcd");
	const struct worker_process *p = rig_give(0, TASK_BATCH, 4);
	for (size_t i = 0; i < 4; i++)
		outcome_entry_encode(
			&entries, (struct outcome_entry){p->deliveries[i], outcomes[i]});
	await_service();
	rig_tell(p,
		(struct notice){
			FROM_OUTCOMES, .outcomes = {4, 700, {.size = 3}, buf_bytes(&entries)}});
	ck_assert_str_eq(rig_settle(), "ack 1, ack 3");
	ck_assert_uint_eq(c.window.n_ready, 2);
	ck_assert_uint_eq(c.tasks.retry_at_ms, rig_now_ms() + 700);
	ck_assert_uint_eq(c.limits.backpressure.room, 2);
	ck_assert(p->wish.size == 3 && c.tasks.dispatch.in_turn_until_us != 0);
	rig_end();
}
END_TEST

START_TEST(a_message_that_a_waiting_worker_returns_may_go_to_another_one)
{
	rig_begin(&c, "");
	rig_deliver("ab");
	const struct worker_process *p = rig_give(0, TASK_BATCH, 2);
	rig_tell(p, rig_outcome(FROM_UNSTARTED, 2, OUTCOME_DONE));
	ck_assert(rig_delivery(2)->state == DELIVERY_READY && !workers_is_free(p));
	(void)rig_give(1, TASK_BATCH, 1);
	rig_tell(p, rig_outcome(FROM_UNSTARTED, 2, OUTCOME_AGAIN));
	ck_assert_uint_eq(c.window.n_running, 2);
	ck_assert_str_eq(rig_settle(), "");
	rig_end();
}
END_TEST

START_TEST(an_outcome_settles_only_a_running_delivery_of_the_same_connection)
{
	rig_begin(&c, "");
	window_reset(&c.window, 1);
	rig_deliver("a");
	rig_run(OUTCOME_DONE); /* It names the generation 0. */
	ck_assert_str_eq(rig_settle(), "");
	ck_assert_uint_eq(c.window.n_held, 1);
	ck_assert_uint_eq(c.limits.breaker.done_tag, 0);
	rig_end();

	rig_begin(&c, "");
	rig_deliver("aa");
	for (uint64_t tag = 1; tag <= 3; tag++)
		rig_tell(c.workers.all, rig_outcome(FROM_OUTCOMES, tag, OUTCOME_DONE));
	rig_tell(c.workers.all, rig_outcome(FROM_OUTCOMES, 3, OUTCOME_PARKED));
	ck_assert_str_eq(rig_settle(), "");
	ck_assert_uint_eq(c.window.n_held, 2);
	rig_end();
}
END_TEST

START_TEST(a_duplicate_that_the_handler_has_found_counts_against_the_rate)
{
	rig_begin(&c, "rate: 1/h, dedup: own_key");
	rig_deliver("a");
	const struct worker_process *p = rig_give(0, TASK_BATCH, 1);
	const uint64_t before = rated();
	rig_tell(p, rig_outcome(FROM_OUTCOMES, 1, OUTCOME_DUPLICATE));
	ck_assert_uint_eq(rated(), before);
	ck_assert(c.limits.rate_limit.last == NULL);
	rig_end();
}
END_TEST

START_TEST(only_a_call_of_the_present_task_is_credited_to_the_rate)
{
	rig_begin(&c, "rate: 1/h");
	rig_deliver("abc");
	const struct worker_process *p = rig_give(0, TASK_CALLS, 2);
	const uint64_t before = rated();
	rig_tell(p, (struct notice){FROM_CALLING});
	ck_assert(workers_is_free(p));
	rig_tell(p, rig_outcome(FROM_CALLS, 1, OUTCOME_DUPLICATE));
	(void)rig_give(0, TASK_CALLS, 1);
	rig_tell(p, rig_outcome(FROM_CALLS, 2, OUTCOME_DUPLICATE));
	ck_assert_uint_eq(rated(), before + 1);
	rig_tell(p, rig_outcome(FROM_CALLS, 3, OUTCOME_DUPLICATE));
	ck_assert_uint_eq(rated(), before);
	rig_end();
}
END_TEST

static void format_event(struct buf *line, enum log_level level, struct bytes consumer,
	const char *event, const struct log_field *fields, size_t n)
{
	(void)level;
	(void)consumer;
	buf_addf(line, "%s %d\n", event, n != 0 ? (int)fields[0].u : 0);
}

START_TEST(only_an_interactive_log_reports_settled_copies)
{
	rig_begin(&c, "");
	rig_deliver("aabccc");
	rig_run(OUTCOME_DONE);
	log_set_interactive(format_event);
	rig_run(OUTCOME_DONE);
	ck_assert_int_eq(rig_logged("duplicate"), 0);
	rig_run(OUTCOME_DONE);
	ck_assert_int_eq(rig_logged("duplicate 2"), 1);
	rig_end();
}
END_TEST

/* ---- the journal, streams and large bodies --------------------------------------------------- */

START_TEST(an_ack_waits_until_the_journal_has_the_message)
{
	rig_begin(&c, "journal: 1h");
	rig_deliver("abc");
	rig_run(OUTCOME_IGNORED);
	ck_assert_str_eq(rig_settle(), "ack 1");
	rig_run(OUTCOME_DUPLICATE);
	rig_run(OUTCOME_AGAIN);
	rig_run(OUTCOME_DONE);
	rig_send_undecodable();
	rig_run(OUTCOME_PARKED);
	ck_assert_str_eq(rig_settle(), "");
	ck_assert_str_eq(rig_journal(), "duplicate, message, undecodable");
	ck_assert_str_eq(rig_settle(), "ack up to 4");
	rig_end();
}
END_TEST

START_TEST(a_stream_is_read_again_only_if_the_stored_offset_goes_back)
{
	rig_begin(&c, STREAM);
	const struct worker_process *p = c.workers.all;
	rig_tell(p, (struct notice){FROM_START, .start.time_s = 99});
	rig_tell(p, (struct notice){FROM_OFFSET});
	ck_assert_uint_eq(c.connection.start.time_s, 99);
	rig_deliver("ab");
	rig_run(OUTCOME_DONE);
	rig_run(OUTCOME_AGAIN);
	ck_assert_uint_eq(c.stream.settled, 1);
	rig_tell(p, (struct notice){FROM_OFFSET, .position.offset = 5});
	ck_assert_uint_eq(c.connection.start.time_s, 0);
	rig_run(OUTCOME_DUPLICATE);
	ck_assert_str_eq(rig_sent(), "");
	rig_tell(p, (struct notice){FROM_OFFSET, .position.offset = 4});
	ck_assert_str_eq(rig_sent(), "close");
	rig_end();
}
END_TEST

static void park_large(enum outcome v)
{
	rig_deliver_large();
	const struct worker_process *p = rig_give(0, TASK_PARK, 1);
	rig_send_body(RIG_MAX_BYTES);
	rig_send_body(RIG_MAX_BYTES);
	rig_tell(p, rig_outcome(FROM_OUTCOMES, p->deliveries[0].tag, v));
}

START_TEST(a_large_message_that_is_not_parked_is_requeued_after_five_seconds)
{
	rig_begin(&c, "");
	c.connection.usable_prefetch = 10;
	park_large(OUTCOME_AGAIN);
	ck_assert_uint_eq(c.connection.usable_prefetch, 9);
	ck_assert_int_eq(rig_logged("large_body_not_parked"), 1);
	(void)window_wake(&c.window, rig_now_ms() + 3999);
	ck_assert_str_eq(rig_settle(), "");
	(void)window_wake(&c.window, clock_ms() + 6000);
	ck_assert_str_eq(rig_settle(), "nack and requeue 1");

	ck_assert_uint_eq(c.large.backoff.next_ms, 10000);
	park_large(OUTCOME_PARKED);
	ck_assert_str_eq(rig_settle(), "ack 2");
	ck_assert_uint_eq(c.large.backoff.next_ms, 0);
	rig_end();
}
END_TEST

START_TEST(a_large_message_of_a_stream_that_is_not_parked_is_read_again_later)
{
	rig_begin(&c, STREAM);
	park_large(OUTCOME_AGAIN);
	ck_assert_str_eq(rig_settle(), "close");
	ck_assert_uint_eq(c.stream.settled, 0);
	ck_assert_uint_ge(c.connection.open_at_ms, rig_now_ms() + 4000);
	rig_end();
}
END_TEST

/* ---- other notices --------------------------------------------------------------------------- */

START_TEST(the_trouble_of_workers_is_over_when_a_ready_one_settles_a_message)
{
	rig_begin(&c, "");
	const struct worker_process *p = c.workers.all;
	c.limits.pause.awaits_success = true;
	rig_deliver("ab");
	go_down(p);
	ck_assert(!p->is_ready);
	ck_assert_str_eq(c.slot->error, "shut down");
	rig_run(OUTCOME_CRASHED);
	ck_assert_str_eq(rig_delivery(1)->park_detail,
		"the session was lost while the handler ran: shut down");
	rig_run(OUTCOME_PARKED);
	rig_tell(p, (struct notice){FROM_READY});
	ck_assert(c.limits.pause.awaits_success && workers_trouble(&c.workers) != NULL);
	rig_run(OUTCOME_DONE);
	ck_assert(!c.limits.pause.awaits_success && workers_trouble(&c.workers) == NULL);
	rig_end();
}
END_TEST

START_TEST(a_ready_worker_brings_a_summary_which_holds_until_the_database_answers_again)
{
	const struct summary summary = {
		.next_due_ms = 300, .parked = 4, .late_s = 9, .pause = bytes_str("by ann")};
	const struct summary unknown = {.next_due_ms = UINT64_MAX, .parked = PARKED_UNKNOWN};
	rig_begin(&c, "");
	const struct worker_process *p = c.workers.all;
	rig_tell(p, (struct notice){FROM_LEAVING});
	ck_assert(!p->is_ready);
	rig_tell(p, (struct notice){FROM_READY, .ready = {{BATCHING_SERIES, 1}, summary}});
	ck_assert(p->is_ready && p->ready_life == 1 && p->wish.batching == BATCHING_SERIES);
	ck_assert_int_eq(rig_logged("worker_ready"), 1);
	rig_tell(rig_give(0, TASK_SUMMARY, 0),
		(struct notice){FROM_SUMMARY, .answer = {OUTCOME_AGAIN, unknown}});
	ck_assert_uint_eq(c.tasks.last_summary_ms, rig_now_ms());
	ck_assert_uint_eq(c.tasks.retry_at_ms, rig_now_ms() + 300);
	ck_assert_uint_eq(stats_get(c.slot, STATS_parked), 4);
	ck_assert_uint_eq(c.status.late_s, 9);
	ck_assert_str_eq(c.limits.pause.by_operator, "by ann");
	rig_end();
}
END_TEST

START_TEST(an_answer_ends_the_task_and_only_a_retry_that_has_run_tests_a_busy_service)
{
	static const struct {
		enum task task;
		enum outcome outcome;
		bool has_taken, is_credited, is_answered;
	} cases[] = {
		{TASK_RETRY, OUTCOME_DONE, .has_taken = true, .is_answered = true},
		{TASK_RETRY, OUTCOME_PARKED, .has_taken = true, .is_answered = true},
		{TASK_RETRY, OUTCOME_CALLING, .has_taken = true},
		{TASK_RETRY, OUTCOME_BUSY, .is_credited = true},
		{TASK_RETRY, OUTCOME_AGAIN, .is_credited = true},
		{TASK_SUMMARY, OUTCOME_PARKED},
	};
	for (EACH(k, cases)) {
		const enum outcome v = k->outcome;
		rig_begin(&c, "rate: 1/h");
		await_service();
		const struct worker_process *p = rig_give(0, k->task, 0);
		const uint64_t before = rated();
		if (k->has_taken)
			take_retries(p, LANE_RETRY, 1);
		rig_tell(p,
			(struct notice){
				FROM_SUMMARY, .answer = {v, {.next_due_ms = 300, .parked = 4}}});
		EXPECT(workers_is_free(p));
		EXPECT(before - rated() == k->is_credited);
		EXPECT(c.limits.backpressure.awaits_answer == !k->is_answered);
		EXPECT((stats_get(c.slot, STATS_processed_at_s) != 0) == (v == OUTCOME_DONE));
		EXPECT(stats_get(c.slot, STATS_parked) == 4);
		EXPECT(c.tasks.retry_at_ms == rig_now_ms() + 300);
		EXPECT(c.scaling.period.tasks == (k->task == TASK_RETRY && v != OUTCOME_CALLING));
		EXPECT(c.scaling.period.done == (v == OUTCOME_DONE));
		rig_end();
	}
}
END_TEST

START_TEST(all_taken_messages_count_against_the_rate_and_a_delayed_one_tries_the_breaker)
{
	rig_begin(&c, "rate: 1/h");
	c.limits.breaker.is_open = true;
	const struct worker_process *first = rig_give(0, TASK_RETRY, 0),
				    *second = rig_give(1, TASK_RETRY, 0);
	const uint64_t before = rated();
	take_retries(second, LANE_RETRY, 3);
	ck_assert_uint_eq(rated(), before + 2);
	ck_assert_uint_eq(c.tasks.retry_at_ms, rig_now_ms());
	ck_assert(!c.limits.breaker.is_trying);
	take_retries(first, LANE_AWAITED, 1);
	ck_assert(c.limits.breaker.is_trying && c.limits.rate_limit.last == second);
	rig_tell(first, (struct notice){FROM_DELAYED, .delayed = OUTCOME_DONE});
	ck_assert(!c.limits.breaker.is_open);
	rig_end();
}
END_TEST

START_TEST(work_that_was_done_in_front_of_a_wait_for_a_lock_does_not_end_a_stall)
{
	AUTO(buf) struct buf entries = {0};
	rig_begin(&c, "");
	rig_deliver("ab");
	const struct worker_process *p = rig_give(0, TASK_BATCH, 2);
	const uint64_t begun_ms = p->since_us / 1000;
	c.status.waiting_since_ms = 1;
	rig_pass_ms(20000);
	outcome_entry_encode(&entries, (struct outcome_entry){{.tag = 1}, OUTCOME_DONE});
	outcome_entry_encode(&entries, (struct outcome_entry){{.tag = 2}, OUTCOME_LOCKED});
	rig_tell(p,
		(struct notice){FROM_OUTCOMES,
			.outcomes = {2, UINT64_MAX, {.size = 8}, buf_bytes(&entries)}});
	ck_assert_uint_eq(c.status.waiting_since_ms, begun_ms);
	ck_assert_uint_eq(c.status.usual_ms, 0);
	rig_end();
}
END_TEST

START_TEST(the_call_of_a_retry_is_in_flight_until_its_outcome)
{
	static const enum outcome outcomes[] = {OUTCOME_DONE, OUTCOME_PARKED, OUTCOME_CRASHED};
	for (EACH(k, outcomes)) {
		const enum outcome v = *k;
		rig_begin(&c, "");
		await_service();
		const struct worker_process *p = c.workers.all;
		rig_tell(p, (struct notice){FROM_RETRY_BEGUN, .retry_call = {{7, 8}}});
		EXPECT(p->calls.n_retries == 1);
		c.status.waiting_since_ms = 1;
		rig_tell(p, (struct notice){FROM_RETRY_CALL, .retry_call = {{7, 8}, v}});
		EXPECT(c.status.waiting_since_ms == 0);
		EXPECT(p->calls.n == 0 && !c.limits.backpressure.awaits_answer);
		EXPECT((stats_get(c.slot, STATS_processed_at_s) != 0) == (v == OUTCOME_DONE));
		EXPECT((c.tasks.crashes != NULL) == (v == OUTCOME_CRASHED));
		rig_end();
	}
}
END_TEST

START_TEST(pauses_risks_and_refusals_reach_the_limits)
{
	struct notice refusal = {FROM_GROUP_HELD, .held_back = {9000, .reason = bytes_str("429")}};
	rig_begin(&c, "");
	const struct worker_process *p = c.workers.all;
	rig_tell(p, (struct notice){FROM_PAUSE, .pause = bytes_str("by ann")});
	ck_assert_str_eq(c.limits.pause.by_operator, "by ann");
	rig_tell(p, (struct notice){FROM_AT_RISK, .deliveries = 3});
	ck_assert(c.limits.slow_start.is_at_risk);
	rig_tell(p, refusal);
	ck_assert(c.limits.refused_groups == 1 && c.limits.backpressure.until_ms == 0);
	refusal.type = FROM_HELD_BACK;
	rig_tell(p, refusal);
	ck_assert_uint_eq(c.limits.backpressure.until_ms, rig_now_ms() + 9000);
	ck_assert(c.tasks.was_retry && p->is_ready);
	rig_end();
}
END_TEST

/* ---- deaths ---------------------------------------------------------------------------------- */

START_TEST(the_messages_of_a_dead_worker_run_again_alone_and_a_single_one_is_blamed)
{
	AUTO(fd) int report_fd = -1;
	crash_report_free(crash_report_new(&report_fd));
	rig_begin(&c, "");
	rig_deliver("abc");
	c.limits.breaker.is_trying = true;
	const struct worker_process *p = rig_give(0, TASK_BATCH, 2);
	(void)rig_give(1, TASK_BATCH, 1);
	die(p, -1);
	ck_assert(!p->is_alive && !c.limits.breaker.is_trying);
	ck_assert(c.window.n_ready == 2 && c.window.n_running == 1);
	for (uint64_t tag = 1; tag <= 2; tag++)
		ck_assert(rig_delivery(tag)->flags == ITEM_ALONE && !rig_delivery(tag)->must_park);
	ck_assert_uint_eq(c.limits.breaker.in_row, 0);

	die(p + 1, report_fd);
	const struct delivery *d = rig_delivery(3);
	ck_assert(d->must_park && d->crashes == 1 && d->flags == ITEM_ALONE &&
		d->park_report != NULL);
	ck_assert_str_eq(d->park_detail, "worker exited with code 3");
	ck_assert_str_eq(rig_settle(), "");
	rig_end();
}
END_TEST

START_TEST(an_outcome_that_a_worker_has_sent_before_its_death_counts)
{
	rig_begin(&c, "");
	rig_deliver("a");
	const struct worker_process *p = rig_give(0, TASK_BATCH, 1);
	rig_write(p, (struct notice){FROM_LEAVING});
	rig_write(p, rig_outcome(FROM_OUTCOMES, 1, OUTCOME_DONE));
	die(p, -1);
	ck_assert_str_eq(rig_settle(), "ack 1");
	rig_end();
}
END_TEST

START_TEST(the_death_of_an_earlier_life_changes_nothing)
{
	rig_begin(&c, "");
	rig_deliver("a");
	const struct worker_process *p = rig_give(0, TASK_BATCH, 1);
	die(&(struct worker_process){.life = p->life - 1}, -1);
	ck_assert(p->is_alive && c.window.n_running == 1);
	rig_end();
}
END_TEST

START_TEST(a_death_takes_back_only_the_deliveries_that_still_run)
{
	static const enum task tasks[] = {TASK_BATCH, TASK_CALLS};
	for (EACH(task, tasks)) {
		rig_begin(&c, "");
		rig_deliver("abc");
		const struct worker_process *p = rig_give(0, *task, 3);
		(void)window_outcome(&c.window, rig_delivery(1), OUTCOME_DONE, NULL, 0);
		ck_assert_str_eq(rig_settle(), "ack 1");
		(void)window_outcome(&c.window, rig_delivery(2), OUTCOME_DONE, NULL, 0);
		die(p, -1);
		ck_assert_str_eq(rig_settle(), "ack 2");
		ck_assert_int_eq(rig_delivery(3)->state, DELIVERY_READY);
		rig_end();
	}
}
END_TEST

START_TEST(calls_run_side_by_side_after_one_death_and_solo_after_two)
{
	rig_begin(&c, "");
	rig_deliver("ab");
	die(rig_give(0, TASK_CALLS, 2), -1);
	ck_assert(c.window.n_ready == 2 && rig_delivery(2)->flags == 0);
	die(rig_give(1, TASK_CALLS, 2), -1);
	ck_assert(c.window.n_ready == 2 && rig_delivery(2)->flags == (ITEM_ALONE | ITEM_SOLO));
	ck_assert_str_eq(rig_settle(), "");
	rig_end();
}
END_TEST

START_TEST(a_death_drops_the_rest_of_a_large_body_and_requeues_the_message)
{
	rig_begin(&c, "");
	rig_deliver_large();
	const struct worker_process *p = rig_give(0, TASK_PARK, 1);
	rig_send_body(RIG_MAX_BYTES);
	die(p, -1);
	ck_assert_int_eq(c.incoming.receive.state, RECEIVE_DROPPING);
	rig_send_body(RIG_MAX_BYTES);
	rig_deliver("a");
	rig_tell(rig_give(1, TASK_BATCH, 1), rig_outcome(FROM_OUTCOMES, 2, OUTCOME_DONE));
	ck_assert_str_eq(rig_settle(), "ack 2");
	(void)window_wake(&c.window, clock_ms() + 6000);
	ck_assert_str_eq(rig_settle(), "nack and requeue 1");
	rig_end();
}
END_TEST

START_TEST(the_death_in_a_delayed_message_is_a_crash_and_a_failure)
{
	rig_begin(&c, "");
	const struct worker_process *p = rig_give(0, TASK_RETRY, 0);
	take_retries(p, LANE_DELAYED, 1);
	die(p, -1);
	ck_assert(c.tasks.crashes != NULL && c.tasks.crashes->retry.parked_id == 7);
	ck_assert_uint_eq(c.limits.breaker.in_row, 1);
	rig_end();
}
END_TEST

START_TEST(only_a_new_resume_lets_an_open_breaker_try_at_once)
{
	rig_begin(&c, "breaker: {failures: 1}");
	rig_deliver("ab");
	rig_run(OUTCOME_PARKED);
	ck_assert_uint_eq(stats_get(c.slot, STATS_broken_since_ms), rig_now_ms());
	for (int64_t i = 0; i < 3; i++) {
		rig_tell(c.workers.all,
			(struct notice){FROM_SUMMARY, .answer.summary.resumed_at = i != 0});
		ck_assert_int_eq(breaker_lets_through(&c.limits.breaker, rig_now_ms()), i != 0);
		ck_assert_int_eq(task_facts_of(&c, NULL).must_wake, i == 1);
		c.limits.wake_since_ms = 0;
	}
	rig_run(OUTCOME_DONE);
	ck_assert_uint_eq(c.limits.wake_since_ms, 0);
	ck_assert_uint_eq(stats_get(c.slot, STATS_broken_since_ms), 0);
	rig_end();
}
END_TEST

UNIT_SUITE("consumer/from_workers", only_a_new_resume_lets_an_open_breaker_try_at_once,
	each_outcome_of_a_batch_has_its_effects_and_no_others,
	each_outcome_of_a_call_has_the_same_effects_but_ends_no_task,
	each_message_of_a_batch_has_its_own_outcome_and_an_unknown_one_settles_nothing,
	a_message_that_a_waiting_worker_returns_may_go_to_another_one,
	an_outcome_settles_only_a_running_delivery_of_the_same_connection,
	a_duplicate_that_the_handler_has_found_counts_against_the_rate,
	only_a_call_of_the_present_task_is_credited_to_the_rate,
	only_an_interactive_log_reports_settled_copies,
	an_ack_waits_until_the_journal_has_the_message,
	a_stream_is_read_again_only_if_the_stored_offset_goes_back,
	a_large_message_that_is_not_parked_is_requeued_after_five_seconds,
	a_large_message_of_a_stream_that_is_not_parked_is_read_again_later,
	the_trouble_of_workers_is_over_when_a_ready_one_settles_a_message,
	a_ready_worker_brings_a_summary_which_holds_until_the_database_answers_again,
	an_answer_ends_the_task_and_only_a_retry_that_has_run_tests_a_busy_service,
	all_taken_messages_count_against_the_rate_and_a_delayed_one_tries_the_breaker,
	work_that_was_done_in_front_of_a_wait_for_a_lock_does_not_end_a_stall,
	the_call_of_a_retry_is_in_flight_until_its_outcome,
	pauses_risks_and_refusals_reach_the_limits,
	the_messages_of_a_dead_worker_run_again_alone_and_a_single_one_is_blamed,
	an_outcome_that_a_worker_has_sent_before_its_death_counts,
	the_death_of_an_earlier_life_changes_nothing,
	a_death_takes_back_only_the_deliveries_that_still_run,
	calls_run_side_by_side_after_one_death_and_solo_after_two,
	a_death_drops_the_rest_of_a_large_body_and_requeues_the_message,
	the_death_in_a_delayed_message_is_a_crash_and_a_failure)
