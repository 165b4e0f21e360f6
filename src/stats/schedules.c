/* SPDX-License-Identifier: MIT */
/* Gives the schedules of each publisher their places in the shared memory map. */
#include "stats/stats.h"

#include <stdio.h>

bool stats_schedule_is_shown(const struct stats *s, const struct stats_schedule *each)
{
	return atomic_load(&each->use) == OWN_TAKEN &&
		stats_slot_find(UNCONST(s), STATS_PUBLISHER, each->publisher, 0) != NULL;
}

void stats_schedules_clear(struct stats *s, const char *publisher)
{
	for (struct stats_schedule *each = s->schedule; each < s->schedule + STATS_SCHEDULES;
		each++)
		if (atomic_load(&each->use) == OWN_TAKEN &&
			(strcmp(each->publisher, publisher) == 0 ||
				!stats_schedule_is_shown(s, each)))
			atomic_store(&each->use, OWN_FREE);
}

struct stats_schedule *stats_schedule_take(struct stats *s, const char *publisher, const char *name)
{
	for (struct stats_schedule *each = s->schedule; each < s->schedule + STATS_SCHEDULES;
		each++) {
		if (!atomic_compare_exchange_strong(&each->use, &(uint32_t){OWN_FREE}, OWN_FILLING))
			continue;
		(void)snprintf(each->publisher, sizeof each->publisher, "%s", publisher);
		(void)snprintf(each->name, sizeof each->name, "%s", name);
		each->next_s = 0;
		atomic_store(&each->use, OWN_TAKEN);
		return each;
	}
	return NULL;
}
