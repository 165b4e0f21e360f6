/* SPDX-License-Identifier: MIT */
/* Statements that travel together, and their results in order. */
#include "db/internal.h"

#include "base/catalog.h"
#include "base/clock.h"
#include "base/fd.h"
#include "base/hash.h"

#include <assert.h>
#include <inttypes.h>
#include <stdio.h>

/* Beyond so many texts a handler is making them up; further ones are parsed each time. */
enum { MOST_STATEMENTS = 256 };
enum { SHORT_TEXT = 50 };
enum { FOUND_NAMES = 1, KEPT_TABLES = 2 }; /* The SQL function clean_session returns these bits. */

/* A struct db_result is a PGresult. */
static PGresult *pg_result(const struct db_result *r)
{
	return UNCONST(r);
}

/* sent: what libpq returned when it was given the request. */
static void await(struct db_conn *c, int sent, struct db_pending p)
{
	c->is_lost = c->is_lost || sent != 1;
	if (c->pending_n == c->pending_cap) {
		c->pending_cap = c->pending_cap != 0 ? 2 * c->pending_cap : 64;
		c->pending = xrealloc(c->pending, c->pending_cap * sizeof *c->pending);
	}
	c->pending[c->pending_n++] = p;
	c->queries_pending += p.kind == AWAIT_QUERY;
}

static struct db_pending pop(struct db_conn *c)
{
	assert(c->pending_taken < c->pending_n);
	struct db_pending p = c->pending[c->pending_taken++];
	if (c->pending_taken == c->pending_n)
		c->pending_taken = c->pending_n = 0;
	c->queries_pending -= p.kind == AWAIT_QUERY;
	return p;
}

size_t db_queued(const struct db_conn *c)
{
	return c->queries_pending;
}

static struct db_statement *know_statement(struct db_conn *c, const char *sql)
{
	struct db_statement *s = c->last_statement;
	if (s != NULL && strcmp(s->text, sql) == 0)
		return s;
	HASH_FIND_STR(c->statements, sql, s);
	if (s == NULL && HASH_COUNT(c->statements) < MOST_STATEMENTS) {
		s = xcalloc(1, sizeof *s);
		s->text = xstrdup(sql);
		HASH_ADD_KEYPTR(hh, c->statements, s->text, strlen(s->text), s);
	}
	if (s != NULL)
		c->last_statement = s;
	return s;
}

void db_forget_statements(struct db_conn *c)
{
	struct db_statement *s, *next;
	HASH_ITER (hh, c->statements, s, next) {
		HASH_DEL(c->statements, s); /* NOLINT(clang-analyzer-unix.Malloc): not freed */
		free(s->text);
		buf_done(&s->types);
		free(s);
	}
	free(c->guard.statement.text);
	c->guard.statement = (struct db_statement){0};
	c->guard.is_due = false;
	c->guard.doubted = NULL;
	c->last_statement = NULL;
	c->is_stale = false;
}

void db_drop_statements(struct db_conn *c)
{
	c->is_stale = true;
}

bool db_is_dropping_statements(const struct db_conn *c)
{
	return c->is_stale;
}

/* Between transactions, after a statement was found stale: deallocates all that the server has
 * parsed.  A shared session has the statements of others, too, so there new names must do until the
 * server has refused one.  PgBouncer notices DEALLOCATE ALL, and parses them again. */
static void refresh_statements(struct db_conn *c)
{
	static const char only_ours[] =
		DB_QUALIFIED "DO $$ DECLARE n pg_catalog.text; BEGIN FOR n IN SELECT name FROM "
			     "pg_catalog.pg_prepared_statements WHERE name OPERATOR(pg_catalog.~) "
			     "'^" DB_NAME_PREFIX "[0-9]+$' LOOP "
			     "EXECUTE pg_catalog.format('DEALLOCATE %I', n); END LOOP; END $$";
	struct err ignored; /* what stays does no harm: no name is used again */
	if (!c->is_stale || c->pending_n != 0 || PQtransactionStatus(c->pg) != PQTRANS_IDLE)
		return;
	const bool was_keeping = c->keeps_statements;
	db_forget_statements(c);
	c->keeps_statements = false;
	if (was_keeping && (!c->is_shared || c->has_failed_statement))
		(void)!db_exec(c,
			c->limits.is_for_programs && !c->is_shared ? only_ours
								   : DB_QUALIFIED "DEALLOCATE ALL",
			0, NULL, false, NULL, &ignored);
	c->keeps_statements = was_keeping;
	c->has_failed_statement = false;
}

