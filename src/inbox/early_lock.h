/* SPDX-License-Identifier: MIT */
/* The locks of a claim above READ COMMITTED; for the files of this folder only.
 *
 * The first query of such a transaction takes its only snapshot.  If that query also tried the
 * locks, a message that was parked in between, or a version that was committed, would not be seen.
 * So a short transaction in front locks key and entity for the session, both or none, and the first
 * query turns these locks into those of the transaction.  See tests/model/snapshot.pml.
 *
 * A stream needs no such lock: to lock its row fails if the offset has moved since the snapshot. */
#ifndef INBOXD_INBOX_EARLY_LOCK_H
#define INBOXD_INBOX_EARLY_LOCK_H

#include "inbox/tx.h"

struct early_lock {
	const struct claim *claim; /* NULL: it needs none */
	struct db_result *taken, *converted;
};

/* Queues BEGIN at x->isolation, with the locks around it if they are needed. */
void early_lock_queue_begin(
	struct inbox *x, const struct claim *claims, size_t n, struct early_lock *ret);
/* After all results have come.  True: the claim's results are void, and its message is busy. */
bool early_lock_is_refused(const struct early_lock *lock);
/* Rolls back, and releases what an error has left with the session. */
void early_lock_abandon(struct inbox *x, const struct early_lock *lock);
void early_lock_done(struct early_lock *lock);

#endif
