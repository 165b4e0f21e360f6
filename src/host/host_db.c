/* SPDX-License-Identifier: MIT */
/* The database for handlers: statements, COPY, the raw connection.  It notes which message's
 * statement failed; host_call.c decides the outcome. */
#include "host/host_call.h"

#include "base/base64.h"
#include "base/clock.h"
#include "base/fd.h"
#include "base/utf8.h"
#include "message/cause.h"

#include <stdio.h>

enum {
	ROW_BY_ROW_MS = 1000,  /* see is_row_by_row */
	JOIN_ASK_MS = 60000,   /* until the server is asked again about a single statement */
	CREDIT_MS = 125,       /* see is_frequent */
	FREQUENT_MS = 2000,    /* the credit for 16 uses */
	CREDIT_MAX_MS = 16000, /* after so long without a use, no statement is frequent */
};

/* ---- failures ------------------------------------------------------------------------ */

static void note_failure(struct host *h, size_t index, struct err *err, bool is_final)
{
	struct failure *f = &h->failure;
	/* Alone the statement would still wait, so neither a savepoint nor an option has a say. */
	if (host_has_given_up(h, err))
		is_final = true;
	/* The option retry.sqlstates decides first, unless the session is lost.  check has none. */
	else if (err->sqlstate[0] != '\0' && h->db != NULL && db_tx_state(h->db) != DB_TX_LOST)
		err->rc = db_error_class_of(h->consumer, err->sqlstate, err->rc);
	bool is_unavailable = err->rc == RC_UNAVAILABLE;
	if (h->waiting.was_joined && is_final && index == h->n_calls)
		h->waiting.failed_ms = h->waiting.now_ms;
	if (!f->is_set || (is_unavailable && f->err.rc != RC_UNAVAILABLE))
		*f = (struct failure){.is_set = true,
			.is_final = is_final || is_unavailable,
			.index = index,
			.err = *err};
}

static int32_t fail(struct inboxd_call *call, struct err *err)
{
	const struct failure *f = &call->host->failure;
	note_failure(call->host, call->index, err, false);
	if (!call->has_own_reason)
		call->item->err = f->index == call->index ? f->err : *err;
	return outcome_of(err->rc);
}

/* Refuses a statement before it is sent.  It counts as failed, so that a handler that did not
 * notice cannot commit without it. */
__attribute__((format(printf, 2, 3))) static int32_t refuse(
	struct inboxd_call *call, const char *fmt, ...)
{
	struct err err;
	char text[sizeof err.text];
	FORMAT_ARGUMENTS(text, fmt);
	(void)err_set(&err, RC_REJECT, "%s", text);
	return fail(call, &err);
}

/* After a change of the table, the condition of a joined statement divides by zero, unless the
 * statement does not even fit any more.  No message is to blame for that. */
static bool fails_all_rows(const struct err *err)
{
	return strcmp(err->sqlstate, "22012") == 0 || strncmp(err->sqlstate, "42", 2) == 0;
}

/* Other errors may come from such a change, too: values are read as the old types before the
 * condition runs.  A time limit does not, and no message should wait for one twice. */
bool join_is_suspected(const struct host *h)
{
	const struct failure *f = &h->failure;
	return h->waiting.was_joined && f->is_set &&
		(h->n_calls > 1 || !db_error_is_time_limit(f->err.sqlstate));
}

/* ---- what is queued ------------------------------------------------------------------ */

/* Statements without result that were queued before and during host_handle. */
static size_t n_queued(const struct host *h)
{
	return h->owners.size / sizeof(size_t) - h->owners_taken;
}

/* The statements queued since the last call are those of this item. */
static void note_owner(struct host *h, size_t index)
{
	while (n_queued(h) < db_queued(h->db))
		buf_add(&h->owners, &index, sizeof index);
}

void host_db_begin(struct host *h)
{
	h->failure.is_set = false;
	h->has_left_transaction = false;
	h->is_last = false;
	buf_clear(&h->owners);
	h->owners_taken = 0;
	h->last_user = SIZE_MAX;
	h->is_shared = h->is_one_user = false;
	h->waiting.is_on = h->waiting.was_joined = false;
	h->waiting.n_joined = 0;
	join_rows_clear(&h->waiting.rows);
	sharing_begin(h);
	note_owner(h, h->n_calls);
}

