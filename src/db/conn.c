/* SPDX-License-Identifier: MIT */
/* Opens and closes a session, and tells what is known of it. */
#include "db/internal.h"

#include "base/backoff.h"
#include "base/clock.h"
#include "base/fd.h"
#include "db/default_schema.h"
#include "db/migrations.h"

#include <inttypes.h>
#include <stdio.h>

enum { OLDEST_SERVER = 14 };

static void receive_notice(void *arg, const PGresult *res)
{
	struct db_conn *c = arg;
	const enum db_notice notice = db_notice_of(PQresultErrorField(res, PG_DIAG_SQLSTATE),
		PQresultErrorField(res, PG_DIAG_SOURCE_FUNCTION));
	c->is_unsafe = c->is_unsafe || notice == DB_NOTICE_UNSAFE_COMMIT;
	c->is_dismissed = c->is_dismissed || notice == DB_NOTICE_DISMISSED;
}

static enum rc check_session(const struct db_conn *c, struct err *err)
{
	const PGconn *pg = c->pg;
	const char *encoding = PQparameterStatus(pg, "server_encoding");
	const char *is_read_only = PQparameterStatus(pg, "default_transaction_read_only");
	if (PQserverVersion(pg) != 0 && PQserverVersion(pg) < OLDEST_SERVER * 10000)
		return err_set(err, RC_FATAL,
			"the server is PostgreSQL %s, and %d or later is needed",
			PQparameterStatus(pg, "server_version"), OLDEST_SERVER);
	/* A message is parked with the text of its error, which may have any character. */
	if (encoding != NULL && strcmp(encoding, "UTF8") != 0 && strcmp(encoding, "SQL_ASCII") != 0)
		return err_set(err, RC_FATAL,
			"its encoding is %s, which cannot hold every text: create it with "
			"ENCODING 'UTF8' (SQL_ASCII will do too)",
			encoding);
	/* A pooler may accept options and ignore them. */
	if (c->keep_statements && !c->limits.is_bare &&
		(is_read_only == NULL || strcmp(is_read_only, "on") != 0))
		return err_set(err, RC_FATAL,
			"the session has not got the options it was asked for: behind a pooler in "
			"session mode, ALTER ROLE … SET "
			"default_transaction_read_only = on; in transaction mode, "
			"`prepared_statements: false`");
	return RC_OK;
}

enum rc db_conn_open(const struct config_database *database, const char *application_name,
	struct db_limits limits, struct db_conn **ret, struct err *err)
{
	struct db_conn *c = xcalloc(1, sizeof *c);
	c->keep_statements = database->prepared_statements;
	c->limits = limits;
	c->leaves_names = limits.is_for_programs;
	c->transaction = 1;
	(void)snprintf(c->mark_key, sizeof c->mark_key, "%" PRIu64, random_u64() >> 1);
	(void)snprintf(c->gate_key, sizeof c->gate_key, "%" PRIu64, random_u64() >> 1);
	const char *given = c->given_options = db_given_options(database->conninfo);
	if (db_log_in(c, database, application_name, given, err) != RC_OK ||
		check_session(c, err) != RC_OK) {
		db_conn_close(c);
		return err_ctx(err, "database \"%s\"", database->name);
	}
	(void)PQsetNoticeReceiver(c->pg, receive_notice, c);
	const char *schema = database->schema;
	db_conn_patience(c, database->connect_timeout_ms);
	enum rc rc = db_settings_begin(c, given, err);
	if (rc == RC_OK && schema == NULL) {
		db_queue_own_limits(c);
		rc = db_schema_find(c, &schema, err);
	}
	if (rc != RC_OK) {
		db_conn_close(c);
		err->rc = RC_UNAVAILABLE;
		return err_ctx(err, "database \"%s\"", database->name);
	}
	c->backend = db_conn_backend(c);
	c->opened_ms = clock_ms();
	c->schema_name = xstrdup(schema);
	sql_add_identifier(&c->schema, schema);
	db_conn_patience(c, limits.statement_ms);
	*ret = c;
	return RC_OK;
}

void db_conn_close(struct db_conn *c)
{
	if (c == NULL)
		return;
	db_forget_statements(c);
	PQfinish(c->pg);
	db_conn_close(c->onlooker);
	free(c->schema_name);
	db_forget_password(c);
	free(c->given_options);
	buf_done(&c->schema);
	buf_done(&c->sql);
	db_settings_done(c);
	db_types_done(c);
	buf_done(&c->catalog.set_immediate);
	buf_done(&c->catalog.watched_check);
	free(c->pending);
	free(c);
}

int db_conn_fd(const struct db_conn *c)
{
	return PQsocket(c->pg);
}

bool db_conn_is_alive(struct db_conn *c, bool is_readable)
{
	if (!c->is_lost && is_readable && PQconsumeInput(c->pg) != 1)
		c->is_lost = true;
	/* libpq reports a FATAL that came while no statement ran only when it has read it. */
	return !c->is_lost && PQstatus(c->pg) == CONNECTION_OK && PQsocket(c->pg) >= 0;
}

const char *db_conn_schema(struct db_conn *c)
{
	return buf_str(&c->schema);
}

const char *db_conn_schema_name(const struct db_conn *c)
{
	return c->schema_name;
}

const char *db_sql(struct db_conn *c, const char *text)
{
	buf_clear(&c->sql);
	for (const char *at; (at = strchr(text, '@')) != NULL; text = at + 1) {
		buf_add(&c->sql, text, (size_t)(at - text));
		buf_add_str(&c->sql, buf_str(&c->schema));
	}
	buf_add_str(&c->sql, text);
	return buf_str(&c->sql);
}

int db_conn_backend(const struct db_conn *c)
{
	return c->keep_statements ? PQbackendPID(c->pg) : 0;
}

bool db_was_dismissed(const struct db_conn *c)
{
	return c->is_dismissed;
}
