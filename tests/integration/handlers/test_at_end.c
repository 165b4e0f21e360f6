/* SPDX-License-Identifier: MIT */
/* With `commit: at_end` a program gets the result of PostgreSQL, or is stopped in an orderly way.
 */
#include "harness.h"

#include "base/buf.h"
#include "base/fd.h"

#include <stdio.h>

static struct world w;
static struct daemon d;

/* ---- unwinding ------------------------------------------------------------------------------- */

/* The program skips its work if it finds the lock, and says that a failed message is rejected. */
static const char locks_outside[] =
	"import os, sys, time, psycopg2\n"
	"lock, db = sys.argv[0] + '.lock', psycopg2.connect('')\n"
	"sys.stdin.readline()\n"
	"code = 0\n"
	"if not os.path.exists(lock):\n"
	"  os.mkdir(lock)\n"
	"  try:\n"
	"    db.cursor().execute(\"INSERT INTO effect (key) VALUES ('a')\"); db.commit()\n"
	"    db.cursor().execute(sys.argv[1]); db.commit()\n"
	"  except psycopg2.Error:\n"
	"    code = 65\n"
	"    db.rollback()\n"
	"    try: db.cursor().execute(\"SELECT nextval('late')\")\n"
	"    except psycopg2.Error: db.rollback()\n"
	"  os.rmdir(lock)\n"
	"  if code and 'hangs' in sys.argv[1]: time.sleep(1000)\n"
	"print('reject' if code else 'ok', flush=True)\n"
	"sys.stdin.read()\n"
	"sys.exit(code)\n";

#define RAISES_LEVEL "SET TRANSACTION ISOLATION LEVEL SERIALIZABLE; SELECT 1"

static char *write_file(const char *name, const char *text)
{
	char *path = xasprintf("%s/%s", w.dir, name);
	FILE *f = fopen(path, "we");
	ck_assert_ptr_nonnull(f);
	(void)fputs(text, f);
	const int closed = fclose(f);
	ck_assert_int_eq(closed, 0);
	return path;
}

static void begin(const char *name, const char *statements)
{
	world_begin(&w, name);
	sql(&w, "SET ROLE inboxd; CREATE SEQUENCE late; %s; RESET ROLE", statements);
	config_handler(&w, "sql", "    options: {statement: SELECT 1}\n");
}

static void start(const char *statement, bool is_long_running)
{
	AUTO(free) char *path = write_file("program.py", locks_outside);
	AUTO(free) char *lines = xasprintf(
		"    commit: at_end\n    retry: {immediate: 0, delays: []}\n"
		"    options: {command: [/usr/bin/python3, %s, \"%s\"], long_running: %s}\n",
		path, statement, is_long_running ? "true" : "false");
	config_handler(&w, "exec", lines);
	publish_text(&w, "a", "x");
	daemon_start_main(&w, &d);
}

static void end_with_one_effect(void)
{
	WAIT_FOR(inbox_rows(&w) + parked(&w, NULL) == 1, 20);
	ck_assert_int_eq(effects(&w), 1);
	ck_assert_int_eq(sql_int(&w, "SELECT nextval('late')"), 1);
	nobody_was_blamed(&w, &d);
	world_end(&w);
}

START_TEST(a_program_cleans_up_before_it_runs_again_at_another_level)
{
	begin("level", "");
	start(RAISES_LEVEL, false);
	end_with_one_effect();
}
END_TEST

START_TEST(a_long_running_program_cleans_up_after_a_deadlock)
{
	begin("unwinds", "");
	sql(&w, "SET deadlock_timeout = '1min'; BEGIN; SELECT pg_advisory_xact_lock(1)");
	start("SELECT pg_advisory_xact_lock(1)", true);
	WAIT_FOR(sql_int(&w, "SELECT count(*) FROM pg_locks WHERE NOT granted") == 1, 20);
	sql(&w, "LOCK effect; COMMIT");
	end_with_one_effect();
}
END_TEST

START_TEST(a_clean_up_that_hangs_is_ended)
{
	begin("hangs", "");
	start(RAISES_LEVEL " AS hangs", true);
	end_with_one_effect();
}
END_TEST

