/* SPDX-License-Identifier: MIT */
/* Decides which temporary tables may stay for the next message: see clean_session in SQL.
 *
 * CREATE TEMP TABLE IF NOT EXISTS takes a table that is there, whatever its columns are.  So a
 * table stays only if every message would make the same one.  The catalog shows neither that nor ON
 * COMMIT DELETE ROWS, so both are read from the functions and the handler's statements, in
 * catalog.c.  The guard checks that they still hold. */
#include "db/internal.h"

#include "base/fd.h"

#include <ctype.h>

enum { DEFINITIONS_MAX = 8192 };

const char *db_tables_to_keep(struct db_conn *c)
{
	struct db_kept_tables *k = &c->tables;
	return k->names.size == 0 || k->is_off || c->is_stale || c->trial != NULL
		? NULL
		: buf_str(&k->names);
}

static bool has_word(const char *sql, const char *word)
{
	for (const char *at = sql; (at = strcasestr(at, word)) != NULL; at++)
		if (isspace((unsigned char)at[strlen(word)]))
			return true;
	return false;
}

/* A new definition counts as a changed function. */
void db_note_for_tables(struct db_conn *c, const char *sql)
{
	struct db_kept_tables *k = &c->tables;
	k->needs_check = k->needs_check || k->are_there;
	if (k->is_off || (!has_word(sql, "create") && !has_word(sql, "alter")))
		return;
	AUTO(free) char *entry = xasprintf(";%s;", sql);
	if (strstr(buf_str(&k->definitions), entry) != NULL)
		return;
	buf_add_str(&k->definitions, entry);
	k->is_off = k->definitions.size > DEFINITIONS_MAX;
	k->deletes_rows = k->deletes_rows || strcasestr(sql, "delete rows") != NULL;
	if (k->deletes_rows || c->catalog.deletes_rows) {
		buf_clear(&k->names);
		c->catalog.functions[0] = '\0';
		c->catalog.asked_us = 0;
	}
}

/* An invalid statement may be one that does not expect the table, such as a plain CREATE. */
bool db_blames_tables(struct db_conn *c, struct db_pending p, enum rc rc, const char *state)
{
	struct db_kept_tables *k = &c->tables;
	if (!k->needs_check || (p.checks_tables && rc == RC_OK))
		return k->needs_check = false;
	if (state == NULL || !(p.checks_tables || db_error_is_invalid_statement(state)))
		return false;
	buf_clear(&k->names);
	return true;
}
