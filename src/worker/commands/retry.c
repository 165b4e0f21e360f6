/* SPDX-License-Identifier: MIT */
/* Retries: takes parked messages that are due, and runs them singly or as a batch. */
#include "worker/commands/commands.h"

#include "base/fault.h"
#include "base/fd.h"
#include "worker/state/attempts.h"
#include "worker/state/parking.h"
#include "worker/state/plugins.h"
#include "worker/state/report.h"
#include "worker/state/session.h"

#include <stdio.h>
#include <sys/param.h>

enum {
	LEASE_MARGIN_MS = 30000, /* over handler_timeout: until the worker is killed and replaced */
};

/* If this process dies now, the consumer must know which retry ran; after a stop, the supervisor.
 */
static void announce(struct worker *w, const struct due_list *list)
{
	const struct due *first = list->taken;
	const struct retry_ref ref = list->n_taken == 1
		? (struct retry_ref){first->parked, first->token}
		: (struct retry_ref){RETRY_BATCH, w->retry.request.batch};
	stats_set(w->slot, STATS_retry_token, (uint64_t)ref.token);
	stats_set(w->slot, STATS_retry, (uint64_t)ref.parked_id);
	running_is_counted(w);
	REPORT(w, FROM_TAKEN, .taken = {ref, first->lane, (uint32_t)list->n_taken});
	FAULT("before-retry-announced");
	(void)!channel_flush(&w->report.channel);
}

static enum outcome finish(struct worker *w, struct job *job)
{
	hold_back_store(w, job);
	breaker_note(w, job);
	job_end(&w->jobs, job);
	return report_retry(w, job);
}

/* A take is limited in due rows, and debounce folds several of them into one message. */
static size_t rows_finished(const struct job *job)
{
	struct reader keys = reader_of(buf_bytes(&job->row.superseded));
	size_t n = 1;
	for (; reader_left(&keys) != 0; n++)
		short_decode(&keys);
	return n;
}

static void adapt_take(struct worker *w, size_t n_rows, bool has_failed)
{
	const size_t n_taken = MIN(n_rows, MAX(1, w->size.of_retries));
	batch_size_adapt(w, &w->size.of_retries, n_taken, has_failed);
}

enum outcome retry_end_one(struct worker *w, struct job *job)
{
	struct err err;
	const enum outcome outcome = finish(w, job);
	adapt_take(w, rows_finished(job), !outcome_traits[job->outcome].is_key_done);
	retry_end(w, job, &w->pending.retry);
	if (w->session.db != NULL &&
		pending_write_retry(&w->pending.retry, w->session.inbox, &err) != RC_OK)
		session_lost(w, &err);
	report_to_hooks(w, job->route, job->item.key, job->outcome);
	job_done(job);
	return outcome;
}

static enum outcome run_one(struct worker *w, const struct due *due)
{
	AUTO(free) struct job *job = xmalloc(sizeof *job);
	if (readmit_taken(w, due, &job, 0))
		batch_run_jobs(w, &job, 1);
	return retry_end_one(w, job);
}

/* A message that was not reached stays as it is.  Any other that is not finished runs singly next
 * time, which counts its attempts, waits and crashes. */
static enum outcome end_batch(struct worker *w, struct job *jobs, size_t n)
{
	AUTO(array) struct array alone = {.type = ARRAY_INT8};
	struct err err;
	size_t n_rows = 0;
	bool has_done = false, has_conflict = false;
	for (struct job *job = jobs; job < jobs + n; job++) {
		const struct outcome_traits *traits = &outcome_traits[job->outcome];
		has_done |= finish(w, job) == OUTCOME_DONE;
		has_conflict |= traits->is_conflict;
		n_rows += traits->settles ? rows_finished(job) : 0;
		if (!traits->settles && job->outcome != OUTCOME_AGAIN)
			array_add_int8(&alone, job->row.id);
		job_done(job);
	}
	adapt_take(w, n_rows, alone.n != 0);
	if (w->session.db != NULL &&
		inbox_end_batch(w->session.inbox, w->retry.request.batch, &alone, &err) != RC_OK)
		session_lost(w, &err);
	if (w->session.db == NULL)
		w->pending.retry = (struct pending_retry){RETRY_BATCH, w->retry.request.batch};
	return has_conflict ? OUTCOME_CONFLICT : has_done ? OUTCOME_DONE : OUTCOME_PARKED;
}

