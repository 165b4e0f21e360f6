/* SPDX-License-Identifier: MIT */
/* What monitoring and load balancers ask: does it live, is it ready.  Each answer names what is
 * wrong, a line for each. */
#ifndef INBOXD_STATS_HEALTH_H
#define INBOXD_STATS_HEALTH_H

#include "base/buf.h"
#include "stats/stats.h"

/* Whether all processes run, whatever broker and database do. */
bool health_is_alive(const struct stats *s, struct buf *out);

/* Whether every consumer takes messages. */
bool health_is_ready(const struct stats *s, struct buf *out);

/* Whether each outbox has a publisher that works.  It is no part of readiness: the consumers work
 * on. */
bool health_is_publishing(const struct stats *s);

/* Whether no database has lost commits that an operator has still to look at.  It is no part of
 * readiness either. */
bool health_has_no_gap(const struct stats *s);

/* Whether no consumer is stalled, and no route broken.  A restart would not help, so readiness
 * ignores that. */
bool health_is_flowing(const struct stats *s);

#endif
