/* SPDX-License-Identifier: MIT */
/* The connection to the broker. */
#include "consumer/broker/connection.h"

#include "base/clock.h"
#include "base/fault.h"
#include "base/log.h"
#include "consumer/broker/opening.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <sys/epoll.h>

enum {
	STABLE_AFTER_MS = 10000, /* then the back-off of earlier failures ends */
	REBIND_EVERY_MS = 10000,
	DEPTH_EVERY_MS = 2000,
	BACKLOG_EVERY_MS = 100, /* see is_depth_due */
	UNUSED_MS = 5000,       /* A start or a change of the prefetch is over by then. */
	NOT_ALLOWED = 530,
	INTERNAL_ERROR = 541,
};

void connection_init(struct connection *c, const struct config_consumer *config,
	struct stats_slot *slot, sd_event *event)
{
	*c = (struct connection){
		.config = config,
		.slot = slot,
		.event = event,
		.which_uri = random_u32(), /* spreads daemons over the nodes */
		.backoff = {.first_ms = 500, .cap_ms = 7000},
		.limit = {.deliveries = mq_limit_assumed(config)},
	};
}

bool connection_is_open(const struct connection *c)
{
	return c->mq != NULL;
}

/* ---- closing --------------------------------------------------------------------------------- */

static void drop(struct connection *c, bool is_polite)
{
	watch_end(&c->watch);
	mq_conn_close(c->mq, is_polite);
	c->mq = NULL;
	c->state = CONNECTION_DOWN;
	c->asked_at_ms = 0;
	c->n_ended++;
}

/* Each failure in a row waits longer, until an ack was sent or consuming was stable for a while.  A
 * login alone proves nothing: the broker may close the connection again and again.  If we did not
 * get to consume at this node, the next attempt goes to another one. */
static uint64_t next_wait_ms(struct connection *c)
{
	if (c->consuming_since_ms == 0)
		c->which_uri++;
	else if (clock_ms() - c->consuming_since_ms >= STABLE_AFTER_MS)
		backoff_reset(&c->backoff);
	c->consuming_since_ms = 0;
	return backoff_next_ms(&c->backoff, random_u32());
}

static void open_later(struct connection *c, enum log_level level, const char *event,
	const char *text, uint64_t wait_ms)
{
	char next[64];
	(void)snprintf(next, sizeof next, "connecting again in %" PRIu64 " ms", wait_ms);
	c->open_at_ms = clock_ms() + wait_ms;
	c->start.is_end = false; /* the stream may grow meanwhile */
	log_event(level, event, LS("queue", c->config->queue), LS("broker", c->place.address),
		LS("vhost", c->place.vhost), LS("user", c->place.user), LS("error", text),
		LU("retry_in_ms", wait_ms), LS("next", next));
	(void)snprintf(c->error, sizeof c->error, "broker %.100s: %.400s", c->place.address, text);
	stats_set_error(c->slot, "%s", c->error);
}

static void fail(struct connection *c, const char *event, const char *text)
{
	if (c->mq == NULL)
		return;
	drop(c, !mq_is_lost(c->mq));
	open_later(c, L_WARNING, event, text, next_wait_ms(c));
}

void connection_fail(struct connection *c, const char *text)
{
	fail(c, "broker_lost", text);
}

void connection_close(struct connection *c, uint64_t wait_ms)
{
	if (c->mq != NULL)
		drop(c, true);
	c->consuming_since_ms = 0;
	c->open_at_ms = clock_ms() + wait_ms;
}

bool connection_done(struct connection *c)
{
	connection_close(c, 0);
	watch_end(&c->watch);
	return c->opening == NULL || opening_abandon(c->opening);
}

/* After a failed write.  RC_RETRY: the channel is closed, and mq_read is about to return why. */
static void write_failed(struct connection *c, const struct err *err)
{
	if (err->rc == RC_RETRY)
		c->has_input = true;
	else
		connection_fail(c, err->text);
}

/* ---- opening --------------------------------------------------------------------------------- */

/* It may be another broker than before.  The workers then check its registration again. */
static void note_origin(struct connection *c, bool is_logged_in)
{
	bool is_same = strcmp(c->origin.cluster, c->place.cluster) == 0 &&
		strcmp(c->origin.places, c->place.places) == 0;
	if (c->origin_number != 0 && (!is_logged_in || is_same))
		return;
	c->origin = c->place;
	c->origin_number++;
}

static void begin_idling(struct connection *c)
{
	c->state = CONNECTION_IDLE;
	c->idle_since_ms = clock_ms();
	c->has_warned_of_expiry = false;
}

