/* SPDX-License-Identifier: MIT */
/* All that a process does after a stop has killed the worker before it. */
#ifndef INBOXD_WORKER_UNDO_H
#define INBOXD_WORKER_UNDO_H

#include "config/config.h"
#include "stats/stats.h"

/* Takes back the attempts that were counted for the run of that worker, whose slot this is.
 * Returns the exit code. */
int undo_main(const struct config_consumer *c, struct stats *stats, struct stats_slot *slot);

#endif
