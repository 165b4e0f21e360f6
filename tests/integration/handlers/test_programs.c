/* SPDX-License-Identifier: MIT */
/* Programs in any language, by `handler: exec`: they connect to PostgreSQL by themselves and commit
 * by themselves, and however they end, each message has one effect or none. */
#include "harness.h"
#include "pooler.h"
#include "proxy.h"

#include "base/fd.h"
#include "mq/certs.h"

#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

static struct world w;
static struct daemon d;

#define LONG "      long_running: true\n"
#define SHORT "    retry: {immediate: 1, delays: [100ms], jitter: 0%}\n"

/* Commits first; what it does afterwards is what the message's id begins with. */
static const char once[] =
	"import os, signal, subprocess, sys, time, psycopg2\n"
	"body = sys.stdin.buffer.read()\n"
	"act, first = os.environ['INBOXD_MESSAGE_ID'], os.environ['INBOXD_ATTEMPT'] == '1'\n"
	"db = psycopg2.connect('')\n"
	"cursor = db.cursor()\n"
	"cursor.execute('INSERT INTO effect (key, body) VALUES (%s, %s)', (act, "
	"psycopg2.Binary(body)))\n"
	"if act == 'open': sys.exit(0)\n"
	"db.commit()\n"
	"if act == 'killed' and first: os.kill(os.getpid(), signal.SIGKILL)\n"
	"if act == 'fails' and first: sys.exit(75)\n"
	"if act == 'rejects': sys.exit('this order is no order')\n"
	"if act == 'three': sys.exit(3)\n"
	"if act == 'data': sys.exit(65)\n"
	"if act == 'hangs':\n"
	"  subprocess.Popen(['setsid', 'sh', '-c', 'sleep 1000; true', sys.argv[0]])\n"
	"  time.sleep(1000)\n"
	"if act == 'interrupts':\n"
	"  parents = open('/proc/%d/stat' % os.getppid()).read().rpartition(')')[2].split()\n"
	"  os.kill(int(parents[1]), signal.SIGINT)\n"
	"  time.sleep(1000)\n"
	"if act == 'stops':\n"
	"  signal.signal(signal.SIGTERM, lambda *_: sys.exit(0))\n"
	"  time.sleep(1000)\n"
	"if act == 'leaves':\n"
	"  os.setpgid(0, os.getppid())\n"
	"  time.sleep(1000)\n"
	"if act == 'waits' and first:\n"
	"  print('waiting for the end', file=sys.stderr, flush=True)\n"
	"  time.sleep(1000)\n"
	"if act == 'sql': cursor.execute('SELECT 1/0')\n"
	"if act == 'swallows':\n"
	"  try: cursor.execute('SELECT 1/0')\n"
	"  except Exception as e: print(e)\n"
	"if act == 'commits':\n"
	"  try: cursor.execute('SELECT 1/0')\n"
	"  except Exception as e: print(e)\n"
	"  db.commit()\n"
	"if act in ('there', 'caught'):\n"
	"  try: cursor.execute('INSERT INTO orders VALUES (1)')\n"
	"  finally: act == 'there' or db.rollback()\n"
	"if act == 'later' and first: cursor.execute('SELECT 1/0')\n"
	"if act == 'table': cursor.execute('SELECT * FROM nowhere')\n"
	"if act == 'forgets': cursor.execute(\"DO $$ BEGIN EXECUTE 'DEALLOCATE ALL'; END $$\"); "
	"db.commit()\n"
	"if act == 'writes': [os.write(1, b'x' * (1 << 20)) for n in range(700)]\n"
	"if act == 'loses' and not os.path.exists(sys.argv[0] + '.lost'):\n"
	"  os.mkdir(sys.argv[0] + '.lost')\n"
	"  cursor.execute('SELECT pg_terminate_backend(pg_backend_pid())')\n";

/* Answers each line; a body that begins with an act does that. */
static const char lines[] = "import json, os, sys, psycopg2\n"
			    "db = psycopg2.connect('')\n"
			    "cursor = db.cursor()\n"
			    "cursor.execute(\"SET TIME ZONE 'Asia/Tokyo'\")\n"
			    "db.commit()\n"
			    "for line in sys.stdin:\n"
			    "  m = json.loads(line)\n"
			    "  act = m['message']['properties']['message_id']\n"
			    "  cursor.execute('INSERT INTO effect (key, body) SELECT %s, "
			    "decode(%s, %s)', (act, m['message']['body'], 'escape'))\n"
			    "  db.commit()\n"
			    "  if act == 'exits' and m['attempt'] == 1: os._exit(1)\n"
			    "  cursor.execute('SHOW TIME ZONE')\n"
			    "  assert cursor.fetchone()[0] == 'Asia/Tokyo'\n"
			    "  if act == 'refuses': print(json.dumps({'outcome': 'reject', "
			    "'reason': 'no such order'}), flush=True)\n"
			    "  else: print('ok', flush=True)\n";

/* Sets some things once, and others for a single transaction. */
static const char settles[] =
	"import json, sys, psycopg2\n"
	"db = psycopg2.connect('')\n"
	"cursor = db.cursor()\n"
	"cursor.execute('SET ROLE pg_monitor')\n"
	"db.commit()\n"
	"place = None\n"
	"for line in sys.stdin:\n"
	"  act = json.loads(line)['message']['properties']['message_id']\n"
	"  if act != 'first0' and place is None:\n"
	"    place = 'north'\n"
	"    cursor.execute(\"SET shop.place = 'north'\")\n"
	"  if act == 'local': cursor.execute(\"SELECT set_config('shop.tenant', 'a', true)\")\n"
	"  cursor.execute(\"INSERT INTO effect (key) SELECT concat_ws('|', %s, current_user, \"\n"
	"    \"current_setting('shop.place', true), nullif(current_setting('shop.tenant', true), "
	"''))\", (act,))\n"
	"  db.commit()\n"
	"  print('reject' if act == 'refuses' else 'ok', flush=True)\n";

/* Two connections prepare statements of one name, as many drivers do. */
static const char prepares[] = "from ctypes import *\n"
			       "pq = CDLL('libpq.so.5')\n"
			       "pq.PQconnectdb.restype = pq.PQprepare.restype = c_void_p\n"
			       "for i in range(2):\n"
			       "  db = c_void_p(pq.PQconnectdb(b''))\n"
			       "  assert pq.PQresultStatus(c_void_p(pq.PQprepare(db, b'same', "
			       "b'SELECT 1', 0, None))) == 1\n";

