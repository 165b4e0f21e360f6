/* SPDX-License-Identifier: MIT */
/* Leases of keys whose effect lies outside the transaction.  Functions in sql/ decide. */
#include "inbox/part.h"

#include "base/fd.h"

/* ---- the part -------------------------------------------------------------------------------- */

static bool is_needed(const struct config_consumer *c, const struct handler_traits *handler)
{
	(void)c;
	return handler->has_perform;
}

#define VERIFY_SQL                                                                    \
	"SELECT FROM @.in_progress WHERE consumer = $1::integer AND key = $2::bytea " \
	"AND token = $3::bigint"

/* Our lock on the entity does not keep out a call that has no transaction: see lease_entities. */
static void queue_verify(struct inbox *x, struct tx *tx, struct db_result **ret)
{
	static const char with_entity_sql[] = VERIFY_SQL
		" AND NOT EXISTS (SELECT FROM @.in_progress e WHERE e.consumer = $1::integer AND "
		"e.key = @.entity_lease_key($4::bytea) AND e.fingerprint <> $2::bytea AND "
		"e.until > pg_catalog.clock_timestamp())";
	const struct entity *entity = tx->claims[0].entity;
	tx->lease.is_held = false;
	if (tx->lease.token == 0)
		return;
	const struct db_value args[] = {VALUE_INT(x->id), value_bytea(tx->claims[0].key),
		VALUE_INT(tx->lease.token),
		entity != NULL ? value_bytea_or_empty(buf_bytes(&entity->name)) : value_text(NULL)};
	inbox_queue(x, entity != NULL ? with_entity_sql : VERIFY_SQL, entity != NULL ? 4 : 3, args,
		ret);
}

static void read_verified(struct inbox *x, struct tx *tx, const struct db_result *res)
{
	(void)x;
	tx->lease.is_held = db_result_rows(res) != 0;
}

static void queue_complete_calls(struct inbox *x, const struct tx *tx)
{
	AUTO(array) struct array keys = {.type = ARRAY_BYTEA};
	AUTO(array) struct array entities = {.type = ARRAY_BYTEA};
	for (const struct claim *c = tx->claims; c < tx->claims + tx->n; c++) {
		if (c->is_handled)
			array_add_bytea(&keys, c->key);
		if (c->is_handled && c->entity != NULL)
			array_add_bytea(&entities, buf_bytes(&c->entity->name));
	}
	if (keys.n != 0)
		inbox_queue(x, "SELECT @.complete_leases($1::integer, $2::bytea[], $3::bytea[])",
			VALUES(VALUE_INT(x->id), array_value(&keys), array_value(&entities)), NULL);
}

static void queue_complete(struct inbox *x, struct tx *tx, struct db_result **ret)
{
	static const char sql[] =
		"DELETE FROM @.in_progress WHERE consumer = $1::integer AND key = $2::bytea";
	(void)ret;
	if (tx->lease.follows_calls)
		queue_complete_calls(x, tx);
	else if (tx->lease.has_effect && tx->claims[0].is_handled)
		inbox_queue(x, sql, VALUES(VALUE_INT(x->id), value_bytea(tx->claims[0].key)), NULL);
}

const struct tx_part lease_part = {.is_needed = is_needed,
	.queue_claim = queue_verify,
	.read_claim = read_verified,
	.queue_commit = queue_complete};

/* ---- around the transaction ------------------------------------------------------------------ */

static bool says(const struct db_result *res, size_t row, size_t column, const char *word)
{
	return bytes_equal(db_result_value(res, row, column), bytes_str(word));
}

static struct lease_answer read_answer(
	const struct db_result *res, size_t row, struct effect *ret_effect)
{
	ret_effect->revision = db_result_int(res, row, 5);
	if (says(res, row, 2, "done"))
		effect_set_done(
			ret_effect, db_result_value(res, row, 3), db_result_text(res, row, 4));
	else
		ret_effect->state = says(res, row, 2, "none") ? EFFECT_NONE : EFFECT_UNKNOWN;
	return (struct lease_answer){.is_taken = says(res, row, 0, "taken"),
		.is_mismatch = says(res, row, 0, "mismatch"),
		.wait_ms = (uint64_t)db_result_int(res, row, 1)};
}

enum rc inbox_take_lease(struct inbox *x, const struct tx *tx, uint64_t lease_ms,
	struct lease_answer *ret, struct effect *ret_effect, struct err *err)
{
	AUTO(result) struct db_result *res = NULL;
	const struct claim *c = &tx->claims[0];
	inbox_send(x, END_SAFE,
		"SELECT l.*, @.revise_lease($1, $2, $7, l.effect) "
		"FROM @.take_lease($1, $2, $3, $4, $5, $6) l",
		VALUES(VALUE_INT(x->id), value_bytea(c->key), value_bytea_or_empty(c->fingerprint),
			VALUE_INT(tx->retry.id != 0), VALUE_INT(tx->lease.token),
			VALUE_INT(lease_ms), VALUE_INT(tx->retry.id)),
		&res);
	if (inbox_wait(x, "taking the lease of a key", err) != RC_OK)
		return err->rc;
	*ret = read_answer(res, 0, ret_effect);
	return RC_OK;
}

