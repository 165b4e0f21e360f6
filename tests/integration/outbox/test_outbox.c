/* SPDX-License-Identifier: MIT */
/* Any program's transaction publishes messages by its commit: each at least once, whatever dies. */
#include "harness.h"

#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* A database whose outbox is published, and not one consumer. */
static void begin(struct world *w, const char *name, struct daemon *d)
{
	char servers[800];
	world_begin(w, name);
	(void)snprintf(servers, sizeof servers,
		"databases: {default: {conninfo: \"%s\", schema: %s, outbox: true}}\n",
		environment("INBOXD_TEST_CONNINFO"), w->name);
	config_write(w, "inboxd", servers, "%s", "");
	run_shell(w, "mkdir -p \"$1\"/run-inboxd", w->dir); /* for inboxctl status */
	daemon_start(w, "inboxd", d);
}

static bool is_empty(struct world *w)
{
	return sql_int(w, "SELECT count(*) FROM outbox") == 0;
}

/* Whether `inboxctl status` shows a publisher without trouble, the last column. */
static bool is_well(struct world *w)
{
	return inboxctl(w, "inboxd", ARGS("status")) == 0 && strstr(said, "PUBLISHER") != NULL &&
		strcmp(said + strlen(said) - 3, " -\n") == 0;
}

static int waiting_for(struct world *w, const char *error)
{
	return (int)sql_int(w, "SELECT count(*) FROM outbox WHERE error LIKE '%%%s%%'", error);
}

/* Takes all out of a queue: how many different numbers from 0 to n - 1 their bodies are. */
static int fetch(struct world *w, int n)
{
	int different = 0;
	bool *seen = calloc((size_t)n, sizeof *seen);
	int left = queue_state(w->queue).ready;
	/* As a consumer: on a busy machine a round trip for each message takes minutes. */
	const amqp_bytes_t tag = amqp_cstring_bytes("fetch");
	ck_assert_ptr_nonnull(amqp_basic_consume(
		w->broker, 2, amqp_cstring_bytes(w->queue), tag, 0, 1, 0, amqp_empty_table));
	for (; left > 0; left--) {
		amqp_envelope_t e;
		amqp_maybe_release_buffers(w->broker);
		amqp_rpc_reply_t r =
			amqp_consume_message(w->broker, &e, &(struct timeval){.tv_sec = 60}, 0);
		ck_assert_int_eq(r.reply_type, AMQP_RESPONSE_NORMAL);
		char body[32];
		(void)snprintf(body, sizeof body, "%.*s", (int)e.message.body.len,
			(const char *)e.message.body.bytes);
		long number = strtol(body, NULL, 10);
		ck_assert_msg(number >= 0 && number < n, "%s", body);
		different += !seen[number];
		seen[number] = true;
		amqp_destroy_envelope(&e);
	}
	ck_assert_ptr_nonnull(amqp_basic_cancel(w->broker, 2, tag));
	free(seen);
	return different;
}

