/* SPDX-License-Identifier: MIT */
/* Calls the entries of a handler, and gives it the functions of struct inboxd_host. */
#ifndef INBOXD_HOST_HOST_H
#define INBOXD_HOST_HOST_H

#include "base/err.h"
#include "config/config.h"
#include "db/db.h"
#include "message/cause.h"
#include "host/attached.h"
#include "host/effect.h"
#include "host/load/loader.h"
#include "host/api/tickets.h"
#include "message/source.h"
#include "plugin/capture.h"

enum host_outcome {
	HOST_DONE = INBOXD_DONE,
	HOST_RETRY = INBOXD_RETRY,
	HOST_REJECT = INBOXD_REJECT,
	HOST_BROKEN,  /* unknown result, or the handler ended the transaction: never run again */
	HOST_NOT_RUN, /* see before_entry and only_joins */
};

/* One message for the handler, and its outcome, which host_handle and host_collect_results set. */
struct host_item {
	const struct config_route *route; /* NULL: the one that is chosen */
	const struct source_message *message;
	struct bytes key; /* as claimed; empty without one */
	uint32_t attempt; /* attempts before this one */
	int64_t revision; /* of its idempotency key; 0 for all but corrections */

	struct bytes present_key;      /* See resend_add_header. */
	const struct replayed *replay; /* NULL: it is not replayed */
	int64_t uid;                   /* See struct cause. */

	enum host_outcome outcome;
	bool is_duplicate, is_mismatch; /* as the handler says, by its own key */
	bool is_again;       /* with HOST_RETRY: reconcile says that the effect has not happened */
	bool is_repeated;    /* with HOST_RETRY: the handler has called repeat */
	bool is_lock_wait;   /* with HOST_RETRY: the worker has seen that a lock was the cause */
	bool is_held_back;   /* with HOST_RETRY: the handler has called hold_back */
	bool waits;          /* with HOST_RETRY: the handler has called wait */
	bool spares_breaker; /* The handler has called spare_breaker. */
	bool blames_handler; /* The handler has called blame_handler. */
	bool has_bypassed;   /* With HOST_REJECT: the consumer is to be paused. */
	bool is_least_delay; /* the configured delay holds if it is longer than delay_ms */
	bool is_too_large;   /* it has asked for a body that unpacks beyond the limit */
	bool is_suspended;   /* host_resume is due after its commit */
	struct err err;      /* why it is not HOST_DONE; err_words goes with the message */
	uint64_t delay_ms;   /* wanted by the handler; 0: as configured */
	struct bytes result; /* borrowed until the next host_handle; NULL: none */
	const char *content_type; /* of result */
	/* Borrowed likewise: see unprotected and warn.  NULL: nothing. */
	const char *unprotected, *warning;
	const char *wait_name;    /* borrowed likewise; NULL: the handler has given none */
	struct attached attached; /* borrowed until the host gets other messages */

	/* The caller sets the effect for a handler with perform, and the call with follows_calls.
	 */
	struct effect *effect;
	const struct host_item *call;
};

/* Returns the item of a handler that has passed this failure on. */
static inline struct host_item host_item_of_failure(const struct err *failure)
{
	return (struct host_item){
		.outcome = failure->rc == RC_REJECT ? HOST_REJECT : HOST_RETRY, .err = *failure};
}

/* A call of perform or reconcile that has no transaction.  It must not be moved. */
struct host_call {
	struct host_item item;
	struct inboxd_ticket ticket;
	char *texts[7];                 /* owned; those of item */
	bool (*acknowledge)(void *arg); /* Only host_run_real needs these two. */
	void *arg;
};

/* What a handler has asked for by hold_back. */
struct host_hold {
	uint64_t least_ms;
	char reason[160];
};

/* How host_handle and host_perform run the messages of one try.  Each member may be 0. */
struct host_try {
	/* This is called before handle and handle_batch.  After false, this message and those after
	 * it do not run; the first one runs all the same. */
	bool (*before_entry)(void *arg);
	void *arg;
	const char *cause;  /* The claim has set inboxd.cause to this already. */
	bool is_one_by_one; /* The host calls handle, not handle_batch, and joins no statements. */
	bool has_passed;    /* The messages did not fail in the last try; a later one did. */
	bool is_mixed;      /* The messages may have different handlers. */
	bool follows_calls; /* The calls of a handler with perform are over; only handle is due. */
	bool only_joins;    /* The messages share the transaction by SHARING_JOINS. */
};

typedef int32_t host_entry_fn(const struct inboxd_host *host, struct inboxd_call *call);

