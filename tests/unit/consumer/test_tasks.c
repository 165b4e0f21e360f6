/* SPDX-License-Identifier: MIT */
/* Tests which task a free worker gets. */
#include "consumer/flow/flow.h"

#include "unit.h"

enum { NOW_MS = 100000, LIMIT = 8 };

enum condition {
	RETRY_DUE = 1 << 0,
	AFTER_RETRY = 1 << 1, /* The last task was a retry. */
	OLDER_RETRY = 1 << 2,
	CRASH_DUE = 1 << 3,
	CRASH_LATER = 1 << 4,
	SUMMARY_DUE = 1 << 5,
	SUMMARY_STALE = 1 << 6,
	SUMMARIZING = 1 << 7, /* Another worker is reading a summary. */
	LOOKING = 1 << 8,     /* Another worker is looking for a retry. */
	HALF_RETRYING = 1 << 9,
	ONE_WORKER = 1 << 10,
	PAUSED = 1 << 11,
	DRAINING = 1 << 12,
	DRAINED_FIRST = 1 << 13, /* The drain began before the first delivery. */
	BREAKER_OPEN = 1 << 14,
	BREAKER_TRIES = 1 << 15, /* The circuit breaker is open, and its pause is over. */
	FULL = 1 << 16,
	HELD = 1 << 17,
	RETRIES_HELD = 1 << 18,
	SLOW_START = 1 << 19,
	BACKLOG = 1 << 20,
	AFTER_TIMEOUT = 1 << 21,
	MUST_WAKE = 1 << 22,
	AFTER_SET_BACK = 1 << 23,
};

static struct config_broker broker;
static struct config_consumer config;
static struct window window;
static struct limits limits;
static struct tasks s;
static struct task_facts facts;

/* Adds a delivery: p is plain, n near the delivery limit, k keyless, c crashed, and l large. */
static void add(char kind)
{
	struct buf item = {0};
	buf_add_str(&item, "message");
	if (kind == 'k' || kind == 'l') {
		(void)window_add_parking(
			&window, &item, kind == 'k' ? PARK_NO_KEY : PARK_TOO_LARGE, "");
		facts.is_large_held = kind == 'l';
		return;
	}
	struct delivery *d = window_add(&window, &item, 0, 0);
	if (kind == 'n')
		window_mark_near_limit(&window, d);
	if (kind == 'c') {
		window_take(&window, d);
		window_crashed(&window, d, PARK_CRASHED, "");
	}
}

static void begin_limits(unsigned is)
{
	static struct stats_slot slot;
	limits_init(&limits, &config, &slot, NOW_MS);
	limits.slow_start.is_over = !(is & SLOW_START);
	limits.breaker.is_open = is & (BREAKER_OPEN | BREAKER_TRIES);
	limits.breaker.try_at_ms = is & BREAKER_OPEN ? NOW_MS + 1 : NOW_MS;
	limits.breaker.is_full = is & FULL;
	if (is & (HELD | RETRIES_HELD))
		backpressure_refused(&limits.backpressure, 1000, is & RETRIES_HELD, NOW_MS);
	limits.pause.by_operator[0] = is & PAUSED ? 'x' : '\0';
	facts.limit = limits_strictest(
		&limits, &(struct limit_facts){.now_ms = NOW_MS, .workers = facts.workers});
}

