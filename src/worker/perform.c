/* SPDX-License-Identifier: MIT */
/* The lease around the transaction of a message whose handler has an effect outside.
 *
 * The lease is committed first, so an attempt that vanishes leaves a trace.  The usual transaction
 * follows: it locks the key while the call runs, and deletes the lease with its commit.  An attempt
 * that does not commit reports what it knows. */
#include "worker/perform.h"

#include "base/backoff.h"
#include "base/clock.h"
#include "base/fault.h"
#include "worker/deadline.h"

/* A lease lasts for handler_timeout and these. */
enum {
	CLAIM_MS = 1000,  /* for its commit and the claim; more is taken from the handler's time */
	RETURN_MS = 1000, /* for perform to return; then the kernel kills the worker */
	KILL_MS = 1000,   /* for the supervisor to end the worker's programs */
};

enum rc perform_begin(struct worker *w, struct job *job, struct tx *tx, struct err *err)
{
	struct effect *effect = &w->pending.lease.effect;
	struct lease_answer answer;
	if (!w->traits->has_perform)
		return RC_OK;
	pending_forget_lease(&w->pending.lease);
	tx->lease.has_effect = job->item.key.size != 0 && w->consumer->dedup == DEDUP_INBOX;
	tx->lease.token = 0;
	job->wait_ms = 0;
	if (!tx->lease.has_effect || job->is_already_done) {
		effect->state = EFFECT_NONE;
		return RC_OK;
	}
	/* Our clock starts before the server's, so the worker is dead before its lease is over. */
	uint64_t now_ms = clock_ms();
	effect->until_ms = now_ms + CLAIM_MS + w->consumer->handler_timeout_ms;
	effect->kill_at_ms =
		effect->until_ms + (w->traits->holds_transaction ? PROGRAM_MS : RETURN_MS);
	tx->lease.token = w->pending.lease.token = (int64_t)(random_u64() | 1);
	buf_clear(&w->pending.lease.key);
	buf_add(&w->pending.lease.key, job->item.key.data, job->item.key.size);
	FAULT("before-lease");
	if (inbox_take_lease(w->session.inbox, tx, effect->kill_at_ms + KILL_MS - now_ms, &answer,
		    effect, err) != RC_OK)
		return err->rc;
	FAULT("leased");
	if (!answer.is_taken)
		pending_forget_lease(&w->pending.lease);
	job->wait_ms = answer.wait_ms;
	job->is_mismatch = answer.is_mismatch;
	job->has_revision = answer.is_taken;
	job->revision = effect->revision;
	job->has_met_unknown |=
		job->parked == 0 && answer.is_taken && effect->state == EFFECT_UNKNOWN;
	return RC_OK;
}

bool perform_may_run(struct worker *w, const struct tx *tx)
{
	uint64_t needed_ms = w->consumer->handler_timeout_ms / 2;
	if (tx->lease.token == 0)
		return true;
	if (!tx->lease.is_held)
		return false;
	if (clock_ms() + needed_ms <= w->pending.lease.effect.until_ms)
		return true;
	stats_set_error(
		w->slot, "a call was delayed: the database took more than half of handler_timeout");
	return false;
}

enum rc perform_end(struct worker *w, struct job *job, enum rc rc, struct err *err)
{
	struct pending_lease *lease = &w->pending.lease;
	struct err lost;
	if (!w->traits->has_perform)
		return rc;
	const bool is_committed = rc == RC_OK && job->claim->is_handled;
	/* The other side may still work on the call, so nobody asks before the lease is over. */
	const bool is_open = lease->effect.is_called && lease->effect.state == EFFECT_UNKNOWN &&
		!lease->effect.may_repeat;
	job->has_met_unknown &= !lease->effect.may_repeat; /* the lease remembers it */
	if (lease->token != 0 && is_open && !is_committed)
		job->wait_ms = (uint64_t)clock_left_ms(lease->effect.kill_at_ms + KILL_MS) + 1;
	if (is_open || is_committed)
		pending_forget_lease(lease);
	if (rc == RC_UNKNOWN || rc == RC_UNAVAILABLE ||
		pending_write_lease(lease, w->session.inbox, &lost) == RC_OK)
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
	/* The lease is gone, so the row must tell that a correction keeps the idempotency key. */
	if (job->has_met_unknown && job->run->outcome != HOST_BROKEN && park->sqlstate[0] == '\0')
		park->reason = PARK_UNKNOWN;
}