static void give_name(struct db_conn *c, struct db_statement *s)
{
	(void)snprintf(s->name, sizeof s->name, DB_NAME_PREFIX "%" PRIu64, c->names_used++);
}

/* A pooler parses a statement again in any process and at any time, and its clients share those
 * with equal texts and types.  So a handler's statement is given the types that the guard covers,
 * and a comment that changes with the guard.  A name cannot be used twice there. */
static void parse_for_pooler(struct db_conn *c, struct db_statement *s)
{
	const struct db_guard *g = &c->guard;
	AUTO(buf) struct buf text = {0};
	buf_add_str(&text, s->text);
	if (s->is_covered || s == &g->statement)
		buf_addf(&text, "\n/* inboxd %" PRIx64 " */",
			hash_quick(HASH_QUICK_START + g->failures, bytes_str(g->statement.text)));
	give_name(c, s);
	await(c,
		PQsendPrepare(c->pg, s->name, buf_str(&text), (int)(s->types.size / sizeof(Oid)),
			(const Oid *)(void *)s->types.data),
		(struct db_pending){AWAIT_PREPARE, s});
}

/* Sends it to be parsed under its name, in the place of what may have that name. */
static void parse(struct db_conn *c, struct db_statement *s)
{
	char deallocate[sizeof "DEALLOCATE " + sizeof s->name];
	s->parsed_in = c->transaction;
	if (c->link == LINK_KEEPING_POOLER) {
		parse_for_pooler(c, s);
		return;
	}
	if (s->name[0] == '\0')
		give_name(c, s);
	(void)snprintf(deallocate, sizeof deallocate, "DEALLOCATE %s", s->name);
	if (s->is_there)
		await(c, PQsendQueryParams(c->pg, deallocate, 0, NULL, NULL, NULL, NULL, 0),
			(struct db_pending){AWAIT_DEALLOCATE, s});
	await(c, PQsendPrepare(c->pg, s->name, s->text, 0, NULL),
		(struct db_pending){AWAIT_PREPARE, s});
	s->has_types = false;
}

/* Queues the question for the types of a statement.  name: NULL parses the text for this time only.
 * s gets the answer, unless it is NULL. */
static void describe(struct db_conn *c, enum db_awaited kind, const char *sql, const char *name,
	struct db_statement *s)
{
	if (name == NULL)
		await(c, PQsendPrepare(c->pg, "", sql, 0, NULL),
			(struct db_pending){AWAIT_PREPARE});
	await(c, PQsendDescribePrepared(c->pg, name != NULL ? name : ""),
		(struct db_pending){kind, s});
}

/* A handler's statement keeps its name only while the guard covers it: see guard.c.  Behind a
 * pooler it gets one when a transaction has committed after the question for its types. */
static const char *prepare_guarded(struct db_conn *c, struct db_statement *s)
{
	struct db_guard *g = &c->guard;
	const bool needs_types = c->link == LINK_KEEPING_POOLER;
	/* A statement that nobody has examined may change what the following ones mean. */
	if (s == NULL || !s->is_covered) {
		g->is_on = false;
		g->is_due |= s != NULL && ++s->uses > 1;
		return NULL;
	}
	if (!g->is_on || s->is_excepted)
		return NULL;
	g->is_needed = true;
	if (s->parsed_in != 0)
		return s->name;
	g->must_look = true;
	if (s->described_in == c->transaction && needs_types)
		return NULL;
	if (!s->has_types && needs_types) {
		s->described_in = c->transaction;
		describe(c, AWAIT_CONTEXT, s->text, NULL, s);
		return NULL;
	}
	parse(c, s);
	return s->name;
}

