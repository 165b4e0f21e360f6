/* SPDX-License-Identifier: MIT */
/* Lets all connections of a program share the worker's one session with the server. */
#ifndef INBOXD_RELAY_SESSION_SESSION_H
#define INBOXD_RELAY_SESSION_SESSION_H

#include "relay/sql/sql.h"
#include "relay/wire/wire.h"

#include <uthash.h>

/* ---- own_queries.c --------------------------------------------------------------------------- */

/* An operation is one of the relay's own queries, which are prepared once in a session.  Parameters
 * and results are binary.  Texts of programs pass as bytea in the encoding of the database, so that
 * client_encoding does not matter. */
enum operation {
	OP_SAVEPOINT,
	OP_RELEASE,
	OP_UNDO,      /* Rolls back to the latest savepoint without releasing it. */
	OP_READ_ONLY, /* Makes the transaction read-only until the savepoint ends. */
	OP_IMMEDIATE, /* Runs deferred constraints and triggers. */
	OP_BEGIN,
	OP_COMMIT,
	/* OP_COUNT counts the savepoints that have written.  OP_COUNT_AGAIN repeats the count after
	 * savepoints have ended. */
	OP_COUNT,
	OP_COUNT_TABLES, /* Replaces OP_COUNT if writes inside the savepoints were undone. */
	OP_COUNT_AGAIN,

	/* The following operations leave the unnamed portal of a program alone. */
	OP_DEFER,     /* Defers all deferrable constraints. */
	OP_UNDEFER,   /* Restores the constraints that are INITIALLY IMMEDIATE. */
	OP_SET,       /* Sets $1 to $2, or to its default for NULL, if the value differs. */
	OP_FORCE,     /* Sets the setting $1 to $2, even if it has that value already. */
	OP_RESET,     /* Resets the role, and all settings that inboxd does not need. */
	OP_SEQUENCES, /* Discards the values that currval and lastval return. */
	OP_PIN,       /* Holds the session's advisory locks until the worker's transaction ends. */
	OP_UNLOCK,
	OP_GET,       /* Returns the name and the value of the setting $1. */
	OP_STAMP,     /* Returns fingerprints of the results of OP_FUNCTIONS and OP_FACTS. */
	OP_FUNCTIONS, /* Returns the name, the enum use and the source of each function. */
	OP_FACTS,     /* Returns which kinds of constraints and sequences exist. */
	OP_TEMPORARY, /* Returns the oid of each visible temporary object, and a table's name. */
	OP_CURSORS,   /* Returns the name of each cursor, and whether it is WITH HOLD. */
	/* Returns a row with 0, the number of transaction ids and track_counts.  Then it returns a
	 * struct table_use for each table that is in the array $1 or locked by the session. */
	OP_TABLES_USED,
	OP_SESSION_LOCKS, /* Returns a row for each advisory session lock.  OP_PIN comes first. */
	/* Returns the members of struct deferred_counts, and track_counts.  $1 says whether
	 * constraints that are INITIALLY IMMEDIATE count, too. */
	OP_DEFERRED_WRITES,
	OP_LOCK_TABLE, /* Returns a struct lock_counts. */
	OP_STATISTICS, /* Discards the statistics that the server keeps for a transaction. */
};

/* ---- server.c -------------------------------------------------------------------------------- */

