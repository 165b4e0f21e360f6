/* SPDX-License-Identifier: MIT */
/* Plans, applies and prints migrations.  The table SCHEMA.migration has those that were applied. */
#include "db/migrate.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/fd.h"
#include "base/version.h"
#include "db/session.h"

/* The keys of messages use advisory locks of one 64-bit number, which never collide with two of 32
 * bits. */
#define LOCK_SQL(function) \
	"SELECT pg_catalog." function "(1768841848, pg_catalog.hashtext('%s'));\n"

/* The name of version 0. */
#define DEFINITIONS "functions and views"

static const struct {
	const char *template, *rights;
} parts[] = {
	[MIGRATE_RUN] = {"grants_run", "to work as the daemon"},
	[MIGRATE_OPERATOR] = {"grants_operator",
		"to read everything and to decide on parked messages"},
	[MIGRATE_READ] = {"grants_read", "to read the views"},
	[MIGRATE_CLIENT] = {"grants_client", "to call the functions publish and claim"},
};

enum rc migrate_plan(const struct sql_file *known, size_t n_known, const struct migrate_row *rows,
	size_t n_rows, struct err *err)
{
	for (size_t i = 0; i < n_rows; i++) {
		const struct migrate_row *row = &rows[i];
		char sha256[SQL_SHA256_SIZE];
		if (i >= n_known)
			return err_set(err, RC_FATAL,
				"the database is at version %u (%s), this program knows only %zu: "
				"use inboxctl %s, which brought it there, or a later one",
				rows[n_rows - 1].version, rows[n_rows - 1].name, n_known,
				rows[n_rows - 1].program);
		if (row->version != i + 1)
			return err_set(err, RC_FATAL,
				"the database has version %u (%s) where %s belongs: apply or "
				"restore the missing one by hand",
				row->version, row->name, known[i].name);
		sql_sha256(known[i].text, sha256);
		if (strcmp(sha256, row->sha256) != 0)
			return err_set(err, RC_FATAL,
				"%s was applied by inboxctl %s with other content than this "
				"program has: use that program, or "
				"compare the two (inboxctl migrate --print --all)",
				row->name, row->program);
	}
	return RC_OK;
}

enum migrate_fit migrate_definitions_fit(const struct migrate_row *row)
{
	char sha256[SQL_SHA256_SIZE];
	sql_sha256(NULL, sha256);
	if (strcmp(sha256, row->sha256) == 0)
		return MIGRATE_SAME;
	return strverscmp(row->program, INBOXD_VERSION) > 0 ? MIGRATE_NEWER : MIGRATE_OLDER;
}

/* The scripts put the name into quotes of all kinds. */
static enum rc check_schema_name(const char *schema, struct err *err)
{
	if (schema[0] == '\0' || strlen(schema) > 63 || strpbrk(schema, "'\"$\\@\n") != NULL)
		return err_set(err, RC_FATAL,
			"\"%s\" cannot be the schema: a name has 1 to 63 bytes without ' \" $ \\ @",
			schema);
	return RC_OK;
}

/* ---- scripts -------------------------------------------------------------------------------- */

size_t migrate_line(const char *text, size_t character)
{
	size_t line = 1;
	for (size_t n = 1; *text != '\0' && n < character; text++) {
		line += *text == '\n';
		/* Bytes of the form 10xxxxxx go on with a character that is counted already. */
		n += (text[1] & 0xC0) != 0x80;
	}
	return line;
}

static enum rc describe(const PGresult *res, const char *sql, struct err *err)
{
	const char *text = PQresultErrorField(res, PG_DIAG_MESSAGE_PRIMARY);
	const char *position = PQresultErrorField(res, PG_DIAG_STATEMENT_POSITION);
	const char *detail = PQresultErrorField(res, PG_DIAG_MESSAGE_DETAIL);
	const char *hint = PQresultErrorField(res, PG_DIAG_MESSAGE_HINT);
	const char *sqlstate = PQresultErrorField(res, PG_DIAG_SQLSTATE);
	char where[40] = "";
	if (position != NULL)
		(void)snprintf(where, sizeof where, " (line %zu)",
			migrate_line(sql, strtoul(position, NULL, 10)));
	(void)err_set(err, RC_FATAL, "%s%s%s%s%s%s", text != NULL ? text : "unknown error", where,
		detail != NULL ? "; " : "", detail != NULL ? detail : "",
		hint != NULL ? "; hint: " : "", hint != NULL ? hint : "");
	(void)snprintf(
		err->sqlstate, sizeof err->sqlstate, "%.5s", sqlstate != NULL ? sqlstate : "");
	return RC_FATAL;
}

