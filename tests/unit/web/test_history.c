/* SPDX-License-Identifier: MIT */
#include "web/history.h"

#include "base/fd.h"
#include "base/json.h"

#include "unit.h"

static int fd;
static struct stats *stats;
static struct stats_slot *orders;
static struct history *history;
static uint64_t now_ms;

static void sample(void)
{
	now_ms = history_sample(history, stats, now_ms);
}

static void begin(void)
{
	struct err err;
	ck_assert_int_eq(stats_create(NULL, &fd, &stats, &err), RC_OK);
	orders = stats_slot_take(stats, STATS_CONSUMER, "orders", 0);
	history = history_new();
	sample();
}

static void end(void)
{
	stats_unmap(stats);
	(void)close(fd);
}

static void expect(const char *pointer, const char *wanted)
{
	AUTO(buf) struct buf out = {0}, text = {0};
	struct json value;
	history_add_json(&out, history);
	ck_assert(json_find(buf_bytes(&out), pointer, &value));
	buf_add(&text, value.raw.data, value.raw.size);
	ck_assert_str_eq(buf_str(&text), wanted);
}

START_TEST(a_point_has_the_rates_and_latencies_since_the_one_before)
{
	begin();
	stats_add(stats_slot_take(stats, STATS_WORKER, "orders", 0), STATS_processed, 100);
	stats_add(orders, STATS_duplicates_concurrent, 10);
	for (int i = 0; i < 100; i++)
		stats_observe(orders, STATS_delivery_seconds, i < 98 ? 500 : 8000);
	stats_add(orders, STATS_retried, 5);
	stats_add(orders, STATS_failed, 1);
	stats_set(orders, STATS_queued, 1234560);
	stats_set(orders, STATS_in_flight, 7);
	sample();
	stats_set(orders, STATS_queued, STATS_UNKNOWN);
	sample();
	expect("/consumers/orders", "[[50,5,0.65,10,3,1234567],[0,0,null,null,0,null]]");
	end();
}
END_TEST

START_TEST(the_oldest_points_make_room_and_a_removed_consumer_has_none)
{
	begin();
	for (uint64_t i = 0; i < HISTORY_POINTS + 3; i++) {
		stats_add(orders, STATS_processed, 2 * i);
		sample();
	}
	expect("/consumers/orders/0/0", "3");
	expect("/consumers/orders/149/0", "152");
	expect("/consumers/orders/150", "");
	stats_slot_release(orders);
	sample();
	expect("/consumers", "{}");
	end();
}
END_TEST

UNIT_SUITE("web/history", a_point_has_the_rates_and_latencies_since_the_one_before,
	the_oldest_points_make_room_and_a_removed_consumer_has_none)
