/* SPDX-License-Identifier: MIT */
/* Defines the points of a message's way at which features act.  What a feature does at one point is
 * a stage.  worker/stages.c lists all stages, and chooses those that a consumer needs.
 *
 * A stage can delay or refuse a message, but cannot settle one.  It may ask for a parking, or say
 * that a claim needs no handler; the kernel then commits that, and assigns the outcome. */
#ifndef INBOXD_WORKER_POINTS_H
#define INBOXD_WORKER_POINTS_H

#include "inbox/tx.h"

struct job;
struct worker;

/* Holds the first reason why a message cannot run, or PARK_NO_REASON if it can. */
struct refusal {
	enum park_reason reason;
	struct err why;
};

static inline void refusal_add(struct refusal *r, enum park_reason reason, const struct err *why)
{
	if (r->reason == PARK_NO_REASON)
		*r = (struct refusal){reason, *why};
}

/* Where a stage gets jobs and i, it is about jobs[i], and has been run for the earlier jobs. */
typedef void admit_stage(struct worker *w, struct job **jobs, size_t i, struct refusal *refusal);
typedef void frame_stage(struct worker *w, struct job **jobs, size_t n);
typedef void tx_stage(struct worker *w, struct job **jobs, size_t n, struct tx *tx);
typedef void job_stage(struct worker *w, struct job **jobs, size_t i);
typedef void park_stage(const struct worker *w, const struct job *job, struct park *park);

enum { STAGES_MAX = 8 };

/* Holds a consumer's stages for each point, in the order of the way.  Each list ends with NULL. */
struct stages {
	/* A message has its key.  A stage reads further values, and may refuse the message. */
	admit_stage *admit[STAGES_MAX];
	/* The deliveries of a frame are admitted.  A stage may leave some out. */
	frame_stage *before_run[STAGES_MAX];
	/* The claims are built, perhaps long before BEGIN.  A stage fills in what its part needs.
	 */
	tx_stage *before_claim[STAGES_MAX];
	/* The keys are claimed.  A stage may take the turn from a job, so that it does not run. */
	tx_stage *after_claim[STAGES_MAX];
	/* The handler has succeeded.  A stage adds what is written in front of COMMIT. */
	tx_stage *before_commit[STAGES_MAX];
	/* The transaction is committed, and the job has its outcome.  If it did not have the turn,
	 * a stage may park it. */
	job_stage *at_outcome[STAGES_MAX];
	/* A failure counts as an attempt.  A stage may change how long the message waits. */
	park_stage *at_failure[STAGES_MAX];
	/* A message is parked, for whatever reason.  A stage may change what is stored with it. */
	park_stage *at_parking[STAGES_MAX];
};

/* Calls each stage of a point with the worker and the further arguments. */
#define RUN_STAGES(w, point, ...)                                            \
	for (size_t stage_ = 0; (w)->stages.point[stage_] != NULL; stage_++) \
	(w)->stages.point[stage_]((w), __VA_ARGS__)

#endif
