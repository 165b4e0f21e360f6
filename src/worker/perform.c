/* SPDX-License-Identifier: MIT */
/* The lease around the transaction of a message whose handler has an effect outside.
 *
 * The lease is committed first, so an attempt that vanishes leaves a trace.  The usual transaction
 * follows: it locks the key while the call runs, and deletes the lease with its commit.  An attempt
 * that does not commit reports what it knows.
 *
 * With `concurrency` the call comes between the lease and that transaction. */
#include "worker/perform.h"

#include "base/backoff.h"
#include "base/clock.h"
#include "base/fault.h"
#include "base/fd.h"
#include "worker/deadline.h"

/* A lease lasts for handler_timeout and these. */
enum {
	CLAIM_MS = 1000,  /* for its commit and the claim; more is taken from the handler's time */
	RETURN_MS = 1000, /* for perform to return; then the kernel kills the worker */
	KILL_MS = 1000,   /* for the supervisor to end the worker's programs */
};

/* Returns how long the lease must last.  Our clock starts before the server's, so the worker is
 * dead before its lease is over. */
static uint64_t set_times(const struct worker *w, struct effect *effect, uint64_t now_ms)
{
	effect->until_ms = now_ms + CLAIM_MS + w->consumer->handler_timeout_ms;
	effect->kill_at_ms =
		effect->until_ms + (w->traits->holds_transaction ? PROGRAM_MS : RETURN_MS);
	return effect->kill_at_ms + KILL_MS - now_ms;
}

static int64_t new_token(void)
{
	return (int64_t)(random_u64() | 1);
}

static void note_answer(
	struct job *job, struct pending_lease *lease, const struct lease_answer *answer)
{
	if (!answer->is_taken)
		pending_forget_lease(lease);
	job->wait_ms = answer->wait_ms;
	job->is_mismatch = answer->is_mismatch;
	job->has_revision = answer->is_taken;
	job->revision = lease->effect.revision;
}

static void note_end(struct job *job, struct pending_lease *lease, bool is_committed)
{
	/* The other side may still work on the call, so nobody asks before the lease is over. */
	const bool is_open = lease->effect.is_called && lease->effect.state == EFFECT_UNKNOWN &&
		!lease->effect.may_repeat;
	if (lease->token != 0 && is_open && !is_committed)
		job->wait_ms = (uint64_t)clock_left_ms(lease->effect.kill_at_ms + KILL_MS) + 1;
	if (is_open || is_committed)
		pending_forget_lease(lease);
}

bool perform_has_time(struct worker *w, const struct pending_lease *lease)
{
	if (clock_ms() + w->consumer->handler_timeout_ms / 2 <= lease->effect.until_ms)
		return true;
	stats_set_error(
		w->slot, "a call was delayed: the database took more than half of handler_timeout");
	return false;
}

/* ---- calls without a transaction ------------------------------------------------------------- */

static struct lease lease_of(struct job *job)
{
	return (struct lease){.key = job->item.key,
		.fingerprint = buf_bytes(&job->fingerprint),
		.entity = buf_bytes(&job->own_entity.name),
		.token = job->call->lease.token,
		.effect = &job->call->lease.effect};
}

enum rc perform_take_leases(struct worker *w, struct job **jobs, size_t n, struct err *err)
{
	AUTO(free) struct lease *leases = xcalloc(n, sizeof *leases);
	const uint64_t now_ms = clock_ms();
	const int64_t token = new_token();
	uint64_t lease_ms = 0;
	for (size_t i = 0; i < n; i++) {
		struct pending_lease *lease = &jobs[i]->call->lease;
		pending_forget_lease(lease);
		lease->token = token;
		lease_ms = set_times(w, &lease->effect, now_ms);
		leases[i] = lease_of(jobs[i]);
	}
	FAULT("before-lease");
	if (inbox_take_leases(w->session.inbox, leases, n, jobs[0]->parked, lease_ms, err) != RC_OK)
		return err->rc;
	FAULT("leased");
	for (size_t i = 0; i < n; i++) {
		note_answer(jobs[i], &jobs[i]->call->lease, &leases[i].answer);
		jobs[i]->turn =
			leases[i].answer.is_taken && leases[i].has_entity ? TURN_NOW : TURN_BUSY;
	}
	return RC_OK;
}

