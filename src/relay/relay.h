/* SPDX-License-Identifier: MIT */
/* PostgreSQL's protocol between the connections of a program and the one session in which a message
 * is handled.  Each connection sees a server of its own.  What it commits becomes part of the
 * worker's transaction.
 *
 * This is a state machine: it gets bytes and returns bytes.  It uses no descriptor and never waits,
 * and holds only a part of large results and of COPY.  After each call that is not const, write
 * what the relay has for the server and the connections, and ask again whom to read from. sockets.h
 * does that. */
#ifndef INBOXD_RELAY_RELAY_H
#define INBOXD_RELAY_RELAY_H

#include "base/buf.h"

struct relay;        /* a session with the server, and all connections of a program */
struct relay_client; /* one connection of a program */

/* Statements that the caller prepares once in a session, by PQprepare, before the first
 * relay_begin. The last one has the name NULL. */
struct relay_operation {
	const char *name, *sql;
};
extern const struct relay_operation relay_operations[];

enum isolation { ISOLATION_READ_COMMITTED, ISOLATION_REPEATABLE_READ, ISOLATION_SERIALIZABLE };
/* name: a value of default_transaction_isolation. */
enum isolation relay_isolation_of(const char *name);

/* user and database are those of the session.  Connections to others are refused.  isolation: its
 * default_transaction_isolation. */
struct relay *relay_new(const char *user, const char *database, enum isolation isolation);
void relay_free(struct relay *r); /* and all its connections */

/* Call it once with each name that PQparameterStatus knows; a value of NULL is ignored. */
void relay_set_parameter(struct relay *r, const char *name, const char *value);

/* Sets the text that ends each refusal which real commits would avoid.  It is borrowed. */
void relay_set_remedy(struct relay *r, const char *remedy);
#define RELAY_REMEDY(option) " (`" option "` has no such limit)"

/* ---- the server's errors: wire/sqlstate.c ---------------------------------------------------- */

enum relay_cause {
	RELAY_NO_ERROR, /* There is no SQLSTATE. */
	RELAY_OTHER_ERROR,
	/* A procedure commits, or a statement other than VACUUM cannot run in a transaction. */
	RELAY_NEEDS_NO_TRANSACTION,
	RELAY_VACUUM, /* VACUUM cannot run in a transaction. */
	RELAY_NO_FREEZE,
	RELAY_NEW_ENUM_VALUE, /* A new value of an enum was used before its commit. */
	RELAY_READ_ONLY,
	RELAY_NO_SEQUENCE_VALUE, /* lastval or currval has no value to return. */
	RELAY_DUPLICATE_CURSOR,
	RELAY_DUPLICATE_STATEMENT,
	RELAY_NO_CURSOR,
	RELAY_NO_STATEMENT,
	RELAY_OBJECT_IN_USE, /* A query or a cursor of the same session uses the table. */
	RELAY_DUPLICATE_KEY,
	RELAY_FOREIGN_KEY,
	RELAY_EXCLUSION,
	RELAY_SYNTAX, /* The parser has refused the text of the statement itself. */
	RELAY_LOCK_TABLE_FULL,
	RELAY_SERIALIZATION,
	RELAY_DEADLOCK,
	RELAY_NO_LOCK, /* lock_timeout or NOWAIT has ended the wait for a lock. */
	RELAY_IN_FAILED_TRANSACTION,
};

#define RELAY_NO_LOCK_SQLSTATE "55P03"
#define RELAY_NO_CONNECTION_SQLSTATE "08006"

/* Returns whether other transactions have caused the error. */
static inline bool relay_is_conflict(enum relay_cause cause)
{
	return cause == RELAY_SERIALIZATION || cause == RELAY_DEADLOCK || cause == RELAY_NO_LOCK;
}

struct relay_error {
	enum relay_cause cause;
	bool is_raised; /* The error comes from RAISE or a policy, so its SQLSTATE says little. */
	bool is_nested; /* The error comes from inside a function. */
	bool is_fatal;  /* The server ends the session. */
};

/* Classifies the body of an ErrorResponse. */
struct relay_error relay_error_of(struct bytes body);

/* Returns the cause, as far as the SQLSTATE alone tells it. */
enum relay_cause relay_cause_of(struct bytes sqlstate);

/* ---- the session is lent --------------------------------------------------------------------- */

/* What became of the worker's transaction in which the relay had the session last. */
enum previous {
	PREVIOUS_COMMITTED,
	PREVIOUS_ROLLED_BACK,
	PREVIOUS_KEPT, /* its savepoints are gone, but PostgreSQL's transaction goes on: a trial */
};

struct relay_loan {
	/* A number for the worker's open transaction.  The same number as before means the same
	 * transaction, in which savepoints of the last message may still be open.  0 means that
	 * none is open: programs may only read and change settings, in transactions of the relay's
	 * own. */
	uint64_t transaction;
	enum isolation isolation; /* of that transaction */
	enum previous previous;   /* if it is another one */
	bool is_clean; /* the worker has removed what earlier connections left; none is open now */
	/* The caller runs the message again if its level is higher than asked for, or after a
	 * conflict about locks: see session/conflict.c. */
	bool may_repeat;
	bool is_batched; /* so others may hold locks for as long as their batches take */
	/* How long a connection waits for the idle transaction of another one, before it is let in
	 * beside it.  See the report, too. */
	uint32_t patience_ms;
};
enum { RELAY_PATIENCE_MS = 250 }; /* enough for most threads */

/* From now on the session's socket belongs to the relay.  Nothing is under way on it. */
void relay_begin(struct relay *r, const struct relay_loan *loan);

/* Tells the time, on any clock that never goes back.  Call it before relay_begin, after each wait,
 * and at relay_deadline_ms at the latest, which is UINT64_MAX if nobody waits. */
