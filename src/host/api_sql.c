/* SPDX-License-Identifier: MIT */
/* Implements the handler API for statements, their rows, and COPY. */
#include "host/internal.h"

#include "base/fd.h"
#include "base/utf8.h"

/* ---- statements ------------------------------------------------------------------------------ */

/* Refuses a statement before it is sent.  It counts as failed, so that a handler that did not
 * notice cannot commit without it. */
__attribute__((format(printf, 2, 3))) static int32_t refuse(
	struct inboxd_call *call, const char *fmt, ...)
{
	struct err err;
	char text[sizeof err.text];
	FORMAT_ARGUMENTS(text, fmt);
	(void)err_set(&err, RC_REJECT, "%s", text);
	return queue_fail_call(call, &err);
}

/* Returns whether the handler may use the session now, and takes the raw connection back. */
static bool may_queue(struct inboxd_call *call, const char *what)
{
	struct host *h = call->host;
	if (call->is_final)
		return false;
	if (h->entry.kind != ENTRY_HANDLE && h->entry.kind != ENTRY_BATCH &&
		(!is_outside_transaction(h) || h->db == NULL)) {
		(void)refuse(call, "%s needs the database, which %s not have", what,
			h->entry.kind == ENTRY_CALL || h->entry.kind == ENTRY_IDLE
				? "a call with `concurrency` does"
				: "check, after_commit and close do");
		return false;
	}
	if (h->sql.copying != NULL) {
		(void)refuse(call, "%s between copy_begin and copy_end", what);
		return false;
	}
	return conn_take_back(call) && !h->raw.has_left_transaction;
}

/* Switches the session to the call.  Returns false if the handler may not use the session now. */
static bool may_execute(struct inboxd_call *call, const char *what)
{
	if (!may_queue(call, what) || sharing_exclude(call))
		return false;
	join_buffer_send(call->host, call->index);
	session_switch_to(call);
	return true;
}

/* Converts parameters for libpq, which reads text up to the first NUL.  A value with a NUL inside
 * is refused, and an unterminated value is copied.  Values of lend_bytea are sent as binary. */
static int32_t bind_parameters(struct inboxd_call *call, uint32_t n,
	const struct inboxd_value *args, struct db_value ret[DB_PARAMETERS_MAX])
{
	struct host *h = call->host;
	if (n > DB_PARAMETERS_MAX)
		return refuse(call, "a statement has at most %d parameters, not %u",
			DB_PARAMETERS_MAX, n);
	for (uint32_t i = 0; i < n; i++) {
		struct bytes b = bytes_of(args[i].data, args[i].size);
		bool is_binary = arena_has(&h->entry.bytes, b);
		if (!is_binary && b.data != NULL && memchr(b.data, '\0', b.size) != NULL)
			return refuse(call,
				"parameter $%u has a NUL inside, which text cannot hold (bytes for "
				"a bytea go through the function bytea)",
				i + 1);
		if (!is_binary && !arena_has(&h->entry.arena, b))
			b = arena_copy(&h->entry.arena, b);
		ret[i] = (struct db_value){.data = b.data, .size = b.size, .binary = is_binary};
	}
	return INBOXD_DONE;
}