static void trace_result(struct host *h, const struct db_result *result, const struct err *err)
{
	if (h->hooks.trace_result != NULL)
		h->hooks.trace_result(h->hooks.trace_arg, result, err);
}

/* The oldest result of a handler's statement. */
static enum rc take_result(struct host *h, struct db_result **ret, struct err *err)
{
	enum rc rc = db_next(h->db, ret, err);
	trace_result(h, *ret, rc == RC_OK ? NULL : err);
	return rc;
}

bool host_take_queued(struct host *h)
{
	struct err err;
	while (n_queued(h) != 0) {
		AUTO(result) struct db_result *result = NULL;
		size_t index = ((const size_t *)(const void *)h->owners.data)[h->owners_taken++];
		enum rc rc = index == h->n_calls ? db_next(h->db, NULL, &err)
						 : take_result(h, &result, &err);
		if (rc == RC_OK)
			continue;
		note_failure(h, h->waiting.was_joined && fails_all_rows(&err) ? h->n_calls : index,
			&err, true);
		buf_clear(&h->owners);
		h->owners_taken = 0;
		return false;
	}
	return true;
}

/* Sends what is queued and takes the results.  ret: for the result of a statement of this call,
 * which stands behind them; NULL: there is none. */
static int32_t settle_now(struct inboxd_call *call, struct db_result **ret)
{
	struct host *h = call->host;
	struct err err, ignored;
	if (n_queued(h) == 0 && ret == NULL)
		return INBOXD_DONE;
	db_sync(h->db);
	bool is_good = host_take_queued(h);
	enum rc rc = is_good && ret != NULL ? take_result(h, ret, &err) : RC_OK;
	if (db_sync_end(h->db, rc == RC_OK ? &err : &ignored) == RC_UNAVAILABLE)
		rc = RC_UNAVAILABLE;
	if (rc != RC_OK)
		return fail(call, &err);
	return is_good ? INBOXD_DONE : outcome_of(h->failure.err.rc);
}

/* In open and idle there is no transaction. */
static bool is_outside(const struct host *h)
{
	return h->entry == ENTRY_OPEN || h->entry == ENTRY_IDLE;
}

/* Tells the SQL function publish which message is handled.  That function counts from the start
 * each time, so `occasion` and `n` must not repeat for a message.  Without the inbox, messages with
 * one key and different bodies are all handled, and must not publish the same ids. */
static void set_cause(struct inboxd_call *call, const char *occasion, uint32_t n)
{
	struct host *h = call->host;
	AUTO(buf) struct buf step = {0}, json = {0};
	buf_addf(&step, "inboxd %s %u ", occasion, n);
	if (h->consumer->dedup != DEDUP_INBOX) {
		uint8_t hash[HASH_SIZE];
		hash_sha256(bytes_or_empty(call->item->message->message->body), hash);
		base64_encode(bytes_of(hash, sizeof hash), &step);
	}
	cause_add_json(&json,
		&(struct cause){.consumer = h->consumer->identity,
			.broker = h->consumer->broker_name,
			.key = call->item->key,
			.props = &call->item->message->props,
			.step = buf_str(&step)});
	const struct db_value value = {.data = buf_str(&json), .size = json.size};
	db_queue(h->db, "SELECT FROM pg_catalog.set_config('inboxd.cause', $1, true)", 1, &value,
		false, NULL);
	note_owner(h, h->n_calls);
}

/* Checks the deferred constraints of the last user, and undoes its settings.  user: the index of a
 * call; SIZE_MAX: one that leaves nothing to undo. */
static void pass_session(struct host *h, size_t user)
{
	const struct sharing *s = &h->sharing;
	enum db_wait wait = sharing_wait(s, user == SIZE_MAX || s->is_over);
	bool is_checked = s->checks_constraints && sharing_queue_check(h);
	if (is_checked)
		note_owner(h, s->unchecked);
	if (h->last_user != SIZE_MAX && !h->is_one_user) {
		h->is_shared = true;
		db_queue_clean(h->db, wait);
	} else if (s->is_on) {
		db_queue_handler_limits(h->db, wait);
	}
	if (is_checked && !s->is_over)
		db_queue_initial_constraints(h->db);
	note_owner(h, h->n_calls);
	h->last_user = user;
}

static void note_user(struct host *h, size_t index, size_t owner)
{
	struct err err;
	if (h->sharing.is_over || sharing_note_use(h, index, owner))
		return;
	(void)err_set(&err, RC_RETRY, "handle_batch came back to a message that was checked");
	note_failure(h, h->n_calls, &err, true);
}

