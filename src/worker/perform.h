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

/* The following are for jobs that belong to calls.  After an error the session is of no use. */

/* Takes their leases with one commit; see inbox_take_leases.  A job that has none gets TURN_BUSY.
 */
enum rc perform_take_leases(
	struct worker *w, struct job **jobs, size_t n, struct err *err) MUST_CHECK;
/* Whether enough of its lease is left for a call. */
bool perform_has_time(struct worker *w, const struct pending_lease *lease);
/* Its call has failed.  If that has no outcome, the lease stays, and the job must wait for it. */
void perform_note_failure(struct job *job);
/* Ends the leases that they still have, with one commit. */
enum rc perform_end_leases(
	struct worker *w, struct job **jobs, size_t n, struct err *err) MUST_CHECK;

/* Changes the parking of a message that has failed, if its effect may have happened. */
void perform_dispose(const struct worker *w, const struct job *job, struct park *park);

#endif
