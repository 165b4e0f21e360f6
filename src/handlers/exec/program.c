/* SPDX-License-Identifier: MIT */
#include "program.h"

#include "base/fd.h"
#include "base/proc.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <spawn.h>
#include <sys/ioctl.h>
#include <sys/syscall.h>
#include <sys/wait.h>

/* Those that run.  With routes a process has several, and its children belong to all of them. */
static struct program *running;

static bool open_pipe(int *ret_read, int *ret_write)
{
	int ends[2];
	if (pipe2(ends, O_CLOEXEC) != 0)
		return false;
	*ret_read = ends[0];
	*ret_write = ends[1];
	return true;
}

static bool open_output(int *fd, int *end)
{
	return *fd >= 0 || (open_pipe(fd, end) && fcntl(*fd, F_SETFL, O_NONBLOCK) == 0);
}

/* These pipes outlive a program.  If descriptors are lacking, each start tries again. */
static bool open_lasting(struct program *p)
{
	return open_output(&p->output_fd, &p->output_end) &&
		open_output(&p->errors_fd, &p->errors_end) &&
		(p->lifeline[0] >= 0 || open_pipe(&p->lifeline[0], &p->lifeline[1]));
}

void program_init(struct program *p, bool has_one_input)
{
	*p = (struct program){.end_fd = -1, .input_fd = -1, .has_one_input = has_one_input};
	p->output_fd = p->output_end = p->errors_fd = p->errors_end = -1;
	p->lifeline[0] = p->lifeline[1] = -1;
	(void)open_lasting(p);
	proc_adopt(); /* what a program leaves behind ends with it */
}

static void close_fd(int *fd)
{
	if (*fd >= 0)
		(void)close(*fd);
	*fd = -1;
}

void program_done(struct program *p)
{
	close_fd(&p->input_fd);
	close_fd(&p->output_fd);
	close_fd(&p->output_end);
	close_fd(&p->errors_fd);
	close_fd(&p->errors_end);
	close_fd(&p->lifeline[0]);
	close_fd(&p->lifeline[1]);
	buf_done(&p->input);
}

int program_start(struct program *p, const char *const command[], char *const environment[],
	const char *directory)
{
	int input;
	posix_spawn_file_actions_t actions;
	if (!open_lasting(p) || !open_pipe(&input, &p->input_fd)) {
		const int lack = errno;
		program_end_input(p);
		return lack;
	}
	(void)fcntl(p->input_fd, F_SETFL, O_NONBLOCK);
	program_write(p); /* most inputs fit into the pipe, so the program need not wait */
	(void)posix_spawn_file_actions_init(&actions);
	(void)posix_spawn_file_actions_adddup2(&actions, input, STDIN_FILENO);
	(void)posix_spawn_file_actions_adddup2(&actions, p->output_end, STDOUT_FILENO);
	(void)posix_spawn_file_actions_adddup2(&actions, p->errors_end, STDERR_FILENO);
	if (directory != NULL)
		(void)posix_spawn_file_actions_addchdir_np(&actions, directory);
	int error = proc_spawn(command, environment, &actions, &p->pid);
	(void)posix_spawn_file_actions_destroy(&actions);
	(void)close(input);
	if (error != 0) {
		p->pid = 0;
		program_end_input(p);
		return error;
	}
	proc_tie(p->lifeline, p->pid); /* No supervisor may be left to end the program. */
	p->end_fd = (int)syscall(SYS_pidfd_open, p->pid, 0);
	p->next = running;
	running = p;
	return 0;
}

void program_end_input(struct program *p)
{
	close_fd(&p->input_fd);
	buf_clear(&p->input);
	p->written = 0;
}

void program_write(struct program *p)
{
	while (program_has_input(p)) {
		ssize_t n =
			write(p->input_fd, p->input.data + p->written, p->input.size - p->written);
		if (n > 0)
			p->written += (size_t)n;
		else if (n < 0 && errno == EAGAIN)
			return;
		else if (n < 0 && errno != EINTR)
			p->input.size = p->written; /* the pipe still shows what was read */
	}
	if (p->has_one_input)
		program_end_input(p);
}

bool program_has_read_nothing(const struct program *p)
{
	int left = 0;
	return p->input_fd >= 0 && ioctl(p->input_fd, FIONREAD, &left) == 0 &&
		(size_t)left == p->written;
}

bool program_has_read_all(const struct program *p)
{
	int left = 0;
	return p->input_fd < 0 ||
		(!program_has_input(p) && ioctl(p->input_fd, FIONREAD, &left) == 0 && left == 0);
}

bool program_is_busy(const struct program *p)
{
	char line[128] = "";
	AUTO(free) char *path = xasprintf("/proc/%d/stat", (int)p->pid);
	AUTO(fd) int fd = open(path, O_RDONLY | O_CLOEXEC);
	const char *name_end =
		fd >= 0 && read(fd, line, sizeof line - 3) > 0 ? strrchr(line, ')') : NULL;
	return name_end != NULL && name_end[2] != 'S' && name_end[2] != 'T';
}

void program_signal(const struct program *p, int signal)
{
	if (p->pid != 0)
		(void)kill(-p->pid, signal);
}

/* The children of a handler in C are in the group of this process. */
static bool is_of_another(void *arg, pid_t pid)
{
	const pid_t group = getpgid(pid);
	(void)arg;
	for (const struct program *p = running; p != NULL; p = p->next)
		if (pid == p->pid || group == p->pid)
			return true;
	return group == getpgrp();
}

static void forget(const struct program *p)
{
	struct program **link = &running;
	while (*link != p)
		link = &(*link)->next;
	*link = p->next;
}

int program_end(struct program *p)
{
	int status = 0;
	program_end_input(p);
	if (p->pid == 0)
		return 0;
	/* No other process can have this number before waitpid.  It may have left its group. */
	program_signal(p, SIGKILL);
	(void)kill(p->pid, SIGKILL);
	while (waitpid(p->pid, &status, 0) < 0 && errno == EINTR)
		;
	p->pid = 0;
	close_fd(&p->end_fd);
	forget(p);
	proc_end_children(is_of_another, NULL);
	return status;
}
