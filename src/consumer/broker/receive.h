/* SPDX-License-Identifier: MIT */
/* The message that the broker is sending: joins the pieces of its body, and finds its key.  A body
 * over max_message_bytes is not joined: its pieces go to a worker that parks the message.  Pure. */
#ifndef INBOXD_CONSUMER_BROKER_RECEIVE_H
#define INBOXD_CONSUMER_BROKER_RECEIVE_H

#include "config/config.h"
#include "ipc/protocol.h"

enum receive_state {
	RECEIVE_NONE,     /* no message is incomplete */
	RECEIVE_BODY,     /* the pieces of a body are joined */
	RECEIVE_HELD,     /* a large body, which is not read before a worker has the message */
	RECEIVE_PASSING,  /* the pieces of a large body go to the worker */
	RECEIVE_DROPPING, /* that worker has died: the rest of the body is read and dropped */
};

struct receive {
	const struct config_consumer *config;
	enum receive_state state;
	uint64_t size; /* of the body */
	uint64_t left; /* bytes of the body that are still to come */
	struct buf
		item; /* the encoded message, followed by its key; a large one without its body */
	size_t key_size;
	struct buf key;    /* scratch */
	struct buf entity; /* empty: none */
	bool must_park;    /* it cannot be run; park_reason and why say why not */
	enum park_reason park_reason;
	struct err why;
	uint64_t unpacked_bytes; /* grows with the work of decoding; the caller may reset it */
};

void receive_done(struct receive *r);

/* A message begins.  Its body of head->body.size bytes follows in pieces; head->body.data is not
 * used.  True: item may be taken, since the message is complete, or large. */
bool receive_begin(struct receive *r, const struct message *head);
/* True: the body is complete.  If it was joined, item may be taken. */
bool receive_piece(struct receive *r, struct bytes piece);

/* Whether the properties and the table of headers are well formed.  If not, it is parked. */
bool receive_is_decodable(const struct message *head);
/* A quorum queue counts the deliveries of a message and drops it past a limit (x-delivery-limit).
 * Whether this one has a count. */
bool receive_is_counted(const struct message *head);
/* Whether it was delivered half as often as the limit allows. */
bool receive_is_near_limit(uint32_t limit, const struct message *head);
/* Whether the message is like those from a stream: they have the header x-stream-offset, and are
 * never marked redelivered. */
bool receive_is_like_stream(const struct message *head);
/* Its offset in a stream; OFFSET_UNKNOWN: it has none. */
uint64_t receive_offset(const struct message *head);

#endif
