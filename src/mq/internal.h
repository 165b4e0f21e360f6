/* SPDX-License-Identifier: MIT */
/* Private to src/mq/.  Other folders include mq.h and never see rabbitmq-c. */
#ifndef INBOXD_MQ_INTERNAL_H
#define INBOXD_MQ_INTERNAL_H

#include "base/buf.h"
#include "base/utf8.h"
#include "mq/mq.h"
#include "mq/rabbitmq.h"
#include "mq/tls.h"
#include "mq/uri.h"

#define MQ_CHANNEL 1
#define MQ_DEPTH_CHANNEL 2
#define MQ_FRAME_MAX 131072
#define MQ_HEADER_FRAME_MAX (16 << 20)
#define MQ_SHORT_MAX 255 /* bytes of an AMQP short string */
#define MQ_TEXT_SIZE sizeof((struct mq_event *)NULL)->text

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

/* The content whose frames are being read: a method, then a header, then body frames. */
enum mq_content_state { CONTENT_NONE, CONTENT_HEADER, CONTENT_BODY };

struct mq_content {
	enum mq_content_state state;
	struct mq_event event; /* MQ_DELIVERY or MQ_RETURNED, as far as it is known */
	uint64_t left;         /* bytes of the body still to come */
	uint8_t exchange[MQ_SHORT_MAX], routing_key[MQ_SHORT_MAX]; /* of the event */
};

/* Of the channel that asks for the depth of the queue. */
enum mq_depth_state {
	DEPTH_CLOSED,
	DEPTH_ASKED,
	DEPTH_BINDING,
	DEPTH_ASKED_TYPE,
	DEPTH_RENEWING,
	DEPTH_ANSWERED,
	DEPTH_REFUSED,
};

struct mq_conn {
	amqp_connection_state_t amqp;
	int fd; /* a duplicate of the library's descriptor, which that may close at any time */
	struct mq_tls tls;
	bool is_tls;
	uint32_t heartbeat_s;
	uint32_t patience_ms; /* how long a write may wait for the peer to read */
	uint64_t written_ms;  /* clock_ms of the last write */
	bool is_lost;
	struct mq_input input;
	uint32_t call_timeout_ms; /* see mq_call */
	bool is_channel_open;
	uint32_t n_channels;
	unsigned version; /* as in struct mq_place */
	char consumer_name[MQ_SHORT_MAX - 20];
	char consumer_tag[MQ_SHORT_MAX + 1]; /* the name and the number of basic.consume */
	char probe_tag[MQ_SHORT_MAX + 1];    /* of mq_probe's consumer; "": never used */
	unsigned n_consumes;
	int32_t priority; /* see mq_set_priority */
	struct mq_content content;
	enum mq_depth_state depth_state;
	int64_t depth; /* see mq_depth */
	uint32_t n_consumers;
	enum {
		QUEUE_UNKNOWN,
		QUEUE_CLASSIC,
		QUEUE_NOT_CLASSIC
	} queue_type;              /* see mq_renew_queue */
	const char *renewed_queue; /* borrowed */
	uint64_t n_depth_answers;
	char rebind_refusal[MQ_TEXT_SIZE];
	char replaced_tag[MQ_SHORT_MAX + 1]; /* see mq_consume_anew; "" once it has ended */
	uint64_t first_delivery;
	uint16_t channel_prefetch; /* see mq_limit_channel */
	/* How the server refused the last mq_call by closing the channel; code 0: it did not. */
	uint16_t refusal_code;
	struct mq_event refusal; /* also if it closed the connection */
};

/* Where to log in, and as whom: from the URI, unless the configuration says otherwise. */
struct mq_target {
	struct mq_uri uri;
	const char *user, *vhost;
	struct buf password;
};

static inline void auto_mq_target(struct mq_target *t)
{
	if (t->password.data != NULL)
		explicit_bzero(t->password.data, t->password.size);
	buf_done(&t->password);
	explicit_bzero(&t->uri, sizeof t->uri);
}

/* For the broker's URI number `which`.  Reads the password file. */
enum rc mq_choose_target(const struct config_broker *broker, size_t which, struct mq_target *t,
	struct mq_place *ret_place, struct err *err) MUST_CHECK;

/* A text of the broker, for log lines. */
static inline void mq_text(char ret[MQ_TEXT_SIZE], amqp_bytes_t text)
{
	utf8_clean(bytes_of(text.bytes, text.len), ret, MQ_TEXT_SIZE);
}

static inline amqp_table_entry_t mq_text_entry(const char *name, const char *value)
{
	return (amqp_table_entry_t){.key = amqp_cstring_bytes(name),
		.value = {.kind = AMQP_FIELD_KIND_UTF8, .value.bytes = amqp_cstring_bytes(value)}};
}

amqp_table_entry_t mq_argument_entry(const struct config_argument *a);
amqp_queue_bind_t mq_bind_method(const char *queue, const struct config_binding *b);

static inline amqp_bytes_t mq_amqp_bytes(struct bytes b)
{
	return (amqp_bytes_t){.len = b.size, .bytes = UNCONST(b.data)};
}

/* Fills cluster and places from the configuration and what the broker said of itself at login. */
void mq_find_origin(
	const struct config_broker *broker, const amqp_table_t *properties, struct mq_place *place);

/* Says what a status of the library means, also by errno. */
enum rc mq_explain(const struct mq_conn *c, int status, struct err *err);

/* Marks the connection as lost and tells why; RC_UNAVAILABLE. */
enum rc mq_lost(struct mq_conn *c, int status, struct err *err);

/* Waits until the kernel takes a frame, patience_ms at most.  Call it before each call of the
 * library that may write: with a peer that does not read, rabbitmq-c 0.11 would wait for ever. */
enum rc mq_wait_writable(struct mq_conn *c, struct err *err) MUST_CHECK;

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

/* Sends a heartbeat after half the interval, unless the socket is full. */
enum rc mq_keep_alive(struct mq_conn *c, struct err *err) MUST_CHECK;

enum rc mq_send_method(struct mq_conn *c, amqp_channel_t channel, amqp_method_number_t id,
	const void *method, struct err *err) MUST_CHECK;

/* Calls a method on the channel and waits for its answer.  RC_RETRY while the channel is closed.
 * RC_UNAVAILABLE when the server closed the channel for it (c->refusal_code and c->refusal say why;
 * mq_channel_reopen comes next), or when the connection is lost (refusal_code is 0). */
enum rc mq_call(struct mq_conn *c, amqp_method_number_t id, amqp_method_number_t answer,
	void *method, struct err *err) MUST_CHECK;

/* The result of the library's login, as mq_call returns it. */
enum rc mq_take_reply(struct mq_conn *c, amqp_rpc_reply_t reply, struct err *err) MUST_CHECK;

/* Handles a method on MQ_DEPTH_CHANNEL. */
enum rc mq_read_depth(struct mq_conn *c, const amqp_method_t *method, struct err *err) MUST_CHECK;

/* Answers channel.close or connection.close of the server; *ret says why it came. */
enum rc mq_answer_close(struct mq_conn *c, const amqp_method_t *method, struct mq_event *ret,
	struct err *err) MUST_CHECK;

#endif
