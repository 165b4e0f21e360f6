/* SPDX-License-Identifier: MIT */
/* What a publisher says of its body: content_encoding, the charset of content_type, and Celery's
 * header `compression`.  Pure. */
#ifndef INBOXD_MESSAGE_LABEL_H
#define INBOXD_MESSAGE_LABEL_H

#include "message/props.h"

struct label {
	unsigned layers;      /* The body was compressed this often by gzip or deflate. */
	const char *other;    /* This is HTTP's name of an unsupported compression, or NULL. */
	struct bytes charset; /* This borrowed name is empty if it is UTF-8 or missing. */
	bool is_binary;       /* The message has a content type, which is not JSON, text or XML. */
};

/* Reads the label.  `encoding` replaces a missing content_encoding, and may be NULL. */
struct label label_read(const struct props *props, const char *encoding);

/* Appends the properties in wire form, changed to describe the decoded body. */
void label_remove(const struct props *props, struct buf *out);

#endif
