/* SPDX-License-Identifier: MIT */
/* Refuses a message whose key rule needs a routing key that was lost on the way.
 *
 * A shovel replaces the routing key with the name of the queue.  That gives a message another key,
 * and its copy would run again. */
#include "worker/features/stages.h"

#include "worker/state/session.h"

enum { LOOK_EVERY_MS = 1000 };

/* A route with the name of the queue says that such messages are expected, and so does an operator
 * who retries one. */
static bool may_have_lost_key(const struct worker *w, const struct job *job)
{
	const char *route = job->route->name;
	const bool is_expected = (route != NULL && strcmp(route, w->consumer->queue) == 0) ||
		job->was_accepted || job->was_requested ||
		(job->row.id != 0 && job->lane == LANE_URGENT);
	return job->origin == ORIGIN_UNKNOWN && job->has_handler && !job->is_key_given &&
		job->route->key.reads_routing_key && !is_expected;
}

/* Publishers may use the default exchange on purpose, so a refusal needs a sign that some do not.
 */
static bool has_other_origins(struct worker *w)
{
	const struct config_consumer *c = w->consumer;
	struct err err;
	w->has_other_origins |= c->topology.n_bindings != 0;
	if (!w->has_other_origins && w->session.db != NULL && clock_ms() >= w->origins_at_ms) {
		w->origins_at_ms = clock_ms() + LOOK_EVERY_MS;
		if (rules_have_keys_without(
			    w->session.inbox, c->queue, &w->has_other_origins, &err) != RC_OK)
			session_lost(w, &err);
	}
	return w->has_other_origins;
}

/* The key that was read is void, and so is whatever was wrong with it. */
void origin_admit(struct worker *w, struct job **jobs, size_t i, struct refusal *refusal)
{
	struct job *job = jobs[i];
	if (!may_have_lost_key(w, job) || !has_other_origins(w))
		return;
	job->item.key = bytes_of(NULL, 0);
	buf_clear(&job->fingerprint);
	refusal->reason = PARK_UNUSABLE_KEY;
	(void)err_set(&refusal->why, RC_REJECT,
		"it came by the default exchange, so the routing key for its key is not known: "
		"edit it; a retry runs it with the name of the queue in its key");
}