START_TEST(a_refused_program_cleans_up_and_its_reason_names_real_commits)
{
	static const char refused[] =
		"SET TRANSACTION ISOLATION LEVEL REPEATABLE READ; LOCK effect";
	begin("refused", "");
	AUTO(free) char *path = xasprintf("%s/program.py", w.dir),
			*lock = xasprintf("%s.lock", path);
	start(refused, false);
	WAIT_FOR(parked(&w, NULL) == 1, 20);
	ck_assert_ptr_nonnull(
		strstr(sql_text(&w, "SELECT detail FROM parked_view"), "`commit: real`"));
	ck_assert_int_eq(
		inboxctl(&w, "inboxd",
			ARGS("once", "--commit", "at_end", "--consumer", "job", "--key", "k", "--",
				"sh", "-c", "exec /usr/bin/python3 \"$0\" \"$1\" </dev/null", path,
				RAISES_LEVEL)),
		75);
	ck_assert_ptr_nonnull(strstr(said, "`--commit real`"));
	ck_assert_int_eq(access(lock, F_OK), -1);
	ck_assert_int_eq(effects(&w), 0);
	world_end(&w);
}
END_TEST

/* ---- results and refusals -------------------------------------------------------------------- */

/* Runs a script of psql, which goes on after errors.  Returns whether inboxd has refused it. */
static bool is_refused(const char *script)
{
	static unsigned n;
	AUTO(free) char *path = write_file("job.sql", script), *key = xasprintf("%u", n++);
	const int code = inboxctl(&w, "inboxd",
		ARGS("once", "--commit", "at_end", "--consumer", "job", "--key", key, "--", "psql",
			"-XAtq", "-f", path));
	const bool is_own_failure = strstr(said, "the job neither rolled back nor failed") != NULL;
	ck_assert_msg(code == 0 || is_own_failure || strstr(said, "`--commit real`") != NULL,
		"%.2000s", said);
	return code != 0 && !is_own_failure;
}

#define THEN_RAISES "; BEGIN ISOLATION LEVEL SERIALIZABLE; SELECT 1; TABLE effect; COMMIT;"

START_TEST(a_job_may_raise_its_isolation_level_until_it_has_something_to_lose)
{
	static const char *const refused[] = {"CREATE TABLE written ()" THEN_RAISES,
		"DECLARE c CURSOR WITH HOLD FOR SELECT 1" THEN_RAISES};
	begin("level", "");
	ck_assert(!is_refused("TABLE effect" THEN_RAISES));
	for (size_t i = 0; i < sizeof refused / sizeof refused[0]; i++)
		ck_assert_msg(is_refused(refused[i]) &&
				strstr(said, "written, taken a lock or declared a cursor") != NULL,
			"%s: %.2000s", refused[i], said);
	world_end(&w);
}
END_TEST

/* A row of `later` has statements that a deferred trigger executes. */
#define LATER(handler)                                                                          \
	"CREATE TABLE later (code text); CREATE TABLE parent (id int PRIMARY KEY); "            \
	"CREATE TABLE child (id int REFERENCES parent INITIALLY DEFERRED); "                    \
	"CREATE TABLE place (n int UNIQUE INITIALLY DEFERRED); "                                \
	"CREATE FUNCTION run() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN EXECUTE NEW.code; " \
	"RETURN NULL; " handler " END $$; CREATE CONSTRAINT TRIGGER run AFTER INSERT ON later " \
	"INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION run()"
#define AT_COMMIT(code) "INSERT INTO later VALUES ('" code "');"
#define CHILD "INSERT INTO child VALUES (1);"
#define PARENT "INSERT INTO parent VALUES (1);"
#define TWO_PLACES "INSERT INTO place VALUES (1), (1); DELETE FROM place;"

START_TEST(only_deferred_work_that_runs_too_early_is_refused)
{
	begin("chain", LATER(""));
	ck_assert(is_refused(AT_COMMIT("INSERT INTO later VALUES (''SELECT 1'')") "TABLE later"));
	ck_assert(is_refused(AT_COMMIT("INSERT INTO later VALUES (''SELECT 1 / 0'')")));
	ck_assert(is_refused(AT_COMMIT(CHILD PARENT)));
	ck_assert(is_refused(AT_COMMIT(TWO_PLACES)));
	ck_assert(
		!is_refused("BEGIN;" AT_COMMIT(PARENT CHILD) "INSERT INTO child VALUES (2); END"));
	ck_assert_ptr_nonnull(strstr(said, "violates foreign key"));
	ck_assert(!is_refused(AT_COMMIT(PARENT CHILD "DELETE FROM later")));
	ck_assert_int_eq(sql_int(&w, "SELECT count(*) FROM child"), 1);
	world_end(&w);
}
END_TEST

