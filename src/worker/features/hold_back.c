/* SPDX-License-Identifier: MIT */
/* Handles messages that the called service has refused because it is busy, as by HTTP 429.  The
 * consumer decides how long to hold back; this file decides where the message waits.  A group is
 * held back by itself, also when its messages keep failing. */
#include "worker/features/features.h"

#include "base/fd.h"
#include "base/hash.h"
#include "worker/state/parking.h"
#include "worker/state/report.h"
#include "worker/state/session.h"

/* A delivery that must wait LONG_HOLD_MS or more is parked.  Another message then runs first after
 * the wait, in case the called service refuses only the parked one. */
enum { LONG_HOLD_MS = 10000 };

bool hold_back_announce(struct worker *w, struct job **jobs, size_t n)
{
	const struct host_hold *hold = host_take_hold(w->host);
	if (hold == NULL)
		return false;
	w->frame.has_held_back = true;
	if (!config_has_groups(w->consumer) || w->trial.is_on) {
		if (!breaker_takes_refusal(w, jobs[0], hold->least_ms))
			REPORT(w, FROM_HELD_BACK,
				.held_back = {hold->least_ms, jobs[0]->was_refused,
					bytes_str(hold->reason)});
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

/* Returns whether the group was not held back before. */
static bool hold_group(struct worker *w, struct bytes group, uint64_t least_ms, const char *reason)
{
	AUTO(buf) struct buf name = {0};
	struct err err;
	bool is_new;
	if (inbox_hold_group(w->session.inbox, group, least_ms, &is_new, &err) != RC_OK) {
		session_lost(w, &err);
		return false;
	}
	if (group.size != 0)
		key_text(group, &name);
	log_event(is_new || least_ms >= LONG_HOLD_MS ? L_INFO : L_DEBUG, "group_held",
		LB("group", buf_bytes(&name)), LS("reason", reason), LU("least_ms", least_ms));
	return is_new;
}

static void store_refusal(struct worker *w, struct job *job)
{
	AUTO(free) struct host_hold *hold = job->hold;
	AUTO(buf) struct buf group = {0};
	job->hold = NULL;
	if (hold == NULL || w->session.db == NULL)
		return;
	job_add_group(&w->jobs, job, &group);
	const bool is_new = hold_group(w, buf_bytes(&group), hold->least_ms, hold->reason);
	REPORT(w, FROM_GROUP_HELD, .held_back = {0, !is_new, bytes_str(hold->reason)});
}

/* Works as the breaker of the job's group.  Only the first failure in a row counts for the breaker
 * of the route, which therefore opens if many groups fail. */
static void count_failure(struct worker *w, struct job *job)
{
	const bool has_failed =
		job->outcome == OUTCOME_PARKED && job->lane >= LANE_AWAITED && !job->is_held;
	if (w->session.db == NULL || (!has_failed && job->outcome != OUTCOME_DONE))
		return;
	AUTO(buf) struct buf group = {0};
	uint8_t hash[HASH_SIZE];
	uint32_t id;
	job_add_group(&w->jobs, job, &group);
	hash_sha256(bytes_or_empty(buf_bytes(&group)), hash);
	memcpy(&id, hash, sizeof id);
	struct failing_group *g = &w->failing_groups[id % FAILING_GROUPS];
	if (!has_failed) {
		g->in_row = g->id == id ? 0 : g->in_row;
		return;
	}
	*g = (struct failing_group){id, g->id == id ? g->in_row + 1 : 1};
	if (g->in_row > 1)
		parking_refine(job, OUTCOME_OWN_FAILURE);
	if (g->in_row >= STATS_BREAKER_FAILURES)
		(void)hold_group(w, buf_bytes(&group), w->consumer->breaker_pause_ms,
			"its messages were parked one after another");
}

void hold_back_store(struct worker *w, struct job *job)
{
	if (!config_has_groups(w->consumer))
		return;
	store_refusal(w, job);
	count_failure(w, job);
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
	store_refusal(w, job);
	if (item->outcome != HOST_RETRY || !item->is_held_back ||
		(is_unknown && !w->traits->has_reconcile))
		return false;
	if (job_is_delivery(w, job) && !is_unknown && (job->item.flags & ITEM_REFUSED) == 0 &&
		item->delay_ms < LONG_HOLD_MS) {
		job_offer_again(job, OUTCOME_REFUSED);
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
	parking_store(w, job, &park);
	parking_refine(job, waits_with_group ? OUTCOME_QUEUED : OUTCOME_SET_BACK);
	return true;
}
