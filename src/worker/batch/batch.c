/* SPDX-License-Identifier: MIT */
/* Divides the messages of a frame into series, and those into batches.  Tries each batch until its
 * messages have outcomes. */
#include "worker/batch/batch.h"

#include "base/fault.h"
#include "base/fd.h"
#include "config/route.h"
#include "worker/state/report.h"
#include "worker/state/session.h"

#include <assert.h>

enum { LOOK_AHEAD_MIN = 8 }; /* A shorter series is not worth the round trip of look_ahead. */

/* ---- one batch ------------------------------------------------------------------------------- */

static void try_once(struct batch *b, struct tx_result *ret)
{
	*ret = (struct tx_result){.n_jobs = b->n,
		.items = b->items,
		.was_one_call = b->w->traits->has_batch && !b->is_mixed && b->rule == SHARING_ALL};
	b->tx.next = NULL;
	JOBS_EACH (job, b->jobs, b->n) {
		job->run = NULL;
		job->turn = TURN_NOW;
	}
	b->runner->transact(b, ret);
}

/* A crash undoes the commits that are not flushed, and a pooler hides it once it has the session
 * back.  Nothing more of the series may run then, because it would overtake them. */
static bool has_lost_series(const struct batch *b, const struct tx_result *t)
{
	struct worker *w = b->w;
	struct err err;
	if (!b->tx.is_async || w->session.db == NULL || !db_is_shared(w->session.db) ||
		db_tx_state(w->session.db) != DB_TX_NONE || (t->rc == RC_OK && b->next == NULL) ||
		inbox_flush(w->session.inbox, &err) == RC_OK)
		return false;
	session_lost(w, &err);
	return true;
}

static enum outcome try_until_decided(struct batch *b, struct tx_result *t)
{
	while (b->tx.n != 0) {
		try_once(b, t);
		if (has_lost_series(b, t))
			return OUTCOME_AGAIN;
		conclude_ended(b, t);
		const struct host_item *culprit = tx_result_culprit(t);
		const struct config_route *route = culprit != NULL ? culprit->route
			: t->n_runnable != 0                       ? b->first->route
								   : b->w->route;
		const struct recovery next = recover_decide(route, &b->tries, t);
		if (!step_take(b, next.step, t))
			return next.outcome;
	}
	return OUTCOME_DONE; /* all messages are left out, and have their outcomes */
}

static void run(struct batch *b)
{
	struct worker *w = b->w;
	struct tx_result t;
	if (w->session.db == NULL)
		return;
	stats_set(w->slot, STATS_in_batch, b->n);
	const uint64_t begun_us = clock_us();
	uint32_t shown_at[BATCH_SHOWN_MAX];
	size_t n_shown = 0;
	for (size_t i = 0; i < b->n && n_shown < BATCH_SHOWN_MAX; i++)
		if (!b->jobs[i]->is_left_out)
			shown_at[n_shown++] = job_show(w, b->jobs[i], b->n, begun_us);
	const enum outcome outcome = try_until_decided(b, &t);
	/* If the session cannot be cleaned, it is replaced, and the outcomes stay. */
	if (outcome != OUTCOME_LOST && !session_clean(w))
		(void)session_connect(w);
	conclude(b, outcome, &t);
	while (n_shown != 0)
		activity_remove(w->activity, shown_at[--n_shown]);
	stats_set(w->slot, STATS_in_batch, 0);
}

/* ---- a series of batches --------------------------------------------------------------------- */

/* Whether its acknowledgement must wait for the flush: until then a crash of the server may undo
 * the commit. */
static bool waits_for_flush(const struct job *job)
{
	return outcome_traits[job->outcome].waits_for_flush &&
		(job->outcome != OUTCOME_IGNORED || !job->is_left_out);
}

static void flush(struct worker *w, uint64_t session, struct job **jobs, size_t n)
{
	struct err err;
	bool is_same = w->session.db != NULL && w->session.inbox->session == session;
	size_t n_waiting = 0;
	for (size_t i = 0; i < n; i++)
		n_waiting += waits_for_flush(jobs[i]);
	if (n_waiting == 0 || (is_same && inbox_flush(w->session.inbox, &err) == RC_OK))
		return;
	if (is_same)
		session_lost(w, &err);
	for (size_t i = 0; i < n; i++)
		if (waits_for_flush(jobs[i]))
			job_offer_again(jobs[i], OUTCOME_AGAIN);
}

