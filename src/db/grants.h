/* SPDX-License-Identifier: MIT */
/* The rights that a migration gives to roles, and which roles have them already. */
#ifndef INBOXD_DB_GRANTS_H
#define INBOXD_DB_GRANTS_H

#include "db/db.h"

/* What a role may do with the schema.  Roles must exist.  MIGRATE_OTHER is only found: the role
 * has rights on functions, but not those of a part. */
enum migrate_part { MIGRATE_RUN, MIGRATE_OPERATOR, MIGRATE_READ, MIGRATE_CLIENT, MIGRATE_OTHER };
struct migrate_grant {
	enum migrate_part part;
	const char *role;
};

/* The name of the file of sql/ that grants a part, and its rights in a few words. */
const char *grants_template(enum migrate_part part);
const char *grants_rights(enum migrate_part part);

/* Finds the grants of earlier migrations, in any released schema.  *ret has a row for each, to be
 * freed by the caller; grants_at borrows from it. */
enum rc grants_find(
	struct db_conn *c, const char *schema, struct db_result **ret, struct err *err) MUST_CHECK;
struct migrate_grant grants_at(const struct db_result *found, size_t row);

#endif
