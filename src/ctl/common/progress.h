/* SPDX-License-Identifier: MIT */
/* Shows on standard error how far the daemons are with a command's messages. */
#ifndef INBOXD_CTL_COMMON_PROGRESS_H
#define INBOXD_CTL_COMMON_PROGRESS_H

#include <stdbool.h>
#include <stdint.h>

struct progress {
	char name[32];
	uint64_t all, passed, moved_at_ms, line_at_ms;
};

struct progress progress_begin(const char *name, uint64_t all);
/* A terminal gets a bar, and a file a line now and then. */
void progress_show(struct progress *p, uint64_t passed, bool is_last);

#endif
