/* SPDX-License-Identifier: MIT */
/* A real worker process without its supervisor, and all that can be seen of it from outside. */
#ifndef INBOXD_TESTS_KERNEL_PROCESS_H
#define INBOXD_TESTS_KERNEL_PROCESS_H

#include "config/config.h"
#include "ipc/frames.h"
#include "stats/stats.h"
#include "stats/witness.h"

#include <stdio.h>
#include <sys/types.h>

struct process {
	pid_t pid; /* `pid` is 0 if no worker runs. */
	struct channel channel;
	struct stats *stats;
	struct stats_slot *slot;
	struct witness *witness;
	int64_t tick; /* The notes of the witness before this tick have been shown. */
	int wake_fd, spans_fd;
	FILE *log;
};

void process_start(struct process *p, const struct config *config, bool is_dev);
/* Says what the worker has logged, counted, noted and traced since the last call. */
void process_say(struct process *p);
void process_say_running(const struct process *p);
/* Closes the channel, and returns the exit code, or 128 and the signal. */
int process_end(struct process *p);

#endif
