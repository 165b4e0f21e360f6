/* SPDX-License-Identifier: MIT */
/* Which rights a role lacks, as statements that an administrator can copy. */
#ifndef INBOXD_DB_RIGHTS_H
#define INBOXD_DB_RIGHTS_H

#include "base/buf.h"
#include "db/grants.h"

/* Appends a line for each statement that the role of the session needs before it can migrate the
 * schema with these grants, or with is_printing print a script for that.  Nothing if it lacks no
 * right that is known here. */
enum rc rights_find_missing(struct db_conn *c, const char *schema,
	const struct migrate_grant *grants, size_t n_grants, bool is_printing, struct buf *ret,
	struct err *err) MUST_CHECK;

/* Fails like a refused statement unless the role may use the schema.  If somebody grants that who
 * may not, PostgreSQL only warns. */
enum rc rights_check_usage(
	struct db_conn *c, const char *schema, const char *role, struct err *err) MUST_CHECK;

/* After an error of one of the daemon's own statements: adds the remedy if a right was missing.
 * Returns err->rc. */
enum rc rights_advise_daemon(struct db_conn *c, struct err *err);

#endif
