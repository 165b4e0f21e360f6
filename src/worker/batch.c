/* SPDX-License-Identifier: MIT */
/* Runs messages.  One transaction claims their keys, carries the work of their handlers, and
 * commits; then each message gets its outcome. */
#include "worker/session.h"

#include "base/backoff.h"
#include "base/clock.h"
#include "base/fault.h"
#include "base/fd.h"
#include "worker/outcome.h"
#include "worker/redelivered.h"

#include <assert.h>
#include <stdio.h>

enum {
	MOST_CONFLICTS = 5, /* of one message with other transactions, before it is busy */
	/* How much longer than one message several may take.  When that is over, no message is
	 * blamed, and each runs alone. */
	SHARED_MS = 5000,
};

/* Messages that share a transaction. */
struct batch {
	struct worker *w;
	struct job *jobs;
	size_t n;
	struct tx tx;
	struct host_item *hosts; /* of new messages, in the order of delivery */
	size_t n_hosts;
	struct job *first;      /* the first new message; with n_hosts 1, the one that runs */
	size_t failed;          /* index in hosts of the message to blame; n_hosts: none is known */
	struct host_report report; /* of the last try */
	uint64_t until_us;      /* no handler is started after this, except the first */
	bool is_lost_inside;    /* the session was lost by a handler's statement, before COMMIT */
	bool is_one_by_one;     /* see host_hooks */
	bool is_ended;          /* a handler has ended the transaction */
	bool is_reopened;       /* the handler was closed and opened for this batch */
	struct batch *next;     /* of the same frame; NULL: this is the last one */
	uint64_t next_until_us; /* no batch begins after this, except the first */
	bool is_last;           /* next does not run */
};

/* ---- claims ---------------------------------------------------------------------------------- */

static int by_key(const void *a, const void *b)
{
	return bytes_compare(((const struct claim *)a)->key, ((const struct claim *)b)->key);
}

static void prepare_claims(struct batch *b)
{
	b->tx.n = 0;
	b->tx.retry.id = b->jobs[0].parked;
	b->tx.retry.token = b->jobs[0].parked_token;
	b->tx.stream.is_on = b->jobs[0].item.offsets.to != 0;
	for (size_t i = 0; i < b->n; i++) {
		struct job *job = &b->jobs[i];
		job->claim = NULL;
		if (job->is_left_out)
			continue;
		b->tx.claims[b->tx.n++] = (struct claim){
			.key = job->item.key,
			.fingerprint = buf_bytes(&job->fingerprint),
			.props = &job->message.props,
			.started = job->started,
			.entity = job->entity,
			.owner = job,
		};
	}
	qsort(b->tx.claims, b->tx.n, sizeof *b->tx.claims, by_key);
	for (size_t i = 0; i < b->tx.n; i++)
		((struct job *)b->tx.claims[i].owner)->claim = &b->tx.claims[i];
}

/* ---- handlers -------------------------------------------------------------------------------- */

static void clear_hosts(struct batch *b)
{
	for (size_t i = 0; i < b->n; i++) {
		b->jobs[i].host = NULL;
		b->jobs[i].turn = TURN_NOW;
	}
	b->n_hosts = 0;
	b->failed = 0;
	b->report = (struct host_report){0};
}

static void collect_hosts(struct batch *b)
{
	for (size_t i = 0; i < b->n; i++) {
		struct job *job = &b->jobs[i];
		if (job->claim == NULL ||
			(job->claim->state != CLAIM_NEW && job->claim->state != CLAIM_UNKEYED))
			continue;
		if (job->turn == TURN_NOW && !perform_may_run(b->w, &b->tx))
			job->turn = TURN_BUSY;
		if (job->turn != TURN_NOW)
			continue;
		if (job->is_there) {
			job->claim->is_handled = true;
			continue;
		}
		b->first = b->n_hosts == 0 ? job : b->first;
		job->host = &b->hosts[b->n_hosts++];
		span_inject(job->span, &job->message.props);
		job->host->message = &job->message;
		job->host->key = job->item.key;
		job->host->attempt = job->attempts - 1;
		job->host->revision = job->revision;
	}
	b->failed = b->n_hosts;
}

/* Until when the supervisor lets this worker run the handler's code and statements. */
static void limit_handler(const struct batch *b, uint64_t now_ms, bool is_shared)
{
	uint64_t until_ms =
		now_ms + b->w->consumer->handler_timeout_ms + (is_shared ? SHARED_MS : 0);
	if (b->tx.next != NULL) /* their statements are waited for, too */
		until_ms += inbox_statement_limit_ms(b->w->consumer);
	if (host_traits(b->w->host)->holds_transaction) /* it ends its program itself */
		until_ms += PROGRAM_MS;
	stats_set(b->w->slot, STATS_handler_until_ms, until_ms);
}

