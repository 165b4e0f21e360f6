/* SPDX-License-Identifier: MIT */
/* Sessions that are ended or cancelled at any step, whose role has other defaults, whose commits
 * wait for a standby that does not come, or that are those of a pooler. */
#include "harness.h"
#include "pooler.h"

#include <netinet/in.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

/* The handler sql, calling act(key, body), which writes the effect, and what the body says: "sleep"
 * sleeps while the table `gate` has a row; nothing else is special. */
static void config_acting(struct world *w, const char *more)
{
	sql(w, "SET ROLE inboxd");
	sql(w, "CREATE TABLE gate (closed boolean)");
	sql(w,
		"CREATE FUNCTION act(p_key text, p_body text) RETURNS void LANGUAGE plpgsql SET "
		"search_path = \"%s\" AS $$ BEGIN INSERT INTO effect (key, body, pid) VALUES "
		"(p_key, "
		"convert_to(p_body, 'UTF8'), pg_backend_pid()); WHILE p_body = 'sleep' AND EXISTS "
		"(SELECT "
		"FROM gate) LOOP PERFORM pg_sleep(0.1); END LOOP; END $$",
		w->name);
	sql(w, "RESET ROLE");
	config_write(w, "inboxd", "",
		"  main:\n    queue: %s\n    handler: sql\n    options:\n      statement: SELECT "
		"\"%s\".act($1, $2)\n      parameters: [message_id, body]\n%s",
		w->queue, w->name, more);
}

static int64_t sessions_where(struct world *w, const char *condition)
{
	return sql_int(w,
		"SELECT count(*) FROM pg_stat_activity WHERE application_name = 'inboxd main' AND "
		"%s",
		condition);
}

/* Does it to every session of the daemon's, and says to how many. */
static int64_t each_session(struct world *w, const char *function)
{
	return sql_int(w,
		"SELECT count(*) FILTER (WHERE %s(pid)) FROM pg_stat_activity WHERE "
		"application_name = "
		"'inboxd main'",
		function);
}

/* Does it to the one session, which is in a statement, and waits for the end of that statement.
 * The daemon may be in the next one at once, so a moment without any cannot be waited for. */
static void end_statement(struct world *w, const char *function)
{
	char is_in_it[256];
	(void)snprintf(is_in_it, sizeof is_in_it, "(pid, query_start, state) = (%s)",
		sql_text(w,
			"SELECT format('%%s, %%L, %%L', pid, query_start, state) "
			"FROM pg_stat_activity WHERE application_name = 'inboxd main'"));
	ck_assert_int_eq(sessions_where(w, is_in_it), 1);
	ck_assert_int_eq(each_session(w, function), 1);
	WAIT_FOR(sessions_where(w, is_in_it) == 0, 20);
}

START_TEST(a_session_ended_inside_the_handlers_statement_costs_no_attempt)
{
	struct world w;
	struct daemon d;
	world_begin(&w, "ended");
	config_acting(&w, "");
	sql(&w, "INSERT INTO gate VALUES (true)");
	daemon_start_main(&w, &d);
	publish(&w, w.queue, &(struct msg){.id = "m", .body = "sleep"});
	publish_many(&w, w.queue, "behind", 10);
	for (int i = 0; i < 2; i++) {
		WAIT_FOR(sessions_where(&w, "wait_event = 'PgSleep'") == 1, 20);
		end_statement(&w, "pg_terminate_backend");
	}
	sql(&w, "DELETE FROM gate");
	WAIT_FOR(effect_keys(&w) == 11 && is_settled(w.queue), 30);
	ck_assert_int_eq(effects(&w), 11);
	ck_assert_int_eq(log_lines(&d, "event=parked"), 0);
	world_end(&w);
}
END_TEST

START_TEST(a_session_ended_between_two_statements_or_at_rest_costs_no_attempt)
{
	struct world w;
	struct daemon d;
	world_begin(&w, "between");
	daemon_start_main(&w, &d);
	ck_assert_int_eq(each_session(&w, "pg_terminate_backend"), 1);
	publish(&w, w.queue, &(struct msg){.id = "m", .act = "sleep:1500"});
	publish_confirm(&w);
	WAIT_FOR(sessions_where(&w, IS_IN_HANDLER) == 1, 20);
	ck_assert_int_eq(each_session(&w, "pg_terminate_backend"), 1);
	all_once(&w, 1);
	ck_assert_int_eq(log_lines(&d, "event=parked"), 0);
	world_end(&w);
}
END_TEST

