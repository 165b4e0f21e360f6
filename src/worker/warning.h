/* SPDX-License-Identifier: MIT */
/* What is doubtful about the work of messages. */
#ifndef INBOXD_WORKER_WARNING_H
#define INBOXD_WORKER_WARNING_H

#include "worker/internal.h"

/* When a job whose handler has run is committed, or has failed. */
void warning_note(struct worker *w, const struct job *job);
/* For a consumer whose rules read the routing key: warns if the job's first one is not known. */
void warning_note_origin(struct worker *w, const struct job *job, bool is_duplicate);

#endif
