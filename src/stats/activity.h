/* SPDX-License-Identifier: MIT */
/* Lists the messages that workers are running now.  The service's group may read the counters,
 * so each worker keeps its list in separate shared memory that only the service's user can read. */
#ifndef INBOXD_STATS_ACTIVITY_H
#define INBOXD_STATS_ACTIVITY_H

#include "stats/stats.h"

enum { ACTIVITY_TEXT_MAX = 256 };

struct activity_message {
	uint64_t since_us; /* Holds a time of clock_us. */
	uint32_t attempt;
	uint32_t batch; /* Counts the messages of the batch, and is 0 for a call in flight. */
	uint32_t key_size;
	uint8_t key[ACTIVITY_TEXT_MAX];
	char route[ACTIVITY_TEXT_MAX];
};

/* Creates the list of this process, with room for `most` messages, and announces it in the slot.
 * Returns NULL if the system has no shared memory for it. */
struct activity;
struct activity *activity_open(struct stats_slot *slot, uint32_t most);
void activity_close(struct activity *a);

/* Returns the place of the new entry, or 0 if `a` is NULL or full.  `route` may be NULL. */
uint32_t activity_add(struct activity *a, struct bytes key, const char *route, uint32_t attempt,
	uint32_t batch, uint64_t since_us);
/* Does nothing for the place 0. */
void activity_remove(struct activity *a, uint32_t place);

/* Calls `visit` for each message of the slot's worker, and never makes the worker wait.  Returns
 * false if the worker has no list. */
typedef void activity_visit_fn(
	void *arg, const struct stats_slot *slot, const struct activity_message *m);
bool activity_read(const struct stats_slot *slot, activity_visit_fn *visit, void *arg);

#endif
