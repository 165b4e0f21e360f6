/* SPDX-License-Identifier: MIT */
/* Runs messages whose program has `commit: real`, while the worker has no transaction.
 *
 * One commit opens the attempts of all messages.  After each program that ends well, a small commit
 * says so, while the next program runs.  The usual transaction then claims the keys, and
 * also decides about the messages that got no attempt. */
#include "worker/runners/runners.h"

#include "base/fault.h"
#include "base/fd.h"
#include "worker/state/parking.h"
#include "worker/state/session.h"
#include "worker/state/waits.h"
#include "worker/state/warnings.h"

#include <inttypes.h>
#include <poll.h>
#include <utlist.h>

enum { CLAIM_WAIT_MS = 25, CLAIM_WAITS = 200 };

/* Holds the state of one series. */
struct real_run {
	struct worker *w;
	struct job **jobs;
	size_t n;

	size_t n_passed;    /* The first n_passed jobs are finished, or have got no attempt. */
	struct job *failed; /* Points to the job behind these if its program has failed. */
	enum host_ending ending;
	bool has_met_outage; /* That program has failed because of the server. */
	struct host_call call;
	struct job *noted; /* The server is committing that this job's program has ended well. */
	struct db_result *note;
	uint32_t n_claim_waits;
	struct lease row_lease; /* Holds the attempt of a parked message without a key. */
};

static bool needs_attempt(const struct job *job)
{
	return job->lease != NULL && job->item.key.size != 0;
}

static bool is_open(const struct job *job)
{
	return job_holds_lease(job) && job->review->verdict != REVIEW_FINISHED;
}

/* ---- before the programs --------------------------------------------------------------------- */

/* No transaction locks a parked row while its program runs.  So a message without a key gets an
 * attempt under its id, which keeps operators from changing it.  Such a message is never in a
 * batch. */
static enum rc lease_row(
	struct worker *w, struct real_run *r, const struct lease *pattern, struct err *err)
{
	struct job *job = r->jobs[0];
	struct lease *l = &r->row_lease;
	if (job->row.id == 0 || job->turn != TURN_NOW || needs_attempt(job))
		return RC_OK;
	*l = *pattern;
	l->fingerprint = bytes_str("");
	buf_add_byte(&l->key, 0xfd);
	for (int shift = 56; shift >= 0; shift -= 8)
		buf_add_byte(&l->key, (uint8_t)(job->row.id >> shift));
	l->review = job->review;
	const enum rc rc =
		inbox_take_leases(w->session.inbox, &l, 1, lease_duration_ms(pattern), err);
	job->turn = l->is_taken ? TURN_NOW : TURN_BUSY;
	return rc;
}

/* If the session is lost, earlier_commits_sweep ends the attempt. */
static void release_row(struct worker *w, struct lease *l)
{
	struct err err;
	if (l->is_taken && w->session.db != NULL &&
		inbox_end_attempts(w->session.inbox, &l, 1, ENDING_AGAIN, &err) != RC_OK)
		session_lost(w, &err);
	buf_done(&l->key);
}

/* Gives TURN_NOW to the jobs whose program may run. */
static enum rc begin(struct worker *w, struct real_run *r, struct err *err)
{
	struct job **jobs = r->jobs;
	const size_t n = r->n;
	const struct lease pattern = lease_pattern(w, w->consumer->batch_time_ms);
	JOBS_EACH (job, jobs, n) {
		if (!job_needs_handler(job))
			continue;
		job->review = xcalloc(1, sizeof *job->review);
		lease_prepare(job, &pattern, true);
		job->lease->review = job->review;
	}
	if (lease_open(w, jobs, n, &pattern, err) != RC_OK)
		return err->rc;
	JOBS_EACH (job, jobs, n) {
		job->turn = lease_turn(job);
		if (job->review != NULL)
			earlier_commits_note(w, job);
	}
	if (lease_row(w, r, &pattern, err) != RC_OK)
		return err->rc;
	if ((jobs[0]->row.id != 0 ||
		    (jobs[0]->turn == TURN_NOW && config_is_ordered(w->consumer))) &&
		lease_check_turns(w, jobs, n, err) != RC_OK)
		return err->rc;
	return keyless_review(w, jobs, n, lease_duration_ms(&pattern), err);
}

