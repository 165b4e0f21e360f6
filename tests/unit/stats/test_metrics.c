/* SPDX-License-Identifier: MIT */
#include "stats/metrics.h"

#include "base/fd.h"
#include "stats/health.h"

#include "unit.h"

#include <string.h>
#include <unistd.h>

static int fd;
static struct stats *stats;
static struct buf out;

static struct stats_slot *take(enum stats_role role, const char *name, uint32_t index)
{
	struct stats_slot *slot = stats_slot_take(stats, role, name, index);
	atomic_store(&slot->pid, getpid());
	return slot;
}

/* Consumers orders, with two workers, and bills. */
static void begin(void)
{
	struct err err;
	ck_assert_int_eq(stats_create(NULL, &fd, &stats, &err), RC_OK);
	(void)take(STATS_CONSUMER, "orders", 0);
	(void)take(STATS_WORKER, "orders", 0);
	(void)take(STATS_WORKER, "orders", 1);
	(void)take(STATS_CONSUMER, "bills", 0);
}

static struct stats_slot *find(enum stats_role role, const char *name, uint32_t index)
{
	return stats_slot_find(stats, role, name, index);
}

static void end(void)
{
	buf_done(&out);
	stats_unmap(stats);
	(void)close(fd);
}

static void has_line(const char *line)
{
	AUTO(free) char *whole = xasprintf("\n%s\n", line);
	buf_clear(&out);
	metrics_add(&out, stats);
	ck_assert_msg(
		strstr(buf_str(&out), whole) != NULL, "no line %s in %s", line, buf_str(&out));
}

START_TEST(a_consumer_has_the_sums_of_its_own_workers)
{
	begin();
	stats_add(find(STATS_WORKER, "orders", 0), STATS_processed, 40);
	stats_add(find(STATS_WORKER, "orders", 1), STATS_processed, 2);
	stats_add(find(STATS_WORKER, "orders", 1), STATS_duplicates_redelivered, 3);
	stats_add(find(STATS_CONSUMER, "orders", 0), STATS_duplicates_concurrent, 4);
	has_line("inboxd_messages_total{consumer=\"orders\",outcome=\"processed\"} 42");
	has_line("inboxd_messages_total{consumer=\"orders\",outcome=\"duplicate\"} 7");
	has_line("inboxd_duplicates_total{consumer=\"orders\",cause=\"concurrent\"} 4");
	has_line("inboxd_messages_total{consumer=\"bills\",outcome=\"processed\"} 0");
	end();
}
END_TEST

START_TEST(buckets_of_a_histogram_contain_those_below_them)
{
	begin();
	stats_observe(find(STATS_CONSUMER, "orders", 0), STATS_delivery_seconds, 1000);
	stats_observe(find(STATS_CONSUMER, "orders", 0), STATS_delivery_seconds, 1001);
	stats_observe(find(STATS_WORKER, "orders", 1), STATS_delivery_seconds, 61000000);
	has_line("inboxd_delivery_seconds_bucket{consumer=\"orders\",le=\"0.001\"} 1");
	has_line("inboxd_delivery_seconds_bucket{consumer=\"orders\",le=\"0.0025\"} 2");
	has_line("inboxd_delivery_seconds_bucket{consumer=\"orders\",le=\"60\"} 2");
	has_line("inboxd_delivery_seconds_bucket{consumer=\"orders\",le=\"+Inf\"} 3");
	has_line("inboxd_delivery_seconds_sum{consumer=\"orders\"} 61.002001");
	has_line("inboxd_delivery_seconds_count{consumer=\"orders\"} 3");
	stats_observe(find(STATS_WORKER, "orders", 1), STATS_batch_messages, 100);
	has_line("inboxd_batch_messages_bucket{consumer=\"orders\",le=\"75\"} 0");
	has_line("inboxd_batch_messages_bucket{consumer=\"orders\",le=\"100\"} 1");
	has_line("inboxd_batch_messages_sum{consumer=\"orders\"} 100");
	end();
}
END_TEST

START_TEST(a_consumer_is_up_while_it_consumes_and_its_process_lives)
{
	begin();
	struct stats_slot *orders = find(STATS_CONSUMER, "orders", 0);
	stats_set(orders, STATS_state, CONSUMER_CONSUMING);
	has_line("inboxd_consumer_up{consumer=\"orders\"} 1");
	has_line("inboxd_consumer_up{consumer=\"bills\"} 0");
	stats_set(orders, STATS_state, CONSUMER_NO_WORKER);
	has_line("inboxd_consumer_up{consumer=\"orders\"} 0");
	has_line("inboxd_consumer_paused{consumer=\"orders\"} 0");
	stats_set(orders, STATS_state, CONSUMER_CONSUMING);
	atomic_store(&orders->pid, 0);
	has_line("inboxd_consumer_up{consumer=\"orders\"} 0");
	end();
}
END_TEST

START_TEST(a_depth_that_is_not_known_has_no_sample)
{
	begin();
	stats_set(find(STATS_CONSUMER, "orders", 0), STATS_queued, STATS_UNKNOWN);
	stats_set(find(STATS_CONSUMER, "bills", 0), STATS_queued, 7);
	has_line("inboxd_queue_messages{consumer=\"bills\"} 7");
	ck_assert_ptr_null(strstr(buf_str(&out), "inboxd_queue_messages{consumer=\"orders\""));
	end();
}
END_TEST

START_TEST(health_names_what_is_wrong)
{
	begin();
	struct stats_slot *orders = find(STATS_CONSUMER, "orders", 0);
	stats_set(orders, STATS_state, CONSUMER_CONSUMING);
	stats_set(find(STATS_CONSUMER, "bills", 0), STATS_state, CONSUMER_NO_WORKER);
	stats_set_trouble(find(STATS_CONSUMER, "bills", 0), "no database");
	ck_assert(health_is_alive(stats, &out));
	ck_assert_str_eq(buf_str(&out), "ok\n");
	buf_clear(&out);
	ck_assert(!health_is_ready(stats, &out));
	ck_assert_str_eq(buf_str(&out), "consumer bills: paused: no database\n");
	buf_clear(&out);
	atomic_store(&orders->pid, 0);
	ck_assert(!health_is_alive(stats, &out));
	ck_assert_str_eq(buf_str(&out), "consumer orders is not running\n");
	end();
}
END_TEST

UNIT_SUITE("stats/metrics", a_consumer_has_the_sums_of_its_own_workers,
	buckets_of_a_histogram_contain_those_below_them, a_depth_that_is_not_known_has_no_sample,
	a_consumer_is_up_while_it_consumes_and_its_process_lives, health_names_what_is_wrong)
