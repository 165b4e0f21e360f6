/* SPDX-License-Identifier: MIT */
/* The transaction of a batch: claim, guard, gate and commit. */
#include "inbox/inbox.h"
#include "inbox/sql.h"

#include "base/fault.h"
#include "base/fd.h"
#include "inbox/early_lock.h"

#include <assert.h>
#include <stdio.h>

/* ---- begin ---------------------------------------------------------------------------------- */

/* now() identifies the transaction, for gate_sql.  The setting tells the next statement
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

/* The insert decides.  A delivery does not claim a key that is parked with the same
 * content. In most cases nothing of the consumer is parked, and one look says so for all
 * keys. */
static const char insert_one_sql[] =
	"INSERT INTO @.inbox (consumer, key, fingerprint) "
	"SELECT $1::integer, $2::bytea, $3::bytea "
	"WHERE pg_catalog.current_setting('inboxd.held')::boolean AND ($4::boolean OR "
	"NOT EXISTS (SELECT FROM @.parked p WHERE p.consumer = $1::integer AND "
	"p.key = $2::bytea AND p.fingerprint = $3::bytea)) "
	"ON CONFLICT DO NOTHING RETURNING key";
static const char insert_many_sql[] =
	"INSERT INTO @.inbox (consumer, key, fingerprint) SELECT $1::integer, t.k, t.f "
	"FROM ROWS FROM (pg_catalog.unnest((SELECT $2::bytea[])), "
	"pg_catalog.unnest((SELECT $3::bytea[]))) WITH ORDINALITY AS t (k, f, o) "
	"WHERE ((SELECT pg_catalog.current_setting('inboxd.held') = '*') OR pg_catalog.get_bit("
	"(SELECT nullif(pg_catalog.current_setting('inboxd.held'), '*')::bit varying), "
	"t.o::integer - 1) = 1) AND "
	"(NOT (SELECT EXISTS (SELECT FROM @.parked p WHERE p.consumer = $1::integer AND "
	"p.key IS NOT NULL)) OR (SELECT true FROM @.parked p WHERE p.consumer = $1::integer "
	"AND p.key = t.k AND p.fingerprint = t.f) IS NULL) "
	"ORDER BY t.o ON CONFLICT DO NOTHING RETURNING key";
/* In its place where the inbox does not decide.  $4: it is a retry.  $5: with the fingerprints that
 * the inbox knows. */
static const char select_many_sql[] =
	"SELECT t.k, (SELECT i.fingerprint FROM @.inbox i WHERE $5::boolean AND "
	"i.consumer = $1::integer AND i.key = t.k) "
	"FROM ROWS FROM (pg_catalog.unnest((SELECT $2::bytea[])), "
	"pg_catalog.unnest((SELECT $3::bytea[]))) WITH ORDINALITY AS t (k, f, o) "
	"WHERE pg_catalog.substr(pg_catalog.current_setting('inboxd.held'), t.o::integer, 1) "
	"<> '0' AND ($4::boolean OR (SELECT true FROM @.parked p WHERE p.consumer = $1::integer "
	"AND p.key = t.k AND p.fingerprint = t.f) IS NULL) ORDER BY t.o";
/* The row of a retry is deleted by the transaction of its work. */
static const char take_row_sql[] = "SELECT FROM @.finish_parked($1::bigint, $2::bigint)";
static const char lease_sql[] = "SELECT FROM @.in_progress WHERE consumer = $1::integer AND "
				"key = $2::bytea AND token = $3::bigint";
/* COMMIT reads a cursor WITH HOLD to its end, and this one ends in an error.  So nobody can
 * commit before the cursor is closed. */
static const char guard_sql[] =
	"DECLARE inboxd_guard NO SCROLL CURSOR WITH HOLD FOR SELECT @.refuse_commit()";

/* Results of the statements above; NULL where one was not needed. */
struct claimed {
	struct db_result *locks, *inserted, *row, *lease, *entities, *offset;
	struct early_lock early;
};

static void auto_claimed(struct claimed *r)
{
	db_result_free(r->locks);
	db_result_free(r->inserted);
	db_result_free(r->row);
	db_result_free(r->lease);
	db_result_free(r->entities);
	db_result_free(r->offset);
	early_lock_done(&r->early);
}