/* ---- a program ------------------------------------------------------------------------------- */

/* Without the inbox, a key may stand for several messages, so their commits are not recorded. */
static bool is_recorded(const struct worker *w, const struct job *job)
{
	return job_holds_lease(job) && w->consumer->dedup == DEDUP_INBOX;
}

static enum rc run_program(struct worker *w, struct job *job, struct real_run *r, struct err *err)
{
	AUTO(buf) struct buf name = {0};
	const uint64_t begun_us = job->begun_us = job_enter_handler(&w->jobs, job, DOING_HANDLER);
	if (is_recorded(w, job)) {
		buf_addf(
			&name, "%" PRId32 ":%" PRId64 ":", w->session.inbox->id, job->lease->token);
		buf_add_hex(&name, job->item.key);
	}
	job->run = &r->call.item;
	job_fill_item(job);
	lease_fill_item(job);
	w->leaving.handled++;
	stats_set(w->slot, STATS_handler_ran, 1);
	waits_set_limit(w, begun_us / 1000 + job->route->handler_timeout_ms, PROGRAM_MS);
	const uint32_t shown_at = job_show(w, job, 1, begun_us);
	if (is_recorded(w, job))
		inbox_note_key(w->session.inbox, NOTE_STARTED, job->item.key);
	FAULT("before-program");
	const enum rc rc = host_run_real(w->host, &r->call, name.size != 0 ? buf_str(&name) : NULL,
		job->lease->token, &r->ending, err);
	FAULT("program-ended");
	activity_remove(w->activity, shown_at);
	waits_end(w);
	host_choose(w->host, w->route);
	job_leave_handler(&w->jobs, job, begun_us);
	job_read_item(job, false);
	(void)hold_back_announce(w, &job, 1);
	w->has_outbox_rows |= w->consumer->outbox;
	return rc;
}

/* A program that another worker has shut out may hide the error of its commit.  So unless the
 * attempt was still open, the claim reviews it. */
static enum rc await_note(struct worker *w, struct real_run *r, struct err *err)
{
	if (r->noted == NULL)
		return RC_OK;
	const enum rc rc = inbox_await_attempt_done(w->session.inbox, err);
	if (rc == RC_OK && db_result_rows(r->note) == 0)
		r->noted->review->verdict = REVIEW_NOTHING;
	db_result_free(r->note);
	r->note = NULL;
	r->noted = NULL;
	return rc;
}

/* Serves the host while a program runs.  A lost session is noticed again after the program. */
static bool acknowledge(void *arg)
{
	struct real_run *r = arg;
	struct worker *w = r->w;
	struct job *job = r->jobs[r->n_passed];
	struct err err;
	bool is_marked = false;
	if (await_note(w, r, &err) != RC_OK)
		return false;
	if (job->keyless != NULL)
		return keyless_acknowledge(w, job, lease_duration_ms(job->lease), &err) == RC_OK;
	return !is_recorded(w, job) ||
		(inbox_acknowledge(w->session.inbox, job->lease, &is_marked, &err) == RC_OK &&
			is_marked);
}

static enum rc note_finished(struct worker *w, struct real_run *r, struct job *job, struct err *err)
{
	const struct host_item *item = job->run;
	warning_note(w, job);
	job->review->verdict = REVIEW_FINISHED;
	job->review->is_duplicate = item->is_duplicate;
	effect_set_done(&job->review->effect, item->result, item->content_type);
	effect_set_done(&job->lease->effect, item->result, item->content_type);
	if (is_recorded(w, job))
		inbox_note_key(w->session.inbox, NOTE_FINISHED, job->item.key);
	if (await_note(w, r, err) != RC_OK)
		return err->rc;
	if (is_recorded(w, job)) {
		inbox_send_attempt_done(w->session.inbox, job->lease, &r->note);
		r->noted = job;
	}
	return RC_OK;
}

