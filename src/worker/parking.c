/* SPDX-License-Identifier: MIT */
/* Parks messages: one that is whole, or one whose body comes in pieces. */
#include "worker/session.h"

#include "base/fault.h"
#include "base/fd.h"
#include "base/utf8.h"
#include "worker/outcome.h"

#include <assert.h>

struct park worker_park_of(const struct job *job)
{
	return (struct park){
		.message = &job->item.message,
		.key = job->item.key,
		.fingerprint = buf_bytes(&job->fingerprint),
		.entity = buf_bytes(&job->own_entity.name),
		.offsets = job->item.offsets,
		.crashes = job->item.crashes,
		.parked = job->parked,
		.parked_token = job->parked_token,
	};
}

/* ---- what was parked ------------------------------------------------------------------------- */

static bool is_state(const struct park *park, const char *state)
{
	return park->state != NULL && strcmp(park->state, state) == 0;
}

static bool is_near_limit(const struct park *park)
{
	return strcmp(park->reason, park_reason_name(PARK_REDELIVERED)) == 0;
}

static void count_parked(struct worker *w, const struct park *park)
{
	enum stats_counter c = STATS_failed;
	if (is_state(park, "waiting"))
		c = is_near_limit(park) ? STATS_near_limit : STATS_retried;
	for (enum park_reason r = PARK_NO_KEY; r <= PARK_UNDECODABLE; r++)
		if (strcmp(park->reason, park_reason_name(r)) == 0)
			c = STATS_rejected;
	stats_add(w->slot, c, 1);
}

static void log_parked(struct worker *w, const struct park *park, const char *event,
	const char *reason, const char *detail)
{
	enum log_level level = L_INFO;
	if (is_state(park, "failed") || strcmp(reason, "mismatch") == 0)
		level = L_WARNING;
	else if (is_near_limit(park))
		level = L_DEBUG; /* after a lost connection there may be thousands */
	worker_log(w->is_trial ? L_DEBUG : level, event, park->key, park->message, park->attempts,
		reason, detail);
}

/* For inboxctl status and the span.  A handler's own words may quote the message, so they are left
 * out. */
static void note_error(struct worker *w, const struct job *job, const struct park *park)
{
	bool is_crash = strcmp(park->reason, park_reason_name(PARK_CRASHED)) == 0 ||
		strcmp(park->reason, park_reason_name(PARK_TIMED_OUT)) == 0;
	bool has_sqlstate = park->sqlstate != NULL && park->sqlstate[0] != '\0';
	if (is_near_limit(park))
		return;
	span_fail(job->span, bytes_str(has_sqlstate ? park->sqlstate : park->reason));
	if (has_sqlstate)
		stats_set_error(w->slot, "a message was parked as %s: %s, SQLSTATE %s", park->state,
			db_error_name(park->sqlstate), park->sqlstate);
	else
		stats_set_error(w->slot, "a message was parked as %s: %s", park->state,
			is_crash ? park->detail : park->reason);
}

void worker_note_unresolved(struct worker *w)
{
	stats_add(w->slot, STATS_unresolved, 1);
	stats_set_error(
		w->slot, "a message was parked as unresolved: its effect may have happened");
}

/* It has not failed, so the error of the message before it stays in the status. */
static enum outcome conclude_behind(struct worker *w, const struct park *park)
{
	stats_add(w->slot, STATS_behind, park->parked == 0);
	log_parked(w, park, "parked", park->reason, "an older message of its entity is parked");
	return OUTCOME_BEHIND;
}