/* Runs all statements of sql by the simple protocol, because the pipeline takes only single ones.
 * An error says the line of sql.  RC_UNAVAILABLE if the session is lost, else RC_FATAL. */
static enum rc run_script(struct db_conn *c, const char *sql, struct err *err)
{
	PGconn *raw = db_raw_begin(c);
	if (raw == NULL)
		return db_lost(c, err);
	PGresult *res = PQexec(raw, sql);
	ExecStatusType status = PQresultStatus(res);
	bool is_good = status == PGRES_COMMAND_OK || status == PGRES_TUPLES_OK ||
		status == PGRES_EMPTY_QUERY;
	enum rc rc = PQstatus(raw) != CONNECTION_OK ? db_lost(c, err)
		: is_good                           ? RC_OK
						    : describe(res, sql, err);
	PQclear(res);
	return db_raw_end_after(c, rc, err);
}

/* ---- parts ---------------------------------------------------------------------------------- */

/* A schema, what it has, and where the missing parts go: to its database, or into a script. */
struct target {
	struct db_conn *db; /* NULL: the script is for an empty database */
	struct buf *script; /* NULL: the parts are executed */
	const char *schema;
	bool has_table;       /* the table migration */
	uint32_t applied;     /* the newest migration */
	bool has_definitions; /* the functions and views of this program */
};

/* Fills the names into the text of a part and runs it.  text NULL: the file of that name. */
static enum rc run_part(const struct target *to, const char *name, const char *text,
	const char *role, struct err *err)
{
	AUTO(buf) struct buf sql = {0};
	sql_add_filled(&sql, text != NULL ? text : migrations_template(name), to->schema, role);
	if (to->script == NULL)
		return run_script(to->db, buf_str(&sql), err) == RC_OK ? RC_OK
								       : err_ctx(err, "%s", name);
	buf_addf(to->script, "\n-- %s\n%s", name, buf_str(&sql));
	return RC_OK;
}

/* The same, followed by the row that records it in the table migration. */
static enum rc run_recorded(const struct target *to, uint32_t version, const char *name,
	const char *text, struct err *err)
{
	char sha256[SQL_SHA256_SIZE];
	sql_sha256(version != 0 ? text : NULL, sha256);
	AUTO(free) char *sql =
		xasprintf("%sINSERT INTO @schema@.migration (version, name, sha256, program)\n"
			  "VALUES (%u, '%s', decode('%s', 'hex'), '" INBOXD_VERSION "')\n"
			  "ON CONFLICT (version) DO UPDATE SET sha256 = excluded.sha256, "
			  "program = excluded.program,\n"
			  "  applied_at = excluded.applied_at, applied_by = excluded.applied_by;\n",
			text, version, name, sha256);
	return run_part(to, name, sql, NULL, err);
}

/* ---- the database's side -------------------------------------------------------------------- */

/* The first columns are these.  The row lives as long as the result. */
#define ROW_COLUMNS "version, name, program, pg_catalog.encode(sha256, 'hex')"

static struct migrate_row row_of(const struct db_result *res, size_t i)
{
	struct migrate_row row = {.version = (uint32_t)db_result_int(res, i, 0),
		.name = db_result_text(res, i, 1),
		.program = db_result_text(res, i, 2)};
	(void)snprintf(row.sha256, sizeof row.sha256, "%s", db_result_text(res, i, 3));
	return row;
}

