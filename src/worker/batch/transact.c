/* SPDX-License-Identifier: MIT */
/* Runs one try of a batch: begin, claim, handle, commit.  run_transaction has these steps in the
 * order on which the guarantee rests. */
#include "worker/batch/batch.h"

#include "base/fault.h"
#include "base/fd.h"
#include "worker/state/parking.h"
#include "worker/state/process_state.h"
#include "worker/state/waits.h"

#include <stdlib.h>
#include <sys/param.h>

/* A step that serves several messages may exceed handler_timeout by SHARED_MS.  If it takes longer,
 * no message is blamed, and each runs again alone. */
enum { SHARED_MS = 5000 };

struct running {
	struct worker *w;
	struct batch *b;
	struct tx_result *t;
	uint64_t until_us;     /* After until_us, only the batch's first message may begin. */
	struct job **next_job; /* The search for the job of the next entry begins here. */
	bool is_lost_inside;   /* The session was lost in a handler's statement, before COMMIT. */
};

/* ---- the claim ------------------------------------------------------------------------------- */

static int by_key(const void *a, const void *b)
{
	return bytes_compare(((const struct claim *)a)->key, ((const struct claim *)b)->key);
}

void transact_prepare(struct batch *b)
{
	struct tx *tx = &b->tx;
	tx->n = 0;
	tx->retry.is_on = b->jobs[0]->row.id != 0;
	JOBS_EACH (job, b->jobs, b->n) {
		job->claim = NULL;
		if (!job->is_left_out)
			tx->claims[tx->n++] = (struct claim){.key = job->item.key,
				.fingerprint = buf_bytes(&job->fingerprint),
				.labels = buf_bytes(&job->labels),
				.started = job->started,
				.entity = job->entity,
				.row = &job->row,
				.owner = job};
	}
	qsort(tx->claims, tx->n, sizeof *tx->claims, by_key);
	for (size_t i = 0; i < tx->n; i++) {
		struct job *job = tx->claims[i].owner;
		job->claim = &tx->claims[i];
	}
	RUN_STAGES(b->w, before_claim, b->jobs, b->n, tx);
}

/* The claim consists of our own statements, so no message is to blame for an error. */
static enum rc claim(struct running *r)
{
	struct err *err = &r->t->err;
	r->w->session.is_server_silent = false;
	if (conflict_choose_level(r->w, err) != RC_OK)
		return RC_UNAVAILABLE;
	if (inbox_begin(r->w->session.inbox, &r->b->tx, err) != RC_OK)
		return db_error_is_serialization(err->sqlstate) ? RC_RETRY : RC_UNAVAILABLE;
	return RC_OK;
}

/* A retry does not run if its row has changed.  The stages may stop further jobs. */
static void decide_turns(struct batch *b)
{
	JOBS_EACH (job, b->jobs, b->n)
		if (job->row.is_refused)
			job->turn = TURN_BUSY;
	RUN_STAGES(b->w, after_claim, b->jobs, b->n, &b->tx);
}

/* ---- the handler ----------------------------------------------------------------------------- */

/* Gives an item to each job whose handler is to run.  One that only seemed to be done comes again,
 * because it may need a transaction of its own. */
static void collect_runnable(struct running *r)
{
	struct batch *b = r->b;
	size_t n = 0;
	JOBS_EACH (job, b->jobs, b->n) {
		if (!job_is_to_run(job))
			continue;
		if (b->runner->may_call != NULL && !b->runner->may_call(b, job)) {
			job->turn = TURN_BUSY;
		} else if (job->is_already_done) {
			job->claim->is_handled = true;
		} else if (n == 0 || !job->seems_done) {
			b->first = n == 0 ? job : b->first;
			job->run = &b->items[n++];
			job_fill_item(job);
		}
	}
	r->t->n_runnable = r->t->report.failed = n;
}

static void set_deadline(const struct running *r, uint64_t now_ms, bool is_shared)
{
	struct worker *w = r->w;
	waits_set_limit(w, now_ms + w->route->handler_timeout_ms + (is_shared ? SHARED_MS : 0),
		w->traits->holds_transaction ? PROGRAM_MS : 0);
}

/* Tells the supervisor whose time is running.  In a batch that is unknown, because the statements
 * of earlier messages may run meanwhile. */
static void name_running(struct running *r)
{
	if (r->t->n_runnable > 1 && r->b->rule == SHARING_ALL)
		return;
	while (r->next_job < r->b->jobs + r->b->n) {
		const struct job *job = *r->next_job++;
		if (job->run != NULL) {
			stats_set(r->w->slot, STATS_running_tag, job->item.ref.tag);
			break;
		}
	}
}

