/* SPDX-License-Identifier: MIT */
/* Statements on the outbox; inbox/sql.h has the rules for their texts. */
#include "inbox/outbox.h"

#include "base/clock.h"
#include "base/fault.h"
#include "base/fd.h"
#include "base/utf8.h"
#include "message/draft.h"

enum rc outbox_enter_broker(struct outbox *x, const char *cluster, const char *places,
	const char *vhost, struct buf *ret_refused, struct err *err)
{
	AUTO(result) struct db_result *res = NULL;
	db_queue_begin(x->db);
	db_queue(x->db,
		db_sql(x->db,
			"SELECT refused, pg_catalog.set_config('synchronous_commit', 'off', true) "
			"FROM @.enter_broker(NULL, $1, $2, $3, $4)"),
		VALUES(value_text(x->broker), value_text(cluster), value_text(places),
			value_text(vhost)),
		true, &res);
	db_queue_commit(x->db);
	if (db_run(x->db, err) != RC_OK)
		return err_ctx(err, "checking the broker");
	if (db_result_text(res, 0, 0) != NULL)
		buf_add_str(ret_refused, db_result_text(res, 0, 0));
	return RC_OK;
}

enum rc outbox_is_due(struct outbox *x, bool *ret, struct err *err)
{
	static const char sql[] = "SELECT @.is_outbox_due($1)";
	const struct db_value broker = value_text(x->broker);
	AUTO(result) struct db_result *res = NULL;
	if (db_exec(x->db, db_sql(x->db, sql), 1, &broker, true, &res, err) != RC_OK)
		return err_ctx(err, "looking into the outbox");
	*ret = db_result_value(res, 0, 0).data[0] != 0;
	return RC_OK;
}

enum rc outbox_count_refused(struct outbox *x, struct outbox_refused *ret, struct err *err)
{
	AUTO(result) struct db_result *res = NULL;
	if (db_exec(x->db, db_sql(x->db, "SELECT * FROM @.refused_outbox($1)"),
		    VALUES(value_text(x->broker)), true, &res, err) != RC_OK)
		return err_ctx(err, "counting the refused messages of the outbox");
	ret->n = (uint64_t)db_result_int(res, 0, 0);
	utf8_clean(db_result_value(res, 0, 1), ret->error, sizeof ret->error);
	return RC_OK;
}

void outbox_outcomes_add(struct outbox_outcomes *o, int64_t id, const char *error)
{
	char clean[600];
	array_add_int8(error == NULL ? &o->published : &o->failed, id);
	if (error == NULL)
		return;
	/* The server would refuse a text that was cut inside a character, and all others with it.
	 */
	utf8_clean(bytes_str(error), clean, sizeof clean);
	array_add_bytea(&o->errors, bytes_str(clean));
}

void auto_outbox_outcomes(struct outbox_outcomes *o)
{
	auto_array(&o->published);
	auto_array(&o->failed);
	auto_array(&o->errors);
}

static void begin(struct outbox *x, struct db_result **ret_sign)
{
	/* read_outbox_messages changes the setting if it returns any messages. */
	static const char sql[] =
		"SELECT " LINEAGE_SIGN_SQL ", pg_catalog.set_config('synchronous_commit', 'off', "
		"true), @.visited_in_outbox(), " FLOOR_SET_SQL("$1");
	db_queue_begin(x->db);
	db_queue(x->db, db_sql(x->db, sql), VALUES(VALUE_INT(x->floor.at_ms)), true, ret_sign);
}

/* A server that has lost commits gives their ids to other messages, and a pooler hides the change.
 */
#define IF_SAME_SQL " WHERE @.incarnation() = $1::bigint"

