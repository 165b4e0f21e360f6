/* SPDX-License-Identifier: MIT */
/* The option order.  The id of a message is its entity, a dot and its version. */
#include "harness.h"

#include "base/buf.h"
#include "base/fd.h"

#include <signal.h>
#include <stdio.h>

#define BY_ENTITY "    workers: 4\n    order: {entity: json:/e}\n"
#define BY_VERSION "    workers: 4\n    order: {entity: json:/e, version: json:/v}\n"

static struct world w;
static struct daemon d;
static char file[300], waits[320], fails[320]; /* acts, until the file is there */

static void begin(const char *name, const char *more)
{
	world_begin(&w, name);
	config_main(&w, "%s", more);
	(void)snprintf(file, sizeof file, "%s/go", w.dir);
	(void)snprintf(waits, sizeof waits, "wait:%s", file);
	(void)snprintf(fails, sizeof fails, "reject-unless:%s", file);
}

static void put(int entity, int version, const char *act)
{
	AUTO(free) char *id = xasprintf("%d.%d", entity, version),
			*body = xasprintf("{\"e\": %d, \"v\": %d}", entity, version);
	publish(&w, w.queue, &(struct msg){.id = id, .body = body, .act = act});
}

/* Effects that came after one with the same or a newer version. */
static int64_t out_of_order(void)
{
	return sql_int(&w,
		"SELECT count(*) FROM (SELECT split_part(key, '.', 2)::int - lag(split_part(key, "
		"'.', 2)::int) "
		"OVER (PARTITION BY split_part(key, '.', 1) ORDER BY seq) AS step FROM effect) x "
		"WHERE step <= 0");
}

START_TEST(a_slow_message_holds_back_its_own_entity_only)
{
	begin("orderslow", BY_ENTITY);
	put(1, 1, waits);
	put(1, 2, NULL);
	put(2, 1, NULL);
	put(2, 2, NULL);
	daemon_start_main(&w, &d);
	WAIT_FOR(effects(&w) >= 2, 30);
	ck_assert_str_eq(effects_in_order(&w), "2.1 2.2");
	touch(file);
	all_once(&w, 4);
	ck_assert_int_eq(out_of_order(), 0);
	world_end(&w);
}
END_TEST

START_TEST(an_old_version_is_stale_also_as_a_retry_and_a_failed_one_does_not_count)
{
	begin("orderstale", "    order: {entity: json:/e, version: json:/v, same_version: skip}\n");
	put(1, 1, fails);
	put(1, 9, "reject");
	put(1, 5, NULL);
	put(1, 3, NULL);
	put(1, 3, NULL);
	publish_text(&w, "same", "{\"e\": 1, \"v\": 5}");
	publish_text(&w, "no-version", "{\"e\": 1, \"v\": 7.5}");
	publish_text(&w, "no-entity", "{\"v\": 7}");
	put(1, 6, NULL);
	daemon_start_main(&w, &d);
	WAIT_FOR(has_outcomes(&w, "processed", 2) && has_outcomes(&w, "stale", 2) &&
			has_outcomes(&w, "duplicate", 1) && parked(&w, "unusable_key") == 2,
		30);
	touch(file);
	inboxctl_ok(&w, ARGS("parked", "retry", "--all", "--yes"));
	WAIT_FOR(has_outcomes(&w, "stale", 3), 30);
	ck_assert_str_eq(effects_in_order(&w), "1.5 1.6");
	ck_assert_int_eq(parked(&w, NULL), 3);
	ck_assert_int_eq(sql_int(&w, "SELECT version FROM entity"), 6);
	world_end(&w);
}
END_TEST

START_TEST(another_message_with_the_same_version_runs_or_is_skipped_with_a_warning)
{
	for (int runs = 0; runs < 2; runs++) {
		begin("ordersame",
			runs ? BY_VERSION
			     : "    order: {entity: json:/e, version: json:/v, same_version: "
			       "skip}\n");
		publish_text(&w, "a", "{\"e\": 1, \"v\": 1769860800}");
		publish_text(&w, "b", "{\"e\": 1, \"v\": \"2026-01-31 12:00\"}");
		publish_text(&w, "older", "{\"e\": 1, \"v\": 1769860799.5}");
		publish_text(&w, "a", "{\"e\": 1, \"v\": 1769860800}");
		publish_text(&w, "c", "{\"e\": 1, \"v\": 1769860800.5}");
		daemon_start_main(&w, &d);
		WAIT_FOR(has_outcomes(&w, "processed", 2 + runs) &&
				has_outcomes(&w, "stale", 2 - runs) &&
				has_outcomes(&w, "duplicate", 1),
			30);
		AUTO(free) char *metric =
			xasprintf("inboxd_same_version_total{consumer=\"main\"} %d\n", !runs);
		ck_assert_ptr_nonnull(strstr(said, metric));
		ck_assert_str_eq(effects_in_order(&w), runs ? "a b c" : "a c");
		ck_assert_int_eq(log_lines(&d, "level=warning event=same_version"), !runs);
		world_end(&w);
	}
}
END_TEST

