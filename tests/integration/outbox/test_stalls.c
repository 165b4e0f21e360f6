/* SPDX-License-Identifier: MIT */
/* Messages that cannot be published hold up no others, and what is stuck shows in the status. */
#include "harness.h"

#include "base/buf.h"
#include "base/fd.h"
#include "base/json.h"

#include <stdio.h>
#include <string.h>

static struct world w;
static struct daemon d;

static void set_password(const char *password)
{
	AUTO(free) char *script = xasprintf(
		"umask 077; echo \"$1\" >%s/new; mv %s/new %s/password", w.dir, w.dir, w.dir);
	run_shell(&w, script, password);
}

/* Sets up a database whose outbox is published by a user who may not write to amq.fanout, nor to
 * the topic "secret". */
static void begin(const char *name)
{
	world_begin(&w, name);
	user_make(w.name, "x");
	user_permit(w.name, "(?!amq.fanout).*", ".*");
	ck_assert_str_eq(
		broker_eval("rabbit_auth_backend_internal:set_topic_permissions(<<\"%s\">>, "
			    "<<\"/\">>, <<\"amq.topic\">>, <<\"^(?!secret)\">>, <<\"\">>, "
			    "<<\"test\">>)",
			w.name),
		"ok");
	queue_bind(&w, w.queue, "amq.direct", "good");
	queue_bind(&w, w.queue, "amq.topic", "good");
	set_password("x");
	AUTO(free) char *servers = xasprintf(
		"databases: {default: {conninfo: \"%s\", schema: %s, outbox: true}}\n"
		"brokers: {default: {uri: \"amqp://127.0.0.1:%s\", user: %s, password_file: "
		"%s/password}}\n",
		environment("INBOXD_TEST_CONNINFO"), w.name, environment("INBOXD_TEST_AMQP_PORT"),
		w.name, w.dir);
	config_write(&w, "inboxd", servers, "%s", "");
	/* inboxctl status needs the runtime directory. */
	run_shell(&w, "mkdir -p \"$1\"/run-inboxd", w.dir);
}

static void end(void)
{
	ck_assert_int_eq(log_lines(&d, "event=process_died"), 0);
	ck_assert_int_eq(log_lines(&d, "secret"), 0);
	world_end(&w);
}

static int64_t outbox_rows(void)
{
	return sql_int(&w, "SELECT count(*) FROM outbox");
}

/* Returns whether the JSON of the status has this text at this place. */
static bool shows(const char *pointer, const char *text)
{
	struct json value;
	if (inboxctl(&w, "inboxd", ARGS("status", "--json")) > 1)
		return false;
	ck_assert_msg(json_find(bytes_str(said), pointer, &value), "no %s in %s", pointer, said);
	return memmem(value.raw.data, value.raw.size, text, strlen(text)) != NULL;
}

static void has_metric(const char *line)
{
	inboxctl_ok(&w, ARGS("metrics"));
	ck_assert_msg(strstr(said, line) != NULL, "no %s in %s", line, said);
}

/* Asserts that the status has this exit code, this text and a next step. */
static void is_troubled(int code, const char *text)
{
	ck_assert_int_eq(inboxctl(&w, "inboxd", ARGS("status")), code);
	ck_assert_msg(strstr(said, text) != NULL && strstr(said, "next: ") != NULL, "%s", said);
	ck_assert_ptr_null(strstr(said, "secret"));
}

static void becomes_well(void)
{
	WAIT_FOR(outbox_rows() == 0 && shows("/publishers/0/next", "null"), 60);
	inboxctl_ok(&w, ARGS("status"));
	has_metric("inboxd_publisher_up{publisher=\"default/default\"} 1\n");
	has_metric("inboxd_outbox_refused_rows{publisher=\"default/default\"} 0\n");
}

/* ---- backlogs -------------------------------------------------------------------------------- */

