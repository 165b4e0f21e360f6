/* SPDX-License-Identifier: MIT */
/*
 * inboxd/plugin.h - write a plugin for inboxd in C.  `inboxctl init c` starts a project.
 *
 *     static int handle(inboxd_context *in)
 *     {
 *             inboxd_node order = inboxd_body(in);
 *             return inboxd_exec(in, "INSERT INTO orders VALUES ($1, $2)",
 *                     inboxd_string(order, "id"), inboxd_int(order, "total"));
 *     }
 *     INBOXD_PLUGIN(.version = "1", .handle = handle)
 *
 * Errors stick.  If a value is missing or a statement fails, the message has failed, and nothing
 * of it commits.  The functions then return empty values, and the first error decides the outcome.
 * It does so even if those values make the plugin crash or hang.  So most code needs no checks; ask
 * inboxd_failed before anything that a rollback cannot undo.  Even a valid statement can fail, for
 * example after ALTER TABLE.  Then the message runs again.
 *
 * Whatever a function returns is valid until the callback returns.  Do not free it.  Call these
 * functions only in a callback, on its thread.  inboxd/handler.h has the rarer ones.
 */
#ifndef INBOXD_PLUGIN_H
#define INBOXD_PLUGIN_H

#include <inboxd/plugin_types.h>

/* ---- the plugin ------------------------------------------------------------------------------ */

/* The type of an option is INBOXD_TEXT, _NUMBER, _BOOLEAN, _DURATION, _SIZE or _SECRET. */

/* A callback returns INBOXD_DONE, or the result of inboxd_reject, inboxd_retry or a statement. */
typedef int inboxd_callback(inboxd_context *in);

/* Gives a route of the configuration its own callbacks, as in {"paid", .handle = book}.  It needs
 * handle or perform.  The name may also be that of a consumer without routes, or CONSUMER/ROUTE. */
struct inboxd_route {
	const char *name;
	inboxd_callback *handle, *perform, *reconcile, *after_commit, *collect;
};

/* INBOXD_PLUGIN(.handle = handle, ...) defines this struct, once.  It needs handle or routes. */
struct inboxd_plugin {
	const char *version;                 /* It appears in status, metrics and the history. */
	inboxd_callback *handle;             /* It runs for each new message, in its transaction. */
	const struct inboxd_option *options; /* Each list ends with {0}. */
	const char *const *statements;       /* Each start, check and reload prepares these. */
	const struct inboxd_counter *counters; /* inboxd_count takes their names. */
	uint64_t flags;                        /* See INBOXD_PUBLISHES and INBOXD_JOIN_INSERTS. */
	inboxd_callback *check;                /* It checks the options, without a database. */
	inboxd_callback *open, *close;         /* They run after a connect, and before its end. */
	inboxd_callback *perform, *reconcile;  /* They make and look up an outside call. */
	inboxd_callback *after_commit;         /* It runs at most once, without a database. */
	inboxd_callback *handle_batch; /* It takes several messages: see the example bulk.c. */
	inboxd_callback *collect;      /* It allows `concurrency`: see inboxd_defer. */
	const struct inboxd_route
		*routes; /* Other routes use the callbacks above, or are refused. */
};

/* ---- reading: JSON, rows and options are all trees of nodes ---------------------------------- */

/* These return the body as JSON, the headers, any other JSON text, and the consumer's `options`. */
INBOXD_API inboxd_node inboxd_body(inboxd_context *in);
INBOXD_API inboxd_node inboxd_headers(inboxd_context *in);
INBOXD_API inboxd_node inboxd_parse(inboxd_context *in, const char *json);
INBOXD_API inboxd_node inboxd_options(inboxd_context *in);

/* These return a member or a column by its name, or the node itself if name is NULL.  The message
 * fails if the value is missing, null, or of another kind.  A column of an array, composite or JSON
 * type can also be read as a string, which is the text that PostgreSQL prints. */
INBOXD_API const char *inboxd_string(inboxd_node node, const char *name);
INBOXD_API int64_t inboxd_int(inboxd_node node, const char *name);
INBOXD_API double inboxd_double(inboxd_node node, const char *name);
INBOXD_API bool inboxd_bool(inboxd_node node, const char *name);
INBOXD_API const char *inboxd_scalar(inboxd_node node, const char *name); /* any kind, as written */
INBOXD_API struct inboxd_value inboxd_bytes(inboxd_node node, const char *name); /* string, bytea */
/* Reads a decimal as whole units: with the scale 2, both 12.3 and "12.30" are 1230.  It fails
 * rather than rounds.  inboxd_decimal is the way back. */
INBOXD_API int64_t inboxd_scaled(inboxd_node node, const char *name, int scale);
INBOXD_API inboxd_node inboxd_decimal(inboxd_context *in, int64_t units, int scale);

/* The member must be there, but may be null.  With inboxd_optional, a missing one is null. */
INBOXD_API inboxd_node inboxd_member(inboxd_node node, const char *name);
INBOXD_API inboxd_node inboxd_optional(inboxd_node node, const char *name);
/* Returns whether the member is there, and is not null. */
INBOXD_API bool inboxd_has(inboxd_node node, const char *name);

