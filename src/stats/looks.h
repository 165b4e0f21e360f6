/* SPDX-License-Identifier: MIT */
/* Carries a worker's question about its session to the observer of its database, and the answer
 * back.  Both lie in the worker's slot. */
#ifndef INBOXD_STATS_LOOKS_H
#define INBOXD_STATS_LOOKS_H

#include "stats/stats.h"

/* Wakes the observer, which may be NULL. */
void looks_ring(struct stats_slot *observer);
/* For the observer: waits at most so long for a ring.  `rings` is what it has last seen. */
void looks_await_ring(struct stats_slot *observer, uint32_t rings, uint32_t ms);

/* Returns false if the state is another one than `from`. */
static inline bool look_advance(struct stats_look *l, enum look_state from, enum look_state to)
{
	return atomic_compare_exchange_strong(&l->state, &(uint32_t){from}, to);
}

#endif
