/* SPDX-License-Identifier: MIT */
/* Attempts of redelivered messages, counted before they begin. */
#include "inbox/part.h"

#include "base/fault.h"
#include "base/fd.h"

/* Counts the attempts that may begin now, each once in a life of the consumer's process.
 * The lock of the key shows whether the message runs elsewhere, and then it is not counted.
 * Equal messages without key share a row. */
static const char start_sql[] =
	"WITH m AS MATERIALIZED ("
	"SELECT t.o, t.k, t.f, pg_catalog.pg_try_advisory_xact_lock(t.l) AS free, "
	"coalesce((SELECT s.count - (s.life = $2::bigint)::integer FROM @.started s "
	"WHERE s.consumer = $1::integer AND s.key = t.k AND s.fingerprint = t.f), 0) AS before "
	"FROM ROWS FROM (pg_catalog.unnest((SELECT $5::bytea[])), "
	"pg_catalog.unnest((SELECT $6::bytea[])), "
	"pg_catalog.unnest((SELECT $7::bigint[]))) WITH ORDINALITY AS t (k, f, l, o)), "
	"counted AS (INSERT INTO @.started AS s (consumer, key, fingerprint, count, life) "
	"SELECT DISTINCT $1::integer, m.k, m.f, 1, $2::bigint FROM m "
	"WHERE m.free AND m.before <= $3::integer AND m.o < ALL (SELECT x.o FROM m x "
	"WHERE $4::boolean AND (x.before > $3::integer OR NOT x.free)) "
	"ON CONFLICT (consumer, key, fingerprint) DO UPDATE SET count = s.count + 1, "
	"life = excluded.life, at = pg_catalog.now() WHERE s.life <> excluded.life) "
	"SELECT CASE WHEN m.free THEN m.before ELSE -1 END FROM m ORDER BY m.o";

enum rc inbox_start(struct inbox *x, int64_t life, uint32_t most, bool in_order,
	struct start *starts, size_t n, struct err *err)
{
	AUTO(array) struct array keys = {.type = ARRAY_BYTEA};
	AUTO(array) struct array fingerprints = {.type = ARRAY_BYTEA};
	AUTO(array) struct array locks = {.type = ARRAY_INT8};
	AUTO(result) struct db_result *res = NULL;

	for (size_t i = 0; i < n; i++) {
		if (starts[i].key.size == 0)
			continue;
		array_add_bytea(&keys, starts[i].key);
		array_add_bytea(&fingerprints, starts[i].fingerprint);
		array_add_int8(&locks, inbox_lock_id(x, starts[i].key));
	}
	const struct db_value args[] = {VALUE_INT(x->id), VALUE_INT(life), VALUE_INT(most),
		VALUE_INT(in_order), array_value(&keys), array_value(&fingerprints),
		array_value(&locks)};
	FAULT("before-start");
	/* The commit need not be on the disk: the end of a daemon takes no commit back. */
	inbox_send(x, END_QUICK, start_sql, 7, args, &res);
	if (inbox_wait(x, "counting attempts of redelivered messages", err) != RC_OK)
		return err->rc;
	FAULT("started");
	for (size_t i = 0, row = 0; i < n; i++)
		if (starts[i].key.size != 0)
			starts[i].before = (int32_t)db_result_int(res, row++, 0);
	return RC_OK;
}

enum rc inbox_take_back(struct inbox *x, int64_t life, struct array *keys, struct err *err)
{
	const struct db_value args[] = {value_text(x->consumer->identity), VALUE_INT(life),
		keys != NULL ? array_value(keys) : value_text(NULL)};
	inbox_send(x, END_QUICK, "SELECT @.take_back($1, $2, $3)", 3, args, NULL);
	return inbox_wait(x, "taking back counted attempts", err);
}

/* ---- the part -------------------------------------------------------------------------------- */

/* Its attempt was counted, and its outcome is known now. */
static bool has_ended(const struct tx *tx, const struct claim *c)
{
	(void)tx;
	return c->started.size != 0 && (c->is_handled || c->state == CLAIM_EXISTS);
}

static void queue_end(struct inbox *x, struct tx *tx, struct db_result **ret)
{
	(void)ret;
	tx_queue_for_some(x, tx, "SELECT @.end_runs($1::integer, $2::bytea[], $3::bytea[])", 3,
		has_ended, NULL);
}

const struct tx_part started_part = {.queue_commit = queue_end};
