/* SPDX-License-Identifier: MIT */
/* The observer of a database has the one session that looks at what all workers wait for, and that
 * ends their waits.  It is logged in only while somebody asks. */
#ifndef INBOXD_OBSERVER_OBSERVER_H
#define INBOXD_OBSERVER_OBSERVER_H

#include "db/db.h"
#include "stats/stats.h"

enum { OBSERVER_PATIENCE_MS = 3000 }; /* for a login, and for each answer of the server */

/* Begins with only `database`. */
struct observer {
	const struct config_database *database;
	struct db_conn *db;
	uint64_t used_ms;   /* Says when the session was last needed. */
	uint64_t failed_ms; /* Says when it last failed, and `failure` why. */
	struct err failure;
};

/* Answers the question, if there is one.  Where no daemon runs, a worker calls that itself. */
void observer_answer(struct observer *o, struct stats_look *look);
/* Releases gates and the session when they are due.  Returns after how many ms to call it again. */
uint32_t observer_tidy(struct observer *o);

_Noreturn void observer_main(
	const struct config_database *database, struct stats *stats, struct stats_slot *slot);

#endif
