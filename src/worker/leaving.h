/* SPDX-License-Identifier: MIT */
/* A worker has itself replaced when its handler has aged it, grown it or changed it. */
#ifndef INBOXD_WORKER_LEAVING_H
#define INBOXD_WORKER_LEAVING_H

#include "worker/internal.h"

/* Before each answer: sends FROM_LEAVING if this process should be replaced. */
void leaving_consider(struct worker *w);

#endif
