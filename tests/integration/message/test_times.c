/* SPDX-License-Identifier: MIT */
/* Tests the option not_before.  Times are those of the database's clock, which is ours. */
#include "harness.h"

#include "base/buf.h"
#include "base/fd.h"

#include <signal.h>

#define NOT_BEFORE "    not_before: json:/at\n"
#define LATER "\"2099-01-01\""
#define NONE "null"

static struct world w;
static struct daemon d;

static void begin(const char *more)
{
	world_begin(&w, "times");
	config_main(&w, NOT_BEFORE "%s", more);
}

/* `at` is a JSON value.  The first letter of the id is the entity. */
static void put(const char *id, const char *at, const char *act)
{
	AUTO(free) char *body = xasprintf("{\"e\": \"%c\", \"at\": %s}", id[0], at);
	publish(&w, w.queue, &(struct msg){.id = id, .body = body, .act = act});
}

static void put_many(const char *prefix, int n, const char *at)
{
	for (int i = 0; i < n; i++) {
		AUTO(free) char *id = xasprintf("%s%d", prefix, i);
		put(id, at, NULL);
	}
}

static int64_t delayed(void)
{
	return sql_int(&w, "SELECT delayed FROM parked_count_view");
}

static bool shows(const char *const arguments[], const char *text)
{
	(void)inboxctl(&w, "inboxd", arguments);
	return strstr(said, text) != NULL;
}

START_TEST(a_message_runs_at_its_time_in_each_form_and_not_before)
{
	static const char *const forms[] = {"to_json(t)", "to_json(t AT TIME ZONE 'UTC')",
		"to_json(t AT TIME ZONE 'UTC' + '2h' || '+02:00')", "extract(epoch FROM t)",
		"(1000 * extract(epoch FROM t))::bigint", "to_json(extract(epoch FROM t)::text)"};
	enum { N = sizeof forms / sizeof forms[0] };
	begin("    retry: {immediate: 0, delays: []}\n");
	daemon_start_main(&w, &d);
	sql(&w, "CREATE TABLE due AS SELECT date_trunc('second', now()) + '3.25s' AS t");
	for (int i = 0; i < N; i++) {
		AUTO(free) char *id = xasprintf("%d", i);
		put(id, sql_text(&w, "SELECT %s FROM due", forms[i]), NULL);
	}
	all_once(&w, N);
	ck_assert_int_eq(sql_int(&w, "SELECT count(*) FROM effect, due WHERE at < t"), 0);
	ck_assert(has_outcomes(&w, "retried", 0));
	ck_assert_int_eq(log_lines(&d, "level=warning"), 0);
	world_end(&w);
}
END_TEST

START_TEST(a_past_time_or_none_runs_at_once_and_a_wrong_one_fails)
{
	begin("");
	put("later", LATER, NULL);
	put("past", "\"2001-01-01\"", NULL);
	put("null", NONE, NULL);
	put("wrong", "\"tomorrow\"", NULL);
	publish_text(&w, "missing", "{}");
	daemon_start_main(&w, &d);
	WAIT_FOR(effects(&w) == 3 && parked(&w, NULL) == 2 && is_settled(w.queue), 30);
	ck_assert_str_eq(effects_in_order(&w), "past null missing");
	ck_assert_str_eq(sql_text(&w,
				 "SELECT string_agg((state, reason)::text, '' ORDER BY state) "
				 "FROM parked_view"),
		"(delayed,not_before)(failed,unusable_key)");
	ck_assert(shows(ARGS("parked", "list"), "not_before: json:/at is no time"));
	world_end(&w);
}
END_TEST

START_TEST(waiting_is_no_attempt)
{
	begin("    retry: {immediate: 0, delays: []}\n");
	put("first", LATER, NULL);
	put("second", LATER, "retry:1");
	daemon_start_main(&w, &d);
	WAIT_FOR(delayed() == 2, 30);
	ck_assert_int_eq(sql_int(&w, "SELECT sum(attempts) FROM parked"), 0);
	make_due(&w, "true");
	wait_for_parked_states(&w, "second failed");
	ck_assert_int_eq(sql_int(&w, "SELECT attempts FROM parked"), 1);
	ck_assert_str_eq(effects_in_order(&w), "first");
	world_end(&w);
}
END_TEST

