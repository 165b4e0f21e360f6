/* SPDX-License-Identifier: MIT */
/* Messages of PostgreSQL's protocol 3.0: reads them from a stream, and builds them. */
#ifndef INBOXD_RELAY_WIRE_H
#define INBOXD_RELAY_WIRE_H

#include "base/buf.h"

/* What a client may send in place of its startup packet. */
enum {
	WIRE_CANCEL_REQUEST = 1234 << 16 | 5678,
	WIRE_SSL_REQUEST = 1234 << 16 | 5679,
	WIRE_GSSENC_REQUEST = 1234 << 16 | 5680,
};

/* Lists the settings that a server may report at the login, and ends with NULL. */
extern const char *const wire_reported_settings[];

/* Bytes that are added at the end and taken from the front. */
struct queue {
	struct buf buf;
	size_t at; /* bytes of buf that were taken */
};

static inline size_t queue_size(const struct queue *q)
{
	return q->buf.size - q->at;
}

static inline struct bytes queue_bytes(const struct queue *q)
{
	return queue_size(q) != 0 ? bytes_of(q->buf.data + q->at, queue_size(q)) : bytes_str("");
}

void queue_take(struct queue *q, size_t n); /* pointers into the queue end */

/* ---- reading --------------------------------------------------------------------------------- */

struct wire {
	struct queue queue;
	/* Of a message that is read in pieces: its type, and how many bytes have not come yet. */
	uint8_t type;
	size_t left;
};

struct message {
	uint8_t type;
	struct bytes body;
	struct bytes raw; /* with its header, which only the first piece has */
	size_t left;      /* bytes of the message behind this piece; 0: complete */
};

enum wire_next {
	WIRE_MORE, /* no complete message yet */
	WIRE_MESSAGE,
	WIRE_BAD, /* no message has such a length */
};

/* The next message, which stays until wire_took.  Types in `in_pieces` need not be complete.  NULL:
 * it is the first packet of a connection, which has no type. */
enum wire_next wire_next(const struct wire *w, const char *in_pieces, struct message *ret);
void wire_took(struct wire *w, const struct message *m);

/* The string up to the next NUL.  Without a NUL `bad` is set and it is empty. */
struct bytes wire_string(struct reader *r);
/* A field of an ErrorResponse, followed by a NUL; absent if the error has none. */
struct bytes wire_error_field(struct bytes body, uint8_t field);

/* ---- building -------------------------------------------------------------------------------- */

size_t wire_begin(struct buf *b, uint8_t type); /* add the body, and pass the result to wire_end */
void wire_end(struct buf *b, size_t begin);
void wire_add(struct buf *b, uint8_t type, struct bytes body);
void wire_add_string(struct buf *b, struct bytes s); /* with a NUL */

void wire_tag(struct buf *b, struct bytes tag); /* CommandComplete */
void wire_ready(struct buf *b, char state);
/* type: 'E' or 'N'; hint may be NULL. */
void wire_error(struct buf *b, uint8_t type, const char *severity, const char *sqlstate,
	const char *text, const char *hint);
/* An error of the server, with `moved` added to its position in the statement.  is_fatal: it ends
 * the connection.  `suffix` is appended to its message. */
void wire_forward_error(
	struct buf *b, struct bytes body, size_t moved, bool is_fatal, const char *suffix);

/* ---- last_failure.c -------------------------------------------------------------------------- */

/* This struct remembers the last failed statement of a program.  Statements are sent ahead of their
 * answers, so it keeps the texts of all unanswered statements.  Messages to the server are
 * identified by their sequence numbers. */
struct last_failure {
	struct queue texts;
	struct buf statement, error; /* `error` is empty if no statement has failed. */
};

/* Notes that the messages from the number `first` on belong to this statement.  The server has
 * answered the messages below n_answered. */
void last_failure_note_statement(
	struct last_failure *f, size_t n_answered, size_t first, struct bytes text);
/* Notes that the message with this number has failed.  `detail` may be absent. */
void last_failure_note_error(struct last_failure *f, size_t number, struct bytes sqlstate,
	struct bytes message, struct bytes detail);
void last_failure_clear(struct last_failure *f);
void last_failure_done(struct last_failure *f);

#endif
