/* SPDX-License-Identifier: MIT */
/* Refreshes the facts of base/catalog.h for a session, by the SQL function catalog_facts. */
#include "base/catalog.h"
#include "base/clock.h"
#include "base/fd.h"
#include "db/internal.h"

#include <stdio.h>

/* A constraint that is checked too early matters only if a function catches its error.  Otherwise
 * the batch fails, and the message runs alone.  $1 is NULL if the functions must be read again. */
/* clang-format off */
static const char watched_triggers[] =
	"WITH t AS (SELECT tgrelid, tgtype, tgfoid, " CATALOG_IS_USER_TRIGGER " AS is_of_user "
	"FROM pg_catalog.pg_trigger WHERE tgdeferrable AND tgenabled <> 'D'), "
	"f AS MATERIALIZED (SELECT coalesce($1::boolean, EXISTS (SELECT FROM pg_catalog.pg_proc p "
	"WHERE oid >= 16384 AND prosrc ~* '\\m(when|or)\\s+(sqlstate\\s+''23|"
	"(foreign_key|unique|exclusion|integrity_constraint)_violation)' "
	"AND NOT (" CATALOG_IS_OWN_FUNCTION "))) AS catches) "
	"SELECT (TABLE f), pg_catalog.array_agg(tgrelid)::text, pg_catalog.array_agg(tgtype)::text, "
	"coalesce(pg_catalog.bool_or((SELECT prosrc ~* 'advisory_lock|\\mprepare\\M' "
	"FROM pg_catalog.pg_proc p WHERE p.oid = tgfoid)), false) "
	"FROM t WHERE (is_of_user OR $2 OR (TABLE f)) AND EXISTS (SELECT FROM t WHERE is_of_user)";

/* A function may run PREPARE if it has that word, or executes a text whose first word is unknown. */
static const char may_leave[] =
	"SELECT coalesce(pg_catalog.bool_or("
	"prosrc ~* $$\\mprepare\\M|\\mexecute\\M(?!\\s*(format\\s*\\(\\s*)?'[a-z])$$), false), "
	"coalesce(pg_catalog.bool_or(prosrc ~* 'advisory_lock'), false) "
	"FROM pg_catalog.pg_proc p WHERE oid >= 16384 AND NOT (" CATALOG_IS_OWN_FUNCTION ")";

/* The block runs with the role of a message, which may have no right to call inboxd's functions. */
#define WATCHED_CHECK \
	DB_QUALIFIED "DO $$ DECLARE n numeric[]; BEGIN FOR i IN 1..2 LOOP " \
	"n[i] := (SELECT " CATALOG_WRITES " FROM ROWS FROM (pg_catalog.unnest('%s'::pg_catalog.oid[]), " \
	"pg_catalog.unnest('%s'::integer[])) t (tgrelid, tgtype)); " \
	"SET CONSTRAINTS ALL IMMEDIATE; END LOOP; " \
	"IF n[1]" SQL_NE "n[2] OR NOT " CATALOG_COUNTS_WRITES " THEN " \
	"RAISE 'a deferred trigger may have set off deferred work, so inboxd gives up this batch' " \
	"USING ERRCODE = '" DB_CHAINED_TRIGGER "'; END IF; END $$"
/* clang-format on */

static enum rc read_triggers(struct db_conn *c, bool reads_functions, struct err *err)
{
	struct db_catalog *known = &c->catalog;
	AUTO(result) struct db_result *res = NULL;
	buf_clear(&known->watched_check);
	known->trigger_may_leave = false;
	if (!known->has_deferrable)
		return RC_OK;
	const char *catches = known->catches_violations ? "true" : "false";
	const struct db_value args[] = {{.data = reads_functions ? NULL : catches},
		{.data = known->catches_errors ? "true" : "false"}};
	db_queue_own_limits(c);
	if (db_exec(c, watched_triggers, 2, args, true, &res, err) != RC_OK)
		return err->rc;
	known->catches_violations = db_result_int(res, 0, 0) != 0;
	known->trigger_may_leave = db_result_int(res, 0, 3) != 0;
	if (db_result_text(res, 0, 1) != NULL)
		buf_addf(&known->watched_check, WATCHED_CHECK, db_result_text(res, 0, 1),
			db_result_text(res, 0, 2));
	return RC_OK;
}

