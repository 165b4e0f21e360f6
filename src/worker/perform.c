/* SPDX-License-Identifier: MIT */
/* The lease around the transaction of a message whose handler has an effect outside.
 *
 * The lease is committed first, so an attempt that vanishes leaves a trace.  The usual transaction
 * follows: it locks the key while the call runs, and deletes the lease with its commit.  An attempt
 * that does not commit reports what it knows. */
#include "worker/session.h"

#include "base/backoff.h"
#include "base/clock.h"
#include "base/fault.h"

/* A lease lasts for handler_timeout and these. */
enum {
	CLAIM_MS = 1000,  /* for its commit and the claim; more is taken from the handler's time */
	RETURN_MS = 1000, /* for perform to return; then the kernel kills the worker */
	KILL_MS = 1000,   /* for the supervisor to end the worker's programs */
};

static void forget_lease(struct worker *w)
{
	w->lease.token = 0;
	effect_clear(&w->lease.effect);
}

enum rc perform_begin(struct worker *w, struct job *job, struct tx *tx, struct err *err)
{
	struct effect *effect = &w->lease.effect;
	struct lease_answer answer;
	forget_lease(w);
	tx->lease.has_effect = job->item.key.size != 0 && w->consumer->dedup == DEDUP_INBOX;
	tx->lease.token = 0;
	job->wait_ms = 0;
	if (!tx->lease.has_effect || job->is_there) {
		effect->state = EFFECT_NONE;
		return RC_OK;
	}
	/* Our clock starts before the server's, so the worker is dead before its lease is over. */
	uint64_t now_ms = clock_ms();
	effect->until_ms = now_ms + CLAIM_MS + w->consumer->handler_timeout_ms;
	effect->kill_at_ms = effect->until_ms +
		(host_traits(w->host)->holds_transaction ? PROGRAM_MS : RETURN_MS);
	tx->lease.token = w->lease.token = (int64_t)(random_u64() | 1);
	buf_clear(&w->lease.key);
	buf_add(&w->lease.key, job->item.key.data, job->item.key.size);
	FAULT("before-lease");
	if (inbox_take_lease(&w->inbox, tx, effect->kill_at_ms + KILL_MS - now_ms, &answer, effect,
		    err) != RC_OK)
		return err->rc;
	FAULT("leased");
	if (!answer.is_taken)
		forget_lease(w);
	job->wait_ms = answer.wait_ms;
	job->is_mismatch = answer.is_mismatch;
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
	if (clock_ms() + needed_ms <= w->lease.effect.until_ms)
		return true;
	stats_set_error(
		w->slot, "a call was delayed: the database took more than half of handler_timeout");
	return false;
}

void perform_end(struct worker *w, struct job *job, bool is_committed)
{
	const struct effect *effect = &w->lease.effect;
	/* The other side may still work on the call, so nobody asks before the lease is over. */
	bool is_open = effect->is_called && effect->state == EFFECT_UNKNOWN;
	if (w->lease.token != 0 && is_open && !is_committed)
		job->wait_ms = (uint64_t)clock_left_ms(effect->kill_at_ms + KILL_MS) + 1;
	if (is_open || is_committed)
		forget_lease(w);
}

enum rc perform_report(struct worker *w, struct err *err)
{
	if (w->lease.token == 0)
		return RC_OK;
	FAULT("before-lease-ended");
	if (inbox_end_lease(&w->inbox, buf_bytes(&w->lease.key), w->lease.token, &w->lease.effect,
		    err) != RC_OK)
		return err->rc;
	FAULT("lease-ended");
	forget_lease(w);
	return RC_OK;
}
