/* SPDX-License-Identifier: MIT */
/* Calls one entry (callback) of a handler, cleans up after it, and decides the outcome. */
#include "host/internal.h"

#include "base/clock.h"
#include "base/utf8.h"
#include "plugin/crash.h"

#include <stdio.h>

/* ---- deciding the outcome -------------------------------------------------------------------- */

static const char no_reason[] = "the handler gave no reason";
static const char ignored_error[] = "the handler returned done although a statement had failed: ";

/* Returns RC_UNAVAILABLE if the session is lost or the server is at fault, and not a message. */
static enum rc check_session(const struct host *h, struct err *err)
{
	const struct failure *f = &h->queue.failure;
	if (f->is_set && f->err.rc == RC_UNAVAILABLE)
		*err = f->err;
	else if (h->db != NULL && db_tx_state(h->db) == DB_TX_LOST)
		(void)err_set(err, RC_UNAVAILABLE, "the session was lost while the handler ran");
	else
		return RC_OK;
	return RC_UNAVAILABLE;
}

/* Decides the result of an entry outside a transaction.  err names the entry and the reason. */
static enum rc decide_setup(struct inboxd_call *call, int32_t result, struct err *err)
{
	static const char *const names[] = {[ENTRY_CHECK] = "check",
		[ENTRY_OPEN] = "open",
		[ENTRY_AFTER_COMMIT] = "after_commit",
		[ENTRY_IDLE] = "idle",
		[ENTRY_CLOSE] = "close"};
	const struct host *h = call->host;
	struct err *reason = &call->item->err;
	enum rc rc = RC_FATAL;
	if (result == INBOXD_DONE && h->entry.wrong_options == 0 && call->mark == HOST_DONE) {
		if (!h->raw.has_left_transaction)
			return RC_OK;
		rc = err_set(reason, RC_UNAVAILABLE, "it left a transaction open");
	} else if (result == INBOXD_RETRY && h->entry.wrong_options == 0 && !call->is_final) {
		rc = RC_UNAVAILABLE;
	}
	if (reason->text[0] == '\0' && (uint32_t)result > INBOXD_REJECT)
		(void)err_set(reason, rc, "it returned %d, which is not a valid result", result);
	else if (reason->text[0] == '\0')
		(void)err_set(reason, rc, "it refused without giving a reason");
	/* The text of the server is left out, because it may quote rows, and err is logged. */
	return err_set(err, rc, "handler \"%s\", %s: %s", h->route->handler, names[h->entry.kind],
		reason->text);
}

static bool has_left_transaction(const struct host *h)
{
	return h->raw.has_left_transaction || db_tx_state(h->db) == DB_TX_NONE;
}

/* Fails the message whose statement failed.  `how` goes in front of the reason. */
static enum rc fail_by_statement(struct host *h, const char *how, struct err *err)
{
	const struct failure *f = &h->queue.failure;
	char text[2 * sizeof err->text], said[2 * sizeof err->said];
	(void)snprintf(text, sizeof text, "%s%s", how, f->err.text);
	(void)snprintf(said, sizeof said, "%s%s", how, f->err.said);
	*err = f->err;
	utf8_clean(bytes_str(text), err->text, sizeof err->text);
	if (f->err.said[0] != '\0')
		utf8_clean(bytes_str(said), err->said, sizeof err->said);
	h->calls.failed = f->index;
	if (f->index < h->calls.n) {
		h->calls.items[f->index].outcome =
			f->err.rc == RC_OK ? HOST_DONE : outcome_of(f->err.rc);
		h->calls.items[f->index].err = *err;
	}
	return err->rc = RC_RETRY;
}

enum rc entry_fail_queued(struct host *h, struct err *err)
{
	enum rc rc = check_session(h, err);
	return rc == RC_OK ? fail_by_statement(h, "", err) : rc;
}

enum rc entry_fail_call(
	struct inboxd_call *call, enum host_outcome outcome, const char *otherwise, struct err *err)
{
	struct host_item *item = call->item;
	item->outcome = call->is_final && outcome == HOST_RETRY ? HOST_REJECT : outcome;
	if (item->err.text[0] == '\0')
		(void)err_set(&item->err, RC_RETRY, "%s", otherwise);
	call->host->calls.failed = call->index;
	return err_set(err, RC_RETRY, "%s", item->err.text);
}

