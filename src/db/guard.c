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
#include "base/hash.h"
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
	for (struct db_statement *s = c->statements.all; s != NULL; s = s->hh.next)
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
	if (!g->is_due || db_is_dropping_statements(c) || c->trial != TRIAL_OFF ||
		c->tx.number < g->since + g->delay)
		return RC_OK;
	for (struct db_statement *s = c->statements.all; s != NULL; s = s->hh.next) {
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
	c->left.has_content = true;
	const enum rc rc = ask(c, buf_str(&texts), buf_str(&names), err);
	c->left.has_content = false;
	/* Without a guard, the statements are only slower. */
	return rc == RC_UNAVAILABLE ? err_ctx(err, "reading the catalog") : RC_OK;
}

void db_guard_begin(struct db_conn *c)
{
	c->guard.began_in = c->tx.number;
	c->guard.doubted = NULL;
	c->guard.is_on = c->guard.statement.text != NULL && !db_is_dropping_statements(c);
}

static void need_guard(struct db_conn *c)
{
	if (c->guard.state != GUARD_NOT_NEEDED)
		return;
	c->guard.state = GUARD_NEEDED;
	c->guard.n_errors = c->statements.n_errors;
}

/* The server may also have refused the guard's text, or a statement that is outdated. */
static bool has_failed(const struct db_conn *c)
{
	const struct db_guard *g = &c->guard;
	return g->state == GUARD_FAILED ||
		(g->state == GUARD_NEEDED &&
			(g->statement.is_refused || g->n_errors != c->statements.n_errors));
}

/* Behind a pooler, a new guard must not get the statements of an earlier one. */
static void parse(struct db_conn *c, struct db_statement *s)
{
	const struct db_guard *g = &c->guard;
	db_send_parse(
		c, s, hash_quick(HASH_QUICK_START + g->failures, bytes_str(g->statement.text)) | 1);
}

/* ---- the statements of handlers -------------------------------------------------------------- */

/* Returns the name of a statement, which it keeps only while the guard covers it.  Behind a pooler
 * it gets one when a transaction has committed after the question for its types. */
static const char *name_of(struct db_conn *c, struct db_statement *s)
{
	struct db_guard *g = &c->guard;
	const bool needs_types = c->link.kind == LINK_KEEPING_POOLER;
	/* A statement that nobody has examined may change what the following ones mean. */
	if (s == NULL || !s->is_covered) {
		g->is_on = false;
		g->is_due |= s != NULL && ++s->uses > 1;
		return NULL;
	}
	if (!g->is_on || s->is_excepted)
		return NULL;
	need_guard(c);
	if (s->parsed_in != 0)
		return s->name;
	/* Only ROLLBACK TO can run now, and the DEALLOCATE in front of its Parse would fail. */
	if (db_tx_state(c) == DB_TX_FAILED)
		return NULL;
	g->must_look = true;
	if (s->described_in == c->tx.number && needs_types)
		return NULL;
	if (!s->has_types && needs_types) {
		s->described_in = c->tx.number;
		db_send_describe(c, AWAIT_CONTEXT, s->text, NULL, s);
		return NULL;
	}
	parse(c, s);
	return s->name;
}

static enum rc note_bad_value(
	struct db_conn *c, void *subject, const PGresult *res, enum rc rc, struct err *)
{
	const char *state = PQresultErrorField(res, PG_DIAG_SQLSTATE);
	if (state != NULL && db_error_is_bad_value(state))
		c->guard.doubted = subject;
	return rc;
}

enum rc db_queue_handlers(
	struct db_conn *c, const char *sql, size_t n, const struct db_value *args, struct err *err)
{
	c->left.is_used = true;
	if (c->link.is_shared && !c->left.may_outlast)
		c->left.may_outlast = strcasestr(sql, "advisory_lock") != NULL ||
			strcasestr(sql, "prepare") != NULL;
	db_lend(c);
	db_refresh_statements(c);
	struct db_statement *s = db_know_statement(c, sql);
	const char *name = name_of(c, s);
	db_send(c,
		(struct db_pending){AWAIT_QUERY,
			.note = name != NULL && n != 0 ? note_bad_value : NULL, .subject = s},
		name, sql, n, args, false);
	return db_is_lost(c) ? db_lost(c, err) : RC_OK;
}

