/* SPDX-License-Identifier: MIT */
/* The cause of an outbox message: the message whose handler published it, or that it answers.
 * Pure. */
#ifndef INBOXD_MESSAGE_CAUSE_H
#define INBOXD_MESSAGE_CAUSE_H

#include "message/props.h"

/* Sets the cause, which is $1, until the end of the transaction. */
#define CAUSE_SQL "SELECT FROM pg_catalog.set_config('inboxd.cause', $1, true)"

struct cause {
	const char *consumer, *broker; /* their names */
	struct bytes key;              /* empty: none, and ids are random */
	struct bytes present_key;      /* See resend_add_header. */
	const struct props *props;
	const char *step; /* ids of different steps are different; NULL: they are random */
	bool may_resend;  /* The messages get the header of message/resend.h. */
};

/* Appends it as the JSON object that sql/functions_outbox.sql reads: "broker", "seed" for derived
 * ids, "headers" to pass on, and "resend" with headers that replace a message's own. */
void cause_add_json(struct buf *out, const struct cause *c);

#endif
