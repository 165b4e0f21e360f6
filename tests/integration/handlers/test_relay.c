/* SPDX-License-Identifier: MIT */
/* A program hears the same from the relay as from the server itself, and leaves the same in the
 * tables: the same messages go both ways. */
#include "bridge.h"
#include "harness.h"

#include "relay/talk.h"
#include "base/fd.h"

#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

static struct world w;
static struct bridge bridge;
static const char *const sides[] = {"plain", "relayed"};

struct end {
	int fd;
	struct buf said; /* since the last time it was asked */
};

/* ---- two servers ----------------------------------------------------------------------------- */

static void make_tables(const char *schema)
{
	sql(&w, "SET client_min_messages = warning");
	sql(&w, "DROP SCHEMA IF EXISTS %s CASCADE", schema);
	sql(&w, "CREATE SCHEMA %s", schema);
	sql(&w, "CREATE TYPE %s.mood AS ENUM ()", schema);
	sql(&w, "CREATE TABLE %s.t (i int PRIMARY KEY)", schema);
	sql(&w, "CREATE TABLE %s.kid (i int REFERENCES %s.t DEFERRABLE INITIALLY DEFERRED)", schema,
		schema);
}

static int dial(const char *dir, const char *port)
{
	struct sockaddr_un address = {.sun_family = AF_UNIX};
	int fd = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
	(void)snprintf(address.sun_path, sizeof address.sun_path, "%s/.s.PGSQL.%s", dir, port);
	ck_assert_msg(connect(fd, (struct sockaddr *)&address, sizeof address) == 0, "%s",
		address.sun_path);
	return fd;
}

/* Reads until ReadyForQuery has come so often. */
static void listen_to(struct end *e, int times)
{
	struct buf text = {0};
	char chunk[65536];
	buf_clear(&e->said);
	for (;;) {
		struct pollfd p = {.fd = e->fd, .events = POLLIN};
		int found = 0;
		buf_clear(&text);
		if (e->said.size != 0 && talk_read_answers(buf_bytes(&e->said), &text))
			for (const char *at = buf_str(&text); (at = strstr(at, "Z ")) != NULL; at++)
				found++;
		if (found >= times)
			break;
		ck_assert_msg(poll(&p, 1, 10000) == 1, "%d times ready, not %d: %s", found, times,
			buf_str(&text));
		ssize_t n = read(e->fd, chunk, sizeof chunk);
		ck_assert_msg(n > 0, "the connection has ended: %s", buf_str(&text));
		buf_add(&e->said, chunk, (size_t)n);
	}
	buf_clear(&e->said);
	buf_add(&e->said, text.data, text.size);
	buf_done(&text);
}

static struct end start(const char *dir, const char *port, const char *schema)
{
	struct end e = {.fd = dial(dir, port)};
	struct buf b = {0};
	AUTO(free) char *options = xasprintf("-c search_path=%s", schema);
	const char *const settings[] = {
		"user", PQuser(w.db), "database", PQdb(w.db), "options", options, ""};
	buf_add_u32(&b, 0);
	buf_add_u32(&b, 3 << 16);
	for (size_t i = 0; i < sizeof settings / sizeof settings[0]; i++)
		buf_add(&b, settings[i], strlen(settings[i]) + 1);
	b.data[2] = (uint8_t)(b.size >> 8);
	b.data[3] = (uint8_t)b.size;
	ck_assert_int_eq(write(e.fd, b.data, b.size), (ssize_t)b.size);
	buf_done(&b);
	listen_to(&e, 1);
	return e;
}

/* ---- what is said ---------------------------------------------------------------------------- */

static const char *const statements[] = {"BEGIN", "BEGIN", "COMMIT", "COMMIT", "ROLLBACK", "END",
	"START TRANSACTION", "BEGIN READ ONLY", "COMMIT AND CHAIN", "ROLLBACK AND CHAIN",
	"SAVEPOINT s", "SAVEPOINT \"S\"", "ROLLBACK TO s", "RELEASE s",
	"ROLLBACK WORK TO SAVEPOINT \"S\"", "SELECT 1", "SELECT count(*) FROM t", "SELECT 1/0",
	"SELECT nothing", "TABLE kid", "INSERT INTO t VALUES (%)", "INSERT INTO t VALUES (%)",
	"INSERT INTO t VALUES (%)", "INSERT INTO kid VALUES (%)", "DELETE FROM t WHERE i = %",
	"DELETE FROM kid", "WITH x AS (INSERT INTO t VALUES (%) RETURNING i) SELECT * FROM x",
	"DEALLOCATE named", ""};
