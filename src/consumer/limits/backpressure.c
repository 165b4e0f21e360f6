/* SPDX-License-Identifier: MIT */
/* Makes the consumer wait while the service that its handler calls is busy (hold_back in
 * inboxd/handler.h).  After the wait one message is tried, and each message that is done lets one
 * more worker begin.  Hundreds of calls would need many rounds to come back in that way.  So if the
 * first call after a single wait is done, as many calls begin as the service has accepted since the
 * wait before. */
#include "consumer/limits/limits.h"

enum { FIRST_MS = 1000 };

static uint64_t end_of_wait_ms(const struct backpressure *h, uint64_t now_ms)
{
	return now_ms < h->until_ms ? h->until_ms : if_future(now_ms, h->retries_until_ms);
}

uint64_t backpressure_refused(
	struct backpressure *h, uint64_t least_ms, bool is_repeated, uint64_t now_ms)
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
	return end_of_wait_ms(h, now_ms);
}

void backpressure_answered(struct backpressure *h, bool is_done, uint64_t now_ms)
{
	h->n_done += is_done && h->n_done < h->n_workers;
	/* A message that ends during a wait began before the wait, and so proves nothing. */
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

bool backpressure_gives_back(struct backpressure *h, uint64_t received_at_ms, uint64_t now_ms)
{
	/* Half of the broker's timeout is left for the work. */
	bool is_late = now_ms < h->until_ms && h->timeout_ms != 0 &&
		h->until_ms > received_at_ms + h->timeout_ms / 2;
	h->has_given_back |= is_late;
	return is_late;
}

struct limit limit_of_backpressure(const struct backpressure *h, const struct limit_facts *f)
{
	struct limit l = NO_LIMIT;
	if (h->room == 0)
		return l;
	const uint32_t n_working = workers_working(&f->workers);
	const bool is_waiting = f->now_ms < h->until_ms;
	if (is_waiting || n_working >= h->room)
		l.deliveries = ALLOW_WAITING;
	else if (h->has_calls)
		l.room = h->room - n_working;
	l.holds_retries = l.deliveries != ALLOW_ALL || f->now_ms < h->retries_until_ms;
	/* After deliveries were given back, the consumer takes one at a time until work is done. So
	 * a long outage does not cost every message further deliveries. */
	l.is_tentative = h->has_given_back;
	if (l.is_tentative)
		l.prefetch = is_waiting ? 0 : 1;
	l.until_ms = end_of_wait_ms(h, f->now_ms);
	if (f->is_open && l.until_ms != UINT64_MAX)
		l.reason = (struct limit_reason){CONSUMER_HELD_BACK, h->reason, l.until_ms};
	else if (f->is_open && h->awaits_answer && n_working != 0)
		l.reason = (struct limit_reason){CONSUMER_HELD_BACK, h->reason, f->now_ms};
	return l;
}
