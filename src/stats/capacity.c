/* SPDX-License-Identifier: MIT */
/* See capacity.h.  The numbers share one gauge, so that no reader sees a mixture. */
#include "stats/capacity.h"

#include "base/hash.h"

#include <sys/param.h>

enum { BITS = 20, MASK = (1 << BITS) - 1 };

static uint64_t id_of(const char *database)
{
	return hash_quick(HASH_QUICK_START, bytes_str(database)) | 1;
}

void capacity_begin(struct stats_slot *slot, const char *database)
{
	stats_set(slot, STATS_sessions, 0);
	stats_set(slot, STATS_logins, 0);
	stats_set(slot, STATS_capacity_at_ms, 0);
	stats_set(slot, STATS_database, id_of(database));
}

bool capacity_is_of(const struct stats_slot *slot, const char *database)
{
	return atomic_load(&slot->role) == STATS_WORKER &&
		stats_get(slot, STATS_database) == id_of(database);
}

void capacity_store(struct stats_slot *slot, struct capacity capacity)
{
	stats_set(slot, STATS_capacity,
		(uint64_t)MIN(capacity.sessions, MASK) |
			(uint64_t)MIN(capacity.reserve, MASK) << BITS |
			(uint64_t)MIN(capacity.unsure, MASK) << 2 * BITS |
			(uint64_t)capacity.is_unlimited << 3 * BITS |
			(uint64_t)capacity.is_indirect << (3 * BITS + 1));
	atomic_store(&slot->counter[STATS_capacity_at_ms], capacity.at_ms);
}

struct holdings capacity_holdings(const struct stats *s, const char *database)
{
	struct holdings h = {0};
	for (const struct stats_slot *slot = s->slot; slot < s->slot + s->n_slots; slot++) {
		if (!capacity_is_of(slot, database))
			continue;
		h.sessions += (uint32_t)stats_get(slot, STATS_sessions);
		h.logins += (uint32_t)stats_get(slot, STATS_logins);
		const uint64_t at_ms = atomic_load(&slot->counter[STATS_capacity_at_ms]);
		const uint64_t all = stats_get(slot, STATS_capacity);
		if (at_ms > h.newest.at_ms)
			h.newest = (struct capacity){at_ms, all & MASK, all >> BITS & MASK,
				all >> 2 * BITS & MASK, all >> 3 * BITS & 1, all >> (3 * BITS + 1)};
	}
	return h;
}
