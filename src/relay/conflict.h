/* SPDX-License-Identifier: MIT */
/* Private to src/relay/: conflicts with other sessions that a program must not hear of.
 *
 * The worker's transaction keeps its snapshot and its locks beyond the commits of the program, and
 * has time limits that the program has not set.  A program that got the resulting errors could not
 * mend them by trying again, and its framework would record them as the end of the message.  So the
 * message fails as a whole, and the caller runs it again. */
#ifndef INBOXD_RELAY_CONFLICT_H
#define INBOXD_RELAY_CONFLICT_H

#include "relay/internal.h"

/* Whether this error, which the server has just sent, is such a conflict. */
bool conflict_fails_message(const struct relay *r, struct relay_error e);

/* When the short wait of the loan is over; UINT64_MAX: nothing waits. */
uint64_t conflict_deadline_ms(const struct relay *r);
/* Fails the message then.  The caller cancels the statement. */
void conflict_give_up(struct relay *r);

#endif
