/* SPDX-License-Identifier: MIT */
/* How long to wait before trying again: twice as long after each failure, up to a limit. */
#ifndef INBOXD_BASE_BACKOFF_H
#define INBOXD_BASE_BACKOFF_H

#include <stddef.h>
#include <stdint.h>

struct backoff {
	uint32_t first_ms, cap_ms;
	uint32_t next_ms; /* 0: first_ms */
};

/* The delay after one more failure, +- 20 %; `random` is any 32 random bits. */
uint32_t backoff_next_ms(struct backoff *b, uint32_t random);
void backoff_reset(struct backoff *b);

/* Spreads value by +- percent. */
uint64_t jitter(uint64_t value, uint32_t percent, uint32_t random);

void random_fill(void *ret, size_t size); /* at most 256 bytes */
uint32_t random_u32(void); /* from the kernel; for jitter and tokens */
uint64_t random_u64(void);

#endif
