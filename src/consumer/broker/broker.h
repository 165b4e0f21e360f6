/* SPDX-License-Identifier: MIT */
/* The side of the consumer that faces the broker: the connection and the arriving messages. */
#ifndef INBOXD_CONSUMER_BROKER_BROKER_H
#define INBOXD_CONSUMER_BROKER_BROKER_H

#include "consumer/broker/connection.h"
#include "consumer/broker/receive.h"
#include "consumer/broker/stream.h"
#include "consumer/flow/flow.h"

/* ---- incoming.c ------------------------------------------------------------------------------ */

/* All pointers are borrowed. */
struct incoming {
	const struct config_consumer *config;
	struct stats_slot *slot;
	struct window *window;
	struct stream *stream;
	struct slow_start *slow_start;
	const uint32_t *delivery_limit;

	/* The members below describe the message that is arriving from the broker. */
	struct receive receive;
	bool is_returned, is_near_limit;
	struct offsets offsets;
};

/* Both functions add the message to the window when it is complete, or at once if it is large.
 * After a problem the caller must call stream_leave.  The event is MQ_DELIVERY, and has the
 * window's next tag.  Pieces that pass to a worker go to large_pass instead. */
enum stream_problem incoming_begin(struct incoming *in, const struct mq_event *ev, uint64_t now_us);
enum stream_problem incoming_piece(struct incoming *in, struct bytes piece, uint64_t now_us);

/* ---- large_body.c ---------------------------------------------------------------------------- */

struct large {
	struct receive *receive;       /* receive->state says whether a large body is being sent. */
	struct worker_process *worker; /* Points to the worker that gets the large body. */
	struct backoff backoff;        /* Delays a large message that could not be parked. */
};

void large_init(struct large *l, struct receive *receive, const struct config_broker *broker);
/* Notes that a worker has been given the message, so that the body may be read. */
void large_begin(struct large *l, struct worker_process *p);
/* Says whether the worker has taken enough of the large body for more to be read. */
bool large_has_room(const struct large *l);
/* Sends a piece of the large body to the worker, and TO_PARK_END after the last piece. */
void large_pass(struct large *l, struct bytes piece);
/* Makes the worker discard an incomplete large body, because the connection has ended. */
void large_abort(struct large *l);
/* Drops the rest of a body that was passing to a worker that has died. */
void large_note_death(struct large *l, const struct worker_process *p);

#endif
