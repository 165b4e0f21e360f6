/* SPDX-License-Identifier: MIT */
/* What a consumer is known by, and what is refused before any message is taken. */
#include "as_handler.h"
#include "harness.h"
#include "inbox_world.h"

#include "base/fd.h"

#include <stdio.h>
#include <sysexits.h>

/* Registers another consumer on a session of its own; its id, or 0 if it is refused. */
static int register_from(const struct inbox_origin *origin, const char *consumer)
{
	struct session s = {.consumer = other_config(consumer)};
	MUST_OK(db_conn_open(
		s.consumer->database, "test", (struct db_limits){0}, &s.db, &world.err));
	inbox_init(&s.x, s.db, s.consumer);
	enum rc rc = inbox_register(&s.x, origin, &world.err);
	int id = rc == RC_OK ? s.x.id : 0;
	ck_assert_msg(rc == RC_OK || rc == RC_FATAL, "%s", world.err.text);
	ck_assert_int_eq(db_tx_state(s.db), DB_TX_NONE);
	session_close(&s);
	return id;
}

static int register_as(const char *consumer, const char *vhost)
{
	return register_from(&(struct inbox_origin){"", "", vhost}, consumer);
}

static void says(const char *part)
{
	ck_assert_msg(
		strstr(world.err.text, part) != NULL, "\"%s\" is not in: %s", part, world.err.text);
}

START_TEST(the_same_consumer_is_the_same_every_time)
{
	inbox_world_begin("");
	int id = world.a.x.id;
	ck_assert_int_gt(id, 0);
	session_open(&world.b, NULL);
	ck_assert_int_eq(world.b.x.id, id);
	ck_assert_int_eq(
		register_as("  main:\n    queue: q\n    handler: other\n    workers: 7\n", "/"),
		id);
	ck_assert_int_eq(admin_int("SELECT count(*) FROM consumer"), 1);
	ck_assert_str_eq(
		admin("SELECT concat_ws('|', name, vhost, queue) FROM consumer"), "main|/|q");
	inbox_world_end();
}
END_TEST

START_TEST(an_edited_rule_is_refused_and_both_are_named)
{
	inbox_world_begin("");
	const char *before = admin("SELECT string_agg(consumer::text, '') FROM consumer");
	ck_assert_int_eq(register_as("  main:\n    queue: q\n    handler: sql\n    key: [header:a, "
				     "message_id]\n",
				 "/"),
		0);
	says("'message_id'");
	says("'header:a,message_id'");
	says("inboxctl consumers accept main");
	ck_assert_int_eq(
		register_as(
			"  main:\n    queue: q\n    handler: sql\n    on_missing_key: body\n", "/"),
		0);
	says("'message_id|missing=body'");
	ck_assert_int_eq(
		register_as("  main:\n    queue: q\n    handler: sql\n    fingerprint: json:/id\n",
			"/"),
		0);
	says("'body'");
	says("'json:/id'");
	ck_assert_str_eq(admin("SELECT string_agg(consumer::text, '') FROM consumer"), before);
	inbox_world_end();
}
END_TEST

START_TEST(another_queue_under_the_same_name_is_refused_and_both_are_named)
{
	inbox_world_begin("");
	ck_assert_int_eq(register_as("  main:\n    queue: other\n    handler: sql\n", "/"), 0);
	says("queue 'q' of vhost '/'");
	says("queue 'other' of vhost '/'");
	ck_assert_int_eq(register_as("  main:\n    queue: q\n    handler: sql\n", "it's"), 0);
	says("vhost 'it''s'");
	ck_assert_str_eq(
		admin("SELECT concat_ws('|', name, vhost, queue) FROM consumer"), "main|/|q");
	inbox_world_end();
}
END_TEST

static int register_at(const char *cluster, const char *places)
{
	return register_from(&(struct inbox_origin){cluster, places, "/"},
		"  main:\n    queue: q\n    handler: sql\n");
}

static void adopt(void)
{
	(void)admin("SELECT adopt_database('moved')");
}