#define N(array) (sizeof array / sizeof array[0])

/* After an error PostgreSQL 15 sometimes forgets in a chain that it was read-only: not both in one
 * conversation. */
static bool has_chains;

static void add_statement(struct buf *b, unsigned *seed)
{
	const char *text;
	do
		text = statements[(size_t)rand_r(seed) % N(statements)];
	while (strstr(text, has_chains ? "READ ONLY" : "CHAIN") != NULL);
	for (; *text != '\0'; text++) {
		if (*text == '%')
			buf_addf(b, "%d", rand_r(seed) % 9);
		else
			buf_add_byte(b, (uint8_t)*text);
	}
}

static void add_part(struct buf *b, unsigned *seed)
{
	static const char *const parts[] = {"H", "B - named", "B - named | E -", "C S named"};
	int kind = rand_r(seed) % 8;
	if (kind < 4) {
		buf_add_str(b, "P - ");
		add_statement(b, seed);
		buf_addf(b, " | B - - | %sE - | ", kind == 0 ? "D P - | " : "");
	} else if (kind == 4) {
		buf_addf(b, "P named %s | ",
			rand_r(seed) % 2 == 0 ? "INSERT INTO t VALUES (3)" : "COMMIT");
	} else if (kind == 5) {
		buf_addf(
			b, "P - COPY t FROM STDIN | B - - | E - | d %d\n | c | ", rand_r(seed) % 9);
	} else {
		buf_addf(b, "%s | ", parts[(size_t)rand_r(seed) % N(parts)]);
	}
}

/* Messages that are answered by one ReadyForQuery. */
static void add_segment(struct buf *b, unsigned *seed)
{
	int n = 1 + rand_r(seed) % 3, kind = rand_r(seed) % 8;
	if (kind < 4) {
		buf_add_str(b, "Q ");
		for (add_statement(b, seed); kind == 0 && n > 0; n--) {
			buf_add_str(b, "; ");
			add_statement(b, seed);
		}
	} else if (kind == 4) {
		buf_addf(b, "Q COPY t FROM STDIN | d %d\n | c", rand_r(seed) % 9);
	} else {
		while (n-- > 0)
			add_part(b, seed);
		buf_add_str(b, "S");
	}
}

static const char *content(const char *schema)
{
	static char text[2][256];
	int side = schema == sides[1];
	(void)snprintf(text[side], sizeof text[side], "%s",
		sql_text(&w,
			"SELECT (SELECT string_agg(i::text, ' ' ORDER BY i) FROM %s.t) || ' / ' || "
			"(SELECT coalesce(string_agg(i::text, ' ' ORDER BY i), '') FROM %s.kid)",
			schema, schema));
	return text[side];
}

static void begin(void)
{
	const char *conninfo = getenv("INBOXD_TEST_ADMIN_CONNINFO");
	world_begin(&w, "relay");
	bridge_start(&bridge, conninfo);
}

static void end(void)
{
	bridge_stop(&bridge);
	for (int i = 0; i < 2; i++)
		sql(&w, "DROP SCHEMA IF EXISTS %s CASCADE", sides[i]);
	world_end(&w);
}

/* Sends the same both ways, with the number of answers that ReadyForQuery ends. */
static void compare(struct end *ends, const struct buf *requests, int times, const char *before)
{
	struct buf b = {0};
	AUTO(free) char *text = xstrndup((const char *)requests->data, requests->size);
	talk_requests(&b, text);
	for (int i = 0; i < 2; i++) {
		ck_assert_int_eq(write(ends[i].fd, b.data, b.size), (ssize_t)b.size);
		listen_to(&ends[i], times);
	}
	buf_done(&b);
	ck_assert_msg(strcmp(buf_str(&ends[0].said), buf_str(&ends[1].said)) == 0,
		"behind%s\n%s\nthe server says %s\nthe relay says  %s", before, text,
		buf_str(&ends[0].said), buf_str(&ends[1].said));
}

