/* SPDX-License-Identifier: MIT */
/*
 * inboxd/handler.h - the whole binary interface between inboxd and a handler.  To write a plugin,
 * read inboxd/plugin.h instead, which is built on this header; come here for what it lacks.
 *
 * A handler is a shared object that exports one constant, `inboxd_handler`, and links against
 * nothing of inboxd: it gets a table of the functions that it may call.  It runs in worker
 * processes, which share no memory.  Each has one thread, one PostgreSQL session, and one message
 * (or batch) at a time.
 *
 * Memory.  What a function returns (values, rows, texts) is valid until the callback returns; an
 * option until close returns.  What the handler passes is copied before the function returns.
 * `call` is valid in its callback and on its thread only.
 *
 * Results.  DONE commits.  RETRY and REJECT roll back; then the message is tried again later, or
 * parked for a person.  A crash, an exit, or a run beyond `handler_timeout` ends the worker and
 * rolls back, too.  A callback may simply return what exec returned.  If a statement failed or was
 * refused, the transaction cannot commit, and DONE counts as that statement's own result.  A
 * handler that wants to go on after an error sets a SAVEPOINT first and rolls back to it.
 *
 * Transaction.  It belongs to inboxd.  BEGIN, COMMIT, ROLLBACK and their like are refused;
 * SAVEPOINT, RELEASE and ROLLBACK TO work for savepoints of the same message.  If a handler ends
 * the transaction all the same, inboxd does not commit it and parks the message at once.  The
 * isolation level is the user's default_transaction_isolation.  What a handler leaves in the
 * session (SET, temporary tables, advisory locks) does not reach the next message, neither does
 * what open leaves there: settings for all messages belong into `conninfo`
 * (options='-c search_path=shop') or to the role.  See docs/transactions.md.
 *
 * Programs.  A handler may start programs, best with posix_spawn.  They inherit no descriptor of
 * inboxd and have the default signal actions; open your own descriptors with O_CLOEXEC, too.  A
 * program may lead a process group (POSIX_SPAWN_SETPGROUP), which the handler can end as a whole:
 * kill(-pid, SIGKILL).  Wait for your programs, or end them, before close returns; when a worker
 * dies, inboxd ends what it has left behind, in any group.  Programs inherit the worker's memory
 * limit (the soft RLIMIT_DATA).  A handler may raise it for posix_spawn; inboxd restores it when
 * the callback returns.
 *
 * Text and bytes.  A value is bytes.  Values from inboxd are followed by a NUL that is not counted;
 * values for inboxd need none.  Parameters of statements are sent as text: valid UTF-8 without NUL,
 * in the form that the type's input function reads.  A time, a duration or money that it might
 * misread is rewritten, or fails the message: see docs/values.md.  The function bytea prepares
 * bytes for a `bytea`.  Reasons and log lines are UTF-8; other bytes are replaced.
 *
 * Other languages.  This is plain C: no variadic functions, no bit fields, results and kinds of
 * fixed width, structs that are passed by value have two machine words.  In C++ catch every
 * exception before it leaves a callback; INBOXD_HANDLER needs C++20 (or fill the struct in the
 * order of its fields).
 *
 * Versions.  Both tables begin with the ABI's major and minor number and their own size.  A handler
 * with another major number, or with a minor number below 14, is not loaded.  A new minor number
 * only appends fields.  A handler that also works with an older inboxd asks INBOXD_HAS(host, field)
 * before it calls a newer function.
 *
 * 1.15 bypassed, acknowledge, wait, route, misfit, and the routes of a handler.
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
#define INBOXD_ABI_MINOR 15

struct inboxd_call;   /* one run of a callback, for a message or a batch */
struct inboxd_rows;   /* the result of a statement */
struct inboxd_ticket; /* a call that goes on after its callback has returned */
struct pg_conn;       /* PGconn of libpq-fe.h */

/* Bytes.  data == NULL: absent; as a parameter SQL NULL. */
struct inboxd_value {
	const char *data;
	size_t size;
};

/* Results of callbacks, and of exec, queue and copy_...  After any other result of handle the
 * message is parked at once. */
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
	INBOXD_SECRET = 9,    /* a file, or a credential of the service; option gives its content */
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

/* A counter of the handler, which /metrics has as inboxd_plugin_NAME_total; the last one has no
 * name.  A name has lower-case letters, digits and underscores. */
struct inboxd_counter {
	const char *name, *help;
};

/* An entry of a handler's table of routes.  Its name is that of a route, or of a consumer without
 * routes; CONSUMER/ROUTE goes before ROUTE.  The last entry has no name, and stands for all other
 * routes.  A route is refused if its entry has no callbacks. */
struct inboxd_route_entry {
	const char *name;
	uint64_t callbacks; /* Of the handler's callbacks for messages, it has only these. */
};
enum {
	INBOXD_HAS_HANDLE = 1,
	INBOXD_HAS_PERFORM = 2,
	INBOXD_HAS_RECONCILE = 4,
	INBOXD_HAS_AFTER_COMMIT = 8,
	INBOXD_HAS_COLLECT = 16,
};

/* Kinds of the nodes of a tree. */
enum {
	INBOXD_IS_NULL = 0,
	INBOXD_IS_BOOL = 1,   /* The text is true or false. */
	INBOXD_IS_NUMBER = 2, /* The text is the number as it was written. */
	INBOXD_IS_STRING = 3, /* Escapes are resolved.  Columns of most types are strings. */
	INBOXD_IS_ARRAY = 4,
	INBOXD_IS_OBJECT = 5,  /* If it has a name twice, the last one counts. */
	INBOXD_IS_RECORD = 6,  /* A row or a map of options, whose names are always the same. */
	INBOXD_IS_BYTES = 7,   /* The text is the content of a bytea. */
	INBOXD_IS_INVALID = 8, /* JSON with NaN, or a string that is not Unicode. */
};

/* A node of a tree.  No minor ABI number changes this struct. */
struct inboxd_tree {
	struct inboxd_value name; /* A member has a name. */
	/* An array or object from JSON has its JSON text, with no NUL behind it. */
	struct inboxd_value text;
	const struct inboxd_tree *items; /* The node has `count` elements or members. */
	uint32_t count, kind;
};

/* Kinds of the values that a handler makes for execute and the functions beside it.  Such a value
 * may also be a copy of a node, or have no items and one of the kinds NULL, BOOL, NUMBER, STRING
 * and BYTES.  Its texts need no NUL. */
