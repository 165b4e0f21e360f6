/* SPDX-License-Identifier: MIT */
/* The transaction claims no key, so nothing is parked or tried again when it fails. */
#include "worker/resume.h"

#include "worker/session.h"
#include "worker/warning.h"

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

enum rc resume_run(struct worker *w, struct job *job, struct err *err)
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
