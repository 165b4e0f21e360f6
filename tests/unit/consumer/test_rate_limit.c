/* SPDX-License-Identifier: MIT */
#include "unit.h"

#include "consumer/limits/limits.h"

#include <stdlib.h>

#define START_US UINT64_C(100000000)

static const int workers[2];

static struct rate_limit rate_limit_of(uint32_t messages, uint32_t per_ms)
{
	struct rate_limit p;
	rate_limit_init(&p, (struct config_rate){messages, per_ms});
	return p;
}

static struct limit limit_at(const struct rate_limit *p, uint64_t now_us)
{
	const struct limit_facts f = {
		.now_ms = now_us / 1000, .exact_us = now_us, .workers.free = 1};
	return limit_of_rate(p, &f);
}

START_TEST(without_a_rate_there_is_always_room)
{
	struct rate_limit p = rate_limit_of(0, 0);
	rate_limit_take(&p, workers, 1000, START_US);
	ck_assert_uint_eq(limit_at(&p, START_US).room, UINT32_MAX);
	ck_assert_uint_eq(limit_at(&p, START_US).until_ms, UINT64_MAX);
}
END_TEST

START_TEST(messages_begin_at_even_intervals_and_idle_time_is_not_saved)
{
	struct rate_limit p = rate_limit_of(5, 1000);
	ck_assert_uint_eq(limit_at(&p, START_US).room, 1);
	rate_limit_take(&p, workers, 1, START_US);
	ck_assert_uint_eq(limit_at(&p, START_US + 199999).room, 0);
	ck_assert_uint_eq(limit_at(&p, START_US).until_ms, START_US / 1000 + 200);
	ck_assert_uint_eq(limit_at(&p, START_US + 200000).room, 1);
	ck_assert_uint_eq(limit_at(&p, 10 * START_US).room, 1);
	p = rate_limit_of(10000, 1000);
	ck_assert_uint_eq(limit_at(&p, START_US).room, 200);
}
END_TEST

START_TEST(only_the_worker_that_came_last_gives_room_back_and_only_once)
{
	struct rate_limit p = rate_limit_of(1, 1000);
	rate_limit_take(&p, &workers[0], 1, START_US);
	rate_limit_take(&p, &workers[1], 1, START_US + 1000000);
	rate_limit_give_back(&p, &workers[0], 1);
	ck_assert_uint_eq(limit_at(&p, START_US + 1000000).room, 0);
	rate_limit_give_back(&p, &workers[1], 1);
	ck_assert_uint_eq(limit_at(&p, START_US + 1000000).room, 1);
	rate_limit_take(&p, &workers[1], 1, START_US + 1000000);
	rate_limit_give_back(&p, &workers[1], 0);
	rate_limit_give_back(&p, &workers[1], 1);
	ck_assert_uint_eq(limit_at(&p, START_US + 1000000).room, 0);
}
END_TEST

/* The consumer's timers have whole milliseconds, and come a little late. */
START_TEST(a_backlog_runs_at_nearly_the_rate_and_never_above_it)
{
	static const uint32_t rates[] = {1, 5, 30, 60, 99, 100, 149, 1000, 7777, 1000000};
	enum { SECONDS = 100 };
	srandom(1);
	for (size_t i = 0; i < sizeof rates / sizeof rates[0]; i++) {
		struct rate_limit p = rate_limit_of(rates[i], 1000);
		const uint64_t wanted = (uint64_t)rates[i] * SECONDS;
		uint64_t begun = 0;
		for (uint64_t us = START_US; us < START_US + SECONDS * UINT64_C(1000000);) {
			const uint32_t room = limit_at(&p, us).room;
			rate_limit_take(&p, workers, room, us);
			begun += room;
			us = limit_at(&p, us).until_ms * 1000 + (uint64_t)(random() % 500);
		}
		ck_assert_uint_le(begun, wanted + rates[i] / 50);
		ck_assert_uint_ge(begun, wanted * 9 / 10);
	}
}
END_TEST

UNIT_SUITE("consumer/rate_limit", without_a_rate_there_is_always_room,
	messages_begin_at_even_intervals_and_idle_time_is_not_saved,
	only_the_worker_that_came_last_gives_room_back_and_only_once,
	a_backlog_runs_at_nearly_the_rate_and_never_above_it)
