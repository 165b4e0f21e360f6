/* SPDX-License-Identifier: MIT */
/* Refreshes the facts of base/catalog.h for a session, by the SQL function catalog_facts. */
#include "base/catalog.h"
#include "base/clock.h"
#include "base/fd.h"
#include "db/internal.h"

#include <stdio.h>

enum rc db_catalog_refresh(struct db_conn *c, uint32_t fresh_ms, struct err *err)
{
	struct db_catalog *known = &c->catalog;
	AUTO(result) struct db_result *res = NULL;
	uint64_t now_us = clock_us(), age_us = now_us - known->asked_us;
	if (known->asked_us != 0 && age_us < catalog_valid_us(known->took_us, fresh_ms))
		return RC_OK;
	const struct db_value functions = {.data = known->functions};
	db_queue_own_limits(c);
	if (db_exec(c, db_sql(c, "SELECT * FROM @.catalog_facts($1)"), 1, &functions, true, &res,
		    err) != RC_OK)
		return err_ctx(err, "reading the catalog");
	known->has_cached_sequences = db_result_int(res, 0, 0) != 0;
	known->has_deferrable = db_result_int(res, 0, 1) != 0;
	known->has_deferred = db_result_int(res, 0, 2) != 0;
	known->is_ambiguous = db_result_int(res, 0, 3) != 0;
	buf_clear(&known->set_immediate);
	if (db_result_text(res, 0, 4) != NULL)
		buf_addf(&known->set_immediate, "SET CONSTRAINTS %s IMMEDIATE",
			db_result_text(res, 0, 4));
	if (db_result_text(res, 0, 5) != NULL)
		known->catching = (enum db_catching)db_result_int(res, 0, 5);
	(void)snprintf(known->functions, sizeof known->functions, "%s", db_result_text(res, 0, 6));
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
	db_queue_as(c, AWAIT_QUERY, "SET CONSTRAINTS ALL IMMEDIATE");
}

void db_queue_initial_constraints(struct db_conn *c)
{
	if (!c->catalog.has_deferred)
		return;
	db_queue_as(c, AWAIT_QUERY, "SET CONSTRAINTS ALL DEFERRED");
	if (c->catalog.set_immediate.size != 0)
		db_queue_as(c, AWAIT_QUERY, buf_str(&c->catalog.set_immediate));
}
