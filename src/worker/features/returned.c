/* SPDX-License-Identifier: MIT */
/* Refuses a dead letter that comes back after its key may have expired.  Its message may have been
 * retried with success, and would then run twice. */
#include "worker/features/stages.h"

#include "message/dead_letter.h"
#include "worker/state/session.h"

#include <time.h>

void returned_admit(struct worker *w, struct job **jobs, size_t i, struct refusal *refusal)
{
	struct job *job = jobs[i];
	const struct config_consumer *c = w->consumer;
	bool is_known = true;
	uint64_t sent_s;
	struct err err;
	if (job->row.id != 0 || job->item.key.size == 0 || w->session.db == NULL ||
		!dead_letter_is_of(&job->message.props, c->name, c->queue, &sent_s) ||
		sent_s + c->keep_s > (uint64_t)time(NULL))
		return;
	if (inbox_knows_key(w->session.inbox, job->item.key, &is_known, &err) != RC_OK)
		session_lost(w, &err);
	if (is_known)
		return;
	(void)err_set(&err, RC_REJECT,
		"it is a dead letter from before retention.keep, so its work may be done although "
		"its key is not known: check that, and then discard or retry it");
	refusal_add(refusal, PARK_REJECTED, &err);
}
