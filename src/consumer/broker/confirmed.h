/* SPDX-License-Identifier: MIT */
/* Tells the workers which acknowledgements the broker has, for worker/features/keyless_runs.c.
 *
 * AMQP does not answer an acknowledgement.  So one counts as received when the broker has sent
 * something a moment later, or when we have closed the connection in good order.
 *
 * STATS_connection       numbers the present connection.  Its upper half names this process.
 * STATS_lost_connection  is the last one that may have lost an acknowledgement.
 * STATS_confirmed_ms     The outcomes that workers have sent before this time are received. */
#ifndef INBOXD_CONSUMER_BROKER_CONFIRMED_H
#define INBOXD_CONSUMER_BROKER_CONFIRMED_H

#include "consumer/broker/connection.h"

struct confirmed {
	uint64_t noted_ms, acked; /* The outcomes of that time are sent at this STATS_acked. */
	uint64_t sent_ms;         /* Is 0 until then. */
	uint64_t depth_answers, heard_ms;
};

void confirmed_begin(struct stats_slot *slot);
/* n_decided counts the outcomes that are not sent yet. */
void confirmed_update(
	struct confirmed *k, const struct connection *c, size_t n_decided, uint64_t now_ms);
/* Must follow the end of each connection. */
void confirmed_note_end(struct confirmed *k, const struct connection *c, bool is_orderly);

#endif
