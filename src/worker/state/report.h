/* SPDX-License-Identifier: MIT */
/* Declares what a worker tells its consumer. */
#ifndef INBOXD_WORKER_REPORT_H
#define INBOXD_WORKER_REPORT_H

#include "worker/state/state.h"

/* Encodes a frame for the consumer from its type and its member of struct notice.  Frames wait in
 * the channel until the loop flushes it. */
#define REPORT(w, ...) notice_encode(&(w)->report.channel, (struct notice){.type = __VA_ARGS__})

/* Reports the outcomes of deliveries in a frame FROM_OUTCOMES or FROM_CALLS. */
void report_outcomes(struct worker *w, uint8_t type, struct job **jobs, size_t n);
/* Gives the deliveries behind one that waits for a lock back to the consumer, for other workers. */
void report_rest_unstarted(struct worker *w);
/* Ends the jobs of a command, and answers it with their outcomes. */
void answer_outcomes(struct worker *w, struct job **jobs, size_t n);
struct batch_wish report_wish_of(const struct worker *w);
/* Reports a retry that was a delayed message.  Returns the outcome as FROM_SUMMARY has it. */
enum outcome report_retry(struct worker *w, const struct job *job);
struct summary report_summary_of(const struct worker *w, const struct parked_summary *s);
void report_down(struct worker *w, const struct err *err);
/* Sends FROM_LEAVING if the worker should be replaced.  Call it before answering a command. */
void leaving_consider(struct worker *w);

/* Calls the hook `ended`, if the worker has hooks. */
void report_to_hooks(
	struct worker *w, const struct config_route *route, struct bytes key, enum outcome v);

#endif
