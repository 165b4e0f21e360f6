/* SPDX-License-Identifier: MIT */
/* Changes the prefetch of a running consumer.
 *
 * Except on an old classic queue, a change replaces our consumer, which has two dangers.  A quorum
 * queue takes back the messages that are on their way to a cancelled consumer, so ours must be full
 * or idle.  And if the queue has a single active consumer, another daemon takes over and overtakes
 * the messages that we hold.  So a consumer that keeps an order changes only if the broker
 * has said that the queue has none. */
#include "consumer/broker/resize.h"

#include "base/log.h"

enum {
	PATIENCE_MS = 1000, /* Limits how long basic.consume waits for an answer. */
	MEASURED_MS = 1000, /* Says how long a new consumer needs to measure its speed. */
	FILL_MS = 50,       /* Limits how long acks wait for the next delivery. */
	IDLE_MS = 250,
};

static bool may_ask(const struct connection *c)
{
	return !c->has_no_depth && mq_may_ask_depth(c->mq);
}

/* Asks for the depth and the consumers of the queue, until an answer is newer than the first call
 * since r->fresh was reset. */
static bool has_fresh_answer(struct resize *r, struct connection *c)
{
	if (r->fresh == 0)
		r->fresh = mq_fresh_depth_answer(c->mq);
	if (mq_depth_answers(c->mq) >= r->fresh)
		return true;
	c->depth_asked_ms = 0;
	return false;
}

/* Returns whether the consumer must keep its whole prefetch for the sake of the order. */
static bool is_fixed(struct resize *r, const struct connection *c, const struct resize_facts *f)
{
	const char *why = NULL;
	if (r->is_fixed || !f->keeps_order || connection_is_old_classic(c))
		return r->is_fixed;
	if (!may_ask(c))
		why = "the broker does not say how many messages the queue has";
	else if (c->limit.may_be_single && !c->config->topology.declare)
		why = "the queue has a single active consumer, or the broker does not say";
	else if (r->is_untried && f->is_returned)
		why = "returned messages must keep their order";
	r->is_fixed = why != NULL;
	if (r->is_fixed)
		log_event(L_INFO, "prefetch_fixed", LS("queue", c->config->queue),
			LU("prefetch", c->config->prefetch), LS("reason", why));
	return r->is_fixed;
}

/* To keep an order, a consumer must take all returned messages at once (limits/slow_start.c).  It
 * begins with few only where none are expected: the queue is empty and nobody holds a message, or
 * another consumer is at work on its backlog. */
bool resize_prepare(struct resize *r, struct connection *c, const struct resize_facts *f)
{
	const bool needs_care = f->keeps_order && !connection_is_old_classic(c);
	c->cap = needs_care ? (uint16_t)c->config->prefetch : f->cap;
	/* After a lost connection, the other consumer may be our own, which is about to end. */
	if (!needs_care || is_fixed(r, c, f) || c->has_consumed || f->is_limited)
		return true;
	if (r->fresh == 0)
		r->next_ms = f->now_ms + PATIENCE_MS;
	/* A retry would take the worker that must park the messages near the delivery limit. */
	if (!has_fresh_answer(r, c))
		return f->has_retry || f->now_ms >= r->next_ms;
	r->is_untried = mq_consumers(c->mq) == 0 ? mq_depth(c->mq) == 0 : mq_depth(c->mq) > 0;
	if (r->is_untried)
		c->cap = f->cap;
	return true;
}

/* ---- replacing the consumer ------------------------------------------------------------------ */

/* Says whether all deliveries that the cap allows have arrived, so that none is on its way. */
static bool is_full(const struct connection *c, const struct window *w)
{
	const uint64_t first = mq_first_delivery(c->mq);
	size_t n = 0;
	if (first == 0 || w->n_held + w->n_decided < c->cap)
		return false;
	for (const struct delivery *d = w->by_tag; d != NULL; d = d->tag_hh.next)
		n += d->tag >= first;
	return n >= c->cap;
}

/* The new consumer's deliveries come on top of the held ones.  To keep an order, the sum must fit
 * the prefetch with which the next connection would take them all back.  So the whole prefetch
 * waits until all are finished, and then another daemon may take over, too. */
static bool await_full(
	struct resize *r, const struct connection *c, uint16_t cap, const struct resize_facts *f)
{
	const struct window *w = f->window;
	if (!is_full(c, w)) {
		r->next_ms = c->received_at_ms + FILL_MS;
		r->holds_acks = f->now_ms < r->next_ms && (cap > c->cap || mq_depth(c->mq) > 0);
		return false;
	}
	const bool has_room = !f->keeps_order || w->n_held + cap <= c->prefetch;
	r->holds_acks = has_room || (w->waiting == NULL && w->n_near_limit == 0);
	return has_room;
}

static bool await_idle(struct resize *r, const struct connection *c, uint64_t now_ms)
{
	r->next_ms = r->busy_ms + IDLE_MS;
	return now_ms >= r->next_ms && mq_depth(c->mq) <= 0;
}

void resize_step(struct resize *r, struct connection *c, const struct resize_facts *f)
{
	const bool holds_some = f->window->by_tag != NULL;
	if (c->asked_at_ms != 0 || mq_is_replacing(c->mq)) {
		r->holds_acks = mq_is_replacing(c->mq);
		return;
	}
	if (holds_some || r->busy_ms == 0)
		r->busy_ms = f->now_ms;
	const uint16_t cap = is_fixed(r, c, f) ? c->prefetch : f->cap;
	r->is_untried = r->is_untried && mq_first_delivery(c->mq) == 0;
	const bool is_early = f->now_ms < c->consuming_since_ms + MEASURED_MS &&
		(f->window->next_tag != 1 || mq_depth(c->mq) != 0);
	if (cap == c->cap || f->is_limited || c->prefetch != c->config->prefetch ||
		(cap < c->cap && is_early))
		return;
	if (connection_is_old_classic(c) || (holds_some && await_full(r, c, cap, f)))
		connection_set_cap(c, cap, f->now_ms);
	else if (!holds_some && cap < c->cap && await_idle(r, c, f->now_ms))
		connection_rest(c, f->now_ms);
}
