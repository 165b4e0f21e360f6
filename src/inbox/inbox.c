/* SPDX-License-Identifier: MIT */
/* The inbox's statements, and what is checked before any message is taken. */
#include "inbox/inbox.h"

#include "base/backoff.h"
#include "base/fault.h"
#include "base/fd.h"
#include "db/migrate.h"
#include "inbox/sql.h"

#include <stdio.h>

/* A statement of ours takes milliseconds; one that takes longer waits for something that does not
 * come. */
enum { OWN_LIMIT_MS = 10000, OWN_PATIENCE_MS = 60000 };

/* @ stands for the schema.
 *
 * The search path is the handler's, and anybody may have made objects in it.  So functions are
 * named with their schema, and an operator is used only with exactly the types of a built-in one,
 * which PostgreSQL then prefers.
 *
 * Arrays come by a subquery, which hides their length from the planner: for short arrays it would
 * make a new plan each time. */
static const char *const texts[SQL_COUNT] = {
	/* now() identifies the transaction, for SQL_GATE.  The setting tells the next statement
	 * what was locked.  That statement has a younger snapshot, so it sees what was committed
	 * before the lock was free. */
	[SQL_LOCK_ONE] =
		"SELECT extract(epoch FROM pg_catalog.now()), pg_catalog.set_config('inboxd.held', "
		"pg_catalog.pg_try_advisory_xact_lock($1::bigint)::text, true)",
	/* '*': all are locked, as nearly always; otherwise a digit 0 or 1 for each. */
	[SQL_LOCK_MANY] =
		"SELECT extract(epoch FROM pg_catalog.now()), pg_catalog.set_config('inboxd.held', "
		"CASE WHEN pg_catalog.bool_and(l.is_locked) THEN '*' "
		"ELSE pg_catalog.string_agg(CASE WHEN l.is_locked THEN '1' ELSE '0' END, '') END, "
		"true) "
		"FROM (SELECT pg_catalog.pg_try_advisory_xact_lock(t.id) AS is_locked "
		"FROM pg_catalog.unnest((SELECT $1::bigint[])) AS t (id)) l",

	/* The insert decides.  A delivery does not claim a key that is parked with the same
	 * content. In most cases nothing of the consumer is parked, and one look says so for all
	 * keys. */
	[SQL_INSERT_ONE] =
		"INSERT INTO @.inbox (consumer, key, fingerprint) "
		"SELECT $1::integer, $2::bytea, $3::bytea "
		"WHERE pg_catalog.current_setting('inboxd.held')::boolean AND ($4::boolean OR "
		"NOT EXISTS (SELECT FROM @.parked p WHERE p.consumer = $1::integer AND "
		"p.key = $2::bytea AND p.fingerprint = $3::bytea)) "
		"ON CONFLICT DO NOTHING RETURNING 1",
	[SQL_INSERT_MANY] =
		"INSERT INTO @.inbox (consumer, key, fingerprint) SELECT $1::integer, t.k, t.f "
		"FROM ROWS FROM (pg_catalog.unnest((SELECT $2::bytea[])), "
		"pg_catalog.unnest((SELECT $3::bytea[]))) WITH ORDINALITY AS t (k, f, o) "
		"WHERE ((SELECT pg_catalog.current_setting('inboxd.held') = '*') OR "
		"pg_catalog.get_bit("
		"(SELECT nullif(pg_catalog.current_setting('inboxd.held'), '*')::bit varying), "
		"t.o::integer - 1) = 1) AND "
		"(NOT (SELECT EXISTS (SELECT FROM @.parked p WHERE p.consumer = $1::integer AND "
		"p.key IS NOT NULL)) OR (SELECT true FROM @.parked p WHERE p.consumer = "
		"$1::integer "
		"AND p.key = t.k AND p.fingerprint = t.f) IS NULL) "
		"ORDER BY t.o ON CONFLICT DO NOTHING RETURNING key",
	/* The row of a retry is deleted by the transaction of its work. */
	[SQL_TAKE_ROW] = "DELETE FROM @.parked WHERE id = $1::bigint AND state = 'waiting' AND "
			 "token = $2::bigint RETURNING 1",
	[SQL_FORGET] = "DELETE FROM @.inbox WHERE consumer = $1::integer AND "
		       "key = ANY ($2::bytea[])",
	/* Counts the attempts that may begin now, each once in a life of the consumer's process.
	 * The lock of the key shows whether the message runs elsewhere, and then it is not counted.
	 * Equal messages without key share a row. */
	[SQL_START] =
		"WITH m AS MATERIALIZED ("
		"SELECT t.o, t.k, t.f, pg_catalog.pg_try_advisory_xact_lock(t.l) AS free, "
		"coalesce(("
		"SELECT s.count - (s.life = $2::bigint)::integer FROM @.started s "
		"WHERE s.consumer = $1::integer AND s.key = t.k AND s.fingerprint = t.f), 0) AS "
		"before "
		"FROM ROWS FROM (pg_catalog.unnest((SELECT $5::bytea[])), "
		"pg_catalog.unnest((SELECT $6::bytea[])), "
		"pg_catalog.unnest((SELECT $7::bigint[]))) WITH ORDINALITY AS t (k, f, l, o)), "
		"counted AS (INSERT INTO @.started AS s (consumer, key, fingerprint, count, life) "
		"SELECT DISTINCT $1::integer, m.k, m.f, 1, $2::bigint FROM m "
		"WHERE m.free AND m.before <= $3::integer AND m.o < ALL (SELECT x.o FROM m x "
		"WHERE $4::boolean AND (x.before > $3::integer OR NOT x.free)) "
		"ON CONFLICT (consumer, key, fingerprint) DO UPDATE SET count = s.count + 1, "
		"life = excluded.life, at = pg_catalog.now() WHERE s.life <> excluded.life) "
		"SELECT CASE WHEN m.free THEN m.before ELSE -1 END FROM m ORDER BY m.o",
	[SQL_END] = "SELECT @.end_runs($1::integer, $2::bytea[], $3::bytea[])",
	[SQL_TAKE_BACK] = "SELECT @.take_back($1, $2::bigint, $3::bytea[])",
	/* The fingerprints of keys that are taken.  The commits that these duplicates repeat may
	 * not be on the disk or on the standbys yet, if nobody waited for that.  With a message in
	 * the WAL our own COMMIT waits for both. */
	[SQL_LOOK] =
		"SELECT (SELECT i.fingerprint FROM @.inbox i WHERE i.consumer = $1::integer AND "
		"i.key = t.k) FROM pg_catalog.unnest((SELECT $2::bytea[])) WITH ORDINALITY AS t "
		"(k, o) "
		"WHERE (SELECT pg_catalog.pg_logical_emit_message(true, 'inboxd', '')) IS NOT NULL "
		"ORDER BY t.o",

	/* COMMIT reads a cursor WITH HOLD to its end, and this one ends in an error.  So nobody can
	 * commit before SQL_UNGUARD. */
	[SQL_GUARD] =
		"DECLARE inboxd_guard NO SCROLL CURSOR WITH HOLD FOR SELECT @.refuse_commit()",
	[SQL_UNGUARD] = "CLOSE ALL",
	/* Fails unless the transaction that claimed is still open; then PostgreSQL does not execute
	 * the COMMIT behind it.  Functions instead of operators, because this runs in the search
	 * path and the role that the handler has left. */
	[SQL_GATE] = "SELECT pg_catalog.int4div(1, pg_catalog.numeric_eq(extract(epoch FROM "
		     "pg_catalog.now()), $1)::integer), "
		     "pg_catalog.set_config('synchronous_commit', $2, true), "
		     "pg_catalog.set_config('statement_timeout', '0', true), "
		     "pg_catalog.set_config('client_min_messages', 'warning', true), "
		     "pg_catalog.set_config('role', $3, true)",
	[SQL_RESULT] = "INSERT INTO @.result (consumer, key, data, content_type) "
		       "VALUES ($1::integer, $2::bytea, $3::bytea, $4)",
	/* COMMIT may wait for a standby longer than a statement may take. */
	[SQL_DURABLE] = "SELECT pg_catalog.set_config('synchronous_commit', $1, true), "
			"pg_catalog.set_config('statement_timeout', '0', true), "
			"pg_catalog.set_config('client_min_messages', 'warning', true)",
	/* Only a commit that wrote something is waited for, with all commits before it. */
	[SQL_FLUSH] = "SELECT pg_catalog.pg_logical_emit_message(true, 'inboxd', '')",

	[SQL_PARK] = "SELECT p.outcome, p.id FROM @.park($1::integer, $2::bytea, $3::bytea, $4, "
		     "$5, $6, $7, $8::integer, $9::integer, $10::bigint, $11::bigint, $12::bigint, "
		     "$13, $14::bytea, $15::bytea, $16::boolean, $17::bytea, $18::bytea, "
		     "$19::bigint) p",
	[SQL_CHUNK] = "INSERT INTO @.parked_chunk (parked, seq, data) "
		      "VALUES ($1::bigint, $2::integer, $3::bytea)",
	[SQL_TAKE_DUE] =
		"SELECT d.id, d.token, d.attempts, d.crashes, d.key, d.fingerprint, "
		"d.exchange, d.routing_key, d.redelivered, d.properties, "
		"CASE WHEN d.state = 'waiting' THEN coalesce(d.body, @.parked_body(d.id)) END, "
		"d.state, d.reason, CASE WHEN d.sqlstate = '' THEN d.detail "
		"ELSE 'SQLSTATE '::text || d.sqlstate END, d.losses, "
		"d.state = 'waiting' AND d.next_at <= pg_catalog.clock_timestamp() "
		"FROM @.take_due($1::integer, $2::integer, $3::integer, $4::bigint, $5::bigint, "
		"$6::boolean) d",
	/* The number 1000.0 has the type of what stands before it. */
	[SQL_SUMMARIZE] =
		"SELECT (SELECT (extract(epoch FROM pg_catalog.min(next_at) - "
		"pg_catalog.clock_timestamp())::numeric * 1000.0)::bigint "
		"FROM @.parked WHERE consumer = $1::integer AND state = 'waiting'), "
		"(SELECT pg_catalog.count(*) FROM (SELECT FROM @.parked "
		"WHERE consumer = $1::integer AND state <> 'discarded' LIMIT $2::bigint) p), "
		"EXISTS (SELECT FROM @.parked WHERE consumer = $1::integer AND state = 'waiting' "
		"AND "
		"next_at <= pg_catalog.clock_timestamp() AND reason = 'redelivered' AND attempts = "
		"0), (SELECT pause FROM @.consumer_view WHERE id = $1::integer)",
	[SQL_ADOPT_KEY] = "SELECT @.adopt_key($1::bigint, $2::bigint, $3::bytea, $4::bytea)",
	[SQL_GIVE_BACK] = "SELECT @.give_back($1::bigint, $2::bigint, $3::bigint, $4::boolean)",
	[SQL_COUNT_CRASH] = "SELECT @.count_crash($1::bigint, $2::bigint, $3, $4, $5::integer, "
			    "$6::integer, $7::bigint)",

	/* A megabyte, which is rolled back. */
	[SQL_ROOM] = "INSERT INTO @.room (filler) SELECT pg_catalog.repeat('x', 1000) "
		     "FROM pg_catalog.generate_series(1, 1000)",
	[SQL_LIMITS] = "SELECT pg_catalog.current_setting('max_locks_per_transaction')::bigint * "
		       "(pg_catalog.current_setting('max_connections')::bigint + "
		       "pg_catalog.current_setting('max_prepared_transactions')::bigint), "
		       "(extract(epoch FROM pg_catalog.pg_postmaster_start_time())::numeric * "
		       "1000000.0)::bigint, pg_catalog.current_setting('role')",
	[SQL_REGISTER] =
		"SELECT r.consumer, r.refused FROM @.register($1, nullif($2, ''), "
		"pg_catalog.string_to_array(nullif($3, ''), ' '), $4, $5, $6, $7, $8::bigint, "
		"$9, $10, $11) r",
	[SQL_TRACE] =
		"SELECT EXISTS (SELECT FROM @.inbox i WHERE i.consumer = $1::integer AND "
		"i.key = $2::bytea), "
		"p.state, CASE WHEN p.reason IN ('rejected', 'retry', 'sql_error') THEN p.detail "
		"ELSE pg_catalog.concat_ws(': ', p.reason, nullif(p.detail, p.reason)) END, "
		"nullif(p.sqlstate, ''), nullif(pg_catalog.date_trunc('milliseconds', "
		"greatest(p.next_at - p.changed_at, '0')), '0'::interval)::text, p.id::text, "
		"(SELECT r.data FROM @.result r WHERE r.consumer = $1::integer AND "
		"r.key = $2::bytea) "
		"FROM (SELECT) one LEFT JOIN LATERAL (SELECT * FROM @.parked x "
		"WHERE x.consumer = $1::integer AND x.key IS NOT DISTINCT FROM $2::bytea "
		"ORDER BY x.changed_at DESC LIMIT 1) p ON true",
	[SQL_FIND] = "SELECT id FROM @.consumer WHERE name = $1",
};

