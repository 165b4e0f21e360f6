/* SPDX-License-Identifier: MIT */
/* Sends BEGIN, COMMIT and ROLLBACK, or the savepoints that replace them in `inboxctl try`. */
#include "db/internal.h"

#include "base/clock.h"
#include "base/fd.h"

/* Cached query plans are discarded after PLAN_US in transactions.  To make them again takes many
 * milliseconds, so fewer than PLAN_USES slow transactions keep them for up to PLAN_MAX_US. */
enum { PLAN_US = 1000000, PLAN_USES = 100, PLAN_MAX_US = 10000000 };

void db_conn_try(struct db_conn *c, enum db_isolation level)
{
	c->trial_isolation = level;
	if (c->trial == TRIAL_OFF)
		c->trial = TRIAL_ON;
}

void db_conn_keep_deferred(struct db_conn *c)
{
	c->trial = TRIAL_KEEPS_DEFERRED;
}

bool db_is_trial(const struct db_conn *c)
{
	return c->trial != TRIAL_OFF;
}

void db_conn_end_trial(struct db_conn *c)
{
	struct err ignored;
	if (c->trial != TRIAL_OFF)
		(void)!db_exec(c, "ROLLBACK", 0, NULL, false, NULL, &ignored);
}

/* Must precede the statement that ends the transaction. */
static void leave(struct db_conn *c)
{
	c->tx.phase = PHASE_NONE;
	db_context_end(c);
}

static void queue_rollback(struct db_conn *c)
{
	/* After an error, the server may have skipped the cleanup with DISCARD SEQUENCES, so the
	 * session still needs one.  So does a shared one in which the transaction in front of
	 * db_queue_chain has left a setting. */
	c->left.is_used = c->left.is_used || c->left.has_content ||
		(c->link.is_shared && c->tx.isolation != DB_READ_COMMITTED);
	c->left.has_content = false;
	leave(c);
	c->guard.routine_in = 0;
	/* This statement is not prepared under a name, because it must also work after a function
	 * has run DEALLOCATE ALL. */
	db_queue_once(c, c->trial != TRIAL_OFF ? "ROLLBACK TO inboxd_trial" : "ROLLBACK", NULL);
}

/* A plan fits the size that the tables had when it was made.  One that was made for an empty table
 * reads the whole table when it has grown, until somebody runs ANALYZE.  Idle time does not count,
 * since a bad plan costs nothing then, and planning delays the next message. */
static void queue_discard_plans(struct db_conn *c)
{
	const uint64_t now_us = clock_us();
	if (c->tx.idle_since_us != 0)
		c->tx.planned_us += now_us - c->tx.idle_since_us;
	c->tx.idle_since_us = 0;
	if (now_us - c->tx.planned_us >=
		(c->tx.number - c->tx.planned_in >= PLAN_USES ? PLAN_US : PLAN_MAX_US)) {
		c->tx.planned_in = c->tx.number;
		c->tx.planned_us = now_us;
		db_queue_as(c, AWAIT_QUERY, DB_DISCARD(c, "PLANS"));
	}
}

static void queue_rollback_if_open(struct db_conn *c)
{
	const PGTransactionStatusType status = PQtransactionStatus(c->pg);
	if (db_is_inside(c) && (status == PQTRANS_INTRANS || status == PQTRANS_INERROR))
		queue_rollback(c);
}

void db_expect_handler(struct db_conn *c)
{
	c->left.expects_handler = true;
}

void db_queue_begin_at(struct db_conn *c, enum db_isolation level)
{
	static const char *const begin[] = {
		[DB_READ_COMMITTED] = "BEGIN ISOLATION LEVEL READ COMMITTED READ WRITE",
		[DB_REPEATABLE_READ] = "BEGIN ISOLATION LEVEL REPEATABLE READ READ WRITE",
		[DB_SERIALIZABLE] = "BEGIN ISOLATION LEVEL SERIALIZABLE READ WRITE"};
	bool is_held = c->trial != TRIAL_OFF && PQtransactionStatus(c->pg) == PQTRANS_INTRANS;
	queue_rollback_if_open(c);
	c->tx.number++;
	c->tx.phase = PHASE_OWN;
	c->tx.isolation = level;
	c->tx.interruption = DB_NOT_INTERRUPTED;
	db_hand_back(c);
	if (!is_held)
		db_queue_as(
			c, AWAIT_QUERY, begin[c->trial != TRIAL_OFF ? c->trial_isolation : level]);
	if (c->left.expects_handler && (!is_held || c->left.is_foreign))
		db_queue_note_session(c);
	c->left.expects_handler = false;
	if (c->trial != TRIAL_OFF)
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
	leave(c);
	db_queue_as(c, AWAIT_QUERY, "COMMIT");
	db_queue_begin_at(c, level);
}

enum db_isolation db_isolation(const struct db_conn *c)
{
	return c->tx.isolation;
}

