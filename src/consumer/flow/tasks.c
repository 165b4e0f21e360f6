/* SPDX-License-Identifier: MIT */
/* Chooses the task of a free worker: a summary, the count of a crash, a retry, or deliveries. */
#include "consumer/flow/flow.h"

#include <stdlib.h>
#include <sys/param.h>

enum {
	SUMMARY_EVERY_MS = 2000, /* Operators and other daemons change the database, too. */
	SUMMARY_IDLE_MS = 3700,  /* Applies without work, parked messages or a pause. */
	SUMMARY_STALE_MS = 4000, /* A summary older than SUMMARY_STALE_MS blocks new work. */
	EXPECTED_MS = 25,        /* The broker needs a moment to replace a full batch. */
};

static const struct assignment nothing = {.task = TASK_NONE};

void tasks_init(struct tasks *s, const struct config_consumer *config)
{
	*s = (struct tasks){
		.config = config,
		.parks_all = config_parks_all(config),
		.dispatch = {.batch_max = config->defaults.batch_max,
			.prefetch = config->prefetch,
			.n_workers = config->workers},
	};
}

void tasks_done(struct tasks *s)
{
	for (struct crash *next; s->crashes != NULL; s->crashes = next) {
		next = s->crashes->next;
		free(s->crashes);
	}
}

/* ---- deliveries ------------------------------------------------------------------------------ */

/* With one worker the queue's order is kept: an older message that waits to run again is first.
 * Of several workers, one stays free for each older message that has met a lock. */
static bool may_run(const struct tasks *s, const struct task_facts *f, const struct delivery *d)
{
	if (s->parks_all)
		return f->limit.deliveries >= ALLOW_WAITING;
	if (f->limit.deliveries != ALLOW_ALL || (f->has_calls && (d->flags & ITEM_SOLO) != 0))
		return false;
	if (config_side_by_side(s->config) != 1)
		return window_count_locked(f->window, d) < MAX(f->workers.free, 1);
	return !(s->has_older_retry || window_is_held_up(f->window, d));
}

/* A message that killed its worker, or that the queue would soon drop, is only parked.  Neither an
 * open breaker nor a pause nor the order delays that. */
static bool is_urgent(const struct delivery *d)
{
	return (d->must_park && d->crashes != 0) || (d->flags & ITEM_NEAR_LIMIT) != 0;
}

/* A large message is the youngest delivery.  In a stream it becomes ready only in its turn. */
static bool is_large_next(const struct task_facts *f)
{
	const struct delivery *ready = f->window->ready;
	return f->is_large_held && ready != NULL && ready->prev->is_large &&
		f->limit.deliveries >= ALLOW_LARGE;
}

static struct delivery *next_delivery(const struct tasks *s, const struct task_facts *f)
{
	struct delivery *d = f->window->ready;
	if (is_large_next(f))
		return d->prev;
	if (d == NULL || may_run(s, f, d))
		return d;
	while (d != NULL && !is_urgent(d))
		d = d->next;
	return d;
}

/* Describes a batch that would begin with the delivery d. */
static struct dispatch_facts dispatch_facts_of(
	const struct tasks *s, const struct task_facts *f, const struct delivery *d)
{
	const struct window *w = f->window;
	return (struct dispatch_facts){
		.now_us = f->exact_us,
		.batching = f->wish.batching,
		.size = f->wish.size,
		.n_free = f->workers.free,
		.n_several = f->workers.several,
		.n_queued = f->n_queued != STATS_UNKNOWN ? f->n_queued : 0,
		.n_unacked = w->n_held + w->n_decided,
		.are_small = w->bytes < s->config->batch_bytes && f->may_read,
		.n_ready = w->by_entity == NULL ? w->n_ready : w->n_held - w->n_running,
		.is_alone = (d->flags & ITEM_ALONE) != 0 || f->limit.room == 1,
		.is_plain = !d->must_park && d->flags == 0,
	};
}

static struct assignment assign_delivery(struct tasks *s, const struct task_facts *f)
{
	struct delivery *d = next_delivery(s, f);
	if (d == NULL)
		return nothing;
	if (d->must_park)
		return (struct assignment){.task = TASK_PARK, .first = d};
	if (s->parks_all)
		return (struct assignment){.task = TASK_BATCH,
			.first = d,
			.limit = (uint32_t)dispatch_largest_batch(s->dispatch.batch_max)};
	/* Messages near the delivery limit are only parked, so they can always share a commit. */
	if ((d->flags & ITEM_NEAR_LIMIT) != 0)
		return (struct assignment){.task = TASK_BATCH,
			.first = d,
			.limit = (uint32_t)dispatch_largest_batch(1)};
	struct assignment a = {.task = TASK_BATCH, .first = d, .limit = 1, .runs_handler = true};
	const uint32_t room = f->limit.room;
	if (room == 0)
		return nothing;
	if (!config_is_concurrent(s->config)) {
		const struct dispatch_facts facts = dispatch_facts_of(s, f, d);
		if (room > facts.n_ready && dispatch_must_wait(&s->dispatch, &facts))
			return nothing;
		const uint32_t size = dispatch_batch_limit(&s->dispatch, &facts);
		a.limit = MIN(room, size);
	} else if ((d->flags & ITEM_SOLO) == 0) {
		/* Calls do not wait for more messages.  The messages that become ready during one
		 * commit of the worker share the next commit. */
		a.task = TASK_CALLS;
		a.limit = MIN(room, s->config->defaults.batch_max);
	}
	return a;
}

