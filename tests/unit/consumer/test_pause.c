/* SPDX-License-Identifier: MIT */
/* Tests when the consumer pauses, and which state it shows. */
#include "consumer/internal.h"

#include "base/log.h"
#include "unit.h"

enum { NOW_MS = 100000, PATIENCE_MS = 20000 };

/* If no condition is set, the consumer consumes and has a ready worker and a delivery. */
enum condition {
	NO_WORKER = 1 << 0, /* No worker has been ready for just under two seconds. */
	NO_WORKER_2S = 1 << 1,
	NO_WORKER_LONG = 1 << 2, /* No worker has been ready for PATIENCE_MS. */
	TROUBLE = 1 << 3,
	BUSY = 1 << 4,
	SUMMARIZING = 1 << 5,
	NO_SUMMARY = 1 << 6,
	NOTHING_TO_DO = 1 << 7,
	IS_ON = 1 << 8,
	AWAITS = 1 << 9,
	OPERATOR = 1 << 10,
	OPERATOR_OLD = 1 << 11, /* The operator's pause was read 15 s ago. */
	FULL = 1 << 12,
	BREAKER = 1 << 13,
	HELD = 1 << 14,
	DRAINING = 1 << 15,
	IDLE = 1 << 16,
	CLOSED = 1 << 17,
	FAILED = 1 << 18, /* The connection was closed with an error. */
	NEAR_LIMIT = 1 << 19,
	UNPARKED = 1 << 20, /* The last connection ended with messages near the limit. */
};

static const struct config_consumer config;
static struct stats_slot slot;
static struct limits limits;
static struct pause p;
static struct limit_facts facts;

static uint64_t no_worker_since_ms(unsigned is)
{
	if (is & NO_WORKER_LONG)
		return NOW_MS - PATIENCE_MS;
	if (is & NO_WORKER_2S)
		return NOW_MS - 2000;
	return is & NO_WORKER ? NOW_MS - 1999 : 0;
}

static void begin(unsigned is)
{
	log_init(L_ERROR, LOG_LOGFMT);
	memset(&slot, 0, sizeof slot);
	limits = (struct limits){.breaker = {.is_full = is & FULL, .is_open = is & BREAKER},
		.config = &config,
		.slow_start = {.n_unparked = !!(is & UNPARKED)},
		.backpressure.reason = "429"};
	if (is & HELD)
		backpressure_refused(&limits.backpressure, 1000, false, NOW_MS);
	p = (struct pause){.queue = "q",
		.slot = &slot,
		.is_on = is & (IS_ON | AWAITS),
		.awaits_success = is & AWAITS,
		.no_worker_since_ms = no_worker_since_ms(is)};
	if (is & (OPERATOR | OPERATOR_OLD))
		pause_note_operator(
			&p, bytes_str("by ann"), NOW_MS - (is & OPERATOR ? 14999 : 15000));
	facts = (struct limit_facts){
		.now_ms = NOW_MS,
		.workers = {.ready = p.no_worker_since_ms == 0,
			.busy = !!(is & (BUSY | SUMMARIZING)),
			.summarizing = !!(is & SUMMARIZING)},
		.trouble = is & TROUBLE ? "no database" : NULL,
		.has_summary = !(is & NO_SUMMARY),
		.n_to_do = !(is & NOTHING_TO_DO),
		.n_near_limit = !!(is & NEAR_LIMIT),
		.is_open = !(is & (CLOSED | FAILED)),
		.is_consuming = !(is & (CLOSED | FAILED | IDLE)),
		.is_accepted = !(is & (CLOSED | FAILED | IDLE)),
		.error = is & FAILED ? "refused" : "",
		.patience_ms = PATIENCE_MS,
	};
}

static uint64_t timer_at(uint64_t now_ms)
{
	return limit_of_outage(&p, &(struct limit_facts){.now_ms = now_ms, .error = ""}).until_ms;
}

