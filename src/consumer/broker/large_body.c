/* SPDX-License-Identifier: MIT */
/* Passes a body over max_message_bytes, piece by piece, to the worker that parks the message. */
#include "consumer/broker/broker.h"

#include "base/fault.h"

enum {
	PENDING_MAX = 1 << 20, /* Limits the bytes of a body that wait for the worker. */
	AGAIN_FIRST_MS = 5000,
	AGAIN_CAP_MS = 600000,
};

void large_init(struct large *l, struct receive *receive, const struct config_broker *broker)
{
	/* The broker closes a channel that holds a message for longer than consumer_timeout. */
	uint32_t third = broker->consumer_timeout_ms / 3;
	*l = (struct large){
		.receive = receive,
		.backoff = {.first_ms = AGAIN_FIRST_MS,
			.cap_ms = third != 0 && third < AGAIN_CAP_MS ? third : AGAIN_CAP_MS},
	};
}

void large_begin(struct large *l, struct worker_process *p)
{
	l->receive->state = RECEIVE_PASSING;
	l->worker = p;
}

bool large_has_room(const struct large *l)
{
	return channel_pending(&l->worker->channel) < PENDING_MAX;
}

void large_pass(struct large *l, struct bytes piece)
{
	bool is_complete = receive_piece(l->receive, piece);
	command_encode(&l->worker->channel, (struct command){TO_PARK_PIECE, .piece = piece});
	if (is_complete) {
		command_encode(&l->worker->channel, (struct command){TO_PARK_END});
		FAULT("large-ends");
	}
	workers_send(l->worker);
}

void large_abort(struct large *l)
{
	if (l->receive->state != RECEIVE_PASSING)
		return;
	command_encode(&l->worker->channel, (struct command){TO_PARK_ABORT});
	workers_end_task(l->worker);
	workers_send(l->worker);
}

void large_note_death(struct large *l, const struct worker_process *p)
{
	if (l->receive->state == RECEIVE_PASSING && l->worker == p)
		l->receive->state = RECEIVE_DROPPING;
}
