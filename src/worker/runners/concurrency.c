/* SPDX-License-Identifier: MIT */
/* Implements `concurrency`: a worker has many calls in flight, and none holds a transaction.  Their
 * jobs outlast the command, and pass through queues:
 *
 *     to_lease -> in flight -> to_commit -> to_answer
 *                          \-> to_park  -/
 *
 * A message that needs no call goes from to_lease to to_commit, whose claim decides about it.  Only
 * the lease guards a call, so it must exclude all that a claim would.  What a call has found out is
 * kept until a session has stored it; only then does the consumer hear of the message again. */
#include "worker/runners/runners.h"

#include "base/fault.h"
#include "base/fd.h"
#include "worker/state/attempts.h"
#include "worker/state/process_state.h"
#include "worker/state/report.h"
#include "worker/state/session.h"

#include <assert.h>
#include <stdlib.h>
#include <sys/param.h>
#include <utlist.h>

/* Messages may fill a quarter of worker.memory_max, because a handler copies each body. */
enum { MEMORY_PART = 4 };

static bool calls_are_large(const struct calls *all, const struct config_consumer *c)
{
	return all->bytes > c->memory_max / MEMORY_PART;
}

static void calls_remove(struct calls *all, struct job *job)
{
	struct call *c = job->call;
	all->n--;
	all->bytes -= c->bytes;
	job_done(job);
	buf_done(&c->item);
	host_call_done(&c->host);
	free(c);
	free(job);
}

/* After a lost connection to the broker, a copy may wait in the same queue as its original. */
static bool differs_from_all(const struct job *job, struct job **others, size_t n)
{
	JOBS_EACH (other, others, n)
		if (bytes_equal(other->item.key, job->item.key) ||
			(job->entity != NULL &&
				bytes_equal(buf_bytes(&other->own_entity.name),
					buf_bytes(&job->own_entity.name))))
			return false;
	return true;
}

typedef bool call_fits_fn(const struct worker *w, const struct job *first, const struct job *job);

/* Takes the first job out of a queue, and up to most - 1 others.  With `fits`, these are all
 * deliveries or all retries, with different keys and entities that may share a transaction.  The
 * caller frees the array. */
static struct job **calls_take(
	const struct worker *w, struct job **queue, size_t most, call_fits_fn *fits, size_t *ret_n)
{
	struct job *first = *queue, *job, *next;
	size_t n = 0, n_queued;
	DL_COUNT(first, job, n_queued);
	most = most < n_queued ? most : n_queued;
	struct job **jobs = xmalloc(most * sizeof(struct job *));
	for (job = first; job != NULL && n < most; job = next) {
		next = job->next;
		if (job != first && fits != NULL &&
			((job->row.id != 0) != (first->row.id != 0) || !fits(w, first, job) ||
				!differs_from_all(job, jobs, n)))
			continue;
		DL_DELETE(*queue, job);
		jobs[n++] = job;
	}
	*ret_n = n;
	return jobs;
}

static void calls_put(struct job **queue, struct job *job)
{
	job->claim = NULL;
	job->run = NULL;
	DL_APPEND(*queue, job);
}

/* ---- from a command -------------------------------------------------------------------------- */

/* The frame is gone with the next command, so the call gets a copy of its item. */
static void read_item(struct reader *r, struct job *job)
{
	const uint8_t *begin = r->p;
	struct call *c = job->call = xcalloc(1, sizeof *c);
	bool ok = item_decode(r, &job->item);
	buf_add(&c->item, begin, (size_t)(r->p - begin));
	struct reader own = reader_of(buf_bytes(&c->item));
	ok = ok && item_decode(&own, &job->item);
	assert(ok);
}

static void enqueue(struct worker *w, struct job *job)
{
	struct calls *all = &w->calls;
	all->n++;
	all->bytes += job->call->bytes;
	if (job->entity != NULL) /* A shared entity is unsafe, because its owner may end first. */
		job->entity = &job->own_entity;
	calls_put(job->is_left_out                                        ? &all->to_answer
			: traits_of(w, job)->has_perform && !job->is_late ? &all->to_lease
									  : &all->to_commit,
		job);
}

