/* SPDX-License-Identifier: MIT */
/* The depth of a queue, by a passive queue.declare.  It has a channel of its own: a refusal closes
 * the channel, and a slow answer delays all that was sent behind the question.  RabbitMQ 4.2.6 and
 * 4.3.0 refuse it to users who may only read (rabbitmq-server pull request 16272).  Bindings are
 * repeated on the same channel, and a queue is kept from expiring. */
#include "mq/internal.h"

#include "mq/classify.h"

bool mq_may_ask_depth(const struct mq_conn *c)
{
	return c->depth_state != DEPTH_REFUSED && amqp_get_channel_max(c->amqp) >= MQ_DEPTH_CHANNEL;
}

static bool is_waiting(const struct mq_conn *c)
{
	return c->depth_state == DEPTH_ASKED || c->depth_state == DEPTH_BINDING ||
		c->depth_state == DEPTH_ASKED_TYPE || c->depth_state == DEPTH_RENEWING;
}

static enum rc request(struct mq_conn *c, enum mq_depth_state state, amqp_method_number_t id,
	const void *method, struct err *err)
{
	const amqp_channel_open_t open = {.out_of_band = amqp_empty_bytes};
	if (c->depth_state == DEPTH_CLOSED &&
		mq_send_method(c, MQ_DEPTH_CHANNEL, AMQP_CHANNEL_OPEN_METHOD, &open, err) != RC_OK)
		return err->rc;
	c->depth_state = state;
	return mq_send_method(c, MQ_DEPTH_CHANNEL, id, method, err);
}

enum rc mq_ask_depth(struct mq_conn *c, const char *queue, struct err *err)
{
	const amqp_queue_declare_t ask = {.queue = amqp_cstring_bytes(queue), .passive = 1};
	if (is_waiting(c) || !mq_may_ask_depth(c))
		return RC_OK;
	return request(c, DEPTH_ASKED, AMQP_QUEUE_DECLARE_METHOD, &ask, err);
}

/* The broker sends no message to a consumer without credit.  But the end of any consumer deletes a
 * classic queue with auto-delete, so the type is asked first, by two arguments of which each type
 * refuses another one. */
enum rc mq_renew_queue(struct mq_conn *c, const char *queue, bool is_quorum, struct err *err)
{
	if (c->version != 3 || c->queue_type == QUEUE_CLASSIC || is_waiting(c) ||
		!mq_may_ask_depth(c))
		return mq_ask_depth(c, queue, err);
	const amqp_field_value_t no = {.kind = AMQP_FIELD_KIND_BOOLEAN};
	amqp_table_entry_t credit[] = {
		{amqp_cstring_bytes("credit"), {.kind = AMQP_FIELD_KIND_I64}},
		{amqp_cstring_bytes("drain"), no}};
	amqp_table_entry_t arguments[] = {
		{amqp_cstring_bytes("x-credit"),
			{.kind = AMQP_FIELD_KIND_TABLE, .value.table = {2, credit}}},
		{amqp_cstring_bytes(MQ_CLASSIC_ONLY), no}, mq_text_entry(MQ_STREAM_OFFSET, "next")};
	const bool is_known = is_quorum || c->queue_type == QUEUE_NOT_CLASSIC;
	const amqp_basic_consume_t consume = {.queue = amqp_cstring_bytes(queue),
		.consumer_tag = amqp_cstring_bytes("inboxd renewal"),
		.arguments = {is_known ? 1 : 3, arguments}};
	c->renewed_queue = queue;
	return request(c, is_known ? DEPTH_RENEWING : DEPTH_ASKED_TYPE, AMQP_BASIC_CONSUME_METHOD,
		&consume, err);
}

/* RabbitMQ 3.10 ends the connection with 541 if the cancel comes before its basic.consume-ok. */
static enum rc end_renewal(struct mq_conn *c, const amqp_basic_consume_ok_t *m, struct err *err)
{
	const amqp_basic_cancel_t cancel = {.consumer_tag = m->consumer_tag};
	c->depth_state = DEPTH_ANSWERED;
	if (mq_send_method(c, MQ_DEPTH_CHANNEL, AMQP_BASIC_CANCEL_METHOD, &cancel, err) != RC_OK)
		return err->rc;
	return mq_ask_depth(c, c->renewed_queue, err);
}

bool mq_may_rebind(const struct mq_conn *c)
{
	return !is_waiting(c) && mq_may_ask_depth(c);
}

enum rc mq_rebind(
	struct mq_conn *c, const char *queue, const struct config_binding *b, struct err *err)
{
	const amqp_queue_bind_t bind = mq_bind_method(queue, b);
	c->rebind_refusal[0] = '\0';
	return request(c, DEPTH_BINDING, AMQP_QUEUE_BIND_METHOD, &bind, err);
}

const char *mq_rebind_refusal(const struct mq_conn *c)
{
	return c->rebind_refusal;
}

static void note_refusal(struct mq_conn *c, const amqp_channel_close_t *m)
{
	if (c->depth_state == DEPTH_BINDING) {
		mq_text(c->rebind_refusal, m->reply_text);
		c->depth_state = DEPTH_CLOSED;
		return;
	}
	if (c->depth_state == DEPTH_ASKED_TYPE && m->reply_code != AMQP_NOT_FOUND) {
		char text[MQ_TEXT_SIZE];
		mq_text(text, m->reply_text);
		c->queue_type = mq_cause_of(m->reply_code, text) == MQ_CAUSE_NOT_CLASSIC
			? QUEUE_NOT_CLASSIC
			: QUEUE_CLASSIC;
		c->depth_state = DEPTH_CLOSED;
		return;
	}
	c->queue_type = QUEUE_UNKNOWN; /* The queue may come back with another type. */
	c->depth = m->reply_code == AMQP_NOT_FOUND ? MQ_NO_QUEUE : MQ_NO_DEPTH;
	c->depth_state = m->reply_code == AMQP_NOT_FOUND ? DEPTH_CLOSED : DEPTH_REFUSED;
	c->n_depth_answers++;
}

enum rc mq_read_depth(struct mq_conn *c, const amqp_method_t *method, struct err *err)
{
	if (method->id == AMQP_QUEUE_DECLARE_OK_METHOD) {
		const amqp_queue_declare_ok_t *m = method->decoded;
		c->depth = m->message_count;
		c->n_consumers = m->consumer_count;
		c->depth_state = DEPTH_ANSWERED;
		c->n_depth_answers++;
	} else if (method->id == AMQP_QUEUE_BIND_OK_METHOD) {
		c->depth_state = DEPTH_ANSWERED;
	} else if (method->id == AMQP_BASIC_CONSUME_OK_METHOD && c->renewed_queue != NULL) {
		return end_renewal(c, method->decoded, err);
	} else if (method->id == AMQP_CHANNEL_CLOSE_METHOD) {
		const amqp_channel_close_ok_t ok = {0};
		note_refusal(c, method->decoded);
		return mq_send_method(c, MQ_DEPTH_CHANNEL, AMQP_CHANNEL_CLOSE_OK_METHOD, &ok, err);
	}
	return RC_OK;
}

int64_t mq_depth(const struct mq_conn *c)
{
	return c->depth;
}

uint64_t mq_depth_answers(const struct mq_conn *c)
{
	return c->n_depth_answers;
}

uint64_t mq_fresh_depth_answer(const struct mq_conn *c)
{
	return c->n_depth_answers + (c->depth_state == DEPTH_ASKED ? 2 : 1);
}

uint32_t mq_consumers(const struct mq_conn *c)
{
	return c->n_consumers;
}
