/* SPDX-License-Identifier: MIT */
/* The pace. */
#include "consumer/limits/rate_limit.h"

#include "consumer/timer.h"

enum { NS_PER_MS = 1000000, GROUP_MS = 20 };

void pace_init(struct pace *p, struct config_rate rate)
{
	*p = (struct pace){0};
	if (rate.messages == 0)
		return;
	const uint64_t group = (uint64_t)rate.messages * GROUP_MS / rate.per_ms;
	p->interval_ns = ((uint64_t)rate.per_ms * NS_PER_MS + rate.messages - 1) / rate.messages;
	p->saved_ns = group > 1 ? (group - 1) * p->interval_ns : 0;
}

static uint64_t earliest_ns(const struct pace *p, uint64_t now_ns)
{
	return p->next_ns + p->saved_ns > now_ns ? p->next_ns : now_ns - p->saved_ns;
}

uint32_t pace_room(const struct pace *p, uint64_t now_us)
{
	const uint64_t now_ns = now_us * 1000;
	if (p->interval_ns == 0)
		return UINT32_MAX;
	if (p->next_ns > now_ns)
		return 0;
	return (uint32_t)((now_ns - earliest_ns(p, now_ns)) / p->interval_ns) + 1;
}

void pace_take(struct pace *p, const void *worker, size_t n, uint64_t now_us)
{
	if (p->interval_ns == 0)
		return;
	p->next_ns = earliest_ns(p, now_us * 1000) + n * p->interval_ns;
	p->last = worker;
}

void pace_give_back(struct pace *p, const void *worker, size_t n)
{
	if (worker != p->last)
		return;
	p->next_ns -= n * p->interval_ns;
	p->last = NULL;
}

uint64_t pace_next_ms(const struct pace *p, uint64_t now_ms)
{
	return if_future(now_ms, (p->next_ns + NS_PER_MS - 1) / NS_PER_MS);
}
