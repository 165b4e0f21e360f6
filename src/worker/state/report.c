/* SPDX-License-Identifier: MIT */
/* Encodes what a worker tells its consumer, and decides when the worker has itself replaced: after
 * worker.recycle_after messages, near worker.memory_max, or if a handler has changed the
 * process. */
#include "worker/state/report.h"

#include "base/fault.h"
#include "base/fd.h"
#include "base/proc.h"
#include "base/threads.h"
#include "host/batch/together.h"

enum { MEMORY_EVERY_MS = 10 };

/* Memory that was allocated and never used is not resident, but counts against RLIMIT_DATA.  A new
 * worker would have as much of it as this one had after its first messages, so only the growth
 * since then is a reason to leave. */
static bool is_large(struct worker *w)
{
	struct rlimit limit = {.rlim_cur = RLIM_INFINITY};
	const struct proc_memory memory = proc_memory(w->process.state.pid);
	(void)getrlimit(RLIMIT_DATA, &limit);
	if (memory.resident > w->consumer->memory_max / 5 * 4)
		return true;
	const uint64_t stacks = threads_stack_bytes();
	const uint64_t data = memory.data > stacks ? memory.data - stacks : 1;
	if (w->leaving.first_data == 0)
		w->leaving.first_data = data;
	const uint64_t most = limit.rlim_cur - stacks, first = w->leaving.first_data;
	return limit.rlim_cur != RLIM_INFINITY && data > first && data > most / 5 * 4 &&
		data - first > (most - first) / 5;
}

/* Memory grows only while handlers run, so an idle worker is not checked. */
static enum leaving reason_to_leave(struct worker *w)
{
	const struct config_consumer *c = w->consumer;
	if (w->leaving.handled == w->leaving.handled_checked)
		return LEAVING_NOT;
	if (w->process.is_changed)
		return LEAVING_CHANGED;
	if (c->recycle_after != 0 && w->leaving.handled >= c->recycle_after)
		return LEAVING_AGE;
	/* Reading the size of the memory may take longer than a batch of small messages. */
	uint64_t now_ms = clock_ms();
	if (now_ms < w->leaving.memory_at_ms)
		return LEAVING_NOT;
	w->leaving.handled_checked = w->leaving.handled;
	w->leaving.memory_at_ms = now_ms + MEMORY_EVERY_MS;
	return is_large(w) ? LEAVING_MEMORY : LEAVING_NOT;
}

void leaving_consider(struct worker *w)
{
	enum leaving reason = w->leaving.is_announced ? LEAVING_NOT : reason_to_leave(w);
	/* If this process left now, the attempt of an unfinished retry would stay counted, and what
	 * it knows of an effect would be lost. */
	if (reason == LEAVING_NOT || w->pending.retry.parked != 0 || w->pending.lease != NULL)
		return;
	w->leaving.is_announced = true;
	stats_set(w->slot, STATS_leaving, reason);
	REPORT(w, FROM_LEAVING);
}

struct batch_wish report_wish_of(const struct worker *w)
{
	return (struct batch_wish){frame_batching(&w->handlers, w->consumer, w->trial.is_on),
		(uint32_t)w->size.of_deliveries};
}

void report_outcomes(struct worker *w, uint8_t type, struct job **jobs, size_t n)
{
	const size_t at = REPORT(
		w, type, .outcomes = {(uint32_t)n, w->report.next_due_ms, report_wish_of(w)});
	JOBS_EACH (job, jobs, n)
		outcome_entry_encode(&w->report.channel.out,
			(struct outcome_entry){job->item.ref, job->outcome, job->parked_as,
				job_route_number(&w->jobs, job->route)});
	channel_end(&w->report.channel, at);
}

/* A message whose attempt was counted in advance stays, because redelivered_end takes that back. */
void report_rest_unstarted(struct worker *w)
{
	struct waits *t = &w->waits;
	if (t->rest == NULL || t->rest == t->frame_end)
		return;
	AUTO(free) struct job **unstarted =
		xcalloc((size_t)(t->frame_end - t->rest), sizeof *t->rest);
	size_t n = 0;
	for (; t->rest < t->frame_end; t->rest++) {
		struct job *job = *t->rest;
		job->is_returned = job->outcome == OUTCOME_AGAIN && job->started.size == 0;
		if (job->is_returned)
			unstarted[n++] = job;
	}
	w->frame.has_returned = true;
	report_outcomes(w, FROM_UNSTARTED, unstarted, n);
	(void)!channel_flush(&w->report.channel);
}

void report_to_hooks(
	struct worker *w, const struct config_route *route, struct bytes key, enum outcome v)
{
	struct inbox_trace trace;
	struct err err;
	if (w->hooks == NULL || w->session.db == NULL)
		return;
	if (inbox_trace(w->session.inbox, key, &trace, &err) != RC_OK) {
		report_down(w, &err);
		return;
	}
	w->hooks->ended(route, key, v, &trace);
	db_result_free(trace.result);
}

void answer_outcomes(struct worker *w, struct job **jobs, size_t n)
{
	leaving_consider(w);
	FAULT("before-outcomes");
	JOBS_EACH (job, jobs, n) {
		job_end(&w->jobs, job);
		report_to_hooks(w, job->route, job->item.key, job->outcome);
	}
	report_outcomes(w, FROM_OUTCOMES, jobs, n);
}

struct summary report_summary_of(const struct worker *w, const struct parked_summary *s)
{
	const uint64_t own_ms = w->report.next_due_ms;
	return (struct summary){.next_due_ms = s->next_due_ms < own_ms ? s->next_due_ms : own_ms,
		.parked = s->parked,
		.flags = (uint8_t)((s->has_never_run ? SUMMARY_NEVER_RUN : 0) |
			(readmit_is_due(s->readmit) ? SUMMARY_READMIT : 0) |
			(s->readmit >= READMIT_FORBIDDEN ? SUMMARY_OTHER_RULES : 0) |
			(s->is_late_elsewhere ? SUMMARY_LATE_ELSEWHERE : 0) |
			(s->gap_hold == GAP_HOLDS_PARKED ? SUMMARY_GAP_HOLDS_PARKED : 0) |
			(s->gap_hold == GAP_HOLDS_SOME ? SUMMARY_GAP_HOLDS_SOME : 0) |
			(s->gap_hold == GAP_HOLDS_ALL ? SUMMARY_GAP_HOLDS_ALL : 0)),
		.late_s = s->late_s,
		.resumed_at = s->resumed_at,
		.pause = bytes_str(s->pause)};
}

void report_down(struct worker *w, const struct err *err)
{
	w->session.down = *err;
	REPORT(w, FROM_DOWN, .down = {err->rc, err->is_vague, bytes_str(err->text)});
}

enum outcome report_retry(struct worker *w, const struct job *job)
{
	const enum outcome v = job->outcome;
	if (job->lane >= LANE_AWAITED)
		REPORT(w, FROM_DELAYED, .delayed = v);
	return v == OUTCOME_DONE || v == OUTCOME_CRASHED ? v : OUTCOME_PARKED;
}