/* An audience says who gets the server's answer to a protocol message. */
enum audience {
	AUDIENCE_PROGRAM,
	AUDIENCE_ERRORS, /* The program gets the answer only if it is an error. */
	AUDIENCE_COMMIT, /* The program gets an error, which also ends its transaction. */
	AUDIENCE_NOBODY, /* The answer is dropped; the operation must not fail. */
	/* The answers for all following audiences go to inspect.c. */
	AUDIENCE_COUNT,
	AUDIENCE_COUNT_AGAIN,
	AUDIENCE_DEFAULT,
	AUDIENCE_FOUND,
	AUDIENCE_SETTING,
	AUDIENCE_STARTUP,
	AUDIENCE_STAMP,
	AUDIENCE_FUNCTIONS,
	AUDIENCE_FACTS,
	AUDIENCE_TEMPORARY,
	AUDIENCE_CURSORS,
	AUDIENCE_BASELINE,
	AUDIENCE_TABLES_USED,
	AUDIENCE_WRITES_BEFORE,
	AUDIENCE_WRITES_AFTER,
	AUDIENCE_LOCK_TABLE,
	AUDIENCE_SESSION_LOCKS,
};

/* Returns whether the server has answered all messages.  If not, a Sync asks for the answers. */
bool server_has_answered(struct relay *r);
/* Asks the server to send the answers that it has buffered. */
void server_flush(struct relay *r);

/* Returns whether the connection may use the server now. */
bool server_has_turn(const struct relay_client *c);
/* Sends the operations of levels_later and server_close_later. */
void server_catch_up(struct relay *r);

/* Begins a message.  The caller adds the body to r->out.buf, and passes the result to wire_end. */
size_t server_begin(struct relay *r, uint8_t type, enum audience audience);
void server_send(struct relay *r, uint8_t type, struct bytes body, enum audience audience);
void server_operation(struct relay *r, enum operation op, enum audience audience);
/* Sends an operation with parameters.  A NULL pointer is SQL's NULL. */
void server_execute(struct relay *r, enum operation op, const char *const *values, uint16_t n,
	enum audience audience);
#define server_call(r, op, audience, ...)                         \
	server_execute(r, op, (const char *const[]){__VA_ARGS__}, \
		sizeof((const char *const[]){__VA_ARGS__}) / sizeof(char *), audience)
/* Sends a statement of the relay that is not prepared. */
void server_run(struct relay *r, const char *sql);
/* Sends a Sync whose ReadyForQuery the program does not get. */
void server_sync(struct relay *r);
void server_copy_fail(struct relay *r, const char *why);
/* Has the next server_catch_up close a prepared statement ('S') or a portal ('P'). */
void server_close_later(struct relay *r, char kind, const char *wire);

/* ---- tables_used.c --------------------------------------------------------------------------- */

/* In one session no transaction waits for the locks of another, and each sees what the others have
 * written.  So two transactions that are open at once must use different tables.  The server counts
 * scans and written rows for each table, and the differences tell what a statement has touched. */
enum touch {
	TOUCH_READ = 1,
	TOUCH_WROTE = 2,
	TOUCH_LOCKED = 4, /* Rows may have been locked. */
	TOUCH_SHARED = 8, /* The check of a foreign key may have locked rows. */
	TOUCH_FAILED = 16 /* The statement has failed. */
};

/* Describes a table as the server reports it, or as a transaction has used it. */
struct table_use {
	uint32_t oid;
	uint64_t scans, writes;
	bool has_write_lock, has_row_lock; /* The session has locked the table or its rows. */
	bool has_deferrable;               /* The table has deferrable constraints or triggers. */
	unsigned touches;
};

struct tables_used {
	struct table_use *tables; /* The struct owns the array, which is sorted by oid. */
	size_t n;
};

void tables_used_done(struct tables_used *f);

/* Updates one table in `counters`, the server's last report, and returns the TOUCH_… flags for its
 * use since then.  may_lock says that the statements in between may have locked rows. */
unsigned tables_used_count(
	struct tables_used *counters, const struct table_use *now, bool may_lock);
void tables_used_add(struct tables_used *f, uint32_t oid, unsigned touches);
/* Returns whether the access `touches` to a table might have had another result if the transaction
 * that has used the tables in f had a session of its own. */
bool tables_used_conflicts(const struct tables_used *f, uint32_t oid, unsigned touches);

/* Appends the OIDs of the tables as an array literal. */
void tables_used_add_oids(struct buf *text, const struct tables_used *f);

