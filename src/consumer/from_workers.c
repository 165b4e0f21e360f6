/* SPDX-License-Identifier: MIT */
/* Passes what workers report, and their deaths, on to the window, the choice of tasks, and the
 * limits. */
#include "consumer/internal.h"

#include "base/clock.h"
#include "base/fault.h"
#include "base/log.h"

/* The body of a large message that was not parked is gone, so the broker must deliver the message
 * again.  The message is given back only after a while, because a quorum queue counts each delivery
 * and drops the message past a limit. */
static void give_back_large(struct consumer *c, struct delivery *d)
{
	uint64_t wait_ms = backoff_next_ms(&c->large.backoff, random_u32());
	window_give_back(&c->window, d, clock_ms() + wait_ms);
	/* A stream cannot requeue a message, but a new connection reads it again. */
	if (c->config->stream)
		connection_close(&c->connection, wait_ms);
	else
		connection_reduce_prefetch(&c->connection);
	log_event(L_WARNING, "large_body_not_parked", LS("queue", c->config->queue),
		LU("held_for_ms", wait_ms), LS("next", "the message is requeued after this delay"));
}

static enum journal_outcome journal_outcome_of(enum outcome v, enum parked_as as)
{
	if (outcome_traits[v].is_duplicate)
		return v == OUTCOME_DUPLICATE && as != PARKED_AS_LATE ? JOURNAL_WAS_DUPLICATE
								      : JOURNAL_WAS_PRESENT;
	/* An expired message counts as parked, so that a recovery looks at its deadline again. */
	if (outcome_traits[v].is_key_done && v != OUTCOME_EXPIRED)
		return JOURNAL_WAS_DONE;
	if (as != PARKED_AS_OTHER)
		return as == PARKED_AS_FAILED ? JOURNAL_WAS_FAILED : JOURNAL_WAS_MISMATCH;
	return v == OUTCOME_PARKED_DUE ? JOURNAL_WAS_REVIVED : JOURNAL_WAS_PARKED;
}

/* `cause` says why the worker has lost its session, and may be NULL. */
static void note_outcome(
	struct consumer *c, const struct outcome_entry *e, const char *cause, uint64_t now_ms)
{
	const enum outcome v = e->outcome;
	struct delivery *d = window_find(&c->window, &e->ref);
	if (v == OUTCOME_PARKED_DUE)
		c->tasks.has_older_retry = true;
	if (v == OUTCOME_SET_BACK)
		tasks_note_set_back(&c->tasks, now_ms);
	c->limits.breaker.crashes += v == OUTCOME_PARKED && d != NULL && d->crashes != 0;
	limits_note_outcome(&c->limits, d != NULL ? d->tag : 0, v, now_ms);
	if (d == NULL || d->state != DELIVERY_RUNNING)
		return; /* The outcome may be that of a delivery of an earlier connection. */
	if (outcome_traits[v].settles) {
		slow_start_note_settled(&c->limits.slow_start, now_ms);
		if (c->journal != NULL && v != OUTCOME_IGNORED)
			c->window.entry = journal_add_message(c->journal, &e->ref,
				d->must_park && d->park_reason == PARK_UNDECODABLE,
				journal_outcome_of(v, e->as), buf_bytes(&d->item));
		if (d->offsets.to > c->stream.settled)
			c->stream.settled = d->offsets.to;
		if (d->is_large)
			backoff_reset(&c->large.backoff);
		else
			stats_observe_time(c->slot, stats_route_at(c->stats, e->route),
				STATS_delivery_seconds, c->now_us - d->received_at_us);
	} else if (d->is_large) {
		give_back_large(c, d);
		return;
	}
	size_t copies = window_outcome(&c->window, d, v, cause, now_ms);
	stats_add(c->slot, STATS_duplicates_concurrent, copies);
	if (copies != 0 && log_is_interactive())
		log_event(L_INFO, "duplicate", LU("copies", copies),
			LS("reason", "the same message came again while it was running"));
}

static void note_progress(
	struct consumer *c, const struct worker_process *p, bool has_done, bool has_settled)
{
	if (has_done)
		stats_set(c->slot, STATS_processed_at_s, (uint64_t)time(NULL));
	limits_check_parked(&c->limits, PARKED_NOT_COUNTED);
	if (p->is_ready && has_settled) {
		c->limits.pause.awaits_success = false;
		workers_forget_trouble(&c->workers);
	}
}

