/* SPDX-License-Identifier: MIT */
/* Answers the call "running" from shared memory, so that it works while the database hangs. */
#ifndef INBOXD_WEB_RUNNING_H
#define INBOXD_WEB_RUNNING_H

#include "stats/stats.h"

/* Appends {"count": N, "unreadable": N, "messages": […]} with the messages that have run longest.
 * `count` includes those that were left out, and `unreadable` counts busy workers without a list.
 */
void running_add_json(struct buf *out, const struct stats *stats);

#endif
