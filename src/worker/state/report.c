/* SPDX-License-Identifier: MIT */
/* Encodes the frames. */
#include "worker/internal.h"

void report_outcomes(struct worker *w, uint8_t type, struct job **jobs, size_t n)
{
	const size_t at = REPORT(w, type, .outcomes = {(uint32_t)n, w->report.next_due_ms});
	JOBS_EACH (job, jobs, n)
		outcome_entry_encode(&w->report.channel.out, &job->item.ref, job->outcome);
	channel_end(&w->report.channel, at);
}

struct summary report_summary_of(const struct worker *w, const struct parked_summary *s)
{
	const uint64_t own_ms = w->report.next_due_ms;
	return (struct summary){.next_due_ms = s->next_due_ms < own_ms ? s->next_due_ms : own_ms,
		.parked = s->parked,
		.flags = (uint8_t)((s->has_never_run ? SUMMARY_NEVER_RUN : 0) |
			(readmit_is_due(s->readmit) ? SUMMARY_READMIT : 0) |
			(s->readmit >= READMIT_FORBIDDEN ? SUMMARY_OTHER_RULES : 0) |
			(s->is_late_elsewhere ? SUMMARY_LATE_ELSEWHERE : 0)),
		.late_s = s->late_s,
		.pause = bytes_str(s->pause)};
}

void report_down(struct worker *w, const struct err *err)
{
	w->session.down = *err;
	REPORT(w, FROM_DOWN, .down = {err->rc, err->is_vague, bytes_str(err->text)});
}

enum outcome report_retry(struct worker *w, const struct job *job)
{
	const enum outcome v = job->outcome;
	if (job->lane >= LANE_AWAITED)
		REPORT(w, FROM_DELAYED, .delayed = v);
	return v == OUTCOME_DONE || v == OUTCOME_CRASHED ? v : OUTCOME_PARKED;
}
