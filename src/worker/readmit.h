/* SPDX-License-Identifier: MIT */
/* Takes parked messages through the gate again, and stores the facts that have changed. */
#ifndef INBOXD_WORKER_READMIT_H
#define INBOXD_WORKER_READMIT_H

#include "worker/internal.h"

/* Makes *ret the job of a message that was taken for an attempt, after job_begin.  False: it does
 * not run now, and has its outcome. */
bool readmit_taken(struct worker *w, const struct due *due, struct job *ret);

/* Brings messages of these other rules under ours, for a fraction of a second. */
void readmit_some(struct worker *w, int32_t rules);

#endif
