/* SPDX-License-Identifier: MIT */
/* A message that the consumer wants parked without running it. */
#ifndef INBOXD_WORKER_PARK_REQUEST_H
#define INBOXD_WORKER_PARK_REQUEST_H

#include "worker/internal.h"

/* TO_PARK */
void park_request_run(struct worker *w, const struct command *m);

#endif