/* The kind is INBOXD_IS_NULL, _BOOL, _NUMBER, _STRING, _ARRAY, _OBJECT, _RECORD or _BYTES. */
INBOXD_API int inboxd_kind(inboxd_node node);
/* These take an array, or a row for its columns.  An index counts from 0. */
INBOXD_API size_t inboxd_length(inboxd_node array);
INBOXD_API inboxd_node inboxd_item(inboxd_node array, size_t index);

/* INBOXD_EACH (line, inboxd_member(order, "lines")) is a loop over an array, or over rows.
 * INBOXD_EACH_MEMBER loops over an object, and inboxd_name returns the name of a member. */
#define INBOXD_EACH(item, array) \
	INBOXD_LOOP_(item, inboxd_first_(array, "INBOXD_EACH", INBOXD_AS_ARRAY))
#define INBOXD_EACH_MEMBER(member, object) \
	INBOXD_LOOP_(member, inboxd_first_(object, "INBOXD_EACH_MEMBER", INBOXD_AS_MAP))
INBOXD_API const char *inboxd_name(inboxd_node member);

/* Returns a value by its source, as in the configuration: "message_id", "header:tenant",
 * "routing_key", or "body" for the raw bytes.  Its member data is NULL if it is missing. */
INBOXD_API struct inboxd_value inboxd_get(inboxd_context *in, const char *source);

/* Returns the message's key as the log shows it, or NULL if it has none. */
INBOXD_API const char *inboxd_key(inboxd_context *in);
/* Returns the number of this attempt, from 1.  A message that is sent again starts from 1, too. */
INBOXD_API uint32_t inboxd_attempt(inboxd_context *in);
/* Returns the milliseconds until the end of `handler_timeout`. */
INBOXD_API uint64_t inboxd_time_left(inboxd_context *in);

/* ---- statements ------------------------------------------------------------------------------ */

/* Each of these takes a statement and up to 32 values for $1, $2 and so on.  A value is a string,
 * an integer, a double, a bool, NULL, a node, an inboxd_json, or a struct inboxd_value.  It is
 * converted for the type of its parameter: see docs/values.md. */

/* Runs a statement and waits for it.  Returns INBOXD_DONE, or what the callback should return. */
#define inboxd_exec(in, ...) inboxd_send_(in, INBOXD_EXEC, INBOXD_ARGS_(__VA_ARGS__))
/* Does not wait, which is much faster.  An error fails the message later, and cannot be caught. */
#define inboxd_queue(in, ...) inboxd_send_(in, INBOXD_QUEUE, INBOXD_ARGS_(__VA_ARGS__))
/* Returns an array of rows. */
#define inboxd_query(in, ...) inboxd_query_(in, INBOXD_QUERY, INBOXD_ARGS_(__VA_ARGS__))
/* Returns the only row, or a null if there is none or inboxd_failed.  Several rows fail the
 * message. */
#define inboxd_query_row(in, ...) inboxd_query_(in, INBOXD_QUERY_ROW, INBOXD_ARGS_(__VA_ARGS__))

/* Counts the rows that the last statement has written or returned.  It must not be queued. */
INBOXD_API uint64_t inboxd_affected(inboxd_context *in);
/* Returns bytes as a value for a bytea.  A NULL pointer with size 0 is empty, and not SQL NULL. */
INBOXD_API struct inboxd_value inboxd_bytea(inboxd_context *in, const void *data, size_t size);

/* To go on after one kind of error:
 *
 *     inboxd_savepoint(in);
 *     inboxd_exec(in, "INSERT INTO seen VALUES ($1)", id);
 *     if (inboxd_catch(in, "23505"))
 *             inboxd_log(in, INBOXD_LOG_INFO, "the row was there");
 *
 * If the error has this SQLSTATE, or this class of two characters, inboxd_catch rolls back to the
 * savepoint, and returns true.  Any other error sticks. */
INBOXD_API void inboxd_savepoint(inboxd_context *in);
INBOXD_API bool inboxd_catch(inboxd_context *in, const char *sqlstate);
/* Returns the SQLSTATE of the failed statement, or "".  After this call, inboxd_reject and
 * inboxd_retry replace that error. */
INBOXD_API const char *inboxd_sqlstate(inboxd_context *in);

/* ---- the outcome ----------------------------------------------------------------------------- */

/* Both roll back.  A rejected message is parked for a person, and a retried one runs again later.
 * The reason is logged, so put no personal data into it. */
INBOXD_API int inboxd_reject(inboxd_context *in, const char *format, ...) INBOXD_PRINTF_(2);
INBOXD_API int inboxd_retry(inboxd_context *in, const char *format, ...) INBOXD_PRINTF_(2);
INBOXD_API bool inboxd_failed(inboxd_context *in);
/* Retries after this delay, instead of the configured one. */
INBOXD_API int inboxd_retry_in(inboxd_context *in, uint64_t delay_ms, const char *format, ...)
	INBOXD_PRINTF_(3);
/* Says that another system is busy.  The consumer waits at least so long, and no attempt is used.
 */
