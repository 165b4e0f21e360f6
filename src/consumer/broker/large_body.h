/* SPDX-License-Identifier: MIT */
/* A body over max_message_bytes passes through the consumer, piece by piece, to the worker that
 * parks the message. */
#ifndef INBOXD_CONSUMER_BROKER_LARGE_BODY_H
#define INBOXD_CONSUMER_BROKER_LARGE_BODY_H

#include "base/backoff.h"
#include "consumer/broker/receive.h"
#include "consumer/workers/workers.h"

struct large {
	struct receive *receive;       /* borrowed; its state says whether a body is passing */
	struct worker_process *worker; /* gets that body */
	struct backoff backoff;        /* after large messages that could not be parked */
};

void large_init(struct large *l, struct receive *receive, const struct config_broker *broker);

/* The worker has been given the message, so its body may be read. */
void large_begin(struct large *l, struct worker_process *p);
/* While a body is passing: whether the worker has taken enough of it for more to be read. */
bool large_has_room(const struct large *l);
/* While a body is passing: sends a piece to the worker, and the end after the last one. */
void large_pass(struct large *l, struct bytes piece);

/* The connection has ended.  If a body was passing, its worker forgets it and is free again. */
void large_abort(struct large *l);
/* A worker has died.  If a body was passing to it, the rest is dropped. */
void large_note_death(struct large *l, const struct worker_process *p);

#endif