char *inbox_sql_text(const char *text, const char *schema)
{
	struct buf b = {0};
	for (; *text != '\0'; text++) {
		if (*text == '@')
			buf_add_str(&b, schema);
		else
			buf_add_byte(&b, (uint8_t)*text);
	}
	(void)buf_str(&b);
	return (char *)b.data;
}

void inbox_init(struct inbox *x, struct db_conn *db, const struct config_consumer *consumer)
{
	*x = (struct inbox){.db = db, .consumer = consumer, .session = random_u64()};
	for (size_t i = 0; i < SQL_COUNT; i++)
		x->sql[i] = inbox_sql_text(texts[i], db_conn_schema(db));
}

void inbox_done(struct inbox *x)
{
	for (size_t i = 0; i < SQL_COUNT; i++) {
		free(x->sql[i]);
		x->sql[i] = NULL;
	}
}

int64_t inbox_lock_id(const struct inbox *x, struct bytes key)
{
	return (int64_t)key_lock_id(x->consumer->database->schema, (uint32_t)x->id, key);
}

enum rc inbox_queue(struct inbox *x, enum inbox_sql sql, size_t n, const struct db_value *args,
	bool binary_result, struct err *err)
{
	return db_queue(x->db, x->sql[sql], n, args, binary_result, err);
}

