/* SPDX-License-Identifier: MIT */
/* Lets only one daemon consume a queue whose order matters, while the others stand by.
 *
 * The broker removes the consumer of a connection in the same step in which it takes back its
 * deliveries.  The active daemon never cancels its consumer.  So if the queue has no consumer,
 * nobody holds a message, however long the last holder was paused, frozen or draining.
 *
 * Two daemons could see that at the same time, so asking and subscribing happen under a short lease
 * in the database.  The lease ends with the subscription.  This needs no further permission in the
 * broker, and also respects consumers that know nothing of the lease.  A queue that is known to
 * have a single active consumer needs none of this. */
#ifndef INBOXD_CONSUMER_BROKER_STANDBY_H
#define INBOXD_CONSUMER_BROKER_STANDBY_H

#include "consumer/broker/connection.h"
#include "consumer/flow/window.h"

/* The struct begins as {0}. */
struct standby {
	bool is_on;          /* Another consumer has the queue, or is about to take it. */
	bool wants_lease;    /* In this step, only the lease keeps us from subscribing. */
	const char *trouble; /* Says why this connection cannot keep the order, or is NULL. */
	uint64_t next_ms;    /* Says when the next step is due without an event. */

	int64_t token;
	uint64_t lease_until_ms; /* We may subscribe until then; 0: we have no lease to end. */
	uint64_t ask_at_ms;      /* After a refusal, the lease is not asked for earlier. */

	/* The members below describe the current connection. */
	uint32_t n_ended;        /* Identifies it. */
	uint64_t n_answers;      /* Counts the answers about the queue that were looked at. */
	uint64_t fresh;          /* Numbers the first answer that was asked for under the lease. */
	uint64_t other_since_ms; /* Says since when the answers show another consumer, or is 0. */
	uint64_t
		doubt_until_ms; /* Until then, an empty queue without a consumer is not believed. */
};

/* Looks at the broker's answers, once in each step of the loop.  Returns true if the queue has got
 * a second consumer.  The caller must then give back all deliveries. */
bool standby_update(
	struct standby *s, struct connection *c, const struct window *w, uint64_t now_ms);

/* Returns whether an idle connection may send basic.consume now.  Otherwise it works towards that,
 * and the connection may be lost afterwards. */
bool standby_may_consume(struct standby *s, struct connection *c, uint64_t now_ms);

/* Returns whether a worker must take or end the lease. */
bool standby_needs_worker(const struct standby *s, const struct connection *c);
/* Returns what the next summary must ask for.  Only one request may be under way. */
struct lease_request standby_take_request(
	struct standby *s, const struct connection *c, uint64_t now_ms);
/* Notes the answer to a request for the lease that was sent at asked_ms. */
void standby_note_lease(
	struct standby *s, const struct connection *c, bool is_granted, uint64_t asked_ms);

#endif