/* The outcome of the delivery; counts and logs it. */
static enum outcome conclude(
	struct worker *w, const struct job *job, const struct park *park, enum park_outcome outcome)
{
	switch (outcome) {
	case PARK_PARKED:
		worker_succeeded(w);
		if (strcmp(park->reason, "behind") == 0)
			return conclude_behind(w, park);
		count_parked(w, park);
		note_error(w, job, park);
		if (!is_state(park, "waiting"))
			w->has_outbox_rows = true;
		else if (park->delay_ms < w->next_due_ms)
			w->next_due_ms = park->delay_ms;
		log_parked(w, park, "parked", park->reason,
			park->summary != NULL ? park->summary : park->detail);
		return OUTCOME_PARKED;
	case PARK_MISMATCH:
		span_fail(job->span, bytes_str("mismatch"));
		w->has_outbox_rows = true;
		stats_add(w->slot, STATS_mismatches, 1);
		stats_set_error(w->slot,
			"a message was parked as mismatch: its key is known with other content");
		log_parked(w, park, "parked", "mismatch", "the key is known with other content");
		return OUTCOME_PARKED;
	case PARK_UNRESOLVED:
		span_fail(job->span, bytes_str("unresolved"));
		worker_note_unresolved(w);
		log_parked(w, park, "unresolved", park->reason,
			park->summary != NULL ? park->summary : park->detail);
		return OUTCOME_PARKED;
	case PARK_DUPLICATE:
	case PARK_PRESENT:
	case PARK_DROPPED:
		if (park->parked == 0)
			stats_add(w->slot,
				outcome_duplicate_cause(
					job->item.flags, park->message->redelivered),
				1);
		return outcome == PARK_DUPLICATE ? OUTCOME_DUPLICATE : OUTCOME_PRESENT;
	case PARK_REVIVED:
		w->next_due_ms = 0;
		stats_add(w->slot, STATS_retried, 1);
		log_parked(w, park, "revived", "sent_again", NULL);
		return OUTCOME_PARKED_DUE;
	case PARK_BUSY:
		return OUTCOME_BUSY;
	case PARK_AGAIN:
	case PARK_FAILED:
		break;
	}
	return OUTCOME_AGAIN;
}

enum outcome worker_park(struct worker *w, const struct job *job, const struct park *park)
{
	struct err err;
	enum park_outcome outcome;
	struct park clean = *park;
	char detail[1024];

	if (w->db == NULL)
		return OUTCOME_AGAIN;
	utf8_clean(bytes_str(park->detail != NULL ? park->detail : ""), detail, sizeof detail);
	clean.detail = detail;
	/* Versions keep the order by themselves, unless an effect may be there without its version.
	 */
	if (w->consumer->order.version.text != NULL && !host_traits(w->host)->has_perform &&
		strcmp(park->reason, "behind") != 0)
		clean.entity = bytes_of(NULL, 0);
	/* If a handler has ended the transaction of a trial, the consumer is not registered any
	 * more. */
	if ((w->is_trial && inbox_try(&w->inbox, &err) != RC_OK) ||
		inbox_park(&w->inbox, &clean, &outcome, NULL, &err) != RC_OK ||
		(outcome == PARK_DUPLICATE && w->consumer->reply &&
			inbox_answer_again(&w->inbox, park, &err) != RC_OK)) {
		/* The session is lost, or the schema is another one: connect again in both cases.
		 */
		worker_lost(w, &err);
		return OUTCOME_AGAIN;
	}
	FAULT("parked");
	return conclude(w, job, &clean, outcome);
}

enum outcome worker_park_unkeyed(
	struct worker *w, const struct job *job, enum park_reason reason, const char *detail)
{
	struct park park = worker_park_of(job);
	park.key = park.entity = bytes_of(NULL, 0);
	park.state = "failed";
	park.reason = park_reason_name(reason);
	park.detail = detail;
	park.attempts = job->parked != 0 ? job->attempts : 0;
	return worker_park(w, job, &park);
}

/* ---- what the consumer asks for -------------------------------------------------------------- */

/* TO_PARK or TO_PARK_BEGIN.  park points to the frame and to the rest of this. */
struct request {
	struct job job;
	enum park_reason reason;
	char detail[1024];
	struct park park;
};

