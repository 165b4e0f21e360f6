/* SPDX-License-Identifier: MIT */
/* The counters as metrics, in the text format of Prometheus. */
#ifndef INBOXD_STATS_METRICS_H
#define INBOXD_STATS_METRICS_H

#include "base/buf.h"
#include "stats/stats.h"

#define METRICS_TYPE "text/plain; version=0.0.4; charset=utf-8"

void metrics_add(struct buf *out, const struct stats *s);

#endif
