/* SPDX-License-Identifier: MIT */
/* With `concurrency`: from a command to the calls of its messages.  See worker/call.h. */
#ifndef INBOXD_WORKER_CALL_START_H
#define INBOXD_WORKER_CALL_START_H

#include "worker/internal.h"

/* Makes a call of each item of TO_CALLS. */
void call_start_deliveries(struct worker *w, const struct command *m);
/* Makes one of a retry, and then owns job and due.  False: it is none for a call. */
bool call_start_retry(struct worker *w, struct job *job, struct due *due);

/* Takes the leases of the first calls of to_lease with one commit, and begins these calls. */
void call_start_some(struct worker *w);
/* Learns from the handlers how their completed calls have ended.  It needs no session. */
void call_collect_all(struct worker *w);

#endif
