/* SPDX-License-Identifier: MIT */
/* Has all rules that end a series.  If a later message crashes the worker, those in front of it are
 * delivered again.  Then each of them must be recognized, and must not have missed a callback. */
#include "host/series.h"

/* The offset of a stream shows what is committed, unless the program commits by itself. */
static enum series_end end_by_handler(const struct series_facts *f)
{
	const enum dedup dedup = f->consumer->dedup;
	const bool needs_inbox = f->has_real_commits || !f->consumer->stream;
	if (needs_inbox && dedup == DEDUP_INBOX && f->lacks_key)
		return SERIES_NO_KEY;
	if (f->has_real_commits)
		return dedup == DEDUP_INBOX ? SERIES_GOES_ON : SERIES_NO_DEDUP;
	if (f->traits->has_after_commit)
		return SERIES_AFTER_COMMIT;
	if (needs_inbox && (dedup == DEDUP_NONE || dedup == DEDUP_SHADOW))
		return SERIES_NO_DEDUP;
	return f->traits->has_perform ? SERIES_OUTSIDE_CALL : SERIES_GOES_ON;
}

enum series_end series_end_of(const struct series_facts *f)
{
	if (f->has_failed) /* The consumer decides what runs next. */
		return SERIES_FAILED;
	if (f->is_suspended)
		return SERIES_SUSPENDED;
	if (f->has_held_back)
		return SERIES_HELD_BACK;
	if (f->has_returned)
		return SERIES_RETURNED;
	if (f->has_handler_ended)
		return SERIES_HANDLER_ENDED;
	if (f->is_process_changed) /* The next messages run in another worker. */
		return SERIES_PROCESS_CHANGED;
	if (f->is_stopping && f->has_real_commits) /* A killed program may leave half its work. */
		return SERIES_STOPPING;
	if (f->is_late)
		return SERIES_LATE;
	return f->traits != NULL ? end_by_handler(f) : SERIES_GOES_ON;
}

const char *series_end_text(enum series_end end)
{
	static const char *const texts[] = {
		[SERIES_GOES_ON] = "no message is left",
		[SERIES_OUTSIDE_CALL] = "the handler makes outside calls",
		[SERIES_FAILED] = "a message is not done",
		[SERIES_SUSPENDED] = "a message waits for the callback resume",
		[SERIES_NO_KEY] = "a message has no key",
		[SERIES_AFTER_COMMIT] = "the handler has after_commit",
		[SERIES_NO_DEDUP] = "duplicates would run",
		[SERIES_HELD_BACK] = "the handler has called hold_back",
		[SERIES_RETURNED] = "a message has waited for a lock",
		[SERIES_HANDLER_ENDED] = "the handler has called end_batch",
		[SERIES_PROCESS_CHANGED] = "the handler has changed the process",
		[SERIES_STOPPING] = "the consumer is stopping",
		[SERIES_LATE] = "batch.time is over",
	};
	return texts[end];
}
