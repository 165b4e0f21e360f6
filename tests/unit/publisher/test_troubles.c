/* SPDX-License-Identifier: MIT */
/* The state that a publisher shows, and how often it logs an error. */
#include "publisher/troubles.h"

#include "unit.h"

START_TEST(each_trouble_stays_until_it_is_over_itself)
{
	static struct stats_slot slot;
	struct troubles t = {.slot = &slot};
	troubles_set(&t, PUBLISHER_WELL, "404 NOT_FOUND");
	ck_assert_uint_eq(stats_get(&slot, STATS_stalled), PUBLISHER_WELL);
	troubles_set(&t, PUBLISHER_NO_BROKER, "no broker");
	troubles_set(&t, PUBLISHER_NO_DATABASE, "no database");
	troubles_set(&t, PUBLISHER_NO_BROKER, "");
	ck_assert_uint_eq(stats_get(&slot, STATS_stalled), PUBLISHER_NO_DATABASE);
	troubles_set(&t, PUBLISHER_NO_BROKER, "no broker");
	troubles_set(&t, PUBLISHER_NO_DATABASE, "");
	ck_assert_uint_eq(stats_get(&slot, STATS_stalled), PUBLISHER_NO_BROKER);
	troubles_set(&t, PUBLISHER_NO_BROKER, "");
	ck_assert_uint_eq(stats_get(&slot, STATS_stalled), PUBLISHER_WELL);
}
END_TEST

START_TEST(an_error_is_logged_once_in_five_minutes)
{
	struct troubles t = {0};
	ck_assert(troubles_should_log(&t, "one", 1));
	ck_assert(troubles_should_log(&t, "two", 2));
	ck_assert(!troubles_should_log(&t, "one", 300000));
	ck_assert(troubles_should_log(&t, "one", 300001));
	ck_assert(!troubles_should_log(&t, "two", 300001));
}
END_TEST

UNIT_SUITE("publisher/troubles", each_trouble_stays_until_it_is_over_itself,
	an_error_is_logged_once_in_five_minutes)
