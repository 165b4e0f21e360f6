/* SPDX-License-Identifier: MIT */
/* Spans as a request of OTLP/HTTP in JSON, by OpenTelemetry's conventions for messaging.  Pure. */
#ifndef INBOXD_TRACER_OTLP_H
#define INBOXD_TRACER_OTLP_H

#include "base/buf.h"

/* Appends a request with the first of the encoded spans that r has, and returns how many.  It has
 * at most most_bytes, unless it has only one span. */
size_t otlp_add_request(struct buf *out, const char *service, const char *host, struct reader *r,
	size_t most_bytes);

/* How many spans a collector says that it has rejected, in an answer with status 200. */
uint64_t otlp_rejected(struct bytes answer);

/* Appends the beginning of the reason in an answer, if it has one, as a line for the log.  Words
 * that are in a property or header of the encoded spans, or in the secrets, are left out. */
void otlp_add_reason(
	struct buf *out, struct bytes answer, struct bytes spans, struct bytes secrets);

#endif
