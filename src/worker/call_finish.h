/* SPDX-License-Identifier: MIT */
/* With `concurrency`: moves the calls through their queues.  See worker/call.h. */
#ifndef INBOXD_WORKER_CALL_FINISH_H
#define INBOXD_WORKER_CALL_FINISH_H

#include "worker/internal.h"

/* TO_CALLS */
void calls_run(struct worker *w, const struct command *m);
/* Between two commands: does one step of each queue, so that none waits long for the others. */
void calls_advance(struct worker *w);
/* Whether that has more to do without an event. */
bool calls_can_advance(const struct worker *w);

#endif
