/* SPDX-License-Identifier: MIT */
/* Implements the handler API for statements, their rows, and COPY. */
#include "host/internal.h"

#include "base/fd.h"
#include "base/utf8.h"
#include "host/values/tree.h"

/* ---- statements ------------------------------------------------------------------------------ */

/* Returns whether the handler may use the session now, and takes the raw connection back. */
static bool may_queue(struct inboxd_call *call, const char *what)
{
	struct host *h = call->host;
	if (call->is_final)
		return false;
	if (h->entry.kind != ENTRY_HANDLE && h->entry.kind != ENTRY_BATCH &&
		(!is_outside_transaction(h) || h->db == NULL)) {
		(void)queue_refuse(call, "%s needs the database, which %s not have", what,
			h->entry.kind == ENTRY_CALL || h->entry.kind == ENTRY_IDLE
				? "a call with `concurrency` does"
				: "check, after_commit and close do");
		return false;
	}
	if (h->sql.copying != NULL) {
		(void)queue_refuse(call, "%s between copy_begin and copy_end", what);
		return false;
	}
	if (!conn_take_back(call) || h->raw.has_left_transaction)
		return false;
	if (is_outside_transaction(h) && !h->traits->holds_transaction)
		db_queue_wrap(h->db);
	return true;
}

/* Switches the session to the call.  Returns false if the handler may not use the session now. */
static bool may_execute(struct inboxd_call *call, const char *what)
{
	if (!may_queue(call, what))
		return false;
	join_buffer_send(call->host, call->index);
	session_switch_to(call);
	return true;
}

/* Returns INBOXD_DONE if the statement may be sent, and the cache's entry for it. */
static int32_t check_statement(struct inboxd_call *call, const char *function, const char *sql,
	const struct arguments *a, struct cached_text **ret)
{
	struct host *h = call->host;
	if (!may_queue(call, function))
		return INBOXD_REJECT;
	if (sql == NULL || (a->texts == NULL && a->values == NULL && a->n != 0))
		return call_misuse(call, "%s: %s is NULL", function, sql == NULL ? "sql" : "args");
	/* Buffered rows are sent first, because a full cache is about to drop their statement. */
	if (cache_is_full(&h->cache))
		join_buffer_send(h, call->index);
	struct cached_text *cached = *ret = cache_statement(h, sql);
	const struct statement *s = &cached->statement;
	if (s->error != NULL)
		return queue_refuse(call, "%s (\"%.40s\")", s->error, sql);
	if (a->n > DB_PARAMETERS_MAX)
		return queue_refuse(call, "a statement has at most %d parameters, not %u",
			DB_PARAMETERS_MAX, a->n);
	if (s->parameters != a->n && s->parameters >= 0)
		return call_misuse(call,
			"%s: the statement has %lld parameters, but gets %u (\"%.40s\")", function,
			(long long)s->parameters, a->n, sql);
	if (!savepoints_allow(&h->sql.savepoints, s))
		return queue_refuse(call, "there is no savepoint \"%s\" of this message", s->name);
	/* inboxd has refused an earlier statement without sending it, so the transaction has not
	 * failed on the server.  A new savepoint is refused, too, or ROLLBACK TO would undo that
	 * failure. */
	if (s->verb == SQL_VERB_SAVEPOINT && h->queue.failure.is_set &&
		db_tx_state(h->db) == DB_TX_OPEN)
		return outcome_of(h->queue.failure.err.rc);
	return INBOXD_DONE;
}

/* Holds a statement on its way to the server. */
struct sending {
	struct cached_text *cached;
	const struct arguments *arguments;
	bool has_result;
	bool needs_types;   /* Some values are filled in only when their types are known. */
	bool was_converted; /* That was done for a join. */
	struct db_value values[DB_PARAMETERS_MAX];
};

/* Keeps the row of an INSERT for a joined statement, if that is possible. */
static int32_t try_to_join(struct inboxd_call *call, struct sending *s, bool *ret_is_kept)
{
	const struct join_row row = {
		call->index, s->arguments->n, s->values, .is_converted = s->needs_types};
	if (s->needs_types) {
		const struct buf *types = join_buffer_types(call, s->cached);
		struct err refusal;
		if (types == NULL)
			return INBOXD_DONE;
		s->was_converted = true;
		const int32_t result =
			parameters_convert(call, s->arguments, types, false, s->values, &refusal);
		/* A value that does not fit may only show that the types of the join are outdated.
		 * The statement is then sent by itself, with its present types. */
		if (result != INBOXD_DONE || refusal.rc != RC_OK)
			return result;
	}
	*ret_is_kept = join_buffer_add(call, s->cached, row);
	return INBOXD_DONE;
}

