/* SPDX-License-Identifier: MIT */
/* How many sessions the server leaves to the workers of this daemon.  A worker measures that, and
 * keeps it in its slot for the supervisor. */
#ifndef INBOXD_STATS_CAPACITY_H
#define INBOXD_STATS_CAPACITY_H

#include "stats/stats.h"

struct capacity {
	uint64_t at_ms;    /* Is 0 if nothing was measured. */
	uint32_t sessions; /* Is the limit, less the sessions of all others. */
	uint32_t reserve;  /* So many of them are to stay free. */
	uint32_t unsure;   /* So many were counted for others, but may be logins of our workers. */
	bool is_unlimited; /* The server does not tell. */
	bool is_indirect;  /* The sessions may come from a pool, whose size is unknown. */
};

/* Is what the workers of one database have in their slots. */
struct holdings {
	uint32_t sessions, logins;
	struct capacity newest;
};

/* Says that the worker of the slot uses this database, and has no session yet. */
void capacity_begin(struct stats_slot *slot, const char *database);
/* Returns whether the slot is that of a worker in this database. */
bool capacity_is_of(const struct stats_slot *slot, const char *database);
void capacity_store(struct stats_slot *slot, struct capacity capacity);
struct holdings capacity_holdings(const struct stats *s, const char *database);

#endif
