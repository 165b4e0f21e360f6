/* SPDX-License-Identifier: MIT */
/* Tests all limits together. */
#include "consumer/limits/limits.h"

#include "base/log.h"
#include "unit.h"

enum { NOW_MS = 100000, PAUSE_MS = 30000 };

static char queue[] = "q";
static struct config_broker broker = {.consumer_timeout_ms = 60000};
static struct config_consumer config;
static struct stats_slot slot;
static struct limits t;

static void begin(void)
{
	log_init(L_ERROR, LOG_LOGFMT);
	memset(&slot, 0, sizeof slot);
	config = (struct config_consumer){.queue = queue,
		.broker = &broker,
		.workers = 2,
		.prefetch = 100,
		.breaker_failures = 2,
		.breaker_pause_ms = PAUSE_MS,
		.parked_max = 10};
	limits_init(&t, &config, &slot, 1);
}

static void open_breaker(void)
{
	limits_note_outcome(&t, 1, OUTCOME_PARKED, NOW_MS);
	limits_note_outcome(&t, 2, OUTCOME_PARKED, NOW_MS);
	ck_assert(t.breaker.is_open);
}

static void refuse(uint64_t least_ms)
{
	const struct notice m = {FROM_HELD_BACK, .held_back = {least_ms, false, bytes_str("429")}};
	limits_note_refusal(&t, &m, NOW_MS);
}

static struct limit limit_at(size_t n_to_do, bool has_free_worker, uint64_t now_ms)
{
	const struct limit_facts f = {.now_ms = now_ms,
		.exact_us = now_ms * 1000,
		.workers.free = has_free_worker,
		.n_to_do = n_to_do,
		.is_open = true,
		.has_summary = true};
	return limits_strictest(&t, &f);
}

enum cause { OPERATOR = 1, FULL = 2, BREAKER = 4, BUSY = 8, NEW = 16, RATE = 32, CALLS = 64 };

static void begin_with(unsigned causes)
{
	begin();
	config.concurrency = causes & CALLS ? 8 : 1;
	t.slow_start.is_over = !(causes & NEW);
	if (causes & OPERATOR)
		pause_note_operator(&t.pause, bytes_str("by ann"), NOW_MS);
	if (causes & FULL)
		limits_check_parked(&t, config.parked_max);
	if (causes & BREAKER)
		open_breaker();
	if (causes & BUSY)
		refuse(5000);
	if (causes & RATE)
		rate_limit_init(&t.rate_limit, (struct config_rate){1000, 1000});
}

START_TEST(each_member_is_the_strictest_of_all_causes)
{
	enum { ANY = -1, NONE = -1 };
	static const struct {
		unsigned causes;
		enum allowed deliveries;
		int room, last_lane, prefetch, for_ms, state;
	} rows[] = {
		{0, ALLOW_ALL, ANY, LANE_DELAYED, 100, NONE, NONE},
		{NEW, ALLOW_ALL, ANY, LANE_DELAYED, 10, NONE, NONE},
		{RATE, ALLOW_ALL, 20, LANE_DELAYED, 100, NONE, NONE},
		{RATE | CALLS | NEW, ALLOW_ALL, 8, LANE_DELAYED, 10, NONE, NONE},
		{OPERATOR, ALLOW_LARGE, ANY, NONE, 100, NONE, CONSUMER_PAUSED_BY_OPERATOR},
		{FULL, ALLOW_NEAR_LIMIT, ANY, LANE_AWAITED, 100, NONE, CONSUMER_PARKED_FULL},
		{BUSY, ALLOW_WAITING, ANY, NONE, 100, 5000, CONSUMER_HELD_BACK},
		{BREAKER, ALLOW_NEAR_LIMIT, 1, LANE_RETRY, 0, PAUSE_MS, CONSUMER_BREAKER_OPEN},
		{BREAKER | BUSY | RATE, ALLOW_NEAR_LIMIT, 1, NONE, 0, 5000, CONSUMER_BREAKER_OPEN},
		{BREAKER | FULL, ALLOW_NEAR_LIMIT, 1, LANE_RETRY, 0, PAUSE_MS,
			CONSUMER_PARKED_FULL},
		{~0u, ALLOW_NEAR_LIMIT, 1, NONE, 0, 5000, CONSUMER_PAUSED_BY_OPERATOR},
	};
	for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
		begin_with(rows[i].causes);
		const struct limit l = limit_at(0, true, NOW_MS);
		const int last_lane = l.holds_retries ? NONE : (int)l.last_lane;
		const int for_ms = l.until_ms == UINT64_MAX ? NONE : (int)(l.until_ms - NOW_MS);
		const int state = l.reason.text == NULL ? NONE : (int)l.reason.state;
		ck_assert_msg(l.deliveries == rows[i].deliveries && (int)l.room == rows[i].room &&
				last_lane == rows[i].last_lane && l.prefetch == rows[i].prefetch &&
				for_ms == rows[i].for_ms && state == rows[i].state,
			"row %zu", i);
		ck_assert_int_eq(l.holds_widening, (rows[i].causes & (BREAKER | NEW)) != 0);
		ck_assert_int_eq(l.is_tentative, (rows[i].causes & BREAKER) != 0);
	}
}
END_TEST

