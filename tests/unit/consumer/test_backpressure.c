/* SPDX-License-Identifier: MIT */
#include "consumer/limits/limits.h"

#include "unit.h"

static struct backpressure h;

static void begin(void)
{
	h = (struct backpressure){.n_workers = 4, .cap_ms = 5000, .timeout_ms = 60000};
}

static struct limit limit_at(uint32_t n_running, uint64_t now_ms)
{
	const struct limit_facts f = {.now_ms = now_ms, .workers.busy = n_running, .is_open = true};
	return limit_of_backpressure(&h, &f);
}

static uint32_t room_at(bool is_retry, uint64_t now_ms)
{
	uint32_t n = 0;
	while (n < h.n_workers &&
		(is_retry ? !limit_at(n, now_ms).holds_retries
			  : limit_at(n, now_ms).deliveries == ALLOW_ALL))
		n++;
	return n;
}

START_TEST(after_a_hold_each_success_lets_one_more_worker_begin)
{
	begin();
	ck_assert_uint_eq(room_at(false, 0), 4);
	backpressure_refused(&h, 0, false, 100);
	backpressure_answered(&h, true, 200); /* The message began before the refusal. */
	ck_assert_uint_eq(room_at(false, 1099) + room_at(true, 1099), 0);
	backpressure_answered(&h, false, 1100);
	for (uint32_t n = 1; n <= 4; n++) {
		ck_assert_uint_eq(room_at(false, 1100), n);
		ck_assert_uint_eq(room_at(true, 1100), n);
		backpressure_answered(&h, true, 1100);
	}
	ck_assert_uint_eq(h.room, 0);
}
END_TEST

static void done(uint32_t n, uint64_t now_ms)
{
	while (n-- != 0)
		backpressure_answered(&h, true, now_ms);
}

START_TEST(after_a_single_hold_as_many_calls_begin_as_the_other_side_has_taken)
{
	static const struct {
		uint32_t before, during, holds, room;
	} rounds[] = {
		{900, 0, 1, 200}, {40, 80, 1, 121}, {4, 0, 1, 5}, {0, 0, 1, 2}, {150, 0, 2, 2}};
	uint64_t now_ms = 1;
	h = (struct backpressure){.n_workers = 200, .cap_ms = 5000, .has_calls = true};
	for (size_t i = 0; i < sizeof rounds / sizeof rounds[0]; i++) {
		done(rounds[i].before, now_ms);
		for (uint32_t n = 0; n < rounds[i].holds; n++) {
			backpressure_refused(&h, 0, false, now_ms);
			done(rounds[i].during, now_ms);
			now_ms = limit_at(0, now_ms).until_ms;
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
		backpressure_refused(&h, 0, false, now_ms);
		/* Two messages that ran side by side are refused at the same time. */
		backpressure_refused(&h, steps[i][0], false, now_ms);
		backpressure_refused(&h, 0, true, now_ms);
		ck_assert_uint_eq(limit_at(0, now_ms).until_ms, now_ms + steps[i][1]);
		now_ms += steps[i][1];
	}
	ck_assert_uint_eq(limit_at(0, now_ms).until_ms, UINT64_MAX);
	backpressure_answered(&h, true, now_ms);
	backpressure_refused(&h, 0, false, now_ms);
	ck_assert_uint_eq(limit_at(0, now_ms).until_ms, now_ms + 1000);
}
END_TEST

START_TEST(a_message_that_is_refused_again_holds_back_retries_until_other_work_is_done)
{
	begin();
	backpressure_refused(&h, 7200000, true, 0);
	ck_assert_uint_eq(room_at(true, 7199999), 0);
	ck_assert_uint_eq(room_at(false, 0), 1);
	ck_assert(!backpressure_gives_back(&h, 0, 0));
	backpressure_answered(&h, true, 10);
	ck_assert_uint_eq(room_at(true, 10), 2);
}
END_TEST

START_TEST(the_state_lasts_until_a_message_ends_or_none_is_left)
{
	begin();
	ck_assert(!limit_at(1, 0).reason.text);
	backpressure_refused(&h, 0, false, 0);
	ck_assert(limit_at(0, 999).reason.text && limit_at(1, 1000).reason.text);
	ck_assert(!limit_at(0, 1000).reason.text);
	backpressure_answered(&h, false, 1000);
	ck_assert(!limit_at(1, 1000).reason.text);
}
END_TEST

START_TEST(deliveries_are_given_back_before_the_timeout_and_then_asked_for_one_by_one)
{
	begin();
	backpressure_refused(&h, 20000, false, 20000);
	ck_assert(!backpressure_gives_back(&h, 10000, 20000));
	ck_assert_uint_eq(limit_at(0, 20000).prefetch, UINT16_MAX);
	ck_assert(backpressure_gives_back(&h, 9999, 20000));
	ck_assert_uint_eq(limit_at(0, 39999).prefetch, 0);
	ck_assert_uint_eq(limit_at(0, 40000).prefetch, 1);
	ck_assert(!backpressure_gives_back(&h, 0, 40000));
	backpressure_answered(&h, true, 40000);
	ck_assert_uint_eq(limit_at(0, 40000).prefetch, UINT16_MAX);
	h.timeout_ms = 0;
	backpressure_refused(&h, 7200000, false, 40000);
	ck_assert(!backpressure_gives_back(&h, 0, 40000));
}
END_TEST

UNIT_SUITE("consumer/backpressure", after_a_hold_each_success_lets_one_more_worker_begin,
	after_a_single_hold_as_many_calls_begin_as_the_other_side_has_taken,
	holds_grow_until_work_is_done_and_the_other_side_only_makes_them_longer,
	a_message_that_is_refused_again_holds_back_retries_until_other_work_is_done,
	the_state_lasts_until_a_message_ends_or_none_is_left,
	deliveries_are_given_back_before_the_timeout_and_then_asked_for_one_by_one)
