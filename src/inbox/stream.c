/* SPDX-License-Identifier: MIT */
/* Stores the offset of a stream: the claim locks and reads it, and the commit writes it. */
#include "inbox/part.h"

#include "base/fd.h"

static void queue_offset(struct inbox *x, struct db_result **ret)
{
	static const char sql[] =
		DB_QUALIFIED "SELECT next_offset FROM @.stream WHERE consumer" SQL_EQ "$1::integer "
			     "AND queue" SQL_EQ "$2::pg_catalog.text FOR UPDATE SKIP LOCKED";
	inbox_queue(x, sql, VALUES(VALUE_INT(x->id), value_text(x->consumer->queue)), ret);
}

static uint64_t offset_of(const struct db_result *res)
{
	return db_result_rows(res) != 0 ? (uint64_t)db_result_int(res, 0, 0) : OFFSET_UNKNOWN;
}

static void queue_position(struct inbox *x, struct position to)
{
	static const char sql[] =
		"UPDATE @.stream SET next_offset = $3::bigint, marked_at = $3::bigint, mark = "
		"$4::bigint WHERE consumer = $1::integer AND queue = $2::text";
	inbox_queue(x, sql,
		VALUES(VALUE_INT(x->id), value_text(x->consumer->queue), VALUE_INT(to.offset),
			VALUE_INT(to.mark)),
		NULL);
}

static bool is_needed(const struct config_consumer *c, const struct handler_traits *handler)
{
	(void)handler;
	return c->stream;
}

static void queue_stored(struct inbox *x, struct tx *tx, struct db_result **ret)
{
	if (tx->stream.is_on)
		queue_offset(x, ret);
}

static void read_stored(struct inbox *x, struct tx *tx, const struct db_result *res)
{
	(void)x;
	tx->stream.stored = offset_of(res);
}

/* The offset may pass a duplicate, but not a mismatch.  So the fingerprints are compared before
 * younger messages run. */
static enum rc find_duplicates(struct inbox *x, struct tx *tx, struct err *err)
{
	return tx->stream.is_on && inbox_decides(x) ? dedup_find_known(x, tx, err) : RC_OK;
}

static void queue_reached(struct inbox *x, struct tx *tx, struct db_result **ret)
{
	(void)ret;
	if (tx->stream.is_on && tx->stream.reached.offset != 0)
		queue_position(x, tx->stream.reached);
}

const struct tx_part stream_part = {.is_needed = is_needed,
	.queue_claim = queue_stored,
	.read_claim = read_stored,
	.after_claim = find_duplicates,
	.queue_commit = queue_reached};

enum rc inbox_move_offset(struct inbox *x, const struct park *p, enum inbox_end end,
	enum park_outcome *outcome, struct err *err)
{
	AUTO(result) struct db_result *res = NULL;
	const struct offsets at = p->offsets;
	queue_offset(x, &res);
	db_sync(x->db);
	if (inbox_wait(x, "reading the offset", err) != RC_OK)
		return err->rc;
	uint64_t offset = offset_of(res);
	bool is_turn = offset >= at.from && offset < at.to;
	if (!is_turn)
		*outcome = offset != OFFSET_UNKNOWN && offset >= at.to ? PARK_PRESENT : PARK_BUSY;
	if (!is_turn || *outcome == PARK_BUSY || *outcome == PARK_AGAIN)
		return inbox_rollback(x, err);
	queue_position(x, (struct position){at.to, order_mark(p->message)});
	inbox_queue_end(x, end);
	db_sync(x->db);
	return inbox_wait(x, "moving the offset", err);
}

enum rc inbox_begin_stream(struct inbox *x, struct stream_start *ret, struct err *err)
{
	const struct config_consumer *c = x->consumer;
	const bool is_end = c->stream_start_s == STREAM_START_END;
	AUTO(result) struct db_result *res = NULL;
	inbox_send(x, END_SAFE, "SELECT * FROM @.begin_stream($1, $2, $3)",
		VALUES(VALUE_INT(x->id), value_text(c->queue),
			is_end ? value_text(NULL) : VALUE_INT(c->stream_start_s)),
		&res);
	if (inbox_wait(x, "storing where the stream begins", err) != RC_OK)
		return err->rc;
	if (db_result_value(res, 0, 1).data == NULL)
		return err_set(err, RC_UNAVAILABLE, "the consumer waits for its stream_start, %s",
			c->stream_start_text);
	*ret = (struct stream_start){
		(uint64_t)db_result_int(res, 0, 0), is_end && db_result_int(res, 0, 1) != 0};
	return RC_OK;
}
