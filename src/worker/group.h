/* SPDX-License-Identifier: MIT */
/* With routes, the messages of a frame run in groups, in their order.  Those of a group have one
 * session and one kind of transaction, so they may share batches. */
#ifndef INBOXD_WORKER_GROUP_H
#define INBOXD_WORKER_GROUP_H

#include "worker/internal.h"

struct group {
	struct job **jobs;
	size_t n;
	const struct config_route *route; /* to be chosen for it */
	bool has_no_handler;              /* none runs for it */
	bool is_mixed;                    /* it has more than one plugin */
};

/* The longest group at the beginning of n jobs. */
struct group group_first(const struct worker *w, struct job **jobs, size_t n);

#endif
