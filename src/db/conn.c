/* SPDX-License-Identifier: MIT */
/* Opens and closes a session, and tells what is known of it. */
#include "db/internal.h"

#include "base/backoff.h"
#include "base/clock.h"
#include "base/fd.h"
#include "db/other_inbox.h"
#include "db/migrations.h"

#include <inttypes.h>
#include <stdio.h>

enum { OLDEST_SERVER = 14 };

static enum rc check_session(const struct db_conn *c, struct err *err)
{
	const PGconn *pg = c->pg;
	const char *encoding = PQparameterStatus(pg, "server_encoding");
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
	return RC_OK;
}

static enum rc log_in_and_ask(struct db_conn *c, const struct config_database *database,
	const char *application_name, bool has_options, struct err *err)
{
	if (db_log_in(c, database, application_name, has_options, err) != RC_OK ||
		check_session(c, err) != RC_OK)
		return err->rc;
	return c->limits.is_bare ? RC_OK : db_find_link(c, database, err);
}

/* A proxy that takes a login only without options is a pooler, although it has passed the process
 * id on. */
static enum rc add_options(struct db_conn *c, const struct config_database *database,
	const char *application_name, struct err *err)
{
	const bool is_direct = c->link.kind == LINK_DIRECT;
	if (log_in_and_ask(c, database, application_name, true, err) == RC_OK)
		return RC_OK;
	if (is_direct || log_in_and_ask(c, database, application_name, false, err) != RC_OK)
		return err->rc;
	c->link.is_pooled = true;
	if (!link_is_shared(c->link.kind) && database->pool_mode != POOL_SESSION)
		c->link.kind = LINK_POOLER;
	return RC_OK;
}

/* RESET restores startup options, so handlers get our settings that way.  But a pooler may refuse
 * them, and so the first login only asks. */
static enum rc log_in(struct db_conn *c, const struct config_database *database,
	const char *application_name, struct err *err)
{
	const bool wants_options = db_is_for_handlers(c->limits) && database->prepared_statements &&
		database->pool_mode != POOL_SESSION && !c->limits.is_bare;
	const bool is_sent = wants_options && c->limits.last_link != LINK_UNKNOWN &&
		!link_is_shared(c->limits.last_link);
	if (log_in_and_ask(c, database, application_name, is_sent, err) != RC_OK)
		return err->rc;
	if (c->limits.is_bare)
		return RC_OK;
	if (!c->link.is_pooled && wants_options && !is_sent &&
		add_options(c, database, application_name, err) != RC_OK)
		return err->rc;
	if (database->prepared_statements && c->link.kind != LINK_POOLER)
		c->statements.state = STATEMENTS_KEPT;
	c->link.is_shared = !database->prepared_statements || link_is_shared(c->link.kind) ||
		(c->link.is_pooled && !db_is_for_handlers(c->limits));
	c->link.backend = c->link.is_shared ? 0 : c->link.backend;
	c->left.is_foreign = c->link.is_shared;
	return RC_OK;
}

enum rc db_conn_open(const struct config_database *database, const char *application_name,
	struct db_limits limits, struct db_conn **ret, struct err *err)
{
	if (database->unset != NULL)
		return err_set(err, RC_FATAL, "%s", database->unset);
	struct db_conn *c = xcalloc(1, sizeof *c);
	c->limits = limits;
	c->left.has_names = limits.is_for_programs;
	c->tx.number = 1;
	(void)snprintf(c->gates.mark_key, sizeof c->gates.mark_key, "%" PRIu64, random_u64() >> 1);
	db_renew_gate(c);
	c->given_options = db_given_options(database->conninfo);
	db_conn_patience(c, database->connect_timeout_ms);
	if (log_in(c, database, application_name, err) != RC_OK) {
		db_conn_close(c);
		return err_ctx(err, "database \"%s\"", database->name);
	}
	const char *schema = database->schema != NULL ? database->schema : CONFIG_SCHEMA;
	if (db_meet_others(c, err) != RC_OK) {
		db_conn_close(c);
		return err_ctx(err, "database \"%s\"", database->name);
	}
	enum rc rc = db_settings_begin(c, err);
	if (rc != RC_OK) {
		err->rc = RC_UNAVAILABLE;
	} else if (database->schema == NULL) {
		db_queue_own_limits(c);
		rc = db_check_default_schema(c, err);
	}
	if (rc != RC_OK) {
		db_conn_close(c);
		return err_ctx(err, "database \"%s\"", database->name);
	}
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
	free(c->schema_name);
	db_forget_password(c);
	free(c->given_options);
	buf_done(&c->schema);
	buf_done(&c->sql);
	db_settings_done(c);
	buf_done(&c->left.found);
	buf_done(&c->left.own_names);
	buf_done(&c->gates.cancelled);
	buf_done(&c->left.clean_inside);
	buf_done(&c->left.clean_after);
	db_types_done(c);
	buf_done(&c->catalog.set_immediate);
	buf_done(&c->catalog.watched_check);
	free(c->pipeline.pending);
	free(c);
}

int db_conn_fd(const struct db_conn *c)
{
	return PQsocket(c->pg);
}

bool db_conn_is_alive(struct db_conn *c, bool is_readable)
{
	if (!db_is_lost(c) && is_readable && PQconsumeInput(c->pg) != 1)
		db_note_loss(c);
	/* libpq reports a FATAL that came while no statement ran only when it has read it. */
	return !db_is_lost(c) && PQstatus(c->pg) == CONNECTION_OK && PQsocket(c->pg) >= 0;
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
	return c->link.is_pooled ? 0 : c->link.backend;
}

enum link_kind db_link(const struct db_conn *c)
{
	return c->link.kind;
}

bool db_is_shared(const struct db_conn *c)
{
	return c->link.is_shared;
}

bool db_has_lost_options(const struct db_conn *c)
{
	return c->link.is_pooled && c->given_options[0] != '\0';
}

bool db_was_dismissed(const struct db_conn *c)
{
	return c->is_dismissed;
}
