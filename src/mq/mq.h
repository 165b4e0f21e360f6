/* SPDX-License-Identifier: MIT */
/* One AMQP 0-9-1 connection, which is read frame by frame.  A function waits for an answer
 * of the broker only where its comment says so.  Writing waits for a broker that does not read, for
 * two heartbeats at most.  After RC_UNAVAILABLE from anything but mq_conn_open and mq_declare the
 * connection is lost: call mq_conn_close.  The only room that includes <amqp.h>. */
#ifndef INBOXD_MQ_MQ_H
#define INBOXD_MQ_MQ_H

#include "base/bytes.h"
#include "base/err.h"
#include "config/config.h"

struct mq_conn;

enum mq_event_kind {
	MQ_NONE,      /* nothing more for now */
	MQ_DELIVERY,  /* a message begins; body_size bytes follow as MQ_BODY events (none if 0) */
	MQ_BODY,      /* a piece of its body, in order */
	MQ_CONSUMING, /* basic.consume-ok */
	MQ_PROBED,    /* answer to mq_probe */
	MQ_CANCELLED, /* the server cancelled the consumer (queue deleted, node gone) */
	MQ_CANCEL_OK, /* answer to mq_cancel: no delivery follows */
	MQ_CHANNEL_CLOSED, /* by the server; already answered; code and text say why.  A message
			    * whose body has not ended is void. */
	MQ_CLOSED,         /* connection closed by the server; already answered */
	MQ_BLOCKED,        /* the broker has an alarm and blocks publishers; text says why */
	MQ_UNBLOCKED,
	MQ_RETURNED,  /* a mandatory message could not be routed; code, text, exchange,
		       * routing_key, properties; its body is skipped */
	MQ_CONFIRMED, /* publisher confirm: tag, multiple */
	MQ_NACKED,
};

/* Why the broker has closed the channel, where the reply code does not tell. */
enum mq_cause {
	MQ_CAUSE_OTHER,
	MQ_CAUSE_NOT_CLASSIC,    /* mq_consume_classic: the queue is of another type */
	MQ_CAUSE_NOT_STREAM,     /* mq_consume_stream: the queue is of another type */
	MQ_CAUSE_QUEUE_TYPE,     /* a declaration: the queue has another type */
	MQ_CAUSE_LEADER_LOCATOR, /* a declaration: the argument that the broker checks last */
	MQ_CAUSE_ARGUMENT,       /* a declaration: no such queue can have an argument */
	MQ_CAUSE_CONSUMER_MAX,   /* of MQ_CLOSED: the channel may have no further consumer */
};

/* Pointers live until the next call of mq_read or of anything that waits. */
struct mq_event {
	enum mq_event_kind kind;
	uint64_t tag;
	bool redelivered; /* MQ_DELIVERY */
	bool multiple;    /* MQ_CONFIRMED, MQ_NACKED */
	struct bytes exchange, routing_key;
	struct bytes properties; /* MQ_DELIVERY, MQ_RETURNED: flags and list, not checked */
	uint64_t body_size;      /* MQ_DELIVERY */
	struct bytes piece;      /* MQ_BODY */
	uint16_t code;           /* …_CLOSED, MQ_RETURNED */
	enum mq_cause cause;     /* MQ_CHANNEL_CLOSED */
	char text[256];          /* escaped to printable ASCII */
};

/* Where a connection goes: for log lines; no secrets. */
struct mq_place {
	char address[300]; /* host:port */
	/* These tell one broker from another, after the login.  cluster is "" where the cluster has
	 * no name of its own: it would report the name of the node, which changes in a failover. */
	char cluster[256];
	char places[2048]; /* the node and all configured addresses, with blanks between them */
	char vhost[256];
	char user[256];
	unsigned version; /* of RabbitMQ, the first number; after the login */
	unsigned minor_version;
};