static void opened(struct connection *c)
{
	begin_idling(c);
	c->has_internal_error = false;
	c->has_input = true; /* the last call may have read ahead */
	c->received_at_ms = clock_ms();
	c->rebinding.at_ms = c->received_at_ms + REBIND_EVERY_MS;
	c->rebinding.n_sent = 0;
	if (!c->config->stream) /* Each consumer of a stream gets all messages. */
		mq_set_priority(c->mq, (int32_t)c->config->consumer_priority);
	watch_begin(&c->watch, c->event, mq_conn_fd(c->mq));
	if (c->is_reopened)
		return;
	FAULT("broker-connected");
	log_event(L_INFO, "connected", LS("broker", c->place.address), LS("vhost", c->place.vhost),
		LS("user", c->place.user), LU("heartbeat_s", mq_heartbeat_s(c->mq)));
	if (c->config->broker->tls.verify != TLS_VERIFY_FULL)
		log_event(L_WARNING, "tls_not_verified", LS("broker", c->place.address),
			LS("verify",
				c->config->broker->tls.verify == TLS_VERIFY_PEER ? "peer" : "none"),
			LS("next", "set tls.verify to full"));
}

static void note_limit(struct connection *c, const struct mq_limit *limit)
{
	if (limit == NULL)
		return;
	if (limit->risk[0] != '\0' && strcmp(limit->risk, c->limit.risk) != 0)
		log_event(L_WARNING, "delivery_limit", LS("queue", c->config->queue),
			LS("reason", limit->risk), LS("next", limit->remedy));
	c->limit = *limit;
}

static bool is_not_classic(const struct connection *c)
{
	const char *type = c->config->topology.type;
	return c->is_not_classic || c->config->stream ||
		(type != NULL && strcmp(type, "quorum") == 0);
}

static void finish_opening(struct connection *c)
{
	struct err err;
	bool is_declaring;
	watch_end(&c->watch);
	note_limit(c, opening_limit(c->opening));
	c->limit.past.lacks_channels |= opening_single(c->opening) == SINGLE_LACKS_CHANNELS;
	c->is_single = opening_single(c->opening) == SINGLE_SEEN ||
		config_declares_single_consumer(&c->config->topology);
	enum rc rc = opening_end(c->opening, &c->mq, &c->place, &is_declaring, &err);
	c->opening = NULL;
	c->state = CONNECTION_DOWN;
	note_origin(c, rc == RC_OK || is_declaring);
	if (rc == RC_OK)
		opened(c);
	else if (is_declaring && rc == RC_FATAL)
		open_later(c, L_ERROR, "topology_differs", err.text, next_wait_ms(c));
	else
		open_later(c, L_WARNING, is_declaring ? "topology_failed" : "broker_unavailable",
			err.text, next_wait_ms(c));
	c->is_reopened = false;
}

void connection_open(struct connection *c, uint64_t now_ms)
{
	if (c->state == CONNECTION_DOWN && now_ms >= c->open_at_ms) {
		c->opening = opening_begin(c->config,
			(struct opening_request){.which = c->which_uri,
				.limit_past = c->limit.past,
				.is_not_classic = is_not_classic(c),
				.has_seen_queue = c->has_seen_queue,
				.asks_for_single = connection_keeps_queue(c) &&
					!c->config->topology.declare &&
					!c->limit.past.lacks_channels});
		c->state = CONNECTION_OPENING;
		watch_begin(&c->watch, c->event, opening_fd(c->opening));
	} else if (c->state == CONNECTION_OPENING && watch_take(&c->watch) != 0) {
		finish_opening(c);
	}
}

/* ---- reading --------------------------------------------------------------------------------- */

static void channel_closed(struct connection *c, const struct mq_event *ev)
{
	char text[400];
	c->is_not_classic = c->is_reopened =
		ev->cause == MQ_CAUSE_NOT_CLASSIC && connection_is_old_classic(c);
	if (c->is_reopened) {
		connection_close(c, 0);
		return;
	}
	(void)snprintf(text, sizeof text, "%u %s; %s", ev->code, ev->text,
		ev->cause == MQ_CAUSE_NOT_STREAM
			? "the queue is no stream: remove `stream: true`"
			: mq_consume_remedy(ev->code, &c->config->topology));
	fail(c, "channel_closed", text);
}

