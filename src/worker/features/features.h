/* SPDX-License-Identifier: MIT */
/* Declares the features that act before, in and after a transaction.  Their functions return at
 * once for a consumer that does not use the feature. */
#ifndef INBOXD_WORKER_FEATURES_H
#define INBOXD_WORKER_FEATURES_H

#include "message/resend.h"
#include "worker/state/state.h"

/* ---- admit.c --------------------------------------------------------------------------------- */

/* Holds the first reason why a message cannot run, or PARK_NO_REASON if it can. */
struct refusal {
	enum park_reason reason;
	struct err why;
};

/* Sets the fingerprint, entity, version, not_before time and missing key of jobs[i].  A refused
 * message still gets the readable values, which protect it while it is parked.  job_read must have
 * run for jobs[i], and admit_read for all earlier jobs. */
void admit_read(struct worker *w, struct job **jobs, size_t i, struct refusal *ret);
/* Returns whether jobs[i] runs.  If not, it is left out, and has its outcome. */
bool admit_decide(struct worker *w, struct job **jobs, size_t i, const struct refusal *refusal);
/* Creates and admits jobs[i] for a parked message that was taken for a retry.  Returns false
 * if the job does not run now; its outcome is then set. */
bool readmit_taken(struct worker *w, const struct due *due, struct job **jobs, size_t i);
/* Applies the current rules to messages parked under `rules`, for a fraction of a second. */
void readmit_some(struct worker *w, int32_t rules);

/* ---- breaker.c ------------------------------------------------------------------------------- */

/* Returns whether other messages fail, too, so that the crash of a retry does not count. */
bool breaker_excuses_crash(const struct worker *w, const struct config_route *route);
/* Changes the parking of a message that has failed, if its handler is broken. */
void breaker_dispose(const struct worker *w, const struct job *job, struct park *park);

/* ---- delay.c --------------------------------------------------------------------------------- */

/* Returns how long a delivery must still wait, by the database's clock.  Without a session the
 * result is too long, never too short. */
uint64_t delay_left_ms(struct worker *w, const struct job *job);
/* Leaves out the deliveries that must wait in the database, and parks them if the order allows. */
void delay_park(struct worker *w, struct job **jobs, size_t n);

/* ---- order.c --------------------------------------------------------------------------------- */

/* Reads the entity and the version of jobs[i].  Call it for the earlier jobs first. */
bool order_prepare(const struct config_consumer *c, struct job **jobs, size_t i, struct err *err);
/* Returns whether a job in front of `job` has the same entity, and is not settled. */
bool order_has_older(struct job **jobs, const struct job *job);
/* Returns whether parking jobs[i] now would put it in front of an older message of its entity or
 * stream. */
bool order_is_early(struct job **jobs, size_t i);
/* Returns how closely the job continues a handled message, as a framework's retry does. */
enum resend_match order_match_cause(const struct config_consumer *c, const struct job *job);
/* Sets job->turn, which says whether the order of its entity or stream lets each job run now. */
void order_after_claim(const struct config_consumer *c, struct job **jobs, size_t n, struct tx *tx);
/* Sets job->turn again, because the handlers may not have reached all jobs.  Also sets the versions
 * of the entities, and the position that a stream has reached. */
void order_before_commit(
	const struct config_consumer *c, struct job **jobs, size_t n, struct tx *tx);

/* ---- history.c ------------------------------------------------------------------------------- */

/* Returns the rows for the jobs that a transaction has finished, or NULL without a history. */
struct history_rows *history_collect(struct worker *w, struct job **jobs, size_t n);
/* Returns false if a replayed message would have effects that the operator has not named. */
bool replay_may_run(const struct worker *w, const struct job *job, struct err *err);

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
/* Returns whether the job may act now, as far as its lease says. */
enum turn lease_turn(const struct job *job);
/* Prepares and opens the leases of calls. */
enum rc lease_take(struct worker *w, struct job **jobs, size_t n, struct err *err) MUST_CHECK;
/* Returns whether enough of the job's lease is left for a call. */
bool lease_has_time(struct worker *w, const struct job *job);
/* Notes the end of a call or a transaction.  The commit of the work has deleted the lease.  After a
 * call with an unknown outcome the lease stays until it expires, and the job must wait for that. */
void lease_note_attempt(struct job *job, bool is_committed);
/* Ends the leases that the jobs still hold, with one commit.  After an error, close the session. */
enum rc lease_end(struct worker *w, struct job **jobs, size_t n, struct err *err) MUST_CHECK;

/* ---- perform.c ------------------------------------------------------------------------------- */

/* Prepares the transaction of a handler with perform, and takes the job's lease unless its call is
 * over.  After an error, close the session.  Always call perform_end afterwards. */
