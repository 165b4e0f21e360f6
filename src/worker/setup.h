/* SPDX-License-Identifier: MIT */
/* Sets a worker up and takes it down, in service or in a trial. */
#ifndef INBOXD_WORKER_SETUP_H
#define INBOXD_WORKER_SETUP_H

#include "worker/commands/commands.h"

/* Loads the handlers from their copies, and lets them check their options.  What is wrong with the
 * options is added to errors.  worker_end is due in any case. */
enum rc worker_begin(struct worker *w, const struct config_consumer *consumer,
	struct handler_copies *copies, int channel_fd, struct stats_slot *slot, struct buf *errors,
	struct err *err) MUST_CHECK;
void worker_end(struct worker *w);

#endif
