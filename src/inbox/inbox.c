/* SPDX-License-Identifier: MIT */
/* Transactions of one statement, and what is checked before any message is taken. */
#include "inbox/inbox.h"

#include "base/backoff.h"
#include "base/fault.h"
#include "base/fd.h"
#include "db/migrate.h"
#include "inbox/sql.h"

#include <sys/param.h>
#include <unistd.h>

/* A statement of ours takes milliseconds; one that takes longer waits for something that does not
 * come. */
enum { OWN_LIMIT_MS = 10000, OWN_LIMIT_MOST_MS = 60000 };

void inbox_init(struct inbox *x, struct db_conn *db, const struct config_consumer *consumer)
{
	*x = (struct inbox){.db = db, .consumer = consumer, .session = random_u64()};
}

int64_t inbox_lock_id(const struct inbox *x, struct bytes key)
{
	return (int64_t)key_lock_id(db_conn_schema_name(x->db), (uint32_t)x->id, key);
}

/* Consumers have positive ids, so no key has this lock. */
int64_t inbox_entity_lock_id(const struct inbox *x, struct bytes entity)
{
	return (int64_t)key_lock_id(db_conn_schema_name(x->db), (uint32_t)-x->id, entity);
}

void inbox_queue(struct inbox *x, const char *sql, size_t n, const struct db_value *args,
	struct db_result **ret)
{
	if (x->gate.queue != NULL)
		x->gate.queue(x, db_takes_over(sql));
	db_queue(x->db, db_sql(x->db, sql), n, args, true, ret);
}

void inbox_abandon(struct inbox *x)
{
	struct err ignored;
	if (db_tx_state(x->db) == DB_TX_OPEN || db_tx_state(x->db) == DB_TX_FAILED)
		(void)!inbox_rollback(x, &ignored);
}

/* The first statement of a transaction shows that the consumer runs, and says how to commit. */
#define FIRST_SQL                                                         \
	"SELECT " INBOX_RUNNING_SQL ", " LINEAGE_SIGN_SQL ", "            \
	"pg_catalog.set_config('synchronous_commit', $2, true), "         \
	"pg_catalog.set_config('client_min_messages', 'warning', true), " \
	"pg_catalog.set_config('inboxd.entry', $3, true), "               \
	"pg_catalog.set_config('inboxd.other_entries', $4, true), " FLOOR_SET_SQL("$5")
#define PROOF_SQL(daemon, tick) \
	"INSERT INTO @.witness VALUES (" daemon "::bigint, " tick "::bigint)"

bool inbox_has_entries(const struct inbox *x)
{
	const struct config_consumer *c = x->consumer;
	return c->other_entries != NULL || strcmp(c->identity, c->name) != 0;
}

void inbox_queue_begin(struct inbox *x, enum inbox_end end)
{
	const struct config_consumer *c = x->consumer;
	const bool proves = end == END_PROVEN && x->lineage != NULL;
	x->proof = proves ? witness_tick(x->lineage->witness) : 0;
	const struct db_value args[] = {VALUE_INT(x->id),
		value_text(end == END_QUICK ? "off" : c->database->synchronous_commit),
		value_text(inbox_has_entries(x) ? c->name : ""),
		value_text(c->other_entries != NULL ? c->other_entries : ""),
		VALUE_INT(end == END_TAKEN ? x->floor.at_ms : 0),
		VALUE_INT(proves ? x->lineage->witness->daemon : 0), VALUE_INT(x->proof)};
	db_queue_begin(x->db);
	inbox_queue(x,
		proves ? DB_TAKING_OVER "WITH w AS (" PROOF_SQL("$6", "$7") ") " FIRST_SQL
		       : DB_TAKING_OVER FIRST_SQL,
		proves ? 7 : 5, args, x->id != 0 && x->lineage != NULL ? &x->sign : NULL);
	db_note_numbers(x->db);
}

