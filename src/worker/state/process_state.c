/* SPDX-License-Identifier: MIT */
/* Needs only a few system calls, because this happens after every batch. */
#include "worker/state/process_state.h"

#include "base/fd.h"
#include "base/threads.h"
#include "worker/state/waits.h"

#include <fcntl.h>
#include <poll.h>
#include <pthread.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/time.h>
#include <sysexits.h>

static const int limits[PROCESS_STATE_LIMITS] = {RLIMIT_CPU, RLIMIT_FSIZE, RLIMIT_DATA,
	RLIMIT_STACK, RLIMIT_CORE, RLIMIT_NOFILE, RLIMIT_AS, RLIMIT_NPROC};

/* For in_child, which has no argument. */
static struct process_state *guarded;

static void in_child(void)
{
	guarded->is_child = true;
	(void)close(guarded->channel.fd);
	if (guarded->session.fd >= 0)
		(void)close(guarded->session.fd);
}

static ino_t inode_of(int fd)
{
	struct stat st;
	return fd >= 0 && fstat(fd, &st) == 0 ? st.st_ino : 0;
}

/* SIGPIPE must not end this process.  It is caught and not ignored, because programs that a handler
 * starts would inherit that. */
static void do_nothing(int signal_number)
{
	(void)signal_number;
}

static void catch_sigpipe(void)
{
	struct sigaction now;
	if (sigaction(SIGPIPE, NULL, &now) == 0 &&
		(now.sa_handler == SIG_DFL || now.sa_handler == SIG_IGN))
		(void)signal(SIGPIPE, do_nothing);
}

void process_state_begin(struct process_state *s, int channel_fd)
{
	catch_sigpipe();
	s->pid = getpid();
	s->channel = (struct process_fd){channel_fd, inode_of(channel_fd)};
	s->session = s->wake = (struct process_fd){-1, 0};
	/* Whoever started us may have been in a directory that our user cannot enter. */
	if (fchdir(s->directory = open(".", O_PATH | O_DIRECTORY | O_CLOEXEC)) != 0) {
		(void)!chdir("/");
		(void)close(s->directory);
		s->directory = open("/", O_PATH | O_DIRECTORY | O_CLOEXEC);
	}
	s->umask = umask(077);
	(void)umask(s->umask);
	(void)sigprocmask(SIG_SETMASK, NULL, &s->mask);
	for (int i = 0; i < PROCESS_STATE_LIMITS; i++)
		(void)getrlimit((__rlimit_resource_t)limits[i], &s->limits[i]);
	s->stack_bytes = threads_stack_bytes();
	guarded = s;
	(void)pthread_atfork(NULL, NULL, in_child);
}

void process_state_set_session(struct process_state *s, int fd)
{
	s->session = (struct process_fd){fd, inode_of(fd)};
}

void process_state_set_wake(struct process_state *s, int fd)
{
	s->wake = (struct process_fd){fd, inode_of(fd)};
}

bool process_state_has_wake(const struct process_state *s)
{
	return s->wake.inode != 0 && inode_of(s->wake.fd) == s->wake.inode;
}

_Noreturn static void give_up(const char *what)
{
	log_event(L_ERROR, "handler_broke_process", LS("what", what),
		LS("next", "ending this worker"));
	_exit(EX_SOFTWARE); /* without flushing buffers into other files */
}

static void process_state_require_parent(const struct process_state *s)
{
	if (s->is_child)
		_exit(EX_OK);
}

static void process_state_require(const struct process_state *s, int session_fd)
{
	if (getpid() != s->pid)
		_exit(EX_OK);
	if (session_fd >= 0 && inode_of(session_fd) != s->session.inode)
		give_up("the descriptor of the database session was closed or replaced");
	if (inode_of(s->channel.fd) != s->channel.inode)
		give_up("the descriptor of the channel to the consumer was closed or replaced");
	struct pollfd fds[] = {{.fd = STDIN_FILENO}, {.fd = STDOUT_FILENO}, {.fd = STDERR_FILENO}};
	if (poll(fds, 3, 0) > 0 &&
		((fds[0].revents | fds[1].revents | fds[2].revents) & POLLNVAL) != 0)
		give_up("a standard descriptor was closed");
}

static bool restore_limits(const struct process_state *s)
{
	bool is_good = true;
	for (int i = 0; i < PROCESS_STATE_LIMITS; i++) {
		struct rlimit now, wanted = s->limits[i];
		__rlimit_resource_t which = (__rlimit_resource_t)limits[i];
		if (which == RLIMIT_DATA && wanted.rlim_cur < wanted.rlim_max)
			wanted.rlim_cur += threads_stack_bytes() - s->stack_bytes;
		if (getrlimit(which, &now) != 0 ||
			(now.rlim_cur == wanted.rlim_cur && now.rlim_max == wanted.rlim_max))
			continue;
		is_good = setrlimit(which, &wanted) == 0 && is_good;
	}
	return is_good;
}

/* A timer of a handler would end this process while another message runs. */
static void stop_timers(void)
{
	static const struct itimerval none;
	(void)setitimer(ITIMER_REAL, &none, NULL);
	(void)setitimer(ITIMER_VIRTUAL, &none, NULL);
	(void)setitimer(ITIMER_PROF, &none, NULL);
}

bool process_state_restore(const struct process_state *s)
{
	stop_timers();
	(void)sigprocmask(SIG_SETMASK, &s->mask, NULL);
	catch_sigpipe();
	(void)umask(s->umask);
	/* The supervisor kills the process group of a worker. */
	if (getpgrp() != s->pid && setpgid(0, 0) != 0)
		return false;
	return fchdir(s->directory) == 0 && restore_limits(s);
}

/* ---- around the entries of a handler --------------------------------------------------------- */

/* System calls after each message would take longer than many quick messages.  So most checks are
 * made after the last message of a transaction. */

/* The descriptors are checked after so many entries, because libpq sends statements at 8 KiB. */
enum { MOST_UNCHECKED = 16 };

static void require(void *arg)
{
	struct worker *w = arg;
	const struct db_conn *db = w->session.db;
	process_state_require(&w->process.state, db != NULL ? db_conn_fd(db) : -1);
	w->process.unchecked = 0;
}

/* While the host keeps statements back, nothing can reach a wrong descriptor. */
static void after_entry(void *arg)
{
	struct worker *w = arg;
	process_state_require_parent(&w->process.state);
	if (++w->process.unchecked >= MOST_UNCHECKED && !host_has_waiting(w->host))
		require(w);
}

void process_check_begin(struct worker *w, int channel_fd)
{
	process_state_begin(&w->process.state, channel_fd);
	for (size_t i = 0; i < w->handlers.n_hosts; i++) {
		struct host_hooks *hooks = host_hooks(w->handlers.hosts[i]);
		hooks->after_entry = after_entry;
		hooks->before_sending = require;
		hooks->after_entry_arg = w;
	}
}

void process_check_require(struct worker *w)
{
	if (w->process.unchecked != 0)
		require(w);
}

void process_check_restore(struct worker *w)
{
	process_check_require(w);
	if (!process_state_restore(&w->process.state))
		w->process.is_changed = true;
}

void process_check_enter(struct worker *w)
{
	waits_set_limit(w, clock_ms() + w->consumer->handler_timeout_ms, SERVER_MS);
}

void process_check_leave(struct worker *w)
{
	process_check_restore(w);
	waits_end(w);
}