static enum rc read_state(struct target *to, struct err *err)
{
	/* Other programs may have a table of that name, too. */
	AUTO(free) char *find =
		xasprintf("SELECT FROM pg_catalog.pg_attribute WHERE attname = 'sha256' AND "
			  "attrelid = pg_catalog.to_regclass('\"%s\".migration')",
			to->schema);
	AUTO(free) char *read = xasprintf(
		"SELECT " ROW_COLUMNS " FROM \"%s\".migration ORDER BY version", to->schema);
	AUTO(result) struct db_result *found = NULL;
	AUTO(result) struct db_result *res = NULL;
	if (db_exec(to->db, find, 0, NULL, true, &found, err) != RC_OK)
		return err->rc;
	to->has_table = db_result_rows(found) != 0;
	if (!to->has_table)
		return RC_OK;
	if (db_exec(to->db, read, 0, NULL, true, &res, err) != RC_OK)
		return err->rc;
	size_t n = db_result_rows(res);
	AUTO(free) struct migrate_row *rows = xcalloc(n, sizeof *rows);
	for (size_t i = 0; i < n; i++)
		rows[i] = row_of(res, i);
	size_t n_definitions = n != 0 && rows[0].version == 0;
	to->applied = (uint32_t)(n - n_definitions);
	enum rc rc = migrate_plan(
		migrations(), migrations_newest(), rows + n_definitions, to->applied, err);
	if (rc != RC_OK || n_definitions == 0)
		return rc;
	enum migrate_fit fit = migrate_definitions_fit(&rows[0]);
	to->has_definitions = fit == MIGRATE_SAME;
	if (fit == MIGRATE_NEWER)
		return err_set(err, RC_FATAL,
			"the database has the functions and views of inboxctl %s, this "
			"is " INBOXD_VERSION ": use that one or a later one",
			rows[0].program);
	return RC_OK;
}

/* ---- applying and printing ------------------------------------------------------------------ */

static const char begin_text[] =
	"BEGIN ISOLATION LEVEL READ COMMITTED READ WRITE;\n"
	/* Names that a script forgot to qualify must not land in the first schema of the role's
	   path. */
	"SET LOCAL search_path = pg_catalog, pg_temp;\n"
	/* A time limit set for the role must not end a migration half-way. */
	"SET LOCAL statement_timeout = 0;\n"
	"SET LOCAL lock_timeout = 0;\n";

static enum rc take_lock(struct db_conn *c, const struct migrate_order *order, struct err *err)
{
	AUTO(free) char *at_once = xasprintf(LOCK_SQL("pg_try_advisory_xact_lock"), order->schema);
	AUTO(free) char *waiting = xasprintf(LOCK_SQL("pg_advisory_xact_lock"), order->schema);
	AUTO(result) struct db_result *res = NULL;
	enum rc rc = db_exec(c, at_once, 0, NULL, true, &res, err);
	if (rc != RC_OK || db_result_int(res, 0, 0) != 0)
		return rc;
	if (order->progress != NULL)
		(void)fprintf(order->progress, "waiting for another migration of this schema\n");
	return run_script(c, waiting, err);
}

/* Runs everything that is missing; `done` gets a line for each part. */
static enum rc run_parts(const struct target *to, const struct migrate_order *order,
	struct buf *done, struct err *err)
{
	const struct sql_file *f;
	if (!to->has_table && run_part(to, "migration_table", NULL, NULL, err) != RC_OK)
		return err->rc;
	for (uint32_t i = to->applied; i < migrations_newest(); i++) {
		f = &migrations()[i];
		if (run_recorded(to, i + 1, f->name, f->text, err) != RC_OK)
			return err->rc;
		buf_addf(done, "applied %s\n", f->name);
	}
	for (size_t i = 0; (f = migrations_definition(i)) != NULL; i++)
		if (run_part(to, f->name, f->text, NULL, err) != RC_OK)
			return err->rc;
	if (run_recorded(to, 0, DEFINITIONS, "", err) != RC_OK)
		return err->rc;
	buf_add_str(done, "created " DEFINITIONS);
	for (size_t i = 0; i < order->n_grants; i++) {
		const struct migrate_grant *g = &order->grants[i];
		if (run_part(to, parts[g->part].template, NULL, g->role, err) != RC_OK)
			return err_ctx(err, "role %s", g->role);
		buf_addf(done, "\ngranted to role %s: %s", g->role, parts[g->part].rights);
	}
	return RC_OK;
}

