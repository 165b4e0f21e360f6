/* SPDX-License-Identifier: MIT */
/* Private to src/relay/: the state of the relay and of its connections.
 *
 * Two rules hold it together.  First, the server answers in the order of what was sent: `awaited`
 * has an entry for each message.  The relay's own answers, and the next step of a task, wait until
 * nothing is awaited.  Second, after an error the server's transaction is repaired at once
 * (levels.c), so that the next connection finds it healthy. */
#ifndef INBOXD_RELAY_INTERNAL_H
#define INBOXD_RELAY_INTERNAL_H

#include "relay/session/session.h"

#include <limits.h>
#include <stdio.h>
#include <utlist.h>

enum {
	IN_MAX = 64 << 10, /* no more is read if this is waiting and has a complete message */
	OUT_MAX = 1 << 20, /* no more is read for an output that holds this */
};

struct awaited {
	uint8_t type; /* of the message that was sent */
	uint8_t audience;
};

/* The settings that the server has. */
struct server_settings {
	struct dict reported; /* by ParameterStatus, to a connection that has set nothing */
	struct dict defaults; /* for each name that a connection may have set: its value before */
	struct dict applied;  /* the values that differ from these, if is_known */
	bool is_known;
	bool has_locals; /* a commit may change them */
	/* It may have settings with unknown names that belong to no connection any more. */
	bool has_stray_locals, has_strays;
	bool has_reset; /* in the worker's transaction */
};

struct catalog {
	/* When a stamp changes, the call graph or the facts below are read again. */
	struct buf function_stamp, fact_stamp;
	bool needs_functions, needs_facts;

	bool has_deferred;          /* Some constraints are INITIALLY DEFERRED. */
	bool has_deferred_triggers; /* Some of these run functions of the user. */
	bool has_cached_sequences;
	bool has_immediate; /* Some deferrable constraints are INITIALLY IMMEDIATE. */
	bool is_ambiguous;  /* One of these has the name of a deferred constraint. */
};

/* What the server is to be asked, and what is kept for its answers: see inspect.c. */
struct inspect {
	struct effects due, asked;
	bool are_tables_due;
	bool has_new_functions;
	bool is_waiting;
	bool has_failed; /* the statement before OP_TABLES_USED */
	bool is_holding; /* the tables are those of a transaction that has written or locked */
	struct tables_used counts; /* see tables_used_count */
	uint64_t stamp_asked_ms, stamp_due_ms;
	bool has_created; /* in the worker's transaction, so a rollback may change the catalog */
	unsigned long n_written; /* savepoints, as OP_COUNT answered */
	struct buf row;          /* the pieces of a DataRow */
};

/* What PostgreSQL does at a commit, and the server has not done yet.  It is done before the next
 * statement, unless the real commit comes first. */
struct after_commit {
	struct commit_actions tables;
	bool has_modes;       /* SET CONSTRAINTS is in force */
	bool has_set_modes;   /* at any time in the worker's transaction */
	const char *obstacle; /* why it cannot be done; NULL: it can */
};

/* All advisory locks of the server belong to one connection at a time. */
struct advisory {
	struct relay_client *owner; /* of locks for the session; NULL: there are none */
	bool is_seen;               /* the server was asked whether it still has some */
	bool is_pinned;             /* see OP_PIN */
	bool has_strays;            /* of a connection that is closed */
};

/* Whose values currval and lastval return.  The worker takes some when it registers and parks. */
#define SEQUENCES_OF_WORKER UINT_MAX
struct sequences {
	unsigned connection; /* 0: there are none; SEQUENCES_OF_WORKER */
	bool is_closed;      /* that connection, and so its caches are of no use */
	bool is_mixed;       /* with those of others */
	bool is_asked;       /* a program has used one of the two functions */
};

struct relay {
	char *user, *database;
	enum isolation isolation; /* of the session, by default */
	struct relay_loan loan;   /* the relay lowers its patience */
	uint64_t now_ms;
	bool is_lent;   /* from relay_begin until the session can be given back */
	bool is_ending; /* since relay_end */
	bool is_open;   /* between messages: the relay has begun a transaction of its own */
	bool has_cancel;
	bool is_unwinding; /* This holds from relay_unwind to relay_end. */
	struct relay_report report;
	char reason[400];   /* Holds the reason of the report. */
	const char *remedy; /* See relay_set_remedy. */
	struct levels levels;
	struct buf closing; /* names to close at the server: 'S' or 'P', the name, NUL */

	struct catalog catalog;
	struct call_graph call_graph;
	struct inspect inspect;
	struct server_settings settings;
	struct after_commit after_commit;
	struct deferred deferred;
	struct lock_table lock_table;
	struct advisory advisory;
	struct sequences sequences;
	bool has_temporary;      /* objects, perhaps */
	unsigned shown_before;   /* levels.shown when the worker's transaction began */
	unsigned n_transactions; /* of programs, in the worker's transaction */
	bool is_first_loan;      /* with any of these */
	bool has_had_several;    /* connections at once */
	bool has_locked_below;   /* a transaction with a lower level than the loan's takes locks */