START_TEST(without_a_version_messages_wait_behind_a_failed_one_until_it_is_retried_or_discarded)
{
	begin("orderbehind", BY_ENTITY "    crash_limit: 1\n");
	put(1, 0, fails);
	put(2, 0, "crash");
	for (int i = 0; i < 60; i++)
		put(1 + i % 3, 1 + i / 3, NULL);
	daemon_start_main(&w, &d);
	WAIT_FOR(parked(&w, "behind") == 40 && effects(&w) == 20, 60);
	ck_assert_int_eq(log_lines(&d, "breaker_open"), 0);
	/* Neither of these lets a message overtake. */
	sql(&w, "SELECT parked_discard(id) FROM parked_view WHERE key = '1.5'");
	sql(&w, "SELECT parked_retry(id) FROM parked_view WHERE key = '1.9'");
	WAIT_FOR(sql_int(&w, "SELECT count(next_at) FROM parked") == 0, 30);
	ck_assert_int_eq(effects(&w), 20);
	ck_assert_int_eq(
		sql_int(&w, "SELECT sum(attempts) FROM parked WHERE reason = 'behind'"), 0);
	touch(file);
	inboxctl_ok(&w, ARGS("parked", "retry", "--reason", "rejected", "--yes"));
	inboxctl_ok(&w, ARGS("parked", "discard", "--reason", "crashed", "--yes"));
	put(1, 21, NULL);
	WAIT_FOR(effects(&w) == 61, 60);
	ck_assert_int_eq(out_of_order(), 0);
	world_end(&w);
}
END_TEST

START_TEST(an_operator_lets_a_message_pass_those_that_it_waits_behind)
{
	begin("orderpassed", BY_ENTITY);
	put(1, 1, "reject");
	for (int n = 2; n <= 4; n++)
		put(1, n, NULL);
	daemon_start_main(&w, &d);
	wait_for_parked_states(&w, "1.1 failed, 1.2 waiting, 1.3 waiting, 1.4 waiting");
	ck_assert_int_eq(inboxctl(&w, "inboxd", ARGS("parked", "pass", "1")), 1);
	ck_assert_ptr_nonnull(strstr(said, "it does not wait behind another message"));
	(void)inboxctl(&w, "inboxd", ARGS("status"));
	ck_assert_ptr_nonnull(strstr(said, "inboxctl parked pass ID"));
	ck_assert_int_eq(daemon_stop(&d), 0);
	inboxctl_ok(&w, ARGS("parked", "pass", "3"));
	ck_assert_int_eq(inboxctl(&w, "inboxd", ARGS("parked", "pass", "4")), 1);
	ck_assert_ptr_nonnull(strstr(said, "message 3 was passed or retried, and runs next"));
	daemon_start_main(&w, &d);
	wait_for_parked_states(&w, "1.1 failed, 1.2 waiting, 1.4 waiting");
	ck_assert_str_eq(
		sql_text(&w, "SELECT action || ' ' || detail FROM action"), "pass before 1");
	inboxctl_ok(&w, ARGS("parked", "discard", "1"));
	WAIT_FOR(effects(&w) == 3, 60);
	ck_assert_str_eq(effects_in_order(&w), "1.3 1.2 1.4");
	world_end(&w);
}
END_TEST

START_TEST(a_correction_takes_the_place_of_the_failed_message)
{
	begin("ordercorrected", BY_ENTITY);
	put(1, 1, "reject");
	put(1, 2, "reject");
	put(1, 3, NULL);
	daemon_start_main(&w, &d);
	wait_for_parked_states(&w, "1.1 failed, 1.2 waiting, 1.3 waiting");
	inboxctl_ok(&w, ARGS("parked", "show", "3"));
	ck_assert_ptr_nonnull(strstr(said, "it waits for parked message 1\n"));
	publish_text(&w, "1.2", "{\"e\": 1}"); /* before its original has run */
	publish(&w, w.queue, &(struct msg){.id = "1.1", .body = "{\"e\":1}", .act = "reject"});
	wait_for_parked_states(&w, "1.1 failed, 1.2 waiting, 1.3 waiting, 1.2 waiting, 1.1 failed");
	inboxctl_ok(&w, ARGS("parked", "discard", "5"));
	publish_text(&w, "1.1", "{\"e\": 1}");
	WAIT_FOR(effects(&w) == 3, 60);
	ck_assert_str_eq(effects_in_order(&w), "1.1 1.2 1.3");
	world_end(&w);
}
END_TEST

START_TEST(a_discard_of_many_is_one_transaction_so_that_none_of_them_runs)
{
	begin("orderdiscard", BY_ENTITY);
	for (int i = 0; i < 250; i++)
		put(1, i, i == 0 ? "reject" : NULL);
	daemon_start_main(&w, &d);
	WAIT_FOR(parked(&w, NULL) == 250, 60);
	inboxctl_ok(&w, ARGS("parked", "discard", "--all", "--yes"));
	ck_assert_ptr_nonnull(strstr(said, "discarded 250"));
	ck_assert_int_eq(sql_int(&w, "SELECT count(DISTINCT xmin::text) FROM parked"), 1);
	world_end(&w);
}
END_TEST

