/* SPDX-License-Identifier: MIT */
#include "stats/alone.h"

static uint32_t number_of(const struct stats *s, const struct stats_slot *slot)
{
	return (uint32_t)(slot - s->slot) + 1;
}

bool alone_may_go_on(const struct stats *s, const struct stats_slot *slot)
{
	uint32_t alone = atomic_load(&s->alone);
	return alone == 0 || alone == number_of(s, slot);
}

/* This worker first marks that it runs, then reads `alone`.  A worker that wants to be alone first
 * writes `alone`, then reads the marks.  So at least one of the two sees the other. */
bool alone_enter(struct stats *s, struct stats_slot *slot)
{
	atomic_store(&slot->is_running, true);
	if (alone_may_go_on(s, slot))
		return true;
	atomic_store(&slot->is_running, false);
	return false;
}

/* A worker that is just taking its ticket counts as ahead of all others. */
bool alone_has_turn(struct stats *s, struct stats_slot *slot, uint32_t most)
{
	enum { TAKING = 1 };
	if (atomic_load(&slot->ticket) == 0) {
		atomic_store(&slot->ticket, TAKING);
		atomic_store(&slot->ticket, atomic_fetch_add(&s->tickets, 1) + TAKING + 1);
	}
	const uint64_t own = atomic_load(&slot->ticket);
	uint32_t ahead = 0;
	for (size_t i = 0; i < s->n_slots; i++) {
		const uint64_t other = atomic_load(&s->slot[i].ticket);
		ahead += other != 0 && other < own;
	}
	return ahead < most;
}

void alone_leave(struct stats *s, struct stats_slot *slot)
{
	atomic_store(&slot->ticket, 0);
	atomic_store(&slot->is_running, false);
	if (atomic_load(&s->alone) == number_of(s, slot))
		atomic_store(&s->alone, 0);
}

bool alone_ask(struct stats *s, const struct stats_slot *slot)
{
	uint32_t found = 0, own = number_of(s, slot);
	return atomic_compare_exchange_strong(&s->alone, &found, own) || found == own;
}

bool alone_has_others(const struct stats *s, const struct stats_slot *slot)
{
	for (size_t i = 0; i < s->n_slots; i++)
		if (&s->slot[i] != slot && atomic_load(&s->slot[i].is_running))
			return true;
	return false;
}
