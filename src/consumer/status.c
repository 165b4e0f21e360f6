/* SPDX-License-Identifier: MIT */
/* Reports what the consumer does. */
#include "consumer/status.h"

#include "base/log.h"

#include <stdio.h>

enum {
	SLOW_MS = 10000,            /* a batch that runs longer is logged, */
	SLOW_LOG_EVERY_MS = 300000, /* but only so often */
};

static void log_if_slow(struct report *r, uint64_t running_ms, uint64_t now_ms)
{
	if (running_ms < SLOW_MS || now_ms < r->slow_log_at_ms)
		return;
	r->slow_log_at_ms = now_ms + SLOW_LOG_EVERY_MS;
	log_event(L_INFO, "slow_batch", LS("queue", r->config->queue), LU("running_ms", running_ms),
		LU("handler_timeout_ms", r->config->handler_timeout_ms));
}

static void set_held_back(const struct report *r, const char *reason, const struct pause_facts *f)
{
	char text[STATS_TEXT_MAX + 64];
	uint64_t next_ms = hold_next_ms(&f->throttle->hold, f->now_ms);
	uint64_t in_s = next_ms != UINT64_MAX ? (next_ms - f->now_ms + 999) / 1000 : 0;
	(void)snprintf(text, sizeof text, "%s; a message is tried in %llu s", reason,
		(unsigned long long)in_s);
	stats_set_state(r->slot, CONSUMER_HELD_BACK, text);
}

void report_note_summary(struct report *r, uint8_t flags, uint32_t late_s, uint64_t now_ms)
{
	r->summary_at_ms = now_ms;
	r->late_s = late_s;
	stats_set(r->slot, STATS_other_rules, (flags & SUMMARY_OTHER_RULES) != 0);
	stats_set(r->slot, STATS_readmitting, (flags & SUMMARY_READMIT) != 0);
	stats_set(r->slot, STATS_late_elsewhere, (flags & SUMMARY_LATE_ELSEWHERE) != 0);
}

void report_step(struct report *r, const struct pause *pause, const struct pause_facts *state,
	const struct report_facts *f)
{
	log_if_slow(r, f->running_us / 1000, state->now_ms);
	const struct shown_state shown = pause_state(pause, state);
	if (shown.state == CONSUMER_HELD_BACK)
		set_held_back(r, shown.reason, state);
	else
		stats_set_state(r->slot, shown.state, shown.reason);
	stats_set(r->slot, STATS_broker_up, state->is_open);
	/* It grows also while all workers are too busy for a summary. */
	stats_set(r->slot, STATS_late_s,
		r->late_s != 0 ? r->late_s + (state->now_ms - r->summary_at_ms) / 1000 : 0);
	stats_set(r->slot, STATS_queued, f->n_queued);
	stats_set(r->slot, STATS_in_flight, state->n_held);
	stats_set(r->slot, STATS_acked_per_minute,
		rate_update(&r->rate, stats_get(r->slot, STATS_acked), state->now_ms));
	stats_set(r->slot, STATS_batch_ms,
		(f->running_us > f->last_batch_us ? f->running_us : f->last_batch_us) / 1000);
	stats_add(r->slot, STATS_progress, 1);
}
