/* SPDX-License-Identifier: MIT */
/* Which messages of a transaction may run, for a consumer with `order` or a stream. */
#ifndef INBOXD_WORKER_ORDER_H
#define INBOXD_WORKER_ORDER_H

#include "worker/job.h"

/* Reads entity and version of jobs[i]; the jobs before it have theirs. */
bool order_prepare(const struct config_consumer *c, struct job **jobs, size_t i, struct err *err);
/* Whether an older one of the jobs has the same entity, and is not settled. */
bool order_has_older(struct job **jobs, const struct job *job);
/* Whether parking it now would give it a place in front of an older one, of its entity or stream.
 */
bool order_is_early(struct job **jobs, size_t i);

/* Gives each job its turn. */
void order_after_claim(const struct config_consumer *c, struct job **jobs, size_t n, struct tx *tx);
/* The same again, because the handlers may not have reached all.  Sets the versions of the
 * entities, and the position that a stream has reached. */
void order_before_commit(
	const struct config_consumer *c, struct job **jobs, size_t n, struct tx *tx);

#endif