/* Checks, binds and queues a statement.  *ret receives the parsed statement. */
static int32_t queue_statement(struct inboxd_call *call, bool has_result, const char *sql,
	uint32_t n, const struct inboxd_value *args, struct statement *ret)
{
	struct host *h = call->host;
	struct err err;
	const char *function = has_result ? "exec" : "queue";
	if (!may_queue(call, function))
		return INBOXD_REJECT;
	if (sql == NULL || (args == NULL && n != 0))
		return call_misuse(call, "%s: %s is NULL", function, sql == NULL ? "sql" : "args");
	/* Buffered rows are sent first, because a full cache is about to drop their statement. */
	if (cache_is_full(&h->cache)) {
		if (sharing_exclude(call))
			return INBOXD_REJECT;
		join_buffer_send(h, call->index);
	}
	struct cached_text *cached = cache_statement(h, sql);
	*ret = cached->statement;
	if (ret->error != NULL)
		return refuse(call, "%s (\"%.40s\")", ret->error, sql);
	if (ret->parameters != n && ret->parameters >= 0 && n <= DB_PARAMETERS_MAX)
		return call_misuse(call,
			"%s: the statement has %lld parameters, but gets %u (\"%.40s\")", function,
			(long long)ret->parameters, n, sql);
	if (!savepoints_allow(&h->sql.savepoints, ret))
		return refuse(call, "there is no savepoint \"%s\" of this message", ret->name);
	/* The server has not seen a refused statement, which a later savepoint must not undo. */
	if (ret->verb == SQL_VERB_SAVEPOINT && h->queue.failure.is_set &&
		db_tx_state(h->db) == DB_TX_OPEN)
		return outcome_of(h->queue.failure.err.rc);
	if (cached->catching != DB_CATCHES_NOTHING &&
		!sharing_allows(&h->sharing, cached->catching)) {
		(void)err_set(
			&err, RC_RETRY, "the statement may catch the cancellation of a lock wait");
		queue_note_failure(h, call->index, &err, true);
		return queue_fail_call(call, &err);
	}
	struct db_value values[DB_PARAMETERS_MAX];
	if (bind_parameters(call, n, args, values) != INBOXD_DONE)
		return INBOXD_REJECT;
	call->statements++;
	if (!cached->is_noted && time_use_matters(h)) {
		time_use_note(h, sql);
		cached->is_noted = true;
	}
	if (!has_result && join_buffer_add(call, cached, n, values))
		return INBOXD_DONE;
	if (sharing_exclude(call))
		return INBOXD_REJECT;
	join_buffer_send(h, call->index);
	const bool is_only_insert = join_buffer_is_only_insert(call, cached);
	session_switch_to(call);
	h->use.only_insert = is_only_insert ? cached : NULL;
	h->use.has_used_sequences = cached->joined.uses_sequences;
	h->use.is_dirty = h->use.is_dirty || ret->leaves_state;
	if (h->hooks.trace != NULL)
		h->hooks.trace(h->hooks.trace_arg, sql, n, values);
	if (db_queue_handlers(h->db, sql, n, values, &err) != RC_OK)
		return queue_fail_call(call, &err);
	if (!has_result)
		queue_note_text(h, sql);
	return INBOXD_DONE;
}

int32_t lend_exec(struct inboxd_call *call, const char *sql, uint32_t n,
	const struct inboxd_value *args, struct inboxd_rows **rows)
{
	struct host *h = call->host;
	AUTO(result) struct db_result *result = NULL;
	struct statement statement = {0};
	h->queue.text = sql;
	int32_t done = queue_statement(call, true, sql, n, args, &statement);
	if (done == INBOXD_DONE)
		done = queue_run(call, &result);
	h->queue.text = NULL;
	if (done != INBOXD_DONE)
		return done;
	savepoints_note(&h->sql.savepoints, &statement);
	if (statement.verb == SQL_VERB_ROLLBACK_TO)
		queue_undo_failure(h);
	if (rows != NULL) {
		*rows = arena_alloc(&h->entry.arena, sizeof **rows);
		**rows = (struct inboxd_rows){.result = result, .next = h->sql.rows, .call = call};
		h->sql.rows = *rows;
		result = NULL;
	}
	return INBOXD_DONE;
}

int32_t lend_queue(
	struct inboxd_call *call, const char *sql, uint32_t n, const struct inboxd_value *args)
{
	struct statement statement = {0};
	if (is_outside_transaction(call->host))
		return refuse(call, "queue needs a transaction, which open and idle do not have");
	call->host->queue.text = sql;
	int32_t queued = queue_statement(call, false, sql, n, args, &statement);
	call->host->queue.text = NULL;
	if (queued == INBOXD_DONE) {
		savepoints_note(&call->host->sql.savepoints, &statement);
		queue_note_owner(call->host, call->index);
	}
	return queued;
}

