/* SPDX-License-Identifier: MIT */
/* The outbox: messages that a transaction has written, to be published after its commit. */
#ifndef INBOXD_INBOX_OUTBOX_H
#define INBOXD_INBOX_OUTBOX_H

#include "inbox/array.h"
#include "message/dead_letter.h"

/* The messages for one broker, on the session of one publisher. */
struct outbox {
	struct db_conn *db;                     /* borrowed */
	const struct config_database *database; /* borrowed */
	const char *broker;                     /* its name; borrowed */
	int64_t token;                          /* the publisher's, for its lease */
};

/* Whether a message is due. */
enum rc outbox_is_due(struct outbox *x, bool *ret, struct err *err) MUST_CHECK;

/* One round trip and transaction records outcomes and takes the next messages: outbox_begin,
 * outbox_postpone for each message that has failed, outbox_take.  If the server crashes, it may
 * forget the last outcomes, and those messages are published again. */
void outbox_begin(struct outbox *x);
/* is_no_exchange: the exchange does not exist, so other messages for it need not be tried. */
void outbox_postpone(struct outbox *x, int64_t id, const char *error, bool is_no_exchange);
/* Deletes the messages with the ids in published, and takes the next: at most `most`, and no more
 * once they have so many bytes (one at least), but none of held.  No other publisher is given any
 * for lease_ms; 0: takes none, and others may begin now.  *ret: rows for outbox_read, freed by the
 * caller also after an error. */
enum rc outbox_take(struct outbox *x, struct array *published, struct array *held, uint32_t most,
	uint64_t bytes, uint64_t lease_ms, struct db_result **ret, struct err *err) MUST_CHECK;

/* A message that was taken.  Borrowed from the rows. */
struct outbox_message {
	int64_t id;
	struct bytes exchange, routing_key;
	struct bytes body;
	struct bytes properties; /* JSON; absent: it is a dead letter */
	bool has_closed;         /* when it was last published, the broker closed the channel */
	bool is_answer;
	struct bytes correlation_id; /* of an answer; may be absent */
	struct dead_letter dead_letter;
};
void outbox_read(const struct db_result *rows, size_t row, struct outbox_message *ret);

#endif
