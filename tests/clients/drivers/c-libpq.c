/* SPDX-License-Identifier: MIT */
/* libpq: whole transactions in a pipeline, without waiting for any answer in between. */
#include <libpq-fe.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static char id[64], what[32];
static char state[8]; /* SQLSTATE of the last failure */

static bool take(PGresult *res)
{
	ExecStatusType status = PQresultStatus(res);
	const char *now = PQresultErrorField(res, PG_DIAG_SQLSTATE);
	if (now != NULL && strcmp(now, "25P02") != 0)
		(void)snprintf(state, sizeof state, "%s", now);
	PQclear(res);
	return status == PGRES_COMMAND_OK || status == PGRES_TUPLES_OK;
}

static bool plain(PGconn *db, const char *sql)
{
	return take(PQexec(db, sql));
}

/* With the id as $1 and, if there is one, the argument as $2. */
static PGresult *ask(PGconn *db, const char *sql, const char *argument)
{
	const char *const values[] = {id, argument};
	return PQexecParams(db, sql, argument != NULL ? 2 : 1, NULL, values, NULL, NULL, 0);
}

static bool insert_order(PGconn *db, const char *total)
{
	return take(ask(db, "INSERT INTO orders VALUES ($1, $2)", total));
}

static bool insert_line(PGconn *db, const char *item)
{
	return take(ask(db, "INSERT INTO lines VALUES ($1, $2)", item));
}

static void note(PGconn *db, const char *text)
{
	(void)take(ask(db, "INSERT INTO notes VALUES ($1, $2)", text));
}

static bool order(PGconn *db, const char *total, const char *item, const char *begin)
{
	bool is_good = plain(db, begin) && insert_order(db, total) && insert_line(db, item);
	return plain(db, is_good ? "COMMIT" : "ROLLBACK") && is_good;
}

/* A transaction in one go, with one Sync for all or one for each statement. */
static void pipeline(PGconn *db, bool has_many_syncs)
{
	static const char *const texts[] = {"BEGIN", "INSERT INTO orders VALUES ($1, $2)",
		"INSERT INTO lines VALUES ($1, $2)", "COMMIT"};
	const char *const values[] = {id, "1"};
	PQenterPipelineMode(db);
	for (int i = 0; i < 4; i++) {
		PQsendQueryParams(db, texts[i], i == 1 || i == 2 ? 2 : 0, NULL, values, NULL, NULL, 0);
		if (has_many_syncs || i == 3)
			PQpipelineSync(db);
	}
	for (int left = has_many_syncs ? 4 : 1; left > 0;) {
		PGresult *res = PQgetResult(db);
		left -= PQresultStatus(res) == PGRES_PIPELINE_SYNC;
		(void)take(res);
	}
	PQexitPipelineMode(db);
}

static void ok(PGconn *db)
{
	pipeline(db, false);
}

static void crash(PGconn *db)
{
	pipeline(db, true);
	_Exit(1);
}

static void redo(PGconn *db)
{
	plain(db, "BEGIN");
	insert_order(db, "1");
	insert_order(db, "1");
	plain(db, "ROLLBACK"); /* a COMMIT here would fail the message, although the server accepts it */
	order(db, "2", "b", "BEGIN");
}

static void caught(PGconn *db)
{
	insert_order(db, "1");
	if (!insert_order(db, "1"))
		note(db, state);
	insert_line(db, "a");
}

/* By the extended protocol. */
static void copy(PGconn *db)
{
	char row[80];
	int size = snprintf(row, sizeof row, "%s\tx\n", id);
	PQclear(PQexecParams(db, "COPY lines FROM STDIN", 0, NULL, NULL, NULL, NULL, 0));
	for (int i = 0; i < 3; i++)
		PQputCopyData(db, row, size);
	PQputCopyEnd(db, NULL);
	for (PGresult *res; (res = PQgetResult(db)) != NULL;)
		PQclear(res);
}

static void prepared(PGconn *db)
{
	const char *const values[] = {id, "a"};
	take(PQprepare(db, "line", "INSERT INTO lines VALUES ($1, $2)", 0, NULL));
	for (int i = 0; i < 2; i++)
		take(PQexecPrepared(db, "line", 2, values, NULL, NULL, 0));
}

static void own(PGconn *db)
{
	order(db, "1", "a", "BEGIN");
	PGresult *res = ask(db, "SELECT count(*) FROM orders WHERE id = $1", NULL);
	note(db, PQgetvalue(res, 0, 0));
	PQclear(res);
}

static void second(PGconn *db)
{
	PGconn *other = PQconnectdb("");
	plain(db, "BEGIN");
	insert_order(db, "1");
	insert_line(other, "a");
	plain(db, "COMMIT");
	PQfinish(other);
}

/* Three transactions, open at once, that take turns. */
static void pool(PGconn *db)
{
	PGconn *all[] = {db, PQconnectdb(""), PQconnectdb("")};
	for (int i = 0; i < 3; i++) {
		plain(all[i], "BEGIN");
		insert_line(all[i], "a");
	}
	for (int i = 0; i < 3; i++) {
		take(ask(all[i], "SELECT count(*) FROM orders WHERE id = $1", NULL));
		plain(all[i], "COMMIT");
	}
	PQfinish(all[1]);
	PQfinish(all[2]);
}

static void lock(PGconn *db)
{
	plain(db, "SELECT pg_advisory_lock(42)");
	insert_line(db, "a");
	plain(db, "SELECT pg_advisory_unlock(42)");
}

static void settings(PGconn *db)
{
	take(ask(db, "INSERT INTO notes VALUES ($1, current_setting('TimeZone'))", NULL));
	note(db, "é");
}

static void vacuum(PGconn *db)
{
	note(db, plain(db, "VACUUM orders") ? "done" : state);
}

static void deferred(PGconn *db)
{
	plain(db, "BEGIN");
	take(ask(db, "INSERT INTO kids VALUES ($1, 'nobody')", NULL));
	if (!plain(db, "COMMIT"))
		note(db, state);
}

static void serializable(PGconn *db)
{
	if (!order(db, "1", "a", "BEGIN ISOLATION LEVEL SERIALIZABLE"))
		note(db, state);
}

static void readonly(PGconn *db)
{
	if (!order(db, "1", "a", "BEGIN READ ONLY"))
		note(db, state);
	order(db, "2", "b", "BEGIN");
}

#define CASE(name) {#name, name}
static const struct {
	const char *name;
	void (*run)(PGconn *db);
} cases[] = {CASE(ok), CASE(crash), CASE(redo), CASE(caught), CASE(copy), CASE(prepared), CASE(own), CASE(second),
	CASE(pool), CASE(lock), CASE(settings), CASE(vacuum), CASE(deferred), CASE(serializable), CASE(readonly)};

int main(void)
{
	if (scanf("{\"id\": \"%63[^\"]\", \"do\": \"%31[^\"]\"", id, what) != 2)
		return 2;
	PGconn *db = PQconnectdb(strcmp(what, "settings") == 0 ? "options='-c TimeZone=Asia/Tokyo'" : "");
	if (PQstatus(db) != CONNECTION_OK) {
		fputs(PQerrorMessage(db), stderr);
		return 2;
	}
	for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++)
		if (strcmp(cases[i].name, what) == 0)
			cases[i].run(db);
	PQfinish(db);
	return 0;
}