/* Handles FROM_OUTCOMES, which ends a task, and FROM_CALLS, which may come at any time. */
static void note_outcomes(
	struct consumer *c, struct worker_process *p, const struct notice *m, uint64_t now_ms)
{
	const bool is_calls = m->type == FROM_CALLS;
	const char *cause = workers_cause_of_loss(p);
	bool has_done = false, has_settled = false, has_failed = false, has_conflict = false;
	size_t n_unhandled = 0; /* Counts the task's messages that are exempt from `rate`. */
	uint32_t n_done = 0;
	bool has_lock = false;
	const struct status before = c->status;
	FAULT("outcomes-read");
	tasks_retry_in(&c->tasks, m->outcomes.next_due_ms, now_ms);
	for (struct reader r = reader_of(m->outcomes.entries); reader_left(&r) != 0;) {
		const struct outcome_entry e = outcome_entry_decode(&r);
		const enum outcome v = e.outcome;
		const struct outcome_traits *traits = &outcome_traits[v];
		const uint64_t since_us =
			is_calls ? in_flight_remove(&p->calls, &e.ref) : p->since_us;
		const bool is_of_task =
			!is_calls || (p->task == TASK_CALLS && since_us == p->since_us);
		has_done |= v == OUTCOME_DONE;
		has_settled |= traits->settles;
		n_done += traits->settles && !traits->adds_parked;
		if (is_calls)
			scaling_note(&c->scaling, since_us, c->now_us, v == OUTCOME_DONE);
		has_failed |= traits->adds_parked;
		has_conflict |= traits->is_conflict;
		has_lock |= v == OUTCOME_LOCKED;
		if (traits->settles && !traits->adds_parked)
			status_note_progress(&c->status, v == OUTCOME_DONE ? since_us : 0, now_ms);
		/* After backpressure, each call that is done lets one more call begin. */
		if (is_calls && traits->settles)
			backpressure_answered(&c->limits.backpressure, v == OUTCOME_DONE, now_ms);
		/* Without the inbox, only the handler can have found a duplicate. */
		if (traits->skips_handler ||
			(traits->is_duplicate && c->config->dedup == DEDUP_INBOX))
			n_unhandled += is_of_task;
		note_outcome(c, &e, cause, now_ms);
	}
	if (!is_calls || n_unhandled != 0)
		rate_limit_give_back(&c->limits.rate_limit, p, n_unhandled);
	note_progress(c, p, has_done, has_settled);
	if (is_calls)
		return;
	if (has_lock && n_done != 0)
		status_note_lock(&c->status, &before, p->since_us);
	if (has_settled)
		backpressure_answered(&c->limits.backpressure, has_done, now_ms);
	p->is_success = has_done && !has_failed;
	scaling_note(&c->scaling, p->since_us, c->now_us, n_done);
	tasks_end_batch(&c->tasks, p, has_conflict, clock_us());
	p->wish = m->outcomes.wish;
	workers_end_task(p);
}

static void note_unstarted(
	struct consumer *c, struct worker_process *p, const struct notice *m, uint64_t now_ms)
{
	for (struct reader r = reader_of(m->outcomes.entries); reader_left(&r) != 0;) {
		struct outcome_entry e = outcome_entry_decode(&r);
		e.outcome = OUTCOME_AGAIN;
		if (workers_remove_item(p, &e.ref))
			note_outcome(c, &e, NULL, now_ms);
	}
}

static void note_summary(struct consumer *c, const struct summary *s, uint64_t now_ms)
{
	if (s->parked == PARKED_UNKNOWN)
		return;
	limits_note_resumed(&c->limits, s->resumed_at, c->tasks.last_summary_ms == 0);
	tasks_note_summary(&c->tasks, s, now_ms);
	status_note_summary(&c->status, s->flags, s->late_s, now_ms);
	limits_check_parked(&c->limits, s->parked);
	pause_note_operator(&c->limits.pause, s->pause, now_ms);
	c->limits.pause.flags = s->flags;
}

/* Handles the answer to a retry, to the count of a crash, or to the request for a summary. */
static void note_answer(
	struct consumer *c, struct worker_process *p, const struct notice *m, uint64_t now_ms)
{
	enum outcome v = m->answer.outcome;
	note_summary(c, &m->answer.summary, now_ms);
	FAULT("retry-answer-read");
	p->is_success = v == OUTCOME_DONE;
	if (p->task == TASK_RETRY && v != OUTCOME_CALLING)
		scaling_note(&c->scaling, p->since_us, c->now_us, p->is_success ? p->n_taken : 0);
	if (v == OUTCOME_DONE) {
		stats_set(c->slot, STATS_processed_at_s, (uint64_t)time(NULL));
		status_note_progress(&c->status, p->since_us, now_ms);
	}
	if (v != OUTCOME_CALLING && v != OUTCOME_BUSY)
		limits_note_answer(&c->limits, p->task == TASK_RETRY, v, now_ms);
	rate_limit_give_back(
		&c->limits.rate_limit, p, p->task == TASK_RETRY && p->retry.parked_id == 0);
	tasks_note_answer(&c->tasks, p, v, m->answer.summary.next_due_ms, now_ms);
	workers_end_task(p);
}

