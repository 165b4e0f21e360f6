/* SPDX-License-Identifier: MIT */
/* Chooses the runner of each route.  With `concurrency`, worker.c passes the commands to
 * concurrency.c instead, which uses these runners only for a message that makes no concurrent call.
 */
#include "worker/runners/runners.h"

static bool has_perform(const struct worker *w, const struct config_route *route)
{
	return handlers_traits(&w->handlers, route)->has_perform;
}

/* The first row that applies gives the runner.  Without one, it is transaction_runner. */
static const struct {
	bool (*applies)(const struct worker *w, const struct config_route *route);
	const struct runner *runner;
} all[] = {
	{has_real_commits, &programs_runner},
	{has_perform, &perform_runner},
};

static const struct runner *choose(const struct worker *w, const struct config_route *route)
{
	for (size_t i = 0; i < sizeof all / sizeof all[0]; i++)
		if (all[i].applies(w, route))
			return all[i].runner;
	return &transaction_runner;
}

void runners_choose(struct worker *w)
{
	const struct config_consumer *c = w->consumer;
	w->runners = xcalloc(c->n_routes, sizeof(const struct runner *));
	for (size_t i = 0; i < c->n_routes; i++)
		w->runners[i] = choose(w, c->routes[i]);
}