/* False: batch.time is over, and the other messages run later. */
static bool before_entry(void *arg)
{
	struct batch *b = arg;
	uint64_t now_us = clock_us();
	limit_handler(b, now_us / 1000,
		b->n_hosts > 1 && host_traits(b->w->host)->has_batch && !b->is_one_by_one);
	return now_us < b->until_us;
}

static void note_handled(struct claim *claim, const struct host_item *host)
{
	claim->is_handled = host->outcome == HOST_DONE;
	claim->result = host->result;
	claim->content_type = host->content_type;
}

/* A claim that is not handled is written and deleted for nothing.  So the next transactions are as
 * large as this one came to be, or larger, if neither the time nor the handler has ended it. */
static void note_size(struct worker *w, const struct batch *b)
{
	size_t n = 0;
	while (n < b->n_hosts && b->hosts[n].outcome != HOST_NOT_RUN)
		n++;
	if (n < b->n_hosts)
		w->most_shared = n;
	else if (!b->report.has_ended_batch)
		w->most_shared += w->most_shared / 4 + 1;
	w->most_shared = w->most_shared < UINT16_MAX ? w->most_shared : UINT16_MAX;
}

/* A handler that holds the transaction promises to change nothing. */
static bool may_change_process(const struct worker *w)
{
	return !host_traits(w->host)->holds_transaction;
}

/* After a success this waits until COMMIT is sent, so that the server works meanwhile. */
static void restore_process_state(struct batch *b)
{
	if (may_change_process(b->w))
		worker_restore_process_state(b->w);
	b->is_last = b->is_last || b->w->is_changed;
}

static enum rc handle(struct batch *b, struct err *err)
{
	struct worker *w = b->w;
	if (b->n_hosts == 0)
		return RC_OK;
	uint64_t begun_us = clock_us();
	b->until_us = begun_us + (uint64_t)w->consumer->batch_time_ms * 1000;
	host_hooks(w->host)->before_entry = before_entry;
	host_hooks(w->host)->before_entry_arg = b;
	host_hooks(w->host)->is_one_by_one = b->is_one_by_one;
	w->handled += b->n_hosts;
	stats_set(w->slot, STATS_handler_ran, 1);
	FAULT("before-handler");
	enum rc rc = host_traits(w->host)->has_perform
		? host_perform(w->host, b->hosts, &w->lease.effect, &b->report, err)
		: host_handle(w->host, b->hosts, b->n_hosts, &b->report, err);
	b->failed = b->report.failed;
	stats_observe(w->slot, STATS_handler_seconds, clock_us() - begun_us);
	if (may_change_process(w)) /* before COMMIT is written to a descriptor */
		worker_require_process_state(w);
	if (rc != RC_OK)
		restore_process_state(b);
	b->is_last |= hold_back_announce(w, b->first);
	b->is_lost_inside = rc == RC_UNAVAILABLE;
	FAULT("handled");
	for (const struct job *job = b->jobs; w->spans.is_on && job < b->jobs + b->n; job++)
		if (job->span != NULL && job->host != NULL && job->host->outcome != HOST_NOT_RUN)
			job->span->has_run = true;
	if (rc != RC_OK)
		return rc;
	note_size(w, b);
	for (size_t i = 0; i < b->n; i++)
		if (b->jobs[i].host != NULL)
			note_handled(b->jobs[i].claim, b->jobs[i].host);
	return RC_OK;
}

/* Takes the results of the handlers' statements, when COMMIT has been sent behind them. */
static enum rc settle_handlers(void *arg, struct err *err)
{
	struct batch *b = arg;
	if (b->n_hosts == 0)
		return RC_OK;
	restore_process_state(b);
	limit_handler(b, clock_ms(), b->n_hosts > 1);
	enum rc rc = host_collect_results(b->w->host, &b->report, err);
	b->failed = b->report.failed;
	/* With an SQLSTATE, it was a statement of the handler, and COMMIT was not executed. */
	b->is_lost_inside = rc == RC_UNAVAILABLE && err->sqlstate[0] != '\0';
	/* COMMIT runs deferred triggers on the handler's tables, so it has the same limit again. */
	limit_handler(b, clock_ms(), b->n_hosts > 1);
	return rc;
}

/* ---- the transaction ------------------------------------------------------------------------- */

/* Decides whether the next batch may run.  If this one leaves nothing to do, the next transaction
 * begins in the round trip of its COMMIT. */
