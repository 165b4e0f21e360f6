/* SPDX-License-Identifier: MIT */
/* Opening, preparing, resetting and closing a session. */
#include "db/session.h"

#include "base/clock.h"
#include "base/fd.h"
#include "config/service.h"
#include "db/migrations.h"
#include "db/schema.h"

#include <stdio.h>

enum { PLAN_MS = 1000 }; /* how long the server may use a plan */
enum { OLDEST_SERVER = 14 };

enum rc db_check_conninfo(const struct config_database *database, struct err *err)
{
	/* Without libpq's text: it quotes pieces of the string, and a piece may be a password. */
	PQconninfoOption *options = PQconninfoParse(database->conninfo, NULL);
	if (options == NULL)
		return err_set(err, RC_FATAL,
			"conninfo of database \"%s\" is neither key=value pairs nor a "
			"postgresql:// URI that libpq can read",
			database->name);
	PQconninfoFree(options);
	return RC_OK;
}

/* Puts the lines of a libpq message behind each other.  A line that says where in its own source
 * the server failed is left out. */
static enum rc fail_with_text(struct err *err, enum rc rc, const char *text)
{
	AUTO(free) char *lines = xstrdup(text);
	AUTO(buf) struct buf flat = {0};
	char *rest = lines;
	for (char *line; (line = strsep(&rest, "\n")) != NULL;) {
		line += strspn(line, "\t");
		if (*line != '\0' && strncmp(line, "LOCATION:", 9) != 0)
			buf_addf(&flat, "%s%s", flat.size != 0 ? "; " : "", line);
	}
	return err_set(err, rc, "%s", buf_str(&flat));
}

/* The `options` that libpq finds in conninfo, in the service it names, or in PGOPTIONS.  libpq
 * refuses port 0 before it looks for a server. */
static char *given_options(const char *conninfo)
{
	const char *const names[] = {"dbname", "port", NULL},
			  *const values[] = {conninfo, "0", NULL};
	PGconn *pg = PQconnectStartParams(names, values, 1);
	const char *options = PQoptions(pg);
	char *copy = xstrdup(options != NULL ? options : "");
	PQfinish(pg);
	return copy;
}

/* libpq tests target_session_attrs=read-write by default_transaction_read_only, which our sessions
 * set themselves. */
static bool asks_for_read_write(const char *conninfo)
{
	PQconninfoOption *options = PQconninfoParse(conninfo, NULL);
	bool does = false;
	for (const PQconninfoOption *o = options; o != NULL && o->keyword != NULL; o++)
		does = does ||
			(strcmp(o->keyword, "target_session_attrs") == 0 && o->val != NULL &&
				strcmp(o->val, "read-write") == 0);
	PQconninfoFree(options);
	return does;
}

/* libpq tells the SQLSTATE of a refused login only in its text, and only if it was asked to before
 * it connects: this connects, asks, and connects again. */
static PGconn *connect_for_code(const char *const *names, const char *const *values)
{
	PGconn *pg = PQconnectStartParams(names, values, 1);
	if (pg != NULL && PQstatus(pg) != CONNECTION_BAD) {
		(void)PQsetErrorVerbosity(pg, PQERRORS_VERBOSE);
		PQreset(pg);
	}
	return pg;
}

/* libpq says: "FATAL:  3D000: database "x" does not exist". */
static bool is_refused(const char *text)
{
	char state[6] = "";
	for (const char *p = text; (p = strstr(p, ":  ")) != NULL;) {
		p += 3;
		if (sscanf(p, "%5[0-9A-Z]:", state) == 1 && strlen(state) == 5 &&
			db_error_is_refusal(state))
			return true;
	}
	return false;
}

