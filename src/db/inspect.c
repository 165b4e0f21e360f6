/* SPDX-License-Identifier: MIT */
/* Opens a second session to find what a session waits for, and to end that wait; or to find which
 * settings inboxd overrides.
 *
 * SQL can catch a cancellation, and COMMIT is often on its way already.  So a transaction takes an
 * advisory lock in front of its COMMIT, the gate, and the second session takes that lock before it
 * cancels.  Whoever comes second fails.
 *
 * Behind a pooler, each transaction marks the server's process by another advisory lock. */
#include "db/internal.h"

#include "base/clock.h"
#include "base/fd.h"
#include "base/utf8.h"

#include <inttypes.h>
#include <sys/param.h>

/* Finds the session by its pid $1, or else by its mark $2. */
#define WHERE_IS_SESSION                                                                     \
	" FROM pg_stat_activity WHERE usename = session_user AND pid = coalesce("            \
	"nullif($1::integer, 0), (SELECT pid FROM pg_locks WHERE locktype = 'advisory' AND " \
	"objsubid = 1 AND classid::bigint << 32 | objid::bigint = $2::bigint LIMIT 1))"

/* A COMMIT has released its mark when it waits for a standby, but then all others wait, too.  A
 * session counts as idle while it describes a statement, which may wait for a lock. */
static const char activity_sql[] =
	"SELECT (SELECT pid" WHERE_IS_SESSION " AND (state NOT LIKE 'idle%' OR "
	"wait_event_type = 'Lock')), "
	"EXISTS (SELECT FROM pg_stat_activity WHERE wait_event = 'SyncRep' AND "
	"usename = session_user AND $1::integer IN (0, pid))";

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

static const char cancel_sql[] =
	"SELECT CASE WHEN $3::bigint IS NULL OR pg_try_advisory_xact_lock($3::bigint) "
	"THEN pg_cancel_backend(pid) WHEN $4::boolean THEN NOT pg_terminate_backend(pid) "
	"END" WHERE_IS_SESSION;

/* A session belongs to the role of its login, which ALTER ROLE ... SET role hides. */
static enum rc exec_as_login(struct db_conn *c, const char *sql, size_t n,
	const struct db_value *args, struct db_result **ret, struct err *err)
{
	db_queue_once(c, "SELECT set_config('role', 'none', true)", NULL);
	return db_exec(c, sql, n, args, false, ret, err);
}

/* The numbers of processes mean nothing on another server of the conninfo. */
static bool is_same_server(const struct db_conn *a, const struct db_conn *b)
{
	return strcmp(PQhost(a->pg), PQhost(b->pg)) == 0 &&
		strcmp(PQport(a->pg), PQport(b->pg)) == 0;
}

static void close_onlooker(struct db_conn *c)
{
	db_conn_close(c->onlooker);
	c->onlooker = NULL;
}

static enum rc open_onlooker(
	const struct config_database *database, struct db_conn *c, struct err *err)
{
	enum { PATIENCE_MS = 3000 };
	const struct db_limits limits = {
		.first_host = c->limits.first_host, .beside = c->is_given_up ? NULL : c};
	struct config_database same = *database;
	same.prepared_statements = !c->is_shared; /* That saves questions to a pooler. */
	same.schema = c->schema_name;             /* Looking for it could wait for the same lock. */
	same.connect_timeout_ms = MIN(same.connect_timeout_ms, PATIENCE_MS);
	if (c->onlooker != NULL && db_conn_is_alive(c->onlooker, false)) {
		c->onlooker->limits.beside = limits.beside;
		return RC_OK;
	}
	close_onlooker(c);
	if (db_conn_open(&same, "inboxd", limits, &c->onlooker, err) != RC_OK)
		return err->rc;
	c->onlooker->patience_ms = same.connect_timeout_ms;
	return RC_OK;
}

void db_look_begin(const struct config_database *database, struct db_conn *c)
{
	struct err ignored;
	(void)open_onlooker(database, c, &ignored);
}

