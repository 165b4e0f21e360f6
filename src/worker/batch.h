/* SPDX-License-Identifier: MIT */
/* Runs messages, in one transaction or in several. */
#ifndef INBOXD_WORKER_BATCH_H
#define INBOXD_WORKER_BATCH_H

#include "worker/internal.h"

/* TO_BATCH */
void batch_run(struct worker *w, const struct command *m);
/* Runs a message by itself. */
enum outcome batch_run_one(struct worker *w, struct job *job);

/* Reads from jobs[i], which has its item, what it needs to run; or leaves it out. */
void batch_prepare(struct worker *w, struct job **jobs, size_t i);
/* Runs jobs of the route that is chosen as one batch, which batch_size_for allows. */
void batch_run_together(struct worker *w, struct job **jobs, size_t n);

#endif
