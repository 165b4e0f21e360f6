/* SPDX-License-Identifier: MIT */
/* Converts between decimal texts and scaled integers, without rounding.  Pure. */
#ifndef INBOXD_BASE_DECIMAL_H
#define INBOXD_BASE_DECIMAL_H

#include "base/buf.h"

enum { DECIMAL_SCALE_MAX = 18 };

/* Reads a number such as -12.30 or 1.0E7, multiplied by 10 to the power of `scale`.  Returns false
 * if the text is no number, or if the result is not a whole number of 64 bits. */
bool decimal_read(struct bytes text, unsigned scale, int64_t *ret) __attribute__((nonnull));

/* Appends units divided by 10 to the power of `scale`, with exactly so many decimal places. `scale`
 * is at most DECIMAL_SCALE_MAX. */
void decimal_add(struct buf *out, int64_t units, unsigned scale);

#endif
