/* SPDX-License-Identifier: MIT */
/* The reasons to leave. */
#include "worker/leaving.h"

#include "base/clock.h"
#include "base/proc.h"

enum { MEMORY_EVERY_MS = 10 };

/* Memory that was allocated and never used is not resident, but it counts against the limit. */
static bool is_large(const struct worker *w)
{
	struct rlimit limit = {.rlim_cur = RLIM_INFINITY};
	const struct proc_memory memory = proc_memory(w->process.state.pid);
	(void)getrlimit(RLIMIT_DATA, &limit);
	return memory.resident > w->consumer->memory_max / 5 * 4 ||
		(limit.rlim_cur != RLIM_INFINITY && memory.data > limit.rlim_cur / 5 * 4);
}

/* Memory grows only while handlers run. */
static enum leaving reason_to_leave(struct worker *w)
{
	const struct config_consumer *c = w->consumer;
	if (w->leaving.handled == w->leaving.handled_checked)
		return LEAVING_NOT;
	if (w->process.is_changed)
		return LEAVING_CHANGED;
	if (c->recycle_after != 0 && w->leaving.handled >= c->recycle_after)
		return LEAVING_AGE;
	/* A check may take longer than a batch of small messages. */
	uint64_t now_ms = clock_ms();
	if (now_ms < w->leaving.memory_at_ms)
		return LEAVING_NOT;
	w->leaving.handled_checked = w->leaving.handled;
	w->leaving.memory_at_ms = now_ms + MEMORY_EVERY_MS;
	return is_large(w) ? LEAVING_MEMORY : LEAVING_NOT;
}

void leaving_consider(struct worker *w)
{
	enum leaving reason = w->leaving.is_announced ? LEAVING_NOT : reason_to_leave(w);
	/* If this process left now, the attempt of an unfinished retry would stay counted, and what
	 * it knows of an effect would be lost. */
	if (reason == LEAVING_NOT || w->pending.retry.parked != 0 || w->pending.lease != NULL)
		return;
	w->leaving.is_announced = true;
	stats_set(w->slot, STATS_leaving, reason);
	REPORT(w, FROM_LEAVING);
}
