/* SPDX-License-Identifier: MIT */
/* Keeps the attempts of programs with real commits.  sql/functions/records/real_commits.sql
 * decides. */
#include "inbox/part.h"

#include "base/fault.h"

#include <stdio.h>

enum { VERDICT, IS_INTERRUPTED, COMMITTED_AT, RESULT, CONTENT_TYPE, POSITION };

void inbox_read_review(const struct db_result *res, size_t row, struct review *ret)
{
	static const char *const names[] = {[REVIEW_FREE] = "free",
		[REVIEW_DONE] = "done",
		[REVIEW_MISMATCH] = "mismatch",
		[REVIEW_UNKNOWN] = "unknown",
		[REVIEW_FAILED] = "failed"};
	ret->verdict = REVIEW_FREE;
	while (ret->verdict < REVIEW_BUSY &&
		!bytes_equal(db_result_value(res, row, VERDICT), bytes_str(names[ret->verdict])))
		ret->verdict++;
	ret->is_interrupted |= db_result_int(res, row, IS_INTERRUPTED) != 0;
	const struct bytes at = bytes_or_empty(db_result_value(res, row, COMMITTED_AT));
	(void)snprintf(ret->committed_at, sizeof ret->committed_at, "%.*s", (int)at.size,
		(const char *)at.data);
	effect_clear(&ret->effect);
	if (ret->verdict == REVIEW_DONE)
		effect_set_done(&ret->effect, db_result_value(res, row, RESULT),
			db_result_text(res, row, CONTENT_TYPE));
}

/* ---- the part -------------------------------------------------------------------------------- */

/* A handler with outside calls finds the attempts when it takes its lease. */
static bool is_needed(const struct config_consumer *c, const struct handler_traits *handler)
{
	(void)c;
	return !handler->has_perform;
}

static bool needs_review(const struct claim *c)
{
	return c->review != NULL && c->key.size != 0 && c->review->verdict != REVIEW_FINISHED;
}

static void queue_review(struct inbox *x, struct tx *tx, struct db_result **ret)
{
	static const char sql[] = DB_QUALIFIED
		"SELECT * FROM @.review_attempts($1, $2, $3, $4, $5, $6, $8) WHERE $7::boolean OR "
		"EXISTS (SELECT FROM @.in_progress WHERE consumer" SQL_EQ "$1::integer AND "
		"key" SQL_EQ "ANY ((SELECT $2::pg_catalog.bytea[])::pg_catalog.bytea[]))";
	AUTO(array) struct array keys = {.type = ARRAY_BYTEA};
	AUTO(array) struct array fingerprints = {.type = ARRAY_BYTEA};
	AUTO(array) struct array entities = {.type = ARRAY_BYTEA}, labels = {.type = ARRAY_BYTEA};
	for (struct claim *c = tx->claims; tx->attempts.is_on && c < tx->claims + tx->n; c++) {
		if (!needs_review(c))
			continue;
		c->review->verdict = REVIEW_NOTHING;
		array_add_bytea(&keys, c->key);
		array_add_bytea(&fingerprints, c->fingerprint);
		array_add_bytea(&labels, bytes_or_empty(c->labels));
		array_add_bytea(
			&entities, c->entity != NULL ? buf_bytes(&c->entity->name) : bytes_str(""));
	}
	if (keys.n != 0)
		inbox_queue(x, sql,
			VALUES(VALUE_INT(x->id), array_value(&keys), array_value(&fingerprints),
				array_value(&entities), VALUE_INT(!tx->attempts.asks),
				VALUE_INT(tx->attempts.has_real_commits),
				VALUE_INT(x->consumer->order.entity.text != NULL),
				array_value(&labels)),
			ret);
}

static void read_reviews(struct inbox *x, struct tx *tx, const struct db_result *res)
{
	size_t row = 0;
	int64_t position = 0;
	(void)x;
	for (struct claim *c = tx->claims; c < tx->claims + tx->n && row < db_result_rows(res); c++)
		if (needs_review(c) && ++position == db_result_int(res, row, POSITION))
			inbox_read_review(res, row++, c->review);
}

static bool is_complete(const struct tx *tx, const struct claim *c)
{
	(void)tx;
	return c->is_handled && c->key.size != 0 && c->review != NULL &&
		c->review->verdict != REVIEW_NOTHING;
}

static void queue_complete(struct inbox *x, struct tx *tx, struct db_result **ret)
{
	(void)ret;
	if (tx->attempts.is_on)
		tx_queue_for_some(
			x, tx, "SELECT @.complete_leases($1, $2, '{}')", 2, is_complete, NULL);
}

const struct tx_part real_commits_part = {.is_needed = is_needed,
	.queue_claim = queue_review,
	.read_claim = read_reviews,
	.queue_commit = queue_complete};

/* ---- around the program ---------------------------------------------------------------------- */

