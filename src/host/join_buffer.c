/* SPDX-License-Identifier: MIT */
/* Keeps the queued INSERTs of successive messages, to send them as one statement.
 *
 * A message's INSERT waits if the message has not used the session yet.  Those of the next messages
 * follow it, until the session is needed for something else.  Then they go as one statement,
 * without cleaning between the messages.  join.c says when that is correct.
 *
 * Messages with different INSERTs, as routes have them, wait in a bucket for each statement, if the
 * order between the buckets changes nothing.
 *
 * One bad row fails a joined INSERT, and does not say which row it is.  For a while after that, the
 * rows are sent so that the next failure shows its message: see send_sifted and is_row_by_row. */
#include "host/internal.h"

#include "base/clock.h"
#include "base/fd.h"

#include <sys/param.h>

enum {
	ROW_BY_ROW_MS = 1000,  /* After a failure, INSERTs are not joined for this period. */
	JOIN_ASK_MS = 60000,   /* A statement that cannot be joined is retested at this interval. */
	CREDIT_MS = 125,       /* Each use of a statement adds CREDIT_MS to its usage credit. */
	FREQUENT_MS = 2000,    /* A statement with the credit of 16 uses is frequent. */
	CREDIT_MAX_MS = 16000, /* Limits the usage credit that a statement can collect. */
	PIECE_ROWS = 16,       /* send_sifted first narrows a failure down to so many rows. */
	MOST_SINGLED_OUT = 4,  /* After so many messages, send_sifted gives up the rest. */
};

/* For a while after a joined INSERT has failed, each row is sent by itself, so that the next error
 * identifies its message.  Rows that succeeded in the previous try are still joined. */
static bool is_row_by_row(const struct host *h)
{
	const uint64_t failed_ms = MAX(h->queue.join_failed_ms, h->join.singled_out_ms);
	return !h->calls.how.has_passed &&
		(h->calls.how.is_one_by_one || h->join.now_ms < failed_ms + ROW_BY_ROW_MS);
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
	if ((h->calls.how.is_one_by_one && !h->calls.how.only_joins) ||
		h->plugin->traits.uses_conn || h->hooks.trace != NULL)
		return;
	if (db_isolation(h->db) != DB_READ_COMMITTED)
		return; /* The transaction's snapshot would hide an ALTER TABLE from the join. */
	buffer->now_ms = clock_ms();
	/* A single message that is likely to fail is not joined: it would need a second try. */
	buffer->is_on = h->calls.n > 1 || (h->calls.items[0].attempt == 0 && !is_row_by_row(h));
}

/* Returns whether the server must be asked if a statement can be joined, as after any failure. */
static bool must_ask(const struct host *h, const struct joined *j)
{
	return j->asked_ms <= h->queue.join_failed_ms ||
		(j->many == NULL && h->join.now_ms >= j->asked_ms + JOIN_ASK_MS);
}

/* The server checks the table of a joined statement whenever it plans.  For single rows, that pays
 * off only from about eight rows a second.  Each use adds to a decaying credit. */
static bool is_frequent(const struct join_buffer *buffer)
{
	return buffer->buckets[0]->credit_until_ms >= buffer->now_ms + FREQUENT_MS;
}