static enum outcome run_batch(struct worker *w, const struct due_list *list)
{
	AUTO(free) struct job *room = xmalloc(list->n_taken * sizeof *room);
	AUTO(free) struct job **admitted = xcalloc(list->n_taken, sizeof(struct job *));
	size_t n = 0, n_admitted = 0;
	for (size_t unpacked = 0; n < list->n_taken && unpacked <= w->consumer->batch_bytes; n++) {
		admitted[n_admitted] = &room[n];
		n_admitted += readmit_taken(w, &list->taken[n], admitted, n_admitted);
		unpacked += room[n].message.body.store.cap;
	}
	if (n_admitted != 0)
		batch_run_jobs(w, admitted, n_admitted);
	return end_batch(w, room, n);
}

enum outcome retry_run_taken(struct worker *w, struct due_list *list)
{
	return list->n_taken == 1 ? run_one(w, list->taken) : run_batch(w, list);
}

/* No other process logs it: the worker that ran it last is gone. */
static void note_ended(struct worker *w, const struct due *d)
{
	AUTO(buf) struct buf reason = {0};
	AUTO(buf) struct buf detail = {0};
	const struct config_route *route = route_named(w->consumer, d->route);
	bool is_mismatch = d->state == PARK_STATE_MISMATCH;
	if (d->state == PARK_STATE_DUPLICATE) {
		parking_note_deleted(w, route, d->key, &d->message, 1);
		return;
	}
	if (d->state == PARK_STATE_DEBOUNCED) {
		parking_note_debounced(w, route, d->key);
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
	report_to_hooks(w, route, d->key, OUTCOME_PARKED);
}

static void take(struct worker *w)
{
	const struct due_request *r = &w->retry.request;
	struct due_list *list = &w->retry.list;
	struct err err;
	if (w->session.db != NULL && inbox_take_due(w->session.inbox, r, list, &err) != RC_OK) {
		session_lost(w, &err);
		if (r->most > 1) /* The commit may have happened. */
			w->pending.retry = (struct pending_retry){RETRY_BATCH, r->batch};
	}
	for (size_t i = 0; i < list->n_ended; i++)
		note_ended(w, &list->ended[i]);
}

static void take_alone(struct worker *w, const struct due *due)
{
	const bool may_run = running_alone(w, due->key, &due->message, due->attempts);
	due_list_done(&w->retry.list);
	w->retry.request.most = 1;
	w->retry.request.is_alone = true;
	if (may_run)
		take(w);
}

void retry_take(struct worker *w, struct due_request request)
{
	w->retry.request = request;
	w->retry.request.lease_ms += LEASE_MARGIN_MS;
	if (running_begin(w))
		take(w);
}

void retry_answer(struct worker *w, retry_fn *run)
{
	struct due_list *list = &w->retry.list;
	enum outcome outcome = list->has_more ? OUTCOME_BUSY : OUTCOME_AGAIN;
	if (list->n_taken == 1 && list->taken->must_be_alone)
		take_alone(w, list->taken);
	if (list->n_taken != 0 && !list->taken->must_be_alone) {
		announce(w, list);
		FAULT("before-retry");
		outcome = run(w, list);
		FAULT("retried");
		stats_set(w->slot, STATS_retry, 0);
	}
	const bool was_full = list->n_taken > 1 && list->n_taken == w->retry.request.most;
	due_list_done(list);
	running_end(w);
	if (was_full)
		answer_more_due(w, outcome);
	else
		answer_summary(w, outcome);
}

void retry_run(struct worker *w, const struct command *m)
{
	const struct config_consumer *c = w->consumer;
	retry_take(w,
		(struct due_request){.last = m->retry.last_lane,
			.most = MAX(1, MIN(m->retry.most, w->size.of_retries)),
			.batch = (int64_t)(random_u64() >> 1 | 1),
			.lease_ms = (uint64_t)c->batch_time_ms + c->handler_timeout_ms});
	retry_answer(w, retry_run_taken);
}

/* ---- after the end of a worker --------------------------------------------------------------- */

static void save_attempt(struct worker *w, struct retry_ref retry)
{
	struct err err;
	if (w->session.db != NULL &&
		inbox_give_back(w->session.inbox, retry.parked_id, retry.token,
			w->consumer->breaker_pause_ms, GIVE_BACK_ALONE, &err) != RC_OK)
		session_lost(w, &err);
	answer_summary(w, w->session.db != NULL ? OUTCOME_PARKED : OUTCOME_AGAIN);
}

/* Returns whether a handler that returns after this failure uses no attempt. */
static bool is_excused(const struct config_route *route, const struct err *failure)
{
	const char *state = failure->sqlstate;
	return failure->rc == RC_UNAVAILABLE ||
		(failure->rc == RC_RETRY && outcome_is_unruled(route, failure) &&
			(db_error_is_lock_timeout(state) || db_error_is_serialization(state) ||
				db_error_is_missing_object(state)));
}

/* A failure before the crash gives the reason, and decides whether the message runs again. */
static struct crash_count count_of(
	enum park_reason reason, const char *detail, const struct crash_texts *report)
{
	if (!report->has_failure)
		return (struct crash_count){reason, detail};
	const struct host_item item = host_item_of_failure(&report->failure);
	return (struct crash_count){outcome_reason_of(&item), err_words(&report->failure),
		.follows_failure = true, .is_final = item.outcome == HOST_REJECT};
}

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

	if (parked == RETRY_BATCH) { /* Nobody knows which of its messages is to blame. */
		if (w->session.db != NULL &&
			inbox_end_batch(w->session.inbox, token, NULL, &err) != RC_OK)
			session_lost(w, &err);
		answer_summary(w, w->session.db != NULL ? OUTCOME_PARKED : OUTCOME_AGAIN);
		return;
	}
	(void)snprintf(text, sizeof text, "%.*s", (int)detail.size, (const char *)detail.data);
	const struct config_route *route = &w->consumer->defaults;
	if (w->session.db != NULL &&
		inbox_find_route(w->session.inbox, parked, &route, &err) != RC_OK)
		session_lost(w, &err);
	struct crash_texts report;
	plugins_read_report(m->crashed.report, text, &report);
	if (breaker_excuses_crash(w, route) ||
		(report.has_failure && is_excused(route, &report.failure))) {
		job_count(&w->jobs, route, timed_out ? STATS_timed_out : STATS_crashed);
		save_attempt(w, m->crashed.retry);
		return;
	}
	const struct crash_count count = count_of(reason, text, &report);
	const struct attached attached = plugins_complete(w, route, &report.attached);
	if (w->session.db != NULL &&
		inbox_count_crash(w->session.inbox, route, parked, token, &count, &attached,
			&outcome, &err) != RC_OK)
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
			LS("reason", park_reason_name(count.reason)),
			LS("detail", report.has_failure ? report.failure.text : text),
			LS("state",
				outcome == PARK_FAILED           ? "failed"
					: outcome == PARK_PARKED ? "waiting"
								 : "unresolved"));
	}
	/* Busy: the session of the dead worker still has the key, and the consumer asks again. */
	answer_summary(w, outcome != PARK_BUSY ? OUTCOME_PARKED : OUTCOME_AGAIN);
}
