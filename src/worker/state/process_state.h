/* SPDX-License-Identifier: MIT */
/* Declares the checks of what a handler has done to the process of its worker. */
#ifndef INBOXD_WORKER_PROCESS_STATE_H
#define INBOXD_WORKER_PROCESS_STATE_H

#include "worker/state/state.h"

/* Notes the state once, before a handler's code runs.  s must live as long as the process.  In a
 * child that the handler forks, channel and session are closed at once. */
void process_state_begin(struct process_state *s, int channel_fd);
/* Notes the descriptor of the session, or -1 if there is none. */
void process_state_set_session(struct process_state *s, int fd);
/* The worker writes to the publishers' eventfd only if no handler has closed or replaced it. */
void process_state_set_wake(struct process_state *s, int fd);
bool process_state_has_wake(const struct process_state *s);
/* Restores signal mask, timers, working directory, umask, process group and limits.  Returns false
 * if something cannot be restored; then this process should be replaced. */
bool process_state_restore(const struct process_state *s);

/* Calls process_state_begin, and lets the hosts check the process after the handlers' entries. */
void process_check_begin(struct worker *w, int channel_fd);
/* Ends this process if it is a child that a handler has forked, or if a handler has closed or
 * replaced one of our descriptors.  For the messages that run, this is a crash. */
void process_check_require(struct worker *w);
/* Calls process_check_require, and restores what the handler has changed. */
void process_check_restore(struct worker *w);
/* process_check_enter and process_check_leave enclose a handler callback outside a transaction.
 * They set its time limit, and restore the process state afterwards. */
void process_check_enter(struct worker *w);
void process_check_leave(struct worker *w);

#endif
