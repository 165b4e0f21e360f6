/* SPDX-License-Identifier: MIT */
/* Decides the outcome of an entry from what it returned and what happened meanwhile. */
#include "host/internal.h"

#include "base/utf8.h"

#include <stdio.h>

static const char no_reason[] = "the handler gave no reason";
static const char ignored_error[] = "the handler returned done although a statement had failed: ";

/* Returns RC_UNAVAILABLE if the session is lost or the server is at fault, and not a message. */
static enum rc judge_session(const struct host *h, struct err *err)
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
static enum rc judge_setup(struct inboxd_call *call, int32_t result, struct err *err)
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
	} else if (result == INBOXD_RETRY && h->entry.wrong_options == 0) {
		rc = RC_UNAVAILABLE;
	}
	if (reason->text[0] == '\0' && (uint32_t)result > INBOXD_REJECT)
		(void)err_set(reason, rc, "it returned %d, which is no result", result);
	else if (reason->text[0] == '\0')
		(void)err_set(reason, rc, "it refused without giving a reason");
	/* err_words is avoided, because the server's text may quote rows, and err is logged. */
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

enum rc judge_failure(struct host *h, struct err *err)
{
	enum rc rc = judge_session(h, err);
	return rc == RC_OK ? fail_by_statement(h, "", err) : rc;
}

enum rc judge_fail_call(
	struct inboxd_call *call, enum host_outcome outcome, const char *otherwise, struct err *err)
{
	struct host_item *item = call->item;
	item->outcome = outcome;
	if (item->err.text[0] == '\0')
		(void)err_set(&item->err, RC_RETRY, "%s", otherwise);
	call->host->calls.failed = call->index;
	return err_set(err, RC_RETRY, "%s", item->err.text);
}

static enum rc fail_by_result(struct inboxd_call *call, int32_t result, struct err *err)
{
	if (result == INBOXD_RETRY || result == INBOXD_REJECT)
		return judge_fail_call(call, (enum host_outcome)result, no_reason, err);
	(void)err_set(
		&call->item->err, RC_RETRY, "the handler returned %d, which is no result", result);
	return judge_fail_call(call, HOST_BROKEN, "", err);
}

/* Decides the outcome of handle.  Returns RC_OK if the message is done, and else RC_RETRY. */
static enum rc judge_one(struct inboxd_call *call, int32_t result, struct err *err)
{
	struct host *h = call->host;
	if (has_left_transaction(h)) {
		(void)err_set(&call->item->err, RC_RETRY, "the handler ended the transaction");
		return judge_fail_call(call, HOST_BROKEN, "", err);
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
		return judge_fail_call(call, call->mark, no_reason, err);
	if (h->queue.failure.is_set)
		return fail_by_statement(h, ignored_error, err);
	if (db_tx_state(h->db) == DB_TX_FAILED)
		return judge_fail_call(call, HOST_RETRY,
			"the handler returned done although a statement on the raw connection had "
			"failed",
			err);
	call->item->outcome = HOST_DONE;
	return RC_OK;
}

/* Decides the outcome of an outside call that has run without a session. */
static enum rc judge_call(struct inboxd_call *call, int32_t result, struct err *err)
{
	if (result != INBOXD_DONE)
		return fail_by_result(call, result, err);
	if (call->mark != HOST_DONE)
		return judge_fail_call(call, call->mark, no_reason, err);
	if (call->host->queue.failure.is_set)
		return fail_by_statement(call->host, ignored_error, err);
	call->item->outcome = HOST_DONE;
	return RC_OK;
}

static enum rc judge_batch(struct host *h, int32_t result, struct err *err)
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
		(void)judge_fail_call(call, call->mark, no_reason, err);
		if (!call->is_own_mark || call->statements != 0 || config_is_ordered(h->consumer))
			return err->rc;
	}
	h->calls.failed = h->calls.n;
	if (result != INBOXD_DONE || h->calls.whole.mark != HOST_DONE)
		return err_set(err, RC_RETRY, "handle_batch returned %d: %s", result,
			h->calls.no_item.err.text[0] != '\0' ? h->calls.no_item.err.text
							     : no_reason);
	if (h->handover.is_dirty && h->handover.is_shared)
		return err_set(err, RC_RETRY,
			"a message left something in the session for others of its batch");
	return RC_OK;
}

enum rc judge_entry(struct inboxd_call *call, struct err *err)
{
	struct host *h = call->host;
	if (judge_session(h, err) != RC_OK)
		return RC_UNAVAILABLE;
	if (h->entry.kind == ENTRY_HANDLE)
		return judge_one(call, call->returned, err);
	if (h->entry.kind == ENTRY_BATCH)
		return judge_batch(h, call->returned, err);
	if (h->entry.kind == ENTRY_CALL)
		return judge_call(call, call->returned, err);
	return judge_setup(call, call->returned, err);
}
