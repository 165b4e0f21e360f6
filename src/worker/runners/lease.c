/* SPDX-License-Identifier: MIT */
/* Takes and ends the leases of messages whose handler has an effect outside the database.
 *
 * A lease is committed before the call, so an attempt that vanishes leaves a trace.  The commit of
 * the work deletes the lease.  An attempt that does not commit ends it, and stores what it knows.
 */
#include "worker/features/stages.h"
#include "worker/runners/runners.h"

#include "base/fd.h"
#include "message/terms.h"
#include "worker/state/parking.h"
#include "worker/state/waits.h"

/* A lease lasts for handler_timeout plus CLAIM_MS, RETURN_MS and KILL_MS.  For a handler that holds
 * the transaction, PROGRAM_MS replaces RETURN_MS. */
enum {
	CLAIM_MS = 1000,  /* Allows for lease and claim; any excess shortens the call. */
	RETURN_MS = 1000, /* The kernel kills a worker whose perform is RETURN_MS overdue. */
	KILL_MS = 1000,   /* Gives the supervisor time to end the worker's programs. */
};

void lease_renew(struct job *job)
{
	lease_free(job->lease);
	job->lease = xcalloc(1, sizeof *job->lease);
	job->wait_ms = 0;
}

struct lease lease_pattern(const struct worker *w, uint64_t more_ms)
{
	const uint64_t until_ms = clock_ms() + CLAIM_MS + w->route->handler_timeout_ms + more_ms;
	return (struct lease){.token = (int64_t)(random_u64() >> 2 | 1),
		.effect = {.until_ms = until_ms,
			.kill_at_ms = until_ms +
				(w->traits->holds_transaction ? PROGRAM_MS : RETURN_MS)}};
}

/* Our clock starts before the server's, so the worker is dead before its lease is over. */
uint64_t lease_duration_ms(const struct lease *pattern)
{
	return (uint64_t)clock_left_ms(pattern->effect.kill_at_ms) + KILL_MS;
}

void lease_prepare(struct job *job, const struct lease *pattern, bool leases_entity)
{
	lease_renew(job);
	struct lease *l = job->lease;
	*l = *pattern;
	l->parked = job->row.id;
	l->route = job->route;
	l->asks = job->route->interrupted == INTERRUPTED_ASK;
	l->fingerprint = buf_bytes(&job->fingerprint);
	l->labels = buf_bytes(&job->labels);
	buf_add(&l->key, job->item.key.data, job->item.key.size);
	if (leases_entity)
		buf_add(&l->entity, job->own_entity.name.data, job->own_entity.name.size);
}

/* A program may run a message without a key. */
static bool needs_row(const struct job *job)
{
	return job->lease != NULL && (job->lease->review == NULL || job->item.key.size != 0);
}

enum rc lease_open(
	struct worker *w, struct job **jobs, size_t n, const struct lease *pattern, struct err *err)
{
	AUTO(free) struct lease **leases = xcalloc(n, sizeof(struct lease *));
	size_t n_keys = 0;
	JOBS_EACH (job, jobs, n)
		if (needs_row(job)) {
			struct lease *l = leases[n_keys++] = job->lease;
			l->is_redelivered = job->item.message.redelivered;
			if (!lineage_has_had_gap(&w->session.lineage) ||
				!terms_find_cause(
					job->item.message.properties, &l->cause[0], &l->cause[1]))
				l->cause[0] = l->cause[1] = bytes_str("");
		}
	if (n_keys == 0)
		return RC_OK;
	return inbox_take_leases(w->session.inbox, leases, n_keys, lease_duration_ms(pattern), err);
}

enum turn lease_turn(const struct job *job)
{
	const struct lease *l = job->lease;
	return l != NULL && (!needs_row(job) || (l->is_taken && !l->is_entity_busy)) ? TURN_NOW
										     : TURN_BUSY;
}

enum rc lease_take(struct worker *w, struct job **jobs, size_t n, struct err *err)
{
	const struct lease pattern = lease_pattern(w, 0);
	JOBS_EACH (job, jobs, n) /* No transaction locks the entity of a concurrent call. */
		lease_prepare(job, &pattern, job->call != NULL);
	if (lease_open(w, jobs, n, &pattern, err) != RC_OK)
		return err->rc;
	JOBS_EACH (job, jobs, n) {
		job->wait_ms = job->lease->wait_ms;
		job->is_mismatch = job->lease->is_mismatch;
		job->has_revision = job->lease->is_taken;
		job->revision = job->lease->effect.revision;
	}
	return RC_OK;
}

