/* SPDX-License-Identifier: MIT */
/* What happens to a message that its handler did not finish.  Pure. */
#ifndef INBOXD_WORKER_OUTCOME_H
#define INBOXD_WORKER_OUTCOME_H

#include "host/host.h"
#include "stats/stats.h"
#include "inbox/inbox.h"

/* Fills in state, reason and delay, after an attempt alone that did not end with HOST_DONE.
 * attempts counts it. */
void outcome_dispose(const struct config_route *route, const struct host_item *item,
	uint32_t attempts, uint32_t random, struct park *park);

/* Whether a statement waited too long for a lock, perhaps because of a migration.  Then the message
 * runs again, and this was no attempt, unless retry.sqlstates has another rule. */
bool outcome_is_lock_wait(const struct config_route *route, const struct host_item *item);

/* The longest delay: a year. */
#define OUTCOME_DELAY_MAX_MS (UINT64_C(366) * 24 * 3600 * 1000)

/* The same for an attempt that ended with its worker or its session; park->crashes and attempts
 * count it. */
void outcome_dispose_crash(
	const struct config_route *route, uint32_t attempts, uint32_t random, struct park *park);

/* How often the session may be lost while the same message runs alone, before the message is
 * blamed. This holds even if other messages succeed: the server may lack room for the tables of
 * this handler only, which no probe of ours finds. */
uint32_t outcome_losses_believed(const char *sqlstate);

/* The counter for a duplicate. */
enum stats_counter outcome_duplicate_cause(uint8_t item_flags, bool redelivered);

#endif
