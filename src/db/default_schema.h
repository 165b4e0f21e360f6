/* SPDX-License-Identifier: MIT */
/* Decides which schema holds the inbox when the configuration names none.
 *
 * The default is CONFIG_SCHEMA.  CONFIG_OLD_SCHEMA is used if only that schema holds an inbox, or
 * if a migration has marked it.  So an inbox that is created later does not change the choice. */
#ifndef INBOXD_DB_DEFAULT_SCHEMA_H
#define INBOXD_DB_DEFAULT_SCHEMA_H

#include "db/db.h"

/* Finds the default schema in the catalog, which needs no privileges.  *ret is static. */
enum rc db_schema_find(struct db_conn *c, const char **ret, struct err *err) MUST_CHECK;

struct db_schema_choice {
	const char *name;
	const char *script; /* The script runs after the migrations, and may be NULL. */
	const char *note;   /* The note is shown to the operator, and may be NULL. */
};

/* Chooses the schema for a migration, and ignores an inbox that was never used.  `given` is the
 * configured name, or NULL.  c is NULL for a script that any database may run.  Returns RC_FATAL if
 * both inboxes have been used, so that the configuration must name one. */
enum rc db_schema_choose(struct db_conn *c, const char *given, struct db_schema_choice *ret,
	struct err *err) MUST_CHECK;

#endif