/* Each INSERT is a transaction of its own. */
static const char writes_twenty[] =
	"import sys, psycopg2\n"
	"db = psycopg2.connect('')\n"
	"db.autocommit = True\n"
	"cursor = db.cursor()\n"
	"for line in sys.stdin:\n"
	"  for i in range(20): cursor.execute('INSERT INTO effect (key) VALUES (%s)', (i,))\n"
	"  print('ok', flush=True)\n";

/* Many connections at once, each of them in a thread of its own. */
static const char writes_side_by_side[] =
	"import sys, threading, psycopg2\n"
	"def write(db, i):\n"
	"  db.cursor().execute('INSERT INTO effect (key) VALUES (%s)', (i,))\n"
	"  db.commit()\n"
	"connections = [psycopg2.connect('') for i in range(20)]\n"
	"for line in sys.stdin:\n"
	"  threads = [threading.Thread(target=write, args=(db, i)) for i, db in "
	"enumerate(connections)]\n"
	"  for t in threads: t.start()\n"
	"  for t in threads: t.join()\n"
	"  print('ok', flush=True)\n";

/* Writes by a function behind a SELECT, or only reads, and commits if its act says so; started once
 * for each message or for all of them. */
static const char books[] =
	"import json, os, sys, psycopg2\n"
	"db = psycopg2.connect('')\n"
	"cursor = db.cursor()\n"
	"def do(act):\n"
	"  if 'locks' in act: cursor.execute('SELECT * FROM shop.stock FOR UPDATE')\n"
	"  if 'books' in act: cursor.execute('SELECT shop.book(%s)', (act,))\n"
	"  if 'sends' in act: cursor.execute(\"SELECT publish('', 'nowhere', 'x')\")\n"
	"  if 'reads' in act: cursor.execute('SELECT count(*) FROM shop.stock')\n"
	"  if 'commits' in act: db.commit()\n"
	"if 'INBOXD_MESSAGE_ID' in os.environ: do(os.environ['INBOXD_MESSAGE_ID'])\n"
	"else:\n"
	"  for line in sys.stdin:\n"
	"    do(json.loads(line)['message']['properties']['message_id'])\n"
	"    print('ok', flush=True)\n";

/* Answers twice, the second time a moment later, and uses the database in between. */
static const char talker[] = "import json, sys, time, psycopg2\n"
			     "for line in sys.stdin:\n"
			     "  db = psycopg2.connect('')\n"
			     "  cursor = db.cursor()\n"
			     "  cursor.execute('INSERT INTO effect (key) VALUES (%s)', "
			     "(json.loads(line)['message']['properties']['message_id'],))\n"
			     "  db.commit()\n"
			     "  print('ok', flush=True)\n"
			     "  time.sleep(0.02)\n"
			     "  cursor.execute('SELECT 1')\n"
			     "  db.close()\n"
			     "  print('done', flush=True)\n"
			     "  print('was served', file=sys.stderr, flush=True)\n";

static const char *write_file(const char *name, const char *text)
{
	static char path[400];
	(void)snprintf(path, sizeof path, "%s/%s", w.dir, name);
	FILE *f = fopen(path, "w");
	ck_assert_ptr_nonnull(f);
	ck_assert_int_ge(fputs(text, f), 0);
	ck_assert_int_eq(fclose(f), 0);
	return path;
}

/* The program, further options of exec, and further lines of the consumer. */
static void configure(const char *program, const char *options, const char *more)
{
	char text[1200];
	(void)snprintf(text, sizeof text,
		"    commit: at_end\n    options:\n      command: [/usr/bin/python3, %s]\n%s%s",
		write_file("program.py", program), options, more);
	config_handler(&w, "exec", text);
}

static void begin(const char *name, const char *program, const char *options, const char *more)
{
	world_begin(&w, name);
	configure(program, options, more);
}

static const char *parked_as(const char *key)
{
	return sql_text(&w,
		"SELECT concat_ws('|', state, reason, detail) FROM parked_view WHERE key = '%s'",
		key);
}

static bool is_over(void)
{
	return is_settled(w.queue) &&
		sql_int(&w, "SELECT count(*) FROM parked WHERE state = 'waiting'") == 0;
}

START_TEST(what_a_program_commits_is_there_once_however_it_ends)
{
	static const char *const acts[] = {
		"killed", "fails", "three", "data", "rejects", "open", "sql"};
	begin("once", once, "      exit_codes: {3: reject}\n", SHORT);
	for (size_t i = 0; i < sizeof acts / sizeof acts[0]; i++) {
		publish(&w, w.queue, &(struct msg){.id = acts[i]});
		publish(&w, w.queue, &(struct msg){.id = acts[i]});
	}
	publish_many(&w, w.queue, "good", 5);
	daemon_start_main(&w, &d);
	WAIT_FOR(
		sql_int(&w, "SELECT count(*) FROM parked WHERE state = 'failed'") == 5 && is_over(),
		60);
	ck_assert_str_eq(sql_text(&w,
				 "SELECT concat_ws('|', reason, sqlstate, attempts) FROM "
				 "parked_view WHERE key = 'sql'"),
		"sql_error|22012|1");
	ck_assert_str_eq(sql_text(&w, "SELECT string_agg(key, ' ' ORDER BY key) FROM effect"),
		"fails good0 good1 good2 good3 good4 killed");
	ck_assert_str_eq(parked_as("three"),
		"failed|rejected|the program exited with code 3 (it wrote nothing to standard "
		"error)");
	ck_assert_str_eq(parked_as("data"),
		"failed|rejected|the program exited with code 65 (it wrote nothing to standard "
		"error)");
	ck_assert_str_eq(parked_as("rejects"),
		"failed|retry|the program exited with code 1: this order is no order");
	ck_assert_ptr_nonnull(strstr(parked_as("open"), "left a transaction open"));
	ck_assert_ptr_nonnull(
		strstr(parked_as("sql"), "psycopg2.errors.DivisionByZero: division by zero"));
	ck_assert_int_eq(log_lines(&d, "event=process_died"), 0);
	world_end(&w);
}
END_TEST

