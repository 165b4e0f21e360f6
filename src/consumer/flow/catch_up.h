/* SPDX-License-Identifier: MIT */
/* Finds out up to which time the consumer has settled all messages of its queue.  Keys expire by
 * that time and not by the clock, because a message that still waits may be a copy.  Pure. */
#ifndef INBOXD_CONSUMER_FLOW_CATCH_UP_H
#define INBOXD_CONSUMER_FLOW_CATCH_UP_H

#include <stdbool.h>
#include <stdint.h>

struct catch_up {
	uint64_t until_ms; /* Is the result, or 0 while nothing is known. */
	bool is_current;   /* A round has ended since the consumer was last paused. */

	/* A round ends when the messages that the queue had at its start are settled. */
	uint64_t begun_ms;   /* Is 0 if no round has begun. */
	uint64_t due;        /* Those messages have arrived when `delivered` is this number. */
	uint64_t arrived_ms; /* Says when they had all arrived, or is 0. */
	uint64_t waits_ms;   /* Is the start of an ended round that is no result yet, or 0. */
	uint64_t counts_ms;  /* A round that starts then makes it one. */
};

struct catch_up_facts {
	uint64_t now_ms;
	bool is_subscribed;
	bool is_paused;
	uint64_t delivered; /* Counts all deliveries so far. */
	uint64_t n_queued;  /* Counts the queue's ready messages, or is UINT64_MAX if unknown. */
	bool has_room;      /* The broker would deliver more, if it had any. */
	uint64_t oldest_ms; /* Says when the oldest unsettled delivery came, or is UINT64_MAX. */
	uint64_t shared_ms; /* Other consumers may hold a delivery so long; 0: there are none. */
};

void catch_up_step(struct catch_up *c, const struct catch_up_facts *f);

#endif
