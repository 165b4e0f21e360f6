/* SPDX-License-Identifier: MIT */
/* Starts processes by fork and exec. */
#include "supervisor/child.h"

#include "base/clock.h"
#include "base/fd.h"
#include "plugin/tools.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <sysexits.h>
#include <unistd.h>

enum { N_FDS = ROLE_FD_END - ROLE_CHANNEL_FD, MOST_OUTPUT = 64 << 10 };

#define STACK_BYTES ((rlim_t)8 << 20)

/* An entry "NAME=value" begins with "NAME=". */
static bool begins_with_any(const char *entry, const char *const *beginnings)
{
	while (*beginnings != NULL && strncmp(entry, *beginnings, strlen(*beginnings)) != 0)
		beginnings++;
	return *beginnings != NULL;
}

static bool is_secret(const char *entry, const struct string_list *secrets)
{
	size_t i = 0, n = strcspn(entry, "=");
	while (i < secrets->n &&
		(strncmp(entry, secrets->items[i], n) != 0 || secrets->items[i][n] != '\0'))
		i++;
	return i < secrets->n;
}

char **child_environment(const struct role *role, const struct config *config, char *own)
{
	/* systemd talks to the main process only. */
	static const char *const supervisors[] = {"NOTIFY_SOCKET=", "WATCHDOG_", NULL};
	/* A consumer runs no handler, so it needs no variables that a handler might need.
	 * A password_command may need any. */
	static const char *const plain[] = {"PATH=", "LANG=", "LC_",
		"TZ=", "HOME=", "TMPDIR=", "LD_",
		"CREDENTIALS_DIRECTORY=", "RUNTIME_DIRECTORY=", "JOURNAL_STREAM=", "SSL_CERT_",
		"ASAN_OPTIONS=", "UBSAN_OPTIONS=", "LSAN_OPTIONS=", "TSAN_OPTIONS=", "INBOXD_FAULT",
		"VALGRIND_", "LLVM_PROFILE_FILE=", NULL};
	size_t n = 0;
	while (environ[n] != NULL)
		n++;
	bool is_plain = role->is_plain_environment;
	for (size_t i = 0; role->counters == STATS_CONSUMER && i < config->n_brokers; i++)
		is_plain = is_plain && config->brokers[i]->password_command.n == 0;
	char **ret = xcalloc(n + 2, sizeof *ret);
	ret[0] = own;
	n = own != NULL;
	for (char **e = environ; *e != NULL; e++)
		if (!begins_with_any(*e, supervisors) && !is_secret(*e, &config->env_used) &&
			(!is_plain || begins_with_any(*e, plain)))
			ret[n++] = *e;
	return ret;
}

/* All descriptors are first copied to higher numbers, so that no dup2 overwrites one that is still
 * needed. */
static bool place_descriptors(const struct child_spec *spec)
{
	int spare[N_FDS], n = N_FDS;
	while (n > ROLE_MORE_HANDLERS_FD - ROLE_CHANNEL_FD && spec->fds[n - 1] < 0)
		n--;
	for (int i = 0; i < n; i++) {
		spare[i] = spec->fds[i] < 0
			? -1
			: fcntl(spec->fds[i], F_DUPFD_CLOEXEC, ROLE_CHANNEL_FD + n);
		if (spec->fds[i] >= 0 && spare[i] < 0)
			return false;
	}
	for (int i = 0; i < n; i++) {
		if (spare[i] < 0)
			(void)close(ROLE_CHANNEL_FD + i);
		else if (dup2(spare[i], ROLE_CHANNEL_FD + i) < 0)
			return false;
	}
	return close_range((unsigned)(ROLE_CHANNEL_FD + n), ~0u, 0) == 0;
}

static void reset_signals(void)
{
	sigset_t none;
	(void)sigemptyset(&none);
	for (int s = 1; s < NSIG; s++)
		if (s != SIGKILL && s != SIGSTOP)
			(void)signal(s, SIG_DFL);
	(void)signal(SIGPIPE, SIG_IGN); /* libraries write to sockets that may be closed */
	(void)sigprocmask(SIG_SETMASK, &none, NULL);
}

/* Some versions of librabbitmq decode nested header tables recursively. */
static void raise_stack_limit(void)
{
	struct rlimit limit;
	if (getrlimit(RLIMIT_STACK, &limit) != 0 || limit.rlim_cur >= STACK_BYTES)
		return;
	limit.rlim_cur = limit.rlim_max < STACK_BYTES ? limit.rlim_max : STACK_BYTES;
	(void)setrlimit(RLIMIT_STACK, &limit);
}

/* As we were started; 0: it is unchanged.  A limit belongs to the process, and so does this. */
static rlim_t given_file_limit;

void child_raise_file_limit(void)
{
	struct rlimit limit;
	if (getrlimit(RLIMIT_NOFILE, &limit) != 0)
		return;
	given_file_limit = limit.rlim_cur;
	limit.rlim_cur = limit.rlim_max;
	(void)setrlimit(RLIMIT_NOFILE, &limit);
}

