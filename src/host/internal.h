/* SPDX-License-Identifier: MIT */
/* Private to src/host/: the state of a host, and the functions that its files share.
 *
 * The sections of functions are in the order of calls: a file calls only files of later sections.
 * host.c and perform.c are above all of them. */
#ifndef INBOXD_HOST_INTERNAL_H
#define INBOXD_HOST_INTERNAL_H

#include "base/arena.h"
#include "db/types.h"
#include "host/host.h"
#include "host/batch/join.h"
#include "host/session/statement.h"
#include "plugin/backtrace.h"

#include <uthash.h>

/* ---- state ----------------------------------------------------------------------------------- */

/* What a handler knows as its call: one message, or the batch, or no message at all. */
struct inboxd_call {
	struct host *host;
	struct host_item *item;         /* borrowed; calls.no_item for all but one message */
	size_t index;                   /* among the items; their number for all but one message */
	struct inboxd_value body;       /* in the arena, after the first use */
	const struct inboxd_tree *tree; /* of the body, likewise */
	const struct inboxd_tree *header_tree;
	uint32_t reads;                       /* of sources and headers */
	const struct source_message *indexed; /* in calls.results, after many reads */

	enum host_outcome mark; /* not HOST_DONE: the message fails, whatever the entry returns */
	bool is_own_mark;       /* the handler knows: it called retry or reject */
	bool has_own_reason;    /* likewise: no later error replaces it in item->err */
	bool is_final;          /* it is rejected, and nothing replaces the mark or the reason */
	bool is_unknown;        /* the handler called unknown */
	int32_t returned;       /* by the last entry */
	size_t statements;      /* executed or queued for it */
	uint32_t switches;      /* how often the session has passed to it */
	uint32_t publications;
	/* In the arena: a call that was refused behind a failed statement.  It fails the message if
	 * that statement is rolled back. */
	const struct err *later_refusal;
	const char *query_without_row; /* Is the last one, or NULL. */
	bool is_marked_late; /* the batch had sent a statement before the handler marked it */
};

struct inboxd_rows {
	struct db_result *result; /* owned */
	struct inboxd_rows *next;
	struct inboxd_call *call;
};

/* The calls of one transaction, or of one entry outside a transaction. */
struct calls {
	struct host_item *items;  /* borrowed */
	struct inboxd_call *each; /* one for each item; in results */
	size_t n;
	struct host_try how;
	struct inboxd_call whole; /* the call of entries that are not about one message */
	struct host_item no_item; /* its item, without a message */
	struct arena results;     /* of the messages, until the next ones */
	struct arena attached;    /* likewise, but it outlasts the end of the session */
	size_t failed;            /* index of the item to blame; n: no single one */
	bool has_ended_batch;     /* no later message shares the transaction */
};

enum entry_kind {
	ENTRY_NONE,
	ENTRY_CHECK,
	ENTRY_OPEN,
	ENTRY_HANDLE, /* also perform and reconcile */
	ENTRY_BATCH,
	ENTRY_CALL, /* perform, reconcile and collect, without a transaction */
	ENTRY_AFTER_COMMIT,
	ENTRY_IDLE,
	ENTRY_CLOSE,
};

enum tree_origin { TREE_OF_BODY, TREE_OF_HEADERS, TREE_OF_TEXT, TREE_OF_ROWS, TREE_OF_OPTIONS };
struct tree_root {
	const struct inboxd_tree *tree;
	enum tree_origin origin;
};

/* The entry that runs. */
struct entry {
	enum entry_kind kind;
	uint64_t until_ms;            /* when its time is over */
	uint64_t lease_until_ms;      /* upper limit for until_ms; 0: there is no lease */
	struct inboxd_ticket *ticket; /* of ENTRY_CALL; otherwise NULL */
	struct arena arena;           /* values that the handler got */
	struct arena bytes;           /* parameters that are sent as binary */
	struct buf scratch;
	struct buf roots;   /* struct tree_root for each tree that the handler got */
	struct buf raw;     /* See call_note_bytes. */
	size_t n_nodes;     /* of its JSON trees, and inside of columns */
	struct buf *errors; /* of options, in check and open; may be NULL */
	size_t wrong_options;
};

/* What the handler keeps from open to close: see api/handler.c. */
struct handler_data {
	void *state;
	struct buf watched; /* int for each descriptor */
};

