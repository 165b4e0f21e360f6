/* SPDX-License-Identifier: MIT */
/* The entry resume: a second transaction for a message, after the commit of its work. */
#ifndef INBOXD_WORKER_RESUME_H
#define INBOXD_WORKER_RESUME_H

#include "worker/internal.h"

/* The job has its item, and its route is chosen.  session_lost has been called if the session is
 * lost. */
enum rc resume_run(struct worker *w, struct job *job, struct err *err) MUST_CHECK;

#endif
