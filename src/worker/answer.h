/* SPDX-License-Identifier: MIT */
/* The answer that ends a command of the consumer. */
#ifndef INBOXD_WORKER_ANSWER_H
#define INBOXD_WORKER_ANSWER_H

#include "worker/internal.h"

/* Ends the jobs of deliveries, and sends their outcomes. */
void answer_outcomes(struct worker *w, struct job **jobs, size_t n);
/* Answers TO_RETRY or TO_CRASHED, with a summary of the parked messages. */
void answer_summary(struct worker *w, enum outcome outcome);
/* TO_SUMMARIZE */
void answer_summarize(struct worker *w, const struct command *m);

#endif