static void take_notice(
	struct consumer *c, struct worker_process *p, const struct notice *m, uint64_t now_ms)
{
	switch (m->type) {
	case FROM_READY:
		p->wish = m->ready.wish;
		p->is_ready = true;
		p->ready_life = p->life;
		log_event(L_DEBUG, "worker_ready", LU("worker", p->index + 1));
		note_summary(c, &m->ready.summary, now_ms);
		tasks_retry_in(&c->tasks, m->ready.summary.next_due_ms, now_ms);
		break;
	case FROM_DOWN:
		workers_note_trouble(&c->workers, p, m, now_ms);
		stats_set_error(c->slot, "%s", p->trouble);
		break;
	case FROM_OUTCOMES:
	case FROM_CALLS:
		note_outcomes(c, p, m, now_ms);
		break;
	case FROM_UNSTARTED:
		note_unstarted(c, p, m, now_ms);
		break;
	case FROM_CALLING:
		workers_end_task(p);
		break;
	case FROM_RETRY_BEGUN:
		in_flight_add_retry(&p->calls, m->retry_call.retry.token, p->since_us);
		break;
	case FROM_RETRY_CALL:
		in_flight_remove_retry(&p->calls, m->retry_call.retry.token);
		status_note_progress(&c->status, 0, now_ms);
		note_progress(c, p, m->retry_call.outcome == OUTCOME_DONE, false);
		limits_note_answer(&c->limits, true, m->retry_call.outcome, now_ms);
		tasks_note_retry_call(
			&c->tasks, m->retry_call.retry, m->retry_call.outcome, now_ms);
		break;
	case FROM_TAKEN:
		p->retry = m->taken.retry;
		p->n_taken = m->taken.n;
		if (m->taken.n > 1)
			rate_limit_take(&c->limits.rate_limit, p, m->taken.n - 1, p->since_us);
		p->is_delayed = m->taken.lane >= LANE_AWAITED;
		if (p->is_delayed)
			breaker_try(&c->limits.breaker);
		tasks_note_taken(&c->tasks, m->taken.n, now_ms);
		FAULT("retry-noted");
		break;
	case FROM_DELAYED:
		limits_note_delayed(&c->limits, m->delayed, now_ms);
		status_note_delayed(&c->status, m->delayed, p->since_us, now_ms);
		break;
	case FROM_SUMMARY:
		note_answer(c, p, m, now_ms);
		break;
	case FROM_PAUSE:
		pause_note_operator(&c->limits.pause, m->pause, now_ms);
		break;
	case FROM_OFFSET:
		if (m->position.offset != 0)
			c->connection.start.time_s = 0;
		if (stream_note_stored(&c->stream, m->position))
			connection_close(&c->connection, 0);
		break;
	case FROM_START:
		c->connection.start = m->start;
		break;
	case FROM_LEASE:
		standby_note_lease(&c->standby, &c->connection, m->is_leased, p->since_us / 1000);
		break;
	case FROM_AT_RISK:
		slow_start_note_risk(
			&c->limits.slow_start, m->deliveries, c->connection.limit.deliveries);
		break;
	case FROM_HELD_BACK:
		limits_note_refusal(&c->limits, m, now_ms);
		/* A delivery is tried next, because a refused retry holds back only retries. */
		c->tasks.was_retry = true;
		break;
	case FROM_GROUP_HELD:
		limits_note_group_refusal(&c->limits, m, now_ms);
		break;
	case FROM_LEAVING:
		p->is_ready = false;
		break;
	}
}

void from_workers_read(struct consumer *c, uint64_t now_ms)
{
	for (uint32_t i = 0; i < c->workers.n; i++) {
		struct worker_process *p = &c->workers.all[i];
		if (!p->is_alive || p->watch.noted == 0)
			continue;
		workers_serve(p);
		for (struct notice notice; workers_next_notice(p, &notice);)
			take_notice(c, p, &notice, now_ms);
	}
}

void from_workers_note_death(
	struct consumer *c, const struct control *m, int report_fd, uint64_t now_ms)
{
	struct worker_process *p = workers_find(&c->workers, m->index, m->life);
	if (p == NULL)
		return;
	FAULT("worker-gone");
	workers_read_rest(p);
	workers_read_report(p, report_fd);
	for (struct notice notice; workers_next_notice(p, &notice);)
		take_notice(c, p, &notice, now_ms);
	large_note_death(&c->large, p);
	if (p->is_delayed)
		limits_note_delayed(&c->limits, OUTCOME_CRASHED, now_ms);
	breaker_undecided(&c->limits.breaker);
	const struct death death = death_of(p, m);
	tasks_end_batch(&c->tasks, p, false, clock_us());
	for (size_t i = 0; p->task != TASK_CALLS && i < p->n_deliveries; i++) {
		struct delivery *d = window_find(&c->window, &p->deliveries[i]);
		if (d == NULL || d->state != DELIVERY_RUNNING)
			continue;
		if (d->is_large)
			give_back_large(c, d);
		else
			death_charge(&death, &c->window, d, clock_ms());
	}
	tasks_note_death(&c->tasks, p, death.timed_out, death.detail, now_ms);
	for (struct delivery_ref ref; in_flight_take(&p->calls, &ref);) {
		struct delivery *d = window_find(&c->window, &ref);
		if (d != NULL && d->state == DELIVERY_RUNNING)
			window_call_lost(&c->window, d);
	}
	workers_disconnect(p);
}