START_TEST(a_statement_that_an_operator_cancels_is_tried_again)
{
	struct world w;
	struct daemon d;
	world_begin(&w, "cancelled");
	config_acting(&w, "    retry: {immediate: 1, delays: [200ms]}\n");
	sql(&w, "INSERT INTO gate VALUES (true)");
	daemon_start_main(&w, &d);
	publish(&w, w.queue, &(struct msg){.id = "m", .body = "sleep"});
	publish_many(&w, w.queue, "behind", 10);
	WAIT_FOR(sessions_where(&w, "wait_event = 'PgSleep'") == 1, 20);
	ck_assert_int_eq(each_session(&w, "pg_cancel_backend"), 1);
	sql(&w, "DELETE FROM gate");
	WAIT_FOR(effect_keys(&w) == 11 && is_settled(w.queue), 30);
	WAIT_FOR(parked(&w, NULL) == 0, 10);
	ck_assert_int_eq(effects(&w), 11);
	world_end(&w);
}
END_TEST

START_TEST(a_short_time_limit_of_handlers_is_none_of_inboxds_own_statements)
{
	struct world w;
	struct daemon d;
	world_begin(&w, "limit");
	config_acting(&w, "    handler_timeout: 300ms\n    crash_limit: 1\n");
	sql(&w,
		"CREATE FUNCTION slow() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN PERFORM "
		"pg_sleep(0.7); RETURN NEW; END $$");
	sql(&w, "CREATE TRIGGER slow BEFORE INSERT ON inbox FOR EACH ROW EXECUTE FUNCTION slow()");
	sql(&w, "INSERT INTO gate VALUES (true)");
	daemon_start_main(&w, &d);
	publish(&w, w.queue, &(struct msg){.id = "good", .body = "x"});
	publish_confirm(&w);
	WAIT_FOR(effects(&w) == 1 && is_settled(w.queue), 20);
	/* And the handler's own is kept. */
	publish(&w, w.queue, &(struct msg){.id = "bad", .body = "sleep"});
	publish_confirm(&w);
	WAIT_FOR(parked(&w, "timed_out") == 1, 20);
	ck_assert_int_eq(effects(&w), 1);
	world_end(&w);
}
END_TEST

/* ---- defaults of the role -------------------------------------------------------- */

static void check_defaults(const char *name, const char *isolation)
{
	struct world w;
	struct daemon d[2];
	world_begin(&w, name);
	sql(&w, "ALTER ROLE inboxd SET default_transaction_isolation = '%s'", isolation);
	sql(&w, "ALTER ROLE inboxd SET synchronous_commit = off");
	sql(&w, "ALTER ROLE inboxd SET default_transaction_read_only = on");
	sql(&w, "ALTER ROLE inboxd SET datestyle = 'SQL, DMY'");
	sql(&w, "ALTER ROLE inboxd SET bytea_output = 'escape'");
	sql(&w, "ALTER ROLE inboxd SET client_min_messages = error");
	sql(&w,
		"ALTER TABLE effect ADD isolation text DEFAULT "
		"current_setting('transaction_isolation')");
	/* At COMMIT: what decides about it. */
	sql(&w, "CREATE TABLE durability (level text)");
	sql(&w, "GRANT ALL ON durability TO inboxd");
	sql(&w,
		"CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN INSERT INTO "
		"\"%s\".durability VALUES (current_setting('synchronous_commit')); RETURN NULL; "
		"END $$",
		w.name);
	sql(&w,
		"CREATE CONSTRAINT TRIGGER note AFTER INSERT ON effect DEFERRABLE INITIALLY "
		"DEFERRED "
		"FOR EACH ROW EXECUTE FUNCTION note()");
	for (int i = 0; i < 2; i++)
		publish_many(&w, w.queue, "m", 500);
	config_main(&w, "%s", "    workers: 2\n    prefetch: 50\n");
	daemon_start(&w, "inboxd", &d[0]);
	config_write(&w, "second", "",
		"  main: {queue: %s, handler: effect, workers: 2, prefetch: 50, options: {table: "
		"%s.effect}}\n",
		w.queue, w.name);
	daemon_start(&w, "second", &d[1]);
	all_once(&w, 500);
	ck_assert_str_eq(sql_text(&w, "SELECT string_agg(DISTINCT isolation, ' ') FROM effect"),
		isolation);
	/* Messages of a backlog share a flush, which follows their commits. */
	sql(&w, "DELETE FROM durability");
	publish_text(&w, "single", "x");
	all_once(&w, 501);
	ck_assert_str_eq(
		sql_text(&w, "SELECT string_agg(DISTINCT level, ' ') FROM durability"), "on");
	world_end(&w);
}