/* Most batches have one message at low load, so there are simpler statements for one key. */
static void queue_one(struct inbox *x, const struct claim *c, struct claimed *ret)
{
	bool has_key = c->key.size != 0;
	const struct db_value lock =
		has_key ? VALUE_INT(inbox_lock_id(x, c->key)) : value_text(NULL);
	const struct db_value insert[] = {VALUE_INT(x->id), value_bytea(c->key),
		value_bytea_or_empty(c->fingerprint), VALUE_INT(c->parked != 0)};
	inbox_queue(x, lock_one_sql, 1, &lock, &ret->locks);
	if (has_key)
		inbox_queue(x, insert_one_sql, 4, insert, &ret->inserted);
}

static void queue_many(struct inbox *x, const struct claim *claims, size_t n, struct claimed *ret)
{
	AUTO(array) struct array locks = {.type = ARRAY_INT8};
	AUTO(array) struct array keys = {.type = ARRAY_BYTEA};
	AUTO(array) struct array fingerprints = {.type = ARRAY_BYTEA};
	for (size_t i = 0; i < n; i++) {
		array_add_int8(&locks, inbox_lock_id(x, claims[i].key));
		array_add_bytea(&keys, claims[i].key);
		array_add_bytea(&fingerprints, claims[i].fingerprint);
	}
	inbox_queue(x, lock_many_sql, VALUES(array_value(&locks)), &ret->locks);
	const struct db_value args[] = {VALUE_INT(x->id), array_value(&keys),
		array_value(&fingerprints), VALUE_INT(claims[0].parked != 0),
		VALUE_INT(x->consumer->dedup == DEDUP_SHADOW)};
	if (inbox_decides(x))
		inbox_queue(x, insert_many_sql, 3, args, &ret->inserted);
	else
		inbox_queue(x, select_many_sql, 5, args, &ret->inserted);
}

static void queue_begin(struct inbox *x, struct claim *claims, size_t n, struct claimed *ret)
{
	size_t unkeyed = 0; /* they stand in front, because claims are sorted */
	assert(n == 1 || claims[n - 1].parked == 0);
	for (size_t i = 0; i < n; i++) {
		claims[i].state = claims[i].key.size == 0 ? CLAIM_UNKEYED : CLAIM_BUSY;
		claims[i].is_handled = claims[i].is_known = false;
		unkeyed += claims[i].key.size == 0;
	}
	early_lock_queue_begin(x, claims, n, &ret->early);
	if (claims[0].is_of_stream)
		inbox_queue_offset(x, &ret->offset);
	if (n - unkeyed > (inbox_decides(x) ? 1 : 0))
		queue_many(x, claims + unkeyed, n - unkeyed, ret);
	else
		queue_one(x, &claims[n - 1], ret);
	/* After the keys: a message that is found parked there must hold back its entity here. */
	if (claims[0].entity != NULL)
		inbox_queue_entities(x, claims, n, &ret->entities);
	if (claims[0].parked != 0)
		inbox_queue(x, take_row_sql,
			VALUES(VALUE_INT(claims[0].parked), VALUE_INT(claims[0].parked_token)),
			&ret->row);
	if (claims[0].lease != 0)
		inbox_queue(x, lease_sql,
			VALUES(VALUE_INT(x->id), value_bytea(claims[0].key),
				VALUE_INT(claims[0].lease)),
			&ret->lease);
	if (x->is_guarded)
		inbox_queue(x, guard_sql, 0, NULL, NULL);
	db_queue_handler_limits(x->db, DB_WAIT_FULL);
	FAULT("claim-queued");
}

static enum shadow shadow_of(const struct claim *c, struct bytes known)
{
	if (known.data == NULL)
		return SHADOW_NEW;
	return fingerprints_differ(known, c->fingerprint) ? SHADOW_MISMATCH : SHADOW_DUPLICATE;
}

/* Locks and inserted keys come in the order of the claims that have a key. */
static void read_begin(struct inbox *x, struct claim *claims, size_t n, const struct claimed *r)
{
	const char *locked = db_result_text(r->locks, 0, 1);
	size_t row = 0;
	(void)snprintf(x->began_at, sizeof x->began_at, "%s", db_result_text(r->locks, 0, 0));
	for (size_t i = 0, lock = 0; i < n; i++) {
		if (claims[i].key.size == 0 || (locked[0] != '*' && locked[lock++] != '1'))
			continue;
		bool is_new = bytes_equal(claims[i].key, db_result_value(r->inserted, row, 0));
		claims[i].state = is_new ? CLAIM_NEW : CLAIM_LOOK;
		if (is_new && x->consumer->dedup == DEDUP_SHADOW)
			claims[i].shadow =
				shadow_of(&claims[i], db_result_value(r->inserted, row, 1));
		row += is_new;
	}
	assert(r->inserted == NULL || row == db_result_rows(r->inserted));
	if (claims[0].parked != 0 && claims[0].state != CLAIM_BUSY && db_result_rows(r->row) == 0)
		claims[0].state = CLAIM_LOOK;
	if (r->entities != NULL)
		inbox_read_entities(claims, n, r->entities);
	if (r->offset != NULL)
		x->offset = inbox_read_offset(r->offset);
	claims[0].has_lease = r->lease != NULL && db_result_rows(r->lease) != 0;
}

