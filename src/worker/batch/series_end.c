/* SPDX-License-Identifier: MIT */
/* Collects the facts by which series_end_of decides. */
#include "worker/batch/batch.h"

enum series_end series_end_foreseen(const struct worker *w, const struct job *job)
{
	return series_end_of(&(struct series_facts){.consumer = w->consumer,
		.has_real_commits = has_real_commits(w, job->route),
		.traits = job->has_handler ? traits_of(w, job) : NULL,
		.lacks_key = job->item.key.size == 0});
}

enum series_end series_end_after(
	const struct worker *w, struct job **jobs, size_t n, enum series_moment moment)
{
	struct series_facts f = {.consumer = w->consumer,
		.has_real_commits = has_real_commits(w, w->route),
		.has_held_back = w->frame.has_held_back,
		.has_returned = w->frame.has_returned,
		.has_handler_ended = w->frame.has_handler_ended,
		.is_process_changed = w->process.is_changed,
		.is_stopping = consumer_is_stopping(w),
		.is_late = moment != NEXT_HAS_BEGUN && clock_us() >= w->frame.until_us};
	enum series_end end = SERIES_GOES_ON;
	for (size_t i = 0; i < n && !series_ends_frame(end); i++) {
		const struct job *job = jobs[i];
		/* With real commits, the last transaction calls no handler. */
		const bool has_run = job->run != NULL || (f.has_real_commits && job->has_handler);
		f.traits = has_run ? traits_of(w, job) : NULL;
		f.lacks_key = job->item.key.size == 0;
		f.is_suspended = job->is_suspended;
		f.has_failed = moment != BEFORE_COMMIT &&
			(!outcome_traits[job->outcome].settles || job->outcome == OUTCOME_PARKED);
		end = series_end_of(&f);
	}
	return end;
}