enum {
	/* A string.  As a parameter it is what the type's input function reads, such as JSON. */
	INBOXD_OWN_TEXT = 16,
	/* The text is valid JSON.  An object may have one item, an INBOXD_OWN_OBJECT with the same
	 * members.  The fields of a composite type then get these, unless they hold JSON. */
	INBOXD_OWN_JSON = 17,
	INBOXD_OWN_DECIMAL = 18, /* The text is a whole number, and `count` its scale. */
	/* The text is a number of nanoseconds.  A parameter of the type interval gets that time. */
	INBOXD_OWN_DURATION = 19,
	INBOXD_OWN_ARRAY = 20,
	INBOXD_OWN_OBJECT = 21, /* If it has a name twice, the last one counts. */
	INBOXD_OWN_LINK = 22,   /* It stands for the one value that `items` points to. */
};

/* What `read` wants a node to be, and where it puts that. */
enum {
	INBOXD_AS_NODE = 0,     /* node: of any kind */
	INBOXD_AS_OPTIONAL = 1, /* node: the same, but a missing member is a null */
	INBOXD_AS_ITEM = 2,     /* node: element n of an array, or column n of a row */
	INBOXD_AS_ARRAY = 3,    /* node: an array, with its items */
	INBOXD_AS_LIST = 4,     /* node: an array or a row, with its items */
	INBOXD_AS_MAP = 5,      /* node: an object or a row, with its items */
	INBOXD_AS_COPY = 6,     /* node: its kind and text alone are the same value */
	INBOXD_AS_STRING = 7,   /* text: a string, or a column of an array, row or JSON type */
	INBOXD_AS_SCALAR = 8,   /* text: the same, a number or a bool */
	INBOXD_AS_BYTES = 9,    /* text: the same as STRING, or bytes */
	INBOXD_AS_BOOL = 10,    /* integer: 0 or 1 */
	INBOXD_AS_INT = 11,     /* integer: a whole number */
	INBOXD_AS_SCALED = 12, /* integer: a number, also in a string, times 10 to the power of n */
	INBOXD_AS_DOUBLE = 13, /* real */
};

/* What `execute` does with a statement. */
enum {
	INBOXD_QUEUE = 0,     /* It works as queue does. */
	INBOXD_EXEC = 1,      /* It waits.  integer: the affected rows */
	INBOXD_QUERY = 2,     /* The same, and node: an array of the rows */
	INBOXD_QUERY_ROW = 3, /* The same, but node: the only row, or a null if there is none */
};

/* The result of read and execute.  After a failure the node is a null or an empty array, the text
 * is "", and the numbers are 0.  No minor ABI number changes this struct. */
