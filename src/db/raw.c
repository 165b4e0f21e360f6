/* SPDX-License-Identifier: MIT */
/* What cannot run inside a pipeline: COPY, and the raw connection lent to a handler. */
#include "db/internal.h"

#include "base/clock.h"
#include "base/fd.h"

#include <assert.h>
#include <pthread.h>
#include <semaphore.h>
#include <signal.h>

enum { COPY_PIECE = 1 << 20 };
enum { MOST_LEFT_OVER = 100000 }; /* statements that a handler leaves unfetched in a pipeline */

/* ---- the waits of a borrower ----------------------------------------------------------------- */

enum { WATCH_EVERY_MS = 20 };

struct db_raw_watch {
	pthread_t thread;
	sem_t end;
};

/* The thread reads one field of libpq, which may be out of date.  Then it looks in vain. */
static void *watch(void *arg)
{
	struct db_conn *c = arg;
	for (uint64_t noted_ms = clock_ms();;) {
		const struct timespec until = clock_for_kernel(clock_ms() + WATCH_EVERY_MS);
		if (sem_clockwait(&c->raw_watch->end, CLOCK_MONOTONIC, &until) == 0)
			break;
		const uint64_t now_ms = clock_ms();
		const bool waits = PQtransactionStatus(c->pg) == PQTRANS_ACTIVE;
		(void)db_note_wait(c, waits ? (uint32_t)(now_ms - noted_ms) : 0, !waits);
		noted_ms = now_ms;
	}
	(void)db_note_wait(c, 0, true);
	return NULL;
}

void db_raw_watch(struct db_conn *c)
{
	sigset_t all, former;
	if (c->watcher == NULL)
		return;
	c->raw_watch = xmalloc(sizeof *c->raw_watch);
	(void)sem_init(&c->raw_watch->end, 0, 0);
	(void)sigfillset(&all);
	(void)pthread_sigmask(SIG_SETMASK, &all, &former);
	if (pthread_create(&c->raw_watch->thread, NULL, watch, c) != 0) {
		free(c->raw_watch);
		c->raw_watch = NULL;
	}
	(void)pthread_sigmask(SIG_SETMASK, &former, NULL);
}

static void end_watch(struct db_conn *c)
{
	if (c->raw_watch == NULL)
		return;
	(void)sem_post(&c->raw_watch->end);
	(void)pthread_join(c->raw_watch->thread, NULL);
	free(c->raw_watch);
	c->raw_watch = NULL;
}

/* ---- the raw connection ---------------------------------------------------------------------- */

/* Drops all results that are still to come, whatever state the handler left the connection in. */
static void drain(struct db_conn *c)
{
	/* In a pipeline that the handler has begun, NULL ends one statement only; ours is the last
	 * Sync. */
	int left = PQpipelineStatus(c->pg) != PQ_PIPELINE_OFF ? MOST_LEFT_OVER : 0;
	while (PQstatus(c->pg) == CONNECTION_OK) {
		PGresult *res = PQgetResult(c->pg);
		ExecStatusType status = PQresultStatus(res);
		if (res == NULL && left-- <= 0)
			break;
		if (res == NULL)
			continue;
		PQclear(res);
		if (left > 0 && PQexitPipelineMode(c->pg) == 1)
			left = 0;
		if (status == PGRES_COPY_IN || status == PGRES_COPY_BOTH)
			(void)PQputCopyEnd(c->pg, "left open by the handler");
		if (status == PGRES_COPY_OUT || status == PGRES_COPY_BOTH) {
			char *row;
			while (PQgetCopyData(c->pg, &row, 0) > 0)
				PQfreemem(row);
		}
	}
}

struct pg_conn *db_raw_begin(struct db_conn *c)
{
	struct err ignored; /* The borrower meets a failed transaction, too. */
	assert(c->pipeline.n == 0 || db_is_lost(c));
	db_lend(c);
	if (c->pipeline.n != 0)
		(void)!db_run(c, &ignored);
	if (db_is_lost(c) || PQexitPipelineMode(c->pg) != 1)
		return NULL;
	c->left.is_used = c->left.may_outlast = true;
	(void)PQsetnonblocking(c->pg, 0);
	/* Handles what libpq has read already, so that a program finds the rest in the socket. */
	(void)PQisBusy(c->pg);
	return c->pg;
}

enum rc db_raw_end(struct db_conn *c, struct err *err)
{
	if (!db_is_lost(c)) {
		if (PQpipelineStatus(c->pg) != PQ_PIPELINE_OFF)
			(void)PQpipelineSync(c->pg);
		(void)PQsetnonblocking(c->pg, 0);
		drain(c);
	}
	end_watch(c);
	if (db_is_lost(c) || PQstatus(c->pg) != CONNECTION_OK)
		return db_lost(c, err);
	db_note_idle(c);
	if (PQpipelineStatus(c->pg) == PQ_PIPELINE_OFF &&
		(PQsetnonblocking(c->pg, 1) != 0 || PQenterPipelineMode(c->pg) != 1))
		return db_lost(c, err);
	return RC_OK;
}

enum rc db_raw_end_after(struct db_conn *c, enum rc rc, struct err *err)
{
	return db_is_lost(c) || db_raw_end(c, err) == RC_OK ? rc : err->rc;
}

/* ---- COPY ------------------------------------------------------------------------------------ */

enum rc db_copy_begin(struct db_conn *c, const char *sql, struct err *err)
{
	/* The extended protocol takes one statement only, so no COMMIT can follow the COPY. */
	if (db_raw_begin(c) == NULL || PQsetnonblocking(c->pg, 1) != 0 ||
		PQsendQueryParams(c->pg, sql, 0, NULL, NULL, NULL, NULL, 0) != 1)
		return db_lost(c, err);
	PGresult *res = db_answer(c);
	enum rc rc = RC_OK;
	if (PQresultStatus(res) == PGRES_FATAL_ERROR)
		rc = db_failure(c, res, err);
	else if (PQresultStatus(res) != PGRES_COPY_IN)
		rc = err_set(err, RC_REJECT, "not a COPY … FROM STDIN");
	PQclear(res);
	return rc == RC_OK ? rc : db_raw_end_after(c, rc, err);
}

enum rc db_copy_data(struct db_conn *c, struct bytes data, struct err *err)
{
	for (size_t at = 0, n; at < data.size; at += n) {
		n = data.size - at < COPY_PIECE ? data.size - at : COPY_PIECE;
		if (PQputCopyData(c->pg, (const char *)data.data + at, (int)n) != 1 ||
			!db_limit_unsent(c, n))
			return db_lost(c, err);
	}
	return RC_OK;
}

enum rc db_copy_end(struct db_conn *c, struct err *err)
{
	if (PQputCopyEnd(c->pg, NULL) != 1)
		return db_lost(c, err);
	PGresult *res = db_answer(c);
	enum rc rc = PQresultStatus(res) == PGRES_COMMAND_OK ? RC_OK : db_failure(c, res, err);
	PQclear(res);
	return db_raw_end_after(c, rc, err);
}

void db_raw_lost(struct db_conn *c, const char *sqlstate)
{
	db_note_loss(c);
	/* crash_shutdown goes to all sessions at once, never to a single one. */
	c->is_dismissed = c->is_dismissed || db_error_cause(sqlstate) == DB_CAUSE_SERVER_CRASHED;
}
