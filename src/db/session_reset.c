/* SPDX-License-Identifier: MIT */
/* Removes what handlers leave in a session, with the SQL function clean_session: between two
 * messages of a batch, and after a transaction.
 *
 * A pooler gives the session to another client as soon as a round trip ends outside a transaction.
 * So there, each round trip that ends a handler's transaction also cleans the session. */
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

/* PostgreSQL evaluates the arguments of concat in their order.  Advisory locks are released only
 * after the transaction, since they may protect its work. */
static const char *cleaning_sql(struct db_conn *c, bool is_inside)
{
	struct buf *sql = is_inside ? &c->clean_inside : &c->clean_after;
	if (sql->size == 0) {
		buf_addf(sql, "SELECT pg_catalog.concat(%s.clean_session($1, $2, $3), ' '%s",
			buf_str(&c->schema),
			is_inside ? "" : ", pg_catalog.pg_advisory_unlock_all()");
		db_add_restoring(sql, c, is_inside);
		buf_add_str(sql, ")");
	}
	return buf_str(sql);
}

static struct db_value value_of(bool is_true)
{
	return (struct db_value){.data = is_true ? "t" : "f"};
}

/* The role of a handler may not call the function, so another statement resets that first. */
static void queue_cleaning(
	struct db_conn *c, enum db_awaited kind, bool seeks_names, const char *tables_to_keep)
{
	const struct db_value args[] = {value_of(db_discards_sequences(c)), value_of(seeks_names),
		{.data = tables_to_keep}};
	db_queue_as(c, kind,
		DB_SET_BEGIN DB_RESET_ROLE
		", pg_catalog.set_config('statement_timeout', '0', true)" DB_SET_END);
	db_queue_with(c, (struct db_pending){kind}, cleaning_sql(c, kind == AWAIT_QUERY), 3, args);
}

void db_queue_clean(struct db_conn *c)
{
	if (c->keeps_state)
		return;
	db_hand_back(c);
	c->is_used = true; /* The session needs our settings again after the transaction. */
	queue_cleaning(c, AWAIT_QUERY, c->leaves_names, NULL);
	c->times = c->handlers.times;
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
	if (c->has_numbers && db_discards_sequences(c))
		db_queue_as(c, AWAIT_QUERY, "DISCARD SEQUENCES");
	c->has_numbers = false;
}

/* The search for names costs more than all the rest, so it is left out after statements that have
 * run before and left none, unless a function may prepare one.  If one has done so all the same,
 * its next PREPARE fails.  That counts as a failure of the guard, and the rollback searches.
 *
 * Behind a pooler the cleaning is a transaction block, so that its failure keeps the session from
 * other clients.  In a series it is one, so that it is not rolled back with the next message. */
void db_queue_clean_session(struct db_conn *c, enum db_cleaning when)
{
	const bool is_routine = c->guard.routine_in == c->transaction && !c->leaves_names &&
		!c->catalog.may_prepare;
	const bool is_block = (c->is_shared || when == CLEAN_IN_SERIES) && c->trial == NULL;
	const enum db_awaited kind = when == CLEAN_FOR_OTHERS ? AWAIT_CONTEXT : AWAIT_CLEAN;
	if (!db_is_used(c) && when != CLEAN_FOR_OTHERS)
		return;
	c->is_foreign = false;
	if (is_block)
		db_queue_as(c, kind, "BEGIN");
	queue_cleaning(
		c, kind, !is_routine, when >= CLEAN_AFTER_COMMIT ? db_tables_to_keep(c) : NULL);
	/* Where statements are kept, db_queue does that before the next transaction. */
	if (c->is_stale && !c->keeps_statements)
		db_queue_as(c, kind, "DEALLOCATE ALL");
	if (is_block) /* The word tells it from the commit of a message, in logs and tests. */
		db_queue_as(c, kind, "END");
}

/* After a COMMIT that fails, the server skips the cleaning.  The rollback undoes everything but the
 * advisory locks of the session, so those become locks of the transaction. */
void db_queue_bind_locks(struct db_conn *c)
{
#define TRY(function)                                                                  \
	"CASE WHEN pg_catalog.int2eq(objsubid, 1::smallint) THEN pg_catalog." function \
	"(pg_catalog.int8or(pg_catalog.int8shl(classid::bigint, 32), objid::bigint)) " \
	"ELSE pg_catalog." function "(classid::integer, objid::integer) END"
	/* clang-format off */
	static const char sql[] =
		"SELECT pg_catalog.count(CASE WHEN pg_catalog.texteq(mode, 'ShareLock') "
		"THEN " TRY("pg_try_advisory_xact_lock_shared") " "
		"ELSE " TRY("pg_try_advisory_xact_lock") " END), pg_catalog.pg_advisory_unlock_all() "
		"FROM pg_catalog.pg_locks WHERE pg_catalog.texteq(locktype, 'advisory') "
		"AND pg_catalog.int4eq(pid, pg_catalog.pg_backend_pid())";
	/* clang-format on */
	if (c->is_shared && db_is_used(c) && (c->may_lock || c->catalog.may_lock) &&
		(c->catalog.has_deferrable || c->isolation == DB_SERIALIZABLE))
		db_queue_as(c, AWAIT_CONTEXT, sql);
}