START_TEST(a_program_with_no_other_right_publishes_by_its_commit_alone)
{
	struct world w;
	struct daemon d;
	char role[80];
	begin(&w, "client", &d);
	(void)snprintf(role, sizeof role, "%s_client", w.name);
	sql(&w, "CREATE ROLE \"%s\"", role);
	ck_assert_int_eq(inboxctl(&w, "inboxd", ARGS("migrate", "--grant-client", role)), 0);
	sql(&w, "SET ROLE \"%s\"", role);
	sql(&w, "BEGIN");
	sql(&w, "SELECT publish('', '%s', 'never')", w.queue);
	sql(&w, "ROLLBACK");
	sql(&w, "BEGIN");
	sql(&w,
		"SELECT publish('', '%s', 'grüße', '{\"content_type\": \"text/plain\", "
		"\"priority\": 3, "
		"\"headers\": {\"tenant\": \"a\"}}')",
		w.queue);
	sql(&w, "COMMIT");
	sql(&w,
		"DO $$ BEGIN PERFORM FROM outbox; RAISE 'it may read'; "
		"EXCEPTION WHEN insufficient_privilege THEN NULL; END $$");
	sql(&w, "RESET ROLE");
	amqp_message_t m = message_get(&w, w.queue);
	is_text(m.body, "grüße");
	is_text(m.properties.content_type, "text/plain");
	is_text(message_header(&m, "tenant")->value.bytes, "a");
	ck_assert_uint_eq(m.properties.message_id.len, 36);
	ck_assert_uint_eq(m.properties.delivery_mode, 2);
	ck_assert_uint_eq(m.properties.priority, 3);
	amqp_destroy_message(&m);
	WAIT_FOR(is_empty(&w), 20);
	ck_assert_int_eq(queue_state(w.queue).ready, 0);
	sql(&w, "DROP OWNED BY \"%s\"; DROP ROLE \"%s\"", role, role);
	ck_assert_int_eq(daemon_stop(&d), 0);
	world_end(&w);
}
END_TEST

START_TEST(nothing_is_published_before_its_commit_is_on_the_disk)
{
	struct world w;
	struct daemon d;
	begin(&w, "unsafe", &d);
	postgres_set("wal_writer_delay", "10s");
	sql(&w, "SET synchronous_commit = off");
	for (int i = 0; i < 3; i++) {
		/* A later position could lie behind the publisher's own unflushed work. */
		sql(&w, "BEGIN");
		sql(&w, "SELECT publish('', '%s', 'a')", w.queue);
		sql(&w, "SELECT set_config('test.end', pg_current_wal_insert_lsn()::text, false)");
		sql(&w, "COMMIT");
		amqp_message_t m = message_get(&w, w.queue);
		amqp_destroy_message(&m);
		ck_assert_int_eq(sql_int(&w,
					 "SELECT (pg_current_wal_flush_lsn() > "
					 "current_setting('test.end')::pg_lsn)::integer"),
			1);
	}
	ck_assert_int_eq(daemon_stop(&d), 0);
	world_end(&w);
}
END_TEST

START_TEST(what_amqp_could_not_carry_is_refused_at_once)
{
	static const char *const wrong[] = {"NULL, 'k', 'b'", "repeat('x', 256), 'k', 'b'",
		"'', 'k', 'b', '[]'", "'', 'k', 'b', '{\"colour\": \"red\"}'",
		"'', 'k', 'b', '{\"priority\": 256}'", "'', 'k', 'b', '{\"headers\": 1}'",
		"'', 'k', 'b', '{\"type\": 1}'", "'', 'k', 'b', NULL"};
	struct world w;
	world_begin(&w, "refused");
	for (size_t i = 0; i < sizeof wrong / sizeof wrong[0]; i++)
		sql(&w,
			"DO $$ BEGIN PERFORM publish(%s); "
			"EXCEPTION WHEN data_exception THEN NULL; END $$",
			wrong[i]);
	ck_assert_int_eq(sql_int(&w, "SELECT count(*) FROM outbox"), 0);
	world_end(&w);
}
END_TEST

START_TEST(messages_that_go_nowhere_stay_with_their_reason_and_hold_up_no_others)
{
	enum { N = 3000 };
	struct world w;
	struct daemon d;
	begin(&w, "mixed", &d);
	sql(&w,
		"SELECT publish(CASE WHEN i %% 100 = 7 THEN '%s-missing' ELSE '' END, "
		"CASE WHEN i %% 100 = 9 THEN '%s-nobody' ELSE '%s' END, i::text) "
		"FROM generate_series(0, %d) i",
		w.name, w.name, w.queue, N - 1);
	WAIT_FOR(sql_int(&w, "SELECT count(*) FROM outbox") == N / 50, 60);
	WAIT_FOR(waiting_for(&w, "NOT_FOUND") == N / 100 && waiting_for(&w, "NO_ROUTE") == N / 100,
		60);
	WAIT_FOR(log_lines(&d, "event=publish_failed") == 2, 10);
	ck_assert_int_eq(fetch(&w, N), N - N / 50);
	ck_assert_int_eq(daemon_stop(&d), 0);
	world_end(&w);
}
END_TEST

