/* SPDX-License-Identifier: MIT */
/* Defines the format of a journal, which is a stream of RabbitMQ.  Each message of the stream is a
 * page with entries.  A long body precedes its entry in pieces, so that no page exceeds a limit of
 * the broker.  After a lost connection a page may be there twice.  Pure. */
#ifndef INBOXD_MESSAGE_JOURNAL_H
#define INBOXD_MESSAGE_JOURNAL_H

#include "message/message.h"

/* A page that has this size is full, and a longer body goes in pieces. */
enum { JOURNAL_PAGE_BYTES = 1 << 20 };

/* The numbers are stored. */
enum journal_kind {
	JOURNAL_MESSAGE = 1,
	JOURNAL_DUPLICATE,   /* The database had the message before. */
	JOURNAL_UNDECODABLE, /* Properties and body are missing. */
	JOURNAL_PIECE,
	JOURNAL_MARK, /* A reader has written this entry to find the end of the stream. */
};

struct journal_entry {
	enum journal_kind kind;
	uint64_t id;    /* Connects pieces with their message, or identifies a mark. */
	uint64_t value; /* Holds a piece's offset in the body, or else a Unix time in microseconds.
			 */
	/* Holds a piece, or a message for message_decode, whose body is empty if it came in pieces.
	 */
	struct bytes data;
};

/* Appends an entry, whose data consist of entry->data and `more`.  The page may be empty. */
void journal_add(struct buf *page, const struct journal_entry *entry, struct bytes more);

/* Returns the AMQP properties of a page, in wire form. */
struct bytes journal_properties(void);

/* Returns a reader of the entries, which is `bad` if this is no page of a known format. */
struct reader journal_open(struct bytes page);
/* Returns false at the end of the page, or if it is malformed; then r->bad is set. */
bool journal_next(struct reader *r, struct journal_entry *ret);

#endif