uint64_t db_transaction(const struct db_conn *c)
{
	return c->tx.number;
}

/* In place of COMMIT, `inboxctl try` checks the deferred constraints and defers them again. */
static const char *commit_sql(const struct db_conn *c)
{
	if (c->trial == TRIAL_OFF)
		return "COMMIT";
	if (c->trial == TRIAL_KEEPS_DEFERRED && (c->left.is_used || c->left.has_content))
		return "DO 'BEGIN SET CONSTRAINTS ALL IMMEDIATE; END'";
	return "DO $$ BEGIN SET CONSTRAINTS ALL IMMEDIATE; "
	       "RAISE EXCEPTION USING ERRCODE = 'IBXTR'; "
	       "EXCEPTION WHEN SQLSTATE 'IBXTR' THEN NULL; END $$";
}

static enum rc judge_commit(
	struct db_conn *c, void *, const PGresult *res, enum rc rc, struct err *err)
{
	if (rc != RC_OK)
		return rc == RC_UNAVAILABLE ? (err->rc = RC_UNKNOWN) : rc;
	if (strcmp(PQcmdStatus(UNCONST(res)), c->trial != TRIAL_OFF ? "DO" : "COMMIT") != 0)
		return err_set(err, RC_RETRY, "the server rolled the transaction back");
	if (c->pipeline.is_unsafe)
		return err_set(err, RC_UNKNOWN,
			"committed with a warning: a standby may not have it (synchronous "
			"replication)");
	c->left.has_content = false;
	return RC_OK;
}

static void queue_commit(struct db_conn *c)
{
	/* A pooler gives the session to another client, which must not see the values that
	 * lastval() and currval() have here. */
	if (c->link.is_shared)
		db_queue_forget_numbers(c);
	db_queue_bind_session(c);
	if (c->tx.interruption != DB_NOT_INTERRUPTED) /* Some code has caught the cancellation. */
		db_queue_as(c, AWAIT_QUERY, "SELECT pg_catalog.int4div(1, 0)");
	/* Deferred triggers get the handler's path and role.  If the session is not used, only
	 * plain INSERTs have run. */
	if (c->trial != TRIAL_OFF ||
		(c->tx.phase >= PHASE_LENT && (c->left.is_used || c->catalog.has_deferrable)))
		db_hand_back(c);
	leave(c);
	db_queue_with(
		c, (struct db_pending){AWAIT_COMMIT, .note = judge_commit}, commit_sql(c), 0, NULL);
}

void db_queue_commit(struct db_conn *c)
{
	queue_commit(c);
	db_queue_clean_session(c, false);
}

void db_queue_commit_in_series(struct db_conn *c)
{
	queue_commit(c);
	db_queue_clean_session(c, true);
}

void db_queue_rollback(struct db_conn *c)
{
	queue_rollback(c);
	db_queue_clean_session(c, false);
}

/* ---- a handler outside a transaction --------------------------------------------------------- */

/* Each statement gets a transaction of its own, as it would without a pooler.  The next one begins
 * in the round trip that ends the last one, so the session stays ours. */
void db_queue_wrap(struct db_conn *c)
{
	if (!c->link.is_shared || c->trial != TRIAL_OFF)
		return;
	if (c->tx.phase == PHASE_WRAPPED)
		db_queue_as(c, AWAIT_CONTEXT,
			PQtransactionStatus(c->pg) == PQTRANS_INERROR ? "ROLLBACK" : "COMMIT");
	db_queue_as(c, AWAIT_CONTEXT, "BEGIN READ ONLY");
	if (c->tx.phase != PHASE_WRAPPED)
		db_queue_note_session(c);
	db_queue_as(c, AWAIT_CONTEXT, buf_str(&c->settings));
	c->times = c->own.times;
	c->tx.phase = PHASE_WRAPPED;
	db_context_end(c);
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
	if (c->tx.phase != PHASE_WRAPPED)
		return RC_OK;
	queue_end_of_wrap(c);
	return run_cleaning(c, err);
}

enum rc db_conn_reset(struct db_conn *c, struct err *err)
{
	if (!db_is_used(c))
		return RC_OK;
	if (c->tx.phase == PHASE_WRAPPED) {
		queue_end_of_wrap(c);
		db_queue_wrap(c);
	} else {
		db_queue_clean_session(c, false);
	}
	return run_cleaning(c, err);
}

enum db_tx_state db_tx_state(const struct db_conn *c)
{
	PGTransactionStatusType status = PQtransactionStatus(c->pg);
	if (db_is_lost(c) || status == PQTRANS_UNKNOWN)
		return DB_TX_LOST;
	if (status == PQTRANS_INERROR)
		return DB_TX_FAILED;
	bool is_between_trials = c->trial != TRIAL_OFF && !db_is_inside(c);
	return status == PQTRANS_IDLE || is_between_trials ? DB_TX_NONE : DB_TX_OPEN;
}