static void book_and_leave_open(const char *name, const char *options)
{
	static const char *const acts[] = {"reads", "locks", "books", "books commits", "sends",
		"reads again", "locks books", "locks reads", "locks sends", "books commits reads"};
	begin(name, books, options, "    retry: {immediate: 0, delays: []}\n");
	sql(&w,
		"SET client_min_messages = warning; DROP SCHEMA IF EXISTS shop CASCADE; "
		"CREATE SCHEMA shop AUTHORIZATION inboxd; SET ROLE inboxd; "
		"CREATE TABLE shop.stock AS SELECT 1 AS id; CREATE TABLE shop.booked (act text); "
		"CREATE FUNCTION shop.book(text) RETURNS void LANGUAGE sql AS "
		"'INSERT INTO shop.booked VALUES ($1)'; RESET ROLE");
	for (size_t i = 0; i < sizeof acts / sizeof acts[0]; i++)
		publish(&w, w.queue, &(struct msg){.id = acts[i]});
	daemon_start_main(&w, &d);
	WAIT_FOR(inbox_rows(&w) + parked(&w, NULL) == 10 && is_over(), 60);
	ck_assert_str_eq(sql_text(&w, "SELECT string_agg(act, ', ' ORDER BY act) FROM shop.booked"),
		"books commits, books commits reads");
	ck_assert_str_eq(sql_text(&w,
				 "SELECT string_agg(key, ', ' ORDER BY key) FROM parked_view "
				 "WHERE detail LIKE '%%left a transaction open%%'"),
		"books, locks books, locks sends, sends");
	sql(&w, "DROP SCHEMA shop CASCADE");
	world_end(&w);
}

START_TEST(what_a_function_wrote_in_a_transaction_left_open_fails_the_message)
{
	book_and_leave_open("books", "");
}
END_TEST

START_TEST(a_long_running_program_must_commit_what_a_function_wrote)
{
	book_and_leave_open("books_lines", LONG);
}
END_TEST

static int try(const char *text)
{
	const char *file = write_file("message.json", text);
	return inboxctl(&w, "inboxd", (const char *const[]){"try", "main", file, NULL});
}

START_TEST(a_program_is_tried_and_tested_without_a_trace)
{
	static const char file[] =
		"[{\"message\": {\"properties\": {\"message_id\": \"good\"}, \"body\": \"x\"},\n"
		"  \"queries\": {\"SELECT key, body FROM effect\": \"good|\\\\x78\"}},\n"
		" {\"message\": {\"properties\": {\"message_id\": \"good\"}, \"body\": \"x\"}, "
		"\"expect\": \"duplicate\"},\n"
		" {\"message\": {\"properties\": {\"message_id\": \"%s\"}, \"body\": \"y\"}, "
		"\"expect\": \"reject\"},\n"
		" {\"message\": {\"properties\": {\"message_id\": \"last\"}, \"body\": \"z\"},\n"
		"  \"queries\": {\"SELECT string_agg(key, ' ' ORDER BY key) FROM effect\": \"good "
		"last\"}}]";
	char text[1000];
	begin("tried", once, "", "");
	(void)snprintf(text, sizeof text, file, "data");
	ck_assert_msg(try(text) == 0, "%s", said);
	ck_assert_msg(strstr(said, "INSERT INTO effect (key, body) VALUES ('good', ") != NULL, "%s",
		said);
	ck_assert_msg(strstr(said, ") INSERT 0 1\n") != NULL && strstr(said, ") COMMIT\n") != NULL,
		"%s", said);
	ck_assert_ptr_nonnull(strstr(said, "outside the service's sandbox"));
	configure(lines, LONG, "");
	(void)snprintf(text, sizeof text, file, "refuses");
	ck_assert_msg(try(text) == 0, "%s", said);
	ck_assert_int_eq(effects(&w) + inbox_rows(&w), 0);
	configure("print('not in the database')", "", "");
	ck_assert_msg(try("{\"properties\": {\"message_id\": \"x\"}}") == 0, "%s", said);
	ck_assert_msg(
		strstr(said, "was not rolled back") != NULL && strstr(said, "all of it") == NULL,
		"%s", said);
	configure(once, "", "");
	ck_assert_msg(try("{\"properties\": {\"message_id\": \"sql\"}}") == 1, "%s", said);
	ck_assert_msg(strstr(said, "22012") != NULL && strstr(said, "delay") == NULL, "%s", said);
	world_end(&w);
}
END_TEST

static bool is_program_running(void)
{
	AUTO(free) char *path = xasprintf("%s/program.py", w.dir);
	return is_running(path);
}

START_TEST(a_program_that_hangs_is_ended_with_all_that_it_has_started)
{
	/* The second one has left its process group; the third exits with 0 on SIGTERM. */
	static const char *const acts[] = {"hangs", "leaves", "stops"};
	begin("hangs", once, "",
		"    handler_timeout: 5s\n    retry: {immediate: 0, delays: []}\n");
	daemon_start_main(&w, &d);
	int before = session_size(&d);
	for (size_t i = 0; i < sizeof acts / sizeof acts[0]; i++)
		publish(&w, w.queue, &(struct msg){.id = acts[i]});
	publish_many(&w, w.queue, "good", 2);
	WAIT_FOR(inbox_rows(&w) + parked(&w, NULL) == 5 && is_over(), 60);
	for (size_t i = 0; i < sizeof acts / sizeof acts[0]; i++)
		ck_assert_msg(strstr(parked_as(acts[i]), "ran longer than 5.0 s") != NULL, "%s: %s",
			acts[i], parked_as(acts[i]));
	ck_assert_int_eq(log_lines(&d, "event=process_died"), 0);
	WAIT_FOR(session_size(&d) == before, 10);
	ck_assert(!is_program_running());
	world_end(&w);
}
END_TEST

START_TEST(a_trial_that_is_interrupted_ends_its_program)
{
	begin("interrupts", once, "", "");
	ck_assert_int_eq(try("{\"properties\": {\"message_id\": \"interrupts\"}}"), 128 + SIGINT);
	ck_assert(!is_program_running());
	world_end(&w);
}
END_TEST

