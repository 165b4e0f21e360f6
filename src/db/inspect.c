/* SPDX-License-Identifier: MIT */
/* Finds from a second session what a session waits for, and ends that wait; or finds which settings
 * inboxd overrides.
 *
 * SQL can catch a cancellation, and COMMIT is often on its way already.  So a transaction takes an
 * advisory lock in front of its COMMIT, the gate, and the second session takes that lock before it
 * cancels.  Whoever comes second fails.
 *
 * Behind a pooler, each transaction marks the server's process by another advisory lock. */
#include "db/internal.h"

#include "base/clock.h"
#include "base/fd.h"
#include "base/hash.h"
#include "base/utf8.h"

#include <inttypes.h>
#include <sys/param.h>

/* Finds the session by its pid $1, or else by its mark $2. */
#define WHERE_IS_SESSION                                                                     \
	" FROM pg_stat_activity WHERE usename = session_user AND pid = coalesce("            \
	"nullif($1::integer, 0), (SELECT pid FROM pg_locks WHERE locktype = 'advisory' AND " \
	"objsubid = 1 AND classid::bigint << 32 | objid::bigint = $2::bigint LIMIT 1))"

/* A session counts as idle while it describes a statement, which may wait for a lock. */
static const char activity_sql[] = "SELECT pid, wait_event = 'SyncRep'" WHERE_IS_SESSION
				   " AND (state NOT LIKE 'idle%' OR wait_event_type = 'Lock')";

/* Any role may read these columns of other sessions.  A prepared transaction has the pid 0.  In a
 * deadlock all sessions wait, and any of them is named. */
static const char holder_sql[] =
	"WITH RECURSIVE chain (pid) AS (SELECT unnest(pg_blocking_pids($1::integer)) UNION "
	"SELECT unnest(pg_blocking_pids(pid)) FROM chain) "
	"SELECT concat(pid, ':', (SELECT virtualtransaction FROM pg_locks l "
	"WHERE l.pid = holder.pid LIMIT 1)), CASE pid WHEN 0 THEN 'a prepared transaction' ELSE "
	"format('session %s (role %s, application \"%s\")', pid, usename, application_name) END "
	"FROM (SELECT pid FROM chain WHERE pid <> $1::integer "
	"ORDER BY pg_blocking_pids(pid) <> '{}', pid LIMIT 1) holder "
	"LEFT JOIN pg_stat_activity USING (pid)";

/* Also returns the cancelled transaction, which needs its gate for as long as it has locks.  A
 * session that has passed its gate may just have got the lock that it was seen to wait for. */
static const char cancel_sql[] =
	"SELECT (SELECT virtualtransaction FROM pg_locks l WHERE l.pid = pg_stat_activity.pid "
	"LIMIT 1), CASE WHEN $3::bigint = 0 OR pg_try_advisory_xact_lock($3::bigint) "
	"THEN pg_cancel_backend(pid) WHEN $4::boolean AND pg_blocking_pids(pid) <> '{}' "
	"THEN NOT pg_terminate_backend(pid) END" WHERE_IS_SESSION;

enum {
	MOST_GATES = 1000
}; /* They all stay in the server's table of locks until the last is free. */

/* A session belongs to the role of its login, which ALTER ROLE ... SET role hides.  A transaction
 * would see the other sessions as they were at its first look. */
static enum rc exec_as_login(struct db_conn *c, const char *sql, size_t n,
	const struct db_value *args, struct db_result **ret, struct err *err)
{
	db_queue_once(c, "SELECT set_config('role', 'none', true), pg_stat_clear_snapshot()", NULL);
	return db_exec(c, sql, n, args, false, ret, err);
}

static enum rc exec_about(struct db_conn *c, const char *sql, const struct db_session_id *id,
	const char *may_terminate, struct db_result **ret, struct err *err)
{
	AUTO(free) char *backend = xasprintf("%" PRId64, id->backend);
	AUTO(free) char *mark = xasprintf("%" PRId64, id->mark);
	AUTO(free) char *gate = xasprintf("%" PRId64, id->gate);
	const struct db_value args[] = {
		{.data = backend}, {.data = mark}, {.data = gate}, {.data = may_terminate}};
	return exec_as_login(c, sql, may_terminate != NULL ? 4 : 2, args, ret, err);
}

