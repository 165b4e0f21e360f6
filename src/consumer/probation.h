/* SPDX-License-Identifier: MIT */
/* The beginning of a connection, during which it holds few deliveries.  Pure.
 *
 * A quorum queue counts a delivery for each message that we hold when a connection ends, and drops
 * the message past a limit.  Messages near that limit come first, and are parked.  With few at a
 * time, no process lives too briefly to park those that it puts at risk.  So the whole prefetch is
 * asked for only when they have ceased to come, and something has been finished. */
#ifndef INBOXD_CONSUMER_PROBATION_H
#define INBOXD_CONSUMER_PROBATION_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

struct probation {
	uint16_t prefetch, n_workers; /* of the configuration */
	bool keeps_order;
	uint64_t started_ms; /* of the process */
	uint32_t n_short;    /* connections in a row that did not last */
	bool has_lasted;     /* any of them */

	/* Of the connection. */
	bool is_over;
	bool has_delivery, has_settled;
	bool is_near;           /* the last delivery was near the limit */
	uint64_t begun_ms;      /* when the broker let it consume; 0: not yet */
	uint64_t active_ms;     /* of that, or of the last delivery or outcome */
	uint64_t acks_since_ms; /* acks wait since then; 0: none does */
};

struct probation_facts {
	uint64_t now_ms;
	bool is_consuming;
	bool is_needless;    /* the queue counts no deliveries */
	bool is_sole;        /* the queue has no other consumer */
	size_t n_to_do;      /* deliveries that are not settled */
	size_t n_near_limit; /* among them */
	size_t n_decided;    /* their acks are still to be sent */
};

void probation_note_delivery(struct probation *p, bool is_near_limit, uint64_t now_ms);
void probation_note_settled(struct probation *p, uint64_t now_ms);
void probation_connection_ended(struct probation *p, uint64_t now_ms);
/* Once in each step, before the questions below. */
void probation_update(struct probation *p, const struct probation_facts *f);

/* The prefetch to ask for.  can_park: a worker is free for what would come.  0: not now. */
uint16_t probation_prefetch(const struct probation *p, bool can_park);
/* Whether retries must leave the workers free, because messages near the limit may be on their way.
 */
bool probation_holds_retries(const struct probation *p, uint64_t now_ms);
/* Whether acks wait, so that the broker sends nothing more, and a moment comes at which no message
 * is to do. */
bool probation_holds_acks(const struct probation *p, uint64_t now_ms);
/* When one of these answers may change without an event; UINT64_MAX: never. */
uint64_t probation_next_ms(const struct probation *p, uint64_t now_ms);

#endif