static void call_start_deliveries(struct worker *w, const struct command *m)
{
	struct reader r = reader_of(m->batch.items);
	const size_t n = m->batch.n;
	AUTO(free) struct job **jobs = xcalloc(n, sizeof(struct job *));
	struct calls with_these = w->calls;
	for (size_t i = 0; i < n; i++) {
		struct job *job = jobs[i] = xcalloc(1, sizeof *job);
		read_item(&r, job);
		if (calls_are_large(&with_these, w->consumer)) {
			job_offer_again(job, OUTCOME_BUSY);
			job->is_left_out = true;
			continue;
		}
		batch_prepare(w, jobs, i);
		job->call->bytes = job->call->item.size + job->message.body.store.cap;
		with_these.bytes += job->call->bytes;
	}
	FAULT("batch-read");
	RUN_STAGES(w, before_run, jobs, n);
	redelivered_begin(w, jobs, n);
	for (size_t i = 0; i < n; i++) {
		jobs[i]->is_left_out |= w->session.db == NULL;
		enqueue(w, jobs[i]);
	}
}

/* Takes the job, and the copy of its row. */
static void call_start_retry(struct worker *w, struct job *job, struct buf *row)
{
	struct call *c = job->call = xcalloc(1, sizeof *c);
	c->item = *row;
	*row = (struct buf){0};
	c->bytes = c->item.size + job->message.body.store.cap;
	REPORT(w, FROM_RETRY_BEGUN, .retry_call = {{job->row.id, job->row.token}});
	enqueue(w, job);
}

/* ---- the call -------------------------------------------------------------------------------- */

static void enter(struct worker *w, struct job *job)
{
	if (job->route != w->route)
		session_choose(w, job->route);
	job->run = &job->call->host.item;
	job_fill_item(job);
	lease_fill_item(job);
	process_check_enter(w);
}

static uint64_t later(uint64_t a_ms, uint64_t b_ms)
{
	return a_ms > b_ms ? a_ms : b_ms;
}

static void note_end(struct worker *w, struct job *job)
{
	struct call *c = job->call;
	activity_remove(w->activity, c->shown_at);
	job_observe(&w->jobs, job->route, STATS_handler_seconds, job->begun_us);
	job_read_item(job, false);
	/* The consumer may have sent further messages before it hears of a hold_back. */
	if (hold_back_announce(w, &job, 1) && !job->was_refused && job->hold == NULL)
		w->calls.held_until_ms =
			later(w->calls.held_until_ms, clock_ms() + c->host.item.delay_ms);
	c->may_commit = job->lease->effect.state == EFFECT_DONE;
	if (!c->may_commit)
		lease_note_attempt(job, false);
	calls_put(c->may_commit ? &w->calls.to_commit : &w->calls.to_park, job);
}

static void begin(struct worker *w, struct job *job)
{
	struct call *c = job->call;
	enter(w, job);
	job->begun_us = clock_us();
	c->shown_at = job_show(w, job, 0, job->begun_us);
	w->leaving.handled++;
	FAULT("before-call");
	if (!host_call_begin(w->host, w->calls.tickets, &c->host, &job->lease->effect, job))
		note_end(w, job);
}

static void call_collect_all(struct worker *w)
{
	struct job *job = tickets_take(w->calls.tickets);
	if (job == NULL)
		return;
	for (; job != NULL; job = tickets_take(w->calls.tickets)) {
		enter(w, job);
		host_call_collect(w->host, &job->call->host, &job->lease->effect);
		note_end(w, job);
	}
	process_check_leave(w);
}

/* ---- the lease ------------------------------------------------------------------------------- */