enum rc db_look_at(
	struct db_conn *c, const struct db_session_id *id, struct db_sight *ret, struct err *err)
{
	AUTO(result) struct db_result *activity = NULL, *holder = NULL;
	if (exec_about(c, activity_sql, id, NULL, &activity, err) != RC_OK)
		return err->rc;
	const struct db_value pid = {.data = db_result_text(activity, 0, 0)};
	if (pid.data != NULL && exec_as_login(c, holder_sql, 1, &pid, &holder, err) != RC_OK)
		return err->rc;
	if (holder != NULL && db_result_rows(holder) != 0) {
		utf8_clean(db_result_value(holder, 0, 0), ret->holder, sizeof ret->holder);
		utf8_clean(db_result_value(holder, 0, 1), ret->text, sizeof ret->text);
		ret->seen = DB_SEEN_LOCK;
	} else if (id->gate != 0 && bytes_equal(db_result_value(activity, 0, 1), bytes_str("t"))) {
		ret->seen = DB_SEEN_STANDBY;
	} else {
		ret->seen = pid.data != NULL ? DB_SEEN_RUNNING : DB_SEEN_IDLE;
	}
	return RC_OK;
}

/* A COMMIT that is not sent yet needs no gate, because db_queue_commit asks c->tx.interruption. */
enum rc db_cancel(struct db_conn *c, const struct db_session_id *id, enum db_interruption why,
	enum db_cancellation *ret, struct err *err)
{
	AUTO(result) struct db_result *res = NULL;
	*ret = DB_CANCEL_FAILED;
	if (id->gate != 0 && c->gates.n_held >= MOST_GATES)
		return RC_OK;
	if (id->gate != 0 && c->gates.n_held++ == 0)
		db_queue_begin(c);
	if (exec_about(c, cancel_sql, id, why == DB_INTERRUPTED_LOCK ? "t" : "f", &res, err) !=
		RC_OK)
		return err->rc;
	const char *answer = db_result_text(res, 0, 1);
	*ret = answer == NULL      ? DB_CANCEL_NEEDLESS
		: answer[0] == 't' ? DB_CANCELLED
				   : DB_CANCEL_FAILED;
	if (*ret == DB_CANCELLED && id->gate != 0 && db_result_text(res, 0, 0) != NULL)
		buf_addf(&c->gates.cancelled, " %s", db_result_text(res, 0, 0));
	return RC_OK;
}

bool db_holds_gates(const struct db_conn *c)
{
	return c->gates.n_held != 0;
}

enum rc db_release_gates(struct db_conn *c, struct err *err)
{
	static const char sql[] = "SELECT FROM pg_locks WHERE virtualtransaction = ANY "
				  "(string_to_array($1, ' ')) LIMIT 1";
	AUTO(result) struct db_result *res = NULL;
	if (c->gates.n_held == 0)
		return RC_OK;
	if (db_exec(c, sql, 1, &(struct db_value){.data = buf_str(&c->gates.cancelled)}, false,
		    &res, err) != RC_OK)
		return err->rc;
	if (db_result_rows(res) != 0)
		return RC_OK;
	c->gates.n_held = 0;
	buf_clear(&c->gates.cancelled);
	db_queue_rollback(c);
	return db_run(c, err);
}

void db_note_interruption(struct db_conn *c, enum db_interruption why)
{
	c->gates.is_taken = true;
	c->tx.interruption = why != DB_NOT_INTERRUPTED ? why : c->tx.interruption;
}

enum db_interruption db_interruption(const struct db_conn *c)
{
	return c->tx.interruption;
}

const char *db_gate_key(const struct db_conn *c)
{
	return c->gates.key;
}

struct db_session_id db_session_id(const struct db_conn *c)
{
	const char *const parts[] = {PQhost(c->pg), PQport(c->pg), PQdb(c->pg), PQuser(c->pg)};
	uint64_t server = HASH_QUICK_START;
	for (size_t i = 0; i < sizeof parts / sizeof parts[0]; i++)
		server = hash_quick(server, bytes_str(parts[i]));
	return (struct db_session_id){server, c->limits.first_host, c->link.backend,
		strtoll(c->gates.mark_key, NULL, 10),
		c->pipeline.has_commit && c->trial == TRIAL_OFF ? strtoll(c->gates.key, NULL, 10)
								: 0};
}