enum rc outbox_record(struct outbox *x, struct outbox_outcomes *o, struct err *err)
{
	AUTO(result) struct db_result *sign = NULL;
	const struct db_value incarnation = VALUE_INT(x->lineage.incarnation);
	begin(x, &sign);
	if (o->published.n != 0)
		db_queue(x->db, db_sql(x->db, "SELECT @.end_outbox($2)" IF_SAME_SQL),
			VALUES(incarnation, array_value(&o->published)), false, NULL);
	if (o->failed.n != 0)
		db_queue(x->db, db_sql(x->db, "SELECT @.fail_outbox($2, $3)" IF_SAME_SQL),
			VALUES(incarnation, array_value(&o->failed), array_value(&o->errors)),
			false, NULL);
	if (db_exec(x->db, "COMMIT", 0, NULL, false, NULL, err) != RC_OK)
		return err_ctx(err, "recording what was published");
	return lineage_check_sign(&x->lineage, sign_of(sign, 0), err);
}

static enum rc renew_floor(struct outbox *x, struct err *err)
{
	AUTO(result) struct db_result *res = NULL;
	if (!floor_is_due(&x->floor, clock_ms()))
		return RC_OK;
	if (db_exec(x->db, db_sql(x->db, "SELECT * FROM @.outbox_floor($1)"),
		    VALUES(value_text(x->broker)), true, &res, err) != RC_OK)
		return err_ctx(err, "looking for the oldest message of the outbox");
	floor_set(&x->floor, db_result_int(res, 0, 0), db_result_int(res, 0, 1), clock_ms());
	return RC_OK;
}

enum rc outbox_take(struct outbox *x, const struct outbox_request *request,
	struct outbox_taken *ret, struct err *err)
{
	/* Without messages it has one row, in which only the last three columns have values. */
	static const char take[] =
		"WITH c AS (SELECT *, @.visited_in_outbox() AS visited "
		"FROM @.choose_outbox($1, $2, $3, $4, $5, $6)), w AS (INSERT "
		"INTO @.witness SELECT $9::bigint, $10::bigint FROM c WHERE c.ids[1] IS NOT NULL) "
		"SELECT m.*, c.has_more, c.waits_for, c.visited FROM c LEFT JOIN "
		"@.read_outbox_messages(c.ids, $7, $8) m ON true";
	enum { HAS_MORE = 19, WAITS_FOR, VISITED, VISITED_BEFORE = 5 };
	AUTO(result) struct db_result *sign = NULL;
	struct lineage *l = &x->lineage;
	if (renew_floor(x, err) != RC_OK)
		return err->rc;
	const int64_t proof = witness_tick(l->witness);
	begin(x, &sign);
	db_queue(x->db, db_sql(x->db, take),
		VALUES(value_text(x->broker), VALUE_INT(x->token), VALUE_INT(request->lease_ms),
			array_value(request->held), VALUE_INT(request->most),
			VALUE_INT(request->are_failing), VALUE_INT(request->bytes),
			value_text(x->database->synchronous_commit), VALUE_INT(l->witness->daemon),
			VALUE_INT(proof)),
		true, &ret->rows);
	db_queue(x->db, "COMMIT", 0, NULL, false, NULL);
	db_sync(x->db);
	FAULT("outbox-asked");
	if (db_sync_end(x->db, err) != RC_OK)
		return err_ctx(err, "taking messages from the outbox");
	if (lineage_check_sign(l, sign_of(sign, 0), err) != RC_OK)
		return err->rc;
	ret->n = db_result_value(ret->rows, 0, 0).data != NULL ? db_result_rows(ret->rows) : 0;
	floor_note(&x->floor,
		db_result_int(ret->rows, 0, VISITED) - db_result_int(sign, 0, VISITED_BEFORE) -
			(int64_t)(ret->n + request->held->n));
	if (ret->n != 0) {
		lineage_note(l, (struct note){.kind = NOTE_PUBLISHED, .proof = proof}, "");
		lineage_keep(l);
	}
	ret->has_more = (ret->n != 0 && ret->n >= request->most) ||
		db_result_int(ret->rows, 0, HAS_MORE) != 0;
	ret->waits_for = db_result_int(ret->rows, 0, WAITS_FOR);
	return RC_OK;
}

