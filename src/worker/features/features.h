/* SPDX-License-Identifier: MIT */
/* Declares the features that act before, in and after a transaction.  Their functions return at
 * once for a consumer that does not use the feature. */
#ifndef INBOXD_WORKER_FEATURES_H
#define INBOXD_WORKER_FEATURES_H

#include "worker/state/state.h"

/* ---- admit.c --------------------------------------------------------------------------------- */

/* Names the first thing that keeps a message from running, or has PARK_NO_REASON. */
struct refusal {
	enum park_reason reason;
	struct err why;
};

/* Gives jobs[i] its key, unless it has one, and its fingerprint, entity, version and time.  A
 * message that is refused gets those that can be read, so that they protect it while it is parked.
 * job_read must have run for it, and admit_read for the jobs in front of it. */
void admit_read(struct worker *w, struct job **jobs, size_t i, struct refusal *ret);
/* Returns whether jobs[i] runs.  If not, it is left out, and has its outcome. */
bool admit_decide(struct worker *w, struct job **jobs, size_t i, const struct refusal *refusal);
/* Begins and admits *ret as the job of a parked message that was taken for an attempt.  After false
 * the job does not run now, and has its outcome. */
bool readmit_taken(struct worker *w, const struct due *due, struct job *ret);
/* Brings parked messages of these other rules under our rules, for a fraction of a second. */
void readmit_some(struct worker *w, int32_t rules);

/* ---- delay.c --------------------------------------------------------------------------------- */

/* Returns how long a delivery must still wait, by the database's clock.  Without a session the
 * result is too long, never too short. */
uint64_t delay_left_ms(struct worker *w, const struct job *job);
/* Leaves out the deliveries whose time has not come, and parks them if the order allows. */
void delay_park(struct worker *w, struct job **jobs, size_t n);

/* ---- order.c --------------------------------------------------------------------------------- */

/* Reads entity and version of jobs[i].  The jobs in front of it must have theirs. */
bool order_prepare(const struct config_consumer *c, struct job **jobs, size_t i, struct err *err);
/* Returns whether a job in front of `job` has the same entity, and is not settled. */
bool order_has_older(struct job **jobs, const struct job *job);
/* Returns whether parking jobs[i] now would put it in front of an older message of its entity or
 * stream. */
bool order_is_early(struct job **jobs, size_t i);
/* Gives each job its turn. */
void order_after_claim(const struct config_consumer *c, struct job **jobs, size_t n, struct tx *tx);
/* Gives the turns again, because the handlers may not have reached all jobs.  Sets the versions of
 * the entities, and the position that a stream has reached. */
void order_before_commit(
	const struct config_consumer *c, struct job **jobs, size_t n, struct tx *tx);

/* ---- lease.c --------------------------------------------------------------------------------- */

/* Replaces the job's lease by one that is not taken. */
void lease_renew(struct job *job);
/* Tries to take the leases of the jobs, with one commit.  After an error the session is useless. */
enum rc lease_take(struct worker *w, struct job **jobs, size_t n, struct err *err) MUST_CHECK;
/* Returns whether enough of the job's lease is left for a call. */
bool lease_has_time(struct worker *w, const struct job *job);
/* Notes the end of a call or a transaction.  The commit of the work has deleted the lease.  After a
 * call with an unknown outcome the lease stays until it expires, and the job must wait for that. */
void lease_note_attempt(struct job *job, bool is_committed);
/* Ends the leases that the jobs still hold, with one commit.  After an error the session is
 * useless. */
enum rc lease_end(struct worker *w, struct job **jobs, size_t n, struct err *err) MUST_CHECK;

/* ---- perform.c ------------------------------------------------------------------------------- */

/* Prepares the transaction of a handler with perform, and takes the job's lease unless its call is
 * over.  After an error the session is useless.  perform_end is due in any case. */
enum rc perform_begin(struct worker *w, struct job *job, struct tx *tx, struct err *err) MUST_CHECK;
/* Returns after the claim whether the job's lease holds, with enough time. */
bool perform_may_run(struct worker *w, const struct job *job, const struct tx *tx);
/* Stores what is known of the effects after a transaction with the result rc, or leaves that to the
 * next session.  Returns rc, or RC_UNKNOWN if the session was lost meanwhile. */
enum rc perform_end(
	struct worker *w, struct job **jobs, size_t n, enum rc rc, struct err *err) MUST_CHECK;
/* Changes the parking of a message that has failed, if its effect may have happened. */
void perform_dispose(const struct worker *w, const struct job *job, struct park *park);

/* ---- redelivered.c --------------------------------------------------------------------------- */

/* If a message ends the whole daemon, no process is left to count that.  So this function counts
 * the attempts of redelivered messages before they run.  A job that may not run now is left out,
 * and has its outcome.  redelivered_end is due in any case. */
void redelivered_begin(struct worker *w, struct job **jobs, size_t n);
void redelivered_end(struct worker *w, struct job **jobs, size_t n);
/* Takes back what was counted for unfinished messages, if the consumer is stopping in good order.
 */
void redelivered_take_back(struct worker *w);
/* Identifies the life of the consumer's process.  A message is counted once in each life. */
int64_t redelivered_life(struct stats *s, const char *consumer);

/* These two functions enclose all work of handlers.  The first returns false while another worker
 * runs a message alone in the daemon. */
bool running_begin(struct worker *w);
void running_end(struct worker *w);
/* Notes that what runs now was counted, so that a stop that kills this worker takes that back. */
void running_is_counted(struct worker *w);
/* Lets no other worker begin, and waits until those that run have ended.  It must follow
 * running_begin.  After false the message cannot run now. */
bool running_alone(struct worker *w, struct bytes key, const struct message *m, uint32_t attempt);

/* ---- conflict.c ------------------------------------------------------------------------------ */

/* Sets the isolation level of the next transaction.  After an error the session is useless. */
enum rc conflict_choose_level(struct worker *w, struct err *err) MUST_CHECK;
/* Gives a job that has failed alone its outcome, if other transactions were the cause.  Returns
 * false if the failure counts as an attempt. */
bool conflict_conclude(struct worker *w, struct job *job);
/* Lets the consumer offer a message again later, when its quick tries were all in conflict. */
void conflict_put_off(struct worker *w, struct job *job, const struct err *err);

/* ---- hold_back.c ----------------------------------------------------------------------------- */

/* Tells the consumer, and returns true, if the handler has called hold_back for the jobs that begin
 * with `first`. */
bool hold_back_announce(struct worker *w, const struct job *first);
/* Gives a job that has failed its outcome, if the other side was busy.  Returns false if the
 * failure counts as an attempt. */
bool hold_back_conclude(struct worker *w, struct job *job);

/* ---- after_commit.c -------------------------------------------------------------------------- */

/* Copies the messages that after_commit_run needs.  The jobs must have their final outcomes. */
void after_commit_note(struct worker *w, struct job **jobs, size_t n);
/* Runs the entries resume and after_commit for the noted messages.  The consumer has the outcomes
 * by then, so a crash here is charged to no message. */
void after_commit_run(struct worker *w);

#endif
