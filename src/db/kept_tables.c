/* SPDX-License-Identifier: MIT */
/* Decides which temporary tables may stay for the next message: see clean_session in SQL.
 *
 * CREATE TEMP TABLE IF NOT EXISTS takes a table that is there, whatever its columns are.  So a
 * table stays only if every message would make the same one.  The catalog shows neither that nor ON
 * COMMIT DELETE ROWS, so both are read from the functions and the handler's statements. */
#include "base/catalog.h"
#include "base/fd.h"
#include "db/internal.h"

#include <ctype.h>

enum { DEFINITIONS_MAX = 8192 };

/* Exactly one CREATE or ALTER has the table's name, and that takes nothing from elsewhere. */
/* clang-format off */
static const char tables_to_keep[] =
	"WITH source (text) AS (SELECT $1::text UNION ALL SELECT prosrc FROM pg_proc p "
	"WHERE oid >= 16384 AND prosrc ~* 'create|alter' AND NOT (" CATALOG_IS_OWN_FUNCTION ")), "
	"definition (text) AS MATERIALIZED (SELECT DISTINCT regexp_replace(m[1], '\\s+', ' ', 'g') "
	"FROM source, regexp_matches(text, '\\m(?:create|alter)\\s+([^;]*)', 'gi') m) "
	"SELECT array_agg(lower(m[1]))::text FROM definition d, regexp_match(d.text, "
	"'table (?:if not exists )?(?:pg_temp\\.)?(\\w+) ?\\(.*on commit delete rows', 'i') m "
	"WHERE m IS NOT NULL AND d.text !~* '\\m(like|inherits|select)\\M|%|\\|\\|' AND NOT EXISTS ("
	"SELECT FROM definition o WHERE o.text <> d.text AND o.text ~* ('\\m' || m[1] || '\\M'))";

static const char check_functions[] =
	DB_QUALIFIED "SELECT pg_catalog.int4div(1, pg_catalog.texteq($1, pg_catalog.concat("
	"pg_catalog.count(*), ' ', " CATALOG_STAMP "))::integer) FROM pg_catalog.pg_proc "
	"WHERE oid OPERATOR(pg_catalog.>=) 16384::pg_catalog.oid";
/* clang-format on */

enum rc db_read_tables_to_keep(struct db_conn *c, struct err *err)
{
	struct db_kept_tables *k = &c->tables;
	AUTO(result) struct db_result *res = NULL;
	buf_clear(&k->names);
	if (k->are_there && db_exec(c, "DISCARD TEMP", 0, NULL, false, NULL, err) != RC_OK)
		return err->rc;
	k->are_there = false;
	if (k->is_off || (!c->catalog.deletes_rows && !k->deletes_rows))
		return RC_OK;
	const struct db_value definitions = {.data = buf_str(&k->definitions)};
	db_queue_own_limits(c);
	if (db_exec(c, tables_to_keep, 1, &definitions, true, &res, err) != RC_OK)
		return err->rc;
	if (db_result_text(res, 0, 0) != NULL)
		buf_add_str(&k->names, db_result_text(res, 0, 0));
	return RC_OK;
}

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

void db_queue_check_tables(struct db_conn *c)
{
	if (c->tables.needs_check)
		db_queue_with(c, (struct db_pending){AWAIT_QUERY, .checks_tables = true},
			check_functions, 1, &(struct db_value){.data = c->catalog.functions});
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