/* COMMIT may wait long for a standby, but statement_timeout does not apply to that wait. */
void inbox_queue_end(struct inbox *x, enum inbox_end end)
{
	if (end == END_PROVEN && x->lineage != NULL && x->proof == 0) {
		x->proof = witness_tick(x->lineage->witness);
		inbox_queue(x, PROOF_SQL("$1", "$2"),
			VALUES(VALUE_INT(x->lineage->witness->daemon), VALUE_INT(x->proof)), NULL);
	}
	if (end != END_LATER)
		db_queue_commit(x->db);
}

void inbox_send_end(struct inbox *x, enum inbox_end end)
{
	inbox_queue_end(x, end);
	db_sync(x->db);
	FAULT("own-commit-sent");
}

void inbox_send(struct inbox *x, enum inbox_end end, const char *sql, size_t n,
	const struct db_value *args, struct db_result **ret)
{
	inbox_queue_begin(x, end);
	inbox_queue(x, sql, n, args, ret);
	inbox_send_end(x, end);
}

void inbox_send_read(struct inbox *x, const char *sql, size_t n, const struct db_value *args,
	struct db_result **ret)
{
	if (!db_may_read_outside(x->db)) {
		inbox_send(x, END_SAFE, sql, n, args, ret);
		return;
	}
	db_queue_own_limits(x->db);
	inbox_queue(x, sql, n, args, ret);
	db_sync(x->db);
}

enum rc inbox_wait(struct inbox *x, const char *doing, struct err *err)
{
	const enum rc rc = db_sync_end(x->db, err);
	AUTO(result) struct db_result *sign = x->sign;
	x->sign = NULL;
	if (rc == RC_OK &&
		(sign == NULL || lineage_check_sign(x->lineage, sign_of(sign, 1), err) == RC_OK))
		return RC_OK;
	inbox_abandon(x);
	return doing != NULL ? err_ctx(err, "%s", doing) : err->rc;
}

enum rc inbox_probe(struct inbox *x, struct err *err)
{
	/* A megabyte, which is rolled back. */
	static const char room_sql[] =
		"INSERT INTO @.room (filler) SELECT pg_catalog.repeat('x', 1000) "
		"FROM pg_catalog.generate_series(1, 1000)";
	inbox_send(x, END_LATER, room_sql, 0, NULL, NULL);
	return inbox_wait(x, NULL, err) == RC_OK ? inbox_rollback(x, err) : err->rc;
}

uint32_t inbox_statement_limit_ms(const struct config_consumer *c)
{
	return MIN(MAX(c->handler_timeout_ms, OWN_LIMIT_MS), OWN_LIMIT_MOST_MS);
}

enum rc inbox_rollback(struct inbox *x, struct err *err)
{
	db_queue_rollback(x->db);
	return db_run(x->db, err);
}

static const char limits_sql[] =
	"SELECT pg_catalog.current_setting('max_locks_per_transaction')::bigint * "
	"(pg_catalog.current_setting('max_connections')::bigint + "
	"pg_catalog.current_setting('max_prepared_transactions')::bigint), " INBOX_SERVER_SINCE_SQL;

enum rc inbox_check_schema(struct inbox *x, struct err *err)
{
	AUTO(result) struct db_result *limits = NULL;

	db_queue_own_limits(x->db);
	if (migrate_check(x->db, err) != RC_OK)
		return err->rc;
	db_queue_own_limits(x->db);
	if (db_exec(x->db, limits_sql, 0, NULL, true, &limits, err) != RC_OK)
		return err_ctx(err, "reading the server's limits");
	x->server_since = db_result_int(limits, 0, 1);
	/* Half of the lock table for us: others lock too. */
	uint64_t most = (uint64_t)db_result_int(limits, 0, 0) / 2;
	if (x->consumer->order.entity.text != NULL)
		most /= 2; /* each message may lock an entity, too */
	x->lock_room = most;
	uint64_t wanted =
		(uint64_t)config_least_workers(x->consumer) * x->consumer->defaults.batch_max;
	if (wanted > most)
		return err_set(err, RC_FATAL,
			"workers x batch.max = %llu keys may be locked at once, but the server has "
			"room for %llu: lower batch.max or raise max_locks_per_transaction",
			(unsigned long long)wanted, (unsigned long long)most);
	return RC_OK;
}