/* Their message ids mean nothing to each other. */
START_TEST(the_same_names_at_another_broker_are_refused_and_both_are_named)
{
	inbox_world_begin("");
	int id = world.a.x.id;
	ck_assert_int_eq(register_at("one", "a:5672"), id);
	ck_assert_int_eq(register_at("two", "a:5672"), 0);
	says("broker one, and would now use vhost '/' of two");
	adopt();
	ck_assert_int_eq(register_at("two", "a:5672"), 0);
	says("the broker one and would now consume from two");
	says("inboxctl consumers accept main");
	ck_assert_int_eq(register_at("", ""), id); /* not reached yet */
	ck_assert_int_eq(register_at("one", "b:5672"), id);
	(void)admin("SELECT accept_entry('main', 'main', 'two', '{a:5672}', '/', 'q', "
		    "'message_id', 'body', 3600)");
	ck_assert_int_eq(register_at("two", "a:5672"), id);
	ck_assert_int_eq(register_at("one", "a:5672"), 0);
	inbox_world_end();
}
END_TEST

/* Each of its nodes tells its own name. */
START_TEST(the_nodes_of_a_cluster_without_a_name_are_one_broker)
{
	inbox_world_begin("");
	int id = world.a.x.id;
	adopt();
	ck_assert_int_eq(register_at("", "rabbit@a a:5672 b:5672"), id);
	ck_assert_int_eq(register_at("", "rabbit@b a:5672 b:5672"), id);
	ck_assert_int_eq(register_at("", "rabbit@b balancer:5672"), id);
	ck_assert_int_eq(register_at("", "rabbit@c balancer:5672"), id);
	ck_assert_int_eq(register_at("", "rabbit@d d:5672"), 0);
	says("would now consume from rabbit@d d:5672");
	ck_assert_int_eq(register_at("named since", "a:5672"), id);
	ck_assert_int_eq(register_at("named since", "d:5672"), id);
	inbox_world_end();
}
END_TEST

START_TEST(a_broker_that_was_not_reached_at_first_is_not_another_one)
{
	inbox_world_begin("");
	int id = register_as("  late: {queue: q, handler: sql, dead_letter: {exchange: x}}\n", "/");
	(void)admin("SELECT accept_entry('late', 'late', NULL, NULL, '/', 'q', 'message_id', "
		    "'body', 3600)");
	ck_assert_int_eq(register_from(&(struct inbox_origin){"", "a:5672", "/"},
				 "  late: {queue: q, handler: sql}\n"),
		id);
	ck_assert_str_eq(
		admin("SELECT places::text FROM consumer WHERE name = 'late'"), "{a:5672}");
	inbox_world_end();
}
END_TEST

START_TEST(what_an_operator_accepts_is_the_same_consumer_from_then_on)
{
	static const char edited[] =
		"  main:\n    queue: q2\n    handler: sql\n    key: header:a\n";
	inbox_world_begin("");
	(void)run_one(&world.a, "\001k", 'x');
	ck_assert_int_eq(register_as(edited, "/v"), 0);
	(void)admin("SELECT accept_entry('main', 'main', NULL, NULL, '/v', 'q2', 'header:a', "
		    "'body', 3600)");
	ck_assert_int_eq(register_as(edited, "/v"), world.a.x.id);
	ck_assert_str_eq(admin("SELECT (accepted_at IS NOT NULL)::text FROM consumer"), "true");
	ck_assert_int_eq(register_as("  main:\n    queue: q\n    handler: sql\n", "/"), 0);
	ck_assert_int_eq(world_inbox_rows(), 1);
	inbox_world_end();
}
END_TEST

/* The admin's transaction ends once somebody is seen waiting for it. */
static void commit_once_awaited(void)
{
	ck_assert_int_eq(PQsendQuery(world.admin,
				 "DO $$ BEGIN WHILE NOT EXISTS (SELECT FROM pg_locks WHERE NOT "
				 "granted) LOOP "
				 "PERFORM pg_sleep(0.01); END LOOP; END $$; COMMIT"),
		1);
}

static void await_commit(void)
{
	PGresult *res;
	while ((res = PQgetResult(world.admin)) != NULL)
		PQclear(res);
}

static int forgotten(void)
{
	return admin_int("SELECT forgotten FROM forget_keys(ARRAY(SELECT id FROM consumer))");
}

