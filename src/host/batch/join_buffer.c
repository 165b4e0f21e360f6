/* SPDX-License-Identifier: MIT */
/* Keeps the queued INSERTs of successive messages, to send them as one statement.
 *
 * A message's INSERT waits if the message has not used the session yet.  Those of the next messages
 * follow it, until the session is needed for something else.  Then they go as one statement,
 * without cleaning between the messages.  join.c says when that is correct.
 *
 * One bad row fails a joined INSERT, and does not say which row it is.  For a while after that,
 * each row has its own statement, so that the next failure shows its message. */
#include "host/internal.h"

#include "base/clock.h"
#include "base/fd.h"

enum { ROW_BY_ROW_MS = 1000 };

/* Rows that succeeded in the previous try are still joined. */
static bool is_row_by_row(const struct host *h)
{
	return !h->calls.how.has_passed &&
		(h->calls.how.is_one_by_one ||
			h->join.now_ms < h->queue.join_failed_ms + ROW_BY_ROW_MS);
}

void join_buffer_reset(struct join_buffer *buffer)
{
	buffer->is_on = false;
	buffer->n_joined = 0;
	join_rows_clear(&buffer->rows);
}

void join_buffer_enable(struct host *h)
{
	struct join_buffer *buffer = &h->join;
	if ((h->calls.how.is_one_by_one && !h->calls.how.only_joins) || h->traits->uses_conn ||
		h->hooks.trace != NULL)
		return;
	if (db_isolation(h->db) != DB_READ_COMMITTED)
		return; /* The transaction's snapshot would hide an ALTER TABLE from the join. */
	buffer->now_ms = clock_ms();
	/* A single message only joins its publications, and not if it is likely to fail: it would
	 * need a second try. */
	buffer->is_on = h->calls.n > 1 || (h->calls.items[0].attempt == 0 && !is_row_by_row(h));
}

/* Returns whether the server must be asked if a statement can be joined, as after any failure. */
static bool must_ask(const struct host *h, const struct joined *j)
{
	return j->asked_ms <= h->queue.join_failed_ms || joined_is_due(j, h->join.now_ms);
}

/* Takes the session for a joined statement, and asks the server about it if that is due.  Returns
 * false if the transaction has failed. */
static bool begin_joined(struct host *h, struct cached_text *statement)
{
	struct err err;
	session_switch_to_join(h);
	if (!must_ask(h, &statement->joined))
		return true;
	if (queue_run(&h->calls.whole, NULL) != INBOXD_DONE)
		return false;
	const enum rc rc = joined_ask(&statement->joined, h->db, statement->text, &err);
	db_queue_handler_limits(h->db);
	queue_note_owner(h, h->calls.n);
	if (rc != RC_OK) {
		h->queue.joined_ms = h->join.now_ms;
		queue_note_failure(h, h->calls.n, &err, true);
	}
	return rc == RC_OK;
}

/* Asks the server whether a statement can be joined, if that is due.  A callback is running. */
static void ask_now(struct host *h, struct cached_text *statement)
{
	if (!must_ask(h, &statement->joined))
		return;
	if (h->hooks.before_sending != NULL)
		h->hooks.before_sending(h->hooks.after_entry_arg);
	(void)begin_joined(h, statement);
}

/* Sends the first n buffered rows with the joined statement.  Returns false if they must be sent
 * with the handler's own.  With SHARING_JOINS even a single row needs the joined one, because only
 * that notices a changed table. */
static bool send_joined(struct host *h, size_t n)
{
	struct join_buffer *buffer = &h->join;
	const struct joined *j = &buffer->statement->joined;
	const size_t each = is_row_by_row(h) ? 1 : n;
	const bool only_joins = h->calls.how.only_joins;
	struct err err;
	enum rc rc = RC_OK;
	if ((n == 1 && !only_joins) || !begin_joined(h, buffer->statement) ||
		!(only_joins ? j->is_timeless : joined_takes(j, buffer->rows.items, n)))
		return false;
	buffer->n_joined += each > 1 ? n : 0;
	/* One constraint check covers all rows, since no row can fix the violation of another. */
	for (size_t i = 0; h->sharing.checks_constraints && i < n; i++)
		session_switch_note_use(h, buffer->rows.items[i].owner, h->calls.n);
	for (const struct join_row *row = buffer->rows.items;
		rc == RC_OK && row < buffer->rows.items + n; row += each) {
		rc = joined_queue(j, h->db, row, each, &err);
		queue_note_owner(h, is_row_by_row(h) ? row->owner : h->calls.n);
	}
	h->queue.joined_ms = buffer->now_ms;
	if (j->uses_sequences)
		db_note_numbers(h->db);
	if (rc != RC_OK)
		queue_note_failure(h, h->calls.n, &err, true);
	return true;
}

/* Returns whether the handler's statement takes the types for which a row was converted.  If not,
 * its table has changed, which is a failure of the join. */
static bool has_joined_types(struct inboxd_call *call, struct cached_text *statement)
{
	struct host *h = call->host;
	const struct buf *types;
	struct err err;
	if (parameters_types(call, statement, &types) != INBOXD_DONE) {
		h->queue.failure.is_final = true;
		return false;
	}
	if (bytes_equal(buf_bytes(types), buf_bytes(&statement->joined.types)))
		return true;
	(void)err_set(&err, RC_RETRY, "the types of an INSERT have changed");
	h->queue.joined_ms = h->join.now_ms;
	queue_note_failure(h, h->calls.n, &err, true);
	return false;
}