/* What carries over from one transaction to the next: see api/transaction.c. */
struct transactions {
	bool has_isolation; /* repeat has asked for one */
	enum db_isolation isolation;
};

/* See api/outcome.c. */
struct pending_hold {
	bool is_set;
	struct host_hold request;
};

/* What the statements of the running entry have opened: see api/sql.c. */
struct open_sql {
	struct inboxd_rows *rows;
	struct inboxd_call *copying; /* whose COPY is open; or NULL */
	struct buf savepoints;       /* see statement.h */
};

/* The parameters of a statement: n texts, or n values that are converted by their types. */
struct arguments {
	uint32_t n;
	const struct inboxd_value *texts;
	const struct inboxd_tree *values;
	bool is_ours; /* The statement is inboxd's own, and needs its role. */
};

/* Says how long the types of a statement hold: see session/parameters.c. */
struct described {
	uint64_t epoch;
	bool may_have_settings; /* A statement of the session's present user may have made some. */
};

/* See api/conn.c. */
struct raw_conn {
	struct pg_conn *lent;      /* while the handler has it; or NULL */
	bool has_left_transaction; /* or, outside one, has left one open */
	bool is_reported;          /* The handler reports its waits by lend_waited. */
};

/* Queued INSERTs that wait for those of the next messages: see batch/join_buffer.c. */
struct join_buffer {
	bool is_on;      /* in this transaction */
	size_t n_joined; /* its rows that shared a statement */
	uint64_t now_ms; /* when it began */
	struct join_rows rows;
	struct cached_text *statement; /* of the rows; valid only while there are some */
};

/* Published messages that wait for those of the next calls: see session/publications.c. */
struct publications {
	struct buf json; /* Has a comma and an array for each. */
	size_t owner;    /* Holds the index of the last call that has added one, or SIZE_MAX. */
	size_t owner_at; /* Says where those of that call begin. */
};

/* What is known of a text that handlers use again and again: a source, or a statement. */
struct cached_text {
	UT_hash_handle hh; /* by text */
	char *text;

	struct source source;
	char *error;                  /* owned; NULL: the text is a source */
	struct cached_text *follower; /* the source that was asked for after it, last time */

	struct statement statement;
	bool is_insert;
	bool is_noted;        /* time_use_note has had it. */
	struct buf types;     /* uint32_t for each parameter, as `prepare` has found them */
	struct buf described; /* The same, as parameters_types has found them in this epoch. */
	uint64_t described_in;
	struct joined joined;
};

struct text_cache {
	struct cached_text *sources, *statements;
	struct cached_text *last_source;
	struct cached_text *last_statement; /* most handlers have only one */
};

/* Who has used the session: see session/session_switch.c. */
struct session_use {
	size_t last_user; /* index of the call that used it last; SIZE_MAX: none yet */
	bool is_shared;   /* several messages have used it in this transaction */
	bool is_dirty; /* A message has left state that only the end of the transaction undoes. */
};

/* The first statement that failed, since later errors follow from it.  Only an error that is
 * RC_UNAVAILABLE replaces it. */
struct failure {
	bool is_set;
	bool is_final; /* ROLLBACK TO does not undo it: it was queued, or is RC_UNAVAILABLE */
	size_t index;  /* of the item that it was for; their number: for no single one */
	struct err err;
};

struct queued_text {
	size_t position; /* in owners */
	const char *text;
};

/* The statements of this transaction: see session/statement_queue.c. */
struct statement_queue {
	struct buf owners; /* size_t for each statement: index of its item; calls.n: the host */
	size_t taken;      /* how many of them have their result */
	struct buf texts;  /* struct queued_text: only of a message that runs alone */
	const char *text;  /* of the statement that a failure would be about now; or NULL */
	struct failure failure;
	uint64_t joined_ms;      /* when it began, if it has a joined statement; otherwise 0 */
	uint64_t join_failed_ms; /* joined_ms of the last transaction in which one has failed */
};

/* See session/constraints.c. */
struct sharing {
	/* What was learnt of the handler. */
	bool interleaves;        /* handle_batch does not finish one message before the next */
	uint64_t alone_until_ms; /* Chained deferred triggers prevent batches until this time. */

