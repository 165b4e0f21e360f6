/* SPDX-License-Identifier: MIT */
/* Messages of PostgreSQL's protocol as text: messages separated by " | ", each its type, a blank
 * and its content.
 *
 * A program says   "Q SELECT 1", "P name SELECT 1", "B portal name", "D S name", "C P name", "E
 * portal", "S", "H", "F", "d data", "c", "f", "X"; "-" is the name that is empty. The server says
 * "C INSERT 0 1", "Z T", "E 23505", "N 01000", "S name value", "G", and types alone. An operation
 * of inboxd's own is "<savepoint>" when sent, and "ok" when it is answered; one with a portal
 * of its own is answered by "done", or with a row by "row a,b", whose t and f are booleans. */
#ifndef INBOXD_TESTS_UNIT_RELAY_TALK_H
#define INBOXD_TESTS_UNIT_RELAY_TALK_H

#include "base/buf.h"

void talk_requests(struct buf *b, const char *messages);
void talk_answers(struct buf *b, const char *messages);

/* Add to the text what these bytes say; false: the last message is not complete. */
bool talk_read_requests(struct bytes in, struct buf *text);
bool talk_read_answers(struct bytes in, struct buf *text);

#endif