/* Converts the values for the types that the server names.  The server parses the statement for
 * that, so an error is handled and traced as if the statement had run. */
static int32_t convert_values(struct inboxd_call *call, struct sending *s)
{
	struct host *h = call->host;
	const bool had_failed = h->queue.failure.is_set;
	const struct buf *types;
	struct err refusal;
	int32_t result = parameters_types(call, s->cached, &types);
	if (result == INBOXD_DONE)
		result = parameters_convert(call, s->arguments, types, true, s->values, &refusal);
	if (result == INBOXD_DONE && refusal.rc != RC_OK)
		db_doubt_statement(h->db, s->cached->text);
	if (result == INBOXD_DONE)
		return refusal.rc == RC_OK ? INBOXD_DONE : call_refuse_value(call, &refusal);
	if (had_failed || h->queue.failure.is_final)
		return result;
	h->queue.failure.is_final = !s->has_result;
	if (h->hooks.trace != NULL)
		h->hooks.trace(h->hooks.trace_arg, s->cached->text, 0, NULL);
	queue_trace_result(h, NULL, &h->queue.failure.err);
	return result;
}

static int32_t send_statement(struct inboxd_call *call, struct sending *s)
{
	struct host *h = call->host;
	struct cached_text *cached = s->cached;
	struct err err;
	join_buffer_send(h, call->index);
	session_switch_to(call);
	const int32_t result = s->needs_types ? convert_values(call, s) : INBOXD_DONE;
	if (result != INBOXD_DONE)
		return result;
	h->use.is_dirty = h->use.is_dirty || cached->statement.leaves_state;
	if (h->entry.kind == ENTRY_OPEN)
		leftovers_note(h, cached->text, s->arguments->n, s->values);
	if (!cached->statement.is_write)
		parameters_doubt_types(h);
	if (h->hooks.trace != NULL)
		h->hooks.trace(h->hooks.trace_arg, cached->text, s->arguments->n, s->values);
	if ((s->arguments->is_ours ? db_queue_for_handler : db_queue_handlers)(
		    h->db, cached->text, s->arguments->n, s->values, &err) != RC_OK)
		return queue_fail_call(call, &err);
	if (cached->statement.verb == SQL_VERB_DEALLOCATE ||
		cached->statement.verb == SQL_VERB_DISCARD)
		db_drop_statements(h->db); /* Ours may be among them. */
	if (!s->has_result)
		queue_note_text(h, cached->text);
	return INBOXD_DONE;
}

/* Checks, binds and queues a statement.  *ret receives the parsed statement. */
static int32_t queue_statement(struct inboxd_call *call, bool has_result, const char *sql,
	const struct arguments *a, const struct statement **ret)
{
	struct host *h = call->host;
	/* The struct is not cleared, because its array of values is large. */
	struct sending s;
	bool is_kept = false;
	s.arguments = a;
	s.has_result = has_result;
	s.was_converted = false;
	int32_t result = check_statement(call, has_result ? "exec" : "queue", sql, a, &s.cached);
	if (result == INBOXD_DONE)
		result = parameters_bind(call, a, s.values, &s.needs_types);
	if (result != INBOXD_DONE)
		return result;
	s.needs_types = s.needs_types || parameters_need_check(a, s.values);
	*ret = &s.cached->statement;
	call->statements++;
	if (!s.cached->is_noted && time_use_matters(h)) {
		time_use_note(h, sql);
		s.cached->is_noted = true;
	}
	if (!has_result)
		result = try_to_join(call, &s, &is_kept);
	/* The join may have changed bound values for types that the statement does not have. */
	if (result == INBOXD_DONE && !is_kept && s.was_converted)
		result = parameters_bind(call, a, s.values, &(bool){false});
	return result != INBOXD_DONE || is_kept ? result : send_statement(call, &s);
}