static bool lease(struct worker *w, struct job **jobs, size_t n)
{
	struct err err;
	if (w->session.db == NULL)
		return false;
	if (jobs[0]->route != w->route)
		session_choose(w, jobs[0]->route);
	enum rc rc = lease_take(w, jobs, n, &err);
	JOBS_EACH (job, jobs, n)
		job->turn = lease_turn(job);
	if (rc == RC_OK && (jobs[0]->row.id != 0 || config_is_ordered(w->consumer)))
		rc = lease_check_turns(w, jobs, n, &err);
	if (rc != RC_OK)
		session_lost(w, &err);
	return rc == RC_OK;
}

static bool fits_any(const struct worker *, const struct job *first, const struct job *job)
{
	(void)first, (void)job;
	return true;
}

static void call_start_some(struct worker *w)
{
	struct calls *all = &w->calls;
	size_t n;
	AUTO(free) struct job **jobs =
		calls_take(w, &all->to_lease, w->consumer->defaults.batch_max, fits_any, &n);
	const bool is_leased = lease(w, jobs, n);
	call_collect_all(w); /* A call may have ended with hold_back meanwhile. */
	JOBS_EACH (job, jobs, n) {
		struct call *c = job->call;
		const bool has_turn = is_leased && job->turn == TURN_NOW;
		c->may_commit = has_turn && job->lease->effect.state == EFFECT_DONE;
		if (has_turn && !c->may_commit && clock_ms() >= all->held_until_ms &&
			lease_has_time(w, job))
			begin(w, job);
		else
			calls_put(is_leased ? &all->to_commit : &all->to_answer, job);
	}
	process_check_leave(w);
}

/* Limits the messages parked in one step, because each needs a commit while other calls wait. */
enum { PARK_AT_ONCE = 16 };

/* ---- calls that have succeeded, and messages without a call ---------------------------------- */

static void transact_after_calls(struct batch *b, struct tx_result *t)
{
	b->tx.lease.has_effect = b->tx.lease.follows_calls = true;
	transact(b, t);
	lease_end_try(b, t);
}

static bool has_effect(struct batch *b, const struct job *job)
{
	(void)b;
	return job->call->may_commit;
}

/* note_end has recorded the duration of each call. */
static enum rc handle_effects(struct batch *b, struct host_try *how, struct tx_result *t)
{
	JOBS_EACH (job, b->jobs, b->n)
		if (job->run != NULL)
			lease_fill_item(job);
	how->follows_calls = true;
	return host_handle(b->w->host, b->items, t->n_runnable, how, &t->report, &t->err);
}

/* Commits the effects of calls that are over.  commit_some makes its batches. */
static const struct runner concurrent_runner = {
	.transact = transact_after_calls,
	.may_call = has_effect,
	.call = handle_effects,
};

static bool fits_batch(const struct worker *w, const struct job *first, const struct job *job)
{
	return handlers_are_same(&w->handlers, first->route, job->route) &&
		first->route->batch_asked == job->route->batch_asked &&
		((first->item.flags | job->item.flags) & ITEM_ALONE) == 0;
}

/* An effect is unknown until it is stored, so it must not wait for a backlog of other routes.
 * Transactions for effects and for other messages take turns. */
static void let_effect_pass(struct calls *all)
{
	struct job *job = all->to_commit;
	while (!all->was_effect && job != NULL && !job->call->may_commit)
		job = job->next;
	if (job != NULL && job != all->to_commit) {
		DL_DELETE(all->to_commit, job);
		DL_PREPEND(all->to_commit, job);
	}
	all->was_effect = all->to_commit->call->may_commit;
}

