/* SPDX-License-Identifier: MIT */
/* Declares the privileges that a migration grants, and the advice about missing privileges. */
#ifndef INBOXD_DB_GRANTS_H
#define INBOXD_DB_GRANTS_H

#include "db/db.h"

/* Says what an existing role may do with the schema.  Only grants_find yields MIGRATE_OTHER, for a
 * role that may execute some functions but has none of the other parts. */
enum migrate_part { MIGRATE_RUN, MIGRATE_OPERATOR, MIGRATE_READ, MIGRATE_CLIENT, MIGRATE_OTHER };
struct migrate_grant {
	enum migrate_part part;
	const char *role;
};

/* These return the name of the file in sql/ that grants a part, and a description of the part. */
const char *grants_template(enum migrate_part part);
const char *grants_rights(enum migrate_part part);

/* Finds the grants of earlier migrations, in any released schema.  *ret has a row for each, to be
 * freed by the caller; grants_at borrows from it. */
enum rc grants_find(
	struct db_conn *c, const char *schema, struct db_result **ret, struct err *err) MUST_CHECK;
struct migrate_grant grants_at(const struct db_result *found, size_t row);

#endif