/* Handlers and their programs may use select, or close all possible descriptors. */
static void restore_file_limit(void)
{
	struct rlimit limit;
	if (given_file_limit == 0 || getrlimit(RLIMIT_NOFILE, &limit) != 0)
		return;
	limit.rlim_cur = given_file_limit;
	(void)setrlimit(RLIMIT_NOFILE, &limit);
}

/* The supervisor watches resident memory, but only now and then.  This limit refuses a large
 * allocation at once.  It also counts untouched memory, hence the margin, and base/threads.h.  A
 * sanitizer reserves far more. */
static void limit_memory(uint64_t bytes)
{
	const rlim_t margin = (rlim_t)256 << 20;
	struct rlimit limit;
	if (bytes == 0 || getrlimit(RLIMIT_DATA, &limit) != 0 || limit.rlim_cur < bytes + margin)
		return;
	limit.rlim_cur = bytes + margin;
	(void)setrlimit(RLIMIT_DATA, &limit);
}

/* The new process leads a group of its own, and is killed when we end. */
static pid_t fork_child(void)
{
	pid_t parent = getpid(), pid = fork();
	if (pid > 0)
		(void)setpgid(pid, pid); /* the child does the same: one of the two is first */
	if (pid != 0)
		return pid;
	(void)setpgid(0, 0);
	(void)prctl(PR_SET_PDEATHSIG, SIGKILL);
	if (getppid() != parent)
		_exit(EX_OSERR);
	reset_signals();
	return 0;
}

_Noreturn static void become(const struct child_spec *spec)
{
	char index[16], title[STATS_NAME_MAX + 32];
	(void)snprintf(index, sizeof index, "%u", spec->index);
	(void)snprintf(title, sizeof title, "inboxd: %s", spec->name);
	const char *const argv[] = {title, "--role", spec->role->name, "--unit", spec->unit,
		"--index", index, "--handler", spec->handler != NULL ? spec->handler : "",
		log_is_interactive() ? "--dev" : NULL, NULL};
	raise_stack_limit();
	environ = spec->environment;
	if (spec->preload != NULL)
		tools_preload(spec->preload);
	else if (!tools_has_sanitizer() && !tools_has_valgrind())
		limit_memory(spec->memory_limit);
	if (place_descriptors(spec)) {
		restore_file_limit();
		(void)execv(tools_own_program(), (char *const *)(uintptr_t)argv);
	}
	_exit(EX_OSERR);
}

enum rc child_start(const struct child_spec *spec, pid_t *ret, struct err *err)
{
	pid_t pid = fork_child();
	if (pid < 0)
		return err_set(err, RC_RETRY, "cannot fork: %s", strerror(errno));
	if (pid == 0)
		become(spec);
	*ret = pid;
	return RC_OK;
}

/* The output is a file and not a pipe, because a process that the check has left behind would keep
 * the pipe open.  Of a very long output, as a handler may write it, this reads the beginning and
 * the end. */
static void read_output(int fd, struct buf *ret)
{
	struct stat st;
	off_t half = MOST_OUTPUT / 2;
	if (fd < 0 || fstat(fd, &st) != 0)
		return;
	off_t end = st.st_size > half ? st.st_size - half : half;
	ssize_t n = pread(fd, buf_reserve(ret, MOST_OUTPUT), (size_t)half, 0);
	ret->size += n > 0 ? (size_t)n : 0;
	if (end > half)
		buf_add_str(ret, "\n[...]\n");
	n = pread(fd, buf_reserve(ret, MOST_OUTPUT), (size_t)half, end < half ? half : end);
	ret->size += n > 0 ? (size_t)n : 0;
}

/* A handler in the process may ignore signals and reset alarms, so the time limit is kept here. */
static bool wait_for(pid_t pid, uint64_t until_ms, bool (*is_stopping)(void), int *ret_status)
{
	enum { LOOK_EVERY_MS = 50 };
	AUTO(fd) int fd = (int)syscall(SYS_pidfd_open, pid, 0);
	struct pollfd ended = {.fd = fd, .events = POLLIN};
	for (;;) {
		pid_t found = waitpid(pid, ret_status, WNOHANG);
		if (found == pid)
			return true;
		if ((found < 0 && errno != EINTR) || clock_ms() >= until_ms || is_stopping())
			return false;
		(void)poll(&ended, 1, LOOK_EVERY_MS);
	}
}

int child_run(const char *const argv[], unsigned timeout_s, bool (*is_stopping)(void),
	struct buf *ret_output)
{
	int status = 0;
	AUTO(fd) int output = ret_output != NULL ? memfd_create("inboxd-check", MFD_CLOEXEC) : -1;
	pid_t pid = fork_child();
	if (pid < 0)
		return -1;
	if (pid == 0) {
		if (output >= 0)
			(void)dup2(output, STDERR_FILENO);
		restore_file_limit();
		(void)execv(tools_own_program(), (char *const *)(uintptr_t)argv);
		_exit(EX_OSERR);
	}
	bool has_ended = wait_for(pid, clock_ms() + timeout_s * 1000ull, is_stopping, &status);
	(void)kill(-pid, SIGKILL); /* and the processes that it started */
	while (!has_ended && waitpid(pid, &status, 0) < 0)
		if (errno != EINTR)
			break;
	read_output(output, ret_output);
	return has_ended && WIFEXITED(status) ? WEXITSTATUS(status) : -1;
}
