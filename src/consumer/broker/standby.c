/* SPDX-License-Identifier: MIT */
/* Decides when a consumer with `order` may subscribe, and when it must leave. */
#include "consumer/broker/standby.h"

#include "base/clock.h"
#include "base/log.h"

#include <sys/param.h>

enum {
	LEASE_MS = 8000,
	USABLE_MS = 5000, /* The rest of the lease lets basic.consume reach the queue. */
	ASK_EVERY_MS = 500,
	DOUBT_MS = 8000, /* A quorum queue has elected its next leader by then. */
	RIVAL_MS = 1000, /* Our own probe, or our replaced consumer, has ended by then. */
};

static bool is_needed(const struct connection *c)
{
	return connection_keeps_queue(c) && !c->is_single;
}

static bool may_ask(const struct connection *c)
{
	return !c->has_no_depth && mq_may_ask_depth(c->mq);
}

static void ask(struct connection *c, uint64_t now_ms)
{
	struct err err;
	c->depth_asked_ms = now_ms;
	if (mq_ask_depth(c->mq, c->config->queue, &err) != RC_OK)
		connection_fail(c, err.text);
}

static void ask_soon(struct standby *s, struct connection *c, uint64_t now_ms)
{
	if (mq_depth_answers(c->mq) == 0 || now_ms >= c->depth_asked_ms + ASK_EVERY_MS)
		ask(c, now_ms);
	s->next_ms = c->depth_asked_ms + ASK_EVERY_MS;
}

static void stand_by(struct standby *s, const struct connection *c)
{
	if (!s->is_on)
		log_event(L_INFO, "standby", LS("queue", c->config->queue),
			LS("reason", "`order` allows one consumer, and the queue has another one"));
	s->is_on = true;
}

/* The broker may count a replaced consumer of ours until its deliveries are acknowledged. */
static bool shows_other(const struct connection *c, const struct window *w)
{
	const uint64_t first = mq_first_delivery(c->mq);
	if (mq_depth(c->mq) < 0)
		return false;
	if (c->state == CONNECTION_IDLE)
		return mq_consumers(c->mq) != 0;
	return mq_consumers(c->mq) > 1 &&
		(w->by_tag == NULL || (first != 0 && w->by_tag->tag >= first));
}

bool standby_update(
	struct standby *s, struct connection *c, const struct window *w, uint64_t now_ms)
{
	s->wants_lease = false;
	if (s->n_ended != c->n_ended) {
		s->n_ended = c->n_ended;
		s->n_answers = s->fresh = s->other_since_ms = 0;
		s->trouble = NULL;
	}
	if (!is_needed(c) || !connection_is_open(c))
		return false;
	if (s->n_answers != mq_depth_answers(c->mq)) {
		s->n_answers = mq_depth_answers(c->mq);
		if (!shows_other(c, w))
			s->other_since_ms = 0;
		else if (s->other_since_ms == 0)
			s->other_since_ms = now_ms;
		else if (c->state == CONNECTION_IDLE)
			s->doubt_until_ms = now_ms + MIN(now_ms - s->other_since_ms, DOUBT_MS);
		else if (now_ms >= s->other_since_ms + RIVAL_MS)
			return true;
	}
	if (s->other_since_ms != 0 && c->state == CONNECTION_CONSUMING)
		ask_soon(s, c, now_ms);
	return false;
}

/* A quorum queue whose leader does not answer reports no messages and no consumers.  If the queue
 * is missing, basic.consume will say so. */
static bool seems_free(const struct standby *s, const struct connection *c, uint64_t now_ms)
{
	const int64_t depth = mq_depth(c->mq);
	return depth == MQ_NO_QUEUE ||
		(mq_consumers(c->mq) == 0 &&
			(depth > 0 || (depth == 0 && now_ms >= s->doubt_until_ms)));
}

static void refuse(struct standby *s, const struct connection *c)
{
	static const char trouble[] =
		"`order` needs the number of the queue's consumers, which the broker withholds: "
		"allow its user two channels and the permission `configure` on the queue, and "
		"restart inboxd";
	if (s->trouble == NULL)
		log_event(L_ERROR, "order_impossible", LS("queue", c->config->queue),
			LS("error", trouble));
	s->trouble = trouble;
}

bool standby_may_consume(struct standby *s, struct connection *c, uint64_t now_ms)
{
	if (!is_needed(c))
		return true;
	if (!may_ask(c)) {
		refuse(s, c);
	} else if (!seems_free(s, c, now_ms)) {
		if (s->other_since_ms != 0)
			stand_by(s, c);
		ask_soon(s, c, now_ms);
	} else if (clock_ms() >= s->lease_until_ms) { /* This step may have been frozen. */
		s->wants_lease = now_ms >= s->ask_at_ms;
		s->next_ms = s->ask_at_ms;
	} else if (s->fresh == 0 || mq_depth_answers(c->mq) < s->fresh) {
		if (s->fresh == 0)
			s->fresh = mq_fresh_depth_answer(c->mq);
		ask(c, now_ms);
	} else {
		s->is_on = false;
		s->doubt_until_ms = 0;
		return true;
	}
	return false;
}

/* ---- the lease ------------------------------------------------------------------------------- */

static bool is_lease_spent(const struct standby *s, const struct connection *c)
{
	return s->lease_until_ms != 0 &&
		(!connection_is_open(c) || c->consuming_since_ms != 0 || s->other_since_ms != 0);
}

bool standby_needs_worker(const struct standby *s, const struct connection *c)
{
	return s->wants_lease || is_lease_spent(s, c);
}

struct lease_request standby_take_request(
	struct standby *s, const struct connection *c, uint64_t now_ms)
{
	if (!standby_needs_worker(s, c))
		return (struct lease_request){0};
	if (s->token == 0)
		s->token = (int64_t)(random_u64() >> 1 | 1);
	const struct lease_request request = {s->token, s->wants_lease ? LEASE_MS : 0};
	if (s->wants_lease)
		s->ask_at_ms = now_ms + ASK_EVERY_MS;
	s->wants_lease = false;
	s->lease_until_ms = 0;
	return request;
}

void standby_note_lease(
	struct standby *s, const struct connection *c, bool is_granted, uint64_t asked_ms)
{
	if (!is_granted) {
		stand_by(s, c);
		return;
	}
	s->lease_until_ms = asked_ms + USABLE_MS;
	s->ask_at_ms = s->fresh = 0;
}
