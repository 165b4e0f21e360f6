/* SPDX-License-Identifier: MIT */
/* Follows the temporary tables of a connection, and writes the statements that end or hide them. */
#include "relay/session/session.h"
#include "base/catalog.h"
#include "base/fd.h"

#include <inttypes.h>
#include <stdlib.h>

void temp_tables_done(struct temp_tables *t)
{
	free(t->tables);
	*t = (struct temp_tables){0};
}

void temp_tables_begin_list(struct temp_tables *t)
{
	for (size_t i = 0; i < t->n; i++)
		t->tables[i].is_absent = true;
}

/* Returns '?' if the action is uncertain: dynamic SQL may have the table's name and its ON COMMIT
 * in two literals, and a function may rename a table. */
static char on_commit_of(const char *whole_name, const struct dict *created)
{
	AUTO(free) char *name = xstrdup(whole_name);
	effects_keep_ascii(name);
	const char *named = dict_get(created, name), *unnamed = dict_get(created, "");
	const char *letters = named != NULL ? named : unnamed;
	if (letters != NULL && strcmp(letters, ON_COMMIT_PRESERVE) != 0)
		return strlen(letters) == 1 ? letters[0] : '?';
	DICT_EACH (created, p) {
		if (strcmp(p.value, ON_COMMIT_PRESERVE) != 0 &&
			(p.name[0] == '\0' || letters == NULL))
			return '?';
	}
	return *ON_COMMIT_PRESERVE;
}

void temp_tables_note(
	struct temp_tables *t, uint32_t oid, const char *name, const struct dict *created)
{
	size_t i = 0;
	while (i < t->n && t->tables[i].oid != oid)
		i++;
	if (i == t->n) {
		t->tables = xrealloc(t->tables, ++t->n * sizeof t->tables[0]);
		t->tables[i] = (struct temp_table){oid, on_commit_of(name, created), false};
	}
	t->tables[i].is_absent = false;
}

void temp_tables_rollback(struct temp_tables *t)
{
	for (size_t i = 0; i < t->n; i++)
		t->tables[i].is_absent = false;
}

bool temp_tables_commit(struct temp_tables *t, struct commit_actions *actions)
{
	bool is_known = true;
	size_t n = 0;
	for (size_t i = 0; i < t->n; i++) {
		const struct temp_table table = t->tables[i];
		if (table.is_absent)
			continue;
		if (table.on_commit == *ON_COMMIT_DROP) {
			buf_addf(&actions->drop, ",%" PRIu32, table.oid);
			continue;
		}
		if (table.on_commit == *ON_COMMIT_DELETE)
			buf_addf(&actions->delete_rows, ",%" PRIu32, table.oid);
		is_known = is_known && table.on_commit != '?';
		t->tables[n++] = table;
	}
	t->n = n;
	return is_known;
}

/* clang-format off */
/* Only its owner may change a table, and the program may have taken another role since. */
#define DO_BEGIN \
	"DO $$ DECLARE c pg_catalog.record; was pg_catalog.text := pg_catalog.current_setting('role'); BEGIN "
#define AS_OWNER \
	"IF NOT pg_catalog.pg_has_role(session_user, c.owner, 'MEMBER') THEN " \
	"RAISE 'the program goes on after a commit or on another connection, and a SECURITY DEFINER " \
	"function has made a temporary table that only its owner can end: drop it there'; END IF; " \
	"PERFORM pg_catalog.set_config('role', pg_catalog.pg_get_userbyid(c.owner), true); "
#define DO_END "PERFORM pg_catalog.set_config('role', was, true); END $$"
#define IN_SCHEMA \
	"pg_catalog.pg_depend d WHERE d.refobjid" SQL_EQ "pg_catalog.pg_my_temp_schema() " \
	"AND d.refclassid" SQL_EQ "'pg_catalog.pg_namespace'::pg_catalog.regclass"
#define TABLES \
	"SELECT oid, relowner AS owner FROM pg_catalog.pg_class " \
	"WHERE relnamespace" SQL_EQ "pg_catalog.pg_my_temp_schema() "

/* DISCARD TEMP needs no privilege, so it is used if the only temporary objects are the tables to be
 * dropped and their sequences. */
