/* SPDX-License-Identifier: MIT */
/* Asks the server what statements have done, and notes its answers. */
#ifndef INBOXD_RELAY_LOOK_H
#define INBOXD_RELAY_LOOK_H

#include "relay/internal.h"

/* The last user of the server runs something with these effects: looks are due after it. */
void look_expect(struct relay *r, const struct effects *e);
/* That has failed, so it has left no settings and no tables. */
void look_after_failure(struct relay *r);
bool look_is_due(const struct relay *r);
/* Whether all looks are answered.  If not, c takes the turn, and they are sent. */
bool look_settle(struct relay_client *c);
/* A statement may have created a function, and nothing else.  A script may have thousands of these,
 * so the catalog is read only by look_settle_functions, before a statement that may call one. */
void look_note_declaration(struct relay *r);
bool look_settle_functions(struct relay_client *c);

/* These are sent at once, in front of what follows. */

/* At the beginning of a loan, and unless that was done a moment ago: whether the catalog has
 * changed. */
void look_at_catalog(struct relay *r);
/* The value of a setting before any connection changes it, unless that is known. */
void look_at_default(struct relay *r, const char *name);
/* The counters of the tables, so that what was done before is not taken for the next
 * transaction's. */
void look_at_baseline(struct relay *r);
/* Whether the session still has advisory locks.  A look_settle must follow. */
void look_at_session_locks(struct relay *r);

/* Takes a message, or a piece of one, that answers a look. */
void look_take(struct relay *r, enum audience audience, const struct message *m);
void looks_done(struct looks *l);

#endif
