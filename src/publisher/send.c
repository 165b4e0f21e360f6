/* SPDX-License-Identifier: MIT */
/* Publishes the messages that were taken from the outbox: together, alone, or not at all. */
#include "publisher/internal.h"

#include "base/clock.h"
#include "base/fault.h"
#include "base/fd.h"
#include "publisher/publisher.h"

enum {
	PUBLISH_BEFORE_READ = 64, /* Limits the messages published before confirms are read. */
	/* After ALONE_MS, a poll skips the messages that must be sent alone. */
	ALONE_MS = 100,
	ALONE_LEAST = 4, /* A poll may send ALONE_LEAST messages alone even after ALONE_MS. */
};

/* Begins a span, and writes it into the properties as the trace context of the message. */
static struct open_span *begin_span(
	struct publisher *p, const struct outbox_message *m, struct buf *properties)
{
	struct buf traced = {0};
	struct props props;
	if (!p->spans.is_on || !props_decode(buf_bytes(properties), &props))
		return NULL;
	struct open_span *span = span_begin(&p->spans, SPAN_PUBLISH,
		m->exchange.size != 0 ? m->exchange : bytes_str("amq.default"), NULL, &props);
	span_inject(span, &props);
	props_encode(&traced, &props);
	buf_done(properties);
	*properties = traced;
	return span;
}

static struct destination destination_of(const struct outbox_message *m)
{
	const struct bytes none = bytes_str("");
	return (struct destination){.exchange = confirm_hash(m->exchange, none, none),
		.routing_key = confirm_hash(m->exchange, m->routing_key, bytes_str("key"))};
}

/* Tracks a message.  `error` says why the message was not sent, and is NULL if it was sent. */
static struct confirm *add_confirm(
	struct publisher *p, const struct outbox_message *m, uint64_t hash, const char *error)
{
	confirms_add(&p->confirms, m->id, hash, error);
	struct confirm *f = &p->confirms.items[p->confirms.n - 1];
	f->to = destination_of(m);
	return f;
}

/* A dead letter must reach a queue, whatever its exchange is. */
static bool is_mandatory(
	const struct publisher *p, const struct outbox_message *m, struct bytes properties)
{
	return m->properties.data == NULL ||
		mandatory_applies(p->broker, m->mandatory, m->exchange, properties);
}

/* Returns whether the message was sent. */
static bool publish(struct publisher *p, const struct outbox_message *m)
{
	AUTO(buf) struct buf properties = {0};
	struct err err;
	FAULT("before-publish");
	enum rc rc = outbox_encode_properties(m, &properties, &err);
	struct open_span *span = rc == RC_OK ? begin_span(p, m, &properties) : NULL;
	if (rc == RC_OK)
		rc = topology_bind_ahead(p, m->exchange, &err);
	if (rc == RC_OK && m->is_answer)
		rc = mq_answer(p->mq, m->routing_key, buf_bytes(&properties), m->body, &err);
	else if (rc == RC_OK)
		rc = mq_publish_as(p->mq, m->exchange, m->routing_key,
			is_mandatory(p, m, buf_bytes(&properties)), buf_bytes(&properties), m->body,
			&err);
	FAULT("publish-sent");
	if (rc == RC_REJECT)
		span_fail(span, bytes_str("invalid"));
	const uint64_t hash = confirm_hash(m->exchange, m->routing_key, buf_bytes(&properties));
	add_confirm(p, m, hash, rc == RC_REJECT ? err.text : NULL)->span = span;
	if (rc != RC_OK && rc != RC_REJECT)
		broker_lost(p, err.text);
	return rc == RC_OK;
}

/* Publishes a message while no other one is unconfirmed.  Returns false if the channel was lost
 * before that, because the earlier messages must then be sent again first. */
static bool publish_alone(struct publisher *p, const struct outbox_message *m)
{
	const uint32_t channel = p->channels;
	broker_await_answers(p);
	if (channel != p->channels || !broker_may_publish(p))
		return false;
	if (!publish(p, m))
		return true;
	broker_await_answers(p);
	if (channel == p->channels && broker_may_publish(p))
		destinations_note_taken(&p->destinations, destination_of(m));
	return true;
}

void send_taken(struct publisher *p, const struct outbox_taken *taken, uint64_t until_ms)
{
	uint32_t channel = p->channels, n_alone = 0;
	topology_declare_if_due(p);
	if (p->mq == NULL)
		return;
	const uint64_t alone_until_ms = clock_ms() + ALONE_MS;
	if (p->confirms.n_open == 0)
		p->answered_ms = clock_ms();
	mq_fill_packets(p->mq, true);
	for (size_t i = 0; i < taken->n; i++) {
		struct outbox_message m;
		const char *error = NULL;
		if (i % PUBLISH_BEFORE_READ == 0 && i != 0)
			broker_read(p);
		const uint64_t now_ms = clock_ms();
		if (channel != p->channels || !broker_may_publish(p) || now_ms >= until_ms)
			break;
		outbox_read(taken->rows, i, &m);
		const enum sending sending = destinations_choose(&p->destinations,
			destination_of(&m), errors_cause(m.error), now_ms, &error);
		if (sending == SEND_TOGETHER) {
			(void)publish(p, &m);
		} else if (sending == SEND_NOT) {
			(void)add_confirm(p, &m, 0, error);
		} else if (n_alone++ < ALONE_LEAST || now_ms < alone_until_ms) {
			if (!publish_alone(p, &m))
				break;
			channel = p->channels;
		}
	}
	if (p->mq != NULL)
		mq_fill_packets(p->mq, false);
}