/* After a crash the message waits for its next attempt, if it has one; all others fail. */
static void request_read(const struct worker *w, struct bytes frame, struct request *ret)
{
	struct reader r = reader_of(frame);
	ret->job = (struct job){0};
	ret->reason = (enum park_reason)reader_u8(&r);
	utf8_clean(short_decode(&r), ret->detail, sizeof ret->detail);
	bool ok = item_decode(&r, &ret->job.item);
	assert(ok && ret->reason < PARK_REASON_COUNT); /* our own consumer encoded it */
	ret->park = (struct park){
		.message = &ret->job.item.message,
		.key = ret->job.item.key,
		.offsets = ret->job.item.offsets,
		.state = "failed",
		.reason = park_reason_name(ret->reason),
		.detail = ret->detail,
	};
	if (ret->reason == PARK_CRASHED || ret->reason == PARK_TIMED_OUT) {
		ret->park.crashes = ret->job.item.crashes;
		outcome_dispose_crash(w->consumer, ret->job.item.crashes, random_u32(), &ret->park);
	}
}

static void answer(struct worker *w, struct request *r, enum outcome outcome)
{
	r->job.outcome = outcome;
	worker_answer(w, &r->job, 1);
	job_done(&r->job);
}

void parking_run(struct worker *w, struct bytes payload)
{
	AUTO(buf) struct buf fingerprint = {0}, entity = {0};
	struct request r;
	struct err err;

	FAULT("parking-read");
	request_read(w, payload, &r);
	job_begin(w, &r.job);
	r.park.key = r.job.item.key;
	if (r.park.key.size != 0 &&
		!fingerprint_compute(&w->fingerprint, &r.job.message, &fingerprint, &err))
		r.park.key = bytes_of(NULL, 0);
	r.park.fingerprint = buf_bytes(&fingerprint);
	if (w->consumer->order.entity.text != NULL &&
		order_entity(&w->consumer->order, &r.job.message, &entity, &err))
		r.park.entity = buf_bytes(&entity);
	enum outcome outcome = worker_park(w, &r.job, &r.park);
	/* Once for each crash, however often the parking has to be repeated. */
	bool is_first = outcome == OUTCOME_PARKED || outcome == OUTCOME_DUPLICATE ||
		outcome == OUTCOME_PRESENT;
	if (is_first && r.reason == PARK_CRASHED)
		stats_add(w->slot, STATS_crashed, 1);
	if (is_first && r.reason == PARK_TIMED_OUT)
		stats_add(w->slot, STATS_timed_out, 1);
	answer(w, &r, outcome);
}

/* ---- a body in pieces ------------------------------------------------------------------------ */

void parking_begin(struct worker *w, struct bytes payload)
{
	struct request r;
	struct err err;
	buf_clear(&w->large.frame);
	buf_add(&w->large.frame, payload.data, payload.size);
	request_read(w, payload, &r);
	if (w->db == NULL)
		return;
	if (inbox_park_begin(&w->inbox, &r.park, &w->large.park, &err) != RC_OK)
		worker_lost(w, &err);
	else
		w->large.is_open = w->large.park.id != 0;
}

/* If the session was lost, the rest of the body is ignored, and the consumer sends it again. */
void parking_piece(struct worker *w, struct bytes piece)
{
	struct err err;
	FAULT("piece-read");
	if (w->large.is_open && inbox_park_piece(&w->inbox, &w->large.park, piece, &err) != RC_OK)
		worker_lost(w, &err);
}

static enum outcome end_large(struct worker *w, struct request *r)
{
	struct err err;
	if (!w->large.is_open)
		return OUTCOME_AGAIN;
	if (inbox_park_end(&w->inbox, &err) != RC_OK) {
		worker_lost(w, &err);
		return OUTCOME_AGAIN;
	}
	FAULT("large-parked");
	r->park.key = bytes_of(NULL, 0); /* it was parked without */
	return conclude(w, &r->job, &r->park, PARK_PARKED);
}

static void close_large(struct worker *w)
{
	w->large.is_open = false;
	buf_done(&w->large.frame);
}

void parking_end(struct worker *w, struct bytes nothing)
{
	struct request r;
	(void)nothing;
	if (w->large.frame.size == 0)
		return;
	request_read(w, buf_bytes(&w->large.frame), &r);
	job_begin(w, &r.job);
	answer(w, &r, end_large(w, &r));
	close_large(w);
}

void parking_abort(struct worker *w, struct bytes nothing)
{
	struct err err;
	(void)nothing;
	if (w->large.is_open && inbox_rollback(&w->inbox, &err) != RC_OK)
		worker_lost(w, &err);
	close_large(w);
}
