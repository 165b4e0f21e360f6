/* SPDX-License-Identifier: MIT */
/* Finds what the callback open has left in the session, such as a time zone.  No message gets it,
 * because the session is cleaned, so the plugin's author must hear of it at once.
 *
 * The server lists the state of the session before and after it is cleaned. */
#include "host/internal.h"

#include "base/fd.h"
#include "config/route.h"

enum { LONGEST_NAME = 128 };

/* pg_settings lacks the role, and an application's own settings.  Their names are searched in $1,
 * and in the functions that set some.  Pgpool-II sets application_name when it uses a session
 * again. */
/* clang-format off */
static const char state_sql[] = DB_QUALIFIED
	"SELECT pg_catalog.concat('the setting ', n), pg_catalog.current_setting(n, true) FROM ("
	"SELECT name FROM pg_catalog.pg_settings WHERE pg_catalog.texteq(source, 'session') "
	"UNION VALUES ('role'), ('session_authorization'), ('application_name') "
	"UNION SELECT m[1] FROM pg_catalog.regexp_matches($1, '\\w+(?:\\.\\w+)+', 'g') m "
	"UNION SELECT m[1] FROM pg_catalog.pg_proc p, pg_catalog.regexp_matches(p.prosrc, "
	"'\\mset(?:_config\\s*\\(\\s*''|\\s+|\\s+session\\s+)(\\w+\\.[\\w.]+)', 'gi') m "
	"WHERE pg_catalog.oidge(p.oid, 16384)) names (n) "
	"WHERE pg_catalog.textne(pg_catalog.current_setting(n, true), '') "
	"UNION ALL SELECT 'a temporary table', '' FROM pg_catalog.pg_class "
	"WHERE pg_catalog.oideq(relnamespace, pg_catalog.pg_my_temp_schema()) "
	"UNION ALL SELECT 'a statement of PREPARE', '' FROM pg_catalog.pg_prepared_statements "
	"WHERE from_sql "
	"UNION ALL SELECT 'a cursor', '' FROM pg_catalog.pg_cursors WHERE is_holdable "
	"UNION ALL SELECT 'a LISTEN', '' FROM pg_catalog.pg_listening_channels() "
	"UNION ALL SELECT 'an advisory lock', objid::pg_catalog.text FROM pg_catalog.pg_locks "
	"WHERE pg_catalog.texteq(locktype, 'advisory') "
	"AND pg_catalog.int4eq(pid, pg_catalog.pg_backend_pid())";
/* clang-format on */

void leftovers_note(struct host *h, const char *sql, size_t n, const struct db_value *values)
{
	buf_addf(&h->opening, "%s ", sql);
	for (const struct db_value *v = values; v < values + n; v++)
		if (v->data != NULL && !v->binary && v->size < LONGEST_NAME)
			buf_addf(&h->opening, "%s ", (const char *)v->data);
}

static bool has_row(const struct db_result *in, const struct db_result *of, size_t row)
{
	for (size_t i = 0; i < db_result_rows(in); i++)
		if (bytes_equal(db_result_value(in, i, 0), db_result_value(of, row, 0)) &&
			bytes_equal(db_result_value(in, i, 1), db_result_value(of, row, 1)))
			return true;
	return false;
}

static enum rc report(const struct host *h, const char *what, struct err *err)
{
	return err_set(err, RC_FATAL,
		"handler \"%s\": open has left %s in the session, but inboxd cleans the session "
		"before each message: put settings into conninfo or ALTER ROLE ... SET; make "
		"anything else in handle, or undo it before open returns",
		h->route->handler, what);
}

enum rc leftovers_check(struct host *h, struct err *err)
{
	AUTO(buf) struct buf texts = h->opening;
	AUTO(result) struct db_result *before = NULL;
	AUTO(result) struct db_result *after = NULL;
	h->opening = (struct buf){0};
	if (texts.size == 0 || !db_is_used(h->db) || config_is_shipped(h->route->handler) ||
		h->traits->holds_transaction)
		return RC_OK;
	const struct db_value names = {.data = buf_str(&texts), .size = texts.size};
	db_queue_wrap(h->db);
	/* The plugin is not refused because the session cannot be examined. */
	if (db_exec(h->db, state_sql, 1, &names, false, &before, err) != RC_OK ||
		db_conn_reset(h->db, err) != RC_OK ||
		db_exec(h->db, state_sql, 1, &names, false, &after, err) != RC_OK)
		return err->rc == RC_UNAVAILABLE ? err->rc : RC_OK;
	for (size_t i = 0; i < db_result_rows(before); i++)
		if (!has_row(after, before, i))
			return report(h, db_result_text(before, i, 0), err);
	return RC_OK;
}
