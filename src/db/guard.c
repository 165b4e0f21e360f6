/* SPDX-License-Identifier: MIT */
/* Lets the statements of handlers stay prepared, and notices when they must be prepared again.
 *
 * After a change of a table, PostgreSQL replans a prepared statement, but keeps the types of its
 * parameters.  A value for a column that was a date would still lose its time of day.  So one more
 * statement, the guard, follows the work while that holds its locks.  It fails unless each name in
 * the statements means what it meant before they were prepared.  Then the message runs again.
 *
 * A statement that the guard does not cover yet is parsed each time. */
#include "db/internal.h"

#include "base/catalog.h"
#include "base/fd.h"
#include "base/json.h"
#include "base/sql.h"

#include <stdio.h>

/* A guard that fails within so many transactions makes the next one wait longer.  The handler
 * itself may be changing what names mean. */
enum { SHORT_LIFE = 1000, FIRST_DELAY = 2 };

static void add_names(const char *sql, struct buf *json)
{
	struct sql_cursor c = {.text = bytes_str(sql), .is_standard = true};
	char name[SQL_NAME_MAX];
	for (struct bytes word; (word = sql_next_word(&c)).size != 0;) {
		if (word.data[0] != '"' && (word.data[0] < 'A' || word.data[word.size - 1] == '\''))
			continue;
		sql_name(word, name);
		buf_add_byte(json, json->size == 0 ? '[' : ',');
		json_add_string(json, bytes_str(name));
	}
}

/* A generic plan locks all partitions of a table that it scans, and would wait for the maintenance
 * of any.  The target of an INSERT is not scanned. */
static bool scans_any(const char *sql, const char *parents)
{
	struct sql_cursor c = {.text = bytes_str(sql), .is_standard = true};
	char name[SQL_NAME_MAX], line[SQL_NAME_MAX + 2];
	bool is_target = false;
	for (struct bytes word; parents != NULL && (word = sql_next_word(&c)).size != 0;) {
		sql_name(word, name);
		(void)snprintf(line, sizeof line, "\n%s\n", name);
		if (!is_target && strstr(parents, line) != NULL)
			return true;
		is_target = strcmp(name, "insert") == 0 ||
			(is_target && strstr("\n(\nselect\ntable\n", line) == NULL);
	}
	return false;
}

/* Sets the text of the guard, unless the server finds that no statement can stay prepared. */
static enum rc ask(struct db_conn *c, const char *texts, const char *names, struct err *err)
{
	AUTO(result) struct db_result *parts = NULL;
	AUTO(result) struct db_result *meaning = NULL;
	const struct db_value args[] = {{.data = texts}, {.data = names}};
	db_queue_own_limits(c);
	if (db_exec(c,
		    db_sql(c,
			    DB_QUALIFIED "SELECT * FROM @.guard_parts($1, $2, "
					 "pg_catalog.current_schemas(true))"),
		    2, args, false, &parts, err) != RC_OK)
		return err->rc;
	const char *is_changed = db_result_text(parts, 0, 0), *lookup = db_result_text(parts, 0, 1);
	if (is_changed == NULL)
		return RC_OK;
	for (struct db_statement *s = c->statements; s != NULL; s = s->hh.next)
		s->is_excepted = s->is_covered &&
			(sql_has_present_literal(s->text) ||
				scans_any(s->text, db_result_text(parts, 0, 2)));
	AUTO(free) char *look =
		xasprintf(DB_QUALIFIED "SELECT pg_catalog.quote_literal(%s)", lookup);
	db_queue_once(c, look, &meaning);
	if (db_run(c, err) != RC_OK)
		return err->rc;
	c->guard.statement.text =
		xasprintf("%sSELECT WHERE CASE WHEN %s OR pg_catalog.textne(%s, %s) "
			  "THEN %s.refuse_statements() END",
			SQL_FOR_PRIMARY, is_changed, lookup, db_result_text(meaning, 0, 0),
			buf_str(&c->schema));
	return RC_OK;
}

