/* SPDX-License-Identifier: MIT */
/* Turns the standard output and error of a process with plugins into log lines, and keeps their
 * end.
 *
 * Both go into one pipe.  The process itself reads it after a callback, when it knows the message.
 * Its parent reads what has stayed there for a while, and what is left when the process has died.
 */
#ifndef INBOXD_PLUGIN_CAPTURE_H
#define INBOXD_PLUGIN_CAPTURE_H

#include "base/buf.h"

#include <stdatomic.h>

enum { CAPTURE_TAIL_MAX = 16384, CAPTURE_LINE_MAX = 1000, CAPTURE_LINES_A_MINUTE = 10000 };

/* The process and its parent share this memory, which begins as zeros. */
struct capture_memory {
	_Atomic uint64_t takes; /* Counts the calls of capture_take. */
	uint64_t minute, lines; /* So many lines were written in that minute. */
	_Atomic uint32_t size;
	char tail[CAPTURE_TAIL_MAX]; /* Holds the end of the output since the last capture_take. */
};

struct capture {
	struct capture_memory *shared;
	int fd;           /* Holds the end of the pipe that is read. */
	int raw_fd;       /* The output is copied here and not logged, unless this is 0. */
	bool is_used;     /* The process has written something. */
	uint64_t noticed; /* The parent has seen unread output at so many takes, plus 1. */
};

/* Makes a pipe.  Returns false and leaves errno if that fails. */
bool capture_open(struct capture *c, struct capture_memory *shared, int *ret_writer);
/* Makes the pipe's other end our standard output and error.  The log stays where it was. */
void capture_begin(int take_writer);

typedef void capture_log_fn(void *arg, const char *line);

/* Logs the lines in the pipe.  Returns the tail, which is valid until the next output, and begins a
 * new one. */
struct bytes capture_take(struct capture *c, capture_log_fn *log, void *arg);
/* The parent calls this now and then.  Returns whether it has read output, and should call it again
 * soon, because the process may be waiting for room in the pipe. */
bool capture_watch(struct capture *c, capture_log_fn *log, void *arg);
/* The parent calls this after the end of the process. */
void capture_finish(struct capture *c, capture_log_fn *log, void *arg);

static inline struct bytes capture_tail(const struct capture_memory *m)
{
	const uint32_t size = m->size;
	return bytes_of(m->tail, size < CAPTURE_TAIL_MAX ? size : CAPTURE_TAIL_MAX);
}

#endif
