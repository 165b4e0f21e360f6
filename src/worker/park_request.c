/* SPDX-License-Identifier: MIT */
/* Reads the request, and parks a message that is whole. */
#include "worker/park_request.h"

#include "base/fault.h"
#include "base/fd.h"
#include "base/utf8.h"
#include "worker/admit.h"
#include "worker/answer.h"
#include "worker/outcome.h"
#include "worker/parking.h"

#include <assert.h>

void park_request_read(struct bytes frame, struct park_request *ret)
{
	struct reader r = reader_of(frame);
	ret->job = (struct job){0};
	const enum park_reason reason = (enum park_reason)reader_u8(&r);
	utf8_clean(short_decode(&r), ret->detail, sizeof ret->detail);
	bool ok = item_decode(&r, &ret->job.item);
	assert(ok && reason < PARK_REASON_COUNT); /* our own consumer encoded it */
	ret->park = (struct park){
		.message = &ret->job.item.message,
		.key = ret->job.item.key,
		.offsets = ret->job.item.offsets,
		.state = PARK_STATE_FAILED,
		.reason = reason,
		.detail = ret->detail,
	};
}

void park_request_answer(struct worker *w, struct park_request *r, enum outcome outcome)
{
	r->job.outcome = outcome;
	answer_outcomes(w, &(struct job *){&r->job}, 1);
	job_done(&r->job);
}

void park_request_run(struct worker *w, struct bytes payload)
{
	struct park_request r;
	struct refusal ignored; /* the consumer's reason counts */

	FAULT("parking-read");
	park_request_read(payload, &r);
	job_begin(&w->jobs, &r.job);
	if (r.park.reason != PARK_UNDECODABLE)
		admit_read(w, &(struct job *){&r.job}, 0, &ignored);
	r.park.key = r.job.item.key;
	r.park.fingerprint = buf_bytes(&r.job.fingerprint);
	r.park.entity = buf_bytes(&r.job.own_entity.name);
	r.park.not_before_ms = r.job.not_before_ms;
	r.park.route = r.job.route->name;
	if (r.park.reason == PARK_CRASHED || r.park.reason == PARK_TIMED_OUT) {
		static const struct attached nothing; /* it has ended with its worker */
		r.park.attached = &nothing;
		r.park.crashes = r.job.item.crashes;
		outcome_dispose_crash(r.job.route, r.job.item.crashes, random_u32(), &r.park);
	}
	enum outcome outcome = parking_store(w, &r.job, &r.park);
	/* Once for each crash, however often the parking has to be repeated. */
	bool is_first = outcome == OUTCOME_PARKED || outcome == OUTCOME_DUPLICATE ||
		outcome == OUTCOME_PRESENT;
	if (is_first && r.park.reason == PARK_CRASHED)
		job_count(&w->jobs, r.job.route, STATS_crashed);
	if (is_first && r.park.reason == PARK_TIMED_OUT)
		job_count(&w->jobs, r.job.route, STATS_timed_out);
	park_request_answer(w, &r, outcome);
}
