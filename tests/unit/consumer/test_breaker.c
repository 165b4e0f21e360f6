/* SPDX-License-Identifier: MIT */
#include "consumer/limits/breaker.h"

#include "unit.h"

static struct breaker closed_breaker(void)
{
	return (struct breaker){.limit = 3, .crash_limit = 10, .pause_ms = 1000, .max_parked = 100};
}

static struct breaker open_breaker(uint64_t now_ms)
{
	struct breaker b = closed_breaker();
	for (int i = 0; i < 3; i++)
		(void)breaker_parked(&b, 0, now_ms);
	return b;
}

START_TEST(opens_at_the_limit_and_says_so_once)
{
	struct breaker b = closed_breaker();
	ck_assert(!breaker_parked(&b, 0, 0));
	ck_assert(!breaker_parked(&b, 0, 0));
	ck_assert(breaker_lets_through(&b, 0));
	ck_assert_uint_eq(breaker_next_ms(&b), UINT64_MAX);
	ck_assert(breaker_parked(&b, 0, 0));
	ck_assert(!breaker_parked(&b, 0, 0));
	ck_assert(!breaker_lets_through(&b, 0));
}
END_TEST

START_TEST(one_that_is_done_begins_the_row_anew)
{
	struct breaker b = closed_breaker();
	for (int i = 0; i < 10; i++) {
		ck_assert(!breaker_parked(&b, 0, 0));
		ck_assert(!breaker_parked(&b, 0, 0));
		ck_assert(!breaker_succeeded(&b, 0));
	}
}
END_TEST

START_TEST(few_crashes_open_it_only_before_the_first_success)
{
	for (int has_succeeded = 0; has_succeeded <= 1; has_succeeded++) {
		struct breaker b = {
			.limit = BREAKER_FAILURES, .crash_limit = BREAKER_FIRST_CRASHES};
		if (has_succeeded)
			(void)breaker_succeeded(&b, 0);
		do
			b.crashes++;
		while (!breaker_parked(&b, 0, 0));
		ck_assert_uint_eq(
			b.crashes, has_succeeded ? BREAKER_CRASHES : BREAKER_FIRST_CRASHES);
	}
}
END_TEST

START_TEST(tries_one_message_after_each_pause)
{
	struct breaker b = open_breaker(500);
	ck_assert_uint_eq(breaker_next_ms(&b), 1500);
	ck_assert(!breaker_lets_through(&b, 1499));
	ck_assert(breaker_lets_through(&b, 1500));
	breaker_try(&b);
	ck_assert(!breaker_lets_through(&b, 1500));
	ck_assert_uint_eq(breaker_next_ms(&b), UINT64_MAX);
	ck_assert(!breaker_parked(&b, 0, 1700));
	ck_assert(!breaker_lets_through(&b, 2699));
	ck_assert(breaker_lets_through(&b, 2700));
}
END_TEST

START_TEST(tries_twice_as_many_after_each_pause)
{
	struct breaker b = open_breaker(0);
	for (uint64_t pause = 1, expected = 1; pause <= 6; pause++, expected *= 2) {
		uint64_t tried = 0;
		for (; breaker_lets_through(&b, pause * 1000); tried++) {
			breaker_try(&b);
			(void)breaker_parked(&b, 0, pause * 1000);
		}
		ck_assert_uint_eq(tried, expected);
	}
	breaker_reset(&b);
	ck_assert(!breaker_parked(&b, 0, 0) && breaker_lets_through(&b, 0));
}
END_TEST

START_TEST(those_that_were_under_way_when_it_opened_do_not_put_the_try_off)
{
	struct breaker b = open_breaker(0);
	ck_assert(!breaker_parked(&b, 0, 900));
	ck_assert(breaker_lets_through(&b, 1000));
}
END_TEST

START_TEST(closes_when_one_is_done)
{
	struct breaker b = open_breaker(0);
	breaker_try(&b);
	ck_assert(breaker_succeeded(&b, 0));
	ck_assert(!breaker_succeeded(&b, 0));
	ck_assert(breaker_lets_through(&b, 0));
	ck_assert(!breaker_parked(&b, 0, 0));
}
END_TEST

START_TEST(a_try_that_tells_nothing_is_followed_by_another_at_once)
{
	struct breaker b = open_breaker(0);
	breaker_try(&b);
	breaker_undecided(&b);
	ck_assert(!breaker_lets_through(&b, 999));
	ck_assert(breaker_lets_through(&b, 1000));
}
END_TEST

START_TEST(while_it_is_closed_nothing_is_a_try)
{
	struct breaker b = closed_breaker();
	breaker_try(&b);
	ck_assert(!b.is_trying);
	ck_assert(breaker_lets_through(&b, 0));
}
END_TEST

START_TEST(what_is_late_does_not_count_for_the_row)
{
	struct breaker b = closed_breaker();
	ck_assert(!breaker_succeeded(&b, 10));
	for (uint64_t tag = 1; tag <= 10; tag++)
		ck_assert(!breaker_parked(&b, tag, 0));
	ck_assert(!breaker_parked(&b, 11, 0));
	ck_assert(!breaker_parked(&b, 12, 0));
	ck_assert(breaker_parked(&b, 13, 0));
	ck_assert_uint_eq(b.parked, 13);
	b = closed_breaker();
	(void)breaker_succeeded(&b, 10);
	breaker_connection_lost(&b);
	ck_assert(!breaker_parked(&b, 1, 0));
	ck_assert_uint_eq(b.in_row, 1);
}
END_TEST

START_TEST(a_full_table_lets_nothing_through_until_a_tenth_is_free)
{
	struct breaker b = closed_breaker();
	b.parked = 99;
	ck_assert(!breaker_check_full(&b));
	b.parked = 100;
	ck_assert(breaker_check_full(&b));
	ck_assert(b.is_full);
	b.parked = 90;
	ck_assert(!breaker_check_full(&b));
	b.parked = 89;
	ck_assert(breaker_check_full(&b));
	ck_assert(!b.is_full);
}
END_TEST

UNIT_SUITE("consumer/breaker", opens_at_the_limit_and_says_so_once,
	one_that_is_done_begins_the_row_anew, few_crashes_open_it_only_before_the_first_success,
	tries_one_message_after_each_pause, tries_twice_as_many_after_each_pause,
	those_that_were_under_way_when_it_opened_do_not_put_the_try_off, closes_when_one_is_done,
	a_try_that_tells_nothing_is_followed_by_another_at_once,
	while_it_is_closed_nothing_is_a_try, what_is_late_does_not_count_for_the_row,
	a_full_table_lets_nothing_through_until_a_tenth_is_free)
