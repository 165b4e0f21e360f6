/* SPDX-License-Identifier: MIT */
/* Queues inboxd's own statements, each with its search path, role and name, and runs round trips.
 */
#include "db/internal.h"

#include "base/catalog.h"
#include "base/clock.h"
#include "base/fd.h"

void db_forget_statements(struct db_conn *c)
{
	db_statements_clear(&c->statements);
	free(c->guard.statement.text);
	c->guard.statement = (struct db_statement){0};
	c->guard.is_due = false;
	c->guard.doubted = NULL;
}

/* A shared session has the statements of others, too, so there new names must do until the server
 * has refused one.  PgBouncer notices DEALLOCATE ALL, and parses them again. */
void db_refresh_statements(struct db_conn *c)
{
	static const char only_ours[] =
		"DO $$ DECLARE n pg_catalog.text; BEGIN FOR n IN SELECT name FROM "
		"pg_catalog.pg_prepared_statements WHERE name OPERATOR(pg_catalog.~) "
		"'^" DB_NAME_PREFIX "[0-9]+$' LOOP "
		"EXECUTE pg_catalog.format('DEALLOCATE %I', n); END LOOP; END $$";
	struct err ignored; /* what stays does no harm: no name is used again */
	if (!db_is_dropping_statements(c) || c->pipeline.n != 0 ||
		PQtransactionStatus(c->pg) != PQTRANS_IDLE)
		return;
	db_forget_statements(c);
	if (!c->link.is_shared || c->statements.state == STATEMENTS_REFUSED) {
		db_send(c, (struct db_pending){AWAIT_QUERY}, NULL,
			c->limits.is_for_programs && !c->link.is_shared ? only_ours
									: "DEALLOCATE ALL",
			0, NULL, false);
		(void)!db_run(c, &ignored);
	}
	c->statements.state = STATEMENTS_KEPT;
}

/* Returns the text to send for a statement of ours.  It may be in memory. */
static const char *for_primary(const char *sql, struct buf *memory)
{
	if (strncmp(sql, "SELECT ", 7) != 0 && strncmp(sql, "WITH ", 5) != 0)
		return sql;
	buf_add_str(memory, SQL_FOR_PRIMARY);
	buf_add_str(memory, sql);
	return buf_str(memory);
}

static void queue_own(struct db_conn *c, struct db_pending p, const char *sql, size_t n,
	const struct db_value *args, bool binary_result)
{
	AUTO(buf) struct buf memory = {0};
	sql = for_primary(sql, &memory);
	db_refresh_statements(c);
	db_send(c, p, db_name_statement(c, sql), sql, n, args, binary_result);
}

void db_queue_as(struct db_conn *c, enum db_awaited kind, const char *sql)
{
	queue_own(c, (struct db_pending){kind}, sql, 0, NULL, false);
}

void db_queue_with(struct db_conn *c, struct db_pending p, const char *sql, size_t n,
	const struct db_value *args)
{
	queue_own(c, p, sql, n, args, false);
}

static void queue_context(struct db_conn *c, const char *sql)
{
	if (sql != NULL)
		db_queue_as(c, AWAIT_CONTEXT, sql);
}

void db_hand_back(struct db_conn *c)
{
	queue_context(c, db_context_leave(c));
}

void db_lend(struct db_conn *c)
{
	db_hand_back(c);
	if (c->tx.phase == PHASE_OWN)
		c->tx.phase = PHASE_LENT;
}

void db_queue_once(struct db_conn *c, const char *sql, struct db_result **ret)
{
	AUTO(buf) struct buf memory = {0}, marked = {0};
	db_refresh_statements(c);
	queue_context(c, db_context_enter(c, &sql, &memory));
	db_send(c, (struct db_pending){AWAIT_QUERY, .ret = ret}, NULL, for_primary(sql, &marked), 0,
		NULL, false);
}

void db_queue(struct db_conn *c, const char *sql, size_t n, const struct db_value *args,
	bool binary_result, struct db_result **ret)
{
	AUTO(buf) struct buf memory = {0};
	db_refresh_statements(c); /* Its round trip would end the context. */
	queue_context(c, db_context_enter(c, &sql, &memory));
	queue_own(c, (struct db_pending){AWAIT_QUERY, .ret = ret}, sql, n, args, binary_result);
}