static void connection_closed(struct connection *c, const struct mq_event *ev)
{
	static const char hint[] = "; if that repeats, the broker may be unable to deliver a "
				   "message: see its log, and broker_lost in inboxd-trouble(7)";
	char text[400];
	(void)snprintf(text, sizeof text, "closed by the broker: %u %s%s", ev->code, ev->text,
		ev->code == INTERNAL_ERROR ? hint : "");
	c->has_internal_error = ev->code == INTERNAL_ERROR;
	if (ev->cause == MQ_CAUSE_CONSUMER_MAX)
		c->has_one_consumer = true;
	else if (ev->code == NOT_ALLOWED) /* a limit of channels: the depth needs a second one */
		c->has_no_depth = true;
	connection_fail(c, text);
}

/* True: it is for the caller of connection_read. */
static bool handle_event(struct connection *c, const struct mq_event *ev)
{
	switch (ev->kind) {
	case MQ_DELIVERY:
	case MQ_BODY:
		return true;
	case MQ_CONSUMING:
		c->asked_at_ms = 0;
		if (c->is_widened)
			break;
		c->consuming_since_ms = clock_ms();
		c->has_seen_queue = c->has_consumed = true;
		c->error[0] = '\0';
		connection_log_consuming(c);
		break;
	case MQ_PROBED:
		c->asked_at_ms = 0;
		break;
	case MQ_CANCELLED:
		/* The queue may come back with another type. */
		c->is_not_classic = false;
		fail(c, "cancelled_by_broker",
			"queue deleted or its node gone, or a message was held for longer than the "
			"consumer timeout");
		break;
	case MQ_CANCEL_OK:
		c->asked_at_ms = 0;
		begin_idling(c);
		break;
	case MQ_CHANNEL_CLOSED:
		channel_closed(c, ev);
		break;
	case MQ_CLOSED:
		connection_closed(c, ev);
		break;
	case MQ_BLOCKED:
		log_event(L_WARNING, "broker_blocked", LS("reason", ev->text));
		break;
	case MQ_UNBLOCKED:
		log_event(L_INFO, "broker_unblocked", LS("broker", c->place.address));
		break;
	case MQ_NONE:
	case MQ_RETURNED:
	case MQ_CONFIRMED:
	case MQ_NACKED:
		break;
	}
	return false;
}

/* Also true from time to time without an event: mq_read handles heartbeats only when called. */
static bool may_have_input(struct connection *c, uint64_t now_ms)
{
	uint32_t noted = watch_take(&c->watch);
	c->has_input = c->has_input || noted != 0 || c->watch.asked == 0 ||
		now_ms >= c->last_read_ms + mq_heartbeat_s(c->mq) * 250;
	return c->has_input;
}

bool connection_read(struct connection *c, struct mq_event *ret, uint64_t now_ms)
{
	struct err err;
	while (c->mq != NULL && may_have_input(c, now_ms)) {
		if (mq_read(c->mq, ret, &err) != RC_OK) {
			connection_fail(c, err.text);
			break;
		}
		if (ret->kind == MQ_NONE) {
			watch_for(&c->watch, EPOLLIN);
			c->has_input = false;
			c->last_read_ms = now_ms;
			break;
		}
		c->received_at_ms = now_ms;
		if (handle_event(c, ret))
			return true;
	}
	return false;
}

void connection_stop_reading(struct connection *c)
{
	if (c->mq != NULL)
		watch_for(&c->watch, 0);
}

/* ---- consuming ------------------------------------------------------------------------------- */

/* A global prefetch costs the broker time for each message, so it is set only while it limits. */
static enum rc limit_channel(struct connection *c, struct err *err)
{
	return mq_limit_channel(c->mq, c->cap < c->prefetch ? c->cap : 0, err);
}

static void start_consuming(
	struct connection *c, uint16_t prefetch, bool is_tentative, uint64_t now_ms)
{
	struct err err;
	c->prefetch = c->usable_prefetch = prefetch;
	c->is_tentative = is_tentative;
	c->is_widened = false;
	const char *queue = c->config->queue;
	enum rc rc;
	/* A later connection must not skip what was published since the first one. */
	const uint64_t since_s = c->start.is_end ? 0 : c->start.time_s;
	c->start.is_end = false;
	if (c->start.time_s != 0)
		rc = mq_consume_stream_since(c->mq, queue, prefetch, since_s, &err);
	else if (c->config->stream)
		rc = mq_consume_stream(c->mq, queue, prefetch, c->offset, &err);
	else if (!connection_is_old_classic(c))
		rc = mq_consume(c->mq, queue, connection_granted(c), &err);
	else if (limit_channel(c, &err) == RC_OK)
		rc = mq_consume_classic(c->mq, queue, prefetch, &err);
	else
		rc = err.rc;
	if (rc != RC_OK) {
		write_failed(c, &err);
		return;
	}
	FAULT("consume-sent");
	c->state = CONNECTION_CONSUMING;
	c->received_at_ms = c->asked_at_ms = now_ms;
}