/* Returns the statement if the handler's next use of it has its name, or else NULL. */
static struct db_statement *find_kept(struct db_conn *c, const char *sql)
{
	struct db_statement *s = c->guard.is_on ? db_know_statement(c, sql) : NULL;
	return s != NULL && s->is_covered && !s->is_excepted ? s : NULL;
}

const struct buf *db_kept_types(struct db_conn *c, const char *sql)
{
	const struct db_statement *s = find_kept(c, sql);
	if (s == NULL || !s->has_types)
		return NULL;
	need_guard(c);
	return &s->types;
}

void db_doubt_statement(struct db_conn *c, const char *sql)
{
	c->guard.doubted = find_kept(c, sql);
}

void db_queue_describe(struct db_conn *c, const char *sql)
{
	struct db_statement *s = find_kept(c, sql);
	c->left.has_content = true; /* The handler may have put some into the text. */
	db_lend(c);
	if (db_is_lost(c))
		return;
	db_send_describe(c, AWAIT_QUERY, sql, s != NULL ? name_of(c, s) : NULL, s);
}

/* ---- the end of a transaction ---------------------------------------------------------------- */

static enum rc note_guard(struct db_conn *c, void *, const PGresult *res, enum rc rc, struct err *)
{
	struct db_guard *g = &c->guard;
	if (rc == RC_OK) {
		g->state = has_failed(c) ? GUARD_FAILED : GUARD_NOT_NEEDED;
		g->must_look = false;
	} else if (PQresultErrorField(res, PG_DIAG_SQLSTATE) != NULL) { /* It was not skipped. */
		g->state = GUARD_FAILED;
	}
	return rc;
}

/* The guard reads the catalog when it is planned. */
static void queue_guard(struct db_conn *c)
{
	struct db_statement *s = &c->guard.statement;
	const bool is_named = !c->guard.must_look && !db_is_dropping_statements(c);
	db_hand_back(c);
	if (is_named && s->parsed_in == 0)
		parse(c, s);
	db_send(c, (struct db_pending){AWAIT_QUERY, .note = note_guard}, is_named ? s->name : NULL,
		s->text, 0, NULL, false);
}

void db_queue_guard(struct db_conn *c)
{
	if (c->guard.is_on)
		c->guard.routine_in = c->tx.number;
	c->guard.is_on = false;
	if (has_failed(c)) /* The handler has caught the error of an outdated statement. */
		db_queue_as(c, AWAIT_QUERY, "SELECT pg_catalog.int4div(1, 0)");
	else if (c->guard.state == GUARD_NEEDED)
		queue_guard(c);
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
	for (struct db_statement *s = c->statements.all; s != NULL; s = s->hh.next)
		if (s->is_covered &&
			(c->link.kind == LINK_KEEPING_POOLER ? s->described_in : s->parsed_in) >=
				g->began_in)
			db_forget_parse(s);
	if (has_failed(c) ||
		(g->state == GUARD_NEEDED && g->doubted != NULL && is_locked(c, g->doubted)))
		g->state = GUARD_FAILED;
	g->doubted = NULL;
	if (g->state == GUARD_NEEDED && g->statement.text != NULL) {
		queue_guard(c);
		(void)!db_run(c, &ignored);
	}
	const bool is_changed = has_failed(c) || (g->state == GUARD_NEEDED && db_is_lost(c));
	g->is_on = false;
	g->state = GUARD_NOT_NEEDED;
	if (!is_changed)
		return false;
	const bool was_short = c->tx.number < g->since + g->delay + SHORT_LIFE;
	g->delay = (was_short ? 2 * g->delay : 0) + FIRST_DELAY;
	g->since = c->tx.number;
	g->failures++;
	db_drop_statements(c);
	return true;
}