static void begin_next(struct batch *b)
{
	struct worker *w = b->w;
	bool are_all_handled = true;
	for (size_t i = 0; i < b->tx.n; i++)
		are_all_handled = are_all_handled && b->tx.claims[i].is_handled;
	b->is_last |= b->next == NULL || w->is_changed || clock_us() >= b->next_until_us;
	if (!b->is_last && are_all_handled && b->next->tx.n != 0)
		b->tx.next = &b->next->tx;
}

static void roll_back(struct batch *b)
{
	struct err ignored;
	struct worker *w = b->w;
	stats_set(w->slot, STATS_handler_until_ms, 0);
	if (db_queued(w->db) != 0)
		(void)!db_run(w->db, &ignored);
	if (db_tx_state(w->db) != DB_TX_NONE)
		(void)!inbox_rollback(&w->inbox, &ignored);
}

/* RC_OK: committed. */
static enum rc transact(struct batch *b, struct err *err)
{
	struct worker *w = b->w;
	b->tx.next = NULL;
	clear_hosts(b); /* of an earlier try */
	uint64_t begun_us = clock_us();
	w->is_server_silent = false;
	if (conflict_choose_level(w, err) != RC_OK)
		return RC_UNAVAILABLE;
	if (inbox_begin(&w->inbox, &b->tx, err) != RC_OK)
		/* These were our own statements, so no message is to blame. */
		return db_error_is_serialization(err->sqlstate) ? RC_RETRY : RC_UNAVAILABLE;
	if (db_tx_state(w->db) == DB_TX_NONE)
		return RC_OK; /* the only claim is busy */
	FAULT("claimed");
	if (config_is_ordered(w->consumer))
		(void)order_decide(b->jobs, b->n, b->tx.stream.stored, false);
	collect_hosts(b);
	if (b->tx.retry.id != 0 && b->n_hosts == 0 && !b->tx.claims[0].is_handled)
		return inbox_rollback(&w->inbox, err); /* the parked row must stay */
	enum rc rc = handle(b, err);
	if (rc == RC_OK) {
		if (config_is_ordered(w->consumer))
			b->tx.stream.reached =
				order_decide(b->jobs, b->n, b->tx.stream.stored, true);
		begin_next(b);
		rc = inbox_commit(&w->inbox, &b->tx, settle_handlers, b, err);
	} else {
		roll_back(b);
	}
	stats_set(w->slot, STATS_handler_until_ms, 0);
	if (b->n_hosts != 0)
		host_note_end(w->host, rc == RC_OK);
	if (rc == RC_OK) {
		w->has_outbox_rows |= w->consumer->outbox || w->consumer->reply;
		stats_add(w->slot, STATS_joined_rows, b->report.joined_rows);
		stats_observe(w->slot, STATS_batch_messages, b->tx.n);
		stats_observe(w->slot, STATS_transaction_seconds, clock_us() - begun_us);
	} else if (b->n_hosts > 1) {
		stats_add(w->slot, STATS_batch_failures, 1);
	}
	if (rc == RC_UNKNOWN && b->is_lost_inside)
		rc = err->rc = RC_UNAVAILABLE;
	b->is_ended = b->tx.was_ended ||
		(b->failed < b->n_hosts && b->hosts[b->failed].outcome == HOST_BROKEN);
	if (b->tx.was_ended && b->n_hosts == 1) {
		b->failed = 0;
		b->hosts[0].outcome = HOST_BROKEN;
		(void)err_set(&b->hosts[0].err, RC_RETRY,
			"the handler ended the transaction that inboxd had begun for it");
	}
	return rc;
}

/* The same for one message whose effect lies outside. */
static enum rc transact_with_lease(struct batch *b, struct err *err)
{
	struct worker *w = b->w;
	struct job *job = &b->jobs[0];
	struct err lost;
	assert(b->n == 1);
	clear_hosts(b);
	if (perform_begin(w, job, &b->tx, err) != RC_OK)
		return RC_UNAVAILABLE;
	enum rc rc = transact(b, err);
	perform_end(w, job, rc == RC_OK && job->claim->is_handled);
	if (rc == RC_UNKNOWN || rc == RC_UNAVAILABLE || perform_report(w, &lost) == RC_OK)
		return rc;
	*err = lost;
	return RC_UNKNOWN;
}

/* ---- outcomes after COMMIT ------------------------------------------------------------------- */

