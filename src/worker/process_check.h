/* SPDX-License-Identifier: MIT */
/* When the state of the process is checked and restored, around the calls of the handler. */
#ifndef INBOXD_WORKER_PROCESS_CHECK_H
#define INBOXD_WORKER_PROCESS_CHECK_H

#include "worker/internal.h"

/* Before the handler's code runs for the first time. */
void process_check_begin(struct worker *w, int channel_fd);
/* Ends this process if a call of the handler has broken its descriptors since the last check. */
void process_check_require(struct worker *w);
/* The same, and restores what the handler has changed. */
void process_check_restore(struct worker *w);

/* Around an entry outside a transaction: its time limit, and process_check_restore. */
void process_check_enter(struct worker *w);
void process_check_leave(struct worker *w);

#endif