static enum rc login_failed(
	const struct config_database *database, const PGconn *pg, bool is_check, struct err *err)
{
	const char *said = PQerrorMessage(pg);
	bool lacks_password = PQconnectionNeedsPassword(pg) != 0;
	bool is_final = is_check && (lacks_password || is_refused(said));
	enum rc rc = fail_with_text(err, is_final ? RC_FATAL : RC_UNAVAILABLE, said);
	/* A server that speaks another language gets no advice. */
	if (strstr(said, "password authentication failed") != NULL)
		service_advise(database->password_file, err);
	if (strstr(said, "unsupported startup parameter: options") != NULL ||
		strstr(said, "unsupported startup parameter in options") != NULL)
		return err_ctx(err,
			"the pooler needs `ignore_startup_parameters = options`; in transaction "
			"mode "
			"set `prepared_statements: false` instead");
	if (strstr(said, "command-line options") != NULL)
		return err_ctx(err,
			"the proxy takes no options: set `prepared_statements: false`, and leave "
			"`options` out of the conninfo");
	return lacks_password ? err_ctx(err, "it wants a password, and there is no `password_file`")
			      : rc;
}

/* Sets c->pg, also after an error. */
static enum rc connect_as_configured(struct db_conn *c, const struct config_database *database,
	const char *application_name, const char *given, struct err *err)
{
	AUTO(buf) struct buf password = {0};
	AUTO(buf) struct buf options = {0};
	char timeout[16];

	if (db_check_conninfo(database, err) != RC_OK)
		return err->rc;
	/* Given when the session begins, so that RESET brings them back. */
	buf_add_str(&options, given);
	db_add_options(&options, c->limits);
	/* An operator may be replacing the file at this moment. */
	if (database->password_file != NULL &&
		config_read_secret(database->password_file, &password, err) != RC_OK)
		return err->rc = RC_UNAVAILABLE;
	(void)snprintf(timeout, sizeof timeout, "%u", (database->connect_timeout_ms + 999) / 1000);
	const char *const parameters[][2] = {
		{"connect_timeout", timeout},
		{"keepalives_idle", "10"},
		{"keepalives_interval", "5"},
		{"keepalives_count", "3"},
		{"tcp_user_timeout", "20000"},
		/* Of several hosts the one that takes writes. */
		{"target_session_attrs", "primary"},
		{"application_name", application_name},
		/* The configured conninfo overrides what stands before it. */
		{"dbname", database->conninfo},
		{"target_session_attrs",
			asks_for_read_write(database->conninfo) ? "primary" : NULL},
		{"client_encoding", "UTF8"},
		/* A pooler takes none: see db_queue_begin. */
		{"options", database->prepared_statements ? buf_str(&options) : NULL},
		{"password", buf_str(&password)}, /* "" is no password */
		{NULL, NULL},
	};
	enum { N = sizeof parameters / sizeof parameters[0] };
	const char *names[N], *values[N];
	for (size_t i = 0; i < N; i++) {
		names[i] = parameters[i][0];
		values[i] = parameters[i][1];
	}
	c->pg = c->limits.is_check ? connect_for_code(names, values)
				   : PQconnectdbParams(names, values, 1);
	explicit_bzero(password.data, password.cap);
	if (PQstatus(c->pg) != CONNECTION_OK)
		return login_failed(database, c->pg, c->limits.is_check, err);
	if (PQsetnonblocking(c->pg, 1) != 0 || PQenterPipelineMode(c->pg) != 1)
		return err_set(err, RC_UNAVAILABLE, "no pipeline");
	return RC_OK;
}

/* The name of a setting is the same in all languages of the server. */
static enum rc log_in(struct db_conn *c, const struct config_database *database,
	const char *application_name, const char *given, struct err *err)
{
	if (connect_as_configured(c, database, application_name, given, err) == RC_OK)
		return RC_OK;
	if (c->pg == NULL || strstr(PQerrorMessage(c->pg), DB_CLIENT_CHECK) == NULL)
		return err->rc;
	PQfinish(c->pg);
	c->pg = NULL;
	c->limits.has_no_client_check = true;
	return connect_as_configured(c, database, application_name, given, err);
}

