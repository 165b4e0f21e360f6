/* SPDX-License-Identifier: MIT */
/* A message as if its publisher had sent the decoded body.  Pure. */
#ifndef INBOXD_MESSAGE_DECODED_H
#define INBOXD_MESSAGE_DECODED_H

#include "message/source.h"

struct decoded {
	struct source_message view;
	struct message message;
	struct buf properties;
};

/* Returns sm unless its body was decoded.  Otherwise it returns a copy with the decoded body and
 * matching properties.  The copy borrows from sm, and replaces *ret, which may be NULL. */
const struct source_message *decoded_of(const struct source_message *sm, struct decoded **ret);
void decoded_free(struct decoded *d);

#endif
