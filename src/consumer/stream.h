/* SPDX-License-Identifier: MIT */
/* Where a consumer stands in its stream.  The database has the offset that counts. */
#ifndef INBOXD_CONSUMER_STREAM_H
#define INBOXD_CONSUMER_STREAM_H

#include "message/order.h"

struct stream {
	const char *queue;
	struct position stored; /* as a worker has read it last */
	uint64_t settled;       /* its offset, or a later one that we have committed since */

	/* Of the connection. */
	uint64_t next;
	uint64_t awaited_mark; /* of the first message, which is done already; 0: none */
	bool is_silent;        /* that message has not come in time */
	bool has_delivered;
	uint64_t largest_gap;  /* that is not logged again */
};

/* A worker has read the position.  True: it has gone back, so the connection must begin anew. */
bool stream_note_stored(struct stream *s, struct position stored);

/* Where a connection begins.  False: a worker must read the position again first. */
bool stream_begin(struct stream *s, uint64_t *ret_offset);

/* The next delivery has this offset, which is not below s->next.  *ret_lost: so many offsets before
 * it were probably messages that are gone. */
struct offsets stream_accept(struct stream *s, uint64_t offset, uint64_t *ret_lost);

#endif
