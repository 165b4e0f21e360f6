/* SPDX-License-Identifier: MIT */
/* Names the planner settings of the functions in sql/, and the idioms by which their statements
 * choose a plan.  Those files write @BY_INDEX@, for example.
 *
 * inboxd's tables are empty at one time and hold a backlog of equal rows at another, so their
 * statistics mislead the planner.  tests/integration/inbox/backlog.sql shows whether a function
 * needs one of them. */
#ifndef INBOXD_DB_PLANS_H
#define INBOXD_DB_PLANS_H

/* ---- settings of a function ------------------------------------------------------------------ */

/* A high estimate must not make the server compile a statement that takes microseconds. */
#define NO_JIT "SET jit = off"

/* No table is read whole.  A scan that cannot be avoided then gets a huge estimate. */
#define BY_INDEX "SET enable_seqscan = off " NO_JIT

/* ORDER BY chooses the index, so that LIMIT ends the scan early. */
#define NO_SORT "SET enable_sort = off"

/* Both together.  Such a function may write `x BETWEEN a AND a` for `x = a`: the planner would drop
 * a constant x from ORDER BY, and could then take the order from another index. */
#define IN_INDEX_ORDER BY_INDEX " " NO_SORT

/* A plain index scan marks the entries of deleted rows, and later scans skip them.  A bitmap scan
 * visits them again and again until the next vacuum. */
#define NO_BITMAP "SET enable_bitmapscan = off"

/* The statement runs in the caller's process alone. */
#define NO_PARALLEL "SET max_parallel_workers_per_gather = 0"

/* The plan is made once for a session.  It suits statements that cost less than their planning. */
#define PLAN_ONCE "SET plan_cache_mode = force_generic_plan"

/* The plan is made for the arguments of each call, because they decide which conditions apply. */
#define PLAN_EACH_CALL "SET plan_cache_mode = force_custom_plan"

/* ---- parts of a statement -------------------------------------------------------------------- */

/* Ends a subquery that the planner must not merge into the query around it.  A LATERAL subquery
 * then stays one index lookup for each outer row, and never becomes a join that reads a table. */
#define FENCE "OFFSET 0"

/* Begins a subquery that is true if it finds a row, and otherwise NULL.  It stands for EXISTS,
 * which the planner may turn into a hash of the whole table. */
#define LOOKUP "SELECT true"

/* These follow a column whose condition only filters the rows that another index has found.  The
 * planner would prefer an index of that column if it seems to be empty, and read all of it. */
#define UNINDEXED "|| ''"
#define UNINDEXED_NUMBER "+ 0"

/* Follows the alias of parked or group_turn, and is always true.  It is the condition of the
 * indexes parked_due and group_turn_due, so only statements that have it can use them. */
#define IN_DUE_INDEX "rules >= 0"

/* The parked row p holds back later messages of its entity.  This implies the condition of an
 * index. */
#define IS_IN_ORDER \
	"p.state NOT IN ('mismatch', 'discarded') AND p.replaced_by IS NULL AND NOT p.is_asleep"

#endif
