/* SPDX-License-Identifier: MIT */
/* Chooses the tasks of workers. */
#include "consumer/flow/schedule.h"

#include "consumer/timer.h"

#include <stdio.h>
#include <stdlib.h>
#include <utlist.h>

enum {
	SUMMARY_EVERY_MS = 2000, /* operators and other daemons change the database too */
	SUMMARY_STALE_MS = 4000, /* then no work begins before there is a new one */
	READMIT_EVERY_MS = 250,  /* as long as a worker takes for one part */
	MEMORY_PART = 8,         /* of worker.memory_max, for the messages in flight */
	BUSY_RETRY_MS = 500,     /* until a retry or crash whose key was busy is tried again */
};

static const char session_lost[] = "the session was lost while the handler ran";
static const struct assignment nothing = {.task = TASK_NONE};

void schedule_init(struct schedule *s, const struct config_consumer *config)
{
	*s = (struct schedule){
		.config = config,
		.dispatch = {.batch_max = config->defaults.batch_max,
			.batch_time_us = (uint64_t)config->batch_time_ms * 1000,
			.prefetch = config->prefetch,
			.n_workers = config->workers,
			.limit = 1},
	};
	pace_init(&s->pace, config->rate);
}

void schedule_done(struct schedule *s)
{
	for (struct crash *next; s->crashes != NULL; s->crashes = next) {
		next = s->crashes->next;
		free(s->crashes);
	}
}

static bool is_let_through(const struct schedule_facts *f)
{
	return breaker_lets_through(&f->throttle->breaker, f->now_ms);
}

static bool is_held_back(const struct schedule_facts *f, bool is_retry)
{
	return !hold_lets_through(
		&f->throttle->hold, is_retry, workers_working(&f->workers), f->now_ms);
}

/* How many more calls the free worker may begin. */
static uint32_t room_for_calls(const struct schedule *s, const struct schedule_facts *f)
{
	if (f->calls == NULL)
		return s->config->concurrency;
	return f->calls->bytes < s->config->memory_max / MEMORY_PART
		? s->config->concurrency - f->calls->n
		: 0;
}

/* d NULL: for a retry. */
static bool has_room(
	const struct schedule *s, const struct schedule_facts *f, const struct delivery *d)
{
	return f->calls == NULL ||
		(room_for_calls(s, f) != 0 && (d == NULL || (d->flags & ITEM_SOLO) == 0));
}

/* ---- deliveries ------------------------------------------------------------------------------ */

/* With one worker the queue's order is kept: an older message that waits to run again is first. */
static bool may_run(
	const struct schedule *s, const struct schedule_facts *f, const struct delivery *d)
{
	if (!is_let_through(f) || f->is_paused || is_held_back(f, false) ||
		probation_holds_deliveries(&f->throttle->probation) || !has_room(s, f, d))
		return false;
	return config_side_by_side(s->config) != 1 ||
		!(s->has_older_retry || window_is_held_up(f->window, d));
}

/* A message that killed its worker, or that the queue would soon drop, is only parked.  Neither an
 * open breaker nor a pause nor the order delays that. */
static bool is_urgent(const struct schedule_facts *f, const struct delivery *d)
{
	return (d->must_park && d->crashes != 0) ||
		(!f->throttle->breaker.is_full && (d->flags & ITEM_NEAR_LIMIT) != 0);
}

static bool is_large_next(const struct schedule_facts *f)
{
	const struct delivery *ready = f->window->ready; /* in a stream it waits for its turn */
	return f->is_large_held && ready != NULL && ready->prev->is_large && is_let_through(f);
}

static struct delivery *next_delivery(const struct schedule *s, const struct schedule_facts *f)
{
	struct delivery *d = f->window->ready;
	if (is_large_next(f))
		return d->prev; /* the youngest */
	if (d == NULL || may_run(s, f, d))
		return d;
	while (d != NULL && !is_urgent(f, d))
		d = d->next;
	return d;
}