static enum rc fail_by_result(struct inboxd_call *call, int32_t result, struct err *err)
{
	if (result == INBOXD_RETRY || result == INBOXD_REJECT)
		return entry_fail_call(call, (enum host_outcome)result, no_reason, err);
	(void)err_set(&call->item->err, RC_RETRY,
		"the handler returned %d, which is not a valid result", result);
	return entry_fail_call(call, HOST_BROKEN, "", err);
}

/* Decides the outcome of handle.  Returns RC_RETRY unless the message is done. */
static enum rc decide_one(struct inboxd_call *call, int32_t result, struct err *err)
{
	struct host *h = call->host;
	if (has_left_transaction(h)) {
		(void)err_set(&call->item->err, RC_RETRY, "the handler ended the transaction");
		return entry_fail_call(call, HOST_BROKEN, "", err);
	}
	/* retry.sqlstates maps the error to done, and the handler has returned exec's result. */
	bool is_already_done = h->queue.failure.is_set && h->queue.failure.err.rc == RC_OK &&
		result == INBOXD_REJECT && !call->is_own_mark;
	if (is_already_done || (h->queue.failure.is_set && h->queue.failure.is_final))
		return fail_by_statement(h, "", err);
	if (result != INBOXD_DONE)
		return fail_by_result(call, result, err);
	if (!h->queue.failure.is_set)
		host_check_protection(call);
	if (call->mark != HOST_DONE)
		return entry_fail_call(call, call->mark, no_reason, err);
	if (h->queue.failure.is_set)
		return fail_by_statement(h, ignored_error, err);
	if (db_tx_state(h->db) == DB_TX_FAILED)
		return entry_fail_call(call, HOST_RETRY,
			"the handler returned done although a statement on the raw connection had "
			"failed",
			err);
	call->item->outcome = HOST_DONE;
	return RC_OK;
}

/* Decides the outcome of an outside call that has run without a session. */
static enum rc decide_call(struct inboxd_call *call, int32_t result, struct err *err)
{
	if (result != INBOXD_DONE)
		return fail_by_result(call, result, err);
	if (call->mark != HOST_DONE)
		return entry_fail_call(call, call->mark, no_reason, err);
	if (call->host->queue.failure.is_set)
		return fail_by_statement(call->host, ignored_error, err);
	call->item->outcome = HOST_DONE;
	return RC_OK;
}

static enum rc decide_batch(struct host *h, int32_t result, struct err *err)
{
	const struct failure *f = &h->queue.failure;
	if (f->is_set)
		return fail_by_statement(
			h, f->is_final || result != INBOXD_DONE ? "" : ignored_error, err);
	if (has_left_transaction(h))
		return err_set(err, RC_RETRY, "the handler ended the transaction of a batch");
	for (size_t i = 0; i < h->calls.n; i++) {
		struct inboxd_call *call = &h->calls.each[i];
		if (result == INBOXD_DONE)
			host_check_protection(call);
		if (call->mark == HOST_DONE) {
			call->item->outcome = HOST_DONE;
			continue;
		}
		/* A message that failed may be left out if the handler knows it and wrote nothing
		 * for it: the rows of one message cannot be removed from a shared transaction, and
		 * a handler that did not notice the failure may have written some.  With order,
		 * younger messages must not overtake it. */
		(void)entry_fail_call(call, call->mark, no_reason, err);
		if (!call->is_own_mark || call->statements != 0 || call->is_marked_late ||
			config_is_ordered(h->consumer))
			return err->rc;
	}
	h->calls.failed = h->calls.n;
	if (result != INBOXD_DONE || h->calls.whole.mark != HOST_DONE)
		return err_set(err, RC_RETRY, "handle_batch returned %d: %s", result,
			h->calls.no_item.err.text[0] != '\0' ? h->calls.no_item.err.text
							     : no_reason);
	if (h->use.is_dirty && h->use.is_shared)
		return err_set(err, RC_RETRY,
			"a message left session state that would affect other messages of its "
			"batch");
	return RC_OK;
}

/* Sets the outcomes of the items, and calls.failed, after an entry has returned. */
static enum rc decide_entry(struct inboxd_call *call, struct err *err)
{
	struct host *h = call->host;
	if (check_session(h, err) != RC_OK)
		return RC_UNAVAILABLE;
	if (h->entry.kind == ENTRY_HANDLE)
		return decide_one(call, call->returned, err);
	if (h->entry.kind == ENTRY_BATCH)
		return decide_batch(h, call->returned, err);
	if (h->entry.kind == ENTRY_CALL)
		return decide_call(call, call->returned, err);
	return decide_setup(call, call->returned, err);
}

