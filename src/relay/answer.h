/* SPDX-License-Identifier: MIT */
/* Reads what the server answers, tells the connection that waits for it, and notes what that means
 * for its transaction and its names. */
#ifndef INBOXD_RELAY_ANSWER_H
#define INBOXD_RELAY_ANSWER_H

#include "relay/internal.h"

/* Reasons for which a message fails. */
extern const char answer_same_name[], answer_lost_cursor[];

/* Takes the messages that have come from the server. */
void answer_read(struct relay *r);

/* Answers of the relay's own: an error, as the server would send it, or that a command is done.
 * False: not now, because the server has to answer earlier messages first. */
bool answer_refuse(struct relay_client *c, const char *sqlstate, const char *fmt, ...)
	__attribute__((format(printf, 3, 4)));
bool answer_done(struct relay_client *c, const char *tag);

/* Sends the tag that waits in c->tag. */
void answer_release_tag(struct relay_client *c);
/* The transaction is over, and its portals end with it.  is_chain: the next one begins. */
void answer_end_transaction(struct relay_client *c, bool is_chain);
/* Closes the portals of the connection, perhaps except committed cursors WITH HOLD. */
void answer_close_portals(struct relay_client *c, bool keeps_held);
/* Gives the next transaction the isolation level and access mode that the settings say. */
void answer_default_modes(struct relay_client *c);
/* The transaction, or a part of it, is rolled back: what it has created or dropped is undone. */
void answer_after_rollback(struct relay_client *c);

#endif
