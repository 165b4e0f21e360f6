/* SPDX-License-Identifier: MIT */
/* Declares the functions that execute the consumer's commands.  worker.c has the table of them. */
#ifndef INBOXD_WORKER_COMMANDS_H
#define INBOXD_WORKER_COMMANDS_H

#include "worker/batch/batch.h"

/* ---- retry.c --------------------------------------------------------------------------------- */

void retry_run(struct worker *w, const struct command *m);
void retry_crashed(struct worker *w, const struct command *m);
/* A retry that must run alone waits for the calls in flight, and TO_RETRY is not answered
 * meanwhile. The loop lets it go on when these calls have ended. */
bool retry_can_go_on(const struct worker *w);
void retry_go_on(struct worker *w);

/* ---- concurrency.c --------------------------------------------------------------------------- */

void calls_run(struct worker *w, const struct command *m);
/* Queues a retry for a concurrent call.  Takes the job, and the copy of its row. */
void call_start_retry(struct worker *w, struct job *job, struct buf *row);
/* Does one step of each queue between two commands, so that no queue waits long for the others. */
void calls_advance(struct worker *w);
/* Returns whether calls_advance has more to do without a new event. */
bool calls_can_advance(const struct worker *w);
/* Returns whether the messages of concurrent calls exceed their share of worker.memory_max. */
bool calls_are_large(const struct calls *all, const struct config_consumer *c);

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