START_TEST(the_longest_time_that_keys_are_to_be_known_holds_until_an_operator_shortens_it)
{
	static const char day[] = "  main: {queue: q, handler: sql, retention: {keep: 1d}}\n";
	static const char forever[] =
		"  main: {queue: q, handler: sql, retention: {keep: forever}}\n";
	inbox_world_begin("retention: {keep: 2d}");
	(void)run_one(&world.a, "\001k", 'x');
	(void)admin("UPDATE inbox SET at = at - interval '36 hours'");
	ck_assert_int_eq(register_as(day, "/"), 0);
	says("its keys were known for 2 days and would now be known for 1 day");
	says("inboxctl consumers accept main");
	ck_assert_int_eq(forgotten(), 0);
	(void)admin(
		"SELECT accept_entry('main', 'main', NULL, NULL, '/', 'q', 'message_id', 'body', "
		"86400)");
	ck_assert_int_eq(register_as(day, "/"), world.a.x.id);
	ck_assert_int_eq(forgotten(), 1);
	ck_assert_int_eq(register_as(forever, "/"), world.a.x.id);
	ck_assert_int_eq(admin_int("SELECT keep_s FROM consumer"), 0);
	ck_assert_int_eq(register_as(day, "/"), 0);
	says("known forever");
	inbox_world_end();
}
END_TEST

START_TEST(a_renamed_consumer_keeps_its_keys_and_what_is_parked)
{
	static const char renamed[] =
		"  new-name: {queue: q, handler: sql, retention: {keep: 7d}}\n";
	inbox_world_begin("");
	int id = world.a.x.id;
	(void)run_one(&world.a, "\001k", 'x');
	ck_assert_str_eq(admin("SELECT rename_consumer('main', 'new-name')"), "");
	ck_assert_int_eq(register_as(renamed, "/"), id);
	ck_assert_int_eq(run_one(&world.a, "\001k", 'x'), CLAIM_DUPLICATE);
	/* Who comes with the old name has an old configuration, unless it has another queue. */
	ck_assert_int_eq(register_as("  main: {queue: q, handler: sql}\n", "/"), 0);
	says("it was renamed to 'new-name'");
	int other = register_as("  main: {queue: other, handler: sql}\n", "/");
	ck_assert(other != 0 && other != id);
	ck_assert_str_eq(admin("SELECT rename_consumer('main', 'new-name')"),
		"there is a consumer \"new-name\" already: choose a name that none has");
	ck_assert_str_eq(admin("SELECT rename_consumer('nobody', 'somebody')"),
		"no consumer \"nobody\" is registered in this database");
	inbox_world_end();
}
END_TEST

/* Whoever registers the old name at that moment is not given the keys that are about to leave it.
 */
START_TEST(a_start_during_a_renaming_waits_for_its_end)
{
	inbox_world_begin("");
	(void)admin("BEGIN");
	(void)admin("SELECT rename_consumer('main', 'other')");
	commit_once_awaited();
	int id = register_as("  main: {queue: q, handler: sql}\n", "/");
	await_commit();
	ck_assert_int_eq(id, 0);
	says("it was renamed to 'other'");
	inbox_world_end();
}
END_TEST

START_TEST(of_two_brokers_that_come_at_once_one_is_refused)
{
	inbox_world_begin("");
	(void)admin("BEGIN");
	(void)admin(
		"SELECT register_entry('main', 'main', NULL, '{a:5672}', '/', 'q', 'message_id', "
		"'body', 604800, NULL, NULL, NULL)");
	commit_once_awaited();
	ck_assert_int_eq(register_at("", "b:5672"), 0);
	await_commit();
	says("from the broker a:5672 and would now consume from b:5672");
	inbox_world_end();
}
END_TEST

/* Another program registers the same name at the same time, and is not done yet. */
START_TEST(two_that_come_at_once_become_one)
{
	inbox_world_begin("");
	struct session s = {.consumer = other_config("  fresh:\n    queue: q\n    handler: sql\n")};
	MUST_OK(db_conn_open(
		s.consumer->database, "test", (struct db_limits){0}, &s.db, &world.err));
	inbox_init(&s.x, s.db, s.consumer);
	(void)admin("BEGIN");
	int theirs = admin_int(
		"SELECT consumer FROM register_entry('fresh', 'fresh', NULL, NULL, '/', 'q', "
		"'message_id', 'body', 3600, NULL, NULL, NULL)");
	commit_once_awaited();
	MUST_OK(inbox_register(&s.x, &(struct inbox_origin){"", "", "/"}, &world.err));
	await_commit();
	ck_assert_int_eq(s.x.id, theirs);
	session_close(&s);
	inbox_world_end();
}
END_TEST

