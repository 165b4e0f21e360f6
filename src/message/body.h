/* SPDX-License-Identifier: MIT */
/* Decodes a body: takes it out of a section of AMQP 1.0, unpacks it, converts it to UTF-8, and
 * drops a byte order mark.  Pure.
 *
 * A body that is plain UTF-8 text stays as it is, whatever its label says. */
#ifndef INBOXD_MESSAGE_BODY_H
#define INBOXD_MESSAGE_BODY_H

#include "base/err.h"
#include "message/props.h"

struct body_rule {
	uint64_t max_bytes;   /* of the decoded body, and of each step to it */
	const char *encoding; /* for messages without content_encoding; may be NULL */
};

enum body_state {
	BODY_AS_SENT,
	BODY_DECODED,
	BODY_TOO_LARGE, /* it unpacks beyond max_bytes */
	BODY_UNKNOWN_COMPRESSION,
	BODY_DAMAGED, /* it cannot be unpacked */
	BODY_UNKNOWN_CHARSET,
	BODY_WRONG_CHARSET,
	BODY_NO_CONTENT, /* an AMQP 1.0 value that is neither text nor binary */
};

/* Begins as {0}. */
struct body {
	enum body_state state;
	struct bytes content; /* of BODY_DECODED; in store, or in the body as it was sent */
	struct buf store;
	/* How it was sent, by the names of HTTP.  Both are borrowed. */
	const char *compression; /* NULL: none */
	struct bytes charset;    /* empty: UTF-8, or no text */
};

/* Whether the broker says that the body is still encoded as AMQP 1.0. */
bool body_is_amqp1(const struct props *props);

void body_decode(
	struct body *b, const struct props *props, struct bytes sent, const struct body_rule *rule);

static inline void body_done(struct body *b)
{
	if (b->store.data != NULL)
		buf_done(&b->store);
}

/* RC_OK, or RC_REJECT with why there is no content, and what to do. */
enum rc body_check(const struct body *b, struct err *err) MUST_CHECK;

#endif
