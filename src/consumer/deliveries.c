/* SPDX-License-Identifier: MIT */
/* Asks the broker for deliveries, reads them, and acknowledges them or gives them back. */
#include "consumer/internal.h"

#include "base/clock.h"
#include "base/fault.h"
#include "base/log.h"

#include <stdio.h>

enum {
	/* Two limits bound the events read and the bytes decompressed before workers are served. */
	EVENTS_PER_STEP = 2000,
	UNPACKED_PER_STEP = 16 << 20,
	READ_EVERY_MS = 2, /* Spaces reads from the broker while no worker needs messages. */
	HELD_SPARE = 10,
};

/* Bounds the memory of all held messages, and of a large body that passes through. */
static bool may_read(const struct consumer *c)
{
	if (c->journal_state.pending_bytes > c->config->prefetch_bytes)
		return false;
	switch (c->incoming.receive.state) {
	case RECEIVE_HELD:
		return false;
	case RECEIVE_PASSING:
		return large_has_room(&c->large);
	case RECEIVE_DROPPING:
		return true;
	case RECEIVE_NONE:
	case RECEIVE_BODY:
		break;
	}
	/* The bytes of a message are counted only when it is complete.  So one message is read even
	 * if it is larger than prefetch_bytes. */
	return c->window.bytes < c->config->prefetch_bytes;
}

struct limit_facts limit_facts_of(const struct consumer *c)
{
	const struct connection *connection = &c->connection;
	bool is_consuming = connection->state == CONNECTION_CONSUMING;
	return (struct limit_facts){
		.now_ms = c->now_us / 1000,
		.exact_us = clock_us(),
		.workers = workers_count(&c->workers),
		.trouble = workers_trouble(&c->workers),
		.has_summary = c->tasks.last_summary_ms != 0,
		.n_held = c->window.n_held,
		.n_to_do = c->window.n_held - c->window.n_returning,
		.n_near_limit = c->window.n_near_limit,
		.is_open = connection_is_open(connection),
		.is_consuming = is_consuming,
		.is_accepted = connection->consuming_since_ms != 0,
		.is_uncounted = c->config->stream || connection_is_old_classic(connection) ||
			connection->has_one_consumer,
		.error = connection->error,
		.patience_ms = is_consuming ? connection_patience_ms(connection) : 0,
	};
}

struct task_facts task_facts_of(const struct consumer *c, const struct worker_process *p)
{
	struct limit_facts f = limit_facts_of(c);
	f.calls = p != NULL && p->calls.n != 0 ? &p->calls : NULL;
	return (struct task_facts){
		.now_ms = f.now_ms,
		.exact_us = f.exact_us,
		.window = &c->window,
		.limit = limits_strictest(&c->limits, &f),
		.workers = f.workers,
		.wish = (p != NULL ? p : c->workers.all)->wish,
		.has_calls = f.calls != NULL,
		.n_queued = connection_queue_depth(&c->connection),
		.may_read = may_read(c),
		.is_large_held = c->incoming.receive.state == RECEIVE_HELD,
		.must_wake = c->limits.wake_since_ms != 0 ||
			standby_needs_worker(&c->standby, &c->connection),
		.is_draining = c->is_draining,
		.drain_tag = c->drain_tag,
	};
}

/* ---- from the broker ------------------------------------------------------------------------- */

/* A large body is never whole in memory, so it goes to the journal before its outcome is known. */
static void keep_piece(struct consumer *c, struct bytes piece)
{
	const struct delivery_ref ref = {
		.generation = c->window.generation, .tag = c->window.next_tag - 1};
	const struct receive *r = &c->incoming.receive;
	journal_add_piece(c->journal, &ref, r->size - r->left, piece);
}

static void take_event(struct consumer *c, const struct mq_event *ev)
{
	enum stream_problem problem = STREAM_OK;
	if (ev->kind == MQ_BODY && c->incoming.receive.state == RECEIVE_PASSING) {
		if (c->journal != NULL)
			keep_piece(c, ev->piece);
		large_pass(&c->large, ev->piece);
	} else if (ev->kind == MQ_BODY) {
		problem = incoming_piece(&c->incoming, ev->piece, c->now_us);
	} else if (ev->tag == c->window.next_tag) {
		problem = incoming_begin(&c->incoming, ev, c->now_us);
	} else {
		char text[64];
		(void)snprintf(text, sizeof text, "delivery tag %llu is not the next one",
			(unsigned long long)ev->tag);
		connection_fail(&c->connection, text);
	}
	if (problem != STREAM_OK)
		stream_leave(&c->stream, problem, &c->connection);
}

/* The broker sends a few new messages for each ack.  While no worker needs them, reading waits a
 * moment: a hundred messages then cost as many system calls as five. */