	/* Of the transaction. */
	bool is_on, checks_constraints;
	bool is_over; /* the last entry has returned */
	bool has_unchecked;
	size_t unchecked;                 /* index of the call whose work that is */
	size_t used_below, checked_below; /* indexes of calls */
};

/* See batch/time_use.c. */
struct time_use {
	struct string_list declared, shapes, found;
	size_t n_examined; /* Counts the shapes that the server has seen. */
	uint64_t again_ms; /* After an error, it is not asked before this time. */
};

/* A handler with its options.  Several routes may have the same. */
struct plugin {
	const struct inboxd_handler *handler;
	const struct config_route *route; /* the first that has it */
	struct handler_data data;
	struct time_use time_use;
	struct inboxd_tree option_tree; /* in `memory`, after the first use */
	struct arena memory;
	size_t n_deferred; /* calls that are not collected yet */
	bool is_open;      /* close is due */
	bool has_run;      /* in this transaction */
	int32_t previous;  /* INBOXD_COMMITTED and following */

	const char *why_not_joined; /* See batch/together.c. */
};

/* Describes the attempt while handle runs with real commits; each text may be NULL. */
struct real_attempt {
	bool is_on;
	const char *name, *cause;
	const struct host_call *call;
};

struct host {
	const struct inboxd_host *table; /* Each entry gets it. */
	struct real_attempt real;
	struct effect *effect; /* Is NULL unless perform, reconcile or collect runs. */
	const struct config_consumer *consumer;
	struct plugin **plugins; /* owned; by their number, NULL for those of other hosts */
	size_t n_plugins;
	struct handler_traits *of_routes; /* owned; config_route.index is the index */
	/* Those that run, or are to run next: see host_choose. */
	struct plugin *plugin;
	const struct config_route *route;
	const struct handler_traits *traits;
	const struct config_route *opened; /* the last one that host_open has tried */
	struct host_hooks hooks;
	struct db_conn *db; /* borrowed; NULL before host_open and after host_close */

	struct calls calls;
	struct entry entry;
	struct transactions transactions;
	struct pending_hold hold;
	struct open_sql sql;
	struct described described;
	struct raw_conn raw;
	struct join_buffer join;
	struct publications publications;
	struct text_cache cache;
	struct session_use use;
	struct statement_queue queue;
	struct sharing sharing;
	struct buf opening; /* See leftovers_note. */
	struct buf counts;  /* of the transaction: see api/counters.c */
	struct { /* The last backtrace is kept, because the next one is often the same. */
		struct stack *stack; /* owned */
		struct buf text;
	} trace;
};

static inline bool call_has_message(const struct inboxd_call *call)
{
	return call->item != &call->host->calls.no_item;
}

static inline bool call_has_failed(const struct inboxd_call *call)
{
	const struct failure *f = &call->host->queue.failure;
	return call->mark != HOST_DONE || (f->is_set && (f->is_final || f->index == call->index));
}

/* The defaults of a consumer with routes, and an ignored route, stand for the first route. */
static inline struct handler_traits *traits_of_route(
	const struct host *h, const struct config_route *route)
{
	const bool has_own = route->name != NULL && !route->is_ignored;
	return &h->of_routes[(has_own ? route : h->plugins[route->plugin]->route)->index];
}

/* Returns whether the route runs the chosen handler with its options. */
static inline bool is_of_plugin(const struct host *h, const struct config_route *route)
{
	return !route->is_ignored && route->plugin == h->route->plugin;
}

static inline void choose_route(struct host *h, const struct config_route *route)
{
	h->route = route;
	h->plugin = h->plugins[route->plugin];
	h->traits = traits_of_route(h, route);
}

/* An entry that serves no message, such as open, has the longest time of all routes. */
static inline uint32_t entry_timeout_ms(const struct host *h)
{
	const enum entry_kind kind = h->entry.kind;
	return kind == ENTRY_HANDLE || kind == ENTRY_BATCH || kind == ENTRY_CALL
		? h->route->handler_timeout_ms
		: h->consumer->handler_timeout_ms;
}

/* In handle_batch it may be another one than h->route. */
static inline const struct config_route *route_of(const struct host *h, size_t index)
{
	return index < h->calls.n && h->calls.items[index].route != NULL
		? h->calls.items[index].route
		: h->route;
}

