/* SPDX-License-Identifier: MIT */
/* Caps the prefetch at what the consumer finishes in about a second.  The other messages stay in
 * the queue, where priorities apply and other daemons can take them. */
#include "consumer/limits/limits.h"

#include "base/log.h"

#include <sys/param.h>

enum {
	PERIOD_MS = 1000,
	BATCHES = 4, /* A period has time for so many batches, or they could never grow. */
	FIRST = 10,  /* Caps the prefetch while the speed of the next messages is not known. */
	GROWTH = 8,  /* Limits one step, because a few quick duplicates prove little. */
};

/* Returns why this configuration keeps its whole prefetch, or NULL if the prefetch adapts. */
static const char *why_fixed(const struct config_consumer *config)
{
	if (!config->is_prefetch_default)
		return "prefetch is set";
	if (config->consumer_priority != 0) /* The others would get most of a burst. */
		return "consumer_priority is set";
	if (config->stream)
		return "the queue is a stream";
	if (config_has_groups(config))
		return "group is set";
	if (config_is_ordered(config))
		return "order is set";
	if (config_declares_single_consumer(&config->topology))
		return "the queue has a single active consumer";
	return NULL;
}

void pace_init(struct pace *p, const struct config_consumer *config)
{
	const uint32_t least = 2 * config_side_by_side(config);
	const uint32_t first = MAX(least, FIRST);
	const char *why = why_fixed(config);
	*p = (struct pace){
		.least = (uint16_t)MIN(least, config->prefetch),
		.first = (uint16_t)MIN(first, config->prefetch),
		.most = (uint16_t)config->prefetch,
		.period_ms = MAX(PERIOD_MS, BATCHES * config->batch_time_ms),
	};
	if (why == NULL)
		p->cap = p->first;
	else if (config->is_prefetch_default)
		log_event(L_INFO, "prefetch_fixed", LS("queue", config->queue),
			LU("prefetch", config->prefetch), LS("reason", why));
}

/* Returns the cap for n messages in a period.  A change costs round trips, so small differences
 * are ignored. */
static uint64_t next_cap(const struct pace *p, uint64_t n, size_t n_held)
{
	const uint64_t cap = p->cap;
	if (2 * n > 3 * cap)
		return MIN(n, GROWTH * cap);
	if (n_held == 0 && n <= p->first) /* Messages are rare, which does not make them slow. */
		return MIN(cap, p->first);
	return 5 * n < 3 * cap ? n : cap;
}

void pace_update(struct pace *p, uint64_t n_settled, size_t n_blocked, const struct limit_facts *f)
{
	if (p->since_ms != 0) {
		const uint64_t n = n_settled > p->n_before ? n_settled - p->n_before : 0;
		const uint64_t took_ms = MAX(f->now_ms - p->since_ms, 1);
		if (took_ms < p->period_ms && n < UINT64_C(2) * p->cap)
			return;
		/* An outage or a pause says nothing about the speed. */
		const bool is_stalled = n == 0 && f->n_held != 0;
		uint64_t cap =
			is_stalled ? p->cap : next_cap(p, n * p->period_ms / took_ms, f->n_held);
		/* Doubling finds the messages behind many blocked ones in few steps. */
		if (cap < p->least + n_blocked)
			cap = p->least + 2 * n_blocked;
		p->cap = (uint16_t)MIN(cap, p->most);
	}
	p->since_ms = f->n_held != 0 || p->cap > p->first ? f->now_ms : 0;
	p->n_before = n_settled;
}

struct limit limit_of_pace(const struct pace *p, const struct limit_facts *f)
{
	struct limit l = NO_LIMIT;
	if (p->cap == 0)
		return l;
	l.cap = p->cap;
	if (p->since_ms != 0)
		l.until_ms = if_future(f->now_ms, p->since_ms + p->period_ms);
	return l;
}
