/* SPDX-License-Identifier: MIT */
/* Retries: takes a parked message that is due, and runs it alone. */
#include "worker/commands/commands.h"

#include "base/fault.h"
#include "base/fd.h"

#include <stdio.h>

enum {
	LEASE_MARGIN_MS = 30000, /* over handler_timeout: until the worker is killed and replaced */
};

/* If this process dies now, the consumer must know which retry ran; after a stop, the supervisor.
 */
static void announce(struct worker *w, const struct due *due)
{
	stats_set(w->slot, STATS_retry_token, (uint64_t)due->token);
	stats_set(w->slot, STATS_retry, (uint64_t)due->parked);
	running_is_counted(w);
	REPORT(w, FROM_TAKEN, .taken = {{due->parked, due->token}, due->lane});
	FAULT("before-retry-announced");
	(void)!channel_flush(&w->report.channel);
}

/* Returns the outcome for the answer.  is_alone: it makes no call that goes on. */
static enum outcome run_due(struct worker *w, struct due *due, bool is_alone)
{
	struct err err;
	AUTO(free) struct job *job = xmalloc(sizeof *job);
	if (readmit_taken(w, due, job)) {
		if (!is_alone && call_start_retry(w, job, due)) {
			job = NULL;
			return OUTCOME_CALLING;
		}
		job->outcome = batch_run_one(w, job);
	}
	job_end(&w->jobs, job);
	const enum outcome outcome = report_retry(w, job);
	retry_end(w, job, &w->pending.retry);
	job_done(job);
	if (w->session.db != NULL &&
		pending_write_retry(&w->pending.retry, w->session.inbox, &err) != RC_OK)
		session_lost(w, &err);
	return outcome;
}

/* No other process logs it: the worker that ran it last is gone. */
static void note_ended(void *arg, const struct due *d)
{
	struct worker *w = arg;
	AUTO(buf) struct buf reason = {0};
	AUTO(buf) struct buf detail = {0};
	const struct config_route *route = route_named(w->consumer, d->route);
	bool is_mismatch = d->state == PARK_STATE_MISMATCH;
	if (d->state == PARK_STATE_DUPLICATE) {
		parking_note_deleted(w, route, d->key, &d->message, 1);
		return;
	}
	buf_add(&reason, d->reason.data, d->reason.size);
	buf_add(&detail, d->detail.data, d->detail.size);
	bool is_unresolved = d->state == PARK_STATE_UNRESOLVED;
	if (is_unresolved) {
		parking_note_unresolved(w, route);
	} else {
		job_count(&w->jobs, route, is_mismatch ? STATS_mismatches : STATS_failed);
		w->has_outbox_rows = true;
		stats_set_error(w->slot, "a message was parked: %s", buf_str(&reason));
	}
	worker_log(L_WARNING, is_unresolved ? "unresolved" : "parked", d->key, &d->message,
		d->attempts, buf_str(&reason), buf_str(&detail));
}

/* With `concurrency`, reconcile and perform may follow the wait for other calls. */
static bool take(struct worker *w, bool is_alone, struct due *ret)
{
	struct err err;
	bool found = false;
	uint64_t lease_ms = (config_is_concurrent(w->consumer) ? UINT64_C(3) : 1) *
			w->consumer->handler_timeout_ms +
		LEASE_MARGIN_MS;
	if (w->session.db != NULL &&
		inbox_take_due(w->session.inbox, lease_ms, is_alone, w->lone_retry.last, note_ended,
			w, &found, ret, &err) != RC_OK)
		session_lost(w, &err);
	if (!found)
		*ret = (struct due){0};
	return found;
}

static bool take_alone(struct worker *w, struct due *due)
{
	bool may_run = running_alone(w, due->key, &due->message, due->attempts);
	due_done(due);
	return may_run && take(w, true, due) && !due->must_be_alone;
}

/* A message that may end its worker must not end other calls with it. */
static bool must_be_alone(const struct worker *w, const struct due *due)
{
	return due->must_be_alone || due->crashes != 0 || calls_are_large(&w->calls, w->consumer);
}

static void run_and_answer(struct worker *w, struct due *due, bool is_found)
{
	enum outcome outcome = OUTCOME_AGAIN;
	const bool is_alone = w->lone_retry.is_waiting || (is_found && must_be_alone(w, due));
	w->lone_retry.is_waiting = is_alone && w->calls.n != 0;
	if (w->lone_retry.is_waiting)
		return;
	if (is_found && (!due->must_be_alone || take_alone(w, due))) {
		announce(w, due);
		FAULT("before-retry");
		outcome = run_due(w, due, is_alone);
		FAULT("retried");
		stats_set(w->slot, STATS_retry, 0);
	}
	due_done(due);
	running_end(w);
	answer_summary(w, outcome);
}

void retry_run(struct worker *w, const struct command *m)
{
	struct due *due = &w->lone_retry.due;
	w->lone_retry.last = m->last_lane;
	run_and_answer(w, due, running_begin(w) && take(w, false, due));
}

bool retry_can_go_on(const struct worker *w)
{
	return w->lone_retry.is_waiting && w->calls.n == 0 && w->session.db != NULL;
}

void retry_go_on(struct worker *w)
{
	if (running_begin(w))
		run_and_answer(w, &w->lone_retry.due, true);
}

/* ---- after the end of a worker --------------------------------------------------------------- */

void retry_crashed(struct worker *w, const struct command *m)
{
	int64_t parked = m->crashed.retry.parked_id;
	int64_t token = m->crashed.retry.token;
	bool timed_out = m->crashed.timed_out;
	const enum park_reason reason = timed_out ? PARK_TIMED_OUT : PARK_CRASHED;
	struct bytes detail = m->crashed.detail;
	enum park_outcome outcome = PARK_BUSY;
	struct err err;
	char text[256];

	(void)snprintf(text, sizeof text, "%.*s", (int)detail.size, (const char *)detail.data);
	const struct config_route *route = &w->consumer->defaults;
	if (w->session.db != NULL &&
		(inbox_find_route(w->session.inbox, parked, &route, &err) != RC_OK ||
			inbox_count_crash(w->session.inbox, route, parked, token, reason, text,
				&outcome, &err) != RC_OK))
		session_lost(w, &err);
	FAULT("crash-counted");
	if (outcome == PARK_PARKED || outcome == PARK_FAILED || outcome == PARK_UNRESOLVED) {
		w->has_outbox_rows = outcome == PARK_FAILED;
		if (outcome == PARK_UNRESOLVED)
			parking_note_unresolved(w, route);
		else
			job_count(&w->jobs, route,
				outcome == PARK_FAILED ? STATS_failed : STATS_retried);
		job_count(&w->jobs, route, timed_out ? STATS_timed_out : STATS_crashed);
		log_event(L_WARNING, "crash_counted", LI("parked", parked),
			LS("reason", park_reason_name(reason)), LS("detail", text),
			LS("state",
				outcome == PARK_FAILED           ? "failed"
					: outcome == PARK_PARKED ? "waiting"
								 : "unresolved"));
	}
	/* Busy: the session of the dead worker still has the key, and the consumer asks again. */
	answer_summary(w, outcome != PARK_BUSY ? OUTCOME_PARKED : OUTCOME_AGAIN);
}
