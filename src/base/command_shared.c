/* SPDX-License-Identifier: MIT */
/* The process that binds an abstract socket runs the command.  The others connect to that socket,
 * and get the result when it is there.  Nothing is stored, and nothing stays after a kill. */
#include "base/command.h"

#include "base/clock.h"
#include "base/fd.h"
#include "base/hash.h"

#include <errno.h>
#include <poll.h>
#include <stdio.h>
#include <sys/socket.h>
#include <sys/uio.h>
#include <sys/un.h>

enum { RETRIES = 10, RETRY_MS = 2 };

/* The output follows. */
struct answer {
	uint64_t command;
	struct err err;
};

static uint64_t hash_of(const char *const *argv)
{
	uint64_t hash = HASH_QUICK_START;
	for (; *argv != NULL; argv++)
		hash = hash_quick(hash, bytes_of(*argv, strlen(*argv) + 1));
	return hash;
}

/* Every user can list the name, and a command may contain a secret, so the name has few bits. */
static struct sockaddr_un address_of(uint64_t command)
{
	struct sockaddr_un address = {.sun_family = AF_UNIX};
	(void)snprintf(address.sun_path + 1, sizeof address.sun_path - 1, "inboxd-command-%d-%02x",
		(int)getppid(), (unsigned)(command >> 24 & 0xff));
	return address;
}

/* Containers may share these names, but they do not see each other's processes. */
static bool is_sibling(int fd)
{
	struct ucred peer;
	socklen_t size = sizeof peer;
	return getsockopt(fd, SOL_SOCKET, SO_PEERCRED, &peer, &size) == 0 &&
		peer.uid == geteuid() && peer.pid != 0;
}

static void tell_all(int listener, struct answer *answer, struct bytes output)
{
	struct iovec parts[] = {{answer, sizeof *answer}, {UNCONST(output.data), output.size}};
	for (int fd; (fd = accept4(listener, NULL, NULL, SOCK_CLOEXEC | SOCK_NONBLOCK)) >= 0;) {
		if (is_sibling(fd))
			(void)sendmsg(fd, &(struct msghdr){.msg_iov = parts, .msg_iovlen = 2},
				MSG_NOSIGNAL);
		(void)close(fd);
	}
}

/* Returns false if the other process has ended or has run another command, or the time is over. */
static bool await_answer(int fd, uint64_t command, uint64_t until_ms, size_t max_bytes,
	struct buf *out, struct err *ret)
{
	struct answer answer;
	struct iovec parts[] = {{&answer, sizeof answer}, {buf_reserve(out, max_bytes), max_bytes}};
	struct pollfd readable = {.fd = fd, .events = POLLIN};
	for (uint64_t now_ms; readable.revents == 0 && (now_ms = clock_ms()) < until_ms;)
		(void)poll(&readable, 1, (int)(until_ms - now_ms));
	const ssize_t n = recvmsg(fd, &(struct msghdr){.msg_iov = parts, .msg_iovlen = 2}, 0);
	if (n < (ssize_t)sizeof answer || answer.command != command) {
		explicit_bzero(parts[1].iov_base, max_bytes);
		return false;
	}
	out->size += (size_t)n - sizeof answer;
	*ret = answer.err;
	return true;
}

enum rc command_output_shared(const char *const *argv, uint32_t timeout_ms, size_t max_bytes,
	struct buf *out, struct err *err)
{
	const uint64_t until_ms = clock_ms() + timeout_ms;
	const size_t start = out->size;
	struct answer answer = {.command = hash_of(argv)};
	const struct sockaddr_un name = address_of(answer.command);
	const struct sockaddr *address = (const struct sockaddr *)&name;
	for (int i = 0; i < RETRIES; i++) {
		AUTO(fd) int fd = socket(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
		if (bind(fd, address, sizeof name) == 0 && listen(fd, SOMAXCONN) == 0) {
			(void)!command_output(argv, timeout_ms, max_bytes, out, &answer.err);
			tell_all(fd, &answer,
				bytes_of((const uint8_t *)buf_str(out) + start, out->size - start));
			return (*err = answer.err).rc;
		}
		if (connect(fd, address, sizeof name) != 0 || !is_sibling(fd))
			(void)poll(NULL, 0, RETRY_MS);
		else if (await_answer(fd, answer.command, until_ms, max_bytes, out, err))
			return err->rc;
		else if (clock_ms() >= until_ms)
			return err_set(
				err, RC_UNAVAILABLE, "it did not end within %u ms", timeout_ms);
	}
	return command_output(argv, timeout_ms, max_bytes, out, err);
}