/* Connects to the broker's URI number `which` (modulo their count), logs in and opens the channel.
 * `name` becomes the name of the connection and begins its consumer tags.  Password file and
 * certificates are read each time.  Waits for twice connect_timeout_ms at most.  RC_RETRY when
 * interrupt_fd (>= 0) becomes readable during name lookup and TCP connect.  RC_UNAVAILABLE: try
 * again later.  RC_FATAL: the URI is wrong, or the broker refuses user, password or virtual host.
 * *ret_place is set as far as it is known, also with an error. */
enum rc mq_conn_open(const struct config_broker *broker, size_t which, const char *name,
	int interrupt_fd, struct mq_conn **ret, struct mq_place *ret_place,
	struct err *err) MUST_CHECK;

/* is_polite: closes the connection by the protocol and waits for the answer, 1 s at most. */
void mq_conn_close(struct mq_conn *c, bool is_polite);

/* To poll for POLLIN; valid, and the same, until mq_conn_close. */
int mq_conn_fd(const struct mq_conn *c);

/* The next event.  Call it until it gives MQ_NONE before you poll the descriptor again, and every
 * heartbeat/2 s even when nothing is readable: it sends the heartbeats.  RC_UNAVAILABLE: the
 * connection is lost; err says how. */
enum rc mq_read(struct mq_conn *c, struct mq_event *ret, struct err *err) MUST_CHECK;

/* Sends a heartbeat, while you do not call mq_read. */
enum rc mq_heartbeat(struct mq_conn *c, struct err *err) MUST_CHECK;
uint32_t mq_heartbeat_s(const struct mq_conn *c); /* as negotiated, never 0 */

/* Opens the channel anew after MQ_CHANNEL_CLOSED.  Waits for the answer. */
enum rc mq_channel_reopen(struct mq_conn *c, struct err *err) MUST_CHECK;

/* Sets x-priority for the consumers that begin afterwards.  The broker's default is 0. */
void mq_set_priority(struct mq_conn *c, int32_t priority);

/* From here to mq_nack, and for mq_publish: RC_RETRY, and nothing is sent, while the channel is
 * closed.  Delivery tags of a closed channel are void; its messages are delivered again. */

/* basic.qos (prefetch 1…65535), then basic.consume with manual ack; the answer comes as
 * MQ_CONSUMING or MQ_CHANNEL_CLOSED. */
enum rc mq_consume(
	struct mq_conn *c, const char *queue, uint16_t prefetch, struct err *err) MUST_CHECK;
/* The same with an argument that changes nothing, and that RabbitMQ 3 takes only for a classic
 * queue.  For another one it closes the channel with MQ_CAUSE_NOT_CLASSIC. */
enum rc mq_consume_classic(
	struct mq_conn *c, const char *queue, uint16_t prefetch, struct err *err) MUST_CHECK;
/* The same for a stream, from this offset or the nearest one that it has. */
enum rc mq_consume_stream(struct mq_conn *c, const char *queue, uint16_t prefetch, uint64_t offset,
	struct err *err) MUST_CHECK;
/* The same from the messages of this Unix time on; 0: from the end. */
enum rc mq_consume_stream_since(struct mq_conn *c, const char *queue, uint16_t prefetch,
	uint64_t time_s, struct err *err) MUST_CHECK;
/* Asks whether a silent queue can still deliver, by a second consumer that is cancelled at once.
 * Only a consumer needs the queue's majority: a node that is cut off answers other questions from
 * memory. The answer is MQ_PROBED, MQ_CHANNEL_CLOSED, or nothing. */
enum rc mq_probe(struct mq_conn *c, const char *queue, struct err *err) MUST_CHECK;
/* basic.cancel; deliveries go on until MQ_CANCEL_OK. */
enum rc mq_cancel(struct mq_conn *c, struct err *err) MUST_CHECK;

/* tag is never 0 (asserted: 0 with multiple would settle everything). */
enum rc mq_ack(struct mq_conn *c, uint64_t tag, bool multiple, struct err *err) MUST_CHECK;
/* Gives the message back: it is delivered again. */
enum rc mq_nack(struct mq_conn *c, uint64_t tag, bool multiple, struct err *err) MUST_CHECK;

