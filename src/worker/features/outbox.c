/* SPDX-License-Identifier: MIT */
/* Prepares a transaction for the messages and replies that its handler may publish. */
#include "worker/features/stages.h"

/* A replayed message is not answered, and the host gives its follow-ups a cause of their own. */
static bool is_first_run(const struct job *job)
{
	return job->has_handler && job->replay.id == 0;
}

void outbox_name_cause(struct worker *w, struct job **jobs, size_t n, struct tx *tx)
{
	(void)jobs, (void)n;
	tx->cause = NULL;
	if (tx->n != 1 || !w->traits->uses_conn)
		return;
	struct job *job = tx->claims[0].owner;
	if (!is_first_run(job))
		return;
	buf_clear(&job->cause);
	host_add_first_cause(&job->cause, job->route->consumer,
		&(struct host_item){.route = job->route,
			.message = &job->message,
			.key = job->item.key,
			.present_key = buf_bytes(&job->own_key)});
	tx->cause = buf_str(&job->cause);
}

void outbox_address_replies(struct worker *w, struct job **jobs, size_t n, struct tx *tx)
{
	(void)w, (void)tx;
	JOBS_EACH (job, jobs, n)
		if (job->claim != NULL && is_first_run(job))
			job->claim->props = &job->message.props;
}

void outbox_at_outcome(struct worker *w, struct job **jobs, size_t i)
{
	(void)jobs, (void)i;
	w->has_outbox_rows = true;
}
