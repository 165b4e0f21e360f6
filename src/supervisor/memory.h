/* SPDX-License-Identifier: MIT */
/* Keeps the daemon below the memory limit of its container or service.  At that limit the kernel
 * may kill all processes, and then no message is blamed. */
#ifndef INBOXD_SUPERVISOR_MEMORY_H
#define INBOXD_SUPERVISOR_MEMORY_H

#include "supervisor/unit.h"

/* Holds the largest worker, and its memory when the daemon came near the limit. */
struct memory_suspect {
	pid_t pid; /* 0: there is none */
	uint64_t bytes;
};

/* Near the limit, stops the largest worker if its handler lets it grow further.  Returns when to
 * call it again. */
uint64_t memory_watch(struct memory_suspect *suspect, struct unit *units, uint64_t now_ms);

#endif
