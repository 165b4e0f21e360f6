/* SPDX-License-Identifier: MIT */
#include "mq_client.h"

#include <arpa/inet.h>
#include <poll.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "base/fd.h"

struct config_broker *client_broker(const char *uri)
{
	static struct config_broker b;
	static char text[512];
	static char *uris[] = {text};
	(void)snprintf(
		text, sizeof text, "%s", uri != NULL ? uri : environment("INBOXD_TEST_AMQP_URI"));
	b = (struct config_broker){
		.uris = {.items = uris, .n = 1}, .heartbeat_s = 30, .connect_timeout_ms = 10000};
	return &b;
}

struct mq_conn *client_open(const struct config_broker *broker)
{
	struct mq_conn *c = NULL;
	struct mq_place place;
	struct err err = {0};
	enum rc rc = mq_conn_open(broker, 0, "inboxd test", -1, &c, &place, &err);
	ck_assert_msg(rc == RC_OK, "%s: %s", place.address, err.text);
	return c;
}

void client_refused(const struct config_broker *broker, enum rc rc, const char *must_say)
{
	struct mq_conn *c = NULL;
	struct mq_place place;
	struct err err = {0};
	enum rc got = mq_conn_open(broker, 0, "inboxd test", -1, &c, &place, &err);
	ck_assert_msg(got == rc, "%s: %s", rc_name(got), err.text);
	ck_assert_msg(strstr(err.text, must_say) != NULL, "%s", err.text);
	ck_assert_msg(strstr(err.text, "hunter2") == NULL, "%s", err.text);
}

/* Also used for "nothing": MQ_NONE after ms. */
static enum rc next(struct mq_conn *c, int ms, struct mq_event *ret, struct err *err)
{
	int64_t deadline = now_ms() + ms;
	for (;;) {
		enum rc rc = mq_read(c, ret, err);
		if (rc != RC_OK || ret->kind != MQ_NONE || now_ms() >= deadline)
			return rc;
		struct pollfd p = {.fd = mq_conn_fd(c), .events = POLLIN};
		(void)poll(&p, 1, 50);
	}
}

struct mq_event client_event(struct mq_conn *c, enum mq_event_kind kind)
{
	struct mq_event e;
	struct err err = {0};
	ck_assert_msg(next(c, (int)(30000 * wait_factor()), &e, &err) == RC_OK, "%s", err.text);
	ck_assert_msg(e.kind == kind, "event %d, not %d: %u %s", e.kind, kind, e.code, e.text);
	return e;
}

void client_silent(struct mq_conn *c, int ms)
{
	struct mq_event e;
	struct err err = {0};
	ck_assert_msg(next(c, ms, &e, &err) == RC_OK, "%s", err.text);
	ck_assert_msg(e.kind == MQ_NONE, "event %d: %u %s", e.kind, e.code, e.text);
}

void client_lost(struct mq_conn *c, const char *must_say)
{
	struct mq_event e;
	struct err err = {0};
	ck_assert_int_eq(next(c, (int)(30000 * wait_factor()), &e, &err), RC_UNAVAILABLE);
	ck_assert_msg(strstr(err.text, must_say) != NULL, "%s", err.text);
}

struct mq_event client_delivery(struct mq_conn *c, struct buf *body)
{
	struct mq_event e = client_event(c, MQ_DELIVERY);
	buf_clear(body);
	while (body->size < e.body_size) {
		struct mq_event piece = client_event(c, MQ_BODY);
		buf_add(body, piece.piece.data, piece.piece.size);
	}
	ck_assert_uint_eq(body->size, e.body_size);
	return e;
}

const char *client_queue(struct mq_conn *c)
{
	static char names[4][64];
	static unsigned n;
	char *name = names[n++ % 4];
	char type[] = "classic", argument[] = "x-expires";
	struct config_argument expires = {
		.name = argument, .kind = ARGUMENT_INTEGER, .integer = 60000};
	const struct config_topology t = {.declare = true,
		.type = type,
		.durable = true,
		.arguments = &expires,
		.n_arguments = 1};
	struct err err = {0};
	(void)snprintf(name, sizeof names[0], "mq.%d.%u", (int)getpid(), n);
	ck_assert_msg(mq_declare(c, name, &t, &err) == RC_OK, "%s", err.text);
	return name;
}

void client_publish(
	struct mq_conn *c, const char *queue, struct bytes properties, struct bytes body)
{
	struct err err = {0};
	enum rc rc = mq_publish(c, bytes_str(""), bytes_str(queue), properties, body, &err);
	ck_assert_msg(rc == RC_OK, "%s", err.text);
	(void)client_event(c, MQ_CONFIRMED);
}

/* Moves the payload into a frame on channel 1. */
static void add_frame(struct buf *out, uint8_t type, struct buf *payload)
{
	buf_add_byte(out, type);
	buf_add_u16(out, 1);
	buf_add_u32(out, (uint32_t)payload->size);
	buf_add(out, payload->data, payload->size);
	buf_add_byte(out, AMQP_FRAME_END);
	buf_clear(payload);
}

/* The frames are written by hand.  Newer librabbitmq refuses such a table, and the broker needs
 * quadratic time to encode it. */
void publish_nested(const char *queue)
{
	enum { LEVEL_SIZE = 7 };
	const uint32_t depth = 17000; /* as deep as a frame allows */
	AUTO(buf) struct buf frames = {0}, payload = {0};
	buf_add_u32(&payload, AMQP_BASIC_PUBLISH_METHOD);
	buf_add(&payload, "\0\0\0", 3); /* no ticket, the default exchange */
	buf_add_byte(&payload, (uint8_t)strlen(queue));
	buf_add(&payload, queue, strlen(queue) + 1); /* and no flags */
	add_frame(&frames, AMQP_FRAME_METHOD, &payload);
	buf_add_u32(&payload, AMQP_BASIC_CLASS << 16);
	buf_add_u64(&payload, 1); /* the size of the body */
	buf_add_u16(&payload, AMQP_BASIC_HEADERS_FLAG);
	for (uint32_t below = depth; below > 0; below--) {
		buf_add_u32(&payload, below * LEVEL_SIZE);
		buf_add_str(&payload, "\1aF");
	}
	buf_add_u32(&payload, 0);
	add_frame(&frames, AMQP_FRAME_HEADER, &payload);
	buf_add_byte(&payload, 'x');
	add_frame(&frames, AMQP_FRAME_BODY, &payload);

	struct err err = {0};
	struct mq_conn *c = client_open(client_broker(NULL));
	ck_assert_msg(mq_confirm_select(c, &err) == RC_OK, "%s", err.text);
	for (size_t at = 0; at < frames.size;) {
		struct pollfd p = {.fd = mq_conn_fd(c), .events = POLLOUT};
		ck_assert_int_eq(poll(&p, 1, (int)(30000 * wait_factor())), 1);
		ssize_t n = send(p.fd, frames.data + at, frames.size - at, MSG_NOSIGNAL);
		ck_assert_int_gt(n, 0);
		at += (size_t)n;
	}
	(void)client_event(c, MQ_CONFIRMED);
	mq_conn_close(c, true);
}

const char *client_pid(const struct mq_conn *c)
{
	static char text[256];
	struct sockaddr_in address;
	socklen_t size = sizeof address;
	ck_assert_int_eq(getsockname(mq_conn_fd(c), (struct sockaddr *)&address, &size), 0);
	(void)snprintf(text, sizeof text,
		"hd([P || P <- rabbit_networking:connections(), "
		"rabbit_reader:info(P, [peer_port]) =:= [{peer_port, %u}]])",
		ntohs(address.sin_port));
	return text;
}