START_TEST(a_killed_worker_takes_its_program_along)
{
	begin("worker", once, "", SHORT);
	daemon_start_main(&w, &d);
	int before = session_size(&d);
	publish(&w, w.queue, &(struct msg){.id = "waits"});
	WAIT_FOR(log_lines(&d, "waiting for the end") == 1, 30);
	role_kill(&d, "inboxd: worker");
	all_once(&w, 1);
	WAIT_FOR(session_size(&d) == before, 10);
	world_end(&w);
}
END_TEST

START_TEST(a_body_reaches_the_program_byte_for_byte)
{
	enum { LARGE = 5 << 20 };
	char *body = malloc(LARGE);
	ck_assert_ptr_nonnull(body);
	for (size_t i = 0; i < LARGE; i++)
		body[i] = (char)(i * 7 + i / 256);
	begin("bodies", once, "", "");
	publish(&w, w.queue, &(struct msg){.id = "large", .body = body, .size = LARGE});
	publish(&w, w.queue, &(struct msg){.id = "binary", .body = body, .size = 1000});
	publish_confirm(&w);
	daemon_start_main(&w, &d);
	all_once(&w, 2);
	ck_assert_int_eq(sql_int(&w, "SELECT length(body) FROM effect WHERE key = 'large'"), LARGE);
	ck_assert_int_eq(
		sql_int(&w,
			"WITH e AS MATERIALIZED (SELECT body || '' AS body FROM effect) "
			"SELECT count(*) FROM e, generate_series(0, length(body) - 1, 997) i WHERE "
			"get_byte(body, i) <> (i * 7 + i / 256) %% 256"),
		0);
	free(body);
	world_end(&w);
}
END_TEST

START_TEST(a_long_running_program_shares_transactions_and_its_failures_cost_their_own_message)
{
	begin("lines", lines, LONG, SHORT "    batch: {max: 100}\n");
	publish_many(&w, w.queue, "before", 20);
	publish(&w, w.queue, &(struct msg){.id = "refuses"});
	publish_many(&w, w.queue, "between", 20);
	publish(&w, w.queue, &(struct msg){.id = "exits"});
	publish_many(&w, w.queue, "behind", 20);
	daemon_start_main(&w, &d);
	WAIT_FOR(effects(&w) >= 61 && is_over(), 60);
	ck_assert_int_eq(effect_keys(&w), 61);
	ck_assert_int_eq(effects(&w), 61);
	ck_assert_str_eq(parked_as("refuses"), "failed|rejected|no such order");
	ck_assert_int_eq(sql_int(&w, "SELECT count(*) FROM parked"), 1);
	ck_assert_int_lt(sql_int(&w, "SELECT count(DISTINCT xmin::text) FROM inbox"), 50);
	ck_assert_int_eq(daemon_stop(&d), 0);
	world_end(&w);
}
END_TEST

START_TEST(what_a_long_running_program_has_set_holds_as_long_as_it_said)
{
	begin("settles", settles, LONG, SHORT);
	sql(&w,
		"GRANT pg_monitor TO inboxd; GRANT USAGE ON SCHEMA %1$s TO pg_monitor; GRANT "
		"INSERT ON effect TO pg_monitor; "
		"GRANT USAGE ON ALL SEQUENCES IN SCHEMA %1$s TO pg_monitor",
		w.name);
	publish_many(&w, w.queue, "first", 3);
	publish(&w, w.queue,
		&(struct msg){.id = "refuses"}); /* and takes back what first1 has set */
	publish(&w, w.queue, &(struct msg){.id = "local"});
	publish_many(&w, w.queue, "second", 3);
	daemon_start_main(&w, &d);
	WAIT_FOR(parked(&w, NULL) == 1 && is_over(), 60);
	ck_assert_str_eq(sql_text(&w, "SELECT string_agg(key, ' ' ORDER BY key) FROM effect"),
		"first0|pg_monitor first1|pg_monitor|north first2|pg_monitor|north "
		"local|pg_monitor|north|a "
		"second0|pg_monitor|north second1|pg_monitor|north second2|pg_monitor|north");
	sql(&w, "REVOKE pg_monitor FROM inboxd");
	world_end(&w);
}
END_TEST

START_TEST(statements_of_one_name_on_two_connections_do_not_meet_ours)
{
	begin("prepares", prepares, "", SHORT);
	publish_many(&w, w.queue, "message", 2);
	daemon_start_main(&w, &d);
	WAIT_FOR(
		sql_int(&w, "SELECT count(*) FROM inbox") + parked(&w, NULL) == 2 && is_over(), 60);
	ck_assert_int_eq(parked(&w, NULL), 0);
	world_end(&w);
}
END_TEST

START_TEST(programs_that_write_in_many_transactions_share_smaller_ones)
{
	static const char written[] = "SELECT n_tup_ins FROM pg_stat_user_tables WHERE "
				      "relid = 'inbox'::regclass";
	begin("many", writes_twenty, LONG, SHORT "    batch: {max: 100, time: 10s}\n");
	publish_many(&w, w.queue, "message", 40);
	daemon_start_main(&w, &d);
	WAIT_FOR(effects(&w) == 800 && is_over(), 60);
	ck_assert_int_eq(sql_int(&w,
				 "SELECT max(n) FROM (SELECT count(*) AS n FROM inbox GROUP BY "
				 "xmin::text) AS shared"),
		3);
	/* Few keys are claimed for a transaction that has no room for their messages. */
	ck_assert_int_eq(daemon_stop(&d), 0);
	WAIT_FOR(sql_int(&w, written) >= 40, 60);
	ck_assert_int_lt(sql_int(&w, written), 50);
	world_end(&w);
}
END_TEST

START_TEST(many_connections_of_a_program_are_all_served)
{
	begin("threads", writes_side_by_side, LONG, SHORT);
	publish_many(&w, w.queue, "message", 5);
	daemon_start_main(&w, &d);
	WAIT_FOR(effects(&w) + parked(&w, NULL) >= 100 && is_over(), 60);
	ck_assert_int_eq(effects(&w), 100);
	ck_assert_int_eq(effect_keys(&w), 20);
	world_end(&w);
}
END_TEST

START_TEST(a_program_is_served_between_messages_and_its_second_answer_is_none)
{
	begin("talker", talker, LONG, SHORT);
	publish_many(&w, w.queue, "message", 5);
	daemon_start_main(&w, &d);
	WAIT_FOR(log_lines(&d, "was served") == 5, 60);
	all_once(&w, 5);
	ck_assert_int_eq(log_lines(&d, "more than one answer"), 1);
	stays_calm(&d, 1);
	ck_assert_int_eq(log_lines(&d, "event=process_died"), 0);
	world_end(&w);
}
END_TEST