void inbox_abandon(struct inbox *x)
{
	struct err ignored;
	if (db_tx_state(x->db) == DB_TX_OPEN || db_tx_state(x->db) == DB_TX_FAILED)
		(void)!inbox_rollback(x, &ignored);
}

enum rc inbox_end(struct inbox *x, enum rc rc, struct err *err)
{
	struct err later;
	enum rc end = db_sync_end(x->db, rc == RC_OK ? err : &later);
	if (rc == RC_OK)
		rc = end;
	if (rc != RC_OK)
		inbox_abandon(x);
	return rc;
}

static enum rc queue_commit(struct inbox *x, const char *synchronous_commit, struct err *err)
{
	const struct db_value level = value_text(synchronous_commit);
	if (inbox_queue(x, SQL_DURABLE, 1, &level, false, err) != RC_OK ||
		db_queue_commit(x->db, err) != RC_OK || db_sync(x->db, err) != RC_OK)
		return err->rc;
	return RC_OK;
}

/* Takes the results of what queue_commit has queued.  rc: of the results before them. */
static enum rc end_commit(struct inbox *x, enum rc rc, struct err *err)
{
	struct err later;
	if (rc == RC_OK) {
		rc = db_next(x->db, NULL, err);
		if (rc == RC_OK)
			rc = db_take_commit(x->db, err);
		if (rc == RC_UNAVAILABLE)
			rc = err->rc = RC_UNKNOWN;
	}
	/* If the session is lost behind the answer to COMMIT, that answer still counts. */
	(void)!db_sync_end(x->db, &later);
	if (rc != RC_OK)
		inbox_abandon(x);
	return rc;
}