/* Returns true if the session's output formats differ from those that the handler expects. */
static inline bool needs_plain_forms(const struct inboxd_call *call)
{
	const struct host *h = call->host;
	return h->n_plugins > 1 && db_has_other_forms(h->db) &&
		(h->plugins[route_of(h, call->index)->plugin]->handler->flags &
			INBOXD_USER_FORMS) == 0;
}

/* Limits the nodes of trees, which take much more memory than their JSON. */
static inline size_t most_nodes(const struct host *h)
{
	enum { BYTES_FOR_A_NODE = 256 };
	return h->consumer->memory_max / BYTES_FOR_A_NODE;
}

/* Whether open or idle runs: they have the session, but no transaction. */
static inline bool is_outside_transaction(const struct host *h)
{
	return h->entry.kind == ENTRY_OPEN || h->entry.kind == ENTRY_IDLE;
}

/* Returns the kinds of commit that the routes of the chosen handler have. */
static inline int commits_of(const struct host *h)
{
	int kinds = 0;
	for (size_t i = 0; i < h->consumer->n_routes; i++) {
		const struct config_route *route = h->consumer->routes[i];
		if (is_of_plugin(h, route))
			kinds |= route->commit == COMMIT_REAL ? INBOXD_COMMIT_REAL
							      : INBOXD_COMMIT_AT_END;
	}
	return kinds;
}

/* ---- entry.c --------------------------------------------------------------------------------- */

typedef host_entry_fn entry_fn;

static inline entry_fn *entry_outside(const struct host *h, entry_fn *own, int which)
{
	entry_fn *other = h->hooks.stand_in != NULL ? h->hooks.stand_in(h->route, which) : NULL;
	return other != NULL ? other : own;
}

/* Makes a call for each of n items, and one for all of them together.  With a session it also
 * forgets the last transaction, and counts the statements that the caller has queued. */
void entry_begin_calls(struct host *h, struct host_item *items, size_t n);
/* Calls before_entry of the try.  False: no further message should run. */
bool entry_announce(const struct host *h);
/* Calls an entry and sets the outcomes.  Returns what host_handle does, or for an entry outside a
 * transaction, what host_open does. */
enum rc entry_run(struct host *h, enum entry_kind kind, entry_fn *function,
	struct inboxd_call *call, struct err *err);
struct host_report entry_report(const struct host *h);
/* Fails the message whose queued statement has failed after the entries returned. */
enum rc entry_fail_queued(struct host *h, struct err *err);
/* Fails the message for the reason that it has already, or else for this one.  RC_RETRY. */
enum rc entry_fail_call(struct inboxd_call *call, enum host_outcome outcome, const char *otherwise,
	struct err *err);

/* ---- api/ ------------------------------------------------------------------------------------ */

/* The functions of struct inboxd_host: lend_NAME does what inboxd/handler.h says of NAME. */
/* clang-format off */
#define LENT_FUNCTIONS(X) \
	X(get) X(body) X(header_kind) X(header_int) X(header_float) X(header_name) X(header_text) \
	X(property_int) X(message_json) X(key) X(attempt) X(redelivered) X(idempotency_key) \
	X(batch_size) X(batch_item) X(exec) X(queue) X(rows_count) X(rows_columns) \
	X(rows_affected) X(rows_value) X(bytea) X(copy_begin) X(copy_data) X(copy_end) \
	X(conn) X(transaction) X(keep_session) X(changed_limits) X(end_batch) X(lost) X(failed) \
	X(retry) X(reject) X(duplicate) X(mismatch) X(unknown) X(again) X(is_failed) \
	X(set_result) X(result) X(publish) X(log) X(trace) \
	X(option) X(option_number) X(option_count) X(option_name) X(bad_option) X(prepare) \
	X(check_source) X(time_left) X(watch) X(consumer_option) X(omit_entry) \
	X(set_state) X(state) \
	X(isolation) X(repeat) X(previous) X(unprotected) X(warn) \
	X(hold_back) X(retry_after) X(key_value) X(body_label) \
	X(consumer_text) X(suspend) X(attach) \
	X(defer) X(complete) X(deferred) \
	X(is_batched) X(short_wait) X(raised) X(failed_in) X(open_session) X(spare_breaker) \
	X(set_timeout) X(cancel_timeout) \
	X(alloc) X(json_tree) X(rows_tree) X(option_tree) X(unexpected) X(misuse) X(sqlstate) \
	X(count) X(backtrace) X(blame_handler) \
	X(header_tree) X(read) X(execute) X(json_text) X(publish_value) X(set_result_value) \
	X(waited) X(get_node) X(exec_values) X(bypassed) X(acknowledge) X(wait) \
	X(route) X(misfit)