struct inboxd_reading {
	const struct inboxd_tree *node;
	struct inboxd_value text;
	int64_t integer;
	double real;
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
 * The functions for handlers, by task.  Each type inboxd_NAME_fn is the field NAME of struct
 * inboxd_host, so `get` is called as host->get(call, source).  `call` is the one that the callback
 * got, or one of its batch_item.
 *
 * In check and close only log, the options and the state can be used; in open and idle also exec
 * (to read), and in open prepare.  The others return there that something is absent, or
 * INBOXD_REJECT.
 */

/* ---- reading the message --------------------------------------------------------------------- */

/* Returns one value by its source, as in the configuration: message_id, header:NAME, json:/pointer,
 * property:NAME, routing_key, body, cloudevents.  Text and bytes are unchanged, numbers are as they
 * were written (also in JSON), booleans are true or false, JSON objects and arrays are JSON text,
 * cloudevents is source, NUL, id.  If the value is missing or JSON null, data is NULL.  json: reads
 * the decoded body, and so does the source decoded_body: see SOURCES in inboxd.yaml(5).  For the
 * elements of an array, use json_tree.
 *
 * If the value cannot be read - json: of a body that is not JSON or has another shape, a header
 * that is a table, a text that is no source - data is NULL and the message fails as by reject,
 * whatever the callback returns: a broken message must not become NULL in a table.  is_failed
 * tells. */
typedef struct inboxd_value inboxd_get_fn(struct inboxd_call *call, const char *source);

/* The whole body, unchanged unless the consumer has `body.decode`; never NULL. */
typedef struct inboxd_value inboxd_body_fn(struct inboxd_call *call);

/* Kind of a header (INBOXD_KIND_...). */
typedef int32_t inboxd_header_kind_fn(struct inboxd_call *call, const char *name);

/* These return 1 and set *ret, or return 0.  header_int: for an integer that fits, a bool (0 or 1)
 * and a timestamp.  header_float: for an integer, a float and a decimal. */
typedef int32_t inboxd_header_int_fn(struct inboxd_call *call, const char *name, int64_t *ret);
typedef int32_t inboxd_header_float_fn(struct inboxd_call *call, const char *name, double *ret);

/* Name of the i-th header, from 0; data == NULL after the last.  It may have any byte. */
typedef struct inboxd_value inboxd_header_name_fn(struct inboxd_call *call, uint32_t i);

/* Text of the i-th header, as get returns it; data == NULL for void, arrays and tables, without
 * failing the message. */
typedef struct inboxd_value inboxd_header_text_fn(struct inboxd_call *call, uint32_t i);

/* Numeric properties: "priority", "delivery_mode", "timestamp" (seconds since 1970 by the
 * publisher's clock).  Returns 1 and sets *ret, or 0 if the message has none. */
typedef int32_t inboxd_property_int_fn(struct inboxd_call *call, const char *name, uint64_t *ret);

/* The message's key as the log and inboxctl show it: printable UTF-8, different for each key.  data
 * == NULL if the message has none. */
typedef struct inboxd_value inboxd_key_fn(struct inboxd_call *call);

/* Attempts before this one, 0 the first time.  Not reliable: a message that was sent again starts
 * from 0. */
typedef uint32_t inboxd_attempt_fn(struct inboxd_call *call);

/* 1 if the broker says that it has delivered the message before.  Not reliable either. */
typedef int32_t inboxd_redelivered_fn(struct inboxd_call *call);

/* In handle_batch: the number of messages, and the call of the i-th one (NULL after the last).  Use
 * that call for all functions above, for retry and reject, and also for exec and queue, so that a
 * failure is that message's.  In handle: 1, and the call itself. */
typedef uint32_t inboxd_batch_size_fn(struct inboxd_call *call);
typedef struct inboxd_call *inboxd_batch_item_fn(struct inboxd_call *call, uint32_t i);

/* Returns the index of the message's entry in the handler's `routes`.  Since 1.15. */
typedef uint32_t inboxd_route_fn(struct inboxd_call *call);

/* ---- trees: JSON, rows and options ----------------------------------------------------------- */

/* These return a tree, and never NULL: of a JSON text, or of the decoded body if text.data is NULL;
 * of a result, as an array of records; and of the options, as a record.  If the text is not JSON,
 * the message fails as by unexpected, and the tree is a null. */
typedef const struct inboxd_tree *inboxd_json_tree_fn(
	struct inboxd_call *call, struct inboxd_value text);
typedef const struct inboxd_tree *inboxd_rows_tree_fn(
	struct inboxd_call *call, const struct inboxd_rows *rows);
typedef const struct inboxd_tree *inboxd_option_tree_fn(struct inboxd_call *call);

/* Fails the message as misuse does, unless it has failed already.  The reason says where the node
 * is, and that it lacks the member or index `name`; or, if name is NULL, that it is not what
 * `wanted` says, such as "a string".  `function` is the one that the author has called. */
typedef void inboxd_unexpected_fn(struct inboxd_call *call, const char *function,
	const struct inboxd_tree *node, const char *name, const char *wanted);

/* Does the same after a library has refused the json_text of a node.  The reason names the
 * innermost value that has the byte at `offset`.  `why` is stored, and not logged.  Since 1.15. */
typedef void inboxd_misfit_fn(struct inboxd_call *call, const char *function,
	const struct inboxd_tree *node, size_t offset, const char *why);

/* ---- values that are converted by their types: see docs/values.md ---------------------------- */

/* If a value cannot be converted exactly, the message fails as by
 * unexpected. */

/* Returns the message's headers as an object.  A string that is not UTF-8 has the kind BYTES. */
typedef const struct inboxd_tree *inboxd_header_tree_fn(struct inboxd_call *call);

/* Returns what get returns, with the kind that it has in the message.  A missing value is a null,
 * and a whole body is bytes.  Both also know the source `headers`, an object. */
typedef const struct inboxd_tree *inboxd_get_node_fn(struct inboxd_call *call, const char *source);

/* Reads the member `name` of a node, or the node itself if name.data is NULL.  `as` is one of
 * INBOXD_AS_..., and `function` the name that the author has called.  Returns INBOXD_DONE or
 * INBOXD_REJECT.  The items of a column are there only after this function has given them. */
typedef int32_t inboxd_read_fn(struct inboxd_call *call, struct inboxd_value function,
	const struct inboxd_tree *node, struct inboxd_value name, int32_t as, int64_t n,
	struct inboxd_reading *ret);

/* Runs a statement as exec or queue does, and returns the same.  It writes each of the n values for
 * the type that the server gives its parameter.  `how` is INBOXD_QUEUE or one of the following. */
typedef int32_t inboxd_execute_fn(struct inboxd_call *call, const char *sql, uint32_t n,
	const struct inboxd_tree *values, int32_t how, struct inboxd_reading *ret);

/* Writes the values as execute does, and gives the rows as exec does. */
typedef int32_t inboxd_exec_values_fn(struct inboxd_call *call, const char *sql, uint32_t n,
	const struct inboxd_tree *values, struct inboxd_rows **rows);

/* Returns the value as JSON; after a failure data is NULL.  For a value without nodes, `call` may
 * be NULL, on any thread.  Then the caller frees the text. */
typedef struct inboxd_value inboxd_json_text_fn(
	struct inboxd_call *call, const struct inboxd_tree *value);

/* These work as publish and set_result.  An array or object is sent as JSON, with that content type
 * unless the properties have one.  `properties` is an object, or NULL. */
typedef int32_t inboxd_publish_value_fn(struct inboxd_call *call, const char *exchange,
	const char *routing_key, const struct inboxd_tree *body,
	const struct inboxd_tree *properties);
typedef int32_t inboxd_set_result_value_fn(
	struct inboxd_call *call, const struct inboxd_tree *value);

/* ---- statements in the transaction ----------------------------------------------------------- */

/* Runs one statement with parameters $1...$n, whose types the server infers, and waits for it.
 * Returns INBOXD_DONE and, if rows is not NULL, the result.  After an error it returns
 * INBOXD_REJECT if the data is wrong (SQLSTATE classes 22 and 23 except foreign keys; a NUL in a
 * parameter) and else INBOXD_RETRY; the reason is noted.  Put values into parameters, never into
 * the text: that is safe, and faster.  A text that is repeated stays prepared, until its tables
 * change.  At most 1024 parameters; another n than the text has is a misuse. */
typedef int32_t inboxd_exec_fn(struct inboxd_call *call, const char *sql, uint32_t n,
	const struct inboxd_value *args, struct inboxd_rows **rows);

/* The same without waiting and without a result: the statement is sent together with those that
 * follow and with COMMIT, which saves a round trip.  Its error comes later and fails this message
 * all the same.  With INBOXD_JOIN_INSERTS, the same plain INSERT of several messages becomes one
 * statement.  While the message has a savepoint, it waits as exec does. */
typedef int32_t inboxd_queue_fn(
	struct inboxd_call *call, const char *sql, uint32_t n, const struct inboxd_value *args);

/* Returns the SQLSTATE of the statement that has failed this message, or "".  ROLLBACK TO clears
 * it. */
typedef const char *inboxd_sqlstate_fn(struct inboxd_call *call);

/* Of a result: its rows, its columns, the rows that were touched (3 for "INSERT 0 3" and for
 * "SELECT 3", 0 if the server does not count), and a value as text, with row and column from 0.
 * The row behind the last one has absent values; any other index outside the result is a misuse. */
typedef uint32_t inboxd_rows_count_fn(const struct inboxd_rows *rows);
typedef uint32_t inboxd_rows_columns_fn(const struct inboxd_rows *rows);
typedef uint64_t inboxd_rows_affected_fn(const struct inboxd_rows *rows);
typedef struct inboxd_value inboxd_rows_value_fn(
	const struct inboxd_rows *rows, uint32_t row, uint32_t column);

/* Bytes as a parameter of type bytea (absent stays absent), also for a text if they are text.  For
 * exec and queue of this callback only. */
typedef struct inboxd_value inboxd_bytea_fn(struct inboxd_call *call, struct inboxd_value bytes);

/* COPY ... FROM STDIN: copy_begin starts the statement, copy_data sends a piece in its format (a
 * piece may end anywhere), copy_end ends it.  They return the same as exec.  No other statement can
 * run in between, and a message fails if its callback returns before copy_end. */
typedef int32_t inboxd_copy_begin_fn(struct inboxd_call *call, const char *sql);
typedef int32_t inboxd_copy_data_fn(struct inboxd_call *call, const char *data, size_t size);
typedef int32_t inboxd_copy_end_fn(struct inboxd_call *call);

/* In open, and wherever exec is possible: the server parses a statement.  types gets the OIDs of
 * its parameters' types (17 is bytea), at most *n, and may be NULL if *n is 0; *n becomes the
 * number of parameters.  An error is reported as by bad_option; `inboxd --check --connect` finds
 * it, too. */
typedef int32_t inboxd_prepare_fn(struct inboxd_call *call, const char *sql,
	const char *option_path, uint32_t *types, uint32_t *n);

/* ---- the outcome ----------------------------------------------------------------------------- */

/* `return host->retry(call, "why", 0);`  Notes the reason and returns INBOXD_RETRY. delay_ms
 * replaces the configured delay, unless it is 0; the number of attempts stays the same.  The
 * message does not commit, whatever the callback returns.  In handle_batch, for an item: only that
 * message is tried again, and the others commit; nothing may have been written for it. */
typedef int32_t inboxd_retry_fn(struct inboxd_call *call, const char *reason, uint64_t delay_ms);

/* `return host->reject(call, "why");`  The same with INBOXD_REJECT.  NULL keeps the reason that get
 * or exec has noted. */
typedef int32_t inboxd_reject_fn(struct inboxd_call *call, const char *reason);

/* Like retry, but least_ms only makes the configured delay longer. */
typedef int32_t inboxd_retry_after_fn(
	struct inboxd_call *call, const char *reason, uint64_t least_ms);

/* Reports a call that cannot be right, and returns INBOXD_REJECT.  The message is parked with this
 * reason and a backtrace, whatever the callback does or returns afterwards.  No further statement
 * is sent.  After a failed statement, this takes effect only with its ROLLBACK TO. */
typedef int32_t inboxd_misuse_fn(struct inboxd_call *call, const char *reason);

/* 1 if the message has failed already, by get, retry, reject or a statement; else 0.  In
 * handle_batch, call reject(item, NULL) for an item that get has failed, or the whole batch is
 * rolled back and run again through handle. */
typedef int32_t inboxd_is_failed_fn(struct inboxd_call *call);

/* For `dedup: own_key`, when the handler finds its row there already.  `return
 * host->duplicate(call);` if the row has the same content: this is INBOXD_DONE, so write nothing
 * more, and the message is counted as a duplicate.  `return host->mismatch(call);` if it has other
 * content: this is like reject, and the message is parked as a mismatch. */
typedef int32_t inboxd_duplicate_fn(struct inboxd_call *call);
typedef int32_t inboxd_mismatch_fn(struct inboxd_call *call);

/* Stores a result with the key, in the same transaction, in place of an earlier one.  With `reply:
 * true` it is also the answer.  content_type may be NULL.  INBOXD_DONE; or INBOXD_REJECT, and the
 * message fails, if the result is larger than `max_result_bytes` or its type longer than 127
 * bytes. */
typedef int32_t inboxd_set_result_fn(
	struct inboxd_call *call, const char *data, size_t size, const char *content_type);

/* What set_result was given last for this message, also by perform in an earlier attempt.  data ==
 * NULL: nothing. */
typedef struct inboxd_value inboxd_result_fn(struct inboxd_call *call);

/* ---- sending messages ------------------------------------------------------------------------ */

/* Publishes a message to the consumer's broker after the commit; the consumer needs `outbox: true`.
 * properties is a JSON object such as {"type": "paid", "headers": {"shop": 1}}, or NULL; order_key
 * may be NULL.  See OUTBOX in inboxd.yaml(5).  Returns the same as queue. */
typedef int32_t inboxd_publish_fn(struct inboxd_call *call, const char *exchange,
	const char *routing_key, struct inboxd_value body, const char *properties,
	const char *order_key);

/* Cancels as cancel_timeout does, and publishes a message with this name after delay_ms.  The other
 * parameters are those of publish, but properties must have no message_id.  See
 * docs/scheduling.md. */
typedef int32_t inboxd_set_timeout_fn(struct inboxd_call *call, struct inboxd_value name,
	uint64_t delay_ms, const char *exchange, const char *routing_key, struct inboxd_value body,
	const char *properties, const char *order_key, int32_t *ret_was_waiting);

/* Cancels the timeout with this name, and returns the same as exec.  On success, *ret_was_waiting
 * is 0 or 1.  After 1 the timeout is never published, if this message's work commits.  If
 * ret_was_waiting is NULL, the call is queued, as by queue. */
typedef int32_t inboxd_cancel_timeout_fn(
	struct inboxd_call *call, struct inboxd_value name, int32_t *ret_was_waiting);

/* ---- options, state and memory --------------------------------------------------------------- */

/* A value of the consumer's `options:` by its path: "statement", "parameters/0", "limits/daily".
 * The default if the file has none.  data == NULL if there is neither.  A path that the table does
 * not have fails the callback. */
typedef struct inboxd_value inboxd_option_fn(struct inboxd_call *call, const char *path);

/* The same as a number, see INBOXD_TEXT and following; -1 if there is none. */
typedef int64_t inboxd_option_number_fn(struct inboxd_call *call, const char *path);

/* Number of entries of a list or map ("" is the options themselves); 1 for a scalar, 0 for
 * nothing. */
typedef uint32_t inboxd_option_count_fn(struct inboxd_call *call, const char *path);

/* Name of the i-th entry of a map; data == NULL after the last one or if path is no map. */
typedef struct inboxd_value inboxd_option_name_fn(
	struct inboxd_call *call, const char *path, uint32_t i);

/* In check and open: reports that an option is wrong, with its place in the file ("": the options
 * as a whole), and returns INBOXD_REJECT.  Call it for each error, then return that. */
typedef int32_t inboxd_bad_option_fn(struct inboxd_call *call, const char *path, const char *text);

/* Returns an option of the consumer itself as a number, as option_number does: "dedup", "outbox",
 * "max_result_bytes" or "unprotected" (0 warn, 1 fail, 2 allow, 3 pause), "reply",
 * "concurrency", "worker.memory_max", "worker" (from 0), "workers", "handler_timeout", "ordered" or
 * "debounce".  "checking" and "trial" are 1 in the sessions of `inboxd --check` and of `inboxctl
 * try`.  For a message there are also "last_attempt", "replay" and "withheld".  -1 for other names.
 */
typedef int64_t inboxd_consumer_option_fn(struct inboxd_call *call, const char *name);

/* An option of the consumer itself as a text: "name", "queue", "key" or "not_before".  data == NULL
 * if it is not set, and for other names. */
typedef struct inboxd_value inboxd_consumer_text_fn(struct inboxd_call *call, const char *name);

/* A pointer for the handler's own data from open to close: set in open, freed in close. */
typedef void inboxd_set_state_fn(struct inboxd_call *call, void *state);
typedef void *inboxd_state_fn(struct inboxd_call *call);

/* Returns zeroed memory that lasts until the callback returns; never NULL. */
typedef void *inboxd_alloc_fn(struct inboxd_call *call, size_t size);

/* Milliseconds until the end of `handler_timeout` for this callback, or 0.  After that the worker
 * is killed, which counts as a crash of the message: at once, or with INBOXD_HOLDS_TRANSACTION 5
 * seconds later, so that the handler can end its program, cancel a statement (PQcancel) and return
 * INBOXD_RETRY with a reason. */
typedef uint64_t inboxd_time_left_fn(struct inboxd_call *call);

/* ---- log, metrics and debugging -------------------------------------------------------------- */

/* Writes a log line with consumer and key.  Put nothing secret or personal into it. */
typedef void inboxd_log_fn(struct inboxd_call *call, int32_t level, const char *text);

/* If the message is done, this is logged and counted, and `inboxctl status` shows it to every user
 * of the host.  So it must quote nothing of the message.  In open, it is a warning of
 * `inboxd --check --connect`, and a remedy may follow after a semicolon. */
typedef void inboxd_warn_fn(struct inboxd_call *call, const char *reason);

/* Adds n to one of the handler's `counters`.  This counts once for each attempt: not if the
 * transaction is rolled back only to run the message again. */
typedef void inboxd_count_fn(struct inboxd_call *call, const char *name, uint64_t n);

/* Keeps a text with this attempt, in case that it fails.  Operators see it with the parked message.
 * It is not logged, so it may quote the message.  name is "output" (such as a stack trace; the end
 * of a long one is kept), "backtrace", "statement" (the last one that failed) or
 * "error" (of that statement); other names are ignored.  A later text replaces an earlier one.
 * inboxd attaches the statements of exec, queue and copy_begin itself. */
typedef void inboxd_attach_fn(struct inboxd_call *call, const char *name, struct inboxd_value text);

/* Attaches the present stack as "backtrace", with functions and lines. */
typedef void inboxd_backtrace_fn(struct inboxd_call *call);

/* ---- effects outside the database ------------------------------------------------------------ */

/* A key for other systems, as for the HTTP header Idempotency-Key: printable ASCII, at most 64
 * characters, the same in all attempts, different for each consumer, message and step.  step may be
 * NULL.  data == NULL if the message has no key.  The correction of a message that perform has
 * rejected is another message here. */
typedef struct inboxd_value inboxd_idempotency_key_fn(struct inboxd_call *call, const char *step);

/* The key for other systems to find the message by.  A key of one source is the value as it came,
 * with any bytes and of any length.  One that inboxd has made of several values or of the body is
 * as key returns it.  data == NULL if the message has none, or if it is stored as a hash and the
 * consumer's `key` has changed since. */
typedef struct inboxd_value inboxd_key_value_fn(struct inboxd_call *call);

/* In perform: `return host->unknown(call, "why");` if the effect may have happened, as after a call
 * without an answer.  NULL keeps the reason that was noted before.  In reconcile: `return
 * host->again(call);` if it is certain that the effect has not happened.  In perform, again before
 * hold_back and unknown says that the call may be repeated as soon as the hold is over, because the
 * other side is idempotent. */
typedef int32_t inboxd_unknown_fn(struct inboxd_call *call, const char *reason);
typedef int32_t inboxd_again_fn(struct inboxd_call *call);

/* `return host->hold_back(call, "why", 0);`  Like retry, but the other side is busy, and the
 * message is not to blame: this costs no attempt.  The consumer begins no message for least_ms (at
 * most a day), or for longer if that happens again and again; see inboxd-handler(7), A BUSY
 * ENDPOINT.  `inboxctl status` shows the reason to every user of the host, so it must quote nothing
 * of the message.  In perform, call unknown as well if the effect may have happened. */
typedef int32_t inboxd_hold_back_fn(
	struct inboxd_call *call, const char *reason, uint64_t least_ms);

/* `return host->wait(call, "order 17");`  Like retry, but the message needs something that is not
 * there yet.  It uses no attempt, and runs again when its entity has a success, or when the SQL
 * function wake is called with this name; see docs/order.md.  NULL stands for the option wait.name.
 */
typedef int32_t inboxd_wait_fn(struct inboxd_call *call, const char *name);

/* In perform and reconcile: the call goes on after the callback has returned, and what the callback
 * returns is ignored.  Copy what the call needs of the message.  Call complete within time_left;
 * otherwise the worker is killed, with all its calls.
 *
 * NULL: this call cannot be deferred, so make it now and wait for it.  That is so without the
 * consumer's option `concurrency`, in `inboxctl try`, and for a message that must run alone after
 * crashes. */
typedef struct inboxd_ticket *inboxd_defer_fn(struct inboxd_call *call, void *data);

/* The call has ended, in whichever way, and collect is due.  Once for each ticket; NULL does
 * nothing.  Unlike all other functions, any thread may call this one at any time before close
 * returns. */
typedef void inboxd_complete_fn(struct inboxd_ticket *ticket);

/* In collect: the data that defer was given.  Elsewhere NULL. */
typedef void *inboxd_deferred_fn(struct inboxd_call *call);

/* ---- the raw connection, mostly for the handler exec ----------------------------------------- */

/* The raw libpq connection, blocking, without pipeline, for handlers with a flag: see
 * INBOXD_USES_CONN and INBOXD_HOLDS_TRANSACTION.  NULL for others.
 *
 * Fetch every result, do not close the connection or leave it in pipeline mode, ask for it again
 * after each exec, and leave the transaction as it was.  Close no cursors but your own: one of them
 * makes your COMMIT fail, and CLOSE ALL would remove it.  A handler may also speak the protocol
 * itself on PQsocket (or PQsslStruct).  When conn returns, libpq has nothing buffered.  At the end
 * the server must have answered everything, and must be in the state (idle, in a transaction,
 * failed) that libpq believes it to be in. */
typedef struct pg_conn *inboxd_conn_fn(struct inboxd_call *call);

/* In handle: a number that is different for each transaction of this session; elsewhere 0. */
typedef uint64_t inboxd_transaction_fn(struct inboxd_call *call);

/* In open, with INBOXD_HOLDS_TRANSACTION: settings, role, temporary tables, session locks, cursors
 * WITH HOLD and prepared statements stay until close.  Otherwise inboxd removes them after each
 * message, except statements that were prepared by the protocol (PQprepare).  Names of prepared
 * statements that are inboxd_ and a number belong to inboxd.  client_encoding and
 * standard_conforming_strings must be restored, and changed_limits must be called after changes of
 * others. */
typedef void inboxd_keep_session_fn(struct inboxd_call *call);

/* With keep_session: role, statement_timeout or lock_timeout of the session may have changed.  From
 * now on inboxd runs its own statements with those of open and then restores the session's. */
typedef void inboxd_changed_limits_fn(struct inboxd_call *call);

/* In handle: no message after this one shares the transaction.  If this one fails, the others of
 * its batch run later, so that idle can run first. */
typedef void inboxd_end_batch_fn(struct inboxd_call *call);

/* In handle: 1 if other messages share the transaction.  Then a failure is not final: the message
 * runs again alone. */
typedef int32_t inboxd_is_batched_fn(struct inboxd_call *call);

/* In handle, with INBOXD_HOLDS_TRANSACTION: for how many milliseconds a statement may wait, because
 * the transaction holds the locks of earlier messages; 0: it holds none.  After that, cancel it and
 * return what failed returns for "55P03".  Then the messages in front commit and this one runs
 * alone, which costs no attempt.  A handler that calls waited does not need this function. */
typedef uint32_t inboxd_short_wait_fn(struct inboxd_call *call);

/* For a handler that polls the socket of the raw connection itself: reports that it has waited so
 * much longer for the server, and whether the server has answered then.  Meanwhile inboxd may look
 * what the session waits for; a wait for a lock is added to time_left.  Returns after how much
 * further waiting it must be called again.  0 says that inboxd has cancelled the statement, and the
 * message will run again: return what failed returns for "55P03".
 *
 * Call it once before conn.  Otherwise a thread of inboxd watches the waits inside libpq. */
typedef uint32_t inboxd_waited_fn(
	struct inboxd_call *call, uint32_t waited_ms, int32_t is_answered);

/* The level of the open transaction (INBOXD_READ_COMMITTED and following).  In open and idle: that
 * of the next one. */
typedef int32_t inboxd_isolation_fn(struct inboxd_call *call);

/* `return host->repeat(call, INBOXD_SERIALIZABLE, "why");`  Returns INBOXD_RETRY.  The transaction
 * is rolled back, and the message runs again at once, alone and at this level, which may be higher,
 * lower or the same.  That costs no attempt.  After a few repetitions in a row the message is
 * offered again later.  The worker keeps the level for its later transactions, also in a new
 * session.
 *
 * With perform the level is kept, but the attempt fails, and is not repeated by this.  Its effect
 * is unknown unless the handler calls retry, too.  In `inboxctl try` only the first message can
 * change the level of PostgreSQL's transaction. */
typedef int32_t inboxd_repeat_fn(struct inboxd_call *call, int32_t level, const char *reason);

/* In handle and idle: what became of the session's last transaction before this one in which
 * handle, perform or reconcile ran.  INBOXD_COMMITTED also if there was none. */
typedef int32_t inboxd_previous_fn(struct inboxd_call *call);

/* For handlers that speak the protocol themselves: the session has ended, by an error of severity
 * FATAL (its SQLSTATE and text, which is logged) or without one (NULL, NULL).  Returns
 * INBOXD_RETRY, which the callback should return. */
typedef int32_t inboxd_lost_fn(struct inboxd_call *call, const char *sqlstate, const char *text);

/* In handle: a statement on the raw connection has failed, and so does the message.  Returns
 * INBOXD_RETRY or INBOXD_REJECT by the SQLSTATE, as exec does; the callback should return that.
 * The reason may quote the message: it is stored with it, and not logged. */
typedef int32_t inboxd_failed_fn(
	struct inboxd_call *call, const char *sqlstate, const char *reason);

/* As failed, for an error that a function has raised itself.  That counts as an attempt also if its
 * SQLSTATE is that of a conflict or of a lock. */
typedef int32_t inboxd_raised_fn(
	struct inboxd_call *call, const char *sqlstate, const char *reason);

/* As failed, with the server's routine that reported the error (PG_DIAG_SOURCE_FUNCTION), or NULL.
 * It tells a missing partition, which is retried, from a violated check. */
typedef int32_t inboxd_failed_in_fn(
	struct inboxd_call *call, const char *sqlstate, const char *routine, const char *reason);

/* Shows `inboxctl try` what runs on the raw connection: a statement, and its command tag or error,
 * in the same order.  Either may be absent.  Returns 0 if nobody watches; then it need not be
 * called. */
typedef int32_t inboxd_trace_fn(
	struct inboxd_call *call, struct inboxd_value statement, struct inboxd_value outcome);

/* Begins a login to the consumer's server, without inboxd's settings.  parameters has names and
 * values for libpq in turn, and ends with NULL.  PQconnectPoll and PQfinish follow.  NULL if no
 * route of the handler has `commit: real`.
 *
 * For such a route, handle runs without a transaction.  consumer_option "commit" gives
 * INBOXD_COMMIT_AT_END or INBOXD_COMMIT_REAL, and outside of a message those of all the handler's
 * routes.  consumer_text gives "schema", "attempt" and "cause" for the SQL functions.  `again` says
 * that the program has asked for its retry, and `unknown` that it was interrupted.
 *
 * consumer_option also gives "interrupted" (0 ask, 1 retry) and "describe".  If that is 1, open may
 * attach an "application" for the check. */
typedef struct pg_conn *inboxd_open_session_fn(
	struct inboxd_call *call, const char *const *parameters);

/* In handle with real commits: records durably that the message must not run again after a failure
 * or an interruption, as if it had committed.  Returns 0 if that is not recorded.  Since 1.15. */
typedef int32_t inboxd_acknowledge_fn(struct inboxd_call *call);

/* ---- other functions of the handlers exec and http ------------------------------------------- */

/* The whole message as one line of JSON, as `inboxctl try` reads it: exchange, routing_key,
 * redelivered, properties, headers with their types, and body, or body_base64 if that is not UTF-8
 * text. */
typedef struct inboxd_value inboxd_message_json_fn(struct inboxd_call *call);

/* How the source `body` is encoded, by the names of HTTP, however the publisher has labelled it.
 * name is "compression" (gzip, deflate, or a list) or "charset".  data == NULL: it is not
 * compressed; it is UTF-8, or no text. */
typedef struct inboxd_value inboxd_body_label_fn(struct inboxd_call *call, const char *name);

/* In check: for a source inside the text of an option.  An error is reported as by bad_option. */
typedef int32_t inboxd_check_source_fn(
	struct inboxd_call *call, const char *source, const char *option_path);

/* In check: with these options the handler does not have the callback "perform", "reconcile" or
 * "collect". */
typedef void inboxd_omit_entry_fn(struct inboxd_call *call, const char *name);

/* on = 1: from now on idle is called when fd is readable or at its end and no message is waiting;
 * on = 0: no longer.  Call that before you close fd; close ends all.  INBOXD_DONE, or INBOXD_REJECT
 * if the handler has no idle. */
typedef int32_t inboxd_watch_fn(struct inboxd_call *call, int32_t fd, int32_t on);

/* In handle, for a handler with the callback resume: the worker begins no further message before it
 * has committed this one and called resume. */
typedef void inboxd_suspend_fn(struct inboxd_call *call);

/* `return host->unprotected(call, "why");`  Says that work of the message did not go through its
 * transaction.  The consumer's option `unprotected` decides: INBOXD_DONE, or as reject.  inboxd
 * does this itself if handle has made no statement and stored no result. */
typedef int32_t inboxd_unprotected_fn(struct inboxd_call *call, const char *reason);

/* `return host->bypassed(call, "why");`  The same, if the handler has seen a connection to the
 * database beside inboxd's.  With `unprotected: pause` or `fail`, the message is rejected, and the
 * consumer is paused.  Since 1.15. */
typedef int32_t inboxd_bypassed_fn(struct inboxd_call *call, const char *reason);

/* Says that a failure of this message does not count for the circuit breaker. */
typedef void inboxd_spare_breaker_fn(struct inboxd_call *call);

/* Says that a rejection of this message counts for the circuit breaker, because the next messages
 * may fail for the same reason, such as an expired token. */
typedef void inboxd_blame_handler_fn(struct inboxd_call *call);

/* ---- the table of functions ------------------------------------------------------------------ */

/* The fields are in the order of the ABI versions that have added them. */
struct inboxd_host {
	uint32_t abi_major; /* of the running inboxd */
	uint32_t abi_minor;
	size_t size;