static void name_cluster(const char *name)
{
	(void)broker_eval("rabbit_nodes:set_cluster_name(<<\"%s\">>, <<\"test\">>)", name);
}

START_TEST(a_consumer_that_finds_another_broker_takes_nothing_from_it_until_that_is_accepted)
{
	struct world w;
	struct daemon d;
	world_begin(&w, "clusters");
	name_cluster("one");
	daemon_start_main(&w, &d);
	publish_many(&w, w.queue, "k", 1);
	WAIT_FOR(effects(&w) == 1 && is_settled(w.queue), 20);
	name_cluster("two");
	close_consuming_connection(w.queue);
	WAIT_FOR(log_lines(&d, "the broker one, and would now use") > 0, 20);
	publish_many(&w, w.queue, "l", 1);
	ck_assert_int_eq(inboxctl(&w, "inboxd", ARGS("consumers")), 0);
	ck_assert_ptr_nonnull(strstr(said, "one"));
	ck_assert_int_eq(effects(&w), 1);
	ck_assert_int_eq(inboxctl(&w, "inboxd", ARGS("consumers", "accept", "main")), 1);
	ck_assert_int_eq(inboxctl(&w, "inboxd", ARGS("database", "adopt", "--moved", "--yes")), 0);
	ck_assert_int_eq(inboxctl(&w, "inboxd", ARGS("consumers", "accept", "main")), 0);
	ck_assert_ptr_nonnull(strstr(said, "one  two"));
	WAIT_FOR(effects(&w) == 2 && is_settled(w.queue), 20);
	ck_assert_int_eq(daemon_stop(&d), 0);
	world_end(&w);
}
END_TEST

START_TEST(a_daemon_that_runs_keeps_its_consumers_name)
{
	struct world w;
	struct daemon d;
	world_begin(&w, "rename");
	daemon_start_main(&w, &d);
	publish_many(&w, w.queue, "k", 3);
	WAIT_FOR(effects(&w) == 3 && is_settled(w.queue), 20);
	ck_assert_int_eq(inboxctl(&w, "inboxd", ARGS("consumers", "rename", "main", "orders")), 1);
	ck_assert_ptr_nonnull(
		strstr(said, "a daemon runs consumer \"main\" at this moment: stop it first"));
	ck_assert_int_eq(daemon_stop(&d), 0);
	/* The server may notice the end of a session late. */
	WAIT_FOR(inboxctl(&w, "inboxd", ARGS("consumers", "rename", "main", "orders")) == 0, 20);
	ck_assert_ptr_nonnull(strstr(said, "renamed"));
	ck_assert_int_eq(inboxctl(&w, "inboxd", ARGS("consumers", "rename", "main", "orders")), 1);
	ck_assert_int_eq(
		inboxctl(&w, "inboxd", ARGS("consumers", "rename", "orders", "a/b")), EX_USAGE);

	config_write(&w, "inboxd", "",
		"  orders: {queue: %s, handler: effect, options: {table: %s.effect}}\n", w.queue,
		w.name);
	daemon_start_main(&w, &d);
	publish_many(&w, w.queue, "k", 4);
	WAIT_FOR(effects(&w) == 4 && is_settled(w.queue), 20);
	ck_assert_int_eq(sql_int(&w, "SELECT count(*) FROM consumer"), 1);
	ck_assert_int_eq(daemon_stop(&d), 0);
	world_end(&w);
}
END_TEST

/* ---- before that ----------------------------------------------------------------------------- */

static enum rc check_schema_of(const struct config_consumer *c)
{
	struct session s = {.consumer = c};
	MUST_OK(db_conn_open(c->database, "test", (struct db_limits){0}, &s.db, &world.err));
	inbox_init(&s.x, s.db, c);
	enum rc rc = inbox_check_schema(&s.x, &world.err);
	session_close(&s);
	return rc;
}

START_TEST(a_database_whose_encoding_cannot_hold_every_text_is_refused)
{
	inbox_world_begin("");
	struct config_database latin = *world.a.consumer->database;
	struct db_conn *db = NULL;
	(void)admin("CREATE DATABASE latin_%s ENCODING 'LATIN1' LC_COLLATE 'C' LC_CTYPE 'C' "
		    "TEMPLATE template0",
		world.schema);
	latin.conninfo = xasprintf("%s dbname=latin_%s", latin.conninfo, world.schema);
	ck_assert_int_eq(
		db_conn_open(&latin, "test", (struct db_limits){0}, &db, &world.err), RC_FATAL);
	says("its encoding is LATIN1");
	says("ENCODING 'UTF8'");
	ck_assert_ptr_null(db);
	free(latin.conninfo);
	(void)admin("DROP DATABASE latin_%s", world.schema);
	inbox_world_end();
}
END_TEST