static void note_use(struct cached_text *statement, uint64_t now_ms)
{
	if (statement->credit_until_ms < now_ms)
		statement->credit_until_ms = now_ms;
	if (statement->credit_until_ms < now_ms + CREDIT_MAX_MS)
		statement->credit_until_ms += CREDIT_MS;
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

/* Returns whether the rows can go with the joined statement.  With SHARING_JOINS even a single row
 * must, because only that statement notices a changed table. */
static bool takes(const struct host *h, const struct joined *j, const struct join_row *rows,
	size_t n, size_t each)
{
	return h->calls.how.only_joins ? j->is_timeless : joined_takes(j, rows, n, each);
}

/* rc is the result of queueing the joined statements. */
static void end_joined(struct host *h, bool uses_sequences, enum rc rc, struct err *err)
{
	h->queue.joined_ms = h->join.now_ms;
	if (uses_sequences)
		db_note_numbers(h->db);
	queue_note_owner(h, h->calls.n);
	if (rc != RC_OK)
		queue_note_failure(h, h->calls.n, err, true);
}

/* Sends the first n buffered rows in statements of `each` rows.  Returns false if the rows must be
 * sent with the handler's own statement. */
static bool send_joined(struct host *h, size_t n, size_t each)
{
	struct join_buffer *buffer = &h->join;
	const struct joined *j = &buffer->buckets[0]->joined;
	struct err err;
	enum rc rc = RC_OK;
	if (!begin_joined(h, buffer->buckets[0]) || !takes(h, j, buffer->rows.items, n, each))
		return false;
	buffer->n_joined += each > 1 ? n : 0;
	/* One constraint check covers all rows, since no row can fix the violation of another. */
	for (size_t i = 0; h->sharing.checks_constraints && i < n; i++)
		session_switch_note_use(h, buffer->rows.items[i].owner, h->calls.n);
	for (const struct join_row *row = buffer->rows.items;
		rc == RC_OK && row < buffer->rows.items + n; row += each) {
		rc = joined_queue(j, h->db, row, each, &err);
		queue_note_owner(h, each == n ? h->calls.n : row->owner);
	}
	end_joined(h, j->uses_sequences, rc, &err);
	return true;
}

/* Works like send_joined for the rows of several buckets, with one statement for each bucket. */
static bool send_buckets(struct host *h, size_t n)
{
	struct join_buffer *buffer = &h->join;
	AUTO(free) struct join_row *sorted = xmalloc(n * sizeof *sorted);
	size_t begin[JOIN_BUCKETS + 1] = {0}, k = 0;
	bool uses_sequences = false;
	struct err err;
	enum rc rc = RC_OK;
	for (size_t bucket = 0; bucket < buffer->n_buckets; begin[++bucket] = k) {
		for (size_t i = 0; i < n; i++)
			if (buffer->rows.items[i].bucket == bucket)
				sorted[k++] = buffer->rows.items[i];
		const size_t size = k - begin[bucket];
		if (size != 0 &&
			!takes(h, &buffer->buckets[bucket]->joined, sorted + begin[bucket], size,
				size))
			return false;
	}
	session_switch_to_join(h);
	for (size_t i = 0; h->sharing.checks_constraints && i < n; i++)
		session_switch_note_use(h, buffer->rows.items[i].owner, h->calls.n);
	for (size_t bucket = 0; rc == RC_OK && bucket < buffer->n_buckets; bucket++) {
		const size_t size = begin[bucket + 1] - begin[bucket];
		buffer->n_joined += size > 1 ? size : 0;
		if (size != 0)
			rc = joined_queue(&buffer->buckets[bucket]->joined, h->db,
				sorted + begin[bucket], size, &err);
		queue_note_owner(h, h->calls.n);
		uses_sequences |= buffer->buckets[bucket]->joined.uses_sequences;
	}
	end_joined(h, uses_sequences, rc, &err);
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
	struct err err;
	for (size_t i = begin; i < end; i++) {
		const struct join_row *row = &buffer->rows.items[i];
		struct cached_text *statement = buffer->buckets[row->bucket];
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

/* Returns whether statements of `each` rows pay off.  Where they cannot stay prepared, a single row
 * is joined only to find out whether the next messages can share a transaction. */
static bool is_worth_joining(const struct host *h, size_t each)
{
	return each > 1 || h->calls.how.only_joins ||
		(is_frequent(&h->join) &&
			(db_keeps_statements(h->db) || must_ask(h, &h->join.buckets[0]->joined)));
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
	size_t each = is_row_by_row(h) ? 1 : n;
	bool may_pay = n != 0 && is_worth_joining(h, each);
	const bool are_sent = buffer->n_buckets > 1 ? n != 0 && send_buckets(h, n)
						    : may_pay && send_joined(h, n, each);
	if (!are_sent && n != 0 && h->calls.how.only_joins) {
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

void join_buffer_finish(struct host *h)
{
	const bool is_joinable = h->use.last_user == SIZE_MAX && h->join.rows.n != 0 &&
		h->join.buckets[0]->joined.is_timeless && is_frequent(&h->join);
	join_buffer_send(h, SIZE_MAX);
	/* Without the flag, the count is only for host_hint. */
	struct plugin *p = h->plugin;
	if ((p->handler->flags & INBOXD_JOIN_INSERTS) == 0)
		p->n_joinable = is_joinable ? p->n_joinable + 1 : 0;
}

/* ---- leaving out the messages whose rows fail ------------------------------------------------ */

/* Says what is known of the buffered rows.  Those before `good` have passed, and one of those from
 * there to `suspect` has failed. */
struct sieve {
	size_t good, suspect;
};

/* Returns the end of the statement that begins with the row `at`. */
static size_t piece_end(struct sieve s, size_t at, size_t n)
{
	return at < s.good ? s.good : at < s.suspect ? at + 1 : MIN(at + PIECE_ROWS, n);
}

/* Inserts all buffered rows in a savepoint, which stays open after an error.  Then *ret_at is the
 * first row of the statement that has failed. */
static enum rc try_pieces(struct host *h, struct sieve s, size_t *ret_at, struct err *err)
{
	const struct join_rows *rows = &h->join.rows;
	const struct joined *j = &h->join.buckets[0]->joined;
	struct err ignored;
	for (size_t at = 0, end; at < rows->n; at = end) {
		end = piece_end(s, at, rows->n);
		(void)!joined_queue(j, h->db, rows->items + at, end - at, &ignored);
	}
	db_queue(h->db, "RELEASE inboxd_rows", 0, NULL, false, NULL);
	db_sync(h->db);
	enum rc rc = queue_take_results(h) ? RC_OK : (*err = h->queue.failure.err).rc;
	for (size_t at = 0; at < rows->n && rc == RC_OK; at = piece_end(s, at, rows->n)) {
		*ret_at = at;
		rc = db_next(h->db, NULL, err);
	}
	const enum rc ended = db_sync_end(h->db, rc == RC_OK ? err : &ignored);
	return rc == RC_OK ? ended : rc;
}

/* Takes the message of this row out of the batch, and with takes_rest all later ones.  Returns the
 * number of rows in front of that message. */
static size_t single_out(struct host *h, size_t at, bool takes_rest)
{
	struct join_rows *rows = &h->join.rows;
	const size_t owner = rows->items[at].owner;
	size_t end = takes_rest ? rows->n : at;
	while (at != 0 && rows->items[at - 1].owner == owner)
		at--;
	while (end < rows->n && rows->items[end].owner == owner)
		end++;
	memmove(rows->items + at, rows->items + end, (rows->n - end) * sizeof *rows->items);
	rows->n -= end - at;
	h->calls.items[owner].is_singled_out = true;
	for (size_t i = owner; i < (takes_rest ? h->calls.n : owner + 1); i++)
		h->calls.items[i].outcome = HOST_NOT_RUN;
	h->join.singled_out_ms = h->join.now_ms;
	return at;
}

/* Sends the rows in pieces, and the rows of a failed piece singly.  The message of a bad row is
 * left out, and the others keep their claims.  Any other error fails the batch. */
static enum rc send_sifted(struct host *h, struct err *err)
{
	struct sieve s = {0};
	size_t at = 0, n_singled_out = 0;
	db_queue(h->db, "SAVEPOINT inboxd_rows", 0, NULL, false, NULL);
	for (;;) {
		queue_note_owner(h, h->calls.n);
		const enum rc rc = try_pieces(h, s, &at, err);
		if (rc == RC_OK || h->queue.failure.is_set || at < s.good ||
			!db_error_is_about_row(err->sqlstate))
			return rc;
		s = (struct sieve){at, piece_end(s, at, h->join.rows.n)};
		if (s.suspect == at + 1)
			s.good = s.suspect = single_out(h, at, ++n_singled_out == MOST_SINGLED_OUT);
		db_queue(h->db, "ROLLBACK TO inboxd_rows", 0, NULL, false, NULL);
	}
}

/* A handler that asks what has become of a transaction may remember what it has queued, so its
 * batches are committed whole or not at all. */
bool join_buffer_will_sift(const struct host *h)
{
	return h->calls.how.may_single_out && h->calls.n > 1 && h->join.is_on && is_row_by_row(h) &&
		!h->transactions.is_watched && !h->sharing.checks_constraints;
}

void join_buffer_sift(struct host *h)
{
	struct join_buffer *buffer = &h->join;
	struct err err;
	/* If a message has used the session itself, it has more work than its buffered rows, and
	 * cannot be taken out of the batch. */
	if (!join_buffer_will_sift(h) || buffer->rows.n == 0 || buffer->n_buckets > 1 ||
		h->use.last_user != SIZE_MAX)
		return;
	if (h->hooks.before_sending != NULL)
		h->hooks.before_sending(h->hooks.after_entry_arg);
	if (!begin_joined(h, buffer->buckets[0]) ||
		!joined_takes(&buffer->buckets[0]->joined, buffer->rows.items, buffer->rows.n, 2))
		return;
	end_joined(h, buffer->buckets[0]->joined.uses_sequences, send_sifted(h, &err), &err);
	buffer->n_joined += buffer->rows.n;
	join_rows_clear(&buffer->rows);
}

/* ---- adding rows ----------------------------------------------------------------------------- */

/* Returns the bucket of a statement, or n_buckets if the statement has no bucket yet. */
static size_t bucket_of(const struct join_buffer *buffer, const struct cached_text *statement)
{
	size_t bucket = 0;
	while (bucket < buffer->n_buckets && buffer->buckets[bucket] != statement)
		bucket++;
	return bucket;
}

static bool may_add_bucket(const struct host *h, const struct cached_text *statement)
{
	const struct join_buffer *buffer = &h->join;
	bool may = buffer->n_buckets < JOIN_BUCKETS && !is_row_by_row(h) &&
		!must_ask(h, &statement->joined);
	for (size_t i = 0; may && i < buffer->n_buckets; i++)
		may = !must_ask(h, &buffer->buckets[i]->joined) &&
			joined_commute(&buffer->buckets[i]->joined, &statement->joined);
	return may;
}

static bool is_known_plain(const struct host *h, const struct cached_text *statement)
{
	return statement->joined.many != NULL && !must_ask(h, &statement->joined);
}

/* Sends the buffered rows and publications if a row of this statement cannot wait with them.  All
 * rows of one message must be in one bucket, so that they keep their order. */
static void make_way(struct inboxd_call *call, const struct cached_text *statement)
{
	struct host *h = call->host;
	const struct join_buffer *buffer = &h->join;
	if (h->publications.owner != SIZE_MAX &&
		(h->publications.owner >= call->index || !is_known_plain(h, statement)))
		join_buffer_send(h, call->index);
	if (buffer->rows.n == 0)
		return;
	const struct join_row *last = &buffer->rows.items[buffer->rows.n - 1];
	if (buffer->buckets[last->bucket] == statement)
		return;
	if (last->owner >= call->index ||
		(bucket_of(buffer, statement) == buffer->n_buckets &&
			!may_add_bucket(h, statement)))
		join_buffer_send(h, call->index);
}

static bool may_be_plain(const struct inboxd_call *call, const struct cached_text *statement)
{
	const struct host *h = call->host;
	return h->join.is_on && statement->is_insert && call_has_message(call) &&
		!needs_plain_forms(call) && !h->use.is_dirty && !h->queue.failure.is_set &&
		(statement->joined.many != NULL || must_ask(h, &statement->joined));
}

/* Returns whether this INSERT is plain, and the session has run nothing else in this transaction.
 * To find that out, the joined statement runs once without rows: it fails if the table has changed,
 * and its lock keeps the table as it is. */
bool join_buffer_is_only_insert(struct inboxd_call *call, struct cached_text *statement)
{
	struct host *h = call->host;
	struct err err;
	if (!h->sharing.is_on || !may_be_plain(call, statement) || call->item->replay != NULL)
		return false;
	if (h->use.is_shared || h->use.last_user != SIZE_MAX)
		return h->use.only_insert == statement && statement->joined.one != NULL;
	if (!begin_joined(h, statement) || statement->joined.one == NULL)
		return false;
	end_joined(h, false, joined_queue(&statement->joined, h->db, NULL, 0, &err), &err);
	return true;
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
	if (buffer->rows.n == 0)
		buffer->n_buckets = 0;
	row.bucket = (uint32_t)bucket_of(buffer, statement);
	buffer->buckets[row.bucket] = statement;
	buffer->n_buckets += row.bucket == buffer->n_buckets;
	note_use(statement, buffer->now_ms);
	return join_rows_add(&buffer->rows, row);
}

bool join_buffer_has_all(const struct inboxd_call *call)
{
	struct host *h = call->host;
	const struct join_buffer *buffer = &h->join;
	if (!buffer->is_on || is_row_by_row(h) || call->switches != 0 || h->sharing.is_one_user ||
		h->use.is_dirty || h->queue.failure.is_set)
		return false;
	if (buffer->rows.n == 0)
		return true;
	/* A rare INSERT is not worth a join.  If its message is alone, joining ends for this
	 * transaction. */
	if (!is_frequent(buffer) && !h->calls.how.only_joins) {
		h->join.is_on = h->calls.n > 1;
		return false;
	}
	ask_now(h,
		/* Only the first bucket can need a question: there are several only if all are
		 * known to be plain. */
		buffer->buckets[0]);
	return is_known_plain(h, buffer->buckets[0]);
}

bool host_has_waiting(const struct host *h)
{
	return h->join.rows.n != 0 || h->publications.json.size != 0;
}
