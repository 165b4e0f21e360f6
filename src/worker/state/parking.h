/* SPDX-License-Identifier: MIT */
/* Declares what becomes of a message that has failed: outcome.c decides, and parking.c stores it.
 */
#ifndef INBOXD_WORKER_PARKING_H
#define INBOXD_WORKER_PARKING_H

#include "worker/state/state.h"

/* ---- outcome.c ------------------------------------------------------------------------------- */

#define OUTCOME_DELAY_MAX_MS (UINT64_C(366) * 24 * 3600 * 1000)

/* Fills in state, reason and delay of a message that has failed alone.  attempts includes the
 * failed attempt. */
void outcome_dispose(const struct config_route *route, const struct host_item *item,
	uint32_t attempts, uint32_t random, struct park *park);
/* Fills in state and delay after an attempt that ended with its worker or its session.
 * park->crashes and attempts include that attempt. */
void outcome_dispose_crash(
	const struct config_route *route, uint32_t attempts, uint32_t random, struct park *park);
enum park_reason outcome_reason_of(const struct host_item *item);
/* Returns whether the server itself has reported an error, and retry.sqlstates does not name it. */
bool outcome_is_unruled(const struct config_route *route, const struct err *err);
/* Returns whether a statement has not got a lock.  That does not count as an attempt, unless
 * retry.sqlstates has a rule for the server's error. */
bool outcome_is_lock_wait(const struct config_route *route, const struct host_item *item);
/* Returns whether a table, column, function, type, schema or privilege is missing, as during a
 * migration, and the route lets its messages wait for that. */
bool outcome_misses_object(const struct config_route *route, const struct host_item *item);
/* Returns how often the session may be lost while the same message runs alone, before the message
 * is blamed.  This holds even if other messages succeed: the server may lack room for the tables of
 * this handler only, which no probe of ours finds. */
uint32_t outcome_losses_believed(const char *sqlstate);
enum stats_counter outcome_duplicate_cause(uint8_t item_flags, bool redelivered);

/* ---- parking.c ------------------------------------------------------------------------------- */

/* Parks a message, counts and logs that, and sets its outcome.  If the session is lost, it calls
 * session_lost, and the outcome is OUTCOME_AGAIN. */
void parking_store(struct worker *w, struct job *job, const struct park *park);
/* Does the same for a message whose handler did not run.  With PARK_STATE_NONE, the SQL function
 * park_row decides whether it is parked. */
void parking_store_unhandled(
	struct worker *w, struct job *job, enum park_state state, enum park_reason reason);
/* Does the same for a large body, whose pieces are in the open transaction. */
void parking_store_pieces(struct worker *w, struct job *job, const struct park *park);
/* Replaces OUTCOME_PARKED, and no other outcome, by one that says more about the parking. */
void parking_refine(struct job *job, enum outcome outcome);
/* Parks deliveries with one commit, and sets their outcomes.  The session must be open.
 * If it returns false, the caller must park the deliveries one by one. */
bool parking_store_all(struct worker *w, struct job *const *jobs, struct park *parks, size_t n);
/* Counts and logs what has become of a parked row under new rules.  Sets the job's outcome, unless
 * the answer is PARK_PARKED, with which the message may run. */
void parking_conclude_readmitted(struct worker *w, struct job *job, enum park_outcome answer);
/* Counts and logs the other rows that the commit of a retry has deleted with its own. */
void parking_note_finished(struct worker *w, const struct job *job, size_t n_copies);
/* Counts and logs n parked rows of this message that were deleted as duplicates. */
void parking_note_deleted(struct worker *w, const struct config_route *route, struct bytes key,
	const struct message *m, size_t n);
void parking_note_debounced(struct worker *w, const struct config_route *route, struct bytes key);
void parking_note_duplicate(struct worker *w, const struct job *job);
void parking_note_unresolved(struct worker *w, const struct config_route *route);

#endif
