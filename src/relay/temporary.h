/* SPDX-License-Identifier: MIT */
/* The temporary tables of connections.  Pure: it makes statements, which others send.
 *
 * The server has one schema for all of them.  So only the tables of the connection that uses the
 * server have their own names; the others are renamed meanwhile. */
#ifndef INBOXD_RELAY_TEMPORARY_H
#define INBOXD_RELAY_TEMPORARY_H

#include "relay/effects.h"

/* The tables of one connection. */
struct temporary {
	struct temporary_table {
		uint32_t oid;
		char on_commit; /* a letter ON_COMMIT_…; '?': not known */
		bool is_absent; /* the server did not list it, but a rollback may bring it back */
	} * tables;
	size_t n;
	bool is_used; /* it has had a temporary object of any kind */
};

/* What commits have left to do: lists of OIDs, each with a comma in front. */
struct commit_actions {
	struct buf delete_rows, drop;
};

void temporary_done(struct temporary *t);

/* The server is about to list the tables, by temporary_note.  created: see effects.tables. */
void temporary_begin_list(struct temporary *t);
void temporary_note(
	struct temporary *t, uint32_t oid, const char *name, const struct pairs *created);
void temporary_rollback(struct temporary *t);

/* The connection commits what it has written.  False: it is not known what that does to a table. */
bool temporary_commit(struct temporary *t, struct commit_actions *actions);

/* Appends the statement that does these actions, and forgets them. */
void temporary_add_actions(struct buf *sql, struct commit_actions *actions);
void temporary_forget_actions(struct commit_actions *actions);

/* Appends the statement that hides the tables of the connection with the number `shown`, and shows
 * those of `wanted`.  It drops the tables of all connections that are not in `open`, a list as
 * above. */
void temporary_add_switch(struct buf *sql, unsigned shown, unsigned wanted, const char *open);

#endif