/* A row is given as exchange, routing key, order key and properties; i is the number of the row. */
#define GOOD "'amq.direct', 'good', NULL, '{}'"
static const struct backlog {
	const char *name, *bad, *good;
	bool is_last; /* the good message differs from the others only in being the newest */
} backlogs[] = {
	{"missing exchange", "'secret', i::text, NULL, '{}'", GOOD},
	{"forbidden exchange", "'amq.fanout', i::text, NULL, '{}'", GOOD},
	{"internal exchange", "'amq.rabbitmq.trace', i::text, i::text, '{}'", GOOD},
	{"forbidden topic", "'amq.topic', 'secret', NULL, '{}'", "'amq.topic', 'good', NULL, '{}'"},
	{"no route", "'amq.direct', 'secret', NULL, '{}'", GOOD},
	{"no route, many order keys", "'amq.direct', 'secret', i::text, '{}'",
		"'amq.direct', 'good', 'own', '{}'"},
	{"no routes, other exchange", "'amq.topic', i::text, NULL, '{}'", GOOD},
	{"no routes, answer", "'', i::text, NULL, '{}'", "'', 'asker', NULL, '{}'"},
	{"no routes, same exchange", "'amq.direct', i::text, NULL, '{}'", GOOD, true},
	{"missing exchanges", "'secret' || i, '', NULL, '{}'", GOOD, true},
	{"wrong property", "'amq.direct', 'k', NULL, '{\"user_id\": \"secret\"}'", GOOD},
	{"wrong property, same route", "'amq.direct', 'good', NULL, '{\"user_id\": \"secret\"}'",
		GOOD, true},
	{"one order key", "'amq.direct', 'good', 'key', '{}'", GOOD},
	{"fifty order keys", "'amq.direct', 'good', (i % 50)::text, '{}'",
		"'amq.direct', 'good', 'own', '{}'"},
};

static void add_rows(const char *values, const char *body, int n)
{
	sql(&w,
		"INSERT INTO outbox (broker, exchange, routing_key, order_key, properties, body, "
		"is_answer) SELECT 'default', e, r, o, p::jsonb, '%s', r = 'asker' "
		"FROM generate_series(1, %d) i, LATERAL (VALUES (%s)) v (e, r, o, p)",
		body, n, values);
}

/* The publisher's work is counted: the rows that it changes while a good message waits. */
static void passes(const struct backlog *b, const char *when)
{
	enum { MOST_CHANGED = 8 * 2048 };
	sql(&w, "SELECT set_config('test.begun', clock_timestamp()::text, false); COMMIT");
	const int64_t before = sql_int(&w, "SELECT nextval('changed')");
	WAIT_FOR(sql_int(&w, "SELECT count(*) FROM passed") == 1, 30);
	const int64_t changed = sql_int(&w, "SELECT changed FROM passed") - before;
	const int64_t ms = sql_int(&w,
		"SELECT 1000 * extract(epoch FROM at - current_setting('test.begun')::timestamptz) "
		"FROM passed");
	if (sized(0, 1) == 1)
		printf("%s, %s: %d ms, %d rows changed\n", b->name, when, (int)ms, (int)changed);
	(void)fflush(stdout);
	ck_assert_msg(changed <= MOST_CHANGED, "%s, %s: %d rows", b->name, when, (int)changed);
	sql(&w, "DELETE FROM passed");
}

START_TEST(a_good_message_passes_a_backlog_of_any_kind)
{
	const int n = sized(24000, 100000);
	begin("passes");
	sql(&w,
		"CREATE SEQUENCE changed; CREATE TABLE passed (changed bigint, at timestamptz); "
		"CREATE FUNCTION count_changed() RETURNS trigger LANGUAGE plpgsql SECURITY DEFINER "
		"SET search_path FROM CURRENT AS $$ BEGIN PERFORM setval('changed', "
		"nextval('changed') + count(*)) FROM rows; RETURN NULL; END $$; "
		"CREATE FUNCTION note_passed() RETURNS trigger LANGUAGE plpgsql SECURITY DEFINER "
		"SET search_path FROM CURRENT AS $$ BEGIN INSERT INTO passed VALUES "
		"(nextval('changed'), clock_timestamp()); RETURN NULL; END $$; "
		"CREATE TRIGGER changed AFTER UPDATE ON outbox REFERENCING NEW TABLE AS rows "
		"EXECUTE FUNCTION count_changed(); "
		"CREATE TRIGGER passed AFTER DELETE ON outbox FOR EACH ROW WHEN (OLD.body = "
		"'good') "
		"EXECUTE FUNCTION note_passed()");
	daemon_start(&w, "inboxd", &d);
	for (int i = sized(1, 0); i < (int)(sizeof backlogs / sizeof backlogs[0]);
		i += sized(5, 1)) {
		const struct backlog *b = &backlogs[i];
		sql(&w, "BEGIN; TRUNCATE outbox; COMMIT; BEGIN");
		add_rows(b->bad, "bad", b->is_last ? n : n - 1000);
		add_rows(b->good, "good", 1);
		add_rows(b->bad, "bad", b->is_last ? 0 : 1000);
		sql(&w, "ANALYZE outbox");
		passes(b, "in the backlog");
		sql(&w, "BEGIN");
		add_rows(b->good, "good", 1);
		passes(b, "after it");
	}
	end();
}
END_TEST

