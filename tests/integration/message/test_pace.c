/* SPDX-License-Identifier: MIT */
/* Tests the option rate.  A busy machine only slows messages down, so the tests measure from a time
 * before the first one; or they choose a rate at which the wrong result takes minutes. */
#include "harness.h"

#include "base/buf.h"
#include "base/fd.h"

static struct world w;
static struct daemon d;

static void begin(const char *more)
{
	world_begin(&w, "pace");
	config_main(&w, "%s", more);
	daemon_start_main(&w, &d);
	sql(&w, "CREATE TABLE begun AS SELECT clock_timestamp() AS t");
}

/* Returns the most by which the number of effects was ever ahead of this rate. */
static int64_t lead(int per_s)
{
	return sql_int(&w,
		"SELECT ceil(max(n - %d * extract(epoch FROM at - t))) FROM begun, "
		"(SELECT at, row_number() OVER (ORDER BY at) AS n FROM effect) e",
		per_s);
}

START_TEST(several_workers_share_the_rate_and_the_rest_stays_in_the_queue)
{
	begin("    rate: 10/s\n    workers: 4\n");
	publish_many(&w, w.queue, "", 500);
	WAIT_FOR(effects(&w) >= 20, 30);
	ck_assert_int_le(lead(10), 1);
	ck_assert_int_le(queue_state(w.queue).unacked, 55);
	ck_assert_int_eq(daemon_stop(&d), 0);
	ck_assert_int_eq(log_lines(&d, "level=warning"), 0);
	WAIT_FOR(queue_state(w.queue).ready == 500 - effects(&w), 30);
	world_end(&w);
}
END_TEST

START_TEST(batches_keep_a_high_rate)
{
	begin("    rate: 1000/s\n    workers: 2\n");
	publish_many(&w, w.queue, "", 2000);
	all_once(&w, 2000);
	ck_assert_int_le(lead(1000), 21);
	world_end(&w);
}
END_TEST

START_TEST(retries_count)
{
	begin("    rate: 10/s\n    workers: 2\n    retry: {immediate: 4}\n");
	for (int i = 0; i < 4; i++) {
		AUTO(free) char *id = xasprintf("%d", i);
		publish(&w, w.queue, &(struct msg){.id = id, .act = "retry:4"});
	}
	all_once(&w, 4);
	ck_assert_int_ge(
		sql_int(&w,
			"SELECT (1000 * extract(epoch FROM max(at - t)))::int FROM effect, begun"),
		1900);
	world_end(&w);
}
END_TEST

START_TEST(messages_whose_time_comes_together_keep_the_rate)
{
	begin("    rate: 5/s\n    workers: 4\n    not_before: body\n");
	for (int i = 0; i < 15; i++) {
		AUTO(free) char *id = xasprintf("%d", i);
		publish_text(&w, id, "2099-01-01");
	}
	WAIT_FOR(parked(&w, "not_before") == 15, 30);
	sql(&w, "UPDATE begun SET t = clock_timestamp()");
	make_due(&w, "true");
	all_once(&w, 15);
	ck_assert_int_le(lead(5), 1);
	ck_assert_int_ge(
		sql_int(&w, "SELECT ceil(extract(epoch FROM max(at) - min(at))) FROM effect"), 2);
	world_end(&w);
}
END_TEST

START_TEST(messages_that_reach_no_handler_do_not_count)
{
	static const char *const messages[][2] = {{"2", "{}"}, {"2", "{}"}, {"1", "{}"},
		{"3", "{\"at\": \"2099-01-01\"}"}, {"3", "{\"at\": \"2099-01-01\"}"}, {"4", "{}"}};
	static const char more[] = "    not_before: json:/at\n"
				   "    order: {entity: routing_key, version: message_id}\n";
	begin(more);
	publish_text(&w, "2", "{}");
	all_once(&w, 1);
	ck_assert_int_eq(daemon_stop(&d), 0);
	config_main(&w, "%s    rate: 1/5m\n", more);
	for (size_t i = 0; i < sizeof messages / sizeof messages[0]; i++)
		publish_text(&w, messages[i][0], messages[i][1]);
	publish_text(&w, "5", "{}");
	daemon_start_main(&w, &d);
	WAIT_FOR(effects(&w) >= 2, 30);
	stays_calm(&d, 2);
	ck_assert_str_eq(effects_in_order(&w), "2 4");
	ck_assert_int_eq(daemon_stop(&d), 0);
	world_end(&w);
}
END_TEST

UNIT_SUITE_TIMEOUT(180, "integration/pace",
	several_workers_share_the_rate_and_the_rest_stays_in_the_queue, batches_keep_a_high_rate,
	retries_count, SLOW(messages_whose_time_comes_together_keep_the_rate),
	SLOW(messages_that_reach_no_handler_do_not_count))
