/* SPDX-License-Identifier: MIT */
/* Defines what inboxd watches in PostgreSQL's catalog, and how often.
 *
 * A worker asks by the SQL function catalog_facts, into which db/migrations.c inserts these texts.
 * The relay has the same texts in its own queries: it must ask in the middle of a program's
 * transaction, under a role that may have no right to call that function. */
#ifndef INBOXD_BASE_CATALOG_H
#define INBOXD_BASE_CATALOG_H

#include <stdint.h>

enum { CATALOG_FRESH_MS = 20 };

/* Returns how long facts from the catalog stay valid, since other sessions may change it: at least
 * fresh_ms, and long enough that the queries take at most a fiftieth of the time. */
static inline uint64_t catalog_valid_us(uint64_t took_us, uint64_t fresh_ms)
{
	return 50 * took_us > fresh_ms * 1000 ? 50 * took_us : fresh_ms * 1000;
}

/* CATALOG_STAMP is an aggregate that changes when a row is inserted, updated or deleted. */
#define CATALOG_STAMP "pg_catalog.sum(pg_catalog.hashtid(ctid)::bigint + xmin::text::bigint)"

#define CATALOG_HAS_CACHED_SEQUENCES \
	"EXISTS (SELECT FROM pg_catalog.pg_sequence WHERE seqcache > 1)"

/* Groups the deferrable constraints as SET CONSTRAINTS does, by schema and name. */
#define CATALOG_DEFERRABLE                                                                    \
	"(SELECT connamespace, conname, pg_catalog.bool_or(condeferred) AS is_any_deferred, " \
	"pg_catalog.bool_or(NOT condeferred) AS is_any_immediate, "                           \
	"pg_catalog.bool_or(condeferred AND contype = 't') AS is_deferred_trigger "           \
	"FROM pg_catalog.pg_constraint WHERE condeferrable "                                  \
	"AND NOT pg_catalog.pg_is_other_temp_schema(connamespace) GROUP BY 1, 2)"

/* Lists the conditions by which an exception handler can catch statement_timeout. */
#define CATALOG_CANCEL_CONDITIONS "query_canceled|operator_intervention|57014|57000"

#endif
