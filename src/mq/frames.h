/* SPDX-License-Identifier: MIT */
/* Splits what the broker sends after the login into frames.  Private to src/mq/.
 *
 * The library's reader decodes the properties of each message, and cannot go on if they are
 * malformed, nested too deeply, or larger than frame_max.  But RabbitMQ sends such messages, as when
 * it has added x-death.  So properties stay in wire form, and only methods go to the library. */
#ifndef INBOXD_MQ_FRAMES_H
#define INBOXD_MQ_FRAMES_H

#include "base/buf.h"
#include "base/err.h"
#include "mq/rabbitmq.h"

#define MQ_HEADER_FRAME_MAX (16 << 20)

struct mq_conn;

struct mq_input {
	struct buf bytes;
	size_t at;            /* The first frame that is not taken begins here. */
	uint64_t received_ms; /* Says when the last bytes came. */
	amqp_pool_t pool;     /* Holds the last method that was decoded. */
};

/* Its pointers live until the next mq_frame_peek. */
struct mq_frame {
	uint8_t type; /* AMQP_FRAME_METHOD, …; 0: no whole frame has come yet */
	uint16_t channel;
	struct bytes payload;
	amqp_method_t method; /* of AMQP_FRAME_METHOD */
	size_t end;           /* Gives the offset of the next frame. */
};

/* Takes over the reading from the library, which has just logged in. */
enum rc mq_frames_begin(struct mq_conn *c, struct err *err) MUST_CHECK;
void mq_frames_done(struct mq_conn *c);

/* Returns the frame that begins `offset` bytes behind the first one, without taking it.  It never
 * waits.  RC_UNAVAILABLE: the connection is lost, also after two heartbeats of silence. */
enum rc mq_frame_peek(
	struct mq_conn *c, size_t offset, struct mq_frame *ret, struct err *err) MUST_CHECK;
/* Takes this frame, and drops all before it. */
void mq_frames_take(struct mq_conn *c, const struct mq_frame *f);
/* Takes only this frame.  Those before it are still to be read. */
void mq_frame_take_alone(struct mq_conn *c, const struct mq_frame *f);

#endif
