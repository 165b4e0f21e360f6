/* SPDX-License-Identifier: MIT */
/* Which routes can run together. */
#include "worker/group.h"

static bool go_together(
	const struct worker *w, const struct config_route *a, const struct config_route *b)
{
	const struct handler_place *x = &w->handlers.places[a->plugin];
	const struct handler_place *y = &w->handlers.places[b->plugin];
	return x->host == y->host && a->batch_max == b->batch_max &&
		x->traits->uses_conn == y->traits->uses_conn;
}

/* A message with an effect outside is a group by itself: its lease and its commit must not wait for
 * a flush.  A message whose handler does not run fits into any other group. */
struct group group_first(const struct worker *w, struct job **jobs, size_t n)
{
	struct group g = {.jobs = jobs, .n = n, .route = w->route};
	if (!config_has_routes(w->consumer))
		return g;
	g.has_no_handler = true;
	for (g.n = 0; g.n < n; g.n++) {
		const struct job *job = jobs[g.n];
		if (job->is_left_out || !job->has_handler)
			continue;
		if (traits_of(w, job)->has_perform)
			return g.n != 0 ? g
					: (struct group){.jobs = jobs, .n = 1, .route = job->route};
		if (!g.has_no_handler && !go_together(w, g.route, job->route))
			break;
		g.route = g.has_no_handler ? job->route : g.route;
		g.is_mixed |= job->route->plugin != g.route->plugin;
		g.has_no_handler = false;
	}
	return g;
}