static bool goes_on(const struct batch *b)
{
	const enum series_moment moment = b->tx.next != NULL ? NEXT_HAS_BEGUN : AFTER_COMMIT;
	if (b->next == NULL)
		return false;
	const enum series_end end = series_end_after(b->w, b->jobs, b->n, moment);
	if (end != SERIES_GOES_ON)
		log_event(L_DEBUG, "series_ended", LS("reason", series_end_text(end)));
	return end == SERIES_GOES_ON;
}

/* Looks for the keys of a series at once, so that its duplicates need no transaction each. */
static void look_ahead(struct worker *w, struct job **jobs, size_t n)
{
	AUTO(array) struct array keys = {.type = ARRAY_BYTEA};
	AUTO(free) bool *are_known = xcalloc(n, sizeof *are_known);
	struct err err;
	JOBS_EACH (job, jobs, n)
		array_add_bytea(&keys, job->item.key);
	if (inbox_find_keys(w->session.inbox, &keys, are_known, &err) != RC_OK)
		session_lost(w, &err);
	for (size_t i = 0; i < n; i++)
		jobs[i]->seems_done = are_known[i];
}

static void prepare_series(struct worker *w, const struct series *s)
{
	bool may_share = false;
	if (s->has_no_handler)
		return;
	for (size_t i = 0; s->n > 1 && i < s->n && !may_share; i++)
		may_share = s->jobs[i]->has_handler && batch_may_share(w, s->jobs[i]->route, false);
	batch_refresh(w, may_share);
	if (s->n >= LOOK_AHEAD_MIN && (!may_share || s->is_mixed) && w->session.db != NULL &&
		w->consumer->dedup == DEDUP_INBOX && s->jobs[0]->row.id == 0 &&
		host_isolation(w->host) == DB_READ_COMMITTED)
		look_ahead(w, s->jobs, s->n);
}

/* A failed flush does not say that the commits are lost. */
static bool needs_own_flush(const struct worker *w, struct job **jobs, size_t n)
{
	JOBS_EACH (job, jobs, n)
		if (series_end_foreseen(w, job) == SERIES_NO_KEY)
			return true;
	return false;
}

/* With batch.share_flush, a series of several batches is flushed once at its end. */
void series_run(struct worker *w, struct series *s)
{
	struct job **jobs = s->jobs;
	const size_t n = s->n;
	prepare_series(w, s);
	const uint64_t session = w->session.inbox->session;
	AUTO(free) struct batch *batches = xmalloc(n * sizeof *batches);
	AUTO(free) struct claim *claims = xcalloc(n, sizeof *claims);
	AUTO(free) struct host_item *items = xmalloc(n * sizeof *items); /* large: not cleared */
	bool is_async = false;
	for (size_t i = 0, at = 0; at < n; at += batches[i++].n) {
		enum sharing_rule rule;
		const size_t size = batch_size_for(w, jobs + at, n - at, &rule);
		const bool is_apart = needs_own_flush(w, jobs + at, size);
		if (i == 0)
			is_async = size < n && !is_apart && w->consumer->shares_flush;
		if (is_async && is_apart) {
			batches[i - 1].next = NULL;
			break;
		}
		batches[i] = (struct batch){.w = w,
			.runner = s->runner,
			.jobs = jobs + at,
			.n = size,
			.tx = {.claims = claims + at, .is_async = is_async},
			.items = items,
			.rule = rule,
			.is_mixed = s->is_mixed,
			.tries = {.is_reopened = w->trial.is_on}, /* a trial is one transaction */
			.next = at + size < n ? &batches[i + 1] : NULL};
		transact_prepare(&batches[i]);
	}
	struct batch *b = batches;
	for (run(b); goes_on(b); run(b))
		b = b->next;
	if (b->next != NULL && w->session.db != NULL)
		inbox_cancel(w->session.inbox, &b->next->tx);
	if (is_async)
		flush(w, session, jobs, n);
	after_commit_note(w, jobs, n);
}

/* Runs a handler in the transaction that claims its key. */
const struct runner transaction_runner = {
	.run = series_run,
	.transact = transact,
	.call = transact_call_handle,
};

/* ---- the series of a frame ------------------------------------------------------------------- */

static struct series series_of(
	const struct worker *w, struct job **jobs, size_t n, const struct config_route *route)
{
	return (struct series){.jobs = jobs, .n = n, .route = route, .runner = runner_of(w, route)};
}

/* Returns the first jobs that have one session and one kind of transaction.  A message whose
 * handler does not run fits into any series. */
