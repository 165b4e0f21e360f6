/* SPDX-License-Identifier: MIT */
/* Declares the queues and bindings of the daemon's consumers before the outbox publishes.
 *
 * One bound queue satisfies `mandatory`.  So if the broker has forgotten its bindings, a consumer
 * that binds later than another one would miss messages, and nobody would notice.
 *
 * The same holds for an exchange that is deleted and declared again.  Messages without a pause meet
 * the missing exchange, which closes the channel.  After each pause the bindings go first, and
 * their refusal counts as that of the message behind them. */
#include "publisher/internal.h"

#include "base/clock.h"

#include <sys/param.h>

/* Publishing waits meanwhile, so many consumers are declared less often. */
enum { DECLARE_EVERY_MS = 1000, FOR_EACH_CONSUMER_MS = 100 };

static bool has_had_messages(const struct publisher *p, const struct config_consumer *c)
{
	const struct stats_slot *slot = stats_slot_find(p->stats, STATS_CONSUMER, c->name, 0);
	return slot != NULL && stats_get(slot, STATS_delivered) != 0;
}

/* A queue with other arguments can still be bound.  Its consumer reports all errors in full. */
static void declare(struct publisher *p, const struct config_consumer *c)
{
	const struct config_topology *t = &c->topology;
	struct err err;
	bool is_new;
	if (mq_ensure_queue(p->mq, c->queue, t, &is_new, &err) == RC_OK && is_new)
		mq_log_new_queue(c->queue, has_had_messages(p, c));
	for (size_t i = 0; i < t->n_bindings && !mq_is_lost(p->mq); i++)
		(void)!mq_bind(p->mq, c->queue, &t->bindings[i], &err);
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
	for (size_t i = 0; i < p->config->n_consumers && !mq_is_lost(p->mq); i++)
		declare(p, p->config->consumers[i]);
	p->declared_ms = clock_ms();
	p->declare_at_ms = p->declared_ms +
		MAX(DECLARE_EVERY_MS, p->config->n_consumers * FOR_EACH_CONSUMER_MS);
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

static bool is_listed(const struct buf *list, struct bytes exchange)
{
	const char *names = (const char *)list->data;
	for (size_t at = 0; at < list->size; at += strlen(names + at) + 1)
		if (bytes_equal(bytes_str(names + at), exchange))
			return true;
	return false;
}

/* Waiting for the last run keeps bindings from piling up in a broker that makes them slowly. */
void topology_begin_run(struct publisher *p)
{
	if (p->bound.size != 0 && p->mq != NULL)
		broker_await_answers(p);
	buf_clear(&p->bound);
}

enum rc topology_bind_ahead(struct publisher *p, struct bytes exchange, struct err *err)
{
	const char *name = NULL;
	if (exchange.size == 0 || is_listed(&p->bound, exchange))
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
		buf_add(&p->bound, name, strlen(name) + 1);
	return RC_OK;
}
