/* SPDX-License-Identifier: MIT */
/* Declares the warnings about messages that run all the same. */
#ifndef INBOXD_WORKER_WARNINGS_H
#define INBOXD_WORKER_WARNINGS_H

#include "worker/state/state.h"

/* Logs the warnings of a handler, when its job is committed or has failed. */
void warning_note(struct worker *w, const struct job *job);
/* Warns if the routing key with which a message was first published is not known. */
void warning_note_origin(struct worker *w, const struct job *job, bool is_duplicate);

#endif
