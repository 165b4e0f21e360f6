/* SPDX-License-Identifier: MIT */
/* Tests consumers that get in each other's way: on one queue, under an old name, or after their
 * end. */
#include "foreground.h"
#include "pooler.h"

#include "base/fd.h"

#include <signal.h>
#include <stdio.h>
#include <sysexits.h>

static struct world w;
static struct daemon d;

/* ---- one queue ------------------------------------------------------------------------------- */

static const char servers[] =
	"brokers:\n"
	"  default: {uri: 'amqp://localhost:1'}\n"
	"  alias: {uri: 'amqp://other@127.0.0.1:1/%2F'}\n"
	"  list: {uri: ['amqp://127.0.0.1:2', 'amqp://LOCALHOST:1']}\n"
	"  back: {uri: 'amqp://localhost:1/far', vhost: /}\n"
	"  port: {uri: 'amqp://localhost:2'}\n"
	"  path: {uri: 'amqp://localhost:1/far'}\n"
	"  vhost: {uri: 'amqp://localhost:1', vhost: far}\n"
	"databases: {default: {conninfo: port=1}, twin: {conninfo: port=1}, "
	"far: {conninfo: port=2}}\n"
	"defaults: {handler: sql, options: {statement: UPDATE t SET n = 1}}\n";

#define KEYS "its own keys"
#define WORK "different work"

START_TEST(two_consumers_share_a_queue_only_where_that_does_no_harm)
{
	static const struct {
		const char *a, *b, *error;
	} cases[] = {
		{"", "", KEYS},
		{"", "broker: alias", KEYS},
		{"", "broker: list", KEYS},
		{"", "broker: back", KEYS},
		{"", "broker: port"},
		{"", "broker: path"},
		{"", "broker: vhost"},
		{"broker: path", "broker: vhost", KEYS},
		{"", "options: {statement: SELECT 2}", WORK},
		{"", "identity: a"},
		{"", "identity: a, broker: alias, database: twin, workers: 2"},
		{"", "identity: a, options: {statement: SELECT 2}", WORK},
		{"", "identity: a, database: far", WORK},
		{"options: {on_no_rows: retry}",
			"identity: a, options: {statement: UPDATE t SET n = 1, on_no_rows: retry}"},
		{"dedup: none", "dedup: none"},
		{"dedup: own_key", "dedup: own_key"},
		{"dedup: none", "", KEYS},
		{"dedup: none", "dedup: none, options: {statement: SELECT 2}", WORK},
		{"stream: true", "stream: true, options: {statement: SELECT 2}"},
		{"stream: true", "", "treats the queue as a stream"},
	};
	world_begin(&w, "one_queue");
	for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
		config_write(&w, "inboxd", servers, "  a: {queue: q, %s}\n  b: {queue: q, %s}\n",
			cases[i].a, cases[i].b);
		int code = run_inboxd(&w, "inboxd", ARGS("--check"));
		ck_assert_msg(code == (cases[i].error != NULL ? EX_CONFIG : EX_OK), "%s / %s: %s",
			cases[i].a, cases[i].b, said);
		HAS_SAID(cases[i].error != NULL ? cases[i].error : "ok");
	}
	HAS_SAID("consumers.b.queue: is also the queue of consumers.a");
	HAS_SAID("hint: give each consumer a queue of its own");
	world_end(&w);
}
END_TEST

START_TEST(neither_a_reload_nor_a_start_puts_a_second_consumer_on_a_queue)
{
	world_begin(&w, "drop_in");
	config_main(&w, "%s", "");
	daemon_start_main(&w, &d);
	AUTO(free) char *script = xasprintf(
		"cd \"$1\"; mkdir conf.d; echo 'consumers: {sms: {queue: %s, handler: sql, "
		"options: {statement: SELECT 1}}}' >conf.d/sms.yaml",
		w.queue);
	run_shell(&w, script, w.dir);
	ck_assert_int_eq(kill(d.pid, SIGHUP), 0);
	WAIT_FOR(log_lines(&d, "reload_refused") + log_lines(&d, " reloaded") != 0, 30);
	ck_assert_int_ne(log_lines(&d, "sms.yaml:1:26: consumers.sms.queue: is also"), 0);
	publish_many(&w, w.queue, "m", 20);
	all_once(&w, 20);
	ck_assert_int_eq(daemon_stop(&d), 0);
	daemon_start(&w, "inboxd", &d);
	ck_assert_int_eq(daemon_wait(&d, 30), EX_CONFIG);
	world_end(&w);
}
END_TEST