	inboxd_get_fn *get;
	inboxd_body_fn *body;
	inboxd_header_kind_fn *header_kind;
	inboxd_header_int_fn *header_int;
	inboxd_header_float_fn *header_float;
	inboxd_header_name_fn *header_name;
	inboxd_header_text_fn *header_text;
	inboxd_property_int_fn *property_int;
	inboxd_message_json_fn *message_json;
	inboxd_key_fn *key;
	inboxd_attempt_fn *attempt;
	inboxd_redelivered_fn *redelivered;
	inboxd_idempotency_key_fn *idempotency_key;
	inboxd_batch_size_fn *batch_size;
	inboxd_batch_item_fn *batch_item;
	inboxd_exec_fn *exec;
	inboxd_queue_fn *queue;
	inboxd_rows_count_fn *rows_count;
	inboxd_rows_columns_fn *rows_columns;
	inboxd_rows_affected_fn *rows_affected;
	inboxd_rows_value_fn *rows_value;
	inboxd_bytea_fn *bytea;
	inboxd_copy_begin_fn *copy_begin;
	inboxd_copy_data_fn *copy_data;
	inboxd_copy_end_fn *copy_end;
	inboxd_conn_fn *conn;
	inboxd_transaction_fn *transaction;
	inboxd_keep_session_fn *keep_session;
	inboxd_changed_limits_fn *changed_limits;
	inboxd_end_batch_fn *end_batch;
	inboxd_lost_fn *lost;
	inboxd_failed_fn *failed;
	inboxd_retry_fn *retry;
	inboxd_reject_fn *reject;
	inboxd_duplicate_fn *duplicate;
	inboxd_mismatch_fn *mismatch;
	inboxd_unknown_fn *unknown;
	inboxd_again_fn *again;
	inboxd_is_failed_fn *is_failed;
	inboxd_set_result_fn *set_result;
	inboxd_result_fn *result;
	inboxd_publish_fn *publish;
	inboxd_log_fn *log;
	inboxd_trace_fn *trace;
	inboxd_option_fn *option;
	inboxd_option_number_fn *option_number;
	inboxd_option_count_fn *option_count;
	inboxd_option_name_fn *option_name;
	inboxd_bad_option_fn *bad_option;
	inboxd_check_source_fn *check_source;
	inboxd_prepare_fn *prepare;
	inboxd_time_left_fn *time_left;
	inboxd_watch_fn *watch;
	inboxd_consumer_option_fn *consumer_option;
	inboxd_omit_entry_fn *omit_entry;
	inboxd_set_state_fn *set_state;
	inboxd_state_fn *state;
	const void *(*unused_[3])(struct inboxd_call *call); /* They fail the callback. */
	inboxd_isolation_fn *isolation;
	inboxd_repeat_fn *repeat;
	inboxd_previous_fn *previous;
	inboxd_unprotected_fn *unprotected;
	inboxd_warn_fn *warn;
	inboxd_hold_back_fn *hold_back;
	inboxd_retry_after_fn *retry_after;
	inboxd_key_value_fn *key_value;
	inboxd_body_label_fn *body_label;
	inboxd_consumer_text_fn *consumer_text;
	inboxd_suspend_fn *suspend;
	inboxd_attach_fn *attach;
	inboxd_defer_fn *defer;
	inboxd_complete_fn *complete;
	inboxd_deferred_fn *deferred;
	inboxd_is_batched_fn *is_batched;
	inboxd_short_wait_fn *short_wait;
	inboxd_raised_fn *raised;
	inboxd_failed_in_fn *failed_in;
	inboxd_open_session_fn *open_session;
	inboxd_spare_breaker_fn *spare_breaker;
	inboxd_set_timeout_fn *set_timeout;
	inboxd_cancel_timeout_fn *cancel_timeout;
	inboxd_alloc_fn *alloc;
	inboxd_json_tree_fn *json_tree;
	inboxd_rows_tree_fn *rows_tree;
	inboxd_option_tree_fn *option_tree;
	inboxd_unexpected_fn *unexpected;
	inboxd_misuse_fn *misuse;
	inboxd_sqlstate_fn *sqlstate;
	inboxd_count_fn *count;
	inboxd_backtrace_fn *backtrace;
	inboxd_blame_handler_fn *blame_handler;
	inboxd_header_tree_fn *header_tree;
	inboxd_read_fn *read;
	inboxd_execute_fn *execute;
	inboxd_json_text_fn *json_text;
	inboxd_publish_value_fn *publish_value;
	inboxd_set_result_value_fn *set_result_value;
	inboxd_waited_fn *waited;
	inboxd_get_node_fn *get_node;
	inboxd_exec_values_fn *exec_values;
	/* 1.15 */
	inboxd_bypassed_fn *bypassed;
	inboxd_acknowledge_fn *acknowledge;
	inboxd_wait_fn *wait;
	inboxd_route_fn *route;
	inboxd_misfit_fn *misfit;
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
 * behind a pooler in transaction mode.  When handle returns, it has left the process as
 * it was: descriptors, signals, timers, limits, umask and working directory.
 *
 * In its sessions datestyle, intervalstyle, extra_float_digits, bytea_output and
 * client_min_messages are those of the database and the role.  inboxd sets
 * default_transaction_read_only = on (the transaction of handle may write),
 * standard_conforming_strings = on, client_encoding = UTF8, client_connection_check_interval
 * and idle_in_transaction_session_timeout.  The session has them from open on.  Between the
 * messages of one transaction, inboxd does not check deferred constraints. */
#define INBOXD_HOLDS_TRANSACTION UINT64_C(2)

/* flags: handle_batch has the same effect as handle for each message in turn.  Without this flag it
 * is not called for a consumer with `order` or `stream`. */
#define INBOXD_BATCH_IN_ORDER UINT64_C(4)

/* flags: datestyle, intervalstyle, extra_float_digits and bytea_output are the user's, as with
 * INBOXD_HOLDS_TRANSACTION.  Without it they are ISO (with the user's order of day and month),
 * postgres, 1 and hex, so that the handler can read the values that it gets. */
#define INBOXD_USER_FORMS UINT64_C(8)

/* flags: the handler calls publish or set_timeout, so the check requires `outbox: true`. */
#define INBOXD_PUBLISHES UINT64_C(16)

/* flags: handle_batch is called only if the configuration sets batch.max.  Without this flag, that
 * callback itself asks for batches, whose messages share now() and their locks. */
#define INBOXD_BATCH_IF_ASKED UINT64_C(32)

/* flags: has no effect. */
#define INBOXD_NEEDS_VALUES UINT64_C(64)

/* flags: messages that only queue plain INSERTs share a transaction, and their INSERTs become one
 * statement, if the rows cannot show that.  A message that does more, or whose INSERT uses now(),
 * runs as usual and is the last one of its transaction.  Its statements can then fail because of an
 * earlier message's row, and it runs again.  See inboxd-handler(7), Joined statements. */
#define INBOXD_JOIN_INSERTS UINT64_C(128)

/* flags: the handler has `routes`. */
#define INBOXD_HAS_ROUTES UINT64_C(256)

/*
 * A handler.  check and open return INBOXD_DONE, or INBOXD_REJECT if the configuration must be
 * changed, or INBOXD_RETRY (open: try again later).
 */
struct inboxd_handler {
	uint32_t abi_major;  /* INBOXD_ABI_MAJOR */
	uint32_t abi_minor;  /* INBOXD_ABI_MINOR */
	size_t size;         /* sizeof(struct inboxd_handler) */
	const char *version; /* its own, for status, metrics and history; may be NULL */
	uint64_t flags;      /* INBOXD_USES_CONN and the following; 0 for most */

