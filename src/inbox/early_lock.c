/* SPDX-License-Identifier: MIT */
/* Locks key and entity before the snapshot of a transaction is taken. */
#include "inbox/early_lock.h"

#include "inbox/sql.h"

#include <assert.h>

/* $1 and $2 are the locks of key and entity, or NULL.  The setting tells the next transaction. */
static const char take_sql[] =
	"SELECT pg_catalog.set_config('inboxd.early', CASE "
	"WHEN pg_catalog.pg_try_advisory_lock($1::bigint) IS FALSE THEN false "
	"WHEN pg_catalog.pg_try_advisory_lock($2::bigint) IS NOT FALSE THEN true "
	"ELSE pg_catalog.pg_advisory_unlock($1::bigint) IS FALSE END::text, false)::boolean";
static const char convert_sql[] =
	"SELECT pg_catalog.pg_advisory_unlock(t.id) "
	"FROM pg_catalog.unnest(ARRAY[$1::bigint, $2::bigint]) AS t (id) "
	"WHERE CASE WHEN pg_catalog.current_setting('inboxd.early')::boolean "
	"THEN pg_catalog.pg_try_advisory_xact_lock(t.id) END";
static const char release_sql[] = "SELECT pg_catalog.pg_advisory_unlock($1::bigint), "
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
	/* A trial has its snapshot already, and commits nothing. */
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
	/* In one round trip, because a pooler gives the session away after it. */
	db_queue_rollback(x->db);
	queue_with_locks(x, release_sql, lock->claim, NULL);
	(void)!db_run(x->db, &ignored);
}

void early_lock_done(struct early_lock *lock)
{
	db_result_free(lock->taken);
	db_result_free(lock->converted);
}
