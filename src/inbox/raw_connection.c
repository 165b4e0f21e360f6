/* SPDX-License-Identifier: MIT */
/* Prepares the transaction for a handler that has the raw connection: its own COMMIT must fail, and
 * what it publishes must get stable ids. */
#include "inbox/part.h"

#include "message/cause.h"

/* COMMIT reads every cursor WITH HOLD to its end, and reading inboxd_guard raises an error.  So
 * nobody can commit before that cursor is closed. */
static const char block_commit_sql[] =
	DB_QUALIFIED "DECLARE inboxd_guard NO SCROLL CURSOR WITH HOLD FOR SELECT @.refuse_commit()";

/* Closes no other cursor, and needs no privilege.  CLOSE ALL of a program may have come first. */
static const char close_guard_sql[] = DB_QUALIFIED
	"DO $$ DECLARE guard pg_catalog.refcursor := 'inboxd_guard'; BEGIN CLOSE guard; "
	"EXCEPTION WHEN invalid_cursor_name THEN NULL; END $$";

static bool is_needed(const struct config_consumer *c, const struct handler_traits *handler)
{
	(void)c;
	return handler->uses_conn;
}

/* Programs with real commits have run before the claim. */
static bool runs_handler(const struct tx *tx)
{
	return !tx->attempts.is_on || tx->attempts.has_other_commits;
}

static void queue_open(struct inbox *x, struct tx *tx, struct db_result **ret)
{
	(void)ret;
	if (runs_handler(tx))
		inbox_queue(x, block_commit_sql, 0, NULL, NULL);
}

static void queue_close(struct inbox *x, struct tx *tx, struct db_result **ret)
{
	(void)ret;
	if (runs_handler(tx))
		inbox_queue(
			x, db_keeps_state(x->db) ? close_guard_sql : "CLOSE ALL", 0, NULL, NULL);
}

const struct tx_part guard_part = {
	.is_needed = is_needed, .queue_claim = queue_open, .queue_commit = queue_close};

/* Tells the SQL function publish about the only message of a transaction.  The host would do that,
 * too, but with a round trip of its own before it lends the connection. */
static void queue_cause(struct inbox *x, struct tx *tx, struct db_result **ret)
{
	(void)ret;
	if (tx->cause != NULL)
		inbox_queue(x, DB_QUALIFIED CAUSE_SQL, VALUES(value_text(tx->cause)), NULL);
}

const struct tx_part cause_part = {.queue_claim = queue_cause};
