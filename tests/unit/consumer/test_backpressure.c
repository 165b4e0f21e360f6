/* SPDX-License-Identifier: MIT */
#include "consumer/limits/backpressure.h"

#include "unit.h"

static struct hold h;

static void begin(void)
{
	h = (struct hold){.n_workers = 4, .cap_ms = 5000, .timeout_ms = 60000};
}

static uint32_t room_at(bool is_retry, uint64_t now_ms)
{
	uint32_t n = 0;
	while (n < h.n_workers && hold_lets_through(&h, is_retry, n, now_ms))
		n++;
	return n;
}

START_TEST(after_a_hold_each_success_lets_one_more_worker_begin)
{
	begin();
	ck_assert_uint_eq(room_at(false, 0), 4);
	hold_refused(&h, 0, false, 100);
	hold_answered(&h, true, 200); /* it had begun before */
	ck_assert_uint_eq(room_at(false, 1099) + room_at(true, 1099), 0);
	hold_answered(&h, false, 1100);
	for (uint32_t n = 1; n <= 4; n++) {
		ck_assert_uint_eq(room_at(false, 1100), n);
		ck_assert_uint_eq(room_at(true, 1100), n);
		hold_answered(&h, true, 1100);
	}
	ck_assert_uint_eq(h.room, 0);
}
END_TEST

static void done(uint32_t n, uint64_t now_ms)
{
	while (n-- != 0)
		hold_answered(&h, true, now_ms);
}

START_TEST(after_a_single_hold_as_many_calls_begin_as_the_other_side_has_taken)
{
	static const struct {
		uint32_t before, during, holds, room;
	} rounds[] = {
		{900, 0, 1, 200}, {40, 80, 1, 121}, {4, 0, 1, 5}, {0, 0, 1, 2}, {150, 0, 2, 2}};
	uint64_t now_ms = 1;
	h = (struct hold){.n_workers = 200, .cap_ms = 5000, .has_calls = true};
	for (size_t i = 0; i < sizeof rounds / sizeof rounds[0]; i++) {
		done(rounds[i].before, now_ms);
		for (uint32_t n = 0; n < rounds[i].holds; n++) {
			hold_refused(&h, 0, false, now_ms);
			done(rounds[i].during, now_ms);
			now_ms = hold_next_ms(&h, now_ms);
			ck_assert_uint_eq(room_at(false, now_ms), 1);
		}
		done(1, now_ms);
		ck_assert_uint_eq(room_at(false, now_ms), rounds[i].room);
	}
}
END_TEST

START_TEST(holds_grow_until_work_is_done_and_the_other_side_only_makes_them_longer)
{
	static const uint64_t steps[][2] = {
		{0, 1000}, {1, 2000}, {9000, 9000}, {1000, 5000}, {0, 5000}};
	uint64_t now_ms = 7;
	begin();
	for (size_t i = 0; i < sizeof steps / sizeof steps[0]; i++) {
		hold_refused(&h, 0, false, now_ms);
		hold_refused(&h, steps[i][0], false, now_ms); /* they ran side by side */
		hold_refused(&h, 0, true, now_ms);
		ck_assert_uint_eq(hold_next_ms(&h, now_ms), now_ms + steps[i][1]);
		now_ms += steps[i][1];
	}
	ck_assert_uint_eq(hold_next_ms(&h, now_ms), UINT64_MAX);
	hold_answered(&h, true, now_ms);
	hold_refused(&h, 0, false, now_ms);
	ck_assert_uint_eq(hold_next_ms(&h, now_ms), now_ms + 1000);
}
END_TEST

START_TEST(a_message_that_is_refused_again_holds_back_retries_until_other_work_is_done)
{
	begin();
	hold_refused(&h, 7200000, true, 0);
	ck_assert_uint_eq(room_at(true, 7199999), 0);
	ck_assert_uint_eq(room_at(false, 0), 1);
	ck_assert(!hold_gives_back(&h, 0, 0));
	hold_answered(&h, true, 10);
	ck_assert_uint_eq(room_at(true, 10), 2);
}
END_TEST

START_TEST(the_state_lasts_until_a_message_ends_or_none_is_left)
{
	begin();
	ck_assert(!hold_is_shown(&h, 1, 0));
	hold_refused(&h, 0, false, 0);
	ck_assert(hold_is_shown(&h, 0, 999) && hold_is_shown(&h, 1, 1000));
	ck_assert(!hold_is_shown(&h, 0, 1000));
	hold_answered(&h, false, 1000);
	ck_assert(!hold_is_shown(&h, 1, 1000));
}
END_TEST

START_TEST(deliveries_are_given_back_before_the_timeout_and_then_asked_for_one_by_one)
{
	begin();
	hold_refused(&h, 20000, false, 20000);
	ck_assert(!hold_gives_back(&h, 10000, 20000));
	ck_assert_uint_eq(hold_prefetch(&h, 64, 20000), 64);
	ck_assert(hold_gives_back(&h, 9999, 20000));
	ck_assert_uint_eq(hold_prefetch(&h, 64, 39999), 0);
	ck_assert_uint_eq(hold_prefetch(&h, 64, 40000), 1);
	ck_assert_uint_eq(hold_prefetch(&h, 0, 40000), 0);
	ck_assert(!hold_gives_back(&h, 0, 40000));
	hold_answered(&h, true, 40000);
	ck_assert_uint_eq(hold_prefetch(&h, 64, 40000), 64);
	h.timeout_ms = 0;
	hold_refused(&h, 7200000, false, 40000);
	ck_assert(!hold_gives_back(&h, 0, 40000));
}
END_TEST

UNIT_SUITE("consumer/backpressure", after_a_hold_each_success_lets_one_more_worker_begin,
	after_a_single_hold_as_many_calls_begin_as_the_other_side_has_taken,
	holds_grow_until_work_is_done_and_the_other_side_only_makes_them_longer,
	a_message_that_is_refused_again_holds_back_retries_until_other_work_is_done,
	the_state_lasts_until_a_message_ends_or_none_is_left,
	deliveries_are_given_back_before_the_timeout_and_then_asked_for_one_by_one)
