/* SPDX-License-Identifier: MIT */
/* How many messages a free worker is given at once, and whether it waits for more.  Pure: data in,
 * decisions out. */
#ifndef INBOXD_CONSUMER_FLOW_DISPATCH_H
#define INBOXD_CONSUMER_FLOW_DISPATCH_H

#include "ipc/protocol.h"

struct dispatch {
	uint32_t batch_max; /* messages */
	uint32_t prefetch;
	uint32_t n_workers;

	/* After a full batch, the next ones wait to become full: until then, and for so long. */
	uint64_t burst_until_us, burst_wait_ms;
	/* After a conflict between two batches, one batch runs at a time in this period. */
	uint64_t in_turn_since_us, in_turn_until_us;
	uint64_t singly_until_us;  /* after a further conflict, one message per batch */
	uint64_t waiting_since_ms; /* a free worker waits for more messages; 0: none does */
	uint64_t waiting_until_ms; /* when that wait ends */
};

/* What the decisions depend on. */
struct dispatch_facts {
	uint64_t now_us;
	enum batching batching; /* of the free worker */
	uint32_t size;          /* that it wishes for */
	uint32_t n_free;        /* free workers, this one included */
	uint32_t n_several;     /* workers that run a batch of several messages */
	uint64_t n_queued;      /* ready in the broker, as it said last; 0 if that is not known */
	size_t n_unacked;       /* deliveries that count against the prefetch */
	bool are_small;         /* they stay below batch.bytes and prefetch_bytes */
	size_t n_ready;         /* ready deliveries; about the first of them: */
	bool is_alone;          /* it must run alone */
	bool is_plain;          /* it may run, and has no flag */
};

/* The largest number that dispatch_batch_limit can return. */
size_t dispatch_largest_batch(uint32_t batch_max);

uint32_t dispatch_batch_limit(const struct dispatch *d, const struct dispatch_facts *f);

/* The same for parked messages.  Below that, the worker adapts their number. */
uint32_t dispatch_retry_limit(const struct dispatch *d, const struct dispatch_facts *f);

/* Whether the free worker gets nothing yet: it waits for another worker's batch, or for more
 * messages. */
bool dispatch_must_wait(struct dispatch *d, const struct dispatch_facts *f);
/* Whether waiting for more messages makes sense. */
bool dispatch_is_worth_waiting(const struct dispatch *d, const struct dispatch_facts *f);
/* When that wait is over; UINT64_MAX: no worker waits. */
uint64_t dispatch_next_ms(const struct dispatch *d);

/* A batch of n messages has ended, begun at since_us. */
struct dispatch_batch {
	enum batching batching;
	uint64_t since_us, now_us;
	size_t n;
	bool has_conflict; /* with another transaction */
};
void dispatch_ended(struct dispatch *d, const struct dispatch_batch *batch);
/* The part of dispatch_ended for a batch that had a conflict. */
void dispatch_avoid_conflict(struct dispatch *d, const struct dispatch_batch *batch);

#endif