/* For NULL, pg_stat_get_activity returns all sessions.  A wait may have ended since the sample. */
enum rc db_sample_sessions(struct db_conn *c, struct db_value backends, struct db_value marks,
	struct db_result **ret, struct err *err)
{
	static const char sql[] =
		"WITH marked AS MATERIALIZED (SELECT pid, classid::bigint << 32 | objid::bigint AS "
		"mark FROM pg_locks WHERE locktype = 'advisory' AND objsubid = 1) "
		"SELECT place, CASE WHEN state <> 'disabled' THEN query END, wait_event_type, "
		"wait_event, "
		"CASE wait_event_type WHEN 'Lock' THEN (SELECT application_name FROM "
		"pg_stat_get_activity(coalesce((pg_blocking_pids(a.pid))[1], 0))) END "
		"FROM unnest($1::bigint[], $2::bigint[]) WITH ORDINALITY s (backend, mark, place), "
		"coalesce(nullif(backend, 0), (SELECT pid FROM marked m WHERE m.mark = s.mark "
		"LIMIT 1), 0) found (pid), pg_stat_get_activity(found.pid::integer) a "
		"WHERE state IS NULL OR state IN ('active', 'disabled') OR "
		"wait_event_type = 'Lock'";
	return exec_as_login(c, sql, 2, (struct db_value[]){backends, marks}, ret, err);
}

struct db_orphan db_orphan_of(const struct db_conn *c)
{
	return (struct db_orphan){db_is_lost(c) ? c->link.backend : 0, c->opened_ms};
}

/* A later session may have got the pid.  Ending the wait for a standby would show a commit that a
 * failover can undo. */
void db_end_orphan(struct db_conn *c, struct db_orphan orphan)
{
	static const char sql[] =
		"SELECT pg_catalog.pg_terminate_backend(pid) FROM pg_catalog.pg_stat_activity "
		"WHERE pid = $1::integer AND usename = session_user AND "
		"application_name = pg_catalog.current_setting('application_name') AND "
		"backend_start <= pg_catalog.clock_timestamp() - $2::float8 * '1 ms'::interval AND "
		"wait_event IS DISTINCT FROM 'SyncRep'";
	AUTO(free) char *pid = xasprintf("%d", orphan.backend);
	AUTO(free) char *age_ms = xasprintf("%" PRIu64, clock_ms() - orphan.opened_ms);
	const struct db_value args[] = {{.data = pid}, {.data = age_ms}};
	struct err ignored;
	if (orphan.backend != 0)
		(void)exec_as_login(c, sql, 2, args, NULL, &ignored);
}

enum rc db_is_set_read_only(const struct config_database *database, bool *ret, struct err *err)
{
	static const char sql[] =
		"SELECT FROM pg_catalog.pg_settings WHERE name = 'default_transaction_read_only' "
		"AND setting = 'on' AND source NOT IN ('user', 'database user', 'client', "
		"'session')";
	AUTO(result) struct db_result *rows = NULL;
	struct config_database any_schema = *database;
	struct db_conn *bare = NULL;
	any_schema.schema = UNCONST("public"); /* It need not be looked for. */
	any_schema.connect_timeout_ms = 3000;  /* A full pool lets a new session wait. */
	if (db_conn_open(&any_schema, "inboxd", (struct db_limits){.is_bare = true}, &bare, err) !=
		RC_OK)
		return err->rc;
	bare->patience_ms = any_schema.connect_timeout_ms;
	const enum rc rc = db_exec(bare, sql, 0, NULL, false, &rows, err);
	db_conn_close(bare);
	if (rc == RC_OK)
		*ret = db_result_rows(rows) != 0;
	return rc;
}

enum rc db_find_overrides(const struct config_database *database, struct db_limits limits,
	void (*found)(void *arg, const char *name, const char *theirs, const char *ours), void *arg,
	struct err *err)
{
	const struct db_limits bare = {
		.statement_ms = limits.statement_ms, .is_for_handlers = true, .is_bare = true};
	struct db_conn *c;
	if (db_conn_open(database, "inboxd --check", bare, &c, err) != RC_OK)
		return err->rc;
	enum rc rc = db_compare_settings(c, database, limits, found, arg, err);
	db_conn_close(c);
	return rc;
}
