/* SPDX-License-Identifier: MIT */
/* Answers commands with a summary of the parked messages, and updates rows with outdated rules. */
#include "worker/commands/commands.h"

#include "worker/state/report.h"
#include "worker/state/session.h"

enum { FEW_PARKED = 200, COUNT_EVERY_MS = 2000 };

/* When many messages are parked, they are not counted for each answer.  Otherwise the time for
 * retrying all of them would grow with the square of their number.  With a floor, the count visits
 * many deleted rows. */
static struct parked_summary summarize(struct worker *w, bool must_count)
{
	struct parked_summary summary = {.next_due_ms = UINT64_MAX, .parked = PARKED_UNKNOWN};
	struct err err;
	earlier_commits_sweep(w);
	failure_sweep(w);
	if (w->session.db == NULL)
		return summary;
	if (inbox_summarize_parked(w->session.inbox, must_count, &summary, &err) != RC_OK)
		session_lost(w, &err);
	else if (!must_count)
		summary.parked = PARKED_NOT_COUNTED;
	else
		w->count_at_ms = summary.parked > FEW_PARKED || w->session.inbox->floor.at_ms != 0
			? clock_ms() + COUNT_EVERY_MS
			: 0;
	return summary;
}

static void answer_with(
	struct worker *w, enum outcome outcome, const struct parked_summary *summary)
{
	leaving_consider(w);
	if (w->consumer->stream && summary->parked != PARKED_UNKNOWN)
		REPORT(w, FROM_OFFSET, .position = summary->position);
	REPORT(w, FROM_SUMMARY, .answer = {outcome, report_summary_of(w, summary)});
}

void answer_summary(struct worker *w, enum outcome outcome)
{
	const struct parked_summary summary = summarize(w, clock_ms() >= w->count_at_ms);
	answer_with(w, outcome, &summary);
}

void answer_more_due(struct worker *w, enum outcome outcome)
{
	answer_with(w, outcome, &(struct parked_summary){.parked = PARKED_UNKNOWN});
}

static struct parked_summary summarize_for_work(struct worker *w, bool has_deliveries)
{
	struct parked_summary summary = summarize(w, true);
	if (summary.readmit == READMIT_ON_DEMAND &&
		(has_deliveries || summary.next_due_ms != UINT64_MAX))
		summary.readmit = READMIT_FIRST;
	return summary;
}

static void lease_queue(struct worker *w, struct lease_request lease)
{
	struct err err;
	bool is_leased;
	if (lease.token == 0 || w->session.db == NULL)
		return;
	if (inbox_lease_queue(w->session.inbox, lease.token, lease.ms, &is_leased, &err) != RC_OK)
		session_lost(w, &err);
	else if (lease.ms != 0)
		REPORT(w, FROM_LEASE, .is_leased = is_leased);
}

void answer_summarize(struct worker *w, const struct command *m)
{
	struct err err;
	lease_queue(w, m->summarize.lease);
	if (m->summarize.wake_ms != 0 && w->session.db != NULL &&
		inbox_wake_failed(w->session.inbox, m->summarize.wake_ms, &err) != RC_OK)
		session_lost(w, &err);
	struct parked_summary summary = summarize_for_work(w, m->summarize.has_deliveries);
	if (readmit_is_due(summary.readmit)) {
		readmit_some(w, summary.other_rules);
		summary = summarize_for_work(w, m->summarize.has_deliveries);
	}
	answer_with(w, OUTCOME_AGAIN, &summary);
}
