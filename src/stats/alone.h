/* SPDX-License-Identifier: MIT */
/* Lets one worker run a message alone in the whole daemon, and keeps `shared_limit`.  Each worker
 * marks in the shared map that it runs something, and one worker at a time may ask the others to
 * begin nothing new. Nothing here waits. */
#ifndef INBOXD_STATS_ALONE_H
#define INBOXD_STATS_ALONE_H

#include "stats/stats.h"

/* Call it before each run.  False: another worker is to run alone, so nothing may begin now. */
bool alone_enter(struct stats *s, struct stats_slot *slot);
/* For a worker that has entered and not left: whether it may begin more. */
bool alone_may_go_on(const struct stats *s, const struct stats_slot *slot);
/* Call it after each run.  If this worker ran alone, the others may begin again. */
void alone_leave(struct stats *s, struct stats_slot *slot);

/* Takes a place in line, unless the worker has one.  Returns whether fewer than `most` workers are
 * ahead.  alone_leave gives the place up. */
bool alone_has_turn(struct stats *s, struct stats_slot *slot, uint32_t most);

/* Asks the other workers to begin nothing new.  False: another worker has asked before. */
bool alone_ask(struct stats *s, const struct stats_slot *slot);
/* Whether other workers still run something. */
bool alone_has_others(const struct stats *s, const struct stats_slot *slot);

#endif