int32_t lend_publish(struct inboxd_call *call, const char *exchange, const char *routing_key,
	struct inboxd_value body, const char *properties, const char *order_key)
{
	struct host *h = call->host;
	if (!call_has_message(call))
		return refuse(call, "publish needs a message; in handle_batch use batch_item");
	if (!h->consumer->outbox)
		return refuse(call,
			"the handler publishes messages: set `outbox: true` for its consumer");
	if (!may_queue(call, "publish"))
		return INBOXD_REJECT;
	properties = properties != NULL ? properties : "{}";
	if (order_key == NULL && join_buffer_has_all(call) &&
		publications_add(
			call, exchange, routing_key, bytes_of(body.data, body.size), properties))
		return INBOXD_DONE;
	if (!may_execute(call, "publish"))
		return INBOXD_REJECT;
	/* Calls of publish are numbered, so that message ids do not depend on the batch. */
	session_switch_set_cause(call, "call", call->publications++);
	const struct inboxd_value args[] = {inboxd_text(exchange), inboxd_text(routing_key),
		lend_bytea(call, body), inboxd_text(properties),
		inboxd_text(h->consumer->broker_name), inboxd_text(order_key)};
	const char *sql = arena_printf(&h->entry.arena,
		"SELECT %s.publish($1, $2, $3::pg_catalog.bytea, $4, $5, $6)",
		db_conn_schema(h->db));
	return lend_queue(call, sql, sizeof args / sizeof args[0], args);
}

/* Calls an SQL function for timeouts.  It waits for the answer only if the handler wants that. */
static int32_t call_timeout_function(struct inboxd_call *call, const char *function, uint32_t n,
	const struct inboxd_value *args, int32_t *ret_was_waiting)
{
	struct host *h = call->host;
	struct inboxd_rows *rows = NULL;
	if (!call_has_message(call))
		return refuse(call, "a timeout needs a message; in handle_batch use batch_item");
	if (!may_execute(call, "a timeout"))
		return INBOXD_REJECT;
	const char *sql =
		arena_printf(&h->entry.arena, "SELECT %s.%s", db_conn_schema(h->db), function);
	if (ret_was_waiting == NULL)
		return lend_queue(call, sql, n, args);
	const int32_t result = lend_exec(call, sql, n, args, &rows);
	if (result == INBOXD_DONE)
		*ret_was_waiting = inboxd_is(lend_rows_value(rows, 0, 0), "t");
	return result;
}

int32_t lend_set_timeout(struct inboxd_call *call, struct inboxd_value name, uint64_t delay_ms,
	const char *exchange, const char *routing_key, struct inboxd_value body,
	const char *properties, const char *order_key, int32_t *ret_was_waiting)
{
	struct host *h = call->host;
	if (!h->consumer->outbox)
		return refuse(
			call, "the handler sets timeouts: set `outbox: true` for its consumer");
	const char *delay =
		arena_printf(&h->entry.arena, "%llu milliseconds", (unsigned long long)delay_ms);
	const struct inboxd_value args[] = {name, inboxd_text(delay), inboxd_text(exchange),
		inboxd_text(routing_key), lend_bytea(call, body),
		inboxd_text(properties != NULL ? properties : "{}"),
		inboxd_text(h->consumer->broker_name), inboxd_text(order_key)};
	return call_timeout_function(call,
		"set_timeout($1, $2, $3, $4, $5::pg_catalog.bytea, $6, $7, $8)",
		sizeof args / sizeof args[0], args, ret_was_waiting);
}

int32_t lend_cancel_timeout(
	struct inboxd_call *call, struct inboxd_value name, int32_t *ret_was_waiting)
{
	return call_timeout_function(call, "cancel_timeout($1)", 1, &name, ret_was_waiting);
}

int32_t lend_prepare(struct inboxd_call *call, const char *sql, const char *option_path,
	uint32_t *types, uint32_t *n)
{
	struct host *h = call->host;
	size_t count = 0;
	struct err err;
	if (!may_execute(call, "prepare") || queue_run(call, NULL) != INBOXD_DONE)
		return INBOXD_REJECT;
	const char *wrong = statement_parse(sql).error;
	if (wrong != NULL)
		return lend_bad_option(call, option_path, wrong);
	enum rc rc = db_validate(h->db, sql, types, *n, &count, &err);
	if (rc == RC_UNAVAILABLE)
		return queue_fail_call(call, &err);
	if (rc != RC_OK)
		return lend_bad_option(call, option_path, err_words(&err));
	time_use_declare(h, sql);
	if (count <= *n) {
		struct cached_text *cached = cache_statement(h, sql);
		buf_clear(&cached->types);
		buf_add(&cached->types, types, count * sizeof *types);
	}
	*n = (uint32_t)count;
	return INBOXD_DONE;
}

/* ---- rows ------------------------------------------------------------------------------------ */