/* The name under which the server has the statement; NULL: it parses the text for this time only.
 */
static const char *prepare(struct db_conn *c, const char *sql, bool is_handlers)
{
	refresh_statements(c);
	struct db_statement *s =
		c->keeps_statements && !c->is_stale && !c->is_lost ? know_statement(c, sql) : NULL;
	if (is_handlers)
		return prepare_guarded(c, s);
	if (s != NULL && s->is_covered) /* A handler has the same text. */
		return NULL;
	/* PgBouncer sends each named statement in a packet of its own, which costs more than
	 * parsing a BEGIN or COMMIT. */
	if (c->link == LINK_KEEPING_POOLER && strnlen(sql, SHORT_TEXT) < SHORT_TEXT)
		return NULL;
	if (s != NULL && s->parsed_in == 0)
		parse(c, s);
	return s != NULL ? s->name : NULL;
}

/* Returns the text to send for a statement of ours.  It may be in memory. */
static const char *for_primary(const char *sql, struct buf *memory)
{
	if (strncmp(sql, "SELECT ", 7) != 0 && strncmp(sql, "WITH ", 5) != 0)
		return sql;
	buf_add_str(memory, SQL_FOR_PRIMARY);
	buf_add_str(memory, sql);
	return buf_str(memory);
}

/* Nothing follows a statement that could not be sent, so no COMMIT is executed without it. */
static void queue(struct db_conn *c, struct db_pending p, const char *sql, bool is_handlers,
	size_t n, const struct db_value *args, bool binary_result)
{
	const char *values[DB_PARAMETERS_MAX];
	int lengths[DB_PARAMETERS_MAX];
	int formats[DB_PARAMETERS_MAX];
	size_t size = 0;
	const char *name = prepare(c, sql, is_handlers);

	assert(n <= DB_PARAMETERS_MAX);
	p.kept = is_handlers && name != NULL && n != 0 ? c->last_statement : NULL;
	if (c->is_lost)
		return;
	for (size_t i = 0; i < n; i++) {
		values[i] = args[i].data;
		lengths[i] = (int)args[i].size;
		formats[i] = args[i].binary;
		size += args[i].size;
	}
	int sent = name != NULL
		? PQsendQueryPrepared(c->pg, name, (int)n, values, lengths, formats, binary_result)
		: PQsendQueryParams(
			  c->pg, sql, (int)n, NULL, values, lengths, formats, binary_result);
	await(c, sent, p);
	c->is_lost = c->is_lost || !db_limit_unsent(c, size);
}

static void queue_own(struct db_conn *c, struct db_pending p, const char *sql, size_t n,
	const struct db_value *args, bool binary_result)
{
	AUTO(buf) struct buf memory = {0};
	queue(c, p, for_primary(sql, &memory), false, n, args, binary_result);
}

void db_queue_as(struct db_conn *c, enum db_awaited kind, const char *sql)
{
	queue_own(c, (struct db_pending){kind}, sql, 0, NULL, false);
}

void db_queue_with(struct db_conn *c, struct db_pending p, const char *sql, size_t n,
	const struct db_value *args)
{
	queue_own(c, p, sql, n, args, false);
}

static void queue_context(struct db_conn *c, const char *sql)
{
	if (sql != NULL)
		db_queue_as(c, AWAIT_CONTEXT, sql);
}

void db_hand_back(struct db_conn *c)
{
	queue_context(c, db_context_leave(c));
}

void db_lend(struct db_conn *c)
{
	db_hand_back(c);
	c->is_lent = true;
}

