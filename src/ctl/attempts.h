/* SPDX-License-Identifier: MIT */
/* Prints the last attempts of a parked message.  Pure. */
#ifndef INBOXD_CTL_ATTEMPTS_H
#define INBOXD_CTL_ATTEMPTS_H

#include "base/buf.h"

/* attempts: the column parked.last_attempts as text; absent: there are none. */
void attempts_describe(struct buf *out, struct bytes attempts);
/* The same as a JSON array, with one attempt in a line. */
void attempts_print(struct buf *out, struct bytes attempts);

#endif
