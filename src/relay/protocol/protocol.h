/* SPDX-License-Identifier: MIT */
/* Speaks PostgreSQL's protocol with the connections of a program.  A function that has to wait for
 * the server or for another connection returns false, and is called again later. */
#ifndef INBOXD_RELAY_PROTOCOL_PROTOCOL_H
#define INBOXD_RELAY_PROTOCOL_PROTOCOL_H

#include "relay/internal.h"

/* ---- start.c --------------------------------------------------------------------------------- */

/* Handles the first packets of a connection: requests for encryption or cancellation, and the
 * startup packet.  The connection needs the server only if it changes settings. */
void start_run(struct relay_client *c);

/* ---- client.c -------------------------------------------------------------------------------- */

/* Handles the messages that a connection has sent after its startup, until one has to wait. */
void client_run(struct relay_client *c);
/* Ends the connection at once: rolls back its transaction, and drops its unhandled messages. */
void client_abandon(struct relay_client *c);
/* Notes in the report if the connection's transaction is open and has written, or has failed. */
void client_report(struct relay_client *c);
/* Ends the connection's COPY, if one is running, with an error. */
void client_end_copy(struct relay_client *c, const char *why);

/* ---- unwind.c -------------------------------------------------------------------------------- */

/* Takes the session from the connection, and fails the statement whose answer it awaits. */
void unwind_begin(struct relay_client *c);
/* Answers the messages of a connection in PHASE_UNWINDS. */
void unwind_run(struct relay_client *c);
void unwind_add_error(struct relay_client *c, const char *severity);

/* ---- simple_query.c -------------------------------------------------------------------------- */

/* Takes a Query message and begins TASK_QUERY.  The connection may have to wait. */
bool simple_query_take(struct relay_client *c, struct bytes body);
/* Sends or answers the next statements, and may have to wait.  TASK_END follows the last one. */
bool simple_query_step(struct relay_client *c);

/* ---- extended_query.c ------------------------------------------------------------------------ */

/* Each function forwards or answers one type of message, and may have to wait. */
bool extended_query_parse(struct relay_client *c, struct bytes body);
bool extended_query_bind(struct relay_client *c, struct bytes body);
bool extended_query_describe(struct relay_client *c, struct bytes body);
bool extended_query_close(struct relay_client *c, struct bytes body);
bool extended_query_execute(struct relay_client *c, struct bytes body);
bool extended_query_function_call(struct relay_client *c, struct bytes body);

/* ---- statement.c ----------------------------------------------------------------------------- */

/* Returns the name of client_encoding if a byte of a character in this text may look like a quote
 * or a backslash, and otherwise NULL. */
const char *statement_ambiguous_encoding(const struct relay_client *c, struct bytes text);
/* Calls answer_refuse with the error for an ambiguous encoding. */
bool statement_refuse_encoding(struct relay_client *c, const char *encoding);
/* Returns the connection's value of standard_conforming_strings. */
bool statement_is_standard(const struct relay_client *c);

/* Returns whether another connection has a prepared statement of this name at the server. */
bool statement_is_name_taken(const struct relay_client *c, struct bytes name);
/* Returns whether only another connection has a portal ('P') or a statement ('S') of this name.
 * The server would use the other connection's object. */
bool statement_is_foreign_name(const struct relay_client *c, uint8_t kind, struct bytes name);
/* Returns the cursor that the statement uses, or NULL. */
const struct name *statement_cursor(const struct relay_client *c, const struct verb *v);

/* Returns whether the relay answers the statement in place of the server. */
bool statement_is_kept_back(const struct relay_client *c, const struct verb *v);
/* Executes or refuses a statement in place of the server.  The connection may have to wait. */
bool statement_answer(struct relay_client *c, const struct verb *v);

/* Asks the server for what statement_resolve needs.  Returns false until the answer has come. */
bool statement_can_resolve(struct relay_client *c, const struct verb *v);
/* Adds to ret the effects of a statement's text, `own`, and of the functions that it may reach. */
void statement_resolve(struct relay_client *c, const struct verb *v, const struct effects *own,
	struct bytes parameters, struct effects *ret);
/* Notes that the server is about to execute the statement.  `all` comes from statement_resolve. */
void statement_note(struct relay_client *c, const struct verb *v, const struct effects *own,
	const struct effects *all);
/* Outside a transaction the end of a statement is a commit.  Sends the check of deferred
 * constraints right after the statement, to save a round trip.  Returns whether it was sent. */
bool statement_check_at_once(struct relay_client *c);

/* ---- transaction.c --------------------------------------------------------------------------- */

/* Returns whether the statement must fail because its transaction has failed.  In that case
 * transaction_refuse sends the error by answer_refuse. */
bool transaction_bars(const struct relay_client *c, const struct verb *v);
bool transaction_refuse(struct relay_client *c);

/* Executes a program's BEGIN, COMMIT, ROLLBACK, SAVEPOINT, DEALLOCATE and the like in the relay.
 * The server must have answered all messages.  The connection may have to wait. */
bool transaction_run(struct relay_client *c, const struct verb *v);

/* If transaction_needs_check is true, transaction_check has the server check the deferred
 * constraints of the connection. */
bool transaction_needs_check(const struct relay_client *c);
void transaction_check(struct relay_client *c);
/* Commits the program's transaction into the worker's.  The connection may have to wait. */
bool transaction_commit(struct relay_client *c);

/* Ends all that a connection has in the session.  The connection must have no transaction. */
void transaction_discard_all(struct relay_client *c);

/* ---- answer.c -------------------------------------------------------------------------------- */

/* fail_message gets these reasons after a conflict of names or the loss of a cursor. */
extern const char answer_same_name[], answer_lost_cursor[];

/* Passes the server's answers to the connection that waits for them, and notes what they mean for
 * its transaction, statements and portals. */
void answer_read(struct relay *r);

/* answer_refuse sends an error, and answer_done a command tag, in place of the server.  Both have
 * to wait until the server has answered all earlier messages. */
bool answer_refuse(struct relay_client *c, const char *sqlstate, const char *fmt, ...)
	__attribute__((format(printf, 3, 4)));
bool answer_done(struct relay_client *c, const char *tag);

/* Sends the command tag that was held back in c->tag. */
void answer_release_tag(struct relay_client *c);
/* Ends the transaction and its portals.  With is_chain, the next transaction begins. */
void answer_end_transaction(struct relay_client *c, bool is_chain);
/* Closes the portals of the connection.  With keeps_held, committed cursors WITH HOLD stay. */
void answer_close_portals(struct relay_client *c, bool keeps_held);
/* Gives the next transaction the isolation level and access mode that the settings say. */
void answer_default_modes(struct relay_client *c);
/* Notes that a rollback has undone what the transaction had created or dropped. */
void answer_after_rollback(struct relay_client *c);

#endif
