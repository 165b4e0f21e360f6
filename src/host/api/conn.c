/* SPDX-License-Identifier: MIT */
/* Implements the handler API for the raw libpq connection. */
#include "host/internal.h"

#include "base/utf8.h"

#include <stdio.h>

struct pg_conn *lend_conn(struct inboxd_call *call)
{
	struct host *h = call->host;
	if (!h->traits->uses_conn || h->db == NULL ||
		(h->entry.kind != ENTRY_HANDLE &&
			!(is_outside_transaction(h) && h->traits->holds_transaction))) {
		(void)call_refuse(call,
			"the raw connection is available only to handlers with the flag "
			"INBOXD_USES_CONN, in handle, and with INBOXD_HOLDS_TRANSACTION, in open "
			"and idle too");
		return NULL;
	}
	if (h->sql.copying != NULL) {
		(void)call_refuse(call,
			"the raw connection is not available between copy_begin and copy_end");
		return NULL;
	}
	if (h->raw.lent != NULL || h->raw.has_left_transaction)
		return h->raw.lent;
	session_switch_to(call);
	if (queue_run(call, NULL) != INBOXD_DONE)
		return NULL;
	h->raw.lent = db_raw_begin(h->db);
	if (h->raw.lent != NULL && !h->raw.is_reported)
		db_raw_watch(h->db);
	call->statements++;
	/* A plugin may prepare and deallocate anything.  A program keeps its statements. */
	if (!h->traits->holds_transaction) {
		h->use.is_dirty = true;
		db_drop_statements(h->db);
	}
	return h->raw.lent;
}

struct pg_conn *lend_open_session(struct inboxd_call *call, const char *const *parameters)
{
	if (call->host->db == NULL || (commits_of(call->host) & INBOXD_COMMIT_REAL) == 0)
		return NULL;
	return db_open_for_program(call->host->db, call->host->consumer->database, parameters);
}

bool conn_take_back(struct inboxd_call *call)
{
	struct host *h = call->host;
	struct err err;
	if (h->raw.lent == NULL)
		return true;
	parameters_doubt_types(h);
	const enum rc rc = db_raw_end(h->db, &err);
	h->raw.lent = NULL;
	if (rc != RC_OK) {
		(void)queue_fail_call(call, &err);
		return false;
	}
	if ((db_tx_state(h->db) == DB_TX_NONE) == is_outside_transaction(h))
		return true;
	h->raw.has_left_transaction = true;
	return false;
}

uint64_t lend_transaction(struct inboxd_call *call)
{
	struct host *h = call->host;
	return h->entry.kind == ENTRY_HANDLE ? db_transaction(h->db) : 0;
}

void lend_keep_session(struct inboxd_call *call)
{
	if (call->host->entry.kind == ENTRY_OPEN && call->host->traits->holds_transaction)
		db_conn_keep_state(call->host->db);
	else
		(void)call_refuse(call,
			"keep_session can be called only in open, with the flag "
			"INBOXD_HOLDS_TRANSACTION");
}

void lend_changed_limits(struct inboxd_call *call)
{
	if (call->host->db != NULL)
		db_conn_changed_limits(call->host->db);
}

int32_t lend_lost(struct inboxd_call *call, const char *sqlstate, const char *text)
{
	struct err err;
	if (call->host->db == NULL)
		return INBOXD_RETRY;
	(void)err_set(&err, RC_UNAVAILABLE, "the session was lost");
	err.is_vague = true;
	if (sqlstate != NULL && sqlstate[0] != '\0') {
		(void)err_set(&err, RC_UNAVAILABLE, "%s (SQLSTATE %.5s)",
			text != NULL ? text : "FATAL", sqlstate);
		(void)snprintf(err.sqlstate, sizeof err.sqlstate, "%s", sqlstate);
	}
	db_raw_lost(call->host->db, err.sqlstate);
	return queue_fail_call(call, &err);
}

/* An SQLSTATE that means an outage may come from a function's RAISE, or from the handler itself (a
 * write in a read-only transaction).  So it fails the message only, unless the server's routine
 * shows that the disk is full. */
static int32_t fail(struct inboxd_call *call, const char *sqlstate, const char *routine,
	const char *reason, bool is_raised)
{
	struct err err;
	const enum rc rc = db_error_class_of_statement(sqlstate, routine);
	const bool is_outage =
		rc == RC_UNAVAILABLE && routine != NULL && db_error_is_full_disk(sqlstate);
	(void)err_set(&err, rc == RC_REJECT || is_outage ? rc : RC_RETRY, "%s, SQLSTATE %.5s",
		db_error_name(sqlstate), sqlstate);
	utf8_clean(bytes_str(reason != NULL ? reason : ""), err.said, sizeof err.said);
	(void)snprintf(err.sqlstate, sizeof err.sqlstate, "%s", sqlstate);
	err.is_raised = is_raised;
	return queue_fail_call(call, &err);
}

int32_t lend_failed(struct inboxd_call *call, const char *sqlstate, const char *reason)
{
	return fail(call, sqlstate, NULL, reason, false);
}

int32_t lend_raised(struct inboxd_call *call, const char *sqlstate, const char *reason)
{
	return fail(call, sqlstate, NULL, reason, true);
}

int32_t lend_failed_in(
	struct inboxd_call *call, const char *sqlstate, const char *routine, const char *reason)
{
	return fail(call, sqlstate, routine, reason, false);
}
