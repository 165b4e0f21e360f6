/* SPDX-License-Identifier: MIT */
/* Keeps a message without a key from running again after its program has acknowledged it.
 *
 * Such a run has a row with the message's hash, from the program's acknowledgement until the broker
 * has ours.  A message that comes back in between finds the row, and becomes unresolved.  The
 * consumer says by its gauges what the broker has: see consumer/broker/confirmed.h. */
#include "worker/features/features.h"

#include "base/fd.h"
#include "base/hash.h"
#include "inbox/keyless_runs.h"
#include "worker/state/session.h"

#include <utlist.h>

enum { TIDY_EVERY_MS = 200 };

static struct keyless_run *new_run(const struct worker *w, const struct job *job)
{
	const struct message *m = &job->item.message;
	struct keyless_run *run = xcalloc(1, sizeof *run);
	AUTO(buf) struct buf both = {0};
	hash_sha256(m->body, run->hash);
	buf_add(&both, run->hash, sizeof run->hash);
	buf_add(&both, m->routing_key.data, m->routing_key.size);
	hash_sha256(buf_bytes(&both), run->hash);
	const uint64_t first = (consumer_gauge(w, STATS_connection) & ~(uint64_t)UINT32_MAX) + 1;
	run->connection = job->row.id != 0 ? 0 : first + job->item.ref.generation;
	run->tag = job->row.id != 0 ? (uint64_t)job->row.id : job->item.ref.tag;
	run->is_back = job->row.id != 0 || m->redelivered || (job->item.flags & ITEM_RESUMED) != 0;
	return run;
}

enum rc keyless_review(
	struct worker *w, struct job **jobs, size_t n, uint64_t lease_ms, struct err *err)
{
	AUTO(free) struct keyless_run **runs = xcalloc(n, sizeof(struct keyless_run *));
	size_t n_runs = 0;
	JOBS_EACH (job, jobs, n)
		if (job->turn == TURN_NOW && job->item.key.size == 0 &&
			job->route->interrupted == INTERRUPTED_ASK)
			runs[n_runs++] = job->keyless = new_run(w, job);
	if (n_runs == 0)
		return RC_OK;
	if (inbox_review_keyless_runs(w->session.inbox, runs, n_runs, lease_ms,
		    consumer_gauge(w, STATS_lost_connection), err) != RC_OK)
		return err->rc;
	JOBS_EACH (job, jobs, n) {
		if (job->keyless == NULL || (job->keyless->token == 0 && !job->keyless->must_wait))
			continue;
		job->review->verdict = job->keyless->must_wait ? REVIEW_BUSY : REVIEW_UNKNOWN;
		job->review->is_interrupted = !job->keyless->must_wait;
		job->turn = TURN_BUSY;
	}
	return RC_OK;
}

enum rc keyless_acknowledge(struct worker *w, struct job *job, uint64_t lease_ms, struct err *err)
{
	job->keyless->token = (int64_t)(random_u64() >> 1 | 1);
	return inbox_begin_keyless_run(w->session.inbox, job->keyless, lease_ms, err);
}

bool keyless_has_run(const struct job *job)
{
	return job->keyless != NULL && job->keyless->token != 0;
}

/* The gauges are read in the opposite order of their changes. */
static void judge_runs(const struct worker *w)
{
	const uint64_t confirmed_ms = consumer_gauge(w, STATS_confirmed_ms);
	const uint64_t present = consumer_gauge(w, STATS_connection);
	const uint64_t lost = consumer_gauge(w, STATS_lost_connection);
	for (struct keyless_run *run = w->keyless; run != NULL; run = run->next) {
		if (run->fate != RUN_UNCONFIRMED || run->reported_ms == 0)
			continue;
		if (run->connection <= lost || run->connection >> 32 != present >> 32)
			run->fate = RUN_LOST;
		else if (run->connection < present || run->reported_ms < confirmed_ms)
			run->fate = RUN_SETTLED;
	}
}

int keyless_tidy(struct worker *w)
{
	struct err err;
	if (w->keyless == NULL || w->session.db == NULL || db_tx_state(w->session.db) != DB_TX_NONE)
		return -1;
	judge_runs(w);
	const bool is_idle =
		consumer_gauge(w, STATS_queued) == 0 && consumer_gauge(w, STATS_work_left) == 0;
	if (inbox_end_keyless_runs(w->session.inbox, w->keyless, is_idle, &err) != RC_OK) {
		session_lost(w, &err);
		return -1;
	}
	for (struct keyless_run **at = &w->keyless, *run; (run = *at) != NULL;) {
		if (run->fate == RUN_UNCONFIRMED) {
			at = &run->next;
			continue;
		}
		*at = run->next;
		free(run);
	}
	return w->keyless != NULL ? TIDY_EVERY_MS : -1;
}

void keyless_conclude(struct worker *w, struct job **jobs, size_t n, const struct job *repeats)
{
	JOBS_EACH (job, jobs, n) {
		struct keyless_run *run = job->keyless;
		job->keyless = NULL;
		if (run == NULL || run->token == 0) {
			free(run);
			continue;
		}
		if (job != repeats && !outcome_traits[job->outcome].settles)
			run->fate = RUN_LOST;
		else if (job == repeats || run->connection == 0)
			run->fate = RUN_SETTLED;
		LL_PREPEND(w->keyless, run);
	}
	(void)keyless_tidy(w);
}

void keyless_note_report(struct worker *w)
{
	for (struct keyless_run *run = w->keyless; run != NULL; run = run->next)
		run->reported_ms = run->reported_ms != 0 ? run->reported_ms : clock_ms();
}

void keyless_done(struct worker *w)
{
	(void)keyless_tidy(w);
	for (struct keyless_run *run; (run = w->keyless) != NULL; free(run))
		w->keyless = run->next;
}