START_TEST(each_newly_parked_message_is_counted_but_only_failures_open_the_breaker)
{
	for (enum outcome v = 0; v < OUTCOME_COUNT; v++) {
		bool is_failure = v == OUTCOME_PARKED || v == OUTCOME_INVALID;
		bool is_parked = is_failure || v == OUTCOME_PARKED_DUE || v == OUTCOME_BEHIND ||
			v == OUTCOME_SET_BACK || v == OUTCOME_UNROUTED || v == OUTCOME_OWN_FAILURE;
		begin();
		for (uint64_t tag = 1; tag <= 3; tag++)
			limits_note_outcome(&t, tag, v, NOW_MS);
		limits_check_parked(&t, PARKED_NOT_COUNTED);
		ck_assert_uint_eq(stats_get(&slot, STATS_parked), is_parked ? 3 : 0);
		ck_assert_int_eq(limits_strictest(&t, &(struct limit_facts){NOW_MS}).is_tentative,
			is_failure);
		ck_assert_uint_eq(stats_get(&slot, STATS_pauses), is_failure);
	}
}
END_TEST

START_TEST(the_count_of_the_database_replaces_our_own)
{
	begin();
	limits_check_parked(&t, 9);
	ck_assert(!t.breaker.is_full);
	limits_note_outcome(&t, 1, OUTCOME_BEHIND, NOW_MS);
	limits_check_parked(&t, PARKED_NOT_COUNTED);
	ck_assert(t.breaker.is_full);
	limits_check_parked(&t, 2);
	ck_assert(!t.breaker.is_full);
	ck_assert_uint_eq(stats_get(&slot, STATS_parked), 2);
}
END_TEST

START_TEST(a_retry_that_is_done_closes_an_open_breaker)
{
	begin();
	limits_note_outcome(&t, 1, OUTCOME_PARKED, NOW_MS);
	limits_note_outcome(&t, 2, OUTCOME_PARKED, NOW_MS);
	limits_note_answer(&t, true, OUTCOME_PARKED, NOW_MS);
	ck_assert(t.breaker.is_open);
	limits_note_answer(&t, true, OUTCOME_DONE, NOW_MS);
	ck_assert(!t.breaker.is_open);
}
END_TEST

START_TEST(a_refusal_holds_the_consumer_until_a_retry_has_run)
{
	begin();
	refuse(5000);
	ck_assert_str_eq(t.backpressure.reason, "429");
	ck_assert_uint_eq(stats_get(&slot, STATS_held_back), 1);
	ck_assert_uint_eq(limit_at(0, true, NOW_MS).until_ms, NOW_MS + 5000);
	limits_note_answer(&t, false, OUTCOME_PARKED, NOW_MS + 5000);
	limits_note_answer(&t, true, OUTCOME_AGAIN, NOW_MS + 5000);
	ck_assert(t.backpressure.awaits_answer);
	limits_note_answer(&t, true, OUTCOME_PARKED, NOW_MS + 5000);
	ck_assert(!t.backpressure.awaits_answer);
}
END_TEST

START_TEST(the_prefetch_is_that_of_the_slow_start_unless_another_limit_is_stricter)
{
	begin();
	ck_assert_uint_eq(limit_at(0, false, NOW_MS).prefetch, 0);
	ck_assert_uint_eq(limit_at(0, true, NOW_MS).prefetch, 10);
	t.slow_start.is_over = true;
	ck_assert_uint_eq(limit_at(5, true, NOW_MS).prefetch, 100);
	open_breaker();
	ck_assert_uint_eq(limit_at(0, true, NOW_MS).until_ms, NOW_MS + PAUSE_MS);
	ck_assert_uint_eq(limit_at(0, true, NOW_MS + PAUSE_MS).until_ms, UINT64_MAX);
	ck_assert_uint_eq(limit_at(0, true, NOW_MS + PAUSE_MS - 1).prefetch, 0);
	ck_assert_uint_eq(limit_at(0, true, NOW_MS + PAUSE_MS).prefetch, 1);
	ck_assert_uint_eq(limit_at(1, true, NOW_MS + PAUSE_MS).prefetch, 0);
	config.stream = true;
	ck_assert_uint_eq(limit_at(1, true, NOW_MS).prefetch, 100);
	refuse(50000);
	ck_assert(backpressure_gives_back(&t.backpressure, NOW_MS, NOW_MS));
	ck_assert_uint_eq(limit_at(0, true, NOW_MS).prefetch, 0);
	ck_assert_uint_eq(limit_at(0, true, NOW_MS + 50000).prefetch, 1);
}
END_TEST