/* d: the first message that the worker would get. */
static struct dispatch_facts dispatch_facts_of(
	const struct schedule *s, const struct schedule_facts *f, const struct delivery *d)
{
	const struct window *w = f->window;
	return (struct dispatch_facts){
		.now_us = f->exact_us,
		.batching = f->batching,
		.n_free = f->workers.free,
		.n_batches = f->workers.batches,
		.n_several = f->workers.several,
		.n_queued = f->n_queued != STATS_UNKNOWN ? f->n_queued : 0,
		.n_unacked = w->n_held + w->n_decided,
		.are_small = w->bytes < s->config->batch_bytes && f->may_read,
		.n_ready = w->by_entity == NULL ? w->n_ready : w->n_held - w->n_running,
		.is_alone = (d->flags & ITEM_ALONE) != 0,
		.is_plain = !d->must_park && d->flags == 0,
		.is_breaker_open = f->throttle->breaker.is_open,
	};
}

static uint32_t fewer(uint32_t a, uint32_t b)
{
	return a < b ? a : b;
}

/* Calls wait for no others.  What becomes ready during one commit of the worker shares the next. */
static struct assignment assign_calls(
	const struct schedule *s, const struct schedule_facts *f, struct delivery *d)
{
	const struct hold *hold = &f->throttle->hold;
	uint32_t limit = fewer(room_for_calls(s, f), s->config->defaults.batch_max);
	limit = fewer(limit, pace_room(&s->pace, f->exact_us));
	if (hold->room != 0)
		limit = fewer(limit, hold->room - workers_working(&f->workers));
	if (limit == 0)
		return nothing;
	const bool is_solo = (d->flags & ITEM_SOLO) != 0;
	return (struct assignment){.task = is_solo ? TASK_BATCH : TASK_CALLS,
		.first = d,
		.limit = is_solo || f->throttle->breaker.is_open ? 1 : limit,
		.is_paced = true};
}

static struct assignment assign_delivery(struct schedule *s, const struct schedule_facts *f)
{
	struct delivery *d = next_delivery(s, f);
	if (d == NULL)
		return nothing;
	if (d->must_park)
		return (struct assignment){.task = TASK_PARK, .first = d};
	/* They are only parked, with one commit, whatever the handler allows. */
	if ((d->flags & ITEM_NEAR_LIMIT) != 0)
		return (struct assignment){.task = TASK_BATCH,
			.first = d,
			.limit = (uint32_t)dispatch_largest_batch(1)};
	if (config_is_concurrent(s->config))
		return assign_calls(s, f, d);
	const struct dispatch_facts facts = dispatch_facts_of(s, f, d);
	const uint32_t room = pace_room(&s->pace, f->exact_us);
	if (room == 0 || (room > facts.n_ready && dispatch_must_wait(&s->dispatch, &facts)))
		return nothing;
	uint32_t limit = dispatch_batch_limit(&s->dispatch, &facts);
	return (struct assignment){.task = TASK_BATCH,
		.first = d,
		.limit = limit < room ? limit : room,
		.is_paced = true};
}

bool schedule_is_due(const struct schedule *s, const struct schedule_facts *f)
{
	const struct dispatch_facts facts = dispatch_facts_of(s, f, f->window->ready);
	return facts.n_free != 0 && !dispatch_is_worth_waiting(&s->dispatch, &facts);
}

/* The end of a drain is one more delivery for all that we hold, so those near the limit are parked
 * before it. */
bool schedule_must_park_in_drain(const struct schedule_facts *f)
{
	const struct delivery *d = f->window->ready;
	return d != NULL && (d->flags & ITEM_NEAR_LIMIT) != 0 && d->tag < f->drain_tag &&
		!f->throttle->breaker.is_full && f->workers.ready != 0;
}

/* ---- the choice of a task -------------------------------------------------------------------- */

/* The first attempt of a delayed message is let through like a delivery. */
static enum lane last_lane(const struct schedule_facts *f)
{
	struct breaker if_not_full = f->throttle->breaker;
	if_not_full.is_full = false;
	if (!breaker_lets_through(&if_not_full, f->now_ms))
		return LANE_RETRY;
	return f->throttle->breaker.is_full ? LANE_AWAITED : LANE_DELAYED;
}