START_TEST(delayed_messages_show_apart_and_count_neither_for_the_breaker_nor_for_parked_max)
{
	begin("    breaker: {failures: 2, pause: 1h}\n    parked: {max: 3}\n");
	put_many("later", 50, LATER);
	daemon_start_main(&w, &d);
	WAIT_FOR(delayed() == 50 && has_outcomes(&w, "delayed", 50), 30);
	ck_assert_int_eq(daemon_stop(&d), 0);
	put("now", NONE, NULL);
	daemon_start_main(&w, &d);
	WAIT_FOR(effects(&w) == 1, 30);
	WAIT_FOR(shows(ARGS("metrics"), "inboxd_delayed{consumer=\"main\"} 50\n"), 40);
	ck_assert_ptr_nonnull(strstr(said, "state=\"waiting\"} 0\n"));
	ck_assert(shows(ARGS("status", "--json"), "\"delayed\": 50"));
	ck_assert_ptr_nonnull(strstr(said, "\"parked\": 0"));
	inboxctl_ok(&w, ARGS("status"));
	ck_assert(!shows(ARGS("parked", "list"), "later7"));
	ck_assert_ptr_nonnull(strstr(said, "see --state scheduled"));
	ck_assert(shows(ARGS("message", "show", "main", "later7"), " delayed"));
	ck_assert(shows(ARGS("parked", "list", "--state", "delayed"), "2099-01-01"));
	ck_assert(shows(ARGS("parked", "list", "--reason", "not_before"), "later7"));
	ck_assert(shows(ARGS("parked", "list", "--key", "later7"), "delayed"));
	ck_assert(shows(ARGS("parked", "show", "1"), "delayed"));
	ck_assert(shows(ARGS("parked", "retry", "--all", "--yes"), "retried 0"));
	ck_assert(shows(ARGS("parked", "discard", "--all", "--yes"), "discarded 0"));
	ck_assert_int_eq(log_lines(&d, "breaker_open") + log_lines(&d, "parked_full"), 0);
	world_end(&w);
}
END_TEST

START_TEST(copies_and_a_kill_leave_one_effect)
{
	begin("    workers: 3\n");
	for (int i = 0; i < 3; i++)
		put_many("", 20, LATER);
	daemon_start_main(&w, &d);
	WAIT_FOR(has_outcomes(&w, "duplicate", 40) && is_settled(w.queue), 30);
	ck_assert_int_eq(kill(d.pid, SIGKILL), 0);
	(void)daemon_wait(&d, 10);
	WAIT_FOR(session_size(&d) == 0, 10);
	ck_assert_int_eq(delayed(), 20);
	ck_assert_int_eq(effects(&w), 0);
	make_due(&w, "true");
	daemon_start_main(&w, &d);
	all_once(&w, 20);
	put_many("", 20, LATER); /* duplicates do not wait for their time */
	WAIT_FOR(has_outcomes(&w, "duplicate", 20), 30);
	all_once(&w, 20);
	world_end(&w);
}
END_TEST

START_TEST(a_message_that_an_operator_has_retried_does_not_wait_again)
{
	begin("");
	AUTO(free) char *file = xasprintf("%s/go", w.dir);
	AUTO(free) char *fails = xasprintf("reject-unless:%s", file);
	put("a", LATER, NULL);
	put("b", LATER, "retry:1");
	put("c", LATER, fails);
	daemon_start_main(&w, &d);
	WAIT_FOR(delayed() == 3, 30);
	inboxctl_ok(&w, ARGS("parked", "retry", "--state", "delayed", "--yes"));
	wait_for_parked_states(&w, "c failed");
	touch(file);
	inboxctl_ok(&w, ARGS("parked", "retry", "--key", "c", "--yes"));
	all_once(&w, 3);
	world_end(&w);
}
END_TEST

