/* SPDX-License-Identifier: MIT */
/* Declares how a publisher classifies and reports its errors. */
#ifndef INBOXD_PUBLISHER_REFUSAL_H
#define INBOXD_PUBLISHER_REFUSAL_H

#include "base/bytes.h"

/* Says why the broker has closed the channel.  The text of such an error begins with a code. */
enum refusal_cause {
	REFUSAL_NONE, /* The broker has not closed the channel. */
	REFUSAL_MESSAGE,
	REFUSAL_ROUTING_KEY, /* The routing key is refused in this exchange only. */
	REFUSAL_EXCHANGE,
};

/* Classifies an error.  An unknown reply blames only the message, and holds back no other one. */
enum refusal_cause refusal_cause(struct bytes error);

enum { REFUSAL_REASON_MAX = 128 };

/* Copies an error for the log and the status, without the parts that quote the message.  Exchange
 * and routing key are removed too, because a statement may have taken them from a body. */
void refusal_reason(const char *error, char ret[REFUSAL_REASON_MAX]);

#endif
