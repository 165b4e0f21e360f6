/* SPDX-License-Identifier: MIT */
/* How fast a counter has grown in the last ten seconds.  Pure. */
#ifndef INBOXD_CONSUMER_RATE_H
#define INBOXD_CONSUMER_RATE_H

#include <stdint.h>

enum { RATE_SAMPLES = 10 };

/* Begins as {0}. */
struct rate {
	struct rate_sample {
		uint64_t at_ms, count;
	} samples[RATE_SAMPLES]; /* a ring */
	uint64_t n;              /* samples taken so far */
	uint64_t per_minute;
};

/* Call it about once a second, or more often.  Returns the growth per minute. */
uint64_t rate_update(struct rate *r, uint64_t count, uint64_t now_ms);

#endif
