/* SPDX-License-Identifier: MIT */
/* What the simple and the extended protocol both do with a statement of a program. */
#ifndef INBOXD_RELAY_STATEMENT_H
#define INBOXD_RELAY_STATEMENT_H

#include "relay/internal.h"

/* The name of client_encoding, if a byte of a character in this text may look like a quote or a
 * backslash; NULL: none may. */
const char *statement_ambiguous_encoding(const struct relay_client *c, struct bytes text);
/* Answers with the error for such an encoding; returns as answer_refuse does. */
bool statement_refuse_encoding(struct relay_client *c, const char *encoding);
/* The value of standard_conforming_strings. */
bool statement_is_standard(const struct relay_client *c);

/* Whether another connection has a prepared statement of that name at the server. */
bool statement_is_name_taken(const struct relay_client *c, struct bytes name);
/* Whether only another connection has a portal ('P') or a statement ('S') of that name.  The server
 * would take that one. */
bool statement_is_foreign_name(const struct relay_client *c, uint8_t kind, struct bytes name);
/* The cursor that the statement uses; NULL: none. */
const struct name *statement_cursor(const struct relay_client *c, const struct verb *v);

/* Whether the relay answers in place of the server. */
bool statement_is_kept_back(const struct relay_client *c, const struct verb *v);
/* Executes or refuses such a statement.  False: it has to wait. */
bool statement_answer(struct relay_client *c, const struct verb *v);

/* Asks the server for what statement_resolve needs.  False: the answer has not come yet. */
bool statement_can_resolve(struct relay_client *c, const struct verb *v);
/* Adds to ret all that a statement may do, also through functions.  own: the effects of its text
 * alone. */
void statement_resolve(struct relay_client *c, const struct verb *v, const struct effects *own,
	struct bytes parameters, struct effects *ret);
/* The server is about to execute this statement.  all: as statement_resolve has found. */
void statement_note(struct relay_client *c, const struct verb *v, const struct effects *own,
	const struct effects *all);
/* Outside a transaction the end of a statement is a commit.  Sends the check of deferred
 * constraints right behind the statement, which saves a round trip.  False: it was not sent. */
bool statement_check_at_once(struct relay_client *c);

#endif
