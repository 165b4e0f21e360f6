/* SPDX-License-Identifier: MIT */
/* The settings of a session: the user's, and ours. */
#include "db/session.h"

#include "base/fd.h"

/* PostgreSQL runs READ UNCOMMITTED as READ COMMITTED. */
static enum db_isolation isolation_of(const char *name)
{
	if (strncasecmp(name, "serializable", strlen("serializable")) == 0)
		return DB_SERIALIZABLE;
	return strncasecmp(name, "repeatable", strlen("repeatable")) == 0 ? DB_REPEATABLE_READ
									  : DB_READ_COMMITTED;
}

/* A pooler may drop the options of the conninfo. */
static void read_given_isolation(const char *options, enum db_isolation *level)
{
	static const char name[] = "default_transaction_isolation=";
	AUTO(free) char *text = xstrdup(options);
	for (char *dash = text; (dash = strchr(dash, '-')) != NULL;)
		*dash = '_';
	for (const char *at = text; (at = strcasestr(at, name)) != NULL;) {
		at += strlen(name);
		*level = isolation_of(at);
	}
}

enum rc db_read_user(struct db_conn *c, const char *options, struct err *err)
{
	AUTO(result) struct db_result *res = NULL;
	if (db_exec(c, "SHOW default_transaction_isolation", 0, NULL, false, &res, err) != RC_OK)
		return err_ctx(err, "reading the settings");
	c->user.isolation = isolation_of(db_result_text(res, 0, 0));
	read_given_isolation(options, &c->user.isolation);
	return RC_OK;
}

enum db_isolation db_default_isolation(const struct db_conn *c)
{
	return c->user.isolation;
}
