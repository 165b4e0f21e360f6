/* SPDX-License-Identifier: MIT */
/* Runs the entries resume and after_commit of a handler, when the work of a message is committed.
 * The messages are copied, because their frame is gone by then. */
#include "worker/features/features.h"

#include "worker/state/process_state.h"
#include "worker/state/session.h"
#include "worker/state/warnings.h"

static enum rc collect_results(void *host, struct err *err)
{
	struct host_report ignored;
	return host_collect_results(host, &ignored, err);
}

static enum rc run_and_commit(struct worker *w, struct job *job, struct tx *tx, struct err *err)
{
	struct err ignored;
	const enum rc rc = host_resume(w->host, job->run, err);
	if (rc == RC_OK)
		return inbox_commit(w->session.inbox, tx, collect_results, w->host, err);
	if (db_queued(w->session.db) != 0)
		(void)!db_run(w->session.db, &ignored);
	if (db_tx_state(w->session.db) != DB_TX_NONE)
		(void)!inbox_rollback(w->session.inbox, &ignored);
	return rc;
}

/* The transaction of `resume` claims no key, so nothing is parked or retried when it fails. */
static enum rc resume_run(struct worker *w, struct job *job, struct err *err)
{
	struct tx tx = {.claims = &(struct claim){.owner = job}, .n = 1};
	enum rc rc = inbox_begin(w->session.inbox, &tx, err);
	if (rc == RC_OK) {
		rc = run_and_commit(w, job, &tx, err);
		host_note_end(w->host, rc == RC_OK);
	}
	if (rc == RC_OK)
		warning_note(w, job);
	w->has_outbox_rows |= w->consumer->outbox;
	if (rc == RC_UNAVAILABLE || rc == RC_UNKNOWN)
		session_lost(w, err);
	else
		(void)session_clean(w);
	return rc;
}

static void keep(struct worker *w, const struct job *job)
{
	const struct message *m = &job->item.message;
	message_encode_head(&w->committed, m);
	buf_add(&w->committed, m->body.data, m->body.size);
	short_encode(&w->committed, job_public_key(job));
	short_encode(&w->committed, job->item.key);
	buf_add_u32(&w->committed, job->attempts);
	buf_add_u64(&w->committed, (uint64_t)job->revision);
	buf_add_byte(&w->committed, job->is_suspended);
	buf_add_u32(&w->committed, (uint32_t)job->replay.id);
	buf_add_byte(&w->committed, job->replay.withholds);
}

void after_commit_note(struct worker *w, struct job **jobs, size_t n)
{
	for (size_t i = 0; i < n; i++)
		if ((jobs[i]->is_suspended || traits_of(w, jobs[i])->has_after_commit) &&
			jobs[i]->outcome == OUTCOME_DONE && !jobs[i]->is_already_done)
			keep(w, jobs[i]);
}

/* Both callbacks run at most once, also if the database has lost the first commit. */
static bool may_have_run(struct worker *w, const struct job *job, struct bytes key)
{
	struct err err;
	bool was_done = false;
	if (!lineage_has_had_gap(&w->session.lineage))
		return false;
	if (inbox_was_done_in_gap(w->session.inbox, key, job->item.message.redelivered,
		    job->is_suspended, &was_done, &err) != RC_OK) {
		session_lost(w, &err);
		return true;
	}
	if (was_done)
		job_log(L_WARNING, "after_commit_failed", job, "the work stays committed",
			"it is left out, because it may have run before the database lost commits");
	return was_done;
}

/* The job only serves to give the handler the message as it has seen it before. */
static void run_one(struct worker *w, struct job *job, struct bytes key, struct host_item *item)
{
	struct err err;
	job_read(&w->jobs, job);
	session_choose(w, job->route);
	job->run = item;
	job_fill_item(job);
	if (may_have_run(w, job, key))
		return;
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
		const struct bytes stored_key = short_decode(&r);
		struct host_item item = {0};
		job.attempts = reader_u32(&r);
		job.revision = (int64_t)reader_u64(&r);
		job.is_suspended = reader_u8(&r) != 0;
		job.replay.id = (int32_t)reader_u32(&r);
		job.replay.withholds = reader_u8(&r) != 0;
		run_one(w, &job, stored_key, &item);
		job_done(&job);
	}
	buf_done(&w->committed);
}
