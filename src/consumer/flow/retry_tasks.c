/* SPDX-License-Identifier: MIT */
/* Decides when a worker looks for a parked message that is due, and keeps the crashes of retries
 * until a worker has counted them.  The time of each single retry is stored in the database. */
#include "consumer/flow/flow.h"

#include "base/clock.h"

#include <stdio.h>
#include <stdlib.h>
#include <sys/param.h>
#include <utlist.h>

enum {
	READMIT_EVERY_MS = 250, /* Spaces the rereading of messages parked under other rules. */
	BUSY_RETRY_MS = 500,    /* Delays a retry, or the count of a crash, whose key was busy. */
	SINGLE_RETRY_MS = 25,   /* Delays the look for a second retry while the first one runs. */
	DELIVERY_TIMES = 4,     /* Deliveries go first for so many times the duration of a task. */
};

static const char session_lost[] = "the session was lost while the handler ran";

/* A small group's message may stand behind a backlog in the queue.  And a message that has used up
 * its time, or waited long for a lock, must not run again before those that have waited for it. */
void tasks_note_duration(struct tasks *s, const struct worker_process *p, uint64_t now_ms)
{
	const uint64_t took_ms = now_ms + 1 - MIN(p->since_us / 1000, now_ms);
	if (s->parks_all ? p->task == TASK_RETRY
			 : !p->is_success && took_ms >= config_shortest_timeout_ms(s->config) / 2)
		s->deliveries_until_ms =
			MAX(s->deliveries_until_ms, now_ms + DELIVERY_TIMES * took_ms);
}

void tasks_note_set_back(struct tasks *s, uint64_t now_ms)
{
	s->deliveries_until_ms = MAX(s->deliveries_until_ms, now_ms + BUSY_RETRY_MS);
}

static bool expects_deliveries(const struct tasks *s, const struct task_facts *f)
{
	return f->limit.deliveries == ALLOW_ALL && !s->has_older_retry &&
		(f->now_ms < s->expected_until_ms ||
			(f->n_queued != STATS_UNKNOWN && f->n_queued != 0));
}

bool tasks_may_retry(const struct tasks *s, const struct task_facts *f)
{
	const struct delivery *ready = f->window->ready;
	/* One worker at a time looks for a retry, and its answer says whether there are more. */
	if (s->retry_at_ms > f->now_ms || f->workers.looking != 0 || f->limit.holds_retries ||
		f->limit.room == 0)
		return false;
	/* Messages that the queue would soon drop are parked first.  A retry may take down the
	 * daemon, which costs each held message one more delivery. */
	if (window_has_near_limit(f->window))
		return false;
	if (s->parks_all)
		return ready != NULL || f->now_ms >= s->expected_until_ms;
	if (f->now_ms < s->deliveries_until_ms && expects_deliveries(s, f))
		return false;
	if (ready == NULL || f->limit.deliveries < ALLOW_LARGE)
		return true;
	/* A further call would starve a delivery that waits for the end of all calls. */
	if (f->has_calls && (ready->flags & ITEM_SOLO) != 0)
		return false;
	/* Retries get at most half of the workers, so that slow retries do not stop the queue. */
	const uint32_t half = (config_side_by_side(s->config) + 1) / 2;
	return f->workers.retrying + f->workers.retry_calls < half;
}

/* Programs have no batches by default, and others none with `batch.max: 1`. */
static bool has_only_singles(const struct config_consumer *c)
{
	for (size_t i = 0; i < c->n_routes; i++)
		if (c->routes[i]->batch_max > 1 && c->routes[i]->commit != COMMIT_REAL &&
			!c->routes[i]->is_ignored)
			return false;
	return true;
}

uint32_t tasks_retry_limit(const struct tasks *s, const struct task_facts *f)
{
	const struct dispatch_facts facts = {.now_us = f->exact_us,
		.batching = f->wish.batching,
		.n_several = f->workers.several};
	if (config_is_concurrent(s->config))
		return MIN(f->limit.room, s->config->defaults.batch_max);
	/* In a series, one slow program would hold up the other groups. */
	if (config_has_groups(s->config) && f->wish.batching == BATCHING_SERIES &&
		has_only_singles(s->config))
		return 1;
	const uint32_t size = dispatch_retry_limit(&s->dispatch, &facts);
	return MIN(f->limit.room, size);
}

void tasks_retry_in(struct tasks *s, uint64_t in_ms, uint64_t now_ms)
{
	if (in_ms != UINT64_MAX)
		s->retry_at_ms = earlier(s->retry_at_ms, now_ms + in_ms);
}