START_TEST(order_keys_keep_their_order_while_their_messages_overtake)
{
	enum { KEYS = 3 };
	const int each = sized(4, 15);
	int next[KEYS] = {0};
	begin("overtake");
	add_rows("'secret', '', NULL, '{}'", "bad", 10000);
	sql(&w,
		"SELECT publish(CASE i %% 2 WHEN 0 THEN 'amq.direct' ELSE 'amq.topic' END, 'good', "
		"i::text, order_key => (i %% %d)::text) FROM generate_series(0, %d) i",
		KEYS, KEYS * each - 1);
	daemon_start(&w, "inboxd", &d);
	for (int i = 0; i < KEYS * each; i++) {
		amqp_message_t m = message_get(&w, w.queue);
		AUTO(free) char *body = xstrndup(m.body.bytes, m.body.len);
		int number = (int)strtol(body, NULL, 10);
		ck_assert_int_eq(number / KEYS, next[number % KEYS]++);
		amqp_destroy_message(&m);
	}
	end();
}
END_TEST

START_TEST(a_backlog_without_failures_is_published_oldest_first)
{
	enum { N = 6000 };
	begin("oldest");
	sql(&w,
		"CREATE TABLE gone (id bigint, n serial); CREATE FUNCTION note() RETURNS trigger "
		"LANGUAGE plpgsql SECURITY DEFINER SET search_path FROM CURRENT AS $$ BEGIN INSERT "
		"INTO gone VALUES (OLD.id); RETURN NULL; END $$; "
		"CREATE TRIGGER gone AFTER DELETE ON outbox FOR EACH ROW EXECUTE FUNCTION note()");
	add_rows(GOOD, "first", N);
	add_rows("'amq.topic', 'good', NULL, '{}'", "last", 1);
	daemon_start(&w, "inboxd", &d);
	WAIT_FOR(outbox_rows() == 0, 60);
	ck_assert_int_gt(sql_int(&w, "SELECT n FROM gone WHERE id = %d", N + 1), N - 2048);
	end();
}
END_TEST

START_TEST(a_destination_that_is_refused_doubles_no_message_of_others)
{
	enum { N = 1000 };
	static const char *const refused[] = {"secret", "amq.fanout", "amq.rabbitmq.trace"};
	begin("doubles");
	daemon_start(&w, "inboxd", &d);
	for (int i = 0; i < 3; i++) {
		sql(&w,
			"SELECT publish(CASE i %% 50 WHEN 49 THEN '%s' ELSE 'amq.direct' END, "
			"'good', 'x') FROM generate_series(1, %d) i",
			refused[i], N);
		WAIT_FOR(outbox_rows() == (i + 1) * N / 50, 60);
	}
	ck_assert_int_eq(queue_state(w.queue).ready, 3 * (N - N / 50));
	end();
}
END_TEST

/* ---- tokens ---------------------------------------------------------------------------------- */

#define OAUTH "rabbitmq_auth_backend_oauth2"
#define TOKEN_KEY "#{<<\"kty\">> => <<\"oct\">>, <<\"k\">> => <<\"dGhlLWtleS1vZi10aGUtdGVzdHM\">>}"