static bool should_delay_reading(const struct consumer *c, uint64_t now_ms)
{
	if (c->connection.state != CONNECTION_CONSUMING ||
		c->incoming.receive.state != RECEIVE_NONE || c->window.n_ready == 0 ||
		now_ms >= c->connection.last_read_ms + READ_EVERY_MS)
		return false;
	/* While all workers are busy, no worker needs messages. */
	if (workers_count(&c->workers).free == 0)
		return true;
	const struct task_facts facts = task_facts_of(c, NULL);
	return !tasks_is_due(&c->tasks, &facts);
}

void deliveries_receive(struct consumer *c, uint64_t now_ms)
{
	struct mq_event ev;
	c->has_more = false;
	if (should_delay_reading(c, now_ms)) {
		connection_stop_reading(&c->connection);
		return;
	}
	c->incoming.receive.unpacked_bytes = 0;
	for (int n = 0;
		n < EVENTS_PER_STEP && c->incoming.receive.unpacked_bytes < UNPACKED_PER_STEP;
		n++) {
		if (!may_read(c)) {
			connection_stop_reading(&c->connection);
			return;
		}
		if (!connection_read(&c->connection, &ev, now_ms))
			return;
		take_event(c, &ev);
	}
	c->has_more = true;
}

uint64_t deliveries_next_ms(const struct consumer *c, uint64_t now_ms)
{
	if (c->has_more)
		return now_ms;
	return should_delay_reading(c, now_ms) ? c->connection.last_read_ms + READ_EVERY_MS
					       : UINT64_MAX;
}

/* All deliveries of a lost connection are void.  Workers still finish their messages, which are
 * then duplicates when the broker delivers them again. */
void deliveries_forget_if_lost(struct consumer *c)
{
	if (c->connection.n_ended == c->window.generation)
		return;
	confirmed_note_end(&c->confirmed, &c->connection, c->connection.n_ended == c->orderly_end);
	if (c->window.n_near_limit != 0)
		log_event(L_WARNING, "returned_near_limit", LS("queue", c->config->queue),
			LU("deliveries", c->window.n_near_limit),
			LS("next",
				"they are not parked, and the queue drops them if this repeats; "
				"let handlers finish before a restart"));
	large_abort(&c->large);
	c->incoming.receive.state = RECEIVE_NONE;
	limits_connection_ended(&c->limits, c->connection.has_internal_error, c->now_us / 1000);
	c->resize = (struct resize){0};
	/* This broker allows no second consumer on a channel, so the prefetch cannot change while
	 * we consume.  The next connection starts without a cap. */
	if (c->connection.has_one_consumer)
		c->limits.pace.cap = c->connection.cap = 0;
	window_reset(&c->window, c->connection.n_ended);
}

/* ---- to the broker --------------------------------------------------------------------------- */

uint64_t deliveries_settle(struct consumer *c, uint64_t now_ms, uint64_t hold_ms)
{
	enum settlement how;
	uint64_t tag, wait_ms, before = c->window.n_decided;
	bool multiple;
	while (window_next_settlement(
		&c->window, now_ms, hold_ms, &how, &tag, &multiple, &wait_ms)) {
		if (how == SETTLEMENT_ACK)
			connection_ack(&c->connection, tag, multiple);
		else
			connection_nack(&c->connection, tag);
	}
	stats_add(c->slot, STATS_acked, before - c->window.n_decided);
	confirmed_update(&c->confirmed, &c->connection, c->window.n_decided, now_ms);
	return wait_ms != UINT64_MAX ? now_ms + wait_ms : UINT64_MAX;
}

/* Gives back all messages by closing the connection: the queue then has them in their old places.
 * After a nack, a quorum queue (RabbitMQ 3.10) puts them behind messages not delivered yet. */
void deliveries_give_back(struct consumer *c, uint64_t now_ms)
{
	if (!connection_is_open(&c->connection))
		return;
	(void)deliveries_settle(c, now_ms, 0);
	size_t held = c->window.n_held;
	if (connection_is_open(&c->connection) && c->window.n_running + c->window.n_decided == 0)
		c->orderly_end = c->connection.n_ended + 1;
	FAULT("before-give-back");
	connection_close(&c->connection, 0);
	FAULT("given-back");
	if (held != 0)
		log_event(L_INFO, "given_back", LU("deliveries", held),
			LS("queue", c->config->queue));
}