size_t inbox_lock_share(const struct inbox *x)
{
	const uint64_t sessions = x->lineage != NULL ? x->lineage->witness->seen.sessions : 0;
	return sessions > 1 ? x->lock_room / sessions + 1 : SIZE_MAX;
}

const char *park_state_name(enum park_state state)
{
	static const char *const names[] = {[PARK_STATE_WAITING] = "waiting",
		[PARK_STATE_FAILED] = "failed",
		[PARK_STATE_MISMATCH] = "mismatch",
		[PARK_STATE_UNRESOLVED] = "unresolved",
		[PARK_STATE_DISCARDED] = "discarded",
		[PARK_STATE_DUPLICATE] = "duplicate",
		[PARK_STATE_DEBOUNCED] = "debounced",
		[PARK_STATE_OTHER] = "?"};
	return names[state];
}

enum park_state park_state_of(struct bytes name)
{
	enum park_state state = PARK_STATE_WAITING;
	if (name.data == NULL)
		return PARK_STATE_NONE;
	while (state < PARK_STATE_OTHER && !bytes_equal(name, bytes_str(park_state_name(state))))
		state++;
	return state;
}

static const char trace_sql[] =
	"SELECT EXISTS (SELECT FROM @.inbox WHERE consumer = $1::integer AND key = $2::bytea), "
	"p.state, CASE WHEN p.reason IN ('rejected', 'retry', 'sql_error', 'wait') THEN p.detail "
	"ELSE pg_catalog.concat_ws(': ', p.reason, nullif(p.detail, p.reason)) END, "
	"nullif(p.sqlstate, ''), nullif(pg_catalog.date_trunc('milliseconds', "
	"greatest(p.next_at - p.changed_at, '0')), '0'::interval)::text, p.id::text, "
	"(SELECT r.data FROM @.result r WHERE r.consumer = $1::integer AND r.key = $2::bytea), "
	"p.last_attempts #>> '{0, backtrace}', "
	"CASE WHEN p.last_attempts #>> '{0, statement}' IS NULL "
	"THEN p.last_attempts #>> '{0, error}' END, p.reason = 'mismatch' "
	"FROM (SELECT) one LEFT JOIN LATERAL (SELECT * FROM @.parked x "
	"WHERE x.consumer = $1::integer AND (x.key = $2::bytea OR x.key IS NULL AND $2 IS NULL) "
	"ORDER BY x.changed_at DESC LIMIT 1) p ON true";

enum rc inbox_trace(struct inbox *x, struct bytes key, struct inbox_trace *ret, struct err *err)
{
	struct db_result *res = NULL;
	inbox_send(x, END_SAFE, trace_sql, VALUES(VALUE_INT(x->id), value_key(key)), &res);
	if (inbox_wait(x, "looking for what became of the message", err) != RC_OK) {
		db_result_free(res);
		return err->rc;
	}
	*ret = (struct inbox_trace){
		.result = res,
		.is_committed = db_result_int(res, 0, 0) != 0,
		.state = park_state_of(db_result_value(res, 0, 1)),
		.reason = db_result_value(res, 0, 2),
		.sqlstate = db_result_value(res, 0, 3),
		.delay = db_result_value(res, 0, 4),
		.id = db_result_value(res, 0, 5),
		.stored = db_result_value(res, 0, 6),
		.backtrace = db_result_value(res, 0, 7),
		.error = db_result_value(res, 0, 8),
		.is_mismatch = db_result_int(res, 0, 9) != 0,
	};
	return RC_OK;
}