/* A dozen segments; sometimes two are sent without waiting. */
static void converse(struct end *ends, unsigned random, struct buf *history)
{
	struct buf segment = {0};
	has_chains = random % 2 == 0;
	for (int k = 0; k < 12; k++) {
		int times = 1 + (rand_r(&random) % 4 == 0);
		buf_clear(&segment);
		add_segment(&segment, &random);
		if (times == 2) {
			buf_add_str(&segment, " | ");
			add_segment(&segment, &random);
		}
		compare(ends, &segment, times, buf_str(history));
		buf_addf(history, "\n%s", buf_str(&segment));
	}
	buf_clear(&segment);
	buf_add_str(&segment, "Q ROLLBACK"); /* or the message fails, as it should */
	compare(ends, &segment, 1, buf_str(history));
	buf_done(&segment);
}

START_TEST(random_conversations_go_as_with_the_server_itself)
{
	begin();
	int n = how_many(sized(25, 60));
	for (int i = 1; i <= n; i++) {
		struct buf history = {0};
		make_tables(sides[0]);
		make_tables(sides[1]);
		bridge_begin(&bridge);
		struct end ends[] = {start(PQhost(w.db), PQport(w.db), sides[0]),
			start(bridge.dir, "5432", sides[1])};
		converse(ends, (unsigned)i, &history);
		for (int k = 0; k < 2; k++) {
			(void)close(ends[k].fd);
			buf_done(&ends[k].said);
		}
		ck_assert_str_eq(bridge_end(&bridge), "COMMIT");
		ck_assert_msg(strcmp(content(sides[0]), content(sides[1])) == 0,
			"%s, not %s, behind%s", content(sides[1]), content(sides[0]),
			buf_str(&history));
		buf_done(&history);
	}
	end();
}
END_TEST

/* ---- programs -------------------------------------------------------------------------------- */

static PGconn *client(void)
{
	AUTO(free) char *conninfo = xasprintf("host=%s port=5432 user=%s dbname=%s sslmode=disable",
		bridge.dir, PQuser(w.db), PQdb(w.db));
	PGconn *c = PQconnectdb(conninfo);
	ck_assert_msg(PQstatus(c) == CONNECTION_OK, "%s", PQerrorMessage(c));
	return c;
}

/* The first value, the tag, or the SQLSTATE (static). */
static const char *ask(PGconn *c, const char *sql)
{
	static char answer[256];
	PGresult *res = PQexec(c, sql);
	const char *code = PQresultErrorField(res, PG_DIAG_SQLSTATE);
	(void)snprintf(answer, sizeof answer, "%s",
		code != NULL                  ? code
			: PQntuples(res) != 0 ? PQgetvalue(res, 0, 0)
					      : PQcmdStatus(res));
	PQclear(res);
	return answer;
}

START_TEST(a_cancel_request_ends_the_statement_that_runs)
{
	char why[256];
	begin();
	bridge_begin(&bridge);
	PGconn *c = client();
	PGcancel *cancel = PQgetCancel(c);
	ck_assert_int_eq(PQsendQuery(c, "SELECT pg_sleep(60)"), 1);
	WAIT_FOR(sql_int(&w,
			 "SELECT count(*) FROM pg_stat_activity WHERE query ~ '^SELECT pg_sleep' "
			 "AND state = 'active'") == 1,
		10);
	ck_assert_int_eq(PQcancel(cancel, why, sizeof why), 1);
	PGresult *res = PQgetResult(c);
	ck_assert_str_eq(PQresultErrorField(res, PG_DIAG_SQLSTATE), "57014");
	PQclear(res);
	ck_assert_ptr_null(PQgetResult(c));
	ck_assert_str_eq(ask(c, "SELECT 7"), "7");
	PQfreeCancel(cancel);
	PQfinish(c);
	ck_assert_str_eq(bridge_end(&bridge), "COMMIT");
	end();
}
END_TEST

