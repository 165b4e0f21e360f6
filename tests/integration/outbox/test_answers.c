/* SPDX-License-Identifier: MIT */
/* What handlers send through the outbox: messages for the next consumer, and answers. */
#include "harness.h"

#include "base/buf.h"
#include "base/fd.h"

#include <signal.h>
#include <stdio.h>

#define TRACE "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01"
#define INSERT                                                                            \
	"      statement: INSERT INTO effect (key) VALUES ($1) RETURNING 'row ' || seq\n" \
	"      parameters: message_id\n"
#define ANSWERS "    reply: true\n    options:\n      result: true\n" INSERT

static struct world w;
static struct daemon d;
static char next[96]; /* a second queue */

static void begin(const char *name)
{
	world_begin(&w, name);
	(void)snprintf(next, sizeof next, "%s.next", w.queue);
	queue_declare(&w, next, NULL);
}

PRINTF(2, 3) static void start(const char *handler, const char *fmt, ...)
{
	char more[2000];
	va_list args;
	va_start(args, fmt);
	(void)vsnprintf(more, sizeof more, fmt, args);
	va_end(args);
	config_handler(&w, handler, more);
	daemon_start_main(&w, &d);
}

static void end(void)
{
	queue_delete(&w, next);
	world_end(&w);
}

static bool is_all_sent(void)
{
	return is_settled(w.queue) && sql_int(&w, "SELECT count(*) FROM outbox") == 0;
}

/* Not confirmed yet. */
static void ask(const char *id, const char *body, const char *reply_to, const char *correlation)
{
	amqp_table_entry_t headers[] = {
		entry_text("traceparent", TRACE), entry_text("tracestate", "\xff")};
	const amqp_basic_properties_t p = {._flags = AMQP_BASIC_MESSAGE_ID_FLAG |
			AMQP_BASIC_REPLY_TO_FLAG | AMQP_BASIC_CORRELATION_ID_FLAG |
			AMQP_BASIC_HEADERS_FLAG,
		.message_id = amqp_cstring_bytes(id),
		.reply_to = amqp_cstring_bytes(reply_to),
		.correlation_id = amqp_cstring_bytes(correlation),
		.headers = {2, headers}};
	publish(&w, w.queue, &(struct msg){.body = body, .properties = &p});
}

/* The next message of the second queue, which ask has caused. */
static amqp_message_t caused_by(const char *key, const char *body)
{
	amqp_message_t m = message_get(&w, next);
	is_text(m.body, body);
	is_text(message_header(&m, "inboxd-key")->value.bytes, key);
	is_text(message_header(&m, "traceparent")->value.bytes, TRACE);
	ck_assert_ptr_null(message_header(&m, "tracestate"));
	return m;
}

static void is_answered(const char *key, const char *body, const char *correlation)
{
	amqp_message_t m = caused_by(key, body);
	is_text(m.properties.correlation_id, correlation);
	amqp_destroy_message(&m);
}

/* Empties the second queue into the table `got`. */
static void collect(void)
{
	WAIT_FOR(is_all_sent(), 60);
	sql(&w,
		"SET client_min_messages = warning; CREATE TABLE IF NOT EXISTS got (id uuid, cause "
		"text, body text)");
	for (int left = queue_state(next).ready; left > 0; left--) {
		amqp_message_t m = message_get(&w, next);
		amqp_bytes_t id = m.properties.message_id,
			     cause = message_header(&m, "inboxd-key")->value.bytes;
		sql(&w, "INSERT INTO got VALUES ('%.*s', '%.*s', '%.*s')", (int)id.len,
			(char *)id.bytes, (int)cause.len, (char *)cause.bytes, (int)m.body.len,
			(char *)m.body.bytes);
		amqp_destroy_message(&m);
	}
}

/* ---- publish --------------------------------------------------------------------------------- */