bool tasks_is_due(const struct tasks *s, const struct task_facts *f)
{
	const struct dispatch_facts facts = dispatch_facts_of(s, f, f->window->ready);
	return facts.n_free != 0 && !dispatch_is_worth_waiting(&s->dispatch, &facts);
}

/* The end of a drain costs each held message one more delivery, so messages near the queue's
 * delivery limit are parked first. */
bool tasks_must_park_in_drain(const struct task_facts *f)
{
	const struct delivery *d = f->window->ready;
	return d != NULL && (d->flags & ITEM_NEAR_LIMIT) != 0 && d->tag < f->drain_tag &&
		f->workers.ready != 0;
}

/* ---- the choice of a task -------------------------------------------------------------------- */

static struct assignment assign_retry(struct tasks *s, const struct task_facts *f)
{
	if (s->look_at_ms != 0 && f->now_ms >= s->look_at_ms) {
		tasks_retry_in(s, 0, f->now_ms);
		s->look_at_ms = 0;
	}
	if (!tasks_may_retry(s, f))
		return nothing;
	/* retry_at_ms is reset now, as other workers may report retries before the answer comes. */
	s->retry_at_ms = UINT64_MAX;
	return (struct assignment){
		.task = TASK_RETRY, .limit = tasks_retry_limit(s, f), .runs_handler = true};
}

/* Deliveries and retries take turns, so that neither can starve the other. */
static struct assignment assign_in_turn(struct tasks *s, const struct task_facts *f)
{
	s->was_retry |= f->now_ms < s->deliveries_until_ms;
	struct assignment a = s->was_retry ? assign_delivery(s, f) : assign_retry(s, f);
	if (a.task == TASK_NONE)
		a = s->was_retry ? assign_retry(s, f) : assign_delivery(s, f);
	if (a.task != TASK_NONE) {
		s->was_retry = a.task == TASK_RETRY;
		s->idle_at_ms = f->now_ms + IDLE_AFTER_MS;
	}
	return a;
}

static uint64_t summary_every_ms(const struct tasks *s)
{
	return s->idle_at_ms != 0 && s->last_summary_ms >= s->idle_at_ms ? SUMMARY_IDLE_MS
									 : SUMMARY_EVERY_MS;
}

/* Usually one worker asks for the summary.  After long tasks each free worker asks, so that no
 * worker begins new work long after a pause. */
static bool needs_summary(const struct tasks *s, const struct task_facts *f)
{
	uint64_t age_ms = f->now_ms - s->last_summary_ms;
	bool must_readmit = s->readmit_at_ms != 0 && f->now_ms >= s->readmit_at_ms;
	return !f->is_draining && (age_ms >= summary_every_ms(s) || must_readmit || f->must_wake) &&
		(age_ms >= SUMMARY_STALE_MS || f->workers.summarizing == 0);
}

bool tasks_need_worker(const struct window *w, uint64_t running_tag)
{
	const struct delivery *d = w->ready;
	return d != NULL &&
		((d->flags & ITEM_NEAR_LIMIT) != 0 ||
			(d->sequence == NULL && d->tag < running_tag));
}

struct assignment tasks_next(struct tasks *s, const struct task_facts *f)
{
	if (needs_summary(s, f))
		return (struct assignment){.task = TASK_SUMMARY};
	if (is_large_next(f))
		return assign_delivery(s, f);
	if (f->is_draining && tasks_must_park_in_drain(f))
		return assign_delivery(s, f);
	for (struct crash *crash = s->crashes; crash != NULL; crash = crash->next)
		if (crash->count_at_ms <= f->now_ms)
			return (struct assignment){.task = TASK_CRASH, .crash = crash};
	if (f->is_draining)
		return nothing;
	if (s->has_other_rules || (s->readmit_at_ms != 0 && !s->has_readmitted))
		return nothing;
	return assign_in_turn(s, f);
}

uint64_t tasks_next_ms(const struct tasks *s, uint64_t now_ms)
{
	uint64_t next = if_future(now_ms, s->retry_at_ms);
	next = earlier(next, if_future(now_ms, s->last_summary_ms + summary_every_ms(s)));
	next = earlier(next, if_future(now_ms, s->look_at_ms));
	next = earlier(next, if_future(now_ms, s->readmit_at_ms));
	next = earlier(next, if_future(now_ms, s->expected_until_ms));
	return earlier(next, if_future(now_ms, dispatch_next_ms(&s->dispatch)));
}

void tasks_end_batch(
	struct tasks *s, const struct worker_process *p, bool has_conflict, uint64_t now_us)
{
	const struct dispatch_batch batch = {
		.batching = p->wish.batching,
		.since_us = p->since_us,
		.now_us = now_us,
		.n = p->n_deliveries,
		.has_conflict = has_conflict,
	};
	if (p->task != TASK_BATCH)
		return;
	tasks_note_duration(s, p, now_us / 1000);
	if (!s->parks_all || batch.n >= dispatch_largest_batch(1))
		s->expected_until_ms = MIN(s->deliveries_until_ms, now_us / 1000 + EXPECTED_MS);
	dispatch_ended(&s->dispatch, &batch);
	s->last_batch_us = batch.now_us - batch.since_us;
}