/* Parks a message that its handler did not finish. */
static void park_failed(struct worker *w, struct job *job)
{
	struct park park = worker_park_of(job);
	warning_note(w, job);
	if (hold_back_conclude(w, job))
		return;
	if (job->wait_ms == 0 && conflict_is_free(w->consumer, job->host)) {
		conflict_put_off(w, job, &job->host->err);
		return;
	}
	if (job->wait_ms == 0 && outcome_is_lock_wait(w->consumer, job->host)) {
		/* When many retries wait for a lock, only a few warnings are logged. */
		bool is_warning =
			job->parked == 0 || (w->busy_retries & (w->busy_retries + 1)) == 0;
		worker_log(is_warning ? L_WARNING : L_DEBUG, "lock_timeout", job->item.key,
			&job->item.message, job->attempts,
			"the message is run again, and this was no attempt", job->host->err.text);
		stats_set_error(
			w->slot, "a statement waited too long for a lock; it is tried again");
		job->outcome = OUTCOME_BUSY;
		return;
	}
	outcome_dispose(w->consumer, job->host, job->attempts, random_u32(), &park);
	if (job->wait_ms != 0) { /* nobody knows whether the effect has happened */
		bool may_ask = host_traits(w->host)->has_reconcile &&
			job->host->outcome == HOST_RETRY &&
			job->attempts < retry_attempts_max(w->consumer);
		park.state = may_ask ? "waiting" : "failed";
		park.reason = "unknown";
		park.delay_ms = park.delay_ms > job->wait_ms ? park.delay_ms : job->wait_ms;
	}
	/* The lease is gone, so the row must tell that a correction keeps the idempotency key. */
	if (job->has_met_unknown && job->host->outcome != HOST_BROKEN && park.sqlstate[0] == '\0')
		park.reason = "unknown";
	job->outcome = worker_park(w, job, &park);
}

static void count_duplicate(struct worker *w, const struct job *job)
{
	stats_add(w->slot, outcome_duplicate_cause(job->item.flags, job->item.message.redelivered),
		1);
}

static void conclude_handled(struct worker *w, struct job *job)
{
	bool is_duplicate =
		job->is_there ? w->consumer->dedup == DEDUP_OWN_KEY : job->host->is_duplicate;
	job->outcome = is_duplicate ? OUTCOME_DUPLICATE : OUTCOME_DONE;
	if (!job->is_there)
		warning_note(w, job);
	if (is_duplicate || job->claim->shadow == SHADOW_DUPLICATE) {
		count_duplicate(w, job);
	} else if (job->claim->shadow == SHADOW_MISMATCH) {
		stats_add(w->slot, STATS_mismatches, 1);
		worker_log(L_WARNING, "shadow_mismatch", job->item.key, &job->item.message,
			job->attempts, "the key is known with other content",
			"it was handled, and `dedup: inbox` would have parked it");
	} else {
		stats_add(w->slot, job->item.key.size == 0 ? STATS_unkeyed : STATS_processed, 1);
	}
}

/* Parks a message whose handler did not run.  state NULL: only if the function park finds that it
 * must be parked. */
static void park_unhandled(struct worker *w, struct job *job, const char *state, const char *reason)
{
	struct park park = worker_park_of(job);
	park.state = state;
	park.reason = reason;
	park.attempts = job->attempts - 1;
	job->outcome = worker_park(w, job, &park);
}

static void conclude_claim(struct worker *w, struct job *job)
{
	switch (job->claim->state) {
	case CLAIM_NEW:
	case CLAIM_UNKEYED:
		if (job->claim->is_handled)
			conclude_handled(w, job);
		else if (job->host->outcome != HOST_NOT_RUN)
			park_failed(w, job);
		break;
	case CLAIM_BUSY:
		job->outcome = OUTCOME_BUSY;
		break;
	case CLAIM_DUPLICATE:
		job->outcome = OUTCOME_DUPLICATE;
		count_duplicate(w, job);
		break;
	case CLAIM_EXISTS:
		park_unhandled(w, job, NULL, "");
		break;
	}
}

static void conclude(struct batch *b, struct job *job)
{
	if (job->is_left_out)
		return;
	switch (job->turn) {
	case TURN_NOW:
		conclude_claim(b->w, job);
		break;
	case TURN_BUSY:
		if (job->is_mismatch)
			park_unhandled(b->w, job, "mismatch", "");
		else
			job->outcome = OUTCOME_BUSY;
		break;
	case TURN_LATER:
		break;
	case TURN_STALE:
		job->outcome = OUTCOME_STALE;
		stats_add(b->w->slot, STATS_stale, 1);
		worker_log(job->parked != 0 ? L_INFO : L_DEBUG, "stale", job->item.key,
			&job->item.message, job->attempts,
			"its entity has this version or a newer one", NULL);
		break;
	case TURN_BEHIND:
		if (!order_has_older(b->jobs, job))
			park_unhandled(b->w, job, "waiting", "behind");
		break;
	case TURN_PASSED:
		job->outcome = OUTCOME_DUPLICATE;
		stats_add(b->w->slot, STATS_duplicates_redelivered, 1);
		break;
	}
}

