/* SPDX-License-Identifier: MIT */
/* Which rights a role lacks, as statements that an administrator can copy. */
#ifndef INBOXD_DB_RIGHTS_H
#define INBOXD_DB_RIGHTS_H

#include "base/buf.h"
#include "db/grants.h"

/* Appends the statements, one per line, that an administrator must run before the session's role
 * can migrate the schema with these grants.  With is_printing, the role only has to print a
 * script. */
enum rc rights_find_missing(struct db_conn *c, const char *schema,
	const struct migrate_grant *grants, size_t n_grants, bool is_printing, struct buf *ret,
	struct err *err) MUST_CHECK;

/* Fails with SQLSTATE 42501 unless the role may use the schema.  The check is needed because
 * PostgreSQL only warns about a GRANT by a role without the grant option. */
enum rc rights_check_usage(
	struct db_conn *c, const char *schema, const char *role, struct err *err) MUST_CHECK;

/* Adds advice to the error of a daemon's statement if a privilege was missing.  Returns err->rc. */
enum rc rights_advise_daemon(struct db_conn *c, struct err *err);

#endif
