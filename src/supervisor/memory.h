/* SPDX-License-Identifier: MIT */
/* Keeps the daemon below the memory limit of its container or service.  At that limit the kernel
 * may kill all processes, and then no message is blamed. */
#ifndef INBOXD_SUPERVISOR_MEMORY_H
#define INBOXD_SUPERVISOR_MEMORY_H

#include "supervisor/unit.h"

/* Near the limit, stops the largest worker whose handler runs, if it has more than its share.
 * Returns when to call it again. */
uint64_t memory_watch(struct unit *units, uint64_t now_ms);

#endif
