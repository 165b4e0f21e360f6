/* SPDX-License-Identifier: MIT */
/* What a program writes to standard output and standard error becomes log lines, a limited number
 * in each minute.  Its last line is remembered as the reason of a failure. */
#ifndef INBOXD_HANDLERS_EXEC_OUTPUT_H
#define INBOXD_HANDLERS_EXEC_OUTPUT_H

#include <inboxd/handler.h>

#include "base/buf.h"

enum { OUTPUT_LINE_MAX = 1000, OUTPUT_JSON_MAX = 64 << 10, OUTPUT_LINES_A_MINUTE = 10000 };

enum stream { STREAM_OUTPUT, STREAM_ERRORS };

struct output {
	/* Of the entry that runs. */
	const struct inboxd_host *host;
	struct inboxd_call *call;

	struct {
		struct buf begun;               /* a line whose end has not come yet */
		struct buf tail;                /* the end of all since output_forget */
		char last[OUTPUT_LINE_MAX + 1]; /* the last line that is no detail, or "" */
	} streams[2];
	uint64_t minute;          /* in which these were counted: */
	unsigned lines, left_out; /* lines that were logged, and that were not */
};

enum { OUTPUT_AT_ONCE = 64 << 10 }; /* the capacity of a pipe */

/* Reads what is there now, not much more than `most`, and appends it to ret.  False: nothing. */
bool output_read(int fd, struct buf *ret, size_t most);

/* Logs the complete lines of text.  The rest is logged when its end comes, or by output_end. */
void output_log(struct output *o, enum stream stream, struct bytes text);
/* The program has ended. */
void output_end(struct output *o);

/* The last line of standard error, or else of standard output, or "". */
const char *output_last(const struct output *o);
/* The end of standard error, or else of standard output: also lines that were not logged. */
struct bytes output_tail(const struct output *o);
/* Another message begins: forgets the last lines. */
void output_forget(struct output *o);
void output_done(struct output *o);

#endif