START_TEST(an_order_key_keeps_the_order_of_commits_also_while_its_first_message_goes_nowhere)
{
	struct world w;
	struct daemon d;
	char later[96];
	begin(&w, "ordered", &d);
	(void)snprintf(later, sizeof later, "%s-later", w.name);
	sql(&w, "SELECT publish('amq.direct', '%s', '0', order_key => 'a')", later);
	for (int i = 1; i < 4; i++)
		sql(&w, "SELECT publish('', '%s', '%d', order_key => 'a')", w.queue, i);
	sql(&w, "SELECT publish('', '%s', '4', order_key => 'b')", w.queue);
	amqp_message_t m = message_get(&w, w.queue);
	is_text(m.body, "4");
	amqp_destroy_message(&m);
	WAIT_FOR(
		waiting_for(&w, "NO_ROUTE") == 1 && sql_int(&w, "SELECT count(*) FROM outbox") == 4,
		20);
	queue_bind(&w, w.queue, "amq.direct", later);
	for (int i = 0; i < 4; i++) {
		char body[12];
		(void)snprintf(body, sizeof body, "%d", i);
		m = message_get(&w, w.queue);
		is_text(m.body, body);
		amqp_destroy_message(&m);
	}
	WAIT_FOR(is_empty(&w), 20);
	world_end(&w);
}
END_TEST

START_TEST(a_message_that_the_broker_refuses_is_not_quoted_and_when_tried_again_doubles_no_others)
{
	enum { N = 1000 };
	struct world w;
	struct daemon d;
	begin(&w, "refused", &d);
	sql(&w, "SELECT publish('', '%s', '0', '{\"user_id\": \"4111-1111\"}')", w.queue);
	sql(&w, "SELECT publish('', '%s', '0', '{\"headers\": {\"card\": 4111e90}}')", w.queue);
	WAIT_FOR(waiting_for(&w, "4111-1111") == 1 && waiting_for(&w, "4111000") == 1, 20);
	ck_assert_int_eq(log_lines(&d, "4111"), 0);
	WAIT_FOR(log_lines(&d, "event=publish_failed") == 2, 10);
	for (int i = 0; i < 5; i++) {
		sql(&w, "BEGIN");
		sql(&w, "SELECT publish('', '%s', i::text) FROM generate_series(%d, %d) i", w.queue,
			i * N, (i + 1) * N - 1);
		sql(&w, "UPDATE outbox SET next_at = clock_timestamp() WHERE error <> ''");
		sql(&w, "COMMIT");
		WAIT_FOR(sql_int(&w, "SELECT count(*) FROM outbox") == 2, 20);
	}
	ck_assert_int_eq(queue_state(w.queue).ready, 5 * N);
	sql(&w, "CREATE ROLE \"%s_reader\"", w.name);
	sql(&w, "GRANT USAGE ON SCHEMA \"%s\" TO \"%s_reader\"", w.name, w.name);
	sql(&w, "GRANT SELECT ON outbox_view TO \"%s_reader\"", w.name);
	sql(&w, "SET ROLE \"%s_reader\"", w.name);
	ck_assert_str_eq(sql_text(&w, "SELECT string_agg(error, ' ' ORDER BY id) FROM outbox_view"),
		"406 PRECONDITION_FAILED properties");
	sql(&w, "RESET ROLE");
	sql(&w, "DROP OWNED BY \"%s_reader\"; DROP ROLE \"%s_reader\"", w.name, w.name);
	world_end(&w);
}
END_TEST

