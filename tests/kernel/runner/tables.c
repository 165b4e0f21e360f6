/* SPDX-License-Identifier: MIT */
/* Gives a script its sessions of PostgreSQL.  tables.sql finds out what a command has changed. */
#include "runner.h"

static PGconn *own, *other;

static PGconn *open_session(void)
{
	AUTO(free)
	char *conninfo =
		xasprintf("%s options='-csearch_path=scratch," SCRIPT_SCHEMA ",script "
			  "-csynchronous_commit=off -cclient_min_messages=error -cjit=off'",
			environment("INBOXD_TEST_ADMIN_CONNINFO"));
	PGconn *db = PQconnectdb(conninfo);
	ck_assert_msg(PQstatus(db) == CONNECTION_OK, "%s", PQerrorMessage(db));
	return db;
}

const char *tables_ask(const char *fmt, ...)
{
	static PGresult *res;
	AUTO(free) char *statement = NULL;
	va_list args;
	va_start(args, fmt);
	if (vasprintf(&statement, fmt, args) < 0)
		abort();
	va_end(args);
	PQclear(res);
	res = PQexec(own, statement);
	if (PQresultStatus(res) == PGRES_FATAL_ERROR)
		script_fail("%s", PQerrorMessage(own));
	return PQntuples(res) != 0 && PQnfields(res) != 0 ? PQgetvalue(res, 0, 0) : "";
}

static void load(const char *name)
{
	static char text[1 << 16];
	AUTO(free)
	char *path = xasprintf("%s/kernel/runner/%s", environment("INBOXD_TEST_SOURCES"), name);
	file_read(path, text, sizeof text);
	(void)tables_ask("%s", text);
}

/* With this delay, a commit that does not wait for the disk is mostly not there when we look. */
void tables_begin(void)
{
	postgres_set("wal_writer_delay", "10s");
	postgres_set("autovacuum", "off");
	own = open_session();
	other = open_session();
	schema_create(own, SCRIPT_SCHEMA);
	load("tables.sql");
	if (strstr(unit_current()->file, "/kernel/scripts/sql/") != NULL)
		load("given.sql");
}

void tables_reset(void)
{
	static const char clean[] = "ROLLBACK; RESET ALL; SELECT pg_advisory_unlock_all()";
	(void)tables_ask("%s", clean);
	PQclear(PQexec(other, clean));
	(void)tables_ask("SELECT script.reset(); SET lock_timeout = '20s'");
}

void tables_end(void)
{
	PQfinish(own);
	PQfinish(other);
}

void tables_say_changes(void)
{
	if (PQtransactionStatus(own) != PQTRANS_INERROR)
		say("%s", tables_ask("SELECT script.changes()"));
}

void tables_run_other(const char *statement)
{
	PGresult *res = PQexec(other, statement);
	ck_assert_msg(PQresultStatus(res) != PGRES_FATAL_ERROR, "%s", PQerrorMessage(other));
	PQclear(res);
}

static void say_results(PGconn *db)
{
	for (PGresult *res; (res = PQgetResult(db)) != NULL; PQclear(res)) {
		if (PQresultStatus(res) == PGRES_FATAL_ERROR)
			say("error: %s", PQresultErrorField(res, PG_DIAG_MESSAGE_PRIMARY));
		for (int row = 0; row < PQntuples(res); row++) {
			AUTO(buf) struct buf line = {0};
			for (int i = 0; i < PQnfields(res); i++)
				buf_addf(&line, "%s%s", i != 0 ? " | " : "",
					PQgetisnull(res, row, i) ? "null"
								 : PQgetvalue(res, row, i));
			say("%s", buf_str(&line));
		}
	}
}

/* Lets the other session finish, unless it waits for a lock. */
static void follow_other(void)
{
	if (PQtransactionStatus(other) != PQTRANS_ACTIVE)
		return;
	while (PQconsumeInput(other) == 1 && PQisBusy(other) == 1) {
		if (*tables_ask("SELECT pg_blocking_pids(%d) <> '{}'", PQbackendPID(other)) ==
			't') {
			say("the other session waits");
			return;
		}
		sleep_ms(0.2);
	}
	say_results(other);
}

static void run_given(char *statement)
{
	(void)tables_ask("%s", statement);
	(void)tables_ask("SELECT script.changes()");
}

static void run_sql(char *statement)
{
	if (PQsendQuery(own, statement) != 1)
		script_fail("%s", PQerrorMessage(own));
	say_results(own);
	follow_other();
	tables_say_changes();
}

static void run_other(char *statement)
{
	if (PQsendQuery(other, statement) != 1)
		script_fail("%s", PQerrorMessage(other));
	follow_other();
	tables_say_changes();
}

static void run_rows(char *rows)
{
	(void)tables_ask("SELECT script.put_rows($rows$%s$rows$)", rows);
}

/* Shows what "CALL [with ROWS]" does, and takes it back.  now() stands still meanwhile. */
static void run_try(char *call)
{
	static const char with[] = " with ";
	char *rows = strstr(call, with);
	(void)tables_ask("BEGIN; SELECT script.restart_sequences()");
	if (rows != NULL) {
		*rows = '\0';
		run_rows(rows + strlen(with));
	}
	AUTO(free) char *statement = xasprintf("SELECT * FROM %s", call);
	run_sql(statement);
	(void)tables_ask("ROLLBACK");
}

/* The commit of a call must bring all earlier commits to the disk, also if it changes no row. */
static void run_durable(char *call)
{
	AUTO(free) char *lsn = xstrdup(tables_ask("SELECT pg_current_wal_insert_lsn()"));
	AUTO(free)
	char *statement = xasprintf("SET LOCAL synchronous_commit = on; SELECT * FROM %s", call);
	run_sql(statement);
	if (*tables_ask("SELECT pg_current_wal_flush_lsn() > '%s'", lsn) != 't')
		script_fail("the commit has not waited for the disk");
}

const struct script_command table_commands[] = {{"given", run_given}, {"sql", run_sql},
	{"other", run_other}, {"rows", run_rows}, {"try", run_try}, {"durable", run_durable},
	{NULL}};