static void change_user(struct inboxd_call *call)
{
	struct host *h = call->host;
	if (h->last_user == call->index)
		return;
	pass_session(h, call->index);
	if (h->sharing.checks_constraints)
		note_user(h, call->index, call->index);
	if (h->consumer->outbox && !is_outside(h))
		set_cause(call, "turn", call->turns++); /* handle_batch may come back to it */
}

/* ---- joined statements --------------------------------------------------------------- */

/* A message's queued INSERT waits if the message has not used the session yet.  Those of the next
 * messages follow it, until the session is needed for something else.  Then they go as one
 * statement, without cleaning between the messages: see join.c. */

/* For a while after a failure, each row is sent by itself.  Then the next failure names its
 * message, which saves a try. */
static bool is_row_by_row(const struct waiting *w)
{
	return w->now_ms < w->failed_ms + ROW_BY_ROW_MS;
}

void host_db_begin_joining(struct host *h)
{
	struct waiting *w = &h->waiting;
	if (h->hooks.is_one_by_one || h->traits.uses_conn || h->hooks.trace != NULL)
		return;
	if (db_isolation(h->db) != DB_READ_COMMITTED)
		return; /* the snapshot would hide a change of the table */
	w->now_ms = clock_ms();
	/* A single message is not joined if it is likely to fail, because that costs a try more. */
	w->is_on = h->n_calls > 1 || (h->items[0].attempt == 0 && !is_row_by_row(w));
}

static bool must_ask(const struct waiting *w, const struct joined *j)
{
	return j->asked_ms <= w->failed_ms ||
		(j->many == NULL && w->now_ms >= j->asked_ms + JOIN_ASK_MS);
}

/* The server checks the table each time it plans, which is once a second.  Single rows gain more
 * than that only from about eight a second on.  Each use adds to a credit that runs down. */
static bool is_frequent(const struct waiting *w)
{
	return w->known->credit_until_ms >= w->now_ms + FREQUENT_MS;
}

static void note_use(struct known *known, uint64_t now_ms)
{
	if (known->credit_until_ms < now_ms)
		known->credit_until_ms = now_ms;
	if (known->credit_until_ms < now_ms + CREDIT_MAX_MS)
		known->credit_until_ms += CREDIT_MS;
}

/* Sends the first n waiting rows in statements of `each` rows.  False: they need the handler's own
 * statement. */
static bool send_joined(struct host *h, size_t n, size_t each)
{
	struct waiting *w = &h->waiting;
	struct joined *j = &w->known->joined;
	struct err err;
	enum rc rc = RC_OK;
	pass_session(h, SIZE_MAX);
	if (must_ask(w, j)) {
		if (settle_now(&h->whole, NULL) != INBOXD_DONE)
			return false;
		rc = joined_ask(j, h->db, w->known->text, &err);
		db_queue_handler_limits(h->db, sharing_wait(&h->sharing, true));
		note_owner(h, h->n_calls);
	}
	if (rc == RC_OK && !joined_takes(j, w->rows.items, n, each))
		return false;
	w->was_joined = true;
	w->n_joined += each > 1 ? n : 0;
	/* One check is enough for all rows: no row of a plain table can make up for another. */
	for (size_t i = 0; h->sharing.checks_constraints && i < n; i++)
		note_user(h, w->rows.items[i].owner, h->n_calls);
	for (const struct join_row *row = w->rows.items; rc == RC_OK && row < w->rows.items + n;
		row += each) {
		rc = joined_queue(j, h->db, row, each, &err);
		note_owner(h, each == n ? h->n_calls : row->owner);
	}
	if (rc != RC_OK)
		note_failure(h, h->n_calls, &err, true);
	return true;
}

/* next: the index of the call that needs the session.  Its last rows stay single, because its next
 * statement may ask what they left in the session, by lastval() for example. */