START_TEST(work_that_is_repeated_publishes_the_same_id_and_a_missing_body_fails)
{
	amqp_message_t m[2];
	begin("derived");
	start("sql",
		"    options:\n" INSERT "      publish: {routing_key: %s, body: json:/a, "
		"content_type: a/b, type: 'x\"y'}\n",
		next);
	ask("without", "{}", "", "");
	for (int i = 0; i < 2; i++) {
		ask("k", "{\"a\": [1]}", "", "");
		ask("k", "{\"a\": [1]}", "", "");
		publish_confirm(&w);
		m[i] = caused_by("k", "[1]");
		WAIT_FOR(is_all_sent(), 30);
		sql(&w, "DELETE FROM inbox");
	}
	ck_assert_mem_eq(m[0].properties.message_id.bytes, m[1].properties.message_id.bytes, 36);
	is_text(m[0].properties.content_type, "a/b");
	is_text(m[0].properties.type, "x\"y");
	amqp_destroy_message(&m[0]);
	amqp_destroy_message(&m[1]);
	ck_assert_int_eq(queue_state(next).ready, 0);
	ck_assert_int_eq(effects(&w), 2);
	ck_assert_str_eq(sql_text(&w, "SELECT detail FROM parked"),
		"the body to publish is missing: json:/a");
	end();
}
END_TEST

START_TEST(a_batch_that_comes_back_to_a_message_uses_no_id_twice)
{
	begin("turns");
	for (int i = 0; i < 30; i++) {
		AUTO(free) char *id = xasprintf("%d", i);
		publish(&w, w.queue, &(struct msg){.id = id, .body = id, .act = next});
	}
	publish_confirm(&w);
	start("publishes", "    outbox: true\n    batch: {time: 10s}\n");
	collect();
	ck_assert_int_lt(sql_int(&w, "SELECT count(DISTINCT at) FROM inbox"), 30);
	sql(&w, "DELETE FROM inbox");
	publish(&w, w.queue, &(struct msg){.id = "15", .body = "15", .act = next}); /* now alone */
	publish_confirm(&w);
	collect();
	ck_assert_str_eq(
		sql_text(&w, "SELECT (count(*), count(DISTINCT id)) FROM got WHERE cause = body"),
		"(62,60)");

	publish(&w, w.queue,
		&(struct msg){.id = "bytes", .body = "\0\xff\\", .size = 3, .act = next});
	publish_confirm(&w);
	amqp_message_t m = message_get(&w, next);
	ck_assert_uint_eq(m.body.len, 3);
	ck_assert_mem_eq(m.body.bytes, "\0\xff\\", 3);
	amqp_destroy_message(&m);
	end();
}
END_TEST

START_TEST(publishing_without_the_option_outbox_names_it)
{
	begin("nooutbox");
	start("publishes", "%s", "");
	publish(&w, w.queue, &(struct msg){.id = "k", .act = next});
	publish_confirm(&w);
	WAIT_FOR(parked(&w, NULL) == 1, 30);
	ck_assert_ptr_nonnull(strstr(sql_text(&w, "SELECT detail FROM parked"), "`outbox: true`"));
	end();
}
END_TEST

START_TEST(a_program_publishes_what_it_commits)
{
	begin("publishingprogram");
	publish_many(&w, w.queue, "", 20);
	start("exec",
		"    outbox: true\n"
		"    options:\n"
		"      long_running: true\n"
		"      command:\n"
		"      - /usr/bin/python3\n"
		"      - -c\n"
		"      - |\n"
		"        import json, sys, psycopg2\n"
		"        db = psycopg2.connect('')\n"
		"        for line in sys.stdin:\n"
		"          for end in db.rollback, db.commit, db.rollback, db.commit:\n"
		"            db.cursor().execute('SELECT publish(%%s, %%s, %%s)',\n"
		"              ('', '%s', json.loads(line)['key']))\n"
		"            end()\n"
		"          print('ok', flush=True)\n",
		next);
	collect();
	sql(&w, "DELETE FROM inbox");
	publish_many(&w, w.queue, "", 5);
	collect();
	ck_assert_int_eq(sql_int(&w, "SELECT count(*) FROM got"), 50);
	ck_assert_int_eq(sql_int(&w, "SELECT count(DISTINCT id) FROM got WHERE cause = body"), 40);
	end();
}
END_TEST