static void stop_consuming(struct connection *c, uint64_t now_ms)
{
	struct err err;
	if (mq_cancel(c->mq, &err) != RC_OK) {
		write_failed(c, &err);
		return;
	}
	c->state = CONNECTION_CANCELLING;
	c->asked_at_ms = now_ms;
}

static bool needs_new_consumer(const struct connection *c, uint16_t prefetch)
{
	if (c->state != CONNECTION_CONSUMING)
		return false;
	if (connection_keeps_queue(c))
		return prefetch > c->prefetch || (prefetch != 0 && c->usable_prefetch == 0);
	return prefetch != c->prefetch || c->usable_prefetch == 0;
}

bool connection_is_old_classic(const struct connection *c)
{
	return c->mq != NULL && c->place.version == 3 && !is_not_classic(c);
}

bool connection_must_not_cancel(const struct connection *c, uint16_t prefetch)
{
	return needs_new_consumer(c, prefetch) && connection_is_old_classic(c) &&
		mq_consumers(c->mq) > 1;
}

static void replace_consumer(struct connection *c, uint64_t now_ms)
{
	struct err err;
	c->is_widened = true;
	c->asked_at_ms = now_ms;
	if (mq_consume_anew(c->mq, c->config->queue, connection_granted(c), &err) != RC_OK)
		write_failed(c, &err);
}

void connection_consume(struct connection *c, uint16_t prefetch, bool is_tentative, uint64_t now_ms)
{
	if (needs_new_consumer(c, prefetch) && connection_keeps_queue(c)) {
		c->prefetch = c->usable_prefetch = prefetch;
		c->is_tentative = is_tentative;
		replace_consumer(c, now_ms);
	} else if (needs_new_consumer(c, prefetch)) {
		stop_consuming(c, now_ms);
	} else if (c->state == CONNECTION_IDLE && prefetch != 0) {
		start_consuming(c, prefetch, is_tentative, now_ms);
	}
}

void connection_widen(struct connection *c, uint16_t prefetch, uint64_t now_ms)
{
	if (c->state != CONNECTION_CONSUMING || c->is_tentative || prefetch <= c->prefetch)
		return;
	const uint16_t before = connection_granted(c);
	c->prefetch = c->usable_prefetch = prefetch;
	if (connection_granted(c) != before)
		replace_consumer(c, now_ms);
}

void connection_set_cap(struct connection *c, uint16_t cap, uint64_t now_ms)
{
	struct err err;
	c->cap = cap;
	if (!connection_is_old_classic(c))
		replace_consumer(c, now_ms);
	else if (limit_channel(c, &err) != RC_OK)
		write_failed(c, &err);
}

void connection_rest(struct connection *c, uint64_t now_ms)
{
	const int32_t priority = (int32_t)c->config->consumer_priority;
	mq_set_priority(c->mq, priority + 1);
	connection_set_cap(c, 1, now_ms);
	if (c->mq != NULL)
		mq_set_priority(c->mq, priority);
}

void connection_log_consuming(const struct connection *c)
{
	log_event(c->is_tentative ? L_DEBUG : L_INFO, "consuming", LS("queue", c->config->queue),
		LU("prefetch", c->is_tentative ? c->prefetch : c->config->prefetch));
}

void connection_reduce_prefetch(struct connection *c)
{
	if (c->usable_prefetch != 0)
		c->usable_prefetch--;
}

/* ---- a queue that expires -------------------------------------------------------------------- */

/* The broker deletes a queue with `expires` that is unused for so long.  AMQP does not show
 * policies, so any queue but a stream may be such a queue. */
static bool is_unused(const struct connection *c)
{
	return c->state == CONNECTION_IDLE && !c->config->stream && mq_consumers(c->mq) == 0 &&
		mq_depth(c->mq) != MQ_NO_QUEUE;
}

static bool may_ask_depth(const struct connection *c)
{
	return !c->has_no_depth && mq_may_ask_depth(c->mq);
}

/* See mq_renew_queue. */
bool connection_needs_real_consumer(const struct connection *c)
{
	return c->place.version != 3 && c->limit.may_expire;
}