int32_t sql_exec(struct inboxd_call *call, const char *sql, const struct arguments *a,
	struct inboxd_rows **ret)
{
	struct host *h = call->host;
	AUTO(result) struct db_result *result = NULL;
	const struct statement *statement = NULL;
	h->queue.text = sql;
	int32_t done = queue_statement(call, true, sql, a, &statement);
	if (done == INBOXD_DONE)
		done = queue_run(call, &result);
	h->queue.text = NULL;
	if (done != INBOXD_DONE)
		return done;
	savepoints_note(&h->sql.savepoints, statement);
	if (statement->verb == SQL_VERB_ROLLBACK_TO)
		queue_undo_failure(h);
	if (ret != NULL) {
		*ret = arena_alloc(&h->entry.arena, sizeof **ret);
		**ret = (struct inboxd_rows){.result = result, .next = h->sql.rows, .call = call};
		h->sql.rows = *ret;
		result = NULL;
	}
	return INBOXD_DONE;
}

int32_t sql_queue(struct inboxd_call *call, const char *sql, const struct arguments *a)
{
	const struct statement *statement = NULL;
	if (is_outside_transaction(call->host))
		return queue_refuse(
			call, "queue needs a transaction, which open and idle do not have");
	/* A handler that has set a savepoint wants to see the error, and to roll back to there. */
	if (call->host->sql.savepoints.size != 0)
		return sql_exec(call, sql, a, NULL);
	call->host->queue.text = sql;
	int32_t queued = queue_statement(call, false, sql, a, &statement);
	call->host->queue.text = NULL;
	if (queued == INBOXD_DONE) {
		savepoints_note(&call->host->sql.savepoints, statement);
		queue_note_owner(call->host, call->index);
	}
	return queued;
}

int32_t lend_exec(struct inboxd_call *call, const char *sql, uint32_t n,
	const struct inboxd_value *args, struct inboxd_rows **rows)
{
	return sql_exec(call, sql, &(struct arguments){n, args}, rows);
}

int32_t lend_queue(
	struct inboxd_call *call, const char *sql, uint32_t n, const struct inboxd_value *args)
{
	return sql_queue(call, sql, &(struct arguments){n, args});
}

int32_t lend_publish(struct inboxd_call *call, const char *exchange, const char *routing_key,
	struct inboxd_value body, const char *properties, const char *order_key)
{
	struct host *h = call->host;
	if (!call_has_message(call))
		return queue_refuse(
			call, "publish needs a message; in handle_batch use batch_item");
	if (!h->consumer->outbox)
		return queue_refuse(call,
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
	return sql_queue(call, sql,
		&(struct arguments){sizeof args / sizeof args[0], args, .is_ours = true});
}

/* Calls an SQL function for timeouts.  It waits for the answer only if the handler wants that. */
static int32_t call_timeout_function(struct inboxd_call *call, const char *function, uint32_t n,
	const struct inboxd_value *args, int32_t *ret_was_waiting)
{
	struct host *h = call->host;
	struct inboxd_rows *rows = NULL;
	if (!call_has_message(call))
		return queue_refuse(
			call, "a timeout needs a message; in handle_batch use batch_item");
	if (!may_execute(call, "a timeout"))
		return INBOXD_REJECT;
	const char *sql =
		arena_printf(&h->entry.arena, "SELECT %s.%s", db_conn_schema(h->db), function);
	const struct arguments arguments = {n, args, .is_ours = true};
	if (ret_was_waiting == NULL)
		return sql_queue(call, sql, &arguments);
	const int32_t result = sql_exec(call, sql, &arguments, &rows);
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
		return queue_refuse(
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

/* rows is NULL if exec has failed and the handler has not noticed.  In the callback check, exec
 * always fails. */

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
		(void)call_misuse(rows->call,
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
	bytes = value_of_bytes(arena_copy(&call->host->entry.bytes, b));
	call_note_bytes(call, bytes);
	return bytes;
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
		return queue_refuse(
			call, "COPY needs a transaction, which open and idle do not have");
	if (!may_execute(call, "copy_begin"))
		return INBOXD_REJECT;
	if (statement_parse(sql).verb != SQL_VERB_COPY)
		return queue_refuse(call, "copy_begin is for COPY ... FROM STDIN only");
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
		return queue_refuse(call, "copy_data without copy_begin");
	return db_copy_data(call->host->db, bytes_of(data, size), &err) == RC_OK
		? INBOXD_DONE
		: queue_fail_call(call, &err);
}

int32_t lend_copy_end(struct inboxd_call *call)
{
	struct host *h = call->host;
	struct err err;
	if (h->sql.copying == NULL)
		return queue_refuse(call, "copy_end without copy_begin");
	h->sql.copying = NULL;
	bool is_good = db_copy_end(h->db, &err) == RC_OK;
	queue_trace_result(h, NULL, is_good ? NULL : &err);
	return end_copy(call, is_good ? NULL : &err);
}
