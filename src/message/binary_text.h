/* SPDX-License-Identifier: MIT */
/* Writes numbers and times of binary formats as text.  Keys depend on it, so theirs never
 * changes. */
#ifndef INBOXD_MESSAGE_BINARY_TEXT_H
#define INBOXD_MESSAGE_BINARY_TEXT_H

#include "message/source.h"

/* Appends an IEEE 754 number of 32 or 64 bits, with no more digits than it needs.  A large whole
 * number is exact, except in keys and fingerprints, which have zeros for the digits that are not
 * needed.  Returns false after appending NaN, Infinity or -Infinity. */
bool binary_add_real(struct buf *out, uint64_t pattern, unsigned bits, enum source_use use);

/* Appends a Unix time in ISO 8601.  Returns false if it is not within the years 1 to 9999. */
bool binary_add_time(struct buf *out, int64_t seconds, uint64_t nanoseconds);

#endif
