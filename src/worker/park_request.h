/* SPDX-License-Identifier: MIT */
/* A message that the consumer wants parked without running it. */
#ifndef INBOXD_WORKER_PARK_REQUEST_H
#define INBOXD_WORKER_PARK_REQUEST_H

#include "worker/internal.h"

/* TO_PARK or TO_PARK_BEGIN.  park points to the frame and to the rest of this. */
struct park_request {
	struct job job;
	char detail[1024];
	struct park park;
};

/* After a crash the message waits for its next attempt, if it has one; all others fail. */
void park_request_read(struct bytes frame, struct park_request *ret);
/* Sends the outcome, and frees the job. */
void park_request_answer(struct worker *w, struct park_request *r, enum outcome outcome);

/* TO_PARK */
void park_request_run(struct worker *w, struct bytes payload);

#endif
