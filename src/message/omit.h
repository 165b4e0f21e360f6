/* SPDX-License-Identifier: MIT */
/* Removes the parts that history.omit names from a copy of a message. */
#ifndef INBOXD_MESSAGE_OMIT_H
#define INBOXD_MESSAGE_OMIT_H

#include "message/source.h"

/* Returns whether a source names a part that can be left out. */
bool omit_is_possible(const struct source *s);

/* Returns false if the message has none of the parts.  Otherwise the two empty buffers get the
 * message without them, with its body decoded.  A JSON value becomes null, and the token "*" stands
 * for all members or elements.  What cannot be parsed may hide a part, and is dropped whole. */
bool omit_parts(const struct source *parts, size_t n, const struct source_message *sm,
	struct buf *ret_properties, struct buf *ret_body);

#endif