/* clang-format on */
#define DECLARE(name) __typeof__(*((struct inboxd_host *)NULL)->name) lend_##name;
LENT_FUNCTIONS(DECLARE)
#undef DECLARE

/* Only handlers have this source, which message/source.h does not know. */
#define ALL_HEADERS "headers"

/* Reads the options by the handler's table; false, with errors added, if some are wrong. */
bool host_read_options(struct host *h, struct buf *errors);

/* After handle or handle_batch has returned INBOXD_DONE: calls unprotected if the handler has not
 * used the session. */
void host_check_protection(struct inboxd_call *call);

/* set_result, with this limit in place of max_result_bytes. */
int32_t call_set_result(struct inboxd_call *call, struct inboxd_value result,
	const char *content_type, uint64_t max_bytes);

/* These do the work of exec and queue. */
int32_t sql_exec(struct inboxd_call *call, const char *sql, const struct arguments *a,
	struct inboxd_rows **ret);
int32_t sql_queue(struct inboxd_call *call, const char *sql, const struct arguments *a);

/* Does the work of rows_tree, with a type for each column. */
const struct inboxd_tree *trees_of_rows(
	struct inboxd_call *call, const struct inboxd_rows *rows, const struct db_type **types);
/* Gives a column its items, if it has none yet.  False: the message has failed. */
bool trees_open_column(struct inboxd_call *call, const struct inboxd_tree *node);

/* These stand for a value that a failure has left out, and for the row of a query without one. */
extern const struct inboxd_tree tree_of_failure, tree_of_no_row;

/* Takes the raw connection back, if the handler has it.  False: that has failed, or the handler
 * has ended or begun a transaction. */
bool conn_take_back(struct inboxd_call *call);

/* Logs what the process has written, and attaches it to the message of the call. */
void call_take_output(struct inboxd_call *call);

/* ---- api/routes.c ---------------------------------------------------------------------------- */

/* Sets the traits of all routes of the chosen handler. */
void routes_describe(struct host *h);
/* Adds an error for each of them that the handler has no callback for, and returns false then. */
bool routes_check(const struct host *h, struct buf *errors);

/* ---- api/counters.c -------------------------------------------------------------------------- */

/* Adds an error and returns false if the handler's table of counters is wrong. */
bool counters_check(struct host *h, struct buf *errors);
void counters_announce(const struct host *h);
void counters_end_transaction(struct host *h, bool is_committed);

/* ---- batch/join_buffer.c --------------------------------------------------------------------- */

/* Empties the buffer and turns it off. */
void join_buffer_reset(struct join_buffer *buffer);
/* Before handle or handle_batch: turns it on, if INSERTs may be joined in this transaction. */
void join_buffer_enable(struct host *h);
/* Returns the types for which the values of a row are converted, if the row may be joined.
 * Otherwise NULL. */
const struct buf *join_buffer_types(struct inboxd_call *call, struct cached_text *statement);
/* Keeps a row of a queued statement.  False: the statement must be queued now. */
bool join_buffer_add(struct inboxd_call *call, struct cached_text *statement, struct join_row row);
/* Returns whether all that the call has done so far, and all other rows, will be joined. */
bool join_buffer_has_all(const struct inboxd_call *call);
/* Queues the statements for all rows and publications.  next: the index of the call that needs the
 * session; SIZE_MAX: none does. */
void join_buffer_send(struct host *h, size_t next);

/* ---- session/publications.c ------------------------------------------------------------------ */

void publications_clear(struct publications *p);
/* Keeps a message to publish.  False: its statement must be queued now. */
bool publications_add(struct inboxd_call *call, const char *exchange, const char *routing_key,
	struct bytes body, const char *properties);
/* These two queue all publications.  Those of the call `next` come last and in its own use of the
 * session, because the ids of what its SQL publishes follow from theirs. */
