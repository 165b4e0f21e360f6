/* SPDX-License-Identifier: MIT */
/* Runs a handler in a process of its own, as in service: it may crash, exit or hang. */
#include "ctl/try/try.h"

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

/* Shared with the process that the handler runs in. */
struct shared {
	struct stats_slot slot;
	struct crash_report report;
	int exit; /* the exit code that ctl_exit has left; -1: the handler has ended the process */
};

/* Waits for the process, and kills it when the handler's time is over or a blocked signal is
 * pending.  Also kills all processes that the handler has started.  Returns whether the time was
 * over.  `output` is NULL without plugins. */
static bool watch(pid_t pid, const struct stats_slot *slot, struct capture *output, int *ret_status)
{
	const struct timespec pause = {.tv_nsec = WATCH_MS * 1000000L};
	sigset_t pending;
	uint64_t kill_at_ms = UINT64_MAX;
	for (;;) {
		pid_t ended = waitpid(pid, ret_status, WNOHANG);
		if (ended == pid || (ended < 0 && errno != EINTR))
			break;
		const uint64_t until_ms = stats_get(slot, STATS_handler_until_ms),
			       now_ms = clock_ms();
		if (kill_at_ms == UINT64_MAX && until_ms != 0 && now_ms > until_ms)
			kill_at_ms = output != NULL && crash_interrupt(pid)
				? now_ms + CRASH_INTERRUPT_MS
				: 0;
		if (now_ms >= kill_at_ms || (sigpending(&pending) == 0 && !sigisemptyset(&pending)))
			(void)kill(pid, SIGKILL);
		if (output == NULL || !capture_watch(output, NULL, NULL))
			(void)nanosleep(&pause, NULL);
	}
	proc_end_children(NULL, NULL);
	if (output != NULL)
		capture_finish(output, NULL, NULL);
	return kill_at_ms != UINT64_MAX;
}

/* has_finished: all messages have run, so a sanitizer, valgrind or an exit handler has failed. */
static void describe_loss(struct try_end *end, int status, bool is_late, bool has_finished)
{
	end->exit = -1;
	end->outcome = has_finished ? "failed_at_exit" : is_late ? "timed_out" : "crashed";
	if (is_late)
		(void)snprintf(end->reason, sizeof end->reason,
			"the handler ran longer than handler_timeout");
	else if (WIFSIGNALED(status))
		(void)snprintf(end->reason, sizeof end->reason,
			"the handler ended its process by signal %d (%s)", WTERMSIG(status),
			strsignal(WTERMSIG(status)));
	else if (has_finished)
		(void)snprintf(end->reason, sizeof end->reason,
			"the process ended with exit code %d: see the report of the sanitizer or "
			"of valgrind",
			WEXITSTATUS(status));
	else
		(void)snprintf(end->reason, sizeof end->reason,
			"the handler ended its process with exit code %d", WEXITSTATUS(status));
}

static void prefer_failure(struct try_end *end, const struct crash_report *report)
{
	struct err failure;
	if (!crash_read_failure(crash_failure(report), end->reason, &failure))
		return;
	end->outcome = failure.rc == RC_REJECT ? "reject" : "retry";
	(void)snprintf(end->reason, sizeof end->reason, "%s", err_words(&failure));
}

void try_describe_loss(struct try_end *ret, struct crash_report *report, int status, bool is_late,
	bool has_finished)
{
	describe_loss(ret, status, is_late, has_finished);
	prefer_failure(ret, report);
	crash_describe(report);
	ret->report = *report;
}

/* What the process writes goes to our standard error, so that it cannot damage the JSON. */
static void begin_capture(struct capture *output, int writer, struct crash_report *report)
{
	output->raw_fd = dup(STDERR_FILENO);
	ctl_leave_stdout();
	capture_begin(writer);
	crash_watch(report);
}

void try_in_process(
	struct ctl *ctl, bool has_plugins, try_run_fn *run, void *arg, struct try_end *ret)
{
	int status = 0, writer = -1;
	sigset_t stops, before;
	struct capture room, *output = has_plugins ? &room : NULL;
	struct shared *shared = mmap(
		NULL, sizeof *shared, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
	if (shared == MAP_FAILED ||
		(has_plugins && !capture_open(output, &shared->report.output, &writer)))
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
		ctl->db =
			NULL; /* The session stays with the parent, and so does a private server. */
		ctl->keeper_fd = 0;
		config_forget_variables(ctl->config);
		ctl->ret_exit = &shared->exit;
		if (has_plugins)
			begin_capture(output, writer, &shared->report);
		ctl_exit(ctl, run(arg, &shared->slot, output));
	}
	auto_fd(&writer);
	room.raw_fd = STDERR_FILENO;
	const bool is_late = watch(pid, &shared->slot, output, &status);
	(void)sigprocmask(SIG_SETMASK, &before, NULL); /* a pending signal ends us here */
	*ret = (struct try_end){.exit = shared->exit};
	if (ret->exit < 0 || !WIFEXITED(status) || WEXITSTATUS(status) != ret->exit)
		try_describe_loss(ret, &shared->report, status, is_late, shared->exit >= 0);
	(void)munmap(shared, sizeof *shared);
}
