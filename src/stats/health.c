/* SPDX-License-Identifier: MIT */
/* Health, from the shared counters. */
#include "stats/health.h"

/* A worker may be restarting: that is part of normal work. */
static bool is_looked_at(enum stats_role role)
{
	return role != STATS_FREE && role != STATS_WORKER;
}

bool health_is_alive(const struct stats *s, struct buf *out)
{
	bool is_alive = true;
	for (const struct stats_slot *slot = s->slot; slot < s->slot + s->n_slots; slot++) {
		enum stats_role role = atomic_load(&slot->role);
		if (!is_looked_at(role) || stats_is_alive(slot))
			continue;
		is_alive = false;
		buf_addf(out, "%s%s%s is not running\n", stats_role_name(role),
			slot->name[0] != '\0' ? " " : "", slot->name);
	}
	if (is_alive)
		buf_add_str(out, "ok\n");
	return is_alive;
}

bool health_is_ready(const struct stats *s, struct buf *out)
{
	bool is_ready = true;
	for (const struct stats_slot *slot = s->slot; slot < s->slot + s->n_slots; slot++) {
		enum consumer_state state = stats_state(slot);
		if (atomic_load(&slot->role) != STATS_CONSUMER || stats_state_is_well(state) ||
			(state == CONSUMER_BREAKER_OPEN && stats_has_broken_route(slot)))
			continue;
		is_ready = false;
		buf_addf(out, "consumer %s: %s%s%s\n", slot->name, stats_state_name(state),
			slot->trouble[0] != '\0' ? ": " : "", slot->trouble);
	}
	if (is_ready)
		buf_add_str(out, "ok\n");
	return is_ready;
}

bool health_is_flowing(const struct stats *s)
{
	for (const struct stats_slot *slot = s->slot; slot < s->slot + s->n_slots; slot++)
		if (atomic_load(&slot->role) == STATS_CONSUMER &&
			(stats_get(slot, STATS_stalled_s) != 0 || stats_has_broken_route(slot)))
			return false;
	return true;
}

bool health_is_publishing(const struct stats *s)
{
	for (const struct stats_slot *slot = s->slot; slot < s->slot + s->n_slots; slot++) {
		enum stats_role role = atomic_load(&slot->role);
		if (role == STATS_JANITOR && stats_get(slot, STATS_unserved) != 0)
			return false;
		if (role == STATS_PUBLISHER && stats_publisher_state(slot) != PUBLISHER_WELL)
			return false;
	}
	return true;
}

bool health_has_no_gap(const struct stats *s)
{
	for (const struct stats_slot *slot = s->slot; slot < s->slot + s->n_slots; slot++)
		if (atomic_load(&slot->role) == STATS_JANITOR &&
			stats_get(slot, STATS_gap_since_s) != 0)
			return false;
	return true;
}
