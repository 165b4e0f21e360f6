/* SPDX-License-Identifier: MIT */
/* Tests when scans get a floor, and when it is renewed. */
#include "inbox/floor.h"

#include "unit.h"

START_TEST(only_many_rows_that_a_second_scan_visits_give_a_floor)
{
	struct floor f = {0};
	for (int i = 0; i < 10; i++)
		floor_note(&f, 200);
	ck_assert(!floor_is_due(&f, 1));
	floor_note(&f, 5000);
	ck_assert(floor_is_due(&f, 1));
	floor_set(&f, 9000, 3, 1);
	ck_assert(f.at_ms == 0 && !floor_is_due(&f, UINT64_MAX));
}
END_TEST

START_TEST(a_floor_is_renewed_when_it_has_wasted_a_scan_or_within_ten_seconds)
{
	struct floor f;
	floor_set(&f, 9000, 5000, 0);
	ck_assert(f.at_ms == 8900 && floor_is_due(&f, 2000));
	floor_note(&f, 3000);
	ck_assert(!floor_is_due(&f, 1000));
	floor_note(&f, 3000);
	ck_assert(floor_is_due(&f, 1000));
	floor_set(&f, 9000, INT64_MAX, 0);
	ck_assert(!floor_is_due(&f, 9999) && floor_is_due(&f, 10000));
}
END_TEST

UNIT_SUITE("inbox/floor", only_many_rows_that_a_second_scan_visits_give_a_floor,
	a_floor_is_renewed_when_it_has_wasted_a_scan_or_within_ten_seconds)
