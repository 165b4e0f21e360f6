/* SPDX-License-Identifier: MIT */
/* Lists the stages at each point of a message's way, in the order in which they run, and chooses
 * those that a consumer needs.  state/points.h describes the points. */
#include "worker/features/stages.h"
#include "worker/setup.h"

/* ---- who needs a stage ----------------------------------------------------------------------- */

/* Any consumer may meet rows that another configuration has left, such as a replay's messages or
 * the marks of real commits. */
static bool always(const struct worker *w)
{
	(void)w;
	return true;
}

static bool is_in_service(const struct worker *w)
{
	return !w->trial.is_on;
}

static bool reads_routing_key(const struct worker *w)
{
	return is_in_service(w) && w->consumer->reads_routing_key &&
		w->consumer->dedup == DEDUP_INBOX;
}

static bool has_expiring_keys(const struct worker *w)
{
	return is_in_service(w) && w->consumer->dedup == DEDUP_INBOX && w->consumer->keep_s != 0;
}

static bool is_ordered(const struct worker *w)
{
	return config_is_ordered(w->consumer);
}

static bool has_entities(const struct worker *w)
{
	return w->consumer->order.entity.text != NULL;
}

static bool has_versions(const struct worker *w)
{
	return w->consumer->order.version.text != NULL;
}

static bool is_stream(const struct worker *w)
{
	return w->consumer->stream;
}

static bool requires_group(const struct worker *w)
{
	return w->consumer->group.by.is_required;
}

static bool may_delay(const struct worker *w)
{
	const struct config_consumer *c = w->consumer;
	for (size_t i = 0; i < c->n_routes; i++)
		if (c->routes[i]->not_before.text != NULL || c->routes[i]->debounce.quiet_ms != 0)
			return true;
	return config_has_groups(c);
}

static bool has_deadlines(const struct worker *w)
{
	return config_has_deadlines(w->consumer);
}

static bool has_unordered_deadlines(const struct worker *w)
{
	return has_deadlines(w) && !is_ordered(w);
}

static bool has_outbox(const struct worker *w)
{
	return w->consumer->outbox;
}

static bool replies(const struct worker *w)
{
	return w->consumer->reply;
}

static bool publishes(const struct worker *w)
{
	return has_outbox(w) || replies(w);
}

/* ---- the stages ------------------------------------------------------------------------------ */

#define STAGES(type, point)                                \
	static const struct {                              \
		type *run;                                 \
		bool (*is_needed)(const struct worker *w); \
	}(point)[STAGES_MAX - 1]

/* The first refusal is the one that is stored. */
STAGES(admit_stage, admit) = {
	{origin_admit, reads_routing_key},
	{returned_admit, has_expiring_keys},
	{replay_admit, always},
	{order_admit, has_entities},
	{delay_admit_time, may_delay},
	{deadline_admit, has_deadlines},
	{delay_admit_group, requires_group},
};

STAGES(frame_stage, before_run) = {
	{deadline_before_run, has_deadlines},
	{delay_before_run, may_delay},
	{breaker_before_run, worker_has_calls},
};

STAGES(tx_stage, before_claim) = {
	{order_before_claim, is_stream},
	{deadline_before_claim, has_deadlines},
	{wait_before_claim, has_entities},
	{earlier_commits_before_claim, is_in_service},
	{outbox_name_cause, has_outbox},
	{outbox_address_replies, replies},
};

/* Earlier commits matter only for a message that has its turn in the order. */
STAGES(tx_stage, after_claim) = {
	{order_after_claim, is_ordered},
	{deadline_after_claim, has_unordered_deadlines},
	{earlier_commits_after_claim, is_in_service},
};

/* The history keeps the messages that the order has left finished. */
STAGES(tx_stage, before_commit) = {
	{order_before_commit, is_ordered},
	{history_before_commit, is_in_service},
};

/* Of several reasons why a message is busy, the last one decides. */
STAGES(job_stage, at_outcome) = {
	{order_at_outcome, is_ordered},
	{lease_at_outcome, worker_has_calls},
	{earlier_commits_at_outcome, is_in_service},
	{deadline_at_outcome, has_deadlines},
	{wait_at_outcome, has_entities},
	{outbox_at_outcome, publishes},
};

STAGES(park_stage, at_failure) = {
	{breaker_at_failure, is_in_service},
	{lease_at_failure, worker_has_calls},
};

STAGES(park_stage, at_parking) = {
	{order_at_parking, has_versions},
	{breaker_at_parking, has_entities},
	{deadline_at_parking, has_deadlines},
};

#define CHOOSE(w, point)                                                             \
	for (size_t i = 0, n = 0; i < STAGES_MAX - 1 && (point)[i].run != NULL; i++) \
		if ((point)[i].is_needed(w))                                         \
	(w)->stages.point[n++] = (point)[i].run

void stages_choose_admission(struct worker *w)
{
	CHOOSE(w, admit);
}

void stages_choose(struct worker *w)
{
	stages_choose_admission(w);
	CHOOSE(w, before_run);
	CHOOSE(w, before_claim);
	CHOOSE(w, after_claim);
	CHOOSE(w, before_commit);
	CHOOSE(w, at_outcome);
	CHOOSE(w, at_failure);
	CHOOSE(w, at_parking);
}
