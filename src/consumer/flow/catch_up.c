/* SPDX-License-Identifier: MIT */
/* Follows the queue in rounds, so that a queue need never be empty. */
#include "consumer/flow/catch_up.h"

enum { ROUND_LEAST_MS = 1000 }; /* Deliveries may be on their way when the depth is 0. */

static void begin_round(struct catch_up *c, const struct catch_up_facts *f)
{
	c->begun_ms = f->now_ms;
	c->due = f->n_queued != UINT64_MAX ? f->delivered + f->n_queued : UINT64_MAX;
	c->arrived_ms = 0;
}

/* Another consumer may hold an older message.  When its time is over, it has settled that message,
 * or the queue has it again, and a later round includes it. */
static void end_round(struct catch_up *c, const struct catch_up_facts *f)
{
	c->is_current = !f->is_paused;
	if (f->shared_ms == 0) {
		c->until_ms = c->begun_ms;
		c->waits_ms = 0;
	} else if (c->waits_ms == 0 || c->begun_ms >= c->counts_ms) {
		c->until_ms = c->waits_ms != 0 ? c->waits_ms : c->until_ms;
		c->waits_ms = c->begun_ms;
		c->counts_ms = f->now_ms + f->shared_ms;
	}
}

void catch_up_step(struct catch_up *c, const struct catch_up_facts *f)
{
	c->is_current &= f->is_subscribed && !f->is_paused;
	if (!f->is_subscribed) { /* Deliveries may go back to the queue, and would count twice. */
		c->begun_ms = 0;
		return;
	}
	/* Without the depth, only a whole round with room shows that the queue is empty. */
	if (c->begun_ms == 0 ||
		(c->due == UINT64_MAX && c->arrived_ms == 0 &&
			(f->n_queued != UINT64_MAX || !f->has_room)))
		begin_round(c, f);
	if (c->arrived_ms == 0 && f->now_ms >= c->begun_ms + ROUND_LEAST_MS &&
		(c->due == UINT64_MAX || f->n_queued == 0 || f->delivered >= c->due))
		c->arrived_ms = f->now_ms;
	if (c->arrived_ms != 0 && f->oldest_ms > c->arrived_ms) {
		end_round(c, f);
		begin_round(c, f);
	}
}
