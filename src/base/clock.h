/* SPDX-License-Identifier: MIT */
/* Monotonic time for timers and limits.  Functions that decide take it as an argument. */
#ifndef INBOXD_BASE_CLOCK_H
#define INBOXD_BASE_CLOCK_H

#include <stdint.h>
#include <time.h>

/* A test of a process moves the clocks of its workers, and the wall clock of its PostgreSQL. */
struct clock_shift {
	volatile int64_t skipped_us, wall_us;
};
/* It is NULL otherwise.  The definition is weak, so that this header needs no library. */
__attribute__((weak, visibility("hidden"))) struct clock_shift *clock_shift;

static inline uint64_t clock_read_us(clockid_t clock)
{
	struct timespec ts;
	(void)clock_gettime(clock, &ts);
	return (uint64_t)ts.tv_sec * 1000000 + (uint64_t)ts.tv_nsec / 1000;
}

/* CLOCK_MONOTONIC, as in sd-event */
static inline uint64_t clock_us(void)
{
	return clock_read_us(CLOCK_MONOTONIC) +
		(clock_shift != NULL ? (uint64_t)clock_shift->skipped_us : 0);
}

/* Returns a time of clock_ms as the kernel knows it.  0 stays 0. */
static inline struct timespec clock_for_kernel(uint64_t at_ms)
{
	at_ms -= clock_shift != NULL && at_ms != 0 ? (uint64_t)clock_shift->skipped_us / 1000 : 0;
	return (struct timespec){(time_t)(at_ms / 1000), (long)(at_ms % 1000) * 1000000};
}

/* For other hosts only: it may jump. */
static inline uint64_t clock_unix_us(void)
{
	return clock_read_us(CLOCK_REALTIME) +
		(clock_shift != NULL ? (uint64_t)clock_shift->wall_us : 0);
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
