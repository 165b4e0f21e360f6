/* SPDX-License-Identifier: MIT */
/* Declares the time limit of a handler, and how long it waits for locks. */
#ifndef INBOXD_WORKER_WAITS_H
#define INBOXD_WORKER_WAITS_H

#include "worker/state/state.h"

/* These margins extend a worker's deadline beyond handler_timeout. */
enum {
	PROGRAM_MS = 5000, /* Gives a handler time to end its program. */
	SERVER_MS = 5000,  /* Gives a cancelled statement time to end. */
};

void waits_watch(struct worker *w, struct db_conn *db);

/* Must precede the call of a handler in a transaction.  Unless look_ms is 0, a second session is
 * ready to look at each wait that lasts so long. */
void waits_begin(struct worker *w, enum lock_rule rule, uint32_t look_ms);
/* Gives a handler time until until_ms, to which its waits for locks are added. */
void waits_set_limit(struct worker *w, uint64_t until_ms, uint32_t margin_ms);
/* Gives up a session whose wait no look could explain.  That counts as an outage. */
void waits_give_up(struct worker *w, const char *why);
/* Says that no handler runs any more.  The rule is LOCK_WAIT again. */
void waits_end(struct worker *w);

/* Tidies an observer that runs in this process.  Returns when to call it again, as for poll. */
int waits_tidy(struct worker *w);
/* Takes the lock out of the status. */
void waits_forget_lock(struct worker *w);

#endif
