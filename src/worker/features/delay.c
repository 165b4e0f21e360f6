/* SPDX-License-Identifier: MIT */
/* Parks deliveries that must wait before their first attempt: for not_before, for their group, or
 * to be debounced.  There may be very many, so those of a frame share one commit if they can. */
#include "worker/features/stages.h"

#include "base/fd.h"
#include "message/resend.h"
#include "worker/state/parking.h"
#include "worker/state/session.h"

void delay_admit_time(struct worker *w, struct job **jobs, size_t i, struct refusal *refusal)
{
	struct job *job = jobs[i];
	const struct source *not_before = &job->route->not_before;
	struct err err;
	(void)w;
	if (job->has_handler && not_before->text != NULL && job->replay.id == 0 &&
		!order_not_before(not_before, &job->message, !job->was_accepted,
			clock_unix_us() / 1000, &job->not_before_ms, &err))
		refusal_add(refusal, PARK_UNUSABLE_KEY, &err);
}

void delay_admit_group(struct worker *w, struct job **jobs, size_t i, struct refusal *refusal)
{
	struct err err;
	if (!job_has_group(&w->jobs, jobs[i], &err))
		refusal_add(refusal, PARK_UNUSABLE_KEY, &err);
}

/* database_ms is never ahead of the database's clock, so no message runs early. */
static bool is_early(const struct worker *w, const struct job *job)
{
	return job->not_before_ms > w->database_ms && !job->is_left_out;
}

uint64_t delay_left_ms(struct worker *w, const struct job *job)
{
	struct err err;
	if (is_early(w, job) && w->session.db != NULL &&
		inbox_now(w->session.inbox, &w->database_ms, &err) != RC_OK)
		session_lost(w, &err);
	return is_early(w, job) ? job->not_before_ms - w->database_ms : 0;
}

/* A timeout has what its handler knew when it set it, so it must not replace a later change. */
static uint64_t quiet_ms(const struct job *job)
{
	return job->route->debounce.quiet_ms != 0 && resend_is_timeout(&job->message.props)
		? 0
		: job->route->debounce.quiet_ms;
}

static bool must_wait(const struct worker *w, const struct job *job)
{
	return job_needs_handler(job) &&
		(is_early(w, job) || config_has_groups(w->consumer) || quiet_ms(job) != 0);
}

/* A message that is sent again is as old as its cause, and so older than those that still wait. */
static int64_t debounce_version(const struct worker *w, const struct job *job)
{
	if (job->version != VERSION_NONE)
		return job->version;
	return order_match_cause(&w->jobs, job) == RESEND_SAME_ROUTE ? VERSION_NONE
								     : VERSION_NONE + 1;
}

static struct park park_of(const struct worker *w, const struct job *job)
{
	struct park park = job_to_park(job);
	park.state = PARK_STATE_WAITING;
	park.attempts = job->attempts - 1;
	park.delay_ms = quiet_ms(job);
	if (park.delay_ms != 0) {
		park.debounce.max_wait_ms = config_max_wait_ms(job->route);
		park.debounce.version = debounce_version(w, job);
	}
	if (job->not_before_ms > w->database_ms + park.delay_ms) {
		park.reason = PARK_NOT_BEFORE;
		park.detail = "its time has not come";
		park.delay_ms = job->not_before_ms - w->database_ms;
	} else if (park.delay_ms != 0) {
		park.reason = PARK_DEBOUNCE;
		park.detail = "it waits until its entity is quiet";
	} else {
		park.reason = PARK_GROUP;
		park.detail = "it waits for the turn of its group";
	}
	return park;
}

/* Returns whether the waiting jobs can be parked at once without passing an older message. */
static bool keep_their_order(const struct worker *w, struct job **jobs, size_t n)
{
	JOBS_EACH (job, jobs, n)
		if (job->entity != NULL && !must_wait(w, job) &&
			!outcome_traits[job->outcome].settles)
			return false;
	return !w->consumer->stream;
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

void delay_before_run(struct worker *w, struct job **jobs, size_t n)
{
	size_t n_waiting = 0;
	bool has_time = false;
	JOBS_EACH (job, jobs, n) {
		if (!has_time && is_early(w, job))
			has_time = delay_left_ms(w, job) != 0;
		n_waiting += must_wait(w, job);
	}
	if (n_waiting == 0)
		return;
	if (n_waiting > 1 && w->session.db != NULL && keep_their_order(w, jobs, n))
		park_together(w, jobs, n);
	for (size_t i = 0; i < n; i++) {
		struct job *job = jobs[i];
		if (!must_wait(w, job))
			continue;
		const struct park park = park_of(w, job);
		if (!order_is_early(jobs, i))
			parking_store(w, job, &park);
		job->is_left_out = true;
	}
}
