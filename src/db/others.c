/* SPDX-License-Identifier: MIT */
/* Refuses a pooled session whose settings may change what a handler does.  They may come from the
 * pooler's connect_query, and be meant for everybody, or another client may have left them. */
#include "db/internal.h"

#include "base/fd.h"

/* The excepted settings are the pooler's or inboxd's own, or only limit time.  The server does not
 * list an application's own settings, so their names are taken from the functions, policies and
 * defaults that read them.  An expression is read in its stored form, which needs no lock. */
/* clang-format off */
static const char others_sql[] =
	"SELECT string_agg(DISTINCT name, ', ') FROM ("
	"SELECT name FROM pg_settings WHERE source = 'session' AND "
	"category ~ '^(Client Connection Defaults|Version and Platform)' AND name !~ '_timeout$' AND "
	"name NOT IN ('client_encoding', 'TimeZone', 'DateStyle', 'IntervalStyle', "
	"'standard_conforming_strings', 'extra_float_digits', 'client_min_messages') AND reset_val <> "
	"CASE name WHEN 'search_path' THEN current_setting('inboxd.handler_search_path') ELSE setting END "
	"UNION ALL SELECT 'role' WHERE current_setting('inboxd.handler_role') <> current_setting('role') "
	"UNION ALL SELECT name FROM ("
	"SELECT m[1] FROM pg_proc, regexp_matches(prosrc, 'current_setting\\s*\\(\\s*''+([\\w.]+)', 'gi') m "
	"WHERE oid >= 16384 AND prosrc ILIKE '%current_setting%' UNION "
	"SELECT (SELECT string_agg(chr(b::integer), '') FROM string_to_table(m[1], ' ') b) "
	"FROM (SELECT concat(polqual, polwithcheck) FROM pg_policy UNION ALL "
	"SELECT adbin::text FROM pg_attrdef) e (tree), regexp_matches(tree, "
	"':funcid (?:2077|3294) [^[]*\\[ (?:-?\\d+ ){4}([1-9][\\d ]*) \\]', 'g') m) own (name) "
	"WHERE name ~ '^(?!inboxd\\.)\\w+\\.[\\w.]+$' AND current_setting(name, true) <> '' AND NOT EXISTS ("
	"SELECT FROM pg_db_role_setting, unnest(setconfig) s "
	"WHERE s ILIKE name || '=' || current_setting(name, true))) others";
/* clang-format on */

/* A program with real commits has sessions of its own, as any client of the pool. */
enum rc db_refuse_settings_of_others(struct db_conn *c, struct err *err)
{
	AUTO(result) struct db_result *res = NULL;
	if (!c->is_pooled || !db_is_for_handlers(c->limits) ||
		(c->limits.is_for_programs && c->is_shared))
		return RC_OK;
	db_queue_unlimited(c);
	db_queue(c, others_sql, 0, NULL, false, &res);
	if (db_exec(c, "COMMIT", 0, NULL, false, NULL, err) != RC_OK)
		return err->rc = RC_UNAVAILABLE;
	if (db_result_text(res, 0, 0) == NULL)
		return RC_OK;
	return err_set(err, RC_FATAL,
		"connect_query or another client has set %s in a session of the pooler, and inboxd "
		"cannot know whether that is meant for handlers: give inboxd a pool of its own, "
		"and "
		"its settings by ALTER ROLE … SET",
		db_result_text(res, 0, 0));
}