void publications_send_others(struct host *h, size_t next);
void publications_send_own(struct host *h, size_t next);

/* ---- api/text_cache.c ------------------------------------------------------------------------ */

/* Each finds or adds a text.  The result is valid until the next call of the same function. */
const struct cached_text *cache_source(struct text_cache *cache, const char *text);
struct cached_text *cache_statement(struct host *h, const char *sql);
/* Whether the next call of cache_statement may make all earlier results invalid. */
bool cache_is_full(const struct text_cache *cache);
void cache_done(struct text_cache *cache);

/* ---- session/parameters.c -------------------------------------------------------------------- */

/* Fills `ret` with the parameters that do not depend on their types.  Returns what the handler is
 * told, and whether there are others. */
int32_t parameters_bind(struct inboxd_call *call, const struct arguments *a, struct db_value *ret,
	bool *ret_needs_types);
/* If there are no others: returns whether one that is bound may be for a type that is checked. */
bool parameters_need_check(const struct arguments *a, const struct db_value *bound);
/* After parameters_bind: fills in those others, and checks the bound ones.  `oids` has a uint32_t
 * for each parameter.  If a value does not fit its type, or needs a setting for which the call must
 * have the session, ret_refusal->rc is not RC_OK, and the caller decides. */
int32_t parameters_convert(struct inboxd_call *call, const struct arguments *a,
	const struct buf *oids, bool has_session, struct db_value *ret, struct err *ret_refusal);
/* Finds the types that a statement has if it is queued next.  The call must have the session. */
int32_t parameters_types(
	struct inboxd_call *call, struct cached_text *statement, const struct buf **ret);
/* The handler has sent something that may change what a name means, such as SET. */
void parameters_doubt_types(struct host *h);
/* Finds out what a type is.  That may take round trips. */
int32_t parameters_find_type(struct inboxd_call *call, uint32_t oid, const struct db_type **ret);

/* ---- session/session_switch.c ---------------------------------------------------------------- */

/* Before each transaction's first entry. */
void session_switch_begin(struct session_use *use);
/* Passes the session to this call, unless it has the session already. */
void session_switch_to(struct inboxd_call *call);
/* Passes it to joined statements, which leave nothing to undo. */
void session_switch_to_join(struct host *h);
/* The session holds work of the call with this index.  owner: whom a failed check of deferred
 * constraints is charged to. */
void session_switch_note_use(struct host *h, size_t index, size_t owner);
/* Tells the SQL function publish which message is handled.  That function counts from the start
 * each time, so `occasion` and `n` must not repeat for a message. */
void session_switch_set_cause(struct inboxd_call *call, const char *occasion, uint32_t n);
/* Appends the JSON value that session_switch_set_cause would set. */
void session_switch_add_cause(
	struct buf *out, const struct inboxd_call *call, const char *occasion, uint32_t n);
/* After the last entry of a transaction. */
void session_switch_end(struct host *h);

/* ---- session/statement_queue.c --------------------------------------------------------------- */

/* Forgets the last transaction.  What the caller has queued since then belongs to the host. */
void queue_begin_transaction(struct host *h);
/* The statements queued since the last call belong to the item with this index. */
void queue_note_owner(struct host *h, size_t index);
/* The statement that was queued last has this text. */
void queue_note_text(struct host *h, const char *sql);
/* Takes the results of all queued statements after db_sync.  False at the first error, which is
 * noted: the server skips the rest, and nothing counts as queued any more. */
bool queue_take_results(struct host *h);
/* Sends what is queued and takes the results.  ret: for the result of a statement of this call,
 * which stands behind them; NULL: there is none.  Returns what the handler is told. */
int32_t queue_run(struct inboxd_call *call, struct db_result **ret);
/* Does the same for a question of the host about this call, which is not traced. */
int32_t queue_ask(struct inboxd_call *call, struct db_result **ret);
/* Notes a failure for the item with this index, and changes err->rc as retry.sqlstates says. */
void queue_note_failure(struct host *h, size_t index, struct err *err, bool is_final);
/* The same for a statement of this call.  Returns what the handler is told. */
int32_t queue_fail_call(struct inboxd_call *call, struct err *err);
/* Refuses a statement before it is sent.  It counts as failed, so that a handler that did not
 * notice cannot commit without it. */