static void begin(const char *deliveries, unsigned is)
{
	config = (struct config_consumer){.broker = &broker,
		.workers = is & ONE_WORKER ? 1 : 4,
		.prefetch = 100,
		.handler_timeout_ms = 3000,
		.defaults.batch_max = 10,
		.batch_bytes = 1000,
		.batch_time_ms = 100};
	facts = (struct task_facts){
		.now_ms = NOW_MS,
		.exact_us = NOW_MS * 1000,
		.window = &window,
		.workers = {.ready = config.workers,
			.free = 1,
			.summarizing = !!(is & SUMMARIZING),
			.busy = !!(is & SUMMARIZING),
			.looking = !!(is & LOOKING),
			.retrying = is & HALF_RETRYING ? 2 : 1},
		.n_queued = is & BACKLOG ? 1000 : STATS_UNKNOWN,
		.may_read = true,
		.must_wake = is & MUST_WAKE,
		.is_draining = is & (DRAINING | DRAINED_FIRST),
		.drain_tag = is & DRAINED_FIRST ? 1 : 100,
	};
	begin_limits(is);
	tasks_init(&s, &config);
	facts.wish.size = LIMIT;
	s.retry_at_ms = is & RETRY_DUE ? NOW_MS : UINT64_MAX;
	s.was_retry = is & AFTER_RETRY;
	s.has_older_retry = is & OLDER_RETRY;
	s.last_summary_ms = NOW_MS - (is & SUMMARY_STALE ? 4000 : is & SUMMARY_DUE ? 2000 : 1999);
	if (is & (CRASH_DUE | CRASH_LATER)) {
		tasks_note_death(&s,
			&(struct worker_process){.task = TASK_RETRY,
				.retry.parked_id = 7,
				.since_us = facts.exact_us},
			false, "", NOW_MS);
		s.crashes->count_at_ms = is & CRASH_DUE ? NOW_MS : NOW_MS + 1;
	}
	if (is & AFTER_TIMEOUT)
		tasks_note_duration(
			&s, &(struct worker_process){.since_us = facts.exact_us - 3000000}, NOW_MS);
	if (is & AFTER_SET_BACK)
		tasks_note_set_back(&s, NOW_MS);
	window_init(&window, NULL);
	while (*deliveries != '\0')
		add(*deliveries++);
}

static void end(void)
{
	tasks_done(&s);
	window_done(&window);
}

