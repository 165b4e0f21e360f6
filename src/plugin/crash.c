/* SPDX-License-Identifier: MIT */
/* The signal handlers allocate nothing, and have a stack of their own for a stack overflow. */
#include "plugin/crash.h"

#include "base/fd.h"
#include "base/utf8.h"

#include <signal.h>
#include <stdio.h>
#include <sys/mman.h>
#include <sys/stat.h>

/* Libraries take real-time signals from the lowest one on, and valgrind takes the highest. */
#define INTERRUPT_SIGNAL (SIGRTMAX - 5)

enum { SIGNAL_STACK_BYTES = 128 << 10, STATUS_MAX = 1 << 16 };

static const int fatal_signals[] = {SIGSEGV, SIGBUS, SIGILL, SIGFPE, SIGABRT, SIGTRAP, SIGSYS};

/* A signal handler has no argument. */
static struct {
	struct crash_report *report;
	pid_t pid; /* A fork of a handler has the same memory, but another pid. */
	atomic_flag is_recording;
	struct sigaction before[NSIG];
} watched;

static struct crash_report *map(int fd, int flags)
{
	void *p = mmap(NULL, sizeof(struct crash_report), PROT_READ | PROT_WRITE, flags, fd, 0);
	return p != MAP_FAILED ? p : NULL;
}

struct crash_report *crash_report_new(int *ret_fd)
{
	if (ret_fd == NULL)
		return map(-1, MAP_SHARED | MAP_ANONYMOUS);
	AUTO(fd) int fd = memfd_create("inboxd-report", MFD_CLOEXEC);
	struct crash_report *r =
		fd >= 0 && ftruncate(fd, sizeof *r) == 0 ? map(fd, MAP_SHARED) : NULL;
	if (r != NULL)
		*ret_fd = TAKE_FD(fd);
	return r;
}

struct crash_report *crash_report_map(int fd)
{
	struct stat st;
	return fstat(fd, &st) == 0 && st.st_size == sizeof(struct crash_report)
		? map(fd, MAP_SHARED)
		: NULL;
}

void crash_report_free(struct crash_report *r)
{
	if (r != NULL)
		(void)munmap(r, sizeof *r);
}

/* ---- in the process -------------------------------------------------------------------------- */

static bool record(void *context)
{
	if (getpid() != watched.pid || atomic_flag_test_and_set(&watched.is_recording))
		return false;
	stack_record(&watched.report->stack, context);
	return true;
}

/* A fault happens again after the return, so a core file and a sanitizer see the true one.
 *
 * Go's runtime installs a handler, which calls this one for faults outside of Go.  The unwinder
 * cannot pass that handler's frames.  So the fault is first repeated without them. */
static void on_fatal_signal(int number, siginfo_t *info, void *context)
{
	const struct sigaction own = {
		.sa_sigaction = on_fatal_signal, .sa_flags = SA_SIGINFO | SA_ONSTACK};
	struct sigaction present;
	const bool is_hidden = record(context) && watched.report->stack.n_frames == 0 &&
		sigaction(number, NULL, &present) == 0 && present.sa_sigaction != on_fatal_signal;
	if (is_hidden)
		atomic_flag_clear(&watched.is_recording);
	(void)sigaction(number, is_hidden ? &own : &watched.before[number], NULL);
	if (info->si_code <= 0 || number == SIGTRAP || number == SIGSYS)
		(void)raise(number);
}

static void on_interrupt(int number, siginfo_t *info, void *context)
{
	(void)number, (void)info;
	(void)record(context);
	(void)kill(-getpid(), SIGKILL);
	(void)raise(SIGKILL);
}

static void on_exit_call(void)
{
	(void)record(NULL);
	if (getpid() == watched.pid)
		stack_drop_own_frames(&watched.report->stack);
}

void crash_watch(struct crash_report *r)
{
	static char stack[SIGNAL_STACK_BYTES];
	struct sigaction action = {
		.sa_sigaction = on_fatal_signal, .sa_flags = SA_SIGINFO | SA_ONSTACK};
	stack_t present;
	watched.report = r;
	watched.pid = getpid();
	if (sigaltstack(NULL, &present) == 0 && (present.ss_flags & SS_DISABLE) != 0)
		(void)sigaltstack(&(stack_t){.ss_sp = stack, .ss_size = sizeof stack}, NULL);
	for (size_t i = 0; i < sizeof fatal_signals / sizeof fatal_signals[0]; i++)
		(void)sigaction(fatal_signals[i], &action, &watched.before[fatal_signals[i]]);
	action.sa_sigaction = on_interrupt;
	(void)sigaction(INTERRUPT_SIGNAL, &action, NULL);
	(void)atexit(on_exit_call);
}

