/* SPDX-License-Identifier: MIT */
/* Turns frames into events.  The library's own functions for consumers wait for whole messages
 * without a time limit, hold them in memory, and fail with methods that they do not expect. */
#include "mq/internal.h"

static enum rc out_of_order(struct mq_conn *c, const char *what, struct err *err)
{
	c->is_lost = true;
	return err_set(err, RC_UNAVAILABLE, "the broker broke the protocol: %s", what);
}

/* The header of the message comes next, and then the pieces of its body. */
static struct mq_event *begin_content(
	struct mq_conn *c, enum mq_event_kind kind, amqp_bytes_t exchange, amqp_bytes_t routing_key)
{
	struct mq_content *content = &c->content;
	memcpy(content->exchange, exchange.bytes, exchange.len);
	memcpy(content->routing_key, routing_key.bytes, routing_key.len);
	content->state = CONTENT_HEADER;
	content->event = (struct mq_event){.kind = kind,
		.exchange = bytes_of(content->exchange, exchange.len),
		.routing_key = bytes_of(content->routing_key, routing_key.len)};
	return &content->event;
}

static bool is_probe(const struct mq_conn *c, amqp_bytes_t tag)
{
	return c->probe_tag[0] != '\0' &&
		bytes_equal(bytes_of(tag.bytes, tag.len), bytes_str(c->probe_tag));
}

static bool is_tag(amqp_bytes_t tag, const char *ours)
{
	return bytes_equal(bytes_of(tag.bytes, tag.len), bytes_str(ours));
}

/* Whether the end of the consumer with this tag is no event. */
static bool is_passing(const struct mq_conn *c, amqp_bytes_t tag)
{
	return is_probe(c, tag) || is_tag(tag, c->replaced_tag);
}

static enum rc on_basic_method(
	struct mq_conn *c, const amqp_method_t *method, struct mq_event *ret, struct err *err)
{
	switch (method->id) {
	case AMQP_BASIC_DELIVER_METHOD: {
		const amqp_basic_deliver_t *m = method->decoded;
		struct mq_event *e = begin_content(c, MQ_DELIVERY, m->exchange, m->routing_key);
		e->tag = m->delivery_tag;
		e->redelivered = m->redelivered != 0;
		if (c->first_delivery == 0 && is_tag(m->consumer_tag, c->consumer_tag))
			c->first_delivery = m->delivery_tag;
		return RC_OK;
	}
	case AMQP_BASIC_RETURN_METHOD: {
		const amqp_basic_return_t *m = method->decoded;
		struct mq_event *e = begin_content(c, MQ_RETURNED, m->exchange, m->routing_key);
		e->code = m->reply_code;
		mq_text(e->text, m->reply_text);
		return RC_OK;
	}
	case AMQP_BASIC_ACK_METHOD: {
		const amqp_basic_ack_t *m = method->decoded;
		*ret = (struct mq_event){
			.kind = MQ_CONFIRMED, .tag = m->delivery_tag, .multiple = m->multiple};
		return RC_OK;
	}
	case AMQP_BASIC_NACK_METHOD: {
		const amqp_basic_nack_t *m = method->decoded;
		*ret = (struct mq_event){
			.kind = MQ_NACKED, .tag = m->delivery_tag, .multiple = m->multiple};
		return RC_OK;
	}
	case AMQP_BASIC_CONSUME_OK_METHOD: {
		const amqp_basic_consume_ok_t *m = method->decoded;
		ret->kind = MQ_CONSUMING;
		if (!is_probe(c, m->consumer_tag))
			return RC_OK;
		ret->kind = MQ_PROBED;
		const amqp_basic_cancel_t cancel = {.consumer_tag = m->consumer_tag};
		return mq_send_method(c, MQ_CHANNEL, AMQP_BASIC_CANCEL_METHOD, &cancel, err);
	}
	case AMQP_BASIC_CANCEL_OK_METHOD: {
		const amqp_basic_cancel_ok_t *m = method->decoded;
		ret->kind = is_passing(c, m->consumer_tag) ? MQ_NONE : MQ_CANCEL_OK;
		if (is_tag(m->consumer_tag, c->replaced_tag))
			c->replaced_tag[0] = '\0';
		return RC_OK;
	}
	case AMQP_BASIC_CANCEL_METHOD: {
		const amqp_basic_cancel_t *m = method->decoded;
		const amqp_basic_cancel_ok_t ok = {.consumer_tag = m->consumer_tag};
		ret->kind = is_passing(c, m->consumer_tag) ? MQ_NONE : MQ_CANCELLED;
		return m->nowait
			? RC_OK
			: mq_send_method(c, MQ_CHANNEL, AMQP_BASIC_CANCEL_OK_METHOD, &ok, err);
	}
	default:
		return RC_OK; /* an answer nobody waits for any more, such as qos-ok */
	}
}