enum rc migrate_run(
	struct db_conn *c, const struct migrate_order *order, size_t *ret_applied, struct err *err)
{
	AUTO(buf) struct buf done = {0};
	struct target to = {.db = c, .schema = order->schema};
	if (check_schema_name(order->schema, err) != RC_OK ||
		run_script(c, begin_text, err) != RC_OK || take_lock(c, order, err) != RC_OK ||
		read_state(&to, err) != RC_OK)
		return err->rc;
	if (run_parts(&to, order, &done, err) != RC_OK)
		return err_ctx(err, "schema %s", order->schema);
	enum rc rc = run_script(c, "COMMIT", err);
	if (rc == RC_UNAVAILABLE)
		return err_set(err, RC_UNKNOWN,
			"the database session was lost during COMMIT: run it again, it does only "
			"what is missing");
	if (rc != RC_OK)
		return rc;
	if (order->progress != NULL)
		(void)fprintf(order->progress, "%s\n", buf_str(&done));
	*ret_applied = migrations_newest() - to.applied;
	return RC_OK;
}

enum rc migrate_print(
	struct db_conn *c, const struct migrate_order *order, struct buf *out, struct err *err)
{
	AUTO(buf) struct buf done = {0};
	struct target to = {.db = c, .script = out, .schema = order->schema};
	enum rc rc = check_schema_name(order->schema, err);
	if (rc == RC_OK && c != NULL)
		rc = read_state(&to, err);
	if (rc != RC_OK)
		return rc;
	if (to.applied == migrations_newest() && to.has_definitions && order->n_grants == 0) {
		buf_addf(out, "-- Nothing to do: schema %s is at version %u.\n", order->schema,
			migrations_newest());
		return RC_OK;
	}
	buf_addf(out,
		"-- Migrations of inboxd " INBOXD_VERSION " for psql.\n\\set ON_ERROR_STOP on\n%s",
		begin_text);
	buf_addf(out, LOCK_SQL("pg_advisory_xact_lock"), order->schema);
	rc = run_parts(&to, order, &done, err);
	buf_add_str(out, "\nCOMMIT;\n");
	return rc;
}

/* ---- the daemon's check --------------------------------------------------------------------- */

static enum rc explain_check(struct db_conn *c, struct err *err)
{
	const char *schema = db_conn_schema(c);
	if (strcmp(err->sqlstate, "42501") == 0)
		return err_set(err, RC_FATAL,
			"schema %s: the role may not use it: run inboxctl migrate --grant-run ROLE",
			schema);
	if (err->sqlstate[0] != '\0' && strstr("42P01 3F000 42883", err->sqlstate) != NULL)
		return err_set(err, RC_FATAL,
			"schema %s: it is not there or not complete: run inboxctl migrate", schema);
	return err->rc == RC_UNAVAILABLE ? err->rc : err_ctx(err, "schema %s", schema);
}

enum rc migrate_check(struct db_conn *c, struct err *err)
{
	const char *schema = db_conn_schema(c);
	AUTO(free) char *sql =
		xasprintf("SELECT " ROW_COLUMNS ", newest, newest_program, %s.schema_serves(%u) "
			  "FROM %s.migration, (SELECT version AS newest, program AS newest_program "
			  "FROM %s.migration ORDER BY version DESC LIMIT 1) m WHERE version = 0",
			schema, migrations_newest(), schema, schema);
	AUTO(result) struct db_result *res = NULL;
	if (db_exec(c, sql, 0, NULL, true, &res, err) != RC_OK)
		return explain_check(c, err);
	int64_t version = db_result_rows(res) != 0 ? db_result_int(res, 0, 4) : 0;
	if (version < (int64_t)migrations_newest())
		return err_set(err, RC_FATAL,
			"schema %s is at version %d, this program needs %u: run inboxctl migrate",
			schema, (int)version, migrations_newest());
	struct migrate_row definitions = row_of(res, 0);
	if (migrate_definitions_fit(&definitions) == MIGRATE_OLDER)
		return err_set(err, RC_FATAL,
			"schema %s has functions and views of inboxctl %s, which differ from this "
			"program's: run inboxctl migrate",
			schema, definitions.program);
	if (db_result_value(res, 0, 6).data[0] == 0)
		return err_set(err, RC_FATAL,
			"schema %s is at version %d and no longer serves programs that know only "
			"%u: install inboxd %s or a later one",
			schema, (int)version, migrations_newest(), db_result_text(res, 0, 5));
	return RC_OK;
}
