/* SPDX-License-Identifier: MIT */
/* Messages that share a transaction get the results that they would get alone, and keep nobody
 * waiting.  For the files of this folder only.
 *
 * Deferred constraints are checked whenever the session passes from one message to the next.
 *
 * A wait for a lock is short, because the transaction holds the rows of other messages meanwhile.
 * Then the transaction fails, and the message waits alone.  No code may catch that error, or the
 * message would take a way that it does not take alone.
 *
 * A handler that holds the transaction does all this itself. */
#ifndef INBOXD_HANDLER_SHARING_H
#define INBOXD_HANDLER_SHARING_H

#include "db/catalog.h"

struct host;

struct sharing {
	/* What was learnt of the handler. */
	enum db_catching catching; /* by its own statements */
	bool interleaves;          /* handle_batch does not finish one message before the next */

	/* Of the transaction. */
	bool is_on, checks_constraints;
	bool is_over;      /* the last entry has returned */
	enum db_wait wait; /* of the handler's own statements */
	bool has_unchecked;
	size_t unchecked;                 /* index of the call whose work that is */
	size_t used_below, checked_below; /* indexes of calls */
};

/* Before each transaction's first entry. */
void sharing_begin(struct host *h);
/* For each new text of a statement; returns what it may catch. */
enum db_catching sharing_learn(struct host *h, const char *sql, bool has_code);
/* Whether a statement that catches so much may run in this transaction. */
bool sharing_allows(const struct sharing *s, enum db_catching catching);
/* How long the statements of a user may wait.  is_joined: they call no function of a user. */
enum db_wait sharing_wait(const struct sharing *s, bool is_joined);

/* The session has passed to the call with this index.  owner: whom a failed check is charged to.
 * False: the call's earlier work was checked before it was complete, so the transaction must fail.
 */
bool sharing_note_use(struct host *h, size_t index, size_t owner);
/* Before the session passes on.  True: a check was queued, and belongs to s->unchecked. */
bool sharing_queue_check(struct host *h);

/* Whether handle_batch may be called. */
bool sharing_allows_batch(const struct host *h);

#endif
