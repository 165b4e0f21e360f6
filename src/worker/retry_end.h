/* SPDX-License-Identifier: MIT */
/* What the outcome of a retry means for its row, and for the consumer. */
#ifndef INBOXD_WORKER_RETRY_END_H
#define INBOXD_WORKER_RETRY_END_H

#include "worker/internal.h"

/* If the retry could not run to its end, *ret says how its attempt is given back. */
void retry_end(struct worker *w, const struct job *job, struct pending_retry *ret);

#endif