static void configure(const char *file, const char *more, const char *name, const char *queue)
{
	config_write(&w, file, more,
		"  %s: {queue: %s, handler: effect, options: {table: %s.effect}}\n", name, queue,
		w.name);
}

static bool is_registered(const char *name)
{
	return sql_int(&w, "SELECT count(places) FROM consumer WHERE name = '%s'", name) != 0;
}

START_TEST(doctor_finds_the_consumer_of_another_daemon_on_the_queue)
{
	world_begin(&w, "two_daemons");
	configure("other", "", "sms", w.queue);
	configure("inboxd", "", "mail", w.queue);
	daemon_start(&w, "other", &d);
	WAIT_FOR(is_registered("sms"), 30);
	ck_assert_int_eq(inboxctl(&w, "other", ARGS("doctor")), 0);
	ck_assert_int_eq(inboxctl(&w, "inboxd", ARGS("doctor")), 1);
	HAS_SAID("warning [shared_queue]: consumer \"mail\": database \"default\" knows consumer "
		 "\"sms\"");
	ck_assert_int_eq(daemon_stop(&d), 0);
	ck_assert_int_eq(log_lines(&d, "event=shared_queue"), 0);
	AUTO(free) char *config = xasprintf("%s/inboxd.yaml", w.dir);
	run_shell(&w,
		"\"$INBOXD_TEST_BUILD/inboxd\" --check --connect -c \"$1\" 2>\"$1.out\" && "
		"grep -q 'consumer \"sms\" has the same queue' \"$1.out\"",
		config);
	daemon_start(&w, "inboxd", &d);
	WAIT_FOR(log_lines(&d, "event=shared_queue") == 1, 30);
	WAIT_FOR(inboxctl(&w, "inboxd", ARGS("status")) == 0 &&
			strstr(said, "\"sms\" has the same queue") != NULL,
		30);
	ck_assert_int_eq(daemon_stop(&d), 0);
	sql(&w, "UPDATE consumer SET places = '{elsewhere:5672}' WHERE name = 'sms'");
	inboxctl_ok(&w, ARGS("doctor"));
	world_end(&w);
}
END_TEST

/* ---- daemons that run ------------------------------------------------------------------------ */

/* Starts a daemon whose sessions have an application_name that the user has chosen. */
static void start_unnamed(int port, const char *options)
{
	AUTO(free) char *database = xasprintf("databases: {default: {conninfo: '%s port=%d "
					      "application_name=shop', schema: %s, %s}}\n",
		environment("INBOXD_TEST_CONNINFO"), port, w.name, options);
	configure("daemon", database, "main", w.queue);
	configure("inboxd", "", "orders", w.queue);
	daemon_start(&w, "daemon", &d);
	WAIT_FOR(is_registered("main"), 30);
}

static int server_port(void)
{
	return (int)strtol(environment("INBOXD_TEST_PGPORT"), NULL, 10);
}

static void check_both_refuse(void)
{
	publish_many(&w, w.queue, "m", 3);
	all_once(&w, 3);
	ck_assert_int_eq(inboxctl(&w, "inboxd", ARGS("consumers", "rename", "main", "orders")), 1);
	HAS_SAID("a daemon runs consumer \"main\"");
	ck_assert_int_eq(inboxctl(&w, "inboxd", ARGS("consumers", "remove", "main", "--yes")), 1);
	HAS_SAID("a daemon runs consumer \"main\"");
	publish_many(&w, w.queue, "m", 4);
	all_once(&w, 4);
	ck_assert_int_eq(daemon_stop(&d), 0);
}

