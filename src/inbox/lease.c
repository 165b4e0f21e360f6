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

static void queue_verify(struct inbox *x, struct tx *tx, struct db_result **ret)
{
	static const char sql[] = "SELECT FROM @.in_progress WHERE consumer = $1::integer AND "
				  "key = $2::bytea AND token = $3::bigint";
	tx->lease.is_held = false;
	if (tx->lease.token != 0)
		inbox_queue(x, sql,
			VALUES(VALUE_INT(x->id), value_bytea(tx->claims[0].key),
				VALUE_INT(tx->lease.token)),
			ret);
}

static void read_verified(struct inbox *x, struct tx *tx, const struct db_result *res)
{
	(void)x;
	tx->lease.is_held = db_result_rows(res) != 0;
}

static void queue_complete(struct inbox *x, struct tx *tx, struct db_result **ret)
{
	static const char sql[] =
		"DELETE FROM @.in_progress WHERE consumer = $1::integer AND key = $2::bytea";
	(void)ret;
	if (tx->lease.has_effect && tx->claims[0].is_handled)
		inbox_queue(x, sql, VALUES(VALUE_INT(x->id), value_bytea(tx->claims[0].key)), NULL);
}

const struct tx_part lease_part = {.is_needed = is_needed,
	.queue_claim = queue_verify,
	.read_claim = read_verified,
	.queue_commit = queue_complete};

/* ---- around the transaction ------------------------------------------------------------------ */

static bool says(const struct db_result *res, size_t column, const char *word)
{
	return bytes_equal(db_result_value(res, 0, column), bytes_str(word));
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
	*ret = (struct lease_answer){.is_taken = says(res, 0, "taken"),
		.is_mismatch = says(res, 0, "mismatch"),
		.wait_ms = (uint64_t)db_result_int(res, 0, 1)};
	ret_effect->revision = db_result_int(res, 0, 5);
	if (says(res, 2, "done"))
		effect_set_done(ret_effect, db_result_value(res, 0, 3), db_result_text(res, 0, 4));
	else
		ret_effect->state = says(res, 2, "none") ? EFFECT_NONE : EFFECT_UNKNOWN;
	return RC_OK;
}

enum rc inbox_end_lease(struct inbox *x, struct bytes key, int64_t token,
	const struct effect *effect, struct err *err)
{
	static const char *const words[] = {[EFFECT_NONE] = "none", [EFFECT_DONE] = "done"};
	inbox_send(x, END_SAFE, "SELECT @.end_lease($1, $2, $3, $4, $5, $6)",
		VALUES(VALUE_INT(x->id), value_bytea(key), VALUE_INT(token),
			value_text(effect->may_repeat ? "unknown" : words[effect->state]),
			value_bytea(buf_bytes(&effect->result)), value_text(effect->content_type)),
		NULL);
	return inbox_wait(x, "ending the lease of a key", err);
}