void db_queue_once(struct db_conn *c, const char *sql, struct db_result **ret)
{
	AUTO(buf) struct buf memory = {0}, marked = {0};
	refresh_statements(c);
	queue_context(c, db_context_enter(c, &sql, &memory));
	if (c->is_lost)
		return;
	sql = for_primary(sql, &marked);
	await(c, PQsendQueryParams(c->pg, sql, 0, NULL, NULL, NULL, NULL, 0),
		(struct db_pending){AWAIT_QUERY, .ret = ret});
}

/* The guard reads the catalog when it is planned. */
void db_queue_guard_statement(struct db_conn *c)
{
	struct db_statement *s = &c->guard.statement;
	const bool is_named = !c->guard.must_look && !c->is_stale;
	db_hand_back(c);
	if (is_named && s->parsed_in == 0)
		parse(c, s);
	await(c,
		is_named ? PQsendQueryPrepared(c->pg, s->name, 0, NULL, NULL, NULL, 0)
			 : PQsendQueryParams(c->pg, s->text, 0, NULL, NULL, NULL, NULL, 0),
		(struct db_pending){AWAIT_QUERY, .guards = true});
}

void db_queue(struct db_conn *c, const char *sql, size_t n, const struct db_value *args,
	bool binary_result, struct db_result **ret)
{
	AUTO(buf) struct buf memory = {0};
	refresh_statements(c); /* Its round trip would end the context. */
	queue_context(c, db_context_enter(c, &sql, &memory));
	queue_own(c, (struct db_pending){AWAIT_QUERY, .ret = ret}, sql, n, args, binary_result);
}

void db_queue_in_context(struct db_conn *c, const char *sql, size_t n, const struct db_value *args)
{
	AUTO(buf) struct buf memory = {0};
	queue_context(c, db_context_enter(c, &sql, &memory));
	queue_own(c, (struct db_pending){AWAIT_CONTEXT}, sql, n, args, false);
}

enum rc db_queue_handlers(
	struct db_conn *c, const char *sql, size_t n, const struct db_value *args, struct err *err)
{
	c->is_used = true;
	if (c->is_shared && !c->may_outlast)
		c->may_outlast = strcasestr(sql, "advisory_lock") != NULL ||
			strcasestr(sql, "prepare") != NULL;
	db_note_for_tables(c, sql);
	db_lend(c);
	queue(c, (struct db_pending){AWAIT_QUERY}, sql, true, n, args, false);
	return c->is_lost ? db_lost(c, err) : RC_OK;
}

enum rc db_queue_for_handler(
	struct db_conn *c, const char *sql, size_t n, const struct db_value *args, struct err *err)
{
	c->has_content = c->is_lent = true;
	db_queue(c, sql, n, args, false, NULL);
	db_note_numbers(c);
	return c->is_lost ? db_lost(c, err) : RC_OK;
}

/* Returns the statement if the handler's next use of it has its name, or else NULL. */
static struct db_statement *find_kept(struct db_conn *c, const char *sql)
{
	struct db_statement *s = c->guard.is_on && !c->is_stale ? know_statement(c, sql) : NULL;
	return s != NULL && s->is_covered && !s->is_excepted ? s : NULL;
}

const struct buf *db_kept_types(struct db_conn *c, const char *sql)
{
	const struct db_statement *s = find_kept(c, sql);
	if (s == NULL || !s->has_types)
		return NULL;
	c->guard.is_needed = true;
	return &s->types;
}

void db_doubt_statement(struct db_conn *c, const char *sql)
{
	c->guard.doubted = find_kept(c, sql);
}

void db_queue_describe(struct db_conn *c, const char *sql)
{
	struct db_statement *s = find_kept(c, sql);
	c->has_content = true; /* The handler may have put some into the text. */
	db_lend(c);
	if (c->is_lost)
		return;
	describe(c, AWAIT_QUERY, sql, s != NULL ? prepare_guarded(c, s) : NULL, s);
}

