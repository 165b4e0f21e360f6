/* SPDX-License-Identifier: MIT */
/* Decodes a body: takes it out of its AMQP 1.0 sections, decompresses it, converts it to UTF-8, and
 * drops a byte order mark.  Only the label and the rule say which compression and which character
 * set a body has. */
#ifndef INBOXD_MESSAGE_BODY_H
#define INBOXD_MESSAGE_BODY_H

#include "base/err.h"
#include "message/props.h"

struct body_rule {
	uint64_t max_bytes;   /* Limits the size of the body after each step of decoding. */
	const char *encoding; /* See body_label_read. */
};

enum body_state {
	BODY_AS_SENT,
	BODY_DECODED,
	BODY_TOO_LARGE, /* The decoded body exceeds max_bytes. */
	BODY_UNKNOWN_COMPRESSION,
	BODY_DAMAGED, /* The body cannot be decompressed. */
	BODY_UNKNOWN_CHARSET,
	BODY_WRONG_CHARSET,
	BODY_NO_CONTENT, /* The body is an AMQP 1.0 value that is neither text nor binary. */
};

/* Holds the result of body_decode, and must be zeroed before that call. */
struct body {
	enum body_state state;
	struct bytes content; /* With BODY_DECODED, content points into store or the sent body. */
	struct buf store;
	/* compression and charset are borrowed, and say in HTTP's names how the body was sent. */
	const char *compression; /* compression is NULL if the body was not compressed. */
	struct bytes charset;    /* charset is empty for UTF-8 and for binary data. */
};

/* Returns whether the broker has marked the body as still encoded in AMQP 1.0. */
bool body_is_amqp1(const struct props *props);

void body_decode(
	struct body *b, const struct props *props, struct bytes sent, const struct body_rule *rule);
/* Does the same without converting text.  It always sets `content`. */
void body_unpack(
	struct body *b, const struct props *props, struct bytes sent, const struct body_rule *rule);

static inline void body_done(struct body *b)
{
	if (b->store.data != NULL)
		buf_done(&b->store);
}

/* Returns RC_REJECT if the body could not be decoded; err then has the reason and a hint. */
enum rc body_check(const struct body *b, struct err *err) MUST_CHECK;

/* The label is what a publisher says about its body, in content_encoding, in content_type, and in
 * Celery's header `compression`. */
struct body_label {
	unsigned layers;      /* Counts how often the body was compressed by gzip or deflate. */
	const char *other;    /* Holds HTTP's name of an unsupported compression, or NULL. */
	struct bytes charset; /* charset is borrowed, and is empty for UTF-8 or if none is named. */
};

/* Reads the label.  `encoding` replaces a missing content_encoding, and may be NULL.  Its character
 * set applies whenever the message names none. */
struct body_label body_label_read(const struct props *props, const char *encoding);

/* Appends the properties in wire form, changed to describe the decoded body. */
void body_label_remove(const struct props *props, struct buf *out);

#endif
