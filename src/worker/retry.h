/* SPDX-License-Identifier: MIT */
/* Retries of parked messages. */
#ifndef INBOXD_WORKER_RETRY_H
#define INBOXD_WORKER_RETRY_H

#include "worker/internal.h"

/* TO_RETRY */
void retry_run(struct worker *w, const struct command *m);
/* TO_CRASHED */
void retry_crashed(struct worker *w, const struct command *m);

/* A retry that must run alone has waited for the calls in flight, and TO_RETRY is not answered yet.
 */
bool retry_can_go_on(const struct worker *w);
void retry_go_on(struct worker *w);

#endif
