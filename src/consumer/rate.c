/* SPDX-License-Identifier: MIT */
/* The rate of a counter. */
#include "consumer/rate.h"

enum { SAMPLE_EVERY_MS = 1000 };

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
