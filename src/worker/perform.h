/* SPDX-License-Identifier: MIT */
/* The lease around each transaction of a handler with perform.  It has one message, or those whose
 * calls are over (worker/call.h).  For other handlers these functions do nothing. */
#ifndef INBOXD_WORKER_PERFORM_H
#define INBOXD_WORKER_PERFORM_H

#include "worker/internal.h"

/* Takes the lease.  After an error the session is of no use. */
enum rc perform_begin(struct worker *w, struct job *job, struct tx *tx, struct err *err) MUST_CHECK;
/* After the claim: whether the lease holds, with enough time. */
bool perform_may_run(struct worker *w, const struct job *job, const struct tx *tx);
/* After the transaction, whose result is rc: writes what is known of the effect, or leaves that to
 * the next session.  Returns rc, or RC_UNKNOWN if the session was lost meanwhile. */
enum rc perform_end(
	struct worker *w, struct job **jobs, size_t n, enum rc rc, struct err *err) MUST_CHECK;

void lease_renew(struct job *job);
enum rc lease_take(struct worker *w, struct job **jobs, size_t n, struct err *err) MUST_CHECK;
bool lease_has_time(struct worker *w, const struct job *job);
void lease_note_attempt(struct job *job, bool is_committed);
enum rc lease_end(struct worker *w, struct job **jobs, size_t n, struct err *err) MUST_CHECK;

/* Changes the parking of a message that has failed, if its effect may have happened. */
void perform_dispose(const struct worker *w, const struct job *job, struct park *park);

#endif