static enum db_seen look_at(const struct config_database *database, struct db_conn *c,
	struct db_holder *ret, struct err *err)
{
	AUTO(result) struct db_result *activity = NULL, *holder = NULL;
	AUTO(free) char *backend = xasprintf("%d", c->backend);
	const struct db_value session[] = {{.data = backend}, {.data = c->mark_key}};
	if (open_onlooker(database, c, err) != RC_OK)
		return DB_SEEN_NOTHING;
	if (!is_same_server(c, c->onlooker)) {
		(void)err_set(err, RC_UNAVAILABLE, "a new session reaches another server");
		return DB_SEEN_NOTHING;
	}
	if (exec_as_login(c->onlooker, activity_sql, 2, session, &activity, err) != RC_OK)
		return DB_SEEN_NOTHING;
	const struct db_value pid = {.data = db_result_text(activity, 0, 0)};
	if (pid.data != NULL &&
		exec_as_login(c->onlooker, holder_sql, 1, &pid, &holder, err) != RC_OK)
		return DB_SEEN_NOTHING;
	if (holder != NULL && db_result_rows(holder) != 0) {
		utf8_clean(
			db_result_value(holder, 0, 0), ret->transaction, sizeof ret->transaction);
		utf8_clean(db_result_value(holder, 0, 1), ret->name, sizeof ret->name);
		return DB_SEEN_LOCK;
	}
	if (c->is_committing && db_result_text(activity, 0, 1)[0] == 't')
		return DB_SEEN_STANDBY;
	return pid.data != NULL ? DB_SEEN_RUNNING : DB_SEEN_IDLE;
}

enum db_seen db_look_at(const struct config_database *database, struct db_conn *c,
	struct db_holder *ret, struct err *err)
{
	const enum db_seen seen = look_at(database, c, ret, err);
	return seen != DB_SEEN_LOCK && seen != DB_SEEN_STANDBY && db_has_answer(c) ? DB_SEEN_ANSWER
										   : seen;
}

void db_look_end(struct db_conn *c)
{
	if (c->onlooker != NULL && !c->onlooker->is_inside)
		close_onlooker(c);
}

/* The second session holds the gate until db_sync_end.  A COMMIT that is not sent yet needs none,
 * because db_queue_commit asks c->interruption. */
bool db_interrupt(struct db_conn *c, enum db_interruption why)
{
	AUTO(result) struct db_result *res = NULL;
	AUTO(free) char *backend = xasprintf("%d", c->backend);
	const struct db_value args[] = {{.data = backend}, {.data = c->mark_key},
		{.data = c->is_committing ? c->gate_key : NULL},
		{.data = why == DB_INTERRUPTED_LOCK ? "true" : "false"}};
	struct err ignored;
	c->onlooker->limits.beside = NULL; /* The first session will get an answer now. */
	if (c->is_committing && !c->onlooker->is_inside)
		db_queue_begin(c->onlooker);
	const bool is_cancelled =
		exec_as_login(c->onlooker, cancel_sql, 4, args, &res, &ignored) == RC_OK &&
		bytes_equal(db_result_value(res, 0, 0), bytes_str("t"));
	if (is_cancelled || why == DB_INTERRUPTED_LOCK)
		c->interruption = why;
	if (!is_cancelled && why == DB_INTERRUPTED_LOCK)
		db_give_up(c, 0);
	return is_cancelled;
}

enum db_interruption db_interruption(const struct db_conn *c)
{
	return c->interruption;
}

const char *db_gate_key(const struct db_conn *c)
{
	return c->gate_key;
}

struct db_session_id db_session_id(const struct db_conn *c)
{
	return (struct db_session_id){c->backend, strtoll(c->mark_key, NULL, 10)};
}

enum rc db_sample_sessions(struct db_conn *c, struct db_value backends, struct db_value marks,
	struct db_result **ret, struct err *err)
{
	static const char sql[] =
		"WITH marked AS MATERIALIZED (SELECT pid, classid::bigint << 32 | objid::bigint AS "
		"mark FROM pg_locks WHERE locktype = 'advisory' AND objsubid = 1) "
		"SELECT place, CASE state WHEN 'active' THEN query END, wait_event_type, "
		"wait_event, "
		"CASE wait_event_type WHEN 'Lock' THEN (SELECT application_name FROM "
		"pg_stat_get_activity((pg_blocking_pids(a.pid))[1]) LIMIT 1) END "
		"FROM unnest($1::bigint[], $2::bigint[]) WITH ORDINALITY s (backend, mark, place), "
		"coalesce(nullif(backend, 0), (SELECT pid FROM marked m WHERE m.mark = s.mark "
		"LIMIT 1), 0) found (pid), pg_stat_get_activity(found.pid::integer) a "
		"WHERE state IS NULL OR state IN ('active', 'disabled') OR "
		"wait_event_type = 'Lock'";
	return exec_as_login(c, sql, 2, (struct db_value[]){backends, marks}, ret, err);
}

struct db_orphan db_orphan_of(const struct db_conn *c)
{
	return (struct db_orphan){c->is_lost ? c->backend : 0, c->opened_ms};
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
