/* SPDX-License-Identifier: MIT */
/* The option not_before: parks messages until their time. */
#ifndef INBOXD_WORKER_DELAY_H
#define INBOXD_WORKER_DELAY_H

#include "worker/internal.h"

/* Whether a retry has had its time, or an operator has ended its wait. */
bool delay_is_over(const struct due *due);

/* Sets job->delay_ms.  False with err: its time cannot be read. */
bool delay_prepare(const struct config_consumer *c, struct job *job, struct err *err);

/* Before the jobs run: leaves out those with a delay, and parks them if it is their turn. */
void delay_park(struct worker *w, struct job *jobs, size_t n);

#endif
