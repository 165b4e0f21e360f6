/* SPDX-License-Identifier: MIT */
/* Spans on their way from workers and publishers to the tracer.  All share one datagram socket, and
 * nobody waits for it: what does not fit is dropped and counted. */
#ifndef INBOXD_IPC_SPAN_H
#define INBOXD_IPC_SPAN_H

#include "stats/stats.h"
#include "message/trace.h"

#include <sys/types.h>

enum { SPAN_DATAGRAM_MAX = 32 << 10 };

enum span_kind { SPAN_PROCESS, SPAN_PUBLISH };

/* Each has at most 512 bytes; empty: there is none. */
enum span_text {
	SPAN_DESTINATION, /* queue or exchange */
	SPAN_CONSUMER,
	SPAN_MESSAGE_ID,
	SPAN_CORRELATION_ID,
	SPAN_TRACE_STATE,
	SPAN_OUTCOME,
	SPAN_ERROR,
	SPAN_TEXTS,
};

struct span {
	enum span_kind kind;
	struct trace_context context;
	uint64_t parent_id;        /* the span of the message's context; 0: it has none */
	uint64_t begin_us, end_us; /* Unix time */
	uint32_t attempt;          /* 0: none */
	struct bytes text[SPAN_TEXTS];
};

/* Reads the next span of a datagram; its texts are borrowed.  False at the end, and if it is
 * malformed. */
bool span_decode(struct reader *r, struct span *ret);

/* The sender of a process.  {0} records nothing. */
struct spans {
	bool is_on;
	int fd;
	ino_t inode;
	uint32_t sample_percent; /* of messages without a context */
	struct stats *stats;
	struct buf out;
	size_t n_out;
};

void spans_init(struct spans *s, int fd, uint32_t sample_percent, struct stats *stats);
void spans_done(struct spans *s);

/* A span that has begun.  The caller may set `attempt`. */
struct open_span {
	struct span span;
	struct buf texts;   /* what span points to */
	struct buf headers; /* the message's table with this span as traceparent; empty: no room */
	bool has_run;       /* the caller's */
	char error[32];     /* "": none */
};

/* Begins a span for a message, and copies what it needs.  NULL: the message is not traced.  The
 * functions below accept that. */
struct open_span *span_begin(struct spans *s, enum span_kind kind, struct bytes destination,
	const char *consumer, const struct props *props) MUST_CHECK;
/* Makes the span the context of the message, for as long as the span is open. */
void span_inject(const struct open_span *open, struct props *props);
/* type: a short word or code that quotes no message. */
void span_fail(struct open_span *open, struct bytes type);
/* Ends and records it.  outcome may be NULL. */
void span_end(struct spans *s, struct open_span *open, const char *outcome);
void span_free(struct open_span *open);

/* Sends what was recorded. */
void spans_send(struct spans *s);

#endif