START_TEST(a_role_that_is_serializable_asynchronous_and_read_only_by_default_has_only_its_level)
{
	check_defaults("serializable", "serializable");
}
END_TEST

START_TEST(a_role_that_reads_repeatably_by_default_has_that_level)
{
	check_defaults("repeatable", "repeatable read");
}
END_TEST

/* The server's locale is made for it.  What the server says about a division by zero shows whether
 * it has a catalogue of that language, too. */
static bool speaks_german(struct world *w)
{
	char dir[512];
	(void)snprintf(dir, sizeof dir, "%s/../locale", environment("INBOXD_TEST_PGDATA"));
	run_shell(w,
		"mkdir -p $1; localedef -i de_DE -f UTF-8 $1/de_DE.UTF-8 || true; "
		"chmod -R a+rX $1",
		dir);
	PQclear(PQexec(w->db, "SET lc_messages = 'de_DE.UTF-8'"));
	PGresult *r = PQexec(w->db, "SELECT 1 / 0");
	bool speaks = strstr(PQresultErrorMessage(r), "durch Null") != NULL;
	PQclear(r);
	sql(w, "RESET lc_messages");
	return speaks;
}

START_TEST(a_server_that_speaks_german_is_understood_by_its_codes)
{
	enum { N = 200 };
	struct world w;
	struct daemon d;
	world_begin(&w, "german");
	bool can_be_done = speaks_german(&w);
	if (!can_be_done)
		world_end(&w);
	SKIP_UNLESS(can_be_done, "no German in the server");
	sql(&w, "ALTER ROLE inboxd SET lc_messages = 'de_DE.UTF-8'");
	config_acting(&w,
		"    workers: 4\n    batch: {max: 20}\n    retry: {immediate: 0, delays: [1h]}\n");
	sql(&w, "CREATE SEQUENCE tries; GRANT ALL ON tries TO inboxd");
	sql(&w,
		"CREATE FUNCTION refuse() RETURNS trigger LANGUAGE plpgsql SET search_path = "
		"\"%s\" "
		"AS $$ BEGIN IF NEW.key = 'data' THEN PERFORM 1 / 0; ELSIF NEW.key = 'unique' THEN "
		"INSERT INTO twice VALUES (1), (1); ELSIF NEW.key = 'permission' THEN PERFORM FROM "
		"forbidden; ELSIF NEW.key = 'conflict' AND nextval('tries') < 3 THEN RAISE "
		"serialization_failure; END IF; RETURN NEW; END $$",
		w.name);
	sql(&w, "CREATE TABLE twice (x int UNIQUE); GRANT ALL ON twice TO inboxd");
	sql(&w, "CREATE TABLE forbidden ()");
	sql(&w,
		"CREATE TRIGGER refuse BEFORE INSERT ON effect FOR EACH ROW EXECUTE FUNCTION "
		"refuse()");
	static const char *const special[] = {"data", "unique", "permission", "conflict"};
	for (int i = 0; i < 4; i++)
		publish(&w, w.queue, &(struct msg){.id = special[i]});
	publish_many(&w, w.queue, "m", N);
	publish_many(&w, w.queue, "m", N);
	publish(&w, w.queue, &(struct msg){.id = "m0", .body = "other"});
	publish_confirm(&w);
	daemon_start_main(&w, &d);
	WAIT_FOR(effects(&w) > 0, 20);
	ck_assert_int_gt(each_session(&w, "pg_terminate_backend"), 0);
	WAIT_FOR(effect_keys(&w) == N + 1 && parked(&w, NULL) == 4 && is_settled(w.queue), 60);
	ck_assert_int_eq(effects(&w), N + 1);
	ck_assert_int_eq(inbox_rows(&w), N + 1);
	ck_assert_str_eq(
		sql_text(&w,
			"SELECT string_agg(concat_ws(' ', key, state, reason, sqlstate, attempts), "
			"', ' ORDER BY key) FROM parked_view"),
		"data failed sql_error 22012 1, m0 mismatch mismatch  0, permission waiting "
		"sql_error 42501 1, unique failed sql_error 23505 1");
	ck_assert_int_eq(sql_int(&w,
				 "SELECT count(*) FROM parked WHERE detail ~ 'durch Null|doppelter|"
				 "keine Berechtigung'"),
		3);
	world_end(&w);
}
END_TEST

