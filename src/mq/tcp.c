/* SPDX-License-Identifier: MIT */
/* Connects without blocking: every address of the host gets its share of the time. */
#include "mq/tcp.h"

#include <errno.h>
#include <netdb.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <pthread.h>
#include <stdatomic.h>
#include <stdio.h>
#include <string.h>
#include <sys/eventfd.h>

#include "base/clock.h"
#include "base/fd.h"

/* Three times the largest frame, because the kernel calls a socket writable while a third is free.
 * It doubles what is asked for, up to net.core.wmem_max (212992 unless changed). */
enum { SEND_BUFFER = 3 * 131072 };

/* ---- waiting ------------------------------------------------------------------------------ */

enum rc mq_wait_fd(int fd, short events, uint64_t deadline_ms, int interrupt_fd, struct err *err)
{
	struct pollfd fds[] = {
		{.fd = fd, .events = events}, {.fd = interrupt_fd, .events = POLLIN}};
	for (;;) {
		int left_ms = clock_left_ms(deadline_ms);
		int n = poll(fds, 2, left_ms);
		if (n < 0 && errno != EINTR)
			return err_set(err, RC_UNAVAILABLE, "poll: %s", strerror(errno));
		if (n > 0 && fds[1].revents != 0)
			return err_set(err, RC_RETRY, "interrupted");
		if (n > 0)
			return RC_OK;
		if (n == 0 && left_ms == 0)
			return err_set(err, RC_UNAVAILABLE, "no answer in time");
	}
}

/* ---- the host's addresses ----------------------------------------------------------------- */

/* getaddrinfo may wait for name servers far beyond our time limit and cannot be cancelled, so it
 * runs in a thread.  If the caller gives up, the thread ends alone.  The last of the two frees
 * this. */
struct lookup {
	_Atomic int users;
	int done_fd; /* readable once code and list are set */
	int code;
	int system_errno;
	struct addrinfo *list;
	char host[256];
	char port[8];
};

static void lookup_unref(struct lookup *l)
{
	if (atomic_fetch_sub(&l->users, 1) != 1)
		return;
	if (l->list != NULL)
		freeaddrinfo(l->list);
	(void)close(l->done_fd);
	free(l);
}

static void *run(void *data)
{
	const struct addrinfo hints = {.ai_socktype = SOCK_STREAM, .ai_flags = AI_NUMERICSERV};
	struct lookup *l = data;
	l->code = getaddrinfo(l->host, l->port, &hints, &l->list);
	l->system_errno = errno;
	(void)eventfd_write(l->done_fd, 1);
	lookup_unref(l);
	return NULL;
}

static enum rc resolve(const char *host, uint16_t port, uint64_t deadline_ms, int interrupt_fd,
	struct addrinfo **ret, struct err *err)
{
	pthread_t thread;
	int fd = eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK);
	if (fd < 0)
		return err_set(err, RC_UNAVAILABLE, "eventfd: %s", strerror(errno));
	struct lookup *l = xcalloc(1, sizeof *l);
	l->users = 2;
	l->done_fd = fd;
	(void)snprintf(l->host, sizeof l->host, "%s", host);
	(void)snprintf(l->port, sizeof l->port, "%u", port);
	int error = pthread_create(&thread, NULL, run, l);
	if (error != 0) {
		l->users = 1;
		lookup_unref(l);
		return err_set(err, RC_UNAVAILABLE, "thread: %s", strerror(error));
	}
	(void)pthread_detach(thread);
	enum rc rc = mq_wait_fd(fd, POLLIN, deadline_ms, interrupt_fd, err);
	if (rc == RC_OK && l->code != 0)
		rc = err_set(err, RC_UNAVAILABLE, "%s",
			l->code == EAI_SYSTEM ? strerror(l->system_errno) : gai_strerror(l->code));
	if (rc == RC_OK) {
		*ret = l->list;
		l->list = NULL;
	}
	lookup_unref(l);
	return rc;
}

/* ---- a connection to one of them ---------------------------------------------------------- */

static void set_option(int fd, int level, int option, int value)
{
	(void)setsockopt(fd, level, option, &value, sizeof value);
}

void mq_tcp_tune(int fd, uint32_t user_timeout_ms)
{
	set_option(fd, IPPROTO_TCP, TCP_USER_TIMEOUT, (int)user_timeout_ms);
	set_option(fd, SOL_SOCKET, SO_SNDBUF, SEND_BUFFER);
}

static enum rc connect_one(const struct addrinfo *a, uint64_t deadline_ms, int interrupt_fd,
	int *ret_fd, struct err *err)
{
	AUTO(fd) int fd =
		socket(a->ai_family, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, a->ai_protocol);
	if (fd < 0)
		return err_set(err, RC_UNAVAILABLE, "socket: %s", strerror(errno));
	set_option(fd, IPPROTO_TCP, TCP_NODELAY, 1);
	set_option(fd, SOL_SOCKET, SO_KEEPALIVE, 1);
	if (connect(fd, a->ai_addr, a->ai_addrlen) != 0 && errno != EINPROGRESS)
		return err_set(err, RC_UNAVAILABLE, "%s", strerror(errno));
	if (mq_wait_fd(fd, POLLOUT, deadline_ms, interrupt_fd, err) != RC_OK)
		return err->rc;
	int error = 0;
	socklen_t size = sizeof error;
	if (getsockopt(fd, SOL_SOCKET, SO_ERROR, &error, &size) != 0 || error != 0)
		return err_set(err, RC_UNAVAILABLE, "%s", strerror(error != 0 ? error : errno));
	*ret_fd = TAKE_FD(fd);
	return RC_OK;
}

static uint64_t share_of(uint64_t deadline_ms, const struct addrinfo *a)
{
	uint64_t addresses = 0;
	for (; a != NULL; a = a->ai_next)
		addresses++;
	return clock_ms() + (uint64_t)clock_left_ms(deadline_ms) / addresses;
}

enum rc mq_tcp_connect(const char *host, uint16_t port, uint32_t timeout_ms, int interrupt_fd,
	int *ret_fd, char ret_numeric[MQ_NUMERIC_MAX], struct err *err)
{
	uint64_t deadline_ms = clock_ms() + timeout_ms;
	AUTO(buf) struct buf why = {0};
	struct addrinfo *list = NULL;
	enum rc rc = resolve(host, port, deadline_ms, interrupt_fd, &list, err);
	if (rc != RC_OK)
		return err_ctx(err, "looking up %s", host);
	rc = RC_UNAVAILABLE;
	for (const struct addrinfo *a = list; a != NULL && rc == RC_UNAVAILABLE; a = a->ai_next) {
		struct err one = {0};
		(void)getnameinfo(a->ai_addr, a->ai_addrlen, ret_numeric, MQ_NUMERIC_MAX, NULL, 0,
			NI_NUMERICHOST);
		rc = connect_one(a, share_of(deadline_ms, a), interrupt_fd, ret_fd, &one);
		buf_addf(&why, "%s%s: %s", why.size != 0 ? "; " : "", ret_numeric, one.text);
	}
	freeaddrinfo(list);
	return rc == RC_OK ? rc : err_set(err, rc, "%s", buf_str(&why));
}
