/* SPDX-License-Identifier: MIT */
/* Whoever may make functions and operators where others look for them - in `public`, usually - must
 * not have them called by inboxd, nor by somebody who reads its views. */
#include "as_handler.h"
#include "harness.h"
#include "inbox_world.h"

#include "base/fd.h"

#include <stdio.h>
#include <stdlib.h>

/* Schema `traps`: a function for each built-in one, and an operator for each pair of common types
 * that no built-in one takes exactly, so that PostgreSQL prefers it.  All raise an error when they
 * are called. */
static const char traps_sql[] =
	"SET client_min_messages = warning; CREATE SCHEMA traps; "
	"GRANT USAGE ON SCHEMA traps TO PUBLIC; "
	"DO $do$ DECLARE f record; "
	"body CONSTANT text := 'BEGIN RAISE EXCEPTION ''trapped''; END'; BEGIN "
	"FOR f IN SELECT DISTINCT p.proname AS name, "
	"  replace(oidvectortypes(p.proargtypes), '\"any\"', 'anyelement') AS args FROM pg_proc p "
	"  WHERE p.pronamespace = 'pg_catalog'::regnamespace AND NOT EXISTS (SELECT FROM pg_type t "
	"    WHERE t.oid = ANY (p.proargtypes) AND t.typtype = 'p' AND t.typname !~ "
	"'^any(element|array)?$') "
	"LOOP EXECUTE format('CREATE FUNCTION traps.%I(%s) RETURNS void LANGUAGE plpgsql AS %L', "
	"  f.name, f.args, body); END LOOP; "
	"FOR f IN WITH types AS (SELECT t::regtype AS t FROM "
	"unnest('{boolean,smallint,integer,bigint,"
	"  numeric,double precision,text,name,bytea,interval,timestamptz,text[],bigint[],bytea[]}'"
	"  ::text[]) t) "
	"  SELECT o.name, l.t AS l, r.t AS r FROM types l, types r, "
	"  unnest('{=,<>,<,>,<=,>=,+,-,*,/,||}'::text[]) AS o (name) WHERE NOT EXISTS ("
	"    SELECT FROM pg_operator x WHERE (x.oprname, x.oprleft, x.oprright) = (o.name, l.t, "
	"r.t)) "
	"LOOP EXECUTE format('CREATE OR REPLACE FUNCTION traps.trap(%s, %s) RETURNS boolean "
	"  LANGUAGE plpgsql AS %L', f.l, f.r, body); "
	"EXECUTE format('CREATE OPERATOR traps.%s (LEFTARG = %s, RIGHTARG = %s, FUNCTION = "
	"traps.trap)', "
	"  f.name, f.l, f.r); END LOOP; END $do$";

START_TEST(every_function_of_the_schema_has_a_search_path_of_its_own)
{
	inbox_world_begin("");
	/* These reset the path, and name the schema of everything. */
	ck_assert_str_eq(
		admin("SELECT string_agg(proname::text, ', ' ORDER BY proname) FROM pg_proc WHERE "
		      "pronamespace = '%s'::regnamespace AND prosqlbody IS NULL AND NOT coalesce("
		      "'search_path=pg_catalog, pg_temp' = ANY (proconfig), false)",
			world.schema),
		"clean_session, note_session, restore_session");
	inbox_world_end();
}
END_TEST

START_TEST(the_gate_takes_no_operator_from_a_search_path)
{
	struct claim c;
	inbox_world_begin("");
	c = claim_of("k", 'x');
	(void)admin(
		"CREATE FUNCTION trap(timestamptz, timestamptz) RETURNS boolean LANGUAGE plpgsql "
		"AS "
		"$$ BEGIN RAISE 'trapped'; END $$; CREATE OPERATOR = (LEFTARG = timestamptz, "
		"RIGHTARG = timestamptz, FUNCTION = trap); CREATE FUNCTION trap(integer, integer) "
		"RETURNS integer LANGUAGE plpgsql AS $$ BEGIN RAISE 'trapped'; END $$; "
		"CREATE OPERATOR / (LEFTARG = integer, RIGHTARG = integer, FUNCTION = trap)");
	MUST_OK(begin(&world.a, &c, 1));
	work(&world.a, &c);
	(void)admin("GRANT USAGE ON SCHEMA %s TO PUBLIC", world.schema);
	char path[128];
	(void)snprintf(path, sizeof path, "SET LOCAL search_path = %s, pg_catalog", world.schema);
	db_queue(world.a.db, as_handler(path), 0, NULL, false, NULL);
	MUST_OK(commit(&world.a, &c, 1, 2, NULL));
	inbox_world_end();
}
END_TEST