/* Sends a range of the buffered rows with the handler's own statements. */
static void send_singly(struct host *h, size_t begin, size_t end)
{
	const struct join_buffer *buffer = &h->join;
	struct cached_text *statement = buffer->statement;
	struct err err;
	for (size_t i = begin; i < end; i++) {
		const struct join_row *row = &buffer->rows.items[i];
		session_switch_to(&h->calls.each[row->owner]);
		if (row->is_converted && !has_joined_types(&h->calls.each[row->owner], statement))
			return;
		if (db_queue_handlers(h->db, statement->text, row->n, row->values, &err) != RC_OK)
			queue_note_failure(h, row->owner, &err, true);
		else
			queue_note_text(h, statement->text);
		queue_note_owner(h, row->owner);
	}
}

/* The last rows of the message with the index `next` are not joined, because its next statement may
 * read the session state that they leave, for example with lastval(). */
void join_buffer_send(struct host *h, size_t next)
{
	struct join_buffer *buffer = &h->join;
	size_t n = buffer->rows.n;
	struct err err;
	if (!host_has_waiting(h))
		return;
	if (h->hooks.before_sending != NULL)
		h->hooks.before_sending(h->hooks.after_entry_arg);
	while (n != 0 && buffer->rows.items[n - 1].owner == next)
		n--;
	const bool are_sent = n == 0 || send_joined(h, n);
	if (!are_sent && h->calls.how.only_joins) {
		(void)err_set(&err, RC_RETRY, "the INSERTs of a batch cannot be joined any more");
		queue_note_failure(h, h->calls.n, &err, true);
	} else if (!are_sent) {
		send_singly(h, 0, n);
	}
	publications_send_others(h, next);
	send_singly(h, n, buffer->rows.n);
	join_rows_clear(&buffer->rows);
	publications_send_own(h, next);
}

/* ---- adding rows ----------------------------------------------------------------------------- */

static bool is_known_plain(const struct host *h, const struct cached_text *statement)
{
	return statement->joined.many != NULL && !must_ask(h, &statement->joined);
}

/* Sends the buffered rows and publications if a row of this statement cannot wait with them. */
static void make_way(struct inboxd_call *call, const struct cached_text *statement)
{
	struct host *h = call->host;
	if ((h->join.rows.n != 0 && h->join.statement != statement) ||
		(h->publications.owner != SIZE_MAX &&
			(h->publications.owner >= call->index || !is_known_plain(h, statement))))
		join_buffer_send(h, call->index);
}

static bool may_be_plain(const struct inboxd_call *call, const struct cached_text *statement)
{
	const struct host *h = call->host;
	return h->join.is_on && h->calls.n > 1 && statement->is_insert && call_has_message(call) &&
		!needs_plain_forms(call) && !h->use.is_dirty && !h->queue.failure.is_set &&
		(statement->joined.many != NULL || must_ask(h, &statement->joined));
}

static bool has_rows_of(const struct join_buffer *buffer, size_t owner)
{
	return buffer->rows.n != 0 && buffer->rows.items[buffer->rows.n - 1].owner == owner;
}

/* Applies SHARING_JOINS.  Room is made in front of a message's first row, because a row that does
 * not fit would end the batch. */
static bool admit(
	struct inboxd_call *call, struct cached_text *statement, const struct join_row *row)
{
	struct host *h = call->host;
	if (h->join.rows.size > JOIN_MOST_BYTES / 2 && !has_rows_of(&h->join, call->index))
		join_buffer_send(h, call->index);
	if (h->use.last_user == call->index)
		return false;
	ask_now(h, statement);
	if (joined_is_timeless(&statement->joined, row))
		return true;
	if (statement->joined.many != NULL) /* Otherwise joined_ask has logged the reason. */
		joined_log_obstacle(statement->joined.is_timeless
				? "a value names the present time, or cannot be sent in an array"
				: JOIN_USES_TIME);
	return false;
}

const struct buf *join_buffer_types(struct inboxd_call *call, struct cached_text *statement)
{
	struct host *h = call->host;
	if (!may_be_plain(call, statement) || h->use.last_user == call->index)
		return NULL;
	ask_now(h, statement);
	return is_known_plain(h, statement) ? &statement->joined.types : NULL;
}

bool join_buffer_add(struct inboxd_call *call, struct cached_text *statement, struct join_row row)
{
	struct host *h = call->host;
	struct join_buffer *buffer = &h->join;
	if (!may_be_plain(call, statement) ||
		(h->calls.how.only_joins && !admit(call, statement, &row)))
		return false;
	make_way(call, statement);
	if (h->queue.failure.is_set || (buffer->rows.n == 0 && h->use.last_user == call->index))
		return false;
	buffer->statement = statement;
	return join_rows_add(&buffer->rows, row);
}

bool join_buffer_has_all(const struct inboxd_call *call)
{
	struct host *h = call->host;
	const struct join_buffer *buffer = &h->join;
	if (!buffer->is_on || is_row_by_row(h) || call->switches != 0 || h->use.is_dirty ||
		h->queue.failure.is_set)
		return false;
	if (buffer->rows.n == 0)
		return true;
	ask_now(h, buffer->statement);
	return is_known_plain(h, buffer->statement);
}

bool host_has_waiting(const struct host *h)
{
	return h->join.rows.n != 0 || h->publications.json.size != 0;
}