static void send_waiting(struct host *h, size_t next)
{
	struct waiting *w = &h->waiting;
	struct err err;
	size_t n = w->rows.n;
	if (n == 0)
		return;
	if (h->hooks.before_sending != NULL)
		h->hooks.before_sending(h->hooks.after_entry_arg);
	while (n != 0 && w->rows.items[n - 1].owner == next)
		n--;
	size_t each = is_row_by_row(w) ? 1 : n;
	bool may_pay = n != 0 &&
		(each > 1 || (is_frequent(w) && h->consumer->database->prepared_statements));
	for (size_t i = may_pay && send_joined(h, n, each) ? n : 0; i < w->rows.n; i++) {
		const struct join_row *row = &w->rows.items[i];
		change_user(&h->calls[row->owner]);
		if (db_queue_handlers(h->db, w->known->text, w->known->has_types, row->n,
			    row->values, &err) != RC_OK)
			note_failure(h, row->owner, &err, true);
		note_owner(h, row->owner);
	}
	join_rows_clear(&w->rows);
}

/* False: the statement must be queued now. */
static bool let_wait(
	struct inboxd_call *call, struct known *known, uint32_t n, const struct db_value *values)
{
	struct host *h = call->host;
	struct waiting *w = &h->waiting;
	if (!w->is_on || !known->is_insert || !call_has_message(call) || h->is_dirty ||
		h->failure.is_set || (w->rows.n == 0 && h->last_user == call->index) ||
		(known->joined.many == NULL && !must_ask(w, &known->joined)))
		return false;
	w->known = known;
	note_use(known, w->now_ms);
	return join_rows_add(&w->rows, (struct join_row){call->index, n, values});
}

bool host_db_end(struct host *h)
{
	send_waiting(h, SIZE_MAX);
	/* The last message is checked like the others.  If it was the only user, COMMIT does that.
	 */
	h->sharing.is_over = true;
	if (h->is_shared || (h->sharing.checked_below != 0 && h->last_user != SIZE_MAX)) {
		h->last_user = 0; /* also if the batch as a whole was the last user */
		change_user(&h->whole);
		db_queue_check_names(h->db);
		note_owner(h, h->n_calls);
	}
	return !h->failure.is_set;
}

/* ---- the raw connection -------------------------------------------------------------- */

/* Takes the raw connection back. */
static bool end_raw(struct inboxd_call *call)
{
	struct host *h = call->host;
	struct err err;
	if (h->raw == NULL)
		return true;
	h->raw = NULL;
	if (db_raw_end(h->db, &err) != RC_OK) {
		(void)fail(call, &err);
		return false;
	}
	if ((db_tx_state(h->db) == DB_TX_NONE) == is_outside(h))
		return true;
	h->has_left_transaction = true;
	return false;
}

struct pg_conn *lend_conn(struct inboxd_call *call)
{
	struct host *h = call->host;
	if (!h->traits.uses_conn ||
		(h->entry != ENTRY_HANDLE && !(is_outside(h) && h->traits.holds_transaction))) {
		(void)call_refuse(call,
			"the raw connection is lent to handlers with the flag INBOXD_USES_CONN, in "
			"handle, and with INBOXD_HOLDS_TRANSACTION, in open and idle too");
		return NULL;
	}
	if (h->copying != NULL) {
		(void)call_refuse(
			call, "the raw connection cannot be lent between copy_begin and copy_end");
		return NULL;
	}
	if (h->raw != NULL || h->has_left_transaction)
		return h->raw;
	change_user(call);
	if (settle_now(call, NULL) != INBOXD_DONE)
		return NULL;
	h->raw = db_raw_begin(h->db);
	call->statements++;
	/* A session that programs use is cleaned like between any two messages; a reset would take
	 * away what they keep in it. */
	h->is_dirty = h->is_dirty || !h->traits.holds_transaction;
	return h->raw;
}

uint64_t lend_transaction(struct inboxd_call *call)
{
	const struct host *h = call->host;
	return h->entry == ENTRY_HANDLE ? db_transaction(h->db) : 0;
}

void lend_keep_session(struct inboxd_call *call)
{
	if (call->host->entry == ENTRY_OPEN && call->host->traits.holds_transaction)
		db_conn_keep_state(call->host->db);
	else
		(void)call_refuse(
			call, "keep_session is for open, with the flag INBOXD_HOLDS_TRANSACTION");
}

void lend_changed_limits(struct inboxd_call *call)
{
	if (call->host->db != NULL)
		db_conn_changed_limits(call->host->db);
}

void lend_end_batch(struct inboxd_call *call)
{
	call->host->is_last = true;
}

