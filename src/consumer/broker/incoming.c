/* SPDX-License-Identifier: MIT */
/* Turns what the broker sends into deliveries of the window, with their flags and their order. */
#include "consumer/broker/broker.h"

#include "base/fault.h"
#include "base/log.h"

/* The first delivery from a stream is done already, and only shows that the stream is the same. */
static enum stream_problem check_mark(struct incoming *in, struct delivery *d, uint64_t now_us)
{
	enum stream_problem problem =
		stream_check_mark(in->stream, buf_bytes(&d->item), d->is_large);
	if (d->is_large)
		in->receive.state = RECEIVE_DROPPING;
	window_take(in->window, d);
	(void)window_outcome(in->window, d, OUTCOME_DUPLICATE, NULL, now_us / 1000);
	return problem;
}

static enum stream_problem add_to_stream(struct incoming *in, struct delivery *d, uint64_t now_us)
{
	bool is_resumed = d->tag <= 1 + dispatch_largest_batch(in->config->defaults.batch_max);
	d->flags |= is_resumed ? ITEM_OF_STREAM | ITEM_RESUMED : ITEM_OF_STREAM;
	d->offsets = in->offsets;
	window_keep_order(in->window, d, bytes_str("all"));
	return in->stream->awaited_mark != 0 ? check_mark(in, d, now_us) : STREAM_OK;
}

static enum stream_problem add_received(struct incoming *in, uint64_t now_us)
{
	struct receive *r = &in->receive;
	struct delivery *d = r->must_park
		? window_add_parking(in->window, &r->item, r->park_reason, r->why.text)
		: window_add(in->window, &r->item, r->key_size, 0);
	d->received_at_us = now_us;
	if (in->is_near_limit && d->tag == 1)
		log_event(L_WARNING, "near_delivery_limit", LS("queue", in->config->queue),
			LS("next",
				"messages that the queue would soon drop are parked, and run from "
				"there"));
	if (in->is_near_limit)
		window_mark_near_limit(in->window, d);
	slow_start_note_delivery(in->slow_start, in->is_returned, in->is_near_limit, now_us / 1000);
	if (in->config->stream)
		return add_to_stream(in, d, now_us);
	if (r->entity.size != 0)
		window_keep_order(in->window, d, buf_bytes(&r->entity));
	return STREAM_OK;
}

static enum stream_problem check_stream(
	struct incoming *in, const struct mq_event *ev, const struct message *head)
{
	if (in->config->stream) {
		/* The offset of an undecodable message cannot be read. */
		uint64_t offset =
			receive_is_decodable(head) ? receive_offset(head) : in->stream->next;
		return stream_accept(in->stream, offset, &in->offsets);
	}
	return ev->tag == 1 ? stream_check_first(in->stream, receive_is_like_stream(head))
			    : STREAM_OK;
}

enum stream_problem incoming_begin(struct incoming *in, const struct mq_event *ev, uint64_t now_us)
{
	const struct message head = {
		.exchange = ev->exchange,
		.routing_key = ev->routing_key,
		.properties = ev->properties,
		.body = bytes_of(NULL, ev->body_size),
		.body_size = ev->body_size,
		.redelivered = ev->redelivered,
	};
	enum stream_problem problem = check_stream(in, ev, &head);
	if (problem != STREAM_OK)
		return problem;
	stats_add(in->slot, STATS_delivered, 1);
	in->is_returned = head.redelivered && receive_is_counted(&head);
	in->is_near_limit = in->is_returned && receive_is_near_limit(*in->delivery_limit, &head);
	FAULT("delivery-read");
	return receive_begin(&in->receive, &head) ? add_received(in, now_us) : STREAM_OK;
}

enum stream_problem incoming_piece(struct incoming *in, struct bytes piece, uint64_t now_us)
{
	bool is_joined = in->receive.state == RECEIVE_BODY;
	return receive_piece(&in->receive, piece) && is_joined ? add_received(in, now_us)
							       : STREAM_OK;
}