START_TEST(a_program_that_never_stops_talking_holds_up_no_message)
{
	static const char chatters[] =
		"import subprocess, sys, psycopg2\n"
		"db = psycopg2.connect('')\n"
		"for _ in range(2): subprocess.Popen(['yes'], stdout=2)\n"
		"for line in sys.stdin:\n"
		"  db.cursor().execute('INSERT INTO effect (key) VALUES (%s)', (line,))\n"
		"  db.commit()\n"
		"  print('ok', flush=True)\n";
	begin("chatters", chatters, LONG, "    retry: {immediate: 0, delays: []}\n");
	publish_many(&w, w.queue, "message", 5);
	daemon_start_main(&w, &d);
	all_once(&w, 5);
	ck_assert_int_eq(log_lines(&d, "event=process_died"), 0);
	world_end(&w);
}
END_TEST

START_TEST(an_answer_that_is_too_long_is_refused_and_not_logged)
{
	static const char writes[] =
		"import json, sys, psycopg2\n"
		"db = psycopg2.connect('')\n"
		"for line in sys.stdin:\n"
		"  key = json.loads(line)['message']['properties']['message_id']\n"
		"  db.cursor().execute('INSERT INTO effect (key) VALUES (%s)', (key,))\n"
		"  db.commit()\n"
		"  n = 3000000 if key == 'long' else 10\n"
		"  print(json.dumps({'outcome': 'done', 'result': n * 'secret '}), flush=True)\n";
	begin("long", writes, LONG "      result: true\n", SHORT);
	publish(&w, w.queue, &(struct msg){.id = "long"});
	publish_many(&w, w.queue, "message", 5);
	daemon_start_main(&w, &d);
	WAIT_FOR(effects(&w) == 5 && is_over(), 60);
	ck_assert_str_eq(parked_as("long"),
		"failed|rejected|the program's answer is longer than max_result_bytes");
	ck_assert_int_eq(log_lines(&d, "secret"), 0);
	world_end(&w);
}
END_TEST

START_TEST(a_copy_that_a_program_leaves_open_fails_its_message_at_once)
{
	static const char copies[] = "import sys\n"
				     "from ctypes import *\n"
				     "pq = CDLL('libpq.so.5')\n"
				     "pq.PQconnectdb.restype = c_void_p\n"
				     "db = c_void_p(pq.PQconnectdb(b''))\n"
				     "for line in sys.stdin:\n"
				     "  pq.PQexec(db, b'COPY effect (key) FROM STDIN')\n"
				     "  print('ok', flush=True)\n";
	begin("copies", copies, LONG, "    retry: {immediate: 0, delays: []}\n");
	publish_many(&w, w.queue, "message", 2);
	daemon_start_main(&w, &d);
	WAIT_FOR(parked(&w, NULL) == 2 && is_over(), 20);
	ck_assert_ptr_nonnull(strstr(parked_as("message1"), "left a transaction open"));
	ck_assert_int_eq(log_lines(&d, "event=process_died"), 0);
	world_end(&w);
}
END_TEST

START_TEST(an_answer_to_what_was_not_read_is_none)
{
	/* Its second answer to one message comes when the next one is there, but not read. */
	static const char repeats[] =
		"import json, os, select, sys, time, psycopg2\n"
		"db = psycopg2.connect('')\n"
		"for line in sys.stdin:\n"
		"  id = json.loads(line)['message']['properties']['message_id']\n"
		"  db.cursor().execute('INSERT INTO effect (key) VALUES (%s)', (id,))\n"
		"  db.commit()\n"
		"  print('ok', flush=True)\n"
		"  if id == 'message5':\n"
		"    select.select([0], [], [])\n"
		"    os.write(1, b'ok')\n"
		"    time.sleep(0.2)\n"
		"    os.write(1, b'\\n')\n"
		"    time.sleep(0.2)\n";
	begin("repeats", repeats, LONG, SHORT);
	publish_many(&w, w.queue, "message", 8);
	daemon_start_main(&w, &d);
	all_once(&w, 8);
	ck_assert_int_eq(log_lines(&d, "more than one answer"), 1);
	ck_assert_int_eq(log_lines(&d, "event=process_died"), 0);
	world_end(&w);
}
END_TEST

START_TEST(a_session_that_is_lost_before_a_message_is_read_is_not_waited_for)
{
	static const char loses[] =
		"import os, sys, psycopg2\n"
		"db = psycopg2.connect('')\n"
		"if not os.path.exists(sys.argv[0] + '.lost'):\n"
		"  os.mkdir(sys.argv[0] + '.lost')\n"
		"  db.cursor().execute('SELECT pg_terminate_backend(pg_backend_pid())')\n"
		"for line in sys.stdin:\n"
		"  db.cursor().execute('INSERT INTO effect (key) VALUES (%s)', (line[:20],))\n"
		"  db.commit()\n"
		"  print('ok', flush=True)\n";
	begin("loses", loses, LONG, "    handler_timeout: 10m\n");
	publish_many(&w, w.queue, "message", 2);
	daemon_start_main(&w, &d);
	WAIT_FOR(effects(&w) == 2 && is_over(), 30);
	world_end(&w);
}
END_TEST

START_TEST(the_last_words_of_a_long_running_program_are_logged_once)
{
	static const char speaks[] = "import sys\n"
				     "line = sys.stdin.readline()\n"
				     "print('one word')\n"
				     "print('the end', end='')\n"
				     "sys.exit(line and 65)\n";
	begin("speaks", speaks, LONG, "    retry: {immediate: 0, delays: []}\n");
	publish(&w, w.queue, &(struct msg){.id = "message"});
	daemon_start_main(&w, &d);
	WAIT_FOR(parked(&w, NULL) == 1 && is_over(), 60);
	ck_assert_str_eq(
		parked_as("message"), "failed|retry|the program exited with code 65: the end");
	ck_assert_int_eq(log_lines(&d, "one word"), 1);
	world_end(&w);
}
END_TEST