/* More retries may be due.  But a single one mostly has no followers, and ends soon with a summary
 * that shows it. */
void tasks_note_taken(struct tasks *s, uint32_t n, uint64_t now_ms)
{
	if (n > 1 || s->is_behind)
		tasks_retry_in(s, 0, now_ms);
	else
		s->look_at_ms = now_ms + SINGLE_RETRY_MS;
	s->is_behind = true;
}

void tasks_note_summary(struct tasks *s, const struct summary *summary, uint64_t now_ms)
{
	const uint8_t flags = summary->flags;
	if (s->idle_at_ms == 0 || summary->parked != 0 || summary->next_due_ms != UINT64_MAX ||
		summary->pause.size != 0 || flags != 0)
		s->idle_at_ms = now_ms + IDLE_AFTER_MS;
	s->is_behind = summary->next_due_ms == 0;
	s->look_at_ms = 0;
	s->last_summary_ms = now_ms;
	s->has_older_retry = (flags & SUMMARY_NEVER_RUN) != 0;
	s->has_other_rules = (flags & SUMMARY_OTHER_RULES) != 0;
	if ((flags & SUMMARY_READMIT) == 0) {
		s->readmit_at_ms = 0;
		s->has_readmitted = false;
	} else if (s->readmit_at_ms == 0) {
		s->readmit_at_ms = now_ms;
	}
}

static void add_crash(struct tasks *s, struct retry_ref retry, bool timed_out, const char *detail,
	struct bytes report)
{
	struct crash *crash = xcalloc(1, sizeof *crash + report.size);
	*crash = (struct crash){.retry = retry,
		.timed_out = timed_out,
		.at_ms = clock_ms(),
		.report_size = report.size};
	if (report.size != 0)
		memcpy(crash->report, report.data, report.size);
	(void)snprintf(crash->detail, sizeof crash->detail, "%s", detail);
	LL_PREPEND(s->crashes, crash);
}

void tasks_note_answer(struct tasks *s, struct worker_process *p, enum outcome v,
	uint64_t due_in_ms, uint64_t now_ms)
{
	if (v == OUTCOME_CRASHED)
		add_crash(s, p->retry, false, session_lost, bytes_of(NULL, 0));
	if (p->task == TASK_SUMMARY && s->readmit_at_ms != 0) {
		/* If other work may run, it gets half of the worker's time. */
		s->readmit_at_ms =
			(s->has_other_rules ? p->since_us / 1000 : now_ms) + READMIT_EVERY_MS;
		s->has_readmitted = true;
	}
	if (v == OUTCOME_CONFLICT)
		dispatch_avoid_conflict(&s->dispatch,
			&(struct dispatch_batch){
				.since_us = p->since_us, .now_us = (now_ms + 1) * 1000, .n = 2});
	if (v == OUTCOME_AGAIN && p->task != TASK_SUMMARY) {
		/* Messages that seem to be due are locked, or in the batches of other workers. */
		s->has_older_retry = false;
		s->futile_ms = MIN(2 * s->futile_ms + 2, BUSY_RETRY_MS);
		due_in_ms = due_in_ms != 0 ? due_in_ms : s->futile_ms;
	} else if (p->task == TASK_RETRY) {
		s->futile_ms = 0;
		tasks_note_duration(s, p, now_ms);
	} else if (p->task == TASK_CRASH) {
		LL_DELETE(s->crashes, p->crash);
		free(p->crash);
		p->crash = NULL;
		due_in_ms = 0;
	}
	tasks_retry_in(s, due_in_ms, now_ms);
}

/* The end of a retry may have made other parked messages due, or the same message again. */
void tasks_note_retry_call(struct tasks *s, struct retry_ref retry, enum outcome v, uint64_t now_ms)
{
	if (v == OUTCOME_CRASHED)
		add_crash(s, retry, false, session_lost, bytes_of(NULL, 0));
	tasks_retry_in(s, 0, now_ms);
}

/* With calls in flight nobody knows which message is to blame.  The rows of such retries show an
 * attempt without an answer, as after the end of a daemon. */
void tasks_note_death(struct tasks *s, const struct worker_process *p, bool timed_out,
	const char *detail, uint64_t now_ms)
{
	if (p->task == TASK_RETRY)
		tasks_note_duration(s, p, now_ms);
	if (p->task == TASK_RETRY && p->retry.parked_id != 0 && p->calls.n == 0)
		add_crash(s, p->retry, timed_out, detail, buf_bytes(&p->report));
	else if (p->task == TASK_RETRY)
		tasks_retry_in(s, 0, now_ms);
}
