/* SPDX-License-Identifier: MIT */
/* Calls synchronous AMQP methods, and answers the broker's channel.close and connection.close. */
#include "mq/internal.h"

#include <sys/time.h>

#include "base/clock.h"
#include "mq/classify.h"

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

/* While rabbitmq-c waited for a reply, it may have queued deliveries of the channel that is now
 * closed.  Their tags would be mistaken for tags of the next channel. */
static void drop_queued(struct mq_conn *c)
{
	const struct timeval now = {0};
	amqp_frame_t ignored;
	while (amqp_frames_enqueued(c->amqp))
		(void)amqp_simple_wait_frame_noblock(c->amqp, &ignored, &now);
}

enum rc mq_take_reply(struct mq_conn *c, amqp_rpc_reply_t reply, struct err *err)
{
	c->written_ms = clock_ms();
	if (reply.reply_type == AMQP_RESPONSE_NORMAL)
		return RC_OK;
	if (reply.reply_type != AMQP_RESPONSE_SERVER_EXCEPTION)
		return mq_lost(c, reply.library_error, err);
	bool is_channel = reply.reply.id == AMQP_CHANNEL_CLOSE_METHOD;
	if (!is_channel && reply.reply.id != AMQP_CONNECTION_CLOSE_METHOD)
		return mq_lost(c, AMQP_STATUS_WRONG_METHOD, err);
	if (mq_answer_close(c, &reply.reply, &c->refusal, err) != RC_OK)
		return RC_UNAVAILABLE;
	drop_queued(c);
	c->refusal_code = is_channel ? c->refusal.code : 0;
	return err_set(err, RC_UNAVAILABLE, "the broker closed the %s: %u %s",
		is_channel ? "channel" : "connection", c->refusal.code, c->refusal.text);
}

enum rc mq_call(struct mq_conn *c, amqp_method_number_t id, amqp_method_number_t answer,
	void *method, struct err *err)
{
	amqp_method_number_t answers[] = {answer, 0};
	c->refusal_code = 0;
	if (!c->is_channel_open && !c->is_lost && id != AMQP_CHANNEL_OPEN_METHOD)
		return err_set(err, RC_RETRY, "the channel is closed");
	if (mq_wait_writable(c, err) != RC_OK)
		return err->rc;
	const amqp_rpc_reply_t r = amqp_simple_rpc(c->amqp, MQ_CHANNEL, id, answers, method);
	if (r.reply_type == AMQP_RESPONSE_NORMAL && answer == AMQP_QUEUE_DECLARE_OK_METHOD)
		c->n_consumers = ((const amqp_queue_declare_ok_t *)r.reply.decoded)->consumer_count;
	return mq_take_reply(c, r, err);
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
