/* SPDX-License-Identifier: MIT */
/* Which messages of a transaction may run.  The consumer sends a message only together with all
 * older ones of its entity, or of its stream, that are not settled.  So one rule keeps the order: a
 * message that this transaction does not finish holds back the younger ones. */
#include "worker/features/stages.h"

#include "worker/state/parking.h"

static bool read_entity(
	const struct config_consumer *c, struct job **jobs, size_t i, struct err *err)
{
	struct job *job = jobs[i];
	struct buf *name = &job->own_entity.name;
	if (!order_entity(&c->order, &job->message, name, err))
		return false;
	while (i != 0 && !bytes_equal(buf_bytes(&jobs[i - 1]->own_entity.name), buf_bytes(name)))
		i--;
	job->entity = i != 0 ? jobs[i - 1]->entity : &job->own_entity;
	return c->order.version.text == NULL ||
		order_version(&c->order, &job->message, &job->version, err);
}

void order_admit(struct worker *w, struct job **jobs, size_t i, struct refusal *refusal)
{
	struct err err;
	if (!read_entity(w->consumer, jobs, i, &err))
		refusal_add(refusal, PARK_UNUSABLE_KEY, &err);
}

bool order_has_older(struct job **jobs, const struct job *job)
{
	for (; job->entity != NULL && *jobs != job; jobs++)
		if ((*jobs)->entity == job->entity && !outcome_traits[(*jobs)->outcome].settles)
			return true;
	return false;
}

bool order_is_early(struct job **jobs, size_t i)
{
	const bool is_of_stream = jobs[i]->item.offsets.to != 0;
	return order_has_older(jobs, jobs[i]) ||
		(is_of_stream && i != 0 && !outcome_traits[jobs[i - 1]->outcome].settles);
}

/* A resend from before `order` was set is recognized by its key alone. */
enum resend_match order_match_cause(const struct job_context *context, const struct job *job)
{
	const struct config_consumer *c = context->consumer;
	const enum resend_match match = resend_match_entity(c->identity,
		buf_bytes(&context->shards), job->route->name, &c->order, &job->message);
	return match == RESEND_UNRELATED && resend_has_key(job->item.key, &job->message.props)
		? RESEND_SAME_ROUTE
		: match;
}

static int64_t place_of(const struct job *job)
{
	return job->row.id != 0 ? job->row.place : PLACE_OF_DELIVERY;
}

/* Without a key, the message may be a copy of the one that has this version. */
static enum turn turn_at_same_version(const struct job_context *context, const struct job *job)
{
	const struct config_consumer *c = context->consumer;
	if (c->same_version == SAME_VERSION_RUN || job->replay.id != 0 ||
		order_match_cause(context, job) != RESEND_UNRELATED)
		return TURN_NOW;
	if (c->same_version == SAME_VERSION_SKIP || job->item.key.size == 0)
		return TURN_SAME;
	return job->row.id == 0 || job->row.place > job->entity->place ? TURN_NOW : TURN_STALE;
}

/* offset: of the stream, after the older messages of the transaction. */
static enum turn turn_of(
	const struct job_context *context, const struct job *job, uint64_t offset, bool is_held)
{
	const struct offsets *at = &job->item.offsets;
	const struct entity *e = job->entity;
	if (is_held)
		return TURN_LATER;
	if (at->to != 0 && (offset == OFFSET_UNKNOWN || offset < at->from))
		return TURN_BUSY;
	if (at->to != 0 && offset >= at->to)
		return TURN_PASSED;
	if (job->claim->state == CLAIM_BUSY || job->row.is_refused || job_is_barred(job))
		return TURN_BUSY;
	const enum turn by_deadline = job_turn_by_deadline(job);
	if (by_deadline != TURN_NOW)
		return by_deadline;
	if (e == NULL || job->claim->state == CLAIM_EXISTS)
		return TURN_NOW;
	if (e->state != ENTITY_FREE)
		return e->state == ENTITY_BEHIND ? TURN_BEHIND : TURN_BUSY;
	const int age = job->version != VERSION_NONE ? order_compare(job->version, e->version) : 1;
	if (age == 0)
		return turn_at_same_version(context, job);
	return age < 0 && !job->replay.runs_stale ? TURN_STALE : TURN_NOW;
}

/* Whether younger messages may go on.  A message that is parked after the commit is in nobody's
 * way, except in a stream: its offset must not pass a message that is stored nowhere. */
static bool lets_pass(const struct job *job, bool has_run)
{
	bool is_of_stream = job->item.offsets.to != 0;
	if (job->is_left_out)
		return outcome_traits[job->outcome].settles;
	switch (job->turn) {
	case TURN_NOW:
		if (job->claim->state == CLAIM_EXISTS)
			return !is_of_stream || job->claim->is_known;
		return !has_run || job->claim->is_handled;
	case TURN_BEHIND:
		return !is_of_stream;
	case TURN_STALE:
	case TURN_SAME:
	case TURN_EXPIRED:
	case TURN_PASSED:
		return true;
	case TURN_BUSY:
	case TURN_LATER:
		break;
	}
	return false;
}