int32_t lend_lost(struct inboxd_call *call, const char *sqlstate, const char *text)
{
	struct err err;
	if (call->host->db == NULL)
		return INBOXD_RETRY;
	(void)err_set(&err, RC_UNAVAILABLE, "the session was lost");
	err.is_vague = true;
	if (sqlstate != NULL && sqlstate[0] != '\0') {
		(void)err_set(&err, RC_UNAVAILABLE, "%s (SQLSTATE %.5s)",
			text != NULL ? text : "FATAL", sqlstate);
		(void)snprintf(err.sqlstate, sizeof err.sqlstate, "%s", sqlstate);
	}
	db_raw_lost(call->host->db, err.sqlstate);
	return fail(call, &err);
}

/* An SQLSTATE that means an outage may come from a function's RAISE, or from the program itself (a
 * write in a read-only transaction).  So it fails the message only, and does not pause the
 * consumer. */
int32_t lend_failed(struct inboxd_call *call, const char *sqlstate, const char *reason)
{
	struct err err;
	(void)err_set(&err, db_error_class(sqlstate) == RC_REJECT ? RC_REJECT : RC_RETRY,
		"%s, SQLSTATE %.5s", db_error_name(sqlstate), sqlstate);
	utf8_clean(bytes_str(reason != NULL ? reason : ""), err.said, sizeof err.said);
	(void)snprintf(err.sqlstate, sizeof err.sqlstate, "%s", sqlstate);
	return fail(call, &err);
}

/* ---- statements ---------------------------------------------------------------------- */

/* Whether the handler may use the session now; takes the raw connection back. */
static bool may_queue(struct inboxd_call *call, const char *what)
{
	struct host *h = call->host;
	if (h->entry != ENTRY_HANDLE && h->entry != ENTRY_BATCH && !is_outside(h)) {
		(void)refuse(call,
			"%s needs the database, which check, after_commit and close do not have",
			what);
		return false;
	}
	if (h->copying != NULL) {
		(void)refuse(call, "%s between copy_begin and copy_end", what);
		return false;
	}
	return end_raw(call) && !h->has_left_transaction;
}

static void take_session(struct inboxd_call *call)
{
	send_waiting(call->host, call->index);
	change_user(call);
}

/* The same, and the session passes to this call. */
static bool may_execute(struct inboxd_call *call, const char *what)
{
	if (!may_queue(call, what))
		return false;
	take_session(call);
	return true;
}

/* INSERT, UPDATE or DELETE whose every parameter is like $1::text. */
static bool has_types(const char *sql)
{
	if ((strncasecmp(sql, "insert", 6) != 0 && strncasecmp(sql, "update", 6) != 0 &&
		    strncasecmp(sql, "delete", 6) != 0) ||
		strcasestr(sql, "returning") != NULL)
		return false;
	for (const char *p = strchr(sql, '$'); p != NULL; p = strchr(p + 1, '$')) {
		size_t digits = strspn(p + 1, "0123456789");
		if (digits != 0 && strncmp(p + 1 + digits, "::", 2) != 0)
			return false;
	}
	return true;
}

static struct known *know_statement(struct host *h, const char *sql)
{
	struct known *known = h->last_statement;
	if (known != NULL && strcmp(known->text, sql) == 0)
		return known;
	if (known_get(&h->statements, sql, &known)) {
		known->statement = statement_parse(sql);
		known->has_types = has_types(sql);
		known->catching = sharing_learn(h, sql, known->statement.has_code);
		known->is_insert = strncasecmp(sql + strspn(sql, " \t\r\n"), "insert", 6) == 0;
	}
	h->last_statement = known;
	return known;
}

/* The parameters for libpq.  It takes text up to the first NUL: a value with a NUL inside is
 * refused, and one without a NUL behind it is copied.  Values of lend_bytea are sent as binary. */
static int32_t bind(struct inboxd_call *call, uint32_t n, const struct inboxd_value *args,
	struct db_value ret[DB_PARAMETERS_MAX])
{
	struct host *h = call->host;
	if (n > DB_PARAMETERS_MAX)
		return refuse(call, "a statement has at most %d parameters, not %u",
			DB_PARAMETERS_MAX, n);
	for (uint32_t i = 0; i < n; i++) {
		struct bytes b = bytes_of(args[i].data, args[i].size);
		bool is_binary = arena_has(&h->bytes, b);
		if (!is_binary && b.data != NULL && memchr(b.data, '\0', b.size) != NULL)
			return refuse(call,
				"parameter $%u has a NUL inside, which text cannot hold (bytes for "
				"a bytea go through the function bytea)",
				i + 1);
		if (!is_binary && !arena_has(&h->arena, b))
			b = arena_copy(&h->arena, b);
		ret[i] = (struct db_value){.data = b.data, .size = b.size, .binary = is_binary};
	}
	return INBOXD_DONE;
}

