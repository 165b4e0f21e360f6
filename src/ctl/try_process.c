/* SPDX-License-Identifier: MIT */
/* Runs a handler in a process of its own, as in service: it may crash, exit or hang. */
#include "ctl/try.h"

#include <errno.h>
#include <signal.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <time.h>

#include "base/clock.h"
#include "base/fd.h"
#include "base/proc.h"

enum { WATCH_MS = 10 };

/* Waits for the process, and kills it when the handler's time is over or a blocked signal is
 * pending.  Also kills all processes that the handler has started.  Returns whether the time was
 * over. */
static bool watch(pid_t pid, const struct stats_slot *slot, int *ret_status)
{
	const struct timespec pause = {.tv_nsec = WATCH_MS * 1000000L};
	sigset_t pending;
	bool is_late = false;
	for (;;) {
		pid_t ended = waitpid(pid, ret_status, WNOHANG);
		if (ended == pid || (ended < 0 && errno != EINTR))
			break;
		uint64_t until_ms = stats_get(slot, STATS_handler_until_ms);
		is_late = is_late || (until_ms != 0 && clock_ms() > until_ms);
		if (is_late || (sigpending(&pending) == 0 && !sigisemptyset(&pending)))
			(void)kill(pid, SIGKILL);
		(void)nanosleep(&pause, NULL);
	}
	proc_end_children(NULL, NULL);
	return is_late;
}

/* Shared with the process that the handler runs in. */
struct shared {
	struct stats_slot slot;
	int exit; /* the exit code that ctl_exit has left; -1: the handler has ended the process */
};

static struct try_end describe_loss(int status, bool is_late)
{
	struct try_end end = {.exit = -1, .outcome = is_late ? "timed_out" : "crashed"};
	if (is_late)
		(void)snprintf(end.reason, sizeof end.reason,
			"the handler ran longer than handler_timeout");
	else if (WIFSIGNALED(status))
		(void)snprintf(end.reason, sizeof end.reason,
			"the handler ended its process by signal %d (%s)", WTERMSIG(status),
			strsignal(WTERMSIG(status)));
	else
		(void)snprintf(end.reason, sizeof end.reason,
			"the handler ended its process with exit code %d", WEXITSTATUS(status));
	return end;
}

struct try_end try_in_process(
	struct ctl *ctl, int (*run)(void *arg, struct stats_slot *slot), void *arg)
{
	int status = 0;
	sigset_t stops, before;
	struct shared *shared = mmap(
		NULL, sizeof *shared, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
	if (shared == MAP_FAILED)
		ctl_fail(ctl, EX_OSERR, "%s", strerror(errno));
	shared->exit = -1;
	(void)fflush(NULL);
	proc_adopt();
	(void)sigemptyset(&stops);
	(void)sigaddset(&stops, SIGINT);
	(void)sigaddset(&stops, SIGTERM);
	(void)sigaddset(&stops, SIGHUP);
	(void)sigprocmask(SIG_BLOCK, &stops, &before);
	pid_t pid = fork();
	if (pid < 0)
		ctl_fail(ctl, EX_OSERR, "cannot fork: %s", strerror(errno));
	if (pid == 0) {
		(void)prctl(PR_SET_PDEATHSIG, SIGKILL);
		(void)setpgid(0, 0);
		(void)sigprocmask(SIG_SETMASK, &before, NULL);
		ctl->db = NULL; /* The session stays with the parent. */
		ctl->ret_exit = &shared->exit;
		ctl_exit(ctl, run(arg, &shared->slot));
	}
	bool is_late = watch(pid, &shared->slot, &status);
	(void)sigprocmask(SIG_SETMASK, &before, NULL); /* a pending signal ends us here */
	const int exit = shared->exit;
	(void)munmap(shared, sizeof *shared);
	if (exit < 0)
		return describe_loss(status, is_late);
	return (struct try_end){.exit = exit};
}