	struct wire in;
	struct queue out;
	struct queue awaited; /* of struct awaited */
	size_t n_answered;    /* messages that have left awaited */
	struct last_failure failed;
	bool is_synced;  /* the last message was a Sync or a Query */
	bool is_flushed; /* a Flush was sent behind the last message */

	struct relay_client *clients;       /* utlist */
	struct relay_client *turn;          /* the only one whose messages go to the server now */
	struct relay_client *unnamed_owner; /* the server has its unnamed statement */
	struct relay_client *last_user;     /* of the server, which has its state */
	unsigned n_connections;             /* so far */
	unsigned n_renamed;                 /* prepared statements, so far */

	relay_trace_fn *trace;
	void *trace_arg;
};

enum phase { PHASE_START, PHASE_RUNS, PHASE_UNWINDS, PHASE_OVER };

enum task { /* what takes a connection several steps */
	TASK_NONE,
	TASK_SETTINGS, /* those of its startup packet */
	TASK_QUERY,    /* the statements of a simple Query */
	TASK_END,      /* the end of a transaction or statement, up to ReadyForQuery */
};

struct relay_client {
	struct relay *relay;
	struct relay_client *prev, *next;
	uint8_t key[8]; /* of BackendKeyData and CancelRequest */
	enum phase phase;
	enum task task;
	bool is_leaving; /* no more messages are taken from it */
	bool is_gone;    /* closed: what it had sent is still executed */
	struct wire in;
	struct queue out;

	struct dict startup; /* the settings of its startup packet */
	struct dict told;    /* its settings at the last ReadyForQuery */

	struct transaction transaction;
	struct dict wanted; /* the settings for its next statement */
	struct temp_tables temporary;
	/* The server cannot settle doubts after another connection has had its own settings. */
	enum { DOUBTS_OPEN, DOUBTS_OVERWRITTEN, DOUBTS_COMMITTED } doubts;
	bool has_sequences, has_lost_sequences; /* values for currval and lastval */
	uint64_t active_ms;                     /* when it last used the server */
	uint64_t waits_since_ms;
	uint64_t waits_until_ms; /* for another connection; 0: it does not wait */

	struct name *statements, *portals;
	unsigned long n_parses, n_parsed; /* sent to the server, and answered */
	struct buf tag; /* a CommandComplete that waits until deferred constraints have run */

	struct buf query;   /* text of a simple Query */
	size_t query_at;    /* where the next step begins */
	size_t query_begin; /* where the text began that is at the server */

	bool is_standard; /* standard_conforming_strings when that Query came */
	bool is_traced;   /* the statement at query_at was traced */
	bool has_failed;  /* since the last ReadyForQuery */
	bool is_skipping; /* ignores messages up to the next Sync */
	bool is_copying;  /* the server takes CopyData */
	bool may_copy;    /* a COPY was sent, perhaps from the program */
	bool is_checked;  /* deferred constraints have run after its last statement */

	bool has_committed;   /* The current Query has committed a write. */
	bool is_in_series;    /* A request has come since the last ReadyForQuery. */
	bool is_rolling_back; /* In PHASE_UNWINDS, the current statement is ROLLBACK. */
};

/* The message cannot have the result that it would have on a server of its own. */
static inline void fail_message(struct relay *r, const char *reason)
{
	if (r->report.state != RELAY_RUNS)
		return;
	r->report.state = RELAY_FAILED;
	(void)snprintf(r->reason, sizeof r->reason, "%s%s", reason, r->remedy);
	r->report.reason = r->reason;
}

static inline bool server_is_awaited(const struct relay *r)
{
	return queue_size(&r->awaited) != 0;
}

/* The value of a setting that the server reports, for this connection; NULL: it reports none. */
static inline const char *reported_value(const struct relay_client *c, const char *name)
{
	const char *own = dict_get(&c->transaction.settings.current, name);
	return own != NULL ? own : dict_get(&c->relay->settings.reported, name);
}

/* Whether the open transaction of another connection has written or locked something. */
static inline bool is_overlapping(const struct relay_client *c)
{
	const struct relay_client *other;
	DL_FOREACH (c->relay->clients, other) {
		if (other != c && other->transaction.deeds.is_holding)
			return true;
	}
	return false;
}

/* The messages that are sent from now on belong to this statement. */
static inline void note_statement(struct relay *r, struct bytes text)
{
	const size_t n_awaited = queue_size(&r->awaited) / sizeof(struct awaited);
	last_failure_note_statement(&r->failed, r->n_answered, r->n_answered + n_awaited, text);
}

static inline void call_trace(struct relay *r, struct bytes statement, struct bytes outcome)
{
	if (r->trace != NULL)
		r->trace(r->trace_arg, statement, outcome);
}

static inline enum wire_next next_message(const struct relay_client *c, struct message *ret)
{
	return wire_next(&c->in, c->phase == PHASE_START ? NULL : "d", ret);
}

#endif