static void queue_end(struct inbox *x, struct bytes key, int64_t token, const struct effect *effect)
{
	static const char *const words[] = {[EFFECT_NONE] = "none", [EFFECT_DONE] = "done"};
	inbox_queue(x, "SELECT @.end_lease($1, $2, $3, $4, $5, $6)",
		VALUES(VALUE_INT(x->id), value_bytea(key), VALUE_INT(token),
			value_text(effect->may_repeat ? "unknown" : words[effect->state]),
			value_bytea(buf_bytes(&effect->result)), value_text(effect->content_type)),
		NULL);
}

enum rc inbox_end_lease(struct inbox *x, struct bytes key, int64_t token,
	const struct effect *effect, struct err *err)
{
	inbox_queue_begin(x);
	queue_end(x, key, token, effect);
	inbox_send_end(x, END_SAFE);
	return inbox_wait(x, "ending the lease of a key", err);
}

/* ---- for calls without a transaction --------------------------------------------------------- */

static void queue_take_keys(struct inbox *x, const struct lease *leases, size_t n, int64_t parked,
	uint64_t lease_ms, struct db_result **ret)
{
	AUTO(array) struct array keys = {.type = ARRAY_BYTEA};
	AUTO(array) struct array fingerprints = {.type = ARRAY_BYTEA};
	AUTO(array) struct array locks = {.type = ARRAY_INT8};
	for (const struct lease *l = leases; l < leases + n; l++) {
		array_add_bytea(&keys, l->key);
		array_add_bytea(&fingerprints, l->fingerprint);
		array_add_int8(&locks, inbox_lock_id(x, l->key));
	}
	inbox_queue(x, "SELECT * FROM @.take_leases($1, $2, $3, $4, $5, $6, $7)",
		VALUES(VALUE_INT(x->id), array_value(&keys), array_value(&fingerprints),
			array_value(&locks), VALUE_INT(parked), VALUE_INT(leases[0].token),
			VALUE_INT(lease_ms)),
		ret);
}

static void queue_take_entities(
	struct inbox *x, const struct lease *leases, size_t n, struct db_result **ret)
{
	AUTO(array) struct array keys = {.type = ARRAY_BYTEA};
	AUTO(array) struct array entities = {.type = ARRAY_BYTEA};
	AUTO(array) struct array locks = {.type = ARRAY_INT8};
	for (const struct lease *l = leases; l < leases + n; l++) {
		array_add_bytea(&keys, l->key);
		array_add_bytea(&entities, l->entity);
		array_add_int8(&locks, inbox_entity_lock_id(x, l->entity));
	}
	inbox_queue(x, "SELECT * FROM @.lease_entities($1, $2, $3, $4, $5)",
		VALUES(VALUE_INT(x->id), array_value(&keys), array_value(&entities),
			array_value(&locks), VALUE_INT(leases[0].token)),
		ret);
}

static bool has_entities(const struct inbox *x)
{
	return x->consumer->order.entity.text != NULL;
}

enum rc inbox_take_leases(struct inbox *x, struct lease *leases, size_t n, int64_t parked,
	uint64_t lease_ms, struct err *err)
{
	AUTO(result) struct db_result *others = NULL;
	AUTO(result) struct db_result *entities = NULL;
	inbox_queue_begin(x);
	queue_take_keys(x, leases, n, parked, lease_ms, &others);
	if (has_entities(x))
		queue_take_entities(x, leases, n, &entities);
	inbox_send_end(x, END_SAFE);
	if (inbox_wait(x, "taking the leases of keys", err) != RC_OK)
		return err->rc;
	for (struct lease *l = leases; l < leases + n; l++) {
		l->answer = (struct lease_answer){.is_taken = true};
		l->effect->state = EFFECT_NONE;
		l->has_entity = !has_entities(x);
	}
	for (size_t row = 0; row < db_result_rows(others); row++) {
		struct lease *l = &leases[db_result_int(others, row, 6) - 1];
		l->answer = read_answer(others, row, l->effect);
	}
	for (size_t row = 0; entities != NULL && row < db_result_rows(entities); row++)
		leases[db_result_int(entities, row, 0) - 1].has_entity = true;
	return RC_OK;
}

enum rc inbox_end_leases(struct inbox *x, const struct lease *leases, size_t n, struct err *err)
{
	inbox_queue_begin(x);
	for (const struct lease *l = leases; l < leases + n; l++) {
		queue_end(x, l->key, l->token, l->effect);
		if (has_entities(x))
			inbox_queue(x,
				"DELETE FROM @.in_progress WHERE consumer = $1::integer AND "
				"key = @.entity_lease_key($2::bytea) AND token = $3::bigint AND "
				"fingerprint = $4::bytea",
				VALUES(VALUE_INT(x->id), value_bytea_or_empty(l->entity),
					VALUE_INT(l->token), value_bytea(l->key)),
				NULL);
	}
	inbox_send_end(x, END_SAFE);
	return inbox_wait(x, "ending the leases of keys", err);
}
