/* SPDX-License-Identifier: MIT */
/* Private to src/host/. */
#ifndef INBOXD_HOST_INTERNAL_H
#define INBOXD_HOST_INTERNAL_H

#include "base/arena.h"
#include "host/host.h"
#include "host/join.h"
#include "host/statement.h"

#include <uthash.h>

enum entry {
	ENTRY_NONE,
	ENTRY_CHECK,
	ENTRY_OPEN,
	ENTRY_HANDLE, /* also perform and reconcile */
	ENTRY_BATCH,
	ENTRY_AFTER_COMMIT,
	ENTRY_IDLE,
	ENTRY_CLOSE,
};

/* What a handler knows as its call: one message, or the batch, or no message at all. */
struct inboxd_call {
	struct host *host;
	struct host_item *item;   /* borrowed; host.no_item for all but one message */
	size_t index;             /* among the items; their number for all but one message */
	struct inboxd_value body; /* in the arena, after the first use */
	struct {                  /* position in the headers: they are mostly read in order */
		struct reader rest;
		uint32_t read;
		struct field last;
	} headers;

	enum host_outcome mark; /* not HOST_DONE: the message fails, whatever the entry returns */
	bool is_own_mark;       /* the handler knows: it called retry or reject */
	bool has_own_reason;    /* likewise: no later error replaces it in item->err */
	bool is_unknown;        /* the handler called unknown */
	int32_t returned;       /* by the last entry */
	size_t statements;      /* executed or queued for it */
	uint32_t turns;         /* how often the session has passed to it */
	uint32_t publications;
};

/* The first statement that failed, since later errors follow from it; but what is RC_UNAVAILABLE
 * takes the place of another error. */
struct failure {
	bool is_set;
	bool is_final; /* ROLLBACK TO does not undo it: it was queued, or is RC_UNAVAILABLE */
	size_t index;  /* of the item that it was for; their number: for none alone */
	struct err err;
};

struct inboxd_rows {
	struct host *no_host;     /* NULL, where a call has its host: see first_abi.c */
	struct db_result *result; /* owned */
	struct inboxd_rows *next;
};

/* What is known of a text that handlers use again and again: a source, or a statement. */
struct known {
	UT_hash_handle hh; /* by text */
	char *text;

	struct source source;
	char *error; /* owned; NULL: the text is a source */

	struct statement statement;
	bool has_types; /* the text names the types of all parameters, and it returns nothing */
	bool is_insert;
	enum db_catching catching;
	struct buf types; /* uint32_t for each parameter, as `prepare` has found them */
	struct joined joined;
	uint64_t credit_until_ms; /* see is_frequent */
};

/* Queued INSERTs that wait here for those of the next messages: see join_buffer.c. */
struct waiting {
	bool is_on;          /* in this transaction */
	bool was_joined;     /* likewise */
	size_t n_joined;     /* likewise: rows that shared a statement */
	uint64_t now_ms;     /* when it began */
	uint64_t failed_ms;  /* of a joined statement; older answers of the server are void */
	struct known *known; /* the statement of the rows; only while there are some */
	struct join_rows rows;
};

/* See sharing.c. */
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

/* For a handler that is, or may be, written for the first layout: see first_abi.c. */
struct first_abi {
	struct inboxd_handler handler; /* in the present layout */
	struct inboxd_host table;
	struct arena hex; /* values of bytea, until the entry returns */
};

struct host {
	const struct inboxd_handler *handler;
	const struct inboxd_host *table; /* what its entries get */
	bool has_free_options;           /* no table describes them, and none is refused */
	struct first_abi first;
	const struct config_consumer *consumer;
	struct host_hooks hooks;
	struct db_conn *db; /* borrowed; NULL before host_open and after host_close */
	void *state;
	struct handler_traits traits;
	struct buf watched; /* int for each descriptor */
	bool has_isolation; /* repeat has asked for one */
	enum db_isolation isolation;
	int32_t previous; /* INBOXD_COMMITTED and following */
	bool has_hold;    /* see host_take_hold */
	struct host_hold hold;

	/* Of the entry that runs. */
	enum entry entry;
	uint64_t until_ms;       /* its time is over then */
	uint64_t lease_until_ms; /* and then at the latest; 0: there is no lease */
	struct arena arena;
	struct arena bytes;   /* parameters that are sent as binary */
	struct arena results; /* of the messages, until the next ones */
	struct buf scratch;
	struct inboxd_call whole; /* the call of entries that are not about one message */
	struct host_item no_item; /* its item, without a message */
	struct inboxd_rows *rows;
	bool is_last;                /* no message after this one shares its transaction */
	struct inboxd_call *copying; /* whose COPY is open; or NULL */
	struct pg_conn *raw;         /* while the handler has it; or NULL */
	bool has_left_transaction;   /* or, outside one, has left one open */
	struct buf *errors;          /* of options, in check and open; may be NULL */
	size_t wrong_options;

