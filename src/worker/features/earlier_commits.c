/* SPDX-License-Identifier: MIT */
/* Keeps a message from repeating what a program with `commit: real` has committed for it.  This
 * also holds if the route has got another `commit` or another handler since. */
#include "worker/features/stages.h"

#include "base/fd.h"
#include "worker/state/parking.h"
#include "worker/state/session.h"

enum { SWEEP_EVERY_MS = 1500 };

/* Another daemon, or an earlier configuration, may run the same program with real commits. */
static bool may_meet_real_commits(const struct worker *w)
{
	return w->consumer->has_real_commits ||
		(w->traits->holds_transaction && !w->traits->has_perform);
}

static void ask_for_review(const struct worker *w, struct job *job, struct tx *tx)
{
	if (job->review == NULL)
		job->review = xcalloc(1, sizeof *job->review);
	job->claim->review = job->review;
	tx->attempts.is_on = true;
	tx->attempts.asks |= job->route->interrupted == INTERRUPTED_ASK;
	tx->attempts.has_real_commits |= job->route->commit == COMMIT_REAL;
	tx->attempts.has_other_commits |= !has_real_commits(w, job->route);
}

void earlier_commits_before_claim(struct worker *w, struct job **jobs, size_t n, struct tx *tx)
{
	const bool reviews_all = may_meet_real_commits(w);
	JOBS_EACH (job, jobs, n)
		if ((reviews_all || job->has_lease || job->item.message.redelivered) &&
			job->claim != NULL && job->has_handler)
			ask_for_review(w, job, tx);
}

static void say_interrupted(
	struct worker *w, const struct job *job, const char *at, const char *next)
{
	AUTO(free) char *reason = at != NULL && at[0] != '\0'
		? xasprintf("its program was interrupted after a commit; the first was at %s", at)
		: xstrdup("its program was interrupted after an early acknowledgement");
	stats_add(w->slot, STATS_interrupted, 1);
	job_log(L_WARNING, "interrupted", job, reason, next);
}

void earlier_commits_note(struct worker *w, struct job *job)
{
	if (job->review->is_interrupted)
		say_interrupted(w, job, job->review->committed_at,
			job->review->verdict == REVIEW_FREE
				? "the message runs again if it has attempts left"
				: "the message runs again only if an operator resolves it");
	job->review->is_interrupted = false;
}

void earlier_commits_sweep(struct worker *w)
{
	AUTO(result) struct db_result *res = NULL;
	struct err err;
	if (w->session.db == NULL || clock_ms() < w->sweep_at_ms || !may_meet_real_commits(w))
		return;
	w->sweep_at_ms = clock_ms() + SWEEP_EVERY_MS;
	if (inbox_review_parked(w->session.inbox, &res, &err) != RC_OK) {
		session_lost(w, &err);
		return;
	}
	for (size_t row = 0; res != NULL && row < db_result_rows(res); row++)
		say_interrupted(w, &(struct job){.item.key = db_result_value(res, row, 0)},
			db_result_text(res, row, 1),
			"unless the message runs again, see inboxctl parked and inboxctl doctor");
}

void earlier_commits_after_claim(struct worker *w, struct job **jobs, size_t n, struct tx *tx)
{
	(void)tx;
	JOBS_EACH (job, jobs, n) {
		const struct review *r = job->review;
		if (r == NULL || !job_is_to_run(job))
			continue;
		if (r->verdict == REVIEW_DONE || r->verdict == REVIEW_FINISHED)
			job_set_finished(job, &r->effect);
		else if (job_is_barred(job) || has_real_commits(w, job->route))
			job->turn = TURN_BUSY;
	}
}

void earlier_commits_park(struct worker *w, struct job *job, struct park park)
{
	const struct review *r = job->review;
	AUTO(free) char *detail = r->committed_at[0] != '\0'
		? xasprintf("work was committed, first at %s; %s", r->committed_at, park.detail)
		: xstrdup(park.detail);
	park.detail = detail;
	if (r->verdict == REVIEW_UNKNOWN || r->verdict == REVIEW_FAILED) {
		/* The trigger mark_unresolved tells the two verdicts apart. */
		park.state = park.state == PARK_STATE_MISMATCH ? park.state : PARK_STATE_FAILED;
		park.reason = r->verdict == REVIEW_UNKNOWN ? PARK_INTERRUPTED
			: park.reason == PARK_RETRY        ? PARK_REJECTED
							   : park.reason;
		park.delay_ms = 0;
	}
	parking_store(w, job, &park);
}

static void conclude_barred(struct worker *w, struct job *job)
{
	struct review *r = job->review;
	struct park park = job_to_park(job);
	struct err err;
	job_offer_again(job, OUTCOME_BUSY);
	/* The claim of a retry was rolled back, and one above READ COMMITTED closes no attempt. */
	if (w->session.db != NULL && job->item.key.size != 0 &&
		inbox_review(w->session.inbox, job->item.key, park.fingerprint, park.labels,
			job->route->interrupted == INTERRUPTED_ASK, r, &err) != RC_OK)
		session_lost(w, &err);
	earlier_commits_note(w, job);
	if (r->verdict == REVIEW_BUSY || !job_is_barred(job))
		return;
	park.state = r->verdict == REVIEW_MISMATCH ? PARK_STATE_MISMATCH : PARK_STATE_FAILED;
	park.reason = PARK_REJECTED;
	park.attempts = job->attempts - 1;
	park.detail = r->verdict == REVIEW_FAILED
		? (r->committed_at[0] != '\0' ? "then its program failed"
					      : "its program has failed")
		: "the attempt was interrupted: check its work, and use inboxctl parked resolve";
	earlier_commits_park(w, job, park);
}

void earlier_commits_at_outcome(struct worker *w, struct job **jobs, size_t i)
{
	struct job *job = jobs[i];
	if (job->review == NULL)
		return;
	if (!job_is_barred(job))
		earlier_commits_note(w, job);
	else if (job->turn == TURN_BUSY)
		conclude_barred(w, job);
}
