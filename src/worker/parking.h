/* SPDX-License-Identifier: MIT */
/* Parks a message, and counts and logs that. */
#ifndef INBOXD_WORKER_PARKING_H
#define INBOXD_WORKER_PARKING_H

#include "worker/internal.h"

/* OUTCOME_PARKED, _BEHIND, _DELAYED, _UNROUTED, _PARKED_DUE, _DUPLICATE, _PRESENT, _BUSY or _AGAIN.
 * session_lost has been called if the session is lost. */
enum outcome parking_store(struct worker *w, const struct job *job, const struct park *park);
/* The same for n deliveries with one commit, on an open session; their details are valid UTF-8.
 * True: the jobs have their outcomes.  False: each must be parked by itself. */
bool parking_store_all(struct worker *w, struct job *const *jobs, struct park *parks, size_t n);
/* Counts and logs what the database has answered to a parking.  Returns the delivery's outcome. */
enum outcome parking_conclude(struct worker *w, const struct job *job, const struct park *park,
	enum park_outcome outcome);
/* Counts and logs n parked rows of this message that were deleted as duplicates. */
void parking_note_deleted(struct worker *w, const struct config_route *route, struct bytes key,
	const struct message *m, size_t n);
/* Counts a delivery that is a duplicate. */
void parking_note_duplicate(struct worker *w, const struct job *job);
/* Counts a message that was parked as unresolved. */
void parking_note_unresolved(struct worker *w, const struct config_route *route);

#endif
