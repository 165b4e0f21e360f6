/* SPDX-License-Identifier: MIT */
/* Knows which message each queued statement belongs to, takes the results, and keeps the first
 * failure. */
#include "host/internal.h"

#include "base/fd.h"

/* ---- failures -------------------------------------------------------------------------------- */

void queue_note_failure(struct host *h, size_t index, struct err *err, bool is_final)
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

int32_t queue_fail_call(struct inboxd_call *call, struct err *err)
{
	const struct failure *f = &call->host->failure;
	queue_note_failure(call->host, call->index, err, false);
	if (!call->has_own_reason)
		call->item->err = f->index == call->index ? f->err : *err;
	return outcome_of(err->rc);
}

/* After a change of the table, the condition of a joined statement divides by zero, unless the
 * statement does not even fit any more.  No message is to blame for that. */
static bool fails_all_rows(const struct err *err)
{
	return strcmp(err->sqlstate, "22012") == 0 || strncmp(err->sqlstate, "42", 2) == 0;
}

/* Other errors may come from such a change, too: values are read as the old types before the
 * condition runs.  A time limit does not, and no message should wait for one twice. */
bool queue_suspects_join(const struct host *h)
{
	const struct failure *f = &h->failure;
	return h->waiting.was_joined && f->is_set &&
		(h->n_calls > 1 || !db_error_is_time_limit(f->err.sqlstate));
}

/* ---- owners and results ---------------------------------------------------------------------- */

/* Statements without result that were queued before and during host_handle. */
static size_t n_queued(const struct host *h)
{
	return h->owners.size / sizeof(size_t) - h->owners_taken;
}

/* The statements queued since the last call are those of this item. */
void queue_note_owner(struct host *h, size_t index)
{
	while (n_queued(h) < db_queued(h->db))
		buf_add(&h->owners, &index, sizeof index);
}

void queue_trace_result(struct host *h, const struct db_result *result, const struct err *err)
{
	if (h->hooks.trace_result != NULL)
		h->hooks.trace_result(h->hooks.trace_arg, result, err);
}

/* The oldest result of a handler's statement. */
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
		size_t index = ((const size_t *)(const void *)h->owners.data)[h->owners_taken++];
		enum rc rc = index == h->n_calls ? db_next(h->db, NULL, &err)
						 : take_result(h, &result, &err);
		if (rc == RC_OK)
			continue;
		queue_note_failure(h,
			h->waiting.was_joined && fails_all_rows(&err) ? h->n_calls : index, &err,
			true);
		buf_clear(&h->owners);
		h->owners_taken = 0;
		return false;
	}
	return true;
}

/* Sends what is queued and takes the results.  ret: for the result of a statement of this call,
 * which stands behind them; NULL: there is none. */
int32_t queue_run(struct inboxd_call *call, struct db_result **ret)
{
	struct host *h = call->host;
	struct err err, ignored;
	if (n_queued(h) == 0 && ret == NULL)
		return INBOXD_DONE;
	db_sync(h->db);
	bool is_good = queue_take_results(h);
	enum rc rc = is_good && ret != NULL ? take_result(h, ret, &err) : RC_OK;
	if (db_sync_end(h->db, rc == RC_OK ? &err : &ignored) == RC_UNAVAILABLE)
		rc = RC_UNAVAILABLE;
	if (rc != RC_OK)
		return queue_fail_call(call, &err);
	return is_good ? INBOXD_DONE : outcome_of(h->failure.err.rc);
}