int32_t queue_refuse(struct inboxd_call *call, const char *fmt, ...)
	__attribute__((format(printf, 2, 3)));
/* After ROLLBACK TO: forgets the failure, unless it is final. */
void queue_undo_failure(struct host *h);
/* See suspects_join of struct host_report. */
bool queue_suspects_join(const struct host *h);
/* Calls the hook trace_result. */
void queue_trace_result(struct host *h, const struct db_result *result, const struct err *err);

/* ---- batch/time_use.c ------------------------------------------------------------------------ */

/* Returns whether the running entry handles messages for which batches were asked. */
bool time_use_matters(const struct host *h);
/* Keeps a statement for host_next_time_use. */
void time_use_note(struct host *h, const char *sql);
/* Also keeps it in `declared`.  Does nothing unless the handler is being opened. */
void time_use_declare(struct host *h, const char *sql);
void time_use_done(struct time_use *t);

/* ---- session/constraints.c ------------------------------------------------------------------- */

/* Before each transaction's first entry. */
void sharing_begin(struct host *h);

/* The session has passed to the call with this index.  owner: whom a failed check is charged to.
 * False: the call's earlier work was checked before it was complete, so the transaction must fail.
 */
bool sharing_note_use(struct host *h, size_t index, size_t owner);
/* Before the session passes on.  True: a check was queued, and belongs to s->unchecked. */
bool sharing_queue_check(struct host *h);

/* Prevents batches for a while if chained deferred triggers have caused this error. */
void sharing_note_error(struct sharing *s, const struct err *err);

/* ---- session/leftovers.c --------------------------------------------------------------------- */

/* Keeps a statement of open with its n parameters, because they may name a setting. */
void leftovers_note(struct host *h, const char *sql, size_t n, const struct db_value *values);
/* After open: refuses the plugin if it has left state in the session. */
enum rc leftovers_check(struct host *h, struct err *err) MUST_CHECK;

/* ---- batch/together.c ------------------------------------------------------------------------ */

/* After open: asks the server which of the handler's declared statements can be joined. */
enum rc together_examine(struct host *h, struct err *err) MUST_CHECK;
/* Returns whether handle_batch gets the messages of this try. */
bool together_is_one_call(const struct host *h);
/* Returns whether the message that has just run is the last one of its transaction. */
bool together_is_over(const struct host *h);

/* ---- call.c ---------------------------------------------------------------------------------- */

/* The beginning of a text, cleaned and valid as long as what is attached to a message. */
const char *attached_copy(struct host *h, struct bytes text);

/* A failed statement comes before all following refusals, because its empty result may have misled
 * the handler.  They take effect if it is rolled back. */

/* Fails the message, whatever the entry returns, for this reason, unless the handler has given its
 * own.  Returns what the handler is told. */
int32_t call_refuse(struct inboxd_call *call, const char *fmt, ...)
	__attribute__((format(printf, 2, 3)));

/* Does the same, but the first such reason and the outcome stay, whatever the handler does next. */
void call_refuse_finally(struct inboxd_call *call, const char *fmt, ...)
	__attribute__((format(printf, 2, 3)));
/* Does that for a call that cannot be right, and attaches a backtrace. */
int32_t call_misuse(struct inboxd_call *call, const char *fmt, ...)
	__attribute__((format(printf, 2, 3)));
/* Does nothing in a batch, whose failures are not stored. */
void call_attach_backtrace(struct inboxd_call *call);
/* Rejects finally because of a value, unless the message has failed already.  `why` has a text for
 * the log, and may have one that is only stored. */
int32_t call_refuse_value(struct inboxd_call *call, const struct err *why);

/* Tells the process's crash report whether the running message has failed, and why. */
void host_note_failure(const struct host *h);
/* The handler has got these bytes, which last until the entry returns.  A bytea gets them
 * unchanged, also if they have become a string that looks hexadecimal. */
void call_note_bytes(struct inboxd_call *call, struct inboxd_value bytes);

/* The copy is valid until the entry returns. */
struct inboxd_value call_copy(struct inboxd_call *call, struct bytes b);

/* What a handler is told of a statement that failed, or was refused: HOST_REJECT, also if
 * retry.sqlstates says done (RC_OK), or HOST_RETRY. */
enum host_outcome outcome_of(enum rc rc);

#endif
