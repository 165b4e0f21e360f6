/* SPDX-License-Identifier: MIT */
#include "consumer/internal.h"

#include "unit.h"

START_TEST(what_was_counted_before_the_first_call_is_no_growth)
{
	struct rate r = {0};
	ck_assert_uint_eq(rate_update(&r, 5000, 100), 0);
	ck_assert_uint_eq(rate_update(&r, 5001, 100), 0);
	ck_assert_uint_eq(rate_update(&r, 5010, 2100), 300);
}
END_TEST

START_TEST(a_burst_is_forgotten_after_ten_seconds)
{
	struct rate r = {0};
	(void)rate_update(&r, 0, 0);
	for (uint64_t s = 1; s <= 10; s++)
		ck_assert_uint_eq(rate_update(&r, 100, s * 1000), 6000 / s);
	ck_assert_uint_eq(rate_update(&r, 100, 11000), 0);
}
END_TEST

UNIT_SUITE("consumer/rate", what_was_counted_before_the_first_call_is_no_growth,
	a_burst_is_forgotten_after_ten_seconds)
