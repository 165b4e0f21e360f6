/* SPDX-License-Identifier: MIT */
/* Joins breaker, hold and probation. */
#include "consumer/limits/limits.h"

#include "base/log.h"
#include "consumer/timer.h"

#include <stdio.h>

enum { HOLD_LOG_EVERY_MS = 60000 }; /* a limit of the rate causes a hold in every second */

void throttle_init(struct throttle *t, const struct config_consumer *config,
	struct stats_slot *slot, uint64_t now_ms)
{
	*t = (struct throttle){
		.config = config,
		.slot = slot,
		.breaker = {.limit = config->breaker_failures,
			.pause_ms = config->breaker_pause_ms,
			.max_parked = config->parked_max},
		.hold = {.n_workers = config_side_by_side(config),
			.has_calls = config_is_concurrent(config),
			.cap_ms = config->breaker_pause_ms,
			.timeout_ms = config->broker->consumer_timeout_ms},
		.probation = {.prefetch = (uint16_t)config->prefetch,
			.n_workers = (uint16_t)config->workers,
			.keeps_order =
				config_side_by_side(config) == 1 || config_is_ordered(config),
			.started_ms = now_ms},
	};
}

static void note_parked(struct throttle *t, uint64_t tag, uint64_t now_ms)
{
	if (!breaker_parked(&t->breaker, tag, now_ms))
		return;
	stats_add(t->slot, STATS_breaker_opened, 1);
	stats_add(t->slot, STATS_pauses, 1);
	log_event(L_ERROR, "breaker_open", LS("queue", t->config->queue),
		LU("parked_in_a_row", t->breaker.in_row), LU("try_every_ms", t->breaker.pause_ms),
		LS("next", "paused; one message is tried at a time until one is done"));
}

static void note_done(struct throttle *t, uint64_t tag)
{
	if (breaker_succeeded(&t->breaker, tag))
		log_event(L_INFO, "breaker_closed", LS("queue", t->config->queue));
}

void throttle_note_outcome(struct throttle *t, uint64_t tag, enum outcome v, uint64_t now_ms)
{
	if (v == OUTCOME_DONE) {
		note_done(t, tag);
	} else if (v == OUTCOME_PARKED) {
		note_parked(t, tag, now_ms);
	} else {
		/* These are parked, too, but not because the handler has failed. */
		t->breaker.parked += v == OUTCOME_PARKED_DUE || v == OUTCOME_BEHIND ||
			v == OUTCOME_SET_BACK || v == OUTCOME_UNROUTED;
		breaker_undecided(&t->breaker);
	}
}

void throttle_note_delayed(struct throttle *t, enum outcome v, uint64_t now_ms)
{
	throttle_note_outcome(t, 0, v == OUTCOME_CRASHED ? OUTCOME_PARKED : v, now_ms);
	throttle_check_parked(t, PARKED_NOT_COUNTED);
}

void throttle_note_answer(struct throttle *t, bool is_retry, enum outcome v, uint64_t now_ms)
{
	if (is_retry && v != OUTCOME_AGAIN)
		hold_answered(&t->hold, v == OUTCOME_DONE, now_ms);
	if (v == OUTCOME_DONE && t->breaker.is_open) /* the handler works again */
		note_done(t, 0);
}

void throttle_check_parked(struct throttle *t, uint32_t counted)
{
	struct breaker *b = &t->breaker;
	if (counted != PARKED_NOT_COUNTED)
		b->parked = counted;
	stats_set(t->slot, STATS_parked, b->parked);
	if (!breaker_check_full(b))
		return;
	if (b->is_full)
		log_event(L_ERROR, "parked_full", LS("queue", t->config->queue),
			LU("parked", b->parked), LU("max", b->max_parked),
			LS("next", "paused until some are done, discarded or deleted"));
	else
		log_event(L_INFO, "parked_room", LS("queue", t->config->queue),
			LU("parked", b->parked), LU("max", b->max_parked));
}

void throttle_note_refusal(struct throttle *t, struct reader *r, uint64_t now_ms)
{
	uint64_t least_ms = reader_u64(r);
	hold_refused(&t->hold, least_ms, reader_u8(r) != 0, now_ms);
	uint64_t for_ms = hold_next_ms(&t->hold, now_ms) - now_ms;
	(void)snprintf(t->hold_reason, sizeof t->hold_reason, "%.*s", (int)reader_left(r),
		(const char *)r->p);
	stats_add(t->slot, STATS_held_back, 1);
	bool is_warning = now_ms >= t->hold_log_at_ms || for_ms >= HOLD_LOG_EVERY_MS;
	if (is_warning)
		t->hold_log_at_ms = now_ms + HOLD_LOG_EVERY_MS;
	log_event(is_warning ? L_WARNING : L_DEBUG, "held_back", LS("queue", t->config->queue),
		LS("reason", t->hold_reason), LU("for_ms", for_ms),
		LS("next", "one message is tried then; this costs no attempt"));
}

void throttle_connection_ended(struct throttle *t, bool by_internal_error, uint64_t now_ms)
{
	breaker_connection_lost(&t->breaker);
	probation_connection_ended(&t->probation, by_internal_error, now_ms);
}

/* While the breaker is open we ask for one message at a time, and for none while we hold one: what
 * we do not ask for is not redelivered again and again.  A stream counts no deliveries. */
uint16_t throttle_prefetch(const struct throttle *t, size_t n_to_do, bool can_park, uint64_t now_ms)
{
	uint16_t usual;
	if (t->breaker.is_open && !t->config->stream)
		usual = n_to_do == 0 && breaker_lets_through(&t->breaker, now_ms) ? 1 : 0;
	else
		usual = probation_prefetch(&t->probation, can_park);
	uint16_t prefetch = hold_prefetch(&t->hold, usual, now_ms);
	return prefetch != 0 && probation_needs_all(&t->probation) ? t->probation.prefetch
								   : prefetch;
}

uint64_t throttle_next_ms(const struct throttle *t, uint64_t now_ms)
{
	uint64_t next = if_future(now_ms, breaker_next_ms(&t->breaker));
	next = earlier(next, hold_next_ms(&t->hold, now_ms));
	return earlier(next, probation_next_ms(&t->probation, now_ms));
}