INBOXD_API int inboxd_hold_back(inboxd_context *in, uint64_t least_ms, const char *format, ...)
	INBOXD_PRINTF_(3);
/* The message needs something that is not there yet, and uses no attempt.  It runs again when its
 * entity has a success, or when the SQL function wake is called with this name. */
INBOXD_API int inboxd_wait(inboxd_context *in);
INBOXD_API int inboxd_wait_for(inboxd_context *in, const char *format, ...) INBOXD_PRINTF_(2);
/* For `dedup: own_key`: the message's row is there already, with the same or with other content. */
INBOXD_API int inboxd_duplicate(inboxd_context *in);
INBOXD_API int inboxd_mismatch(inboxd_context *in);

/* Stores a value with the message's key.  With `reply: true` it is also the answer. */
#define inboxd_set_result(in, value) inboxd_set_result_(in, INBOXD_ARG_(value))

/* ---- writing JSON, and sending --------------------------------------------------------------- */

/* inboxd_object(in, "id", id, "paid", true) and inboxd_array(in, 1, 2) return an inboxd_json *.
 * They take the same values as statements.  Cast the result of a comparison to bool.  An array or
 * object can still be filled after it was put into another.  A name that is put again is replaced.
 */
#define inboxd_object(...) inboxd_new_json_('{', INBOXD_ARGS_(__VA_ARGS__))
#define inboxd_array(...) inboxd_new_json_('[', INBOXD_ARGS_(__VA_ARGS__))
#define inboxd_put(object, name, value) inboxd_put_(object, name, INBOXD_ARG_(value))
#define inboxd_append(array, value) inboxd_put_(array, NULL, INBOXD_ARG_(value))
INBOXD_API const char *inboxd_json_text(const inboxd_json *json);

/* Publishes a message after the commit.  JSON gets its content type, unless `properties` has one.
 * They are like inboxd_object(in, "type", "paid", "headers", inboxd_object(in, "shop", 1)). */
#define inboxd_publish(in, exchange, routing_key, body) \
	inboxd_publish_(in, exchange, routing_key, INBOXD_ARG_(body), NULL)
#define inboxd_publish_with(in, exchange, routing_key, body, properties) \
	inboxd_publish_(in, exchange, routing_key, INBOXD_ARG_(body), properties)

/* ---- outside calls: see docs/outside.md ------------------------------------------------------ */

/* In check: with these options there is no outside call, so only handle runs. */
INBOXD_API void inboxd_omit_perform(inboxd_context *in);
/* Returns a key for the other system, which is the same in all attempts.  step may be NULL. */
INBOXD_API const char *inboxd_idempotency_key(inboxd_context *in, const char *step);
/* In perform, reject and retry say that nothing has happened.  This, and any other failure, says
 * that it may have.  So read your values first, and reject if inboxd_failed. */
INBOXD_API int inboxd_unknown(inboxd_context *in, const char *format, ...) INBOXD_PRINTF_(2);
/* In reconcile, this says that the effect has not happened. */
INBOXD_API int inboxd_again(inboxd_context *in);
/* Returns what perform or reconcile has given to inboxd_set_result, also in an earlier attempt.
 * Its member data is NULL without one.  `inboxctl parked resolve done` gives its --result. */
INBOXD_API struct inboxd_value inboxd_result(inboxd_context *in);

/* With `concurrency`, perform and reconcile can return before their call has ended.  Take a ticket,
 * start the call, and return INBOXD_DONE.  Any thread completes the ticket when the call has ended.
 * Then collect gets `data` from inboxd_deferred, and returns what perform would have.  If the
 * ticket is NULL, make the call at once, and wait for it. */
INBOXD_API struct inboxd_ticket *inboxd_defer(inboxd_context *in, void *data);
INBOXD_API void inboxd_complete(struct inboxd_ticket *ticket);
INBOXD_API void *inboxd_deferred(inboxd_context *in);

/* ---- memory, log and metrics ----------------------------------------------------------------- */

/* These return zeroed memory and a formatted text, which inboxd frees after the callback. */
INBOXD_API void *inboxd_alloc(inboxd_context *in, size_t size);
INBOXD_API char *inboxd_format(inboxd_context *in, const char *format, ...) INBOXD_PRINTF_(2);

/* Keeps a pointer from open to close, for this consumer or route. */
INBOXD_API void inboxd_set_state(inboxd_context *in, void *state);
INBOXD_API void *inboxd_state(inboxd_context *in);

/* The level is INBOXD_LOG_ERROR, _WARNING, _INFO or _DEBUG.  printf is logged, too. */
INBOXD_API void inboxd_log(inboxd_context *in, int level, const char *format, ...)
	INBOXD_PRINTF_(3);
/* Adds n to the metric inboxd_plugin_NAME_total, once for each attempt. */
INBOXD_API void inboxd_count(inboxd_context *in, const char *name, uint64_t n);

/* In handle_batch, each message has a context of its own. */
INBOXD_API size_t inboxd_batch_size(inboxd_context *in);
INBOXD_API inboxd_context *inboxd_batch_item(inboxd_context *in, size_t index);

#include <inboxd/plugin_inline.h>

#endif
