/* SPDX-License-Identifier: MIT */
/* What inboxctl status prints, from the shared counters. */
#ifndef INBOXD_STATS_STATUS_H
#define INBOXD_STATS_STATUS_H

#include "base/buf.h"
#include "stats/stats.h"

/* The anonymous form lacks the names of groups, which come from messages. */
enum status_form { STATUS_TEXT, STATUS_JSON, STATUS_ANONYMOUS_JSON };

/* Adds the status, for people or as JSON.  now_s: Unix time. */
void status_add(struct buf *out, const struct stats *s, enum status_form form, uint64_t now_s);

#endif
