/* SPDX-License-Identifier: MIT */
/* Transactions that run again without costing an attempt: at another isolation level, after a
 * conflict with other transactions, or after a long wait for a lock. */
#ifndef INBOXD_WORKER_CONFLICT_H
#define INBOXD_WORKER_CONFLICT_H

#include "worker/internal.h"

/* Sets the isolation level of the next transaction.  After an error the session is of no use. */
enum rc conflict_choose_level(struct worker *w, struct err *err) MUST_CHECK;
/* Gives a job that has failed alone its outcome, if it is not to blame however often that happens.
 * False: this was an attempt like any other. */
bool conflict_conclude(struct worker *w, struct job *job);
/* The quick tries of such a message are over: it is offered again later. */
void conflict_put_off(struct worker *w, struct job *job, const struct err *err);

#endif
