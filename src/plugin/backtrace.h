/* SPDX-License-Identifier: MIT */
/* Records a call stack, and finds its functions and lines, in the same or in another process. */
#ifndef INBOXD_PLUGIN_BACKTRACE_H
#define INBOXD_PLUGIN_BACKTRACE_H

#include "base/buf.h"

enum { STACK_FRAMES = 64, STACK_FILES = 12, STACK_PATH_MAX = 512, BACKTRACE_MAX = 4096 };

/* A stack has no pointers, so another process can read it.  All zeros is an empty one. */
struct stack {
	uint32_t n_frames, n_files;
	struct stack_frame {
		uint64_t address; /* The address is that in the ELF file, and lies inside the call.
				   */
		uint64_t file;    /* Holds an index of `files`, or STACK_FILES if it is unknown. */
	} frames[STACK_FRAMES];
	char files[STACK_FILES][STACK_PATH_MAX]; /* "" stands for this program. */
};

/* Records the stack of the caller.  A signal handler may call this with its context, and then gets
 * the stack that the signal has interrupted.  Otherwise `context` is NULL. */
void stack_record(struct stack *s, void *context);

/* Removes the innermost frames as far as they belong to this program. */
void stack_drop_own_frames(struct stack *s);

/* Appends a line for each function, the innermost first.  `top` may be NULL, and gets the first
 * ones outside the C library as one line.  A file /proc/PID/fd/N is read from our descriptor N. */
void backtrace_describe(const struct stack *s, struct buf *lines, struct buf *top);

#endif
