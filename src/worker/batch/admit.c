/* SPDX-License-Identifier: MIT */
/* Admits a message: reads its key, its fingerprint and what the stages need, and parks it if one is
 * invalid.  Deliveries, retries, dry runs and messages parked under other rules are all admitted.
 *
 * A check that guards against doubtful input applies only while a message is new.  A message that
 * was_accepted fails only if it lacks what it needs to run, because an earlier release may have
 * stored it without that check.  See docs/testing.md. */
#include "worker/batch/batch.h"

#include "base/utf8.h"
#include "config/route.h"
#include "worker/state/parking.h"
#include "worker/state/warnings.h"

static void refuse_with(struct refusal *r, enum park_reason reason, const char *why)
{
	struct err err;
	(void)err_set(&err, RC_REJECT, "%s", why);
	refusal_add(r, reason, &err);
}

/* An ignored message is dropped, so it is parked instead if ignoring it may be a mistake. */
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
	else if (job->row.id != 0 && job->lane != LANE_URGENT)
		refuse_with(r, PARK_NO_ROUTE,
			"its route is ignore now: discard it, or give the route a handler and "
			"retry it");
}

/* The key rule depends on the route, so a message without a route gets a preliminary key. */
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
			refusal_add(
				r, found == KEY_MISSING ? PARK_NO_KEY : PARK_UNUSABLE_KEY, &err);
		if (found != KEY_OK)
			return;
		job->item.key = buf_bytes(&job->own_key);
	}
	if (!job_find_fingerprint(&w->jobs, job, &job->fingerprint, &err) && !job->has_lease) {
		(void)err_ctx(&err, "fingerprint");
		refusal_add(r, PARK_UNUSABLE_KEY, &err);
	}
}

void admit_read(struct worker *w, struct job **jobs, size_t i, struct refusal *ret)
{
	struct job *job = jobs[i];
	const struct config_route *route = job->route;
	struct err err;
	ret->reason = PARK_NO_REASON;
	job->version = VERSION_NONE;
	/* With its key, an incomplete dead letter would count as a correction of its message. */
	if (!job->was_accepted && job->origin == ORIGIN_INCOMPLETE) {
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
		refusal_add(ret, PARK_NO_ROUTE, &err);
	}
	if (!job->has_handler)
		read_preliminary_key(w, job);
	else if (!job->is_key_given)
		read_key(w, job, ret);
	RUN_STAGES(w, admit, jobs, i, ret);
	if (route->decodes_body && body_check(&job->message.body, &err) != RC_OK)
		refusal_add(ret,
			job->message.body.state == BODY_TOO_LARGE ? PARK_TOO_LARGE : PARK_REJECTED,
			&err);
	job->is_refused = ret->reason != PARK_NO_REASON;
}

/* A refused message holds back its entity, because it is expected to run when it is corrected. */
static void park_refused(struct worker *w, struct job *job, const struct refusal *r)
{
	struct park park = job_to_park(job);
	struct err ignored;
	char value[ROUTE_NAME_MAX + 4];
	park.state = PARK_STATE_FAILED;
	park.is_refused = true;
	park.reason = r->reason;
	park.detail = r->why.text;
	if (r->reason == PARK_NO_ROUTE) {
		(void)route_find(w->consumer, &job->message, &w->jobs.scratch, &ignored);
		utf8_clean(buf_bytes(&w->jobs.scratch), value, sizeof value);
		park.route = value;
	} else if (job->row.id != 0) {
		park.attempts = job->attempts;
	}
	parking_store(w, job, &park);
}

bool admit_decide(struct worker *w, struct job **jobs, size_t i, const struct refusal *refusal)
{
	struct job *job = jobs[i];
	if (refusal->reason != PARK_NO_REASON) {
		if (!order_is_early(jobs, i))
			park_refused(w, job, refusal);
		job->is_left_out = true;
		return false;
	}
	if (job->has_handler) {
		warning_note_origin(w, job, false);
		return true;
	}
	/* An ignored message needs a transaction only to move the offset of a stream, or to delete
	 * its parked row. */
	job->is_already_done = true;
	if (!job_is_delivery(w, job) || job->item.offsets.to != 0)
		return true;
	job_ignore(&w->jobs, job);
	job->is_left_out = true;
	return false;
}
