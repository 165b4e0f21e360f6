/* SPDX-License-Identifier: MIT */
/* A message that fails here is parked without a key, and holds no other one back, unless it
 * lacks only its route. */
#include "worker/admit.h"

#include "base/fd.h"
#include "base/utf8.h"
#include "worker/delay.h"
#include "worker/order.h"
#include "worker/parking.h"

static bool refuse(
	struct worker *w, struct job *job, enum park_reason reason, const struct err *err)
{
	job->outcome = parking_store_unkeyed(w, job, reason, err->text);
	job->is_left_out = true;
	return false;
}

static void add_preliminary_key(struct worker *w, struct job *job, struct buf *out)
{
	AUTO(buf) struct buf key = {0};
	struct key_rule content = job->route->fingerprint;
	struct err ignored;
	content.kind = &job->route->route;
	if (job_find_key(&w->jobs, job, &key, &ignored) != KEY_OK ||
		!fingerprint_compute(&content, &job->message, &job->fingerprint, &ignored))
		return;
	key_add_preliminary(buf_bytes(&key), out);
}

/* It holds back its entity, because it is expected to run when its route is there. */
static bool refuse_unrouted(struct worker *w, struct job *jobs, size_t i)
{
	struct job *job = &jobs[i];
	struct err why, ignored;
	char value[ROUTE_NAME_MAX + 4];
	(void)order_prepare(w->consumer, jobs, i, &ignored);
	(void)route_find(w->consumer, &job->message, &w->jobs.scratch, &why);
	utf8_clean(buf_bytes(&w->jobs.scratch), value, sizeof value);
	AUTO(buf) struct buf key = {0};
	if (job->parked == 0)
		add_preliminary_key(w, job, &key);
	struct park park = job_to_park(job);
	park.key = buf_bytes(&key);
	park.route = value;
	park.state = PARK_STATE_FAILED;
	park.reason = PARK_NO_ROUTE;
	park.detail = why.text;
	job->outcome = order_is_early(jobs, job) ? OUTCOME_AGAIN : parking_store(w, job, &park);
	job->is_left_out = true;
	return false;
}

/* It needs a transaction only to move the offset of a stream, or to delete its parked row. */
static bool ignore(struct worker *w, struct job *job)
{
	struct err err;
	if (job->has_lease) {
		(void)err_set(&err, RC_REJECT,
			"its route is ignore now, but its effect may have happened");
		return refuse(w, job, PARK_UNKNOWN, &err);
	}
	job->version = VERSION_NONE;
	job->is_already_done = true;
	if (job->parked != 0 || job->item.offsets.to != 0 || w->trial.is_on)
		return true;
	job_count(&w->jobs, job->route, STATS_ignored);
	job->outcome = OUTCOME_IGNORED;
	job->is_left_out = true;
	return false;
}

bool admit(struct worker *w, struct job *jobs, size_t i)
{
	struct job *job = &jobs[i];
	struct err err;
	if (!job->has_handler)
		return job->route->as_route.is_ignored ? ignore(w, job)
						       : refuse_unrouted(w, jobs, i);
	if (!order_prepare(w->consumer, jobs, i, &err) || !delay_prepare(job->route, job, &err))
		return refuse(w, job, PARK_UNUSABLE_KEY, &err);
	if (job->route->decodes_body && body_check(&job->message.body, &err) != RC_OK)
		return refuse(w, job,
			job->message.body.state == BODY_TOO_LARGE ? PARK_TOO_LARGE : PARK_REJECTED,
			&err);
	return true;
}

bool admit_fingerprint(struct worker *w, struct job *job)
{
	struct err err;
	buf_clear(&job->fingerprint);
	if (job->item.key.size == 0 || job_find_fingerprint(&w->jobs, job, &job->fingerprint, &err))
		return true;
	(void)err_ctx(&err, "fingerprint");
	return refuse(w, job, PARK_UNUSABLE_KEY, &err);
}
