/* SPDX-License-Identifier: MIT */
/* Declares how a publisher classifies and reports its errors. */
#ifndef INBOXD_PUBLISHER_ERRORS_H
#define INBOXD_PUBLISHER_ERRORS_H

#include "base/bytes.h"
#include "stats/stats.h"

/* Says why the broker has closed the channel.  The text of such an error begins with a code. */
enum refusal_cause {
	REFUSAL_NONE, /* The broker has not closed the channel. */
	REFUSAL_MESSAGE,
	REFUSAL_ROUTING_KEY, /* The routing key is refused in this exchange only. */
	REFUSAL_EXCHANGE,
};

/* Classifies an error.  An unknown reply blames only the message, and holds back no other one. */
enum refusal_cause errors_cause(struct bytes error);

enum { REFUSAL_REASON_MAX = 128 };

/* Copies an error for the log and the status, without the parts that quote the message.  Exchange
 * and routing key are removed too, because a statement may have taken them from a body. */
void errors_reason(const char *error, char ret[REFUSAL_REASON_MAX]);

enum { ERRORS_LOGGED = 8, ERRORS_LOG_AGAIN_MS = 300000 };

/* Holds the current errors of a publisher.  The caller sets `slot`, and zeroes the rest. */
struct errors {
	struct stats_slot *slot;
	/* Each state has its error, or "".  PUBLISHER_WELL has the reason of refused messages. */
	char texts[PUBLISHER_NOT_RUNNING][STATS_TEXT_MAX];
	struct logged_error {
		char text[256];
		uint64_t until_ms; /* The error is not logged again before until_ms. */
	} logged[ERRORS_LOGGED];
};

/* Sets the error of a state; "" clears it.  The status shows the first state that has an error. */
void errors_set(struct errors *t, enum publisher_state of, const char *text);

/* Returns true once in ERRORS_LOG_AGAIN_MS for each text: many messages may fail for one reason. */
bool errors_should_log(struct errors *t, const char *text, uint64_t now_ms);

#endif