START_TEST(a_discarded_message_that_is_published_again_waits_again)
{
	begin("");
	put("a", LATER, NULL);
	daemon_start_main(&w, &d);
	WAIT_FOR(delayed() == 1, 30);
	inboxctl_ok(&w, ARGS("parked", "discard", "1"));
	put("a", LATER, NULL);
	put("b", NONE, NULL);
	WAIT_FOR(effects(&w) != 0, 30);
	ck_assert_str_eq(sql_text(&w, "SELECT (state, next_at > '2098-01-01') FROM parked_view"),
		"(delayed,t)");
	ck_assert_str_eq(effects_in_order(&w), "b");
	world_end(&w);
}
END_TEST

START_TEST(a_message_that_had_no_key_still_waits_for_its_time)
{
	begin("    key: header:id\n");
	put("a", LATER, NULL);
	daemon_start_main(&w, &d);
	WAIT_FOR(parked(&w, "no_key") == 1, 30);
	ck_assert_int_eq(daemon_stop(&d), 0);
	config_main(&w, NOT_BEFORE "    key: header:id\n    on_missing_key: process\n");
	inboxctl_ok(&w, ARGS("parked", "retry", "1"));
	daemon_start_main(&w, &d);
	WAIT_FOR(delayed() == 1, 30);
	ck_assert_int_eq(effects(&w), 0);
	make_due(&w, "true");
	WAIT_FOR(effects(&w) == 1, 30);
	world_end(&w);
}
END_TEST

START_TEST(later_messages_of_an_entity_wait_behind_a_delayed_one)
{
	begin("    workers: 2\n    order: {entity: json:/e}\n");
	put_many("x", 30, NONE); /* these messages let the batches grow */
	put("a1", NONE, NULL);
	put("a2", LATER, NULL);
	put("a3", NONE, NULL);
	put("a4", LATER, NULL);
	put("a5", NONE, NULL);
	put("b1", NONE, NULL);
	daemon_start_main(&w, &d);
	WAIT_FOR(effects(&w) == 32 && delayed() == 2 && parked(&w, "behind") == 2, 30);
	make_due(&w, "key_text(key) = 'a4'");
	WAIT_FOR(parked(&w, "behind") == 3, 30);
	make_due(&w, "key_text(key) = 'a2'");
	all_once(&w, 36);
	ck_assert_str_eq(
		sql_text(
			&w, "SELECT string_agg(key, ' ' ORDER BY seq) FROM effect WHERE key ~ 'a'"),
		"a1 a2 a3 a4 a5");
	world_end(&w);
}
END_TEST

START_TEST(with_a_version_a_newer_message_passes_and_the_delayed_one_is_stale)
{
	begin("    order: {entity: routing_key, version: message_id}\n");
	put("1", LATER, NULL);
	put("2", NONE, NULL);
	daemon_start_main(&w, &d);
	WAIT_FOR(effects(&w) == 1 && delayed() == 1, 30);
	make_due(&w, "true");
	WAIT_FOR(has_outcomes(&w, "stale", 1) && parked(&w, NULL) == 0, 30);
	ck_assert_str_eq(effects_in_order(&w), "2");
	world_end(&w);
}
END_TEST

