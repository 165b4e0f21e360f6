/* SPDX-License-Identifier: MIT */
/* The inbox without a broker: the SQL function claim, inboxctl once, and the examples of
 * inboxd-claim(7), which are taken from that page. */
#include "harness.h"

#include "base/buf.h"
#include "base/fd.h"

static struct world w;

/* A role that may call the functions for clients, and owns the tables of the examples. */
static void begin(const char *name)
{
	world_begin(&w, name);
	config_main(&w, "%s", "");
	sql(&w, "CREATE ROLE %s LOGIN", w.name); /* its name puts the schema on its search path */
	ck_assert_int_eq(inboxctl(&w, "inboxd", ARGS("migrate", "--grant-client", w.name)), 0);
	sql(&w,
		"CREATE TABLE accounts AS SELECT 100::numeric AS balance; CREATE TABLE sales (n "
		"integer); "
		"CREATE TABLE payments (id integer GENERATED ALWAYS AS IDENTITY, body text); "
		"GRANT ALL ON accounts, sales, payments TO %s",
		w.name);
}

/* Runs a script as that role.  `example TITLE` prints an example, `exits N COMMAND` expects a
 * failure, and `job` is inboxctl once. */
static void run_as_client(const char *script)
{
	AUTO(free) char *whole =
		xasprintf("cd %s; export PGUSER=$1 PGDATABASE=inboxd_test "
			  "PGHOST=$INBOXD_TEST_PGSOCKETS PGPORT=$INBOXD_TEST_PGPORT\n"
			  "inboxctl() { shift; %s once --conninfo '' --schema $PGUSER \"$@\"; }\n"
			  "job() { inboxctl once --commit at_end --consumer c --key k \"$@\"; }\n"
			  "exits() { want=$1 got=0; shift; \"$@\" || got=$?; echo \"$got: $*\"; [ "
			  "$got = $want ]; }\n"
			  "example() { sed -n \"/^### $1/,\"'/^```$/p' "
			  "$INBOXD_TEST_SOURCES/../docs/inboxd-claim.7.md | "
			  "sed '1,/^```/d; $d; s/messaging[.]//'; }\n%s",
			w.dir, built("inboxctl"), script);
	run_shell(&w, whole, w.name);
}

static void fails_with(const char *statement, const char *sqlstate)
{
	PGresult *res = PQexec(w.db, statement);
	ck_assert_pstr_eq(PQresultErrorField(res, PG_DIAG_SQLSTATE), sqlstate);
	PQclear(res);
}

START_TEST(a_key_is_claimed_by_its_commit_and_keeps_content_and_result)
{
	begin("claim");
	sql(&w, "SET ROLE %s; BEGIN; COMMIT", w.name);
	sql(&w, "BEGIN; SELECT claim('c', 'k', 'other'); ROLLBACK");
	ck_assert_str_eq(
		sql_text(&w, "SELECT claim('c', 'k', 'x'), set_result('c', 'k', 'grüße')"), "t");
	ck_assert_str_eq(sql_text(&w,
				 "SELECT (claim('c', 'k', 'x'), claim('c', 'k'), claim('d', 'k'), "
				 "result('c', 'k'), result('d', 'k'))"),
		"(f,f,t,grüße,)");
	fails_with("SELECT claim('c', 'k', 'other')", "23000");
	fails_with("SELECT set_result('c', 'k', 'later')", "55000");
	fails_with("SELECT claim('c', 'l'), set_result('c', 'l', repeat('x', 1048577))", "22023");
	fails_with("SELECT claim('c', '')", "22023");
	fails_with("SELECT claim(NULL, 'k')", "22023");
	fails_with("SELECT keep_keys('c', '1 day')", "42501");
	sql(&w, "RESET ROLE");
	world_end(&w);
}
END_TEST

START_TEST(a_daemon_shares_its_keys_and_deletes_old_ones_of_others)
{
	char longest[301] = "";
	const char *const keys[] = {"grüße", "0af76519-16cd-43dd-8448-eb211c80319c",
		"0AF76519-16CD-43DD-8448-EB211C80319C", longest, longest + 45};
	struct daemon d;
	memset(longest, 'x', 300);
	world_begin(&w, "sharedkeys");
	sql(&w,
		"SELECT claim('kept', 'k'), claim('old', 'k'), keep_keys('old', '1 day'); UPDATE "
		"inbox SET at = '2000-01-01'");
	config_main(&w, "    key: header:act\n");
	daemon_start_main(&w, &d);
	WAIT_FOR(inbox_rows(&w) == 1, 40);
	ck_assert_str_eq(sql_text(&w, "SELECT consumer FROM inbox_view"), "kept");
	for (size_t i = 0; i < sizeof keys / sizeof keys[0]; i++) {
		ck_assert_str_eq(sql_text(&w, "SELECT claim('main', '%s', 'x')", keys[i]), "t");
		publish(&w, w.queue, &(struct msg){.act = keys[i], .body = "x"});
		publish(&w, w.queue, &(struct msg){.act = keys[i], .body = "y"});
	}
	publish_confirm(&w);
	WAIT_FOR(is_settled(w.queue), 30);
	ck_assert_int_eq(effects(&w), 0);
	ck_assert_int_eq(parked(&w, "mismatch"), 5);
	ck_assert_int_eq(parked(&w, NULL), 5);
	world_end(&w);
}
END_TEST

