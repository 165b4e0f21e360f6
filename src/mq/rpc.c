/* SPDX-License-Identifier: MIT */
/* Calls synchronous AMQP methods, and answers the broker's channel.close and connection.close. */
#include "mq/internal.h"

#include <poll.h>
#include <sys/param.h>

#include "base/clock.h"
#include "mq/classify.h"
#include "mq/tcp.h"

enum rc mq_answer_close(
	struct mq_conn *c, const amqp_method_t *method, struct mq_event *ret, struct err *err)
{
	if (method->id == AMQP_CHANNEL_CLOSE_METHOD) {
		const amqp_channel_close_t *m = method->decoded;
		const amqp_channel_close_ok_t ok = {0};
		*ret = (struct mq_event){.kind = MQ_CHANNEL_CLOSED, .code = m->reply_code};
		mq_text(ret->text, m->reply_text);
		ret->cause = mq_cause_of(ret->code, ret->text);
		c->is_channel_open = false;
		c->content.state = CONTENT_NONE;
		return mq_send_method(c, MQ_CHANNEL, AMQP_CHANNEL_CLOSE_OK_METHOD, &ok, err);
	}
	const amqp_connection_close_t *m = method->decoded;
	const amqp_connection_close_ok_t ok = {0};
	*ret = (struct mq_event){.kind = MQ_CLOSED, .code = m->reply_code};
	mq_text(ret->text, m->reply_text);
	ret->cause = mq_cause_of(ret->code, ret->text);
	c->patience_ms = 0; /* The close-ok is optional, so the write must not wait. */
	(void)!mq_send_method(c, 0, AMQP_CONNECTION_CLOSE_OK_METHOD, &ok, err);
	c->is_lost = true;
	return RC_OK;
}

static enum rc take_refusal(struct mq_conn *c, const amqp_method_t *close, struct err *err)
{
	const bool is_channel = close->id == AMQP_CHANNEL_CLOSE_METHOD;
	if (mq_answer_close(c, close, &c->refusal, err) != RC_OK)
		return RC_UNAVAILABLE;
	c->refusal_code = is_channel ? c->refusal.code : 0;
	return err_set(err, RC_UNAVAILABLE, "the broker closed the %s: %u %s",
		is_channel ? "channel" : "connection", c->refusal.code, c->refusal.text);
}

enum rc mq_take_reply(struct mq_conn *c, amqp_rpc_reply_t reply, struct err *err)
{
	c->written_ms = clock_ms();
	if (reply.reply_type == AMQP_RESPONSE_NORMAL)
		return RC_OK;
	if (reply.reply_type != AMQP_RESPONSE_SERVER_EXCEPTION)
		return mq_lost(c, reply.library_error, err);
	if (reply.reply.id != AMQP_CONNECTION_CLOSE_METHOD)
		return mq_lost(c, AMQP_STATUS_WRONG_METHOD, err);
	return take_refusal(c, &reply.reply, err);
}

static bool is_reply(const struct mq_frame *f, amqp_method_number_t answer)
{
	if (f->type != AMQP_FRAME_METHOD)
		return false;
	return f->channel == MQ_CHANNEL
		? f->method.id == answer || f->method.id == AMQP_CHANNEL_CLOSE_METHOD
		: f->method.id == AMQP_CONNECTION_CLOSE_METHOD;
}

/* The frames before the reply stay for mq_read. */
static enum rc await_reply(
	struct mq_conn *c, amqp_method_number_t answer, struct mq_frame *ret, struct err *err)
{
	const uint64_t deadline_ms = clock_ms() + c->call_timeout_ms;
	for (size_t offset = 0; mq_frame_peek(c, offset, ret, err) == RC_OK;) {
		if (is_reply(ret, answer))
			return RC_OK;
		if (ret->type != 0) {
			offset = ret->end;
			continue;
		}
		if (clock_ms() >= deadline_ms)
			return mq_lost(c, AMQP_STATUS_TIMEOUT, err);
		if (mq_keep_alive(c, err) != RC_OK)
			break;
		const uint64_t beat_ms = clock_ms() + c->heartbeat_s * UINT64_C(250);
		(void)!mq_wait_fd(c->fd, POLLIN, MIN(deadline_ms, beat_ms), -1, NULL);
	}
	return err->rc;
}

enum rc mq_call(struct mq_conn *c, amqp_method_number_t id, amqp_method_number_t answer,
	void *method, struct err *err)
{
	struct mq_frame reply;
	c->refusal_code = 0;
	if (!c->is_channel_open && !c->is_lost && id != AMQP_CHANNEL_OPEN_METHOD)
		return err_set(err, RC_RETRY, "the channel is closed");
	if (mq_send_method(c, MQ_CHANNEL, id, method, err) != RC_OK ||
		await_reply(c, answer, &reply, err) != RC_OK)
		return err->rc;
	if (reply.method.id != answer) {
		/* The tags of earlier deliveries would be mistaken for tags of the next channel. */
		mq_frames_take(c, &reply);
		return take_refusal(c, &reply.method, err);
	}
	mq_frame_take_alone(c, &reply);
	if (answer == AMQP_QUEUE_DECLARE_OK_METHOD)
		c->n_consumers =
			((const amqp_queue_declare_ok_t *)reply.method.decoded)->consumer_count;
	return RC_OK;
}

enum rc mq_channel_reopen(struct mq_conn *c, struct err *err)
{
	amqp_channel_open_t m = {0};
	enum rc rc = mq_call(c, AMQP_CHANNEL_OPEN_METHOD, AMQP_CHANNEL_OPEN_OK_METHOD, &m, err);
	c->is_channel_open = rc == RC_OK;
	c->n_channels++;
	return rc;
}

uint32_t mq_channels_opened(const struct mq_conn *c)
{
	return c->n_channels;
}

enum rc mq_confirm_select(struct mq_conn *c, struct err *err)
{
	amqp_confirm_select_t m = {0};
	return mq_call(c, AMQP_CONFIRM_SELECT_METHOD, AMQP_CONFIRM_SELECT_OK_METHOD, &m, err);
}
