/* SPDX-License-Identifier: MIT */
/* Remembers the last statement of a program that has failed.  Statements are sent ahead of their
 * answers, so it keeps the texts of those that are under way.  Messages to the server are known by
 * their numbers.  Pure. */
#ifndef INBOXD_RELAY_FAILED_H
#define INBOXD_RELAY_FAILED_H

#include "relay/wire/wire.h"

struct failed {
	struct queue texts;
	struct buf statement, error; /* error is empty if none has failed */
};

/* The messages from the number `first` on belong to this statement.  Those below n_answered have
 * their answers. */
void failed_note_statement(struct failed *f, size_t n_answered, size_t first, struct bytes text);
/* The message with this number has failed.  detail may be absent. */
void failed_note_error(struct failed *f, size_t number, struct bytes sqlstate, struct bytes message,
	struct bytes detail);
void failed_clear(struct failed *f);
void failed_done(struct failed *f);

#endif
