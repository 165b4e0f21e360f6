/* SPDX-License-Identifier: MIT */
/* The transactions of a program's connections, as savepoints inside the worker's transaction.
 *
 * A level is a savepoint at the server.  It holds the transaction of a connection, a single
 * statement outside of one, or what follows a SAVEPOINT of the program.  The connection that uses
 * the server owns the top levels.  A transaction has a level for each of its savepoints, or none at
 * all: then it gets new ones when it uses the server again.
 *
 * Operations for the server are collected in `later`, and sent in front of the next message that
 * goes there.  This file knows no bytes and no messages. */
#ifndef INBOXD_RELAY_LEVELS_H
#define INBOXD_RELAY_LEVELS_H

#include "base/sql.h"
#include "relay/footprint.h"
#include "relay/operation.h"
#include "relay/relay.h"
#include "relay/settings.h"

/* The beginning of a transaction, or a SAVEPOINT of the program. */
struct savepoint {
	char name[SQL_NAME_MAX];  /* "": the beginning */
	struct settings settings; /* that a rollback brings back */
	bool has_merged;          /* another connection's level has what was written since */
};

/* What a transaction has done, as far as other connections are concerned. */
struct deeds {
	unsigned effects;       /* enum effect, of its statements */
	bool has_run;           /* any statement */
	bool is_unseen;         /* the server was not asked since its last statement */
	bool is_holding;        /* it has written or locked something, which a rollback must undo */
	bool may_have_deferred; /* checks, as far as the server was asked */
	bool is_passed;         /* others wait for it no longer */
	bool is_outdated; /* another connection has committed what its snapshot must not see */
	struct footprint footprint;
};

/* The transaction of a connection, as its program sees it. */
struct transaction {
	unsigned connection; /* its number, from 1 */
	char state;          /* 'I' idle, 'T' in a transaction, 'E' in a failed one */
	bool is_read_only;
	enum isolation isolation;
	struct settings settings;
	struct deeds deeds;
	struct savepoint *savepoints; /* owned */
	size_t n_savepoints, cap;     /* 0: it has not begun */
	bool has_levels;
};

/* What happened in a level. */
enum mark {
	MARK_WROTE = 1,
	MARK_CALLED = 2,          /* functions were perhaps called, which may have written */
	MARK_UNDONE = 4,          /* the program rolled back to this savepoint */
	MARK_FOREIGN = 8,         /* another connection wrote, and has perhaps committed */
	MARK_OPENED = 16,         /* a cursor */
	MARK_FOREIGN_OPENED = 32, /* by another connection */
};

struct level {
	struct transaction *owner;
	uint8_t marks;
};

struct levels {
	struct level *stack; /* owned */
	size_t n, cap;
	struct buf later;      /* an enum operation in each byte */
	bool may_write;        /* false between messages: each level is read-only */
	bool is_read_only;     /* a level of this message is or was read-only */
	unsigned written;      /* levels with MARK_WROTE, in the worker's transaction so far */
	unsigned shown;        /* the connection whose temporary tables have their own names */
	bool has_undone;       /* since the reader of this has cleared it */
	bool has_lost_cursors; /* a rollback closed a cursor of another connection */
	const char *failure;   /* why the whole message has to fail; NULL: it need not */
};

void levels_done(struct levels *l);
/* The worker's transaction has ended, and with it all levels. */
void levels_clear(struct levels *l);
void levels_later(struct levels *l, enum operation op);
/* The message ends, but not the worker's transaction.  False: `later` need not be sent, because it
 * only releases savepoints, as the end of the transaction does. */
bool levels_end(struct levels *l);

/* Begins t, unless it has begun.  That needs no level. */
void levels_begin(struct transaction *t);
/* Forgets the deeds of t, as its end does. */
void levels_forget_deeds(struct transaction *t);
/* t is about to use the server: releases the levels that are in its way. */
void levels_make_way(struct levels *l, const struct transaction *t);
/* The same, and t gets the top levels. */
void levels_enter(struct levels *l, struct transaction *t);
/* Notes what happens in the top level. */
void levels_mark(struct levels *l, enum mark mark);
bool levels_has_written(const struct levels *l, const struct transaction *t);

/* Commit and rollback end t.  Its local settings are for the caller to end. */
void levels_commit(struct levels *l, struct transaction *t);
void levels_rollback(struct levels *l, struct transaction *t);
/* Rolls back a transaction that the program has left open.  The server is asked whether functions
 * have written in it. */
void levels_abandon(struct levels *l, struct transaction *t);
/* A statement of t has failed. */
void levels_fail(struct levels *l, struct transaction *t);

/* False: there are too many savepoints, or none has this name.  For the first two, t has the top
 * levels or none. */
bool levels_savepoint(struct levels *l, struct transaction *t, const char *name);
bool levels_release_to(struct levels *l, struct transaction *t, const char *name);
bool levels_rollback_to(struct levels *l, struct transaction *t, const char *name);

#endif