enum rc inbox_commit_open(struct inbox *x, struct err *err)
{
	if (queue_commit(x, x->consumer->database->synchronous_commit, err) != RC_OK)
		return err->rc;
	return end_commit(x, RC_OK, err);
}

enum rc inbox_run_as(struct inbox *x, const char *synchronous_commit, enum inbox_sql sql, size_t n,
	const struct db_value *args, struct db_result **ret, struct err *err)
{
	struct db_result *res = NULL;
	bool is_committed = synchronous_commit != NULL;
	if (db_queue_begin(x->db, err) != RC_OK ||
		inbox_queue(x, sql, n, args, true, err) != RC_OK ||
		(is_committed ? queue_commit(x, synchronous_commit, err) : db_sync(x->db, err)) !=
			RC_OK)
		return err->rc;
	if (sql == SQL_PARK)
		FAULT("park-sent");
	FAULT("own-commit-sent");
	enum rc rc = db_next(x->db, &res, err);
	rc = is_committed ? end_commit(x, rc, err) : inbox_end(x, rc, err);
	if (rc == RC_OK && ret != NULL)
		*ret = res;
	else
		db_result_free(res);
	return rc;
}

enum rc inbox_run(struct inbox *x, enum inbox_sql sql, size_t n, const struct db_value *args,
	struct db_result **ret, struct err *err)
{
	return inbox_run_as(x, x->consumer->database->synchronous_commit, sql, n, args, ret, err);
}

enum rc inbox_probe(struct inbox *x, struct err *err)
{
	if (inbox_run_as(x, NULL, SQL_ROOM, 0, NULL, NULL, err) != RC_OK)
		return err->rc;
	return inbox_rollback(x, err);
}

uint32_t inbox_statement_limit_ms(const struct config_consumer *c)
{
	return c->handler_timeout_ms > OWN_LIMIT_MS ? c->handler_timeout_ms : OWN_LIMIT_MS;
}