/* Functions of the caller.  All may be 0 and may change between two calls. */
struct host_hooks {
	/* Called after each entry, before the session is used again. */
	void (*after_entry)(void *arg);
	/* Called before the host sends statements that it has kept back, also during an entry. */
	void (*before_sending)(void *arg);
	void *after_entry_arg; /* for both */
	/* Called before each statement of the handler is sent, with its n parameters (0 for COPY);
	 * then with its result or error, in the same order (both NULL: a COPY that succeeded).
	 * Statements that the server skips after an error have no result. */
	void (*trace)(void *arg, const char *sql, size_t n, const struct db_value *args);
	void (*trace_result)(void *arg, const struct db_result *result, const struct err *err);
	void *trace_arg;
	/* Adds n to a counter of a handler.  Each counter is announced with 0 before open. */
	void (*count)(void *arg, const struct inboxd_counter *counter, uint64_t n);
	void *count_arg;
	struct capture *output;  /* The worker's standard output and error are captured here. */
	uint32_t worker;         /* The workers of a consumer are numbered from 0. */
	struct buf *application; /* A check receives here what a program says about itself. */
	struct buf *warnings;    /* It also receives those of open, each with a NUL behind it. */
	/* In a test: returns what runs in place of a callback with an outside effect, or NULL.
	 * `which` is INBOXD_HAS_PERFORM, _RECONCILE or _AFTER_COMMIT. */
	host_entry_fn *(*stand_in)(const struct config_route *route, int which);
};

/* What the handler of a route can do, and what it needs.  Constant after host_check, which may omit
 * entries. */
struct handler_traits {
	uint32_t entry; /* Is the route's index in the handler's `routes`, or 0. */
	bool has_batch; /* it has handle_batch, and the consumer's order allows calling it */
	bool has_perform, has_reconcile, has_collect, has_after_commit;
	/* It uses the raw connection: the caller makes a COMMIT of its own fail. */
	bool uses_conn;
	/* It lets no COMMIT through: messages share transactions, and programs use its session.
	 * Implies uses_conn. */
	bool holds_transaction;
	/* It runs programs, or links libpq although it does not use our connection. */
	bool may_bypass;
};

/* Returns whether a handler calls an endpoint, runs a program, or acts after the commit. */
static inline bool handler_acts_outside(const struct handler_traits *t)
{
	return t->has_perform || t->has_after_commit || t->holds_transaction;
}

/* What happened in one transaction.  host_handle and host_perform write all of it, whatever they
 * return.  host_collect_results writes all of it again; only failed and suspects_join can differ
 * then.  Nothing later changes these facts: not a failed COMMIT, a rollback, or a reset or loss of
 * the session.  So the last report is valid until the next try.  For a try in which the handler
 * does not run, the caller zeroes it. */
struct host_report {
	size_t failed;        /* index of the item to blame; the number of items: no single one */
	bool has_ended_batch; /* the last message that ran has called end_batch */
	/* The failure may be that of a joined statement whose table has changed.  Then the error
	 * must not decide an outcome: try again with is_one_by_one.  Never for an error of COMMIT.
	 */
	bool suspects_join;
	size_t joined_rows; /* rows that shared a statement with others */
};

struct host;

/* A host has the handlers that use one session.  handler and route are
 * borrowed for its life. */
struct host *host_new(const struct inboxd_handler *handler, const struct config_route *route);
/* Whether a handler can share its host with others. */
bool host_can_share(const struct inboxd_handler *handler);
/* Adds the plugin of another route, and chooses it. */
void host_add(
	struct host *h, const struct inboxd_handler *handler, const struct config_route *route);
/* The functions below are about the handler of this route from now on, unless they say otherwise.
 * host_handle leaves the route of one of its items chosen. */
void host_choose(struct host *h, const struct config_route *route);
const struct config_route *host_route(const struct host *h);
void host_free(struct host *h);
struct host_hooks *host_hooks(struct host *h);
/* Valid for the host's life. */
const struct handler_traits *host_traits(const struct host *h);
const struct handler_traits *host_traits_of(const struct host *h, const struct config_route *route);

/* Reads the options by the handler's table and runs `check`.  Errors are added to errors in the
 * form of config_load.  RC_OK or RC_FATAL. */
enum rc host_check(struct host *h, struct buf *errors) MUST_CHECK;
/* Whether the handler's table has an option of the type INBOXD_SECRET. */
bool host_has_secrets(const struct host *h);

/* Runs `open` of all handlers on a fresh session, outside a transaction; db is borrowed until
 * host_close. RC_FATAL, or RC_UNAVAILABLE when a later try may succeed, with what the handler or
 * the server said; errors (may be NULL) as above. */
enum rc host_open(
	struct host *h, struct db_conn *db, struct buf *errors, struct err *err) MUST_CHECK;
/* After host_open has failed: the route of the handler that it failed for. */
const struct config_route *host_failed_route(const struct host *h);
/* The *ret_n descriptors that the handler watches. */
const int *host_watched(const struct host *h, size_t *ret_n);
/* Runs `idle`, outside a transaction, when one of them is readable.  After an error the session
 * must be closed. */
enum rc host_idle(struct host *h, struct err *err) MUST_CHECK;
/* Runs `after_commit`, which the handler must have, outside a transaction. */
enum rc host_after_commit(struct host *h, struct host_item *item, struct err *err) MUST_CHECK;
/* Runs `resume` in a transaction, like host_handle. */
enum rc host_resume(struct host *h, struct host_item *item, struct err *err) MUST_CHECK;
/* Runs `close` of each handler whose `open` was called, even if that failed.  One that has calls in
 * flight stays open, for the next session. */
