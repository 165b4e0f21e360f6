/* SPDX-License-Identifier: MIT */
/* What the death of a worker means for the deliveries that it had.  Pure. */
#ifndef INBOXD_CONSUMER_FLOW_WORKER_DEATH_H
#define INBOXD_CONSUMER_FLOW_WORKER_DEATH_H

#include "consumer/flow/window.h"
#include "consumer/workers/workers.h"
#include "ipc/control.h"

struct death {
	bool had_one;     /* the worker had a batch of one message */
	bool handler_ran; /* for that task */
	bool timed_out;
	char detail[128]; /* how the worker ended; stored with a message that is charged */
};

/* m: CONTROL_GONE.  p still has its task. */
struct death death_of(
	const struct worker_process *p, const struct control *m, uint32_t handler_timeout_ms);

/* Ends the run of a delivery that is not large.  A message that ran alone is charged with the
 * crash, if its handler had begun.  Messages of a batch run again one by one. */
void death_charge(const struct death *death, struct window *w, struct delivery *d, uint64_t now_ms);

#endif