START_TEST(large_results_and_copies_pass_in_pieces)
{
	enum { ROWS = 200, SIZE = 100000 };
	static char row[SIZE + 1];
	char *data;
	int n = 0;
	begin();
	make_tables(sides[1]);
	bridge_begin(&bridge);
	PGconn *c = client();
	ck_assert_str_eq(ask(c, "CREATE TEMP TABLE big (x text)"), "CREATE TABLE");
	PQclear(PQexec(c, "COPY big FROM STDIN"));
	memset(row, 'x', SIZE - 1);
	row[SIZE - 1] = '\n';
	for (int i = 0; i < ROWS; i++)
		ck_assert_int_eq(PQputCopyData(c, row, SIZE), 1);
	ck_assert_int_eq(PQputCopyEnd(c, NULL), 1);
	PGresult *res = PQgetResult(c);
	ck_assert_str_eq(PQcmdTuples(res), "200");
	PQclear(res);
	ck_assert_ptr_null(PQgetResult(c));
	ck_assert_str_eq(ask(c, "SELECT sum(length(x)) FROM big"), "19999800");
	PQclear(PQexec(c, "COPY big TO STDOUT"));
	while (PQgetCopyData(c, &data, 0) == SIZE) {
		PQfreemem(data);
		n++;
	}
	ck_assert_int_eq(n, ROWS);
	PQclear(PQgetResult(c));
	ck_assert_int_lt(memory_kib(bridge.pid, true), 100000);
	PQfinish(c);
	ck_assert_str_eq(bridge_end(&bridge), "COMMIT");
	end();
}
END_TEST

START_TEST(a_program_may_use_one_connection_while_it_reads_a_result_of_another)
{
	begin();
	bridge_begin(&bridge);
	PGconn *a = client(), *b = client();
	ck_assert_int_eq(
		PQsendQuery(a, "SELECT repeat('x', 1000) FROM generate_series(1, 5000)"), 1);
	ck_assert_int_eq(PQsetSingleRowMode(a), 1);
	PQclear(PQgetResult(a));
	ck_assert_str_eq(ask(b, "SELECT 7"), "7");
	int n = 0;
	for (PGresult *row; (row = PQgetResult(a)) != NULL; PQclear(row))
		n += PQntuples(row);
	ck_assert_int_eq(n, 4999);
	PQfinish(a);
	PQfinish(b);
	ck_assert_str_eq(bridge_end(&bridge), "COMMIT");
	end();
}
END_TEST

START_TEST(but_not_while_more_than_the_limit_of_that_result_is_unread)
{
	begin();
	bridge_begin(&bridge);
	PGconn *a = client(), *b = client();
	ck_assert_int_eq(
		PQsendQuery(a, "SELECT repeat('x', 100000) FROM generate_series(1, 800)"), 1);
	ck_assert_int_eq(PQsetSingleRowMode(a), 1);
	PQclear(PQgetResult(a));
	ck_assert_str_ne(ask(b, "SELECT 7"), "7");
	PQfinish(a);
	PQfinish(b);
	ck_assert_ptr_nonnull(strstr(bridge_end(&bridge), "has not read more than 64 MiB"));
	end();
}
END_TEST

/* What programs do less often: statements on two connections, their answers, and the outcome on the
 * message. */
struct rarity {
	const char *outcome;
	struct {
		char who;
		const char *sql, *answer; /* NULL: the program is ended meanwhile */
	} steps[12];
};