/* offset: the stored one of a stream.  With has_run, returns the position that was reached, or 0.
 */
static struct position decide(const struct job_context *context, struct job **jobs, size_t n,
	uint64_t offset, bool has_run)
{
	const struct message *last = NULL;
	bool is_stream_held = false;
	JOBS_EACH (job, jobs, n) {
		if (job->entity == NULL)
			continue;
		job->entity->is_held = false;
		job->entity->version = job->entity->committed;
		job->entity->place = job->entity->committed_place;
	}
	JOBS_EACH (job, jobs, n) {
		struct entity *e = job->entity;
		bool is_held = is_stream_held || (e != NULL && e->is_held);
		if (!job->is_left_out && (!has_run || is_held))
			job_set_turn(job, turn_of(context, job, offset, is_held));
		if (!lets_pass(job, has_run)) {
			is_stream_held = job->item.offsets.to != 0;
			if (e != NULL)
				e->is_held = true;
		} else if (!job->is_left_out && job->turn != TURN_PASSED) {
			offset = job->item.offsets.to;
			last = offset != 0 && has_run ? &job->item.message : NULL;
			if (e != NULL && job->turn == TURN_NOW &&
				job->claim->state != CLAIM_EXISTS && job->version != VERSION_NONE &&
				!(job->replay.runs_stale &&
					order_compare(job->version, e->version) < 0)) {
				e->version = job->version;
				e->place = place_of(job);
			}
			if (e != NULL && e->has_roused) /* The roused messages are next. */
				e->is_held = true;
		}
	}
	return last != NULL ? (struct position){offset, order_mark(last)} : (struct position){0};
}

void order_before_claim(struct worker *w, struct job **jobs, size_t n, struct tx *tx)
{
	(void)w, (void)n;
	tx->stream.is_on = jobs[0]->item.offsets.to != 0;
}

void order_after_claim(struct worker *w, struct job **jobs, size_t n, struct tx *tx)
{
	(void)decide(&w->jobs, jobs, n, tx->stream.stored, false);
}

void order_before_commit(struct worker *w, struct job **jobs, size_t n, struct tx *tx)
{
	tx->stream.reached = decide(&w->jobs, jobs, n, tx->stream.stored, true);
}

/* ---- after the transaction ------------------------------------------------------------------- */

/* Skipping a message with the same version is a warning only if the inbox shows that it is not a
 * copy. */
static void note_stale(struct worker *w, struct job *job)
{
	static const char same[] = "a message was skipped: another one of its entity had the same "
				   "version; if both matter, set order.same_version: latest";
	static const char timeout[] = "a timeout was skipped: its entity has a newer version";
	job_count(&w->jobs, job->route, STATS_stale);
	if (resend_is_timeout(&job->message.props) && job->replay.id == 0) {
		stats_set_error(w->slot, "%s", timeout);
		job_log(L_WARNING, "stale_timeout", job, timeout,
			"if it must run all the same, send it to a consumer without order.version");
		return;
	}
	if (job->turn == TURN_STALE || w->consumer->dedup != DEDUP_INBOX ||
		job->item.key.size == 0) {
		job_log(job->row.id != 0 || log_is_interactive() ? L_INFO : L_DEBUG, "stale", job,
			"its entity has this version or a newer one", NULL);
		return;
	}
	job_count(&w->jobs, job->route, STATS_same_version);
	stats_set_error(w->slot, "%s", same);
	job_log(L_WARNING, "same_version", job, same, NULL);
}

void order_at_outcome(struct worker *w, struct job **jobs, size_t i)
{
	struct job *job = jobs[i];
	switch (job->turn) {
	case TURN_NOW:
	case TURN_LATER:
	case TURN_EXPIRED:
		break;
	case TURN_BUSY:
		if (job->entity != NULL && job->entity->state == ENTITY_MOVING)
			job_offer_again(job, OUTCOME_FOLLOWS);
		break;
	case TURN_STALE:
	case TURN_SAME:
		note_stale(w, job);
		break;
	case TURN_BEHIND:
		if (!order_has_older(jobs, job))
			parking_store_unhandled(w, job, PARK_STATE_WAITING, PARK_BEHIND);
		break;
	case TURN_PASSED:
		job_count(&w->jobs, job->route, STATS_duplicates_redelivered);
		break;
	}
}

/* Versions keep the order by themselves, unless an effect may be there without its version.  A
 * debounced message is found by its entity.  One that waits for its group would be stale if another
 * worker took the next version. */
void order_at_parking(const struct worker *w, const struct job *job, struct park *park)
{
	const bool needs_entity = park->reason == PARK_GROUP || park->reason == PARK_BEHIND ||
		park->reason == PARK_WAIT || job->replay.runs_stale ||
		(job->route->debounce.quiet_ms != 0 && !job->is_refused);
	const bool may_have_effect = job->has_lease ||
		((traits_of(w, job)->has_perform || job->route->commit == COMMIT_REAL) &&
			!job->is_refused && !park_is_untried(park));
	if (!needs_entity && !may_have_effect)
		park->entity = bytes_of(NULL, 0);
}
