/* SPDX-License-Identifier: MIT */
/* Opens a second session to find what a session waits for, or which settings inboxd overrides. */
#include "db/internal.h"

#include "base/fd.h"

enum db_seen db_look_at(const struct config_database *database, const struct db_conn *c)
{
	AUTO(free) char *sql =
		xasprintf("SELECT 1 FROM pg_catalog.pg_stat_activity WHERE wait_event = 'SyncRep' "
			  "AND usename = current_user AND %d IN (0, pid) LIMIT 1",
			db_conn_backend(c));
	AUTO(result) struct db_result *rows = NULL;
	struct db_conn *other = NULL;
	struct err ignored;
	enum db_seen seen = DB_SEEN_NOTHING;

	if (db_conn_open(database, "inboxd", (struct db_limits){0}, &other, &ignored) != RC_OK)
		return seen;
	other->patience_ms = database->connect_timeout_ms;
	if (db_exec(other, sql, 0, NULL, false, &rows, &ignored) == RC_OK)
		seen = db_result_rows(rows) != 0 ? DB_SEEN_STANDBY : DB_SEEN_OTHER;
	db_conn_close(other);
	return seen;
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
