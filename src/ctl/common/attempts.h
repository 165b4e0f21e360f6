/* SPDX-License-Identifier: MIT */
/* Prints the last attempts of a parked message. */
#ifndef INBOXD_CTL_COMMON_ATTEMPTS_H
#define INBOXD_CTL_COMMON_ATTEMPTS_H

#include "base/buf.h"

/* Appends the attempts for people.  `attempts` is the column parked.last_attempts, or absent. */
void attempts_describe(struct buf *out, struct bytes attempts);
/* Appends the attempts as a JSON array, with one attempt per line. */
void attempts_print(struct buf *out, struct bytes attempts);

#endif
