/* SPDX-License-Identifier: MIT */
#include "base/backoff.h"

#include <errno.h>
#include <stdlib.h>
#include <sys/random.h>

uint64_t jitter(uint64_t value, uint32_t percent, uint32_t random)
{
	uint64_t share = percent < 100 ? percent : 100;
	uint64_t span = value / 100 * share + value % 100 * share / 100;
	return value - span + random % (2 * span + 1);
}

uint32_t backoff_next_ms(struct backoff *b, uint32_t random)
{
	uint32_t delay = b->next_ms != 0 ? b->next_ms : b->first_ms;
	if (delay > b->cap_ms)
		delay = b->cap_ms;
	b->next_ms = delay < b->cap_ms / 2 ? 2 * delay : b->cap_ms;
	return (uint32_t)jitter(delay, 20, random);
}

void backoff_reset(struct backoff *b)
{
	b->next_ms = 0;
}

/* So few bytes come whole.  A signal interrupts the call only while the kernel is starting. */
void random_fill(void *ret, size_t size)
{
	while (getrandom(ret, size, 0) < 0)
		if (errno != EINTR)
			abort();
}

uint64_t random_u64(void)
{
	uint64_t v;
	random_fill(&v, sizeof v);
	return v;
}

uint32_t random_u32(void)
{
	return (uint32_t)random_u64();
}
