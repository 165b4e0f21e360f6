/* SPDX-License-Identifier: MIT */
/* Queues the statements that describe outside calls for operators. */
#ifndef INBOXD_INBOX_CALLS_H
#define INBOXD_INBOX_CALLS_H

#include "inbox/tx.h"

/* The first follows the statement that takes these leases, and the second precedes the end of one.
 */
void calls_queue_begin(struct inbox *x, struct lease **leases, size_t n);
void calls_queue_end(struct inbox *x, const struct lease *l);

/* These store the lines of effect.steps, for a key or a parked row.  NULL queues nothing. */
void calls_queue_steps(struct inbox *x, struct bytes key, const char *steps);
void calls_queue_steps_of_row(struct inbox *x, int64_t parked, const char *steps);

#endif