static enum rc on_method(
	struct mq_conn *c, const struct mq_frame *f, struct mq_event *ret, struct err *err)
{
	const amqp_method_t *method = &f->method;
	bool is_connection = method->id >> 16 == AMQP_CONNECTION_CLASS;
	if (f->channel == MQ_DEPTH_CHANNEL)
		return mq_read_depth(c, method, err);
	if (f->channel != (is_connection ? 0 : MQ_CHANNEL))
		return RC_OK;
	if (!is_connection && c->content.state != CONTENT_NONE &&
		method->id != AMQP_CHANNEL_CLOSE_METHOD)
		return out_of_order(c, "a method within a message", err);
	switch (method->id) {
	case AMQP_CHANNEL_CLOSE_METHOD:
	case AMQP_CONNECTION_CLOSE_METHOD:
		return mq_answer_close(c, method, ret, err);
	case AMQP_CHANNEL_FLOW_METHOD: {
		const amqp_channel_flow_t *m = method->decoded;
		const amqp_channel_flow_ok_t ok = {.active = m->active};
		return mq_send_method(c, MQ_CHANNEL, AMQP_CHANNEL_FLOW_OK_METHOD, &ok, err);
	}
	case AMQP_CONNECTION_BLOCKED_METHOD: {
		const amqp_connection_blocked_t *m = method->decoded;
		ret->kind = MQ_BLOCKED;
		mq_text(ret->text, m->reason);
		return RC_OK;
	}
	case AMQP_CONNECTION_UNBLOCKED_METHOD:
		ret->kind = MQ_UNBLOCKED;
		return RC_OK;
	default:
		return on_basic_method(c, method, ret, err);
	}
}

static enum rc on_header(
	struct mq_conn *c, const struct mq_frame *f, struct mq_event *ret, struct err *err)
{
	struct mq_content *content = &c->content;
	struct reader r = reader_of(f->payload);
	const uint16_t class_id = reader_u16(&r);
	(void)reader_u16(&r); /* The weight is unused. */
	const uint64_t body_size = reader_u64(&r);
	if (content->state != CONTENT_HEADER || f->channel != MQ_CHANNEL ||
		class_id != AMQP_BASIC_CLASS || r.bad)
		return out_of_order(c, "a content header of no message", err);
	content->left = body_size;
	content->state = content->left != 0 ? CONTENT_BODY : CONTENT_NONE;
	*ret = content->event;
	ret->properties = reader_bytes(&r, reader_left(&r));
	ret->body_size = content->left;
	return RC_OK;
}

/* The announced size is a limit only: no memory is reserved for it. */
static enum rc on_body(
	struct mq_conn *c, const struct mq_frame *f, struct mq_event *ret, struct err *err)
{
	struct mq_content *content = &c->content;
	const struct bytes piece = f->payload;
	if (content->state != CONTENT_BODY || f->channel != MQ_CHANNEL)
		return out_of_order(c, "a body of no message", err);
	if (piece.size > content->left)
		return out_of_order(c, "a body longer than announced", err);
	content->left -= piece.size;
	if (content->left == 0)
		content->state = CONTENT_NONE;
	if (content->event.kind == MQ_RETURNED || piece.size == 0)
		return RC_OK;
	ret->kind = MQ_BODY;
	ret->piece = piece;
	return RC_OK;
}

static enum rc read_frame(struct mq_conn *c, struct mq_event *ret, bool *ret_more, struct err *err)
{
	struct mq_frame f;
	if (mq_frame_peek(c, 0, &f, err) != RC_OK)
		return err->rc;
	*ret_more = f.type != 0;
	if (f.type != 0)
		mq_frames_take(c, &f);
	if (f.type == AMQP_FRAME_METHOD)
		return on_method(c, &f, ret, err);
	if (f.type == AMQP_FRAME_HEADER)
		return on_header(c, &f, ret, err);
	if (f.type == AMQP_FRAME_BODY)
		return on_body(c, &f, ret, err);
	return RC_OK;
}

enum rc mq_read(struct mq_conn *c, struct mq_event *ret, struct err *err)
{
	*ret = (struct mq_event){.kind = MQ_NONE};
	if (c->is_lost)
		return err_set(err, RC_UNAVAILABLE, "the connection is lost");
	bool more = true;
	enum rc rc = mq_keep_alive(c, err);
	while (rc == RC_OK && more && ret->kind == MQ_NONE)
		rc = read_frame(c, ret, &more, err);
	return rc;
}