START_TEST(with_an_order_to_keep_no_connection_begins_with_a_part_of_the_prefetch)
{
	begin();
	config.workers = 1;
	limits_init(&t, &config, &slot, 1);
	open_breaker();
	ck_assert_uint_eq(limit_at(0, true, NOW_MS).prefetch, 0);
	ck_assert_uint_eq(limit_at(0, true, NOW_MS + PAUSE_MS).prefetch, 100);
	slow_start_update(
		&t.slow_start, &(struct limit_facts){.now_ms = NOW_MS, .is_accepted = true});
	ck_assert_uint_eq(limit_at(0, true, NOW_MS + PAUSE_MS).prefetch, 1);
	limits_connection_ended(&t, false, NOW_MS);
	ck_assert_uint_eq(limit_at(0, true, NOW_MS + PAUSE_MS).prefetch, 100);
	const struct limit_facts classic = {.now_ms = NOW_MS + PAUSE_MS, .is_uncounted = true};
	slow_start_update(&t.slow_start, &classic);
	ck_assert_uint_eq(limits_strictest(&t, &classic).prefetch, 1);
}
END_TEST

START_TEST(the_cap_is_the_work_of_a_second)
{
	static const struct {
		const char *name;
		uint32_t concurrency, batch_ms, before, took_ms, settled, held, blocked, after;
	} rows[] = {
		{"steady", 1, 100, 10, 1000, 10, 10, 0, 10},
		{"a little faster", 1, 100, 10, 1000, 14, 10, 0, 10},
		{"too early to tell", 1, 100, 10, 5, 19, 10, 0, 10},
		{"faster", 1, 100, 10, 500, 20, 10, 0, 40},
		{"much faster", 1, 100, 10, 0, 20, 10, 0, 80},
		{"at most the prefetch", 1, 100, 80, 10, 160, 80, 0, 100},
		{"slower", 1, 100, 100, 1000, 12, 100, 0, 12},
		{"two for each worker", 1, 100, 100, 1000, 1, 100, 0, 4},
		{"two for each call", 8, 100, 100, 1000, 1, 100, 0, 32},
		{"long batches", 1, 1000, 100, 4000, 90, 100, 0, 100},
		{"stalled", 1, 100, 100, 1000, 0, 100, 0, 100},
		{"blocked", 1, 100, 10, 1000, 0, 10, 10, 24},
		{"idle after fast work", 1, 100, 100, 1000, 0, 0, 0, 10},
		{"idle after slow work", 1, 100, 4, 1000, 0, 0, 0, 4},
	};
	for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
		begin();
		config.is_prefetch_default = true;
		config.concurrency = rows[i].concurrency;
		config.batch_time_ms = rows[i].batch_ms;
		limits_init(&t, &config, &slot, 1);
		t.pace.cap = (uint16_t)rows[i].before;
		pace_update(&t.pace, 7, 0, &(struct limit_facts){.now_ms = NOW_MS, .n_held = 1});
		const struct limit_facts f = {
			.now_ms = NOW_MS + rows[i].took_ms, .n_held = rows[i].held};
		pace_update(&t.pace, 7 + rows[i].settled, rows[i].blocked, &f);
		const unsigned cap = limits_strictest(&t, &f).cap;
		ck_assert_msg(cap == rows[i].after, "%s: %u", rows[i].name, cap);
	}
}
END_TEST

START_TEST(only_a_default_prefetch_without_a_stated_order_has_a_cap)
{
	enum { SET, STREAM, SINGLE_ACTIVE, PLAIN };
	static char name[] = "x-single-active-consumer";
	static struct config_argument single = {.name = name, .kind = ARGUMENT_BOOL};
	for (int i = SET; i <= PLAIN; i++) {
		begin();
		config.is_prefetch_default = i != SET;
		config.stream = i == STREAM;
		single.integer = i == SINGLE_ACTIVE;
		config.topology.arguments = &single;
		config.topology.n_arguments = 1;
		limits_init(&t, &config, &slot, 1);
		ck_assert_uint_eq(limit_at(0, true, NOW_MS).cap, i == PLAIN ? 10 : UINT16_MAX);
	}
}
END_TEST

UNIT_SUITE("consumer/limits", each_member_is_the_strictest_of_all_causes,
	the_cap_is_the_work_of_a_second, only_a_default_prefetch_without_a_stated_order_has_a_cap,
	with_an_order_to_keep_no_connection_begins_with_a_part_of_the_prefetch,
	each_newly_parked_message_is_counted_but_only_failures_open_the_breaker,
	the_count_of_the_database_replaces_our_own, a_retry_that_is_done_closes_an_open_breaker,
	a_refusal_holds_the_consumer_until_a_retry_has_run,
	the_prefetch_is_that_of_the_slow_start_unless_another_limit_is_stricter)