void db_read_types(const struct db_result *r, struct buf *ret)
{
	for (int i = 0; i < PQnparams(pg_result(r)); i++) {
		const uint32_t oid = PQparamtype(pg_result(r), i);
		buf_add(ret, &oid, sizeof oid);
	}
}

void db_note_numbers(struct db_conn *c)
{
	c->has_numbers = !c->limits.is_for_programs;
}

enum rc db_queue_plain(
	struct db_conn *c, const char *sql, size_t n, const struct db_value *args, struct err *err)
{
	c->has_content = true;
	db_lend(c);
	queue(c, (struct db_pending){AWAIT_QUERY}, sql, false, n, args, false);
	return c->is_lost ? db_lost(c, err) : RC_OK;
}

void db_sync(struct db_conn *c)
{
	/* The handler's next statement may be ROLLBACK TO, in front of which nothing can run.
	 * Outside a transaction, the context ends by itself. */
	if (c->trial != NULL || (c->is_inside && c->is_lent))
		db_hand_back(c);
	c->is_taken = c->is_taken && c->is_inside;
	if (!c->is_lost)
		await(c, PQpipelineSync(c->pg), (struct db_pending){AWAIT_SYNC});
	c->unsent = 0;
}

static bool is_copy(const PGresult *res)
{
	return PQresultStatus(res) == PGRES_COPY_IN || PQresultStatus(res) == PGRES_COPY_OUT;
}

/* One statement's result; in pipeline mode a NULL ends it.  libpq repeats that of COPY for ever. */
static PGresult *fetch(struct db_conn *c)
{
	PGresult *res = db_answer(c);
	PGresult *more;
	if (res == NULL || PQresultStatus(res) == PGRES_PIPELINE_SYNC || is_copy(res))
		return res;
	while ((more = db_answer(c)) != NULL) {
		PQclear(more);
		if (PQstatus(c->pg) != CONNECTION_OK)
			break;
	}
	return res;
}

static enum rc judge(struct db_conn *c, const PGresult *res, struct err *err)
{
	switch ((int)PQresultStatus(res)) { /* an int: newer libpq know more of them */
	case PGRES_COMMAND_OK:
	case PGRES_TUPLES_OK:
	case PGRES_EMPTY_QUERY:
	case PGRES_PIPELINE_SYNC:
		return RC_OK;
	case PGRES_PIPELINE_ABORTED:
		return err_set(err, RC_RETRY, "skipped after an earlier error");
	case PGRES_COPY_IN:
	case PGRES_COPY_OUT:
		c->is_lost = true; /* libpq cannot leave COPY inside a pipeline */
		return err_set(err, RC_REJECT, "COPY needs copy_begin, not exec or queue");
	default:
		return db_failure(c, res, err);
	}
}

static enum rc judge_commit(struct db_conn *c, PGresult *res, struct err *err)
{
	if (judge(c, res, err) != RC_OK)
		return err->rc == RC_UNAVAILABLE ? (err->rc = RC_UNKNOWN) : err->rc;
	if (strcmp(PQcmdStatus(res), c->trial != NULL ? "DO" : "COMMIT") != 0)
		return err_set(err, RC_RETRY, "the server rolled the transaction back");
	if (c->is_unsafe)
		return err_set(err, RC_UNKNOWN,
			"committed with a warning: a standby may not have it (synchronous "
			"replication)");
	return RC_OK;
}

/* Reads the result of an AWAIT_CLEAN statement: see db_queue_clean_session. */
static void note_clean(struct db_conn *c, const PGresult *res)
{
	if (PQntuples(res) != 1)
		return; /* not the function, or it has failed */
	const long found = strtol(PQgetvalue(res, 0, 0), NULL, 10);
	c->leaves_names = c->leaves_names || (found & FOUND_NAMES) != 0;
	c->tables.are_there = (found & KEPT_TABLES) != 0;
	c->is_used = false;
}

