/* SPDX-License-Identifier: MIT */
/* The option dedup: own_key, none and shadow. */
#include "harness.h"

#include "base/buf.h"
#include "base/fd.h"

#define ORDERS                                                                       \
	"    dedup: own_key\n"                                                       \
	"    options:\n"                                                             \
	"      parameters: [json:/id, json:/total]\n"                                \
	"      statements:\n"                                                        \
	"        - INSERT INTO orders VALUES ($1, $2) ON CONFLICT (id) DO NOTHING\n" \
	"        - INSERT INTO effect (key) VALUES ($1)\n"                           \
	"      compare: SELECT total = $2 FROM orders WHERE id = $1\n"

static struct world w;
static struct daemon d;

static void begin(const char *name, const char *handler, const char *more)
{
	world_begin(&w, name);
	sql(&w,
		"CREATE TABLE orders (id text PRIMARY KEY, total numeric); GRANT ALL ON orders TO "
		"PUBLIC");
	config_handler(&w, handler, more);
}

static void send_one(const char *id, const char *body, const char *act)
{
	publish(&w, w.queue, &(struct msg){.id = id, .body = body, .act = act});
	publish_confirm(&w);
}

static void wait_for_counts(int processed, int duplicates, int mismatches)
{
	WAIT_FOR(is_settled(w.queue) && has_outcomes(&w, "processed", processed) &&
			has_outcomes(&w, "duplicate", duplicates) &&
			has_outcomes(&w, "mismatch", mismatches),
		40);
}

START_TEST(an_order_row_tells_a_duplicate_from_a_mismatch)
{
	begin("ownkey", "sql", "    key: json:/id\n" ORDERS);
	send_one(NULL, "{\"id\": \"a\", \"total\": 5}", NULL);
	send_one(NULL, "{\"id\": \"a\", \"total\": 5.0}", NULL);
	send_one(NULL, "{\"id\": \"a\", \"total\": 6}", NULL);
	send_one(NULL, "{\"id\": \"a\"}", NULL);
	send_one(NULL, "{\"id\": \"b\", \"total\": 6}", NULL);
	daemon_start_main(&w, &d);
	wait_for_counts(2, 1, 1);
	ck_assert_int_eq(effects(&w), 2);
	ck_assert_int_eq(inbox_rows(&w), 0);
	ck_assert_str_eq(sql_text(&w,
				 "SELECT string_agg(key || ' ' || state, ', ' ORDER BY id) FROM "
				 "parked_view"),
		"a mismatch, a failed");
	ck_assert_int_eq(log_lines(&d, "level=warning event=parked"), 2);
	world_end(&w);
}
END_TEST

START_TEST(a_row_that_is_committed_while_the_insert_waits_is_compared)
{
	begin("ownrace", "sql", ORDERS);
	daemon_start_main(&w, &d);
	sql(&w, "BEGIN; INSERT INTO orders VALUES ('a', 5)");
	send_one(NULL, "{\"id\": \"a\", \"total\": 5}", NULL);
	WAIT_FOR(sql_int(&w, "SELECT count(*) FROM pg_locks WHERE NOT granted") != 0, 30);
	sql(&w, "COMMIT");
	wait_for_counts(0, 1, 0);
	ck_assert_int_eq(effects(&w), 0);
	world_end(&w);
}
END_TEST

START_TEST(a_unique_violation_is_a_duplicate_where_the_configuration_says_so)
{
	begin("ownplain", "sql",
		"    dedup: own_key\n    retry: {sqlstates: {23505: done}}\n"
		"    options: {statement: INSERT INTO orders VALUES ($1)}\n");
	send_one("1", "a", NULL);
	send_one("2", "a", NULL);
	daemon_start_main(&w, &d);
	wait_for_counts(1, 1, 0);
	world_end(&w);
}
END_TEST

static void says_all_three(const char *name, const char *options)
{
	begin(name, "exec", options);
	send_one("done", "0", NULL);
	send_one("duplicate", "3", NULL);
	send_one("mismatch", "4", NULL);
	daemon_start_main(&w, &d);
	wait_for_counts(1, 1, 1);
	ck_assert_str_eq(
		sql_text(&w, "SELECT key || ' ' || state FROM parked_view"), "mismatch mismatch");
	world_end(&w);
}

START_TEST(exit_codes_say_duplicate_and_mismatch)
{
	says_all_three("owncodes",
		"    commit: real\n    dedup: own_key\n    options:\n      exit_codes: {3: "
		"duplicate, 4: mismatch}\n"
		"      command: [/bin/sh, -c, 'exit $(cat)']\n");
}
END_TEST

