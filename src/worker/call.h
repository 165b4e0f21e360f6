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
	struct job job;  /* not valid while it is lent */
	struct buf item; /* what the job of a delivery borrows from */
	struct due due;  /* likewise, of a retry */
	size_t bytes;    /* of its message */
	struct pending_lease lease;
	struct pending_retry retry;
	struct host_call host;
	uint64_t begun_us;
	bool may_commit;          /* its effect has happened */
	bool is_performing_again; /* after reconcile */
	struct call *prev, *next;
};

struct calls {
	struct tickets *tickets; /* owned; NULL: the consumer has no `concurrency` */
	struct call *to_lease, *to_commit, *to_park, *to_answer;
	size_t n, bytes;        /* of all, also those in flight */
	size_t *shares; /* owned; by config_route.plugin: messages in a transaction, less one */
	bool was_effect;        /* the last transaction was one for calls */
	uint64_t held_until_ms; /* the other side has asked that no call begins before */
};

/* Whether the messages fill the part of worker.memory_max that they may have. */
bool calls_are_large(const struct calls *all, const struct config_consumer *c);

/* Counts a call that was allocated as zeros, and that has its bytes. */
void calls_add(struct calls *all, struct call *take);
/* Frees the call of a job that is lent, and what that job owns. */
void calls_remove(struct calls *all, struct job *job);

/* Whether a call may share a transaction with the first one of its queue. */
typedef bool call_fits_fn(const struct call *first, const struct call *c);

/* Takes the first call out of a queue, and up to most - 1 others.  With `fits`, these are
 * deliveries that fit, with different keys and entities.  Returns their jobs, as an array to be
 * freed. */
struct job *calls_lend(struct call **queue, size_t most, call_fits_fn *fits, size_t *ret_n);
/* Moves a job into its call, and appends that to a queue; NULL: to none. */
struct call *call_put(struct job *take, struct call **queue);

#endif
