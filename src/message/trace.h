/* SPDX-License-Identifier: MIT */
/* The trace context of a message: the headers traceparent and tracestate of W3C Trace Context.
 * Pure. */
#ifndef INBOXD_MESSAGE_TRACE_H
#define INBOXD_MESSAGE_TRACE_H

#include "message/props.h"

enum { TRACE_SAMPLED = 1, TRACE_RANDOM = 2 }; /* flags; the standard asks to clear all others */

/* Valid ids are not all zero. */
struct trace_context {
	uint64_t trace_id[2];
	uint64_t span_id;
	uint8_t flags;
};

/* The value of one of the two headers.  The publisher chose these bytes, so the value is absent
 * unless it is short and printable ASCII. */
struct bytes trace_header(const struct props *p, const char *name);

/* False, and *ret unchanged: the message has no valid traceparent. */
bool trace_read(const struct props *p, struct trace_context *ret);

/* Appends the table of headers with this context as traceparent.  A tracestate stays only if the
 * old traceparent was valid.  False, and nothing is appended: the table is malformed, or so large
 * that it might not fit into a frame any more. */
bool trace_replace(const struct props *p, const struct trace_context *context, struct buf *out);

#endif