START_TEST(a_conninfo_may_ask_for_a_server_that_takes_writes)
{
	inbox_world_begin("");
	struct config_database writing = *world.a.consumer->database;
	struct db_conn *db = NULL;
	writing.conninfo = xasprintf("%s target_session_attrs=read-write", writing.conninfo);
	MUST_OK(db_conn_open(&writing, "test", (struct db_limits){0}, &db, &world.err));
	db_conn_close(db);
	free(writing.conninfo);
	inbox_world_end();
}
END_TEST

START_TEST(a_missing_schema_is_named_with_what_to_do)
{
	inbox_world_begin("");
	(void)admin("ALTER SCHEMA %s RENAME TO %s_away", world.schema, world.schema);
	ck_assert_int_eq(check_schema_of(world.a.consumer), RC_FATAL);
	says(world.schema);
	says("inboxctl migrate");
	(void)admin("ALTER SCHEMA %s_away RENAME TO %s", world.schema, world.schema);
	ck_assert_int_eq(check_schema_of(world.a.consumer), RC_OK);
	inbox_world_end();
}
END_TEST

START_TEST(more_keys_at_once_than_the_server_can_lock_are_refused)
{
	inbox_world_begin("");
	const struct config_consumer *c = other_config("  main:\n    queue: q\n    handler: sql\n  "
						       "  workers: 64\n    batch: {max: 1000}\n");
	ck_assert_int_eq(check_schema_of(c), RC_FATAL);
	says("64000");
	says("max_locks_per_transaction");
	inbox_world_end();
}
END_TEST

/* ---- the session ----------------------------------------------------------------------------- */

static enum rc exec(const char *sql)
{
	return db_exec(world.a.db, as_handler(sql), 0, NULL, false, NULL, &world.err);
}

static const char *setting(const char *name)
{
	static char value[100];
	struct db_result *res = NULL;
	const struct db_value arg = {.data = name, .size = strlen(name)};
	MUST_OK(db_exec(
		world.a.db, "SELECT current_setting($1)", 1, &arg, false, &res, &world.err));
	struct bytes b = db_result_value(res, 0, 0);
	(void)snprintf(value, sizeof value, "%.*s", (int)b.size, (const char *)b.data);
	db_result_free(res);
	return value;
}

START_TEST(nothing_outside_our_transactions_can_write)
{
	inbox_world_begin("");
	ck_assert_int_ne(exec("INSERT INTO effect VALUES ('x')"), RC_OK);
	ck_assert_str_eq(world.err.sqlstate, "25006");
	ck_assert_int_eq(run_one(&world.a, "\001k", 'x'), CLAIM_NEW);
	ck_assert_int_ne(exec("INSERT INTO effect VALUES ('x')"), RC_OK);
	ck_assert_int_eq(world_effects(), 1);
	inbox_world_end();
}
END_TEST

START_TEST(a_reset_undoes_what_a_handler_left_and_keeps_our_limits)
{
	inbox_world_begin("");
	(void)run_one(&world.a, "\001k", 'x');
	MUST_OK(exec("SET default_transaction_read_only = off"));
	MUST_OK(exec("SET datestyle = 'German'"));
	MUST_OK(exec("SET statement_timeout = 0"));
	MUST_OK(exec("CREATE TEMP TABLE left_behind ()"));
	MUST_OK(exec("SELECT pg_advisory_lock(4711)"));
	MUST_OK(db_queue_handlers(world.a.db, "LISTEN left_behind", 0, NULL, &world.err));
	MUST_OK(db_run(world.a.db, &world.err));
	MUST_OK(db_conn_reset(world.a.db, &world.err));
	ck_assert_str_eq(setting("default_transaction_read_only"), "on");
	ck_assert_str_eq(setting("datestyle"), "ISO, MDY");
	ck_assert_str_eq(setting("statement_timeout"), "30s");
	ck_assert_str_eq(setting("idle_in_transaction_session_timeout"), "1min");
	ck_assert_int_ne(exec("SELECT * FROM left_behind"), RC_OK);
	ck_assert_int_eq(admin_int("SELECT count(*) FROM pg_locks WHERE locktype = 'advisory' AND "
				   "objid = 4711"),
		0);
	ck_assert_int_eq(run_one(&world.a, "\001l", 'x'), CLAIM_NEW);
	ck_assert_int_eq(run_one(&world.a, "\001k", 'x'), CLAIM_DUPLICATE);
	inbox_world_end();
}
END_TEST