void inbox_send_attempt_done(struct inbox *x, const struct lease *l, struct db_result **ret)
{
	static const char sql[] = DB_QUALIFIED
		"UPDATE @.in_progress SET effect = 'done', until = pg_catalog.now(), "
		"backend = NULL, result = $4::pg_catalog.bytea, content_type = $5::pg_catalog.text "
		"WHERE consumer" SQL_EQ "$1::integer AND key" SQL_EQ "$2::pg_catalog.bytea AND "
		"token" SQL_EQ "$3::bigint AND effect" SQL_EQ "'none' "
		"RETURNING pg_catalog.set_config('synchronous_commit', 'off', true)";
	db_queue_begin(x->db);
	inbox_queue(x, sql,
		VALUES(VALUE_INT(x->id), value_bytea(buf_bytes(&l->key)), VALUE_INT(l->token),
			value_bytea(buf_bytes(&l->effect.result)),
			value_text(l->effect.content_type)),
		ret);
	db_queue_commit(x->db);
	db_sync(x->db);
}

enum rc inbox_await_attempt_done(struct inbox *x, struct err *err)
{
	return inbox_wait(x, "noting that a program has ended", err);
}

enum rc inbox_acknowledge(struct inbox *x, const struct lease *l, bool *ret, struct err *err)
{
	AUTO(result) struct db_result *res = NULL;
	inbox_send(x, END_SAFE, "SELECT @.mark_acknowledged($1, $2, $3)",
		VALUES(VALUE_INT(x->id), value_bytea(buf_bytes(&l->key)), VALUE_INT(l->token)),
		&res);
	if (inbox_wait(x, "noting an early acknowledgement", err) != RC_OK)
		return err->rc;
	*ret = db_result_int(res, 0, 0) != 0;
	return RC_OK;
}

enum rc inbox_end_attempts(
	struct inbox *x, struct lease **leases, size_t n, enum host_ending first, struct err *err)
{
	FAULT("before-attempt-ended");
	inbox_queue_begin(x, END_QUICK);
	if (leases[0]->has_bypassed)
		inbox_queue(x,
			"SELECT @.mark_commit(pg_catalog.concat_ws(':', $1::integer, $2::bigint, "
			"pg_catalog.encode($3, 'hex')), true, true, 0)",
			VALUES(VALUE_INT(x->id), VALUE_INT(leases[0]->token),
				value_bytea(buf_bytes(&leases[0]->key))),
			NULL);
	for (size_t i = 0; i < n; i++)
		inbox_queue(x, "SELECT @.end_attempt($1, $2, $3, $4)",
			VALUES(VALUE_INT(x->id), value_bytea(buf_bytes(&leases[i]->key)),
				VALUE_INT(leases[i]->token),
				value_text(host_ending_name(i == 0 ? first : ENDING_AGAIN))),
			NULL);
	inbox_send_end(x, END_QUICK);
	if (inbox_wait(x, "ending attempts", err) != RC_OK)
		return err->rc;
	FAULT("attempt-ended");
	for (size_t i = 0; i < n; i++)
		leases[i]->is_taken = false;
	return RC_OK;
}

enum rc inbox_review(struct inbox *x, struct bytes key, struct bytes fingerprint,
	struct bytes labels, bool asks, struct review *ret, struct err *err)
{
	AUTO(result) struct db_result *res = NULL;
	inbox_send(x, END_QUICK, "SELECT * FROM @.review_attempt($1, $2, $3, $4, $5)",
		VALUES(VALUE_INT(x->id), value_bytea(key), value_bytea_or_empty(fingerprint),
			VALUE_INT(!asks), value_bytea_or_empty(labels)),
		&res);
	if (inbox_wait(x, "looking for the commits of an attempt", err) != RC_OK)
		return err->rc;
	inbox_read_review(res, 0, ret);
	return RC_OK;
}

enum rc inbox_review_parked(struct inbox *x, struct db_result **ret, struct err *err)
{
	AUTO(array) struct array repeating = {.type = ARRAY_BYTEA};
	AUTO(result) struct db_result *any = NULL;
	inbox_send_read(x, "SELECT FROM @.in_progress WHERE consumer = $1::integer LIMIT 1",
		VALUES(VALUE_INT(x->id)), &any);
	if (inbox_wait(x, "looking for interrupted attempts", err) != RC_OK)
		return err->rc;
	if (db_result_rows(any) == 0)
		return RC_OK;
	for (size_t i = 0; i < x->consumer->n_routes; i++)
		if (x->consumer->routes[i]->interrupted == INTERRUPTED_RETRY)
			array_add_bytea(&repeating,
				bytes_or_empty(bytes_str(x->consumer->routes[i]->name)));
	inbox_send(x, END_QUICK, "SELECT * FROM @.review_parked($1, $2)",
		VALUES(VALUE_INT(x->id), array_value(&repeating)), ret);
	return inbox_wait(x, "looking for interrupted attempts", err);
}