void crash_expect_exit(void)
{
	watched.pid = 0;
}

void crash_note_failure(const struct err *why, enum rc rc)
{
	if (watched.report == NULL)
		return;
	watched.report->failure = *why;
	watched.report->failure.rc = rc;
	atomic_signal_fence(memory_order_release);
	watched.report->has_failure = true;
}

void crash_note_step(const char *line)
{
	if (watched.report == NULL)
		return;
	char *all = watched.report->steps;
	size_t size = strnlen(all, CRASH_STEPS_MAX);
	if (size + strlen(line) >= CRASH_STEPS_MAX) { /* Readers skip the line that this cuts. */
		memmove(all, all + size - CRASH_STEPS_MAX / 2, CRASH_STEPS_MAX / 2);
		size = CRASH_STEPS_MAX / 2;
	}
	(void)snprintf(all + size, CRASH_STEPS_MAX - size, "%s", line);
}

void crash_forget_failure(void)
{
	if (watched.report != NULL)
		watched.report->has_failure = false;
}

/* ---- in other processes ---------------------------------------------------------------------- */

static bool has_signal(const char *status, const char *label)
{
	const char *line = strstr(status, label);
	return line != NULL &&
		(strtoull(line + strlen(label), NULL, 16) >> (INTERRUPT_SIGNAL - 1) & 1) != 0;
}

bool crash_interrupt(pid_t pid)
{
	AUTO(free) char *path = xasprintf("/proc/%d/status", (int)pid);
	AUTO(buf) struct buf status = {0};
	struct err ignored;
	return fd_read_file(path, STATUS_MAX, &status, &ignored) == RC_OK &&
		strstr(buf_str(&status), "State:\tT") == NULL &&
		has_signal(buf_str(&status), "SigCgt:") &&
		!has_signal(buf_str(&status), "SigBlk:") && tgkill(pid, pid, INTERRUPT_SIGNAL) == 0;
}

void crash_describe(struct crash_report *r)
{
	AUTO(buf) struct buf lines = {0}, top = {0};
	backtrace_describe(&r->stack, &lines, &top);
	(void)snprintf(r->backtrace, sizeof r->backtrace, "%s", buf_str(&lines));
	(void)snprintf(r->top, sizeof r->top, "%s", buf_str(&top));
}

static struct bytes text_of(const char *text, size_t room)
{
	return text[0] != '\0' ? bytes_of(text, strnlen(text, room)) : bytes_of(NULL, 0);
}

struct bytes crash_backtrace(const struct crash_report *r)
{
	return text_of(r->backtrace, sizeof r->backtrace);
}

struct bytes crash_top(const struct crash_report *r)
{
	return text_of(r->top, sizeof r->top);
}

struct bytes crash_steps(const struct crash_report *r)
{
	return text_of(r->steps, sizeof r->steps);
}

struct bytes crash_failure(const struct crash_report *r)
{
	return r->has_failure ? bytes_of(&r->failure, sizeof r->failure) : bytes_of(NULL, 0);
}

static void add_end(const char *text, const char *end, char *ret, size_t size)
{
	AUTO(free) char *both = xasprintf("%.*s; then: %s", (int)size / 2, text, end);
	utf8_clean(bytes_str(both), ret, size);
}

bool crash_read_failure(struct bytes failure, const char *end, struct err *ret)
{
	struct err noted;
	if (failure.size != sizeof noted)
		return false;
	memcpy(&noted, failure.data, sizeof noted);
	*ret = (struct err){
		.rc = noted.rc == RC_REJECT || noted.rc == RC_UNAVAILABLE ? noted.rc : RC_RETRY,
		.is_raised = failure.data[offsetof(struct err, is_raised)] != 0};
	utf8_clean(text_of(noted.sqlstate, sizeof noted.sqlstate - 1), ret->sqlstate,
		sizeof ret->sqlstate);
	add_end(noted.text, end, ret->text, sizeof ret->text);
	if (noted.said[0] != '\0')
		add_end(noted.said, end, ret->said, sizeof ret->said);
	return true;
}
