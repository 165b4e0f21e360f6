/* SPDX-License-Identifier: MIT */
/* Monotonic time for timers and limits.  Functions that decide take it as an argument. */
#ifndef INBOXD_BASE_CLOCK_H
#define INBOXD_BASE_CLOCK_H

#include <stdint.h>
#include <time.h>

static inline uint64_t clock_read_us(clockid_t clock)
{
	struct timespec ts;
	(void)clock_gettime(clock, &ts);
	return (uint64_t)ts.tv_sec * 1000000 + (uint64_t)ts.tv_nsec / 1000;
}

/* CLOCK_MONOTONIC, as in sd-event */
static inline uint64_t clock_us(void)
{
	return clock_read_us(CLOCK_MONOTONIC);
}

/* For other hosts only: it may jump. */
static inline uint64_t clock_unix_us(void)
{
	return clock_read_us(CLOCK_REALTIME);
}

static inline uint64_t clock_ms(void)
{
	return clock_us() / 1000;
}

/* What is left until a time of clock_ms, as a timeout for poll; 0: it is over. */
static inline int clock_left_ms(uint64_t until_ms)
{
	uint64_t now_ms = clock_ms();
	return until_ms > now_ms ? (int)(until_ms - now_ms) : 0;
}

/* Writes a Unix time as "2026-12-31T10:00:00Z", and the time 0 as "". */
struct clock_text {
	char s[32];
};
static inline struct clock_text clock_text(uint64_t at_s)
{
	struct clock_text t = {""};
	struct tm tm;
	if (at_s != 0 && gmtime_r(&(time_t){(time_t)at_s}, &tm) != NULL)
		(void)strftime(t.s, sizeof t.s, "%FT%TZ", &tm);
	return t;
}

#endif
