/* SPDX-License-Identifier: MIT */
/* Defines what inboxd watches in PostgreSQL's catalog, and how often.
 *
 * A worker asks by the SQL function catalog_facts, into which db/migrations.c inserts these texts.
 * The relay has the same texts in its own queries: it must ask in the middle of a program's
 * transaction, under a role that may have no right to call that function. */
#ifndef INBOXD_BASE_CATALOG_H
#define INBOXD_BASE_CATALOG_H

#include <stdint.h>

/* Pgpool-II sends a query that begins so to the primary.  Otherwise it looks up each function in
 * the catalog, and in the middle of a pipeline that can make it hang. */
#define SQL_FOR_PRIMARY "/*NO LOAD BALANCE*/"

/* Name a built-in operator, whatever the search path is.  All operators that are written so have
 * one precedence, and are applied from left to right. */
#define SQL_OP(name) " OPERATOR(pg_catalog." name ") "
#define SQL_EQ SQL_OP("=")
#define SQL_NE SQL_OP("<>")

enum { CATALOG_FRESH_MS = 20 };

/* Returns how long facts from the catalog stay valid, since other sessions may change it: at least
 * fresh_ms, and long enough that the queries take at most a fiftieth of the time. */
static inline uint64_t catalog_valid_us(uint64_t took_us, uint64_t fresh_ms)
{
	return 50 * took_us > fresh_ms * 1000 ? 50 * took_us : fresh_ms * 1000;
}

/* CATALOG_STAMP is an aggregate that changes when a row is inserted, updated or deleted. */
#define CATALOG_STAMP                                             \
	"pg_catalog.sum(pg_catalog.hashtid(ctid)::bigint" SQL_OP( \
		"+") "xmin::pg_catalog.text::bigint)"

#define CATALOG_HAS_CACHED_SEQUENCES \
	"EXISTS (SELECT FROM pg_catalog.pg_sequence WHERE seqcache" SQL_OP(">") "1)"

/* These tell whether a schema, or the row p of pg_proc, is inboxd's own. */
#define CATALOG_IS_OWN_SCHEMA(oid)                                                           \
	"EXISTS (SELECT FROM pg_catalog.pg_proc o WHERE o.proname" SQL_EQ "'refuse_commit' " \
	"AND o.pronamespace" SQL_EQ oid ")"
#define CATALOG_IS_OWN_FUNCTION                                                          \
	"coalesce('search_path=pg_catalog, pg_temp'" SQL_EQ "ANY (p.proconfig), false) " \
	"AND " CATALOG_IS_OWN_SCHEMA("p.pronamespace")

/* Lists the deferrable constraints as SET CONSTRAINTS does, by schema and name. */
#define CATALOG_DEFERRABLE                                                                    \
	"(SELECT connamespace, conname, pg_catalog.bool_or(condeferred) AS is_any_deferred, " \
	"pg_catalog.bool_or(NOT condeferred) AS is_any_immediate, "                           \
	"pg_catalog.bool_or(condeferred AND contype" SQL_EQ "'t') AS is_deferred_trigger "    \
	"FROM pg_catalog.pg_constraint WHERE condeferrable "                                  \
	"AND NOT pg_catalog.pg_is_other_temp_schema(connamespace) GROUP BY 1, 2)"

/* At a commit, what a deferred trigger sets off waits until that trigger has ended.  Under SET
 * CONSTRAINTS ALL IMMEDIATE it runs after each statement of the trigger.  The server's counters
 * show whether that may have happened: CATALOG_WRITES sums them for rows of pg_trigger.  The bits
 * 4, 8 and 16 of tgtype stand for INSERT, DELETE and UPDATE.  Writes that were rolled back count,
 * too. */
/* clang-format off */
#define CATALOG_WRITES_OF(bit, what) \
	"((tgtype" SQL_OP("&") bit ")" SQL_OP("*") "pg_catalog.pg_stat_get_xact_tuples_" what "(tgrelid))"
#define CATALOG_WRITES \
	"pg_catalog.sum(" CATALOG_WRITES_OF("4", "inserted") SQL_OP("+") \
	CATALOG_WRITES_OF("8", "deleted") SQL_OP("+") CATALOG_WRITES_OF("16", "updated") ")"
/* clang-format on */
#define CATALOG_COUNTS_WRITES "pg_catalog.current_setting('track_counts')::boolean"
/* The other triggers are those of foreign keys, and of unique and exclusion constraints. */
#define CATALOG_IS_USER_TRIGGER "tgfoid" SQL_OP(">=") "16384"

#endif
