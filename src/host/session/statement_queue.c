/* SPDX-License-Identifier: MIT */
/* Knows which message each queued statement belongs to, takes the results, and keeps the first
 * failure. */
#include "host/internal.h"

#include "base/fd.h"

/* ---- failures -------------------------------------------------------------------------------- */

static void attach_statement(struct host *h, size_t index, const struct err *err)
{
	if (h->queue.text == NULL || index >= h->calls.n)
		return;
	struct attached *to = &h->calls.items[index].attached;
	to->statement = attached_copy(h, bytes_str(h->queue.text));
	to->error = attached_copy(h, bytes_str(err_words(err)));
}

void queue_note_failure(struct host *h, size_t index, struct err *err, bool is_final)
{
	struct failure *f = &h->queue.failure;
	sharing_note_error(&h->sharing, err);
	/* No savepoint or option may hide an error that inboxd or the batch has caused. */
	if (host_has_given_up(h, err) ||
		(h->db != NULL && db_interruption(h->db) != DB_NOT_INTERRUPTED))
		is_final = true;
	/* The option retry.sqlstates classifies the error, if there is a live session. */
	else if (err->sqlstate[0] != '\0' && h->db != NULL && db_tx_state(h->db) != DB_TX_LOST)
		err->rc = db_error_class_of(route_of(h, index), err->sqlstate, err->rc);
	bool is_unavailable = err->rc == RC_UNAVAILABLE;
	if (h->queue.joined_ms != 0 && is_final && index == h->calls.n)
		h->queue.join_failed_ms = h->queue.joined_ms;
	if (!f->is_set)
		attach_statement(h, index, err);
	if (!f->is_set || (is_unavailable && f->err.rc != RC_UNAVAILABLE))
		*f = (struct failure){.is_set = true,
			.is_final = is_final || is_unavailable,
			.index = index,
			.err = *err};
	host_note_failure(h);
}

int32_t queue_fail_call(struct inboxd_call *call, struct err *err)
{
	const struct failure *f = &call->host->queue.failure;
	queue_note_failure(call->host, call->index, err, false);
	if (!call->has_own_reason)
		call->item->err = f->index == call->index ? f->err : *err;
	return outcome_of(err->rc);
}

int32_t queue_refuse(struct inboxd_call *call, const char *fmt, ...)
{
	struct err err;
	char text[sizeof err.text];
	FORMAT_ARGUMENTS(text, fmt);
	(void)err_set(&err, RC_REJECT, "%s", text);
	return queue_fail_call(call, &err);
}

/* A statement's error is kept after ROLLBACK TO if the handler has failed the message.  The log
 * then needs the error's text, which quotes nothing of the message. */
void queue_undo_failure(struct host *h)
{
	struct failure *f = &h->queue.failure;
	struct inboxd_call *call =
		f->index < h->calls.n ? &h->calls.each[f->index] : &h->calls.whole;
	if (f->is_set && !f->is_final && call->mark == HOST_DONE) {
		f->is_set = false;
		(void)err_set(&call->item->err, RC_OK, "%s", "");
		if (call->later_refusal != NULL)
			(void)call_refuse_value(call, call->later_refusal);
		host_note_failure(h);
	}
}

/* Returns whether a joined statement has failed because its table has changed, so that no message
 * is to blame.  Such a statement divides by zero on purpose, unless it has become invalid
 * anyway. */
static bool fails_all_rows(const struct err *err)
{
	return db_error_is_division_by_zero(err->sqlstate) ||
		db_error_is_invalid_statement(err->sqlstate);
}

/* After ALTER TABLE, a joined INSERT may fail with any error, because values are parsed as the old
 * types.  A single message's timeout is not blamed on the join, to avoid a second wait. */
bool queue_suspects_join(const struct host *h)
{
	const struct failure *f = &h->queue.failure;
	return h->queue.joined_ms != 0 && f->is_set &&
		(h->calls.n > 1 || !db_error_is_time_limit(f->err.sqlstate));
}

/* ---- owners and results ---------------------------------------------------------------------- */

/* Counts the queued statements whose results have not been taken yet. */
static size_t n_queued(const struct host *h)
{
	return h->queue.owners.size / sizeof(size_t) - h->queue.taken;
}

