/* SPDX-License-Identifier: MIT */
/* Runs messages, in one transaction or in several. */
#ifndef INBOXD_WORKER_BATCH_H
#define INBOXD_WORKER_BATCH_H

#include "worker/internal.h"

/* TO_BATCH */
void batch_run(struct worker *w, struct bytes payload);
/* The delivery jobs[i], before it runs; the job has its item, and is zero otherwise.  If its
 * fingerprint, entity or version cannot be read, it is parked at once. */
void batch_prepare(struct worker *w, struct job *jobs, size_t i);
/* Runs a message by itself. */
enum outcome batch_run_one(struct worker *w, struct job *job);

#endif