START_TEST(a_statement_that_failed_to_parse_is_parsed_again_the_next_time)
{
	inbox_world_begin("");
	for (int i = 0; i < 2; i++) {
		ck_assert_int_eq(exec("SELECT * FROM later_there"), RC_RETRY);
		ck_assert_str_eq(world.err.sqlstate, "42P01");
	}
	(void)admin("CREATE TABLE later_there (); GRANT SELECT ON later_there TO inboxd");
	MUST_OK(exec("SELECT * FROM later_there"));
	inbox_world_end();
}
END_TEST

/* The server refuses a statement of which it remembers other columns, once. */
START_TEST(a_statement_over_an_altered_table_works_again_the_next_time)
{
	inbox_world_begin("");
	(void)admin("CREATE TABLE altered (a int); GRANT SELECT ON altered TO inboxd");
	MUST_OK(exec("SELECT * FROM altered"));
	for (int i = 0; i < 3; i++) {
		(void)admin("ALTER TABLE altered ADD b%d int", i);
		(void)exec("SELECT * FROM altered");
		MUST_OK(exec("SELECT * FROM altered"));
	}
	(void)run_one(&world.a, "\001k", 'x');
	struct db_result *res = NULL;
	MUST_OK(db_exec(world.a.db,
		"SELECT count(*) FROM pg_prepared_statements WHERE statement LIKE '%altered'", 0,
		NULL, true, &res, &world.err));
	ck_assert_int_le(db_result_int(res, 0, 0), 1); /* the old ones are gone */
	db_result_free(res);
	inbox_world_end();
}
END_TEST

START_TEST(statements_that_a_handler_deallocated_are_parsed_again)
{
	inbox_world_begin("");
	(void)run_one(&world.a, "\001k", 'x');
	MUST_OK(exec("DEALLOCATE ALL"));
	struct claim c = claim_of("\001l", 'x');
	ck_assert_int_ne(begin(&world.a, &c, 1), RC_OK);
	ck_assert_str_eq(world.err.sqlstate, "26000");
	ck_assert_int_eq(run_one(&world.a, "\001l", 'x'), CLAIM_NEW);
	ck_assert_int_eq(world_effects(), 2);
	inbox_world_end();
}
END_TEST

UNIT_SUITE_TIMEOUT(60, "inbox/register", the_same_consumer_is_the_same_every_time,
	an_edited_rule_is_refused_and_both_are_named,
	another_queue_under_the_same_name_is_refused_and_both_are_named,
	the_same_names_at_another_broker_are_refused_and_both_are_named,
	the_nodes_of_a_cluster_without_a_name_are_one_broker,
	a_consumer_that_finds_another_broker_takes_nothing_from_it_until_that_is_accepted,
	what_an_operator_accepts_is_the_same_consumer_from_then_on,
	the_longest_time_that_keys_are_to_be_known_holds_until_an_operator_shortens_it,
	SLOW(a_renamed_consumer_keeps_its_keys_and_what_is_parked),
	SLOW(a_start_during_a_renaming_waits_for_its_end),
	SLOW(a_daemon_that_runs_keeps_its_consumers_name),
	a_broker_that_was_not_reached_at_first_is_not_another_one, two_that_come_at_once_become_one,
	of_two_brokers_that_come_at_once_one_is_refused,
	a_database_whose_encoding_cannot_hold_every_text_is_refused,
	a_conninfo_may_ask_for_a_server_that_takes_writes,
	a_missing_schema_is_named_with_what_to_do,
	more_keys_at_once_than_the_server_can_lock_are_refused,
	nothing_outside_our_transactions_can_write,
	a_reset_undoes_what_a_handler_left_and_keeps_our_limits,
	a_statement_that_failed_to_parse_is_parsed_again_the_next_time,
	a_statement_over_an_altered_table_works_again_the_next_time,
	statements_that_a_handler_deallocated_are_parsed_again)
