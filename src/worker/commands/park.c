/* SPDX-License-Identifier: MIT */
/* Parks a message that the consumer does not want to run.  After a crash the message waits for its
 * next attempt, if it has one; otherwise it has failed.
 *
 * A body that is too large for our memory comes in pieces.  One transaction stays open from the
 * first piece to the last. */
#include "worker/commands/commands.h"

#include "base/fault.h"
#include "base/fd.h"
#include "base/utf8.h"
#include "worker/state/parking.h"
#include "worker/state/plugins.h"
#include "worker/state/report.h"
#include "worker/state/session.h"

#include <assert.h>

/* Makes *ret the job of an encoded item, and returns how the consumer wants it parked. */
static struct park read_request(
	struct bytes item, enum park_reason reason, const char *detail, struct job *ret)
{
	struct reader r = reader_of(item);
	*ret = (struct job){0};
	const bool is_valid = item_decode(&r, &ret->item);
	assert(is_valid);
	return (struct park){
		.message = &ret->item.message,
		.key = ret->item.key,
		.offsets = ret->item.offsets,
		.state = PARK_STATE_FAILED,
		.reason = reason,
		.detail = detail,
	};
}

/* Decides as the dead worker would have, if its handler had returned after the failure. */
static void conclude_failure(struct worker *w, struct job *job, const struct crash_texts *report)
{
	enum { OUTAGES_BELIEVED = 5 };
	struct host_item item = host_item_of_failure(&report->failure);
	if (report->failure.rc == RC_UNAVAILABLE && job->item.losses < OUTAGES_BELIEVED) {
		job_offer_again(job, OUTCOME_LOST);
		return;
	}
	item.attached = report->attached;
	job->run = &item;
	job->attempts = 1u + job->item.crashes;
	job->stored_entity = buf_bytes(&job->own_entity.name);
	/* Even a short wait for a lock has cost a worker. */
	item.is_lock_wait = outcome_is_lock_wait(job->route, &item);
	conclude_failed(w, job);
	job->run = NULL;
}

void park_request_run(struct worker *w, const struct command *m)
{
	struct job *job = &(struct job){0};
	struct refusal refusal = {
		0}; /* The message is parked with the consumer's reason instead. */
	char detail[sizeof w->large.detail];
	struct crash_texts report = {0};

	FAULT("parking-read");
	utf8_clean(m->park.detail, detail, sizeof detail);
	struct park park = read_request(m->park.item, m->park.reason, detail, job);
	job_begin(&w->jobs, job);
	if (park.reason != PARK_UNDECODABLE)
		admit_read(w, &job, 0, &refusal);
	park.is_refused = refusal.reason != PARK_NO_REASON;
	park.key = job->item.key;
	park.fingerprint = buf_bytes(&job->fingerprint);
	park.labels = buf_bytes(&job->labels);
	park.entity = buf_bytes(&job->own_entity.name);
	park.not_before_ms = job->not_before_ms;
	park.route = job->route->name;
	if (park.reason == PARK_CRASHED || park.reason == PARK_TIMED_OUT) {
		plugins_read_report(m->park.report, detail, &report);
		park.attached = &report.attached;
		park.crashes = job->item.crashes;
		outcome_dispose_crash(job->route, job->item.crashes, random_u32(), &park);
	}
	if (report.has_failure)
		conclude_failure(w, job, &report);
	else
		parking_store(w, job, &park);
	breaker_note(w, job);
	earlier_commits_sweep(w);
	/* Each crash is counted once, however often the parking has to be repeated. */
	const bool is_first = outcome_traits[job->outcome].is_failure ||
		outcome_traits[job->outcome].is_duplicate;
	if (is_first && park.reason == PARK_CRASHED)
		job_count(&w->jobs, job->route, STATS_crashed);
	if (is_first && park.reason == PARK_TIMED_OUT)
		job_count(&w->jobs, job->route, STATS_timed_out);
	answer_outcomes(w, &job, 1);
	job_done(job);
}

/* ---- a body in pieces ------------------------------------------------------------------------ */

bool large_body_is_in_transaction(const struct worker *w)
{
	return w->large.session != 0 && w->session.db != NULL &&
		w->large.session == w->session.inbox->session;
}

void large_body_begin(struct worker *w, const struct command *m)
{
	struct large_body *large = &w->large;
	struct job job;
	struct err err;
	buf_clear(&large->item);
	buf_add(&large->item, m->park.item.data, m->park.item.size);
	utf8_clean(m->park.detail, large->detail, sizeof large->detail);
	large->reason = m->park.reason;
	struct park park = read_request(m->park.item, large->reason, large->detail, &job);
	job_read(&w->jobs, &job);
	park.route = job.route->name;
	AUTO(buf) struct buf terms = {0};
	job_add_terms(&job, &terms);
	park.terms = buf_bytes(&terms);
	job_done(&job);
	if (w->session.db == NULL)
		return;
	if (inbox_park_begin(w->session.inbox, &park, &w->large.pieces, &err) != RC_OK)
		session_lost(w, &err);
	else if (w->large.pieces.id != 0)
		w->large.session = w->session.inbox->session;
}

/* If the session was lost, the rest of the body is ignored, and the consumer sends it again. */
void large_body_piece(struct worker *w, const struct command *m)
{
	struct err err;
	FAULT("piece-read");
	if (large_body_is_in_transaction(w) &&
		inbox_park_piece(w->session.inbox, &w->large.pieces, m->piece, &err) != RC_OK)
		session_lost(w, &err);
}

static void forget(struct worker *w)
{
	w->large.session = 0;
	buf_done(&w->large.item);
}

void large_body_end(struct worker *w, const struct command *m)
{
	const struct large_body *large = &w->large;
	struct job *job = &(struct job){0};
	(void)m;
	if (large->item.size == 0)
		return;
	struct park park = read_request(buf_bytes(&large->item), large->reason, large->detail, job);
	job_begin(&w->jobs, job);
	if (large_body_is_in_transaction(w))
		parking_store_pieces(w, job, &park);
	answer_outcomes(w, &job, 1);
	job_done(job);
	forget(w);
}

void large_body_abort(struct worker *w, const struct command *m)
{
	struct err err;
	(void)m;
	if (large_body_is_in_transaction(w) && inbox_rollback(w->session.inbox, &err) != RC_OK)
		session_lost(w, &err);
	forget(w);
}
