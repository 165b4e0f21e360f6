/* SPDX-License-Identifier: MIT */
/* Sends BEGIN, COMMIT and ROLLBACK, or the savepoints that replace them in `inboxctl try`. */
#include "db/internal.h"

#include "base/clock.h"

/* Cached query plans are discarded after this much time in transactions. */
enum { PLAN_US = 1000000 };

/* In place of COMMIT, `inboxctl try` checks the deferred constraints and defers them again. */
void db_conn_try(struct db_conn *c, enum db_isolation level)
{
	c->trial_isolation = level;
	c->trial = "DO $$ BEGIN SET CONSTRAINTS ALL IMMEDIATE; "
		   "RAISE EXCEPTION USING ERRCODE = 'IBXTR'; "
		   "EXCEPTION WHEN SQLSTATE 'IBXTR' THEN NULL; END $$";
}

void db_conn_keep_deferred(struct db_conn *c)
{
	c->keeps_deferred = true;
}

bool db_is_trial(const struct db_conn *c)
{
	return c->trial != NULL;
}

void db_conn_end_trial(struct db_conn *c)
{
	struct err ignored;
	if (c->trial != NULL)
		(void)!db_exec(c, "ROLLBACK", 0, NULL, false, NULL, &ignored);
}

static void queue_rollback(struct db_conn *c)
{
	/* After an error, the server may have skipped the cleanup with DISCARD SEQUENCES, so the
	 * session still needs one.  So does a shared one in which the transaction in front of
	 * db_queue_chain has left a setting. */
	c->is_used =
		c->is_used || c->has_content || (c->is_shared && c->isolation != DB_READ_COMMITTED);
	c->is_inside = c->is_wrapped = c->has_content = c->is_taken = false;
	c->guard.routine_in = 0;
	/* This statement is not prepared under a name, because it must also work after a function
	 * has run DEALLOCATE ALL. */
	db_queue_once(c, c->trial != NULL ? "ROLLBACK TO inboxd_trial" : "ROLLBACK", NULL);
}

/* A plan fits the size that the tables had when it was made.  One that was made for an empty table
 * reads the whole table when it has grown, until somebody runs ANALYZE.  Idle time does not count,
 * since a bad plan costs nothing then, and planning delays the next message. */
static void queue_discard_plans(struct db_conn *c)
{
	const uint64_t now_us = clock_us();
	if (c->idle_since_us != 0)
		c->planned_us += now_us - c->idle_since_us;
	c->idle_since_us = 0;
	if (now_us - c->planned_us >= PLAN_US) {
		c->planned_us = now_us;
		db_queue_as(c, AWAIT_QUERY, DB_DISCARD(c, "PLANS"));
	}
}

static void queue_rollback_if_open(struct db_conn *c)
{
	const PGTransactionStatusType status = PQtransactionStatus(c->pg);
	if (c->is_inside && (status == PQTRANS_INTRANS || status == PQTRANS_INERROR))
		queue_rollback(c);
}

void db_expect_handler(struct db_conn *c)
{
	c->expects_handler = true;
}

void db_queue_begin_at(struct db_conn *c, enum db_isolation level)
{
	static const char *const begin[] = {
		[DB_READ_COMMITTED] = "BEGIN ISOLATION LEVEL READ COMMITTED READ WRITE",
		[DB_REPEATABLE_READ] = "BEGIN ISOLATION LEVEL REPEATABLE READ READ WRITE",
		[DB_SERIALIZABLE] = "BEGIN ISOLATION LEVEL SERIALIZABLE READ WRITE"};
	bool is_held = c->trial != NULL && PQtransactionStatus(c->pg) == PQTRANS_INTRANS;
	queue_rollback_if_open(c);
	c->transaction++;
	c->is_inside = true;
	c->is_lent = false;
	c->isolation = level;
	c->interruption = DB_NOT_INTERRUPTED;
	db_hand_back(c);
	if (!is_held)
		db_queue_as(c, AWAIT_QUERY, begin[c->trial != NULL ? c->trial_isolation : level]);
	if (c->expects_handler && (!is_held || c->is_foreign))
		db_queue_note_session(c);
	c->expects_handler = false;
	if (c->trial != NULL)
		db_queue_as(c, AWAIT_QUERY, "SAVEPOINT inboxd_trial");
	queue_discard_plans(c);
	db_queue_own_settings(c);
}

void db_queue_begin(struct db_conn *c)
{
	db_queue_begin_at(c, DB_READ_COMMITTED);
}

