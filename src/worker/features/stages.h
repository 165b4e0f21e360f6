/* SPDX-License-Identifier: MIT */
/* Declares the stages of the features.  The kernel reaches them only through worker/stages.c. */
#ifndef INBOXD_WORKER_FEATURES_STAGES_H
#define INBOXD_WORKER_FEATURES_STAGES_H

#include "message/resend.h"
#include "worker/features/features.h"

/* ---- breaker.c ------------------------------------------------------------------------------- */

/* Saves the attempt of a message that has failed, if its handler is broken. */
frame_stage breaker_before_run;
park_stage breaker_at_failure;
/* Keeps the messages behind those of a broken route from filling parked.max. */
park_stage breaker_at_parking;

/* ---- deadline.c ------------------------------------------------------------------------------ */

/* Reads the message's not_after. */
admit_stage deadline_admit;
/* Calls deadline_check for each delivery. */
frame_stage deadline_before_run;
/* Lets the claims of late messages look for effects that these may have had. */
tx_stage deadline_before_claim;
tx_stage wait_before_claim;
/* Applies job_turn_by_deadline where no order has done that. */
tx_stage deadline_after_claim;
/* Counts an expired message, and parks one that was spared. */
job_stage deadline_at_outcome;
/* Shortens a delay that would end after the deadline. */
park_stage deadline_at_parking;

/* ---- delay.c --------------------------------------------------------------------------------- */

/* Reads the message's not_before. */
admit_stage delay_admit_time;
/* Refuses a message that names no group. */
admit_stage delay_admit_group;
/* Leaves out the deliveries that must wait in the database, and parks them if the order allows. */
frame_stage delay_before_run;

/* ---- earlier_commits.c ----------------------------------------------------------------------- */

/* Lets the claims look for attempts with real commits, where one may have preceded. */
tx_stage earlier_commits_before_claim;
/* Keeps the handler from running if a program has finished the message, or may have begun it. */
tx_stage earlier_commits_after_claim;
/* Logs an interruption that the claim has found, and parks a message that is barred by it. */
job_stage earlier_commits_at_outcome;

/* ---- history.c ------------------------------------------------------------------------------- */

/* Refuses a replayed message that would have effects which the operator has not named. */
admit_stage replay_admit;
/* Gives the transaction the rows for the jobs that it has finished. */
tx_stage history_before_commit;

/* ---- order.c --------------------------------------------------------------------------------- */

/* Reads the message's entity and version. */
admit_stage order_admit;
/* Lets the claim read the stored offset of a stream. */
tx_stage order_before_claim;
/* Sets job->turn, which says whether the order of its entity or stream lets each job run now. */
tx_stage order_after_claim;
/* Sets job->turn again, because the handlers may not have reached all jobs.  Also sets the versions
 * of the entities, and the position that a stream has reached. */
tx_stage order_before_commit;
/* Counts a message that was skipped, and parks one that is behind a parked message. */
job_stage order_at_outcome;
/* Decides whether a parked message with a version holds back its entity. */
park_stage order_at_parking;

/* Returns how closely the job continues a handled message, as a framework's retry does. */
enum resend_match order_match_cause(const struct job_context *context, const struct job *job);

/* ---- origin.c -------------------------------------------------------------------------------- */

/* Refuses a message whose key needs a routing key that was lost on the way. */
admit_stage origin_admit;

/* ---- returned.c ------------------------------------------------------------------------------ */

/* Refuses a dead letter that comes back after its key may have expired. */
admit_stage returned_admit;

/* ---- outbox.c -------------------------------------------------------------------------------- */

/* Lets the claim of a single message set inboxd.cause, which saves the handler a statement. */
tx_stage outbox_name_cause;
/* Gives each claim the properties that address its reply. */
tx_stage outbox_address_replies;
/* Wakes the outbox publisher at the end of the command. */
job_stage outbox_at_outcome;

/* ---- wait.c ---------------------------------------------------------------------------------- */

/* Tells the consumer that the commit has roused messages of the job's entity. */
job_stage wait_at_outcome;

#endif
