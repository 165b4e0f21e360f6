/* SPDX-License-Identifier: MIT */
/* Opens a second session to find what a session waits for, or which settings inboxd overrides. */
#include "db/internal.h"

#include "base/clock.h"
#include "base/fd.h"
#include "base/utf8.h"

#include <inttypes.h>

/* Any role may read these columns of other sessions.  A prepared transaction has the pid 0. */
static const char holder_sql[] =
	"WITH RECURSIVE chain (pid) AS (SELECT $1::integer UNION "
	"SELECT next FROM chain, pg_catalog.unnest(pg_catalog.pg_blocking_pids(pid)) AS next), "
	"holder AS MATERIALIZED (SELECT pid, pg_catalog.concat(pid, ':', ("
	"SELECT virtualtransaction FROM pg_catalog.pg_locks l WHERE l.pid = chain.pid LIMIT 1)) "
	"AS id FROM chain WHERE pid <> $1 AND pg_catalog.pg_blocking_pids(pid) = '{}' "
	"ORDER BY pid LIMIT 1) "
	"SELECT id, CASE pid WHEN 0 THEN 'a prepared transaction' ELSE pg_catalog.format("
	"'session %s (role %s, application \"%s\")', pid, usename, application_name) END, "
	"CASE WHEN pg_catalog.strpos($2, pg_catalog.concat(' ', id, ' ')) > 0 AND "
	"application_name IS DISTINCT FROM "
	"(SELECT application_name FROM pg_catalog.pg_stat_activity WHERE pid = $1) "
	"THEN pg_catalog.pg_cancel_backend($1) END "
	"FROM holder LEFT JOIN pg_catalog.pg_stat_activity USING (pid)";

/* A session belongs to the role of its login, which ALTER ROLE ... SET role hides. */
static enum rc exec_as_login(struct db_conn *c, const char *sql, size_t n,
	const struct db_value *args, struct db_result **ret)
{
	struct err ignored;
	db_queue_once(c, "SELECT pg_catalog.set_config('role', 'none', true)", NULL);
	return db_exec(c, sql, n, args, false, ret, &ignored);
}

static bool find_holder(
	struct db_conn *other, struct db_conn *c, const char *to_cancel, struct db_holder *ret)
{
	AUTO(result) struct db_result *rows = NULL;
	AUTO(free) char *pid = xasprintf("%d", db_conn_backend(c));
	const struct db_value args[] = {{.data = pid}, {.data = to_cancel}};
	if (db_conn_backend(c) == 0 || exec_as_login(other, holder_sql, 2, args, &rows) != RC_OK ||
		db_result_rows(rows) == 0)
		return false;
	utf8_clean(db_result_value(rows, 0, 0), ret->transaction, sizeof ret->transaction);
	utf8_clean(db_result_value(rows, 0, 1), ret->name, sizeof ret->name);
	c->has_cancelled |= db_result_text(rows, 0, 2) != NULL;
	return true;
}

bool db_has_cancelled(const struct db_conn *c)
{
	return c->has_cancelled;
}

enum db_seen db_look_at(const struct config_database *database, struct db_conn *c,
	const char *to_cancel, struct db_holder *ret)
{
	AUTO(free) char *sql =
		xasprintf("SELECT 1 FROM pg_catalog.pg_stat_activity WHERE wait_event = 'SyncRep' "
			  "AND usename = current_user AND %d IN (0, pid) LIMIT 1",
			db_conn_backend(c));
	AUTO(result) struct db_result *rows = NULL;
	struct db_conn *other = NULL;
	struct err ignored;
	enum db_seen seen = DB_SEEN_NOTHING;

	struct config_database same = *database;
	same.schema = c->schema_name; /* Looking for it could wait for the same lock. */
	if (db_conn_open(&same, "inboxd", (struct db_limits){0}, &other, &ignored) != RC_OK)
		return seen;
	other->patience_ms = database->connect_timeout_ms;
	if (exec_as_login(other, sql, 0, NULL, &rows) == RC_OK)
		seen = db_result_rows(rows) != 0 ? DB_SEEN_STANDBY : DB_SEEN_OTHER;
	if (seen == DB_SEEN_OTHER && find_holder(other, c, to_cancel, ret))
		seen = DB_SEEN_LOCK;
	db_conn_close(other);
	return seen;
}

struct db_orphan db_orphan_of(const struct db_conn *c)
{
	return (struct db_orphan){c->is_lost ? c->backend : 0, c->opened_ms};
}

/* A later session may have got the pid.  Ending the wait for a standby would show a commit that a
 * failover can undo. */
void db_end_orphan(struct db_conn *c, struct db_orphan orphan)
{
	static const char sql[] =
		"SELECT pg_catalog.pg_terminate_backend(pid) FROM pg_catalog.pg_stat_activity "
		"WHERE pid = $1::integer AND usename = session_user AND "
		"application_name = pg_catalog.current_setting('application_name') AND "
		"backend_start <= pg_catalog.clock_timestamp() - $2::float8 * '1 ms'::interval AND "
		"wait_event IS DISTINCT FROM 'SyncRep'";
	AUTO(free) char *pid = xasprintf("%d", orphan.backend);
	AUTO(free) char *age_ms = xasprintf("%" PRIu64, clock_ms() - orphan.opened_ms);
	const struct db_value args[] = {{.data = pid}, {.data = age_ms}};
	if (orphan.backend != 0)
		(void)exec_as_login(c, sql, 2, args, NULL);
}

enum rc db_is_set_read_only(const struct config_database *database, bool *ret, struct err *err)
{
	static const char sql[] =
		"SELECT FROM pg_catalog.pg_settings WHERE name = 'default_transaction_read_only' "
		"AND setting = 'on' AND source NOT IN ('user', 'database user', 'client', "
		"'session')";
	AUTO(result) struct db_result *rows = NULL;
	struct config_database any_schema = *database;
	struct db_conn *bare = NULL;
	any_schema.schema = UNCONST("public"); /* It need not be looked for. */
	any_schema.connect_timeout_ms = 3000;  /* A full pool lets a new session wait. */
	if (db_conn_open(&any_schema, "inboxd", (struct db_limits){.is_bare = true}, &bare, err) !=
		RC_OK)
		return err->rc;
	bare->patience_ms = any_schema.connect_timeout_ms;
	const enum rc rc = db_exec(bare, sql, 0, NULL, false, &rows, err);
	db_conn_close(bare);
	if (rc == RC_OK)
		*ret = db_result_rows(rows) != 0;
	return rc;
}

enum rc db_find_overrides(const struct config_database *database, struct db_limits limits,
	void (*found)(void *arg, const char *name, const char *theirs, const char *ours), void *arg,
	struct err *err)
{
	const struct db_limits bare = {
		.statement_ms = limits.statement_ms, .is_for_handlers = true, .is_bare = true};
	struct db_conn *c;
	if (db_conn_open(database, "inboxd --check", bare, &c, err) != RC_OK)
		return err->rc;
	enum rc rc = db_compare_settings(c, database, limits, found, arg, err);
	db_conn_close(c);
	return rc;
}