	/* When a configuration is read (start, reload, `inboxd --check`) and the options are as
	 * their table says: whether they fit together.  Without a database, perhaps in another
	 * process than the other callbacks. */
	int32_t (*check)(const struct inboxd_host *host, struct inboxd_call *call);

	/* After each connect to the database, outside a transaction. */
	int32_t (*open)(const struct inboxd_host *host, struct inboxd_call *call);

	/* For each new message, inside the transaction that also inserts its key. */
	int32_t (*handle)(const struct inboxd_host *host, struct inboxd_call *call);

	/* Instead of handle if several messages are waiting, for handlers that can write many of
	 * them with one statement or one COPY.  INBOXD_DONE commits all except those marked by
	 * retry or reject.  After any other result, and after any failure, all are rolled back and
	 * run again through handle; those that fail then are run once more, each by itself.
	 * That also follows a mark that comes after a statement of the batch.
	 * handle is also used for a second after the row of a joined INSERT has failed.
	 * Messages of a batch share now() and their locks, also without the option batch.max. */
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

	/* Of the consumer.  With NULL, the handler has none. */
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
	 * INBOXD_REJECT or the last attempt, and without this callback, the message is parked as
	 * unresolved. */
	int32_t (*reconcile)(const struct inboxd_host *host, struct inboxd_call *call);