static const struct {
	const char *deliveries;
	unsigned conditions;
	enum task task;
	uint64_t tag;
	uint32_t limit;
} choices[] = {
	{"", 0, TASK_NONE, 0, 0},
	{"pp", 0, TASK_BATCH, 1, LIMIT},
	{"kp", 0, TASK_PARK, 1, 0},
	{"pp", BACKLOG, TASK_NONE, 0, 0},
	{"kp", BACKLOG, TASK_PARK, 1, 0},

	/* A summary comes first, then a large message, then the count of a crash. */
	{"pl", SUMMARY_DUE | CRASH_DUE | RETRY_DUE, TASK_SUMMARY, 0, 0},
	{"", SUMMARY_DUE | PAUSED, TASK_SUMMARY, 0, 0},
	{"p", SUMMARY_DUE | SUMMARIZING, TASK_BATCH, 1, LIMIT},
	{"p", SUMMARY_STALE | SUMMARIZING, TASK_SUMMARY, 0, 0},
	{"pl", CRASH_DUE | RETRY_DUE, TASK_PARK, 2, 0},
	{"pl", PAUSED | HELD, TASK_PARK, 2, 0},
	{"pl", BREAKER_OPEN, TASK_NONE, 0, 0},
	{"p", CRASH_DUE | RETRY_DUE | PAUSED, TASK_CRASH, 0, 0},
	{"p", CRASH_LATER, TASK_BATCH, 1, LIMIT},

	/* Retries take turns with deliveries, unless a limit holds them back. */
	{"p", RETRY_DUE, TASK_RETRY, 0, 10},
	{"p", RETRY_DUE | AFTER_RETRY, TASK_BATCH, 1, LIMIT},
	{"", RETRY_DUE | AFTER_RETRY, TASK_RETRY, 0, 10},
	{"p", RETRY_DUE | AFTER_RETRY | BACKLOG, TASK_RETRY, 0, 10},
	{"", RETRY_DUE | LOOKING, TASK_NONE, 0, 0},
	{"", RETRY_DUE | SLOW_START, TASK_NONE, 0, 0},
	{"p", RETRY_DUE | HALF_RETRYING, TASK_BATCH, 1, LIMIT},
	{"", RETRY_DUE | HALF_RETRYING, TASK_RETRY, 0, 10},
	{"p", RETRY_DUE | HALF_RETRYING | BREAKER_OPEN, TASK_RETRY, 0, 1},
	{"n", RETRY_DUE, TASK_BATCH, 1, 32},
	{"n", RETRY_DUE | FULL, TASK_BATCH, 1, 32},
	{"p", RETRY_DUE | RETRIES_HELD, TASK_BATCH, 1, LIMIT},
	{"p", OLDER_RETRY, TASK_BATCH, 1, LIMIT},
	{"p", OLDER_RETRY | ONE_WORKER, TASK_NONE, 0, 0},

	/* After a timeout, retries wait until the queue is empty. */
	{"p", RETRY_DUE | AFTER_SET_BACK, TASK_BATCH, 1, LIMIT},
	{"", RETRY_DUE | AFTER_SET_BACK | BACKLOG, TASK_NONE, 0, 0},
	{"", RETRY_DUE | AFTER_SET_BACK, TASK_RETRY, 0, 10},
	{"p", RETRY_DUE | AFTER_TIMEOUT, TASK_BATCH, 1, LIMIT},
	{"", RETRY_DUE | AFTER_TIMEOUT | BACKLOG, TASK_NONE, 0, 0},
	{"", RETRY_DUE | AFTER_TIMEOUT, TASK_RETRY, 0, 10},
	{"", RETRY_DUE | AFTER_TIMEOUT | BACKLOG | OLDER_RETRY, TASK_RETRY, 0, 10},
	{"", RETRY_DUE | AFTER_TIMEOUT | BACKLOG | BREAKER_OPEN, TASK_RETRY, 0, 1},
	{"p", MUST_WAKE, TASK_SUMMARY, 0, 0},

	/* While no message may run, urgent ones are parked, one at a time. */
	{"pk", RETRY_DUE | PAUSED, TASK_NONE, 0, 0},
	{"pk", RETRY_DUE | HELD, TASK_NONE, 0, 0},
	{"pk", BREAKER_OPEN, TASK_NONE, 0, 0},
	{"pp", BREAKER_TRIES, TASK_BATCH, 1, 1},
	{"pc", PAUSED, TASK_PARK, 2, 0},
	{"pc", FULL, TASK_PARK, 2, 0},
	{"nn", PAUSED, TASK_BATCH, 1, 32},
	{"nn", BREAKER_OPEN, TASK_BATCH, 1, 32},
	{"nn", FULL, TASK_BATCH, 1, 32},

	/* During a drain, workers only park messages and count crashes. */
	{"p", DRAINING | SUMMARY_STALE | RETRY_DUE, TASK_NONE, 0, 0},
	{"p", DRAINING | SUMMARY_STALE | CRASH_DUE | RETRY_DUE, TASK_CRASH, 0, 0},
	{"pl", DRAINING, TASK_PARK, 2, 0},
	{"n", DRAINING, TASK_BATCH, 1, 32},
	{"n", DRAINING | FULL, TASK_BATCH, 1, 32},
	{"n", DRAINED_FIRST, TASK_NONE, 0, 0},
};

START_TEST(a_free_worker_gets_the_task_of_the_table)
{
	for (size_t i = 0; i < sizeof choices / sizeof choices[0]; i++) {
		begin(choices[i].deliveries, choices[i].conditions);
		const struct assignment a = tasks_next(&s, &facts);
		uint64_t tag = a.first != NULL ? a.first->tag : 0;
		ck_assert_msg(a.task == choices[i].task && tag == choices[i].tag &&
				a.limit == choices[i].limit,
			"row %zu: task %d, tag %d, limit %u", i, (int)a.task, (int)tag, a.limit);
		ck_assert_ptr_eq(a.crash, a.task == TASK_CRASH ? s.crashes : NULL);
		end();
	}
}
END_TEST