/* ---- levels.c -------------------------------------------------------------------------------- */

/* A level is a savepoint inside the worker's transaction.  It holds the transaction of a
 * connection, a single statement outside of a transaction, or what follows a SAVEPOINT of the
 * program.  The connection that uses the server owns the top levels.  A transaction has a level for
 * each of its savepoints, or no level at all; then it gets new levels when it uses the server
 * again.  Operations are collected in `later`, and sent before the next message to the server. */

/* Stands for the beginning of a transaction, or for a SAVEPOINT of the program. */
struct savepoint {
	char name[SQL_NAME_MAX]; /* The entry for the beginning of a transaction has no name. */
	/* Holds the settings that a rollback to the savepoint restores. */
	struct settings settings;
	/* Writes after the savepoint were released into a savepoint of another connection. */
	bool has_merged;
	bool was_read_only;    /* The end of the savepoint restores this mode. */
	bool has_lost_setting; /* A value that `settings` lacks was overwritten before it was read.
				*/
};

/* Records what a transaction has done, as far as other connections are concerned. */
struct deeds {
	unsigned effects;       /* Holds the EFFECT_… flags of the transaction's statements. */
	bool has_run;           /* A statement has taken the transaction's snapshot. */
	bool is_unseen;         /* The server was not asked about the last statement yet. */
	bool is_holding;        /* The transaction has writes or locks that a rollback must undo. */
	bool may_have_deferred; /* A table with deferrable checks is known to be written. */
	bool is_passed;         /* Other connections no longer wait for this transaction. */
	bool is_outdated;       /* Another connection committed what the snapshot must not see. */
	struct tables_used tables_used;
};

/* Describes the transaction of a connection as the program sees it. */
struct transaction {
	unsigned connection; /* Connections are numbered from 1. */
	char state;          /* The state is 'I' (idle), 'T' (in a transaction) or 'E' (failed). */
	bool is_read_only;
	enum isolation isolation;
	struct settings settings;
	struct deeds deeds;
	/* The transaction owns the array, which is empty until the transaction begins. */
	struct savepoint *savepoints;
	size_t n_savepoints, cap;
	bool has_levels;
};

/* Marks say what has happened in a level, which is a savepoint at the server. */
enum mark {
	MARK_WROTE = 1,
	MARK_CALLED = 2,          /* Functions may have been called, and may have written. */
	MARK_UNDONE = 4,          /* The program has rolled back to this savepoint. */
	MARK_FOREIGN = 8,         /* Another connection has written, and may have committed. */
	MARK_OPENED = 16,         /* A cursor was opened. */
	MARK_FOREIGN_OPENED = 32, /* Another connection has opened a cursor. */
};

struct level {
	struct transaction *owner;
	uint8_t marks;
};

struct levels {
	struct level *stack; /* The struct owns the array of levels. */
	size_t n, cap;
	struct buf later;  /* Queues the unsent operations, one enum operation in each byte. */
	bool may_write;    /* Programs may write during a message, but not between messages. */
	bool is_read_only; /* A savepoint of the current message is or was read-only. */
	unsigned written;  /* Counts the levels with MARK_WROTE in the worker's transaction. */
	unsigned shown;    /* Says which connection's temporary tables have their real names. */
	bool has_undone;   /* A level was rolled back since the last context_prepare. */
	/* PostgreSQL may not undo a SET CONSTRAINTS whose savepoint was released before. */
	bool has_stray_modes;
	bool has_lost_cursors; /* A rollback has closed a cursor of another connection. */
	const char *failure;   /* Says why the message must fail, or is NULL. */
};

void levels_done(struct levels *l);
/* Forgets all levels after the end of the worker's transaction. */
void levels_clear(struct levels *l);
void levels_later(struct levels *l, enum operation op);
/* Ends a message, but not the worker's transaction.  Returns false if `later` need not be sent,
 * because it only releases savepoints, which the end of the transaction does anyway. */