/* Whether the last inbox_commit has begun the transaction of these claims, and it is still open. */
static bool has_begun(struct inbox *x, const struct claim *claims)
{
	bool has = x->next.claims == claims && x->next.transaction == db_transaction(x->db);
	x->next.claims = NULL;
	return has;
}

static enum rc look_early(struct inbox *x, struct claim *claims, size_t n, struct err *err);

enum rc inbox_begin(struct inbox *x, struct claim *claims, size_t n, struct err *err)
{
	if (!has_begun(x, claims)) {
		AUTO(claimed) struct claimed claimed = {0};
		queue_begin(x, claims, n, &claimed);
		db_sync(x->db);
		FAULT("claim-sent");
		if (db_sync_end(x->db, err) != RC_OK) {
			early_lock_abandon(x, &claimed.early);
			return err->rc;
		}
		if (early_lock_is_refused(&claimed.early)) {
			claims[0].state = CLAIM_BUSY;
			return inbox_rollback(x, err);
		}
		read_begin(x, claims, n, &claimed);
	}
	if (claims[0].is_of_stream && inbox_decides(x) && look_early(x, claims, n, err) != RC_OK)
		return err->rc;
	inbox_expect_handler(x);
	return RC_OK;
}

void inbox_begin_next(struct inbox *x, struct claim *claims, size_t n)
{
	x->next.claims = db_is_used(x->db) ? NULL : claims;
	x->next.n = n;
	x->next.transaction = 0;
}

void inbox_end_next(struct inbox *x)
{
	if (x->next.claims != NULL && has_begun(x, x->next.claims))
		inbox_abandon(x);
}

/* ---- commit ------------------------------------------------------------------------------- */

/* Fails unless the transaction that claimed is still open; then PostgreSQL does not execute
 * the COMMIT behind it.  Functions instead of operators, because this runs in the search
 * path and the role that the handler has left. */
static const char gate_sql[] =
	"SELECT pg_catalog.int4div(1, pg_catalog.numeric_eq(extract(epoch FROM "
	"pg_catalog.now()), $1)::integer), "
	"pg_catalog.set_config('synchronous_commit', $2, true), "
	"pg_catalog.set_config('statement_timeout', '0', true), "
	"pg_catalog.set_config('client_min_messages', 'warning', true), "
	"pg_catalog.set_config('inboxd.handler_role', pg_catalog.current_setting('role'), true), "
	"pg_catalog.set_config('role', $3, true)";
/* Deferred triggers run in the role that the handler has left. */
static const char handler_role_sql[] = "SELECT pg_catalog.set_config('role', "
				       "pg_catalog.current_setting('inboxd.handler_role'), true)";
/* The fingerprints of keys that are taken.  The commits that these duplicates repeat may
 * not be on the disk or on the standbys yet, if nobody waited for that.  With a message in
 * the WAL our own COMMIT waits for both. */
static const char look_sql[] =
	"SELECT (SELECT i.fingerprint FROM @.inbox i WHERE i.consumer = $1::integer AND "
	"i.key = t.k) FROM pg_catalog.unnest((SELECT $2::bytea[])) WITH ORDINALITY AS t (k, o) "
	"WHERE (SELECT pg_catalog.pg_logical_emit_message(true, 'inboxd', '')) IS NOT NULL "
	"ORDER BY t.o";
/* Only a commit that wrote something is waited for, with all commits before it. */
static const char wal_sql[] = "SELECT pg_catalog.pg_logical_emit_message(true, 'inboxd', '')";
static const char result_sql[] =
	"INSERT INTO @.result (consumer, key, data, content_type) "
	"VALUES ($1::integer, $2::bytea, $3::bytea, $4) ON CONFLICT (consumer, key) DO UPDATE SET "
	"data = excluded.data, content_type = excluded.content_type";
