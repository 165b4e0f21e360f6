/* SPDX-License-Identifier: MIT */
/* The gate: what is read from a message before it may run.  Deliveries, retries, trials and parked
 * messages of other rules all pass here. */
#ifndef INBOXD_WORKER_ADMIT_H
#define INBOXD_WORKER_ADMIT_H

#include "worker/internal.h"

/* The first thing that keeps a message from running. */
struct refusal {
	enum park_reason reason; /* PARK_NO_REASON: there is none */
	struct err why;
};

/* Gives jobs[i] its key, unless it has one, and its fingerprint, entity, version and time.  A
 * message that is refused gets those that can be read, so that they protect it while it is parked.
 * After job_read, and after the same for the jobs in front of it. */
void admit_read(struct worker *w, struct job **jobs, size_t i, struct refusal *ret);
/* False: it does not run.  Then it is left out, and has its outcome. */
bool admit_decide(struct worker *w, struct job **jobs, size_t i, const struct refusal *refusal);

#endif