/* The deferred trigger of the table sets `total` in its own row. */
#define TOTALS(table, events, condition, value)                                                    \
	"CREATE TABLE " table " (n int, total text); CREATE FUNCTION " table "() RETURNS trigger " \
	"LANGUAGE plpgsql AS $$ BEGIN UPDATE " table " SET total = concat(total, " value ") "      \
	"WHERE n = NEW.n; RETURN NULL; END $$; CREATE CONSTRAINT TRIGGER t AFTER INSERT "          \
	"OR " events " ON " table " INITIALLY DEFERRED FOR EACH ROW " condition                    \
	" EXECUTE FUNCTION " table "();"
#define TOTALS_OF(table) sql_text(&w, "SELECT string_agg(total, ' ' ORDER BY n) FROM " table)

START_TEST(the_last_commit_leaves_triggers_that_may_chain_to_postgresql)
{
	/* clang-format off */
	static const char tables[] =
		TOTALS("a", "UPDATE OF n", "", "n * 2")
		TOTALS("b", "UPDATE", "WHEN (NEW.total IS NULL)", "current_setting('app.x')")
		TOTALS("c", "UPDATE", "WHEN (NEW.total IS NULL OR length(NEW.total) = 1)",
			"(SELECT count(total) FROM c)")
		TOTALS("d", "UPDATE OF n", "", "nextval('late')");
	/* clang-format on */
	begin("totals", tables);
	ck_assert(!is_refused("INSERT INTO a VALUES (1), (2)"));
	ck_assert(is_refused("INSERT INTO a VALUES (3); TABLE a"));
	ck_assert_str_eq(TOTALS_OF("a"), "2 4");
	ck_assert(!is_refused("DELETE FROM a; BEGIN; SET LOCAL app.x = 'local'; "
			      "INSERT INTO b VALUES (1); COMMIT; DISCARD ALL"));
	ck_assert_str_eq(TOTALS_OF("b"), "local");
	ck_assert(is_refused("SET ROLE inboxd; INSERT INTO a VALUES (4)"));
	ck_assert(!is_refused("INSERT INTO c VALUES (1), (2)"));
	ck_assert_str_eq(TOTALS_OF("c"), "02 12");
	ck_assert(is_refused("INSERT INTO d VALUES (1)"));
	world_end(&w);
}
END_TEST

/* Each effect has the size 119 if its message has had the result of a commit. */
static void run_batches(const char *code)
{
	AUTO(free) char *lines =
		xasprintf("    workers: 1\n    batch: {max: 100, time: 5s}\n"
			  "    options: {parameters: message_id, statement: \"INSERT INTO later "
			  "VALUES (format('%s', $1::text))\"}\n",
			code);
	config_handler(&w, "sql", lines);
	publish_many(&w, w.queue, "m", 40);
	daemon_start_main(&w, &d);
	WAIT_FOR(sql_int(&w, "SELECT count(*) FROM inbox_view WHERE key LIKE 'm%%'") == 40, 30);
	ck_assert_int_eq(sql_int(&w, "SELECT count(*) FROM effect WHERE size = 119"), 40);
	nobody_was_blamed(&w, &d);
}

#define EFFECT(size) "INSERT INTO effect (key, size) VALUES (%L, " size ");"

START_TEST(a_batch_is_given_up_for_a_chain_of_deferred_triggers)
{
	begin("batch", LATER(""));
	run_batches("INSERT INTO later VALUES (''UPDATE effect SET size = 119'');" EFFECT("100"));
	ck_assert_int_eq(log_lines(&d, "event=not_batched"), 1);
	world_end(&w);
}
END_TEST

START_TEST(a_trigger_cannot_catch_a_violation_that_a_commit_would_not_raise)
{
	begin("caught", LATER("EXCEPTION WHEN unique_violation THEN RETURN NULL;"));
	ck_assert(is_refused(AT_COMMIT(TWO_PLACES) "TABLE place"));
	ck_assert(!is_refused(AT_COMMIT(PARENT CHILD) "TABLE child"));
	run_batches(TWO_PLACES EFFECT("119"));
	world_end(&w);
}
END_TEST

