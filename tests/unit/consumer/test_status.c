/* SPDX-License-Identifier: MIT */
/* Tests the state and the gauges that a consumer writes to shared memory. */
#include "consumer/internal.h"

#include "base/log.h"
#include "unit.h"

enum { NOW_MS = 100000 };

static const struct config_consumer config;
static struct stats_slot slot;
static struct limits limits;
static struct limit_facts state;
static struct status r;

static void begin(void)
{
	log_init(L_ERROR, LOG_LOGFMT);
	memset(&slot, 0, sizeof slot);
	limits = (struct limits){.config = &config, .backpressure.reason = "429"};
	state = (struct limit_facts){.now_ms = NOW_MS,
		.has_summary = true,
		.n_held = 3,
		.is_open = true,
		.is_accepted = true,
		.error = ""};
	r = (struct status){.config = &config, .slot = &slot};
}

static void step(uint64_t running_ms)
{
	const struct status_facts facts = {.reason = limits_strictest(&limits, &state).reason,
		.n_queued = 70,
		.running_us = running_ms * 1000,
		.last_batch_us = 20000};
	status_update(&r, &state, &facts);
}

START_TEST(each_step_sets_state_and_gauges)
{
	begin();
	step(19);
	ck_assert_uint_eq(stats_get(&slot, STATS_state), CONSUMER_CONSUMING);
	ck_assert_uint_eq(stats_get(&slot, STATS_broker_up), 1);
	ck_assert_uint_eq(stats_get(&slot, STATS_queued), 70);
	ck_assert_uint_eq(stats_get(&slot, STATS_in_flight), 3);
	ck_assert_uint_eq(stats_get(&slot, STATS_batch_ms), 20);
	step(21);
	ck_assert_uint_eq(stats_get(&slot, STATS_batch_ms), 21);
	ck_assert_uint_eq(stats_get(&slot, STATS_progress), 2);
}
END_TEST

START_TEST(a_hold_says_when_a_message_is_tried)
{
	begin();
	backpressure_refused(&limits.backpressure, 2001, false, NOW_MS);
	step(0);
	ck_assert_uint_eq(stats_get(&slot, STATS_state), CONSUMER_HELD_BACK);
	ck_assert_str_eq(slot.trouble, "429; a message is tried in 3 s");
	state.now_ms += 2001;
	state.workers.busy = 1;
	step(0);
	ck_assert_str_eq(slot.trouble, "429; a message is tried in 0 s");
}
END_TEST

START_TEST(a_slow_batch_is_logged_once_in_five_minutes)
{
	begin();
	step(9999);
	ck_assert_uint_eq(r.slow_log_at_ms, 0);
	step(10000);
	state.now_ms += 299999;
	step(10000);
	ck_assert_uint_eq(r.slow_log_at_ms, NOW_MS + 300000);
	state.now_ms++;
	step(10000);
	ck_assert_uint_eq(r.slow_log_at_ms, NOW_MS + 600000);
}
END_TEST

static bool grows_with(uint64_t n_queued)
{
	state.now_ms += 5000;
	stats_add(&slot, STATS_acked, 1);
	status_update(&r, &state, &(struct status_facts){.n_queued = n_queued});
	return stats_get(&slot, STATS_backlog_grows) != 0;
}

START_TEST(a_backlog_grows_only_between_two_samples_of_a_working_consumer)
{
	begin();
	ck_assert(!grows_with(0));
	ck_assert(!grows_with(900));
	ck_assert(grows_with(1000));
	ck_assert(!grows_with(999));
	ck_assert(!grows_with(STATS_UNKNOWN));
	state.is_accepted = false;
	ck_assert(!grows_with(2000));
	state.is_accepted = true;
	ck_assert(!grows_with(3000));
	ck_assert(grows_with(4000));
}
END_TEST

UNIT_SUITE("consumer/status", each_step_sets_state_and_gauges, a_hold_says_when_a_message_is_tried,
	a_slow_batch_is_logged_once_in_five_minutes,
	a_backlog_grows_only_between_two_samples_of_a_working_consumer)
