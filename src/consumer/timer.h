/* SPDX-License-Identifier: MIT */
/* Times at which the loop must run without an event.  UINT64_MAX: never. */
#ifndef INBOXD_CONSUMER_TIMER_H
#define INBOXD_CONSUMER_TIMER_H

#include <stdint.h>

static inline uint64_t earlier(uint64_t a, uint64_t b)
{
	return a < b ? a : b;
}

/* A time that has passed needs no timer: what was due at that time waits for an event now. */
static inline uint64_t if_future(uint64_t now_ms, uint64_t t)
{
	return t > now_ms ? t : UINT64_MAX;
}

#endif
