/* SPDX-License-Identifier: MIT */
/* Declares how a worker gives back an attempt that does not count, also after a lost session. */
#ifndef INBOXD_WORKER_ATTEMPTS_H
#define INBOXD_WORKER_ATTEMPTS_H

#include "worker/state/state.h"

/* Fills *ret if the outcome of a retry does not count as an attempt. */
void retry_end(struct worker *w, const struct job *job, struct pending_retry *ret);
/* Gives back the attempt of a pending retry, and commits.  pending_write first ends the pending
 * leases. */
enum rc pending_write_retry(struct pending_retry *p, struct inbox *x, struct err *err) MUST_CHECK;
enum rc pending_write(struct pending *p, struct inbox *x, struct err *err) MUST_CHECK;
/* Takes back the attempts of the worker that had this slot, after an orderly stop has killed it. */
void attempts_undo(const struct config_consumer *c, int64_t life, struct stats_slot *slot);

#endif
