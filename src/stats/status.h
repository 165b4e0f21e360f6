/* SPDX-License-Identifier: MIT */
/* What inboxctl status prints, from the shared counters. */
#ifndef INBOXD_STATS_STATUS_H
#define INBOXD_STATS_STATUS_H

#include "base/buf.h"
#include "stats/stats.h"

/* Adds the status, for people or as JSON.  now_s: Unix time. */
void status_add(struct buf *out, const struct stats *s, bool is_json, uint64_t now_s);

#endif