enum rc lease_check_turns(struct worker *w, struct job **jobs, size_t n, struct err *err)
{
	AUTO(free) struct claim *claims = xcalloc(n, sizeof *claims);
	struct batch b = {.w = w, .jobs = jobs, .n = n, .tx = {.claims = claims}};
	for (size_t i = 0; i < n; i++)
		jobs[i]->is_left_out = jobs[i]->turn != TURN_NOW;
	transact_prepare(&b);
	b.tx.attempts.is_on = false; /* The attempts are our own. */
	w->session.inbox->isolation = DB_READ_COMMITTED;
	enum rc rc = b.tx.n != 0 ? inbox_begin(w->session.inbox, &b.tx, err) : RC_OK;
	if (rc == RC_OK && b.tx.n != 0) {
		if (config_is_ordered(w->consumer))
			order_after_claim(w, jobs, n, &b.tx);
		rc = inbox_rollback(w->session.inbox, err);
	}
	for (size_t i = 0; i < n; i++) {
		if (!jobs[i]->is_left_out && (!job_is_new(jobs[i]) || jobs[i]->row.is_refused))
			jobs[i]->turn = TURN_BUSY;
		jobs[i]->is_left_out = false;
		jobs[i]->claim = NULL;
	}
	return rc;
}

bool lease_has_time(struct worker *w, const struct job *job)
{
	if (clock_ms() + job->route->handler_timeout_ms / 2 <= job->lease->effect.until_ms)
		return true;
	stats_set_error(
		w->slot, "a call was delayed: the database took more than half of handler_timeout");
	return false;
}

void lease_fill_item(struct job *job)
{
	job->run->effect = &job->lease->effect;
	job->run->call = job->call != NULL ? &job->call->host.item : NULL;
}

void lease_note_attempt(struct job *job, bool is_committed)
{
	if (!job_holds_lease(job))
		return;
	/* The service may still be working on the call, so reconcile waits for the lease's end. */
	const struct effect *e = &job->lease->effect;
	const bool is_open = e->is_called && e->state == EFFECT_UNKNOWN && !e->may_repeat;
	if (is_open && !is_committed)
		job->wait_ms = (uint64_t)clock_left_ms(e->kill_at_ms + KILL_MS) + 1;
	job->lease->is_taken = !is_open && !is_committed;
}

enum rc lease_end(struct worker *w, struct job **jobs, size_t n, struct err *err)
{
	AUTO(free) struct lease **leases = xcalloc(n, sizeof(struct lease *));
	size_t n_held = 0;
	JOBS_EACH (job, jobs, n)
		if (job_holds_lease(job))
			leases[n_held++] = job->lease;
	return n_held != 0 ? inbox_end_leases(w->session.inbox, leases, n_held, err) : RC_OK;
}

void lease_end_try(struct batch *b, struct tx_result *t)
{
	struct err lost;
	JOBS_EACH (job, b->jobs, b->n)
		lease_note_attempt(
			job, t->rc == RC_OK && job->claim != NULL && job->claim->is_handled);
	if (t->rc != RC_UNKNOWN && t->rc != RC_UNAVAILABLE &&
		lease_end(b->w, b->jobs, b->n, &lost) != RC_OK) {
		t->err = lost;
		t->rc = RC_UNKNOWN;
	}
	t->must_wait = t->rc != RC_OK && b->jobs[0]->wait_ms != 0;
}

/* ---- stages ---------------------------------------------------------------------------------- */

void lease_at_outcome(struct worker *w, struct job **jobs, size_t i)
{
	struct job *job = jobs[i];
	if (job->is_mismatch && job->turn == TURN_BUSY && !job_is_barred(job))
		parking_store_unhandled(w, job, PARK_STATE_MISMATCH, PARK_NO_REASON);
}

void lease_at_failure(const struct worker *w, const struct job *job, struct park *park)
{
	if (job->wait_ms == 0)
		return;
	const bool may_ask = w->traits->has_reconcile && job->run->outcome == HOST_RETRY &&
		job->attempts < retry_attempts_max(job->route);
	park->state = may_ask ? PARK_STATE_WAITING : PARK_STATE_FAILED;
	park->reason = PARK_UNKNOWN;
	park->delay_ms = park->delay_ms > job->wait_ms ? park->delay_ms : job->wait_ms;
}