static const char forget_sql[] = "DELETE FROM @.inbox WHERE consumer = $1::integer AND "
				 "key = ANY ($2::bytea[])";
static const char remember_sql[] =
	"INSERT INTO @.inbox (consumer, key, fingerprint) SELECT $1::integer, t.k, t.f "
	"FROM ROWS FROM (pg_catalog.unnest((SELECT $2::bytea[])), "
	"pg_catalog.unnest((SELECT $3::bytea[]))) AS t (k, f)";
static const char complete_sql[] =
	"DELETE FROM @.in_progress WHERE consumer = $1::integer AND key = $2::bytea";
static const char end_sql[] = "SELECT @.end_runs($1::integer, $2::bytea[], $3::bytea[])";

static bool is_unhandled(const struct claim *c)
{
	return c->state == CLAIM_NEW && !c->is_handled;
}

static bool is_new_in_shadow(const struct claim *c)
{
	return c->is_handled && c->shadow == SHADOW_NEW;
}

static bool is_looked_up(const struct claim *c)
{
	return c->state == CLAIM_LOOK && c->parked == 0;
}

/* Its attempt was counted in `started`, and its outcome is known now. */
static bool has_ended(const struct claim *c)
{
	return c->started.size != 0 && (c->is_handled || c->state == CLAIM_LOOK);
}

/* Queues a statement about some of the claims, unless there are none of them.  n_args: 2 for the
 * consumer and the keys, 3 for the fingerprints, too. */
static void queue_for_some(struct inbox *x, const char *sql, size_t n_args,
	const struct claim *claims, size_t n, bool (*is)(const struct claim *),
	struct db_result **ret)
{
	AUTO(array) struct array keys = {.type = ARRAY_BYTEA};
	AUTO(array) struct array fingerprints = {.type = ARRAY_BYTEA};
	for (size_t i = 0; i < n; i++) {
		if (!is(&claims[i]))
			continue;
		array_add_bytea(&keys, claims[i].key.size != 0 ? claims[i].key : claims[i].started);
		array_add_bytea(&fingerprints, claims[i].fingerprint);
	}
	if (keys.n == 0)
		return;
	const struct db_value args[] = {
		VALUE_INT(x->id), array_value(&keys), array_value(&fingerprints)};
	inbox_queue(x, sql, n_args, args, ret);
}

void inbox_queue_gate(struct db_conn *db, const char *began_at, const char *level, const char *role)
{
	db_queue(db, gate_sql, VALUES(value_text(began_at), value_text(level), value_text(role)),
		true, NULL);
}

/* The gate stands in front: outside our transaction the other statements would fail for reasons of
 * their own, as if the server were read-only. */
static void queue_commit(
	struct inbox *x, const struct claim *claims, size_t n, struct db_result **ret_looked)
{
	const char *level = x->is_flushed_later ? "off" : x->consumer->database->synchronous_commit;
	inbox_queue_gate(x->db, x->began_at, level, x->role);
	db_queue_suspend_lock_limit(x->db);
	if (inbox_decides(x)) {
		queue_for_some(x, look_sql, 2, claims, n, is_looked_up, ret_looked);
		queue_for_some(x, forget_sql, 2, claims, n, is_unhandled, NULL);
	} else {
		queue_for_some(x, remember_sql, 3, claims, n, is_new_in_shadow, NULL);
		/* The handler may have found its work done, and written nothing. */
		inbox_queue(x, wal_sql, 0, NULL, NULL);
	}
	if (x->is_guarded)
		inbox_queue(x, db_keeps_state(x->db) ? "SELECT @.close_guard()" : "CLOSE ALL", 0,
			NULL, NULL);
	for (const struct claim *c = claims; c < claims + n; c++) {
		if (c->result.data == NULL || !c->is_handled || c->state != CLAIM_NEW ||
			!(inbox_decides(x) || is_new_in_shadow(c)))
			continue;
		const struct db_value args[] = {VALUE_INT(x->id), value_bytea(c->key),
			value_bytea(c->result), value_text(c->content_type)};
		inbox_queue(x, result_sql, 4, args, NULL);
	}
	for (size_t i = 0; x->consumer->reply && i < n; i++)
		if (claims[i].is_handled || (inbox_decides(x) && is_looked_up(&claims[i])))
			inbox_queue_answer(x, &claims[i]);
	if (claims[0].entity != NULL)
		inbox_queue_versions(x, claims, n);
	if (claims[0].is_of_stream && x->reached.offset != 0)
		inbox_queue_position(x, x->reached);
	if (claims[0].has_effect && claims[0].is_handled)
		inbox_queue(x, complete_sql, VALUES(VALUE_INT(x->id), value_bytea(claims[0].key)),
			NULL);
	queue_for_some(x, end_sql, 3, claims, n, has_ended, NULL);
	db_queue_resume_lock_limit(x->db);
	if (db_catalog(x->db)->has_deferred && db_is_used(x->db))
		inbox_queue(x, handler_role_sql, 0, NULL, NULL);
	db_queue_commit(x->db);
}

