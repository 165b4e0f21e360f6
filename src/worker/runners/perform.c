/* SPDX-License-Identifier: MIT */
/* The lease around the transaction of a message whose handler has an effect outside.
 *
 * The lease is committed first, so an attempt that vanishes leaves a trace.  The usual transaction
 * follows: it locks the key while the call runs, and deletes the lease with its commit.  An attempt
 * that does not commit reports what it knows. */
#include "worker/runners/runners.h"

static enum rc take_lease(struct worker *w, struct job *job, struct tx *tx, struct err *err)
{
	tx->lease.has_effect =
		job->claim != NULL && job->item.key.size != 0 && w->consumer->dedup == DEDUP_INBOX;
	if (!tx->lease.has_effect || job->is_already_done || job->is_late) {
		lease_renew(job);
		job->lease->effect.state = EFFECT_NONE;
	} else if (lease_take(w, &job, 1, err) != RC_OK) {
		return err->rc;
	}
	if (job->earlier_result != NULL)
		effect_set_done(&job->lease->effect, *job->earlier_result, "");
	tx->lease.token = job->lease->token;
	return RC_OK;
}

static void transact_with_lease(struct batch *b, struct tx_result *t)
{
	struct job *job = b->jobs[0];
	if (take_lease(b->w, job, &b->tx, &t->err) == RC_OK)
		transact(b, t);
	else
		t->rc = RC_UNAVAILABLE;
	lease_end_try(b, t);
	if (job_holds_lease(job)) { /* The session is lost, and the next one ends the lease. */
		b->w->pending.lease = job->lease;
		job->lease = NULL;
	}
}

/* An effect that has happened needs no lease any more: the insert decides who commits it. */
static bool holds_lease(struct batch *b, const struct job *job)
{
	return b->tx.lease.token == 0 || (b->tx.lease.is_held && lease_has_time(b->w, job));
}

static enum rc perform(struct batch *b, struct host_try *how, struct tx_result *t)
{
	const uint64_t begun_us = job_enter_handler(&b->w->jobs, b->first, DOING_OUTSIDE_CALL);
	lease_fill_item(b->first);
	const enum rc rc = host_perform(b->w->host, b->items, how, &t->report, &t->err);
	job_leave_handler(&b->w->jobs, b->first, begun_us);
	return rc;
}

/* Neither the lease nor the commit may wait for the flush of a series. */
const struct runner perform_runner = {
	.runs_alone = true,
	.run = series_run,
	.transact = transact_with_lease,
	.may_call = holds_lease,
	.call = perform,
};