START_TEST(the_consumer_pauses_as_the_table_says)
{
	static const struct {
		unsigned conditions;
		enum pause_action action;
		bool is_on, awaits_success;
	} rows[] = {
		{0, PAUSE_NONE, false, false},
		{BREAKER | HELD, PAUSE_NONE, false, false},
		{NO_WORKER, PAUSE_NONE, false, false},
		{NO_WORKER | IDLE, PAUSE_WAIT, false, false},
		{NO_WORKER_2S, PAUSE_WAIT, true, true},
		{NO_WORKER_LONG, PAUSE_GIVE_BACK, true, true},
		{NO_WORKER_LONG | BUSY, PAUSE_WAIT, true, true},
		{NO_WORKER_LONG | NEAR_LIMIT, PAUSE_GIVE_BACK, true, true},
		{NO_WORKER_LONG | OPERATOR, PAUSE_WAIT, false, false},
		{FULL, PAUSE_WAIT, true, false},
		{FULL | IS_ON, PAUSE_WAIT, true, false},
		{FULL | IDLE, PAUSE_WAIT, false, false},
		{OPERATOR, PAUSE_WAIT, false, false},
		{OPERATOR | IS_ON, PAUSE_WAIT, true, false},
		{IS_ON, PAUSE_ENDED, false, false},
		{IS_ON | IDLE, PAUSE_NONE, false, false},
		{AWAITS, PAUSE_WAIT, true, true},
		{AWAITS | NOTHING_TO_DO, PAUSE_ENDED, false, false},
	};
	for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
		begin(rows[i].conditions);
		const bool begins = !p.is_on && rows[i].is_on;
		ck_assert_msg(pause_update(&p, limits.breaker.is_full, &facts) == rows[i].action &&
				p.is_on == rows[i].is_on &&
				p.awaits_success == rows[i].awaits_success &&
				stats_get(&slot, STATS_pauses) == begins,
			"row %zu", i);
	}
}
END_TEST

START_TEST(the_time_without_a_worker_runs_from_the_first_step_without_one)
{
	begin(OPERATOR);
	facts.workers.ready = 0;
	for (; facts.now_ms <= NOW_MS + 1000; facts.now_ms += 1000) {
		(void)pause_update(&p, limits.breaker.is_full, &facts);
		ck_assert_uint_eq(timer_at(facts.now_ms), NOW_MS + 2000);
	}
	ck_assert_uint_eq(timer_at(NOW_MS + 2000), UINT64_MAX);
	facts.workers.ready = 1;
	(void)pause_update(&p, limits.breaker.is_full, &facts);
	ck_assert_uint_eq(timer_at(NOW_MS), UINT64_MAX);
}
END_TEST

START_TEST(an_empty_text_ends_the_pause_of_an_operator)
{
	begin(OPERATOR);
	ck_assert(limit_of_operator(&p, &facts).holds_retries);
	pause_note_operator(&p, bytes_str(""), NOW_MS);
	ck_assert_int_eq(pause_update(&p, limits.breaker.is_full, &facts), PAUSE_NONE);
}
END_TEST

START_TEST(a_consumer_is_stalled_if_messages_wait_unusually_long)
{
	static const struct {
		uint32_t to_do, busy, queued, rate, usual_s, for_s, stalled_s;
	} rows[] = {{2, 1, 0, 0, 0, 9, 0}, {2, 1, 0, 0, 0, 10, 10}, {1, 1, 0, 0, 0, 20, 0},
		{1, 1, 1, 0, 0, 20, 20}, {1, 0, 0, 0, 0, 20, 20}, {0, 0, 5, 0, 0, 20, 0},
		{2, 0, 0, 1, 0, 20, 0}, {2, 1, 0, 1, 0, 20, 20}, {2, 1, 0, 0, 5, 19, 0},
		{2, 1, 0, 0, 5, 20, 20}, {2, 1, 0, 0, 25, 30, 30}};
	for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
		const struct config_consumer options = {
			.handler_timeout_ms = 30000, .rate.messages = rows[i].rate};
		const struct status_facts shown = {.n_queued = rows[i].queued};
		struct status status = {.slot = &slot, .config = &options};
		begin(rows[i].busy != 0 ? BUSY : 0);
		facts.n_to_do = rows[i].to_do;
		status_note_progress(&status, (NOW_MS - rows[i].usual_s * 1000ull) * 1000, NOW_MS);
		status_update(&status, &facts, &shown);
		facts.now_ms += rows[i].for_s * 1000ull;
		struct status_facts restarting = shown;
		restarting.reason.state = CONSUMER_NO_WORKER;
		restarting.reason.text = "the worker has ended";
		status_update(&status, &facts, &restarting);
		ck_assert_uint_eq(stats_get(&slot, STATS_stalled_s), 0);
		status_update(&status, &facts, &shown);
		ck_assert_msg(stats_get(&slot, STATS_stalled_s) == rows[i].stalled_s, "row %zu", i);
		status_note_progress(&status, 0, facts.now_ms);
		status_update(&status, &facts, &shown);
		ck_assert_uint_eq(stats_get(&slot, STATS_stalled_s), 0);
	}
}
END_TEST

