/* SPDX-License-Identifier: MIT */
/* Follows the temporary tables of a connection, and writes the statements that end or hide them. */
#include "relay/temporary.h"

#include <inttypes.h>
#include <stdlib.h>

void temporary_done(struct temporary *t)
{
	free(t->tables);
	*t = (struct temporary){0};
}

void temporary_begin_list(struct temporary *t)
{
	for (size_t i = 0; i < t->n; i++)
		t->tables[i].is_absent = true;
}

/* A statement that is put together at run time may have its name and its ON COMMIT in two pieces.
 */
static char on_commit_of(const char *name, const struct pairs *created)
{
	const char *named = pairs_get(created, name), *unnamed = pairs_get(created, "");
	const char *letters = named != NULL ? named
		: unnamed != NULL           ? unnamed
					    : ON_COMMIT_PRESERVE;
	bool is_piece = strcmp(letters, ON_COMMIT_PRESERVE) == 0 && unnamed != NULL &&
		strcmp(unnamed, ON_COMMIT_PRESERVE) != 0;
	return strlen(letters) == 1 && !is_piece ? letters[0] : '?';
}

void temporary_note(
	struct temporary *t, uint32_t oid, const char *name, const struct pairs *created)
{
	size_t i = 0;
	while (i < t->n && t->tables[i].oid != oid)
		i++;
	if (i == t->n) {
		t->tables = xrealloc(t->tables, ++t->n * sizeof t->tables[0]);
		t->tables[i] = (struct temporary_table){oid, on_commit_of(name, created), false};
	}
	t->tables[i].is_absent = false;
}

void temporary_rollback(struct temporary *t)
{
	for (size_t i = 0; i < t->n; i++)
		t->tables[i].is_absent = false;
}

bool temporary_commit(struct temporary *t, struct commit_actions *actions)
{
	bool is_known = true;
	size_t n = 0;
	for (size_t i = 0; i < t->n; i++) {
		const struct temporary_table table = t->tables[i];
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

/* Only its owner may change a table, and the program may have taken another role since. */
#define DO_BEGIN "DO $$ DECLARE c record; was text := pg_catalog.current_setting('role'); BEGIN "
#define AS_OWNER \
	"PERFORM pg_catalog.set_config('role', pg_catalog.pg_get_userbyid(c.relowner), true); "
#define DO_END "PERFORM pg_catalog.set_config('role', was, true); END $$"
#define IS_THERE "CONTINUE WHEN NOT EXISTS (SELECT FROM pg_catalog.pg_class WHERE oid = c.oid); "
#define TEMPORARY "pg_catalog.pg_class WHERE relnamespace = pg_catalog.pg_my_temp_schema() "

void temporary_add_actions(struct buf *sql, struct commit_actions *actions)
{
	buf_addf(sql,
		DO_BEGIN "FOR c IN SELECT oid, relowner FROM " TEMPORARY "AND oid IN (0%s) "
			 "AND pg_catalog.pg_relation_size(oid) > 0 LOOP " AS_OWNER
			 "EXECUTE 'TRUNCATE ONLY ' || c.oid::pg_catalog.regclass || ' CASCADE'; "
			 "END LOOP; "
			 "FOR c IN SELECT oid, relowner FROM " TEMPORARY
			 "AND oid IN (0%s) LOOP " IS_THERE AS_OWNER
			 "EXECUTE 'DROP TABLE ' || c.oid::pg_catalog.regclass || ' CASCADE'; "
			 "END LOOP; " DO_END,
		buf_str(&actions->delete_rows), buf_str(&actions->drop));
	temporary_forget_actions(actions);
}

void temporary_forget_actions(struct commit_actions *actions)
{
	buf_done(&actions->delete_rows);
	buf_done(&actions->drop);
}

/* A hidden table is called "inboxd", the number of its connection, a blank and its own name.  An
 * index or sequence whose name is too long for that stays: PostgreSQL has chosen that name, and
 * chooses another one for the next.  Tables are dropped before their sequences, and hidden before
 * others are shown. */
void temporary_add_switch(struct buf *sql, unsigned shown, unsigned wanted, const char *open)
{
	if (open[0] == '\0') {
		buf_add_str(sql, "DISCARD TEMP");
		return;
	}
	buf_addf(sql,
		DO_BEGIN
		"FOR c IN SELECT oid, relowner, relkind, m IS NULL AS is_shown, "
		"coalesce(m[1]::bigint, %u) AS owner, "
		"coalesce(m[2], 'inboxd%u ' || relname) AS other_name "
		"FROM pg_catalog.pg_class, "
		"pg_catalog.regexp_match(relname, '^inboxd([0-9]+) (.*)$') m "
		"WHERE relnamespace = pg_catalog.pg_my_temp_schema() "
		"AND relkind IN ('r', 'p', 'v', 'S', 'i', 'I') "
		"ORDER BY m IS NOT NULL, relkind = 'S' LOOP " IS_THERE
		"IF c.owner NOT IN (-1%s) THEN CONTINUE WHEN c.relkind IN ('i', 'I'); " AS_OWNER
		"EXECUTE 'DROP ' || CASE c.relkind WHEN 'v' THEN 'VIEW ' WHEN 'S' THEN 'SEQUENCE ' "
		"ELSE 'TABLE ' END || c.oid::pg_catalog.regclass || ' CASCADE'; "
		"ELSIF pg_catalog.octet_length(c.other_name) > 63 THEN "
		"CONTINUE WHEN c.relkind IN ('S', 'i', 'I'); "
		"RAISE 'the name of a temporary table is too long for a program with several "
		"connections: give it at most 45 bytes'; "
		"ELSIF c.is_shown <> (c.owner = %u) THEN " AS_OWNER
		"EXECUTE 'ALTER TABLE ' || c.oid::pg_catalog.regclass || ' RENAME TO ' || "
		"pg_catalog.quote_ident(c.other_name); END IF; END LOOP; " DO_END,
		shown, shown, open, wanted);
}
