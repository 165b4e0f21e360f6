/* SPDX-License-Identifier: MIT */
/* Memory of processes, and the end of processes that handlers leave behind. */
#ifndef INBOXD_BASE_PROC_H
#define INBOXD_BASE_PROC_H

#include <spawn.h>
#include <stdbool.h>
#include <stdint.h>
#include <sys/types.h>

/* Memory of a process in bytes: resident, the part of that which is neither a file nor shared
 * memory, and the data that RLIMIT_DATA limits.  All 0: the process has ended. */
struct proc_memory {
	uint64_t resident, anonymous, data;
};
struct proc_memory proc_memory(pid_t pid);

/* Returns the memory limit of our control group, as of a container or a service, or UINT64_MAX. */
uint64_t proc_memory_limit(void);

/* From now on, if a descendant ends, its children become ours, whatever group or session they are
 * in. */
void proc_adopt(void);

/* Kills our children except those for which is_known is true, and reaps them if they have ended.
 * Their own children become ours.  Returns how many it has killed.
 *
 * With is_known, it also spares a process with the name PROC_TEMPLATE.  Such a process serves the
 * programs of several workers, and ends by itself: see docs/protocol.md. */
#define PROC_TEMPLATE "inboxd-template"
size_t proc_kill_children(bool (*is_known)(void *arg, pid_t pid), void *arg);

/* Kills and reaps those children, and theirs.  It gives up after two seconds, because a process
 * can hang in the kernel. */
void proc_end_children(bool (*is_known)(void *arg, pid_t pid), void *arg);

/* Starts a command in a group of its own, with default signals, and without a worker's memory
 * limit. Returns 0, or a value of errno. */
int proc_spawn(const char *const *argv, char *const *environment,
	const posix_spawn_file_actions_t *actions, pid_t *ret);

/* Has a process group killed when this pipe is closed, as by the death of this process. */
void proc_tie(const int lifeline[2], pid_t group);

#endif
