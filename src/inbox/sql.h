/* SPDX-License-Identifier: MIT */
/* How the files of this folder run their statements.  @ stands for the schema.
 *
 * The search path is the handler's, and anybody may have made objects in it.  So functions are
 * named with their schema, and an operator is used only with exactly the types of a built-in one,
 * which PostgreSQL then prefers.
 *
 * Arrays come by a subquery, which hides their length from the planner: for short arrays it would
 * make a new plan each time. */
#ifndef INBOXD_INBOX_SQL_H
#define INBOXD_INBOX_SQL_H

#include "base/catalog.h"
#include "inbox/inbox.h"

/* The lock that whoever decides about a key holds. */
int64_t inbox_lock_id(const struct inbox *x, struct bytes key);
int64_t inbox_entity_lock_id(const struct inbox *x, struct bytes entity);

/* Whether inbox rows decide what is a duplicate.  Keys are locked and parked in any case. */
static inline bool inbox_decides(const struct inbox *x)
{
	return x->consumer->dedup == DEDUP_INBOX;
}

/* The value of parked.group_name.  Messages that name no group share one. */
static inline struct db_value inbox_group(const struct inbox *x, struct bytes group)
{
	return config_has_groups(x->consumer) ? value_bytea_or_empty(group) : value_text(NULL);
}

/* db_queue, with a binary result. */
void inbox_queue(struct inbox *x, const char *sql, size_t n, const struct db_value *args,
	struct db_result **ret);

/* A parameter in ms since 1970 as a time, exactly; 0 is NULL.  And the other way. */
#define INBOX_TIME_SQL(ms) \
	"'epoch'::timestamptz + nullif(" ms "::float8, 0::float8) * '1 ms'::interval"
#define INBOX_MS_SQL(time) \
	"pg_catalog.floor(extract(epoch FROM " time ")" SQL_OP("*") "1000.0)::bigint"

/* Returns inbox.server_since.  After the crash of one session the server starts again under the
 * same postmaster, but without its statistics. */
#define INBOX_SERVER_SINCE_SQL                                                 \
	"(extract(epoch FROM greatest(pg_catalog.pg_postmaster_start_time(), " \
	"pg_catalog.pg_stat_get_bgwriter_stat_reset_time()))::numeric * 1000000.0)::bigint"

/* Shows that the consumer $1 runs: see why_running in sql/functions/commands/consumer.sql. */
#define INBOX_RUNNING_SQL                                                                      \
	"pg_catalog.pg_advisory_xact_lock_shared('@.consumer'::pg_catalog.regclass::integer, " \
	"CASE WHEN $1::integer::boolean THEN $1::integer END)"

/* Whether the consumer needs the settings of own_entry in sql/functions/base/schema.sql. */
bool inbox_has_entries(const struct inbox *x);

enum inbox_end {
	END_SAFE,   /* COMMIT, as safe as synchronous_commit asks for */
	END_PROVEN, /* END_SAFE, with a row of `witness` for a note: see inbox_note */
	END_QUICK,  /* COMMIT, which a crash of the server may take back */
	END_TAKEN,  /* END_SAFE, unless take_messages asks for less; scans begin at the floor */
	END_LATER,  /* the transaction stays open */
};
void inbox_queue_end(struct inbox *x, enum inbox_end end);

/* Sends one statement in a transaction of its own; inbox_wait follows. */
void inbox_send(struct inbox *x, enum inbox_end end, const char *sql, size_t n,
	const struct db_value *args, struct db_result **ret);
/* Does the same for a statement that only reads, if possible without BEGIN and COMMIT. */
void inbox_send_read(struct inbox *x, const char *sql, size_t n, const struct db_value *args,
	struct db_result **ret);
/* The two halves of inbox_send, for several statements.  Both get the same `end`, except that
 * END_LATER may be followed by END_SAFE or END_PROVEN. */
void inbox_queue_begin(struct inbox *x, enum inbox_end end);
void inbox_send_end(struct inbox *x, enum inbox_end end);
/* These two enclose a transaction in which inbox_run_ending may be called.  The second also waits,
 * and cleans the session. */
void inbox_queue_begin_with_ending(struct inbox *x, enum inbox_end end);
enum rc inbox_commit_ending(struct inbox *x, enum inbox_end end, struct err *err) MUST_CHECK;
/* db_sync_end.  After a failure no transaction is open, and `doing` (may be NULL) is in err. */
enum rc inbox_wait(struct inbox *x, const char *doing, struct err *err) MUST_CHECK;
/* The answer of a function that decides about a parked message. */
enum rc inbox_read_outcome(const struct db_result *res, const char *doing, enum park_outcome *ret,
	struct err *err) MUST_CHECK;
/* inbox_wait for such a function; its answer comes to *res. */
enum rc inbox_wait_for_outcome(struct inbox *x, const char *doing, struct db_result *const *res,
	enum park_outcome *ret, struct err *err) MUST_CHECK;
/* Begins a note about the consumer's last transaction.  x->lineage must be set. */
void inbox_note(struct inbox *x, struct note note);
/* Rolls back, if a transaction is open. */
void inbox_abandon(struct inbox *x);

#endif
