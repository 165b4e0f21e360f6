/* SPDX-License-Identifier: MIT */
/*
 * inboxd/handler.h - the functions and entries of a message handler for inboxd.  The guide
 * docs/c-handlers.md has an introduction, with a whole handler and a table of options.
 *
 * A handler is a shared object that exports one constant, `inboxd_handler`, and links against
 * nothing of inboxd: it gets a table of the functions that it may call.  It runs in worker
 * processes, which share no memory.  Each has one thread, one PostgreSQL session, and one message
 * (or batch) at a time.
 *
 * Memory.  What a function returns (values, rows, texts) is valid until the entry returns; an
 * option until close returns.  What the handler passes is copied before the function returns.
 * `call` is valid in its entry and on its thread only.
 *
 * Results.  DONE commits.  RETRY and REJECT roll back; then the message is tried again later, or
 * parked for a person.  A crash, an exit, or a run beyond `handler_timeout` ends the worker and
 * rolls back, too.  An entry may simply return what exec returned.  If a statement failed or was
 * refused, the transaction cannot commit, and DONE counts as that statement's own result.  A
 * handler that wants to go on after an error sets a SAVEPOINT first and rolls back to it.
 *
 * Transaction.  It belongs to inboxd.  BEGIN, COMMIT, ROLLBACK and their like are refused;
 * SAVEPOINT, RELEASE and ROLLBACK TO work for savepoints of the same message.  If a handler ends
 * the transaction all the same, inboxd does not commit it and parks the message at once.  The
 * isolation level is the user's default_transaction_isolation.  What a handler leaves in the
 * session (SET, temporary tables, advisory locks) does not reach the next message, neither does
 * what open leaves there: settings for all messages belong into `conninfo`
 * (options='-c search_path=shop') or to the role.  See inboxd-handler(7), SETTINGS AND ISOLATION,
 * and WHAT A BATCH SHARES.
 *
 * Programs.  A handler may start programs, best with posix_spawn.  They inherit no descriptor of
 * inboxd and have the default signal actions; open your own descriptors with O_CLOEXEC, too.  A
 * program may lead a process group (POSIX_SPAWN_SETPGROUP), which the handler can end as a whole:
 * kill(-pid, SIGKILL).  Wait for your programs, or end them, before close returns; when a worker
 * dies, inboxd ends what it has left behind, in any group.  Programs inherit the worker's memory
 * limit (the soft RLIMIT_DATA).  A handler may raise it for posix_spawn; inboxd restores it when
 * the entry returns.
 *
 * Text and bytes.  A value is bytes.  Values from inboxd are followed by a NUL that is not counted;
 * values for inboxd need none.  Parameters of statements are sent as text: valid UTF-8 without NUL,
 * in the form that the type's input function reads.  The function bytea prepares bytes for a
 * `bytea`.  Reasons and log lines are UTF-8; other bytes are replaced.
 *
 * Other languages.  This is plain C: no variadic functions, no bit fields, results and kinds of
 * fixed width, structs that are passed by value have two machine words.  In C++ catch every
 * exception before it leaves an entry; INBOXD_HANDLER needs C++20 (or fill the struct in the order
 * of its fields).
 *
 * Versions.  Both tables begin with the ABI's major and minor number and their own size.  A handler
 * with another major number is not loaded.  A new minor number only appends fields, so that
 * handlers built with an older header go on working.  A handler that also works with an older
 * inboxd asks INBOXD_HAS(host, field) before it calls a newer function.
 *
 * 1.0  Two layouts, which inboxd tells apart by the size of struct inboxd_handler.  In the first
 *      one that struct ends with handle_batch and close.  This header has the second one.  See
 *      inboxd-handler(7), Older handlers.
 * 1.1  only_options, source_error, statement_error.  A handler without a table may have options.
 * 1.2  isolation, repeat, previous, unprotected, warn, INBOXD_USER_FORMS.
 * 1.3  hold_back, retry_after, key_value.
 * 1.4  body_label.
 * 1.5  consumer_text, suspend, attach, and the entry resume.
 * 1.6  defer, complete, deferred, and the entry collect.
 * 1.7  is_batched, short_wait, raised.
 * 1.8  failed_in.
 * 1.9  open_session, spare_breaker.
 * 1.10 set_timeout, cancel_timeout.
 */
#ifndef INBOXD_HANDLER_H
#define INBOXD_HANDLER_H

#include <stddef.h>
#include <stdint.h>
#include <string.h>

#if defined(__cplusplus) && defined(__GNUC__)
#pragma GCC system_header /* no warnings of fields that INBOXD_HANDLER leaves out */
#endif

