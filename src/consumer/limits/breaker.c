/* SPDX-License-Identifier: MIT */
/* The breaker. */
#include "consumer/limits/breaker.h"

#include <sys/param.h>

bool breaker_parked(struct breaker *b, uint64_t tag, uint64_t now_ms)
{
	b->parked++;
	/* Messages that run alone end late.  If a message behind this one was done already, the
	 * handler does not fail everything. */
	if (!b->is_open && tag != 0 && tag <= b->done_tag)
		return false;
	if (b->in_row == 0)
		b->since_ms = now_ms;
	const bool opens = !b->is_open && (++b->in_row >= b->limit || b->crashes >= b->crash_limit);
	b->is_open = b->is_open || opens;
	if (opens || (b->is_trying && ++b->tried >= b->tries)) {
		b->try_at_ms = now_ms + b->pause_ms;
		b->tries = opens ? 1 : MIN(2 * b->tries, b->max_parked);
		b->tried = 0;
	}
	b->is_trying = false;
	return opens;
}

void breaker_reset(struct breaker *b)
{
	b->in_row = b->crashes = 0;
	b->is_open = b->is_trying = false;
}

bool breaker_succeeded(struct breaker *b, uint64_t tag)
{
	bool closes = b->is_open;
	b->done_tag = MAX(tag, b->done_tag);
	b->crash_limit = BREAKER_CRASHES;
	breaker_reset(b);
	return closes;
}

void breaker_undecided(struct breaker *b)
{
	b->is_trying = false;
}

void breaker_connection_lost(struct breaker *b)
{
	b->done_tag = 0;
	b->is_trying = false;
}

/* After it was full, a tenth must be free, or the consumer would start and stop with every message.
 */
bool breaker_check_full(struct breaker *b)
{
	bool was_full = b->is_full;
	b->is_full = b->parked >= b->max_parked ||
		(was_full && b->parked >= b->max_parked - b->max_parked / 10);
	return b->is_full != was_full;
}

bool breaker_lets_through(const struct breaker *b, uint64_t now_ms)
{
	return !b->is_open || (!b->is_trying && now_ms >= b->try_at_ms);
}

void breaker_try(struct breaker *b)
{
	b->is_trying = b->is_open;
}

uint64_t breaker_next_ms(const struct breaker *b)
{
	return b->is_open && !b->is_trying ? b->try_at_ms : UINT64_MAX;
}
