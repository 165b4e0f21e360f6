/* SPDX-License-Identifier: MIT */
/* Names the planner settings of the functions in sql/.  Those files write @BY_INDEX@, for example.
 *
 * inboxd's tables are empty at one time and hold a backlog of equal rows at another, so their
 * statistics mislead the planner.  tests/integration/inbox/backlog.sql shows whether a function
 * needs a setting. */
#ifndef INBOXD_DB_PLANS_H
#define INBOXD_DB_PLANS_H

/* A high estimate must not make the server compile a statement that takes microseconds. */
#define NO_JIT "SET jit = off"

/* No table is read whole.  A scan that cannot be avoided then gets a huge estimate. */
#define BY_INDEX "SET enable_seqscan = off " NO_JIT

/* ORDER BY also chooses the index, so that LIMIT ends the scan early. */
#define IN_INDEX_ORDER BY_INDEX " SET enable_sort = off"

/* A plain index scan marks the entries of deleted rows, and later scans skip them.  A bitmap scan
 * visits them again and again until the next vacuum. */
#define NO_BITMAP "SET enable_bitmapscan = off"

/* The statement runs in the caller's process alone. */
#define NO_PARALLEL "SET max_parallel_workers_per_gather = 0"

/* The plan is made once for a session.  It suits statements that cost less than their planning. */
#define PLAN_ONCE "SET plan_cache_mode = force_generic_plan"

/* The plan is made for the arguments of each call, because they decide which conditions apply. */
#define PLAN_EACH_CALL "SET plan_cache_mode = force_custom_plan"

/* The parked row p holds back later messages of its entity.  This is the condition of an index. */
#define IS_IN_ORDER "p.state NOT IN ('mismatch', 'discarded') AND p.replaced_by IS NULL"

#endif