START_TEST(the_options_of_a_service_hold)
{
	AUTO(result) struct db_result *res = NULL;
	char file[] = "/tmp/inboxd-service-XXXXXX";
	inbox_world_begin("");
	FILE *f = fdopen(mkstemp(file), "w");
	ck_assert_ptr_nonnull(f);
	ck_assert_int_ge(fputs("[shop]\noptions=-csearch_path=shop\n", f), 0);
	ck_assert_int_eq(fclose(f), 0);
	(void)setenv("PGSERVICEFILE", file, 1);
	struct config_database *database = world.config->databases[0];
	AUTO(free) char *conninfo = xasprintf("%s service=shop", getenv("INBOXD_TEST_CONNINFO"));
	database->conninfo = conninfo;
	session_open(&world.b, NULL);
	(void)remove(file);
	MUST_OK(db_exec(world.b.db, "SHOW search_path", 0, NULL, false, &res, &world.err));
	ck_assert_str_eq((const char *)db_result_value(res, 0, 0).data, "shop");
	ck_assert_ptr_null(getenv("PGSERVICE"));
	inbox_world_end();
}
END_TEST

START_TEST(neither_the_daemon_nor_inboxctl_nor_a_reader_of_the_views_steps_into_a_trap)
{
	static const char *const views[] = {
		"inbox_view", "parked_view", "parked_group_view", "outbox_view", "consumer_view"};
	struct world w;
	struct daemon d;
	char database[700], file[300];
	world_begin(&w, "traps");
	(void)snprintf(file, sizeof file, "%s/same", w.dir);
	sql(&w, "%s", traps_sql);
	(void)snprintf(database, sizeof database,
		"databases: {main: {conninfo: \"%s options=-csearch_path=traps,pg_catalog\", "
		"schema: %s, prepared_statements: false}}\n",
		environment("INBOXD_TEST_CONNINFO"), w.name);
	config_write(&w, "inboxd", database,
		"  main:\n    queue: %s\n    handler: sql\n    retention: {keep: 1h}\n"
		"    options: {statement: \"INSERT INTO %s.effect (key, size) VALUES ($1, $2)\", "
		"parameters: [message_id, body]}\n",
		w.queue, w.name);
	sql(&w,
		"INSERT INTO inbox (at, consumer, key, fingerprint) SELECT now() - interval '2 "
		"hours', "
		"consumer, 'old', '' FROM register_entry('main', 'main', NULL, NULL, '/', '%s', "
		"'message_id', "
		"'body', 3600, NULL, NULL, NULL)",
		w.queue);
	daemon_start_main(&w, &d);
	publish_many(&w, w.queue, "k", 5);
	publish_many(&w, w.queue, "k", 5);
	publish(&w, w.queue, &(struct msg){.id = "bad", .body = "no number"});
	publish(&w, w.queue, &(struct msg){.id = "k1", .body = "7"});
	publish_confirm(&w);
	WAIT_FOR(parked(&w, NULL) == 2 && is_settled(w.queue), 20);
	ck_assert_int_eq(effects(&w), 5);
	WAIT_FOR(inbox_rows(&w) == 5, 20);

	ck_assert_int_eq(inboxctl(&w, "inboxd", ARGS("parked")), 0);
	ck_assert_int_eq(inboxctl(&w, "inboxd", ARGS("parked", "list", "--group")), 0);
	const char *id = sql_text(&w, "SELECT id FROM parked WHERE state = 'failed'");
	ck_assert_int_eq(inboxctl(&w, "inboxd", ARGS("parked", "show", id)), 0);
	FILE *f = fopen(file, "w");
	ck_assert_int_ge(fputs("no number", f), 0);
	ck_assert_int_eq(fclose(f), 0);
	ck_assert_int_eq(
		inboxctl(&w, "inboxd", ARGS("try", "main", file, "--body", "--id", "bad")), 1);
	ck_assert_ptr_nonnull(strstr(said, "the same message is parked"));
	ck_assert_int_eq(inboxctl(&w, "inboxd", ARGS("parked", "discard", "--all", "--yes")), 0);
	ck_assert_int_eq(inboxctl(&w, "inboxd", ARGS("parked", "restore", "--all", "--yes")), 0);
	ck_assert_int_eq(inboxctl(&w, "inboxd", ARGS("consumers")), 0);
	ck_assert_int_eq(inboxctl(&w, "inboxd", ARGS("consumers", "accept", "main")), 0);
	ck_assert_int_eq(inboxctl(&w, "inboxd", ARGS("migrate")), 0);

	sql(&w, "SET search_path = traps, pg_catalog");
	for (size_t i = 0; i < sizeof views / sizeof views[0]; i++)
		sql(&w, "SELECT * FROM %s.%s", w.name, views[i]);
	sql(&w, "DROP SCHEMA traps CASCADE; SET search_path = %s", w.name);
	ck_assert_int_eq(daemon_stop(&d), 0);
	ck_assert_int_eq(log_lines(&d, "trapped"), 0);
	world_end(&w);
}
END_TEST

UNIT_SUITE_TIMEOUT(60, "integration/search_path",
	every_function_of_the_schema_has_a_search_path_of_its_own,
	the_gate_takes_no_operator_from_a_search_path, the_options_of_a_service_hold,
	SLOW(neither_the_daemon_nor_inboxctl_nor_a_reader_of_the_views_steps_into_a_trap))