/* As if exec or the sql handler had run the statement. */
START_TEST(an_sql_error_that_ends_a_program_is_judged_by_its_sqlstate)
{
	begin("sqlstate", once, "",
		"    retry: {immediate: 1, delays: [100ms], jitter: 0%, sqlstates: {22012: retry, "
		"42P01: reject}}\n");
	publish(&w, w.queue, &(struct msg){.id = "later"});
	publish(&w, w.queue, &(struct msg){.id = "table"});
	publish(&w, w.queue, &(struct msg){.id = "swallows"});
	publish(&w, w.queue, &(struct msg){.id = "commits"});
	daemon_start_main(&w, &d);
	WAIT_FOR(effects(&w) == 1 && is_over(), 60);
	ck_assert_str_eq(sql_text(&w,
				 "SELECT concat_ws('|', key, state, reason, sqlstate, attempts) "
				 "FROM parked_view WHERE key = 'table'"),
		"table|failed|sql_error|42P01|1");
	ck_assert_ptr_nonnull(strstr(parked_as("swallows"), "it last said: division by zero"));
	ck_assert_ptr_nonnull(strstr(parked_as("commits"), "it last said: division by zero"));
	/* The text of the server may quote the message. */
	ck_assert_int_eq(log_lines(&d, "detail=\"table does not exist, SQLSTATE 42P01\""), 1);
	ck_assert_int_eq(log_lines(&d, "it last said") + log_lines(&d, "exited with code"), 0);
	world_end(&w);
}
END_TEST

/* One that has rolled back may have failed for another reason, and its message must not be lost. */
START_TEST(a_program_that_leaves_its_transaction_failed_is_done_if_the_work_is_there)
{
	begin("there", once, "",
		"    retry: {immediate: 0, delays: [], sqlstates: {23505: done}}\n");
	sql(&w,
		"CREATE TABLE orders (id int PRIMARY KEY); GRANT ALL ON orders TO PUBLIC; "
		"INSERT INTO orders VALUES (1)");
	publish(&w, w.queue, &(struct msg){.id = "there"});
	publish(&w, w.queue, &(struct msg){.id = "caught"});
	publish_many(&w, w.queue, "good", 2);
	daemon_start_main(&w, &d);
	WAIT_FOR(effects(&w) == 2 && is_over(), 60);
	ck_assert_int_eq(inbox_rows(&w), 3);
	ck_assert_int_eq(parked(&w, NULL), 1);
	ck_assert_ptr_nonnull(strstr(parked_as("caught"), "failed|sql_error|"));
	world_end(&w);
}
END_TEST

START_TEST(what_a_program_does_to_the_session_or_the_worker_costs_no_other_message)
{
	begin("session", once, "      result: true\n", "    retry: {immediate: 0, delays: []}\n");
	publish(&w, w.queue, &(struct msg){.id = "forgets"});
	publish(&w, w.queue, &(struct msg){.id = "writes"});
	publish(&w, w.queue, &(struct msg){.id = "loses"});
	publish_many(&w, w.queue, "good", 2);
	daemon_start_main(&w, &d);
	WAIT_FOR(effects(&w) == 3 && is_over(), 60);
	ck_assert_str_eq(sql_text(&w, "SELECT string_agg(key, ' ' ORDER BY key) FROM effect"),
		"good0 good1 loses");
	ck_assert_ptr_nonnull(strstr(parked_as("forgets"), "failed|"));
	ck_assert_ptr_nonnull(strstr(parked_as("writes"), "larger than max_result_bytes"));
	ck_assert_int_ge(log_lines(&d, "terminating connection due to administrator command"), 1);
	ck_assert_int_eq(log_lines(&d, "event=process_died"), 0);
	world_end(&w);
}
END_TEST

START_TEST(a_program_that_does_not_start_is_waited_for_at_no_cost_of_a_message)
{
	begin("start", "import sys\nexec(open(sys.argv[0] + '.rest').read())\n", LONG, SHORT);
	publish_many(&w, w.queue, "message", 3);
	daemon_start(&w, "inboxd", &d);
	WAIT_FOR(log_lines(&d, "event=worker_down") == 1 && log_lines(&d, "No such file") >= 3, 30);
	ck_assert_int_eq(parked(&w, NULL), 0);
	(void)write_file("program.py.rest", lines);
	all_once(&w, 3);
	ck_assert_int_eq(log_lines(&d, "event=parked"), 0);
	world_end(&w);
}
END_TEST

START_TEST(a_program_waits_while_a_large_body_is_parked)
{
	static const char asks[] =
		"import os, sys, time, psycopg2\n"
		"db = psycopg2.connect('')\n"
		"while not os.path.exists(sys.argv[0] + '.go'): time.sleep(0.05)\n"
		"db.cursor().execute('SELECT 1')\n"
		"print('was served', file=sys.stderr, flush=True)\n"
		"sys.stdin.read()\n";
	enum { LARGE = 4 << 20 };
	AUTO(free) char *body = xcalloc(1, LARGE);
	world_begin(&w, "large");
	struct proxy *broker = proxy_start(
		PROXY_AMQP, (uint16_t)strtoul(environment("INBOXD_TEST_AMQP_PORT"), NULL, 10));
	w.broker_port = proxy_port(broker);
	configure(asks, LONG, "    max_message_bytes: 1KiB\n");
	daemon_start_main(&w, &d);
	proxy_freeze(broker, PROXY_TO_CLIENT, LARGE / 2);
	publish(&w, w.queue, &(struct msg){.id = "large", .body = body, .size = LARGE});
	WAIT_FOR(sql_int(&w,
			 "SELECT count(*) FROM pg_locks WHERE mode = 'RowExclusiveLock' AND "
			 "relation = 'parked_chunk'::regclass") == 1,
		30);
	(void)write_file("program.py.go", "");
	stays_calm(&d, 1);
	ck_assert_int_eq(log_lines(&d, "was served"), 0);
	proxy_thaw(broker);
	WAIT_FOR(parked(&w, NULL) == 1 && log_lines(&d, "was served") == 1 && is_over(), 30);
	ck_assert_int_eq(log_lines(&d, "event=large_body_not_parked"), 0);
	ck_assert_int_eq(daemon_stop(&d), 0);
	proxy_stop(broker);
	world_end(&w);
}
END_TEST

