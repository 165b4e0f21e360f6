/* SPDX-License-Identifier: MIT */
/* Declares the queues and bindings of the daemon's consumers before the outbox publishes.
 *
 * One bound queue satisfies `mandatory`.  So if the broker has forgotten its bindings, a consumer
 * that binds later than another one would miss messages, and nobody would notice.
 *
 * With Khepri, each bind is a write to the broker's Raft log, even if the binding exists.  So the
 * bindings are made only on a new connection, and after a message has failed.  A broker cannot be
 * rebuilt under an open connection.  But an exchange can be replaced between two messages, and if
 * another subscriber binds first, only the consumers themselves restore their bindings. */
#include "publisher/internal.h"

#include "base/clock.h"

static bool has_had_messages(const struct publisher *p, const struct config_consumer *c)
{
	const struct stats_slot *slot = stats_slot_find(p->stats, STATS_CONSUMER, c->name, 0);
	return slot != NULL && stats_get(slot, STATS_delivered) != 0;
}

static bool is_bound(const struct publisher *p, struct bytes exchange)
{
	const char *names = (const char *)p->bound.data;
	for (size_t at = 0; at < p->bound.size; at += strlen(names + at) + 1)
		if (bytes_equal(bytes_str(names + at), exchange))
			return true;
	return false;
}

static void note_bound(struct publisher *p, const char *exchange)
{
	if (!is_bound(p, bytes_str(exchange)))
		buf_add(&p->bound, exchange, strlen(exchange) + 1);
}

/* Returns whether all bindings were made.  A queue with other arguments can still be bound.  Its
 * consumer reports all errors in full. */
static bool declare(struct publisher *p, const struct config_consumer *c)
{
	const struct config_topology *t = &c->topology;
	struct err err;
	bool is_new, has_all = true;
	if (mq_ensure_queue(p->mq, c->queue, t, &is_new, &err) == RC_OK && is_new)
		mq_log_new_queue(c->queue, has_had_messages(p, c));
	for (size_t i = 0; i < t->n_bindings && !mq_is_lost(p->mq); i++) {
		has_all &= mq_bind(p->mq, c->queue, &t->bindings[i], &err) == RC_OK;
		note_bound(p, t->bindings[i].exchange);
	}
	return has_all;
}

/* A refusal closes the channel, so nothing may be unconfirmed. */
void topology_declare_if_due(struct publisher *p)
{
	struct err err;
	if (p->mq == NULL || p->config->n_consumers == 0 || clock_ms() < p->declare_at_ms)
		return;
	broker_await_answers(p);
	if (!broker_may_publish(p) || p->confirms.n_open != 0)
		return;
	const uint32_t n_channels = mq_channels_opened(p->mq);
	bool has_all = true;
	for (size_t i = 0; i < p->config->n_consumers && !mq_is_lost(p->mq); i++)
		has_all &= declare(p, p->config->consumers[i]);
	if (!has_all)
		buf_clear(&p->bound);
	p->declared_ms = clock_ms();
	p->declare_at_ms = UINT64_MAX;
	if (mq_is_lost(p->mq)) {
		broker_lost(p, "the connection was lost while the topology was declared");
	} else if (mq_channels_opened(p->mq) != n_channels) {
		p->slow_tag = 0;
		confirms_reset(&p->confirms, NULL);
		if (mq_confirm_select(p->mq, &err) != RC_OK)
			broker_lost(p, err.text);
	}
}

void topology_doubt(struct publisher *p)
{
	if (p->declare_at_ms != 0)
		p->declare_at_ms = p->declared_ms + DESTINATION_REFUSED_MS;
}

enum rc topology_bind_ahead(struct publisher *p, struct bytes exchange, struct err *err)
{
	const char *name = NULL;
	if (exchange.size == 0 || is_bound(p, exchange))
		return RC_OK;
	for (size_t i = 0; i < p->config->n_consumers; i++) {
		const struct config_consumer *c = p->config->consumers[i];
		for (size_t k = 0; k < c->topology.n_bindings; k++) {
			const struct config_binding *b = &c->topology.bindings[k];
			if (!bytes_equal(bytes_str(b->exchange), exchange))
				continue;
			name = b->exchange;
			if (mq_bind_ahead(p->mq, c->queue, b, err) != RC_OK)
				return err->rc;
		}
	}
	if (name != NULL)
		note_bound(p, name);
	return RC_OK;
}
