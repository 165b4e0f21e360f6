/* SPDX-License-Identifier: MIT */
/* Keeps the log events that describe a lasting trouble, for status and the metrics. */
#ifndef INBOXD_STATS_WARNINGS_H
#define INBOXD_STATS_WARNINGS_H

#include "stats/stats.h"

/* From now on, such events of this process are stored for its slot. */
void warnings_begin(struct stats *s, const struct stats_slot *slot);
/* Must be called before the counters are unmapped. */
void warnings_end(void);

/* Returns the slot of the warning's process, or NULL if the entry is unused or has expired. */
const struct stats_slot *warning_owner(
	const struct stats *s, const struct stats_warning *w, uint64_t now_s);

#endif
