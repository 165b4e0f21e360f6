/* SPDX-License-Identifier: MIT */
/* Which messages of a transaction may run.  The consumer sends a message only together with all
 * older ones of its entity, or of its stream, that are not settled.  So one rule keeps the order: a
 * message that this transaction does not finish holds back the younger ones. */
#include "worker/features/features.h"

bool order_prepare(const struct config_consumer *c, struct job **jobs, size_t i, struct err *err)
{
	struct job *job = jobs[i];
	struct buf *name = &job->own_entity.name;
	job->version = VERSION_NONE;
	if (c->order.entity.text == NULL)
		return true;
	if (!order_entity(&c->order, &job->message, name, err))
		return false;
	while (i != 0 && !bytes_equal(buf_bytes(&jobs[i - 1]->own_entity.name), buf_bytes(name)))
		i--;
	job->entity = i != 0 ? jobs[i - 1]->entity : &job->own_entity;
	return c->order.version.text == NULL ||
		order_version(&c->order, &job->message, &job->version, err);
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
enum resend_match order_match_cause(const struct config_consumer *c, const struct job *job)
{
	const enum resend_match match =
		resend_match_entity(c->identity, job->route->name, &c->order, &job->message);
	return match == RESEND_UNRELATED && resend_has_key(job->item.key, &job->message.props)
		? RESEND_SAME_ROUTE
		: match;
}

/* offset: of the stream, after the older messages of the transaction. */
static enum turn turn_of(
	const struct config_consumer *c, const struct job *job, uint64_t offset, bool is_held)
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
	if (e == NULL || job->claim->state == CLAIM_EXISTS)
		return TURN_NOW;
	if (e->state != ENTITY_FREE)
		return e->state == ENTITY_BEHIND ? TURN_BEHIND : TURN_BUSY;
	const int age = job->version != VERSION_NONE ? order_compare(job->version, e->version) : 1;
	if (age == 0)
		return c->same_version == SAME_VERSION_RUN || job->replay.id != 0 ||
				order_match_cause(c, job) != RESEND_UNRELATED
			? TURN_NOW
			: TURN_SAME;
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
	case TURN_PASSED:
		return true;
	case TURN_BUSY:
	case TURN_LATER:
		break;
	}
	return false;
}

/* Tells the commit what to do with the claim of a message whose handler does not run. */
static void set_turn(struct job *job, enum turn turn)
{
	job->turn = turn;
	if (turn == TURN_NOW)
		return;
	job->claim->is_handled = turn == TURN_STALE || turn == TURN_SAME;
	if (job->claim->state == CLAIM_EXISTS)
		job->claim->state = CLAIM_BUSY;
}

/* offset: the stored one of a stream.  With has_run, returns the position that was reached, or 0.
 */
static struct position decide(
	const struct config_consumer *c, struct job **jobs, size_t n, uint64_t offset, bool has_run)
{
	const struct message *last = NULL;
	bool is_stream_held = false;
	JOBS_EACH (job, jobs, n) {
		if (job->entity == NULL)
			continue;
		job->entity->is_held = false;
		job->entity->version = job->entity->committed;
	}
	JOBS_EACH (job, jobs, n) {
		struct entity *e = job->entity;
		bool is_held = is_stream_held || (e != NULL && e->is_held);
		if (!job->is_left_out && (!has_run || is_held))
			set_turn(job, turn_of(c, job, offset, is_held));
		if (!lets_pass(job, has_run)) {
			is_stream_held = job->item.offsets.to != 0;
			if (e != NULL)
				e->is_held = true;
		} else if (!job->is_left_out && job->turn != TURN_PASSED) {
			offset = job->item.offsets.to;
			last = offset != 0 && has_run ? &job->item.message : NULL;
			if (e != NULL && job->turn == TURN_NOW &&
				job->claim->state != CLAIM_EXISTS &&
				!(job->replay.runs_stale &&
					order_compare(job->version, e->version) < 0))
				e->version = job->version;
		}
	}
	return last != NULL ? (struct position){offset, order_mark(last)} : (struct position){0};
}

void order_after_claim(const struct config_consumer *c, struct job **jobs, size_t n, struct tx *tx)
{
	if (config_is_ordered(c))
		(void)decide(c, jobs, n, tx->stream.stored, false);
}

void order_before_commit(
	const struct config_consumer *c, struct job **jobs, size_t n, struct tx *tx)
{
	if (config_is_ordered(c))
		tx->stream.reached = decide(c, jobs, n, tx->stream.stored, true);
}
