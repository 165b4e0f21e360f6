/* SPDX-License-Identifier: MIT */
/* Writes the consumer's state and gauges for status and metrics, and logs slow batches. */
#include "consumer/internal.h"

#include "base/log.h"

#include <stdio.h>
#include <sys/param.h>

enum {
	SLOW_MS = 10000, /* A batch that runs longer than SLOW_MS is logged. */
	SLOW_LOG_EVERY_MS = 300000,
	STALLED_LEAST_MS = 3000,
	EXPIRY_USUAL_MS = 3600000,
	SAMPLE_EVERY_MS = 1000,
	BACKLOG_EVERY_MS = 5000, /* The broker is asked at least twice in this time. */
};

uint64_t rate_update(struct rate *r, uint64_t count, uint64_t now_ms)
{
	if (r->n != 0) {
		const struct rate_sample *last = &r->samples[(r->n - 1) % RATE_SAMPLES];
		const struct rate_sample *first =
			&r->samples[r->n < RATE_SAMPLES ? 0 : r->n % RATE_SAMPLES];
		if (now_ms < last->at_ms + SAMPLE_EVERY_MS)
			return r->per_minute;
		r->per_minute = (count - first->count) * 60000 / (now_ms - first->at_ms);
	}
	r->samples[r->n++ % RATE_SAMPLES] = (struct rate_sample){now_ms, count};
	return r->per_minute;
}

static void log_if_slow(struct status *r, uint64_t running_ms, uint64_t now_ms)
{
	if (running_ms < SLOW_MS || now_ms < r->slow_log_at_ms)
		return;
	r->slow_log_at_ms = now_ms + SLOW_LOG_EVERY_MS;
	log_event(L_INFO, "slow_batch", LS("queue", r->config->queue), LU("running_ms", running_ms),
		LU("handler_timeout_ms", r->config->handler_timeout_ms),
		LS("reason",
			"a message is still running, waits for a lock, or its program is still "
			"starting"));
}

static void set_state(
	struct stats_slot *slot, const struct limit_facts *state, const struct status_facts *f)
{
	if (f->is_draining) {
		stats_set_state(slot, CONSUMER_DRAINING, "");
	} else if (f->reason.text == NULL) {
		stats_set_state(slot, state->is_accepted ? CONSUMER_CONSUMING : CONSUMER_CONNECTING,
			state->error);
	} else if (f->reason.try_at_ms == 0) {
		stats_set_state(slot, f->reason.state, f->reason.text);
	} else {
		char text[STATS_TEXT_MAX + 64];
		(void)snprintf(text, sizeof text, "%s; a message is tried in %llu s",
			f->reason.text,
			(unsigned long long)(f->reason.try_at_ms - state->now_ms + 999) / 1000);
		stats_set_state(slot, f->reason.state, text);
	}
}

/* Only a consumer that works as fast as it can is measured. */
static void watch_backlog(
	struct status *r, const struct limit_facts *state, const struct status_facts *f)
{
	const bool is_held = stats_get(r->slot, STATS_state) != CONSUMER_CONSUMING ||
		f->reason.text != NULL || r->config->rate.messages != 0 ||
		stats_get(r->slot, STATS_group_waiting) != 0 || r->rate.per_minute == 0;
	const uint64_t before = r->backlog.count;
	const uint64_t n = is_held || f->n_queued == STATS_UNKNOWN ? 0 : f->n_queued;
	if (n != 0 && before != 0 && state->now_ms < r->backlog.at_ms + BACKLOG_EVERY_MS)
		return;
	stats_set(r->slot, STATS_backlog_grows, before != 0 && n > before);
	r->backlog = (struct rate_sample){state->now_ms, n};
}

/* A standby has a backlog and no work, and `rate` makes messages wait on purpose. */
static bool are_waiting(const struct status *r, const struct limit_facts *state, uint64_t n_queued)
{
	const uint32_t n_working = workers_working(&state->workers);
	if (n_working == 0)
		return state->n_to_do != 0 && r->config->rate.messages == 0;
	return state->n_to_do + state->workers.retrying > n_working || r->late_s != 0 ||
		(n_queued != STATS_UNKNOWN && n_queued != 0);
}

/* A handler that is always slow gets more time.  The count goes on while a worker restarts. */
static void watch_stall(
	struct status *r, const struct limit_facts *state, const struct status_facts *f)
{
	const uint64_t timeout_ms = r->config->handler_timeout_ms;
	const uint64_t usual_ms = MIN(4 * r->usual_ms, timeout_ms);
	const uint64_t least_ms = MAX(timeout_ms / 3, STALLED_LEAST_MS);
	const uint64_t shown = stats_get(r->slot, STATS_state);
	r->is_failing = state->now_ms < r->blocked_until_ms || stats_is_failing(r->slot);
	if ((shown != CONSUMER_CONSUMING && shown != CONSUMER_NO_WORKER) ||
		!(r->is_failing || are_waiting(r, state, f->n_queued)))
		r->waiting_since_ms = 0;
	else if (r->waiting_since_ms == 0)
		r->waiting_since_ms = state->now_ms;
	const uint64_t for_ms = r->waiting_since_ms != 0 ? state->now_ms - r->waiting_since_ms : 0;
	const bool is_stalled = shown == CONSUMER_CONSUMING && for_ms >= MAX(usual_ms, least_ms);
	stats_set(r->slot, STATS_stalled_s, is_stalled ? for_ms / 1000 : 0);
}

