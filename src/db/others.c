/* SPDX-License-Identifier: MIT */
/* Refuses a pooled session whose settings may change what a handler does.  They may come from the
 * pooler's connect_query, and be meant for everybody, or another client may have left them. */
#include "db/internal.h"

#include "base/fd.h"

/* The server does not list an application's own settings, so their names are taken from what reads
 * them.  An expression is read in its stored form, which needs no lock. */
/* clang-format off */
static const char names_sql[] =
	"SELECT string_agg(name, ',') FROM ("
	"SELECT m[1] FROM pg_proc, regexp_matches(prosrc, 'current_setting\\s*\\(\\s*''+([\\w.]+)', 'gi') m "
	"WHERE oid >= 16384 AND prosrc ILIKE '%current_setting%' UNION "
	"SELECT (SELECT string_agg(chr(b::integer), '') FROM string_to_table(m[1], ' ') b) FROM ("
	"SELECT concat(polqual, polwithcheck) FROM pg_policy UNION ALL "
	"SELECT adbin::text FROM pg_attrdef UNION ALL "
	"SELECT prosqlbody::text FROM pg_proc WHERE oid >= 16384 UNION ALL "
	"SELECT ev_action::text FROM pg_rewrite WHERE oid >= 16384 UNION ALL "
	"SELECT tgqual::text FROM pg_trigger UNION ALL "
	"SELECT conbin::text FROM pg_constraint WHERE oid >= 16384) e (tree), regexp_matches(tree, "
	"':funcid (?:2077|3294) [^[]*\\[ (?:-?\\d+ ){4}([1-9][\\d ]*) \\]', 'g') m "
	"WHERE tree LIKE '%:funcid 2077 %' OR tree LIKE '%:funcid 3294 %') own (name) "
	"WHERE name COLLATE \"C\" ~ '^(?!inboxd\\.)\\w+\\.[\\w.]+$'";

/* The excepted settings are the pooler's or inboxd's own, or only limit time.  For a setting that
 * is not listed, a local RESET shows the value without the session's. */
static const char others_sql[] =
	"SELECT string_agg(DISTINCT name, ', ') FROM ("
	"SELECT name FROM pg_settings WHERE source = 'session' AND "
	"(category ~ '^(Client Connection Defaults|Version and Platform)' AND name !~ '_timeout$' OR "
	"name = ANY (string_to_array($1, ','))) AND "
	"name NOT IN ('client_encoding', 'TimeZone', 'DateStyle', 'IntervalStyle', "
	"'standard_conforming_strings', 'extra_float_digits', 'client_min_messages') AND reset_val <> "
	"CASE name WHEN 'search_path' THEN current_setting('inboxd.handler_search_path') ELSE setting END "
	"UNION ALL SELECT 'role' WHERE current_setting('inboxd.handler_role') <> current_setting('role') "
	"UNION ALL SELECT n FROM string_to_table($1, ',') n WHERE CASE WHEN current_setting(n, true) <> '' "
	"AND lower(n) NOT IN (SELECT lower(name) FROM pg_settings) "
	"THEN current_setting(n) <> set_config(n, NULL, true) END) others";

/* PostgreSQL looks for a table among the temporary ones first. */
static const char shadows_sql[] =
	"SELECT min(t.relname::text) FROM pg_class t JOIN pg_class c USING (relname) "
	"WHERE t.relnamespace = pg_my_temp_schema() AND t.relkind <> 'i' AND c.relpersistence <> 't'";
/* clang-format on */

enum rc db_meet_others(struct db_conn *c, struct err *err)
{
	AUTO(result) struct db_result *names = NULL, *settings = NULL, *shadow = NULL;
	if (!c->link.is_pooled || !db_is_for_handlers(c->limits))
		return RC_OK;
	db_queue_unlimited(c);
	db_queue(c, names_sql, 0, NULL, false, &names);
	if (db_exec(c, "COMMIT", 0, NULL, false, NULL, err) != RC_OK)
		return err->rc = RC_UNAVAILABLE;
	buf_add(&c->left.own_names, db_result_value(names, 0, 0).data,
		db_result_value(names, 0, 0).size);
	db_queue_unlimited(c); /* Only the first statement sees the session's search_path. */
	db_queue(c, others_sql, 1, &(struct db_value){.data = buf_str(&c->left.own_names)}, false,
		&settings);
	db_queue(c, shadows_sql, 0, NULL, false, &shadow);
	if (db_exec(c, "COMMIT", 0, NULL, false, NULL, err) != RC_OK)
		return err->rc = RC_UNAVAILABLE;
	/* A program with real commits has sessions of its own, as any client of the pool. */
	if (c->limits.is_for_programs && c->link.is_shared)
		return RC_OK;
	if (db_result_text(shadow, 0, 0) != NULL)
		return err_set(err, RC_UNAVAILABLE,
			"another client has left the temporary table %s in a session of the "
			"pooler, "
			"where it hides the real one: drop it, or give inboxd a pool of its own",
			db_result_text(shadow, 0, 0));
	if (db_result_text(settings, 0, 0) == NULL)
		return RC_OK;
	return err_set(err, RC_FATAL,
		"connect_query or another client has set %s in a session of the pooler, and inboxd "
		"cannot know whether that is meant for handlers: give inboxd a pool of its own, "
		"and its settings by ALTER ROLE … SET",
		db_result_text(settings, 0, 0));
}
