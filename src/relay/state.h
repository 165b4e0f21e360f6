/* SPDX-License-Identifier: MIT */
/* Gives the one session at the server the state that a connection would find in a session of its
 * own: its settings and role, its temporary tables, its values of sequences, and nothing that a
 * commit or a closed connection should have ended. */
#ifndef INBOXD_RELAY_STATE_H
#define INBOXD_RELAY_STATE_H

#include "relay/internal.h"

/* Chooses the settings for the next statement, which may use a cursor; NULL: it uses none. */
void state_choose(struct relay_client *c, const struct name *cursor);
/* Whether the server has that state for a statement with these effects. */
bool state_is_ready(const struct relay_client *c, const struct effects *e);
/* Sends what makes it so.  Nothing of a program is awaited, and no level is in the way.  It may
 * fail the message. */
void state_prepare(struct relay_client *c, const struct effects *e);

/* DISCARD TEMP for c alone, which has the server. */
void state_drop_temporary(struct relay_client *c);

/* The transaction of c is about to be committed. */
void state_commit(struct relay_client *c);
/* The connection is closed, or says DISCARD ALL.  It has no transaction. */
void state_discard(struct relay_client *c);

/* The transaction at the server has ended so, or the worker has cleaned the session. */
void state_end_transaction(struct relay *r, enum previous previous);
void state_forget(struct relay *r);
/* At the beginning of a loan: sends what can be done while the program starts. */
void state_take(struct relay *r);
/* Sends what the worker and libpq need before they get the session back. */
void state_give_back(struct relay *r);

void state_done(struct relay *r);

#endif