/* One worker at a time looks for a retry; its answer says whether there are more.  While deliveries
 * are ready, retries get at most half of the workers: many slow ones must not stop the queue.
 * Messages that the queue would soon drop are parked first.  A retry may take down the daemon, and
 * that is one more delivery for each message that we hold. */
static struct assignment assign_retry(struct schedule *s, const struct schedule_facts *f)
{
	if (s->retry_at_ms > f->now_ms || f->workers.looking != 0 || f->is_paused ||
		!has_room(s, f, NULL) || is_held_back(f, true) ||
		pace_room(&s->pace, f->exact_us) == 0 ||
		probation_holds_retries(&f->throttle->probation, f->now_ms))
		return nothing;
	if (!f->throttle->breaker.is_full && window_has_near_limit(f->window))
		return nothing;
	bool has_delivery = is_let_through(f) && f->window->ready != NULL;
	if (has_delivery &&
		f->workers.retrying + f->workers.retry_calls >=
			(config_side_by_side(s->config) + 1) / 2)
		return nothing;
	if (has_delivery &&
		!has_room(s, f, f->window->ready)) /* it waits for the end of all calls */
		return nothing;
	s->retry_at_ms = UINT64_MAX; /* now, since others may learn of new ones before it answers */
	return (struct assignment){.task = TASK_RETRY, .last = last_lane(f), .is_paced = true};
}

/* Deliveries and retries take turns, so that neither can starve the other. */
static struct assignment assign_in_turn(struct schedule *s, const struct schedule_facts *f)
{
	struct assignment a = s->was_retry ? assign_delivery(s, f) : assign_retry(s, f);
	if (a.task == TASK_NONE)
		a = s->was_retry ? assign_retry(s, f) : assign_delivery(s, f);
	if (a.task != TASK_NONE)
		s->was_retry = a.task == TASK_RETRY;
	return a;
}

/* One worker is enough.  But after long tasks each free worker asks for itself, so that none begins
 * new work long after a pause. */
static bool needs_summary(const struct schedule *s, const struct schedule_facts *f)
{
	uint64_t age_ms = f->now_ms - s->last_summary_ms;
	bool must_readmit = s->readmit_at_ms != 0 && f->now_ms >= s->readmit_at_ms;
	return !f->is_draining && (age_ms >= SUMMARY_EVERY_MS || must_readmit) &&
		(age_ms >= SUMMARY_STALE_MS || f->workers.summarizing == 0);
}

struct assignment schedule_next(struct schedule *s, const struct schedule_facts *f)
{
	if (needs_summary(s, f))
		return (struct assignment){.task = TASK_SUMMARY};
	if (is_large_next(f))
		return assign_delivery(s, f);
	if (f->is_draining)
		return schedule_must_park_in_drain(f) ? assign_delivery(s, f) : nothing;
	for (struct crash *crash = s->crashes; crash != NULL; crash = crash->next)
		if (crash->count_at_ms <= f->now_ms)
			return (struct assignment){.task = TASK_CRASH, .crash = crash};
	if (s->has_other_rules || (s->readmit_at_ms != 0 && !s->has_readmitted))
		return nothing;
	return assign_in_turn(s, f);
}

void schedule_note_given(struct schedule *s, const struct worker_process *p,
	const struct assignment *a, uint64_t now_us)
{
	if (a->is_paced)
		pace_take(&s->pace, p, a->task != TASK_RETRY ? p->n_deliveries : 1, now_us);
}

bool schedule_is_free(const struct schedule *s, enum outcome v)
{
	/* With own_key, the handler has found that out. */
	if (v == OUTCOME_DUPLICATE || v == OUTCOME_PRESENT)
		return s->config->dedup == DEDUP_INBOX;
	return v == OUTCOME_STALE || v == OUTCOME_BEHIND || v == OUTCOME_DELAYED ||
		v == OUTCOME_UNROUTED || v == OUTCOME_IGNORED;
}

