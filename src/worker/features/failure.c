/* SPDX-License-Identifier: MIT */
/* Acts on a final failure, in the transaction that stores it: runs the statement on_failure, and
 * answers the caller.  All ways to fail lead here by inbox_run_ending. */
#include "worker/features/features.h"

#include "base/fault.h"
#include "base/fd.h"
#include "host/on_failure.h"
#include "inbox/ending.h"
#include "worker/state/session.h"
#include "worker/state/waits.h"

#include <inttypes.h>

enum {
	MARGIN_MS = 5000,     /* The server's own limit ends the statement so much earlier. */
	LOOK_EVERY_MS = 5000, /* Spaces the looks for statements that are overdue. */
	WORK_MS = 250,
	LOSSES_MAX = 3, /* After so many lost sessions in a row, the statement is the cause. */
};

static void note_error(
	struct worker *w, const struct job *job, int64_t parked, const struct err *error)
{
	AUTO(free) char *next =
		xasprintf("parked message %" PRId64 " is failed all the same, and %s", parked,
			error->rc == RC_REJECT ? "the statement runs again only after a retry"
					       : "the statement runs again each minute");
	stats_add(w->slot, STATS_on_failure_errors, 1);
	log_event(L_WARNING, "on_failure_failed", LS("error", error->text), LS("next", next));
	job_log(L_INFO, "on_failure_undone", job, error->text, nullptr);
}

static enum rc run_statement(
	struct worker *w, struct inbox *x, struct job *job, const struct failed *f, struct err *err)
{
	struct host_item item = {};
	struct err error = {};
	enum on_failure_state state = ON_FAILURE_DROPPED;
	const bool has_statement = f->is_failure && job->route->on_failure.statement != nullptr;
	if (has_statement && w->on_failure_losses == LOSSES_MAX) {
		(void)err_set(&error, RC_RETRY, "the session has ended each time that it ran");
		w->on_failure_losses = 0;
		state = ON_FAILURE_LATER;
	} else if (has_statement) {
		job->run = &item;
		job_fill_item(job);
		waits_set_limit(w, clock_ms() + job->route->handler_timeout_ms + MARGIN_MS, 0);
		const enum rc rc = on_failure_run(x->db, &item, f->reason, f->detail, &error, err);
		waits_end(w);
		job->run = nullptr;
		w->on_failure_losses = rc != RC_OK ? w->on_failure_losses + 1 : 0;
		if (rc != RC_OK)
			return err_ctx(err, "on_failure");
		FAULT("failure-ended");
		if (error.rc != RC_REJECT)
			state = error.rc == RC_OK ? ON_FAILURE_DONE : ON_FAILURE_LATER;
	}
	if (error.rc != RC_OK)
		note_error(w, job, f->parked, &error);
	inbox_queue_on_failure(x, f->parked, state);
	return RC_OK;
}

/* Without a key in the inbox, nothing records whether a program has committed work. */
static bool is_answered(const struct worker *w, const struct job *job)
{
	return w->consumer->reply_errors && job->message.props.value[PROP_REPLY_TO].size != 0 &&
		(job->route->commit != COMMIT_REAL ||
			job->route->key.on_missing != ON_MISSING_KEY_PROCESS);
}

static enum rc end_failed(void *arg, struct inbox *x, const struct failed *f, struct err *err)
{
	struct worker *w = arg;
	struct job job = {.item = {.message = f->message}, .attempts = 1, .uid = f->uid};
	bool has_answered = false;
	job_read(&w->jobs, &job);
	job.item.key = f->key;
	enum rc rc = w->consumer->has_on_failure ? run_statement(w, x, &job, f, err) : RC_OK;
	if (rc == RC_OK && is_answered(w, &job))
		rc = inbox_answer_failure(
			x, f, &job.message.props, job.route->history.keep_s, &has_answered, err);
	if (has_answered)
		job_log(L_INFO, "answered", &job, f->reason,
			"its caller gets the error, so the message is discarded");
	w->has_outbox_rows = true;
	job_done(&job);
	return rc;
}

struct inbox_ending failure_ending(struct worker *w)
{
	const bool is_needed = w->consumer->has_on_failure || w->consumer->reply_errors;
	return (struct inbox_ending){is_needed ? end_failed : nullptr, w};
}

void failure_sweep(struct worker *w)
{
	const uint64_t now_ms = clock_ms();
	struct err err;
	bool has_more = true;
	if (!w->consumer->has_on_failure || now_ms < w->failures_at_ms)
		return;
	while (has_more && w->session.db != nullptr && clock_ms() < now_ms + WORK_MS)
		if (inbox_run_overdue_ending(w->session.inbox, &has_more, &err) != RC_OK)
			session_lost(w, &err);
	w->failures_at_ms = has_more ? 0 : now_ms + LOOK_EVERY_MS;
}