/* ---- calling an entry ------------------------------------------------------------------------ */

static void clear_outcome(struct host_item *item)
{
	item->outcome = HOST_NOT_RUN;
	item->err.text[0] = item->err.said[0] = item->err.sqlstate[0] = '\0';
	item->err.is_raised = false;
	item->is_duplicate = item->is_mismatch = item->is_again = item->is_repeated = false;
	item->is_held_back = item->is_least_delay = item->is_too_large = item->is_suspended = false;
	item->is_lock_wait = item->has_bypassed = item->waits = false;
	item->spares_breaker = item->blames_handler = false;
	item->delay_ms = 0;
	item->result = bytes_of(NULL, 0);
	item->content_type = "";
	item->unprotected = item->warning = item->wait_name = NULL;
	item->attached = (struct attached){0};
}

static void begin_transaction(struct host *h)
{
	h->raw.has_left_transaction = false;
	h->described.epoch++;
	db_types_expire(h->db);
	buf_clear(&h->counts);
	join_buffer_reset(&h->join);
	publications_clear(&h->publications);
	session_switch_begin(&h->use);
	sharing_begin(h);
	queue_begin_transaction(h);
}

void entry_begin_calls(struct host *h, struct host_item *items, size_t n)
{
	arena_clear(&h->calls.results);
	if (n != 0 && h->calls.attached.last != NULL)
		arena_clear(&h->calls.attached);
	h->calls.each = arena_alloc(&h->calls.results, n * sizeof *h->calls.each);
	h->calls.items = items;
	h->calls.how = (struct host_try){0};
	h->calls.has_ended_batch = false;
	h->calls.n = h->calls.failed = n;
	for (size_t i = 0; i < n; i++) {
		h->calls.each[i] = (struct inboxd_call){.host = h, .item = &items[i], .index = i};
		clear_outcome(&items[i]);
	}
	h->calls.whole = (struct inboxd_call){.host = h, .item = &h->calls.no_item, .index = n};
	clear_outcome(&h->calls.no_item);
	if (h->db != NULL)
		begin_transaction(h);
}

bool entry_announce(const struct host *h)
{
	return h->calls.how.before_entry == NULL || h->calls.how.before_entry(h->calls.how.arg);
}

/* Ends what the entry left open: a COPY, the use of the raw connection, rows. */
static void end_entry(struct host *h, struct inboxd_call *call)
{
	if (h->sql.copying != NULL) {
		struct inboxd_call *owner = h->sql.copying;
		(void)lend_copy_end(owner);
		(void)call_refuse(owner, "the handler returned between copy_begin and copy_end");
	}
	(void)conn_take_back(call);
	for (; h->sql.rows != NULL; h->sql.rows = h->sql.rows->next)
		db_result_free(h->sql.rows->result);
}

enum rc entry_run(struct host *h, enum entry_kind kind, entry_fn *function,
	struct inboxd_call *call, struct err *err)
{
	h->entry.kind = kind;
	h->entry.until_ms = clock_ms() + entry_timeout_ms(h);
	if (h->entry.lease_until_ms != 0 && h->entry.lease_until_ms < h->entry.until_ms)
		h->entry.until_ms = h->entry.lease_until_ms;
	buf_clear(&h->sql.savepoints);
	h->plugin->has_run = kind == ENTRY_HANDLE || kind == ENTRY_BATCH;
	call->returned = function(h->table, call);
	if (h->hooks.after_entry != NULL)
		h->hooks.after_entry(h->hooks.after_entry_arg);
	/* Looking for output takes a system call.  Within a batch it is skipped until the handler
	 * has printed something. */
	if (h->hooks.output != NULL && (h->calls.n <= 1 || h->hooks.output->is_used))
		call_take_output(call);
	end_entry(h, call);
	enum rc rc = decide_entry(call, err);
	call->body = inboxd_null();
	call->tree = call->header_tree = NULL;
	call->later_refusal = NULL;
	call->query_without_row = NULL;
	h->entry.roots.size = h->entry.raw.size = h->entry.n_nodes = 0;
	arena_clear(&h->entry.arena);
	arena_clear(&h->entry.bytes);
	h->entry.kind = ENTRY_NONE;
	crash_forget_failure();
	return rc;
}

struct host_report entry_report(const struct host *h)
{
	return (struct host_report){.failed = h->calls.failed,
		.has_ended_batch = h->calls.has_ended_batch,
		.suspects_join = queue_suspects_join(h),
		.joined_rows = h->join.n_joined};
}
