/* SPDX-License-Identifier: MIT */
/* A thread that opens a connection to the broker and, if configured, declares the queue.  Name
 * lookup, TLS and login block; the consumer's loop goes on meanwhile. */
#ifndef INBOXD_CONSUMER_BROKER_OPENING_H
#define INBOXD_CONSUMER_BROKER_OPENING_H

#include "mq/limit.h"

struct opening;

struct opening_request {
	size_t which;        /* index of the URI, modulo their number */
	bool is_not_classic; /* as the broker or the configuration has said */
	bool has_seen_queue;
	bool asks_for_single; /* whether the queue has a single active consumer */
	struct mq_limit_past limit_past;
};

/* config must outlive the opening. */
struct opening *opening_begin(const struct config_consumer *config, struct opening_request request);

/* Readable when the thread has finished. */
int opening_fd(const struct opening *o);

/* The delivery limit, once it has finished; NULL: it was not read. */
const struct mq_limit *opening_limit(const struct opening *o);

/* What the broker has said about a single active consumer, once it has finished. */
enum opening_single {
	SINGLE_NOT_SEEN,
	SINGLE_SEEN,
	SINGLE_LACKS_CHANNELS, /* The questions have exceeded the user's limit of channels. */
};
enum opening_single opening_single(const struct opening *o);

/* The result, once it has finished; frees o.  *ret_place is set as far as it is known, also after
 * an error.  *ret_is_declaring: the connection was open, so an error is about the topology. */
enum rc opening_end(struct opening *o, struct mq_conn **ret, struct mq_place *ret_place,
	bool *ret_is_declaring, struct err *err) MUST_CHECK;

/* Stops the thread; waits for it for a second at most.  False: it still runs and uses o. */
bool opening_abandon(struct opening *o);

#endif
