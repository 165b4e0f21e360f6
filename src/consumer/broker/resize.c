/* SPDX-License-Identifier: MIT */
/* Changes the prefetch of a running consumer.
 *
 * Except on an old classic queue, a change replaces our consumer, which has two dangers.  A quorum
 * queue takes back the messages that are on their way to a cancelled consumer, so ours must be full
 * or idle.  And if the queue has a single active consumer, another daemon takes over and overtakes
 * the messages that we hold.  So a consumer that keeps an order first rules that out. */
#include "consumer/broker/resize.h"

#include "base/log.h"

#include <sys/param.h>

enum {
	ASK_EVERY_MS = 100,
	STARVED_ANSWERS = 5, /* One answer proves nothing, because it can overtake deliveries. */
	PATIENCE_MS = 1000,  /* Limits how long basic.consume waits for an answer. */
	MEASURED_MS = 1000,  /* Says how long a new consumer needs to measure its speed. */
	FILL_MS = 50,        /* Limits how long acks wait for the next delivery. */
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

/* To keep an order, a consumer must take all returned messages at once (limits/slow_start.c).  It
 * begins with few only where none are expected: the queue is empty and nobody holds a message, or
 * another consumer is at work on its backlog. */
bool resize_prepare(struct resize *r, struct connection *c, const struct resize_facts *f)
{
	const bool needs_care = f->keeps_order && !connection_is_old_classic(c);
	c->cap = needs_care ? (uint16_t)c->config->prefetch : f->cap;
	/* After a lost connection, the other consumer may be our own, which is about to end. */
	if (!needs_care || !may_ask(c) || c->has_consumed || f->is_limited)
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

/* ---- single active consumers ----------------------------------------------------------------- */

/* Says whether the queue keeps its backlog from a consumer of ours that has never got a message. */
static bool is_starved(struct resize *r, struct connection *c, uint64_t now_ms)
{
	const bool is_waiting = r->is_untried || (c->has_sentinel && mq_marks(c->mq).sentinel == 0);
	if (!is_waiting || mq_depth(c->mq) <= 0) {
		r->starved = 0;
		return false;
	}
	if (r->starved == 0)
		r->starved = mq_depth_answers(c->mq);
	if (now_ms >= c->depth_asked_ms + ASK_EVERY_MS)
		c->depth_asked_ms = 0;
	r->next_ms = now_ms + ASK_EVERY_MS;
	return mq_depth_answers(c->mq) >= r->starved + STARVED_ANSWERS;
}

static void fix_if_unsafe(struct resize *r, struct connection *c, const struct resize_facts *f)
{
	const char *why = NULL;
	if (!may_ask(c))
		why = "the broker does not say how many messages the queue has";
	else if (r->is_untried && f->is_returned)
		why = "returned messages must keep their order";
	/* A quorum queue does not count the consumers that wait to become active. */
	else if (is_starved(r, c, f->now_ms) ||
		(c->has_sentinel && has_fresh_answer(r, c) && mq_consumers(c->mq) == 1))
		why = "the queue seems to have a single active consumer";
	r->is_fixed = why != NULL;
	if (r->is_fixed)
		log_event(L_INFO, "prefetch_fixed", LS("queue", c->config->queue),
			LU("prefetch", c->config->prefetch), LS("reason", why));
}

/* Ends the sentinel and returns true if it has got a message, or the queue has no third consumer.
 * Without one, acks wait meanwhile: the older consumer must get no message behind that of the
 * sentinel, because a quorum queue takes messages back consumer by consumer. */
static bool hear_sentinel(struct resize *r, struct connection *c, const struct window *w)
{
	const struct delivery_ref last = {
		.generation = w->generation, .tag = mq_marks(c->mq).sentinel};
	const bool is_fresh = has_fresh_answer(r, c);
	const bool is_alone = is_fresh && mq_consumers(c->mq) == 2;
	if (r->is_fixed || window_find(w, &last) != NULL || (is_alone && mq_depth(c->mq) == 0)) {
		connection_end_sentinel(c);
		return connection_is_open(c);
	}
	r->holds_acks = !is_fresh || is_alone;
	return false;
}

/* ---- replacing the consumer ------------------------------------------------------------------ */

/* Says whether all deliveries that the cap allows have arrived, so that none is on its way. */
static bool is_full(const struct connection *c, const struct window *w)
{
	const struct mq_marks marks = mq_marks(c->mq);
	size_t n = 0;
	if (marks.first == 0 || w->n_held + w->n_decided < c->cap)
		return false;
	for (const struct delivery *d = w->by_tag; d != NULL; d = d->tag_hh.next)
		n += d->tag >= marks.first && d->tag != marks.sentinel;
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

static void replace(struct resize *r, struct connection *c, uint16_t cap, bool needs_sentinel,
	const struct resize_facts *f)
{
	const struct delivery *oldest = f->window->by_tag;
	/* The broker may count a replaced consumer until its deliveries are acknowledged. */
	if (needs_sentinel && oldest != NULL && oldest->tag < mq_marks(c->mq).first)
		return;
	const bool is_due = oldest != NULL ? await_full(r, c, cap, f)
					   : cap < c->cap && await_idle(r, c, f->now_ms);
	if (!is_due)
		return;
	if (needs_sentinel) {
		const bool has_others = mq_consumers(c->mq) > 1;
		r->fresh = 0;
		connection_begin_sentinel(c, has_others, f->now_ms);
	} else if (oldest != NULL) {
		connection_set_cap(c, cap, f->now_ms);
	} else {
		connection_rest(c, f->now_ms);
	}
}

/* Once the sentinel holds a message, the older consumer must end before the next ack makes room in
 * it, whether or not another cap is still wanted.  Returns false if that is not needed. */
static bool replace_behind_sentinel(
	struct resize *r, struct connection *c, const struct resize_facts *f)
{
	const size_t n_held = f->window->n_held;
	if (mq_marks(c->mq).sentinel == 0 || !is_full(c, f->window))
		return false;
	const size_t room = n_held < c->prefetch ? c->prefetch - n_held : 1;
	r->holds_acks = true;
	connection_set_cap(c, (uint16_t)MIN(f->cap, room), f->now_ms);
	return true;
}

void resize_step(struct resize *r, struct connection *c, const struct resize_facts *f)
{
	const bool is_old_classic = connection_is_old_classic(c);
	bool needs_sentinel = false;
	if (c->asked_at_ms != 0 || mq_is_replacing(c->mq)) {
		r->holds_acks = c->has_sentinel || mq_is_replacing(c->mq);
		return;
	}
	if (r->busy_ms == 0) /* The last count of consumers does not include ours. */
		c->depth_asked_ms = 0;
	if (f->window->by_tag != NULL || r->busy_ms == 0)
		r->busy_ms = f->now_ms;
	if (f->keeps_order && !is_old_classic) {
		if (!r->is_fixed)
			fix_if_unsafe(r, c, f);
		r->is_untried = r->is_untried && mq_marks(c->mq).first == 0;
		needs_sentinel = !r->is_fixed && !c->has_sentinel && mq_marks(c->mq).sentinel == 0;
		if (c->has_sentinel &&
			(!hear_sentinel(r, c, f->window) || replace_behind_sentinel(r, c, f)))
			return;
	}
	const uint16_t cap = r->is_fixed ? c->prefetch : f->cap;
	const bool is_early = f->now_ms < c->consuming_since_ms + MEASURED_MS &&
		(f->window->next_tag != 1 || mq_depth(c->mq) != 0);
	if (cap == c->cap || f->is_limited || c->prefetch != c->config->prefetch ||
		(cap < c->cap && is_early))
		return;
	if (is_old_classic || (r->is_fixed && r->is_untried))
		connection_set_cap(c, cap, f->now_ms);
	else
		replace(r, c, cap, needs_sentinel, f);
}