static void receive_notice(void *arg, const PGresult *res)
{
	struct db_conn *c = arg;
	const char *state = PQresultErrorField(res, PG_DIAG_SQLSTATE);
	const char *function = PQresultErrorField(res, PG_DIAG_SOURCE_FUNCTION);
	/* The warning "canceling wait for synchronous replication" has the SQLSTATE of any warning
	 * and may be translated, but the function that reports it always has this name. */
	if (state != NULL && strcmp(state, "01000") == 0 &&
		(function == NULL || strcmp(function, "SyncRepWaitForLSN") == 0))
		c->is_unsafe = true;
	bool is_raised = function != NULL && strcmp(function, "exec_stmt_raise") == 0;
	/* The server ends all sessions: another one crashed, or it is stopped at once.  A session
	 * that is ended alone gets an error, not a notice. */
	if (state != NULL && strncmp(state, "57P", 3) == 0 && !is_raised)
		c->is_dismissed = true;
}

/* ---- what handlers leave behind ------------------------------------------------------------- */

#define DEALLOCATE_WHERE(condition)                                                                \
	"DO $$ DECLARE n text; BEGIN FOR n IN SELECT name FROM pg_catalog.pg_prepared_statements " \
	"WHERE " condition " LOOP EXECUTE pg_catalog.format('DEALLOCATE %I', n); END LOOP; END $$"

static void queue_undo(struct db_conn *c, enum db_awaited kind)
{
	/* What was prepared by the protocol is ours. */
	static const char deallocate[] = DEALLOCATE_WHERE("from_sql");
	db_queue_as(c, kind, "DISCARD TEMP");
	db_queue_discard_sequences(c, kind);
	if (kind == AWAIT_QUERY || c->leaves_names) /* a commit closes those without HOLD */
		db_queue_as(c, kind, "CLOSE ALL");
	if (!c->leaves_names) /* as nearly always */
		return;
	db_queue_as(c, kind, "UNLISTEN *");
	db_queue_as(c, kind, deallocate);
}

void db_queue_clean(struct db_conn *c, enum db_wait wait)
{
	if (c->keeps_state)
		return;
	c->is_used = true; /* the session needs our settings again after the transaction */
	db_queue_as(c, AWAIT_QUERY, "RESET SESSION AUTHORIZATION");
	db_queue_reset_for_handler(c, wait);
	queue_undo(c, AWAIT_QUERY);
}

void db_queue_check_names(struct db_conn *c)
{
	static const char check[] = "SELECT pg_catalog.int4div(1, (NOT EXISTS (SELECT FROM "
				    "pg_catalog.pg_prepared_statements WHERE from_sql))::integer)";
	if (!c->leaves_names && !c->keeps_state)
		db_queue_as(c, AWAIT_QUERY, check);
}

void db_queue_forget_numbers(struct db_conn *c)
{
	if (c->limits.is_for_handlers && !c->limits.is_for_programs)
		db_queue_discard_sequences(c, AWAIT_QUERY);
}

/* Outside a transaction.  Session locks are released only here: they may protect what the
 * transaction has not committed yet. */
static void queue_clean_session(struct db_conn *c)
{
	static const char end[] =
		"SELECT pg_catalog.pg_advisory_unlock_all(), "
		"EXISTS (SELECT FROM pg_catalog.pg_prepared_statements WHERE from_sql) OR "
		"EXISTS (SELECT FROM pg_catalog.pg_cursors WHERE is_holdable) OR "
		"EXISTS (SELECT FROM pg_catalog.pg_listening_channels())";
	if (!db_is_used(c))
		return;
	db_queue_as(c, AWAIT_CLEAN, "RESET SESSION AUTHORIZATION");
	db_queue_reset_session(c, AWAIT_CLEAN);
	queue_undo(c, AWAIT_CLEAN);
	db_queue_as(c, AWAIT_CLEAN, end);
}

