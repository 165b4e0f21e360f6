/* SPDX-License-Identifier: MIT */
/* Asks the observer of the database about the worker's session. */
#ifndef INBOXD_WORKER_STATE_LOOKS_H
#define INBOXD_WORKER_STATE_LOOKS_H

#include "worker/state/state.h"

/* Finds out what the session is doing.  That can take some seconds, but ends with its answer. */
struct db_sight looks_ask(struct worker *w);
/* Cancels the running statement, so that its transaction cannot commit even if some code catches
 * the error.  Returns false if that has failed, or is too late.  The wait for a lock is then ended
 * with the session. */
bool looks_interrupt(struct worker *w, enum db_interruption why);

#endif