	/* Of the transaction. */
	struct host_item *items;   /* borrowed */
	struct inboxd_call *calls; /* one for each item; in results */
	size_t n_calls;
	size_t failed; /* index of the item to blame; n_calls: none alone */
	struct failure failure;
	struct buf savepoints; /* of the message that runs: see statement.h */
	struct buf owners; /* size_t for each statement queued: index of its item; n_calls: ours */
	size_t owners_taken;
	size_t last_user; /* index of the item that used the session last; SIZE_MAX: none yet */
	bool is_shared;   /* several messages used it */
	bool is_one_user; /* they count as one, and it is not cleaned between them */
	struct waiting waiting;
	struct sharing sharing;

	struct known *sources, *statements;
	struct known *last_statement; /* most handlers have one */
	bool is_dirty;
};

static inline bool call_has_message(const struct inboxd_call *call)
{
	return call->item != &call->host->no_item;
}

/* Fails the message, whatever the entry returns, for this reason, unless the handler has given its
 * own.  Returns INBOXD_REJECT. */
int32_t call_refuse(struct inboxd_call *call, const char *fmt, ...)
	__attribute__((format(printf, 2, 3)));

struct inboxd_value call_copy(struct inboxd_call *call, struct bytes b);

/* set_result, with this limit in place of max_result_bytes. */
int32_t call_set_result(struct inboxd_call *call, struct inboxd_value result,
	const char *content_type, uint64_t max_bytes);

/* What a handler is told of a statement that failed, or was refused: HOST_REJECT, also if
 * retry.sqlstates says done (RC_OK), or HOST_RETRY. */
enum host_outcome outcome_of(enum rc rc);

/* Forgets what the last transaction left, and counts the statements that the caller has queued. */
void entry_begin_session(struct host *h);

/* Then, before handle or handle_batch: decides whether queued INSERTs may be joined. */
void join_buffer_enable(struct host *h);

/* See suspects_join of struct host_report. */
bool queue_suspects_join(const struct host *h);

/* Takes the results of all queued statements after db_sync.  False at the first error, which is
 * noted: the server skips the rest, and nothing counts as queued any more. */
bool queue_take_results(struct host *h);

/* After the last entry of a transaction. */
void handover_end(struct host *h);

/* In open and idle there is no transaction. */
static inline bool is_outside_transaction(const struct host *h)
{
	return h->entry == ENTRY_OPEN || h->entry == ENTRY_IDLE;
}

typedef int32_t entry_fn(const struct inboxd_host *host, struct inboxd_call *call);
void entry_begin_calls(struct host *h, struct host_item *items, size_t n);
bool entry_announce(const struct host *h);
enum rc entry_run(struct host *h, enum entry entry, entry_fn *function, struct inboxd_call *call,
	struct err *err);
struct host_report entry_report(const struct host *h);
enum rc judge_session(const struct host *h, struct err *err);
enum rc judge_setup(struct inboxd_call *call, int32_t result, struct err *err);
enum rc judge_failure(struct host *h, struct err *err);
enum rc judge_fail_call(struct inboxd_call *call, enum host_outcome outcome, const char *otherwise,
	struct err *err);
enum rc judge_one(struct inboxd_call *call, int32_t result, struct err *err);
enum rc judge_batch(struct host *h, int32_t result, struct err *err);
bool conn_take_back(struct inboxd_call *call);
void join_buffer_send(struct host *h, size_t next);
bool join_buffer_add(
	struct inboxd_call *call, struct known *known, uint32_t n, const struct db_value *values);
void handover_set_cause(struct inboxd_call *call, const char *occasion, uint32_t n);
void handover_pass(struct host *h, size_t user);
void handover_note_use(struct host *h, size_t index, size_t owner);
void handover_to(struct inboxd_call *call);
void queue_note_failure(struct host *h, size_t index, struct err *err, bool is_final);
int32_t queue_fail_call(struct inboxd_call *call, struct err *err);
void queue_note_owner(struct host *h, size_t index);
void queue_trace_result(struct host *h, const struct db_result *result, const struct err *err);
int32_t queue_run(struct inboxd_call *call, struct db_result **ret);
struct known *cache_statement(struct host *h, const char *sql);

/* After handle or handle_batch has returned INBOXD_DONE: calls unprotected if the handler has not
 * used the session. */
void host_check_protection(struct inboxd_call *call);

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

/* Finds a text in a table, or adds it: then true.  A table that is full is emptied first, because a
 * handler with that many texts makes them up. */
bool known_get(struct known **table, const char *text, struct known **ret);
void known_forget(struct known **table);

/* Reads the options by the handler's table; false, with errors added, if some are wrong. */
bool host_read_options(struct host *h, struct buf *errors);

/* In host_new: changes handler, table and has_free_options, if the handler was built with the first
 * layout of inboxd/handler.h or may have been written for it. */
void first_abi_adapt(struct host *h);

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
	X(set_state) X(state) X(only_options) X(source_error) X(statement_error) \
	X(isolation) X(repeat) X(previous) X(unprotected) X(warn) \
	X(hold_back) X(retry_after) X(key_value)
/* clang-format on */
#define DECLARE(name) __typeof__(*((struct inboxd_host *)NULL)->name) lend_##name;
LENT_FUNCTIONS(DECLARE)
#undef DECLARE

extern const struct inboxd_host host_table;

#endif