void queue_note_owner(struct host *h, size_t index)
{
	while (n_queued(h) < db_queued(h->db))
		buf_add(&h->queue.owners, &index, sizeof index);
}

/* SQL texts are kept only for a message that runs alone: a failed batch is not an attempt. */
void queue_note_text(struct host *h, const char *sql)
{
	if (h->calls.n != 1)
		return;
	const struct queued_text *texts = (const void *)h->queue.texts.data;
	const size_t n = h->queue.texts.size / sizeof *texts;
	const struct queued_text added = {.position = h->queue.taken + db_queued(h->db) - 1,
		.text = n != 0 && strcmp(texts[n - 1].text, sql) == 0
			? texts[n - 1].text
			: (const char *)arena_copy(&h->calls.attached, bytes_str(sql)).data};
	buf_add(&h->queue.texts, &added, sizeof added);
}

/* Returns the text of a handler's queued statement, or NULL if the text was not kept. */
static const char *text_at(const struct host *h, size_t position)
{
	const struct queued_text *texts = (const void *)h->queue.texts.data;
	for (size_t i = 0; i < h->queue.texts.size / sizeof *texts; i++)
		if (texts[i].position == position)
			return texts[i].text;
	return NULL;
}

void queue_begin_transaction(struct host *h)
{
	h->queue.failure.is_set = false;
	h->queue.joined_ms = 0;
	buf_clear(&h->queue.owners);
	buf_clear(&h->queue.texts);
	h->queue.text = NULL;
	h->queue.taken = 0;
	queue_note_owner(h, h->calls.n);
}

void queue_trace_result(struct host *h, const struct db_result *result, const struct err *err)
{
	if (h->hooks.trace_result != NULL)
		h->hooks.trace_result(h->hooks.trace_arg, result, err);
}

/* Takes the next result of a handler's statement, and passes it to the trace hook. */
static enum rc take_result(struct host *h, struct db_result **ret, struct err *err)
{
	enum rc rc = db_next(h->db, ret, err);
	queue_trace_result(h, *ret, rc == RC_OK ? NULL : err);
	return rc;
}

bool queue_take_results(struct host *h)
{
	struct err err;
	while (n_queued(h) != 0) {
		AUTO(result) struct db_result *result = NULL;
		size_t index =
			((const size_t *)(const void *)h->queue.owners.data)[h->queue.taken++];
		enum rc rc = index == h->calls.n ? db_next(h->db, NULL, &err)
						 : take_result(h, &result, &err);
		if (rc == RC_OK)
			continue;
		h->queue.text = text_at(h, h->queue.taken - 1);
		queue_note_failure(h,
			h->queue.joined_ms != 0 && fails_all_rows(&err) ? h->calls.n : index, &err,
			true);
		h->queue.text = NULL;
		buf_clear(&h->queue.owners);
		buf_clear(&h->queue.texts);
		h->queue.taken = 0;
		return false;
	}
	return true;
}

static int32_t run(struct inboxd_call *call, struct db_result **ret, bool is_traced)
{
	struct host *h = call->host;
	struct err err, ignored;
	enum rc rc = RC_OK;
	if (n_queued(h) != 0 && h->hooks.before_sending != NULL)
		h->hooks.before_sending(h->hooks.after_entry_arg);
	db_sync(h->db);
	bool is_good = queue_take_results(h);
	if (is_good && ret != NULL)
		rc = is_traced ? take_result(h, ret, &err) : db_next(h->db, ret, &err);
	if (db_sync_end(h->db, rc == RC_OK ? &err : &ignored) == RC_UNAVAILABLE)
		rc = RC_UNAVAILABLE;
	if (rc != RC_OK)
		return queue_fail_call(call, &err);
	return is_good ? INBOXD_DONE : outcome_of(h->queue.failure.err.rc);
}

int32_t queue_run(struct inboxd_call *call, struct db_result **ret)
{
	return n_queued(call->host) != 0 || ret != NULL ? run(call, ret, true) : INBOXD_DONE;
}

int32_t queue_ask(struct inboxd_call *call, struct db_result **ret)
{
	return run(call, ret, false);
}
