/* SPDX-License-Identifier: MIT */
/* Declares the functions that execute the consumer's commands.  worker.c has the table of them. */
#ifndef INBOXD_WORKER_COMMANDS_H
#define INBOXD_WORKER_COMMANDS_H

#include "worker/batch/batch.h"

/* ---- retry.c --------------------------------------------------------------------------------- */

void retry_run(struct worker *w, const struct command *m);
void retry_crashed(struct worker *w, const struct command *m);

/* retry_take and retry_answer are the two steps of retry_run.  request.lease_ms is the time that
 * the work may take.  `run` gets the taken messages, and returns the outcome for the answer. */
typedef enum outcome retry_fn(struct worker *w, struct due_list *list);
void retry_take(struct worker *w, struct due_request request);
void retry_answer(struct worker *w, retry_fn *run);
/* Runs the messages to their end. */
retry_fn retry_run_taken;
/* Ends a retry that was taken alone and has its outcome.  Returns the outcome for the answer. */
enum outcome retry_end_one(struct worker *w, struct job *job);

/* ---- readmit.c ------------------------------------------------------------------------------- */

/* Creates and admits jobs[i] for a parked message that was taken for a retry.  Returns false
 * if the job does not run now; its outcome is then set. */
bool readmit_taken(struct worker *w, const struct due *due, struct job **jobs, size_t i);
/* Applies the current rules to messages parked under `rules`, for a fraction of a second. */
void readmit_some(struct worker *w, int32_t rules);

/* ---- park.c ---------------------------------------------------------------------------------- */

void park_request_run(struct worker *w, const struct command *m);
void large_body_begin(struct worker *w, const struct command *m);
void large_body_piece(struct worker *w, const struct command *m);
void large_body_end(struct worker *w, const struct command *m);
void large_body_abort(struct worker *w, const struct command *m);
bool large_body_is_in_transaction(const struct worker *w);

/* ---- summary.c ------------------------------------------------------------------------------- */

void answer_summarize(struct worker *w, const struct command *m);
/* Answers TO_RETRY or TO_CRASHED, with a summary of the parked messages. */
void answer_summary(struct worker *w, enum outcome outcome);
/* Answers TO_RETRY without asking the database, because more messages are probably due. */
void answer_more_due(struct worker *w, enum outcome outcome);

#endif
