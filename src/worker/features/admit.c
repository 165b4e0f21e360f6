/* SPDX-License-Identifier: MIT */
/* Reads the facts of a message by the consumer's rules, and parks the message if one is wrong. */
#include "worker/admit.h"

#include "base/clock.h"
#include "base/utf8.h"
#include "config/route.h"
#include "worker/order.h"
#include "worker/parking.h"
#include "worker/warning.h"

static void refuse(struct refusal *r, enum park_reason reason, const struct err *why)
{
	if (r->reason != PARK_NO_REASON)
		return;
	r->reason = reason;
	r->why = *why;
}

static void refuse_with(struct refusal *r, enum park_reason reason, const char *why)
{
	struct err err;
	(void)err_set(&err, RC_REJECT, "%s", why);
	refuse(r, reason, &err);
}

/* To ignore a message is to drop it, so there must be no doubt that this is meant. */
static void check_ignored(const struct config_consumer *c, const struct job *job, struct refusal *r)
{
	if (job->has_lease)
		refuse_with(r, PARK_UNKNOWN,
			"its route is ignore now, but its effect may have happened");
	else if (job->origin == ORIGIN_UNKNOWN && source_reads_routing_key(&c->route) &&
		route_is_pattern(job->route->name, true))
		refuse_with(r, PARK_NO_ROUTE,
			"it came by the default exchange, so its first routing key is not known: "
			"edit it, or add a route with the name of the queue");
	else if (job->parked != 0 && job->lane != LANE_URGENT)
		refuse_with(r, PARK_NO_ROUTE,
			"its route is ignore now: discard it, or give the route a handler and "
			"retry it");
}

/* Without a handler, nobody knows which rule makes its key. */
static void read_preliminary_key(struct worker *w, struct job *job)
{
	struct key_rule content = w->consumer->defaults.fingerprint;
	struct err ignored;
	content.kind = &w->consumer->route;
	job_add_preliminary_key(&w->jobs, job, &job->own_key);
	job->item.key = buf_bytes(&job->own_key);
	if (job->item.key.size != 0 &&
		!fingerprint_compute(&content, &job->message, &job->fingerprint, &ignored))
		fingerprint_of_unusable(&content, &job->message, &job->fingerprint);
}

/* A message with a lease must be completed, if necessary under its stored key. */
static void read_key(struct worker *w, struct job *job, struct refusal *r)
{
	struct err err;
	if (job->item.key.size == 0) {
		const enum key_result found = job_find_key(&w->jobs, job, &job->own_key, &err);
		if (found != KEY_OK && found != KEY_NONE && !job->has_lease)
			refuse(r, found == KEY_MISSING ? PARK_NO_KEY : PARK_UNUSABLE_KEY, &err);
		if (found != KEY_OK)
			return;
		job->item.key = buf_bytes(&job->own_key);
	}
	if (!job_find_fingerprint(&w->jobs, job, &job->fingerprint, &err) && !job->has_lease) {
		(void)err_ctx(&err, "fingerprint");
		refuse(r, PARK_UNUSABLE_KEY, &err);
	}
}

void admit_read(struct worker *w, struct job **jobs, size_t i, struct refusal *ret)
{
	struct job *job = jobs[i];
	const struct config_route *route = job->route;
	struct err err;
	ret->reason = PARK_NO_REASON;
	job->version = VERSION_NONE;
	if (job->origin == ORIGIN_INCOMPLETE) { /* it must not count as a correction */
		job->item.key = bytes_of(NULL, 0);
		refuse_with(ret, PARK_REJECTED,
			"it is a dead letter without the body or some headers of its message: "
			"discard it, and retry the message that its header inboxd-parked-id names");
		return;
	}

	if (route->is_ignored) {
		check_ignored(w->consumer, job, ret);
		if (ret->reason == PARK_NO_REASON)
			return;
	} else if (!job->has_handler) {
		(void)route_find(w->consumer, &job->message, &w->jobs.scratch, &err);
		refuse(ret, PARK_NO_ROUTE, &err);
	}
	if (job->has_handler)
		read_key(w, job, ret);
	else
		read_preliminary_key(w, job);
	if (!order_prepare(w->consumer, jobs, i, &err))
		refuse(ret, PARK_UNUSABLE_KEY, &err);
	if (job->has_handler && route->not_before.text != NULL &&
		!order_not_before(&route->not_before, &job->message, clock_unix_us() / 1000,
			&job->not_before_ms, &err))
		refuse(ret, PARK_UNUSABLE_KEY, &err);
	if (route->decodes_body && body_check(&job->message.body, &err) != RC_OK)
		refuse(ret,
			job->message.body.state == BODY_TOO_LARGE ? PARK_TOO_LARGE : PARK_REJECTED,
			&err);
	job->is_refused = ret->reason != PARK_NO_REASON;
}

/* It holds back its entity, because it is expected to run when it is corrected. */
static enum outcome park_refused(struct worker *w, const struct job *job, const struct refusal *r)
{
	struct park park = job_to_park(job);
	struct err ignored;
	char value[ROUTE_NAME_MAX + 4];
	park.state = PARK_STATE_FAILED;
	park.reason = r->reason;
	park.detail = r->why.text;
	if (r->reason == PARK_NO_ROUTE) {
		(void)route_find(w->consumer, &job->message, &w->jobs.scratch, &ignored);
		utf8_clean(buf_bytes(&w->jobs.scratch), value, sizeof value);
		park.route = value;
	} else if (job->parked != 0) {
		park.attempts = job->attempts;
	}
	return parking_store(w, job, &park);
}

bool admit_decide(struct worker *w, struct job **jobs, size_t i, const struct refusal *refusal)
{
	struct job *job = jobs[i];
	if (refusal->reason != PARK_NO_REASON) {
		job->outcome =
			order_is_early(jobs, i) ? OUTCOME_AGAIN : park_refused(w, job, refusal);
		job->is_left_out = true;
		return false;
	}
	if (job->has_handler) {
		if (w->consumer->reads_routing_key)
			warning_note_origin(w, job, false);
		return true;
	}
	/* It is ignored.  It needs a transaction only to move the offset of a stream, or to delete
	 * its parked row. */
	job->is_already_done = true;
	if (job->parked != 0 || job->item.offsets.to != 0 || w->trial.is_on)
		return true;
	job_count(&w->jobs, job->route, STATS_ignored);
	job->outcome = OUTCOME_IGNORED;
	job->is_left_out = true;
	return false;
}
