/* SPDX-License-Identifier: MIT */
/* The statements that the relay executes itself: about transactions, and about prepared statements.
 */
#ifndef INBOXD_RELAY_TRANSACTION_H
#define INBOXD_RELAY_TRANSACTION_H

#include "relay/internal.h"

/* Whether an earlier statement makes this one fail.  Then transaction_refuse gives the error; it
 * returns the same as answer_refuse. */
bool transaction_bars(const struct relay_client *c, const struct verb *v);
bool transaction_refuse(struct relay_client *c);

/* Nothing is awaited.  False: call it again when the server has answered. */
bool transaction_run(struct relay_client *c, const struct verb *v);

/* Whether a commit has to run deferred constraints first, and sending that.  c has the server. */
bool transaction_needs_check(const struct relay_client *c);
void transaction_check(struct relay_client *c);
/* Commits, up to the end of the transaction.  False: call it again when the server has answered. */
bool transaction_commit(struct relay_client *c);

/* Ends all that a connection has in a session.  It has no transaction. */
void transaction_discard_all(struct relay_client *c);

#endif
