/* SPDX-License-Identifier: MIT */
/* Nothing but its lease guards a call.  So the lease must exclude all that a claim would. */
#include "worker/call_start.h"

#include "base/clock.h"
#include "base/fault.h"
#include "base/fd.h"
#include "worker/batch.h"
#include "worker/deadline.h"
#include "worker/delay.h"
#include "worker/hold_back.h"
#include "worker/order.h"
#include "worker/perform.h"
#include "worker/process_check.h"
#include "worker/redelivered.h"
#include "worker/session.h"
#include "worker/transact.h"

#include <assert.h>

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
	assert(ok); /* our own consumer encoded it */
	job->outcome = OUTCOME_AGAIN;
}

static void enqueue(struct worker *w, struct job *job)
{
	struct calls *all = &w->calls;
	all->n++;
	all->bytes += job->call->bytes;
	if (job->entity != NULL) /* The job that it shared the entity with may end earlier. */
		job->entity = &job->own_entity;
	calls_put(job->is_left_out                       ? &all->to_answer
			: traits_of(w, job)->has_perform ? &all->to_lease
							 : &all->to_commit,
		job);
}

void call_start_deliveries(struct worker *w, const struct command *m)
{
	struct reader r = reader_of(m->batch.items);
	const size_t n = m->batch.n;
	AUTO(free) struct job **jobs = xcalloc(n, sizeof(struct job *));
	struct calls with_these = w->calls;
	for (size_t i = 0; i < n; i++) {
		struct job *job = jobs[i] = xcalloc(1, sizeof *job);
		read_item(&r, job);
		if (calls_are_large(&with_these, w->consumer)) {
			job->outcome = OUTCOME_BUSY;
			job->is_left_out = true;
			continue;
		}
		batch_prepare(w, jobs, i);
		job->call->bytes = job->call->item.size + job->message.body.store.cap;
		with_these.bytes += job->call->bytes;
	}
	FAULT("batch-read");
	delay_park(w, jobs, n);
	redelivered_begin(w, jobs, n);
	for (size_t i = 0; i < n; i++) {
		jobs[i]->is_left_out |= w->session.db == NULL;
		enqueue(w, jobs[i]);
	}
}

bool call_start_retry(struct worker *w, struct job *job, struct due *due)
{
	if (w->calls.tickets == NULL || !traits_of(w, job)->has_perform)
		return false;
	struct call *c = job->call = xcalloc(1, sizeof *c);
	c->due = *due;
	c->bytes = due->message.body.size + job->message.body.store.cap;
	due->result = NULL;
	enqueue(w, job);
	return true;
}

/* ---- the call -------------------------------------------------------------------------------- */

static void enter(struct worker *w, struct job *job)
{
	if (job->route != w->route)
		session_choose(w, job->route);
	job->run = &job->call->host.item;
	job_fill_item(job);
	process_check_enter(w);
}

static uint64_t later(uint64_t a_ms, uint64_t b_ms)
{
	return a_ms > b_ms ? a_ms : b_ms;
}

static void note_end(struct worker *w, struct job *job)
{
	struct call *c = job->call;
	stats_observe(w->slot, STATS_handler_seconds, clock_us() - c->begun_us);
	job_read_item(job, false);
	/* The consumer may have sent further messages before it hears of that. */
	if (hold_back_announce(w, job) && !job->was_refused)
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
	c->begun_us = clock_us();
	w->leaving.handled++;
	FAULT("before-call");
	if (!host_call_begin(w->host, w->calls.tickets, &c->host, &job->lease->effect, job))
		note_end(w, job);
}

void call_collect_all(struct worker *w)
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

/* A lease says that the key is new.  Whether it is the turn of the message in its entity, and
 * whether a retry's row is unchanged, is shown by a claim that is rolled back. */
static enum rc check_turns(struct worker *w, struct job **jobs, size_t n, struct err *err)
{
	AUTO(free) struct claim *claims = xcalloc(n, sizeof *claims);
	struct batch b = {.w = w, .jobs = jobs, .n = n, .tx = {.claims = claims}};
	for (size_t i = 0; i < n; i++)
		jobs[i]->is_left_out = jobs[i]->turn != TURN_NOW;
	transact_prepare(&b);
	w->session.inbox->isolation = DB_READ_COMMITTED;
	enum rc rc = b.tx.n != 0 ? inbox_begin(w->session.inbox, &b.tx, err) : RC_OK;
	if (rc == RC_OK && b.tx.n != 0) {
		order_after_claim(w->consumer, jobs, n, &b.tx);
		rc = inbox_rollback(w->session.inbox, err);
	}
	for (size_t i = 0; i < n; i++) {
		if (!jobs[i]->is_left_out && jobs[i]->claim->state != CLAIM_NEW)
			jobs[i]->turn = TURN_BUSY;
		jobs[i]->is_left_out = false;
		jobs[i]->claim = NULL;
	}
	return rc;
}

static bool lease(struct worker *w, struct job **jobs, size_t n)
{
	struct err err;
	if (w->session.db == NULL)
		return false;
	if (jobs[0]->route != w->route)
		session_choose(w, jobs[0]->route);
	enum rc rc = lease_take(w, jobs, n, &err);
	JOBS_EACH (job, jobs, n)
		job->turn =
			job->lease->is_taken && !job->lease->is_entity_busy ? TURN_NOW : TURN_BUSY;
	if (rc == RC_OK && (jobs[0]->parked != 0 || config_is_ordered(w->consumer)))
		rc = check_turns(w, jobs, n, &err);
	if (rc != RC_OK)
		session_lost(w, &err);
	return rc == RC_OK;
}

static bool fits_any(const struct job *first, const struct job *job)
{
	(void)first, (void)job;
	return true;
}

void call_start_some(struct worker *w)
{
	struct calls *all = &w->calls;
	size_t n;
	AUTO(free) struct job **jobs =
		calls_take(&all->to_lease, w->consumer->defaults.batch_max, fits_any, &n);
	const bool is_leased = lease(w, jobs, n);
	call_collect_all(w); /* a refusal may have come meanwhile */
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
