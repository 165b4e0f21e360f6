/* SPDX-License-Identifier: MIT */
/* Tests messages that are published with a delay.  The daemon consumes them itself. */
#include "harness.h"

#include "base/buf.h"
#include "base/fd.h"

static struct world w;
static struct daemon d;

static void begin(void)
{
	world_begin(&w, "delay");
	config_main(&w, "    outbox: true\n");
	daemon_start_main(&w, &d);
}

/* All messages have the same order key. */
static void put(const char *id, const char *delay)
{
	sql(&w,
		"SELECT publish('', '%s', 'x', jsonb_strip_nulls(jsonb_build_object('message_id', "
		"'%s', 'delay', nullif('%s', ''))), order_key => 'k')",
		w.queue, id, delay);
}

START_TEST(a_message_is_published_after_its_delay_and_holds_back_no_other)
{
	begin();
	sql(&w, "CREATE TABLE begun AS SELECT clock_timestamp() AS t");
	put("later", "1 day");
	put("none", "");
	put("zero", "0 seconds");
	put("past", "-1 hour");
	put("soon", "PT1.5S");
	WAIT_FOR(effects(&w) == 4, 30);
	ck_assert_str_eq(effects_in_order(&w), "none zero past soon");
	ck_assert_str_eq(
		sql_text(&w, "SELECT at - t >= '1.5s' FROM effect, begun WHERE key = 'soon'"), "t");
	ck_assert_str_eq(sql_text(&w, "SELECT properties - 'delivery_mode' FROM outbox_delayed"),
		"{\"message_id\": \"later\"}");
	inboxctl_ok(&w, ARGS("status"));
	world_end(&w);
}
END_TEST

START_TEST(messages_that_became_due_while_no_daemon_ran_keep_their_order)
{
	const int n = sized(300, 3000);
	begin();
	ck_assert_int_eq(daemon_stop(&d), 0);
	sql(&w,
		"SELECT publish('', '%s', 'x', jsonb_build_object('message_id', i::text, 'delay', "
		"'1 ms'), order_key => 'k') FROM generate_series(1, %d) i",
		w.queue, n);
	daemon_start_main(&w, &d);
	WAIT_FOR(effects(&w) == n, 150);
	ck_assert_int_eq(sql_int(&w, "SELECT count(*) FROM effect WHERE key::int <> seq"), 0);
	ck_assert_int_eq(sql_int(&w, "SELECT count(*) FROM outbox_delayed"), 0);
	world_end(&w);
}
END_TEST

START_TEST(a_delay_that_is_no_interval_with_a_unit_is_an_error)
{
	static const char *const wrong[] = {"5000", "\"5000\"", "\"\"", "\"soon\"", "true", "{}"};
	world_begin(&w, "delay");
	for (size_t i = 0; i < sizeof wrong / sizeof wrong[0]; i++) {
		AUTO(free) char *statement =
			xasprintf("SELECT publish('', 'q', 'x', '{\"delay\": %s}')", wrong[i]);
		PGresult *res = PQexec(w.db, statement);
		ck_assert_msg(strstr(PQresultErrorMessage(res), "interval") != NULL, "%s: %s",
			wrong[i], PQresultErrorMessage(res));
		PQclear(res);
	}
	world_end(&w);
}
END_TEST

START_TEST(the_handler_sql_publishes_with_a_delay_once_for_all_copies)
{
	world_begin(&w, "delay");
	AUTO(free) char *out = xasprintf("%s-out", w.name);
	AUTO(free) char *more =
		xasprintf("    options:\n      statement: INSERT INTO effect (key) VALUES ('')\n"
			  "      publish:\n        - {routing_key: %s, delay: 1h30m}\n"
			  "        - {routing_key: %s, delay: 50ms, body: message_id}\n",
			out, out);
	queue_declare(&w, out, NULL);
	config_handler(&w, "sql", more);
	publish_text(&w, "id", "body");
	publish_text(&w, "id", "body");
	daemon_start_main(&w, &d);
	amqp_message_t m = message_get(&w, out);
	is_text(m.body, "id");
	amqp_destroy_message(&m);
	all_once(&w, 1);
	ck_assert_str_eq(sql_text(&w,
				 "SELECT string_agg(round(extract(epoch FROM due_at - at) / 60) || "
				 "encode(d.body, 'escape'), ' ') FROM outbox_delayed d, effect"),
		"90body");
	queue_delete(&w, out);
	world_end(&w);
}
END_TEST

UNIT_SUITE_TIMEOUT(240, "integration/delay",
	a_message_is_published_after_its_delay_and_holds_back_no_other,
	SLOW(messages_that_became_due_while_no_daemon_ran_keep_their_order),
	a_delay_that_is_no_interval_with_a_unit_is_an_error,
	the_handler_sql_publishes_with_a_delay_once_for_all_copies)
