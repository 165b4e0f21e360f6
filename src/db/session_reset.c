/* SPDX-License-Identifier: MIT */
/* Removes what handlers leave in a session: between two messages, and after a transaction. */
#include "db/internal.h"

void db_conn_keep_state(struct db_conn *c)
{
	c->keeps_state = true;
}

bool db_keeps_state(const struct db_conn *c)
{
	return c->keeps_state;
}

void db_conn_changed_limits(struct db_conn *c)
{
	c->has_changed_limits = true;
}

bool db_is_used(const struct db_conn *c)
{
	return c->is_used && !c->keeps_state;
}

static void queue_undo(struct db_conn *c, enum db_awaited kind)
{
	/* Statements that were prepared by the protocol belong to inboxd, and are kept. */
	static const char deallocate[] = DEALLOCATE_WHERE("from_sql");
	db_queue_as(c, kind, "DISCARD TEMP");
	db_queue_discard_sequences(c, kind);
	if (kind == AWAIT_QUERY || c->leaves_names) /* A commit closes cursors without HOLD. */
		db_queue_as(c, kind, "CLOSE ALL");
	if (!c->leaves_names) /* Few handlers leave statements, cursors or LISTEN behind. */
		return;
	db_queue_as(c, kind, "UNLISTEN *");
	db_queue_as(c, kind, deallocate);
}

void db_queue_clean(struct db_conn *c)
{
	if (c->keeps_state)
		return;
	db_hand_back(c);
	c->is_used = true; /* The session needs our settings again after the transaction. */
	if (!c->leaves_names && !c->cleans_in_steps) {
		db_queue_clean_at_once(c);
		return;
	}
	db_queue_reset_for_handler(c);
	queue_undo(c, AWAIT_QUERY);
}

void db_queue_check_names(struct db_conn *c)
{
	static const char check[] = "SELECT pg_catalog.int4div(1, (NOT EXISTS (SELECT FROM "
				    "pg_catalog.pg_prepared_statements WHERE from_sql))::integer)";
	if (!c->leaves_names && !c->keeps_state)
		db_queue_as(c, AWAIT_QUERY, check);
}

void db_queue_forget_numbers(struct db_conn *c)
{
	if (c->has_numbers)
		db_queue_discard_sequences(c, AWAIT_QUERY);
	c->has_numbers = false;
}

/* Advisory locks are released only after the transaction, since they may protect its work.
 *
 * The look for names costs more than all the rest, so it is left out after statements that have run
 * before and left none, unless a function may prepare one.  If one has done so all the same, its
 * next PREPARE fails.  That counts as a failure of the guard, and the rollback looks. */
void db_queue_clean_session(struct db_conn *c)
{
	static const char unlock[] = "SELECT pg_catalog.pg_advisory_unlock_all(), false";
	static const char unlock_and_look[] =
		"SELECT pg_catalog.pg_advisory_unlock_all(), "
		"EXISTS (SELECT FROM pg_catalog.pg_prepared_statements WHERE from_sql) OR "
		"EXISTS (SELECT FROM pg_catalog.pg_cursors WHERE is_holdable) OR "
		"EXISTS (SELECT FROM pg_catalog.pg_listening_channels())";
	const bool is_routine = c->guard.routine_in == c->transaction && !c->leaves_names &&
		!c->catalog.may_prepare;
	if (!db_is_used(c))
		return;
	db_queue_reset_session(c, AWAIT_CLEAN);
	queue_undo(c, AWAIT_CLEAN);
	if (is_routine) {
		db_queue_as(c, AWAIT_CLEAN, "CLOSE ALL");
		db_queue_as(c, AWAIT_CLEAN, "UNLISTEN *");
	}
	db_queue_as(c, AWAIT_CLEAN, is_routine ? unlock : unlock_and_look);
}

static enum rc discard_all(struct db_conn *c, struct err *err)
{
	static const char *const but_sequences[] = {"CLOSE ALL", "RESET SESSION AUTHORIZATION",
		"RESET ALL", "UNLISTEN *", "SELECT pg_catalog.pg_advisory_unlock_all()",
		"DISCARD PLANS", "DISCARD TEMP", "DEALLOCATE ALL"};
	if (!c->catalog.has_cached_sequences)
		return db_exec(c, "DISCARD ALL", 0, NULL, false, NULL, err);
	for (size_t i = 0; i < sizeof but_sequences / sizeof but_sequences[0]; i++)
		db_queue_as(c, AWAIT_QUERY, but_sequences[i]);
	return db_run(c, err);
}

enum rc db_conn_reset(struct db_conn *c, struct err *err)
{
	if (c->keeps_state)
		return RC_OK;
	/* DISCARD ALL cannot run in a transaction, and `inboxctl try` keeps one open. */
	if (c->limits.is_for_programs || PQtransactionStatus(c->pg) == PQTRANS_INTRANS) {
		db_queue_clean_session(c);
		return db_run(c, err);
	}
	enum rc rc = discard_all(c, err);
	db_forget_statements(c);
	/* DISCARD ALL also drops a role that was set by ALTER ROLE … SET role. */
	if (rc == RC_OK) {
		db_queue_reset_session(c, AWAIT_QUERY);
		rc = db_run(c, err);
	}
	c->is_used = c->is_used && rc != RC_OK;
	return rc;
}
