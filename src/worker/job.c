/* SPDX-License-Identifier: MIT */
/* The beginning and the end of a job. */
#include "worker/session.h"

#include <assert.h>

/* The consumer's process knows no database, so its keys have the second form. */
static void make_first_key(const struct worker *w, struct job *job)
{
	struct err err;
	enum key_result result = key_extract(&w->key, &job->message, &job->own_key, &err);
	assert(result == KEY_OK); /* the same sources have given one */
	job->item.key = buf_bytes(&job->own_key);
}

void job_begin(struct worker *w, struct job *job)
{
	source_message_init(&job->message, &job->item.message);
	if (w->key.has_first_form && job->parked == 0 && job->item.key.size != 0)
		make_first_key(w, job);
	if (w->spans.is_on)
		job->span = span_begin(&w->spans, SPAN_PROCESS, bytes_str(w->consumer->queue),
			w->consumer->name, &job->message.props);
}

/* A message that is offered again has a span only if its handler ran: that may have recorded
 * children of the span. */
void job_end(struct worker *w, const struct job *job)
{
	static const char *const names[OUTCOME_COUNT] = {[OUTCOME_DONE] = "processed",
		[OUTCOME_PARKED] = "parked",
		[OUTCOME_DUPLICATE] = "duplicate",
		[OUTCOME_PRESENT] = "duplicate",
		[OUTCOME_STALE] = "stale",
		[OUTCOME_BEHIND] = "parked",
		[OUTCOME_SET_BACK] = "parked",
		[OUTCOME_PARKED_DUE] = "parked"};
	const char *name = names[job->outcome];
	if (job->span == NULL || (name == NULL && !job->span->has_run))
		return;
	if (name == NULL)
		span_fail(job->span, bytes_str("unfinished"));
	job->span->span.attempt = job->attempts;
	span_end(&w->spans, job->span, name != NULL ? name : "unfinished");
}

void job_done(struct job *job)
{
	buf_done(&job->own_key);
	buf_done(&job->fingerprint);
	buf_done(&job->own_entity.name);
	span_free(job->span);
}
