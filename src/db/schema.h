/* SPDX-License-Identifier: MIT */
/* Which schema holds the inbox when the configuration names none.
 *
 * It is CONFIG_SCHEMA.  But CONFIG_OLD_SCHEMA is taken if only that one holds an inbox, or if a
 * migration has marked it, so that a second inbox that is made later does not change the choice. */
#ifndef INBOXD_DB_SCHEMA_H
#define INBOXD_DB_SCHEMA_H

#include "db/db.h"

/* For all programs.  It reads only catalogs, and so needs no rights.  *ret is static. */
enum rc db_schema_find(struct db_conn *c, const char **ret, struct err *err) MUST_CHECK;

struct db_schema_choice {
	const char *name;
	const char *script; /* to be run behind the migrations; NULL: none */
	const char *note;   /* for the operator; NULL: none */
};

/* For a migration, which also looks into both inboxes: one that was never used does not count.
 * given: the configured name, or NULL.  c NULL: for a script that any database may run.  RC_FATAL
 * if both have been used, and the configuration must say which one is meant. */
enum rc db_schema_choose(struct db_conn *c, const char *given, struct db_schema_choice *ret,
	struct err *err) MUST_CHECK;

#endif
