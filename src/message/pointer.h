/* SPDX-License-Identifier: MIT */
/* The pointers of `json:` sources.  Pure.
 *
 * They are those of RFC 6901, with one addition.  A "~" at the end of a token says that the value
 * there is JSON, or a string that contains JSON: "/message~/id". */
#ifndef INBOXD_MESSAGE_POINTER_H
#define INBOXD_MESSAGE_POINTER_H

#include "message/source.h"

/* Like source_get, for a source of kind SOURCE_JSON in this text, which index belongs to.  err also
 * explains SOURCE_MISSHAPEN. */
enum source_result pointer_get(const struct source *s, struct json_index *index, struct bytes text,
	enum source_use use, struct buf *out, struct err *err);

#endif
