/* SPDX-License-Identifier: MIT */
/* Retries of parked messages. */
#ifndef INBOXD_WORKER_RETRY_H
#define INBOXD_WORKER_RETRY_H

#include "worker/internal.h"

/* TO_RETRY */
void retry_run(struct worker *w, struct bytes nothing);
/* TO_CRASHED */
void retry_crashed(struct worker *w, struct bytes payload);

#endif