/* Writes a token into the password file, and returns the Unix time of its end. */
static int64_t set_token(int seconds)
{
	char token[1024];
	const int64_t until_s = sql_int(&w, "SELECT extract(epoch FROM now())") + seconds;
	const char *answer =
		broker_eval("binary_to_list(element(2, "
			    "jose_jws:compact(jose_jwt:sign(jose_jwk:from_map(" TOKEN_KEY
			    "), #{<<\"alg\">> => <<\"HS256\">>, <<\"kid\">> => <<\"k\">>}, "
			    "#{<<\"exp\">> => %lld, "
			    "<<\"aud\">> => [<<\"mq\">>], <<\"sub\">> => <<\"s\">>, "
			    "<<\"scope\">> => [<<\"mq.write:*/*/*\">>]}))))",
			(long long)until_s);
	ck_assert_msg(sscanf(answer, "\"%1023[^\"]", token) == 1, "%s", answer);
	set_password(token);
	return until_s;
}

START_TEST(a_token_that_has_expired_is_replaced_by_the_one_in_the_file)
{
	begin("token");
	const char *answer = broker_eval(
		"[code:add_patha(P) || N <- [\"jose\", \"base64url\", \"oauth2_client\", \"" OAUTH
		"\"], P <- filelib:wildcard(filename:dirname(code:lib_dir(rabbit)) ++ \"/\" ++ N "
		"++ "
		"\"-*/ebin\")], {ok, _} = application:ensure_all_started(jose), "
		"application:set_env(" OAUTH ", resource_server_id, <<\"mq\">>), "
		"application:set_env(" OAUTH ", key_config, "
		"[{signing_keys, #{<<\"k\">> => {map, " TOKEN_KEY "}}}]), "
		"application:set_env(rabbit, auth_backends, "
		"[rabbit_auth_backend_internal, rabbit_auth_backend_oauth2])");
	ck_assert_str_eq(answer, "ok");
	int64_t until_s;
	do { /* on a busy machine the token may end before the login */
		until_s = set_token(4);
		if (d.pid == 0)
			daemon_start(&w, "inboxd", &d);
		add_rows(GOOD, "early", 1);
		WAIT_FOR(sql_int(&w, "SELECT extract(epoch FROM now())") > until_s, 20);
	} while (outbox_rows() != 0);
	(void)set_token(3600);
	/* These rows go to another exchange, because the channel remembers its rights for a
	 * minute. */
	add_rows("'amq.topic', 'good', NULL, '{}'", "late", 10);
	WAIT_FOR(outbox_rows() == 0, 40);
	ck_assert_int_ge(log_lines(&d, "event=publisher_connected"), 2);
	(void)broker_eval(
		"application:set_env(rabbit, auth_backends, [rabbit_auth_backend_internal])");
	end();
}
END_TEST

/* ---- the status ------------------------------------------------------------------------------ */

START_TEST(refused_messages_stay_in_the_status_while_others_are_published_and_over_a_restart)
{
	begin("shown");
	add_rows("'secret', '', NULL, '{}'", "bad", 3);
	daemon_start(&w, "inboxd", &d);
	WAIT_FOR(shows("/publishers/0/refused", "3"), 30);
	ck_assert_int_eq(daemon_stop(&d), 0);
	sql(&w, "UPDATE outbox SET next_at = now() + '1 hour'");
	add_rows(GOOD, "good", 1);
	daemon_start(&w, "inboxd", &d);
	WAIT_FOR(shows("/publishers/0/published", "1"), 30);
	is_troubled(0, "404 NOT_FOUND");
	is_troubled(0, "declare the missing exchange");
	has_metric("inboxd_outbox_refused_rows{publisher=\"default/default\"} 3\n");
	has_metric("inboxd_publisher_up{publisher=\"default/default\"} 1\n");
	sql(&w, "DELETE FROM outbox");
	becomes_well();
	end();
}
END_TEST