/* A short delay is usual, unless the consumer is paused. */
static void watch_expiry(
	struct status *r, const struct limit_facts *state, const struct status_facts *f)
{
	const uint64_t shown = stats_get(r->slot, STATS_state);
	const uint64_t shared_ms = f->is_shared ? r->config->broker->consumer_timeout_ms : 0;
	const bool is_consuming = shown == CONSUMER_CONSUMING || stats_has_broken_route(r->slot);
	catch_up_step(&r->catch_up,
		&(struct catch_up_facts){.now_ms = state->now_ms,
			.is_subscribed = state->is_accepted,
			.is_paused = !is_consuming,
			.delivered = stats_get(r->slot, STATS_delivered),
			.n_queued = f->n_queued,
			.has_room = f->has_room,
			.oldest_ms = f->oldest_ms,
			.shared_ms = shared_ms});
	stats_set(r->slot, STATS_caught_up_ms, r->catch_up.is_current ? r->catch_up.until_ms : 0);
	if (r->expiry_at_ms == 0 || shown == CONSUMER_STANDBY) /* Another daemon expires keys. */
		r->expiry_at_ms = state->now_ms;
	r->expiry_at_ms = MAX(r->expiry_at_ms, r->catch_up.until_ms);
	const uint64_t held_ms = state->now_ms - r->expiry_at_ms;
	const uint64_t usual_ms = is_consuming
		? MIN(UINT64_C(1000) * r->config->keep_s / 4, EXPIRY_USUAL_MS) + 2 * shared_ms
		: STALLED_LEAST_MS;
	stats_set(r->slot, STATS_expiry_held_s,
		r->config->keep_s != 0 && held_ms > usual_ms ? held_ms / 1000 : 0);
}

void status_note_lock(struct status *r, const struct status *before, uint64_t since_us)
{
	r->usual_ms = before->usual_ms;
	if (before->waiting_since_ms != 0)
		r->waiting_since_ms = MAX(before->waiting_since_ms, since_us / 1000);
}

/* Behind a lock such messages are given back without a failure, while new ones are parked as usual.
 * The next attempt ends after the longest backoff, and takes about as long as this one. */
void status_note_delayed(struct status *r, enum outcome v, uint64_t since_us, uint64_t now_ms)
{
	const uint64_t took_ms = now_ms - MIN(since_us / 1000, now_ms);
	if (v == OUTCOME_BUSY)
		r->blocked_until_ms = now_ms + RETRY_BUSY_CAP_MS + 2 * took_ms;
	else if (outcome_traits[v].settles)
		r->blocked_until_ms = 0;
}

void status_note_summary(struct status *r, uint8_t flags, uint32_t late_s, uint64_t now_ms)
{
	r->summary_at_ms = now_ms;
	r->late_s = late_s;
	stats_set(r->slot, STATS_other_rules, (flags & SUMMARY_OTHER_RULES) != 0);
	stats_set(r->slot, STATS_readmitting, (flags & SUMMARY_READMIT) != 0);
	stats_set(r->slot, STATS_late_elsewhere, (flags & SUMMARY_LATE_ELSEWHERE) != 0);
}

void status_update(struct status *r, const struct limit_facts *state, const struct status_facts *f)
{
	log_if_slow(r, f->running_us / 1000, state->now_ms);
	set_state(r->slot, state, f);
	stats_set(r->slot, STATS_broker_up, state->is_open);
	/* Due messages become more overdue even while all workers are too busy for a summary. */
	stats_set(r->slot, STATS_late_s,
		r->late_s != 0 ? r->late_s + (state->now_ms - r->summary_at_ms) / 1000 : 0);
	stats_set(r->slot, STATS_queued, f->n_queued);
	stats_set(r->slot, STATS_in_flight, state->n_held);
	stats_set(r->slot, STATS_work_left,
		(f->n_queued != STATS_UNKNOWN ? f->n_queued : 0) + state->n_held +
			stats_get(r->slot, STATS_parked_due));
	stats_set(r->slot, STATS_acked_per_minute,
		rate_update(&r->rate, stats_get(r->slot, STATS_acked), state->now_ms));
	stats_set(r->slot, STATS_batch_ms,
		(f->running_us > f->last_batch_us ? f->running_us : f->last_batch_us) / 1000);
	watch_backlog(r, state, f);
	watch_stall(r, state, f);
	watch_expiry(r, state, f);
	stats_add(r->slot, STATS_progress, 1);
}
