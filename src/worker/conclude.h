/* SPDX-License-Identifier: MIT */
/* Gives the messages of a batch their outcomes, and parks those that have failed. */
#ifndef INBOXD_WORKER_CONCLUDE_H
#define INBOXD_WORKER_CONCLUDE_H

#include "worker/transact.h"

/* After the last try.  It may lose the session, and open another one. */
void conclude(struct batch *b, enum outcome outcome, const struct tx_result *t);

/* After any try in which a handler has ended the transaction of several messages.  If that was
 * committed, all keys are taken, but nobody knows which work was done: parks them, and leaves them
 * out. */
void conclude_ended(struct batch *b, const struct tx_result *t);

/* Gives a job its outcome whose call has failed without a transaction, and whose lease is ended. */
void conclude_failed_call(struct worker *w, struct job *job);

#endif
