/* SPDX-License-Identifier: MIT */
/* Makes the broker apply the cap of the prefetch, without giving a message back. */
#ifndef INBOXD_CONSUMER_BROKER_RESIZE_H
#define INBOXD_CONSUMER_BROKER_RESIZE_H

#include "consumer/broker/connection.h"
#include "consumer/flow/window.h"

/* The struct begins as {0} with each connection. */
struct resize {
	bool holds_acks;  /* No ack may be sent in this step of the loop. */
	uint64_t next_ms; /* Says when the next step is due without an event. */
	uint64_t busy_ms; /* Says when the consumer last had an unacknowledged delivery. */

	/* Only a consumer that keeps an order uses the members below. */
	bool is_fixed;   /* The consumer returns to its whole prefetch, and keeps it. */
	bool is_untried; /* The consumer has begun with a cap, and has no delivery yet. */
	uint64_t fresh;  /* Numbers the answer about the queue that is awaited, or is 0. */
};

struct resize_facts {
	uint64_t now_ms;
	const struct window *window;
	uint16_t cap;     /* Holds the cap that fits the work. */
	bool keeps_order; /* Messages must run in the order of the queue. */
	bool is_returned; /* A quorum queue had delivered the last message before. */
	bool has_retry;   /* A parked message may be due. */
	bool is_limited;  /* Another limit lowers the prefetch, or stops the work. */
};

/* Chooses the cap for the next basic.consume.  Returns false while that waits for the broker. */
bool resize_prepare(struct resize *r, struct connection *c, const struct resize_facts *f);
/* Takes one step towards f->cap while consuming.  The connection may be lost afterwards. */
void resize_step(struct resize *r, struct connection *c, const struct resize_facts *f);

#endif
