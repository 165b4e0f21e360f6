/* SPDX-License-Identifier: MIT */
/* Where a consumer stands in its stream, and whether the queue is the stream that it expects.  The
 * database has the offset that counts. */
#ifndef INBOXD_CONSUMER_BROKER_STREAM_H
#define INBOXD_CONSUMER_BROKER_STREAM_H

#include "consumer/broker/connection.h"
#include "message/order.h"

struct stream {
	const char *queue;
	struct stats_slot *slot;
	struct position stored; /* as a worker has read it last */
	uint64_t settled;       /* its offset, or a later one that we have committed since */
	/* The marked message has not come in time, and nothing has explained that since. */
	bool is_silent;
	/* Without `stream: true`: connections in a row that began like a stream. */
	unsigned n_signs;

	/* Of the connection. */
	uint64_t next;
	uint64_t awaited_mark; /* of the first message, which is done already; 0: none */
	bool has_delivered;
	uint64_t largest_gap; /* that is not logged again */

	/* Since the last delivery. */
	int64_t length;    /* of the stream, as last seen; negative: not known */
	uint64_t growth;   /* of that length */
	uint64_t quiet_ms; /* when the last delivery was held, or the length began to grow */
};

/* Why the connection cannot go on. */
enum stream_problem {
	STREAM_OK,
	STREAM_BAD_OFFSET, /* a message has no offset, or a lower one than before */
	STREAM_REPLACED,   /* another message stands where the last committed one was */
	STREAM_SUSPECTED,  /* without `stream: true`: the queue may be a stream */
	STREAM_REFUSED,    /* without `stream: true`: it is one */
};

/* A worker has read the position.  True: the connection must begin anew, because the position has
 * gone back, or has changed while the stream was silent. */
bool stream_note_stored(struct stream *s, struct position stored);

/* Where a connection begins.  False: a worker must read the position again first. */
bool stream_begin(struct stream *s, uint64_t *ret_offset);

/* The next delivery has this offset, or OFFSET_UNKNOWN.  Logs and counts a gap before it. */
enum stream_problem stream_accept(struct stream *s, uint64_t offset, struct offsets *ret);

/* Compares the first delivery with awaited_mark, and ends the wait for it.  message: encoded.  A
 * large one has no body here, and passes. */
enum stream_problem stream_check_mark(struct stream *s, struct bytes message, bool is_large);
/* Warns once if that delivery has not come within the broker's connect_timeout. */
void stream_expect_mark(struct stream *s, const struct connection *connection, uint64_t now_ms);
/* Says why the stream is not read although the broker lets us consume, or returns NULL. */
const char *stream_trouble(const struct stream *s);

/* Warns if the stream grows, although the consumer waits for deliveries and gets none. */
void stream_watch_growth(
	struct stream *s, const struct connection *connection, bool is_waiting, uint64_t now_ms);

/* Without `stream: true`: the first delivery of a connection has come. */
enum stream_problem stream_check_first(struct stream *s, bool is_like_stream);

/* Ends the connection because of a problem, and reports it. */
void stream_leave(
	const struct stream *s, enum stream_problem problem, struct connection *connection);

#endif
