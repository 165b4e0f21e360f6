/* SPDX-License-Identifier: MIT */
/* Removes what handlers leave in a session, with the SQL function clean_session: between two
 * messages of a batch, and after a transaction.
 *
 * A pooler gives the session to another client as soon as a round trip ends outside a transaction.
 * So there, a handler's transaction first notes what others have left, and the round trip that ends
 * it restores that. */
#include "db/internal.h"

#include "base/fd.h"

void db_conn_keep_state(struct db_conn *c)
{
	c->left.are_kept = true;
}

bool db_keeps_state(const struct db_conn *c)
{
	return c->left.are_kept;
}

void db_conn_changed_limits(struct db_conn *c)
{
	c->left.has_limits = true;
}

bool db_is_used(const struct db_conn *c)
{
	return c->left.is_used && !c->left.are_kept;
}

/* PostgreSQL evaluates the arguments of concat in their order.  Advisory locks are released only
 * after the transaction, since they may protect its work. */
static void add_cleaning(struct buf *sql, struct db_conn *c, bool is_inside)
{
	const bool has_found = c->left.found.size != 0;
	buf_addf(sql, "SELECT pg_catalog.concat(%s.%s, ' '%s", buf_str(&c->schema),
		has_found ? "restore_session($1, $2, $3)" : "clean_session($1, $2)",
		is_inside || has_found ? "" : ", pg_catalog.pg_advisory_unlock_all()");
	if (!is_inside && !has_found)
		buf_add_str(sql, DB_RESET_ROLE);
	db_add_restoring(sql, c, is_inside);
	buf_add_str(sql, ")");
}

static struct db_value value_of(bool is_true)
{
	return (struct db_value){.data = is_true ? "t" : "f"};
}

/* The function returns 1 if it has found prepared statements.  After a failure, the session still
 * counts as used. */
static enum rc note_cleaning(
	struct db_conn *c, void *, const PGresult *res, enum rc rc, struct err *)
{
	if (rc == RC_OK) {
		c->left.has_names |= PQgetvalue(res, 0, 0)[0] == '1';
		c->left.is_used = false;
	} else if (PQresultErrorField(res, PG_DIAG_SQLSTATE) != NULL) { /* It was not skipped. */
		c->left.has_failed = true;
	}
	return rc;
}

/* The role or the time limit of a handler may make the cleaning fail. */
static void queue_take_back(struct db_conn *c, enum db_awaited kind)
{
	db_queue_as(c, kind,
		DB_SET_BEGIN DB_RESET_ROLE
		", pg_catalog.set_config('statement_timeout', '0', true)" DB_SET_END);
}

static void queue_cleaning(struct db_conn *c, enum db_awaited kind, bool seeks_names)
{
	AUTO(buf) struct buf restoring = {0};
	const bool is_inside = kind == AWAIT_QUERY, has_found = c->left.found.size != 0;
	struct buf *sql = has_found ? &restoring
		: is_inside         ? &c->left.clean_inside
				    : &c->left.clean_after;
	const struct db_value args[] = {value_of(db_discards_sequences(c)),
		value_of(has_found ? is_inside : seeks_names), {.data = buf_str(&c->left.found)}};
	if (sql->size == 0)
		add_cleaning(sql, c, is_inside);
	db_queue_with(c, (struct db_pending){kind, .note = is_inside ? NULL : note_cleaning},
		buf_str(sql), has_found ? 3 : 2, args);
}

static enum rc note_found(struct db_conn *c, void *, const PGresult *res, enum rc rc, struct err *)
{
	if (rc == RC_OK) {
		buf_clear(&c->left.found);
		buf_add_str(&c->left.found, PQgetvalue(res, 0, 0));
		c->left.is_foreign = false;
	}
	return rc;
}

/* Another client may have left a role that may not call the function.  In a series, the session has
 * stayed ours, and only the settings that were found must be hidden again. */