/* ---- a standby that does not come ------------------------------------------------ */

START_TEST(
	a_commit_whose_wait_for_a_standby_was_cancelled_is_acknowledged_only_after_one_that_waited)
{
	struct world w;
	struct daemon d;
	world_begin(&w, "ghost");
	sql(&w, "SET synchronous_commit = local");
	daemon_start_main(&w, &d);
	postgres_set("synchronous_standby_names", "ghost");
	publish(&w, w.queue, &(struct msg){.id = "m"});
	publish_confirm(&w);
	for (int i = 0; i < 3; i++) {
		WAIT_FOR(sessions_where(&w, "wait_event = 'SyncRep'") == 1, 20);
		ck_assert_int_eq(queue_state(w.queue).unacked, 1);
		end_statement(&w, "pg_cancel_backend");
		ck_assert_int_eq(effects(&w), 1); /* committed here, and not believed */
	}
	WAIT_FOR(sessions_where(&w, "wait_event = 'SyncRep'") == 1, 20);
	ck_assert_int_eq(queue_state(w.queue).unacked, 1);
	stays_calm(&d, 3);
	postgres_set("synchronous_standby_names", NULL);
	WAIT_FOR(is_settled(w.queue), 20);
	ck_assert_int_eq(effects(&w), 1);
	ck_assert_int_eq(parked(&w, NULL), 0);
	world_end(&w);
}
END_TEST

START_TEST(a_warning_at_commit_is_no_lost_standby)
{
	struct world w;
	struct daemon d;
	world_begin(&w, "warning");
	sql(&w,
		"CREATE FUNCTION warn() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN PERFORM "
		"pg_advisory_unlock(4712); RETURN NULL; END $$");
	sql(&w,
		"CREATE CONSTRAINT TRIGGER warn AFTER INSERT ON effect DEFERRABLE INITIALLY DEFERRED FOR "
		"EACH ROW EXECUTE FUNCTION warn()");
	daemon_start_main(&w, &d);
	publish_many(&w, w.queue, "m", 20);
	all_once(&w, 20);
	ck_assert_int_eq(log_lines(&d, "event=worker_down"), 0);
	world_end(&w);
}
END_TEST

/* ---- what a handler leaves behind ------------------------------------------------- */

/* work(key, body) notes what it finds in the session; for the body "dirty" it leaves all of that there.  No
 * statement's text says so. */
static void config_leaving(struct world *w, const char *more)
{
	sql(w,
		"CREATE SEQUENCE counted; GRANT ALL ON counted TO inboxd, pg_monitor; "
		"CREATE TABLE found (key text, settings text, role text, has_temp boolean, "
		"xid bigint DEFAULT txid_current()); GRANT ALL ON found TO inboxd, pg_monitor; "
		"GRANT USAGE ON SCHEMA \"%s\" TO pg_monitor; GRANT pg_monitor TO inboxd",
		w->name);
	sql(w,
		"CREATE FUNCTION work(p_key text, p_body text) RETURNS void LANGUAGE plpgsql AS $$ "
		"DECLARE number text; BEGIN BEGIN number := currval('\"%s\".counted'); EXCEPTION WHEN "
		"object_not_in_prerequisite_state THEN NULL; END; "
		"INSERT INTO \"%s\".found VALUES (p_key, concat_ws('|', number, "
		"current_setting('search_path'), current_setting('work_mem'), "
		"current_setting('default_transaction_read_only'), "
		"nullif(current_setting('app.tenant', true), '')), current_user, "
		"to_regclass('pg_temp.left_behind') IS NOT NULL); "
		"IF p_body = 'dirty' THEN CREATE TEMP TABLE left_behind (x int); "
		"PERFORM pg_advisory_lock(4711), set_config('app.tenant', p_key, false), "
		"set_config('default_transaction_read_only', 'off', false), "
		"set_config('search_path', 'elsewhere', false); "
		"PERFORM nextval('\"%s\".counted'); EXECUTE 'PREPARE left_behind AS SELECT 1'; "
		"EXECUTE 'DECLARE left_behind CURSOR WITH HOLD FOR SELECT 1'; "
		"EXECUTE 'LISTEN left_behind'; "
		"SET work_mem = '77MB'; SET ROLE pg_monitor; END IF; END $$",
		w->name, w->name, w->name);
	config_write(w, "inboxd", "",
		"  main:\n    queue: %s\n    handler: sql\n    options:\n      statement: SELECT "
		"\"%s\".work($1, $2)\n      parameters: [message_id, body]\n%s",
		w->queue, w->name, more);
}