START_TEST(retries_and_deliveries_take_turns)
{
	begin("p", 0);
	for (int i = 0; i < 4; i++) {
		tasks_retry_in(&s, 0, NOW_MS);
		ck_assert_int_eq(tasks_next(&s, &facts).task, i % 2 == 0 ? TASK_RETRY : TASK_BATCH);
		ck_assert_uint_eq(s.retry_at_ms, i % 2 == 0 ? UINT64_MAX : NOW_MS);
	}
	end();
}
END_TEST

START_TEST(ready_deliveries_are_due_if_a_worker_is_free_and_no_more_are_expected)
{
	begin("p", 0);
	ck_assert(tasks_is_due(&s, &facts));
	facts.workers.free = 0;
	ck_assert(!tasks_is_due(&s, &facts));
	end();
	begin("p", BACKLOG);
	ck_assert(!tasks_is_due(&s, &facts));
	facts.may_read = false;
	ck_assert(tasks_is_due(&s, &facts));
	end();
}
END_TEST

START_TEST(the_timer_is_for_the_next_summary_retry_or_batch)
{
	begin("p", BACKLOG);
	s.last_summary_ms = NOW_MS;
	ck_assert_uint_eq(tasks_next_ms(&s, NOW_MS), NOW_MS + 2000);
	tasks_retry_in(&s, 700, NOW_MS);
	tasks_retry_in(&s, 900, NOW_MS);
	tasks_retry_in(&s, UINT64_MAX, NOW_MS);
	ck_assert_uint_eq(tasks_next_ms(&s, NOW_MS), NOW_MS + 700);
	ck_assert_int_eq(tasks_next(&s, &facts).task, TASK_NONE);
	ck_assert_uint_eq(tasks_next_ms(&s, NOW_MS), NOW_MS + 25);
	ck_assert_uint_eq(tasks_next_ms(&s, NOW_MS + 2000), UINT64_MAX);
	end();
}
END_TEST

START_TEST(only_an_idle_consumer_without_parked_messages_or_a_pause_asks_less_often)
{
	const struct summary summaries[] = {{.next_due_ms = UINT64_MAX}, {.next_due_ms = 90000},
		{.next_due_ms = UINT64_MAX, .parked = 1},
		{.next_due_ms = UINT64_MAX, .pause = bytes_str("paused")}};
	for (size_t i = 0; i < sizeof summaries / sizeof summaries[0]; i++) {
		begin("", 0);
		tasks_note_summary(&s, &summaries[i], NOW_MS - IDLE_AFTER_MS);
		tasks_note_summary(&s, &summaries[i], NOW_MS - 1);
		ck_assert_uint_eq(tasks_next_ms(&s, NOW_MS), NOW_MS + 1999);
		tasks_note_summary(&s, &summaries[i], NOW_MS);
		ck_assert_uint_eq(tasks_next_ms(&s, NOW_MS), NOW_MS + (i == 0 ? 3700 : 2000));
		end();
	}
}
END_TEST

START_TEST(a_second_retry_is_looked_for_unless_the_first_ends_at_once)
{
	for (int has_ended = 0; has_ended <= 1; has_ended++) {
		begin("", 0);
		s.last_summary_ms = NOW_MS;
		tasks_note_taken(&s, 1, NOW_MS);
		ck_assert_int_eq(tasks_next(&s, &facts).task, TASK_NONE);
		facts.now_ms = tasks_next_ms(&s, NOW_MS);
		if (has_ended)
			tasks_note_summary(&s, &(struct summary){.next_due_ms = 9}, NOW_MS);
		ck_assert_int_eq(tasks_next(&s, &facts).task, has_ended ? TASK_NONE : TASK_RETRY);
		tasks_note_taken(&s, has_ended ? 2 : 1, facts.now_ms);
		ck_assert_int_eq(tasks_next(&s, &facts).task, TASK_RETRY);
		end();
	}
}
END_TEST