void db_queue_note_session(struct db_conn *c)
{
	AUTO(buf) struct buf sql = {0};
	if (!c->left.is_foreign && c->left.found.size == 0)
		return;
	db_queue_as(c, AWAIT_CONTEXT,
		DB_SET_BEGIN ", pg_catalog.set_config('inboxd.found_role', "
			     "pg_catalog.current_setting('role'), true)"
			     ", pg_catalog.set_config('role', NULL, true)" DB_SET_END);
	buf_addf(&sql, "SELECT %s.note_session($1)%s", buf_str(&c->schema), buf_str(&c->of_pooler));
	db_queue_with(c, (struct db_pending){AWAIT_CONTEXT, .note = note_found}, buf_str(&sql), 1,
		&(struct db_value){.data = buf_str(&c->left.own_names)});
}

void db_queue_clean(struct db_conn *c)
{
	if (c->left.are_kept)
		return;
	db_hand_back(c);
	c->left.is_used = true; /* The session needs our settings again after the transaction. */
	queue_take_back(c, AWAIT_QUERY);
	queue_cleaning(c, AWAIT_QUERY, c->left.has_names);
	c->times = c->handlers.times;
}

void db_queue_check_names(struct db_conn *c)
{
	static const char check[] = "SELECT pg_catalog.int4div(1, (NOT EXISTS (SELECT FROM "
				    "pg_catalog.pg_prepared_statements WHERE from_sql))::integer)";
	if (!c->left.has_names && !c->left.are_kept && c->left.found.size == 0)
		db_queue_as(c, AWAIT_QUERY, check);
}

void db_queue_forget_numbers(struct db_conn *c)
{
	if (c->left.has_numbers && db_discards_sequences(c))
		db_queue_as(c, AWAIT_QUERY,
			c->link.kind == LINK_DIRECT ? "DISCARD SEQUENCES"
						    : DB_DISCARD(c, "SEQUENCES"));
	c->left.has_numbers = false;
}

/* The search for names costs more than all the rest, so it is left out after statements that have
 * run before and left none, unless a function may prepare one.  If one has done so all the same,
 * its next PREPARE fails.  That counts as a failure of the guard, and the rollback searches.
 * queue_take_back is left out then, too, until a cleaning has failed and must be repeated.
 *
 * Behind a pooler the cleaning is a transaction block, so that its failure keeps the session from
 * other clients.  In a series it is one, so that it is not rolled back with the next message.  A
 * session that has gone back to the pool is no longer ours to clean. */
void db_queue_clean_session(struct db_conn *c, bool is_in_series)
{
	const bool is_routine = c->guard.routine_in == c->tx.number && !c->left.has_names &&
		!c->catalog.may_prepare;
	const bool is_block = (c->link.is_shared || is_in_series) && c->trial == TRIAL_OFF;
	c->left.is_used = c->left.is_used && !c->left.is_foreign;
	if (!db_is_used(c) && c->left.found.size == 0)
		return;
	if (is_block)
		db_queue_as(c, AWAIT_CLEAN, "BEGIN");
	if (!is_routine || c->left.has_failed || c->left.found.size != 0)
		queue_take_back(c, AWAIT_CLEAN);
	queue_cleaning(c, AWAIT_CLEAN, !is_routine);
	if (is_block) /* The word tells it from the commit of a message, in logs and tests. */
		db_queue_as(c, AWAIT_CLEAN, "END");
}

/* After a COMMIT that fails, the server skips the cleaning.  The rollback undoes everything but
 * advisory locks and prepared statements.  Deferred triggers that make those run first, because
 * their failure then keeps the session ours.  Others do not: that would reorder their cascades. */
void db_queue_bind_session(struct db_conn *c)
{
	const struct db_value found = {
		.data = c->left.found.size != 0 ? buf_str(&c->left.found) : NULL};
	const bool may_leave = c->left.may_outlast || c->catalog.may_lock || c->catalog.may_prepare;
	const bool may_fail = c->catalog.has_deferrable || c->tx.isolation == DB_SERIALIZABLE;
	if (!c->link.is_shared || c->left.is_foreign || !db_is_used(c) || !may_leave || !may_fail)
		return;
	if (c->catalog.trigger_may_leave) {
		db_hand_back(c);
		db_queue_as(c, AWAIT_QUERY, "SET CONSTRAINTS ALL IMMEDIATE");
	}
	db_queue_in_context(c, db_sql(c, "SELECT @.bind_session($1)"), 1, &found);
}
