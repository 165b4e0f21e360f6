/* SPDX-License-Identifier: MIT */
/* Gives the messages of a batch their outcomes, and parks those that have failed.  An outcome that
 * settles a delivery is given only after the commit of its work, or of its parking. */
#include "worker/batch/batch.h"

#include "base/fault.h"
#include "worker/state/parking.h"
#include "worker/state/session.h"
#include "worker/state/waits.h"
#include "worker/state/warnings.h"

void conclude_failed(struct worker *w, struct job *job)
{
	struct park park = job_to_park(job);
	warning_note(w, job);
	if (wait_conclude(w, job) || hold_back_conclude(w, job) || conflict_conclude(w, job))
		return;
	outcome_dispose(job->route, job->run, job->attempts, random_u32(), &park);
	RUN_STAGES(w, at_failure, job, &park);
	park.attached = &job->run->attached;
	parking_store(w, job, &park);
	breaker_refine(w, job, &park);
}

/* ---- after COMMIT ---------------------------------------------------------------------------- */

/* Names the value of the source `route`, which says more than a route such as "#". */
static void log_done(const struct worker *w, const struct job *job)
{
	struct buf value = {0};
	struct err ignored;
	if (config_has_routes(w->consumer))
		(void)route_find(w->consumer, &job->message, &value, &ignored);
	job_log(L_INFO, "done", job, NULL, buf_str(&value));
	buf_done(&value);
}

static void conclude_handled(struct worker *w, struct job *job)
{
	const bool is_duplicate = job_is_duplicate(job);
	job->outcome = is_duplicate ? OUTCOME_DUPLICATE : OUTCOME_DONE;
	if (job->run != NULL)
		warning_note(w, job);
	if (is_duplicate && job->row.id != 0)
		job_log(L_INFO, "superseded", job, "its parked row was deleted",
			"the handler has found that its work is done");
	if (is_duplicate || job->claim->shadow == SHADOW_DUPLICATE) {
		parking_note_duplicate(w, job);
	} else if (job->claim->shadow == SHADOW_MISMATCH) {
		job_count(&w->jobs, job->route, STATS_mismatches);
		job_log(L_WARNING, "shadow_mismatch", job, "the key is known with other content",
			"it was handled, and `dedup: inbox` would have parked it");
	} else {
		job_count(&w->jobs, job->route,
			job->item.key.size == 0 ? STATS_unkeyed : STATS_processed);
		if (log_is_interactive())
			log_done(w, job);
	}
}

static void conclude_ignored(struct worker *w, struct job *job)
{
	job_ignore(&w->jobs, job);
	if (job->row.id != 0)
		job_log(L_INFO, "ignored", job, "it was retried, and its route is ignore", NULL);
	else if (log_is_interactive())
		job_log(L_INFO, "ignored", job, "its route is ignore", NULL);
}

static void conclude_claim(struct worker *w, struct job *job)
{
	switch (job->claim->state) {
	case CLAIM_NEW:
	case CLAIM_UNKEYED:
		if (job->claim->is_handled && !job->has_handler)
			conclude_ignored(w, job);
		else if (job->claim->is_handled)
			conclude_handled(w, job);
		else if (job->run == NULL)
			break;
		else if (job->run->outcome != HOST_NOT_RUN)
			conclude_failed(w, job);
		break;
	case CLAIM_BUSY:
		job->outcome = OUTCOME_BUSY;
		break;
	case CLAIM_DUPLICATE:
		job->outcome = OUTCOME_DUPLICATE;
		parking_note_duplicate(w, job);
		break;
	case CLAIM_EXISTS:
		parking_store_unhandled(w, job, PARK_STATE_NONE, PARK_NO_REASON);
		break;
	}
}

/* A message whose turn has not come keeps OUTCOME_AGAIN. */
static void conclude_turn(struct worker *w, struct job *job)
{
	switch (job->turn) {
	case TURN_NOW:
		conclude_claim(w, job);
		break;
	case TURN_BUSY:
		job->outcome = OUTCOME_BUSY;
		break;
	case TURN_STALE:
	case TURN_SAME:
		job->outcome = OUTCOME_STALE;
		break;
	case TURN_EXPIRED:
		job->outcome = OUTCOME_EXPIRED;
		break;
	case TURN_PASSED:
		job->outcome = OUTCOME_DUPLICATE;
		break;
	case TURN_LATER:
	case TURN_BEHIND:
		break;
	}
}

static void conclude_committed(struct batch *b)
{
	struct worker *w = b->w;
	waits_forget_lock(w);
	if (w->session.db != NULL)
		session_note_success(&w->session);
	for (size_t i = 0; i < b->n; i++) {
		struct job *job = b->jobs[i];
		if (job->is_left_out)
			continue;
		if (job->row.id != 0 && job->claim->is_handled)
			parking_note_finished(w, job, b->tx.retry.copies);
		conclude_turn(w, job);
		RUN_STAGES(w, at_outcome, b->jobs, i);
	}
}

/* ---- after a failure ------------------------------------------------------------------------- */

static void set_outcomes(struct batch *b, enum outcome outcome)
{
	for (size_t i = 0; i < b->n; i++)
		if (!b->jobs[i]->is_left_out)
			b->jobs[i]->outcome = outcome;
}

