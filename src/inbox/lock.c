/* SPDX-License-Identifier: MIT */
/* The part that locks the keys, and learns which transaction this is.  A claim whose lock is not
 * free stays CLAIM_BUSY.  The others become CLAIM_EXISTS, until the next part finds them new. */
#include "inbox/part.h"

#include "base/fd.h"

#include <stdio.h>

/* now() identifies the transaction, for the gate.  The setting tells the next statement
 * what was locked.  That statement has a younger snapshot, so it sees what was committed
 * before the lock was free. */
static const char lock_one_sql[] =
	"SELECT extract(epoch FROM pg_catalog.now())::text, "
	"pg_catalog.set_config('inboxd.held', "
	"pg_catalog.pg_try_advisory_xact_lock($1::bigint)::integer::text, true)";
/* '*': all are locked, as nearly always; otherwise a digit 0 or 1 for each. */
static const char lock_many_sql[] =
	"SELECT extract(epoch FROM pg_catalog.now())::text, "
	"pg_catalog.set_config('inboxd.held', CASE WHEN pg_catalog.bool_and(l.is_locked) "
	"THEN '*' ELSE pg_catalog.string_agg(l.is_locked::integer::text, '') END, true) "
	"FROM (SELECT pg_catalog.pg_try_advisory_xact_lock(t.id) AS is_locked "
	"FROM pg_catalog.unnest((SELECT $1::bigint[])) AS t (id)) l";

/* Most batches have one message at low load, so there is a simpler statement for one key. */
static void queue_locks(struct inbox *x, struct tx *tx, struct db_result **ret)
{
	AUTO(array) struct array locks = {.type = ARRAY_INT8};
	const size_t unkeyed = tx_count_unkeyed(tx);
	if (tx->n - unkeyed <= 1) {
		const struct db_value lock = unkeyed < tx->n
			? VALUE_INT(inbox_lock_id(x, tx->claims[unkeyed].key))
			: value_text(NULL);
		inbox_queue(x, lock_one_sql, 1, &lock, ret);
		return;
	}
	for (size_t i = unkeyed; i < tx->n; i++)
		array_add_int8(&locks, inbox_lock_id(x, tx->claims[i].key));
	inbox_queue(x, lock_many_sql, VALUES(array_value(&locks)), ret);
}

static void read_locks(struct inbox *x, struct tx *tx, const struct db_result *res)
{
	const char *locked = db_result_text(res, 0, 1);
	const size_t unkeyed = tx_count_unkeyed(tx);
	(void)x;
	(void)snprintf(tx->began_at, sizeof tx->began_at, "%s", db_result_text(res, 0, 0));
	for (size_t i = unkeyed; i < tx->n; i++)
		if (locked[0] == '*' || locked[i - unkeyed] == '1')
			tx->claims[i].state = CLAIM_EXISTS;
}

const struct tx_part lock_part = {.queue_claim = queue_locks, .read_claim = read_locks};
