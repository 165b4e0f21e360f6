/* SPDX-License-Identifier: MIT */
/* The function park_row in sql/ decides; this file tells operators what it has done, and gives
 * a message the outcome of its parking once that is committed. */
#include "worker/state/parking.h"

#include "base/fault.h"
#include "base/fd.h"
#include "base/utf8.h"
#include "worker/state/plugins.h"
#include "worker/state/session.h"
#include "worker/state/warnings.h"

#include <sys/param.h>

enum { BEHIND_LOOK_MS = 50 };

static enum stats_counter counter_of(const struct park *park)
{
	if (park->reason <= PARK_UNDECODABLE || park->reason == PARK_NO_ROUTE)
		return STATS_rejected;
	if (park->state != PARK_STATE_WAITING)
		return STATS_failed;
	return park->reason == PARK_REDELIVERED ? STATS_near_limit : STATS_retried;
}

static enum log_level level_of(const struct park *park)
{
	if (park->state == PARK_STATE_FAILED)
		return L_WARNING;
	/* There may be thousands of these. */
	return park->reason == PARK_REDELIVERED || park->reason == PARK_BREAKER ? L_DEBUG : L_INFO;
}

static void log_parked(const struct worker *w, enum log_level level, const char *event,
	const struct park *park, const char *reason, const char *detail)
{
	worker_log(w->trial.is_on ? L_DEBUG : level, event, park->key, park->message,
		park->attempts, reason, detail);
}

/* For inboxctl status and the span.  A handler's own words may quote the message, so they are left
 * out. */
static void note_error(struct worker *w, const struct job *job, const struct park *park)
{
	bool is_crash = park->reason == PARK_CRASHED || park->reason == PARK_TIMED_OUT;
	const char *state = park_state_name(park->state), *reason = park_reason_name(park->reason);
	bool has_sqlstate = park->sqlstate != NULL && park->sqlstate[0] != '\0';
	if (park->reason == PARK_REDELIVERED || park->reason == PARK_LOCKED ||
		park->reason == PARK_BREAKER)
		return;
	span_fail(job->span, bytes_str(has_sqlstate ? park->sqlstate : reason));
	if (has_sqlstate)
		stats_set_error(w->slot, "a message was parked as %s: %s, SQLSTATE %s", state,
			db_error_name(park->sqlstate), park->sqlstate);
	else
		stats_set_error(w->slot, "a message was parked as %s: %s", state,
			is_crash ? park->detail
				: park->reason == PARK_NO_ROUTE
				? "no_route; inboxctl parked --group shows its value"
				: reason);
}

void parking_note_unresolved(struct worker *w, const struct config_route *route)
{
	job_count(&w->jobs, route, STATS_unresolved);
	w->sweep_at_ms = 0;
	stats_set_error(
		w->slot, "a message was parked as unresolved: its effect may have happened");
}

void parking_note_deleted(struct worker *w, const struct config_route *route, struct bytes key,
	const struct message *m, size_t n)
{
	for (size_t i = 0; i < n; i++) {
		job_count(&w->jobs, route, STATS_duplicates_republished);
		worker_log(L_INFO, "superseded", key, m, 0, "a parked content of it was deleted",
			"another one with the same key and fingerprint is done, or takes its "
			"place");
	}
}

void parking_note_debounced(struct worker *w, const struct config_route *route, struct bytes key)
{
	AUTO(buf) struct buf text = {0};
	if (key.size != 0)
		key_text(key, &text);
	job_count(&w->jobs, route, STATS_superseded);
	log_event(L_INFO, "superseded", LB("key", buf_bytes(&text)),
		LS("reason", "debounce: a newer message of its entity runs in its place"));
}

void parking_note_finished(struct worker *w, const struct job *job, size_t n_copies)
{
	struct reader keys = reader_of(buf_bytes(&job->row.superseded));
	parking_note_deleted(w, job->route, job->item.key, &job->item.message, n_copies);
	while (reader_left(&keys) != 0)
		parking_note_debounced(w, job->route, short_decode(&keys));
}

