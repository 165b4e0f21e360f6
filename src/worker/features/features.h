/* SPDX-License-Identifier: MIT */
/* Declares what other folders call of the features by name, because they need an answer or no point
 * fits.  For a consumer without that feature, such a call does nothing.  stages.h has all else. */
#ifndef INBOXD_WORKER_FEATURES_H
#define INBOXD_WORKER_FEATURES_H

#include "worker/state/state.h"

/* ---- breaker.c ------------------------------------------------------------------------------- */

/* Counts a job that has its final outcome for the breaker of its route. */
void breaker_note(const struct worker *w, const struct job *job);
/* Notes that a service is busy.  Returns true if that holds back only the job's route. */
bool breaker_takes_refusal(const struct worker *w, const struct job *job, uint64_t least_ms);
/* Returns true if jobs[i] may not make its outside call now.  It is then left out. */
bool breaker_holds(struct worker *w, struct job **jobs, size_t i);
/* Returns whether other messages fail, too, so that the crash of a retry does not count. */
bool breaker_excuses_crash(const struct worker *w, const struct config_route *route);
/* Changes the outcome of a parked failure that counts for one level of the breaker, or for none. */
void breaker_refine(const struct worker *w, struct job *job, const struct park *park);

/* ---- deadline.c ------------------------------------------------------------------------------ */

/* Finds out whether an admitted job is late, outside a transaction.  May lose the session. */
void deadline_check(struct worker *w, struct job *job);

/* ---- failure.c ------------------------------------------------------------------------------- */

struct inbox_ending failure_ending(struct worker *w);
/* Runs the statements on_failure that are overdue, at most every few seconds. */
void failure_sweep(struct worker *w);

/* ---- wait.c ---------------------------------------------------------------------------------- */

/* Parks a job that has failed alone because it has to wait.  Returns false for any other failure.
 */
bool wait_conclude(struct worker *w, struct job *job);

/* ---- delay.c --------------------------------------------------------------------------------- */

/* Returns how long a delivery must still wait, by the database's clock.  Without a session the
 * result is too long, never too short. */
uint64_t delay_left_ms(struct worker *w, const struct job *job);

/* ---- order.c --------------------------------------------------------------------------------- */

/* Returns whether a job in front of `job` has the same entity, and is not settled. */
bool order_has_older(struct job **jobs, const struct job *job);
/* Returns whether parking jobs[i] now would put it in front of an older message of its entity or
 * stream. */
bool order_is_early(struct job **jobs, size_t i);

/* ---- earlier_commits.c ----------------------------------------------------------------------- */

/* Closes the attempts with real commits whose worker is gone, at most every few seconds. */
void earlier_commits_sweep(struct worker *w);
/* Counts and logs an interruption that job->review has found. */
void earlier_commits_note(struct worker *w, struct job *job);
/* Parks a message, and says what was committed.  job->review may forbid another attempt. */
void earlier_commits_park(struct worker *w, struct job *job, struct park park);

/* ---- keyless_runs.c -------------------------------------------------------------------------- */

/* Bars the jobs without a key that may have run before.  keyless_conclude must follow, when their
 * outcomes are final.  `repeats` is a job whose program has asked for a retry, or NULL. */
enum rc keyless_review(struct worker *w, struct job **jobs, size_t n, uint64_t lease_ms,
	struct err *err) MUST_CHECK;
enum rc keyless_acknowledge(
	struct worker *w, struct job *job, uint64_t lease_ms, struct err *err) MUST_CHECK;
bool keyless_has_run(const struct job *job);
void keyless_conclude(struct worker *w, struct job **jobs, size_t n, const struct job *repeats);
/* Must follow each answer to the consumer. */
void keyless_note_report(struct worker *w);
/* Ends the runs whose fate is known.  Returns when to call it again, as a timeout for poll. */
int keyless_tidy(struct worker *w);
void keyless_done(struct worker *w);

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
/* Does the same for a job that has not got a lock.  was_long says that it has waited for that. */
void conflict_conclude_lock(
	struct worker *w, struct job *job, const struct err *err, bool was_long);
/* Returns how a job that runs alone waits for a lock. */
enum lock_rule conflict_lock_rule(const struct worker *w, const struct job *job);
/* Lets the consumer offer a message again later, after repeated transaction conflicts. */
void conflict_postpone(struct worker *w, struct job *job, const struct err *err);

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