START_TEST(a_stream_goes_on_past_delayed_messages)
{
	enum { N = 300 };
	begin("    topology: {type: stream}\n    dedup: none\n");
	queue_delete(&w, w.queue);
	queue_declare(&w, w.queue, "stream");
	for (int i = 0; i < N; i++) {
		AUTO(free) char *id = xasprintf("%d", i);
		put(id, i % 5 >= 3 ? LATER : NONE, NULL);
	}
	daemon_start(&w, "inboxd", &d);
	WAIT_FOR(sql_int(&w, "SELECT max(next_offset) FROM stream") == N, 60);
	ck_assert_int_eq(effects(&w), N * 3 / 5);
	ck_assert_int_eq(delayed(), N * 2 / 5);
	ck_assert_int_eq(daemon_stop(&d), 0);
	make_due(&w, "true");
	daemon_start(&w, "inboxd", &d);
	WAIT_FOR(parked(&w, NULL) == 0, 60);
	ck_assert_int_eq(effects(&w), N);
	ck_assert_int_eq(effect_keys(&w), N);
	ck_assert_int_eq(sql_int(&w, "SELECT next_offset FROM stream"), N);
	world_end(&w);
}
END_TEST

enum { ROUND = 200 };

/* Runs new messages, and as many that are delayed and then due. */
static void run_round(const char *prefix)
{
	const int64_t before = effects(&w);
	const long long last = sql_int(&w, "SELECT max(id) FROM parked");
	AUTO(free) char *later = xasprintf("%s-later", prefix);
	put_many(later, ROUND, LATER);
	put_many(prefix, ROUND, NONE);
	WAIT_FOR(effects(&w) == before + ROUND, 120);
	sql(&w, "UPDATE parked SET next_at = now() WHERE id > %lld", last);
	WAIT_FOR(effects(&w) == before + ROUND + ROUND, 120);
}

/* Rows are counted, because times depend on the machine.  Only the janitor and this test may read
 * them all, a few times. */
START_TEST(neither_new_messages_nor_due_ones_read_the_very_many_that_wait)
{
	const int n = sized(50000, 1000000);
	begin("");
	put("model", LATER, NULL);
	daemon_start_main(&w, &d);
	WAIT_FOR(delayed() == 1, 30);
	/* The sessions keep the plans that they make for this small table. */
	sql(&w, "ALTER TABLE parked SET (autovacuum_enabled = off); ANALYZE parked");
	run_round("a");
	sql(&w,
		"INSERT INTO parked (consumer, state, reason, next_at, key, fingerprint, place, "
		"queue, exchange, routing_key, redelivered, properties, body, body_size, "
		"rules, lane, not_before) "
		"SELECT consumer, state, reason, next_at + i * interval '1s', key || int4send(i), "
		"fingerprint, i, queue, exchange, routing_key, false, properties, body, body_size, "
		"rules, lane, not_before FROM parked, generate_series(1, %d) i",
		n);
	run_round("b");
	ck_assert_int_eq(daemon_stop(&d), 0);
	WAIT_FOR(sql_int(&w,
			 "SELECT n_tup_del FROM pg_stat_user_tables WHERE relid = "
			 "'parked'::regclass") == ROUND + ROUND,
		30);
	ck_assert_int_lt(sql_int(&w,
				 "SELECT pg_stat_get_tuples_returned('parked'::regclass) + "
				 "sum(idx_tup_read) FROM pg_stat_user_indexes WHERE relid = "
				 "'parked'::regclass"),
		(int64_t)n * ROUND / 4);
	world_end(&w);
}
END_TEST

UNIT_SUITE_TIMEOUT(400, "integration/times",
	SLOW(a_message_runs_at_its_time_in_each_form_and_not_before),
	a_past_time_or_none_runs_at_once_and_a_wrong_one_fails, waiting_is_no_attempt,
	delayed_messages_show_apart_and_count_neither_for_the_breaker_nor_for_parked_max,
	copies_and_a_kill_leave_one_effect,
	SLOW(a_message_that_an_operator_has_retried_does_not_wait_again),
	a_discarded_message_that_is_published_again_waits_again,
	a_message_that_had_no_key_still_waits_for_its_time,
	SLOW(later_messages_of_an_entity_wait_behind_a_delayed_one),
	with_a_version_a_newer_message_passes_and_the_delayed_one_is_stale,
	a_stream_goes_on_past_delayed_messages,
	SLOW(neither_new_messages_nor_due_ones_read_the_very_many_that_wait))