static const struct rarity rarities[] = {
	{"COMMIT",
		{{'a', "BEGIN; DECLARE c CURSOR FOR SELECT 7", "DECLARE CURSOR"},
			{'a', "FETCH c", "7"}, {'a', "COMMIT", "COMMIT"},
			{'a', "ALTER TABLE relayed.t ADD x int", "ALTER TABLE"},
			{'a', "BEGIN; DECLARE c CURSOR FOR SELECT 8", "DECLARE CURSOR"},
			{'a', "FETCH c", "8"}}},
	{"COMMIT",
		{{'a',
			 "SELECT 1; CREATE FUNCTION pg_temp.f() RETURNS int BEGIN ATOMIC SELECT 1; "
			 "SELECT CASE WHEN true "
			 "THEN 2 END; END; SELECT pg_temp.f() + length($x$;COMMIT;$x$) + "
			 "length(E'\\'; COMMIT; --''\\'') "
			 "/* ; /* COMMIT; */ */",
			 "25"},
			{'a', "VACUUM", "25001"}, {'a', "NOTIFY x", "NOTIFY"},
			{'a', "LISTEN x", "0A000"}, {'a', "PREPARE TRANSACTION 'x'", "0A000"},
			{'a', "PREPARE z AS SELECT 1", "PREPARE"},
			{'a', "DISCARD ALL", "DISCARD ALL"}, {'a', "EXECUTE z", "26000"}}},
	{"COMMIT",
		{{'a', "SET work_mem = '99kB'; CREATE TEMP TABLE x ()", "CREATE TABLE"},
			{'a', "DISCARD ALL", "DISCARD ALL"},
			{'a', "SELECT current_setting('work_mem') = '99kB'", "f"},
			{'a', "CREATE TEMP TABLE x ()", "CREATE TABLE"}}},
	{"ROLLBACK: a statement of the program must not run inside a transaction",
		{{'a', "DO 'BEGIN COMMIT; END'", NULL}}},
	{"ROLLBACK: a statement of the program must not run inside a transaction",
		{{'a', "CREATE INDEX CONCURRENTLY ON relayed.t (i)", NULL}}},
	{"ROLLBACK: the program uses a value that it has added to an enum",
		{{'a', "ALTER TYPE relayed.mood ADD VALUE 'glad'", "ALTER TYPE"},
			{'a', "SELECT 'glad'::relayed.mood", NULL}}},
	/* What the program itself has made counts at its commits. */
	{"COMMIT",
		{{'a', "INSERT INTO relayed.t VALUES (1)", "INSERT 0 1"},
			{'a', "CREATE TABLE relayed.u (i int UNIQUE DEFERRABLE)", "CREATE TABLE"},
			{'a', "BEGIN; INSERT INTO relayed.u VALUES (1), (1)", "23505"},
			{'a', "ROLLBACK", "ROLLBACK"},
			{'a',
				"CREATE FUNCTION relayed.enter() RETURNS text "
				"RETURN set_config('app.who', 'ann', true)",
				"CREATE FUNCTION"},
			{'a', "SELECT relayed.enter()", "ann"},
			{'a', "SELECT current_setting('app.who')", ""}}},
	/* A cursor WITH HOLD has the rows of its commit. */
	{"COMMIT",
		{{'a', "SET app.who = 'ann'", "SET"},
			{'a',
				"DECLARE c CURSOR WITH HOLD FOR SELECT current_setting('app.who') "
				"FROM generate_series(1, 2)",
				"DECLARE CURSOR"},
			{'a', "SET app.who = 'bob'", "SET"}, {'a', "FETCH c", "ann"},
			{'a', "SHOW app.who", "bob"}}},
	{"ROLLBACK: the program, or ON COMMIT, changes a table that a cursor WITH HOLD",
		{{'a',
			 "BEGIN; CREATE TEMP TABLE x ON COMMIT DROP AS SELECT 1; "
			 "DECLARE c CURSOR WITH HOLD FOR TABLE x; COMMIT",
			 "COMMIT"},
			{'a', "FETCH c", NULL}}},
	/* A setting whose name was computed keeps its value when it is named later. */
	{"COMMIT",
		{{'a', "SELECT set_config('app.' || 'late', 'ann', false)", "ann"},
			{'a', "BEGIN; SET LOCAL app.late = 'bob'; COMMIT", "COMMIT"},
			{'a', "SHOW app.late", "ann"}}},
	/* A library defines its settings when it is loaded. */
	{"COMMIT",
		{{'a', "SET auto_explain.log_min_duration = 5; LOAD 'auto_explain'", "LOAD"},
			{'b', "SHOW auto_explain.log_min_duration", "-1"}}},
	/* Each has its own temporary objects of all kinds. */
	{"COMMIT",
		{{'a', "CREATE FUNCTION pg_temp.who() RETURNS text RETURN 'a'", "CREATE FUNCTION"},
			{'b', "CREATE FUNCTION pg_temp.who() RETURNS text RETURN 'b'",
				"CREATE FUNCTION"},
			{'a', "CREATE TYPE pg_temp.pair AS (i int)", "CREATE TYPE"},
			{'b', "CREATE TYPE pg_temp.pair AS (i int)", "CREATE TYPE"},
			{'a', "SELECT pg_temp.who()", "a"}}},
	/* The commit of one leaves the deferred checks of the other alone. */
	{"COMMIT",
		{{'a', "CREATE TABLE relayed.log ()", "CREATE TABLE"},
			{'a', "BEGIN; INSERT INTO relayed.kid VALUES (1)", "INSERT 0 1"},
			{'b', "INSERT INTO relayed.log DEFAULT VALUES", "INSERT 0 1"},
			{'a', "INSERT INTO relayed.t VALUES (1); COMMIT", "COMMIT"}}},
	/* A constraint that is dropped is forgotten. */
	{"COMMIT",
		{{'a', "CREATE TABLE relayed.u (i int UNIQUE DEFERRABLE)", "CREATE TABLE"},
			{'a', "DROP TABLE relayed.u", "DROP TABLE"}, {'a', "SELECT 1", "1"}}},
	/* The view of one statement sets something. */
	{"COMMIT",
		{{'a', "CREATE VIEW relayed.v AS SELECT set_config('app.view', 'x', true)",
			 "CREATE VIEW"},
			{'a', "TABLE relayed.v", "x"}, {'a', "SHOW app.view", ""}}},
	/* A pool resets one connection, and the other keeps what it has. */
	{"COMMIT",
		{{'a', "DECLARE c CURSOR WITH HOLD FOR SELECT 7", "DECLARE CURSOR"},
			{'a', "SET work_mem = '99kB'; SELECT pg_try_advisory_lock(1)", "t"},
			{'b', "FETCH c", "34000"},
			{'b', "SELECT pg_advisory_unlock_all(); CLOSE ALL; UNLISTEN *; RESET ALL",
				"RESET"},
			{'a', "FETCH c", "7"}, {'a', "SHOW work_mem", "99kB"},
			{'a', "SELECT pg_advisory_unlock(1)", "t"}}},
	/* A later message would miss the cursor. */
	{"ROLLBACK: the rollback of one connection closed a cursor",
		{{'a', "BEGIN; INSERT INTO relayed.t VALUES (1)", "INSERT 0 1"},
			{'b', "DECLARE c CURSOR WITH HOLD FOR SELECT 7", "DECLARE CURSOR"},
			{'a', "ROLLBACK", NULL}}},
	{"ROLLBACK: left a transaction open",
		{{'a', "BEGIN; INSERT INTO relayed.t VALUES (1)", "INSERT 0 1"}}},
	/* Both write, in turn, and both commit. */
	{"COMMIT",
		{{'a', "BEGIN; INSERT INTO relayed.t VALUES (1)", "INSERT 0 1"},
			{'b', "BEGIN; INSERT INTO relayed.t VALUES (2)", "INSERT 0 1"},
			{'a', "INSERT INTO relayed.t VALUES (3)", "INSERT 0 1"},
			{'b', "COMMIT", "COMMIT"}, {'a', "COMMIT", "COMMIT"},
			{'b', "SELECT count(*) FROM relayed.t", "3"}}},
	/* The later one rolls back what the other's transaction has taken in. */
	{"ROLLBACK: a connection rolled back work that another one's transaction had taken in",
		{{'a', "BEGIN; INSERT INTO relayed.t VALUES (1)", "INSERT 0 1"},
			{'b', "BEGIN; INSERT INTO relayed.t VALUES (2)", "INSERT 0 1"},
			{'a', "INSERT INTO relayed.t VALUES (3)", "INSERT 0 1"},
			{'b', "ROLLBACK", NULL}}},
	/* It would see what the other has not committed. */
	{"ROLLBACK: a connection, or the deferred checks of its commit, used a table",
		{{'a', "BEGIN; INSERT INTO relayed.t VALUES (1)", "INSERT 0 1"},
			{'b', "SELECT count(*) FROM relayed.t", NULL}}},
	/* But what the other has committed before does not count. */
	{"COMMIT",
		{{'a', "INSERT INTO relayed.kid VALUES (NULL)", "INSERT 0 1"},
			{'a', "BEGIN; INSERT INTO relayed.t VALUES (1)", "INSERT 0 1"},
			{'b', "DELETE FROM relayed.kid", "DELETE 1"}, {'a', "COMMIT", "COMMIT"}}},
	/* The same, but it has only read. */
	{"COMMIT",
		{{'a', "BEGIN; INSERT INTO relayed.t VALUES (1)", "INSERT 0 1"},
			{'b', "BEGIN; SELECT 1", "1"},
			{'a', "INSERT INTO relayed.t VALUES (3)", "INSERT 0 1"},
			{'b', "ROLLBACK", "ROLLBACK"}, {'a', "COMMIT", "COMMIT"}}},
	/* A commit inside of what is rolled back. */
	{"ROLLBACK: a rollback undid what another connection had written meanwhile",
		{{'a', "BEGIN; INSERT INTO relayed.t VALUES (1)", "INSERT 0 1"},
			{'b', "INSERT INTO relayed.t VALUES (2)", "INSERT 0 1"},
			{'a', "ROLLBACK", NULL}}},
	/* A failed transaction, and another connection. */
	{"COMMIT",
		{{'a', "BEGIN; INSERT INTO relayed.t VALUES (1); SELECT 1/0", "22012"},
			{'b', "INSERT INTO relayed.t VALUES (2)", "INSERT 0 1"},
			{'a', "SELECT 1", "25P02"}, {'a', "ROLLBACK", "ROLLBACK"},
			{'b', "SELECT string_agg(i::text, ' ') FROM relayed.t", "2"}}},
	/* An open transaction on top of what another one rolls back. */
	{"ROLLBACK: a rollback undid what another connection had written meanwhile",
		{{'a', "BEGIN; INSERT INTO relayed.t VALUES (1)", "INSERT 0 1"},
			{'b', "BEGIN; INSERT INTO relayed.t VALUES (2)", "INSERT 0 1"},
			{'a', "ROLLBACK", NULL}}},
	/* A setting comes back with what had changed it. */
	{"COMMIT",
		{{'a', "BEGIN; SET TimeZone = 'Asia/Tokyo'", "SET"}, {'a', "ROLLBACK", "ROLLBACK"},
			{'a', "SELECT current_setting('TimeZone') = 'Asia/Tokyo'", "f"}}},
};

