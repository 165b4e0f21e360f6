/* SPDX-License-Identifier: MIT */
/* inboxctl restart: replaces the workers of a consumer, one after the other, after a probe has
 * shown that their programs start.  Restarts of one consumer run in the order of their requests. */
#ifndef INBOXD_SUPERVISOR_RESTART_H
#define INBOXD_SUPERVISOR_RESTART_H

#include "supervisor/probe.h"

struct restarts {
	int listener;          /* -1: there is none */
	char *directory;       /* of its file; owned */
	struct probe **probes; /* the supervisor's list */
	struct restart *all;
};

/* Takes requests from now on.  If that is not possible, the log says why. */
void restarts_open(struct restarts *rs, const char *directory);
/* Ends all restarts, and tells their clients that the daemon stops. */
void restarts_close(struct restarts *rs);

/* Never waits.  To be called after each change of the list of units.  Returns when to call it
 * again. */
uint64_t restarts_step(struct restarts *rs, struct unit *units, uint64_t now_ms);

#endif
