/* SPDX-License-Identifier: MIT */
/* The three limits on how much a consumer takes: breaker, hold and probation.  Tells them what has
 * happened, logs and counts their changes, and joins their answers. */
#ifndef INBOXD_CONSUMER_LIMITS_LIMITS_H
#define INBOXD_CONSUMER_LIMITS_LIMITS_H

#include "config/config.h"
#include "consumer/limits/breaker.h"
#include "consumer/limits/backpressure.h"
#include "consumer/limits/slow_start.h"
#include "ipc/protocol.h"
#include "stats/stats.h"

struct throttle {
	const struct config_consumer *config;
	struct stats_slot *slot;
	struct breaker breaker;
	struct hold hold;
	struct probation probation;
	char hold_reason[STATS_TEXT_MAX];
	uint64_t hold_log_at_ms; /* a short hold before then is logged at level debug */
};

void throttle_init(struct throttle *t, const struct config_consumer *config,
	struct stats_slot *slot, uint64_t now_ms);

/* A worker has sent the outcome of a delivery.  tag: 0 for a void delivery. */
void throttle_note_outcome(struct throttle *t, uint64_t tag, enum outcome v, uint64_t now_ms);
/* The same for the first attempt of a delayed message. */
void throttle_note_delayed(struct throttle *t, enum outcome v, uint64_t now_ms);
/* A worker has answered a task without deliveries.  is_retry: the task was a retry. */
void throttle_note_answer(struct throttle *t, bool is_retry, enum outcome v, uint64_t now_ms);
/* Call it after outcomes and summaries: at parked.max the consumer pauses.  counted: the parked
 * messages in the database, or PARKED_NOT_COUNTED. */
void throttle_check_parked(struct throttle *t, uint32_t counted);
/* Reads a frame FROM_HELD_BACK. */
void throttle_note_refusal(struct throttle *t, struct reader *r, uint64_t now_ms);
void throttle_connection_ended(struct throttle *t, bool by_internal_error, uint64_t now_ms);

/* The prefetch to ask for; 0: none now.  n_to_do: deliveries that we hold and have to finish.
 * can_park: see probation_prefetch. */
uint16_t throttle_prefetch(
	const struct throttle *t, size_t n_to_do, bool can_park, uint64_t now_ms);
/* When a limit may change without an event; UINT64_MAX: no timer is needed. */
uint64_t throttle_next_ms(const struct throttle *t, uint64_t now_ms);

#endif