/* A trigger stands for a server on which statements with many rows reach their time limit. */
START_TEST(statements_that_time_out_are_shown_and_become_smaller_until_they_succeed)
{
	enum { N = 600 };
	begin("timeouts");
	sql(&w,
		"CREATE TABLE most AS SELECT 0 AS n; CREATE FUNCTION time_out() RETURNS trigger "
		"LANGUAGE plpgsql SECURITY DEFINER SET search_path FROM CURRENT AS $$ BEGIN "
		"IF (SELECT count(*) FROM rows) > (SELECT n FROM most) THEN RAISE query_canceled; "
		"END IF; RETURN NULL; END $$; CREATE TRIGGER time_out AFTER DELETE ON outbox "
		"REFERENCING OLD TABLE AS rows EXECUTE FUNCTION time_out()");
	add_rows(GOOD, "good", N);
	daemon_start(&w, "inboxd", &d);
	WAIT_FOR(shows("/publishers/0/state", "stalled"), 30);
	is_troubled(1, "publisher default/default: stalled since");
	has_metric("inboxd_publisher_up{publisher=\"default/default\"} 0\n");
	sql(&w, "UPDATE most SET n = 100");
	becomes_well();
	ck_assert_int_eq(queue_state(w.queue).ready, N);
	end();
}
END_TEST

static bool renew_other_lease(void)
{
	return sql_int(&w, "UPDATE outbox_lease SET until = now() + '1 minute' RETURNING 1") == 1;
}

START_TEST(a_lease_of_a_publisher_that_publishes_nothing_is_shown_and_ends)
{
	begin("lease");
	sql(&w, "INSERT INTO outbox_lease VALUES ('default', 2, now() + '1 minute')");
	add_rows(GOOD, "good", 1);
	daemon_start(&w, "inboxd", &d);
	if (sized(0, 1) == 1) { /* this takes 15 s */
		WAIT_FOR(renew_other_lease() && shows("/publishers/0/state", "stalled"), 60);
		is_troubled(1, "another publisher has the lease");
		has_metric("inboxd_publisher_up{publisher=\"default/default\"} 0\n");
	}
	/* A lease lasts this long after the server's clock was set back. */
	sql(&w, "UPDATE outbox_lease SET until = now() + '1 day'");
	becomes_well();
	end();
}
END_TEST

START_TEST(messages_without_a_publisher_are_shown_also_behind_a_backlog)
{
	begin("nobody");
	add_rows(GOOD, "later", 2000);
	sql(&w,
		"UPDATE outbox SET next_at = now() + '1 hour'; "
		"SELECT publish('', 'q', 'x', broker => 'misspelled'); "
		"UPDATE outbox SET next_at = now() - interval '1 hour' WHERE broker <> 'default'");
	daemon_start(&w, "inboxd", &d);
	WAIT_FOR(shows("/databases/0/unserved_brokers", "1"), 40);
	is_troubled(1, "messages of the outbox have no publisher");
	has_metric("inboxd_outbox_unserved_brokers{database=\"default\"} 1\n");
	end();
}
END_TEST

START_TEST(a_row_that_somebody_has_locked_does_not_hold_up_others)
{
	begin("locked");
	add_rows("'secret', '', 'key', '{}'", "bad", 2);
	add_rows(GOOD, "good", 1);
	sql(&w, "BEGIN; SELECT FROM outbox WHERE id = 2 FOR UPDATE");
	daemon_start(&w, "inboxd", &d);
	WAIT_FOR(queue_state(w.queue).ready == 1, 30);
	sql(&w, "COMMIT");
	end();
}
END_TEST

UNIT_SUITE_TIMEOUT(600, "integration/stalls", SLOW(a_good_message_passes_a_backlog_of_any_kind),
	SLOW(order_keys_keep_their_order_while_their_messages_overtake),
	a_backlog_without_failures_is_published_oldest_first,
	SLOW(a_destination_that_is_refused_doubles_no_message_of_others),
	SLOW(a_token_that_has_expired_is_replaced_by_the_one_in_the_file),
	SLOW(refused_messages_stay_in_the_status_while_others_are_published_and_over_a_restart),
	statements_that_time_out_are_shown_and_become_smaller_until_they_succeed,
	a_lease_of_a_publisher_that_publishes_nothing_is_shown_and_ends,
	messages_without_a_publisher_are_shown_also_behind_a_backlog,
	a_row_that_somebody_has_locked_does_not_hold_up_others)