START_TEST(an_ordinary_deferred_trigger_keeps_its_batches)
{
	begin("ordinary", LATER("") ";" PARENT);
	run_batches(CHILD EFFECT("119"));
	/* On a busy machine, it may take more messages until two of them meet. */
	for (int sent = 40; sql_int(&w, "SELECT count(DISTINCT xmin::text) FROM inbox") == sent;
		sent += 40) {
		ck_assert_int_eq(log_lines(&d, "event=not_batched"), 0);
		AUTO(free) char *prefix = xasprintf("n%d-", sent);
		publish_many(&w, w.queue, prefix, 40);
		WAIT_FOR(inbox_rows(&w) == sent + 40, 30);
	}
	ck_assert_int_eq(log_lines(&d, "event=not_batched"), 0);
	world_end(&w);
}
END_TEST

/* Returns whether n transactions are refused.  In the statement, %s is the number of each. */
static bool are_refused(int n, const char *statement)
{
	AUTO(free) char *script = xasprintf(
		"\\set ON_ERROR_STOP\nSELECT format('%s', n) FROM generate_series(1, %d) n \\gexec",
		statement, n);
	const bool result = is_refused(script);
	ck_assert_ptr_null(strstr(said, "out of shared memory"));
	return result && strstr(said, "lock table") != NULL;
}

#define LOCKS(part, n) \
	"SELECT count(pg_advisory_xact_lock(" part ", i)) FROM generate_series(1, " n ") i"

START_TEST(a_job_fails_before_its_locks_fill_the_table)
{
	begin("locks", "");
	ck_assert(are_refused(2000, LOCKS("%s", "100")));
	ck_assert(are_refused(100, LOCKS("%s", "3000")));
	ck_assert(!are_refused(100, LOCKS("1", "1000")));
	world_end(&w);
}
END_TEST

START_TEST(the_locks_of_temporary_tables_and_of_other_sessions_count_too)
{
	begin("temporary", "");
	sql(&w,
		"SELECT count(pg_advisory_lock(n)) FROM generate_series(1, "
		"current_setting('max_locks_per_transaction')::int * "
		"current_setting('max_connections')::int * 2 / 3) n");
	ck_assert(are_refused(200,
		"CREATE TEMP TABLE t (a serial UNIQUE, b serial UNIQUE, c serial UNIQUE) ON COMMIT "
		"DROP"));
	world_end(&w);
}
END_TEST

#define CURSOR "BEGIN; DECLARE c CURSOR WITH HOLD FOR TABLE t;"

START_TEST(a_refusal_needs_a_difference_from_postgresql)
{
	begin("blame", "CREATE TABLE t (n int)");
	ck_assert(is_refused(CURSOR "COMMIT; TRUNCATE t"));
	ck_assert(!is_refused("DELETE FROM t;" CURSOR "TRUNCATE t; ROLLBACK"));
	ck_assert(is_refused("BEGIN\\; INSERT INTO t VALUES (1)\\; COMMIT\\; SELEC 2"));
	ck_assert(!is_refused("INSERT INTO t VALUES (1); SELEC 2; VACUUM t; LISTEN a"));
	ck_assert_ptr_nonnull(strstr(said, "transaction block (`--commit real`"));
	ck_assert_ptr_nonnull(strstr(said, "separate service (`--commit real`"));
	world_end(&w);
}
END_TEST

START_TEST(each_transaction_reads_new_statistics)
{
	begin("statistics", "");
	ck_assert(!is_refused(
		"SELECT count(*) FROM pg_stat_activity;"
		"SELECT query AS second FROM pg_stat_activity WHERE pid = pg_backend_pid()"));
	ck_assert_ptr_nonnull(strstr(said, "AS second"));
	world_end(&w);
}
END_TEST

UNIT_SUITE_TIMEOUT(120, "integration/at_end",
	a_program_cleans_up_before_it_runs_again_at_another_level,
	SLOW(a_long_running_program_cleans_up_after_a_deadlock),
	SLOW(a_clean_up_that_hangs_is_ended),
	a_refused_program_cleans_up_and_its_reason_names_real_commits,
	a_job_may_raise_its_isolation_level_until_it_has_something_to_lose,
	only_deferred_work_that_runs_too_early_is_refused,
	the_last_commit_leaves_triggers_that_may_chain_to_postgresql,
	a_batch_is_given_up_for_a_chain_of_deferred_triggers,
	a_trigger_cannot_catch_a_violation_that_a_commit_would_not_raise,
	an_ordinary_deferred_trigger_keeps_its_batches, a_job_fails_before_its_locks_fill_the_table,
	SLOW(the_locks_of_temporary_tables_and_of_other_sessions_count_too),
	a_refusal_needs_a_difference_from_postgresql, each_transaction_reads_new_statistics)