void db_queue_chain(struct db_conn *c, enum db_isolation level)
{
	c->is_inside = c->is_taken = false;
	db_queue_as(c, AWAIT_QUERY, "COMMIT");
	db_queue_begin_at(c, level);
}

enum db_isolation db_isolation(const struct db_conn *c)
{
	return c->isolation;
}

uint64_t db_transaction(const struct db_conn *c)
{
	return c->transaction;
}

static void queue_commit(struct db_conn *c)
{
	/* A pooler gives the session to another client, which must not see the values that
	 * lastval() and currval() have here. */
	if (c->is_shared)
		db_queue_forget_numbers(c);
	db_queue_bind_session(c);
	if (c->interruption != DB_NOT_INTERRUPTED) /* Some code has caught the cancellation. */
		db_queue_as(c, AWAIT_QUERY, "SELECT pg_catalog.int4div(1, 0)");
	/* Deferred triggers get the handler's path and role.  If the session is not used, only
	 * plain INSERTs have run. */
	if (c->trial != NULL || (c->is_lent && (c->is_used || c->catalog.has_deferrable)))
		db_hand_back(c);
	c->is_taken = false;
	c->is_committing = c->trial == NULL;
	c->is_inside = c->is_wrapped = false;
	db_queue_as(c, AWAIT_COMMIT,
		c->trial == NULL ? "COMMIT"
			: c->keeps_deferred && (c->is_used || c->has_content)
			? "DO 'BEGIN SET CONSTRAINTS ALL IMMEDIATE; END'"
			: c->trial);
}

void db_queue_commit(struct db_conn *c)
{
	queue_commit(c);
	db_queue_clean_session(c, CLEAN_AFTER_COMMIT);
}

void db_queue_commit_in_series(struct db_conn *c)
{
	queue_commit(c);
	db_queue_clean_session(c, CLEAN_IN_SERIES);
}

void db_queue_rollback(struct db_conn *c)
{
	queue_rollback(c);
	db_queue_clean_session(c, CLEAN_ALL);
}

/* ---- a handler outside a transaction --------------------------------------------------------- */

/* Each statement gets a transaction of its own, as it would without a pooler.  The next one begins
 * in the round trip that ends the last one, so the session stays ours. */
void db_queue_wrap(struct db_conn *c)
{
	if (!c->is_shared || c->trial != NULL)
		return;
	if (c->is_wrapped)
		db_queue_as(c, AWAIT_CONTEXT,
			PQtransactionStatus(c->pg) == PQTRANS_INERROR ? "ROLLBACK" : "COMMIT");
	db_queue_as(c, AWAIT_CONTEXT, "BEGIN READ ONLY");
	if (!c->is_wrapped)
		db_queue_note_session(c);
	db_queue_as(c, AWAIT_CONTEXT, buf_str(&c->settings));
	c->times = c->own.times;
	c->is_inside = c->is_wrapped = c->is_lent = true;
	c->is_taken = false;
}

static void queue_end_of_wrap(struct db_conn *c)
{
	if (PQtransactionStatus(c->pg) == PQTRANS_INERROR)
		db_queue_rollback(c);
	else
		db_queue_commit(c);
}

/* An error of the cleaning is not returned by itself. */
static enum rc run_cleaning(struct db_conn *c, struct err *err)
{
	if (db_run(c, err) != RC_OK)
		return err->rc = RC_UNAVAILABLE;
	return db_is_used(c) || db_tx_state(c) == DB_TX_FAILED
		? err_set(err, RC_UNAVAILABLE, "the session cannot be cleaned")
		: RC_OK;
}

enum rc db_end_wrap(struct db_conn *c, struct err *err)
{
	if (!c->is_wrapped)
		return RC_OK;
	queue_end_of_wrap(c);
	return run_cleaning(c, err);
}

enum rc db_conn_reset(struct db_conn *c, struct err *err)
{
	if (!db_is_used(c))
		return RC_OK;
	if (c->is_wrapped) {
		queue_end_of_wrap(c);
		db_queue_wrap(c);
	} else {
		db_queue_clean_session(c, CLEAN_ALL);
	}
	return run_cleaning(c, err);
}

enum db_tx_state db_tx_state(const struct db_conn *c)
{
	PGTransactionStatusType status = PQtransactionStatus(c->pg);
	if (c->is_lost || status == PQTRANS_UNKNOWN)
		return DB_TX_LOST;
	if (status == PQTRANS_INERROR)
		return DB_TX_FAILED;
	bool is_between_trials = c->trial != NULL && !c->is_inside;
	return status == PQTRANS_IDLE || is_between_trials ? DB_TX_NONE : DB_TX_OPEN;
}
