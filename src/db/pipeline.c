/* SPDX-License-Identifier: MIT */
/* Statements that travel together, and their results in order. */
#include "db/internal.h"

#include "base/fd.h"

#include <assert.h>

/* A struct db_result is a PGresult. */
static PGresult *pg_result(const struct db_result *r)
{
	return UNCONST(r);
}

void db_await(struct db_conn *c, int sent, struct db_pending p)
{
	struct db_pipeline *q = &c->pipeline;
	if (sent != 1)
		db_note_loss(c);
	if (q->n == q->cap) {
		q->cap = q->cap != 0 ? 2 * q->cap : 64;
		q->pending = xrealloc(q->pending, q->cap * sizeof *q->pending);
	}
	q->pending[q->n++] = p;
	q->n_queries += p.kind == AWAIT_QUERY;
	q->has_commit |= p.kind == AWAIT_COMMIT;
}

static struct db_pending pop(struct db_pipeline *q)
{
	assert(q->n_taken < q->n);
	struct db_pending p = q->pending[q->n_taken++];
	if (q->n_taken == q->n)
		q->n_taken = q->n = 0;
	q->n_queries -= p.kind == AWAIT_QUERY;
	return p;
}

size_t db_queued(const struct db_conn *c)
{
	return c->pipeline.n_queries;
}

/* Nothing follows a statement that could not be sent, so no COMMIT is executed without it. */
void db_send(struct db_conn *c, struct db_pending p, const char *name, const char *sql, size_t n,
	const struct db_value *args, bool binary_result)
{
	const char *values[DB_PARAMETERS_MAX];
	int lengths[DB_PARAMETERS_MAX];
	int formats[DB_PARAMETERS_MAX];
	size_t size = 0;

	assert(n <= DB_PARAMETERS_MAX);
	if (db_is_lost(c))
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
	db_await(c, sent, p);
	if (!db_is_lost(c) && !db_limit_unsent(c, size))
		db_note_loss(c);
}

void db_send_sync(struct db_conn *c)
{
	if (!db_is_lost(c))
		db_await(c, PQpipelineSync(c->pg), (struct db_pending){AWAIT_SYNC});
	c->pipeline.unsent = 0;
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
		db_note_loss(c); /* libpq cannot leave COPY inside a pipeline */
		return err_set(err, RC_REJECT, "COPY needs copy_begin, not exec or queue");
	default:
		return db_failure(c, res, err);
	}
}

/* Takes the oldest result, which is that of p. */
static enum rc take(struct db_conn *c, struct db_pending p, struct err *err)
{
	c->pipeline.is_unsafe = false; /* handlers may have got the same warning before COMMIT */
	PGresult *res = fetch(c);
	enum rc rc = judge(c, res, err);
	if (p.note != NULL)
		rc = p.note(c, p.subject, res, rc, err);
	if (p.kind == AWAIT_CLEAN && !db_is_lost(c)) /* The transaction before it ended well. */
		rc = RC_OK;
	if ((p.kind == AWAIT_SYNC) != (PQresultStatus(res) == PGRES_PIPELINE_SYNC) &&
		!db_is_lost(c))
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
	while (!db_is_lost(c)) {
		struct db_pending p = pop(&c->pipeline);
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

enum rc db_take_rest(struct db_conn *c, struct err *err)
{
	const enum rc rc = take_until(c, AWAIT_SYNC, NULL, err);
	c->pipeline.has_commit = false;
	return rc;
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

void db_read_types(const struct db_result *r, struct buf *ret)
{
	for (int i = 0; i < PQnparams(pg_result(r)); i++) {
		const uint32_t oid = PQparamtype(pg_result(r), i);
		buf_add(ret, &oid, sizeof oid);
	}
}