/* ---- outcomes after a failure ---------------------------------------------------------------- */

/* Several messages shared the transaction, and it is not known which one is to blame. */
static void split(struct batch *b, enum outcome v)
{
	for (size_t i = 0; i < b->n; i++)
		if (!b->jobs[i].is_left_out)
			b->jobs[i].outcome = v;
}

/* A handler has ended the transaction that it shared.  If it was committed, all keys are taken, but
 * nobody knows which work was done. */
static void park_committed(struct batch *b)
{
	struct worker *w = b->w;
	for (size_t i = 0; b->is_ended && b->n_hosts > 1 && i < b->n && w->db != NULL; i++) {
		struct job *job = &b->jobs[i];
		struct inbox_trace trace;
		struct err err;
		if (job->host == NULL || job->claim->state != CLAIM_NEW)
			continue;
		if (inbox_trace(&w->inbox, job->item.key, &trace, &err) != RC_OK) {
			worker_lost(w, &err);
			return;
		}
		db_result_free(trace.result);
		if (!trace.is_committed)
			continue;
		job->host->outcome = HOST_BROKEN;
		(void)err_set(&job->host->err, RC_RETRY,
			"a handler committed the transaction of several messages: this one's work "
			"may be missing");
		park_failed(w, job);
		job->is_left_out = true;
	}
}

static void conclude_failure(struct batch *b, const struct err *err)
{
	struct job *job = b->first;
	if (b->n_hosts == 0) { /* the claim was in conflict with other transactions each time */
		b->jobs[0].outcome = OUTCOME_BUSY;
		if (db_error_is_serialization(err->sqlstate))
			conflict_put_off(b->w, &b->jobs[0], err);
		return;
	}
	if (job->host->outcome == HOST_NOT_RUN) { /* one of our own statements failed before */
		worker_lost(b->w, err);
		return;
	}
	if (job->host->outcome == HOST_DONE) { /* COMMIT failed, or a joined statement */
		enum rc class = db_error_class_of(b->w->consumer, err->sqlstate, err->rc);
		job->host->outcome = class == RC_REJECT ? HOST_REJECT : HOST_RETRY;
		job->host->err = *err;
	}
	park_failed(b->w, job);
}

/* The server lacked something while this message ran alone.  If it does not lack it now, the
 * message is to blame. */
static void blame_unless_lacking(struct worker *w, struct job *job, const struct err *err)
{
	struct err lacks;
	if (inbox_probe(&w->inbox, &lacks) != RC_OK) {
		worker_lost(w, &lacks);
		return;
	}
	job->host->outcome = HOST_RETRY;
	job->host->err = *err;
	park_failed(w, job);
}

/* The session is lost, or the server lacks something.  That is an outage, but the same message may
 * not cause outages for ever: the consumer, or the row of a retry, counts the lost sessions.  How
 * many are believed depends on the cause:
 *   - Somebody has ended this session, and the server runs on: crash_limit holds.
 *   - The server has restarted: a few, or none if the handler's statement got no answer.
 *   - The connection was cut, and the server runs on: many, since no message can do that.
 * A crash is returned as an outcome and parked later, because now the database may be away. */
static void conclude_lost(struct batch *b, enum rc rc, const struct err *err)
{
	struct worker *w = b->w;
	/* A server that does not answer other sessions either is away. */
	const char *named = w->is_server_silent ? "08006" : err->sqlstate;
	bool is_certain = rc == RC_UNAVAILABLE && named[0] == '\0';
	bool was_dismissed = w->db != NULL && db_was_dismissed(w->db);
	worker_lost(w, err);
	if (b->n_hosts > 1)
		split(b, OUTCOME_ALONE);
	if (b->n_hosts != 1 || was_dismissed)
		return;
	struct job *job = b->first;
	bool is_over = job->item.losses >= outcome_losses_believed(named);
	job->outcome = OUTCOME_LOST;
	/* 57P..: a shutdown, the crash of another session, or an operator has ended this one. */
	if (err->sqlstate[0] != '\0' && strncmp(err->sqlstate, "57P", 3) != 0) {
		if (is_over && worker_connect(w))
			blame_unless_lacking(w, job, err);
		return;
	}
	bool is_back = worker_connect(w);
	if (err->sqlstate[0] == '\0' && !w->has_server_restarted)
		is_over = job->item.losses >= outcome_losses_believed("08006");
	else if (is_back && !w->has_server_restarted)
		is_over = is_over ||
			job->item.crashes + job->item.losses + 1u >= w->consumer->crash_limit;
	else
		is_over = is_over || (is_certain && is_back);
	if (is_over)
		job->outcome = OUTCOME_CRASHED;
}