START_TEST(an_answer_says_when_to_look_for_a_retry_and_which_crashes_remain)
{
	static const struct {
		enum task task;
		enum outcome v;
		uint64_t due_in_ms, retry_in_ms;
		bool has_crash, has_older_retry;
	} rows[] = {
		{TASK_RETRY, OUTCOME_DONE, 10, 10, false, true},
		{TASK_RETRY, OUTCOME_AGAIN, 0, 2, false, false},
		{TASK_RETRY, OUTCOME_BUSY, 0, 0, false, true},
		{TASK_RETRY, OUTCOME_AGAIN, 900, 900, false, false},
		{TASK_RETRY, OUTCOME_CRASHED, 10, 10, true, true},
		{TASK_SUMMARY, OUTCOME_AGAIN, 10, 10, false, true},
		{TASK_CRASH, OUTCOME_AGAIN, 10, 10, true, false},
		{TASK_CRASH, OUTCOME_PARKED, 900, 0, false, true},
	};
	for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
		begin("", OLDER_RETRY | (rows[i].task == TASK_CRASH ? CRASH_DUE : 0));
		struct worker_process p = {.task = rows[i].task, .crash = s.crashes};
		tasks_note_answer(&s, &p, rows[i].v, rows[i].due_in_ms, NOW_MS);
		ck_assert_msg(s.retry_at_ms == NOW_MS + rows[i].retry_in_ms &&
				(s.crashes != NULL) == rows[i].has_crash &&
				s.has_older_retry == rows[i].has_older_retry,
			"row %zu", i);
		end();
	}
}
END_TEST

START_TEST(a_death_is_a_crash_of_a_retry_only_if_the_worker_had_taken_one)
{
	begin("", 0);
	tasks_note_death(&s, &(struct worker_process){.task = TASK_BATCH}, true, "", NOW_MS);
	ck_assert_uint_eq(s.retry_at_ms, UINT64_MAX);
	struct worker_process p = {.task = TASK_RETRY};
	tasks_note_death(&s, &p, true, "", NOW_MS);
	ck_assert_uint_eq(s.retry_at_ms, NOW_MS);
	ck_assert_ptr_null(s.crashes);
	p.retry.parked_id = 7;
	p.retry.token = 9;
	tasks_note_death(&s, &p, true, "killed", NOW_MS);
	ck_assert(s.crashes->retry.parked_id == 7 && s.crashes->retry.token == 9 &&
		s.crashes->timed_out);
	ck_assert_str_eq(s.crashes->detail, "killed");
	end();
}
END_TEST

START_TEST(only_the_end_of_a_batch_is_timed)
{
	struct worker_process p = {.task = TASK_PARK, .since_us = 1000, .n_deliveries = 1};
	begin("", 0);
	tasks_end_batch(&s, &p, false, 1300);
	ck_assert(s.last_batch_us == 0);
	p.task = TASK_BATCH;
	tasks_end_batch(&s, &p, false, 1300);
	ck_assert(s.last_batch_us == 300);
	end();
}
END_TEST

START_TEST(groups_get_a_series_unless_batches_are_ruled_out)
{
	struct config_route *route = &config.defaults;
	begin("", 0);
	config.routes = &route;
	config.n_routes = 1;
	config.group.source = (char[]){"routing_key"};
	facts.wish.batching = BATCHING_SERIES;
	ck_assert_uint_eq(tasks_retry_limit(&s, &facts), 32);
	route->batch_max = 1;
	ck_assert_uint_eq(tasks_retry_limit(&s, &facts), 1);
	end();
	config = (struct config_consumer){0};
}
END_TEST

UNIT_SUITE("consumer/tasks", groups_get_a_series_unless_batches_are_ruled_out,
	a_free_worker_gets_the_task_of_the_table, retries_and_deliveries_take_turns,
	ready_deliveries_are_due_if_a_worker_is_free_and_no_more_are_expected,
	the_timer_is_for_the_next_summary_retry_or_batch,
	only_an_idle_consumer_without_parked_messages_or_a_pause_asks_less_often,
	a_second_retry_is_looked_for_unless_the_first_ends_at_once,
	an_answer_says_when_to_look_for_a_retry_and_which_crashes_remain,
	a_death_is_a_crash_of_a_retry_only_if_the_worker_had_taken_one,
	only_the_end_of_a_batch_is_timed)
