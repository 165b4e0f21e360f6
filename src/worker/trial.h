/* SPDX-License-Identifier: MIT */
/* A worker that commits nothing.  Messages run one after the other, by the same code as in service.
 * Each sees the effects of those before it, and at the end all is rolled back. */
#ifndef INBOXD_WORKER_TRIAL_H
#define INBOXD_WORKER_TRIAL_H

#include "stats/stats.h"
#include "host/handlers.h"
#include "inbox/inbox.h"
#include "ipc/outcome.h"
#include "message/message.h"

struct trial;

/* Loads the copies, and connects.  A handler may end this process or never return;
 * STATS_handler_until_ms in slot says how long it may run.  NULL: see errors (of options, in the
 * form of config_load) or err.  Only once in a process. */
struct trial *trial_begin(const struct config_consumer *consumer, struct handler_copies *copies,
	struct stats_slot *slot, struct buf *errors, struct err *err);
void trial_end(struct trial *t); /* NULL is fine */

/* These are the two steps of trial_begin.  trial_load opens no handler, so no program starts.
 * trial_connect also chooses the session in which this message will run. */
struct trial *trial_load(const struct config_consumer *consumer, struct handler_copies *copies,
	struct stats_slot *slot, struct buf *errors, struct err *err);
enum rc trial_connect(struct trial *t, const struct message *m, struct err *err) MUST_CHECK;
/* Rolls back all messages, and so releases their locks.  Only queries may follow. */
void trial_roll_back(struct trial *t);

/* Returns whether any route runs a program. */
bool trial_has_programs(const struct trial *t);
/* Sets the hooks of all hosts that trace statements, count, and take the output. */
void trial_trace(struct trial *t, const struct host_hooks *tracing);
/* See db_conn_keep_deferred.  The trial must be connected. */
void trial_keep_deferred(struct trial *t);
/* Whether the handler of this message has perform. */
bool trial_has_effect_outside(struct trial *t, const struct message *m);

enum trial_outcome {
	TRIAL_LOST,
	TRIAL_DONE,
	TRIAL_UNPROTECTED, /* done, but the work of a program went around the transaction */
	TRIAL_RETRY,
	TRIAL_WAIT,
	TRIAL_REJECT,
	TRIAL_EXPIRED,
	TRIAL_UNRESOLVED,
	TRIAL_DUPLICATE,
	TRIAL_MISMATCH,
	TRIAL_PARKED, /* the same message was parked before */
	TRIAL_STALE,
	TRIAL_BEHIND,
	TRIAL_BUSY,
	TRIAL_CRASHED,
	TRIAL_IGNORED,
	TRIAL_NO_ROUTE,
	TRIAL_DELAYED,
};
enum trial_outcome trial_outcome_of(enum outcome v, const struct inbox_trace *trace);
/* As users see it and expect it. */
const char *trial_outcome_name(enum trial_outcome outcome);

/* Runs one message, and calls `say` with its properties and results. */
typedef void trial_say_fn(void *arg, const char *name, struct bytes value);
enum trial_outcome trial_run(
	struct trial *t, const struct message *m, trial_say_fn *say, void *arg);

/* What a parked message has besides its content. */
struct trial_parked {
	uint32_t attempts;   /* before the next one */
	int64_t revision;    /* see struct host_item */
	bool was_accepted;   /* see struct job */
	bool has_effect;     /* An outside call may have happened, so only handle runs, */
	struct bytes result; /* with this result of the call. */
};
/* Returns whether the message goes to a plugin with perform, whose handle makes no outside call. */
bool trial_can_skip_call(struct trial *t, const struct message *m);
/* Where that is so, trial_run does not call perform, and handle gets this result.  NULL ends that.
 */
void trial_skip_call(struct trial *t, const struct bytes *result);
/* The same as trial_run for a parked message.  It claims neither key nor entity, and leaves its row
 * alone.  So it runs in any state, and no daemon has to wait for these. */
enum trial_outcome trial_run_parked(struct trial *t, const struct message *m,
	const struct trial_parked *parked, trial_say_fn *say, void *arg);

/* Whether work of the last message went around the transaction, whatever its outcome. */
bool trial_was_unprotected(const struct trial *t);
/* Returns whether the last message, which is done, may have worked outside of its transaction. */
bool trial_may_have_bypassed(const struct trial *t, bool has_statements);

/* Appends values with "|" between columns, and a line feed between rows. */
void trial_add_rows(struct buf *out, const struct db_result *rows);
/* Runs a query after the messages, and appends its values so. */
enum rc trial_query(struct trial *t, const char *sql, struct buf *ret, struct err *err) MUST_CHECK;
/* Runs a query of our own, with the schema in place of "@".  The caller frees the result. */
enum rc trial_inspect(struct trial *t, const char *sql, size_t n, const struct db_value *args,
	struct db_result **ret, struct err *err) MUST_CHECK;
enum rc trial_inspect_binary(struct trial *t, const char *sql, size_t n,
	const struct db_value *args, struct db_result **ret, struct err *err) MUST_CHECK;
/* Runs a statement whose effect the next messages see, until all is rolled back. */
enum rc trial_change(struct trial *t, const char *sql, struct err *err) MUST_CHECK;
/* Returns the version of the handler that was loaded from the copy with this index, or NULL. */
const char *trial_version(const struct trial *t, size_t file);

#endif
