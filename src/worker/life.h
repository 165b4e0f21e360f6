/* SPDX-License-Identifier: MIT */
/* The beginning and the end of a worker, in service or in a trial. */
#ifndef INBOXD_WORKER_LIFE_H
#define INBOXD_WORKER_LIFE_H

#include "worker/internal.h"

/* Loads the handler, takes its copy, and lets it check its options; what is wrong with them is
 * added to errors.  worker_end is due in any case. */
enum rc worker_begin(struct worker *w, const struct config_consumer *consumer,
	struct handler_copies *copies, int channel_fd, struct stats_slot *slot, struct buf *errors,
	struct err *err) MUST_CHECK;
void worker_end(struct worker *w);

#endif
