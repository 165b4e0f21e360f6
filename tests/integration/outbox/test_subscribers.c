/* SPDX-License-Identifier: MIT */
/* Tests messages that no queue takes.  Debian has no delayed-message exchange; to a publisher that
 * plugin looks like an exchange without a binding. */
#include "harness.h"

static struct world w;
static struct daemon d;

static void begin(void)
{
	world_begin(&w, "subscribers");
	config_write(&w, "inboxd",
		"brokers: {default: {uri: '${INBOXD_TEST_AMQP_URI}', not_mandatory: "
		"[amq.topic]}}\n",
		"  main:\n    queue: %s\n    handler: sql\n"
		"    dead_letter: {exchange: amq.topic, routing_key: dead}\n"
		"    options:\n      statement: INSERT INTO %s.effect (size) VALUES ($1)\n"
		"      publish:\n"
		"        - {routing_key: nobody, mandatory: false, type: viewed}\n"
		"        - {exchange: amq.topic, routing_key: option, mandatory: true}\n",
		w.queue, w.name);
}

/* Messages with the same routing key keep their order. */
static void put(const char *exchange, const char *routing_key, const char *properties)
{
	sql(&w, "SELECT publish('%s', '%s', 'x', '%s', order_key => '%s')", exchange, routing_key,
		properties, routing_key);
}

static bool has_only_refused(const char *routing_keys)
{
	return strcmp(sql_text(&w,
			      "SELECT string_agg(routing_key, ' ' ORDER BY routing_key) FROM "
			      "outbox "
			      "HAVING min(attempts) > 0 AND NOT EXISTS (SELECT FROM "
			      "outbox_delayed)"),
		       routing_keys) == 0;
}

START_TEST(a_message_that_needs_no_subscriber_leaves_and_the_next_one_follows)
{
	begin();
	put("amq.direct", "nobody", "{\"mandatory\": false}");
	put("amq.direct", "nobody", "{\"mandatory\": false, \"delay\": \"1 ms\"}");
	put("amq.direct", "nobody", "{\"headers\": {\"x-delay\": 5000}}");
	put("amq.topic", "nobody", "{}");
	sql(&w, "SELECT publish('', '%s', '1', '{\"mandatory\": false}', order_key => 'nobody')",
		w.queue);
	put("amq.direct", "command", "{}");
	put("amq.topic", "marked", "{\"mandatory\": true}");
	put("missing", "exchange", "{\"mandatory\": false}");
	publish_text(&w, "fails", "no number");
	daemon_start_main(&w, &d);
	WAIT_FOR(has_only_refused("command dead exchange marked option"), 15);
	ck_assert_int_eq(effects(&w), 1);
	world_end(&w);
}
END_TEST

START_TEST(the_mark_is_a_boolean_that_is_not_among_the_properties)
{
	begin();
	put("", "nobody", "{\"mandatory\": false, \"message_id\": \"a\"}");
	ck_assert_str_eq(
		sql_text(&w,
			"SELECT properties FROM read_outbox_messages(ARRAY(SELECT id FROM outbox), "
			"1, 'on')"),
		"{\"message_id\": \"a\", \"delivery_mode\": 2}");
	PGresult *res = PQexec(w.db, "SELECT publish('', 'q', 'x', '{\"mandatory\": \"false\"}')");
	ck_assert_ptr_nonnull(strstr(PQresultErrorMessage(res), "mandatory is true or false"));
	PQclear(res);
	world_end(&w);
}
END_TEST

#define PUBLISH(...) ARGS("publish", "-m", "x", "--exchange", __VA_ARGS__)

START_TEST(inboxctl_follows_the_same_rules)
{
	begin();
	ck_assert_int_eq(inboxctl(&w, "inboxd", PUBLISH("amq.direct")), 1);
	ck_assert_int_eq(inboxctl(&w, "inboxd", PUBLISH("missing", "--not-mandatory")), 1);
	inboxctl_ok(&w, PUBLISH("amq.direct", "--not-mandatory"));
	inboxctl_ok(&w, PUBLISH("amq.direct", "--header", "x-delay:int=5000"));
	inboxctl_ok(&w, PUBLISH("amq.topic"));
	world_end(&w);
}
END_TEST

UNIT_SUITE_TIMEOUT(60, "integration/subscribers",
	a_message_that_needs_no_subscriber_leaves_and_the_next_one_follows,
	the_mark_is_a_boolean_that_is_not_among_the_properties, inboxctl_follows_the_same_rules)
