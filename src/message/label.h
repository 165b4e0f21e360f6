/* SPDX-License-Identifier: MIT */
/* What a publisher says of its body: content_encoding, the charset of content_type, and Celery's
 * header `compression`.  Pure. */
#ifndef INBOXD_MESSAGE_LABEL_H
#define INBOXD_MESSAGE_LABEL_H

#include "message/props.h"

struct label {
	unsigned layers;      /* how often it was compressed by gzip or deflate */
	const char *other;    /* HTTP's name of a compression that we cannot undo; NULL: none */
	struct bytes charset; /* borrowed; empty: UTF-8, or none is named */
	bool is_binary;       /* its type is none of text */
};

/* encoding: stands in for a content_encoding that the message does not have; may be NULL. */
struct label label_read(const struct props *props, const char *encoding);

/* Appends the properties in wire form, without what label_read finds in them. */
void label_remove(const struct props *props, struct buf *out);

#endif
