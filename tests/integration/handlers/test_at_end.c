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
	ck_assert(f != NULL && fputs(text, f) >= 0 && fclose(f) == 0);
	return path;
}

static void begin(const char *name, const char *statements)
{
	world_begin(&w, name);
	sql(&w, "SET ROLE inboxd; CREATE SEQUENCE late; %s; RESET ROLE", statements);
	config_main(&w, "%s", "");
}

static void start(const char *statement, bool is_long_running)
{
	AUTO(free) char *path = write_file("program.py", locks_outside);
	AUTO(free) char *lines = xasprintf(
		"    retry: {immediate: 0, delays: []}\n"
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
	ck_assert_int_eq(inboxctl(&w, "inboxd",
				 ARGS("once", "--consumer", "job", "--key", "k", "--", "sh", "-c",
					 "exec /usr/bin/python3 \"$0\" \"$1\" </dev/null", path,
					 RAISES_LEVEL)),
		75);
	ck_assert_ptr_nonnull(strstr(said, "`--commit real`"));
	ck_assert_int_eq(access(lock, F_OK), -1);
	ck_assert_int_eq(effects(&w), 0);
	world_end(&w);
}
END_TEST

UNIT_SUITE_TIMEOUT(120, "integration/at_end",
	a_program_cleans_up_before_it_runs_again_at_another_level,
	a_long_running_program_cleans_up_after_a_deadlock, SLOW(a_clean_up_that_hangs_is_ended),
	a_refused_program_cleans_up_and_its_reason_names_real_commits)
