/* SPDX-License-Identifier: MIT */
/* A program: its process, its input and its output.  Processes that it has started end with it. */
#ifndef INBOXD_HANDLERS_EXEC_PROGRAM_H
#define INBOXD_HANDLERS_EXEC_PROGRAM_H

#include "base/buf.h"

#include <sys/types.h>

struct program {
	pid_t pid;    /* and its process group; 0: none */
	int end_fd;   /* readable when the process has ended */
	int input_fd; /* -1: closed */
	struct buf input;
	size_t written;     /* bytes of input */
	bool has_one_input; /* input_fd is closed when all of input is written */
	/* Pipes for standard output and standard error, with the ends that the programs get.  All
	 * programs use the same, so there is no end of file. */
	int output_fd, errors_fd;
	int output_end, errors_end;
	int lifeline[2]; /* see proc_tie */
	struct program *next; /* of those that run */
};

void program_init(struct program *p, bool has_one_input);
void program_done(struct program *p); /* the process has ended */

/* Starts it in a process group of its own.  Returns 0 or an errno. */
int program_start(struct program *p, const char *const command[], char *const environment[],
	const char *directory);

/* Writes as much input as the pipe takes now.  A program need not read it. */
void program_write(struct program *p);
void program_end_input(struct program *p);
static inline bool program_has_input(const struct program *p)
{
	return p->input_fd >= 0 && p->written != p->input.size;
}
/* Whether it has read no byte of its input, or all that was written. */
bool program_has_read_nothing(const struct program *p);
bool program_has_read_all(const struct program *p);
/* Returns whether its main thread runs, waits for a processor or a disk, or has just ended. */
bool program_is_busy(const struct program *p);

/* Sends a signal to its whole group. */
void program_signal(const struct program *p, int signal);

/* Kills it if it still runs, and all processes that it has left behind.  Returns its status as by
 * wait(2). */
int program_end(struct program *p);

#endif
