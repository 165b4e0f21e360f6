/* SPDX-License-Identifier: MIT */
/* The handler's entry after_commit. */
#ifndef INBOXD_WORKER_AFTER_COMMIT_H
#define INBOXD_WORKER_AFTER_COMMIT_H

#include "worker/internal.h"

/* These jobs have their final outcomes.  Keeps a copy of those whose work is committed. */
void after_commit_note(struct worker *w, struct job **jobs, size_t n);
/* Runs the entry for them.  The consumer has the outcomes by then, so a crash here is charged to no
 * message. */
void after_commit_run(struct worker *w);

#endif
