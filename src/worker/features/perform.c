/* SPDX-License-Identifier: MIT */
/* The lease around the transaction of a message whose handler has an effect outside.
 *
 * The lease is committed first, so an attempt that vanishes leaves a trace.  The usual transaction
 * follows: it locks the key while the call runs, and deletes the lease with its commit.  An attempt
 * that does not commit reports what it knows.
 *
 * With `concurrency` the call comes between the lease and that transaction. */
#include "worker/features/features.h"

enum rc perform_begin(struct worker *w, struct job *job, struct tx *tx, struct err *err)
{
	if (!w->traits->has_perform || job->call != NULL) {
		tx->lease.has_effect = tx->lease.follows_calls = w->traits->has_perform;
		return RC_OK;
	}
	tx->lease.has_effect =
		job->claim != NULL && job->item.key.size != 0 && w->consumer->dedup == DEDUP_INBOX;
	if (!tx->lease.has_effect || job->is_already_done) {
		lease_renew(job);
		job->lease->effect.state = EFFECT_NONE;
		if (job->earlier_result != NULL)
			effect_set_done(&job->lease->effect, *job->earlier_result, "");
	} else if (lease_take(w, &job, 1, err) != RC_OK) {
		return err->rc;
	}
	tx->lease.token = job->lease->token;
	return RC_OK;
}

/* An effect that has happened needs no lease any more: the insert decides who commits it. */
bool perform_may_run(struct worker *w, const struct job *job, const struct tx *tx)
{
	if (tx->lease.follows_calls)
		return job->call->may_commit;
	return tx->lease.token == 0 || (tx->lease.is_held && lease_has_time(w, job));
}

enum rc perform_end(struct worker *w, struct job **jobs, size_t n, enum rc rc, struct err *err)
{
	struct err lost;
	if (!w->traits->has_perform)
		return rc;
	JOBS_EACH (job, jobs, n)
		lease_note_attempt(
			job, rc == RC_OK && job->claim != NULL && job->claim->is_handled);
	if (rc != RC_UNKNOWN && rc != RC_UNAVAILABLE && lease_end(w, jobs, n, &lost) != RC_OK) {
		*err = lost;
		rc = RC_UNKNOWN;
	}
	/* The session is lost.  A job with a call waits for the next one; any other ends now. */
	if (job_holds_lease(jobs[0]) && jobs[0]->call == NULL) {
		w->pending.lease = jobs[0]->lease;
		jobs[0]->lease = NULL;
	}
	return rc;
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
