/* SPDX-License-Identifier: MIT */
/* Statements on the outbox; inbox/sql.h has the rules for their texts. */
#include "inbox/outbox.h"

#include "base/fault.h"
#include "base/fd.h"

enum rc outbox_is_due(struct outbox *x, bool *ret, struct err *err)
{
	static const char sql[] = "SELECT EXISTS (SELECT FROM @.outbox o WHERE o.broker = $1 AND "
				  "o.next_at <= pg_catalog.now())";
	const struct db_value broker = value_text(x->broker);
	AUTO(result) struct db_result *res = NULL;
	if (db_exec(x->db, db_sql(x->db, sql), 1, &broker, true, &res, err) != RC_OK)
		return err_ctx(err, "looking into the outbox");
	*ret = db_result_value(res, 0, 0).data[0] != 0;
	return RC_OK;
}

void outbox_begin(struct outbox *x)
{
	db_queue_begin(x->db);
	/* take_outbox changes the setting if it returns any messages. */
	db_queue(x->db, "SET LOCAL synchronous_commit = off", 0, NULL, false, NULL);
}

void outbox_postpone(struct outbox *x, int64_t id, const char *error, bool is_no_exchange)
{
	db_queue(x->db, db_sql(x->db, "SELECT @.postpone_outbox($1, $2, $3)"),
		VALUES(VALUE_INT(id), value_text(error), VALUE_INT(is_no_exchange)), false, NULL);
}

enum rc outbox_take(struct outbox *x, struct array *published, struct array *held, uint32_t most,
	uint64_t bytes, uint64_t lease_ms, struct db_result **ret, struct err *err)
{
	static const char take[] = "SELECT * FROM @.take_outbox($1, $2, $3, $4, $5, $6, $7)";
	const struct db_value ids = array_value(published);
	const struct db_value args[] = {value_text(x->broker), VALUE_INT(x->token),
		VALUE_INT(lease_ms), array_value(held), VALUE_INT(most), VALUE_INT(bytes),
		value_text(x->database->synchronous_commit)};
	if (published->n != 0)
		db_queue(x->db, db_sql(x->db, "SELECT @.end_outbox($1)"), 1, &ids, false, NULL);
	db_queue(x->db, db_sql(x->db, take), 7, args, true, ret);
	db_queue(x->db, "COMMIT", 0, NULL, false, NULL);
	db_sync(x->db);
	FAULT("outbox-asked");
	if (db_sync_end(x->db, err) != RC_OK)
		return err_ctx(err, "taking messages from the outbox");
	return RC_OK;
}

void outbox_read(const struct db_result *rows, size_t row, struct outbox_message *ret)
{
	const struct bytes routing_key = db_result_value(rows, row, 2);
	const struct bytes body = db_result_value(rows, row, 4);
	*ret = (struct outbox_message){
		.id = db_result_int(rows, row, 0),
		.exchange = db_result_value(rows, row, 1),
		.properties = db_result_value(rows, row, 3),
		.body = body,
		.has_closed = db_result_value(rows, row, 15).data[0] != 0,
		.is_answer = db_result_value(rows, row, 16).data[0] != 0,
		.correlation_id = db_result_value(rows, row, 17),
		.dead_letter =
			{
				.consumer = db_result_value(rows, row, 5),
				.parked = db_result_int(rows, row, 6),
				.attempts = (uint32_t)db_result_int(rows, row, 7),
				.reason = db_result_value(rows, row, 8),
				.detail = db_result_value(rows, row, 9),
				.queue = db_result_value(rows, row, 10),
				.exchange = db_result_value(rows, row, 11),
				.routing_key = db_result_value(rows, row, 12),
				.properties = db_result_value(rows, row, 13),
				.is_without_body = body.data == NULL,
				.body_size = (uint64_t)db_result_int(rows, row, 14),
			},
	};
	ret->routing_key = routing_key.data != NULL ? routing_key : ret->dead_letter.routing_key;
}