bool levels_end(struct levels *l);

/* Begins the program's transaction unless it has begun.  The server gets no savepoint yet. */
void levels_begin(struct transaction *t);
void levels_forget_deeds(struct transaction *t);
/* Releases the levels that keep this transaction from using the server. */
void levels_make_way(struct levels *l, const struct transaction *t);
/* Calls levels_make_way, and gives the transaction the top levels. */
void levels_enter(struct levels *l, struct transaction *t);
/* Adds a mark to the top level, which is the innermost savepoint at the server. */
void levels_mark(struct levels *l, enum mark mark);
bool levels_has_written(const struct levels *l, const struct transaction *t);

/* After levels_commit or levels_rollback, the caller must end the transaction's local settings. */
void levels_commit(struct levels *l, struct transaction *t);
void levels_rollback(struct levels *l, struct transaction *t);
/* Rolls back a transaction that the program has left open.  The server is asked whether functions
 * have written in it. */
void levels_abandon(struct levels *l, struct transaction *t);
/* Notes that a statement of the transaction has failed. */
void levels_fail(struct levels *l, struct transaction *t);

/* SAVEPOINT fails if there are too many savepoints, and RELEASE and ROLLBACK TO fail for an unknown
 * name; the functions then return false.  For SAVEPOINT and RELEASE, the transaction must have the
 * top levels or no levels. */
bool levels_savepoint(struct levels *l, struct transaction *t, const char *name);
bool levels_release_to(struct levels *l, struct transaction *t, const char *name);
bool levels_rollback_to(struct levels *l, struct transaction *t, const char *name);

/* ---- names.c --------------------------------------------------------------------------------- */

/* A hash of names holds the prepared statements, or the portals, of one connection. */
struct name {
	char *wire; /* The name at the server differs from `own` if two connections use one name. */
	struct verb verb;       /* A portal has the verb of its statement. */
	struct effects effects; /* Only the effects of a portal include called functions. */
	/* PostgreSQL computes the rows of a cursor WITH HOLD at the commit.  Between the program's
	 * commit and the worker's, `settings` has the settings of the program's commit. */
	bool is_committed, is_computed;
	struct dict settings;
	bool is_listed;       /* The server has listed the portal as a cursor. */
	struct buf parse;     /* Holds the body of the Parse message. */
	unsigned long number; /* Each connection numbers its Parse messages. */
	UT_hash_handle hh;
	size_t size;
	uint8_t own[]; /* Holds the program's name for the statement or portal. */
};

/* Returns NULL for an unknown name. */
struct name *names_find(const struct name *names, struct bytes own);
/* Adds the name unless it exists, sets its verb, and clears its effects. */
struct name *names_put(struct name **names, struct bytes own, const struct verb *v);
void names_remove(struct name **names, struct name *n);
void names_forget(struct name **names, struct bytes own); /* An unknown name is ignored. */

/* ---- temp_tables.c --------------------------------------------------------------------------- */

/* The server has one schema for the temporary tables of all connections.  So only the tables of the
 * connection that uses the server have their real names, and the others are renamed meanwhile. */
struct temp_tables {
	struct temp_table {
		uint32_t oid;
		char on_commit; /* Holds a letter ON_COMMIT_…, or '?' if the action is unknown. */
		bool is_absent; /* The table is dropped, but a rollback may bring it back. */
	} *tables;
	size_t n;
	bool is_used; /* The connection has had a temporary object of any kind. */
};

/* Lists the tables whose ON COMMIT action is pending.  Each OID has a comma in front. */
struct commit_actions {
	struct buf delete_rows, drop;
};

void temp_tables_done(struct temp_tables *t);

/* After temp_tables_begin_list, call temp_tables_note for each table that the server lists.
 * `created` is the member `tables` of struct effects. */
