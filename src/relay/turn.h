/* SPDX-License-Identifier: MIT */
/* Decides when a connection may use the server.
 *
 * Transactions that have written or locked something run one after the other, so threads get what
 * locks would give them.  But a program may wait for one connection before it goes on with the
 * other.  So when a transaction stays idle, the next one is let in beside it, and from then on the
 * server is asked after each statement whether the two have met (footprint.h). */
#ifndef INBOXD_RELAY_TURN_H
#define INBOXD_RELAY_TURN_H

#include "relay/internal.h"

/* Gives c the server, with its state and its levels on top, for a statement with these effects.
 * NULL: for a message that executes nothing.  cursor: the one that it uses, or NULL.  Looks are
 * settled.  False: not now, and the caller tries again later. */
bool turn_take(struct relay_client *c, const struct effects *e, const struct name *cursor);

/* c has sent something for which PostgreSQL takes the snapshot of a transaction. */
void turn_note_snapshot(struct relay_client *c);
/* c has the server, and sends such a statement.  is_query: see struct verb. */
void turn_note(struct relay_client *c, const struct effects *e, bool is_query);

#endif