static struct series first_series(const struct worker *w, struct job **jobs, size_t n)
{
	if (!config_has_routes(w->consumer))
		return series_of(w, jobs, n, w->route);
	struct series s = {.jobs = jobs,
		.route = w->route,
		.runner = &transaction_runner,
		.has_no_handler = true};
	for (; s.n < n; s.n++) {
		const struct job *job = jobs[s.n];
		if (!job_needs_handler(job))
			continue;
		if (runner_of(w, job->route)->runs_alone)
			return s.n != 0 ? s : series_of(w, jobs, 1, job->route);
		if (s.has_no_handler)
			s = series_of(w, jobs, s.n, job->route);
		else if (!series_takes_both(&w->handlers, s.route, job->route))
			break;
		s.is_mixed |= !handlers_are_same(&w->handlers, job->route, s.route);
	}
	return s;
}

void batch_run_jobs(struct worker *w, struct job **jobs, size_t n)
{
	assert(n != 0);
	w->frame = (struct frame_progress){
		.until_us = clock_us() + (uint64_t)w->consumer->batch_time_ms * 1000};
	for (;;) {
		struct series s = first_series(w, jobs, n);
		if (s.route != w->route)
			session_choose(w, s.route);
		s.runner->run(w, &s);
		jobs += s.n;
		n -= s.n;
		if (n == 0 || series_ends_frame(series_end_after(w, s.jobs, s.n, AFTER_COMMIT)))
			return;
	}
}

void batch_prepare(struct worker *w, struct job **jobs, size_t i)
{
	struct job *job = jobs[i];
	struct refusal refusal;
	job->attempts = 1u + job->item.crashes;
	job_begin(&w->jobs, job);
	admit_read(w, jobs, i, &refusal);
	(void)admit_decide(w, jobs, i, &refusal);
}

/* Returns how many are prepared.  The others come again, because these have unpacked to more than
 * a batch may hold. */
static size_t read_jobs(struct worker *w, struct reader *r, struct job **jobs, size_t n)
{
	size_t n_prepared = 0, unpacked = 0;
	for (size_t i = 0; i < n; i++) {
		bool ok = item_decode(r, &jobs[i]->item);
		assert(ok); /* our own consumer encoded it */
		if (unpacked > w->consumer->batch_bytes)
			continue;
		batch_prepare(w, jobs, n_prepared++);
		unpacked += jobs[i]->message.body.store.cap;
	}
	return n_prepared;
}

static void adapt(struct worker *w, struct job **jobs, size_t n)
{
	size_t n_done = 0;
	bool has_failed = false;
	JOBS_EACH (job, jobs, n) {
		n_done += outcome_traits[job->outcome].settles;
		has_failed |= outcome_traits[job->outcome].fails_batch;
	}
	batch_size_adapt(w, &w->size.of_deliveries, n_done, has_failed || n_done == 0);
}

void batch_run(struct worker *w, const struct command *m)
{
	struct reader r = reader_of(m->batch.items);
	size_t n = m->batch.n;
	AUTO(free) struct job *room = xcalloc(n, sizeof *room);
	AUTO(free) struct job **jobs = xcalloc(n, sizeof(struct job *));
	for (size_t i = 0; i < n; i++)
		jobs[i] = &room[i];
	const size_t n_prepared = read_jobs(w, &r, jobs, n);
	FAULT("batch-read");
	RUN_STAGES(w, before_run, jobs, n_prepared);
	redelivered_begin(w, jobs, n_prepared);
	w->waits.frame_end = jobs + n;
	batch_run_jobs(w, jobs, n_prepared);
	w->waits.frame_end = NULL;
	redelivered_end(w, jobs, n_prepared);
	adapt(w, jobs, n);
	size_t n_kept = 0;
	for (size_t i = 0; i < n; i++)
		if (!room[i].is_returned)
			jobs[n_kept++] = &room[i];
	for (size_t i = 0; i < n_prepared; i++)
		breaker_note(w, &room[i]);
	answer_outcomes(w, jobs, n_kept);
	for (size_t i = 0; i < n; i++)
		job_done(&room[i]);
}

void batch_run_together(struct worker *w, const struct runner *runner, struct job **jobs, size_t n,
	enum sharing_rule rule)
{
	AUTO(free) struct claim *claims = xcalloc(n, sizeof *claims);
	AUTO(free) struct host_item *items = xmalloc(n * sizeof *items);
	struct batch b = {.w = w,
		.runner = runner,
		.jobs = jobs,
		.n = n,
		.tx = {.claims = claims},
		.items = items,
		.rule = rule};
	transact_prepare(&b);
	run(&b);
	after_commit_note(w, jobs, n);
}
