/* SPDX-License-Identifier: MIT */
/* What the catalog of a database says about messages that share a transaction or a session. */
#ifndef INBOXD_DB_CATALOG_H
#define INBOXD_DB_CATALOG_H

#include "db/db.h"

/* Which errors of a time limit some code in the server may catch. */
enum db_catching {
	DB_CATCHES_NOTHING,
	DB_CATCHES_LOCK, /* of lock_timeout, as WHEN OTHERS does */
	DB_CATCHES_ALL,  /* also of statement_timeout */
};

/* All is false and empty until the server was asked. */
struct db_catalog {
	bool has_cached_sequences; /* with CACHE above 1; then no sequence is discarded */
	bool has_deferrable;       /* constraints, or constraint triggers */
	bool has_deferred;         /* some of them are INITIALLY DEFERRED */
	bool is_ambiguous;         /* and the others cannot be named apart from them */
	struct buf set_immediate;  /* the statement that names the others; empty: there are none */
	enum db_catching catching; /* by its functions */
	uint64_t asked_us, took_us;
};

/* Asks again if the last answer is older than fresh_ms, and than 50 times the time that it took.
 * Outside a transaction, with nothing queued. */
enum rc db_catalog_refresh(struct db_conn *c, uint32_t fresh_ms, struct err *err) MUST_CHECK;
const struct db_catalog *db_catalog(const struct db_conn *c);

/* Queues what runs the deferred checks and triggers now. */
void db_queue_check_constraints(struct db_conn *c);
/* After that: queues what gives each constraint its initial mode again. */
void db_queue_initial_constraints(struct db_conn *c);

#endif
