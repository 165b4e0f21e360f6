/* SPDX-License-Identifier: MIT */
/* Listening sockets. */
#include "web/listen.h"

#include "base/fd.h"

#include <errno.h>
#include <netdb.h>
#include <string.h>
#include <sys/socket.h>

enum { BACKLOG = 1024 }; /* a client that finds it full tries again after a second or more */

static int open_socket(const struct addrinfo *a)
{
	const int on = 1;
	AUTO(fd) int fd = socket(a->ai_family, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
	if (fd < 0 || setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &on, sizeof on) != 0 ||
		bind(fd, a->ai_addr, a->ai_addrlen) != 0 || listen(fd, BACKLOG) != 0)
		return -1;
	return TAKE_FD(fd);
}

enum rc listen_open(const char *address, int *ret_fd, struct err *err)
{
	const struct addrinfo hints = {.ai_socktype = SOCK_STREAM, .ai_flags = AI_PASSIVE};
	struct addrinfo *found = NULL;
	const char *colon = strrchr(address, ':');
	bool is_bracketed = address[0] == '[' && colon != NULL && colon[-1] == ']';
	if (colon == NULL)
		return err_set(err, RC_FATAL, "%s has no port", address);
	AUTO(free) char *host = is_bracketed ? xstrndup(address + 1, (size_t)(colon - address) - 2)
					     : xstrndup(address, (size_t)(colon - address));
	int failed = getaddrinfo(host, colon + 1, &hints, &found);
	if (failed != 0)
		return err_set(err, RC_UNAVAILABLE, "%s: %s", address, gai_strerror(failed));
	int fd = open_socket(found);
	int reason = errno;
	freeaddrinfo(found);
	if (fd < 0)
		return err_set(err, RC_UNAVAILABLE, "%s: %s", address, strerror(reason));
	*ret_fd = fd;
	return RC_OK;
}
