/* SPDX-License-Identifier: MIT */
/* Breaker, hold and probation together. */
#include "consumer/limits/limits.h"

#include "base/fd.h"
#include "base/log.h"
#include "unit.h"

enum { NOW_MS = 100000, PAUSE_MS = 30000 };

static char queue[] = "q";
static struct config_broker broker = {.consumer_timeout_ms = 60000};
static struct config_consumer config;
static struct stats_slot slot;
static struct throttle t;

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
	throttle_init(&t, &config, &slot, 1);
}

static void open_breaker(void)
{
	throttle_note_outcome(&t, 1, OUTCOME_PARKED, NOW_MS);
	throttle_note_outcome(&t, 2, OUTCOME_PARKED, NOW_MS);
	ck_assert(t.breaker.is_open);
}

static void refuse(uint64_t least_ms)
{
	AUTO(buf) struct buf frame = {0};
	buf_add_u64(&frame, least_ms);
	buf_add_byte(&frame, 0);
	buf_add_str(&frame, "429");
	struct reader r = reader_of(buf_bytes(&frame));
	throttle_note_refusal(&t, &r, NOW_MS);
}

START_TEST(each_newly_parked_message_is_counted_but_only_failures_open_the_breaker)
{
	for (enum outcome v = 0; v < OUTCOME_COUNT; v++) {
		bool is_failure = v == OUTCOME_PARKED;
		bool is_parked = is_failure || v == OUTCOME_PARKED_DUE || v == OUTCOME_BEHIND ||
			v == OUTCOME_SET_BACK || v == OUTCOME_UNROUTED;
		begin();
		for (uint64_t tag = 1; tag <= 3; tag++)
			throttle_note_outcome(&t, tag, v, NOW_MS);
		throttle_check_parked(&t, PARKED_NOT_COUNTED);
		ck_assert_uint_eq(stats_get(&slot, STATS_parked), is_parked ? 3 : 0);
		ck_assert_uint_eq(stats_get(&slot, STATS_breaker_opened), is_failure);
		ck_assert_uint_eq(stats_get(&slot, STATS_pauses), is_failure);
	}
}
END_TEST

START_TEST(the_count_of_the_database_replaces_our_own)
{
	begin();
	throttle_check_parked(&t, 9);
	ck_assert(!t.breaker.is_full);
	throttle_note_outcome(&t, 1, OUTCOME_BEHIND, NOW_MS);
	throttle_check_parked(&t, PARKED_NOT_COUNTED);
	ck_assert(t.breaker.is_full);
	throttle_check_parked(&t, 2);
	ck_assert(!t.breaker.is_full);
	ck_assert_uint_eq(stats_get(&slot, STATS_parked), 2);
}
END_TEST

START_TEST(a_retry_that_is_done_closes_an_open_breaker_but_ends_no_row_of_failures)
{
	begin();
	throttle_note_outcome(&t, 1, OUTCOME_PARKED, NOW_MS);
	throttle_note_answer(&t, true, OUTCOME_DONE, NOW_MS);
	throttle_note_outcome(&t, 2, OUTCOME_PARKED, NOW_MS);
	throttle_note_answer(&t, true, OUTCOME_PARKED, NOW_MS);
	ck_assert(t.breaker.is_open);
	throttle_note_answer(&t, true, OUTCOME_DONE, NOW_MS);
	ck_assert(!t.breaker.is_open);
}
END_TEST

START_TEST(a_refusal_holds_the_consumer_until_a_retry_has_run)
{
	begin();
	refuse(5000);
	ck_assert_str_eq(t.hold_reason, "429");
	ck_assert_uint_eq(stats_get(&slot, STATS_held_back), 1);
	ck_assert_uint_eq(throttle_next_ms(&t, NOW_MS), NOW_MS + 5000);
	throttle_note_answer(&t, false, OUTCOME_PARKED, NOW_MS + 5000);
	throttle_note_answer(&t, true, OUTCOME_AGAIN, NOW_MS + 5000);
	ck_assert(t.hold.awaits_answer);
	throttle_note_answer(&t, true, OUTCOME_PARKED, NOW_MS + 5000);
	ck_assert(!t.hold.awaits_answer);
}
END_TEST

START_TEST(the_prefetch_is_that_of_probation_unless_breaker_or_hold_allow_less)
{
	begin();
	ck_assert_uint_eq(throttle_prefetch(&t, 0, false, NOW_MS), 0);
	ck_assert_uint_eq(throttle_prefetch(&t, 0, true, NOW_MS), 10);
	t.probation.is_over = true;
	ck_assert_uint_eq(throttle_prefetch(&t, 5, true, NOW_MS), 100);
	open_breaker();
	ck_assert_uint_eq(throttle_next_ms(&t, NOW_MS), NOW_MS + PAUSE_MS);
	ck_assert_uint_eq(throttle_next_ms(&t, NOW_MS + PAUSE_MS), UINT64_MAX);
	ck_assert_uint_eq(throttle_prefetch(&t, 0, true, NOW_MS + PAUSE_MS - 1), 0);
	ck_assert_uint_eq(throttle_prefetch(&t, 0, true, NOW_MS + PAUSE_MS), 1);
	ck_assert_uint_eq(throttle_prefetch(&t, 1, true, NOW_MS + PAUSE_MS), 0);
	config.stream = true;
	ck_assert_uint_eq(throttle_prefetch(&t, 1, true, NOW_MS), 100);
	refuse(50000);
	ck_assert(hold_gives_back(&t.hold, NOW_MS, NOW_MS));
	ck_assert_uint_eq(throttle_prefetch(&t, 0, true, NOW_MS), 0);
	ck_assert_uint_eq(throttle_prefetch(&t, 0, true, NOW_MS + 50000), 1);
}
END_TEST

START_TEST(with_an_order_to_keep_no_connection_begins_with_a_part_of_the_prefetch)
{
	begin();
	config.workers = 1;
	throttle_init(&t, &config, &slot, 1);
	open_breaker();
	ck_assert_uint_eq(throttle_prefetch(&t, 0, true, NOW_MS), 0);
	ck_assert_uint_eq(throttle_prefetch(&t, 0, true, NOW_MS + PAUSE_MS), 100);
	probation_update(
		&t.probation, &(struct probation_facts){.now_ms = NOW_MS, .is_consuming = true});
	ck_assert_uint_eq(throttle_prefetch(&t, 0, true, NOW_MS + PAUSE_MS), 1);
	throttle_connection_ended(&t, false, NOW_MS);
	ck_assert_uint_eq(throttle_prefetch(&t, 0, true, NOW_MS + PAUSE_MS), 100);
	probation_update(&t.probation, &(struct probation_facts){.is_needless = true});
	ck_assert_uint_eq(throttle_prefetch(&t, 0, true, NOW_MS + PAUSE_MS), 1);
}
END_TEST

UNIT_SUITE("consumer/limits",
	with_an_order_to_keep_no_connection_begins_with_a_part_of_the_prefetch,
	each_newly_parked_message_is_counted_but_only_failures_open_the_breaker,
	the_count_of_the_database_replaces_our_own,
	a_retry_that_is_done_closes_an_open_breaker_but_ends_no_row_of_failures,
	a_refusal_holds_the_consumer_until_a_retry_has_run,
	the_prefetch_is_that_of_probation_unless_breaker_or_hold_allow_less)