/* A pooler that keeps statements has noted a name even if the server has skipped the request. */
static void note_statement(struct db_conn *c, struct db_pending p, const PGresult *res, enum rc rc)
{
	struct db_statement *s = p.statement;
	if (p.kind != AWAIT_PREPARE && p.kind != AWAIT_DEALLOCATE) {
		s->has_types = rc == RC_OK;
		buf_clear(&s->types);
		db_read_types((const struct db_result *)res, &s->types);
	} else if (rc == RC_OK) {
		s->is_there = p.kind == AWAIT_PREPARE;
	} else if (c->link != LINK_KEEPING_POOLER) {
		db_forget_parse(s);
	}
}

/* `state` is NULL if the statement has succeeded, or was skipped. */
static void note_for_guard(struct db_conn *c, struct db_pending p, enum rc rc, const char *state)
{
	struct db_guard *g = &c->guard;
	if (p.guards && rc == RC_OK)
		g->is_needed = g->must_look = false;
	if (state != NULL && p.kept != NULL && db_error_is_bad_value(state))
		g->doubted = p.kept;
	if (db_blames_tables(c, p, rc, state))
		g->has_failed = true;
	if (state != NULL && g->is_needed &&
		(p.guards || p.statement == &g->statement ||
			db_error_is_duplicate_statement(state) ||
			db_error_cause(state) == DB_CAUSE_STALE_STATEMENT))
		g->has_failed = true;
}

/* Takes the oldest result, which is that of p. */
static enum rc take(struct db_conn *c, struct db_pending p, struct err *err)
{
	c->is_unsafe = false; /* handlers may have got the same warning before COMMIT */
	PGresult *res = fetch(c);
	const char *state = PQresultErrorField(res, PG_DIAG_SQLSTATE);
	enum rc rc = p.kind == AWAIT_COMMIT ? judge_commit(c, res, err) : judge(c, res, err);
	if (state != NULL && db_error_cause(state) == DB_CAUSE_STALE_STATEMENT)
		c->is_stale = c->has_failed_statement = true;
	if (p.notes_session && rc == RC_OK) {
		buf_clear(&c->found);
		buf_add_str(&c->found, PQgetvalue(res, 0, 0));
		c->is_foreign = false;
	}
	note_for_guard(c, p, rc, state);
	if (p.statement != NULL)
		note_statement(c, p, res, rc);
	if (p.kind == AWAIT_COMMIT && rc == RC_OK)
		c->has_content = false;
	if (p.kind == AWAIT_CLEAN && !c->is_lost) {
		/* The transaction before it ended well.  The session still counts as used. */
		rc = RC_OK;
		note_clean(c, res);
	}
	if ((p.kind == AWAIT_SYNC) != (PQresultStatus(res) == PGRES_PIPELINE_SYNC) && !c->is_lost)
		rc = db_lost(c, err);
	if (rc == RC_OK && p.ret != NULL)
		*p.ret = (struct db_result *)res;
	else
		PQclear(res);
	return rc;
}

/* Takes results up to and including the next of the kind `last`, which goes to *ret.  The first
 * failure decides, because what was skipped behind it says nothing; or else COMMIT does. */
static enum rc take_until(
	struct db_conn *c, enum db_awaited last, struct db_result **ret, struct err *err)
{
	struct err ignored;
	enum rc rc = RC_OK;
	bool is_decided = false;
	while (!c->is_lost) {
		struct db_pending p = pop(c);
		if (p.kind == last && ret != NULL)
			p.ret = ret;
		if (is_decided)
			(void)take(c, p, &ignored);
		else
			rc = take(c, p, err);
		if (p.kind == last)
			return rc;
		is_decided = is_decided || rc != RC_OK || p.kind == AWAIT_COMMIT;
	}
	return is_decided ? rc : db_lost(c, err);
}

enum rc db_next(struct db_conn *c, struct db_result **ret, struct err *err)
{
	return take_until(c, AWAIT_QUERY, ret, err);
}

void db_note_idle(struct db_conn *c)
{
	if (PQtransactionStatus(c->pg) != PQTRANS_IDLE)
		return;
	c->is_taken = false;
	c->is_foreign = c->is_shared;
	buf_clear(&c->found);
}