/* Returns false when batch.time is over.  The other messages then run later. */
static bool before_entry(void *arg)
{
	struct running *r = arg;
	uint64_t now_us = clock_us();
	name_running(r);
	set_deadline(r, now_us / 1000,
		r->t->n_runnable > 1 && r->t->was_one_call && !r->b->tries.is_one_by_one);
	return now_us < r->until_us;
}

/* A handler that holds the transaction promises not to change the process. */
static void restore_process(struct running *r)
{
	if (!r->w->traits->holds_transaction)
		process_check_restore(r->w);
}

enum rc transact_call_handle(struct batch *b, struct host_try *how, struct tx_result *t)
{
	const uint64_t begun_us = job_enter_handler(&b->w->jobs, b->first, DOING_HANDLER);
	const enum rc rc =
		host_handle(b->w->host, b->items, t->n_runnable, how, &t->report, &t->err);
	job_leave_handler(&b->w->jobs, b->first, begun_us);
	return rc;
}

static enum rc call_handler(struct running *r)
{
	struct worker *w = r->w;
	struct tx_result *t = r->t;
	struct batch *b = r->b;
	struct host_try how = {.before_entry = before_entry,
		.arg = r,
		.cause = b->tx.cause,
		.is_one_by_one = b->tries.is_one_by_one,
		.has_passed = b->tries.is_cut,
		.is_mixed = b->is_mixed,
		.only_joins = b->rule != SHARING_ALL};
	r->until_us = clock_us() + (uint64_t)w->consumer->batch_time_ms * 1000;
	w->leaving.handled += t->n_runnable;
	stats_set(w->slot, STATS_handler_ran, 1);
	const enum lock_rule rule =
		t->n_runnable > 1 ? LOCK_GIVE_UP : conflict_lock_rule(w, b->first);
	enum { AFTER_LOSS_MS = 100 }; /* A pooler's time limit may end the session before a look. */
	const bool follows_loss = b->first->item.losses != 0 && b->tries.look_ms == 0;
	waits_begin(w, rule, follows_loss ? AFTER_LOSS_MS : b->tries.look_ms);
	if (rule == LOCK_KEEP_PLACE && w->consumer->workers > 1 && w->waits.frame_end != NULL)
		w->waits.rest = b->jobs + b->n;
	FAULT("before-handler");
	const enum rc rc = b->runner->call(b, &how, t);
	stats_set(w->slot, STATS_running_tag, 0);
	host_choose(w->host, w->route);
	if (!w->traits->holds_transaction) /* COMMIT must not go to a replaced descriptor. */
		process_check_require(w);
	return rc;
}

static enum rc handle(struct running *r)
{
	struct batch *b = r->b;
	if (r->t->n_runnable == 0)
		return RC_OK;
	enum rc rc = call_handler(r);
	if (rc == RC_OK && db_interruption(r->w->session.db) != DB_NOT_INTERRUPTED)
		rc = RC_RETRY; /* Some code has caught the cancellation. */
	if (rc != RC_OK) /* After a success, the process is restored while the server commits. */
		restore_process(r);
	(void)hold_back_announce(r->w, b->jobs, b->n);
	r->is_lost_inside = rc == RC_UNAVAILABLE;
	FAULT("handled");
	JOBS_EACH (job, b->jobs, b->n)
		if (job->run != NULL)
			job_read_item(job, rc == RC_OK);
	if (rc == RC_OK)
		batch_size_note(r->w, b->items, r->t->n_runnable, &r->t->report);
	return rc;
}

/* ---- the end --------------------------------------------------------------------------------- */

/* Takes the results of the handler's statements, when COMMIT has been sent behind them. */
static enum rc collect_results(void *arg, struct err *err)
{
	struct running *r = arg;
	const bool is_shared = r->t->n_runnable > 1;
	if (r->t->n_runnable == 0)
		return RC_OK;
	restore_process(r);
	set_deadline(r, clock_ms(), is_shared);
	enum rc rc = host_collect_results(r->w->host, &r->t->report, err);
	/* An error with an SQLSTATE comes from the handler's statement, so COMMIT did not run. */
	r->is_lost_inside = rc == RC_UNAVAILABLE && err->sqlstate[0] != '\0';
	/* COMMIT runs deferred triggers on the handler's tables, so it has the same limit again. */
	set_deadline(r, clock_ms(), is_shared);
	return rc;
}

