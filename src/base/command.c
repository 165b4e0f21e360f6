/* SPDX-License-Identifier: MIT */
/* Runs a short command with a time limit, and takes its output. */
#include "base/command.h"

#include "base/clock.h"
#include "base/fd.h"
#include "base/proc.h"
#include "base/utf8.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <spawn.h>
#include <sys/mman.h>
#include <sys/wait.h>

enum { LOOK_EVERY_MS = 2, ERRORS_MAX = 1 << 20, LINE_SIZE = 200 };

static int spawn(const char *const *argv, int output, int errors, pid_t *ret)
{
	posix_spawn_file_actions_t actions;
	(void)posix_spawn_file_actions_init(&actions);
	(void)posix_spawn_file_actions_adddup2(&actions, output, STDOUT_FILENO);
	(void)posix_spawn_file_actions_adddup2(&actions, errors, STDERR_FILENO);
	(void)posix_spawn_file_actions_addopen(&actions, STDIN_FILENO, "/dev/null", O_RDONLY, 0);
	(void)posix_spawn_file_actions_addclosefrom_np(&actions, STDERR_FILENO + 1);
	const int error = proc_spawn(argv, environ, &actions, ret);
	(void)posix_spawn_file_actions_destroy(&actions);
	return error;
}

static size_t size_of(int fd)
{
	return (size_t)lseek(fd, 0, SEEK_END);
}

static enum rc fail(int status, int errors, struct err *err)
{
	char tail[LINE_SIZE], line[LINE_SIZE + 1];
	const size_t size = size_of(errors);
	ssize_t end = pread(
		errors, tail, sizeof tail, (off_t)(size > sizeof tail ? size - sizeof tail : 0));
	while (end > 0 && (tail[end - 1] == '\n' || tail[end - 1] == '\r'))
		end--;
	ssize_t begin = end = end > 0 ? end : 0;
	while (begin > 0 && tail[begin - 1] != '\n')
		begin--;
	utf8_clean(bytes_of(tail + begin, (size_t)(end - begin)), line, sizeof line);
	return err_set(err, RC_UNAVAILABLE, "it ended with %s %d%s%s",
		WIFEXITED(status) ? "exit code" : "signal",
		WIFEXITED(status) ? WEXITSTATUS(status) : WTERMSIG(status), begin < end ? ": " : "",
		line);
}

/* The output goes to files, because a process that the command leaves would keep a pipe open. */
enum rc command_output(const char *const *argv, uint32_t timeout_ms, size_t max_bytes,
	struct buf *out, struct err *err)
{
	AUTO(fd) int output = memfd_create("output", MFD_CLOEXEC);
	AUTO(fd) int errors = memfd_create("errors", MFD_CLOEXEC);
	const uint64_t until_ms = clock_ms() + timeout_ms;
	pid_t pid = 0;
	int status = 0;
	const int error = output >= 0 && errors >= 0 ? spawn(argv, output, errors, &pid) : EMFILE;
	if (error != 0)
		return err_set(err, RC_UNAVAILABLE, "it cannot be started: %s", strerror(error));
	int ends[2] = {-1, -1};
	if (pipe2(ends, O_CLOEXEC) == 0)
		proc_tie(ends, pid);
	while (waitpid(pid, &status, WNOHANG) == 0) {
		if (clock_ms() >= until_ms || size_of(output) > max_bytes ||
			size_of(errors) > ERRORS_MAX)
			(void)kill(-pid, SIGKILL);
		(void)poll(NULL, 0, LOOK_EVERY_MS);
	}
	auto_fd(&ends[0]);
	auto_fd(&ends[1]);
	const size_t size = size_of(output);
	if (size > max_bytes)
		return err_set(err, RC_UNAVAILABLE, "it printed more than %zu bytes", max_bytes);
	if (WIFSIGNALED(status) && clock_ms() >= until_ms)
		return err_set(err, RC_UNAVAILABLE, "it did not end within %u ms", timeout_ms);
	if (status != 0)
		return fail(status, errors, err);
	const ssize_t n = pread(output, buf_reserve(out, size + 1), size, 0);
	out->size += n > 0 ? (size_t)n : 0;
	return RC_OK;
}
