/* SPDX-License-Identifier: MIT */
#include "base/proc.h"

#include "base/clock.h"
#include "base/fd.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

enum { MOST_LIST = 1 << 20, END_MS = 2000 };

struct proc_memory proc_memory(pid_t pid)
{
	char path[32], text[128];
	unsigned long long pages[6]; /* the second is resident, the third shared, the last data */
	(void)snprintf(path, sizeof path, "/proc/%d/statm", (int)pid);
	AUTO(fd) int fd = open(path, O_RDONLY | O_CLOEXEC);
	ssize_t n = fd >= 0 ? read(fd, text, sizeof text - 1) : -1;
	text[n > 0 ? n : 0] = '\0';
	char *at = text;
	for (size_t i = 0; i < 6; i++)
		pages[i] = strtoull(at, &at, 10);
	const uint64_t page = (uint64_t)sysconf(_SC_PAGESIZE);
	return (struct proc_memory){.resident = pages[1] * page,
		.anonymous = (pages[1] - pages[2]) * page,
		.data = pages[5] * page};
}

/* A container may see only a part of its group's path, so each beginning of the path is tried. */
static uint64_t limit_of_group(const char *root, char *group, const char *file)
{
	uint64_t least = UINT64_MAX;
	for (char *end = strchr(group, '\0'); end != NULL; end = strrchr(group, '/')) {
		AUTO(buf) struct buf text = {0};
		struct err ignored;
		*end = '\0';
		AUTO(free) char *path = xasprintf("%s%s/%s", root, group, file);
		const uint64_t limit = fd_read_file(path, MOST_LIST, &text, &ignored) == RC_OK
			? strtoull(buf_str(&text), NULL, 10)
			: 0;
		least = limit != 0 && limit < least ? limit : least;
	}
	return least;
}

uint64_t proc_memory_limit(void)
{
	static const char *const versions[][3] = {{"0::", "/sys/fs/cgroup", "memory.max"},
		{":memory:", "/sys/fs/cgroup/memory", "memory.limit_in_bytes"}};
	AUTO(buf) struct buf groups = {0};
	struct err ignored;
	uint64_t least = UINT64_MAX;
	(void)!fd_read_file("/proc/self/cgroup", MOST_LIST, &groups, &ignored);
	for (size_t i = 0; i < sizeof versions / sizeof versions[0]; i++) {
		const char *line = strstr(buf_str(&groups), versions[i][0]);
		line = line != NULL ? line + strlen(versions[i][0]) : "";
		AUTO(free) char *group = xstrndup(line, strcspn(line, "\n"));
		const uint64_t limit = limit_of_group(versions[i][1], group, versions[i][2]);
		least = limit < least ? limit : least;
	}
	return least;
}

static bool is_template(long pid)
{
	AUTO(free) char *path = xasprintf("/proc/%ld/comm", pid);
	AUTO(buf) struct buf name = {0};
	struct err ignored;
	return fd_read_file(path, MOST_LIST, &name, &ignored) == RC_OK &&
		strcmp(buf_str(&name), PROC_TEMPLATE "\n") == 0;
}

int proc_spawn(const char *const *argv, char *const *environment,
	const posix_spawn_file_actions_t *actions, pid_t *ret)
{
	posix_spawnattr_t attributes;
	sigset_t all, none;
	struct rlimit own = {0};
	(void)sigfillset(&all);
	(void)sigemptyset(&none);
	(void)posix_spawnattr_init(&attributes);
	(void)posix_spawnattr_setsigdefault(&attributes, &all);
	(void)posix_spawnattr_setsigmask(&attributes, &none);
	(void)posix_spawnattr_setflags(&attributes,
		POSIX_SPAWN_SETSIGDEF | POSIX_SPAWN_SETSIGMASK | POSIX_SPAWN_SETPGROUP);
	(void)getrlimit(RLIMIT_DATA, &own);
	(void)setrlimit(RLIMIT_DATA, &(struct rlimit){own.rlim_max, own.rlim_max});
	const int error =
		posix_spawnp(ret, argv[0], actions, &attributes, UNCONST(argv), environment);
	(void)setrlimit(RLIMIT_DATA, &own);
	(void)posix_spawnattr_destroy(&attributes);
	return error;
}

/* The kernel closes one end of the pipe first, and signals the owner of the other one. */
void proc_tie(const int lifeline[2], pid_t group)
{
	for (int i = 0; i < 2; i++) {
		(void)fcntl(lifeline[i], F_SETSIG, SIGKILL);
		(void)fcntl(lifeline[i], F_SETOWN, -group);
		(void)fcntl(lifeline[i], F_SETFL, O_ASYNC);
	}
}

void proc_adopt(void)
{
	(void)prctl(PR_SET_CHILD_SUBREAPER, 1);
}

size_t proc_kill_children(bool (*is_known)(void *arg, pid_t pid), void *arg)
{
	AUTO(buf) struct buf list = {0};
	struct err err;
	char path[64], *end;
	(void)snprintf(path, sizeof path, "/proc/self/task/%d/children", (int)getpid());
	if (fd_read_file(path, MOST_LIST, &list, &err) != RC_OK)
		return 0; /* a kernel without the list */
	const char *at = buf_str(&list);
	size_t n = 0;
	for (long pid; (pid = strtol(at, &end, 10)) > 0 && end != at; at = end) {
		if (is_known != NULL && (is_known(arg, (pid_t)pid) || is_template(pid)))
			continue;
		(void)kill(-(pid_t)pid, SIGKILL); /* if it leads a group */
		(void)kill((pid_t)pid, SIGKILL);
		(void)waitpid((pid_t)pid, NULL, WNOHANG); /* or the next time */
		n++;
	}
	return n;
}

void proc_end_children(bool (*is_known)(void *arg, pid_t pid), void *arg)
{
	uint64_t until_ms = clock_ms() + END_MS;
	siginfo_t ended = {0};
	for (; waitid(P_ALL, 0, &ended, WEXITED | WNOHANG | WNOWAIT) == 0; ended.si_pid = 0) {
		if (ended.si_pid != 0 && (is_known == NULL || !is_known(arg, ended.si_pid)))
			(void)waitpid(ended.si_pid, NULL, 0);
		else if (clock_ms() > until_ms || proc_kill_children(is_known, arg) == 0)
			return;
		else
			(void)poll(NULL, 0, 1);
	}
}
