/* SPDX-License-Identifier: MIT */
/* Plans, applies and prints migrations.  The table SCHEMA.migration has those that were applied. */
#include "db/migrate.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "base/clock.h"
#include "base/fd.h"
#include "base/version.h"
#include "db/grants.h"
#include "db/other_inbox.h"
#include "db/script.h"

/* The keys of messages use advisory locks of one 64-bit number, which never collide with two of 32
 * bits. */
#define LOCK_SQL(function) \
	"SELECT pg_catalog." function "(1768841848, pg_catalog.hashtext('%s'));\n"

/* The name of version 0. */
#define DEFINITIONS "functions and views"

/* The first release had another migration 1.  CONVERSION brings that schema to version 2. */
#define FIRST_SHA256 "be729e1647cfc2cad3189b3b8d4b473175f2137de3197265356b55720942c51a"
#define CONVERSION "from_first_schema"
enum { CONVERTED_VERSION = 2 };

/* The tables that migrations alter, in the order in which the claims of daemons lock them. */
#define ALTERED                                                                      \
	"stream inbox result in_progress commit_mark parked entity consumer outbox " \
	"outbox_delayed "                                                            \
	"action rules replay history group_turn due_batch lineage daemon gap gap_key migration"
#define CONVERTED "inbox parked consumer consumer_entry outgoing guard"

static bool is_first_schema(const struct migrate_row *row)
{
	return row->version == 1 && strcmp(row->sha256, FIRST_SHA256) == 0;
}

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
		if (strcmp(sha256, row->sha256) != 0 && !is_first_schema(row))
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

/* ---- parts ---------------------------------------------------------------------------------- */

/* A schema, what it has, and where the missing parts go: to its database, or into a script. */
struct target {
	struct db_conn *db; /* NULL: the script is for an empty database */
	struct buf *script; /* NULL: the parts are executed */
	struct script_progress *progress;
	const char *schema;
	bool has_table;        /* the table migration */
	bool needs_conversion; /* it is the first release's */
	uint32_t applied;      /* the newest migration */
	bool has_definitions;  /* the functions and views of this program */
	bool has_grants;       /* the last migration had the same options, and they still hold */
	bool is_newer;         /* a later release has migrated it, and it serves this one */
	struct db_result *granted; /* owned; see grants_find; NULL: the schema is new */
};

static void auto_target(struct target *to)
{
	db_result_free(to->granted);
}

/* Fills the names into the text of a part and runs it.  text NULL: the file of that name. */
static enum rc run_part(const struct target *to, const char *name, const char *text,
	const char *role, struct err *err)
{
	AUTO(buf) struct buf sql = {0};
	sql_add_filled(&sql, text != NULL ? text : migrations_template(name), to->schema, role);
	if (to->script != NULL)
		buf_addf(to->script, "\n-- %s\n%s", name, buf_str(&sql));
	else if (script_run(to->db, buf_str(&sql), name, to->progress, err) != RC_OK)
		return err_ctx(err, "%s", name);
	return RC_OK;
}

