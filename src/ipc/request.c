/* SPDX-License-Identifier: MIT */
/* Opens and uses the socket between inboxctl and the supervisor. */
#include "ipc/request.h"

#include "base/fd.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>

enum { BACKLOG = 64 };

static bool listen_at(int fd, const struct sockaddr_un *address)
{
	(void)unlink(address->sun_path);
	const mode_t mask = umask(0177);
	const int failed = bind(fd, (const struct sockaddr *)address, sizeof *address);
	(void)umask(mask);
	return failed == 0 && listen(fd, BACKLOG) == 0;
}

static bool connect_to(int fd, const struct sockaddr_un *address)
{
	return connect(fd, (const struct sockaddr *)address, sizeof *address) == 0;
}

/* The directory is named by a descriptor, because its path may be too long for an address. */
static int open_socket(
	const char *directory, int flags, bool (*attach)(int fd, const struct sockaddr_un *address))
{
	struct sockaddr_un address = {.sun_family = AF_UNIX};
	AUTO(fd) int place = open(directory, O_PATH | O_DIRECTORY | O_CLOEXEC);
	if (place < 0)
		return -1;
	(void)snprintf(address.sun_path, sizeof address.sun_path,
		"/proc/self/fd/%d/" REQUEST_SOCKET, place);
	AUTO(fd) int fd = socket(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC | flags, 0);
	return fd >= 0 && attach(fd, &address) ? TAKE_FD(fd) : -1;
}

int request_listen(const char *directory)
{
	return open_socket(directory, SOCK_NONBLOCK, listen_at);
}

int request_connect(const char *directory)
{
	return open_socket(directory, 0, connect_to);
}

bool request_send(int fd, const char *text)
{
	return send(fd, text, strnlen(text, REQUEST_TEXT_MAX - 1), MSG_NOSIGNAL) > 0;
}

int request_receive(int fd, char ret[REQUEST_TEXT_MAX])
{
	const ssize_t n = TEMP_FAILURE_RETRY(recv(fd, ret, REQUEST_TEXT_MAX - 1, 0));
	if (n <= 0)
		return n < 0 && errno == EAGAIN ? 0 : -1;
	ret[n] = '\0';
	return 1;
}

void request_reply(int fd, int code, const char *text)
{
	AUTO(free) char *reply =
		code == REQUEST_GOES_ON ? xasprintf("- %s", text) : xasprintf("%d %s", code, text);
	(void)request_send(fd, reply);
}

const char *request_read_reply(const char *reply, int *ret_code)
{
	const char *space = strchr(reply, ' ');
	*ret_code = reply[0] == '-' ? REQUEST_GOES_ON : (int)strtol(reply, NULL, 10);
	return space != NULL ? space + 1 : "";
}