START_TEST(a_daemon_is_seen_whatever_its_sessions_are_called)
{
	world_begin(&w, "unnamed");
	start_unnamed(server_port(), "");
	check_both_refuse();
	world_end(&w);
}
END_TEST

START_TEST(a_daemon_is_seen_behind_a_pooler)
{
	world_begin(&w, "pooled");
	struct pooler pooler = pooler_start(&w, "transaction");
	start_unnamed(pooler.port, "prepared_statements: false");
	check_both_refuse();
	pooler_stop(&pooler);
	world_end(&w);
}
END_TEST

START_TEST(a_daemon_is_seen_while_its_only_worker_is_busy)
{
	world_begin(&w, "busy");
	sql(&w,
		"CREATE FUNCTION slow() RETURNS trigger LANGUAGE plpgsql AS "
		"'BEGIN PERFORM pg_sleep(6); RETURN NEW; END'; "
		"CREATE TRIGGER slow BEFORE INSERT ON effect FOR EACH ROW EXECUTE FUNCTION slow()");
	start_unnamed(server_port(), "");
	publish_text(&w, "m", "x");
	WAIT_FOR(sql_int(&w,
			 "SELECT count(*) FROM pg_stat_activity WHERE wait_event = 'PgSleep' AND "
			 "application_name = 'shop'") != 0,
		30);
	ck_assert_int_eq(inboxctl(&w, "inboxd", ARGS("consumers", "remove", "main", "--yes")), 1);
	HAS_SAID("a daemon runs consumer \"main\"");
	all_once(&w, 1);
	world_end(&w);
}
END_TEST

START_TEST(a_daemon_that_has_missed_a_renaming_does_not_begin_without_keys)
{
	world_begin(&w, "missed");
	config_main(&w, "%s", "");
	daemon_start_main(&w, &d);
	publish_many(&w, w.queue, "m", 3);
	all_once(&w, 3);
	ck_assert_int_eq(daemon_stop(&d), 0);
	WAIT_FOR(inboxctl(&w, "inboxd", ARGS("consumers", "rename", "main", "orders")) == 0, 30);
	publish_many(&w, w.queue, "m", 3);
	daemon_start(&w, "inboxd", &d);
	WAIT_FOR(log_lines(&d, "it was renamed to 'orders'") != 0 || effects(&w) != 3, 30);
	ck_assert_int_eq(effects(&w), 3);
	inboxctl_ok(&w, ARGS("consumers", "accept", "main"));
	WAIT_FOR(effects(&w) == 6, 30);
	world_end(&w);
}
END_TEST

/* ---- removal --------------------------------------------------------------------------------- */

/* Creates two consumers with rows in all tables. */
static void fill(int keys)
{
	sql(&w,
		"SELECT register_entry(e, c, NULL, NULL, '/', c, 'message_id', 'body', 0, NULL, "
		"NULL, "
		"NULL) FROM unnest('{gone,main}'::text[]) c, unnest(ARRAY[c, c || '-2']) e;"
		"INSERT INTO inbox (consumer, key, fingerprint) SELECT id, key_of(n::text), '' "
		"FROM consumer, generate_series(1, %d) n;"
		"INSERT INTO result (consumer, key, data) SELECT id, key_of('1'), '' FROM consumer;"
		"INSERT INTO entity SELECT 1, id, key_of(n::text), '' "
		"FROM consumer, generate_series(1, 2500) n;"
		"INSERT INTO stream SELECT id, name, 5 FROM consumer;"
		"INSERT INTO started SELECT id, 'k', '', 1, 1 FROM consumer;"
		"INSERT INTO in_progress SELECT id, 'k', '', 1, now(), 'none' FROM consumer;"
		"INSERT INTO parked (consumer, state, reason, fingerprint, queue, exchange, "
		"routing_key, redelivered, properties, body, body_size) "
		"SELECT id, 'discarded', '', '', '', '', '', false, '', '', 0 FROM consumer; "
		"ANALYZE inbox",
		keys);
}