/* Runs programs until one fails or the time is over.  An error means that the session is lost. */
static enum rc run_programs(struct worker *w, struct real_run *r, struct err *err)
{
	for (struct job *last = NULL; r->n_passed < r->n; r->n_passed++) {
		struct job *job = r->jobs[r->n_passed];
		if (job->turn != TURN_NOW)
			continue;
		if (last != NULL && series_end_after(w, &last, 1, BEFORE_COMMIT) != SERIES_GOES_ON)
			break;
		if (!lease_has_time(w, job) || job_is_past_deadline(job))
			break;
		last = job;
		const enum rc rc = run_program(w, job, r, err);
		r->failed = rc != RC_OK ? job : NULL;
		r->has_met_outage = rc == RC_UNAVAILABLE;
		if (r->has_met_outage) {
			job_offer_again(job, OUTCOME_LOST);
			job->run->outcome = HOST_RETRY;
			memcpy(job->run->err.sqlstate, err->sqlstate, sizeof err->sqlstate);
			return rc;
		}
		if (rc != RC_OK)
			break;
		if (note_finished(w, r, job, err) != RC_OK) {
			r->n_passed++;
			return err->rc;
		}
	}
	return await_note(w, r, err);
}

/* ---- after the programs ---------------------------------------------------------------------- */

/* Lets the next session say which programs have ended well, because a crash of the server may have
 * undone that. */
static void keep_finished(struct worker *w, const struct real_run *r)
{
	JOBS_EACH (job, r->jobs, r->n_passed) {
		if (!is_recorded(w, job) || is_open(job) || outcome_traits[job->outcome].settles)
			continue;
		buf_clear(&job->lease->entity); /* The entity stays leased until the claim. */
		job->lease->since = w->session.lineage.since;
		LL_PREPEND(w->pending.lease, job->lease);
		job->lease = NULL;
		job->review->verdict = REVIEW_NOTHING;
	}
}

static bool connect_again(struct worker *w, const struct real_run *r, const struct err *err)
{
	session_lost(w, err);
	keep_finished(w, r);
	return session_connect(w);
}

static enum rc end_some(struct worker *w, struct job **jobs, size_t n,
	bool (*is)(const struct job *job), enum host_ending first, struct err *err)
{
	AUTO(free) struct lease **leases = xcalloc(n + 1, sizeof(struct lease *));
	size_t n_open = 0;
	JOBS_EACH (job, jobs, n)
		if (is(job))
			leases[n_open++] = job->lease;
	if (n_open == 0)
		return RC_OK;
	return inbox_end_attempts(
		w->session.inbox, leases, n_open, is(jobs[0]) ? first : ENDING_AGAIN, err);
}

static enum rc end_unfinished(struct worker *w, const struct real_run *r, struct err *err)
{
	const struct job *job = r->failed;
	if (job != NULL && keyless_has_run(job) && !r->call.item.is_again) {
		job->review->is_interrupted = r->ending == ENDING_INTERRUPTED;
		job->review->verdict = job->review->is_interrupted ? REVIEW_UNKNOWN : REVIEW_FAILED;
	}
	if (job != NULL && needs_attempt(job))
		job->lease->has_bypassed = r->call.item.has_bypassed;
	if (end_some(w, r->jobs + r->n_passed, r->n - r->n_passed, is_open, r->ending, err) !=
			RC_OK ||
		end_some(w, r->jobs, r->n_passed, is_open, ENDING_AGAIN, err) != RC_OK)
		return err->rc;
	return job != NULL && needs_attempt(job)
		? inbox_review(w->session.inbox, job->item.key, buf_bytes(&job->fingerprint),
			  buf_bytes(&job->labels),
			  job->route->interrupted == INTERRUPTED_ASK && !r->call.item.is_again,
			  job->review, err)
		: RC_OK;
}

static void run_all(struct worker *w, struct real_run *r)
{
	struct err err;
	if (w->session.db == NULL)
		return;
	stats_set(w->slot, STATS_in_batch, r->n);
	if (begin(w, r, &err) != RC_OK) {
		session_lost(w, &err);
		return;
	}
	/* The worker's session may have been idle for hours, so its loss does not end the work. */
	if ((run_programs(w, r, &err) != RC_OK || end_unfinished(w, r, &err) != RC_OK) &&
		connect_again(w, r, &err) && end_unfinished(w, r, &err) != RC_OK)
		session_lost(w, &err);
}

