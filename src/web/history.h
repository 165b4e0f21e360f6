/* SPDX-License-Identifier: MIT */
/* Rates and latencies of the last minutes, for the page's charts.  Pure. */
#ifndef INBOXD_WEB_HISTORY_H
#define INBOXD_WEB_HISTORY_H

#include "base/buf.h"
#include "stats/stats.h"

enum { HISTORY_STEP_MS = 2000, HISTORY_POINTS = 150 };

struct history;
/* The history lasts as long as the process. */
struct history *history_new(void);

/* Adds a point for each consumer, if one is due.  Returns when the next one is. */
uint64_t history_sample(struct history *h, const struct stats *s, uint64_t now_ms);

/* Appends {"step_ms": N, "consumers": {NAME: [POINT, …]}}, the oldest point first.  A point is
 * [processed a second, duplicates a second, mean latency, 99th percentile, failures a second,
 * messages queued or in flight].  Latencies are in milliseconds, and null without deliveries.  The
 * last one is null if it is not known. */
void history_add_json(struct buf *out, const struct history *h);

#endif