void db_note_clean(struct db_conn *c, const PGresult *res)
{
	if (PQntuples(res) != 1)
		return; /* not the last statement, or one before it failed */
	bool has_names = strcmp(PQgetvalue(res, 0, 1), "t") == 0;
	c->leaves_names = c->leaves_names || has_names;
	c->is_used = has_names;
}

/* ---- transactions --------------------------------------------------------------------------- */

/* Instead of COMMIT it checks the deferred constraints, and defers them again. */
void db_conn_try(struct db_conn *c, enum db_isolation level)
{
	c->trial_isolation = level;
	c->trial = "DO $$ BEGIN SET CONSTRAINTS ALL IMMEDIATE; "
		   "RAISE EXCEPTION USING ERRCODE = 'IBXTR'; "
		   "EXCEPTION WHEN SQLSTATE 'IBXTR' THEN NULL; END $$";
}

bool db_is_trial(const struct db_conn *c)
{
	return c->trial != NULL;
}

void db_conn_end_trial(struct db_conn *c)
{
	struct err ignored;
	if (c->trial != NULL)
		(void)!db_exec(c, "ROLLBACK", 0, NULL, false, NULL, &ignored);
}

static void queue_rollback(struct db_conn *c)
{
	c->is_used = c->is_used || c->has_content; /* DISCARD SEQUENCES may have been skipped */
	c->is_inside = c->has_content = false;
	db_queue_as(c, AWAIT_QUERY, c->trial != NULL ? "ROLLBACK TO inboxd_trial" : "ROLLBACK");
}

void db_queue_begin_at(struct db_conn *c, enum db_isolation level)
{
	static const char *const begin[] = {
		[DB_READ_COMMITTED] = "BEGIN ISOLATION LEVEL READ COMMITTED READ WRITE",
		[DB_REPEATABLE_READ] = "BEGIN ISOLATION LEVEL REPEATABLE READ READ WRITE",
		[DB_SERIALIZABLE] = "BEGIN ISOLATION LEVEL SERIALIZABLE READ WRITE"};
	uint64_t now_ms = clock_ms();
	PGTransactionStatusType status = PQtransactionStatus(c->pg);
	bool is_held = c->trial != NULL && status == PQTRANS_INTRANS;
	if (c->is_inside && (status == PQTRANS_INTRANS || status == PQTRANS_INERROR))
		queue_rollback(c);
	c->transaction++;
	c->is_inside = true;
	c->isolation = level;
	if (!is_held)
		db_queue_as(c, AWAIT_QUERY, begin[c->trial != NULL ? c->trial_isolation : level]);
	if (c->trial != NULL)
		db_queue_as(c, AWAIT_QUERY, "SAVEPOINT inboxd_trial");
	/* A plan fits the size that the tables had when it was made.  One that was made for an
	 * empty table reads the whole table when it has grown, until somebody runs ANALYZE. */
	if (now_ms - c->planned_ms >= PLAN_MS) {
		c->planned_ms = now_ms;
		db_queue_as(c, AWAIT_QUERY, "DISCARD PLANS");
	}
	db_queue_own_settings(c);
}

void db_queue_begin(struct db_conn *c)
{
	db_queue_begin_at(c, DB_READ_COMMITTED);
}

void db_queue_chain(struct db_conn *c, enum db_isolation level)
{
	c->is_inside = false;
	db_queue_as(c, AWAIT_QUERY, "COMMIT");
	db_queue_begin_at(c, level);
}

enum db_isolation db_isolation(const struct db_conn *c)
{
	return c->isolation;
}

uint64_t db_transaction(const struct db_conn *c)
{
	return c->transaction;
}

void db_queue_commit(struct db_conn *c)
{
	c->is_committing = c->trial == NULL;
	c->is_inside = false;
	db_queue_as(c, AWAIT_COMMIT, c->trial != NULL ? c->trial : "COMMIT");
	queue_clean_session(c);
}

