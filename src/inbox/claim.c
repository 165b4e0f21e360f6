/* SPDX-License-Identifier: MIT */
/* The two round trips of a transaction: BEGIN with the claims of its parts, and COMMIT behind the
 * gate and what they write. */
#include "base/fault.h"
#include "base/fd.h"
#include "inbox/part.h"

#include <assert.h>
#include <endian.h>

/* What one round trip returns. */
struct results {
	struct db_result *of_part[TX_PARTS_MAX];
	struct early_lock begin;
};

static void auto_results(struct results *r)
{
	for (size_t i = 0; i < TX_PARTS_MAX; i++)
		if (r->of_part[i] != NULL)
			db_result_free(r->of_part[i]);
	early_lock_done(&r->begin);
}

/* ---- begin ----------------------------------------------------------------------------------- */

static void queue_claim(struct inbox *x, struct tx *tx, struct results *ret)
{
	assert(x->parts[0] != NULL);
	for (struct claim *c = tx->claims; c < tx->claims + tx->n; c++) {
		c->state = c->key.size == 0 ? CLAIM_UNKEYED : CLAIM_BUSY;
		c->is_handled = c->is_known = false;
	}
	db_expect_handler(x->db);
	early_lock_queue_begin(x, tx->claims, tx->n, &ret->begin);
	for (size_t i = 0; x->parts[i] != NULL; i++)
		if (x->parts[i]->queue_claim != NULL)
			x->parts[i]->queue_claim(x, tx, &ret->of_part[i]);
	db_queue_handler_limits(x->db);
	FAULT("claim-queued");
}

static void read_claim(struct inbox *x, struct tx *tx, const struct results *r)
{
	for (size_t i = 0; x->parts[i] != NULL; i++)
		if (r->of_part[i] != NULL)
			x->parts[i]->read_claim(x, tx, r->of_part[i]);
}

/* Whether it was begun as the `next` of another one, and is still open.  It answers so only once.
 */
static bool take_begun(const struct inbox *x, struct tx *tx)
{
	bool is_open = tx->begun.session == x->session && tx->begun.number == db_transaction(x->db);
	tx->begun.number = 0;
	return is_open;
}

enum rc inbox_begin(struct inbox *x, struct tx *tx, struct err *err)
{
	tx->was_ended = false;
	if (!take_begun(x, tx)) {
		AUTO(results) struct results r = {0};
		queue_claim(x, tx, &r);
		db_sync(x->db);
		FAULT("claim-sent");
		if (db_sync_end(x->db, err) != RC_OK) {
			early_lock_abandon(x, &r.begin);
			return err->rc;
		}
		if (early_lock_is_refused(&r.begin)) {
			tx->claims[0].state = CLAIM_BUSY;
			return inbox_rollback(x, err);
		}
		read_claim(x, tx, &r);
	}
	for (const struct tx_part *const *p = x->parts; *p != NULL; p++)
		if ((*p)->after_claim != NULL && (*p)->after_claim(x, tx, err) != RC_OK)
			return err->rc;
	return RC_OK;
}

void inbox_cancel(struct inbox *x, struct tx *tx)
{
	if (take_begun(x, tx))
		inbox_abandon(x);
}

/* ---- commit ---------------------------------------------------------------------------------- */

/* Fails unless the transaction that claimed is still open, and db_cancel has not cancelled one
 * of its statements.  Then PostgreSQL does not execute the COMMIT behind it.  If the user or the
 * handler has set remote_apply, the levels on and off do not replace it. */
#define GATE_SQL                                                                               \
	"SELECT pg_catalog.int4div(1, CASE WHEN pg_catalog.now()" SQL_EQ "$1 AND "             \
	"pg_catalog.pg_try_advisory_xact_lock_shared($3) THEN 1 ELSE 0 END), "                 \
	"pg_catalog.clock_timestamp(), "                                                       \
	"pg_catalog.set_config('synchronous_commit', CASE WHEN "                               \
	"pg_catalog.texteq(pg_catalog.current_setting('synchronous_commit'), 'remote_apply') " \
	"AND pg_catalog.starts_with($2, 'o') THEN 'remote_apply' ELSE $2 END, true), "         \
	"pg_catalog.set_config('statement_timeout', '0', true), "                              \
	"pg_catalog.set_config('client_min_messages', 'warning', true)"

static void queue_gate(struct db_conn *db, const char *sql, int64_t began_us, const char *level)
{
	const uint64_t began = htobe64((uint64_t)began_us);
	db_queue(db, sql,
		VALUES(value_bytea(bytes_of(&began, sizeof began)), value_text(level),
			value_text(db_gate_key(db))),
		true, NULL);
}

void inbox_queue_gate(struct db_conn *db, int64_t began_us, const char *level)
{
	queue_gate(db, DB_QUALIFIED GATE_SQL, began_us, level);
}

