/* SPDX-License-Identifier: MIT */
/* Finds out at the login what stands between inboxd and the server.
 *
 * A session is ours if the server's own process id has come with the login, or if the user has
 * stated `pool_mode: session`.  Any other one counts as shared. */
#include "db/internal.h"

#include "base/backoff.h"
#include "base/fd.h"
#include "base/pg_port.h"

#include <inttypes.h>

/* The statement looks for itself.  Both round trips are one transaction, so they reach the same
 * process. */
static enum rc find_renaming(struct db_conn *c, bool *ret, struct err *err)
{
	static const char sql[] = DB_QUALIFIED "SELECT FROM pg_catalog.pg_prepared_statements "
					       "WHERE name OPERATOR(pg_catalog.=) $1";
	AUTO(result) struct db_result *found = NULL;
	AUTO(free) char *name = xasprintf(DB_NAME_PREFIX "%" PRIu64, c->statements.names_used);
	AUTO(free) char *deallocate = xasprintf("DEALLOCATE %s", name);
	db_queue_unlimited(c);
	c->statements.state = STATEMENTS_KEPT;
	db_queue(c, sql, 1, &(struct db_value){.data = name}, false, &found);
	c->statements.state = STATEMENTS_OFF;
	const enum rc rc = db_run(c, err);
	db_forget_statements(c);
	if (rc != RC_OK)
		return rc;
	*ret = db_result_rows(found) == 0;
	if (!*ret)
		db_queue_as(c, AWAIT_QUERY, deallocate);
	return db_exec(c, "COMMIT", 0, NULL, false, NULL, err);
}

enum { PID, PORT, CLIENT_PORT, OPTIONS, MAY_USE_DO, IS_KEPT, WAS_TAKEN };
static const char process_sql[] = DB_QUALIFIED
	"SELECT pg_catalog.pg_backend_pid(), pg_catalog.current_setting('port')::integer, "
	"pg_catalog.inet_client_port(), pg_catalog.current_setting('inboxd.options', true), "
	"pg_catalog.has_language_privilege('plpgsql', 'USAGE'), "
	"EXISTS (SELECT FROM pg_catalog.pg_prepared_statements "
	"WHERE pg_catalog.texteq(statement, pg_catalog.current_query())), "
	"pg_catalog.current_setting('inboxd.session', true)";

/* A pooler in session mode resets this harmless setting before it gives the session away.  So a
 * later login that finds it knows that `pool_mode` is wrong. */
static enum rc take_session(struct db_conn *c, struct err *err)
{
	db_queue_unlimited(c);
	db_queue_as(
		c, AWAIT_QUERY, "SELECT pg_catalog.set_config('inboxd.session', 'taken', false)");
	c->link.kind = LINK_PROXY;
	return db_exec(c, "COMMIT", 0, NULL, false, NULL, err) == RC_OK
		? RC_OK
		: (err->rc = RC_UNAVAILABLE);
}

static enum rc find_pooler(
	struct db_conn *c, const struct config_database *database, bool was_taken, struct err *err)
{
	bool is_renaming = false;
	/* Other clients may have left their names in the server's process. */
	c->statements.names_used = random_u64() >> 16;
	if (database->prepared_statements && find_renaming(c, &is_renaming, err) != RC_OK)
		return err->rc = RC_UNAVAILABLE;
	c->link.kind = is_renaming ? LINK_KEEPING_POOLER : LINK_POOLER;
	if (database->pool_mode != POOL_SESSION)
		return RC_OK;
	if (is_renaming || (was_taken && db_is_for_handlers(c->limits)))
		return err_set(err, RC_FATAL,
			"`pool_mode` is session, but the pooler shares its sessions, or does not "
			"reset them: remove that option, or change the pooler's mode and let it "
			"reconnect");
	return take_session(c, err);
}

enum rc db_find_link(struct db_conn *c, const struct config_database *database, struct err *err)
{
	AUTO(result) struct db_result *process = NULL;
	db_queue_unlimited(c);
	db_queue(c, process_sql, 0, NULL, true, &process);
	if (db_exec(c, "COMMIT", 0, NULL, false, NULL, err) != RC_OK)
		return err->rc = RC_UNAVAILABLE;
	if (db_result_int(process, 0, IS_KEPT) != 0 && db_is_for_handlers(c->limits))
		return err_set(err, RC_FATAL,
			"the pooler keeps unnamed statements, so values would get outdated types: "
			"set pool_reserve_prepared_statement to no in Odyssey, or "
			"prepared_statements_cache_size to 0 in PgCat");
	c->link.backend = (int)db_result_int(process, 0, PID);
	c->link.has_options = bytes_equal(db_result_value(process, 0, OPTIONS), bytes_str("sent"));
	c->link.may_use_do = db_result_int(process, 0, MAY_USE_DO) != 0;
	c->link.is_pooled = c->link.backend != PQbackendPID(c->pg);
	const bool is_direct = pg_ports_are_direct(PQsocket(c->pg), PQport(c->pg),
		db_result_int(process, 0, PORT), db_result_int(process, 0, CLIENT_PORT));
	c->link.kind = is_direct ? LINK_DIRECT : LINK_PROXY;
	const bool was_taken =
		bytes_equal(db_result_value(process, 0, WAS_TAKEN), bytes_str("taken"));
	return c->link.is_pooled ? find_pooler(c, database, was_taken, err) : RC_OK;
}
