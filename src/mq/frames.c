/* SPDX-License-Identifier: MIT */
/* Splits what the broker sends after the login into frames.
 *
 * The library's reader decodes the properties of each message, and cannot go on if they are
 * malformed, nested too deeply, or larger than frame_max.  But RabbitMQ sends such messages, as
 * when it has added x-death.  So properties stay in wire form, and the library decodes only
 * methods. */
#include "mq/internal.h"

#include "base/clock.h"

#include <errno.h>
#include <sys/socket.h>

enum {
	HEAD = 7, /* type, channel and size */
	OVERHEAD = HEAD + 1,
	POOL_PAGE = 4096,
	RECEIVE_BYTES = 65536,
	KEPT_BYTES = 4 * MQ_FRAME_MAX, /* A larger buffer is freed once it is empty. */
};

/* With a heartbeat of its own, the library would read while it waits to write. */
enum rc mq_frames_begin(struct mq_conn *c, struct err *err)
{
	const int status = amqp_release_buffers_ok(c->amqp)
		? amqp_tune_connection(
			  c->amqp, amqp_get_channel_max(c->amqp), amqp_get_frame_max(c->amqp), 0)
		: AMQP_STATUS_BAD_AMQP_DATA;
	init_amqp_pool(&c->input.pool, POOL_PAGE);
	c->input.received_ms = clock_ms();
	return status == AMQP_STATUS_OK ? RC_OK : mq_lost(c, status, err);
}

void mq_frames_done(struct mq_conn *c)
{
	buf_done(&c->input.bytes);
	empty_amqp_pool(&c->input.pool);
}

/* Returns a number of bytes, which is 0 if none are there, or a status of the library. */
static int receive_plain(int fd, void *into, size_t size)
{
	const ssize_t n = recv(fd, into, size, MSG_DONTWAIT);
	if (n >= 0)
		return n != 0 ? (int)n : AMQP_STATUS_CONNECTION_CLOSED;
	return errno == EAGAIN || errno == EINTR ? 0 : AMQP_STATUS_SOCKET_ERROR;
}

static int receive(struct mq_conn *c)
{
	struct mq_input *in = &c->input;
	if (in->at != 0) {
		in->bytes.size -= in->at;
		memmove(in->bytes.data, in->bytes.data + in->at, in->bytes.size);
		in->at = 0;
	}
	if (in->bytes.size == 0 && in->bytes.cap > KEPT_BYTES)
		buf_done(&in->bytes);
	uint8_t *into = buf_reserve(&in->bytes, RECEIVE_BYTES);
	const int n = c->is_tls ? mq_tls_receive(&c->tls, into, RECEIVE_BYTES)
				: receive_plain(c->fd, into, RECEIVE_BYTES);
	if (n > 0) {
		in->bytes.size += (size_t)n;
		in->received_ms = clock_ms();
	} else if (n == 0 && clock_ms() >= in->received_ms + 2000 * (uint64_t)c->heartbeat_s) {
		return AMQP_STATUS_HEARTBEAT_TIMEOUT;
	}
	return n;
}

static bool is_possible(uint8_t type, uint32_t size)
{
	if (type == AMQP_FRAME_HEADER)
		return size <= MQ_HEADER_FRAME_MAX;
	return size <= MQ_FRAME_MAX &&
		(type == AMQP_FRAME_METHOD || type == AMQP_FRAME_BODY ||
			type == AMQP_FRAME_HEARTBEAT);
}

static int decode_method(struct mq_input *in, struct mq_frame *f)
{
	struct reader r = reader_of(f->payload);
	f->method.id = reader_u32(&r);
	if (r.bad)
		return AMQP_STATUS_BAD_AMQP_DATA;
	recycle_amqp_pool(&in->pool);
	return amqp_decode_method(f->method.id, &in->pool,
		mq_amqp_bytes(reader_bytes(&r, reader_left(&r))), &f->method.decoded);
}

/* Returns a status of the library.  *ret stays as it is if the frame is not whole. */
static int find(struct mq_input *in, size_t offset, struct mq_frame *ret)
{
	const size_t begin = in->at + offset;
	if (in->bytes.size < begin + HEAD)
		return AMQP_STATUS_OK;
	struct reader r = reader_of(bytes_of(in->bytes.data + begin, in->bytes.size - begin));
	const uint8_t type = reader_u8(&r);
	const uint16_t channel = reader_u16(&r);
	const uint32_t size = reader_u32(&r);
	if (!is_possible(type, size))
		return AMQP_STATUS_BAD_AMQP_DATA;
	if (reader_left(&r) <= size)
		return AMQP_STATUS_OK;
	*ret = (struct mq_frame){.type = type,
		.channel = channel,
		.payload = reader_bytes(&r, size),
		.end = offset + OVERHEAD + size};
	if (reader_u8(&r) != AMQP_FRAME_END)
		return AMQP_STATUS_BAD_AMQP_DATA;
	return type == AMQP_FRAME_METHOD ? decode_method(in, ret) : AMQP_STATUS_OK;
}

enum rc mq_frame_peek(struct mq_conn *c, size_t offset, struct mq_frame *ret, struct err *err)
{
	int status;
	ret->type = 0;
	while ((status = find(&c->input, offset, ret)) == AMQP_STATUS_OK && ret->type == 0)
		if ((status = receive(c)) <= 0)
			break;
	return status == AMQP_STATUS_OK ? RC_OK : mq_lost(c, status, err);
}

void mq_frames_take(struct mq_conn *c, const struct mq_frame *f)
{
	c->input.at += f->end;
}

/* Behind other frames it becomes a heartbeat, which every reader skips. */
void mq_frame_take_alone(struct mq_conn *c, const struct mq_frame *f)
{
	const size_t offset = f->end - OVERHEAD - f->payload.size;
	if (offset == 0)
		mq_frames_take(c, f);
	else
		c->input.bytes.data[c->input.at + offset] = AMQP_FRAME_HEARTBEAT;
}
