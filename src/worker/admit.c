/* SPDX-License-Identifier: MIT */
/* A message that fails here is parked without a key, and holds no other one back. */
#include "worker/admit.h"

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

bool admit(struct worker *w, struct job *jobs, size_t i)
{
	struct job *job = &jobs[i];
	struct err err;
	if (!order_prepare(w->consumer, jobs, i, &err) || !delay_prepare(w->consumer, job, &err))
		return refuse(w, job, PARK_UNUSABLE_KEY, &err);
	if (w->consumer->decodes_body && body_check(&job->message.body, &err) != RC_OK)
		return refuse(w, job,
			job->message.body.state == BODY_TOO_LARGE ? PARK_TOO_LARGE : PARK_REJECTED,
			&err);
	return true;
}

bool admit_fingerprint(struct worker *w, struct job *job)
{
	struct err err;
	buf_clear(&job->fingerprint);
	if (job->item.key.size == 0 ||
		fingerprint_compute(&w->jobs.fingerprint, &job->message, &job->fingerprint, &err))
		return true;
	(void)err_ctx(&err, "fingerprint");
	return refuse(w, job, PARK_UNUSABLE_KEY, &err);
}
