/* SPDX-License-Identifier: MIT */
/* Reads the messages of a consumer's journal, for inboxctl recover.  An error ends the command. */
#ifndef INBOXD_CTL_RECOVER_JOURNAL_READER_H
#define INBOXD_CTL_RECOVER_JOURNAL_READER_H

#include "ctl/ctl.h"
#include "message/journal.h"

struct journal_reader;

/* Describes a message, which is valid until the next call. */
struct journaled {
	enum journal_kind kind;
	enum journal_outcome outcome;
	uint64_t id, at_us;
	struct message message; /* The body is shorter than body_size if pieces are missing. */
};

/* Reads from about the Unix time since_s up to what the journal has now. */
struct journal_reader *journal_reader_open(
	struct ctl *ctl, const struct config_consumer *c, uint64_t since_s);
void journal_reader_close(struct journal_reader *r);

/* Returns false at the end. */
bool journal_reader_next(struct journal_reader *r, struct journaled *ret);
/* Does the same for commands, and passes over the messages. */
bool journal_reader_next_command(struct journal_reader *r, struct journal_command *ret);
/* Returns the beginning of a hole that was read and lies between these Unix times, or 0. */
uint64_t journal_reader_hole_s(const struct journal_reader *r, uint64_t since_s, uint64_t until_s);
/* Keeps the connection alive while nothing is read.  Call it every few seconds. */
void journal_reader_wait(struct journal_reader *r);

/* Returns the Unix time from which on the journal has entries. */
uint64_t journal_begins_s(struct ctl *ctl, const struct config_consumer *c);

#endif
