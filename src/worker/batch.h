/* SPDX-License-Identifier: MIT */
/* Runs messages, in one transaction or in several. */
#ifndef INBOXD_WORKER_BATCH_H
#define INBOXD_WORKER_BATCH_H

#include "worker/internal.h"

/* TO_BATCH */
void batch_run(struct worker *w, struct bytes payload);
/* Runs a message by itself. */
enum outcome batch_run_one(struct worker *w, struct job *job);

#endif