void parking_note_duplicate(struct worker *w, const struct job *job)
{
	job_count(&w->jobs, job->route,
		outcome_duplicate_cause(job->item.flags, job->item.message.redelivered));
	if (log_is_interactive())
		job_log(L_INFO, "duplicate", job, NULL, NULL);
	warning_note_origin(w, job, true);
}

/* It has not failed, so the error of the message before it stays in the status.  That message may
 * have left since the claim, and then this one is due. */
static enum outcome conclude_behind(
	struct worker *w, const struct job *job, const struct park *park)
{
	if (park->parked == 0)
		job_count(&w->jobs, job->route, STATS_behind);
	w->report.next_due_ms = MIN(w->report.next_due_ms, BEHIND_LOOK_MS);
	log_parked(w, L_INFO, "parked", park, park_reason_name(park->reason),
		"an older message of its entity is parked");
	return park->is_uncounted ? OUTCOME_UNCOUNTED : OUTCOME_BEHIND;
}

static void note_due(struct worker *w, const struct park *park)
{
	if (park->delay_ms < w->report.next_due_ms)
		w->report.next_due_ms = park->delay_ms;
}

static enum outcome conclude_delayed(
	struct worker *w, const struct job *job, const struct park *park)
{
	if (park->reason == PARK_NOT_BEFORE)
		job_count(&w->jobs, job->route, STATS_delayed);
	note_due(w, park);
	const enum log_level level = log_is_interactive() ? L_INFO : L_DEBUG;
	if (log_enabled(level))
		log_parked(w, level, "parked", park, park_reason_name(park->reason), NULL);
	return park->reason == PARK_GROUP ? OUTCOME_QUEUED : OUTCOME_DELAYED;
}

/* The name may quote the message.  A message that begins to wait runs once more soon. */
static enum outcome conclude_waiting(
	struct worker *w, const struct job *job, const struct park *park)
{
	job_count(&w->jobs, job->route, STATS_waited);
	w->report.next_due_ms = 0;
	log_parked(w, log_is_interactive() ? L_INFO : L_DEBUG, "parked", park,
		park_reason_name(park->reason), log_is_interactive() ? park->detail : NULL);
	return OUTCOME_WAITS;
}

static enum outcome conclude_answer(
	struct worker *w, const struct job *job, const struct park *park, enum park_outcome outcome)
{
	const char *reason = park_reason_name(park->reason);
	const char *detail =
		park->summary != NULL && !log_is_interactive() ? park->summary : park->detail;
	switch (outcome) {
	case PARK_PARKED:
		session_note_success(&w->session);
		if (park->reason == PARK_BEHIND)
			return conclude_behind(w, job, park);
		if (park->reason == PARK_WAIT)
			return conclude_waiting(w, job, park);
		if (park_is_untried(park))
			return conclude_delayed(w, job, park);
		job_count(&w->jobs, job->route, counter_of(park));
		note_error(w, job, park);
		if (park->state != PARK_STATE_WAITING)
			w->has_outbox_rows = true;
		else
			note_due(w, park);
		log_parked(w, level_of(park), "parked", park, reason, detail);
		if (park->reason <= PARK_UNDECODABLE ||
			(park->reason == PARK_REJECTED && job->run == NULL))
			return OUTCOME_INVALID;
		return park->reason == PARK_NO_ROUTE ? OUTCOME_UNROUTED : OUTCOME_PARKED;
	case PARK_MISMATCH:
		span_fail(job->span, bytes_str("mismatch"));
		w->has_outbox_rows = true;
		job_count(&w->jobs, job->route, STATS_mismatches);
		stats_set_error(w->slot,
			"a message was parked as mismatch: its key is known with other content");
		log_parked(w, L_WARNING, "parked", park, "mismatch",
			"the key is known with other content");
		return OUTCOME_INVALID;
	case PARK_UNRESOLVED:
		span_fail(job->span, bytes_str("unresolved"));
		parking_note_unresolved(w, job->route);
		log_parked(w, level_of(park), "unresolved", park, reason, detail);
		return OUTCOME_PARKED;
	case PARK_DISCARDED:
		parking_note_duplicate(w, job);
		log_parked(w, L_WARNING, "stays_discarded", park, "a discarded message came again",
			"to let it run, restore and retry it");
		return OUTCOME_PRESENT;
	case PARK_DUPLICATE:
	case PARK_PRESENT:
	case PARK_DROPPED:
		if (park->parked == 0)
			parking_note_duplicate(w, job);
		else if (outcome == PARK_DUPLICATE)
			parking_note_deleted(w, job->route, park->key, park->message, 1);
		return outcome == PARK_DUPLICATE ? OUTCOME_DUPLICATE : OUTCOME_PRESENT;
	case PARK_REVIVED:
		w->report.next_due_ms = 0;
		job_count(&w->jobs, job->route, STATS_retried);
		log_parked(w, level_of(park), "revived", park, "sent_again", NULL);
		return OUTCOME_PARKED_DUE;
	case PARK_BUSY:
		return OUTCOME_BUSY;
	case PARK_AGAIN:
	case PARK_FAILED:
		break;
	}
	return OUTCOME_AGAIN;
}

