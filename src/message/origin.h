/* SPDX-License-Identifier: MIT */
/* A shovel from queue to queue, as behind "Move messages", publishes to the default exchange with
 * the name of the queue.  Headers may still say where the message was published first.  Pure. */
#ifndef INBOXD_MESSAGE_ORIGIN_H
#define INBOXD_MESSAGE_ORIGIN_H

#include "message/message.h"
#include "message/props.h"

enum origin {
	ORIGIN_KNOWN,
	ORIGIN_UNKNOWN,    /* it came by the default exchange, and may have been moved */
	ORIGIN_INCOMPLETE, /* it is a dead letter without the body or some headers of its message */
};

/* If m is a dead letter that is back in its queue, or with this consumer, gives it its first
 * exchange and routing key.  They are borrowed from props, which are those of m. */
enum origin origin_restore(struct message *m, const struct props *props, const char *consumer);

#endif
