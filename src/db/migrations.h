/* SPDX-License-Identifier: MIT */
/* The files of sql/ inside the program: numbered migrations for tables, files that define functions
 * and views, and templates. */
#ifndef INBOXD_DB_MIGRATIONS_H
#define INBOXD_DB_MIGRATIONS_H

#include "base/buf.h"
#include "base/hash.h"

/* A file of sql/.  Its text has @schema@ for the quoted name of the schema, and neither begins nor
 * ends a transaction. */
struct sql_file {
	const char *name; /* "grants/run"; for a migration without its folder: "0001_tables" */
	const char *text;
};

/* The migrations 0001 to migrations_newest(), in their order. */
const struct sql_file *migrations(void);
uint32_t migrations_newest(void);

/* The i-th file that defines functions and views (functions/, views, public), in the order to run
 * them; NULL after the last. Running them again replaces what is there. */
const struct sql_file *migrations_definition(size_t i);

/* SHA-256 of a migration's text, in hexadecimal digits; text == NULL: of all files that define
 * functions and views. */
#define SQL_SHA256_SIZE (2 * HASH_SIZE + 1)
void sql_sha256(const char *text, char ret[SQL_SHA256_SIZE]);

/* Text of another file of sql/ by its name without ".sql" ("grants/run"); NULL if there is none. */
const char *migrations_template(const char *name);

/* `name` as a quoted SQL identifier: a"b becomes "a""b". */
void sql_add_identifier(struct buf *out, const char *name);

/* Appends text with @schema@ and @role@ replaced by the quoted names; role may be NULL where the
 * text has no @role@.  @CATALOG_STAMP@ and the like become the macros of base/catalog.h and
 * db/plans.h.  Any other @word@ is left as it is. */
void sql_add_filled(struct buf *out, const char *text, const char *schema, const char *role);

#endif