enum rc db_guard_refresh(struct db_conn *c, struct err *err)
{
	struct db_guard *g = &c->guard;
	AUTO(buf) struct buf texts = {0}, names = {0};
	if (!g->is_due || c->is_stale || c->trial != NULL || c->transaction < g->since + g->delay)
		return RC_OK;
	for (struct db_statement *s = c->statements; s != NULL; s = s->hh.next) {
		if (s->uses < 2)
			continue;
		db_forget_parse(s);
		s->is_covered = true;
		buf_addf(&texts, "%s;", s->text);
		add_names(s->text, &names);
	}
	buf_add_byte(&names, ']');
	free(g->statement.text);
	g->statement.text = NULL;
	g->statement.parsed_in = 0;
	g->is_due = false;
	c->has_content = true;
	const enum rc rc = ask(c, buf_str(&texts), buf_str(&names), err);
	c->has_content = false;
	/* Without a guard, the statements are only slower. */
	return rc == RC_UNAVAILABLE ? err_ctx(err, "reading the catalog") : RC_OK;
}

void db_guard_begin(struct db_conn *c)
{
	c->guard.began_in = c->transaction;
	c->guard.doubted = NULL;
	c->guard.is_on = c->guard.statement.text != NULL && !c->is_stale;
}

/* Fails if temporary tables have stayed whose definitions may have changed. */
static void queue_check_of_tables(struct db_conn *c)
{
	/* clang-format off */
	static const char check_functions[] =
		DB_QUALIFIED "SELECT pg_catalog.int4div(1, pg_catalog.texteq($1, pg_catalog.concat("
		"pg_catalog.count(*), ' ', " CATALOG_STAMP "))::integer) FROM pg_catalog.pg_proc "
		"WHERE oid OPERATOR(pg_catalog.>=) 16384::pg_catalog.oid";
	/* clang-format on */
	if (c->tables.needs_check)
		db_queue_with(c, (struct db_pending){AWAIT_QUERY, .checks_tables = true},
			check_functions, 1, &(struct db_value){.data = c->catalog.functions});
}

void db_queue_guard(struct db_conn *c)
{
	if (c->guard.is_on)
		c->guard.routine_in = c->transaction;
	c->guard.is_on = false;
	if (c->guard.has_failed) /* The handler has caught the error of an outdated statement. */
		db_queue_as(c, AWAIT_QUERY, "SELECT pg_catalog.int4div(1, 0)");
	else if (c->guard.is_needed)
		db_queue_guard_statement(c);
	queue_check_of_tables(c);
}

/* The server reads the parameters of a prepared statement before it waits for any lock.  So a value
 * for the new type fails while ALTER TABLE runs, and the guard cannot see that change yet.  The
 * next try parses the statement, and so waits. */
static bool is_locked(struct db_conn *c, const struct db_statement *s)
{
	struct err err;
	size_t n;
	db_queue(c, DB_QUALIFIED "SELECT pg_catalog.set_config('lock_timeout', '1', true)", 0, NULL,
		false, NULL);
	return db_prepare(c, s->text, NULL, 0, &n, &err) != RC_OK &&
		db_error_is_lock_timeout(err.sqlstate);
}

bool db_guard_finds_change(struct db_conn *c)
{
	struct db_guard *g = &c->guard;
	struct err ignored;
	/* The rollback may have undone the settings under which a statement has got its types. */
	for (struct db_statement *s = c->statements; s != NULL; s = s->hh.next)
		if (s->is_covered &&
			(c->link == LINK_KEEPING_POOLER ? s->described_in : s->parsed_in) >=
				g->began_in)
			db_forget_parse(s);
	if (g->is_needed && !g->has_failed && g->doubted != NULL)
		g->has_failed = is_locked(c, g->doubted);
	g->doubted = NULL;
	if (g->is_needed && !g->has_failed && g->statement.text != NULL) {
		db_queue_guard_statement(c);
		(void)!db_run(c, &ignored);
	}
	if (c->tables.needs_check && !g->has_failed) {
		queue_check_of_tables(c);
		(void)!db_run(c, &ignored);
	}
	const bool has_failed = g->has_failed || (g->is_needed && c->is_lost);
	g->is_on = g->is_needed = g->has_failed = c->tables.needs_check = false;
	if (!has_failed)
		return false;
	const bool was_short = c->transaction < g->since + g->delay + SHORT_LIFE;
	g->delay = (was_short ? 2 * g->delay : 0) + FIRST_DELAY;
	g->since = c->transaction;
	g->failures++;
	db_drop_statements(c);
	return true;
}
