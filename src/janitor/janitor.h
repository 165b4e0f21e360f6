/* SPDX-License-Identifier: MIT */
/* The janitor of a database: deletes keys that are older than their consumer's retention.keep, and
 * measures the tables for metrics.  May be killed at any moment. */
#ifndef INBOXD_JANITOR_JANITOR_H
#define INBOXD_JANITOR_JANITOR_H

#include "config/config.h"
#include "stats/stats.h"
#include "stats/witness.h"

/* When the daemon ends, its janitors take at most so long to sign off in their databases. */
enum { JANITOR_SIGN_OFF_MS = 3000 };

/* Runs until SIGTERM, which ends it at once.  config: one database and its consumers.  slot: its
 * own; what concerns a consumer goes into that one's slot of stats. */
_Noreturn void janitor_main(const struct config *config, struct stats *stats,
	struct stats_slot *slot, struct witness *witness);

#endif