/* Adapts the prefetch to the work.  Returns false if basic.consume must wait. */
static bool follow_work(struct consumer *c, const struct limit *limit, uint64_t now_ms)
{
	struct connection *connection = &c->connection;
	const bool is_near_limit = c->limits.slow_start.is_near && c->window.by_tag != NULL;
	const struct resize_facts facts = {
		.now_ms = now_ms,
		.window = &c->window,
		.cap = limit->cap,
		.keeps_order = c->limits.slow_start.keeps_order,
		.is_returned = c->limits.slow_start.is_returned,
		.has_retry = c->limits.breaker.parked != 0 && c->tasks.retry_at_ms <= now_ms,
		.is_limited = limit->prefetch != c->config->prefetch ||
			limit->deliveries != ALLOW_ALL || limit->is_tentative || is_near_limit,
	};
	if (connection->state == CONNECTION_IDLE && limit->prefetch != 0)
		return resize_prepare(&c->resize, connection, &facts);
	if (connection->state == CONNECTION_CONSUMING) {
		resize_step(&c->resize, connection, &facts);
		/* A change of the prefetch holds acknowledgements back until the broker has
		 * answered.  But no answer arrives while nothing is read, and messages near the
		 * delivery limit must be parked quickly. */
		c->resize.holds_acks &= may_read(c) && !is_near_limit;
		/* The queue has returned messages, and those near the delivery limit may stand
		 * behind others.  The full prefetch reaches them, too. */
		if (facts.is_returned && !limit->holds_widening && !connection->is_tentative &&
			connection->prefetch < c->config->prefetch &&
			connection->cap >= connection->prefetch)
			connection->cap = (uint16_t)c->config->prefetch;
		/* A batch must not wait for messages that the broker will not send. */
		c->tasks.dispatch.prefetch = connection->cap;
	}
	return true;
}

/* A change of the prefetch needs basic.cancel, which must wait until other daemons can overtake no
 * held delivery.  The broker gives each new consumer its whole prefetch in addition to the held
 * deliveries, so those must be few.  HELD_SPARE lets a queue with a small prefetch go on beside a
 * few large bodies that cannot be parked. */
static void consume(struct consumer *c, const struct limit_facts *f)
{
	struct connection *connection = &c->connection;
	struct limit limit = limits_strictest(&c->limits, f);
	if (limit.prefetch == 0 && f->is_consuming && connection_needs_real_consumer(connection))
		limit.prefetch = connection->prefetch;
	if (limit.prefetch == 0 && connection_must_subscribe(connection, f->now_ms))
		limit.prefetch = (uint16_t)c->config->prefetch;
	bool may_change = f->is_consuming ? f->n_to_do == 0
					  : f->n_held <= c->config->prefetch / 2 + HELD_SPARE;
	if (connection->state == CONNECTION_IDLE && !stream_begin(&c->stream, &connection->offset))
		return;
	if (connection->state == CONNECTION_IDLE && limit.prefetch != 0 &&
		!standby_may_consume(&c->standby, connection, f->now_ms))
		return;
	if (c->limits.pace.cap != 0 && !follow_work(c, &limit, f->now_ms))
		return;
	if (!limit.holds_widening)
		connection_widen(connection, (uint16_t)c->config->prefetch, f->now_ms);
	if (may_change && connection_must_not_cancel(connection, limit.prefetch))
		deliveries_give_back(c, f->now_ms);
	else if (may_change)
		connection_consume(connection, limit.prefetch, limit.is_tentative, f->now_ms);
}

void deliveries_request(struct consumer *c, uint64_t now_ms)
{
	const struct window *w = &c->window;
	if (standby_update(&c->standby, &c->connection, w, now_ms) && !c->is_draining) {
		log_event(L_WARNING, "second_consumer", LS("queue", c->config->queue),
			LS("reason", "another program has subscribed, and may break the order"),
			LS("next", "standing by until the queue has no consumer"));
		deliveries_give_back(c, now_ms);
	}
	if (w->n_held != 0 && w->n_running == 0 &&
		backpressure_gives_back(
			&c->limits.backpressure, w->by_tag->received_at_us / 1000, now_ms))
		deliveries_give_back(c, now_ms);
	const struct limit_facts facts = limit_facts_of(c);
	const enum pause_action action = limits_update(&c->limits, &facts, c->is_draining);
	c->resize.holds_acks = false;
	if (c->limits.pace.cap != 0)
		pace_update(&c->limits.pace, stats_get(c->slot, STATS_acked) + w->n_decided,
			w->n_held - w->n_ready - w->n_running, &facts);
	if (action == PAUSE_ENDED)
		connection_log_consuming(&c->connection);
	if (action == PAUSE_GIVE_BACK && !connection_must_keep_consumer(&c->connection))
		deliveries_give_back(c, now_ms);
	else if ((action != PAUSE_GIVE_BACK && action != PAUSE_WAIT) ||
		(!c->is_draining && connection_must_subscribe(&c->connection, now_ms)))
		consume(c, &facts);
}