void temp_tables_add_actions(struct buf *sql, struct commit_actions *actions)
{
	buf_addf(sql,
		DO_BEGIN
		"FOR c IN " TABLES "AND oid"
		SQL_EQ "ANY ('{0%s}') AND pg_catalog.pg_relation_size(oid)" SQL_OP(">") "0 LOOP "
		AS_OWNER
		"EXECUTE pg_catalog.concat('TRUNCATE ONLY ', c.oid::pg_catalog.regclass, ' CASCADE'); END LOOP; ",
		buf_str(&actions->delete_rows));
	if (actions->drop.size != 0)
		buf_addf(sql,
			"IF NOT EXISTS (SELECT FROM " IN_SCHEMA " AND d.objid" SQL_NE "ALL ('{0%1$s}') "
			"AND NOT EXISTS (SELECT FROM pg_catalog.pg_depend o WHERE o.classid" SQL_EQ "d.classid "
			"AND o.objid" SQL_EQ "d.objid AND o.refobjid"
			SQL_EQ "ANY ('{0%1$s}') AND o.deptype" SQL_EQ "ANY ('{a, i}'))) "
			"THEN DISCARD TEMP; END IF; "
			"FOR c IN " TABLES "AND oid" SQL_EQ "ANY ('{0%1$s}') LOOP "
			"CONTINUE WHEN NOT EXISTS (SELECT FROM pg_catalog.pg_class WHERE oid" SQL_EQ "c.oid); "
			AS_OWNER
			"EXECUTE pg_catalog.concat('DROP TABLE ', c.oid::pg_catalog.regclass, ' CASCADE'); END LOOP; ",
			buf_str(&actions->drop));
	buf_add_str(sql, DO_END);
	temp_tables_forget_actions(actions);
}

void temp_tables_forget_actions(struct commit_actions *actions)
{
	buf_done(&actions->delete_rows);
	buf_done(&actions->drop);
}

/* A hidden object is called "inboxd", the number of its connection, a space and its real name.  An
 * index or sequence whose name is too long for that keeps its name: PostgreSQL has chosen the name,
 * and chooses another one for the next object.  Tables are dropped before their sequences, and
 * hidden before other tables are shown. */
void temp_tables_add_switch(struct buf *sql, unsigned shown, unsigned wanted, const char *open)
{
	if (open[0] == '\0') {
		buf_add_str(sql, "DISCARD TEMP");
		return;
	}
	buf_addf(sql,
		DO_BEGIN
		"FOR c IN SELECT o.*, m IS NULL AS is_shown, coalesce(m[1]::bigint, %u) AS connection, "
		"coalesce(m[2], 'inboxd%u '" SQL_OP("||") "name) AS other_name FROM ("
		"SELECT tableoid, oid, relname, relowner, CASE WHEN relkind" SQL_EQ "'v' THEN 'VIEW' "
		"WHEN relkind" SQL_EQ "'S' THEN 'SEQUENCE' "
		"WHEN relkind" SQL_EQ "ANY ('{i, I}') THEN 'INDEX' ELSE 'TABLE' END "
		"FROM pg_catalog.pg_class WHERE relnamespace" SQL_EQ "pg_catalog.pg_my_temp_schema() "
		"AND relkind" SQL_NE "'c' UNION ALL "
		"SELECT tableoid, oid, proname, proowner, 'ROUTINE' FROM pg_catalog.pg_proc "
		"WHERE oid" SQL_EQ "ANY (SELECT objid FROM " IN_SCHEMA " AND classid"
		SQL_EQ "pg_proc.tableoid) UNION ALL "
		"SELECT tableoid, oid, typname, typowner, 'TYPE' FROM pg_catalog.pg_type "
		"WHERE oid" SQL_EQ "ANY (SELECT objid FROM " IN_SCHEMA " AND classid" SQL_EQ "pg_type.tableoid)"
		") o (class, oid, name, owner, kind), "
		"pg_catalog.regexp_match(name, '^inboxd([0-9]+) (.*)$') m "
		"ORDER BY m IS NOT NULL, kind" SQL_EQ "'SEQUENCE' LOOP "
		"DECLARE it pg_catalog.text := (pg_catalog.pg_identify_object(c.class, c.oid, 0)).identity; BEGIN "
		"CONTINUE WHEN it IS NULL; "
		"IF c.connection" SQL_NE "ALL ('{-1%s}') THEN CONTINUE WHEN c.kind" SQL_EQ "'INDEX'; " AS_OWNER
		"EXECUTE pg_catalog.concat_ws(' ', 'DROP', c.kind, it, 'CASCADE'); "
		"ELSIF pg_catalog.octet_length(c.other_name)" SQL_OP(">") "63 THEN "
		"CONTINUE WHEN c.kind" SQL_EQ "ANY ('{SEQUENCE, INDEX}'); "
		"RAISE 'the name of a temporary table is too long for a program with several "
		"connections: give it at most 45 bytes'; "
		"ELSIF c.is_shown" SQL_NE "(c.connection" SQL_EQ "%u) THEN " AS_OWNER
		"EXECUTE pg_catalog.concat_ws(' ', 'ALTER', c.kind, it, 'RENAME TO', "
		"pg_catalog.quote_ident(c.other_name)); END IF; END; END LOOP; " DO_END,
		shown, shown, open, wanted);
}
/* clang-format on */
