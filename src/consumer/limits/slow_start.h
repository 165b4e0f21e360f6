/* SPDX-License-Identifier: MIT */
/* The beginning of a connection, during which it holds few deliveries.  Pure.
 *
 * A quorum queue counts a delivery for each message that we hold when a connection ends, and drops
 * the message past a limit.  Messages near that limit come first, and are parked.  With few at a
 * time, no process lives too briefly to park those that it puts at risk.  So the whole prefetch is
 * asked for only when they have ceased to come, and something has been finished.
 *
 * That is not for a consumer that keeps an order.  The queue puts each message that comes back
 * behind those that have come back before.  So whoever takes a part of them, and ends, has changed
 * their order.  Such a consumer begins with its whole prefetch, and only holds its retries.  But a
 * loss is worse than another order: if earlier processes have lived too briefly to park so many, it
 * holds few, too.
 *
 * Messages that have come back need not be in the order of their counts, and only a free worker can
 * park.  So while they are arriving for a new prefetch, no handler begins. */
#ifndef INBOXD_CONSUMER_LIMITS_SLOW_START_H
#define INBOXD_CONSUMER_LIMITS_SLOW_START_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

struct probation {
	uint16_t prefetch, n_workers; /* of the configuration */
	bool keeps_order;
	uint64_t started_ms; /* of the process */
	uint32_t n_broken;   /* connections in a row that a message may have ended */
	bool has_lasted;     /* any connection has proved itself */
	bool is_at_risk;     /* messages of the queue may have few deliveries left */

	/* Of the connection. */
	bool is_over;
	bool is_needless;
	bool has_delivery, has_settled;
	bool is_near;       /* the last delivery was near the limit */
	bool is_returned;   /* the queue had counted an earlier delivery of it */
	bool has_gathered;  /* what the present prefetch lets come is here */
	uint64_t asked_ms;  /* of the last delivery, or of asking for the whole prefetch */
	uint64_t begun_ms;  /* when the broker let it consume; 0: not yet */
	uint64_t active_ms; /* of that, or of the last delivery or outcome */
};

struct probation_facts {
	uint64_t now_ms;
	bool is_consuming;
	bool is_needless;    /* the queue counts no deliveries */
	size_t n_to_do;      /* deliveries that are not settled */
	size_t n_near_limit; /* among them */
	bool has_free_worker;
};

void probation_note_delivery(
	struct probation *p, bool is_returned, bool is_near_limit, uint64_t now_ms);
void probation_note_risk(struct probation *p);
void probation_note_settled(struct probation *p, uint64_t now_ms);
/* by_internal_error: the broker has closed it, as it does when it cannot deliver a message. */
void probation_connection_ended(struct probation *p, bool by_internal_error, uint64_t now_ms);
/* Once in each step, before the questions below. */
void probation_update(struct probation *p, const struct probation_facts *f);

/* The prefetch to ask for.  can_park: a worker is free for what would come.  0: not now. */
uint16_t probation_prefetch(const struct probation *p, bool can_park);
/* Whether the next consumer must have the whole prefetch, whatever other limits say. */
bool probation_needs_all(const struct probation *p);
/* Whether retries must leave the workers free, because messages near the limit may be on their way.
 */
bool probation_holds_retries(const struct probation *p, uint64_t now_ms);
/* The same for deliveries that are not near the limit. */
bool probation_holds_deliveries(const struct probation *p);
/* When one of these answers may change without an event; UINT64_MAX: never. */
uint64_t probation_next_ms(const struct probation *p, uint64_t now_ms);

#endif
