/* SPDX-License-Identifier: MIT */
/* Ends messages without their work: lets late ones expire, and passes failed ones to the worker. */
#include "inbox/ending.h"

#include "inbox/part.h"

/* ---- deadlines ------------------------------------------------------------------------------- */

static bool has_deadlines(const struct config_consumer *c, const struct handler_traits *)
{
	return config_has_deadlines(c);
}

static void queue_spared(struct inbox *x, struct tx *tx, struct db_result **ret)
{
	AUTO(array) struct array keys = {.type = ARRAY_BYTEA}, redelivered = {.type = ARRAY_INT8};
	bool is_any_late = false;
	for (struct claim *c = tx->claims; c < tx->claims + tx->n; c++) {
		c->is_spared = c->is_expired = false;
		is_any_late |= c->is_late;
	}
	if (!is_any_late)
		return;
	for (const struct claim *c = tx->claims; c < tx->claims + tx->n; c++) {
		array_add_bytea(&keys, c->key);
		array_add_int8(&redelivered, c->is_redelivered);
	}
	inbox_queue(x,
		DB_QUALIFIED "SELECT @.spared_by_deadline($1::integer, $2::pg_catalog.bytea[], "
			     "$3::bigint[], $4::boolean)",
		VALUES(VALUE_INT(x->id), array_value(&keys), array_value(&redelivered),
			VALUE_INT(inbox_decides(x))),
		ret);
}

static void read_spared(struct inbox *, struct tx *tx, const struct db_result *res)
{
	for (size_t row = 0; row < db_result_rows(res); row++)
		tx->claims[db_result_int(res, row, 0) - 1].is_spared = true;
}

/* Without this, a duplicate would get the reply of a success. */
static void queue_expired(struct inbox *x, struct tx *tx, struct db_result **)
{
	AUTO(array) struct array keys = {.type = ARRAY_BYTEA};
	for (const struct claim *c = tx->claims; c < tx->claims + tx->n; c++)
		if (c->is_expired && c->state == CLAIM_NEW && inbox_decides(x))
			array_add_bytea(&keys, c->key);
	if (keys.n != 0)
		inbox_queue(x, "SELECT @.store_error($1, $2, 'expired')",
			VALUES(VALUE_INT(x->id), array_value(&keys)), nullptr);
}

const struct tx_part deadline_part = {.is_needed = has_deadlines,
	.queue_claim = queue_spared,
	.read_claim = read_spared,
	.queue_commit = queue_expired};

/* ---- failures -------------------------------------------------------------------------------- */

enum rc inbox_run_ending(struct inbox *x, int64_t parked, struct err *err)
{
	static const char sql[] =
		"SELECT p.uid, p.exchange, p.routing_key, p.properties, "
		"CASE WHEN p.body_size <= $2::bigint THEN @.parked_body(p.id) END, p.key, "
		"p.reason, p.detail, @.stands_failed(p), p.is_unread "
		"FROM @.parked p "
		"WHERE p.id = $1::bigint AND p.replay IS NULL AND p.reason <> 'superseded'";
	AUTO(result) struct db_result *res = nullptr;
	inbox_queue(
		x, sql, VALUES(VALUE_INT(parked), VALUE_INT(x->consumer->max_message_bytes)), &res);
	db_sync(x->db);
	if (inbox_wait(x, "reading a failed message", err) != RC_OK)
		return err->rc;
	if (db_result_rows(res) == 0) {
		inbox_queue_on_failure(x, parked, ON_FAILURE_DROPPED);
		return RC_OK;
	}
	const struct bytes body = bytes_or_empty(db_result_value(res, 0, 4));
	const struct failed f = {.parked = parked,
		.uid = db_result_int(res, 0, 0),
		.message = {.exchange = db_result_value(res, 0, 1),
			.routing_key = db_result_value(res, 0, 2),
			.properties = db_result_value(res, 0, 3),
			.body = body,
			.body_size = body.size},
		.key = db_result_value(res, 0, 5),
		.reason = db_result_text(res, 0, 6),
		.detail = db_result_text(res, 0, 7),
		.is_failure = db_result_int(res, 0, 8) != 0,
		.is_unread = db_result_int(res, 0, 9) != 0};
	if (x->ending.run(x->ending.arg, x, &f, err) == RC_OK)
		return RC_OK;
	inbox_abandon(x);
	return err->rc;
}

enum rc inbox_run_overdue_ending(struct inbox *x, bool *ret_found, struct err *err)
{
	AUTO(result) struct db_result *res = nullptr;
	inbox_queue_begin_with_ending(x, END_SAFE);
	inbox_queue(x, "SELECT @.take_overdue_failure($1, $2)",
		VALUES(VALUE_INT(x->id), VALUE_INT(x->rules)), &res);
	db_sync(x->db);
	if (inbox_wait(x, "looking for failed messages", err) != RC_OK)
		return err->rc;
	*ret_found = db_result_value(res, 0, 0).data != nullptr;
	if (*ret_found && inbox_run_ending(x, db_result_int(res, 0, 0), err) != RC_OK)
		return err->rc;
	return inbox_commit_ending(x, END_SAFE, err);
}

void inbox_queue_on_failure(struct inbox *x, int64_t parked, enum on_failure_state state)
{
	static const char *const times[] = {
		[ON_FAILURE_DROPPED] = "SELECT @.defer_on_failure(ARRAY[$1::bigint], NULL)",
		[ON_FAILURE_DONE] = "SELECT @.defer_on_failure(ARRAY[$1::bigint], 'infinity')",
		[ON_FAILURE_LATER] = ("SELECT @.defer_on_failure(ARRAY[$1::bigint], "
				      "pg_catalog.clock_timestamp() + interval '1 min')")};
	inbox_queue(x, times[state], VALUES(VALUE_INT(parked)), nullptr);
}

void inbox_queue_begin_with_ending(struct inbox *x, enum inbox_end end)
{
	if (x->ending.run != nullptr && x->consumer->has_on_failure)
		db_expect_handler(x->db);
	inbox_queue_begin(x, end);
}

enum rc inbox_commit_ending(struct inbox *x, enum inbox_end end, struct err *err)
{
	inbox_send_end(x, end);
	if (inbox_wait(x, "ending a failed message", err) != RC_OK)
		return err->rc;
	return db_tx_state(x->db) == DB_TX_NONE ? db_conn_reset(x->db, err) : RC_OK;
}
