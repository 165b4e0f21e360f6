/* SPDX-License-Identifier: MIT */
/* Holds the consumer back while the other side of its handler says that it is busy.  After the hold
 * one message is tried, and each that is done lets one more worker begin.  Hundreds of calls
 * would take many rounds to come back in that way.  So if the first one is done after a single
 * hold, as many begin as the other side has taken since the hold before.  Pure. */
#ifndef INBOXD_CONSUMER_LIMITS_BACKPRESSURE_H
#define INBOXD_CONSUMER_LIMITS_BACKPRESSURE_H

#include <stdbool.h>
#include <stdint.h>

struct hold {
	uint32_t n_workers;  /* or all their calls, with `concurrency` */
	uint32_t cap_ms;     /* of holds that grow by themselves */
	uint32_t timeout_ms; /* the broker's consumer_timeout; 0: none */
	bool has_calls;      /* `concurrency` */

	uint32_t room;             /* tasks that may run at once; 0: nothing is held back */
	uint64_t until_ms;         /* nothing begins before */
	uint64_t retries_until_ms; /* no retry begins before */
	uint32_t own_ms;     /* the last hold, if nobody had asked for more; 0: work was done */
	uint32_t n_done;     /* since work went on after the last hold; at most n_workers */
	bool awaits_answer;  /* no message has ended since the hold */
	bool has_given_back; /* and none was done since */
};

/* A message was refused.  is_repeated: it was parked after an earlier refusal.  Perhaps the other
 * side refuses only this one, so deliveries are held back only if the next one is refused, too. */
void hold_refused(struct hold *h, uint64_t least_ms, bool is_repeated, uint64_t now_ms);
/* A message has ended in another way; is_done: its work is committed. */
void hold_answered(struct hold *h, bool is_done, uint64_t now_ms);

/* Whether a delivery or a retry may begin beside n_running others. */
bool hold_lets_through(const struct hold *h, bool is_retry, uint32_t n_running, uint64_t now_ms);
/* Whether the consumer's state is "held back". */
bool hold_is_shown(const struct hold *h, uint32_t n_running, uint64_t now_ms);

/* True: give back all deliveries now.  The oldest, received at this time, would otherwise come near
 * the broker's timeout. */
bool hold_gives_back(struct hold *h, uint64_t received_at_ms, uint64_t now_ms);
/* How many deliveries to ask for in place of `usual`.  After hold_gives_back it is one at a time
 * until work is done, so that no outage costs a message a second delivery. */
uint16_t hold_prefetch(const struct hold *h, uint16_t usual, uint64_t now_ms);

/* When a hold ends; UINT64_MAX: no timer is needed. */
uint64_t hold_next_ms(const struct hold *h, uint64_t now_ms);

#endif