START_TEST(what_a_function_leaves_in_the_session_reaches_no_other_message_of_its_batch)
{
	enum { N = 100 };
	struct world w;
	struct daemon d;
	char id[32];
	world_begin(&w, "leaving");
	config_leaving(&w, "    batch: {max: 100}\n");
	for (int i = 0; i < N; i++) {
		(void)snprintf(id, sizeof id, "m%d", i);
		publish(&w, w.queue, &(struct msg){.id = id, .body = i % 3 == 0 ? "dirty" : "clean"});
	}
	publish_confirm(&w);
	daemon_start_main(&w, &d);
	WAIT_FOR(sql_int(&w, "SELECT count(*) FROM found") == N && is_settled(w.queue), 30);
	ck_assert_int_eq(
		sql_int(&w, "SELECT count(DISTINCT (settings, role, has_temp)) FROM found"), 1);
	ck_assert_str_eq(sql_text(&w, "SELECT role || has_temp FROM found LIMIT 1"), "inboxdfalse");
	ck_assert_int_eq(parked(&w, NULL), 0);
	/* They did share transactions. */
	ck_assert_int_lt(sql_int(&w, "SELECT count(DISTINCT xid) FROM found"), N / 2);
	WAIT_FOR(sql_int(&w,
			 "SELECT count(*) FROM pg_locks WHERE locktype = 'advisory' AND objid = "
			 "4711") == 0,
		10);
	sql(&w, "REVOKE pg_monitor FROM inboxd");
	world_end(&w);
}
END_TEST

/* ---- tables that change ----------------------------------------------------------- */

static void publish_order(struct world *w, const char *id, const char *at)
{
	char body[200];
	(void)snprintf(body, sizeof body, "{\"id\": %s, \"at\": \"%s\"}", id, at);
	publish(w, w->queue, &(struct msg){.id = id, .body = body});
	publish_confirm(w);
}

START_TEST(after_a_table_was_altered_the_next_message_is_stored_right)
{
	struct world w;
	struct daemon d;
	world_begin(&w, "altered");
	sql(&w, "CREATE TABLE orders (id int, at timestamp); GRANT ALL ON orders TO inboxd");
	config_write(&w, "inboxd", "",
		"  main:\n    queue: %s\n    handler: sql\n    retry: {immediate: 0, delays: [1h]}\n"
		"    options:\n      statement: INSERT INTO \"%s\".orders VALUES ($1, $2) RETURNING *\n"
		"      parameters: [json:/id, json:/at]\n",
		w.queue, w.name);
	daemon_start_main(&w, &d);
	publish_order(&w, "1", "2026-05-01T12:00:00");
	WAIT_FOR(sql_int(&w, "SELECT count(*) FROM orders") == 1 && is_settled(w.queue), 20);
	sql(&w, "ALTER TABLE orders ALTER id TYPE bigint");
	publish_order(&w, "3000000000", "2026-05-01T12:00:00");
	WAIT_FOR(is_settled(w.queue), 20);
	sql(&w, "ALTER TABLE orders ALTER at TYPE timestamptz USING at AT TIME ZONE 'UTC'");
	publish_order(&w, "2", "2026-05-01T12:00:00+05:00");
	WAIT_FOR(is_settled(w.queue), 20);
	sql(&w, "ALTER TABLE orders ADD note text");
	publish_order(&w, "3", "2026-05-01T12:00:00+05:00");
	WAIT_FOR(is_settled(w.queue), 20);
	ck_assert_int_eq(parked(&w, NULL), 0);
	ck_assert_str_eq(sql_text(&w,
				 "SELECT string_agg(concat_ws(' ', id, at AT TIME ZONE 'UTC'), ', ' "
				 "ORDER BY id) FROM orders"),
		"1 2026-05-01 12:00:00, 2 2026-05-01 07:00:00, 3 2026-05-01 07:00:00, "
		"3000000000 2026-05-01 12:00:00");
	world_end(&w);
}
END_TEST