/* Declares queue and bindings and waits for the answers.  Not while consuming: a refusal closes the
 * channel, which is then opened again.  RC_FATAL when the queue exists with other properties: err
 * says which, and what to do. */
enum rc mq_declare(struct mq_conn *c, const char *queue, const struct config_topology *topology,
	struct err *err) MUST_CHECK;

/* These are the parts of mq_declare.  mq_ensure_queue leaves an existing queue unchecked. */
enum rc mq_ensure_queue(struct mq_conn *c, const char *queue,
	const struct config_topology *topology, bool *ret_is_new, struct err *err) MUST_CHECK;
enum rc mq_bind(struct mq_conn *c, const char *queue, const struct config_binding *b,
	struct err *err) MUST_CHECK;
/* Repeats a binding without waiting.  The broker makes it before it routes the next message.  A
 * refusal closes the channel, so that message is not confirmed. */
enum rc mq_bind_ahead(struct mq_conn *c, const char *queue, const struct config_binding *b,
	struct err *err) MUST_CHECK;
void mq_log_new_queue(const char *queue, bool has_existed);
/* Grows whenever the channel is opened. */
uint32_t mq_channels_opened(const struct mq_conn *c);

/* What to do when the broker refuses, with this code, to let us consume from a queue. */
const char *mq_consume_remedy(uint16_t code, const struct config_topology *topology);

/* Finds out, without any effect, whether mq_declare (if the topology declares) and mq_consume would
 * succeed.  RC_REJECT if the queue is missing, and RC_FATAL for other refusals.  Only mq_conn_close
 * may follow. */
enum rc mq_check_queue(struct mq_conn *c, const char *queue, const struct config_topology *topology,
	struct err *err) MUST_CHECK;

/* Returns whether the broker says that the queue has a consumer.  Not while consuming. */
bool mq_has_consumer(struct mq_conn *c, const char *queue);

/* RC_REJECT if the queue or exchange does not exist.  Not while consuming. */
enum rc mq_find_queue(struct mq_conn *c, const char *queue, struct err *err) MUST_CHECK;
enum rc mq_find_exchange(struct mq_conn *c, const char *exchange, struct err *err) MUST_CHECK;

/* Appends a JSON object with "durable", "auto_delete" and "arguments" of a queue, as the management
 * API has them.  It changes nothing, but the broker logs a refusal for each argument.  RC_REJECT:
 * the queue does not exist.  Not while consuming. */
enum rc mq_describe_queue(
	struct mq_conn *c, const char *queue, struct buf *out, struct err *err) MUST_CHECK;

/* Appends what broker->management answers for /api/KIND/VHOST/NAME, followed by `rest`.  RC_REJECT:
 * there is no such thing. */
enum rc mq_ask_management(const struct config_broker *broker, const char *kind, const char *name,
	const char *rest, struct buf *out, struct err *err) MUST_CHECK;
/* The same for a queue, with its policy if the API knows that.  It replaces the content of ret. */
enum rc mq_ask_management_for_queue(const struct config_broker *broker, const char *name,
	struct buf *ret, struct err *err) MUST_CHECK;

/* These read such a description.  mq_text_at joins a JSON pointer from two parts, and returns a
 * text that the caller frees, or NULL. */
char *mq_text_at(struct bytes json, const char *before, const char *name);
/* Of an argument and a policy the lower one holds.  A negative number is no limit. */
#define MQ_NOT_SET INT64_MIN
int64_t mq_queue_number(struct bytes queue, const char *name);
bool mq_queue_is_single(struct bytes queue); /* It has a single active consumer. */
bool mq_queue_has_type(struct bytes queue, const char *type);
/* Returns whether the description names the effective policy, which may be empty. */
bool mq_queue_has_policy(struct bytes queue);

/* Repeats a binding on the channel of mq_ask_depth, without waiting.  Only if mq_may_rebind. */
enum rc mq_rebind(struct mq_conn *c, const char *queue, const struct config_binding *b,
	struct err *err) MUST_CHECK;