/* Holds what a completed request points into. */
struct park_memory {
	struct buf preliminary, group, terms;
	struct array former;
	struct attached attached;
	char detail[1024];
};

static void auto_park_memory(struct park_memory *m)
{
	buf_done(&m->preliminary);
	buf_done(&m->group);
	buf_done(&m->terms);
	buf_done(&m->former.data);
}

static struct park complete(
	struct worker *w, const struct job *job, const struct park *park, struct park_memory *m)
{
	struct park clean = *park;
	utf8_clean(bytes_str(park->detail), m->detail, sizeof m->detail);
	clean.detail = m->detail;
	if (park->attached != NULL) {
		m->attached = plugins_complete(w, job->route, park->attached);
		if (job->lease != NULL)
			m->attached.steps = job->lease->effect.steps;
		clean.attached = &m->attached;
	}
	RUN_STAGES(w, at_parking, job, &clean);
	/* Under a key of its route, it is no correction of a message that has no route. */
	if (clean.entity.size != 0 && config_has_routes(w->consumer) &&
		job->route->key.scope == NULL)
		job_add_preliminary_key(&w->jobs, job, &m->preliminary);
	clean.preliminary = buf_bytes(&m->preliminary);
	job_add_group(&w->jobs, job, &m->group);
	clean.group = buf_bytes(&m->group);
	job_add_terms(job, &m->terms);
	clean.terms = buf_bytes(&m->terms);
	m->former.type = ARRAY_BYTEA;
	job_add_former_fingerprints(&w->jobs, job, &m->former);
	clean.former = &m->former;
	if ((park->reason == PARK_UNUSABLE_KEY || park->reason == PARK_NO_ROUTE) &&
		job->message.body.state == BODY_TOO_LARGE)
		clean.reason = PARK_TOO_LARGE;
	return clean;
}

/* A key that a gap has made unresolved says nothing about the handler, so deliveries go on. */
static bool ran_in_gap(struct worker *w, struct bytes key)
{
	struct err err;
	bool has_run = false;
	if (w->session.db != NULL &&
		inbox_ran_in_gap(w->session.inbox, key, &has_run, &err) != RC_OK)
		session_lost(w, &err);
	return has_run;
}

/* A daemon checks a recovered message again, so a refusal by those checks need not be kept. */
static enum parked_as parked_as_of(const struct park *park, enum park_outcome outcome)
{
	if (outcome == PARK_MISMATCH)
		return PARKED_AS_MISMATCH;
	return outcome == PARK_PARKED && counter_of(park) == STATS_failed ? PARKED_AS_FAILED
									  : PARKED_AS_OTHER;
}