	/* After the commit of a message for which handle has called suspend.  It is like handle,
	 * with a transaction of its own, but runs at most once, as after_commit does.  Another
	 * result than INBOXD_DONE rolls this transaction back, and is logged. */
	int32_t (*resume)(const struct inboxd_host *host, struct inboxd_call *call);

	/* After complete, with the message of that ticket: says how the call has ended, as the
	 * perform or reconcile that deferred it would have, and sets the result.
	 *
	 * A handler with this callback allows the option `concurrency`.  With that option perform,
	 * reconcile and collect have no database, and the handle of several messages shares a
	 * transaction.  While calls are in flight, a new session causes no close and no open, and
	 * idle also runs when there is no session.  If the worker ends, close may come first. */
	int32_t (*collect)(const struct inboxd_host *host, struct inboxd_call *call);

	/* The server parses these statements, up to a NULL, before each open.  So a reload and
	 * `inboxd --check --connect` refuse a handler whose statements do not fit the tables. */
	const char *const *statements;

	/* The function count takes the names of these counters. */
	const struct inboxd_counter *counters;

	/* With INBOXD_HAS_ROUTES: says which callbacks each route has.  Those ask the function
	 * route what to do.  handle is called for every entry, and handle_batch only for the last.
	 */
	const struct inboxd_route_entry *routes;
};

/* A language that cannot fill in a constant may also export `void inboxd_describe(struct
 * inboxd_handler *)`.  inboxd calls it after loading the file, before it reads inboxd_handler. */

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

/* Private.  Between these two, C++ does not warn of fields that an initialiser leaves out. */
#if defined(__cplusplus) && defined(__GNUC__)
#define INBOXD_QUIETLY_                \
	_Pragma("GCC diagnostic push") \
		_Pragma("GCC diagnostic ignored \"-Wmissing-field-initializers\"")
#define INBOXD_ALOUD_ _Pragma("GCC diagnostic pop")
#else
#define INBOXD_QUIETLY_
#define INBOXD_ALOUD_
#endif

/* Defines the exported constant; the arguments are designated initialisers, in the order of the
 * fields. */
#define INBOXD_HANDLER(...)                                                          \
	INBOXD_QUIETLY_                                                              \
	INBOXD_EXTERN INBOXD_EXPORT const struct inboxd_handler inboxd_handler;      \
	const struct inboxd_handler inboxd_handler = {.abi_major = INBOXD_ABI_MAJOR, \
		.abi_minor = INBOXD_ABI_MINOR,                                       \
		.size = sizeof(struct inboxd_handler),                               \
		__VA_ARGS__};                                                        \
	INBOXD_ALOUD_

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