/* If all claims of the current batch are handled or seem to be duplicates, the next transaction
 * begins in the round trip of the current COMMIT. */
static void choose_next(struct batch *b)
{
	bool may_chain = b->next != NULL && b->next->tx.n != 0 &&
		!db_is_dropping_statements(b->w->session.db);
	for (const struct claim *c = b->tx.claims; c < b->tx.claims + b->tx.n; c++)
		may_chain = may_chain && (c->is_handled || c->state == CLAIM_EXISTS);
	if (may_chain && series_end_after(b->w, b->jobs, b->n, BEFORE_COMMIT) == SERIES_GOES_ON)
		b->tx.next = &b->next->tx;
}

static enum rc commit(struct running *r)
{
	RUN_STAGES(r->w, before_commit, r->b->jobs, r->b->n, &r->b->tx);
	choose_next(r->b);
	enum rc rc = inbox_commit(r->w->session.inbox, &r->b->tx, collect_results, r, &r->t->err);
	waits_end(r->w);
	if (rc == RC_UNKNOWN && r->is_lost_inside)
		rc = r->t->err.rc = RC_UNAVAILABLE;
	return rc;
}

static void roll_back(struct worker *w)
{
	struct err ignored;
	if (db_queued(w->session.db) != 0)
		(void)!db_run(w->session.db, &ignored);
	waits_end(w);
	if (db_tx_state(w->session.db) != DB_TX_NONE)
		(void)!inbox_rollback(w->session.inbox, &ignored);
}

/* After a cancellation by inboxd, it does not matter what the handler has made of it. */
static enum rc fail_interrupted(struct running *r, enum db_interruption why)
{
	struct tx_result *t = r->t;
	const bool is_lock = why == DB_INTERRUPTED_LOCK;
	const char *state = is_lock ? DB_LOCK_NOT_AVAILABLE : DB_QUERY_CANCELED;
	(void)err_set(&t->err, RC_RETRY, "inboxd has cancelled %s, SQLSTATE %s",
		is_lock ? "the wait for a lock" : "a statement at the end of handler_timeout",
		state);
	memcpy(t->err.sqlstate, state, sizeof t->err.sqlstate);
	t->report.suspects_join = false;
	struct host_item *item = &r->b->items[0];
	if (t->n_runnable > 1 || item->outcome == HOST_BROKEN)
		return RC_RETRY;
	const bool is_final = !is_lock &&
		db_error_class_of(item->route, DB_QUERY_CANCELED, RC_RETRY) == RC_REJECT;
	t->report.failed = 0;
	r->b->items[0].outcome = is_final ? HOST_REJECT : HOST_RETRY;
	item->is_lock_wait = is_lock;
	item->err = t->err;
	return RC_RETRY;
}

/* A time limit of the user has ended a statement, or an operator has.  After a cancellation, only a
 * look can say whether that was a wait for a lock. */
static enum rc explain_cancel(struct running *r, enum rc rc)
{
	enum { LONG_WAIT_MS = 200 }; /* To repeat such a wait at once would hold up others. */
	struct tx_result *t = r->t;
	struct host_item *item = &r->b->items[0];
	const struct waited *waited = &r->w->waits.waited;
	const struct err *err = item->outcome == HOST_DONE ? &t->err : &item->err;
	if (t->n_runnable != 1 || item->outcome == HOST_REJECT ||
		!db_error_is_time_limit(err->sqlstate) || !outcome_is_unruled(item->route, err))
		return rc;
	item->is_lock_wait = waited->has_met_lock ||
		(db_error_is_lock_timeout(err->sqlstate) && waited->longest_ms >= LONG_WAIT_MS);
	if (!db_error_is_cancel(err->sqlstate) || waited->has_met_lock || waited->is_longest_seen)
		return rc;
	if (!waited->has_met_full_pool) {
		t->look_ms = waited->longest_ms / 2 + 1;
		return rc;
	}
	(void)err_set(&t->err, RC_UNAVAILABLE,
		"a statement was cancelled, and the pooler had no session to look for a lock");
	t->err.sqlstate[0] = '\0';
	waits_give_up(r->w, t->err.text);
	return RC_UNAVAILABLE;
}

