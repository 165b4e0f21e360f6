/* SPDX-License-Identifier: MIT */
/* Counts and logs what is doubtful about the work of messages. */
#include "worker/warning.h"

/* Often each message has the same warning, so they become rarer. */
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
	if (item->warning == NULL || item->outcome != HOST_DONE)
		return;
	say(w, job, STATS_warned, "done_with_warning", item->warning, NULL);
	stats_set_error(w->slot, "%s", item->warning);
}
