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

/* The message itself if its body is as it was sent.  Otherwise a copy in *ret, which borrows from
 * it, and whose labels fit the decoded body.  *ret may have an earlier copy, or NULL. */
const struct source_message *decoded_of(const struct source_message *sm, struct decoded **ret);
void decoded_free(struct decoded *d);

#endif
