/* SPDX-License-Identifier: MIT */
/* Adds up the daemon's own processes.  The figure of the control group would include caches that
 * the kernel can drop, and the processes of others. */
#include "supervisor/memory.h"

#include "base/log.h"
#include "base/proc.h"

#include <unistd.h>
#include <utlist.h>

enum { FAR_EVERY_MS = 500, NEAR_EVERY_MS = 50 };

struct usage {
	uint64_t total_bytes, largest_bytes;
	struct process *largest; /* of the workers; NULL: none runs */
	bool is_freeing;         /* A worker that was stopped has not ended yet. */
};

static void add_process(struct usage *all, struct process *p)
{
	if (p->pid == 0)
		return;
	const uint64_t bytes = proc_memory(p->pid).anonymous;
	all->total_bytes += bytes;
	if (p == p->unit->lead || p->ended.is_on)
		return;
	all->is_freeing |= p->over_memory;
	if (bytes > all->largest_bytes) {
		all->largest = p;
		all->largest_bytes = bytes;
	}
}

/* What a plugin takes when it opens, it would take again in the next worker. */
static bool is_busy(const struct process *p)
{
	return p->pid != 0 && !p->timed_out && stats_get(p->slot, STATS_handler_until_ms) != 0 &&
		stats_get(p->slot, STATS_opening) == OPENING_DONE;
}

static bool is_any_busy(const struct unit *units)
{
	for (const struct unit *u = units; u != NULL; u = u->next)
		for (const struct process *p = u->workers; p < u->workers + u->n_workers; p++)
			if (is_busy(p))
				return true;
	return false;
}

/* From 13/16 of the limit on, the largest worker may grow by another sixteenth.  The last eighth is
 * left for code, for the kernel, and for the growth until the next look. */
uint64_t memory_watch(struct memory_suspect *suspect, struct unit *units, uint64_t now_ms)
{
	const uint64_t limit = is_any_busy(units) ? proc_memory_limit() : UINT64_MAX;
	if (limit == UINT64_MAX)
		return now_ms + FAR_EVERY_MS;
	struct usage all = {.total_bytes = proc_memory(getpid()).anonymous};
	struct unit *u;
	DL_FOREACH (units, u) {
		for (uint32_t i = 0; i <= u->n_workers; i++)
			add_process(&all, &u->lead[i]);
	}
	struct process *p = all.largest;
	if (all.total_bytes <= limit / 16 * 13 || p == NULL || !is_busy(p) || all.is_freeing) {
		suspect->pid = 0;
	} else if (suspect->pid != p->pid) {
		*suspect = (struct memory_suspect){p->pid, all.largest_bytes};
	} else if (all.largest_bytes > suspect->bytes + limit / 16) {
		log_event(L_WARNING, "memory_low", LS("process", p->spec.name),
			LU("worker_mib", all.largest_bytes >> 20),
			LU("daemon_mib", all.total_bytes >> 20), LU("limit_mib", limit >> 20),
			LS("next", "killing this worker"));
		p->over_memory = true;
		(void)unit_stop_handler(p, now_ms);
	}
	return now_ms + (all.total_bytes > limit / 2 ? NEAR_EVERY_MS : FAR_EVERY_MS);
}
