/* SPDX-License-Identifier: MIT */
/* A message as the broker delivered it, and its form between our processes.  Pure. */
#ifndef INBOXD_MESSAGE_MESSAGE_H
#define INBOXD_MESSAGE_MESSAGE_H

#include "base/buf.h"

/* Borrowed view. */
struct message {
	struct bytes exchange;    /* at most 255 bytes */
	struct bytes routing_key; /* at most 255 bytes */
	struct bytes properties;  /* property flags and list of AMQP 0-9-1, as on the wire */
	struct bytes body;
	uint64_t body_size; /* of the original; body.size unless the body is streamed elsewhere */
	bool redelivered;
};

/* Appends the message for message_decode, except its body (body.data may be NULL).  The caller
 * appends body.size bytes, so that it can do that piece by piece. */
void message_encode_head(struct buf *out, const struct message *m);

/* Reads one message; false, and *ret unchanged, if it is malformed. */
bool message_decode(struct reader *r, struct message *ret);

#endif
