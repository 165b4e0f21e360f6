/* SPDX-License-Identifier: MIT */
/* Removes headers from a well-formed table in wire form.  The others keep their order.  Pure. */
#ifndef INBOXD_MESSAGE_HEADERS_H
#define INBOXD_MESSAGE_HEADERS_H

#include "base/buf.h"

/* Each header from the byte `from` on replaces the last one with its name in front of it. */
void headers_remove_replaced(struct buf *table, size_t from);

/* Removes the largest headers until the table has at most max_bytes.  Returns their number. */
size_t headers_remove_largest(struct buf *table, size_t max_bytes);

#endif
