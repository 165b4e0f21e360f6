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
	JOURNAL_UNDECODABLE, /* The properties are malformed, or they and the body are missing. */
	JOURNAL_PIECE,
	/* A reader has written this entry to find the end of the stream, or a writer to say since
	 * when it writes.  With data, it is a hole: entries may be missing from its time up to the
	 * time in its data. */
	JOURNAL_MARK,
	JOURNAL_COMMAND, /* A daemon has seen an operator's command. */
};

/* Says what became of a delivery, in one byte behind its message.  The numbers are stored, and
 * sql/functions/commands/recover.sql knows them. */
enum journal_outcome {
	JOURNAL_WAS_UNKNOWN,   /* Release 0.4.0 has written no such byte. */
	JOURNAL_WAS_DUPLICATE, /* Its key was done, with the same fingerprint. */
	JOURNAL_WAS_DONE,
	JOURNAL_WAS_PARKED,  /* It was to run later. */
	JOURNAL_WAS_REVIVED, /* The same, and it may have started a failed copy again. */
	JOURNAL_WAS_PRESENT, /* The same content was parked already. */
	JOURNAL_WAS_FAILED,
	JOURNAL_WAS_MISMATCH,
};

struct journal_entry {
	enum journal_kind kind;
	uint64_t id;    /* Connects pieces with their message, or identifies a mark. */
	uint64_t value; /* Holds a piece's offset in the body, or else a Unix time in microseconds.
			 */
	/* Holds a piece, or a message for message_decode, whose body is empty if it came in pieces.
	 */
	struct bytes data;
	enum journal_outcome outcome; /* Only journal_add uses this. */
};

/* Appends an entry, whose data consist of entry->data, `more`, and the outcome unless that is
 * unknown.  The page may be empty. */
void journal_add(struct buf *page, const struct journal_entry *entry, struct bytes more);
/* Reads the message of an entry.  Returns false if it has none. */
bool journal_read_message(
	const struct journal_entry *entry, struct message *ret, enum journal_outcome *ret_outcome);

/* Describes a row of the SQL function recent_actions. */
struct journal_command {
	int64_t id, at_us;
	struct bytes consumer, what;
};
void journal_add_command(struct buf *page, const struct journal_command *command, uint64_t now_us);
/* Returns false if the entry is no command. */
bool journal_read_command(const struct journal_entry *entry, struct journal_command *ret);

/* Returns the AMQP properties of a page, in wire form. */
struct bytes journal_properties(void);

/* Returns a reader of the entries, which is `bad` if this is no page of a known format. */
struct reader journal_open(struct bytes page);
/* Returns false at the end of the page, or if it is malformed; then r->bad is set. */
bool journal_next(struct reader *r, struct journal_entry *ret);

#endif
