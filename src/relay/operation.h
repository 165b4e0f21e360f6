/* SPDX-License-Identifier: MIT */
/* The statements that the relay itself has the server execute.  They are prepared once in a
 * session.  Parameters and results are binary; texts of programs pass as bytea in the encoding of
 * the database, so that client_encoding does not matter. */
#ifndef INBOXD_RELAY_OPERATION_H
#define INBOXD_RELAY_OPERATION_H

enum operation {
	OP_SAVEPOINT,
	OP_RELEASE,
	OP_UNDO,      /* ROLLBACK TO the savepoint, which stays */
	OP_READ_ONLY, /* until the savepoint ends */
	OP_IMMEDIATE, /* runs deferred constraints and triggers */
	OP_BEGIN,
	OP_COMMIT,
	/* These count the savepoints that have written: before levels end that may have, and again
	 * afterwards. */
	OP_COUNT,
	OP_COUNT_TABLES, /* the same if writes inside of them were undone */
	OP_COUNT_AGAIN,

	/* The following ones leave the unnamed portal of a program alone. */
	OP_DEFER,     /* all deferrable constraints */
	OP_UNDEFER,   /* those that are INITIALLY IMMEDIATE */
	OP_SET,       /* name, value or NULL for its default; only if it has another value */
	OP_FORCE,     /* name, value */
	OP_RESET,     /* all settings and the role, except those that inboxd needs */
	OP_SEQUENCES, /* forgets what currval and lastval return */
	OP_PIN, /* holds the advisory locks of the session until the worker's transaction ends */
	OP_UNLOCK,
	OP_GET,       /* name → name, value */
	OP_STAMP,     /* → two texts that change with the answers to the next two */
	OP_FUNCTIONS, /* → name, enum use, source */
	OP_FACTS,     /* → the members of struct catalog from has_deferred on */
	OP_TEMPORARY, /* → oid, name of a table or NULL; for each temporary object that is shown */
	OP_CURSORS,   /* → name, whether it is WITH HOLD */
	/* OIDs → first 0, the number of transaction ids, whether the server counts; then the
	 * members of struct table_use for these tables, and for all that the session has locked */
	OP_FOOTPRINT,
	OP_SESSION_LOCKS, /* behind OP_PIN → a row for each advisory lock of the session */
};

#endif
