/* SPDX-License-Identifier: MIT */
/* A process works only in a complete, writable database that is the original, and notices when that
 * has lost commits.  The functions in sql/functions/lineage/ decide.
 *
 * Each login checks the database and the daemon's notes.  Each transaction shows by its sign that
 * it still runs there, which a pooler would hide.  Once a second, one process looks for what
 * changes without a sign.  After any error of these functions, the caller closes the session. */
#ifndef INBOXD_INBOX_LINEAGE_H
#define INBOXD_INBOX_LINEAGE_H

#include "db/db.h"
#include "stats/stats.h"
#include "stats/witness.h"

/* Clocks that differ by more than this cannot both be right. */
#define CLOCK_TOLERANCE_US INT64_C(300000000)

enum lineage_role {
	LINEAGE_WORKER,
	LINEAGE_CALLER, /* A worker that has effects outside the database. */
	LINEAGE_PUBLISHER,
	LINEAGE_JANITOR,
};

/* Selects the columns of struct sign, for a binary result. */
#define LINEAGE_SIGN_SQL                                            \
	"pg_catalog.now(), pg_catalog.pg_postmaster_start_time(), " \
	"pg_catalog.pg_conf_load_time(), "                          \
	"pg_catalog.pg_relation_filenode('@.lineage'::pg_catalog.regclass)::bigint"

/* Only a commit that wrote something is waited for, with all commits before it. */
#define INBOX_WRITE_WAL_SQL "SELECT pg_catalog.pg_logical_emit_message(true, 'inboxd', '')"

struct sign {
	int64_t now_us, started_us, loaded_us, filenode;
};
struct sign sign_of(const struct db_result *res, size_t first_column);

/* The caller sets the first four members, and zeroes the others. */
struct lineage {
	struct witness *witness;
	struct stats *stats;
	const struct config_database *database;
	enum lineage_role role;

	/* lineage_enter sets these. */
	struct acquaintance *known;
	int64_t id, since, incarnation;
	bool is_shared;      /* See db_is_shared. */
	bool awaits_reports; /* Other daemons may still know of lost commits. */
	uint32_t first_host; /* lineage_first_host has returned this. */
	struct sign sign;    /* `now_us` is that of the last transaction. */

	int64_t skew_us;     /* Says how far the server's clock was ahead of ours then. */
	int64_t misdated_us; /* Holds a wrong time of the server that is still to be reported. */
	int64_t reported_us; /* Holds the last one that was reported. */
	uint64_t alarms, probe_at_ms, probe_pause_ms;
	struct notes notes; /* The commits of these notes may not be durable yet. */
};

/* Returns db_limits.first_host for the next session.  That passes over a former primary. */
static inline uint32_t lineage_first_host(struct lineage *l)
{
	return l->first_host = l->witness != NULL ? l->witness->seen.first_host : 0;
}

/* Checks a new session, outside a transaction.  Returns RC_UNAVAILABLE with the reason and the next
 * step if the process must not work there now. */
enum rc lineage_enter(struct lineage *l, struct db_conn *db, struct err *err) MUST_CHECK;
/* Records, after lineage_enter, that the daemon has ended all work. */
enum rc lineage_sign_off(struct lineage *l, struct db_conn *db, struct err *err) MUST_CHECK;
void lineage_done(struct lineage *l);

/* Finds out, without any effect, whether the session has the rights that lineage_enter needs. */
enum rc lineage_check_rights(struct db_conn *db, struct err *err) MUST_CHECK;

/* Returns false if no work can depend on lost commits, as of the last login or lineage_watch. */
static inline bool lineage_may_have_gap(const struct lineage *l)
{
	return l->witness->seen.may_have_gap;
}

/* Returns false if no message can have run in a gap. */
static inline bool lineage_has_had_gap(const struct lineage *l)
{
	return l != NULL && l->witness != NULL && l->witness->seen.has_had_gap;
}

/* While inboxctl recover gives messages their turns, processes look for work so often. */
enum { RECOVERY_LOOK_MS = 5 };
static inline bool lineage_is_recovering(const struct lineage *l)
{
	return l->witness->seen.is_recovering;
}

/* Returns RC_UNAVAILABLE if a transaction runs in another database than the one that was entered,
 * or if the server has been set read-only.  The transaction's result must then not be used. */
enum rc lineage_check_sign(struct lineage *l, struct sign sign, struct err *err) MUST_CHECK;

/* Returns whether another process has had to leave, so that lineage_watch must precede any work. */
static inline bool lineage_is_alarmed(const struct lineage *l)
{
	return l->alarms != atomic_load_explicit(&l->witness->seen.alarms, memory_order_relaxed);
}
/* Returns whether the caller should call lineage_watch now.  Then no other process does. */
bool lineage_takes_watch(struct lineage *l);
/* Looks at the database, outside a transaction, and puts a gap into the log and the counters. */
enum rc lineage_watch(struct lineage *l, struct db_conn *db, struct err *err) MUST_CHECK;

/* Begins a note about the last transaction, unless the caller has set at_us.  The caller adds its
 * keys to l->notes.  lineage_keep stores all notes, once their commits are durable. */
void lineage_note(struct lineage *l, struct note note, const char *consumer);
void lineage_keep(struct lineage *l);

#endif
