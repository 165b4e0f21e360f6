/* SPDX-License-Identifier: MIT */
/* Brings the schema to the version this program knows, in one transaction: daemons never see new
 * tables with old functions. */
#ifndef INBOXD_DB_MIGRATE_H
#define INBOXD_DB_MIGRATE_H

#include "db/db.h"
#include "db/grants.h"
#include "db/migrations.h"

#include <stdio.h>

/* A row of SCHEMA.migration: what was applied.  Version 0: all functions and views, as they were
 * last created. */
struct migrate_row {
	uint32_t version;
	const char *name;
	const char *program; /* version of the program that applied it */
	char sha256[SQL_SHA256_SIZE];
};

/* Whether the rows (sorted by version) are the first ones of the known migrations, unchanged and
 * without gaps; version 1 may also be that of the first release.  RC_FATAL, with what to do, when a
 * file was changed after it was applied or when the database is newer than this program.  Pure. */
enum rc migrate_plan(const struct sql_file *known, size_t n_known, const struct migrate_row *rows,
	size_t n_rows, struct err *err) MUST_CHECK;

/* Whose functions and views the database has, by the row of version 0.  Pure. */
enum migrate_fit { MIGRATE_SAME, MIGRATE_OLDER, MIGRATE_NEWER };
enum migrate_fit migrate_definitions_fit(const struct migrate_row *row);

struct migrate_order {
	const char *schema; /* not quoted */
	bool is_default; /* Nobody has named the schema, so a printed script checks for another. */
	const struct migrate_grant *grants;
	size_t n_grants;
	FILE *progress; /* gets what is waited for, and each part that is committed; may be NULL */
};

struct migrate_result {
	uint32_t version; /* of the schema, which may be newer than this program */
	uint32_t applied; /* Counts numbered migrations. */
};

/* Applies what is missing, creates functions and views again if any differs, then grants, also what
 * earlier migrations have granted.  One program at a time for each schema: a second one waits.  A
 * newer schema that serves this program stays.  RC_FATAL also when the server refuses a statement;
 * RC_UNKNOWN when the session was lost during a COMMIT: running it again tells, and is always safe.
 * After an error the caller closes the session. */
enum rc migrate_run(struct db_conn *c, const struct migrate_order *order,
	struct migrate_result *ret, struct err *err) MUST_CHECK;

/* Appends what is missing as a script for psql; c == NULL: for an empty database. */
enum rc migrate_print(struct db_conn *c, const struct migrate_order *order, struct buf *out,
	struct err *err) MUST_CHECK;

/* Whether a daemon of this version may work with the schema: RC_FATAL, with what to do, if not. */
enum rc migrate_check(struct db_conn *c, struct err *err) MUST_CHECK;

#endif