void db_queue_rollback(struct db_conn *c)
{
	queue_rollback(c);
	queue_clean_session(c);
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
	AUTO(free) char *given = given_options(database->conninfo);
	if (log_in(c, database, application_name, given, err) != RC_OK ||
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
	c->schema_name = xstrdup(schema);
	sql_add_identifier(&c->schema, schema);
	db_conn_patience(c, limits.statement_ms);
	*ret = c;
	return RC_OK;
}

static void forget_statements(struct db_conn *c)
{
	struct db_statement *s, *next;
	HASH_ITER (hh, c->statements, s, next) {
		HASH_DEL(c->statements, s); /* NOLINT(clang-analyzer-unix.Malloc): not freed */
		free(s->text);
		free(s);
	}
	c->last_statement = NULL;
	c->is_stale = false;
}

void db_conn_close(struct db_conn *c)
{
	if (c == NULL)
		return;
	forget_statements(c);
	PQfinish(c->pg);
	free(c->schema_name);
	buf_done(&c->schema);
	buf_done(&c->sql);
	db_settings_done(c);
	buf_done(&c->catalog.set_immediate);
	free(c->pending);
	free(c);
}

void db_drop_statements(struct db_conn *c)
{
	c->is_stale = c->keep_statements;
}

void db_refresh_statements(struct db_conn *c)
{
	/* A program that uses the session may have prepared others. */
	static const char sql[] = DEALLOCATE_WHERE("name OPERATOR(pg_catalog.~) '^inboxd_[0-9]+$'");
	struct err ignored; /* what stays does no harm: no name is used again */
	if (!c->is_stale || c->pending_n != 0 || PQtransactionStatus(c->pg) != PQTRANS_IDLE)
		return;
	c->is_stale = false;
	(void)!db_exec(c, sql, 0, NULL, false, NULL, &ignored);
	forget_statements(c);
}

static enum rc discard_all(struct db_conn *c, struct err *err)
{
	static const char *const but_sequences[] = {"CLOSE ALL", "RESET SESSION AUTHORIZATION",
		"RESET ALL", "UNLISTEN *", "SELECT pg_catalog.pg_advisory_unlock_all()",
		"DISCARD PLANS", "DISCARD TEMP", "DEALLOCATE ALL"};
	if (!c->catalog.has_cached_sequences)
		return db_exec(c, "DISCARD ALL", 0, NULL, false, NULL, err);
	for (size_t i = 0; i < sizeof but_sequences / sizeof but_sequences[0]; i++)
		db_queue_as(c, AWAIT_QUERY, but_sequences[i]);
	return db_run(c, err);
}

enum rc db_conn_reset(struct db_conn *c, struct err *err)
{
	if (c->keeps_state)
		return RC_OK;
	/* DISCARD runs in no transaction, and the one of a trial stays open. */
	if (c->limits.is_for_programs || PQtransactionStatus(c->pg) == PQTRANS_INTRANS) {
		queue_clean_session(c);
		return db_run(c, err);
	}
	enum rc rc = discard_all(c, err);
	forget_statements(c);
	/* DISCARD takes a role away that the login has by ALTER ROLE … SET role. */
	if (rc == RC_OK) {
		db_queue_reset_session(c, AWAIT_QUERY);
		rc = db_run(c, err);
	}
	c->is_used = c->is_used && rc != RC_OK;
	return rc;
}

void db_conn_keep_state(struct db_conn *c)
{
	c->keeps_state = true;
}

bool db_keeps_state(const struct db_conn *c)
{
	return c->keeps_state;
}

void db_conn_changed_limits(struct db_conn *c)
{
	c->has_changed_limits = true;
}

bool db_is_used(const struct db_conn *c)
{
	return c->is_used && !c->keeps_state;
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

enum db_tx_state db_tx_state(const struct db_conn *c)
{
	PGTransactionStatusType status = PQtransactionStatus(c->pg);
	if (c->is_lost || status == PQTRANS_UNKNOWN)
		return DB_TX_LOST;
	if (status == PQTRANS_INERROR)
		return DB_TX_FAILED;
	bool is_between_trials = c->trial != NULL && !c->is_inside;
	return status == PQTRANS_IDLE || is_between_trials ? DB_TX_NONE : DB_TX_OPEN;
}

static bool may_quote_message(const struct db_conn *c)
{
	return c->is_used || c->has_content;
}

enum rc db_lost(struct db_conn *c, struct err *err)
{
	const char *text =
		*PQerrorMessage(c->pg) != '\0' ? PQerrorMessage(c->pg) : "connection lost";
	c->is_lost = true;
	if (c->is_given_up)
		return err_set(err, RC_UNAVAILABLE, "no answer for %u ms: the session is given up",
			c->patience_ms);
	/* The text of libpq repeats the last error of the server, which may quote a message. */
	if (!may_quote_message(c))
		return fail_with_text(err, RC_UNAVAILABLE, text);
	if (err != NULL)
		*err = (struct err){
			.rc = RC_UNAVAILABLE, .is_vague = true, .text = "the session was lost"};
	return RC_UNAVAILABLE;
}

/* Whether the session ends with this error.  A pooler sends only the severity that may be
 * translated. */
static bool is_fatal(const PGresult *res)
{
	const char *severity = PQresultErrorField(res, PG_DIAG_SEVERITY_NONLOCALIZED);
	if (severity == NULL)
		severity = PQresultErrorField(res, PG_DIAG_SEVERITY);
	return severity != NULL &&
		(strcmp(severity, "FATAL") == 0 || strcmp(severity, "PANIC") == 0);
}

/* Names of what an error is about; they are no content of a message. */
static void add_names(const PGresult *res, struct buf *out)
{
	static const struct {
		int field;
		const char *name;
	} names[] = {{PG_DIAG_TABLE_NAME, "table"}, {PG_DIAG_COLUMN_NAME, "column"},
		{PG_DIAG_CONSTRAINT_NAME, "constraint"}, {PG_DIAG_DATATYPE_NAME, "type"}};
	for (size_t i = 0; i < sizeof names / sizeof names[0]; i++) {
		const char *value = PQresultErrorField(res, names[i].field);
		if (value != NULL)
			buf_addf(out, ", %s %s", names[i].name, value);
	}
}

enum rc db_failure(struct db_conn *c, const PGresult *res, struct err *err)
{
	const char *state = PQresultErrorField(res, PG_DIAG_SQLSTATE);
	const char *text = PQresultErrorField(res, PG_DIAG_MESSAGE_PRIMARY);
	const char *detail = PQresultErrorField(res, PG_DIAG_MESSAGE_DETAIL);
	const char *source = PQresultErrorField(res, PG_DIAG_SOURCE_FUNCTION);
	if (state == NULL || text == NULL)
		return db_lost(c, err);
	/* The status goes before the SQLSTATE: a lost session may have a misleading one. */
	bool is_lost = PQstatus(c->pg) != CONNECTION_OK || is_fatal(res);
	c->is_lost = c->is_lost || is_lost;
	enum rc rc = is_lost ? RC_UNAVAILABLE : db_error_class_of_statement(state, source);
	(void)err_set(err, rc, "%s (SQLSTATE %s)%s%s", text, state, detail != NULL ? ": " : "",
		detail != NULL ? detail : "");
	/* The text may quote values, which came with a message. */
	if (may_quote_message(c) || strncmp(state, "22", 2) == 0 || strncmp(state, "23", 2) == 0) {
		AUTO(buf) struct buf names = {0};
		const struct err full = *err;
		add_names(res, &names);
		(void)err_set(
			err, rc, "%s, SQLSTATE %s%s", db_error_name(state), state, buf_str(&names));
		memcpy(err->said, full.text, sizeof err->said);
	}
	(void)snprintf(err->sqlstate, sizeof err->sqlstate, "%s", state);
	err->is_raised = db_error_is_raised(source);
	return rc;
}