/* A wrong value can make a handler fail in any way, so the guard is asked after each failure. */
static void excuse_if_outdated(struct running *r)
{
	r->t->was_outdated = db_guard_finds_change(r->w->session.db);
	if (!r->t->was_outdated)
		return;
	r->b->items[0].outcome = HOST_NOT_RUN;
	if (!db_conn_is_alive(r->w->session.db, false)) /* The guard has not answered. */
		return;
	log_event(L_INFO, "statements_outdated",
		LS("reason", "a table, function or setting has changed"),
		LS("next", "preparing them again, which does not count as an attempt"));
}

static const struct config_route *route_of_batch(const struct running *r)
{
	return (r->t->n_runnable != 0 ? r->b->first : r->b->jobs[0])->route;
}

static void count(struct running *r, bool is_committed, uint64_t begun_us)
{
	struct worker *w = r->w;
	const struct batch *b = r->b;
	const uint64_t took_us = clock_us() - begun_us;
	const bool has_last_flush = is_committed && b->next == NULL && !b->tx.is_async;
	w->size.work_us += has_last_flush ? MIN(took_us, b->tx.work_us) : took_us;
	if (r->t->n_runnable != 0)
		host_note_end(w->host, is_committed);
	if (is_committed) {
		stats_add(w->slot, STATS_joined_rows, r->t->report.joined_rows);
		stats_observe(w->slot, STATS_batch_messages, r->b->tx.n);
		job_observe(&w->jobs, route_of_batch(r), STATS_transaction_seconds, begun_us);
	} else if (r->t->n_runnable > 1) {
		stats_add(w->slot, STATS_batch_failures, 1);
	}
}

/* ---- a try ----------------------------------------------------------------------------------- */

/* The claim of a single retry has deleted its row, which must stay unless the work is done. */
static bool would_lose_retry(const struct running *r)
{
	const struct tx *tx = &r->b->tx;
	return tx->retry.is_on && tx->n == 1 && r->t->n_runnable == 0 && !tx->claims[0].is_handled;
}

/* Returns RC_OK if the transaction is committed, or had nothing to do. */
static enum rc run_transaction(struct running *r)
{
	struct worker *w = r->w;
	struct batch *b = r->b;
	const uint64_t begun_us = clock_us();

	stats_set(w->slot, STATS_route, job_route_number(&w->jobs, route_of_batch(r)));
	enum rc rc = claim(r);
	/* Above READ COMMITTED, a busy claim leaves no transaction open. */
	if (rc != RC_OK || db_tx_state(w->session.db) == DB_TX_NONE)
		return rc;
	FAULT("claimed");
	decide_turns(b);
	collect_runnable(r);
	if (would_lose_retry(r))
		return inbox_rollback(w->session.inbox, &r->t->err);

	rc = handle(r);
	if (rc == RC_OK)
		rc = commit(r);
	else
		roll_back(w);
	if (is_rolled_back(rc) && r->t->n_runnable != 0) {
		const enum db_interruption why = db_interruption(w->session.db);
		if (why != DB_NOT_INTERRUPTED)
			rc = fail_interrupted(r, why);
		else
			rc = explain_cancel(r, rc);
	}
	if (is_rolled_back(rc))
		excuse_if_outdated(r);
	count(r, rc == RC_OK, begun_us);
	return rc;
}

/* Adds the facts that recover_decide needs after a failure. */
static void describe_failure(struct running *r)
{
	struct tx_result *t = r->t;
	struct host_item *items = r->b->items;
	if (r->b->tx.was_ended && t->n_runnable == 1) {
		t->report.failed = 0;
		items[0].outcome = HOST_BROKEN;
		(void)err_set(&items[0].err, RC_RETRY,
			"the handler ended the transaction that inboxd had begun for it");
	}
	const struct host_item *culprit = tx_result_culprit(t);
	t->was_ended = r->b->tx.was_ended || (culprit != NULL && culprit->outcome == HOST_BROKEN);
	t->has_given_up = t->n_runnable > 1 && host_has_given_up(r->w->host, &t->err);
	const struct waited *waited = &r->w->waits.waited;
	t->was_at_lock = t->n_runnable != 0 && waited->is_at_lock;
	/* A limit of a pooler or proxy ends the session each time that the statement is at work. */
	t->was_too_slow = t->n_runnable != 0 &&
		(waited->was_too_slow || (waited->is_at_work && r->b->first->item.losses != 0));
	t->is_isolated = host_isolation(r->w->host) != DB_READ_COMMITTED;
}

void transact(struct batch *b, struct tx_result *t)
{
	struct running r = {.w = b->w, .b = b, .t = t, .next_job = b->jobs};
	t->rc = run_transaction(&r);
	if (t->rc != RC_OK)
		describe_failure(&r);
}
