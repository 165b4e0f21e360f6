/* SPDX-License-Identifier: MIT */
/* Handles messages that the called service has refused because it is busy, as by HTTP 429.  The
 * consumer decides how long to hold back; this file decides where the message waits. */
#include "worker/features/features.h"

#include "base/fd.h"

/* A delivery that must wait LONG_HOLD_MS or more is parked.  Another message then runs first after
 * the wait, in case the called service refuses only the parked one. */
enum { LONG_HOLD_MS = 10000 };

bool hold_back_announce(struct worker *w, struct job **jobs, size_t n)
{
	const struct host_hold *hold = host_take_hold(w->host);
	if (hold == NULL)
		return false;
	w->has_held_back = true;
	if (!config_has_groups(w->consumer) || w->trial.is_on) {
		REPORT(w, FROM_HELD_BACK,
			.held_back = {
				hold->least_ms, jobs[0]->was_refused, bytes_str(hold->reason)});
		return true;
	}
	JOBS_EACH (job, jobs, n) {
		if (job->run == NULL || job->run->outcome == HOST_NOT_RUN ||
			!job->run->is_held_back)
			continue;
		job->hold = job->hold != NULL ? job->hold : xmalloc(sizeof *hold);
		*job->hold = *hold;
	}
	return true;
}

void hold_back_store(struct worker *w, struct job *job)
{
	AUTO(free) struct host_hold *hold = job->hold;
	AUTO(buf) struct buf group = {0};
	struct err err;
	bool is_new;
	job->hold = NULL;
	if (hold == NULL || w->session.db == NULL)
		return;
	job_add_group(&w->jobs, job, &group);
	if (inbox_hold_group(w->session.inbox, buf_bytes(&group), hold->least_ms, &is_new, &err) !=
		RC_OK)
		session_lost(w, &err);
	else
		REPORT(w, FROM_GROUP_HELD, .held_back = {0, !is_new, bytes_str(hold->reason)});
}

static uint64_t longer(uint64_t a, uint64_t b)
{
	return a > b ? a : b;
}

bool hold_back_conclude(struct worker *w, struct job *job)
{
	const struct config_route *route = job->route;
	const struct host_item *item = job->run;
	bool is_unknown = job->wait_ms != 0;
	hold_back_store(w, job);
	if (item->outcome != HOST_RETRY || !item->is_held_back ||
		(is_unknown && !w->traits->has_reconcile))
		return false;
	if (job->row.id == 0 && !is_unknown && !w->trial.is_on &&
		(job->item.flags & ITEM_REFUSED) == 0 && item->delay_ms < LONG_HOLD_MS) {
		job->outcome = OUTCOME_REFUSED;
		return true;
	}
	struct park park = job_to_park(job);
	uint32_t step =
		job->attempts > route->retry_immediate ? job->attempts : route->retry_immediate + 1;
	park.state = PARK_STATE_WAITING;
	park.reason = is_unknown ? PARK_UNKNOWN : PARK_HELD_BACK;
	park.detail = item->err.text;
	park.attached = &item->attached;
	park.attempts = job->attempts - 1;
	park.delay_ms = longer(
		longer(item->delay_ms, job->wait_ms), retry_delay_ms(route, step, random_u32()));
	const bool waits_with_group = config_has_groups(w->consumer) && !is_unknown;
	if (waits_with_group)
		park.delay_ms = 0;
	job->outcome = parking_store(w, job, &park);
	if (job->outcome == OUTCOME_PARKED && !w->trial.is_on)
		job->outcome = waits_with_group ? OUTCOME_QUEUED : OUTCOME_SET_BACK;
	return true;
}
