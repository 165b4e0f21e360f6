/* SPDX-License-Identifier: MIT */
/* Until when the supervisor lets a worker run the code and the statements of its handler. */
#ifndef INBOXD_WORKER_DEADLINE_H
#define INBOXD_WORKER_DEADLINE_H

#include "config/config.h"
#include "stats/stats.h"

enum { PROGRAM_MS = 5000 }; /* see time_left in inboxd/handler.h */

/* The supervisor ends this process at until_ms. */
static inline void deadline_set(struct stats_slot *slot, uint64_t until_ms)
{
	stats_set(slot, STATS_handler_until_ms, until_ms);
}

/* 0: there is none. */
static inline uint64_t deadline_get(const struct stats_slot *slot)
{
	return stats_get(slot, STATS_handler_until_ms);
}

static inline void deadline_clear(struct stats_slot *slot)
{
	deadline_set(slot, 0);
}

/* Sets it for an entry outside a transaction, such as open or idle. */
void deadline_set_for_entry(struct stats_slot *slot, const struct config_consumer *c);

/* When a wait for the server begins and ends.  The server keeps the limit of a statement itself,
 * and the session is looked at before the supervisor acts: a server that does not answer is not the
 * handler's fault. */
void deadline_note_wait(struct stats_slot *slot, bool is_waiting);

#endif
