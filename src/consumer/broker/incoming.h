/* SPDX-License-Identifier: MIT */
/* Turns what the broker sends into deliveries of the window, with their flags and their order. */
#ifndef INBOXD_CONSUMER_BROKER_INCOMING_H
#define INBOXD_CONSUMER_BROKER_INCOMING_H

#include "consumer/limits/slow_start.h"
#include "consumer/broker/receive.h"
#include "consumer/broker/stream.h"
#include "consumer/flow/window.h"

struct intake {
	/* Borrowed. */
	const struct config_consumer *config;
	struct stats_slot *slot;
	struct window *window;
	struct stream *stream;
	struct probation *probation;

	/* Of the message that is being received. */
	struct receive receive;
	bool is_returned, is_near_limit;
	struct offsets offsets;
};

/* Both add the message to the window once it is complete; a large one at once.  After a problem the
 * caller must leave the connection (stream_leave). */

/* ev: MQ_DELIVERY or MQ_UNDECODABLE, with the window's next tag. */
enum stream_problem intake_begin(struct intake *in, const struct mq_event *ev, uint64_t now_us);
/* A piece of a body that does not pass to a worker. */
enum stream_problem intake_piece(struct intake *in, struct bytes piece, uint64_t now_us);

#endif
