/* SPDX-License-Identifier: MIT */
/* What is read from a message before it may run, for deliveries and retries alike. */
#ifndef INBOXD_WORKER_ADMIT_H
#define INBOXD_WORKER_ADMIT_H

#include "worker/internal.h"

/* For jobs[i], after job_begin, and after the same for those in front of it.  False: it cannot run.
 * Then it is left out, and has the outcome of its parking. */
bool admit(struct worker *w, struct job *jobs, size_t i);

/* The same for its fingerprint, when the job has its key. */
bool admit_fingerprint(struct worker *w, struct job *job);

#endif