void relay_tick(struct relay *r, uint64_t now_ms);
uint64_t relay_deadline_ms(const struct relay *r);

/* Takes no more messages from the connections.  When relay_is_quiet, give the session back.
 * Connections may stay: what they send waits for the next relay_begin. */
void relay_end(struct relay *r);

/* Nothing is under way at the server, and nothing is to be sent.  Before relay_end also: no
 * connection waits for an answer. */
bool relay_is_quiet(const struct relay *r);

/* The programs cannot go on in this loan: the state is not RELAY_RUNS, or one needs a higher
 * isolation level. */
bool relay_is_stopped(const struct relay *r);

bool relay_awaits_server(const struct relay *r);
/* The caller has cancelled a statement that waited for a lock.  That fails the message. */
void relay_give_up_wait(struct relay *r);

/* Lets a stopped program run its clean-up: its connections lose the session for good, and all their
 * statements but ROLLBACK fail.  End the program after RELAY_UNWIND_MS, and before relay_end. */
void relay_unwind(struct relay *r);
enum { RELAY_UNWIND_MS = 3000 };

/* While the session is not lent: a connection has sent something, or has ended. */
bool relay_is_wanted(const struct relay *r);
bool relay_is_wanted_by(const struct relay_client *c);

enum relay_state {
	RELAY_RUNS,
	/* The transaction can only be rolled back.  The session still works: end the programs, call
	 * relay_end, and wait for relay_is_quiet. */
	RELAY_FAILED,
	RELAY_LOST,  /* the session has ended */
	RELAY_ENDED, /* the worker's transaction was ended, or an answer of the server was not
			understood: end the worker */
};

/* What happened since relay_begin; complete when the session is quiet after relay_end. */
struct relay_report {
	enum relay_state state;
	/* Why the whole message must fail, and what to change: with RELAY_FAILED and RELAY_LOST. */
	const char *reason;
	char sqlstate[6];       /* of the error that ended transaction or session, or "" */
	enum relay_cause cause; /* of the same error */
	char last_error[6];     /* SQLSTATE of the last statement that failed; "" if another one
				   succeeded later */
	char routine[64];       /* of the server, which has reported that error; or "" */
	char outage[6]; /* SQLSTATE of an error that shows an outage, whatever followed; or "" */
	bool is_error_raised; /* by a function, which may name any SQLSTATE */
	bool is_error_last;   /* nothing followed that error, not even a ROLLBACK */
	unsigned savepoints;  /* that have written, in the worker's transaction so far */
	bool has_left_open;   /* a connection has written in a transaction that it did not end */
	bool has_left_failed; /* an error undid a transaction, and the program did not notice: it
				 tried to commit it, or did not end it */
	bool has_connected;   /* a program has connected, or used the session */
	bool has_executed;    /* a statement that may read or write */
	/* The program relies on something that a rollback of the worker's transaction takes back.
	 */
	bool has_changed;
	bool has_settings; /* the session has some of a connection's */
	bool has_traces;   /* something may outlive the message, unless a real commit ends it */

	/* The highest level that a transaction of the program has asked for.  If it is higher than
	 * the loan's, that connection waits, and goes on in a loan with this level. */
	enum isolation isolation;
	/* A transaction of a lower level than the loan's may have waited for another session, by a
	 * lock or a unique key, and then needs a new snapshot. */
	bool has_waited_below;
	/* For the next loan: it shrinks if the program's transactions overlap without threads. */
	uint32_t patience_ms;
};
const struct relay_report *relay_report(const struct relay *r);
/* These set report->outage if an SQLSTATE, or the body of an ErrorResponse, shows an outage. */
void relay_note_outage(struct relay_report *report, struct bytes sqlstate);
void relay_note_error(struct relay_report *report, struct bytes body);

/* The last statement of a program that has failed since relay_forget_failure, and its error, valid
 * until the next call that is not const.  False: there is none. */
bool relay_last_failure(
	const struct relay *r, struct bytes *ret_statement, struct bytes *ret_error);
void relay_forget_failure(struct relay *r);

/* ---- the connections ------------------------------------------------------------------------- */

/* A program has connected. */
struct relay_client *relay_connect(struct relay *r);
/* The connection is closed, by the program or by the caller, who does not use c any more.  What the
 * program had sent is still executed, as by any server. */
void relay_disconnect(struct relay_client *c);
/* While the session is not lent, and all connections are closed: drops what they have sent. */
void relay_forget_connections(struct relay *r);
/* The relay has ended it: write the rest, close it, and call relay_disconnect. */
bool relay_is_over(const struct relay_client *c);

/* c is a connection of the program, or NULL: that to the server. */

/* Whether to read from it now, and what was read.  False: enough is waiting, or a program must read
 * its answers first. */
bool relay_reads(const struct relay *r, const struct relay_client *c);
void relay_receive(struct relay *r, struct relay_client *c, struct bytes b);
/* What to write to it, valid until the next call that is not const, and how much was written. */
struct bytes relay_output(const struct relay *r, const struct relay_client *c);
void relay_wrote(struct relay *r, struct relay_client *c, size_t n);

/* True once for each CancelRequest that concerns the running statement: call PQcancel. */
bool relay_take_cancel(struct relay *r);

/* ---- tracing --------------------------------------------------------------------------------- */

/* Gets the text of a statement that begins, or the outcome of the last one: its command tag, or its
 * SQLSTATE and message.  The other argument is absent. */
typedef void relay_trace_fn(void *arg, struct bytes statement, struct bytes outcome);
void relay_set_trace(struct relay *r, relay_trace_fn *trace, void *arg); /* trace may be NULL */

#endif