START_TEST(a_chain_of_two_daemons_has_one_effect_at_its_end_whatever_is_killed)
{
	static const char *const roles[] = {
		"inboxd: publisher", "inboxd: worker", "inboxd: consumer"};
	const int rounds = 6, n = how_many(1200) / rounds;
	struct daemon second;
	begin("chain");
	start("sql",
		"    crash_limit: 100\n    options: {statement: SELECT, publish: {routing_key: %s, "
		"body: message_id}}\n",
		next);
	config_write(&w, "second", "",
		"  second:\n    queue: %s\n    handler: effect\n    crash_limit: 100\n"
		"    options: {table: %s.effect, key: body}\n",
		next, w.name);
	daemon_start(&w, "second", &second);
	for (int i = 0; i < rounds; i++) {
		AUTO(free) char *prefix = xasprintf("%d-", i);
		const struct daemon *victim = i < 4 ? &d : &second;
		pid_t pid;
		publish_many(&w, w.queue, prefix, n);
		WAIT_FOR(effects(&w) > i * n && (pid = role_pid(victim, roles[i % 3])) != 0, 60);
		(void)kill(pid, SIGKILL);
		publish_many(&w, w.queue, prefix, n / 10);
	}
	WAIT_FOR(effect_keys(&w) == rounds * n && is_all_sent() && is_settled(next), 90);
	ck_assert_int_eq(effects(&w), rounds * n);
	end();
}
END_TEST

/* ---- answers --------------------------------------------------------------------------------- */

START_TEST(each_copy_gets_the_one_result_and_a_mismatch_gets_none)
{
	begin("answers");
	ask("k", "x", next, "first");
	ask("k", "x", next, "at the same time \xff");
	publish_confirm(&w);
	start("sql", ANSWERS);
	is_answered("k", "row 1", "first");
	is_answered("k", "row 1", "at the same time \xff");
	ask("k", "other", next, "mismatch");
	ask("k", "x", next, "later");
	publish(&w, w.queue, &(struct msg){.id = "wants none"});
	publish_confirm(&w);
	is_answered("k", "row 1", "later");
	WAIT_FOR(is_all_sent(), 30);
	ck_assert_int_eq(queue_state(next).ready, 0);
	ck_assert_int_eq(effects(&w), 2);
	ck_assert_int_eq(parked(&w, "mismatch"), 1);
	end();
}
END_TEST

START_TEST(a_parked_message_is_answered_when_it_succeeds_and_without_result_by_an_empty_body)
{
	begin("lateanswer");
	sql(&w, "CREATE TABLE size AS SELECT 1025 AS n; GRANT ALL ON size TO PUBLIC");
	start("sql",
		"    reply: true\n    max_result_bytes: 1KiB\n"
		"    options: {statement: \"SELECT repeat('x', n) FROM size\", result: true}\n");
	ask("k", "x", next, "c");
	publish_confirm(&w);
	WAIT_FOR(parked(&w, NULL) == 1 && is_all_sent(), 30);
	ck_assert_str_eq(sql_text(&w, "SELECT detail FROM parked"),
		"the result is larger than max_result_bytes = 1024");
	ck_assert_int_eq(queue_state(next).ready, 0);
	sql(&w, "DELETE FROM size; SELECT parked_retry(id) FROM parked");
	is_answered("k", "", "c");
	end();
}
END_TEST

START_TEST(answers_that_nobody_waits_for_are_dropped_and_hold_up_no_others)
{
	static const char *const places[] = {"gone", "\xff\\", "amq.rabbitmq.reply-to.",
		"amq.rabbitmq.reply-to.!.!", "amq.rabbitmq.reply-to.AAAA.AAAA",
		"amq.rabbitmq.reply-to.g2EB.AAAA"};
	begin("nobodywaits");
	start("sql", ANSWERS);
	for (size_t i = 0; i < sizeof places / sizeof places[0]; i++)
		ask("k", "x", places[i], "c");
	ask("k", "x", next, "c");
	publish_confirm(&w);
	is_answered("k", "row 1", "c");
	WAIT_FOR(is_all_sent(), 30);
	ck_assert_int_eq(log_lines(&d, "NO_ROUTE"), 0);
	end();
}
END_TEST

START_TEST(direct_reply_to_gets_its_answer)
{
	static const char direct[] = "amq.rabbitmq.reply-to";
	struct timeval patience = {.tv_sec = 60};
	amqp_envelope_t e;
	begin("direct");
	ck_assert_ptr_nonnull(amqp_basic_consume(w.broker, 1, amqp_cstring_bytes(direct),
		amqp_empty_bytes, 0, 1, 0, amqp_empty_table));
	ask("k", "x", direct, "c");
	publish_confirm(&w);
	start("sql", ANSWERS);
	ck_assert_int_eq(
		amqp_consume_message(w.broker, &e, &patience, 0).reply_type, AMQP_RESPONSE_NORMAL);
	is_text(e.message.body, "row 1");
	amqp_destroy_envelope(&e);
	WAIT_FOR(is_all_sent(), 30);
	end();
}
END_TEST

