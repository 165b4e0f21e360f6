/* SPDX-License-Identifier: MIT */
/* Takes the advisory locks that allow one transaction at a time for a key.  A claim whose lock is
 * not free stays CLAIM_BUSY.  The others become CLAIM_EXISTS, until dedup.c finds that they are
 * new. */
#include "inbox/part.h"

#include "base/fd.h"
#include "inbox/sql.h"

#include <assert.h>

/* The setting inboxd.held tells the next statement which keys were locked.  That statement has a
 * younger snapshot, so it sees what was committed before the lock was free.
 *
 * The server sets up each call, cast and column again for each execution, so there are few. */
static const char lock_one_sql[] = DB_QUALIFIED
	"SELECT pg_catalog.set_config('inboxd.held', CASE WHEN "
	"pg_catalog.pg_try_advisory_xact_lock($1) THEN '1' ELSE '0' END, true), " LINEAGE_SIGN_SQL;
/* inboxd.held becomes '*' if all keys are locked, and otherwise a digit 0 or 1 for each key. */
static const char lock_many_sql[] = DB_QUALIFIED
	"SELECT pg_catalog.set_config('inboxd.held', CASE WHEN pg_catalog.bool_and(l.is_locked) "
	"THEN '*' ELSE pg_catalog.string_agg(l.is_locked::integer::pg_catalog.text, '') END, "
	"true), " LINEAGE_SIGN_SQL
	" FROM (SELECT pg_catalog.pg_try_advisory_xact_lock(t.id) AS is_locked "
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
	const char *locked = db_result_text(res, 0, 0);
	const size_t unkeyed = tx_count_unkeyed(tx);
	(void)x;
	tx->sign = sign_of(res, 1);
	for (size_t i = unkeyed; i < tx->n; i++)
		if (locked[0] == '*' || locked[i - unkeyed] == '1')
			tx->claims[i].state = CLAIM_EXISTS;
}

static enum rc check_sign(struct inbox *x, struct tx *tx, struct err *err)
{
	if (x->lineage == NULL || lineage_check_sign(x->lineage, tx->sign, err) == RC_OK)
		return RC_OK;
	inbox_abandon(x);
	return err->rc;
}

const struct tx_part lock_part = {
	.queue_claim = queue_locks, .read_claim = read_locks, .after_claim = check_sign};

/* ---- above READ COMMITTED -------------------------------------------------------------------- */

/* The first query of an isolated transaction takes its only snapshot.  If that query also tried the
 * locks, a message that was parked in between, or a version that was committed, would not be seen.
 * So a short transaction in front locks key and entity for the session, both or none, and the first
 * query turns these locks into those of the transaction.  See tests/generated/model/snapshot.pml.
 *
 * A stream needs no such lock: to lock its row fails if the offset has moved since the snapshot. */

/* $1 and $2 are the locks of key and entity, or NULL.  The setting inboxd.early tells the next
 * transaction whether both were taken. */
static const char take_sql[] =
	DB_QUALIFIED "SELECT pg_catalog.set_config('inboxd.early', CASE "
		     "WHEN pg_catalog.pg_try_advisory_lock($1::bigint) IS FALSE THEN false "
		     "WHEN pg_catalog.pg_try_advisory_lock($2::bigint) IS NOT FALSE THEN true "
		     "ELSE pg_catalog.pg_advisory_unlock($1::bigint) IS FALSE "
		     "END::pg_catalog.text, false)::boolean";
static const char convert_sql[] =
	DB_QUALIFIED "SELECT pg_catalog.count(pg_catalog.pg_advisory_unlock(t.id)), "
		     "pg_catalog.set_config('inboxd.early', '', false) "
		     "FROM pg_catalog.unnest(ARRAY[$1::bigint, $2::bigint]) AS t (id) "
		     "WHERE CASE WHEN pg_catalog.current_setting('inboxd.early')::boolean "
		     "THEN pg_catalog.pg_try_advisory_xact_lock(t.id) END";
static const char release_sql[] = DB_QUALIFIED "SELECT pg_catalog.pg_advisory_unlock($1::bigint), "
					       "pg_catalog.pg_advisory_unlock($2::bigint)";

static void queue_with_locks(
	struct inbox *x, const char *sql, const struct claim *c, struct db_result **ret)
{
	const struct db_value locks[] = {
		c->key.size != 0 ? VALUE_INT(inbox_lock_id(x, c->key)) : value_text(NULL),
		c->entity != NULL ? VALUE_INT(inbox_entity_lock_id(x, buf_bytes(&c->entity->name)))
				  : value_text(NULL)};
	inbox_queue(x, sql, 2, locks, ret);
}

void early_lock_queue_begin(
	struct inbox *x, const struct claim *claims, size_t n, struct early_lock *ret)
{
	/* A dry run needs no early lock: it has its snapshot already, and commits nothing. */
	if (x->isolation == DB_READ_COMMITTED || db_is_trial(x->db)) {
		db_queue_begin_at(x->db, x->isolation);
		return;
	}
	assert(n == 1);
	ret->claim = claims;
	db_queue_begin(x->db);
	queue_with_locks(x, take_sql, claims, &ret->taken);
	db_queue_chain(x->db, x->isolation);
	queue_with_locks(x, convert_sql, claims, &ret->converted);
}

bool early_lock_is_refused(const struct early_lock *lock)
{
	return lock->taken != NULL && db_result_int(lock->taken, 0, 0) == 0;
}

void early_lock_abandon(struct inbox *x, const struct early_lock *lock)
{
	struct err ignored;
	if (lock->claim == NULL || lock->converted != NULL || early_lock_is_refused(lock)) {
		inbox_abandon(x);
		return;
	}
	/* ROLLBACK and the unlocking share a round trip, because a pooler may give the session to
	 * another client afterwards. */
	db_queue_rollback(x->db);
	queue_with_locks(x, release_sql, lock->claim, NULL);
	(void)!db_run(x->db, &ignored);
}

void early_lock_done(struct early_lock *lock)
{
	db_result_free(lock->taken);
	db_result_free(lock->converted);
}
