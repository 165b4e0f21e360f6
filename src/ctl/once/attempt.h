/* SPDX-License-Identifier: MIT */
/* Keeps the attempt of a job of `inboxctl once --commit real` in the database. */
#ifndef INBOXD_CTL_ONCE_ATTEMPT_H
#define INBOXD_CTL_ONCE_ATTEMPT_H

#include "inbox/tx.h"

/* Behind a pooler, nobody sees whether the job is alive, so it must extend its lease. */
enum { ONCE_LEASE_MS = 30000 };

struct once_attempt {
	struct db_conn *db;
	const char *consumer, *key, *fingerprint, *synchronous_commit, *person;
	bool repeats; /* The job runs again after an interruption. */

	int64_t token;
	char *name; /* The name is for proxy_begin, and is NULL if the job was done before. */
	struct review review;
};

/* Sets `review`, and closes an attempt whose process is gone.  The verdict is REVIEW_NOTHING if a
 * daemon's outside call has the key. */
enum rc once_review(struct once_attempt *a, struct err *err) MUST_CHECK;
/* Opens the attempt.  It fails like the SQL function claim.  `backend` is 0 behind a pooler. */
enum rc once_begin(struct once_attempt *a, int backend, struct err *err) MUST_CHECK;
/* Asks for a longer lease without waiting, because the job's own transactions may fill the pool.
 * once_await must precede any other use of the session. */
void once_extend(struct once_attempt *a);
enum rc once_await(struct once_attempt *a, struct err *err) MUST_CHECK;
/* Ends the attempt of a job that has not ended well, and sets `review`. */
enum rc once_end(struct once_attempt *a, enum host_ending ending, struct err *err) MUST_CHECK;
/* Makes the job done, or forgets its attempt.  Before once_begin, it decides about an earlier one.
 */
enum rc once_finish(struct once_attempt *a, bool is_done, struct err *err) MUST_CHECK;

#endif