/* Only this worker knows that a program without a record has finished.  It would run again if its
 * claim gave way to a worker that only looks at the same key or entity. */
static bool await_claim(const struct worker *w, struct real_run *r)
{
	const struct job *job = r->n_passed != 0 ? r->jobs[r->n_passed - 1] : NULL;
	if (job == NULL || job->outcome != OUTCOME_BUSY || w->session.db == NULL ||
		is_recorded(w, job) || job->review == NULL ||
		job->review->verdict != REVIEW_FINISHED || r->n_claim_waits++ == CLAIM_WAITS)
		return false;
	(void)poll(NULL, 0, CLAIM_WAIT_MS);
	return true;
}

static bool is_unclaimed(const struct job *job)
{
	return job_holds_lease(job) && !outcome_traits[job->outcome].settles;
}

/* Returns whether a failure costs no attempt.  The program may have met a database that was set
 * read-only a moment ago.  As in a transaction, a message that meets outages again and again is
 * blamed if the server is well otherwise.  So is one whose program has committed work. */
static bool is_excused(struct worker *w, const struct real_run *r)
{
	const struct job *job = r->failed;
	struct err err;
	if (r->has_met_outage && job->review->verdict <= REVIEW_FREE &&
		job->review->committed_at[0] == '\0' &&
		job->item.losses < outcome_losses_believed(job->run->err.sqlstate))
		return true;
	if (lineage_watch(&w->session.lineage, w->session.db, &err) != RC_OK ||
		(r->has_met_outage && inbox_probe(w->session.inbox, &err) != RC_OK))
		session_lost(w, &err);
	return w->session.db == NULL;
}

static void conclude_program(struct worker *w, struct job *job)
{
	struct park park = job_to_park(job);
	earlier_commits_note(w, job);
	const bool has_begun = job->review->committed_at[0] != '\0' ||
		job->review->verdict == REVIEW_UNKNOWN || job->review->verdict == REVIEW_FAILED;
	if (!has_begun || (job->run->is_held_back && job->review->verdict == REVIEW_FREE)) {
		conclude_failed(w, job);
		return;
	}
	warning_note(w, job);
	outcome_dispose(job->route, job->run, job->attempts, random_u32(), &park);
	park.attached = &job->run->attached;
	earlier_commits_park(w, job, park);
	breaker_refine(w, job, &park);
}

static void conclude_all(struct worker *w, struct real_run *r)
{
	struct err err;
	if (w->session.db != NULL && w->consumer->dedup != DEDUP_INBOX &&
		end_some(w, r->jobs, r->n_passed, is_unclaimed, ENDING_AGAIN, &err) != RC_OK)
		session_lost(w, &err);
	release_row(w, &r->row_lease);
	if (w->session.db == NULL)
		keep_finished(w, r);
	else if (r->failed != NULL && !is_excused(w, r))
		conclude_program(w, r->failed);
	keyless_conclude(w, r->jobs, r->n, r->call.item.is_again ? r->failed : NULL);
	host_call_done(&r->call);
	stats_set(w->slot, STATS_in_batch, 0);
}

/* ---- a series -------------------------------------------------------------------------------- */

/* With an order, each message needs the commit of the one before it.  No attempt is opened for a
 * message that the series cannot reach. */
static void run(struct worker *w, struct series *s)
{
	size_t n = 1;
	while (n < s->n && !config_is_ordered(w->consumer) &&
		series_end_foreseen(w, s->jobs[n - 1]) == SERIES_GOES_ON)
		n++;
	s->n = n;
	struct real_run r = {w, s->jobs, n, .call = {.acknowledge = acknowledge, .arg = &r}};
	const uint64_t begun_us = clock_us();
	run_all(w, &r);
	w->size.work_us += clock_us() - begun_us;
	if (r.n_passed != 0)
		batch_run_together(w, &transaction_runner, r.jobs, r.n_passed, SHARING_ALL);
	while (await_claim(w, &r))
		batch_run_together(w, &transaction_runner, &r.jobs[r.n_passed - 1], 1, SHARING_ALL);
	conclude_all(w, &r);
}

const struct runner programs_runner = {.run = run};
