/* SPDX-License-Identifier: MIT */
/* The messages are copied, because their frame is gone when the entry runs. */
#include "worker/after_commit.h"

#include "worker/process_check.h"

static void keep(struct worker *w, const struct job *job)
{
	const struct message *m = &job->item.message;
	message_encode_head(&w->committed, m);
	buf_add(&w->committed, m->body.data, m->body.size);
	short_encode(&w->committed, job->item.key);
	buf_add_u32(&w->committed, job->attempts);
	buf_add_u64(&w->committed, (uint64_t)job->revision);
}

void after_commit_note(struct worker *w, const struct job *jobs, size_t n)
{
	for (size_t i = 0; w->traits->has_after_commit && i < n; i++)
		if (jobs[i].outcome == OUTCOME_DONE && !jobs[i].is_already_done)
			keep(w, &jobs[i]);
}

void after_commit_run(struct worker *w)
{
	struct reader r = reader_of(buf_bytes(&w->committed));
	struct source_message sm;
	struct message m;
	struct err err;
	while (w->session.db != NULL && reader_left(&r) != 0 && message_decode(&r, &m)) {
		struct host_item item = {.message = &sm, .key = short_decode(&r)};
		item.attempt = reader_u32(&r) - 1;
		item.revision = (int64_t)reader_u64(&r);
		source_message_init(&sm, &m);
		process_check_enter(w);
		enum rc rc = host_after_commit(w->host, &item, &err);
		process_check_leave(w);
		if (rc != RC_OK)
			worker_log(L_WARNING, "after_commit_failed", item.key, &m, item.attempt + 1,
				"the work stays committed", err.text);
	}
	buf_done(&w->committed);
}
