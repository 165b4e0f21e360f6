/* SPDX-License-Identifier: MIT */
/* Tests the option identity: consumers share keys, and each keeps its queue, handler and dead
 * letters. */
#include "harness.h"

#include <stdio.h>
#include <string.h>

static struct world w;
static struct daemon d;
static char other[96], dead_a[96], dead_b[96];

/* The statements fail while the table `broken` has a row. */
static void begin(const char *name)
{
	world_begin(&w, name);
	(void)snprintf(other, sizeof other, "%s-other", w.name);
	(void)snprintf(dead_a, sizeof dead_a, "%s-dead-a", w.name);
	(void)snprintf(dead_b, sizeof dead_b, "%s-dead-b", w.name);
	queue_declare(&w, other, NULL);
	queue_declare(&w, dead_a, NULL);
	queue_declare(&w, dead_b, NULL);
	sql(&w,
		"CREATE TABLE done (id text, by text NOT NULL); CREATE TABLE broken (); "
		"GRANT ALL ON done, broken TO PUBLIC");
}

static void end(void)
{
	queue_delete(&w, other);
	queue_delete(&w, dead_a);
	queue_delete(&w, dead_b);
	world_end(&w);
}

struct entry {
	const char *name, *identity, *queue, *dead;
};

static void configure(const struct entry *entries, size_t n)
{
	char text[2000] = "";
	for (const struct entry *e = entries; e < entries + n; e++)
		(void)snprintf(text + strlen(text), sizeof text - strlen(text),
			"  %s:\n    identity: %s\n    queue: %s\n    handler: sql\n"
			"    breaker: {failures: 1000}\n"
			"    dead_letter: {exchange: \"\", routing_key: %s}\n"
			"    options:\n      parameters: [message_id]\n"
			"      statement: INSERT INTO %s.done VALUES ($1, "
			"(SELECT '%s' WHERE NOT EXISTS (SELECT FROM %s.broken)))\n",
			e->name, e->identity, e->queue, e->dead, w.name, e->name, w.name);
	config_write(&w, "inboxd", "", "%s", text);
}

static void start(int n_entries)
{
	daemon_start(&w, "inboxd", &d);
	WAIT_FOR(sql_int(&w, "SELECT count(*) FROM consumer_view") >= n_entries &&
			inboxctl(&w, "inboxd", ARGS("status")) == 0,
		60);
}

static int64_t done(const char *where)
{
	return sql_int(&w, "SELECT count(*) FROM done WHERE %s", where);
}

static void start_both(const char *identity)
{
	configure(
		(struct entry[]){{"a", identity, w.queue, dead_a}, {"b", identity, other, dead_b}},
		2);
	start(2);
}

static void check_one_effect(const char *identity)
{
	publish_many(&w, w.queue, "m", 200);
	publish_many(&w, other, "m", 300);
	WAIT_FOR(inbox_rows(&w) == 300 && is_settled(w.queue) && is_settled(other), 60);
	ck_assert_int_eq(done("true"), 300);
	ck_assert_int_eq(parked(&w, NULL), 0);
	ck_assert_str_eq(sql_text(&w, "SELECT string_agg(DISTINCT consumer, ' ') FROM inbox_view"),
		identity);
	ck_assert_str_eq(
		sql_text(&w, "SELECT string_agg(entry, ' ' ORDER BY entry) FROM consumer_view"),
		"a b");
	inboxctl_ok(&w, ARGS("message", "show", "b", "m0"));
	inboxctl_ok(&w, ARGS("message", "show", identity, "m299"));
	inboxctl_ok(&w, ARGS("consumers"));
	ck_assert_msg(
		strstr(said, "differs") == NULL && strstr(said, "not in") == NULL, "%s", said);
}

static void check_own_failures(const char *identity)
{
	sql(&w, "INSERT INTO broken DEFAULT VALUES");
	publish_many(&w, w.queue, "a", 20);
	publish_many(&w, other, "b", 30);
	WAIT_FOR(queue_state(dead_a).ready == 20 && queue_state(dead_b).ready == 30, 60);
	ck_assert_int_eq(
		sql_int(&w, "SELECT count(*) FROM parked_view WHERE entry = left(key, 1)"), 50);
	inboxctl_ok(&w, ARGS("parked", "list", "--consumer", "a"));
	ck_assert_msg(strstr(said, "status counts those of its identity") != NULL, "%s", said);
	inboxctl_ok(&w, ARGS("parked", "discard", "--consumer", "b", "--dry-run"));
	ck_assert_msg(strstr(said, strcmp(identity, "b") == 0 ? "50" : "30") != NULL, "%s", said);

	sql(&w, "DELETE FROM broken");
	inboxctl_ok(&w, ARGS("parked", "retry", "--consumer", identity, "--yes"));
	WAIT_FOR(parked(&w, NULL) == 0, 60);
	ck_assert_int_eq(done("by = left(id, 1)"), 50);
}

static void check_both(const char *identity)
{
	begin("shared");
	start_both(identity);
	check_one_effect(identity);
	check_own_failures(identity);
	end();
}

START_TEST(two_entries_share_keys_and_keep_their_dead_letters_and_retries)
{
	check_both("shop");
}
END_TEST

START_TEST(so_they_do_if_the_identity_is_the_name_of_one)
{
	check_both("b");
}
END_TEST