static void commit_some(struct worker *w)
{
	struct calls *all = &w->calls;
	let_effect_pass(all);
	if (all->to_commit->route != w->route)
		session_choose(w, all->to_commit->route);
	batch_refresh(w, all->to_commit->next != NULL && batch_may_share(w, w->route, true));
	if (w->session.db == NULL)
		return;
	const enum sharing_rule rule = host_sharing(w->host, w->route, true);
	/* The commit of an outside effect must not wait for a flush. */
	const bool is_series = rule == SHARING_NONE && !w->traits->has_perform;
	size_t n = rule != SHARING_NONE || is_series ? batch_size_beside_calls(w) : 1;
	AUTO(free) struct job **jobs = calls_take(w, &all->to_commit, n, fits_batch, &n);
	const uint64_t begun_us = clock_us();
	if (is_series)
		batch_run_jobs(w, jobs, n);
	else
		batch_run_together(w,
			w->traits->has_perform ? &concurrent_runner : &transaction_runner, jobs, n,
			rule);
	batch_size_note_calls(w, n, clock_us() - begun_us);
	JOBS_EACH (job, jobs, n)
		calls_put(&all->to_answer, job);
}

/* ---- calls that have failed ------------------------------------------------------------------ */

/* The lease ends first: a trigger looks at it when the message is parked. */
static void park_some(struct worker *w)
{
	struct calls *all = &w->calls;
	struct err err;
	size_t n;
	AUTO(free) struct job **jobs = calls_take(w, &all->to_park, PARK_AT_ONCE, NULL, &n);
	if (lease_end(w, jobs, n, &err) != RC_OK)
		session_lost(w, &err);
	JOBS_EACH (job, jobs, n) {
		struct call *c = job->call;
		if (w->session.db == NULL) {
			calls_put(&all->to_park, job);
		} else if (c->host.item.is_again && !c->is_performing_again) {
			c->is_performing_again = true;
			calls_put(&all->to_lease, job);
		} else {
			if (job->route != w->route)
				session_choose(w, job->route);
			job->run = &c->host.item;
			conclude_failed(w, job);
			calls_put(&all->to_answer, job);
		}
	}
}

/* ---- the answer ------------------------------------------------------------------------------ */

static void store(struct worker *w, struct job **jobs, size_t n)
{
	struct err err;
	if (w->session.db != NULL && lease_end(w, jobs, n, &err) != RC_OK)
		session_lost(w, &err);
	JOBS_EACH (job, jobs, n) {
		struct pending_retry *retry = &job->call->retry;
		hold_back_store(w, job);
		if (job->row.id != 0 && retry->token == 0)
			retry_end(w, job, retry);
		if (w->session.db != NULL &&
			pending_write_retry(retry, w->session.inbox, &err) != RC_OK)
			session_lost(w, &err);
	}
}

static void answer_all(struct worker *w)
{
	struct calls *all = &w->calls;
	size_t n, n_deliveries = 0;
	AUTO(free) struct job **jobs = calls_take(w, &all->to_answer, SIZE_MAX, NULL, &n);
	store(w, jobs, n);
	JOBS_EACH (job, jobs, n) {
		if (job_holds_lease(job) || job->call->retry.parked != 0) {
			calls_put(&all->to_answer, job);
			continue;
		}
		breaker_note(w, job);
		job_end(&w->jobs, job);
		if (job->row.id != 0) {
			const enum outcome outcome = report_retry(w, job);
			REPORT(w, FROM_RETRY_CALL,
				.retry_call = {{job->row.id, job->row.token}, outcome});
			calls_remove(all, job);
		} else {
			jobs[n_deliveries++] = job;
		}
	}
	redelivered_end(w, jobs, n_deliveries);
	FAULT("before-outcomes");
	if (n_deliveries != 0)
		report_outcomes(w, FROM_CALLS, jobs, n_deliveries);
	for (size_t i = 0; i < n_deliveries; i++)
		calls_remove(all, jobs[i]);
	running_end(w);
}

/* ---- all queues ------------------------------------------------------------------------------ */

bool calls_can_advance(const struct worker *w)
{
	const struct calls *all = &w->calls;
	if (large_body_is_in_transaction(w))
		return false;
	return all->to_lease != NULL ||
		(w->session.db != NULL &&
			(all->to_commit != NULL || all->to_park != NULL || all->to_answer != NULL));
}