void db_queue_in_context(struct db_conn *c, const char *sql, size_t n, const struct db_value *args)
{
	AUTO(buf) struct buf memory = {0};
	queue_context(c, db_context_enter(c, &sql, &memory));
	queue_own(c, (struct db_pending){AWAIT_CONTEXT}, sql, n, args, false);
}

enum rc db_queue_for_handler(
	struct db_conn *c, const char *sql, size_t n, const struct db_value *args, struct err *err)
{
	c->left.has_content = true;
	if (c->tx.phase == PHASE_OWN)
		c->tx.phase = PHASE_LENT;
	db_queue(c, sql, n, args, false, NULL);
	db_note_numbers(c);
	return db_is_lost(c) ? db_lost(c, err) : RC_OK;
}

void db_note_numbers(struct db_conn *c)
{
	c->left.has_numbers = !c->limits.is_for_programs;
}

enum rc db_queue_plain(
	struct db_conn *c, const char *sql, size_t n, const struct db_value *args, struct err *err)
{
	c->left.has_content = true;
	db_lend(c);
	db_refresh_statements(c);
	db_send(c, (struct db_pending){AWAIT_QUERY}, db_name_statement(c, sql), sql, n, args,
		false);
	return db_is_lost(c) ? db_lost(c, err) : RC_OK;
}

/* ---- round trips ----------------------------------------------------------------------------- */

void db_sync(struct db_conn *c)
{
	/* The handler's next statement may be ROLLBACK TO, in front of which nothing can run.
	 * Outside a transaction, the context ends by itself. */
	if (c->trial != TRIAL_OFF || c->tx.phase >= PHASE_LENT)
		db_hand_back(c);
	if (!db_is_inside(c))
		db_context_end(c);
	db_send_sync(c);
}

void db_note_idle(struct db_conn *c)
{
	if (PQtransactionStatus(c->pg) != PQTRANS_IDLE)
		return;
	db_context_end(c);
	c->left.is_foreign = c->link.is_shared;
	buf_clear(&c->left.found);
}

enum rc db_sync_end(struct db_conn *c, struct err *err)
{
	enum rc rc = db_take_rest(c, err);
	db_note_idle(c);
	if (c->gates.is_taken)
		db_renew_gate(c);
	c->tx.idle_since_us = db_is_inside(c) ? 0 : clock_us();
	return rc;
}

enum rc db_run(struct db_conn *c, struct err *err)
{
	db_sync(c);
	return db_sync_end(c, err);
}

enum rc db_exec(struct db_conn *c, const char *sql, size_t n, const struct db_value *args,
	bool binary_result, struct db_result **ret, struct err *err)
{
	db_queue(c, sql, n, args, binary_result, ret);
	return db_run(c, err);
}

enum rc db_prepare(struct db_conn *c, const char *sql, uint32_t *ret_types, size_t max,
	size_t *ret_parameters, struct err *err)
{
	AUTO(result) struct db_result *described = NULL;
	db_hand_back(c);
	if (db_is_lost(c))
		return db_lost(c, err);
	db_await(c, PQsendPrepare(c->pg, "", sql, 0, NULL), (struct db_pending){AWAIT_CONTEXT});
	db_await(c, PQsendDescribePrepared(c->pg, ""),
		(struct db_pending){AWAIT_QUERY, .ret = &described});
	if (db_run(c, err) != RC_OK)
		return err->rc;
	const PGresult *res = (const PGresult *)described;
	*ret_parameters = (size_t)PQnparams(res);
	for (size_t i = 0; i < max && i < *ret_parameters; i++)
		ret_types[i] = PQparamtype(res, (int)i);
	return RC_OK;
}

enum rc db_validate(struct db_conn *c, const char *sql, uint32_t *ret_types, size_t max,
	size_t *ret_parameters, struct err *err)
{
	if (db_prepare(c, sql, ret_types, max, ret_parameters, err) == RC_OK)
		return RC_OK;
	if (!db_error_is_lock_timeout(err->sqlstate) && !db_error_is_cancel(err->sqlstate))
		return err->rc;
	return err_set(err, RC_UNAVAILABLE,
		"another session locks a table of the handler; find it in pg_locks");
}
