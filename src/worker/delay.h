/* SPDX-License-Identifier: MIT */
/* The option not_before: parks messages until their time. */
#ifndef INBOXD_WORKER_DELAY_H
#define INBOXD_WORKER_DELAY_H

#include "worker/internal.h"

/* How long a delivery must still wait, by the database's clock.  If the session is lost, it is more
 * than that. */
uint64_t delay_left_ms(struct worker *w, const struct job *job);
/* Before deliveries run: leaves out those with a delay, and parks them if it is their turn. */
void delay_park(struct worker *w, struct job **jobs, size_t n);

#endif