static enum rc take_gate(struct inbox *x, bool *ret_gate_failed, struct err *err)
{
	if (db_next(x->db, NULL, err) == RC_OK)
		return RC_OK;
	*ret_gate_failed = strcmp(err->sqlstate, "22012") == 0;
	return err->rc == RC_UNAVAILABLE ? RC_UNAVAILABLE : (err->rc = RC_RETRY);
}

static void find_known(struct claim *claims, size_t n, const struct db_result *looked)
{
	for (size_t i = 0, row = 0; i < n; i++) {
		if (!is_looked_up(&claims[i]))
			continue;
		struct bytes known = db_result_value(looked, row++, 0);
		claims[i].is_known =
			known.data != NULL && !fingerprints_differ(known, claims[i].fingerprint);
	}
}

/* The offset of a stream may pass a duplicate, but no mismatch.  So that must be known before
 * younger messages run. */
static enum rc look_early(struct inbox *x, struct claim *claims, size_t n, struct err *err)
{
	AUTO(result) struct db_result *looked = NULL;
	queue_for_some(x, look_sql, 2, claims, n, is_looked_up, &looked);
	if (db_queued(x->db) == 0)
		return RC_OK;
	db_sync(x->db);
	if (inbox_wait(x, NULL, err) != RC_OK)
		return err->rc;
	find_known(claims, n, looked);
	return RC_OK;
}

static void find_duplicates(struct claim *claims, size_t n, const struct db_result *looked)
{
	find_known(claims, n, looked);
	for (size_t i = 0; i < n; i++)
		if (claims[i].is_known && is_looked_up(&claims[i]))
			claims[i].state = CLAIM_DUPLICATE;
}

enum rc inbox_commit(struct inbox *x, struct claim *claims, size_t n,
	enum rc (*before)(void *arg, struct err *err), void *arg, bool *ret_gate_failed,
	struct err *err)
{
	AUTO(result) struct db_result *looked = NULL;
	AUTO(claimed) struct claimed next = {0};
	struct err ignored;
	*ret_gate_failed = false;
	queue_commit(x, claims, n, &looked);
	if (x->next.claims != NULL)
		queue_begin(x, x->next.claims, x->next.n, &next);
	FAULT("gate-queued");
	db_sync(x->db);
	FAULT("commit-sent");
	enum rc rc = before != NULL ? before(arg, err) : RC_OK;
	if (rc == RC_OK)
		rc = take_gate(x, ret_gate_failed, err);
	if (rc == RC_OK)
		rc = db_sync_end(x->db, err);
	else
		(void)!db_sync_end(x->db, &ignored);
	inbox_expect_own(x);
	/* COMMIT may have reached the server, and nobody knows whether it was executed. */
	if (rc == RC_UNAVAILABLE || rc == RC_UNKNOWN)
		return err->rc = RC_UNKNOWN;
	if (rc == RC_OK && looked != NULL)
		find_duplicates(claims, n, looked);
	/* An error behind COMMIT does not undo it, and the next claim finds it again. */
	if (rc == RC_OK && x->next.claims != NULL && db_tx_state(x->db) == DB_TX_OPEN &&
		!early_lock_is_refused(&next.early)) {
		read_begin(x, x->next.claims, x->next.n, &next);
		x->next.transaction = db_transaction(x->db);
	} else if (rc == RC_OK) {
		early_lock_abandon(x, &next.early);
	} else {
		inbox_abandon(x);
	}
	return rc;
}

enum rc inbox_flush(struct inbox *x, struct err *err)
{
	FAULT("before-flush");
	inbox_send(x, END_SAFE, wal_sql, 0, NULL, NULL);
	return inbox_wait(x, "flushing commits", err);
}
