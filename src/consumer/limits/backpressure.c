/* SPDX-License-Identifier: MIT */
/* The hold. */
#include "consumer/limits/backpressure.h"

enum { FIRST_MS = 1000 };

void hold_refused(struct hold *h, uint64_t least_ms, bool is_repeated, uint64_t now_ms)
{
	uint64_t *until_ms = is_repeated ? &h->retries_until_ms : &h->until_ms;
	/* Messages that ran side by side are refused together, which counts once. */
	if (now_ms >= h->until_ms && now_ms >= *until_ms) {
		uint32_t next_ms = h->own_ms == 0 ? FIRST_MS : 2 * h->own_ms;
		h->own_ms = next_ms < h->cap_ms ? next_ms : h->cap_ms;
		*until_ms = now_ms + h->own_ms;
	}
	if (*until_ms < now_ms + least_ms)
		*until_ms = now_ms + least_ms;
	h->room = 1;
	h->awaits_answer = true;
}

void hold_answered(struct hold *h, bool is_done, uint64_t now_ms)
{
	h->n_done += is_done && h->n_done < h->n_workers;
	/* What ends during a hold had begun before it. */
	if (h->room == 0 || now_ms < h->until_ms)
		return;
	h->awaits_answer = false;
	if (!is_done)
		return;
	const bool was_single = h->has_calls && h->own_ms != 0 && h->own_ms <= FIRST_MS;
	const uint32_t room = was_single && h->n_done > h->room ? h->n_done : h->room + 1;
	h->n_done = h->own_ms != 0 ? 0 : h->n_done;
	h->retries_until_ms = h->own_ms = 0;
	h->has_given_back = false;
	h->room = room < h->n_workers ? room : 0;
}

bool hold_lets_through(const struct hold *h, bool is_retry, uint32_t n_running, uint64_t now_ms)
{
	return h->room == 0 ||
		(n_running < h->room && now_ms >= h->until_ms &&
			(!is_retry || now_ms >= h->retries_until_ms));
}

bool hold_is_shown(const struct hold *h, uint32_t n_running, uint64_t now_ms)
{
	return hold_next_ms(h, now_ms) != UINT64_MAX || (h->awaits_answer && n_running != 0);
}

bool hold_gives_back(struct hold *h, uint64_t received_at_ms, uint64_t now_ms)
{
	/* The other half of the time is left for the work. */
	bool is_late = now_ms < h->until_ms && h->timeout_ms != 0 &&
		h->until_ms > received_at_ms + h->timeout_ms / 2;
	h->has_given_back |= is_late;
	return is_late;
}

uint16_t hold_prefetch(const struct hold *h, uint16_t usual, uint64_t now_ms)
{
	return !h->has_given_back ? usual : usual != 0 && now_ms >= h->until_ms ? 1 : 0;
}

uint64_t hold_next_ms(const struct hold *h, uint64_t now_ms)
{
	if (now_ms < h->until_ms)
		return h->until_ms;
	return now_ms < h->retries_until_ms ? h->retries_until_ms : UINT64_MAX;
}