/* Checks, binds and queues a statement; *ret is what its text says. */
static int32_t queue(struct inboxd_call *call, bool has_result, const char *sql, uint32_t n,
	const struct inboxd_value *args, struct statement *ret)
{
	struct host *h = call->host;
	struct err err;
	if (!may_queue(call, has_result ? "exec" : "queue"))
		return INBOXD_REJECT;
	/* Before know_statement, which may forget the statement of the rows that wait. */
	if (h->waiting.rows.n != 0 && strcmp(h->waiting.known->text, sql) != 0)
		send_waiting(h, call->index);
	struct known *known = know_statement(h, sql);
	*ret = known->statement;
	if (ret->error != NULL)
		return refuse(call, "%s (\"%.40s\")", ret->error, sql);
	if (!savepoints_allow(&h->savepoints, ret))
		return refuse(call, "there is no savepoint \"%s\" of this message", ret->name);
	if (known->catching != DB_CATCHES_NOTHING &&
		!sharing_allows(&h->sharing, known->catching)) {
		(void)err_set(&err, RC_RETRY, "the statement may catch the end of a short wait");
		note_failure(h, call->index, &err, true);
		return fail(call, &err);
	}
	struct db_value values[DB_PARAMETERS_MAX];
	if (bind(call, n, args, values) != INBOXD_DONE)
		return INBOXD_REJECT;
	call->statements++;
	if (!has_result && let_wait(call, known, n, values))
		return INBOXD_DONE;
	take_session(call);
	h->is_dirty = h->is_dirty || ret->leaves_state;
	if (h->hooks.trace != NULL)
		h->hooks.trace(h->hooks.trace_arg, sql, n, values);
	if (db_queue_handlers(h->db, sql, known->has_types, n, values, &err) != RC_OK)
		return fail(call, &err);
	return INBOXD_DONE;
}

/* After ROLLBACK TO.  The error stays if the handler has failed the message because of it: the log
 * then needs its text, which quotes nothing of the message. */
static void undo_failure(struct host *h)
{
	struct failure *f = &h->failure;
	struct inboxd_call *call = f->index < h->n_calls ? &h->calls[f->index] : &h->whole;
	if (f->is_set && !f->is_final && call->mark == HOST_DONE) {
		f->is_set = false;
		(void)err_set(&call->item->err, RC_OK, "%s", "");
	}
}

int32_t lend_exec(struct inboxd_call *call, const char *sql, uint32_t n,
	const struct inboxd_value *args, struct inboxd_rows **rows)
{
	struct host *h = call->host;
	AUTO(result) struct db_result *result = NULL;
	struct statement statement;
	int32_t done = queue(call, true, sql, n, args, &statement);
	if (done == INBOXD_DONE)
		done = settle_now(call, &result);
	if (done != INBOXD_DONE)
		return done;
	savepoints_note(&h->savepoints, &statement);
	if (statement.verb == SQL_VERB_ROLLBACK_TO)
		undo_failure(h);
	if (rows != NULL) {
		*rows = arena_alloc(&h->arena, sizeof **rows);
		**rows = (struct inboxd_rows){.result = result, .next = h->rows};
		h->rows = *rows;
		result = NULL;
	}
	return INBOXD_DONE;
}

int32_t lend_queue(
	struct inboxd_call *call, const char *sql, uint32_t n, const struct inboxd_value *args)
{
	struct statement statement;
	if (is_outside(call->host))
		return refuse(call, "queue needs a transaction, which open and idle have not");
	int32_t queued = queue(call, false, sql, n, args, &statement);
	if (queued == INBOXD_DONE) {
		savepoints_note(&call->host->savepoints, &statement);
		note_owner(call->host, call->index);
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
	if (!may_execute(call, "publish"))
		return INBOXD_REJECT;
	set_cause(call, "call", call->publications++); /* the same in each kind of batch */
	const struct inboxd_value args[] = {inboxd_text(exchange), inboxd_text(routing_key),
		lend_bytea(call, body), inboxd_text(properties != NULL ? properties : "{}"),
		inboxd_text(h->consumer->broker_name), inboxd_text(order_key)};
	return lend_queue(call,
		arena_printf(&h->arena,
			"SELECT %s.publish($1, $2, $3::pg_catalog.bytea, $4, $5, $6)",
			db_conn_schema(h->db)),
		sizeof args / sizeof args[0], args);
}

/* ---- rows ---------------------------------------------------------------------------- */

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
	struct bytes v = db_result_value(rows->result, row, column);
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
	b = arena_copy(&call->host->bytes, b);
	return (struct inboxd_value){.data = (const char *)b.data, .size = b.size};
}