bool mq_may_rebind(const struct mq_conn *c);
/* Why the broker has refused the last mq_rebind; "": it has not. */
const char *mq_rebind_refusal(const struct mq_conn *c);

/* Asks how many messages are ready in the queue, on a second channel.  mq_read takes the answer
 * without an event. */
enum rc mq_ask_depth(struct mq_conn *c, const char *queue, struct err *err) MUST_CHECK;
/* Does the same, and keeps a queue with `expires` from being deleted.  The question itself does
 * that for a classic queue.  A quorum queue also gets a consumer without credit for a moment, which
 * only RabbitMQ 3 has.  Unless is_quorum, the first call only asks for the type, and the broker
 * logs a refusal.  It needs only the permission to read.  `queue` must outlive the connection. */
enum rc mq_renew_queue(
	struct mq_conn *c, const char *queue, bool is_quorum, struct err *err) MUST_CHECK;
/* The last answer, or one of these.  An answer waits behind the deliveries that are not read. */
enum { MQ_NO_DEPTH = -1, MQ_NO_QUEUE = -2 };
int64_t mq_depth(const struct mq_conn *c);
/* The consumers of the queue, by the same answer; 0: there was none. */
uint32_t mq_consumers(const struct mq_conn *c);
/* Returns false if mq_ask_depth will get no answer on this connection. */
bool mq_may_ask_depth(const struct mq_conn *c);
/* Counts the answers to mq_ask_depth. */
uint64_t mq_depth_answers(const struct mq_conn *c);
/* Returns what that count will be when a question that is not sent yet has its answer. */
uint64_t mq_fresh_depth_answer(const struct mq_conn *c);

/* While consuming: begins another consumer with this prefetch, and then cancels the first one.
 * MQ_CONSUMING follows, and no MQ_CANCEL_OK. */
enum rc mq_consume_anew(
	struct mq_conn *c, const char *queue, uint16_t prefetch, struct err *err) MUST_CHECK;

/* Returns true until the broker has confirmed the cancel of mq_consume_anew. */
bool mq_is_replacing(const struct mq_conn *c);

/* Returns the tag of the first delivery to the present consumer, or 0 before that. */
uint64_t mq_first_delivery(const struct mq_conn *c);

/* Sets the global prefetch, which also limits a running consumer; 0 removes it.  Use it only with
 * mq_consume_classic. */
enum rc mq_limit_channel(struct mq_conn *c, uint16_t prefetch, struct err *err) MUST_CHECK;

/* False while the connection can still be used. */
bool mq_is_lost(const struct mq_conn *c);

/* Confirms on this channel from now on.  Waits for the answer. */
enum rc mq_confirm_select(struct mq_conn *c, struct err *err) MUST_CHECK;
/* Publishes with mandatory set; properties are in wire form.  The outcome comes as MQ_CONFIRMED or
 * MQ_NACKED, with MQ_RETURNED before it if no queue took the message.  RC_REJECT: AMQP cannot carry
 * this message, and nothing is sent. */
enum rc mq_publish(struct mq_conn *c, struct bytes exchange, struct bytes routing_key,
	struct bytes properties, struct bytes body, struct err *err) MUST_CHECK;
/* The same; without is_mandatory the broker also confirms a message that no queue has taken. */
enum rc mq_publish_as(struct mq_conn *c, struct bytes exchange, struct bytes routing_key,
	bool is_mandatory, struct bytes properties, struct bytes body, struct err *err) MUST_CHECK;
/* The same to the default exchange, and not mandatory: the one who asked may be gone.  RabbitMQ 3
 * would also return each answer by direct reply-to, although it has delivered it. */
enum rc mq_answer(struct mq_conn *c, struct bytes reply_to, struct bytes properties,
	struct bytes body, struct err *err) MUST_CHECK;
/* on: the kernel sends full packets only, for many messages behind each other. */
void mq_fill_packets(struct mq_conn *c, bool on);

#endif
