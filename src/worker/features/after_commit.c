/* SPDX-License-Identifier: MIT */
/* The messages are copied, because their frame is gone when the entry runs. */
#include "worker/after_commit.h"

#include "worker/process_check.h"
#include "worker/resume.h"
#include "worker/session.h"

static void keep(struct worker *w, const struct job *job)
{
	const struct message *m = &job->item.message;
	message_encode_head(&w->committed, m);
	buf_add(&w->committed, m->body.data, m->body.size);
	short_encode(&w->committed, job->item.key);
	buf_add_u32(&w->committed, job->attempts);
	buf_add_u64(&w->committed, (uint64_t)job->revision);
	buf_add_byte(&w->committed, job->is_suspended);
}

void after_commit_note(struct worker *w, struct job **jobs, size_t n)
{
	for (size_t i = 0; i < n; i++)
		if ((jobs[i]->is_suspended || traits_of(w, jobs[i])->has_after_commit) &&
			jobs[i]->outcome == OUTCOME_DONE && !jobs[i]->is_already_done)
			keep(w, jobs[i]);
}

/* The job only serves to give the handler the message as it has seen it before. */
static void run_one(struct worker *w, struct job *job, struct host_item *item)
{
	struct err err;
	job_read(&w->jobs, job);
	session_choose(w, job->route);
	job->run = item;
	job_fill_item(job);
	process_check_enter(w);
	enum rc rc = job->is_suspended ? resume_run(w, job, &err) : RC_OK;
	if (rc == RC_OK && w->session.db != NULL && w->traits->has_after_commit)
		rc = host_after_commit(w->host, item, &err);
	process_check_leave(w);
	if (rc != RC_OK)
		job_log(L_WARNING, "after_commit_failed", job, "the work stays committed",
			err.text);
}

void after_commit_run(struct worker *w)
{
	struct reader r = reader_of(buf_bytes(&w->committed));
	struct message m;
	while (w->session.db != NULL && reader_left(&r) != 0 && message_decode(&r, &m)) {
		struct job job = {.item = {.message = m, .key = short_decode(&r)}};
		struct host_item item = {0};
		job.attempts = reader_u32(&r);
		job.revision = (int64_t)reader_u64(&r);
		job.is_suspended = reader_u8(&r) != 0;
		run_one(w, &job, &item);
		job_done(&job);
	}
	buf_done(&w->committed);
}
