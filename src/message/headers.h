/* SPDX-License-Identifier: MIT */
/* Removes headers from a well-formed table in wire form.  The other headers keep their order. */
#ifndef INBOXD_MESSAGE_HEADERS_H
#define INBOXD_MESSAGE_HEADERS_H

#include "base/buf.h"

/* Each header at or after the offset `from` replaces the previous header of the same name. */
void headers_remove_replaced(struct buf *table, size_t from);

/* Removes the largest headers until the table has at most max_bytes.  Returns their number. */
size_t headers_remove_largest(struct buf *table, size_t max_bytes);

#endif