START_TEST(shadow_gives_other_content_other_ids_and_work_that_fails_publishes_nothing)
{
	begin("shadowids");
	ask("k", "1", "", "");
	ask("k", "1", "", "");
	ask("k", "0", "", "");
	ask("k", "2", "", "");
	publish_confirm(&w);
	start("sql",
		"    dedup: shadow\n    outbox: true\n    options:\n      statements:\n"
		"      - SELECT publish('', '%s', $1)\n      - SELECT 1 / $1::integer\n",
		next);
	collect();
	ck_assert_str_eq(
		sql_text(&w,
			"SELECT (string_agg(body, '' ORDER BY body), count(DISTINCT id)) FROM got"),
		"(112,2)");
	end();
}
END_TEST

START_TEST(the_broker_outlasts_a_reset_and_a_result_set_by_sql_is_the_answer)
{
	begin("afterreset");
	ask("k", "x", next, "c");
	publish_confirm(&w);
	start("sql",
		"    reply: true\n    options:\n      statements:\n      - RESET ALL\n"
		"      - SELECT publish('', '%s', 'published'), set_result('main', 'k', 'set')\n",
		next);
	amqp_message_t m = message_get(&w, next);
	is_text(m.body, "published");
	amqp_destroy_message(&m);
	is_answered("k", "set", "c");
	end();
}
END_TEST

START_TEST(a_handler_cannot_name_another_cause)
{
	begin("cause");
	ask("k", "x", next, "c");
	publish_confirm(&w);
	start("sql",
		"    outbox: true\n    options:\n      statement: >-\n"
		"        SELECT publish('', '%s', 'copy', '{\"headers\": {\"own\": \"kept\",\n"
		"        \"inboxd-key\": \"x\", \"inboxd-consumer\": \"x\",\n"
		"        \"inboxd-cause\": \"x\", \"inboxd-sent-as\": \"x\"}}')\n",
		next);
	amqp_message_t m = caused_by("k", "copy");
	is_text(message_header(&m, "own")->value.bytes, "kept");
	is_text(message_header(&m, "inboxd-consumer")->value.bytes, "main");
	ck_assert_ptr_null(message_header(&m, "inboxd-cause"));
	const amqp_bytes_t sent_as = message_header(&m, "inboxd-sent-as")->value.bytes;
	ck_assert_uint_eq(sent_as.len, m.properties.message_id.len);
	ck_assert_mem_eq(sent_as.bytes, m.properties.message_id.bytes, sent_as.len);
	amqp_destroy_message(&m);
	end();
}
END_TEST

START_TEST(messages_that_no_publisher_takes_are_warned_of)
{
	begin("unserved");
	sql(&w, "SELECT publish('', 'q', 'x'); UPDATE outbox SET next_at = '2000-01-01'");
	start("sql", "    options:\n" INSERT);
	WAIT_FOR(log_lines(&d, "level=warning event=outbox_not_served") == 1, 40);
	end();
}
END_TEST

UNIT_SUITE_TIMEOUT(180, "integration/answers",
	work_that_is_repeated_publishes_the_same_id_and_a_missing_body_fails,
	a_batch_that_comes_back_to_a_message_uses_no_id_twice,
	publishing_without_the_option_outbox_names_it, a_program_publishes_what_it_commits,
	SLOW(a_chain_of_two_daemons_has_one_effect_at_its_end_whatever_is_killed),
	each_copy_gets_the_one_result_and_a_mismatch_gets_none,
	a_parked_message_is_answered_when_it_succeeds_and_without_result_by_an_empty_body,
	answers_that_nobody_waits_for_are_dropped_and_hold_up_no_others,
	direct_reply_to_gets_its_answer,
	shadow_gives_other_content_other_ids_and_work_that_fails_publishes_nothing,
	the_broker_outlasts_a_reset_and_a_result_set_by_sql_is_the_answer,
	a_handler_cannot_name_another_cause, messages_that_no_publisher_takes_are_warned_of)