/* ---- COPY ---------------------------------------------------------------------------- */

int32_t lend_copy_begin(struct inboxd_call *call, const char *sql)
{
	struct host *h = call->host;
	struct err err;
	if (is_outside(h))
		return refuse(call, "COPY needs a transaction, which open and idle have not");
	if (!may_execute(call, "copy_begin"))
		return INBOXD_REJECT;
	if (statement_parse(sql).verb != SQL_VERB_COPY)
		return refuse(call, "copy_begin is for COPY ... FROM STDIN only");
	int32_t settled = settle_now(call, NULL);
	if (settled != INBOXD_DONE)
		return settled;
	if (h->hooks.trace != NULL)
		h->hooks.trace(h->hooks.trace_arg, sql, 0, NULL);
	call->statements++;
	if (db_copy_begin(h->db, sql, &err) != RC_OK) {
		trace_result(h, NULL, &err);
		return fail(call, &err);
	}
	h->copying = call;
	return INBOXD_DONE;
}

int32_t lend_copy_data(struct inboxd_call *call, const char *data, size_t size)
{
	struct err err;
	if (call->host->copying == NULL)
		return refuse(call, "copy_data without copy_begin");
	return db_copy_data(call->host->db, bytes_of(data, size), &err) == RC_OK ? INBOXD_DONE
										 : fail(call, &err);
}

int32_t lend_copy_end(struct inboxd_call *call)
{
	struct host *h = call->host;
	struct err err;
	if (h->copying == NULL)
		return refuse(call, "copy_end without copy_begin");
	h->copying = NULL;
	bool is_good = db_copy_end(h->db, &err) == RC_OK;
	trace_result(h, NULL, is_good ? NULL : &err);
	return is_good ? INBOXD_DONE : fail(call, &err);
}

void host_db_end_entry(struct host *h, struct inboxd_call *call)
{
	if (h->copying != NULL) {
		struct inboxd_call *owner = h->copying;
		(void)lend_copy_end(owner);
		(void)call_refuse(owner, "the handler returned between copy_begin and copy_end");
	}
	(void)end_raw(call);
	for (; h->rows != NULL; h->rows = h->rows->next)
		db_result_free(h->rows->result);
}

/* ---- prepare ------------------------------------------------------------------------- */

bool host_has_changed_types(struct host *h)
{
	uint32_t types[DB_PARAMETERS_MAX];
	struct known *known, *next;
	struct err ignored;
	size_t n;
	HASH_ITER (hh, h->statements, known, next) {
		if (known->types.size != 0 &&
			db_prepare(h->db, known->text, types, DB_PARAMETERS_MAX, &n, &ignored) ==
				RC_OK &&
			!bytes_equal(buf_bytes(&known->types), bytes_of(types, n * sizeof *types)))
			return true;
	}
	return false;
}

int32_t lend_prepare(struct inboxd_call *call, const char *sql, const char *option_path,
	uint32_t *types, uint32_t *n)
{
	struct host *h = call->host;
	size_t count = 0;
	struct err err;
	if (!may_execute(call, "prepare") || settle_now(call, NULL) != INBOXD_DONE)
		return INBOXD_REJECT;
	const char *wrong = statement_parse(sql).error;
	if (wrong != NULL)
		return lend_bad_option(call, option_path, wrong);
	enum rc rc = db_prepare(h->db, sql, types, *n, &count, &err);
	if (rc == RC_UNAVAILABLE)
		return fail(call, &err);
	if (rc != RC_OK)
		return lend_bad_option(call, option_path, err_words(&err));
	if (count <= *n) {
		struct known *known = know_statement(h, sql);
		buf_clear(&known->types);
		buf_add(&known->types, types, count * sizeof *types);
	}
	*n = (uint32_t)count;
	return INBOXD_DONE;
}
