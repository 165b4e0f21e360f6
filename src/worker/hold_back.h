/* SPDX-License-Identifier: MIT */
/* Messages that the other side has refused because it is busy. */
#ifndef INBOXD_WORKER_HOLD_BACK_H
#define INBOXD_WORKER_HOLD_BACK_H

#include "worker/internal.h"

/* After the handler has run for jobs that begin with this one: tells the consumer if it is to hold
 * back.  True: it is. */
bool hold_back_announce(struct worker *w, const struct job *first);
/* Gives a job that has failed its outcome, if the other side was busy.  False: this was an attempt
 * like any other. */
bool hold_back_conclude(struct worker *w, struct job *job);

#endif
