/* SPDX-License-Identifier: MIT */
/* Starts a process of this program: fork and exec, descriptors at fixed numbers, all others closed,
 * a process group of its own.  It is killed when its parent ends. */
#ifndef INBOXD_SUPERVISOR_CHILD_H
#define INBOXD_SUPERVISOR_CHILD_H

#include "base/err.h"
#include "supervisor/roles.h"

#include <sys/types.h>

struct child_spec {
	const struct role *role;
	char *name; /* owned; for people: "worker orders 1" */
	const char *unit;
	uint32_t index;
	int fds[ROLE_FD_END - ROLE_CHANNEL_FD]; /* by enum role_fd, from the first on; -1: none */
	const char *handler;                    /* path; NULL: it loads none */
	char **environment;                     /* owned; see child_environment */
	const char *preload;                    /* see tools_preload; may be NULL */
	uint64_t memory_limit;                  /* bytes; 0: none */
};

/* The part of our environment that a role may see, without the variables that the configuration
 * uses, and the entry `own` unless it is NULL.  The caller frees the array, but not the strings. */
char **child_environment(const struct role *role, const struct config *config, char *own);

/* The supervisor holds four descriptors for each consumer, so it takes as many as the hard limit
 * allows.  Its children get the limit that it was started with. */
void child_raise_file_limit(void);

enum rc child_start(const struct child_spec *spec, pid_t *ret, struct err *err) MUST_CHECK;

/* Runs this program with arguments and waits, at most timeout_s and until is_stopping.  Returns its
 * exit code, or -1 if it had to be killed, and what it wrote to standard error (the beginning and
 * the end of a very long text).  For checks that load handlers, which the supervisor never does.
 * With ret_output NULL, the process writes to our standard error. */
int child_run(const char *const argv[], unsigned timeout_s, bool (*is_stopping)(void),
	struct buf *ret_output);

#endif