START_TEST(a_consumer_with_a_new_name_and_queue_has_the_keys_and_messages_of_its_identity)
{
	begin("moved");
	configure(&(struct entry){"a", "a", w.queue, dead_a}, 1);
	start(1);
	publish_many(&w, w.queue, "m", 5);
	WAIT_FOR(done("true") == 5, 60);
	sql(&w, "INSERT INTO broken DEFAULT VALUES");
	publish_text(&w, "bad", "x");
	WAIT_FOR(queue_state(dead_a).ready == 1, 60);
	ck_assert_int_eq(daemon_stop(&d), 0);

	configure(&(struct entry){"b", "a", other, dead_b}, 1);
	start(2);
	inboxctl_ok(&w, ARGS("parked", "retry", "--all", "--yes"));
	WAIT_FOR(queue_state(dead_b).ready == 1, 60);
	sql(&w, "DELETE FROM broken");
	inboxctl_ok(&w, ARGS("parked", "retry", "--all", "--yes"));
	publish_many(&w, other, "m", 7);
	WAIT_FOR(inbox_rows(&w) == 8 && is_settled(other), 60);
	ck_assert_int_eq(done("by = 'a'"), 5);
	ck_assert_int_eq(done("by = 'b'"), 3);

	/* After a rename, the consumer keeps its keys without the option identity. */
	ck_assert_int_ne(inboxctl(&w, "inboxd", ARGS("consumers", "rename", "a", "b")), 0);
	ck_assert_int_eq(daemon_stop(&d), 0);
	WAIT_FOR(inboxctl(&w, "inboxd", ARGS("consumers", "rename", "a", "b")) == 0, 30);
	configure(&(struct entry){"b", "b", other, dead_b}, 1);
	start(1);
	publish_many(&w, other, "m", 8);
	WAIT_FOR(inbox_rows(&w) == 9 && is_settled(other), 60);
	ck_assert_int_eq(done("true"), 9);
	ck_assert_str_eq(
		sql_text(&w, "SELECT string_agg(consumer || entry, ' ') FROM consumer_view"), "bb");
	end();
}
END_TEST

START_TEST(an_entry_with_another_queue_waits_until_that_is_accepted)
{
	begin("accept");
	configure(&(struct entry){"a", "shop", w.queue, dead_a}, 1);
	start(1);
	ck_assert_int_eq(daemon_stop(&d), 0);
	configure(&(struct entry){"a", "shop", other, dead_a}, 1);
	publish_many(&w, other, "m", 3);
	daemon_start(&w, "inboxd", &d);
	WAIT_FOR(log_lines(&d, "inboxctl consumers accept a") != 0, 60);
	ck_assert_int_eq(done("true"), 0);
	inboxctl_ok(&w, ARGS("consumers", "accept", "a"));
	ck_assert_msg(strstr(said, other) != NULL, "%s", said);
	WAIT_FOR(done("true") == 3, 60);
	end();
}
END_TEST

START_TEST(a_pause_by_any_name_holds_for_all_entries)
{
	begin("pause");
	start_both("shop");
	inboxctl_ok(&w, ARGS("pause", "b"));
	ck_assert_int_eq(sql_int(&w, "SELECT count(pause) FROM consumer_view"), 2);
	WAIT_FOR(inboxctl(&w, "inboxd", ARGS("status")) == 0 && strstr(said, "resume a") != NULL &&
			strstr(said, "resume b") != NULL,
		60);
	ck_assert_str_eq(sql_text(&w, "SELECT resume_consumer('a')"), "t");
	publish_many(&w, other, "m", 3);
	WAIT_FOR(done("true") == 3, 60);
	end();
}
END_TEST

START_TEST(the_janitor_forgets_and_counts_by_the_identity)
{
	begin("janitor");
	start_both("shop");
	sql(&w, "INSERT INTO broken DEFAULT VALUES");
	publish_text(&w, "bad", "x");
	WAIT_FOR(parked(&w, NULL) == 1, 60);
	ck_assert_int_eq(daemon_stop(&d), 0);
	sql(&w,
		"INSERT INTO inbox (at, consumer, key, fingerprint) "
		"SELECT now() - interval '8 days', id, key_of('old'), '' FROM consumer");
	start(2);
	WAIT_FOR(inboxctl(&w, "inboxd", ARGS("status", "--json")) == 0 &&
			strstr(said, "\"forgotten\": 1") != NULL,
		60);
	ck_assert_int_eq(inbox_rows(&w), 0);
	inboxctl_ok(&w, ARGS("metrics"));
	ck_assert_msg(strstr(said, "{consumer=\"a\",state=\"failed\"} 1") != NULL, "%s", said);
	end();
}
END_TEST

UNIT_SUITE_TIMEOUT(180, "integration/identity",
	SLOW(two_entries_share_keys_and_keep_their_dead_letters_and_retries),
	so_they_do_if_the_identity_is_the_name_of_one,
	SLOW(a_consumer_with_a_new_name_and_queue_has_the_keys_and_messages_of_its_identity),
	an_entry_with_another_queue_waits_until_that_is_accepted,
	SLOW(a_pause_by_any_name_holds_for_all_entries),
	the_janitor_forgets_and_counts_by_the_identity)