/* It has given up a wait for a lock, because it has several messages. */
static bool is_blocked(const struct batch *b, const struct err *err)
{
	return b->n_hosts > 1 && host_has_given_up(b->w->host, err);
}

/* PostgreSQL could not serialise it with other transactions.  No message is to blame, and it will
 * probably succeed the next time.  But a handler may reject its message all the same. */
static bool is_conflict(const struct batch *b, const struct err *err)
{
	const char *state = err->sqlstate;
	if (b->failed < b->n_hosts && b->hosts[b->failed].outcome == HOST_RETRY)
		state = b->hosts[b->failed].err.sqlstate;
	return db_error_is_serialization(state) || is_blocked(b, err);
}

static void conclude_batch(struct batch *b, enum rc rc, const struct err *err)
{
	struct worker *w = b->w;
	switch (rc) {
	case RC_OK:
		FAULT("committed");
		if (w->db != NULL)
			worker_succeeded(w);
		for (size_t i = 0; i < b->n; i++)
			conclude(b, &b->jobs[i]);
		break;
	case RC_UNKNOWN:
	case RC_UNAVAILABLE:
		conclude_lost(b, rc, err);
		break;
	case RC_RETRY:
	case RC_REJECT:
	case RC_FATAL:
		if (b->n_hosts > 1 || (b->n > 1 && b->n_hosts == 0))
			split(b, is_conflict(b, err) ? OUTCOME_CONFLICT : OUTCOME_ALONE);
		else
			conclude_failure(b, err);
		break;
	}
}

/* ---- another try of the same batch ----------------------------------------------------------- */

/* Nothing that a handler left in the session may reach the next message.  False: the session is
 * lost. */
static bool clean_session(struct batch *b)
{
	struct worker *w = b->w;
	struct err err;
	bool is_dirty = host_take_dirty(w->host);
	if (w->db != NULL && (is_dirty || db_is_used(w->db)) && db_conn_reset(w->db, &err) != RC_OK)
		worker_lost(w, &err);
	return w->db != NULL;
}

/* Prepares another try, without a session for none.  If the handler has ended the batch, as it does
 * when its program has ended, it is not called again for this frame. */
static void prepare_again(struct batch *b)
{
	bool is_clean = clean_session(b);
	b->is_last = b->report.has_ended_batch;
	for (size_t i = 0; i < b->n; i++)
		b->jobs[i].is_left_out |= !is_clean || (b->is_last && !b->jobs[i].is_there);
	prepare_claims(b);
}

/* The message ran alone and failed by an error for which retry.sqlstates says done, perhaps at
 * COMMIT.  Its handler does not run again, and its inbox row is committed. */
static bool accept_as_done(struct batch *b, const struct err *err)
{
	bool was_alone = b->n_hosts == 1 ||
		(b->n_hosts > 1 && b->failed == 0 && b->report.has_ended_batch &&
			!host_traits(b->w->host)->has_batch);
	if (!was_alone || b->hosts[0].outcome != HOST_DONE || b->report.suspects_join ||
		db_error_class_of(b->w->consumer, err->sqlstate, RC_RETRY) != RC_OK)
		return false;
	struct job *job = b->first;
	worker_log(L_DEBUG, "already_done", job->item.key, &job->item.message, job->attempts,
		"sql_error", err->text);
	job->is_there = true;
	prepare_again(b);
	return true;
}

/* Only the messages in front of the one that failed run again now.  That one runs alone later.  The
 * consumer puts those behind it into other batches: here each further failure among them would undo
 * the same work again.  False: it is not known which message failed, or it was the only one. */
static bool cut_at_failure(struct batch *b, enum outcome alone)
{
	bool is_found = false;
	if (b->failed >= b->n_hosts || b->n_hosts == 1)
		return false;
	for (struct job *job = b->jobs; job < b->jobs + b->n; job++) {
		bool is_culprit = job->host == &b->hosts[b->failed];
		if (is_culprit && !job->is_left_out) /* park_committed may have parked it */
			job->outcome = alone;
		is_found |= is_culprit;
		job->is_left_out |= is_found;
	}
	prepare_again(b);
	return true;
}

