/* SPDX-License-Identifier: MIT */
/* Retries: takes a parked message that is due, and runs it alone. */
#include "worker/retry.h"

#include "base/fault.h"
#include "base/fd.h"
#include "worker/admit.h"
#include "worker/answer.h"
#include "worker/batch.h"
#include "worker/delay.h"
#include "worker/hold_back.h"
#include "worker/parking.h"
#include "worker/redelivered.h"
#include "worker/session.h"

#include <stdio.h>

enum {
	/* Delay of a retry that was busy or waited too long for a lock.  It grows with each, so
	 * that many of them use no more of the worker's time than one. */
	BUSY_MS = 500,
	BUSY_CAP_MS = 30000,
	LEASE_MARGIN_MS = 30000, /* over handler_timeout: until the worker is killed and replaced */
};

/* If this process dies now, the consumer must know which retry ran; after a stop, the supervisor.
 */
static void announce(struct worker *w, const struct due *due)
{
	stats_set(w->slot, STATS_retry_token, (uint64_t)due->token);
	stats_set(w->slot, STATS_retry, (uint64_t)due->parked);
	running_is_counted(w);
	report_taken(&w->report, due->parked, due->token);
	FAULT("before-retry-announced");
	(void)!channel_flush(&w->report.channel);
}

/* It was parked without key.  But the rule may be another one now, or it was not applied, because
 * the body was too large. */
static enum outcome run_unkeyed(struct worker *w, struct job *job)
{
	AUTO(buf) struct buf key = {0};
	struct err err;
	enum park_outcome outcome;
	switch (job_find_key(&w->jobs, job, &key, &err)) {
	case KEY_OK:
		break;
	case KEY_NONE:
		return batch_run_one(w, job);
	case KEY_MISSING:
		return parking_store_unkeyed(w, job, PARK_NO_KEY, err.text);
	case KEY_UNUSABLE:
		return parking_store_unkeyed(w, job, PARK_UNUSABLE_KEY, err.text);
	}
	job->item.key = buf_bytes(&key);
	if (!admit_fingerprint(w, job))
		return job->outcome;
	if (inbox_adopt_key(w->session.inbox, job->parked, job->parked_token, job->item.key,
		    buf_bytes(&job->fingerprint), &outcome, &err) != RC_OK)
		session_lost(w, &err);
	else if (outcome == PARK_PARKED)
		return batch_run_one(w, job);
	else
		job->outcome = outcome == PARK_BUSY ? OUTCOME_BUSY : OUTCOME_PARKED;
	return job->outcome;
}

static uint64_t busy_delay_ms(struct worker *w)
{
	uint64_t delay_ms = (uint64_t)BUSY_MS * ++w->busy_retries;
	return delay_ms < BUSY_CAP_MS ? delay_ms : BUSY_CAP_MS;
}

/* Returns the outcome for the answer. */
static enum outcome run_due(struct worker *w, const struct due *due)
{
	struct err err;
	struct job job = {
		.item = {.key = key_is_preliminary(due->key) ? bytes_of(NULL, 0) : due->key,
			.crashes = (uint16_t)due->crashes,
			.losses = (uint16_t)due->losses,
			.message = due->message},
		.attempts = due->attempts,
		.parked = due->parked,
		.parked_token = due->token,
		.was_refused = hold_back_is_reason(park_reason_of(due->reason)),
		.has_lease = due->has_lease,
		.was_delayed = delay_is_over(due),
		.outcome = OUTCOME_AGAIN,
	};
	job_begin(&w->jobs, &job);
	buf_add(&job.fingerprint, due->fingerprint.data, due->fingerprint.size);
	if (admit(w, &job, 0))
		job.outcome = job.item.key.size != 0 || !job.has_handler ? batch_run_one(w, &job)
									 : run_unkeyed(w, &job);
	const enum outcome v = job.outcome;
	job_end(&w->jobs, &job);
	job_done(&job);
	if (v == OUTCOME_CRASHED)
		return OUTCOME_CRASHED;
	if (v != OUTCOME_AGAIN && v != OUTCOME_BUSY && v != OUTCOME_LOST) {
		w->busy_retries /= 2;
		return v == OUTCOME_DONE ? OUTCOME_DONE : OUTCOME_PARKED;
	}
	w->pending.retry.parked = due->parked;
	w->pending.retry.token = due->token;
	w->pending.retry.is_lost = v == OUTCOME_LOST;
	w->pending.retry.delay_ms = job.wait_ms != 0 ? job.wait_ms
		: v == OUTCOME_BUSY                  ? busy_delay_ms(w)
		: v == OUTCOME_LOST                  ? loss_delay_ms(due->losses + 1)
						     : 0;
	if (w->session.db != NULL &&
		pending_write_retry(&w->pending.retry, w->session.inbox, &err) != RC_OK)
		session_lost(w, &err);
	return OUTCOME_PARKED;
}

/* No other process logs it: the worker that ran it last is gone. */
static void note_ended(void *arg, const struct due *d)
{
	struct worker *w = arg;
	AUTO(buf) struct buf reason = {0};
	AUTO(buf) struct buf detail = {0};
	const struct config_consumer *route = route_named(w->consumer, d->route);
	bool is_mismatch = d->state == PARK_STATE_MISMATCH;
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

static bool take(struct worker *w, bool is_alone, struct due *ret)
{
	struct err err;
	bool found = false;
	uint64_t lease_ms = w->consumer->handler_timeout_ms + LEASE_MARGIN_MS;
	if (w->session.db != NULL &&
		inbox_take_due(w->session.inbox, lease_ms, is_alone, note_ended, w, &found, ret,
			&err) != RC_OK)
		session_lost(w, &err);
	if (!found || !ret->must_be_alone)
		return found;
	bool may_run = !is_alone && running_alone(w, ret->key, &ret->message, ret->attempts);
	due_done(ret);
	return may_run && take(w, true, ret);
}

void retry_run(struct worker *w, struct bytes nothing)
{
	struct due due;
	enum outcome outcome = OUTCOME_AGAIN;
	(void)nothing;
	if (running_begin(w) && take(w, false, &due)) {
		announce(w, &due);
		FAULT("before-retry");
		outcome = run_due(w, &due);
		FAULT("retried");
		stats_set(w->slot, STATS_retry, 0);
		due_done(&due);
	}
	running_end(w);
	answer_summary(w, outcome);
}

/* ---- after the end of a worker --------------------------------------------------------------- */

void retry_crashed(struct worker *w, struct bytes payload)
{
	struct reader r = reader_of(payload);
	int64_t parked = (int64_t)reader_u64(&r);
	int64_t token = (int64_t)reader_u64(&r);
	bool timed_out = reader_u8(&r) != 0;
	const enum park_reason reason = timed_out ? PARK_TIMED_OUT : PARK_CRASHED;
	struct bytes detail = short_decode(&r);
	enum park_outcome outcome = PARK_BUSY;
	struct err err;
	char text[256];

	(void)snprintf(text, sizeof text, "%.*s", (int)detail.size, (const char *)detail.data);
	const struct config_consumer *route = w->consumer;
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
