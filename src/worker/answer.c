/* SPDX-License-Identifier: MIT */
/* Before each answer the worker says whether it is its last. */
#include "worker/answer.h"

#include "base/clock.h"
#include "base/fault.h"
#include "worker/leaving.h"
#include "worker/session.h"

enum { FEW_PARKED = 200, COUNT_EVERY_MS = 2000 };

void answer_outcomes(struct worker *w, const struct job *jobs, size_t n)
{
	leaving_consider(w);
	FAULT("before-outcomes");
	for (size_t i = 0; i < n; i++)
		job_end(&w->jobs, &jobs[i]);
	report_outcomes(&w->report, FROM_OUTCOMES, jobs, n);
}

/* Many parked messages are not counted each time, or the time for retrying all of them would grow
 * with their square. */
static void summarize(struct worker *w, struct parked_summary *summary)
{
	struct err err;
	bool must_count = clock_ms() >= w->count_at_ms;
	if (inbox_summarize_parked(w->session.inbox, must_count, summary, &err) != RC_OK)
		session_lost(w, &err);
	else if (!must_count)
		summary->parked = PARKED_NOT_COUNTED;
	else if (summary->parked > FEW_PARKED)
		w->count_at_ms = clock_ms() + COUNT_EVERY_MS;
}

void answer_summary(struct worker *w, enum outcome outcome)
{
	struct parked_summary summary = {.next_due_ms = UINT64_MAX, .parked = PARKED_UNKNOWN};
	if (w->session.db != NULL)
		summarize(w, &summary);
	leaving_consider(w);
	if (w->consumer->stream && summary.parked != PARKED_UNKNOWN)
		report_offset(&w->report, summary.position);
	report_summary(&w->report, FROM_SUMMARY, (uint8_t)outcome, &summary);
}

void answer_summarize(struct worker *w, struct bytes nothing)
{
	(void)nothing;
	w->count_at_ms = 0;
	answer_summary(w, OUTCOME_AGAIN);
}
