/* SPDX-License-Identifier: MIT */
/* Initializes and frees a worker, for the daemon and for `inboxctl try`. */
#ifndef INBOXD_WORKER_SETUP_H
#define INBOXD_WORKER_SETUP_H

#include "worker/runners/runners.h"

/* Loads the handlers from their copies, and lets them check their options.  Invalid options are
 * reported in `errors`.  Call worker_end even after an error. */
enum rc worker_begin(struct worker *w, const struct config_consumer *consumer,
	struct handler_copies *copies, int channel_fd, bool is_trial, struct stats_slot *slot,
	struct buf *errors, struct err *err) MUST_CHECK;
void worker_end(struct worker *w);

/* Sets w->stages, when the handlers have checked their options. */
void stages_choose(struct worker *w);
/* Sets only the stages of admission, which need nothing but w->consumer. */
void stages_choose_admission(struct worker *w);

#endif