/* Counts a consumer's rows in all tables that have a column for the consumer, also in future
 * ones. */
static int64_t rows_of(int64_t consumer)
{
	return sql_int(&w,
		"SELECT sum((xpath('//n/text()', query_to_xml(format('SELECT count(*) AS n FROM "
		"%%I "
		"WHERE consumer = %lld', c.relname), false, true, '')))[1]::text::bigint) "
		"FROM pg_class c JOIN pg_attribute a ON a.attrelid = c.oid AND a.attname = "
		"'consumer' AND a.atttypid = 'integer'::regtype "
		"WHERE c.relnamespace = '%s'::regnamespace AND c.relkind = 'r' AND "
		"c.relname <> 'action'",
		(long long)consumer, w.name);
}

static int64_t id_of(const char *name)
{
	return sql_int(&w, "SELECT id FROM consumer WHERE name = '%s'", name);
}

START_TEST(a_removal_loses_no_message_and_touches_no_other_consumer)
{
	world_begin(&w, "remove");
	config_main(&w, "%s", "");
	fill(sized(9000, 200000));
	const int64_t gone = id_of("gone"), rows = rows_of(gone);
	ck_assert_int_eq(inboxctl(&w, "inboxd", ARGS("consumers", "remove", "main", "--yes")), 1);
	HAS_SAID("still has consumer \"main\"");
	ck_assert_int_eq(inboxctl(&w, "inboxd", ARGS("consumers", "remove", "none", "--yes")), 1);
	HAS_SAID("no consumer \"none\" is registered");
	ck_assert_int_eq(inboxctl(&w, "inboxd", ARGS("consumers", "remove", "gone")), 1);
	HAS_SAID("add --yes");
	sql(&w, "UPDATE parked SET state = 'failed'");
	ck_assert_int_eq(inboxctl(&w, "inboxd", ARGS("consumers", "remove", "gone", "--yes")), 1);
	HAS_SAID("it has parked messages");
	sql(&w, "UPDATE parked SET state = 'discarded'");
	ck_assert_int_eq(rows_of(gone), rows);

	/* One call of remove_consumer leaves what a command leaves that is interrupted after its
	 * first step. */
	ck_assert_int_eq(sql_int(&w, "SELECT keys FROM remove_consumer('gone')"), 2000);
	ck_assert_str_eq(
		sql_text(&w,
			"SELECT string_agg(name, ' ') FROM consumer WHERE paused_at IS NOT NULL"),
		"gone");
	inboxctl_ok(&w, ARGS("consumers", "remove", "gone", "--yes", "--json"));
	AUTO(free) char *keys = xasprintf("\"keys\": %d}", sized(9000, 200000) - 2000);
	HAS_SAID(keys);
	ck_assert_int_eq(rows_of(gone) + id_of("gone"), 0);
	ck_assert_int_eq(rows_of(id_of("main")), rows);
	ck_assert_str_eq(
		sql_text(&w, "SELECT string_agg(action || ': ' || detail, ', ') FROM action"),
		"remove: it was gone");
	inboxctl_ok(&w, ARGS("complete", "--", "consumers", "rem"));
	HAS_SAID("remove");
	world_end(&w);
}
END_TEST

UNIT_SUITE_TIMEOUT(180, "integration/consumers",
	two_consumers_share_a_queue_only_where_that_does_no_harm,
	neither_a_reload_nor_a_start_puts_a_second_consumer_on_a_queue,
	doctor_finds_the_consumer_of_another_daemon_on_the_queue,
	SLOW(a_daemon_is_seen_whatever_its_sessions_are_called),
	SLOW(a_daemon_is_seen_behind_a_pooler),
	SLOW(a_daemon_is_seen_while_its_only_worker_is_busy),
	SLOW(a_daemon_that_has_missed_a_renaming_does_not_begin_without_keys),
	SLOW(a_removal_loses_no_message_and_touches_no_other_consumer))
