/* SPDX-License-Identifier: MIT */
/* What a call has found out is kept until a session has stored it.  Only then the consumer hears of
 * the message again. */
#include "worker/call_finish.h"

#include "base/clock.h"
#include "base/fault.h"
#include "base/fd.h"
#include "worker/batch.h"
#include "worker/batch_size.h"
#include "worker/call_start.h"
#include "worker/conclude.h"
#include "worker/large.h"
#include "worker/leaving.h"
#include "worker/perform.h"
#include "worker/redelivered.h"
#include "worker/retry_end.h"
#include "worker/session.h"

#include <utlist.h>

/* Each parking has a commit of its own, and other calls wait meanwhile. */
enum { PARK_AT_ONCE = 16 };

/* ---- calls that have succeeded, and messages without a call ---------------------------------- */

static bool fits_batch(const struct job *first, const struct job *job)
{
	return first->route->plugin == job->route->plugin &&
		first->route->batch_max == job->route->batch_max &&
		((first->item.flags | job->item.flags) & ITEM_ALONE) == 0;
}

/* An effect is unknown until it is stored, so it does not wait for a backlog of other routes.  The
 * two take turns. */
static void let_effect_pass(struct calls *all)
{
	struct job *job = all->to_commit;
	while (!all->was_effect && job != NULL && !job->call->may_commit)
		job = job->next;
	if (job != NULL && job != all->to_commit) {
		DL_DELETE(all->to_commit, job);
		DL_PREPEND(all->to_commit, job);
	}
	all->was_effect = all->to_commit->call->may_commit;
}

static void commit_some(struct worker *w)
{
	struct calls *all = &w->calls;
	let_effect_pass(all);
	if (all->to_commit->route != w->route)
		session_choose(w, all->to_commit->route);
	size_t n = batch_size_for(
		w, all->to_commit->next != NULL ? w->consumer->defaults.batch_max : 1, true);
	if (w->session.db == NULL)
		return;
	AUTO(free) struct job **jobs = calls_take(&all->to_commit, n, fits_batch, &n);
	const uint64_t begun_us = clock_us();
	batch_run_together(w, jobs, n);
	batch_size_note_calls(w, n, clock_us() - begun_us);
	JOBS_EACH (job, jobs, n)
		calls_put(&all->to_answer, job);
}

/* ---- calls that have failed ------------------------------------------------------------------ */

/* The lease ends first: a trigger looks at it when the message is parked. */
static void park_some(struct worker *w)
{
	struct calls *all = &w->calls;
	struct err err;
	size_t n;
	AUTO(free) struct job **jobs = calls_take(&all->to_park, PARK_AT_ONCE, NULL, &n);
	if (lease_end(w, jobs, n, &err) != RC_OK)
		session_lost(w, &err);
	JOBS_EACH (job, jobs, n) {
		struct call *c = job->call;
		if (w->session.db == NULL) {
			calls_put(&all->to_park, job);
		} else if (c->host.item.is_again && !c->is_performing_again) {
			c->is_performing_again = true;
			calls_put(&all->to_lease, job);
		} else {
			if (job->route != w->route)
				session_choose(w, job->route);
			conclude_failed_call(w, job);
			calls_put(&all->to_answer, job);
		}
	}
}

/* ---- the answer ------------------------------------------------------------------------------ */

static void store(struct worker *w, struct job **jobs, size_t n)
{
	struct err err;
	if (w->session.db != NULL && lease_end(w, jobs, n, &err) != RC_OK)
		session_lost(w, &err);
	JOBS_EACH (job, jobs, n) {
		struct pending_retry *retry = &job->call->retry;
		if (job->parked != 0 && retry->token == 0)
			retry_end(w, job, retry);
		if (w->session.db != NULL &&
			pending_write_retry(retry, w->session.inbox, &err) != RC_OK)
			session_lost(w, &err);
	}
}

static void answer_all(struct worker *w)
{
	struct calls *all = &w->calls;
	size_t n, n_deliveries = 0;
	AUTO(free) struct job **jobs = calls_take(&all->to_answer, SIZE_MAX, NULL, &n);
	store(w, jobs, n);
	JOBS_EACH (job, jobs, n) {
		if (job_holds_lease(job) || job->call->retry.parked != 0) {
			calls_put(&all->to_answer, job);
			continue;
		}
		job_end(&w->jobs, job);
		if (job->parked != 0) {
			const enum outcome outcome = report_retry(w, job);
			REPORT(w, FROM_RETRY_CALL,
				.retry_call = {{job->parked, job->parked_token}, outcome});
			calls_remove(all, job);
		} else {
			jobs[n_deliveries++] = job;
		}
	}
	redelivered_end(w, jobs, n_deliveries);
	FAULT("before-outcomes");
	if (n_deliveries != 0)
		report_outcomes(w, FROM_CALLS, jobs, n_deliveries);
	for (size_t i = 0; i < n_deliveries; i++)
		calls_remove(all, jobs[i]);
	running_end(w);
}

/* ---- all queues ------------------------------------------------------------------------------ */

bool calls_can_advance(const struct worker *w)
{
	const struct calls *all = &w->calls;
	if (large_body_is_in_transaction(w))
		return false;
	return all->to_lease != NULL ||
		(w->session.db != NULL &&
			(all->to_commit != NULL || all->to_park != NULL || all->to_answer != NULL));
}

void calls_advance(struct worker *w)
{
	struct calls *all = &w->calls;
	if (large_body_is_in_transaction(w)) /* no other route may be chosen */
		return;
	stats_set(w->slot, STATS_in_batch, all->n);
	if (all->to_lease != NULL)
		call_start_some(w);
	call_collect_all(w);
	if (all->to_commit != NULL && w->session.db != NULL)
		commit_some(w);
	/* Behind the successes, or the breaker would see these failures as a row. */
	if (all->to_park != NULL && w->session.db != NULL)
		park_some(w);
	if (all->to_answer != NULL)
		answer_all(w);
	stats_set(w->slot, STATS_in_batch, all->n);
}

void calls_run(struct worker *w, const struct command *m)
{
	call_start_deliveries(w, m);
	calls_advance(w);
	leaving_consider(w);
	REPORT(w, FROM_CALLING);
}