START_TEST(what_programs_do_less_often)
{
	begin();
	for (size_t i = 0; i < N(rarities); i++) {
		make_tables(sides[1]);
		bridge_begin(&bridge);
		PGconn *a = client(), *b = client();
		for (size_t k = 0; k < N(rarities[i].steps) && rarities[i].steps[k].sql != NULL;
			k++) {
			const char *sql = rarities[i].steps[k].sql;
			const char *answer = ask(rarities[i].steps[k].who == 'a' ? a : b, sql);
			const char *expected = rarities[i].steps[k].answer;
			ck_assert_msg(expected == NULL || strcmp(answer, expected) == 0,
				"%zu: %s: %s", i, sql, answer);
		}
		PQfinish(a);
		PQfinish(b);
		const char *outcome = bridge_end(&bridge);
		ck_assert_msg(
			strncmp(outcome, rarities[i].outcome, strlen(rarities[i].outcome)) == 0,
			"%zu: %s", i, outcome);
	}
	end();
}
END_TEST

START_TEST(a_computed_setting_does_not_outlive_a_refusal)
{
	static const char *const refused[] = {"SET app.who = 'bob'", "SELECT 1"};
	begin();
	for (size_t i = 0; i < N(refused); i++) {
		bridge_begin(&bridge);
		PGconn *a = client(), *b = client();
		ck_assert_str_eq(ask(a, "SELECT set_config('app.' || 'who', 'ann', false)"), "ann");
		ck_assert_str_eq(bridge_end(&bridge), "COMMIT");
		bridge_begin(&bridge);
		(void)ask(b, refused[i]);
		PQfinish(a);
		PQfinish(b);
		ck_assert_ptr_nonnull(strstr(bridge_end(&bridge), "uses several connections"));
		bridge_begin(&bridge);
		a = client();
		ck_assert_str_eq(ask(a, "SHOW app.who"), "");
		PQfinish(a);
		ck_assert_str_eq(bridge_end(&bridge), "COMMIT");
	}
	end();
}
END_TEST

