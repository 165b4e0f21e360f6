/* SPDX-License-Identifier: MIT */
/* Implements not_before: parks messages until their time, as retries that have had no attempt.
 * There may be very many, so those of a frame share one commit unless an order is to be kept. */
#include "worker/features/features.h"

#include "base/fd.h"

/* database_ms is never ahead of the database's clock, so no message runs early. */
static bool must_wait(const struct worker *w, const struct job *job)
{
	return job->not_before_ms > w->database_ms && !job->is_left_out;
}

uint64_t delay_left_ms(struct worker *w, const struct job *job)
{
	struct err err;
	if (must_wait(w, job) && w->session.db != NULL &&
		inbox_now(w->session.inbox, &w->database_ms, &err) != RC_OK)
		session_lost(w, &err);
	return must_wait(w, job) ? job->not_before_ms - w->database_ms : 0;
}

static struct park park_of(const struct worker *w, const struct job *job)
{
	struct park park = job_to_park(job);
	park.state = PARK_STATE_WAITING;
	park.reason = PARK_NOT_BEFORE;
	park.detail = "its time has not come";
	park.attempts = job->attempts - 1;
	park.delay_ms = job->not_before_ms - w->database_ms;
	return park;
}

static void park_together(struct worker *w, struct job **jobs, size_t n)
{
	AUTO(free) struct job **waiting = xcalloc(n, sizeof(struct job *));
	AUTO(free) struct park *parks = xcalloc(n, sizeof *parks);
	size_t k = 0;
	JOBS_EACH (job, jobs, n) {
		if (!must_wait(w, job))
			continue;
		parks[k] = park_of(w, job);
		waiting[k++] = job;
	}
	if (parking_store_all(w, waiting, parks, k))
		for (size_t i = 0; i < k; i++)
			waiting[i]->is_left_out = true;
}

void delay_park(struct worker *w, struct job **jobs, size_t n)
{
	size_t n_waiting = 0;
	for (size_t i = 0; i < n; i++)
		if (must_wait(w, jobs[i]))
			n_waiting += n_waiting != 0 || delay_left_ms(w, jobs[i]) != 0;
	if (n_waiting == 0)
		return;
	if (n_waiting > 1 && w->session.db != NULL && !config_is_ordered(w->consumer))
		park_together(w, jobs, n);
	for (size_t i = 0; i < n; i++) {
		struct job *job = jobs[i];
		if (!must_wait(w, job))
			continue;
		const struct park park = park_of(w, job);
		job->outcome =
			order_is_early(jobs, i) ? OUTCOME_AGAIN : parking_store(w, job, &park);
		job->is_left_out = true;
	}
}
