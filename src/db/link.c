/* SPDX-License-Identifier: MIT */
/* Finds out at the login whether a pooler stands between inboxd and the server, and of which kind.
 *
 * A pooler invents the process id that it sends at the login.  One that keeps prepared statements
 * gives them other names.  No pooler tells its mode, so a second client tests whether the server's
 * process is shared. */
#include "db/internal.h"

#include "base/backoff.h"
#include "base/fd.h"
#include "base/pg_port.h"

#include <inttypes.h>
#include <poll.h>

enum { ROUNDS = 8, HEAD_START_MS = 20 };

#define PID_SQL "SELECT pg_catalog.pg_backend_pid()"

/* The statement looks for itself.  Both round trips are one transaction, so they reach the same
 * process. */
static enum rc find_renaming(struct db_conn *c, bool *ret, struct err *err)
{
	static const char sql[] = DB_QUALIFIED "SELECT FROM pg_catalog.pg_prepared_statements "
					       "WHERE name OPERATOR(pg_catalog.=) $1";
	AUTO(result) struct db_result *found = NULL;
	AUTO(free) char *name = xasprintf(DB_NAME_PREFIX "%" PRIu64, c->names_used);
	AUTO(free) char *deallocate = xasprintf("DEALLOCATE %s", name);
	db_queue_unlimited(c);
	c->keeps_statements = true;
	db_queue(c, sql, 1, &(struct db_value){.data = name}, false, &found);
	c->keeps_statements = false;
	const enum rc rc = db_run(c, err);
	db_forget_statements(c);
	if (rc != RC_OK)
		return rc;
	*ret = db_result_rows(found) == 0;
	if (!*ret)
		db_queue_as(c, AWAIT_QUERY, deallocate);
	return db_exec(c, "COMMIT", 0, NULL, false, NULL, err);
}

struct process {
	int pid, port;
	bool has_options, may_use_do;
};

static enum rc ask_process(struct db_conn *c, struct process *ret, struct err *err)
{
	static const char sql[] = DB_QUALIFIED DB_FOR_PRIMARY PID_SQL
		", pg_catalog.current_setting('port')::integer, "
		"pg_catalog.current_setting('inboxd.options', true), "
		"pg_catalog.has_language_privilege('plpgsql', 'USAGE')";
	AUTO(result) struct db_result *res = NULL;
	db_queue_unlimited(c);
	db_queue(c, sql, 0, NULL, true, &res);
	if (db_exec(c, "COMMIT", 0, NULL, false, NULL, err) != RC_OK)
		return err->rc;
	*ret = (struct process){(int)db_result_int(res, 0, 0), (int)db_result_int(res, 0, 1),
		bytes_equal(db_result_value(res, 0, 2), bytes_str("sent")),
		db_result_int(res, 0, 3) != 0};
	return RC_OK;
}

/* Takes the other client's answer, if it has one, and returns whether that is `pid`. */
static bool has_other_got(PGconn *other, int pid)
{
	bool has_got = false;
	(void)PQconsumeInput(other);
	for (PGresult *res; PQisBusy(other) == 0 && (res = PQgetResult(other)) != NULL;
		PQclear(res))
		has_got |= PQntuples(res) == 1 && strtol(PQgetvalue(res, 0, 0), NULL, 10) == pid;
	return has_got;
}

/* In transaction mode, either we get another process, or the other client gets ours.  If the pool
 * is full, that client asks first, and so it is served first.  Our number of questions varies, so
 * that a pool that takes turns cannot keep step. */
static enum rc find_sharing(struct db_conn *c, PGconn *other, bool *ret, struct err *err)
{
	*ret = false;
	for (int round = 0; round < ROUNDS && !*ret; round++) {
		if (PQisBusy(other) == 0 && PQsendQuery(other, PID_SQL) == 1)
			(void)poll(&(struct pollfd){.fd = PQsocket(other), .events = POLLIN}, 1,
				HEAD_START_MS);
		for (int i = 0; i <= round % 2; i++) {
			struct process now = {0};
			if (ask_process(c, &now, err) != RC_OK)
				return err->rc;
			*ret |= now.pid != c->backend;
		}
		*ret |= has_other_got(other, c->backend);
	}
	return RC_OK;
}

/* Only handlers gain enough from a session of their own to pay for a second login. */
static enum rc find_mode(struct db_conn *c, const struct config_database *database, struct err *err)
{
	bool is_sharing = true;
	enum rc rc = RC_OK;
	if (!db_is_for_handlers(c->limits))
		return RC_OK;
	PGconn *other = db_log_in_beside(c, database);
	if (PQstatus(other) == CONNECTION_OK)
		rc = find_sharing(c, other, &is_sharing, err);
	else if (c->limits.is_for_programs)
		rc = db_fail_with_text(err, RC_UNAVAILABLE, PQerrorMessage(other));
	PQfinish(other);
	c->link = is_sharing ? LINK_POOLER : LINK_SESSION_POOLER;
	return rc == RC_OK ? rc : err_ctx(err, "finding the mode of the pooler");
}

enum rc db_find_link(struct db_conn *c, const struct config_database *database, struct err *err)
{
	bool is_renaming = false;
	struct process first = {0};
	if (ask_process(c, &first, err) != RC_OK)
		return err->rc;
	c->backend = first.pid;
	c->has_options = first.has_options;
	if (first.pid == PQbackendPID(c->pg)) {
		const bool is_same = first.port == strtol(pg_port_of(PQport(c->pg)), NULL, 10);
		c->link = is_same ? LINK_DIRECT : LINK_FORWARDED;
		c->hides_discard = !is_same && first.may_use_do;
		return RC_OK;
	}
	c->link = LINK_POOLER;
	if (!database->prepared_statements)
		return RC_OK;
	/* Other clients may have left their names in the server's process. */
	c->names_used = random_u64() >> 16;
	if (find_renaming(c, &is_renaming, err) != RC_OK)
		return err->rc;
	if (!is_renaming)
		return find_mode(c, database, err);
	c->link = LINK_KEEPING_POOLER;
	return RC_OK;
}