#ifdef __cplusplus
extern "C" {
#endif

#define INBOXD_ABI_MAJOR 1
#define INBOXD_ABI_MINOR 10

struct inboxd_call;   /* one run of an entry, for a message or a batch */
struct inboxd_rows;   /* the result of a statement */
struct inboxd_ticket; /* a call that goes on after its entry has returned */
struct pg_conn;       /* PGconn of libpq-fe.h */

/* Bytes.  data == NULL: absent; as a parameter SQL NULL. */
struct inboxd_value {
	const char *data;
	size_t size;
};

/* Results of entries, and of exec, queue and copy_...  After any other result of handle the message
 * is parked at once. */
enum {
	INBOXD_DONE = 0,   /* commit and acknowledge */
	INBOXD_RETRY = 1,  /* roll back, try again later: the message is not to blame */
	INBOXD_REJECT = 2, /* roll back and park: this message can never succeed */
};

/* Types of options, and what option_number returns for them. */
enum {
	INBOXD_TEXT = 0,      /* of min to max bytes */
	INBOXD_NUMBER = 1,    /* a whole number from min to max */
	INBOXD_BOOLEAN = 2,   /* true or false; 1 or 0 */
	INBOXD_DURATION = 3,  /* 30s; milliseconds, like min and max */
	INBOXD_SIZE = 4,      /* 16MiB; bytes, like min and max */
	INBOXD_WORD = 5,      /* one of words; its index */
	INBOXD_SOURCE = 6,    /* of one value of a message, for get */
	INBOXD_STATEMENT = 7, /* for exec and queue */
	INBOXD_OPTIONS = 8,   /* a map of options; a text alone is the value of the first one */
};

/* Flags of options. */
enum {
	INBOXD_REQUIRED = 1,
	INBOXD_LIST = 2,     /* at least one such value; a single one becomes a list of one */
	INBOXD_MAP = 4,      /* from names to such values */
	INBOXD_NUMBERED = 8, /* a map whose names are whole numbers from min to max */
};

/* An entry of a handler's table of options; the last one has no name.  inboxd checks the options
 * before it calls the handler.  No minor ABI number changes this struct. */
struct inboxd_option {
	const char *name;
	uint32_t type;
	uint32_t flags;
	uint64_t min, max;        /* max 0: no limit */
	const char *const *words; /* ends with NULL */
	const char *def;          /* default, as it would be written in the file; or NULL */
	const char *help;         /* a few words, without a full stop; required */
	const struct inboxd_option *options; /* of INBOXD_OPTIONS */
};

/* Values of the consumer's option dedup. */
enum {
	INBOXD_DEDUP_INBOX = 0,
	INBOXD_DEDUP_OWN_KEY = 1,
	INBOXD_DEDUP_NONE = 2,
	INBOXD_DEDUP_SHADOW = 3,
};

/* Isolation levels of a transaction. */
enum {
	INBOXD_READ_COMMITTED = 0,
	INBOXD_REPEATABLE_READ = 1,
	INBOXD_SERIALIZABLE = 2,
};

/* What became of a transaction. */
enum {
	INBOXD_COMMITTED = 0,
	INBOXD_ROLLED_BACK = 1,
	INBOXD_KEPT = 2, /* by `inboxctl try`: it counts as committed, but PostgreSQL's goes on */
};

/* Levels of log. */
enum {
	INBOXD_LOG_ERROR = 0,
	INBOXD_LOG_WARNING = 1,
	INBOXD_LOG_INFO = 2,
	INBOXD_LOG_DEBUG = 3,
};

/* Kinds of header values, by the field types of AMQP 0-9-1. */
enum {
	INBOXD_KIND_ABSENT = 0,
	INBOXD_KIND_VOID = 1,
	INBOXD_KIND_BOOL = 2,
	INBOXD_KIND_INTEGER = 3, /* any width, signed or not */
	INBOXD_KIND_FLOAT = 4,   /* float and double */
	INBOXD_KIND_DECIMAL = 5,
	INBOXD_KIND_TIMESTAMP = 6, /* seconds since 1970 */
	INBOXD_KIND_STRING = 7,
	INBOXD_KIND_BYTES = 8,
	INBOXD_KIND_ARRAY = 9,
	INBOXD_KIND_TABLE = 10,
};

/*
 * The functions for handlers.  `call` is the one that the entry got, or one of its batch_item.
 *
 * In check and close only log, the options and the state can be used; in open and idle also exec
 * (to read), and in open prepare.  The others return there that something is absent, or
 * INBOXD_REJECT.
 */
struct inboxd_host {
	uint32_t abi_major; /* of the running inboxd */
	uint32_t abi_minor;
	size_t size;

	/* ---- the message ------------------------------------------------------------- */

	/* One value by its source, as in the configuration:
	 *     message_id  header:NAME  json:/pointer  property:NAME  routing_key  body  cloudevents
	 * Text and bytes are unchanged, numbers are as they were written (also in JSON), booleans
	 * are true or false, JSON objects and arrays are JSON text, cloudevents is source, NUL, id.
	 * If the value is missing or JSON null, data is NULL.  json: reads the decoded body, and so
	 * does the source decoded_body: see SOURCES in inboxd.yaml(5).
	 *
	 * If the value cannot be read - json: of a body that is not JSON or has another shape, a
	 * header that is a table, a text that is no source - data is NULL and the message fails as
	 * by reject, whatever the entry returns: a broken message must not become NULL in a table.
	 * is_failed tells. */
	struct inboxd_value (*get)(struct inboxd_call *call, const char *source);

	/* The whole body, unchanged unless the consumer has `body.decode`; never NULL. */
	struct inboxd_value (*body)(struct inboxd_call *call);

	/* Kind of a header (INBOXD_KIND_...). */
	int32_t (*header_kind)(struct inboxd_call *call, const char *name);

	/* These return 1 and set *ret, or return 0.  header_int: for an integer that fits, a bool
	 * (0 or 1) and a timestamp.  header_float: for an integer, a float and a decimal. */
	int32_t (*header_int)(struct inboxd_call *call, const char *name, int64_t *ret);
	int32_t (*header_float)(struct inboxd_call *call, const char *name, double *ret);

	/* Name of the i-th header, from 0; data == NULL after the last.  It may have any byte. */
	struct inboxd_value (*header_name)(struct inboxd_call *call, uint32_t i);

	/* Text of the i-th header, as get returns it; data == NULL for void, arrays and tables,
	 * without failing the message. */
	struct inboxd_value (*header_text)(struct inboxd_call *call, uint32_t i);

	/* Numeric properties: "priority", "delivery_mode", "timestamp" (seconds since 1970 by the
	 * publisher's clock).  Returns 1 and sets *ret, or 0 if the message has none. */
	int32_t (*property_int)(struct inboxd_call *call, const char *name, uint64_t *ret);

	/* The whole message as one line of JSON, as `inboxctl try` reads it: exchange, routing_key,
	 * redelivered, properties, headers with their types, and body, or body_base64 if that is
	 * not UTF-8 text. */
	struct inboxd_value (*message_json)(struct inboxd_call *call);

	/* The message's key as the log and inboxctl show it: printable UTF-8, different for each
	 * key. data == NULL if the message has none. */
	struct inboxd_value (*key)(struct inboxd_call *call);

	/* Attempts before this one, 0 the first time.  Not reliable: a message that was sent again
	 * starts from 0. */
	uint32_t (*attempt)(struct inboxd_call *call);

	/* 1 if the broker says that it has delivered the message before.  Not reliable either. */
	int32_t (*redelivered)(struct inboxd_call *call);

	/* A key for other systems, as for the HTTP header Idempotency-Key: printable ASCII, at most
	 * 64 characters, the same in all attempts, different for each consumer, message and step.
	 * step may be NULL.  data == NULL if the message has no key.  The correction of a message
	 * that perform has rejected is another message here. */
	struct inboxd_value (*idempotency_key)(struct inboxd_call *call, const char *step);

	/* In handle_batch: the number of messages, and the call of the i-th one (NULL after the
	 * last).  Use that call for all functions above, for retry and reject, and also for exec
	 * and queue, so that a failure is that message's.  In handle: 1, and the call itself. */
	uint32_t (*batch_size)(struct inboxd_call *call);
	struct inboxd_call *(*batch_item)(struct inboxd_call *call, uint32_t i);

	/* ---- the database, inside the transaction ------------------------------------ */

	/* Runs one statement with parameters $1...$n, whose types the server infers, and waits for
	 * it. Returns INBOXD_DONE and, if rows is not NULL, the result.  After an error it returns
	 * INBOXD_REJECT if the data is wrong (SQLSTATE classes 22 and 23 except foreign keys; a NUL
	 * in a parameter) and else INBOXD_RETRY; the reason is noted.  Put values into parameters,
	 * never into the text: that is safe, and faster.  The server parses a text again in each
	 * transaction, because tables change; but only once if it is an INSERT, UPDATE or DELETE
	 * that names all types, as in $1::text, and returns nothing.  At most 1024 parameters. */
	int32_t (*exec)(struct inboxd_call *call, const char *sql, uint32_t n,
		const struct inboxd_value *args, struct inboxd_rows **rows);

	/* The same without waiting and without a result: the statement is sent together with those
	 * that follow and with COMMIT, which saves a round trip.  Its error comes later and fails
	 * this message all the same.  The same plain INSERT of several messages becomes one
	 * statement: see inboxd-handler(7), Joined statements. */
	int32_t (*queue)(struct inboxd_call *call, const char *sql, uint32_t n,
		const struct inboxd_value *args);

	/* Of a result: its rows, its columns, the rows that were touched (3 for "INSERT 0 3" and
	 * for "SELECT 3", 0 if the server does not count), and a value as text, with row and column
	 * from 0. */
	uint32_t (*rows_count)(const struct inboxd_rows *rows);
	uint32_t (*rows_columns)(const struct inboxd_rows *rows);
	uint64_t (*rows_affected)(const struct inboxd_rows *rows);
	struct inboxd_value (*rows_value)(
		const struct inboxd_rows *rows, uint32_t row, uint32_t column);

	/* Bytes as a parameter of type bytea (absent stays absent), also for a text if they are
	 * text.  For exec and queue of this entry only. */
	struct inboxd_value (*bytea)(struct inboxd_call *call, struct inboxd_value bytes);

	/* COPY ... FROM STDIN: copy_begin starts the statement, copy_data sends a piece in its
	 * format (a piece may end anywhere), copy_end ends it.  They return the same as exec.  No
	 * other statement can run in between, and a message fails if its entry returns before
	 * copy_end. */
	int32_t (*copy_begin)(struct inboxd_call *call, const char *sql);
	int32_t (*copy_data)(struct inboxd_call *call, const char *data, size_t size);
	int32_t (*copy_end)(struct inboxd_call *call);

	/* The raw libpq connection, blocking, without pipeline, for handlers with a flag: see
	 * INBOXD_USES_CONN and INBOXD_HOLDS_TRANSACTION.  NULL for others.
	 *
	 * Fetch every result, do not close the connection or leave it in pipeline mode, ask for it
	 * again after each exec, and leave the transaction as it was.  Close no cursors but your
	 * own: one of them makes your COMMIT fail, and CLOSE ALL would remove it.  A handler may
	 * also speak the protocol itself on PQsocket (or PQsslStruct).  When conn returns, libpq
	 * has nothing buffered.  At the end the server must have answered everything, and must be
	 * in the state (idle, in a transaction, failed) that libpq believes it to be in. */
	struct pg_conn *(*conn)(struct inboxd_call *call);

	/* In handle: a number that is different for each transaction of this session; elsewhere 0.
	 */
	uint64_t (*transaction)(struct inboxd_call *call);

	/* In open, with INBOXD_HOLDS_TRANSACTION: settings, role, temporary tables, session locks,
	 * cursors WITH HOLD and prepared statements stay until close.  Otherwise inboxd removes
	 * them after each message, except statements that were prepared by the protocol
	 * (PQprepare). Names of prepared statements that are inboxd_ and a number belong to inboxd.
	 * client_encoding and standard_conforming_strings must be restored, and changed_limits must
	 * be called after changes of others. */
	void (*keep_session)(struct inboxd_call *call);

	/* With keep_session: role, statement_timeout or lock_timeout of the session may have
	 * changed.  From now on inboxd runs its own statements with those of open and then restores
	 * the session's. */
	void (*changed_limits)(struct inboxd_call *call);

	/* In handle: no message after this one shares the transaction.  If this one fails, the
	 * others of its batch run later, so that idle can run first. */
	void (*end_batch)(struct inboxd_call *call);

	/* For handlers that speak the protocol themselves: the session has ended, by an error of
	 * severity FATAL (its SQLSTATE and text, which is logged) or without one (NULL, NULL).
	 * Returns INBOXD_RETRY, which the entry should return. */
	int32_t (*lost)(struct inboxd_call *call, const char *sqlstate, const char *text);

	/* In handle: a statement on the raw connection has failed, and so does the message. Returns
	 * INBOXD_RETRY or INBOXD_REJECT by the SQLSTATE, as exec does; the entry should return
	 * that.  The reason may quote the message: it is stored with it, and not logged. */
	int32_t (*failed)(struct inboxd_call *call, const char *sqlstate, const char *reason);

	/* ---- results ----------------------------------------------------------------- */

	/* `return host->retry(call, "why", 0);`  Notes the reason and returns INBOXD_RETRY.
	 * delay_ms replaces the configured delay, unless it is 0; the number of attempts stays the
	 * same.  The message does not commit, whatever the entry returns.  In handle_batch, for an
	 * item: only that message is tried again, and the others commit; nothing may have been
	 * written for it. */
	int32_t (*retry)(struct inboxd_call *call, const char *reason, uint64_t delay_ms);

	/* `return host->reject(call, "why");`  The same with INBOXD_REJECT.  NULL keeps the reason
	 * that get or exec has noted. */
	int32_t (*reject)(struct inboxd_call *call, const char *reason);

	/* For `dedup: own_key`, when the handler finds its row there already.  `return
	 * host->duplicate(call);` if the row has the same content: this is INBOXD_DONE, so write
	 * nothing more, and the message is counted as a duplicate.  `return host->mismatch(call);`
	 * if it has other content: this is like reject, and the message is parked as a mismatch. */
	int32_t (*duplicate)(struct inboxd_call *call);
	int32_t (*mismatch)(struct inboxd_call *call);

	/* In perform: `return host->unknown(call, "why");` if the effect may have happened, as
	 * after a call without an answer.  NULL keeps the reason that was noted before.  In
	 * reconcile: `return host->again(call);` if it is certain that the effect has not happened.
	 * In perform, again before hold_back and unknown says that the call may be repeated as soon
	 * as the hold is over, because the other side is idempotent. */
	int32_t (*unknown)(struct inboxd_call *call, const char *reason);
	int32_t (*again)(struct inboxd_call *call);

	/* 1 if the message has failed already, by get, retry, reject or a statement; else 0.  In
	 * handle_batch, call reject(item, NULL) for an item that get has failed, or the whole batch
	 * is rolled back and run again through handle. */
	int32_t (*is_failed)(struct inboxd_call *call);

	/* Stores a result with the key, in the same transaction, in place of an earlier one.
	 * With `reply: true` it is also the answer.  content_type may be NULL.  INBOXD_DONE; or
	 * INBOXD_REJECT, and the message fails, if the result is larger than `max_result_bytes` or
	 * its type longer than 127 bytes. */
	int32_t (*set_result)(
		struct inboxd_call *call, const char *data, size_t size, const char *content_type);

	/* What set_result was given last for this message, also by perform in an earlier attempt.
	 * data == NULL: nothing. */
	struct inboxd_value (*result)(struct inboxd_call *call);

	/* Publishes a message to the consumer's broker after the commit; the consumer needs
	 * `outbox: true`.  properties is a JSON object such as {"type": "paid", "headers": {"shop":
	 * 1}}, or NULL; order_key may be NULL.  See OUTBOX in inboxd.yaml(5).  Returns the same as
	 * queue. */
	int32_t (*publish)(struct inboxd_call *call, const char *exchange, const char *routing_key,
		struct inboxd_value body, const char *properties, const char *order_key);

	/* ---- everything else --------------------------------------------------------- */

	/* Writes a log line with consumer and key.  Put nothing secret or personal into it. */
	void (*log)(struct inboxd_call *call, int32_t level, const char *text);

	/* Shows `inboxctl try` what runs on the raw connection: a statement, and its command tag or
	 * error, in the same order.  Either may be absent.  Returns 0 if nobody watches; then it
	 * need not be called. */
	int32_t (*trace)(struct inboxd_call *call, struct inboxd_value statement,
		struct inboxd_value outcome);

	/* A value of the consumer's `options:` by its path: "statement", "parameters/0",
	 * "limits/daily". The default if the file has none.  data == NULL if there is neither. */
	struct inboxd_value (*option)(struct inboxd_call *call, const char *path);

	/* The same as a number, see INBOXD_TEXT and following; -1 if there is none. */
	int64_t (*option_number)(struct inboxd_call *call, const char *path);

	/* Number of entries of a list or map ("" is the options themselves); 1 for a scalar, 0 for
	 * nothing. */
	uint32_t (*option_count)(struct inboxd_call *call, const char *path);

	/* Name of the i-th entry of a map; data == NULL after the last one or if path is no map. */
	struct inboxd_value (*option_name)(struct inboxd_call *call, const char *path, uint32_t i);

	/* In check and open: reports that an option is wrong, with its place in the file ("": the
	 * options as a whole), and returns INBOXD_REJECT.  Call it for each error, then return
	 * that. */
	int32_t (*bad_option)(struct inboxd_call *call, const char *path, const char *text);

	/* In check: for a source inside the text of an option.  An error is reported as by
	 * bad_option. */
	int32_t (*check_source)(
		struct inboxd_call *call, const char *source, const char *option_path);

	/* In open, and wherever exec is possible: the server parses a statement.  types gets the
	 * OIDs of its parameters' types (17 is bytea), at most *n, and may be NULL if *n is 0; *n
	 * becomes the number of parameters.  An error is reported as by bad_option; `inboxd --check
	 * --connect` finds it, too. */
	int32_t (*prepare)(struct inboxd_call *call, const char *sql, const char *option_path,
		uint32_t *types, uint32_t *n);

	/* Milliseconds until the end of `handler_timeout` for this entry, or 0.  After that the
	 * worker is killed, which counts as a crash of the message: at once, or with
	 * INBOXD_HOLDS_TRANSACTION 5 seconds later, so that the handler can end its program, cancel
	 * a statement (PQcancel) and return INBOXD_RETRY with a reason. */
	uint64_t (*time_left)(struct inboxd_call *call);

	/* on = 1: from now on idle is called when fd is readable or at its end and no message is
	 * waiting; on = 0: no longer.  Call that before you close fd; close ends all.  INBOXD_DONE,
	 * or INBOXD_REJECT if the handler has no idle. */
	int32_t (*watch)(struct inboxd_call *call, int32_t fd, int32_t on);

	/* An option of the consumer itself as a number, as by option_number: "dedup", "outbox",
	 * "max_result_bytes" or "unprotected" (0 warn, 1 fail, 2 allow); since 1.5 also "reply",
	 * and "checking" and "trial", which are 1 in the sessions of `inboxd --check` and of
	 * `inboxctl try`; since 1.6 "concurrency" and "worker.memory_max".  -1 for other names. */
	int64_t (*consumer_option)(struct inboxd_call *call, const char *name);

	/* In check: with these options the handler does not have the entry "perform",
	 * "reconcile" or "collect". */
	void (*omit_entry)(struct inboxd_call *call, const char *name);

	/* A pointer for the handler's own data from open to close: set in open, freed in close. */
	void (*set_state)(struct inboxd_call *call, void *state);
	void *(*state)(struct inboxd_call *call);

	/* ---- 1.1: old functions, for handlers without a table of options ------------- */

	/* Old; a table of options does this.  In check and open: reports each name in the map at
	 * path that is none of the n names, as by bad_option.  INBOXD_DONE or INBOXD_REJECT. */
	int32_t (*only_options)(
		struct inboxd_call *call, const char *path, uint32_t n, const char *const *names);

	/* Old; the types INBOXD_SOURCE and INBOXD_STATEMENT do this.  Why get would refuse a
	 * source, or why exec would refuse a statement before it sends it; NULL if it would not. */
	const char *(*source_error)(struct inboxd_call *call, const char *source);
	const char *(*statement_error)(struct inboxd_call *call, const char *sql);

	/* ---- 1.2: for handlers with INBOXD_HOLDS_TRANSACTION ------------------------- */

	/* The level of the open transaction (INBOXD_READ_COMMITTED and following).  In open and
	 * idle: that of the next one. */
	int32_t (*isolation)(struct inboxd_call *call);

	/* `return host->repeat(call, INBOXD_SERIALIZABLE, "why");`  Returns INBOXD_RETRY.  The
	 * transaction is rolled back, and the message runs again at once, alone and at this level,
	 * which may be higher, lower or the same.  That costs no attempt.  After a few repetitions
	 * in a row the message is offered again later.  The worker keeps the level for its later
	 * transactions, also in a new session.
	 *
	 * With perform the level is kept, but the attempt fails, and is not repeated by this.  Its
	 * effect is unknown unless the handler calls retry, too.  In `inboxctl try` only the first
	 * message can change the level of PostgreSQL's transaction. */
	int32_t (*repeat)(struct inboxd_call *call, int32_t level, const char *reason);

	/* In handle and idle: what became of the session's last transaction before this one in
	 * which handle, perform or reconcile ran.  INBOXD_COMMITTED also if there was none. */
	int32_t (*previous)(struct inboxd_call *call);

	/* ---- 1.2: for all handlers --------------------------------------------------- */

	/* `return host->unprotected(call, "why");`  Says that work of the message did not go
	 * through its transaction.  The consumer's option `unprotected` decides: INBOXD_DONE, or as
	 * reject. inboxd does this itself if handle has made no statement and stored no result. */
	int32_t (*unprotected)(struct inboxd_call *call, const char *reason);

	/* If the message is done, this is logged and counted, and `inboxctl status` shows it to
	 * every user of the host.  So it must quote nothing of the message. */
	void (*warn)(struct inboxd_call *call, const char *reason);

	/* ---- 1.3 --------------------------------------------------------------------- */

	/* `return host->hold_back(call, "why", 0);`  Like retry, but the other side is busy, and
	 * the message is not to blame: this costs no attempt.  The consumer begins no message for
	 * least_ms (at most a day), or for longer if that happens again and again; see
	 * inboxd-handler(7), A BUSY ENDPOINT.  `inboxctl status` shows the reason to every user of
	 * the host, so it must quote nothing of the message.  In perform, call unknown as well if
	 * the effect may have happened. */
	int32_t (*hold_back)(struct inboxd_call *call, const char *reason, uint64_t least_ms);

	/* Like retry, but least_ms only makes the configured delay longer. */
	int32_t (*retry_after)(struct inboxd_call *call, const char *reason, uint64_t least_ms);

	/* The key for other systems to find the message by.  A key of one source is the value as it
	 * came, with any bytes and of any length.  One that inboxd has made of several values or of
	 * the body is as key returns it.  data == NULL if the message has none, or if it is stored
	 * as a hash and the consumer's `key` has changed since. */
	struct inboxd_value (*key_value)(struct inboxd_call *call);

	/* ---- 1.4 --------------------------------------------------------------------- */

	/* How the source `body` is encoded, by the names of HTTP, however the publisher has
	 * labelled it.  name is "compression" (gzip, deflate, or a list) or "charset".  data ==
	 * NULL: it is not compressed; it is UTF-8, or no text. */
	struct inboxd_value (*body_label)(struct inboxd_call *call, const char *name);

	/* ---- 1.5 --------------------------------------------------------------------- */

	/* An option of the consumer itself as a text: "name", "queue", "key" or "not_before".  data
	 * == NULL if it is not set, and for other names. */
	struct inboxd_value (*consumer_text)(struct inboxd_call *call, const char *name);

	/* In handle, for a handler with the entry resume: the worker begins no further message
	 * before it has committed this one and called resume. */
	void (*suspend)(struct inboxd_call *call);

	/* Keeps a text with this attempt, in case that it fails.  Operators see it with the parked
	 * message.  It is not logged, so it may quote the message.  name is "output" (such as a
	 * stack trace; the end of a long one is kept), "statement" (the last one that failed) or
	 * "error" (of that statement); other names are ignored.  A later text replaces an earlier
	 * one. inboxd attaches the statements of exec, queue and copy_begin itself. */
	void (*attach)(struct inboxd_call *call, const char *name, struct inboxd_value text);

	/* ---- 1.6: many calls at once, for handlers with the entry collect ------------ */

	/* In perform and reconcile: the call goes on after the entry has returned, and what the
	 * entry returns is ignored.  Copy what the call needs of the message.  Call complete within
	 * time_left; otherwise the worker is killed, with all its calls.
	 *
	 * NULL: this call cannot be deferred, so make it now and wait for it.  That is so without
	 * the consumer's option `concurrency`, in `inboxctl try`, and for a message that must run
	 * alone after crashes. */
	struct inboxd_ticket *(*defer)(struct inboxd_call *call, void *data);

	/* The call has ended, in whichever way, and collect is due.  Once for each ticket; NULL
	 * does nothing.  Unlike all other functions, any thread may call this one at any time
	 * before close returns. */
	void (*complete)(struct inboxd_ticket *ticket);

	/* In collect: the data that defer was given.  Elsewhere NULL. */
	void *(*deferred)(struct inboxd_call *call);

	/* ---- 1.7 --------------------------------------------------------------------- */

	/* In handle: 1 if other messages share the transaction.  Then a failure is not final: the
	 * message runs again alone. */
	int32_t (*is_batched)(struct inboxd_call *call);

	/* In handle, with INBOXD_HOLDS_TRANSACTION: for how many milliseconds a statement may wait,
	 * because the transaction holds the locks of earlier messages; 0: it holds none.  After
	 * that, cancel it and return what failed returns for "55P03".  Then the messages in front
	 * commit and this one runs alone, which costs no attempt.  Once a message of a batch has
	 * called this function, that holds for each 55P03 of its transaction. */
	uint32_t (*short_wait)(struct inboxd_call *call);

	/* As failed, for an error that a function has raised itself.  That counts as an attempt
	 * also if its SQLSTATE is that of a conflict or of a lock. */
	int32_t (*raised)(struct inboxd_call *call, const char *sqlstate, const char *reason);

	/* ---- 1.8 --------------------------------------------------------------------- */

	/* As failed, with the server's routine that reported the error (PG_DIAG_SOURCE_FUNCTION),
	 * or NULL.  It tells a missing partition, which is retried, from a violated check. */
	int32_t (*failed_in)(struct inboxd_call *call, const char *sqlstate, const char *routine,
		const char *reason);

	/* ---- 1.9: for the handler exec ------------------------------------------------ */

	/* Begins a login to the consumer's server, without inboxd's settings.  parameters has names
	 * and values for libpq in turn, and ends with NULL.  PQconnectPoll and PQfinish follow.
	 * NULL if no route of the handler has `commit: real`.
	 *
	 * For such a route, handle runs without a transaction.  consumer_option "commit" gives
	 * INBOXD_COMMIT_AT_END or INBOXD_COMMIT_REAL, and outside of a message those of all the
	 * handler's routes.  consumer_text gives "schema", "attempt" and "cause" for the SQL
	 * functions.  `again` says that the program has asked for its retry, and `unknown` that it
	 * was interrupted. */
	struct pg_conn *(*open_session)(struct inboxd_call *call, const char *const *parameters);

	/* Says that a failure of this message does not count for the circuit breaker.
	 *
	 * Since 1.9, consumer_option also gives "worker" (from 0), "workers", "handler_timeout",
	 * "describe", "ordered", and for a message "last_attempt", "replay", "withheld" and
	 * "interrupted" (0 ask, 1 retry).  If "describe" is 1, open may attach an "application" for
	 * the check. */
	void (*spare_breaker)(struct inboxd_call *call);

	/* ---- 1.10: delayed messages with a name; see docs/timeouts.md ----------------- */

	/* Cancels as cancel_timeout does, and publishes a message with this name after delay_ms.
	 * The other parameters are those of publish, but properties must have no message_id. */
	int32_t (*set_timeout)(struct inboxd_call *call, struct inboxd_value name,
		uint64_t delay_ms, const char *exchange, const char *routing_key,
		struct inboxd_value body, const char *properties, const char *order_key,
		int32_t *ret_was_waiting);

	/* Cancels the timeout with this name, and returns the same as exec.  On success,
	 * *ret_was_waiting is 0 or 1.  After 1 the timeout is never published, if this message's
	 * work commits.  If ret_was_waiting is NULL, the call is queued, as by queue. */
	int32_t (*cancel_timeout)(
		struct inboxd_call *call, struct inboxd_value name, int32_t *ret_was_waiting);
};

enum { INBOXD_COMMIT_AT_END = 1, INBOXD_COMMIT_REAL = 2 };

/* Whether the running inboxd has a function of struct inboxd_host. */
#define INBOXD_HAS(host, field) \
	((host)->size >= offsetof(struct inboxd_host, field) + sizeof((host)->field))

/* flags: the handler uses the raw connection in handle, and its messages run one at a time. */
#define INBOXD_USES_CONN UINT64_C(1)

/* flags: the handler uses the raw connection in handle, open and idle, and lets no BEGIN, COMMIT,
 * ROLLBACK or PREPARE TRANSACTION through, so that messages share transactions.  If a COMMIT is
 * sent all the same, it fails, and its message is parked at once.  Such a handler cannot work
 * behind a pooler (`prepared_statements: false`).  When handle returns, it has left the process as
 * it was: descriptors, signals, timers, limits, umask and working directory.
 *
 * In its sessions datestyle, intervalstyle, extra_float_digits, bytea_output and
 * client_min_messages are those of the database and the role.  inboxd sets
 * default_transaction_read_only = on (the transaction of handle may write),
 * standard_conforming_strings = on, client_encoding = UTF8, client_connection_check_interval,
 * idle_in_transaction_session_timeout, statement_timeout = handler_timeout and half of that as
 * lock_timeout; where the user has set shorter limits, those hold.  The session has them from open
 * on.  Between the messages of one transaction, inboxd neither checks deferred constraints nor
 * shortens waits for locks. */
#define INBOXD_HOLDS_TRANSACTION UINT64_C(2)

/* flags: handle_batch has the same effect as handle for each message in turn.  Without this flag it
 * is not called for a consumer with `order` or `stream`. */
#define INBOXD_BATCH_IN_ORDER UINT64_C(4)

/* flags: datestyle, intervalstyle, extra_float_digits and bytea_output are the user's, as with
 * INBOXD_HOLDS_TRANSACTION.  Without it they are ISO (with the user's order of day and month),
 * postgres, 1 and hex, so that the handler can read the values that it gets. */
#define INBOXD_USER_FORMS UINT64_C(8)

/*
 * A handler.  check and open return INBOXD_DONE, or INBOXD_REJECT if the configuration must be
 * changed, or INBOXD_RETRY (open: try again later).
 */
struct inboxd_handler {
	uint32_t abi_major;  /* INBOXD_ABI_MAJOR */
	uint32_t abi_minor;  /* INBOXD_ABI_MINOR */
	size_t size;         /* sizeof(struct inboxd_handler) */
	const char *version; /* its own, for the log; may be NULL */
	uint64_t flags;      /* INBOXD_USES_CONN and the following; 0 for most */

	/* When a configuration is read (start, reload, `inboxd --check`) and the options are as
	 * their table says: whether they fit together.  Without a database, perhaps in another
	 * process than the other entries. */
	int32_t (*check)(const struct inboxd_host *host, struct inboxd_call *call);

	/* After each connect to the database, outside a transaction. */
	int32_t (*open)(const struct inboxd_host *host, struct inboxd_call *call);

	/* For each new message, inside the transaction that also inserts its key. */
	int32_t (*handle)(const struct inboxd_host *host, struct inboxd_call *call);

	/* Instead of handle if several messages are waiting, for handlers that can write many of
	 * them with one statement or one COPY.  INBOXD_DONE commits all except those marked by
	 * retry or reject.  After any other result, and after any failure, all are rolled back and
	 * run again through handle; those that fail then are run once more, each by itself.
	 * handle is also used for a second after the row of a joined INSERT has failed. */
	int32_t (*handle_batch)(const struct inboxd_host *host, struct inboxd_call *call);

	/* Between messages, when a descriptor of watch is readable.  Outside a transaction, in a
	 * session that is read-only by default: BEGIN READ ONLY.  Be quick: a message that arrives
	 * has to wait.  `handler_timeout` holds here, too.  After another result than INBOXD_DONE,
	 * or if a transaction was left open, the session is closed and opened again (close, open).
	 */
	int32_t (*idle)(const struct inboxd_host *host, struct inboxd_call *call);

	/* When the session ends, after every open, also one that failed; not if the process dies
	 * first. */
	void (*close)(const struct inboxd_host *host, struct inboxd_call *call);

	/* Of the consumer.  NULL is the old way: the handler gets any options, unchecked.  But it
	 * has none if it has idle, after_commit, perform, reconcile or resume, or another flag than
	 * INBOXD_USES_CONN. */
	const struct inboxd_option *options;

	/* For each message whose work was committed, for caches and the like.  It can read the
	 * message, but has no database.  At most once: after a crash or a lost session it may not
	 * run.  The acknowledgement does not wait for it, but the worker's next messages do.  A
	 * call may take `handler_timeout` and 5 seconds; then the worker is killed.  Another result
	 * than INBOXD_DONE is logged. */
	int32_t (*after_commit)(const struct inboxd_host *host, struct inboxd_call *call);

	/* Before handle, for an effect that no rollback undoes: a call, a mail.  The key has been
	 * committed as in progress, and the message runs alone.  INBOXD_DONE: the effect has
	 * happened, and handle follows.  If that fails, later attempts run handle only, so pass
	 * data to it by set_result.  retry and reject: it is certain that nothing has happened.
	 *
	 * Everything else leaves the effect unknown: the function unknown, a crash, the time limit,
	 * or an error of a function that the handler just returns.  perform may use the transaction
	 * like handle; but then the effect is also unknown if that does not commit. */
	int32_t (*perform)(const struct inboxd_host *host, struct inboxd_call *call);

	/* In place of perform while the effect is unknown, after the lease of that attempt: asks
	 * the other side.  INBOXD_DONE: it has happened, and handle follows.  The function again:
	 * it has not, and perform runs in a new transaction.  INBOXD_RETRY: ask later.  After
	 * INBOXD_REJECT or the last attempt, and without this entry, the message is parked as
	 * unresolved. */
	int32_t (*reconcile)(const struct inboxd_host *host, struct inboxd_call *call);

	/* After the commit of a message for which handle has called suspend.  It is like handle,
	 * with a transaction of its own, but runs at most once, as after_commit does.  Another
	 * result than INBOXD_DONE rolls this transaction back, and is logged. */
	int32_t (*resume)(const struct inboxd_host *host, struct inboxd_call *call);

	/* After complete, with the message of that ticket: says how the call has ended, as the
	 * perform or reconcile that deferred it would have, and sets the result.
	 *
	 * A handler with this entry allows the option `concurrency`.  With that option perform,
	 * reconcile and collect have no database, and the handle of several messages shares a
	 * transaction.  While calls are in flight, a new session causes no close and no open, and
	 * idle also runs when there is no session.  If the worker ends, close may come first. */
	int32_t (*collect)(const struct inboxd_host *host, struct inboxd_call *call);
};

#if defined(__GNUC__)
#define INBOXD_EXPORT __attribute__((visibility("default")))
#else
#define INBOXD_EXPORT
#endif

#ifdef __cplusplus
#define INBOXD_EXTERN extern "C"
#else
#define INBOXD_EXTERN extern
#endif

/* Old.  Between these two, C++ does not warn of fields that an initialiser leaves out. */
#if defined(__cplusplus) && defined(__GNUC__)
#define INBOXD_QUIETLY                 \
	_Pragma("GCC diagnostic push") \
		_Pragma("GCC diagnostic ignored \"-Wmissing-field-initializers\"")
#define INBOXD_ALOUD _Pragma("GCC diagnostic pop")
#else
#define INBOXD_QUIETLY
#define INBOXD_ALOUD
#endif

/* Old.  Another name for the constant, for a program that has several handlers linked in. */
#ifndef INBOXD_HANDLER_NAME
#define INBOXD_HANDLER_NAME inboxd_handler
#endif

/* Defines the exported constant; the arguments are designated initialisers, in the order of the
 * fields. */
#define INBOXD_HANDLER(...)                                                               \
	INBOXD_QUIETLY                                                                    \
	INBOXD_EXTERN INBOXD_EXPORT const struct inboxd_handler INBOXD_HANDLER_NAME;      \
	const struct inboxd_handler INBOXD_HANDLER_NAME = {.abi_major = INBOXD_ABI_MAJOR, \
		.abi_minor = INBOXD_ABI_MINOR,                                            \
		.size = sizeof(struct inboxd_handler),                                    \
		__VA_ARGS__};                                                             \
	INBOXD_ALOUD

/* A C string as a value; NULL stays absent. */
static inline struct inboxd_value inboxd_text(const char *text)
{
	struct inboxd_value v = {text, text != NULL ? strlen(text) : 0};
	return v;
}

/* SQL NULL. */
static inline struct inboxd_value inboxd_null(void)
{
	return inboxd_text(NULL);
}

/* Whether a value is there and equals a C string. */
static inline int inboxd_is(struct inboxd_value v, const char *text)
{
	return v.data != NULL && v.size == strlen(text) && memcmp(v.data, text, v.size) == 0;
}

#ifdef __cplusplus
}
#endif

#endif