void conclude_ended(struct batch *b, const struct tx_result *t)
{
	struct worker *w = b->w;
	for (size_t i = 0; t->was_ended && t->n_runnable > 1 && i < b->n && w->session.db != NULL;
		i++) {
		struct job *job = b->jobs[i];
		struct inbox_trace trace;
		struct err err;
		if (job->run == NULL || job->claim->state != CLAIM_NEW)
			continue;
		if (inbox_trace(w->session.inbox, job->item.key, &trace, &err) != RC_OK) {
			session_lost(w, &err);
			return;
		}
		db_result_free(trace.result);
		if (!trace.is_committed)
			continue;
		job->run->outcome = HOST_BROKEN;
		(void)err_set(&job->run->err, RC_RETRY,
			"a handler committed the transaction of several messages: this one's work "
			"may be missing");
		conclude_failed(w, job);
		job->is_left_out = true;
	}
}

static void conclude_failure(struct batch *b, const struct tx_result *t)
{
	const struct err *err = &t->err;
	struct job *job = b->first;
	if (t->n_runnable == 0) { /* The claim was in conflict in each try. */
		b->jobs[0]->outcome = OUTCOME_BUSY;
		if (db_error_is_serialization(err->sqlstate))
			conflict_postpone(b->w, b->jobs[0], err);
		return;
	}
	if (job->run->outcome == HOST_NOT_RUN) { /* One of our own statements failed first. */
		session_lost(b->w, err);
		return;
	}
	if (job->run->outcome == HOST_DONE) { /* COMMIT or a joined statement has failed. */
		enum rc class = db_error_class_of(job->route, err->sqlstate, err->rc);
		job->run->outcome = class == RC_REJECT ? HOST_REJECT : HOST_RETRY;
		job->run->err = *err;
	}
	conclude_failed(b->w, job);
}

/* ---- after an outage ------------------------------------------------------------------------- */

/* The server was out of a resource, such as disk space, while this message ran alone.  If the
 * server has that resource now, the message is to blame. */
static void fail_if_server_is_healthy(struct worker *w, struct job *job, const struct err *err)
{
	struct err probed;
	if (inbox_probe(w->session.inbox, &probed) != RC_OK) {
		session_lost(w, &probed);
		return;
	}
	job->run->outcome = HOST_RETRY;
	job->run->err = *err;
	conclude_failed(w, job);
}

/* The session is lost, or the server lacks something.  That is an outage, but the same message may
 * not cause outages for ever: the consumer, or the row of a retry, counts the lost sessions.  How
 * many losses are tolerated before the message is blamed depends on the cause:
 *   - Somebody has ended this session, and the server runs on: crash_limit holds.
 *   - The server has restarted: a few, or none if the handler's statement got no answer.
 *   - The connection was cut, and the server runs on: many, since no message can do that.
 * A crash is returned as an outcome and parked later, because now the database may be away. */
static void conclude_lost(struct batch *b, const struct tx_result *t)
{
	const struct err *err = &t->err;
	struct worker *w = b->w;
	/* A server that does not answer other sessions either is away. */
	const char *named = w->session.is_server_silent ? DB_CONNECTION_FAILURE : err->sqlstate;
	bool is_certain = t->rc == RC_UNAVAILABLE && named[0] == '\0';
	bool was_dismissed = w->session.db != NULL && db_was_dismissed(w->session.db);
	session_lost(w, err);
	if (t->n_runnable > 1)
		set_outcomes(b, t->was_at_lock ? OUTCOME_BLOCKED : OUTCOME_ALONE);
	if (t->n_runnable != 1 || was_dismissed)
		return;
	struct job *job = b->first;
	if (t->was_at_lock && job->wait_ms == 0) { /* No message is to blame for that wait. */
		(void)session_connect(w);
		conflict_conclude_lock(w, job, err, true);
		return;
	}
	if (t->was_too_slow) {
		job->outcome = OUTCOME_CRASHED;
		return;
	}
	bool is_over = job->item.losses >= outcome_losses_believed(named);
	job->outcome = OUTCOME_LOST;
	if (err->sqlstate[0] != '\0' && !db_error_is_intervention(err->sqlstate)) {
		if (is_over && session_connect(w))
			fail_if_server_is_healthy(w, job, err);
		return;
	}
	bool is_back = session_connect(w);
	if (err->sqlstate[0] == '\0' && !w->session.has_server_restarted)
		is_over = job->item.losses >= outcome_losses_believed(DB_CONNECTION_FAILURE);
	else if (is_back && !w->session.has_server_restarted)
		is_over = is_over ||
			job->item.crashes + job->item.losses + 1u >= w->consumer->crash_limit;
	else
		is_over = is_over || (is_certain && is_back);
	if (is_over)
		job->outcome = OUTCOME_CRASHED;
}

void conclude(struct batch *b, enum outcome outcome, const struct tx_result *t)
{
	if (outcome == OUTCOME_DONE) {
		FAULT("committed");
		conclude_committed(b);
	} else if (outcome == OUTCOME_LOST) {
		conclude_lost(b, t);
	} else if (outcome == OUTCOME_PARKED) {
		conclude_failure(b, t);
	} else {
		set_outcomes(b, outcome);
	}
}
