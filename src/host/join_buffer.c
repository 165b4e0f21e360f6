/* SPDX-License-Identifier: MIT */
/* Keeps the queued INSERTs of successive messages, to send them as one statement.
 *
 * A message's INSERT waits if the message has not used the session yet.  Those of the next messages
 * follow it, until the session is needed for something else.  Then they go as one statement,
 * without cleaning between the messages.  join.c says when that is correct. */
#include "host/internal.h"

#include "base/clock.h"

enum {
	ROW_BY_ROW_MS = 1000,  /* see is_row_by_row */
	JOIN_ASK_MS = 60000,   /* until the server is asked again about a single statement */
	CREDIT_MS = 125,       /* see is_frequent */
	FREQUENT_MS = 2000,    /* the credit for 16 uses */
	CREDIT_MAX_MS = 16000, /* after so long without a use, no statement is frequent */
};

/* For a while after a failure, each row is sent by itself.  Then the next failure names its
 * message, which saves a try. */
static bool is_row_by_row(const struct waiting *w)
{
	return w->now_ms < w->failed_ms + ROW_BY_ROW_MS;
}

void join_buffer_enable(struct host *h)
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
	handover_pass(h, SIZE_MAX);
	if (must_ask(w, j)) {
		if (queue_run(&h->whole, NULL) != INBOXD_DONE)
			return false;
		rc = joined_ask(j, h->db, w->known->text, &err);
		db_queue_handler_limits(h->db, sharing_wait(&h->sharing, true));
		queue_note_owner(h, h->n_calls);
	}
	if (rc == RC_OK && !joined_takes(j, w->rows.items, n, each))
		return false;
	w->was_joined = true;
	w->n_joined += each > 1 ? n : 0;
	/* One check is enough for all rows: no row of a plain table can make up for another. */
	for (size_t i = 0; h->sharing.checks_constraints && i < n; i++)
		handover_note_use(h, w->rows.items[i].owner, h->n_calls);
	for (const struct join_row *row = w->rows.items; rc == RC_OK && row < w->rows.items + n;
		row += each) {
		rc = joined_queue(j, h->db, row, each, &err);
		queue_note_owner(h, each == n ? h->n_calls : row->owner);
	}
	if (rc != RC_OK)
		queue_note_failure(h, h->n_calls, &err, true);
	return true;
}

/* next: the index of the call that needs the session.  Its last rows stay single, because its next
 * statement may ask what they left in the session, by lastval() for example. */
void join_buffer_send(struct host *h, size_t next)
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
		handover_to(&h->calls[row->owner]);
		if (db_queue_handlers(h->db, w->known->text, w->known->has_types, row->n,
			    row->values, &err) != RC_OK)
			queue_note_failure(h, row->owner, &err, true);
		queue_note_owner(h, row->owner);
	}
	join_rows_clear(&w->rows);
}

/* False: the statement must be queued now. */
bool join_buffer_add(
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

bool host_has_waiting(const struct host *h)
{
	return h->waiting.rows.n != 0;
}