START_TEST(a_batch_that_ends_early_commits_no_version_that_did_not_run)
{
	begin("orderearly", BY_VERSION "    batch: {max: 100, time: 20ms}\n");
	for (int i = 1; i <= 300; i++) {
		put(1, 2 * i, i % 30 == 0 ? "sleep:30" : NULL);
		put(1, 2 * i - 1, NULL);
	}
	daemon_start_main(&w, &d);
	WAIT_FOR(inbox_rows(&w) == 600, 60);
	ck_assert_int_eq(sql_int(&w, "SELECT count(*) FROM effect WHERE key ~ '[02468]$'"), 300);
	ck_assert_int_eq(effects(&w), 300);
	world_end(&w);
}
END_TEST

START_TEST(a_message_that_is_refused_inside_one_insert_for_all_is_not_overtaken)
{
	world_begin(&w, "orderset");
	config_handler(&w, "sql",
		"    order: {entity: routing_key}\n    options: {statement: INSERT INTO effect "
		"(key) VALUES ($1), parameters: [json:/v]}\n");
	for (int i = 0; i < 210; i++) {
		if (i == 200)
			publish_text(&w, "bad", "no JSON");
		put(1, i, NULL);
	}
	daemon_start_main(&w, &d);
	WAIT_FOR(effects(&w) + parked(&w, NULL) == 211, 60);
	ck_assert_int_eq(effects(&w), 200);
	world_end(&w);
}
END_TEST

/* 50 entities with 200 versions, and copies of earlier ones among them.  The active daemon is
 * killed twice.  act: of a few messages. */
/* Returns how many versions each entity has. */
static int run_two_daemons(const char *name, const char *order, const char *act)
{
	static const char *const files[] = {"inboxd", "second"};
	amqp_table_entry_t single = {amqp_cstring_bytes("x-single-active-consumer"),
		{.kind = AMQP_FIELD_KIND_BOOLEAN, .value.boolean = 1}};
	struct daemon both[2];
	const int n = sized(4000, 10000);
	world_begin(&w, name);
	queue_delete(&w, w.queue);
	queue_declare_with(&w, w.queue, 1, &single);
	for (int i = 0; i < 2; i++) {
		config_write(&w, files[i], "",
			"  main:\n    queue: %s\n    handler: effect\n    options: {table: "
			"%s.effect}\n%s",
			w.queue, w.name, order);
		daemon_start(&w, files[i], &both[i]);
		WAIT_FOR(log_lines(&both[i], "event=consuming") != 0, 30);
	}
	for (int i = 0, active = 0; i < n; i++) {
		int copy = (int)(random() % (i + 1));
		put(i % 50, 1 + i / 50, i % 499 == 0 ? act : NULL);
		if (i % 5 == 0)
			put(copy % 50, 1 + copy / 50, NULL);
		if ((i + 1) % (n * 2 / 5) != 0)
			continue;
		WAIT_FOR(effects(&w) > i - n * 3 / 10, 90);
		ck_assert_int_eq(kill(both[active].pid, SIGKILL), 0);
		(void)daemon_wait(&both[active], 10);
		WAIT_FOR(session_size(&both[active]) == 0, 10);
		sql(&w, "UPDATE parked SET next_at = now() WHERE next_at > now()"); /* its leases */
		daemon_start(&w, files[active], &both[active]);
		active = 1 - active;
	}
	all_once(&w, n);
	ck_assert_int_eq(out_of_order(), 0);
	return n / 50;
}

START_TEST(two_daemons_apply_all_versions_of_fifty_entities_in_their_order)
{
	int last = run_two_daemons("orderversions", BY_VERSION, NULL);
	ck_assert_int_eq(sql_int(&w, "SELECT count(*) FROM entity WHERE version = %d", last), 50);
	world_end(&w);
}
END_TEST

START_TEST(they_keep_the_order_without_versions_although_messages_are_retried)
{
	(void)run_two_daemons("orderretries", BY_ENTITY, "retry:2");
	world_end(&w);
}
END_TEST

UNIT_SUITE_TIMEOUT(300, "integration/order", a_slow_message_holds_back_its_own_entity_only,
	an_old_version_is_stale_also_as_a_retry_and_a_failed_one_does_not_count,
	another_message_with_the_same_version_runs_or_is_skipped_with_a_warning,
	without_a_version_messages_wait_behind_a_failed_one_until_it_is_retried_or_discarded,
	SLOW(a_correction_takes_the_place_of_the_failed_message),
	an_operator_lets_a_message_pass_those_that_it_waits_behind,
	a_discard_of_many_is_one_transaction_so_that_none_of_them_runs,
	a_batch_that_ends_early_commits_no_version_that_did_not_run,
	a_message_that_is_refused_inside_one_insert_for_all_is_not_overtaken,
	SLOW(two_daemons_apply_all_versions_of_fifty_entities_in_their_order),
	they_keep_the_order_without_versions_although_messages_are_retried)
