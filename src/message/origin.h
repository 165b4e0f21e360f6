/* SPDX-License-Identifier: MIT */
/* Finds the exchange and routing key that a moved message had first.  A shovel between queues, such
 * as "Move messages" uses, replaces them with the default exchange and the queue's name. */
#ifndef INBOXD_MESSAGE_ORIGIN_H
#define INBOXD_MESSAGE_ORIGIN_H

#include "message/message.h"
#include "message/props.h"

enum origin {
	ORIGIN_KNOWN,
	ORIGIN_UNKNOWN,    /* The message came by the default exchange, and may have been moved. */
	ORIGIN_INCOMPLETE, /* The message is a dead letter that lacks its body or some headers. */
};

/* Restores the first exchange and routing key of a dead letter that is back in its queue or with
 * its consumer.  Both are borrowed from props, which must be the properties of m. */
enum origin origin_restore(struct message *m, const struct props *props, const char *consumer);

/* Returns the routing key in the oldest entry of the header x-death, or no bytes. */
struct bytes origin_key_of_first_death(struct field deaths);

#endif
