/* SPDX-License-Identifier: MIT */
/* Which statements a handler may run, and whose savepoint they are about.  Pure. */
#ifndef INBOXD_HOST_STATEMENT_H
#define INBOXD_HOST_STATEMENT_H

#include "base/buf.h"
#include "base/sql.h"

struct statement {
	enum sql_verb verb;
	const char *error;  /* why exec and queue refuse it; NULL: they do not */
	bool is_write;      /* INSERT, UPDATE or DELETE */
	bool leaves_state;  /* that db_queue_clean may not undo, so that it ends a batch */
	int64_t parameters; /* the highest $n; -1: some $n may belong to code that it defines */
	char name[SQL_NAME_MAX]; /* of the savepoint */
};

struct statement statement_parse(const char *sql);

/* The savepoints that one message has set, in order, SQL_NAME_MAX bytes each: it may go back to
 * those and to no others, or a message could undo the work of others in its batch. */

/* Whether the statement may run. */
bool savepoints_allow(const struct buf *savepoints, const struct statement *statement);

/* What a statement that succeeded has changed. */
void savepoints_note(struct buf *savepoints, const struct statement *statement);

#endif