void outbox_read(const struct db_result *rows, size_t row, struct outbox_message *ret)
{
	const struct bytes routing_key = db_result_value(rows, row, 2);
	const struct bytes body = db_result_value(rows, row, 4);
	const struct bytes mandatory = db_result_value(rows, row, 18);
	*ret = (struct outbox_message){
		.id = db_result_int(rows, row, 0),
		.exchange = db_result_value(rows, row, 1),
		.properties = db_result_value(rows, row, 3),
		.body = body,
		.error = db_result_value(rows, row, 15),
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
	if (mandatory.data != NULL)
		ret->mandatory = mandatory.data[0] != 0 ? MANDATORY_YES : MANDATORY_NO;
	ret->routing_key = routing_key.data != NULL ? routing_key : ret->dead_letter.routing_key;
}

enum rc outbox_encode_properties(const struct outbox_message *m, struct buf *out, struct err *err)
{
	AUTO(draft) struct draft draft = {0};
	if (m->properties.data == NULL) {
		struct dead_letter letter = m->dead_letter;
		letter.now_s = clock_unix_us() / 1000000;
		dead_letter_encode(&letter, out);
		return RC_OK;
	}
	enum rc rc = draft_properties(&draft, m->properties, err);
	if (rc != RC_OK)
		return rc;
	if (m->is_answer)
		draft.props.value[PROP_CORRELATION_ID] = m->correlation_id;
	const struct message message = draft_message(&draft);
	buf_add(out, message.properties.data, message.properties.size);
	return RC_OK;
}

/* ---- schedules ------------------------------------------------------------------------------- */

/* The commit need not wait for the disk, because outbox_take does before anything is sent. */
static enum rc call(struct outbox *x, const char *sql, size_t n, const struct db_value *args,
	struct db_result **ret, struct err *err)
{
	AUTO(result) struct db_result *sign = NULL;
	begin(x, &sign);
	db_queue(x->db, db_sql(x->db, sql), n, args, true, ret);
	if (db_exec(x->db, "COMMIT", 0, NULL, false, NULL, err) != RC_OK)
		return err->rc;
	return lineage_check_sign(&x->lineage, sign_of(sign, 0), err);
}

#define SCHEDULE_SQL "$1, ARRAY[$2, $3, $4]::pg_catalog.text[]"
#define SCHEDULE_VALUES(x, s)                                                      \
	value_text((s)->name), value_text((x)->broker), value_text((s)->exchange), \
		value_text((s)->routing_key)

enum rc outbox_open_schedule(struct outbox *x, const struct config_schedule *s,
	struct outbox_schedule *ret, struct err *err)
{
	static const char sql[] =
		"SELECT done_s, (extract(epoch FROM "
		"pg_catalog.clock_timestamp()) * 1000.0)::bigint, "
		"is_changed, elsewhere_s FROM @.open_schedule(" SCHEDULE_SQL ", $5)";
	AUTO(result) struct db_result *res = NULL;
	AUTO(buf) struct buf rule = {0};
	buf_addf(&rule, "%s %d", s->time_zone, s->cron.takes_either_day);
	for (size_t i = 0; i < CRON_FIELDS; i++)
		buf_addf(&rule, " %llx", (unsigned long long)s->cron.allowed[i]);
	if (call(x, sql, VALUES(SCHEDULE_VALUES(x, s), value_text(buf_str(&rule))), &res, err) !=
		RC_OK)
		return err->rc;
	*ret = (struct outbox_schedule){db_result_int(res, 0, 0), db_result_int(res, 0, 1),
		db_result_int(res, 0, 2) != 0, db_result_int(res, 0, 3)};
	return RC_OK;
}

enum rc outbox_pass_tick(
	struct outbox *x, const struct outbox_tick *tick, bool *ret, struct err *err)
{
	AUTO(result) struct db_result *res = NULL;
	if (call(x, "SELECT @.pass_tick(" SCHEDULE_SQL ", $5, $6, $7, $8)",
		    VALUES(SCHEDULE_VALUES(x, tick->schedule), VALUE_INT(tick->after_s),
			    VALUE_INT(tick->at_s), value_bytea(bytes_str(tick->body)),
			    value_text(tick->properties)),
		    &res, err) != RC_OK)
		return err->rc;
	*ret = db_result_int(res, 0, 0) != 0;
	return RC_OK;
}