static bool is_limit_far(const struct connection *c)
{
	return c->limit.deliveries >= MQ_LIMIT_FAR;
}

/* Messages that cannot be parked use up their deliveries.  That risk is taken only where it is
 * small, or where the whole queue would be lost for certain. */
static bool may_renew_by_consumer(const struct connection *c)
{
	return connection_needs_real_consumer(c) && (c->limit.expires || is_limit_far(c));
}

bool connection_must_subscribe(const struct connection *c, uint64_t now_ms)
{
	return is_unused(c) && may_renew_by_consumer(c) && now_ms >= c->idle_since_ms + UNUSED_MS;
}

/* The other consumer may be our own, or leave at the same time.  So ours leaves only if it can come
 * back as often as needed, which with `order` takes the database. */
bool connection_must_keep_consumer(const struct connection *c)
{
	return c->state == CONNECTION_CONSUMING && connection_needs_real_consumer(c) &&
		(mq_consumers(c->mq) <= 1 || !is_limit_far(c) || connection_keeps_queue(c));
}

static void warn_of_expiry(struct connection *c, uint64_t now_ms)
{
	const uint64_t after_ms = may_renew_by_consumer(c) ? 2 * UNUSED_MS : UNUSED_MS;
	if (c->has_warned_of_expiry || now_ms < c->idle_since_ms + after_ms || !is_unused(c) ||
		(may_ask_depth(c) && !connection_needs_real_consumer(c)))
		return;
	c->has_warned_of_expiry = true;
	log_event(L_WARNING, "queue_may_expire", LS("queue", c->config->queue),
		LS("reason",
			may_ask_depth(c)
				? "it has no consumer, and nothing else renews a quorum queue"
				: "inboxd does not consume, and may not ask for the queue"),
		LS("next",
			"if the queue has `expires`, the broker will delete it with its messages: "
			"remove that from its policy, or let inboxd consume in time"));
}

/* ---- lost without a sign --------------------------------------------------------------------- */

/* A node that is cut off from its cluster still sends heartbeats, but nothing from the queue. */
static void probe(struct connection *c, uint64_t now_ms)
{
	struct err err;
	c->asked_at_ms = now_ms;
	if (mq_probe(c->mq, c->config->queue, &err) != RC_OK)
		write_failed(c, &err);
}

static void give_up(struct connection *c, uint64_t waited_ms)
{
	char text[128];
	(void)snprintf(text, sizeof text,
		"the queue has not answered for %" PRIu64
		" ms: the node may be cut off from its cluster",
		waited_ms);
	c->consuming_since_ms = 0; /* connect to another node next */
	connection_fail(c, text);
}

static void send_heartbeat(struct connection *c, uint64_t now_ms)
{
	struct err err;
	c->heartbeat_at_ms = now_ms + mq_heartbeat_s(c->mq) * 500;
	if (mq_heartbeat(c->mq, &err) != RC_OK)
		connection_fail(c, err.text);
}

/* Batches wait to become full while there is a backlog, so its end must be noticed soon. */
static bool is_depth_due(const struct connection *c, uint64_t now_ms)
{
	bool is_taking_backlog = !c->config->stream &&
		mq_depth(c->mq) >= c->config->defaults.batch_max &&
		c->received_at_ms >= c->depth_asked_ms;
	uint64_t every_ms = is_taking_backlog ? BACKLOG_EVERY_MS : DEPTH_EVERY_MS;
	return !c->has_no_depth && now_ms >= c->depth_asked_ms + every_ms;
}

static void ask_depth(struct connection *c, uint64_t now_ms)
{
	struct err err;
	/* While we do not consume, nothing else would tell us. */
	bool is_gone = mq_depth(c->mq) == MQ_NO_QUEUE && c->state == CONNECTION_IDLE;
	/* A program may declare the queue at its start, so only one that was there can be gone. */
	c->has_seen_queue |= mq_depth(c->mq) >= 0;
	if (is_gone && !c->is_queue_gone && c->has_seen_queue)
		log_event(L_ERROR, "queue_gone", LS("queue", c->config->queue),
			LS("error", "it was deleted, it has expired, or its node is down"));
	if (is_gone)
		stats_set_error(c->slot, "the broker has no queue %s (404)", c->config->queue);
	c->is_queue_gone = is_gone;
	c->depth_asked_ms = now_ms;
	if (is_gone && c->config->topology.declare) {
		connection_close(c, next_wait_ms(c));
		return;
	}
	const enum rc rc = is_unused(c) && mq_depth(c->mq) >= 0 && c->watch.asked != 0
		? mq_renew_queue(c->mq, c->config->queue, is_not_classic(c), &err)
		: mq_ask_depth(c->mq, c->config->queue, &err);
	if (rc != RC_OK)
		connection_fail(c, err.text);
}