START_TEST(a_local_setting_of_unknown_scope_reaches_no_later_message)
{
	begin();
	for (int is_overtaken = 0; is_overtaken <= 1; is_overtaken++) {
		bridge_begin(&bridge);
		PGconn *a = client(), *b = client();
		ck_assert_str_eq(
			ask(a, "BEGIN; SELECT set_config('app.who', 'ann', 1 = 1)"), "ann");
		ck_assert_str_eq(ask(is_overtaken ? b : a, "SELECT 1"), "1");
		ck_assert_str_eq(ask(a, "SELECT 1; COMMIT"), "COMMIT");
		ck_assert_str_eq(bridge_end(&bridge), "COMMIT");
		bridge_begin(&bridge);
		ck_assert_str_ne(ask(a, "SHOW app.who"), "ann");
		PQfinish(a);
		PQfinish(b);
		ck_assert_ptr_nonnull(
			strstr(bridge_end(&bridge), is_overtaken ? "cannot tell" : "COMMIT"));
	}
	end();
}
END_TEST

START_TEST(a_rollback_to_a_computed_value_that_was_never_read_is_refused)
{
	begin();
	bridge_begin(&bridge);
	PGconn *a = client();
	(void)ask(a, "SELECT set_config('app.' || 'who', 'ann', false)");
	(void)ask(a, "BEGIN; SAVEPOINT s; SELECT set_config('app.' || 'who', 'bob', false)");
	(void)ask(a, "SET app.who = 'eve'; ROLLBACK TO s");
	ck_assert_str_ne(ask(a, "SHOW app.who"), "bob");
	PQfinish(a);
	ck_assert_ptr_nonnull(strstr(bridge_end(&bridge), "a rollback must restore"));
	end();
}
END_TEST