/* takes_over: a statement follows that needs our search path and role. */
static void queue_due_gate(struct inbox *x, bool takes_over)
{
	queue_gate(x->db, takes_over ? DB_TAKING_OVER GATE_SQL : DB_QUALIFIED GATE_SQL,
		x->gate.began_us, x->gate.level);
	x->gate = (struct inbox_gate){.has_taken_over = takes_over};
	if (takes_over)
		db_queue_suspend_lock_limit(x->db);
}

/* The gate stands in front: outside our transaction the other statements would fail for reasons of
 * their own, as if the server were read-only.  inbox_queue sends it with the first of them. */
static void queue_commit(struct inbox *x, struct tx *tx, struct results *ret)
{
	const char *level = tx->is_async ? "off" : x->consumer->database->synchronous_commit;
	x->gate = (struct inbox_gate){queue_due_gate, tx->sign.now_us, level};
	for (size_t i = 0; x->parts[i] != NULL; i++)
		if (x->parts[i]->queue_commit != NULL)
			x->parts[i]->queue_commit(x, tx, &ret->of_part[i]);
	if (x->gate.queue != NULL)
		queue_due_gate(x, false);
	if (x->gate.has_taken_over)
		db_queue_resume_lock_limit(x->db);
	if (tx->next != NULL)
		db_queue_commit_in_series(x->db);
	else
		db_queue_commit(x->db);
}

static void read_commit(struct inbox *x, struct tx *tx, const struct results *r)
{
	for (size_t i = 0; x->parts[i] != NULL; i++)
		if (r->of_part[i] != NULL)
			x->parts[i]->read_commit(x, tx, r->of_part[i]);
}

static enum rc read_gate(struct inbox *x, struct tx *tx, struct err *err)
{
	AUTO(result) struct db_result *res = NULL;
	if (db_next(x->db, &res, err) == RC_OK) {
		tx->work_us = (uint64_t)(db_result_int(res, 0, 1) - tx->sign.now_us);
		return RC_OK;
	}
	tx->was_ended = db_error_is_division_by_zero(err->sqlstate) &&
		db_interruption(x->db) == DB_NOT_INTERRUPTED;
	return err->rc == RC_UNAVAILABLE ? RC_UNAVAILABLE : (err->rc = RC_RETRY);
}

/* An error behind COMMIT does not undo it, and inbox_begin of the next transaction meets it again.
 */
static void read_next(struct inbox *x, struct tx *next, const struct results *r)
{
	if (db_tx_state(x->db) != DB_TX_OPEN || db_is_used(x->db) ||
		db_interruption(x->db) != DB_NOT_INTERRUPTED || early_lock_is_refused(&r->begin)) {
		early_lock_abandon(x, &r->begin);
		return;
	}
	read_claim(x, next, r);
	next->begun.session = x->session;
	next->begun.number = db_transaction(x->db);
}

enum rc inbox_commit(struct inbox *x, struct tx *tx, enum rc (*before)(void *arg, struct err *err),
	void *arg, struct err *err)
{
	AUTO(results) struct results own = {0}, of_next = {0};
	struct tx *next = tx->next;
	struct err ignored;
	queue_commit(x, tx, &own);
	if (next != NULL)
		queue_claim(x, next, &of_next);
	FAULT("gate-queued");
	db_sync(x->db);
	FAULT("commit-sent");
	enum rc rc = before != NULL ? before(arg, err) : RC_OK;
	if (rc == RC_OK)
		rc = read_gate(x, tx, err);
	if (rc == RC_OK)
		rc = db_sync_end(x->db, err);
	else
		(void)!db_sync_end(x->db, &ignored);
	/* COMMIT may have reached the server, and nobody knows whether it was executed. */
	if (rc == RC_UNAVAILABLE || rc == RC_UNKNOWN)
		return err->rc = RC_UNKNOWN;
	if (rc == RC_OK) {
		read_commit(x, tx, &own);
		notes_add_transaction(x, tx);
	}
	if (rc == RC_OK && next != NULL)
		read_next(x, next, &of_next);
	else
		inbox_abandon(x);
	return rc;
}

/* A crash undoes the commits that are not flushed, and ends the session.  But a pooler hides that
 * between two transactions, so there the server must still be in the life that the login saw. */
enum rc inbox_flush(struct inbox *x, struct err *err)
{
	AUTO(result) struct db_result *res = NULL;
	const bool is_shared = db_is_shared(x->db);
	FAULT("before-flush");
	inbox_send(x, END_SAFE,
		is_shared ? INBOX_WRITE_WAL_SQL ", " INBOX_SERVER_SINCE_SQL : INBOX_WRITE_WAL_SQL,
		0, NULL, &res);
	if (inbox_wait(x, "flushing commits", err) != RC_OK)
		return err->rc;
	if (is_shared && db_result_int(res, 0, 1) != x->server_since)
		return err_set(err, RC_UNAVAILABLE, "the server behind the pooler has restarted");
	if (x->lineage != NULL)
		lineage_keep(x->lineage);
	return RC_OK;
}