static enum rc read_may_leave(struct db_conn *c, struct err *err)
{
	AUTO(result) struct db_result *res = NULL;
	db_queue_own_limits(c);
	if (db_exec(c, may_leave, 0, NULL, true, &res, err) != RC_OK)
		return err->rc;
	c->catalog.may_prepare = db_result_int(res, 0, 0) != 0;
	c->catalog.may_lock = db_result_int(res, 0, 1) != 0;
	return RC_OK;
}

enum rc db_catalog_refresh(struct db_conn *c, uint32_t fresh_ms, struct err *err)
{
	struct db_catalog *known = &c->catalog;
	AUTO(result) struct db_result *res = NULL;
	uint64_t now_us = clock_us(), age_us = now_us - known->asked_us;
	if (known->asked_us != 0 && age_us < catalog_valid_us(known->took_us, fresh_ms))
		return RC_OK;
	const struct db_value functions = {.data = known->functions};
	db_queue_own_limits(c);
	if (db_exec(c, db_sql(c, DB_QUALIFIED "SELECT * FROM @.catalog_facts($1)"), 1, &functions,
		    true, &res, err) != RC_OK)
		return err_ctx(err, "reading the catalog");
	const bool has_new_functions = db_result_text(res, 0, 5) != NULL;
	const bool reads_functions = !known->has_deferrable || has_new_functions;
	known->has_cached_sequences = db_result_int(res, 0, 0) != 0;
	known->has_deferrable = db_result_int(res, 0, 1) != 0;
	known->has_deferred = db_result_int(res, 0, 2) != 0;
	known->is_ambiguous = db_result_int(res, 0, 3) != 0;
	buf_clear(&known->set_immediate);
	if (db_result_text(res, 0, 4) != NULL)
		buf_addf(&known->set_immediate, "SET CONSTRAINTS %s IMMEDIATE",
			db_result_text(res, 0, 4));
	if (has_new_functions)
		known->catches_errors = db_result_int(res, 0, 5) != 0;
	(void)snprintf(known->functions, sizeof known->functions, "%s", db_result_text(res, 0, 6));
	if (read_triggers(c, reads_functions, err) != RC_OK ||
		(has_new_functions && read_may_leave(c, err) != RC_OK))
		return err_ctx(err, "reading the catalog");
	/* The first call of a session also fills the server's caches. */
	known->took_us = known->asked_us != 0 ? clock_us() - now_us : 0;
	known->asked_us = clock_us();
	return RC_OK;
}

const struct db_catalog *db_catalog(const struct db_conn *c)
{
	return &c->catalog;
}

void db_queue_check_constraints(struct db_conn *c)
{
	struct buf *watched = &c->catalog.watched_check;
	db_queue(c, watched->size != 0 ? buf_str(watched) : "SET CONSTRAINTS ALL IMMEDIATE", 0,
		NULL, false, NULL);
}

void db_queue_initial_constraints(struct db_conn *c)
{
	if (!c->catalog.has_deferred)
		return;
	db_hand_back(c);
	db_queue_as(c, AWAIT_QUERY, "SET CONSTRAINTS ALL DEFERRED");
	if (c->catalog.set_immediate.size != 0)
		db_queue_as(c, AWAIT_QUERY, buf_str(&c->catalog.set_immediate));
}

enum rc db_find_false_immutables(struct db_conn *c, struct buf *out, struct err *err)
{
	AUTO(result) struct db_result *res = NULL;
	db_queue_own_limits(c);
	if (db_exec(c, db_sql(c, "SELECT @.false_immutables(NULL)"), 0, NULL, false, &res, err) !=
		RC_OK)
		return err->rc;
	if (db_result_text(res, 0, 0) != NULL)
		buf_add_str(out, db_result_text(res, 0, 0));
	return RC_OK;
}
