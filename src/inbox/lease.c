/* SPDX-License-Identifier: MIT */
/* Leases of keys whose effect lies outside the transaction.  Functions in sql/ decide. */
#include "inbox/part.h"

#include "base/fault.h"
#include "base/fd.h"
#include "inbox/calls.h"

/* ---- the part -------------------------------------------------------------------------------- */

static bool is_needed(const struct config_consumer *c, const struct handler_traits *handler)
{
	(void)c;
	return handler->has_perform;
}

#define VERIFY_SQL                                                        \
	DB_QUALIFIED "SELECT FROM @.in_progress WHERE consumer" SQL_EQ    \
		     "$1::integer AND key" SQL_EQ "$2::pg_catalog.bytea " \
		     "AND token" SQL_EQ "$3::bigint"

/* Our lock on the entity does not keep out a call that has no transaction: see lease_entities. */
static void queue_verify(struct inbox *x, struct tx *tx, struct db_result **ret)
{
	static const char with_entity_sql[] = VERIFY_SQL
		" AND NOT EXISTS (SELECT FROM @.in_progress e WHERE e.consumer" SQL_EQ
		"$1::integer AND "
		"e.key" SQL_EQ "@.entity_lease_key($4::pg_catalog.bytea) AND e.fingerprint" SQL_NE
		"$2::pg_catalog.bytea AND "
		"e.until" SQL_OP(">") "pg_catalog.clock_timestamp())";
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

static void queue_complete(struct inbox *x, struct tx *tx, struct db_result **ret)
{
	AUTO(array) struct array keys = {.type = ARRAY_BYTEA};
	AUTO(array) struct array entities = {.type = ARRAY_BYTEA};
	(void)ret;
	if (!tx->lease.has_effect)
		return;
	for (const struct claim *c = tx->claims; c < tx->claims + tx->n; c++) {
		if (c->is_handled)
			array_add_bytea(&keys, c->key);
		if (c->is_handled && c->entity != NULL && tx->lease.follows_calls)
			array_add_bytea(&entities, buf_bytes(&c->entity->name));
	}
	if (keys.n != 0)
		inbox_queue(x, "SELECT @.complete_leases($1::integer, $2::bytea[], $3::bytea[])",
			VALUES(VALUE_INT(x->id), array_value(&keys), array_value(&entities)), NULL);
}

const struct tx_part lease_part = {.is_needed = is_needed,
	.queue_claim = queue_verify,
	.read_claim = read_verified,
	.queue_commit = queue_complete};

/* ---- around the transaction ------------------------------------------------------------------ */

/* The columns of open_leases begin with those of review_attempt. */
enum { VERDICT, RESULT = 3, CONTENT_TYPE, POSITION, WAIT_MS, EFFECT, REVISION };

static bool says(const struct db_result *res, size_t row, size_t column, const char *word)
{
	return bytes_equal(db_result_value(res, row, column), bytes_str(word));
}

static void read_answer(const struct db_result *res, size_t row, struct lease *l)
{
	l->is_taken = says(res, row, VERDICT, "free");
	if (l->review != NULL) {
		inbox_read_review(res, row, l->review);
		return;
	}
	l->is_mismatch = says(res, row, VERDICT, "mismatch");
	l->wait_ms = (uint64_t)db_result_int(res, row, WAIT_MS);
	l->effect.revision = db_result_int(res, row, REVISION);
	if (says(res, row, EFFECT, "done"))
		effect_set_done(&l->effect, db_result_value(res, row, RESULT),
			db_result_text(res, row, CONTENT_TYPE));
	else
		l->effect.state = says(res, row, EFFECT, "none") ? EFFECT_NONE : EFFECT_UNKNOWN;
}

/* A gap may have lost the lease of an earlier delivery. */
static void queue_doubts(struct inbox *x, struct lease **leases, size_t n)
{
	AUTO(array) struct array keys = {.type = ARRAY_BYTEA},
				 are_redelivered = {.type = ARRAY_INT8};
	AUTO(array) struct array senders = {.type = ARRAY_BYTEA}, causes = {.type = ARRAY_BYTEA};
	for (size_t i = 0; i < n; i++) {
		const struct lease *l = leases[i];
		if (!l->is_redelivered && l->cause[0].size == 0)
			continue;
		array_add_bytea(&keys, buf_bytes(&l->key));
		array_add_int8(&are_redelivered, l->is_redelivered);
		array_add_bytea(&senders, bytes_or_empty(l->cause[0]));
		array_add_bytea(&causes, bytes_or_empty(l->cause[1]));
	}
	if (keys.n != 0)
		inbox_queue(x, "SELECT @.doubt_repeated($1, $2, $3, $4, $5, $6)",
			VALUES(VALUE_INT(x->id), array_value(&keys),
				value_text(leases[0]->review != NULL ? "program" : "call"),
				array_value(&are_redelivered), array_value(&senders),
				array_value(&causes)),
			NULL);
}

static void queue_take_keys(
	struct inbox *x, struct lease **leases, size_t n, uint64_t lease_ms, struct db_result **ret)
{
	AUTO(array) struct array keys = {.type = ARRAY_BYTEA};
	AUTO(array) struct array fingerprints = {.type = ARRAY_BYTEA};
	AUTO(array) struct array labels = {.type = ARRAY_BYTEA};
	AUTO(array) struct array locks = {.type = ARRAY_INT8}, rows = {.type = ARRAY_INT8};
	const struct lease *first = leases[0];
	const bool are_programs = first->review != NULL;
	for (size_t i = 0; i < n; i++) {
		leases[i]->is_taken = true;
		leases[i]->token = first->token + (are_programs ? (int64_t)i : 0);
		array_add_bytea(&keys, buf_bytes(&leases[i]->key));
		array_add_bytea(&fingerprints, leases[i]->fingerprint);
		array_add_bytea(&labels, bytes_or_empty(leases[i]->labels));
		if (leases[i]->parked != 0)
			array_add_int8(&rows, leases[i]->parked);
		array_add_int8(&locks, inbox_lock_id(x, buf_bytes(&leases[i]->key)));
	}
	inbox_queue(x,
		"SELECT * FROM @.open_leases($1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11, $12)",
		VALUES(VALUE_INT(x->id), array_value(&keys), array_value(&fingerprints),
			array_value(&locks), array_value(&rows), VALUE_INT(first->token),
			VALUE_INT(lease_ms),
			are_programs ? VALUE_INT(db_conn_backend(x->db)) : value_text(NULL),
			value_key(buf_bytes(&first->entity)),
			VALUE_INT(!are_programs || inbox_decides(x)), VALUE_INT(!first->asks),
			array_value(&labels)),
		ret);
}

static void queue_take_entities(
	struct inbox *x, struct lease **leases, size_t n, struct db_result **ret)
{
	AUTO(array) struct array keys = {.type = ARRAY_BYTEA};
	AUTO(array) struct array entities = {.type = ARRAY_BYTEA};
	AUTO(array) struct array locks = {.type = ARRAY_INT8};
	for (size_t i = 0; i < n; i++) {
		array_add_bytea(&keys, buf_bytes(&leases[i]->key));
		array_add_bytea(&entities, buf_bytes(&leases[i]->entity));
		array_add_int8(&locks, inbox_entity_lock_id(x, buf_bytes(&leases[i]->entity)));
	}
	inbox_queue(x, "SELECT * FROM @.lease_entities($1, $2, $3, $4, $5)",
		VALUES(VALUE_INT(x->id), array_value(&keys), array_value(&entities),
			array_value(&locks), VALUE_INT(leases[0]->token)),
		ret);
}

static void note_calls(struct inbox *x, struct lease **leases, size_t n, uint64_t lease_ms)
{
	size_t n_taken = 0;
	for (size_t i = 0; i < n; i++) {
		if (!leases[i]->is_taken)
			continue;
		if (n_taken++ == 0)
			inbox_note(x,
				(struct note){.kind = NOTE_CALL,
					.proof = x->proof,
					.lease_ms = (uint32_t)lease_ms});
		notes_add_key(&x->lineage->notes, buf_bytes(&leases[i]->key));
	}
	lineage_keep(x->lineage);
}

enum rc inbox_take_leases(
	struct inbox *x, struct lease **leases, size_t n, uint64_t lease_ms, struct err *err)
{
	AUTO(result) struct db_result *others = NULL;
	AUTO(result) struct db_result *entities = NULL;
	const bool are_programs = leases[0]->review != NULL;
	/* A program need not wait for the disk: a mark that survives a crash comes later in the
	 * WAL. */
	const enum inbox_end end = are_programs ? END_QUICK : END_PROVEN;
	FAULT("before-lease");
	inbox_queue_begin(x, end);
	queue_doubts(x, leases, n);
	queue_take_keys(x, leases, n, lease_ms, &others);
	if (!are_programs)
		calls_queue_begin(x, leases, n);
	if (leases[0]->entity.size != 0)
		queue_take_entities(x, leases, n, &entities);
	inbox_send_end(x, end);
	if (inbox_wait(x, "taking the leases of keys", err) != RC_OK)
		return err->rc;
	FAULT("leased");
	for (size_t i = 0; i < n; i++) {
		if (!are_programs)
			leases[i]->effect.state = EFFECT_NONE;
		leases[i]->is_entity_busy = entities != NULL;
	}
	for (size_t row = 0; row < db_result_rows(others); row++)
		read_answer(others, row, leases[db_result_int(others, row, POSITION) - 1]);
	for (size_t row = 0; entities != NULL && row < db_result_rows(entities); row++)
		leases[db_result_int(entities, row, 0) - 1]->is_entity_busy = false;
	if (x->lineage != NULL && !are_programs)
		note_calls(x, leases, n, lease_ms);
	return RC_OK;
}

static void queue_end(struct inbox *x, const struct lease *l)
{
	static const char *const words[] = {[EFFECT_NONE] = "none", [EFFECT_DONE] = "done"};
	const struct effect *effect = &l->effect;
	calls_queue_end(x, l);
	inbox_queue(x, "SELECT @.end_lease($1, $2, $3, $4, $5, $6)",
		VALUES(VALUE_INT(x->id), value_bytea(buf_bytes(&l->key)), VALUE_INT(l->token),
			value_text(effect->may_repeat ? "unknown" : words[effect->state]),
			value_bytea(buf_bytes(&effect->result)), value_text(effect->content_type)),
		NULL);
	if (l->entity.size != 0)
		inbox_queue(x,
			"DELETE FROM @.in_progress WHERE consumer = $1::integer AND "
			"key = @.entity_lease_key($2::bytea) AND token = $3::bigint AND "
			"fingerprint = $4::bytea",
			VALUES(VALUE_INT(x->id), value_bytea(buf_bytes(&l->entity)),
				VALUE_INT(l->token), value_bytea(buf_bytes(&l->key))),
			NULL);
}

enum rc inbox_end_leases(struct inbox *x, struct lease **leases, size_t n, struct err *err)
{
	FAULT("before-lease-ended");
	inbox_queue_begin(x, END_SAFE);
	for (size_t i = 0; i < n; i++)
		queue_end(x, leases[i]);
	inbox_send_end(x, END_SAFE);
	if (inbox_wait(x, "ending the leases of keys", err) != RC_OK)
		return err->rc;
	FAULT("lease-ended");
	for (size_t i = 0; i < n; i++)
		leases[i]->is_taken = false;
	return RC_OK;
}

void lease_free(struct lease *lease)
{
	if (lease == NULL)
		return;
	buf_done(&lease->key);
	buf_done(&lease->entity);
	effect_clear(&lease->effect);
	free(lease);
}
