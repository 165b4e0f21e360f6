/* SPDX-License-Identifier: MIT */
/* Logs warnings about messages that run all the same, and keeps them from flooding the log. */
#include "worker/state/warnings.h"

#include "worker/state/session.h"

enum { ORIGIN_EVERY_MS = 60000 };

/* Often each message has the same warning, so the warnings become rarer. */
static void say(struct worker *w, const struct job *job, enum stats_counter counter,
	const char *event, const char *reason, const char *detail)
{
	uint64_t n = stats_get(w->slot, counter);
	stats_add(w->slot, counter, 1);
	job_log((n & (n + 1)) == 0 && n != 1 ? L_WARNING : L_DEBUG, event, job, reason, detail);
}

void warning_note(struct worker *w, const struct job *job)
{
	const struct host_item *item = job->run;
	w->trial.unprotected = item->unprotected;
	w->trial.warning = item->warning;
	if (item->unprotected != NULL)
		say(w, job, STATS_unprotected, "unprotected", item->unprotected,
			"if that is meant, set `unprotected: allow` for the consumer");
	if (item->has_bypassed)
		session_pause(w,
			"the handler has a connection of its own to PostgreSQL; let it connect "
			"through inboxd, or set `unprotected: allow`");
	if (item->warning == NULL || item->outcome != HOST_DONE)
		return;
	say(w, job, STATS_warned, "done_with_warning", item->warning, NULL);
	stats_set_error(w->slot, "%s", item->warning);
}

/* A route with the name of the queue says that such messages are expected.  Each duplicate is
 * logged, because it may be another message. */
void warning_note_origin(struct worker *w, const struct job *job, bool is_duplicate)
{
	static const char reason[] = "a message came by the default exchange, so the name of the "
				     "queue stands for its routing key";
	const char *route = job->route->name;
	if (!w->consumer->reads_routing_key || job->origin != ORIGIN_UNKNOWN || w->trial.is_on ||
		(route != NULL && strcmp(route, w->consumer->queue) == 0) ||
		(!is_duplicate && clock_ms() < w->origin_at_ms))
		return;
	w->origin_at_ms = clock_ms() + ORIGIN_EVERY_MS;
	stats_set_error(w->slot, "%s", reason);
	job_log(L_WARNING, "origin_unknown", job, reason,
		is_duplicate ? "it counts as a duplicate" : NULL);
}