START_TEST(a_connection_that_asks_for_the_impossible_is_told_so)
{
	static const char *const wishes[][2] = {{"dbname=template1", "leads to the database"},
		{"user=nobody", "belongs to the user"},
		{"options='-c TimeZone=Nowhere'",
			"invalid value for parameter \"TimeZone\": \"Nowhere\""},
		{"replication=database", "replication is not available"}};
	begin();
	bridge_begin(&bridge);
	for (size_t i = 0; i < N(wishes); i++) {
		AUTO(free) char *conninfo =
			xasprintf("host=%s port=5432 user=%s dbname=%s sslmode=disable %s",
				bridge.dir, PQuser(w.db), PQdb(w.db), wishes[i][0]);
		PGconn *c = PQconnectdb(conninfo);
		ck_assert_int_eq(PQstatus(c), CONNECTION_BAD);
		ck_assert_msg(
			strstr(PQerrorMessage(c), wishes[i][1]) != NULL, "%s", PQerrorMessage(c));
		PQfinish(c);
	}
	ck_assert_str_eq(bridge_end(&bridge), "COMMIT");
	end();
}
END_TEST

START_TEST(between_messages_programs_read_and_prepare)
{
	begin();
	make_tables(sides[1]);
	bridge_lend(&bridge);
	PGconn *c = client();
	ck_assert_str_eq(ask(c, "SET TimeZone = 'Asia/Tokyo'"), "SET");
	ck_assert_str_eq(ask(c, "SELECT count(*) FROM relayed.t"), "0");
	ck_assert_str_eq(ask(c, "INSERT INTO relayed.t VALUES (1)"), "25006");
	ck_assert_str_eq(ask(c, "PREPARE p AS INSERT INTO relayed.t VALUES (1)"), "PREPARE");
	ck_assert_str_eq(bridge_end(&bridge), "");
	bridge_begin(&bridge);
	ck_assert_str_eq(ask(c, "SHOW TimeZone"), "Asia/Tokyo");
	ck_assert_str_eq(ask(c, "EXECUTE p"), "INSERT 0 1");
	ck_assert_str_eq(
		ask(c, "RESET ALL"), "RESET"); /* and with it what marks the worker's transaction */
	ck_assert_str_eq(bridge_end(&bridge), "COMMIT");
	PQfinish(c);
	end();
}
END_TEST

UNIT_SUITE_TIMEOUT(120, "integration/relay", random_conversations_go_as_with_the_server_itself,
	a_cancel_request_ends_the_statement_that_runs, large_results_and_copies_pass_in_pieces,
	a_program_may_use_one_connection_while_it_reads_a_result_of_another,
	SLOW(but_not_while_more_than_the_limit_of_that_result_is_unread),
	what_programs_do_less_often, a_computed_setting_does_not_outlive_a_refusal,
	a_local_setting_of_unknown_scope_reaches_no_later_message,
	a_rollback_to_a_computed_value_that_was_never_read_is_refused,
	a_connection_that_asks_for_the_impossible_is_told_so,
	between_messages_programs_read_and_prepare)