START_TEST(a_job_that_does_not_end_well_leaves_nothing_although_it_has_committed)
{
	begin("failedjob");
	run_as_client("export work='BEGIN; INSERT INTO sales VALUES (1); COMMIT'\n"
		      "exits 3 job -- sh -c 'psql -Xc \"$work\" && exit 3'\n"
		      "exits 137 job -- sh -c 'psql -Xc \"$work\" && kill -9 $$'\n"
		      "exits 137 job -- sh -c 'psql -Xc \"$work\" && kill -9 $PPID; sleep 1'\n"
		      "exits 75 job -- sh -c 'psql -Xc \"$work; SELECT "
		      "pg_terminate_backend(pg_backend_pid())\"; sleep 100'\n"
		      "exits 75 job -- psql -Xc 'BEGIN; INSERT INTO sales VALUES (1)'\n"
		      "exits 75 job -- /usr/bin/python3 -c \"import os, psycopg2\n"
		      "class F: read = readline = lambda *_: os._exit(0)\n"
		      "psycopg2.connect('').cursor().copy_expert('COMMIT; COPY sales FROM STDIN', "
		      "F())\"\n"
		      "exits 75 job -- /usr/bin/python3 -c \"import psycopg2\n"
		      "a, b = psycopg2.connect(''), psycopg2.connect('')\n"
		      "a.cursor().execute('INSERT INTO sales VALUES (1)')\n"
		      "b.cursor().execute('SELECT publish(%s, %s, %s)', tuple('abc'))\n"
		      "b.commit(); a.rollback()\"\n"
		      "exits 143 job sh -c 'trap \"touch clean; exit 0\" TERM; psql -Xc \"$work\"\n"
		      "  sleep 100 & echo $! >left; kill $PPID; wait'\n"
		      "test -e clean; exits 1 kill -0 $(cat left)\n"
		      "exits 78 job --schema nowhere true\n"
		      "job --key apart true 2>&1 | grep 'warning: the job did not connect'\n"
		      "echo wrong | job --key careless psql -X 2>&1 | grep ON_ERROR_STOP\n"
		      "job --key pooled psql -Xc 'CLOSE ALL; RESET ALL'\n"
		      "exits 127 job -- ./missing\n"
		      "echo \"$work; SELECT 1 / 0\" | exits 65 job --sql -\n"
		      "exits 65 job --sql /dev/null\n"
		      "exits 64 job\n"
		      "job --json -- sh -c 'psql -X \"$DATABASE_URL\" -c \"$work\" -c \"DISCARD "
		      "ALL\"' | grep '\"done\"'\n"
		      "job --json -- false | grep '\"duplicate\"'\n");
	ck_assert_int_eq(sql_int(&w, "SELECT count(*) FROM sales"), 1);
	world_end(&w);
}
END_TEST

/* A lock holds up the first start until the second one waits, too. */
START_TEST(the_nightly_job_that_is_started_twice_runs_once)
{
	begin("nightly");
	sql(&w, "SELECT claim('interest', 'yesterday')");
	run_as_client("date() { echo today; }\n"
		      "locks() { until [ $(psql -XAtc \"SELECT count(*) FROM pg_locks WHERE $1\") "
		      "= $2 ]; do sleep 0.2; done; }\n"
		      "{ echo 'BEGIN; LOCK accounts;'; locks 'NOT granted' 2; } | psql -X &\n"
		      "locks \"relation = 'accounts'::regclass\" 1\n"
		      "eval \"$(example 'A nightly job')\" &\n"
		      "eval \"$(example 'A nightly job')\"\n"
		      "wait $!\n");
	ck_assert_str_eq(sql_text(&w, "SELECT balance FROM accounts"), "101.00");
	world_end(&w);
}
END_TEST

START_TEST(the_load_that_is_repeated_takes_each_file_once)
{
	begin("load");
	run_as_client("load() { eval \"$(example 'A load')\"; }\n"
		      "seq 1 50000 >a.csv; { seq 50001 50010; echo broken; } >b.csv; exits 1 load\n"
		      "seq 50001 50010 >b.csv; load; load\n"
		      "echo 7 >>b.csv; exits 65 load\n");
	ck_assert_str_eq(
		sql_text(&w, "SELECT (count(*), count(DISTINCT n)) FROM sales"), "(50010,50010)");
	world_end(&w);
}
END_TEST

START_TEST(the_webhook_books_once_and_gives_each_copy_the_same_answer)
{
	begin("webhook");
	run_as_client("{ example 'A webhook'; cat <<'END'; } | /usr/bin/python3\n"
		      "import concurrent.futures, io\n"
		      "def post(key):\n"
		      "    request = {'HTTP_IDEMPOTENCY_KEY': key, 'CONTENT_LENGTH': '1', "
		      "'wsgi.input': io.BytesIO(b'x')}\n"
		      "    return key, application(request, print)[0]\n"
		      "answers = set(concurrent.futures.ThreadPoolExecutor(8).map(post, "
		      "sorted('abc' * 8)))\n"
		      "assert sorted(a for _, a in answers) == [b'payment %d' % n for n in (1, 2, "
		      "3)], answers\n"
		      "END\n");
	ck_assert_int_eq(sql_int(&w, "SELECT count(*) FROM payments"), 3);
	world_end(&w);
}
END_TEST

UNIT_SUITE_TIMEOUT(120, "integration/claim",
	a_key_is_claimed_by_its_commit_and_keeps_content_and_result,
	a_daemon_shares_its_keys_and_deletes_old_ones_of_others,
	SLOW(a_job_that_does_not_end_well_leaves_nothing_although_it_has_committed),
	the_nightly_job_that_is_started_twice_runs_once,
	the_load_that_is_repeated_takes_each_file_once,
	the_webhook_books_once_and_gives_each_copy_the_same_answer)