void calls_advance(struct worker *w)
{
	struct calls *all = &w->calls;
	if (large_body_is_in_transaction(w)) /* Parking a large body occupies the session. */
		return;
	stats_set(w->slot, STATS_in_batch, all->n);
	if (all->to_lease != NULL)
		call_start_some(w);
	call_collect_all(w);
	if (all->to_commit != NULL && w->session.db != NULL)
		commit_some(w);
	/* Failures follow the successes, or the breaker would count them as failures in a row. */
	if (all->to_park != NULL && w->session.db != NULL)
		park_some(w);
	if (all->to_answer != NULL)
		answer_all(w);
	stats_set(w->slot, STATS_in_batch, all->n);
}

void calls_run(struct worker *w, const struct command *m)
{
	call_start_deliveries(w, m);
	calls_advance(w);
	leaving_consider(w);
	REPORT(w, FROM_CALLING);
}

/* ---- retries --------------------------------------------------------------------------------- */

/* A single message that makes no call runs at once, as it would without `concurrency`. */
static enum outcome start_one(struct worker *w, struct due *due)
{
	AUTO(buf) struct buf row = {0};
	AUTO(free) struct job *job = xmalloc(sizeof *job);
	due_detach(due, &row);
	const bool runs = readmit_taken(w, due, &job, 0);
	if (runs && traits_of(w, job)->has_perform) {
		call_start_retry(w, job, &row);
		job = NULL;
		batch_size_adapt(w, &w->size.of_retries, 1, false);
		return OUTCOME_CALLING;
	}
	if (runs)
		batch_run_jobs(w, &job, 1);
	return retry_end_one(w, job);
}

static enum outcome start_taken(struct worker *w, struct due_list *list)
{
	if (list->n_taken == 1)
		return start_one(w, list->taken);
	for (struct due *due = list->taken; due < list->taken + list->n_taken; due++) {
		struct buf row = {0};
		struct job *job = xmalloc(sizeof *job);
		*job = (struct job){.row = {due->parked, due->token}};
		bool runs = !calls_are_large(&w->calls, w->consumer);
		if (runs) {
			due_detach(due, &row);
			runs = readmit_taken(w, due, &job, 0);
		}
		job->is_left_out = !runs;
		call_start_retry(w, job, &row);
	}
	batch_size_adapt(w, &w->size.of_retries, list->n_taken, false);
	return OUTCOME_CALLING;
}

/* A message that may end its worker must not end other calls with it. */
static bool must_be_alone(const struct worker *w, const struct due_list *list)
{
	return list->n_taken == 1 &&
		(list->taken->must_be_alone || list->taken->crashes != 0 ||
			calls_are_large(&w->calls, w->consumer));
}

static void answer_or_wait(struct worker *w)
{
	const bool is_alone = w->calls.has_waiting_retry || must_be_alone(w, &w->retry.list);
	w->calls.has_waiting_retry = is_alone && w->calls.n != 0;
	if (!w->calls.has_waiting_retry)
		retry_answer(w, is_alone ? retry_run_taken : start_taken);
}

/* The retry's time covers the wait for other calls, reconcile and perform. */
void calls_retry(struct worker *w, const struct command *m)
{
	const size_t most = MAX(1, MIN(m->retry.most, w->size.of_retries));
	retry_take(w,
		(struct due_request){.last = m->retry.last_lane,
			.most = calls_are_large(&w->calls, w->consumer) ? 1 : most,
			.lease_ms = UINT64_C(3) * w->consumer->handler_timeout_ms});
	answer_or_wait(w);
}

bool calls_can_resume_retry(const struct worker *w)
{
	return w->calls.has_waiting_retry && w->calls.n == 0 && w->session.db != NULL;
}

void calls_resume_retry(struct worker *w)
{
	if (running_begin(w))
		answer_or_wait(w);
}