START_TEST(thousands_with_one_order_key_hold_up_neither_each_other_nor_the_rest)
{
	enum { N = 4000 };
	struct world w;
	struct daemon d;
	begin(&w, "long", &d);
	sql(&w,
		"SELECT publish('', '%s', i::text, order_key => CASE WHEN i < %d THEN 'a' END) "
		"FROM generate_series(0, %d) i",
		w.queue, N / 4, N - 1);
	WAIT_FOR(is_empty(&w), 40);
	ck_assert_int_eq(queue_state(w.queue).ready, N);
	ck_assert_int_eq(fetch(&w, N), N);
	world_end(&w);
}
END_TEST

START_TEST(publishers_of_two_daemons_that_are_killed_all_the_time_lose_nothing)
{
	enum { ROUNDS = 10, EACH = 1000 };
	struct world w;
	struct daemon d[2];
	char servers[800];
	begin(&w, "killed", &d[0]);
	(void)snprintf(servers, sizeof servers,
		"databases: {default: {conninfo: \"%s\", schema: %s, outbox: true}}\n",
		environment("INBOXD_TEST_CONNINFO"), w.name);
	config_write(&w, "second", servers, "%s", "");
	daemon_start(&w, "second", &d[1]);
	for (int i = 0; i < ROUNDS; i++) {
		WAIT_FOR(role_pid(&d[i % 2], "inboxd: publisher") > 0, 20);
		sql(&w, "SELECT publish('', '%s', i::text) FROM generate_series(%d, %d) i", w.queue,
			i * EACH, (i + 1) * EACH - 1);
		WAIT_FOR(queue_state(w.queue).ready > i * EACH, 30);
		role_kill(&d[i % 2], "inboxd: publisher");
	}
	WAIT_FOR(is_empty(&w), 60);
	ck_assert_int_eq(fetch(&w, ROUNDS * EACH), ROUNDS * EACH);
	world_end(&w);
}
END_TEST

START_TEST(servers_that_are_away_are_waited_for)
{
	struct world w;
	struct daemon d;
	begin(&w, "away", &d);
	sql(&w, "SELECT publish('', '%s', '0')", w.queue);
	WAIT_FOR(queue_state(w.queue).ready == 1 && is_empty(&w), 20);
	broker_stop(&w, false);
	sql(&w, "SELECT publish('', '%s', '1')", w.queue);
	WAIT_FOR(log_lines(&d, "event=publisher_down") > 0, 20);
	WAIT_FOR(!is_well(&w), 20);
	broker_start(&w);
	WAIT_FOR(is_empty(&w) && is_well(&w), 60);
	postgres_stop(&w, "fast");
	WAIT_FOR(log_lines(&d, "event=outbox_unavailable") > 0, 20);
	postgres_start(&w);
	sql(&w, "SELECT %s.publish('', '%s', '2')", w.name, w.queue);
	WAIT_FOR(sql_int(&w, "SELECT count(*) FROM %s.outbox", w.name) == 0, 60);
	WAIT_FOR(is_well(&w), 10);
	ck_assert_int_eq(fetch(&w, 3), 3);
	ck_assert_int_eq(log_lines(&d, "event=process_died"), 0);
	ck_assert_int_eq(daemon_stop(&d), 0);
	world_end(&w);
}
END_TEST

UNIT_SUITE_TIMEOUT(180, "integration/outbox",
	a_program_with_no_other_right_publishes_by_its_commit_alone,
	nothing_is_published_before_its_commit_is_on_the_disk,
	what_amqp_could_not_carry_is_refused_at_once,
	messages_that_go_nowhere_stay_with_their_reason_and_hold_up_no_others,
	an_order_key_keeps_the_order_of_commits_also_while_its_first_message_goes_nowhere,
	SLOW(a_message_that_the_broker_refuses_is_not_quoted_and_when_tried_again_doubles_no_others),
	SLOW(thousands_with_one_order_key_hold_up_neither_each_other_nor_the_rest),
	SLOW(publishers_of_two_daemons_that_are_killed_all_the_time_lose_nothing),
	SLOW(servers_that_are_away_are_waited_for))