/* The handler has called repeat. */
static bool is_repeated(const struct batch *b)
{
	return b->failed < b->n_hosts && b->hosts[b->failed].outcome == HOST_RETRY &&
		b->hosts[b->failed].is_repeated;
}

/* The message that failed runs alone, and the consumer puts all others into new batches. */
static void give_back(struct batch *b)
{
	for (struct job *job = b->jobs; job < b->jobs + b->n; job++) {
		if (job->host == &b->hosts[b->failed])
			job->outcome = OUTCOME_ALONE;
		job->is_left_out = true;
	}
	prepare_claims(b);
}

/* The failure is not known to be that of one message, so each gets its own call and statement. */
static bool go_one_by_one(struct batch *b)
{
	const struct host *h = b->w->host;
	bool was_one_call = b->n_hosts > 1 && b->failed == b->n_hosts && host_traits(h)->has_batch;
	if (b->is_one_by_one || b->n_hosts == 0 || !(was_one_call || b->report.suspects_join))
		return false;
	b->is_one_by_one = true;
	return clean_session(b);
}

/* The types of columns may have changed since the handler asked for them.  Then the handler is
 * opened again, and the only message gets another try without losing an attempt. */
static bool reopen_for_types(struct batch *b)
{
	/* SQLSTATEs for a parameter that the server cannot read or use. */
	static const char *const states[] = {"22", "42", "08P01", "XX000"};
	bool is_about_types = false;
	if (b->is_reopened || b->w->is_trial || b->n_hosts != 1 || b->failed != 0)
		return false;
	for (size_t i = 0; i < sizeof states / sizeof states[0]; i++)
		is_about_types |=
			strncmp(b->hosts[0].err.sqlstate, states[i], strlen(states[i])) == 0;
	if (!is_about_types || !clean_session(b) || !host_has_changed_types(b->w->host))
		return false;
	worker_reopen_handler(b->w);
	b->is_reopened = true;
	return b->w->db != NULL;
}

/* The claims are prepared. */
static void run(struct batch *b)
{
	struct err err = {.rc = RC_OK};
	enum rc rc = RC_OK;
	bool has_perform = host_traits(b->w->host)->has_perform;
	if (b->w->db == NULL)
		return;
	stats_set(b->w->slot, STATS_in_batch, b->n);
	for (int conflicts = 0; conflicts < MOST_CONFLICTS && b->tx.n != 0;) {
		rc = has_perform ? transact_with_lease(b, &err) : transact(b, &err);
		if (has_perform && rc == RC_RETRY && b->n_hosts == 1 && b->hosts[0].is_again &&
			clean_session(b))
			rc = transact_with_lease(b, &err);
		if (b->w->db == NULL || b->jobs[0].wait_ms != 0)
			break;
		bool has_conflict = rc == RC_RETRY && is_conflict(b, &err);
		park_committed(b);
		bool must_repeat = rc == RC_RETRY && is_repeated(b);
		bool is_isolated =
			rc == RC_RETRY && host_isolation(b->w->host) != DB_READ_COMMITTED;
		if ((must_repeat || is_isolated) && b->n > 1) {
			give_back(b);
		} else if (has_conflict && b->n_hosts > 1) {
			/* It would happen again: the consumer makes smaller batches. */
			if (!is_blocked(b, &err) || !cut_at_failure(b, OUTCOME_BLOCKED))
				break;
		} else if (has_conflict || must_repeat) {
			conflicts = clean_session(b) ? conflicts + 1 : MOST_CONFLICTS;
		} else if ((rc == RC_RETRY || rc == RC_REJECT) && accept_as_done(b, &err)) {
			continue;
		} else if (rc != RC_RETRY ||
			!(cut_at_failure(b, OUTCOME_ALONE) || go_one_by_one(b) ||
				reopen_for_types(b))) {
			break;
		}
	}
	if (b->tx.n == 0)
		rc = RC_OK; /* all messages are left out */
	/* If the session cannot be cleaned, it is replaced, and the outcomes stay. */
	if (rc != RC_UNKNOWN && rc != RC_UNAVAILABLE && !clean_session(b))
		(void)worker_connect(b->w);
	conclude_batch(b, rc, &err);
	stats_set(b->w->slot, STATS_in_batch, 0);
}

/* ---- frames ---------------------------------------------------------------------------------- */

