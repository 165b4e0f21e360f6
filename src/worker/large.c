/* SPDX-License-Identifier: MIT */
/* One transaction stays open from the first piece to the last. */
#include "worker/large.h"

#include "base/fault.h"
#include "worker/park_request.h"
#include "worker/parking.h"
#include "worker/session.h"

bool large_body_is_in_transaction(const struct worker *w)
{
	return w->large.session != 0 && w->session.db != NULL &&
		w->large.session == w->session.inbox->session;
}

void large_body_begin(struct worker *w, struct bytes payload)
{
	struct park_request r;
	struct err err;
	buf_clear(&w->large.frame);
	buf_add(&w->large.frame, payload.data, payload.size);
	park_request_read(payload, &r);
	job_read(&w->jobs, &r.job);
	r.park.route = r.job.route->name;
	job_done(&r.job);
	if (w->session.db == NULL)
		return;
	if (inbox_park_begin(w->session.inbox, &r.park, &w->large.pieces, &err) != RC_OK)
		session_lost(w, &err);
	else if (w->large.pieces.id != 0)
		w->large.session = w->session.inbox->session;
}

/* If the session was lost, the rest of the body is ignored, and the consumer sends it again. */
void large_body_piece(struct worker *w, struct bytes piece)
{
	struct err err;
	FAULT("piece-read");
	if (large_body_is_in_transaction(w) &&
		inbox_park_piece(w->session.inbox, &w->large.pieces, piece, &err) != RC_OK)
		session_lost(w, &err);
}

static enum outcome commit(struct worker *w, struct park_request *r)
{
	struct err err;
	if (!large_body_is_in_transaction(w))
		return OUTCOME_AGAIN;
	if (inbox_park_end(w->session.inbox, &err) != RC_OK) {
		session_lost(w, &err);
		return OUTCOME_AGAIN;
	}
	FAULT("large-parked");
	r->park.key = bytes_of(NULL, 0); /* it was parked without */
	return parking_conclude(w, &r->job, &r->park, PARK_PARKED);
}

static void forget(struct worker *w)
{
	w->large.session = 0;
	buf_done(&w->large.frame);
}

void large_body_end(struct worker *w, struct bytes nothing)
{
	struct park_request r;
	(void)nothing;
	if (w->large.frame.size == 0)
		return;
	park_request_read(buf_bytes(&w->large.frame), &r);
	job_begin(&w->jobs, &r.job);
	park_request_answer(w, &r, commit(w, &r));
	forget(w);
}

void large_body_abort(struct worker *w, struct bytes nothing)
{
	struct err err;
	(void)nothing;
	if (large_body_is_in_transaction(w) && inbox_rollback(w->session.inbox, &err) != RC_OK)
		session_lost(w, &err);
	forget(w);
}