void temp_tables_begin_list(struct temp_tables *t);
void temp_tables_note(
	struct temp_tables *t, uint32_t oid, const char *name, const struct dict *created);
void temp_tables_rollback(struct temp_tables *t);

/* Collects the ON COMMIT actions of a commit.  Returns false if a table's action is unknown. */
bool temp_tables_commit(struct temp_tables *t, struct commit_actions *actions);

/* Appends the statement that executes the pending ON COMMIT actions, and forgets them. */
void temp_tables_add_actions(struct buf *sql, struct commit_actions *actions);
void temp_tables_forget_actions(struct commit_actions *actions);

/* Appends the statement that hides the tables of the connection with the number `shown`, and shows
 * those of `wanted`.  It drops the tables of all connections that are not in `open`, a list like
 * ",1,4". */
void temp_tables_add_switch(struct buf *sql, unsigned shown, unsigned wanted, const char *open);

/* ---- inspect.c ------------------------------------------------------------------------------- */

/* An inspection asks the server what the statements of a program have really done. */

/* Queues the inspections that must follow a statement with these effects. */
void inspect_expect(struct relay *r, const struct effects *e);
/* Notes that the statement has failed, and so has left no settings and no tables. */
void inspect_after_failure(struct relay *r);
bool inspect_is_due(const struct relay *r);
/* Returns whether all inspections are answered.  If not, c gets the server and sends them. */
bool inspect_settle(struct relay_client *c);
/* Notes a statement that may only have created a function.  A script may have thousands of these,
 * so only inspect_settle_functions reads the catalog, before a statement that may call a
 * function. */
void inspect_note_declaration(struct relay *r);
bool inspect_settle_functions(struct relay_client *c);

/* inspect_catalog, inspect_default, inspect_baseline and inspect_session_locks send their queries
 * at once. */

/* Asks whether the catalog has changed, unless the last answer is recent. */
void inspect_catalog(struct relay *r);
/* Asks for the value that a setting has before any connection changes it, unless that is known. */
void inspect_default(struct relay *r, const char *name);
/* Asks for the counters of the tables, so that the next transaction starts from them. */
void inspect_baseline(struct relay *r);
/* Asks whether the session still has advisory locks.  inspect_settle must follow. */
void inspect_session_locks(struct relay *r);

/* Takes a message, or a piece of a message, with which the server answers an inspection. */
void inspect_take(struct relay *r, enum audience audience, const struct message *m);
void inspect_done(struct relay *r);

/* ---- context_switch.c ------------------------------------------------------------------------ */

/* A connection's context is what it would find in a session of its own: its settings, role,
 * temporary tables and values of sequences, and nothing that a commit or a closed connection should
 * have ended.  These functions give the one real session that context. */

/* Chooses the settings for the next statement.  `cursor` is NULL unless the statement uses one. */
void context_choose(struct relay_client *c, const struct name *cursor);
/* Returns whether the server has the connection's context for a statement with these effects. */
bool context_is_ready(const struct relay_client *c, const struct effects *e);
/* Gives the server the connection's context, or fails the message.  The server must have answered
 * all statements of programs, and levels_make_way must have run. */
void context_prepare(struct relay_client *c, const struct effects *e);

/* Executes DISCARD TEMP for this connection alone, which must have the server. */
void context_drop_temporary(struct relay_client *c);

/* Applies the program's COMMIT to its cursors, settings, temporary tables and advisory locks. */
void context_commit(struct relay_client *c);
/* Ends the context, outside a transaction, when the connection closes or sends DISCARD ALL. */
void context_discard(struct relay_client *c);

/* context_end_transaction notes that the worker's transaction has ended, and context_forget that
 * the worker has cleaned the session. */
void context_end_transaction(struct relay *r, enum previous previous);
void context_forget(struct relay *r);
/* When the worker lends its session, sends what the server can do while the program starts. */
void context_take(struct relay *r);
/* Sends what the worker and libpq need before they get the session back. */
void context_give_back(struct relay *r);