void perform_note_failure(struct job *job)
{
	note_end(job, &job->call->lease, false);
}

enum rc perform_end_leases(struct worker *w, struct job **jobs, size_t n, struct err *err)
{
	size_t k = 0;
	for (size_t i = 0; i < n; i++)
		k += jobs[i]->call->lease.token != 0;
	if (k == 0)
		return RC_OK;
	AUTO(free) struct lease *leases = xcalloc(k, sizeof *leases);
	for (size_t i = 0, at = 0; i < n; i++)
		if (jobs[i]->call->lease.token != 0)
			leases[at++] = lease_of(jobs[i]);
	FAULT("before-lease-ended");
	if (inbox_end_leases(w->session.inbox, leases, k, err) != RC_OK)
		return err->rc;
	FAULT("lease-ended");
	for (size_t i = 0; i < n; i++)
		jobs[i]->call->lease.token = 0; /* the effect stays, for another try */
	return RC_OK;
}

/* ---- around a transaction -------------------------------------------------------------------- */

enum rc perform_begin(struct worker *w, struct job *job, struct tx *tx, struct err *err)
{
	struct pending_lease *lease = &w->pending.lease;
	struct lease_answer answer;
	if (!w->traits->has_perform)
		return RC_OK;
	tx->lease.follows_calls = job->call != NULL;
	if (tx->lease.follows_calls)
		return RC_OK;
	pending_forget_lease(lease);
	tx->lease.has_effect = job->item.key.size != 0 && w->consumer->dedup == DEDUP_INBOX;
	tx->lease.token = 0;
	job->wait_ms = 0;
	if (!tx->lease.has_effect || job->is_already_done) {
		lease->effect.state = EFFECT_NONE;
		return RC_OK;
	}
	const uint64_t lease_ms = set_times(w, &lease->effect, clock_ms());
	tx->lease.token = lease->token = new_token();
	buf_clear(&lease->key);
	buf_add(&lease->key, job->item.key.data, job->item.key.size);
	FAULT("before-lease");
	if (inbox_take_lease(w->session.inbox, tx, lease_ms, &answer, &lease->effect, err) != RC_OK)
		return err->rc;
	FAULT("leased");
	note_answer(job, lease, &answer);
	return RC_OK;
}

/* An effect that has happened needs no lease any more: the insert decides who commits it. */
bool perform_may_run(struct worker *w, const struct job *job, const struct tx *tx)
{
	if (!w->traits->has_perform)
		return true;
	if (tx->lease.follows_calls)
		return job->call->may_commit;
	return tx->lease.token == 0 ||
		(tx->lease.is_held && perform_has_time(w, &w->pending.lease));
}

enum rc perform_end(struct worker *w, struct job **jobs, size_t n, enum rc rc, struct err *err)
{
	struct err lost;
	if (!w->traits->has_perform)
		return rc;
	JOBS_EACH (job, jobs, n)
		note_end(job, job->call != NULL ? &job->call->lease : &w->pending.lease,
			rc == RC_OK && job->claim != NULL && job->claim->is_handled);
	if (rc == RC_UNKNOWN || rc == RC_UNAVAILABLE)
		return rc;
	enum rc written = jobs[0]->call != NULL
		? perform_end_leases(w, jobs, n, &lost)
		: pending_write_lease(&w->pending.lease, w->session.inbox, &lost);
	if (written == RC_OK)
		return rc;
	*err = lost;
	return RC_UNKNOWN;
}

void perform_dispose(const struct worker *w, const struct job *job, struct park *park)
{
	if (job->wait_ms != 0) {
		bool may_ask = w->traits->has_reconcile && job->run->outcome == HOST_RETRY &&
			job->attempts < retry_attempts_max(job->route);
		park->state = may_ask ? PARK_STATE_WAITING : PARK_STATE_FAILED;
		park->reason = PARK_UNKNOWN;
		park->delay_ms = park->delay_ms > job->wait_ms ? park->delay_ms : job->wait_ms;
	}
}
