/* SPDX-License-Identifier: MIT */
/* Implements the option `rate`: messages begin at even intervals.  Idle time is not saved up,
 * except for a moment, so that a high rate still has batches. */
#include "consumer/limits/limits.h"

enum { NS_PER_MS = 1000000, BURST_MS = 20 };

void rate_limit_init(struct rate_limit *p, struct config_rate rate)
{
	*p = (struct rate_limit){0};
	if (rate.messages == 0)
		return;
	const uint64_t burst = (uint64_t)rate.messages * BURST_MS / rate.per_ms;
	p->interval_ns = ((uint64_t)rate.per_ms * NS_PER_MS + rate.messages - 1) / rate.messages;
	p->saved_ns = burst > 1 ? (burst - 1) * p->interval_ns : 0;
}

static uint64_t earliest_ns(const struct rate_limit *p, uint64_t now_ns)
{
	return p->next_ns + p->saved_ns > now_ns ? p->next_ns : now_ns - p->saved_ns;
}

void rate_limit_take(struct rate_limit *p, const void *worker, size_t n, uint64_t now_us)
{
	if (p->interval_ns == 0)
		return;
	p->next_ns = earliest_ns(p, now_us * 1000) + n * p->interval_ns;
	p->last = worker;
}

void rate_limit_give_back(struct rate_limit *p, const void *worker, size_t n)
{
	if (worker != p->last)
		return;
	p->next_ns -= n * p->interval_ns;
	p->last = NULL;
}

struct limit limit_of_rate(const struct rate_limit *p, const struct limit_facts *f)
{
	struct limit l = NO_LIMIT;
	const uint64_t now_ns = f->exact_us * 1000;
	if (p->interval_ns == 0)
		return l;
	l.room = 0;
	if (p->next_ns <= now_ns)
		l.room = (uint32_t)((now_ns - earliest_ns(p, now_ns)) / p->interval_ns) + 1;
	if (f->workers.free != 0)
		l.until_ms = if_future(f->now_ms, (p->next_ns + NS_PER_MS - 1) / NS_PER_MS);
	return l;
}