static enum outcome conclude_stored(struct worker *w, struct job *job, const struct park *park,
	enum park_outcome outcome, const struct park_rows *rows)
{
	struct err err;
	if (outcome == PARK_DUPLICATE && w->consumer->reply) {
		if (w->session.db != NULL &&
			inbox_answer_again(w->session.inbox, park, &err) != RC_OK)
			session_lost(w, &err);
		if (w->session.db == NULL)
			return OUTCOME_AGAIN;
		w->has_outbox_rows = true;
	}
	FAULT("parked");
	job->parked_as = parked_as_of(park, outcome);
	parking_note_deleted(w, job->route, park->key, park->message, rows->copies);
	const enum outcome v = conclude_answer(w, job, park, outcome);
	return outcome == PARK_UNRESOLVED && ran_in_gap(w, park->key) ? OUTCOME_OWN_FAILURE : v;
}

void parking_store(struct worker *w, struct job *job, const struct park *park)
{
	struct err err;
	enum park_outcome outcome;
	AUTO(park_memory) struct park_memory memory = {0};
	struct park_rows rows = {0};

	job->outcome = OUTCOME_AGAIN;
	if (w->session.db == NULL)
		return;
	const struct park clean = complete(w, job, park, &memory);
	/* If a handler has ended the transaction of a trial, the consumer is not registered any
	 * more. */
	if ((w->trial.is_on && inbox_try(w->session.inbox, &err) != RC_OK) ||
		inbox_park(w->session.inbox, &clean, &outcome, &rows, &err) != RC_OK)
		/* The session is lost, or the schema is another one: connect again in both cases.
		 */
		session_lost(w, &err);
	else
		job->outcome = conclude_stored(w, job, &clean, outcome, &rows);
}

void parking_store_unhandled(
	struct worker *w, struct job *job, enum park_state state, enum park_reason reason)
{
	struct park park = job_to_park(job);
	park.state = state;
	park.reason = reason;
	park.attempts = job->attempts - 1;
	parking_store(w, job, &park);
}

void parking_store_pieces(struct worker *w, struct job *job, const struct park *park)
{
	struct err err;
	if (inbox_park_end(w->session.inbox, &err) != RC_OK) {
		session_lost(w, &err);
		return;
	}
	FAULT("large-parked");
	job->outcome = conclude_answer(w, job, park, PARK_PARKED);
}

void parking_conclude_readmitted(struct worker *w, struct job *job, enum park_outcome answer)
{
	const struct park park = job_to_park(job);
	if (answer == PARK_MISMATCH)
		(void)conclude_answer(w, job, &park, answer);
	else if (answer == PARK_PRESENT)
		parking_note_deleted(w, job->route, park.key, park.message, 1);
	if (answer != PARK_PARKED)
		job->outcome = answer == PARK_BUSY ? OUTCOME_BUSY : OUTCOME_PRESENT;
}

void parking_refine(struct job *job, enum outcome outcome)
{
	if (job->outcome == OUTCOME_PARKED)
		job->outcome = outcome;
}

bool parking_store_all(struct worker *w, struct job *const *jobs, struct park *parks, size_t n)
{
	AUTO(free) enum park_outcome *outcomes = xcalloc(n, sizeof *outcomes);
	AUTO(free) struct park_memory *memory = xcalloc(n, sizeof *memory);
	AUTO(free) struct park_rows *rows = xcalloc(n, sizeof *rows);
	struct err err;
	bool is_done;
	for (size_t i = 0; i < n; i++)
		parks[i] = complete(w, jobs[i], &parks[i], &memory[i]);
	if (inbox_park_all(w->session.inbox, parks, n, outcomes, rows, &is_done, &err) != RC_OK) {
		session_lost(w, &err);
		is_done = false;
	}
	for (size_t i = 0; i < n; i++) {
		if (is_done)
			jobs[i]->outcome =
				conclude_stored(w, jobs[i], &parks[i], outcomes[i], &rows[i]);
		auto_park_memory(&memory[i]);
	}
	return is_done;
}