/* The same, followed by the row that records a version in the table migration. */
static enum rc run_recorded(const struct target *to, uint32_t version, const char *name,
	const char *text, struct err *err)
{
	const struct sql_file *f = version != 0 ? &migrations()[version - 1] : NULL;
	char sha256[SQL_SHA256_SIZE];
	sql_sha256(f != NULL ? f->text : NULL, sha256);
	AUTO(free) char *sql =
		xasprintf("%sINSERT INTO @schema@.migration (version, name, sha256, program)\n"
			  "VALUES (%u, '%s', decode('%s', 'hex'), '" INBOXD_VERSION "')\n"
			  "ON CONFLICT (version) DO UPDATE SET sha256 = excluded.sha256, "
			  "program = excluded.program,\n"
			  "  applied_at = excluded.applied_at, applied_by = excluded.applied_by;\n",
			text, version, f != NULL ? f->name : name, sha256);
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

/* Returns SQL for what migration.privileges has if the schema has these privileges. */
static char *privileges_sql(const struct migrate_order *order)
{
	AUTO(buf) struct buf options = {0};
	char sha256[SQL_SHA256_SIZE];
	for (size_t i = 0; i < order->n_grants; i++)
		buf_addf(&options, "%d %s\n", (int)order->grants[i].part, order->grants[i].role);
	sql_sha256(buf_str(&options), sha256);
	return xasprintf("concat(s.privileges, ' %s')", sha256);
}

/* Finds out whether anybody has changed functions, views or privileges since the last migration. */
static enum rc compare_catalog(
	struct target *to, const struct migrate_order *order, struct err *err)
{
	AUTO(free) char *privileges = privileges_sql(order);
	AUTO(free) char *text = xasprintf("SELECT m.definitions = s.definitions, m.privileges = %s "
					  "FROM @schema@.migration m, (%s) s WHERE m.version = 0",
		privileges, migrations_template("migrate/state"));
	AUTO(buf) struct buf sql = {0};
	AUTO(result) struct db_result *res = NULL;
	sql_add_filled(&sql, text, to->schema, NULL);
	if (db_exec(to->db, buf_str(&sql), 0, NULL, true, &res, err) != RC_OK)
		return err->rc;
	to->has_definitions = db_result_int(res, 0, 0) != 0;
	to->has_grants = db_result_int(res, 0, 1) != 0;
	return RC_OK;
}

static enum rc record_catalog(
	const struct target *to, const struct migrate_order *order, struct err *err)
{
	AUTO(free) char *privileges = privileges_sql(order);
	AUTO(free) char *text = xasprintf(
		"UPDATE @schema@.migration m SET definitions = s.definitions, privileges = %s\n"
		"FROM (\n%s) s WHERE m.version = 0;\n",
		privileges, migrations_template("migrate/state"));
	return run_part(to, "the state of the schema", text, NULL, err);
}

static bool is_granted(const struct target *to, struct migrate_grant g)
{
	for (size_t i = 0; i < db_result_rows(to->granted); i++) {
		const struct migrate_grant held = grants_at(to->granted, i);
		const bool includes = held.part == g.part ||
			(g.part == MIGRATE_READ && held.part <= MIGRATE_OPERATOR) ||
			(g.part == MIGRATE_CLIENT && held.part == MIGRATE_RUN);
		if (includes && strcmp(held.role, g.role) == 0)
			return true;
	}
	return false;
}

/* After a rollback, the older release must start, also if its start includes migrate.  It changes
 * nothing, because it does not know the newer objects.  Otherwise err keeps its refusal. */
static enum rc accept_newer(struct target *to, const struct migrate_order *order, struct err *err)
{
	AUTO(free) char *sql =
		xasprintf("SELECT \"%s\".schema_serves(%u)", to->schema, migrations_newest());
	AUTO(result) struct db_result *res = NULL;
	struct err ignored;
	if (db_exec(to->db, sql, 0, NULL, true, &res, &ignored) != RC_OK ||
		db_result_int(res, 0, 0) == 0)
		return err->rc;
	for (size_t i = 0; i < order->n_grants; i++)
		if (!is_granted(to, order->grants[i]))
			return err_ctx(err, "role %s", order->grants[i].role);
	to->is_newer = true;
	return RC_OK;
}

static enum rc read_state(struct target *to, const struct migrate_order *order, struct err *err)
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
	const struct migrate_row *applied = rows + n_definitions;
	to->needs_conversion = to->applied == 1 && is_first_schema(applied);
	if (migrate_plan(migrations(), migrations_newest(), applied,
		    MIN(to->applied, migrations_newest()), err) != RC_OK ||
		grants_find(to->db, to->schema, &to->granted, err) != RC_OK)
		return err->rc;
	const enum migrate_fit fit =
		n_definitions != 0 ? migrate_definitions_fit(&rows[0]) : MIGRATE_OLDER;
	if (migrate_plan(migrations(), migrations_newest(), applied, to->applied, err) != RC_OK)
		return fit != MIGRATE_OLDER ? accept_newer(to, order, err) : err->rc;
	if (fit == MIGRATE_NEWER) {
		(void)err_set(err, RC_FATAL,
			"the database has the functions and views of inboxctl %s, this "
			"is " INBOXD_VERSION ": use that one or a later one",
			rows[0].program);
		return to->applied == migrations_newest() ? accept_newer(to, order, err) : err->rc;
	}
	return fit == MIGRATE_SAME && to->applied == migrations_newest()
		? compare_catalog(to, order, err)
		: RC_OK;
}