START_TEST(the_state_is_that_of_the_table)
{
	static const char full[] = "parked.max is reached: see inboxctl parked";
	static const struct {
		unsigned conditions;
		enum consumer_state state;
		const char *reason;
	} rows[] = {
		{0, CONSUMER_CONSUMING, ""},
		{DRAINING | OPERATOR | FULL, CONSUMER_DRAINING, ""},
		{OPERATOR | FULL | FAILED, CONSUMER_PAUSED_BY_OPERATOR, "by ann"},
		{OPERATOR | BUSY, CONSUMER_PAUSING, "by ann"},
		{OPERATOR | SUMMARIZING, CONSUMER_PAUSED_BY_OPERATOR, "by ann"},
		{OPERATOR_OLD, CONSUMER_PAUSED_BY_OPERATOR, "by ann"},
		{OPERATOR | NO_WORKER | IDLE, CONSUMER_PAUSED_BY_OPERATOR, "by ann"},
		{OPERATOR_OLD | NO_WORKER | IDLE | TROUBLE, CONSUMER_NO_WORKER, "no database"},
		{FULL | IS_ON | NO_SUMMARY, CONSUMER_PARKED_FULL, full},
		{NO_SUMMARY | NO_WORKER | IDLE, CONSUMER_STARTING, ""},
		{NO_SUMMARY | NO_WORKER | IDLE | TROUBLE, CONSUMER_NO_WORKER, "no database"},
		{NO_WORKER, CONSUMER_CONSUMING, ""},
		{IS_ON | BREAKER, CONSUMER_NO_WORKER, "no worker is running"},
		{IS_ON | CLOSED, CONSUMER_NO_WORKER, "no worker is running"},
		{IS_ON | FAILED, CONSUMER_CONNECTING, "refused"},
		{NO_WORKER | CLOSED, CONSUMER_CONNECTING, ""},
		{BREAKER | HELD, CONSUMER_BREAKER_OPEN,
			"messages were parked one after another, so one is tried at a time"},
		{HELD, CONSUMER_HELD_BACK, "429; a message is tried in 1 s"},
		{HELD | UNPARKED | IDLE, CONSUMER_CONNECTING,
			"connections keep ending; messages near the delivery limit are taken again "
			"when no handler runs"},
		{FULL | NO_SUMMARY | BREAKER | HELD | FAILED, CONSUMER_CONNECTING, "refused"},
		{IDLE, CONSUMER_CONNECTING, ""},
	};
	for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
		begin(rows[i].conditions);
		limits.pause = p;
		const struct status_facts shown = {
			.reason = limits_strictest(&limits, &facts).reason,
			.is_draining = rows[i].conditions & DRAINING};
		status_update(&(struct status){.slot = &slot, .config = &config}, &facts, &shown);
		const uint64_t state = stats_get(&slot, STATS_state);
		ck_assert_msg(state == rows[i].state && strcmp(slot.trouble, rows[i].reason) == 0,
			"row %zu: state %d, %s", i, (int)state, slot.trouble);
	}
}
END_TEST

UNIT_SUITE("consumer/pause", the_consumer_pauses_as_the_table_says,
	the_time_without_a_worker_runs_from_the_first_step_without_one,
	an_empty_text_ends_the_pause_of_an_operator,
	a_consumer_is_stalled_if_messages_wait_unusually_long, the_state_is_that_of_the_table)