/* The broker tells nobody when a binding is deleted, by itself or with its exchange.  So the
 * bindings are repeated, one after the other. */
static void rebind(struct connection *c, uint64_t now_ms)
{
	const struct config_topology *t = &c->config->topology;
	struct err err;
	if (c->rebinding.n_sent != 0 && mq_rebind_refusal(c->mq)[0] != '\0') {
		if (!c->rebinding.has_failed && !c->rebinding.was_failing)
			log_event(L_WARNING, "binding_failed", LS("queue", c->config->queue),
				LS("error", mq_rebind_refusal(c->mq)),
				LS("next", "the queue misses these messages; trying again"));
		c->rebinding.has_failed = true;
	}
	if (c->rebinding.n_sent < t->n_bindings) {
		const struct config_binding *next = &t->bindings[c->rebinding.n_sent++];
		if (mq_rebind(c->mq, c->config->queue, next, &err) != RC_OK)
			connection_fail(c, err.text);
		return;
	}
	if (c->rebinding.was_failing && !c->rebinding.has_failed)
		log_event(L_INFO, "bindings_restored", LS("queue", c->config->queue));
	c->rebinding.at_ms = now_ms + (c->rebinding.has_failed ? DEPTH_EVERY_MS : REBIND_EVERY_MS);
	c->rebinding.n_sent = 0;
	c->rebinding.was_failing = c->rebinding.has_failed;
	c->rebinding.has_failed = false;
}

uint64_t connection_queue_depth(const struct connection *c)
{
	/* The length of a stream is no backlog. */
	int64_t depth = c->mq != NULL && !c->config->stream ? mq_depth(c->mq) : MQ_NO_DEPTH;
	return depth >= 0 ? (uint64_t)depth : STATS_UNKNOWN;
}

uint64_t connection_patience_ms(const struct connection *c)
{
	return mq_heartbeat_s(c->mq) * UINT64_C(2000);
}

void connection_check(struct connection *c, bool holds_none, uint64_t now_ms)
{
	uint32_t timeout_ms = c->config->broker->connect_timeout_ms;
	bool is_reading = c->watch.asked != 0;
	if (c->mq != NULL && !is_reading && (watch_take(&c->watch) & (EPOLLERR | EPOLLHUP)) != 0)
		connection_fail(c, "connection lost while nothing was read");
	if (c->mq != NULL && !is_reading && now_ms >= c->heartbeat_at_ms)
		send_heartbeat(c, now_ms); /* otherwise mq_read sends them */
	if (c->mq == NULL)
		return;
	warn_of_expiry(c, now_ms);
	if (c->asked_at_ms != 0 && now_ms >= c->asked_at_ms + timeout_ms && is_reading)
		give_up(c, timeout_ms);
	else if (!c->config->stream && /* a probe would get copies */
		!c->has_one_consumer && c->asked_at_ms == 0 && c->state == CONNECTION_CONSUMING &&
		holds_none && now_ms >= c->received_at_ms + connection_patience_ms(c))
		probe(c, now_ms);
	else if (is_depth_due(c, now_ms))
		ask_depth(c, now_ms);
	else if (now_ms >= c->rebinding.at_ms && !c->has_no_depth && mq_may_rebind(c->mq))
		rebind(c, now_ms);
}

/* ---- settling -------------------------------------------------------------------------------- */

void connection_ack(struct connection *c, uint64_t tag, bool multiple)
{
	struct err err;
	FAULT("before-ack");
	if (c->mq == NULL)
		return;
	if (mq_ack(c->mq, tag, multiple, &err) != RC_OK)
		write_failed(c, &err);
	else
		backoff_reset(&c->backoff);
	FAULT("ack-sent");
}

void connection_nack(struct connection *c, uint64_t tag)
{
	struct err err;
	if (c->mq != NULL && mq_nack(c->mq, tag, false, &err) != RC_OK)
		write_failed(c, &err);
}

uint64_t connection_next_ms(const struct connection *c, uint64_t now_ms)
{
	if (c->state == CONNECTION_DOWN)
		return c->open_at_ms;
	return c->mq != NULL ? now_ms + mq_heartbeat_s(c->mq) * 500 : UINT64_MAX;
}