void batch_prepare(struct worker *w, struct job *jobs, size_t i)
{
	struct job *job = &jobs[i];
	struct err err;
	job->attempts = 1u + job->item.crashes;
	job->outcome = OUTCOME_AGAIN;
	job_begin(w, job);
	if (order_prepare(w->consumer, jobs, i, &err)) {
		if (job->item.key.size == 0 ||
			fingerprint_compute(
				&w->fingerprint, &job->message, &job->fingerprint, &err))
			return;
		(void)err_ctx(&err, "fingerprint");
	}
	job->outcome = worker_park_unkeyed(w, job, PARK_UNUSABLE_KEY, err.text);
	job->is_left_out = true;
}

/* Whether its acknowledgement must wait for the flush: until then a crash of the server may undo
 * the commit. */
static bool waits_for_flush(const struct job *job)
{
	return job->outcome == OUTCOME_DONE || job->outcome == OUTCOME_DUPLICATE ||
		job->outcome == OUTCOME_PRESENT || job->outcome == OUTCOME_STALE;
}

static void flush(struct worker *w, uint64_t session, struct job *jobs, size_t n)
{
	struct err err;
	bool is_same = w->db != NULL && w->inbox.session == session;
	size_t n_waiting = 0;
	for (size_t i = 0; i < n; i++)
		n_waiting += waits_for_flush(&jobs[i]);
	if (n_waiting == 0 || (is_same && inbox_flush(&w->inbox, &err) == RC_OK))
		return;
	if (is_same)
		worker_lost(w, &err);
	for (size_t i = 0; i < n; i++)
		if (waits_for_flush(&jobs[i]))
			jobs[i].outcome = OUTCOME_AGAIN;
}

/* After a failure, the consumer decides what runs next.  If the handler has changed this process,
 * the next messages run in another worker. */
static bool goes_on(const struct batch *b)
{
	bool is_good = !b->is_last;
	for (size_t i = 0; i < b->n; i++)
		is_good = is_good && outcome_settles(b->jobs[i].outcome) &&
			b->jobs[i].outcome != OUTCOME_PARKED;
	return is_good;
}

/* One batch or several.  Several are flushed together at the end. */
static void run_jobs(struct worker *w, struct job *jobs, size_t n)
{
	assert(n != 0 && w->most_shared != 0);
	size_t most = batch_size_for(w, n), n_batches = (n + most - 1) / most;
	AUTO(free) struct batch *batches = xcalloc(n_batches, sizeof *batches);
	AUTO(free) struct claim *claims = xcalloc(n, sizeof *claims);
	AUTO(free) struct host_item *hosts = xmalloc(most * sizeof *hosts); /* large: not cleared */
	uint64_t session = w->inbox.session,
		 until_us = clock_us() + (uint64_t)w->consumer->batch_time_ms * 1000;
	bool is_flushed_later = n_batches > 1 && w->consumer->database->prepared_statements;
	for (size_t i = 0, at = 0; i < n_batches; i++, at += most) {
		batches[i] = (struct batch){.w = w,
			.jobs = jobs + at,
			.n = n - at < most ? n - at : most,
			.tx = {.claims = claims + at, .is_async = is_flushed_later},
			.hosts = hosts,
			.next = i + 1 < n_batches ? &batches[i + 1] : NULL,
			.next_until_us = until_us};
		prepare_claims(&batches[i]);
	}
	for (struct batch *b = batches; b != NULL; b = goes_on(b) ? b->next : NULL)
		run(b);
	for (size_t i = 1; w->db != NULL && i < n_batches; i++)
		inbox_cancel(&w->inbox, &batches[i].tx);
	if (is_flushed_later)
		flush(w, session, jobs, n);
	for (size_t i = 0; host_traits(w->host)->has_after_commit && i < n; i++)
		if (jobs[i].outcome == OUTCOME_DONE && !jobs[i].is_there)
			worker_note_committed(w, &jobs[i]);
}

void batch_run(struct worker *w, struct bytes payload)
{
	struct reader r = reader_of(payload);
	size_t n = reader_u32(&r);
	AUTO(free) struct job *jobs = xcalloc(n, sizeof *jobs);
	assert(n > 0 && n <= UINT16_MAX);
	for (size_t i = 0; i < n; i++) {
		bool ok = item_decode(&r, &jobs[i].item);
		assert(ok); /* our own consumer encoded it */
		batch_prepare(w, jobs, i);
	}
	FAULT("batch-read");
	redelivered_begin(w, jobs, n);
	run_jobs(w, jobs, n);
	redelivered_end(w, jobs, n);
	worker_answer(w, jobs, n);
	for (size_t i = 0; i < n; i++)
		job_done(&jobs[i]);
}

enum outcome batch_run_one(struct worker *w, struct job *job)
{
	run_jobs(w, job, 1);
	return job->outcome;
}