void inbox_expect_own(struct inbox *x)
{
	uint32_t limit_ms = inbox_statement_limit_ms(x->consumer);
	db_conn_patience(x->db, limit_ms < OWN_PATIENCE_MS ? limit_ms : OWN_PATIENCE_MS);
}

void inbox_expect_handler(struct inbox *x)
{
	db_conn_patience(x->db, x->consumer->handler_timeout_ms);
}

enum rc inbox_rollback(struct inbox *x, struct err *err)
{
	inbox_expect_own(x);
	if (db_queue_rollback(x->db, err) != RC_OK || db_sync(x->db, err) != RC_OK)
		return err->rc;
	return db_sync_end(x->db, err);
}

enum rc inbox_check_schema(struct inbox *x, struct err *err)
{
	AUTO(result) struct db_result *limits = NULL;

	if (migrate_check(x->db, err) != RC_OK)
		return err->rc;
	if (db_exec(x->db, x->sql[SQL_LIMITS], 0, NULL, true, &limits, err) != RC_OK)
		return err_ctx(err, "reading the server's limits");
	x->server_since = db_result_int(limits, 0, 1);
	struct bytes role = db_result_value(limits, 0, 2);
	(void)snprintf(x->role, sizeof x->role, "%.*s", (int)role.size, (const char *)role.data);
	/* Half of the lock table for us: others lock too. */
	uint64_t most = (uint64_t)db_result_int(limits, 0, 0) / 2;
	uint64_t wanted = (uint64_t)x->consumer->workers * x->consumer->batch_max;
	if (wanted > most)
		return err_set(err, RC_FATAL,
			"workers x batch.max = %llu keys may be locked at once, but the server has "
			"room for %llu: lower batch.max or raise max_locks_per_transaction",
			(unsigned long long)wanted, (unsigned long long)most);
	return RC_OK;
}

enum rc inbox_register(struct inbox *x, const struct inbox_origin *origin, struct err *err)
{
	const struct config_consumer *c = x->consumer;
	const struct db_value args[] = {value_text(c->name), value_text(origin->cluster),
		value_text(origin->places), value_text(origin->vhost), value_text(c->queue),
		value_text(c->key.text), value_text(c->fingerprint.text), VALUE_INT(c->keep_s),
		value_text(c->dead_letter.exchange), value_text(c->dead_letter.routing_key),
		value_text(c->dead_letter.exchange != NULL ? c->broker_name : NULL)};
	AUTO(result) struct db_result *res = NULL;

	if (inbox_run(x, SQL_REGISTER, 11, args, &res, err) != RC_OK)
		return err_ctx(err, "registering consumer \"%s\"", c->name);
	struct bytes refused = db_result_value(res, 0, 1);
	if (refused.data != NULL)
		return err_set(err, RC_FATAL,
			"consumer \"%s\" is registered otherwise: %.*s; if that is meant, run "
			"`inboxctl consumers accept %s`",
			c->name, (int)refused.size, (const char *)refused.data, c->name);
	x->id = (int32_t)db_result_int(res, 0, 0);
	return RC_OK;
}

enum rc inbox_try(struct inbox *x, struct err *err)
{
	const struct inbox_origin nowhere = {"", "", ""};
	const struct db_value name = value_text(x->consumer->name);
	AUTO(result) struct db_result *res = NULL;
	db_conn_try(x->db);
	if (inbox_run(x, SQL_FIND, 1, &name, &res, err) != RC_OK)
		return err_ctx(err, "looking for consumer \"%s\"", x->consumer->name);
	if (db_result_rows(res) == 0)
		return inbox_register(x, &nowhere, err);
	x->id = (int32_t)db_result_int(res, 0, 0);
	return RC_OK;
}

enum rc inbox_trace(struct inbox *x, struct bytes key, struct inbox_trace *ret, struct err *err)
{
	const struct db_value none = {0};
	const struct db_value args[] = {VALUE_INT(x->id), key.size != 0 ? value_bytea(key) : none};
	struct db_result *res = NULL;
	if (inbox_run(x, SQL_TRACE, 2, args, &res, err) != RC_OK)
		return err_ctx(err, "looking for what became of the message");
	*ret = (struct inbox_trace){
		.result = res,
		.is_committed = db_result_int(res, 0, 0) != 0,
		.state = db_result_value(res, 0, 1),
		.reason = db_result_value(res, 0, 2),
		.sqlstate = db_result_value(res, 0, 3),
		.delay = db_result_value(res, 0, 4),
		.id = db_result_value(res, 0, 5),
		.stored = db_result_value(res, 0, 6),
	};
	return RC_OK;
}
