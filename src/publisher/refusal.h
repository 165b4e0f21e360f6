/* SPDX-License-Identifier: MIT */
/* What the error of a message that could not be published means.  Pure. */
#ifndef INBOXD_PUBLISHER_REFUSAL_H
#define INBOXD_PUBLISHER_REFUSAL_H

#include "base/bytes.h"

/* Because of what the broker has closed the channel.  Such an error begins with the reply code. */
enum refusal_cause {
	REFUSAL_NONE, /* it has not closed it */
	REFUSAL_MESSAGE,
	REFUSAL_ROUTING_KEY, /* in that exchange */
	REFUSAL_EXCHANGE,
};

/* A text that is not known blames only the message, so no other one is held back by mistake. */
enum refusal_cause refusal_cause(struct bytes error);

enum { REFUSAL_REASON_MAX = 128 };

/* The error without what it quotes of the message, for the log and the status.  Exchange and
 * routing key count as such: a statement may have taken them from a body. */
void refusal_reason(const char *error, char ret[REFUSAL_REASON_MAX]);

#endif