START_TEST(answers_of_a_program_say_duplicate_and_mismatch)
{
	says_all_three("ownanswers",
		"    commit: at_end\n    dedup: own_key\n    options:\n      long_running: true\n  "
		"    command: "
		"[/bin/sed, -uE, 's/.*\"key\": ?(\"[a-z]*\").*/{\"outcome\": \\1}/']\n");
}
END_TEST

/* A new key, copies of which one fails at first, and other content that fails at first. */
static void run_copies(const char *name, const char *dedup)
{
	world_begin(&w, name);
	config_main(&w, "    dedup: %s\n", dedup);
	send_one("a", "x", NULL);
	send_one("a", "x", NULL);
	send_one("a", "x", "retry:1");
	send_one("a", "y", "retry:1");
	send_one("rejected", "x", "reject");
	send_one(NULL, "x", NULL);
	daemon_start_main(&w, &d);
	WAIT_FOR(effects(&w) == 5, 40);
}

START_TEST(none_handles_each_copy_and_remembers_nothing)
{
	run_copies("none", "none");
	wait_for_counts(4, 0, 0);
	ck_assert_int_eq(inbox_rows(&w), 0);
	ck_assert_str_eq(sql_text(&w, "SELECT string_agg(key, '') FROM parked_view"), "rejected");
	world_end(&w);
}
END_TEST

START_TEST(shadow_handles_each_copy_counts_like_the_inbox_and_leaves_it_its_keys)
{
	run_copies("shadow", "shadow");
	wait_for_counts(1, 2, 1);
	ck_assert_int_eq(log_lines(&d, "level=warning event=shadow_mismatch"), 1);
	ck_assert_str_eq(sql_text(&w, "SELECT string_agg(key, '') FROM inbox_view"), "a");
	ck_assert_int_eq(daemon_stop(&d), 0);
	config_main(&w, "%s", "");
	send_one("a", "x", NULL);
	daemon_start_main(&w, &d);
	WAIT_FOR(is_settled(w.queue), 30);
	ck_assert_int_eq(effects(&w), 5);
	ck_assert_int_eq(parked(&w, NULL), 1);
	world_end(&w);
}
END_TEST

START_TEST(a_duplicate_of_a_row_that_no_standby_has_is_not_acknowledged)
{
	begin("owndurable", "sql", ORDERS);
	daemon_start_main(&w, &d);
	postgres_set("synchronous_standby_names", "nobody");
	sql(&w, "SET synchronous_commit = off");
	sql(&w, "INSERT INTO orders VALUES ('a', 5)");
	send_one("k", "{\"id\": \"a\", \"total\": 5}", NULL);
	WAIT_FOR(
		sql_int(&w, "SELECT count(*) FROM pg_stat_activity WHERE wait_event = 'SyncRep'") !=
				0 &&
			queue_state(w.queue).unacked == 1,
		30);
	postgres_set("synchronous_standby_names", NULL);
	WAIT_FOR(is_settled(w.queue), 40);
	ck_assert_int_eq(effects(&w), 0);
	world_end(&w);
}
END_TEST

START_TEST(options_that_cannot_find_a_duplicate_are_refused)
{
	static const char *const cases[][2] = {
		{"    dedup: own_key\n    options: {statements: [CALL p(), SELECT]}\n",
			"must begin with INSERT"},
		{"    dedup: own_key\n    options: {statement: INSERT, result: true}\n",
			"it needs compare"},
		{"    options: {statement: INSERT, compare: SELECT}\n",
			"it needs `dedup: own_key`"}};
	world_begin(&w, "ownrefused");
	for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
		config_handler(&w, "sql", cases[i][0]);
		ck_assert_int_eq(
			inboxctl(&w, "inboxd", ARGS("try", "main", "/dev/null", "--body")), 78);
		ck_assert_msg(strstr(said, cases[i][1]) != NULL, "%s", said);
	}
	world_end(&w);
}
END_TEST

UNIT_SUITE_TIMEOUT(120, "integration/modes", an_order_row_tells_a_duplicate_from_a_mismatch,
	a_row_that_is_committed_while_the_insert_waits_is_compared,
	a_unique_violation_is_a_duplicate_where_the_configuration_says_so,
	exit_codes_say_duplicate_and_mismatch, answers_of_a_program_say_duplicate_and_mismatch,
	none_handles_each_copy_and_remembers_nothing,
	shadow_handles_each_copy_counts_like_the_inbox_and_leaves_it_its_keys,
	a_duplicate_of_a_row_that_no_standby_has_is_not_acknowledged,
	options_that_cannot_find_a_duplicate_are_refused)