START_TEST(work_that_is_there_costs_one_start_of_a_long_running_program)
{
	static const char inserts[] =
		"import json, sys, psycopg2\n"
		"with open(sys.argv[0] + '.starts', 'a') as f: f.write('x')\n"
		"db = psycopg2.connect('')\n"
		"for line in sys.stdin:\n"
		"  id = json.loads(line)['message']['properties']['message_id']\n"
		"  db.cursor().execute('INSERT INTO effect (key) VALUES (%s)', (id,))\n"
		"  db.commit()\n"
		"  print('ok', flush=True)\n";
	char starts[100];
	begin("known", inserts, LONG, "    retry: {sqlstates: {23505: done}}\n");
	sql(&w,
		"ALTER TABLE effect ADD UNIQUE (key); "
		"INSERT INTO effect (key) SELECT 'known' || generate_series(0, 9)");
	publish_many(&w, w.queue, "before", 20);
	publish_many(&w, w.queue, "known", 10);
	publish_many(&w, w.queue, "behind", 20);
	AUTO(free) char *path = xstrdup(write_file("program.py.starts", ""));
	daemon_start_main(&w, &d);
	all_once(&w, 50);
	/* The first one may fail twice: behind others in a batch, and then alone. */
	file_read(path, starts, sizeof starts);
	ck_assert_uint_le(strlen(starts), 1 + 10 + 1);
	ck_assert_int_eq(log_lines(&d, "57P01"), 0); /* no message met a program that had ended */
	world_end(&w);
}
END_TEST

START_TEST(a_program_that_ends_after_its_answer_costs_no_attempt_and_shows_no_content)
{
	static const char ends[] =
		"import json, os, sys, time, psycopg2\n"
		"db = psycopg2.connect('')\n"
		"id = json.loads(input())['message']['properties']['message_id']\n"
		"db.cursor().execute('INSERT INTO effect (key) VALUES (%s)', (id,))\n"
		"db.commit()\n"
		"os.close(0)\n"
		"print('ok', flush=True)\n"
		"time.sleep(0.2)\n"
		"sys.exit('the last one was ' + id)\n";
	begin("ends", ends, LONG, "    retry: {immediate: 0, delays: []}\n    batch: {max: 1}\n");
	publish_many(&w, w.queue, "secret", 4);
	daemon_start_main(&w, &d);
	all_once(&w, 4);
	WAIT_FOR(inboxctl(&w, "inboxd", ARGS("status")) <= 1 && strstr(said, "code 1") != NULL, 20);
	ck_assert_msg(strstr(said, "secret") == NULL, "%s", said);
	world_end(&w);
}
END_TEST

START_TEST(a_trial_shows_that_a_program_does_not_flush)
{
	begin("flush", "import sys\nfor line in sys.stdin: print('ok')\n", LONG,
		"    handler_timeout: 1s\n");
	ck_assert_int_eq(setenv("PYTHONUNBUFFERED", "1", 1), 0);
	ck_assert_msg(try("{\"properties\": {\"message_id\": \"x\"}}") == 1, "%s", said);
	ck_assert_msg(strstr(said, "does it flush standard output?") != NULL, "%s", said);
	world_end(&w);
}
END_TEST

static void check_refuses(const char *why)
{
	AUTO(free) char *script =
		xasprintf("status=0; said=$(%s --check -c %s/inboxd.yaml 2>&1) || status=$?; "
			  "test $status = 78; echo \"$said\" | grep -F \"$1\"",
			built("inboxd"), w.dir);
	run_shell(&w, script, why);
}

START_TEST(a_check_finds_programs_that_cannot_be_started)
{
	world_begin(&w, "check");
	config_handler(&w, "exec", "    options: {command: [/etc/passwd]}\n");
	check_refuses("is not executable: chmod +x");
	config_handler(&w, "exec", "    options: {command: [python3, -u, /root/hidden/x.py]}\n");
	check_refuses("the drop-in home.conf");
	world_end(&w);
}
END_TEST

START_TEST(errors_of_programs_say_what_to_do)
{
	static const char errs[] =
		"import os, psycopg2\n"
		"act = os.environ['INBOXD_MESSAGE_ID']\n"
		"if act == 'missing': os.execlp('sh', 'sh', '-c', 'no-such-command')\n"
		"if act == 'elsewhere': psycopg2.connect(os.environ['ELSEWHERE'])\n"
		"if act == 'listens': psycopg2.connect('').cursor().execute('LISTEN x')\n"
		"if act == 'isolates':\n"
		"  db = psycopg2.connect('')\n"
		"  db.set_session('REPEATABLE READ')\n"
		"  db.cursor().execute('LOCK effect')\n";
	static const char *const cases[][2] = {{"missing", "write absolute paths"},
		{"listens", "listen in a separate service"}, {"isolates", "use SERIALIZABLE or READ COMMITTED"}};
	begin("errs", errs, "", "    unprotected: warn\n    retry: {immediate: 0, delays: []}\n");
	ck_assert_int_eq(setenv("ELSEWHERE", environment("INBOXD_TEST_CONNINFO"), 1), 0);
	daemon_start_main(&w, &d);
	publish(&w, w.queue, &(struct msg){.id = "nowhere"});
	publish(&w, w.queue, &(struct msg){.id = "elsewhere"});
	WAIT_FOR(inbox_rows(&w) == 2, 30);
	ck_assert_int_eq(log_lines(&d, "succeeded without connecting to PostgreSQL by PGHOST"), 1);
	for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
		publish(&w, w.queue, &(struct msg){.id = cases[i][0]});
		WAIT_FOR(parked_as(cases[i][0])[0] != '\0', 30);
		ck_assert_ptr_nonnull(strstr(parked_as(cases[i][0]), cases[i][1]));
		WAIT_FOR(log_lines(&d, cases[i][1]) == 1, 30);
	}
	world_end(&w);
}
END_TEST

static void configure_pooled(const struct pooler *pooler, const char *prepared_statements)
{
	AUTO(free) char *servers =
		xasprintf("databases: {default: {conninfo: host=127.0.0.1 port=%d "
			  "dbname=inboxd_test user=inboxd, schema: %s, prepared_statements: %s}}\n",
			pooler->port, w.name, prepared_statements);
	config_write(&w, "inboxd", servers,
		"  main: {queue: %s, workers: 3, handler: exec, commit: at_end, options: {command: "
		"[cat]}}\n",
		w.queue);
}