void host_close(struct host *h);

/* Whether a statement that the handler has prepared now has parameters of other types.  Outside a
 * transaction; takes a few round trips. */
bool host_has_changed_types(struct host *h);

/* Runs the handler for items inside the open transaction: handle for one; handle_batch, or handle
 * for each in order, for several.  Statements that the caller queued before, and statements that
 * the handler queued, may still be without a result: the outcomes are final only after
 * host_collect_results.
 *
 * RC_OK: each item has an outcome: HOST_DONE, HOST_NOT_RUN, or, after handle_batch, HOST_RETRY or
 * HOST_REJECT for items for which nothing was written; the others may commit without them.
 *
 * RC_RETRY: the transaction must be rolled back.  items[ret->failed] has the outcome and the
 * reason, and all items up to it were started; HOST_DONE means that retry.sqlstates says done of
 * the error in err.  ret->failed == n: no single item is to blame (err has the reason), run each by
 * itself. The caller passes over the statements without result (db_sync, db_sync_end).
 *
 * RC_UNAVAILABLE: the session is lost, or the server lacks something; err. */
enum rc host_handle(struct host *h, struct host_item *items, size_t n, const struct host_try *how,
	struct host_report *ret, struct err *err) MUST_CHECK;

/* The same for a handler with perform, and one item.  Before handle it runs perform, reconcile or
 * neither, by what is known of the effect, and notes there what it learns. */
enum rc host_perform(struct host *h, struct host_item *item, const struct host_try *how,
	struct host_report *ret, struct err *err) MUST_CHECK;

/* Without a transaction: runs perform or reconcile for c->item, by what is known of the effect,
 * which is not that it is done.  True: the handler has deferred the call, and host_call_collect is
 * due when tickets_take returns owner.  Otherwise, and after that, item and effect have the
 * outcome. */
bool host_call_begin(struct host *h, struct tickets *all, struct host_call *c,
	struct effect *effect, void *owner) MUST_CHECK;
void host_call_collect(struct host *h, struct host_call *c, struct effect *effect);
void host_call_done(struct host_call *c);

/* How a program with real commits has ended if it is not done; see end_attempt in sql/. */
enum host_ending { ENDING_AGAIN, ENDING_FAILED, ENDING_REJECTED, ENDING_INTERRUPTED };
const char *host_ending_name(enum host_ending ending);

/* Runs handle without a transaction, for a route with `commit: real`.  `attempt` is the name for
 * mark_commit, or NULL.  Returns as host_handle does.  The item's texts last until host_call_done.
 */
enum rc host_run_real(struct host *h, struct host_call *c, const char *attempt, int64_t token,
	enum host_ending *ret, struct err *err) MUST_CHECK;

/* After host_handle returned RC_OK and db_sync has sent what was queued (perhaps with the gate and
 * COMMIT behind it): takes the results of all statements that were queued before host_handle
 * returned.  The first error gives its item an outcome and returns as above; the caller passes over
 * the rest (db_sync_end). */
enum rc host_collect_results(struct host *h, struct host_report *ret, struct err *err) MUST_CHECK;

/* Whether the last transaction had several messages and has failed with this error because it does
 * not wait long for a lock.  No message is to blame. */
bool host_has_given_up(const struct host *h, const struct err *err);

/* Finds the next use of the transaction's time or id by the statements that an open handler has
 * declared, or that have run under SHARING_ALL.  *ret is borrowed, quotes no message, and is NULL
 * if there is no new one.  Outside a transaction, with nothing queued. */
enum rc host_next_time_use(struct host *h, const struct config_route *route, const char **ret,
	struct err *err) MUST_CHECK;
#define HOST_TIME_USE "%s, which is the same for all messages of a batch"
#define HOST_TIME_USE_NEXT \
	"if each message needs its own, set batch.max to 1, or use clock_timestamp() for a time"

/* What all handlers need of the session.  own_ms: the limit for our own statements. */
struct db_limits host_limits(const struct host *h, uint32_t own_ms);
/* The level for the handler's next transaction: what it has asked for, or the session's default. */
enum db_isolation host_isolation(const struct host *h);
/* Whether the running callback has the raw connection, and polls its socket itself. */
bool host_reports_waits(const struct host *h);
/* Whether it must end before its lease does. */
bool host_has_lease(const struct host *h);
/* Adds to the time that the running callback has left. */
void host_extend_time(struct host *h, uint64_t more_ms);
/* After each transaction in which the handler ran. */
void host_note_end(struct host *h, bool is_committed);

/* Whether queued INSERTs wait in the host for those of the next messages. */
bool host_has_waiting(const struct host *h);

/* What was asked for since the last call, borrowed; NULL: nothing. */
const struct host_hold *host_take_hold(struct host *h);

/* Appends what the host sets inboxd.cause to when this message first uses the session. */
void host_add_first_cause(
	struct buf *out, const struct config_consumer *c, const struct host_item *item);

#endif
