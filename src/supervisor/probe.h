/* SPDX-License-Identifier: MIT */
/* A probe tests whether the programs of a consumer start, while its workers keep running.  It is a
 * process with the configuration, handlers and environment of a worker, and runs check_programs. */
#ifndef INBOXD_SUPERVISOR_PROBE_H
#define INBOXD_SUPERVISOR_PROBE_H

#include "supervisor/unit.h"

#define PROBE_ROLE "check"

enum probe_result {
	PROBE_RUNNING,
	PROBE_STARTS,
	PROBE_FAILS,
	PROBE_UNKNOWN, /* The programs could not be tested, usually because of the database. */
};

struct probe {
	struct probe *next;
	pid_t pid;        /* The pid is 0 after the process has ended. */
	int reason_fd;    /* The probe writes `secrets` and its reason to a memfd. */
	uint64_t secrets; /* Holds its result of config_secrets_stamp, or 0. */
	uint64_t until_ms;
	enum probe_result result;
	char reason[1024]; /* The reason explains PROBE_FAILS and PROBE_UNKNOWN. */
};

/* Starts a probe for a unit with workers, and adds it to a list.  The unit need not outlive it. */
struct probe *probe_begin(struct probe **list, const struct unit *u);
/* Kills the probe if it is running, and frees it.  p may be NULL. */
void probe_end(struct probe **list, struct probe *p);

/* Returns the probe with this pid, or NULL. */
struct probe *probe_find(struct probe *list, pid_t pid);
void probe_process_ended(struct probe *p, const siginfo_t *si);

/* Returns the result so far, and kills a probe that takes too long. */
enum probe_result probe_poll(struct probe *p, uint64_t now_ms);

#endif