/* The same for what holds bytes or characters as they are: neither may be taken for the other's form.
 * types: of the column, one after the other; the first one is what the worker finds when it connects. */
static void store_in_changing_column(const char *const *types, int n)
{
	enum { EACH = 5 };
	static const char body[] = "{\"path\": \"C:\\\\new \xc3\xbc\"}";
	struct world w;
	struct daemon d;
	char id[32];
	world_begin(&w, types[0]);
	sql(&w, "CREATE TABLE papers (step text, body %s); GRANT ALL ON papers TO inboxd", types[0]);
	config_write(&w, "inboxd", "",
		"  main:\n    queue: %s\n    handler: sql\n    retry: {immediate: 0, delays: [1h]}\n"
		"    options:\n      statement: INSERT INTO \"%s\".papers VALUES ($1, $2)\n"
		"      parameters: ['header:act', body]\n",
		w.queue, w.name);
	daemon_start_main(&w, &d);
	for (int step = 0; step < n; step++) {
		bool was_bytea = step > 0 && strcmp(types[step - 1], "bytea") == 0;
		bool is_bytea = strcmp(types[step], "bytea") == 0;
		const char *text = was_bytea ? "convert_from(body, 'UTF8')" : "body::text";
		if (step > 0)
			sql(&w, "ALTER TABLE papers ALTER body TYPE %s USING %s%s%s%s", types[step],
				is_bytea ? "convert_to(" : "", text, is_bytea ? ", 'UTF8')::" : "::",
				types[step]);
		for (int i = 0; i < EACH; i++) {
			(void)snprintf(id, sizeof id, "%d.%d", step, i);
			publish(&w, w.queue, &(struct msg){.id = id, .act = types[step], .body = body});
		}
		publish_confirm(&w);
		WAIT_FOR(inbox_rows(&w) + parked(&w, NULL) == (step + 1) * EACH && is_settled(w.queue), 20);
		ck_assert_int_eq(parked(&w, NULL), 0);
		/* As it came, but for the blanks of a jsonb. */
		ck_assert_int_eq(sql_int(&w, "SELECT count(*) FROM papers WHERE %s::jsonb = $x$%s$x$::jsonb",
					 is_bytea ? "convert_from(body, 'UTF8')" : "body", body),
			(step + 1) * EACH);
	}
	world_end(&w);
}

START_TEST(a_column_of_bytes_may_become_text_or_jsonb_and_the_other_way)
{
	static const char *const types[] = {"bytea", "text", "bytea", "jsonb", "text"};
	store_in_changing_column(types, 5);
}
END_TEST

START_TEST(a_column_of_text_may_become_one_of_bytes)
{
	static const char *const types[] = {"text", "bytea", "varchar"};
	store_in_changing_column(types, 3);
}
END_TEST

START_TEST(a_column_of_json_may_become_one_of_bytes)
{
	static const char *const types[] = {"json", "bytea", "jsonb"};
	store_in_changing_column(types, 3);
}
END_TEST