/* rows is NULL for a handler that has not noticed that exec failed, as it does in check. */

uint32_t lend_rows_count(const struct inboxd_rows *rows)
{
	return rows != NULL ? (uint32_t)db_result_rows(rows->result) : 0;
}

uint32_t lend_rows_columns(const struct inboxd_rows *rows)
{
	return rows != NULL ? (uint32_t)db_result_columns(rows->result) : 0;
}

uint64_t lend_rows_affected(const struct inboxd_rows *rows)
{
	return rows != NULL ? db_result_affected(rows->result) : 0;
}

struct inboxd_value lend_rows_value(const struct inboxd_rows *rows, uint32_t row, uint32_t column)
{
	if (rows == NULL)
		return inboxd_null();
	/* libpq puts a NUL behind each value. */
	struct bytes v = row <= INT32_MAX && column <= INT32_MAX
		? db_result_value(rows->result, row, column)
		: bytes_of(NULL, 0);
	if (v.data == NULL && (row > lend_rows_count(rows) || column >= lend_rows_columns(rows)))
		call_doubt(rows->call, true,
			"rows_value: a result of %u rows and %u columns has no row %u with a "
			"column %u",
			lend_rows_count(rows), lend_rows_columns(rows), row, column);
	return (struct inboxd_value){.data = (const char *)v.data, .size = v.size};
}

/* The column's type may have changed since the handler asked for it.  So the value goes as text if
 * bytea reads that text like any other type does, and else as binary, which bytea and text take
 * alike and other types refuse. */
struct inboxd_value lend_bytea(struct inboxd_call *call, struct inboxd_value bytes)
{
	struct bytes b = bytes_of(bytes.data, bytes.size);
	if (b.data == NULL ||
		(memchr(b.data, '\\', b.size) == NULL && memchr(b.data, '\0', b.size) == NULL &&
			utf8_is_valid(b)))
		return bytes;
	b = arena_copy(&call->host->entry.bytes, b);
	return (struct inboxd_value){.data = (const char *)b.data, .size = b.size};
}

/* ---- COPY ------------------------------------------------------------------------------------ */

/* Ends a COPY, which has failed unless err is NULL. */
static int32_t end_copy(struct inboxd_call *call, struct err *err)
{
	const int32_t result = err != NULL ? queue_fail_call(call, err) : INBOXD_DONE;
	call->host->queue.text = NULL;
	return result;
}

int32_t lend_copy_begin(struct inboxd_call *call, const char *sql)
{
	struct host *h = call->host;
	struct err err;
	if (is_outside_transaction(h))
		return refuse(call, "COPY needs a transaction, which open and idle do not have");
	if (!may_execute(call, "copy_begin"))
		return INBOXD_REJECT;
	if (statement_parse(sql).verb != SQL_VERB_COPY)
		return refuse(call, "copy_begin is for COPY ... FROM STDIN only");
	int32_t settled = queue_run(call, NULL);
	if (settled != INBOXD_DONE)
		return settled;
	if (h->hooks.trace != NULL)
		h->hooks.trace(h->hooks.trace_arg, sql, 0, NULL);
	call->statements++;
	h->queue.text = (const char *)arena_copy(&h->calls.attached, bytes_str(sql)).data;
	if (time_use_matters(h))
		time_use_note(h, sql);
	if (db_copy_begin(h->db, sql, &err) != RC_OK) {
		queue_trace_result(h, NULL, &err);
		return end_copy(call, &err);
	}
	h->sql.copying = call;
	return INBOXD_DONE;
}

int32_t lend_copy_data(struct inboxd_call *call, const char *data, size_t size)
{
	struct err err;
	if (call->host->sql.copying == NULL)
		return refuse(call, "copy_data without copy_begin");
	return db_copy_data(call->host->db, bytes_of(data, size), &err) == RC_OK
		? INBOXD_DONE
		: queue_fail_call(call, &err);
}

int32_t lend_copy_end(struct inboxd_call *call)
{
	struct host *h = call->host;
	struct err err;
	if (h->sql.copying == NULL)
		return refuse(call, "copy_end without copy_begin");
	h->sql.copying = NULL;
	bool is_good = db_copy_end(h->db, &err) == RC_OK;
	queue_trace_result(h, NULL, is_good ? NULL : &err);
	return end_copy(call, is_good ? NULL : &err);
}