uint64_t schedule_next_ms(const struct schedule *s, uint64_t now_ms)
{
	uint64_t next = earlier(if_future(now_ms, s->retry_at_ms), pace_next_ms(&s->pace, now_ms));
	next = earlier(next, if_future(now_ms, s->last_summary_ms + SUMMARY_EVERY_MS));
	next = earlier(next, if_future(now_ms, s->readmit_at_ms));
	return earlier(next, if_future(now_ms, dispatch_next_ms(&s->dispatch)));
}

/* ---- the end of a task ----------------------------------------------------------------------- */

void schedule_note_summary(struct schedule *s, uint8_t flags, uint64_t now_ms)
{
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

void schedule_retry_in(struct schedule *s, uint64_t in_ms, uint64_t now_ms)
{
	if (in_ms != UINT64_MAX)
		s->retry_at_ms = earlier(s->retry_at_ms, now_ms + in_ms);
}

void schedule_end_batch(struct schedule *s, const struct worker_process *p, bool has_failed,
	bool has_conflict, uint64_t now_us)
{
	const struct dispatch_batch batch = {
		.batching = p->batching,
		.since_us = p->since_us,
		.now_us = now_us,
		.n = p->n_deliveries,
		.has_failed = has_failed,
		.has_conflict = has_conflict,
	};
	if (p->task != TASK_BATCH)
		return;
	dispatch_ended(&s->dispatch, &batch);
	s->last_batch_us = batch.now_us - batch.since_us;
}

static void add_crash(
	struct schedule *s, int64_t parked_id, int64_t token, bool timed_out, const char *detail)
{
	struct crash *crash = xcalloc(1, sizeof *crash);
	*crash = (struct crash){.parked_id = parked_id, .token = token, .timed_out = timed_out};
	(void)snprintf(crash->detail, sizeof crash->detail, "%s", detail);
	LL_PREPEND(s->crashes, crash);
}

void schedule_note_answer(struct schedule *s, struct worker_process *p, enum outcome v,
	uint64_t due_in_ms, uint64_t now_ms)
{
	pace_give_back(&s->pace, p, p->task == TASK_RETRY && v == OUTCOME_AGAIN);
	if (v == OUTCOME_CRASHED)
		add_crash(s, p->parked_id, p->token, false, session_lost);
	if (p->task == TASK_SUMMARY && s->readmit_at_ms != 0) {
		/* If other work may run, it gets half of the worker's time. */
		s->readmit_at_ms =
			(s->has_other_rules ? p->since_us / 1000 : now_ms) + READMIT_EVERY_MS;
		s->has_readmitted = true;
	}
	if (v == OUTCOME_AGAIN && p->task != TASK_SUMMARY) {
		s->has_older_retry = false;
		due_in_ms = due_in_ms < BUSY_RETRY_MS ? BUSY_RETRY_MS : due_in_ms;
	} else if (p->task == TASK_CRASH) {
		LL_DELETE(s->crashes, p->crash);
		free(p->crash);
		p->crash = NULL;
		due_in_ms = 0;
	}
	schedule_retry_in(s, due_in_ms, now_ms);
}

/* It may have made others due, or itself. */
void schedule_note_retry_call(
	struct schedule *s, int64_t parked_id, int64_t token, enum outcome v, uint64_t now_ms)
{
	if (v == OUTCOME_CRASHED)
		add_crash(s, parked_id, token, false, session_lost);
	schedule_retry_in(s, 0, now_ms);
}

/* With calls in flight nobody knows which message is to blame.  The rows of such retries show an
 * attempt without an answer, as after the end of a daemon. */
void schedule_note_death(struct schedule *s, const struct worker_process *p, bool timed_out,
	const char *detail, uint64_t now_ms)
{
	if (p->task == TASK_RETRY && p->parked_id != 0 && p->calls.n == 0)
		add_crash(s, p->parked_id, p->token, timed_out, detail);
	else if (p->task == TASK_RETRY)
		schedule_retry_in(s, 0, now_ms);
}
