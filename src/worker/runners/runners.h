/* SPDX-License-Identifier: MIT */
/* Declares the ways to run a handler other than in the transaction.  batch/batch.h defines struct
 * runner, and the runner for all other handlers. */
#ifndef INBOXD_WORKER_RUNNERS_H
#define INBOXD_WORKER_RUNNERS_H

#include "worker/commands/commands.h"

/* Calls perform while the transaction is open, under a lease that was committed before. */
extern const struct runner perform_runner;
/* Runs programs with `commit: real` outside any transaction, and claims their keys afterwards. */
extern const struct runner programs_runner;

/* ---- runners.c ------------------------------------------------------------------------------- */

/* Sets w->runners, when the handlers have checked their options. */
void runners_choose(struct worker *w);

/* ---- concurrency.c --------------------------------------------------------------------------- */

/* Jobs with `concurrency` outlast their command, so this runner has commands of its own: calls_run
 * executes TO_CALLS, and calls_retry TO_RETRY. */
void calls_run(struct worker *w, const struct command *m);
void calls_retry(struct worker *w, const struct command *m);
/* A retry that must run alone waits for the calls in flight, and TO_RETRY is not answered
 * meanwhile.  The loop lets it go on when these calls have ended. */
bool calls_can_resume_retry(const struct worker *w);
void calls_resume_retry(struct worker *w);
/* Does one step of each queue between two commands, so that no queue waits long for the others. */
void calls_advance(struct worker *w);
/* Returns whether calls_advance has more to do without a new event. */
bool calls_can_advance(const struct worker *w);

/* ---- lease.c --------------------------------------------------------------------------------- */

/* Replaces the job's lease by one that is not taken. */
void lease_renew(struct job *job);
/* Returns a token and the times for leases whose work may begin up to more_ms from now. */
struct lease lease_pattern(const struct worker *w, uint64_t more_ms);
uint64_t lease_duration_ms(const struct lease *pattern);
/* Gives the job a lease that is not taken yet. */
void lease_prepare(struct job *job, const struct lease *pattern, bool leases_entity);
/* Tries to take the prepared leases, with one commit.  After an error, close the session. */
enum rc lease_open(struct worker *w, struct job **jobs, size_t n, const struct lease *pattern,
	struct err *err) MUST_CHECK;
/* Prepares and opens the leases of calls. */
enum rc lease_take(struct worker *w, struct job **jobs, size_t n, struct err *err) MUST_CHECK;
/* Returns whether the job may act now, as far as its lease says. */
enum turn lease_turn(const struct job *job);
/* Finds out whether leased jobs with TURN_NOW may run, by a claim that is rolled back.  It shows
 * their turn in their entity, and whether a retry's row is unchanged.  After an error, close the
 * session. */
enum rc lease_check_turns(
	struct worker *w, struct job **jobs, size_t n, struct err *err) MUST_CHECK;
/* Returns whether enough of the job's lease is left for a call. */
bool lease_has_time(struct worker *w, const struct job *job);
/* Gives the item of a job what its lease and its call know of the effect. */
void lease_fill_item(struct job *job);
/* Notes the end of a call or a transaction.  The commit of the work has deleted the lease.  After a
 * call with an unknown outcome the lease stays until it expires, and the job must wait for that. */
void lease_note_attempt(struct job *job, bool is_committed);
/* Ends the leases that the jobs still hold, with one commit.  After an error, close the session. */
enum rc lease_end(struct worker *w, struct job **jobs, size_t n, struct err *err) MUST_CHECK;
/* Calls the last two functions after a try.  If the session is lost, the jobs keep their leases,
 * and t->rc is RC_UNKNOWN or RC_UNAVAILABLE. */
void lease_end_try(struct batch *b, struct tx_result *t);

/* Parks a message as a mismatch if a call for other content of its key may have had its effect. */
job_stage lease_at_outcome;
/* Lets a message whose call has an unknown outcome wait for the end of its lease. */
park_stage lease_at_failure;

#endif