enum rc db_sync_end(struct db_conn *c, struct err *err)
{
	enum rc rc = take_until(c, AWAIT_SYNC, NULL, err);
	c->is_committing = false;
	db_note_idle(c);
	if (c->is_gate_taken)
		db_renew_gate(c);
	c->idle_since_us = c->is_inside ? 0 : clock_us();
	return rc;
}

enum rc db_run(struct db_conn *c, struct err *err)
{
	db_sync(c);
	return db_sync_end(c, err);
}

enum rc db_exec(struct db_conn *c, const char *sql, size_t n, const struct db_value *args,
	bool binary_result, struct db_result **ret, struct err *err)
{
	db_queue(c, sql, n, args, binary_result, ret);
	return db_run(c, err);
}

enum rc db_prepare(struct db_conn *c, const char *sql, uint32_t *ret_types, size_t max,
	size_t *ret_parameters, struct err *err)
{
	AUTO(result) struct db_result *described = NULL;
	db_hand_back(c);
	if (c->is_lost)
		return db_lost(c, err);
	await(c, PQsendPrepare(c->pg, "", sql, 0, NULL), (struct db_pending){AWAIT_PREPARE});
	await(c, PQsendDescribePrepared(c->pg, ""),
		(struct db_pending){AWAIT_QUERY, .ret = &described});
	if (db_run(c, err) != RC_OK)
		return err->rc;
	const PGresult *res = pg_result(described);
	*ret_parameters = (size_t)PQnparams(res);
	for (size_t i = 0; i < max && i < *ret_parameters; i++)
		ret_types[i] = PQparamtype(res, (int)i);
	return RC_OK;
}

enum rc db_validate(struct db_conn *c, const char *sql, uint32_t *ret_types, size_t max,
	size_t *ret_parameters, struct err *err)
{
	if (db_prepare(c, sql, ret_types, max, ret_parameters, err) == RC_OK)
		return RC_OK;
	if (!db_error_is_lock_timeout(err->sqlstate) && !db_error_is_cancel(err->sqlstate))
		return err->rc;
	return err_set(err, RC_UNAVAILABLE,
		"another session locks a table of the handler; find it in pg_locks");
}

/* ---- results ------------------------------------------------------------------------------- */

void db_result_free(struct db_result *r)
{
	PQclear(pg_result(r));
}

size_t db_result_rows(const struct db_result *r)
{
	return (size_t)PQntuples(pg_result(r));
}

size_t db_result_columns(const struct db_result *r)
{
	return (size_t)PQnfields(pg_result(r));
}

const char *db_result_name(const struct db_result *r, size_t column)
{
	return PQfname(pg_result(r), (int)column);
}

uint32_t db_result_type(const struct db_result *r, size_t column)
{
	return PQftype(pg_result(r), (int)column);
}

uint64_t db_result_affected(const struct db_result *r)
{
	return strtoull(PQcmdTuples(pg_result(r)), NULL, 10);
}

const char *db_result_tag(const struct db_result *r)
{
	return PQcmdStatus(pg_result(r));
}

struct bytes db_result_value(const struct db_result *r, size_t row, size_t column)
{
	const PGresult *res = pg_result(r);
	int i = (int)row, j = (int)column;
	if (i >= PQntuples(res) || j >= PQnfields(res) || PQgetisnull(res, i, j))
		return bytes_of(NULL, 0);
	return bytes_of(PQgetvalue(res, i, j), (size_t)PQgetlength(res, i, j));
}

int64_t db_result_int(const struct db_result *r, size_t row, size_t column)
{
	const struct bytes v = db_result_value(r, row, column);
	uint64_t n = v.size > 1 && v.data[0] >= 0x80 ? UINT64_MAX : 0;
	for (size_t i = 0; i < v.size; i++)
		n = n << 8 | v.data[i];
	return (int64_t)n;
}