static bool is_current(const struct target *to, const struct migrate_order *order)
{
	return to->is_newer || (to->has_definitions && (order->n_grants == 0 || to->has_grants));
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

static enum rc take_lock(const struct target *to, struct err *err)
{
	AUTO(free) char *at_once = xasprintf(LOCK_SQL("pg_try_advisory_xact_lock"), to->schema);
	AUTO(free) char *waiting = xasprintf(LOCK_SQL("pg_advisory_xact_lock"), to->schema);
	AUTO(result) struct db_result *res = NULL;
	enum rc rc = db_exec(to->db, at_once, 0, NULL, true, &res, err);
	if (rc != RC_OK || db_result_int(res, 0, 0) != 0)
		return rc;
	if (to->progress->out != NULL)
		(void)fprintf(to->progress->out, "waiting for another migration of this schema\n");
	return db_exec(to->db, waiting, 0, NULL, true, NULL, err);
}

/* Creates the schema, or takes all its locks that daemons might wait for. */
static enum rc prepare_schema(const struct target *to, struct err *err)
{
	const char *tables = to->applied != 0 && to->applied < migrations_newest() ? ALTERED : "";
	if (!to->has_table)
		return run_part(to, "migrate/table", NULL, NULL, err);
	AUTO(free) char *sql = xasprintf("SET LOCAL inboxd.tables = '%s';\n%s",
		to->needs_conversion ? CONVERTED : tables, migrations_template("migrate/locks"));
	return run_part(to, "locks of tables and views", sql, NULL, err);
}

static enum rc run_migrations(const struct target *to, struct buf *done, struct err *err)
{
	for (uint32_t version = to->applied + 1; version <= migrations_newest(); version++) {
		struct sql_file f = migrations()[version - 1];
		if (to->needs_conversion && version == CONVERTED_VERSION)
			f = (struct sql_file){CONVERSION, migrations_template(CONVERSION)};
		if (run_recorded(to, version, f.name, f.text, err) != RC_OK)
			return err->rc;
		buf_addf(done, "applied %s\n", f.name);
	}
	return RC_OK;
}

static enum rc run_grant(
	const struct target *to, struct migrate_grant g, struct buf *done, struct err *err)
{
	if (run_part(to, grants_template(g.part), NULL, g.role, err) != RC_OK)
		return err_ctx(err, "role %s", g.role);
	buf_addf(done, "\ngranted to role %s: %s", g.role, grants_rights(g.part));
	return RC_OK;
}

/* Daemons that run need the new tables and functions from the moment of the commit.  So earlier
 * grants are given again when something has changed. */
static enum rc run_grants(const struct target *to, const struct migrate_order *order,
	struct buf *done, struct err *err)
{
	bool is_changed = !to->has_definitions;
	for (size_t i = 0; i < order->n_grants; i++)
		if (run_grant(to, order->grants[i], done, err) != RC_OK ||
			(to->script == NULL &&
				grants_check_usage(
					to->db, to->schema, order->grants[i].role, err) != RC_OK))
			return err->rc;
	for (size_t i = 0; is_changed && to->granted != NULL && i < db_result_rows(to->granted);
		i++) {
		const struct migrate_grant g = grants_at(to->granted, i);
		bool is_given = false;
		for (size_t k = 0; k < order->n_grants; k++)
			is_given |= order->grants[k].part == g.part &&
				strcmp(order->grants[k].role, g.role) == 0;
		if (!is_given && run_grant(to, g, done, err) != RC_OK)
			return err->rc;
	}
	return RC_OK;
}

static enum rc run_definitions(const struct target *to, struct buf *done, struct err *err)
{
	const struct sql_file *f;
	if (run_part(to, "migrate/triggers", NULL, NULL, err) != RC_OK ||
		prepare_schema(to, err) != RC_OK || run_migrations(to, done, err) != RC_OK)
		return err->rc;
	for (size_t i = 0; (f = migrations_definition(i)) != NULL; i++)
		if (run_part(to, f->name, f->text, NULL, err) != RC_OK)
			return err->rc;
	if (run_recorded(to, 0, DEFINITIONS, "", err) != RC_OK)
		return err->rc;
	buf_add_str(done, "created " DEFINITIONS);
	return to->has_table ? run_part(to, "migrate/owner", NULL, NULL, err) : RC_OK;
}

/* Runs everything that is missing; `done` gets a line for each part. */
static enum rc run_parts(const struct target *to, const struct migrate_order *order,
	struct buf *done, struct err *err)
{
	if (to->has_definitions)
		buf_add_str(done, "the " DEFINITIONS " are up to date");
	else if (run_definitions(to, done, err) != RC_OK)
		return err->rc;
	if (is_current(to, order))
		return RC_OK;
	return run_grants(to, order, done, err) == RC_OK ? record_catalog(to, order, err) : err->rc;
}

enum rc migrate_run(struct db_conn *c, const struct migrate_order *order,
	struct migrate_result *ret, struct err *err)
{
	AUTO(buf) struct buf done = {0};
	struct script_progress progress = {.out = order->progress, .since_ms = clock_ms()};
	AUTO(target) struct target to = {.db = c, .progress = &progress, .schema = order->schema};
	if (check_schema_name(order->schema, err) != RC_OK ||
		script_run(c, begin_text, "BEGIN", &progress, err) != RC_OK ||
		take_lock(&to, err) != RC_OK || read_state(&to, order, err) != RC_OK)
		return err->rc;
	if (to.is_newer)
		buf_add_str(&done,
			"a later release has migrated the schema; this one works with it, and "
			"changes nothing");
	else if (run_parts(&to, order, &done, err) != RC_OK)
		return err_ctx(err, "schema %s", order->schema);
	enum rc rc = script_run(c, "COMMIT", "COMMIT", &progress, err);
	if (rc == RC_UNAVAILABLE)
		return err_set(err, RC_UNKNOWN,
			"the database session was lost during COMMIT: run it again, it does only "
			"what is missing");
	if (rc != RC_OK)
		return rc;
	if (order->progress != NULL)
		(void)fprintf(order->progress, "%s\n", buf_str(&done));
	const uint32_t version = MAX(to.applied, migrations_newest());
	*ret = (struct migrate_result){version, version - to.applied};
	return RC_OK;
}

enum rc migrate_print(
	struct db_conn *c, const struct migrate_order *order, struct buf *out, struct err *err)
{
	AUTO(buf) struct buf done = {0};
	AUTO(target) struct target to = {.db = c, .script = out, .schema = order->schema};
	enum rc rc = check_schema_name(order->schema, err);
	if (rc == RC_OK && c != NULL)
		rc = read_state(&to, order, err);
	if (rc != RC_OK)
		return rc;
	if (is_current(&to, order)) {
		buf_addf(out, "-- Nothing to do: schema %s is at version %u.\n", order->schema,
			to.applied);
		return RC_OK;
	}
	buf_addf(out,
		"-- Migrations of inboxd " INBOXD_VERSION " for psql.\n\\set ON_ERROR_STOP on\n%s",
		begin_text);
	buf_addf(out, LOCK_SQL("pg_advisory_xact_lock"), order->schema);
	if (c == NULL && order->is_default)
		buf_add_str(out, db_check_default_schema_sql);
	rc = run_parts(&to, order, &done, err);
	buf_add_str(out, "\nCOMMIT;\n");
	return rc;
}

/* ---- the daemon's check --------------------------------------------------------------------- */

static enum rc explain_check(struct db_conn *c, struct err *err)
{
	const char *schema = db_conn_schema(c);
	const enum db_cause cause = db_error_cause(err->sqlstate);
	if (cause == DB_CAUSE_NO_PRIVILEGE)
		return err_set(err, RC_FATAL,
			"schema %s: the role may not use it: run inboxctl migrate --grant-run "
			"ROLE, unless a restore is running",
			schema);
	if (cause == DB_CAUSE_NO_SCHEMA || cause == DB_CAUSE_NO_TABLE ||
		cause == DB_CAUSE_NO_FUNCTION)
		return err_set(err, RC_FATAL,
			"schema %s: it is not there or not complete: run inboxctl migrate, unless "
			"a restore is running",
			schema);
	return err->rc == RC_UNAVAILABLE ? err->rc : err_ctx(err, "schema %s", schema);
}

enum rc migrate_check(struct db_conn *c, struct err *err)
{
	const char *schema = db_conn_schema(c);
	AUTO(free) char *sql =
		xasprintf("SELECT " ROW_COLUMNS ", newest, newest_program, %s.schema_serves(%u) "
			  "FROM %s.migration, (SELECT version AS newest, program AS newest_program "
			  "FROM %s.migration ORDER BY version DESC LIMIT 1) m "
			  "WHERE version IN (0, 1) ORDER BY version LIMIT 1",
			schema, migrations_newest(), schema, schema);
	AUTO(result) struct db_result *res = NULL;
	if (db_exec(c, sql, 0, NULL, true, &res, err) != RC_OK)
		return explain_check(c, err);
	if (db_result_rows(res) == 0)
		return err_set(err, RC_FATAL,
			"schema %s has its tables, but not their rows: wait until the restore has "
			"ended",
			schema);
	const int64_t version = db_result_int(res, 0, 4);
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
