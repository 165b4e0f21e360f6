/* SPDX-License-Identifier: MIT */
/* The settings of a session: the user's, and ours. */
#include "db/session.h"

#include "base/fd.h"

/* PostgreSQL runs READ UNCOMMITTED as READ COMMITTED. */
static enum db_isolation isolation_of(const char *name)
{
	if (strcmp(name, "serializable") == 0)
		return DB_SERIALIZABLE;
	return strcmp(name, "repeatable read") == 0 ? DB_REPEATABLE_READ : DB_READ_COMMITTED;
}

enum rc db_read_user(struct db_conn *c, struct err *err)
{
	AUTO(result) struct db_result *res = NULL;
	if (db_exec(c, "SHOW default_transaction_isolation", 0, NULL, false, &res, err) != RC_OK)
		return err_ctx(err, "reading the settings");
	c->user.isolation = isolation_of(db_result_text(res, 0, 0));
	return RC_OK;
}

enum db_isolation db_default_isolation(const struct db_conn *c)
{
	return c->user.isolation;
}
