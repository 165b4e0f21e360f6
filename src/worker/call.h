/* SPDX-License-Identifier: MIT */
/* With `concurrency`: a message that outlasts its command, and the queues in which it waits.
 *
 *     to_lease -> in flight -> to_commit -> to_answer
 *                          \-> to_park  -/
 *
 * A message that needs no call goes from to_lease to to_commit, whose claim decides about it. */
#ifndef INBOXD_WORKER_CALL_H
#define INBOXD_WORKER_CALL_H

#include "worker/job.h"
#include "worker/pending.h"

struct call {
	struct buf item; /* what the job of a delivery borrows from */
	struct due due;  /* likewise, of a retry */
	size_t bytes;    /* of its message */
	struct pending_retry retry;
	struct host_call host;
	uint64_t begun_us;
	bool may_commit;          /* its effect has happened */
	bool is_performing_again; /* after reconcile */
};

struct calls {
	struct tickets *tickets; /* owned; NULL: the consumer has no `concurrency` */
	struct job *to_lease, *to_commit, *to_park, *to_answer;
	size_t n, bytes;        /* of all, also those in flight */
	bool was_effect;        /* the last transaction was one for calls */
	uint64_t held_until_ms; /* the other side has asked that no call begins before */
};

/* Whether the messages fill the part of worker.memory_max that they may have. */
bool calls_are_large(const struct calls *all, const struct config_consumer *c);

typedef bool call_fits_fn(const struct job *first, const struct job *job);

struct job **calls_take(struct job **queue, size_t most, call_fits_fn *fits, size_t *ret_n);
void calls_put(struct job **queue, struct job *job);
void calls_remove(struct calls *all, struct job *take);

#endif
