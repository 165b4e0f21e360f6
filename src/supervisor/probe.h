/* SPDX-License-Identifier: MIT */
/* A probe finds out whether the programs of a consumer start, while its workers go on.  It is a
 * process with the configuration, handlers and environment of a worker: see check/programs.h. */
#ifndef INBOXD_SUPERVISOR_PROBE_H
#define INBOXD_SUPERVISOR_PROBE_H

#include "supervisor/unit.h"

#define PROBE_ROLE "check"

enum probe_result {
	PROBE_RUNNING,
	PROBE_STARTS,
	PROBE_FAILS,
	PROBE_UNKNOWN, /* nothing could be started, mostly because of the database */
};

struct probe {
	struct probe *next;
	pid_t pid;     /* 0: it has ended */
	int reason_fd; /* a file, which the process writes */
	uint64_t until_ms;
	enum probe_result result;
	char reason[1024]; /* of PROBE_FAILS and PROBE_UNKNOWN */
};

/* Starts a probe for a unit with workers, and adds it to a list.  The unit need not outlive it. */
struct probe *probe_begin(struct probe **list, const struct unit *u);
/* Kills it if it runs, and frees it.  p may be NULL. */
void probe_end(struct probe **list, struct probe *p);

/* NULL: the process is no probe. */
struct probe *probe_find(struct probe *list, pid_t pid);
void probe_process_ended(struct probe *p, const siginfo_t *si);

/* Also ends a probe that takes too long. */
enum probe_result probe_look(struct probe *p, uint64_t now_ms);

#endif