enum rc perform_begin(struct worker *w, struct job *job, struct tx *tx, struct err *err) MUST_CHECK;
/* Returns whether the job still holds its lease after the claim, with enough time for a call. */
bool perform_may_run(struct worker *w, const struct job *job, const struct tx *tx);
/* Stores what is known of the effects after a transaction with the result rc, or leaves that to the
 * next session.  Returns rc, or RC_UNKNOWN if the session was lost meanwhile. */
enum rc perform_end(
	struct worker *w, struct job **jobs, size_t n, enum rc rc, struct err *err) MUST_CHECK;
/* Changes the parking of a message that has failed, if its effect may have happened. */
void perform_dispose(const struct worker *w, const struct job *job, struct park *park);

/* ---- earlier_commits.c ----------------------------------------------------------------------- */

/* Another daemon, or an earlier configuration, may run the same program with real commits. */
static inline bool may_meet_real_commits(const struct worker *w)
{
	return !w->trial.is_on &&
		(w->consumer->has_real_commits ||
			(w->traits->holds_transaction && !w->traits->has_perform));
}

/* Closes the attempts whose worker is gone, at most every few seconds. */
void earlier_commits_sweep(struct worker *w);
/* Lets the job's claim look for attempts with real commits.  The next functions need job->review.
 */
void earlier_commits_prepare(const struct worker *w, struct job *job, struct tx *tx);
/* Counts and logs an interruption that the review has found. */
void earlier_commits_note(struct worker *w, struct job *job);
/* Returns true if the handler does not run for a new claim, which is then handled or busy. */
bool earlier_commits_apply(struct worker *w, struct job *job);
/* Parks a message, and says what was committed.  The review may forbid another attempt. */
void earlier_commits_park(struct worker *w, struct job *job, struct park park);
/* Sets the outcome of a barred job, after its transaction. */
void earlier_commits_conclude(struct worker *w, struct job *job);

/* ---- redelivered.c --------------------------------------------------------------------------- */

/* Counts the attempts of redelivered messages before they run, because no process can count them
 * after a crash of the whole daemon.  A job that may not run now is left out, and has its outcome.
 * Always call redelivered_end afterwards. */
void redelivered_begin(struct worker *w, struct job **jobs, size_t n);
void redelivered_end(struct worker *w, struct job **jobs, size_t n);
/* Takes back the attempts counted for unfinished messages, if the consumer is stopping cleanly. */
void redelivered_take_back(struct worker *w);
/* Returns an id for the current run of the consumer process.  A message is counted once per run. */
int64_t redelivered_life(struct stats *s, const char *consumer);

bool consumer_is_stopping(const struct worker *w);
/* running_begin and running_end enclose all work of handlers.  running_begin returns false while
 * another worker runs a message alone in the daemon. */
bool running_begin(struct worker *w);
void running_end(struct worker *w);
/* Records that the running attempt was counted, so that it is undone if a stop kills the worker. */
void running_is_counted(struct worker *w);
/* Keeps other workers from starting handlers, and waits for their running handlers.  Call it after
 * running_begin.  Returns false if the message cannot run now. */
bool running_alone(struct worker *w, struct bytes key, const struct message *m, uint32_t attempt);

/* ---- conflict.c ------------------------------------------------------------------------------ */

/* Sets the isolation level of the next transaction.  After an error, close the session. */
enum rc conflict_choose_level(struct worker *w, struct err *err) MUST_CHECK;
/* Gives a job that has failed alone its outcome, if other transactions were the cause.  Returns
 * false if the failure counts as an attempt. */
bool conflict_conclude(struct worker *w, struct job *job);
/* Returns whether the job, which runs alone, should give up a lasting wait for a lock. */
bool conflict_may_cancel(const struct worker *w, const struct job *job);
/* Lets the consumer offer a message again later, after repeated transaction conflicts. */
void conflict_put_off(struct worker *w, struct job *job, const struct err *err);

/* ---- hold_back.c ----------------------------------------------------------------------------- */

/* Returns true if the handler has called hold_back for one of the jobs, and tells the consumer.
 * With groups, hold_back_store must follow for each job instead. */
bool hold_back_announce(struct worker *w, struct job **jobs, size_t n);
/* Holds back the job's group if the handler has asked for that, or if the group keeps failing. Call
 * it outside a transaction, when the job has its outcome. */
void hold_back_store(struct worker *w, struct job *job);
/* Sets the outcome of a job that has failed because the called service was busy.  Returns false if
 * the failure counts as an attempt. */
bool hold_back_conclude(struct worker *w, struct job *job);

/* ---- after_commit.c -------------------------------------------------------------------------- */

/* Copies the messages that after_commit_run needs.  The jobs must have their final outcomes. */
void after_commit_note(struct worker *w, struct job **jobs, size_t n);
/* Runs the entries resume and after_commit for the noted messages.  The consumer has the outcomes
 * by then, so a crash here is charged to no message. */
void after_commit_run(struct worker *w);

#endif