START_TEST(a_pooler_in_transaction_mode_is_named_as_the_obstacle)
{
	world_begin(&w, "shared");
	sql(&w, "ALTER ROLE inboxd SET default_transaction_read_only = on");
	struct pooler pooler = pooler_start(&w, "transaction");
	configure_pooled(&pooler, "false");
	check_refuses("needs sessions of its own");
	configure_pooled(&pooler, "true");
	daemon_start(&w, "inboxd", &d);
	WAIT_FOR(log_lines(&d, "needs sessions of its own") != 0, 20);
	ck_assert_int_eq(daemon_stop(&d), 0);
	pooler_stop(&pooler);
	world_end(&w);
}
END_TEST

START_TEST(several_workers_run_programs_side_by_side_over_tls)
{
	struct cert cert;
	char path[400], data[300];
	begin("tls", once, "", "    workers: 3\n");
	(void)snprintf(data, sizeof data, "%s", sql_text(&w, "SHOW data_directory"));
	(void)snprintf(path, sizeof path, "%s/test.pem", data);
	struct stat owner;
	ck_assert_int_eq(stat(data, &owner), 0);
	cert_make(&cert, "localhost", NULL, -1, 1, NULL);
	cert_write(&cert, path, NULL);
	cert_free(&cert);
	ck_assert_int_eq(chmod(path, 0600), 0);
	ck_assert_int_eq(chown(path, owner.st_uid, owner.st_gid), 0);
	postgres_set("ssl_cert_file", path);
	postgres_set("ssl_key_file", path);
	postgres_set("ssl", "on");
	ck_assert_int_eq(setenv("PGSSLMODE", "require", 1), 0);
	publish_many(&w, w.queue, "message", 30);
	publish_many(&w, w.queue, "message", 30);
	daemon_start_main(&w, &d);
	ck_assert_int_eq(unsetenv("PGSSLMODE"), 0);
	WAIT_FOR(sql_int(&w,
			 "SELECT count(*) FROM pg_stat_ssl s JOIN pg_stat_activity a USING (pid) "
			 "WHERE s.ssl AND "
			 "a.application_name LIKE 'inboxd %%'") >= 3,
		20);
	all_once(&w, 30);
	world_end(&w);
}
END_TEST

START_TEST(programs_work_behind_a_pooler_in_session_mode)
{
	char servers[400], once_path[400];
	/* As docs/production.md asks for it. */
	world_begin(&w, "pooled");
	sql(&w, "ALTER ROLE inboxd SET default_transaction_read_only = on");
	sql(&w, "ALTER ROLE inboxd SET search_path = \"%s\"", w.name);
	struct pooler pooler = pooler_start(&w, "session");
	(void)snprintf(servers, sizeof servers,
		"databases: {default: {conninfo: host=127.0.0.1 port=%d dbname=inboxd_test "
		"user=inboxd password=%s, pool_mode: session, schema: %s}}\n",
		pooler.port, environment("INBOXD_TEST_PGPASSWORD"), w.name);
	(void)snprintf(once_path, sizeof once_path, "%s", write_file("once.py", once));
	config_write(&w, "inboxd", servers,
		"  main: {queue: %s, handler: exec, commit: at_end, options: {command: "
		"[/usr/bin/python3, %s]}}\n"
		"  lines: {queue: %s.lines, topology: {}, handler: exec, commit: at_end, options: "
		"{long_running: "
		"true, "
		"command: [/usr/bin/python3, %s]}}\n",
		w.queue, once_path, w.queue, write_file("lines.py", lines));
	publish_many(&w, w.queue, "message", 10);
	publish_many(&w, w.queue, "message", 10);
	daemon_start_main(&w, &d);
	WAIT_FOR(log_lines(&d, "event=consuming") == 2, 20);
	(void)snprintf(servers, sizeof servers, "%s.lines", w.queue);
	publish_many(&w, servers, "line", 30);
	all_once(&w, 40);
	ck_assert_int_eq(daemon_stop(&d), 0);
	pooler_stop(&pooler);
	world_end(&w);
}
END_TEST

UNIT_SUITE_TIMEOUT(60, "integration/programs", what_a_program_commits_is_there_once_however_it_ends,
	what_a_function_wrote_in_a_transaction_left_open_fails_the_message,
	a_long_running_program_must_commit_what_a_function_wrote,
	a_program_is_tried_and_tested_without_a_trace,
	SLOW(a_program_that_hangs_is_ended_with_all_that_it_has_started),
	a_trial_that_is_interrupted_ends_its_program, a_killed_worker_takes_its_program_along,
	a_body_reaches_the_program_byte_for_byte,
	a_long_running_program_shares_transactions_and_its_failures_cost_their_own_message,
	what_a_long_running_program_has_set_holds_as_long_as_it_said,
	statements_of_one_name_on_two_connections_do_not_meet_ours,
	programs_that_write_in_many_transactions_share_smaller_ones,
	an_sql_error_that_ends_a_program_is_judged_by_its_sqlstate,
	a_program_that_leaves_its_transaction_failed_is_done_if_the_work_is_there,
	an_answer_that_is_too_long_is_refused_and_not_logged,
	a_copy_that_a_program_leaves_open_fails_its_message_at_once,
	many_connections_of_a_program_are_all_served,
	SLOW(a_program_is_served_between_messages_and_its_second_answer_is_none),
	a_program_that_never_stops_talking_holds_up_no_message,
	an_answer_to_what_was_not_read_is_none,
	a_session_that_is_lost_before_a_message_is_read_is_not_waited_for,
	the_last_words_of_a_long_running_program_are_logged_once,
	what_a_program_does_to_the_session_or_the_worker_costs_no_other_message,
	a_program_that_does_not_start_is_waited_for_at_no_cost_of_a_message,
	a_program_waits_while_a_large_body_is_parked,
	work_that_is_there_costs_one_start_of_a_long_running_program,
	a_program_that_ends_after_its_answer_costs_no_attempt_and_shows_no_content,
	a_trial_shows_that_a_program_does_not_flush, a_check_finds_programs_that_cannot_be_started,
	errors_of_programs_say_what_to_do, a_pooler_in_transaction_mode_is_named_as_the_obstacle,
	SLOW(several_workers_run_programs_side_by_side_over_tls),
	SLOW(programs_work_behind_a_pooler_in_session_mode))
