/* SPDX-License-Identifier: MIT */
/* inboxctl restart: replaces the workers of a consumer, one after the other, after a probe has
 * shown that their programs start.  Restarts of one consumer run in the order of their requests. */
#ifndef INBOXD_SUPERVISOR_RESTART_H
#define INBOXD_SUPERVISOR_RESTART_H

#include "supervisor/probe.h"

struct restarts {
	int listener;          /* The listening socket is -1 while it is closed. */
	char *directory;       /* Holds an owned copy of the path of the socket's directory. */
	struct probe **probes; /* The list of probes belongs to the supervisor. */
	struct restart *all;
};

/* Listens for requests on a socket in the directory, or logs why that is not possible. */
void restarts_open(struct restarts *rs, const char *directory);
/* Ends all restarts, and tells their clients that the daemon stops. */
void restarts_close(struct restarts *rs);

/* Adds a restart for --dev.  It has no client, and replaces all workers at once. */
void restarts_add(struct restarts *rs, const char *consumer);
bool restarts_has(const struct restarts *rs, const char *consumer);

/* Advances all restarts without blocking, and returns when to call it again.  The caller also calls
 * it after each change of the list of units. */
uint64_t restarts_step(struct restarts *rs, struct unit *units, uint64_t now_ms);

/* Returns a request for a reload or a rollback and its client, which the caller takes; or NULL. */
char *restarts_take_change(struct restarts *rs, int *ret_fd);

#endif