START_TEST(bytes_that_are_no_text_find_a_column_that_takes_them_now)
{
	struct world w;
	struct daemon d;
	world_begin(&w, "binary");
	sql(&w, "CREATE TABLE papers (id text, body text); GRANT ALL ON papers TO inboxd");
	config_write(&w, "inboxd", "",
		"  main:\n    queue: %s\n    handler: sql\n    retry: {immediate: 0, delays: "
		"[1h]}\n"
		"    options:\n      statement: INSERT INTO \"%s\".papers VALUES ($1, $2)\n"
		"      parameters: [message_id, body]\n",
		w.queue, w.name);
	daemon_start_main(&w, &d);
	publish(&w, w.queue, &(struct msg){.id = "no", .body = "\0\\x\xff", .size = 4});
	WAIT_FOR(parked(&w, NULL) == 1 && is_settled(w.queue), 20);
	sql(&w, "ALTER TABLE papers ALTER body TYPE bytea USING convert_to(body, 'UTF8')");
	publish(&w, w.queue, &(struct msg){.id = "yes", .body = "\0\\x\xff", .size = 4});
	WAIT_FOR(sql_int(&w, "SELECT count(*) FROM papers") == 1 && is_settled(w.queue), 20);
	ck_assert_str_eq(sql_text(&w, "SELECT encode(body, 'hex') FROM papers"), "005c78ff");
	world_end(&w);
}
END_TEST

/* ---- a pooler -------------------------------------------------------------------- */

START_TEST(behind_a_pooler_in_transaction_mode_five_thousand_ids_are_five_thousand_effects)
{
	enum { N = 5000 };
	struct world w;
	struct daemon d;
	char more[512];
	world_begin(&w, "pooler");
	struct pooler pooler = pooler_start(&w, "transaction");
	config_acting(&w, "");
	(void)snprintf(more, sizeof more,
		"databases:\n  pooled:\n    conninfo: host=127.0.0.1 port=%d dbname=inboxd_test "
		"user=inboxd password=%s\n    schema: %s\n    prepared_statements: false\n",
		pooler.port, environment("INBOXD_TEST_PGPASSWORD"), w.name);
	config_write(&w, "inboxd", more,
		"  main:\n    queue: %s\n    handler: sql\n    database: pooled\n    workers: 4\n"
		"    options:\n      statement: SELECT \"%s\".act($1, $2)\n"
		"      parameters: [message_id, body]\n",
		w.queue, w.name);
	sql(&w,
		"ALTER TABLE effect ADD timeouts text DEFAULT current_setting('statement_timeout') "
		"|| ' ' "
		"|| current_setting('idle_in_transaction_session_timeout')");
	publish_many(&w, w.queue, "m", N);
	publish_many(&w, w.queue, "m", 500);
	daemon_start_main(&w, &d);
	all_once(&w, N);
	ck_assert_int_le(sql_int(&w, "SELECT count(DISTINCT pid) FROM effect"), 4);
	/* The limits hold there too, though the sessions are not ours. */
	ck_assert_str_eq(sql_text(&w, "SELECT string_agg(DISTINCT timeouts, ',') FROM effect"),
		"0 90100ms");
	static const char *const wrong[] = {"26000", "42P05", "level=error", "worker_down"};
	for (size_t i = 0; i < sizeof wrong / sizeof wrong[0]; i++)
		ck_assert_msg(log_lines(&d, wrong[i]) == 0, "%s in the log", wrong[i]);
	ck_assert_int_eq(daemon_stop(&d), 0);
	pooler_stop(&pooler);
	world_end(&w);
}
END_TEST

UNIT_SUITE_TIMEOUT(180, "integration/sessions",
	a_session_ended_inside_the_handlers_statement_costs_no_attempt,
	SLOW(a_session_ended_between_two_statements_or_at_rest_costs_no_attempt),
	a_statement_that_an_operator_cancels_is_tried_again,
	SLOW(a_short_time_limit_of_handlers_is_none_of_inboxds_own_statements),
	a_role_that_is_serializable_asynchronous_and_read_only_by_default_has_only_its_level,
	a_role_that_reads_repeatably_by_default_has_that_level,
	SLOW(a_server_that_speaks_german_is_understood_by_its_codes),
	SLOW(a_commit_whose_wait_for_a_standby_was_cancelled_is_acknowledged_only_after_one_that_waited),
	a_warning_at_commit_is_no_lost_standby,
	what_a_function_leaves_in_the_session_reaches_no_other_message_of_its_batch,
	after_a_table_was_altered_the_next_message_is_stored_right,
	a_column_of_bytes_may_become_text_or_jsonb_and_the_other_way,
	a_column_of_text_may_become_one_of_bytes, a_column_of_json_may_become_one_of_bytes,
	bytes_that_are_no_text_find_a_column_that_takes_them_now,
	behind_a_pooler_in_transaction_mode_five_thousand_ids_are_five_thousand_effects)
