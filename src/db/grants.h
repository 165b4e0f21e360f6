/* SPDX-License-Identifier: MIT */
/* Declares the privileges that a migration grants, and the advice about missing privileges. */
#ifndef INBOXD_DB_GRANTS_H
#define INBOXD_DB_GRANTS_H

#include "base/buf.h"
#include "db/db.h"

/* Says what an existing role may do with the schema.  Only grants_find yields MIGRATE_OTHER, for a
 * role that may execute some functions but has none of the other parts. */
enum migrate_part { MIGRATE_RUN, MIGRATE_OPERATOR, MIGRATE_READ, MIGRATE_CLIENT, MIGRATE_OTHER };
struct migrate_grant {
	enum migrate_part part;
	const char *role;
};

/* grants_template names the file in sql/ that grants a part; grants_rights describes the part. */
const char *grants_template(enum migrate_part part);
const char *grants_rights(enum migrate_part part);

/* Finds the grants of earlier migrations, in any released schema.  *ret has a row for each, to be
 * freed by the caller; grants_at borrows from it. */
enum rc grants_find(
	struct db_conn *c, const char *schema, struct db_result **ret, struct err *err) MUST_CHECK;
struct migrate_grant grants_at(const struct db_result *found, size_t row);

/* Appends the statements, one per line, that an administrator must run before the session's role
 * can migrate the schema with these grants.  With is_printing, the role only has to print a
 * script. */
enum rc grants_find_missing(struct db_conn *c, const char *schema,
	const struct migrate_grant *grants, size_t n_grants, bool is_printing, struct buf *ret,
	struct err *err) MUST_CHECK;

/* Fails with SQLSTATE 42501 unless the role may use the schema.  The check is needed because
 * PostgreSQL only warns about a GRANT by a role without the grant option. */
enum rc grants_check_usage(
	struct db_conn *c, const char *schema, const char *role, struct err *err) MUST_CHECK;

/* Adds advice to the error of a daemon's statement if a privilege was missing.  Returns err->rc. */
enum rc grants_advise_daemon(struct db_conn *c, struct err *err);

#endif