void context_done(struct relay *r);

/* ---- turns.c --------------------------------------------------------------------------------- */

/* Transactions that have written or locked something run one after the other, so threads get what
 * locks would give them.  But a program may wait for one connection before it goes on with the
 * other.  So when a transaction stays idle, the next one is let in beside it.  From then on the
 * server is asked after each statement whether the two have used the same table. */

/* Lets c use the server, with its context and its savepoints, for a statement with the effects e.
 * `e` is NULL for a message that executes nothing, and `cursor` is NULL unless the statement uses
 * one.  Returns false if the caller must try again later. */
bool turns_admit(struct relay_client *c, const struct effects *e, const struct name *cursor);

/* Notes that the connection has sent something for which PostgreSQL takes a snapshot. */
void turns_note_snapshot(struct relay_client *c);
/* Notes that the admitted connection sends its statement.  is_query comes from struct verb. */
void turns_note(struct relay_client *c, const struct effects *e, bool is_query);

/* ---- deferred.c ------------------------------------------------------------------------------ */

/* DEFERRED_UNIQUE includes exclusion constraints. */
enum deferred_kind { DEFERRED_TRIGGER, DEFERRED_FOREIGN_KEY, DEFERRED_UNIQUE, DEFERRED_KINDS };

struct deferred_counts {
	uint64_t n_writes[DEFERRED_KINDS];
	uint64_t n_sequence_reads;
};

/* Describes the latest OP_IMMEDIATE that was watched. */
struct deferred {
	bool is_due;        /* The writes must be counted again. */
	bool has_set_modes; /* SET CONSTRAINTS may have deferred any deferrable constraint. */
	bool matters[DEFERRED_KINDS];
	struct deferred_counts before; /* Holds the counts from before OP_IMMEDIATE. */
};

/* Returns whether the commit of the connection may run a trigger that writes. */
bool deferred_may_chain(const struct relay_client *c);
/* Counts the writes before OP_IMMEDIATE.  `e` has the effects of deferred triggers. */
void deferred_watch(struct relay_client *c, const struct effects *e);
void deferred_ask(struct relay *r, enum audience audience);
/* Notes the error of OP_IMMEDIATE. */
void deferred_note_error(struct relay *r, struct relay_error e);
/* Takes the counts from after OP_IMMEDIATE, and may undo it or fail the message. */
void deferred_compare(struct relay *r, const struct deferred_counts *after);

/* ---- lock_table.c ---------------------------------------------------------------------------- */

/* All members are zero when the worker's transaction begins. */
struct lock_table {
	bool is_due;
	uint64_t work, most_work; /* The locks are counted again when `work` reaches most_work. */
	uint64_t n_own;           /* The session had so many locks at the last count. */
};

struct lock_counts {
	uint64_t n_own, n_all; /* The session, and all sessions, have locked so many objects. */
	uint64_t share, size;  /* The table has `share` entries for each of max_connections. */
};

extern const char lock_table_is_full[];

/* Notes the EFFECT_… flags of a statement, before they are added to those of its transaction. */
void lock_table_note(struct relay_client *c, unsigned effects);
/* Makes a count due if the connection begins a transaction after enough work. */
void lock_table_ask_for_count(struct relay_client *c);
/* Takes a count, and may fail the message. */
void lock_table_judge(struct relay *r, const struct lock_counts *now);

/* ---- conflict.c ------------------------------------------------------------------------------ */

/* The worker's transaction keeps its snapshot and its locks beyond the commits of the program, and
 * has time limits that the program has not set.  A program that got the resulting errors could not
 * fix them by trying again, and its framework would record them as the end of the message.  So the
 * message fails as a whole, and the caller runs it again. */

/* Returns whether the server's latest error is a conflict that the program must not see. */
bool conflict_fails_message(const struct relay *r, struct relay_error e);

#endif
