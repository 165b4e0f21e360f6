/* SPDX-License-Identifier: MIT */
/* Datagrams from the supervisor to a consumer. */
#include "ipc/control.h"

#include <errno.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

union control_space {
	struct cmsghdr align;
	char bytes[CMSG_SPACE(sizeof(int))];
};

enum rc control_send(int socket, const struct control *c, int fd, struct err *err)
{
	struct control copy = *c;
	struct iovec iov = {.iov_base = &copy, .iov_len = sizeof copy};
	union control_space space = {0};
	struct msghdr m = {.msg_iov = &iov, .msg_iovlen = 1};
	if (fd >= 0) {
		m.msg_control = space.bytes;
		m.msg_controllen = sizeof space.bytes;
		struct cmsghdr *h = CMSG_FIRSTHDR(&m);
		h->cmsg_level = SOL_SOCKET;
		h->cmsg_type = SCM_RIGHTS;
		h->cmsg_len = CMSG_LEN(sizeof fd);
		memcpy(CMSG_DATA(h), &fd, sizeof fd);
	}
	if (TEMP_FAILURE_RETRY(sendmsg(socket, &m, MSG_NOSIGNAL)) < 0)
		return err_set(err, RC_UNAVAILABLE, "control channel: %s", strerror(errno));
	return RC_OK;
}

int control_receive(int socket, struct control *ret, int *ret_fd)
{
	struct iovec iov = {.iov_base = ret, .iov_len = sizeof *ret};
	union control_space space;
	struct msghdr m = {.msg_iov = &iov,
		.msg_iovlen = 1,
		.msg_control = space.bytes,
		.msg_controllen = sizeof space.bytes};
	*ret_fd = -1;
	ssize_t n = TEMP_FAILURE_RETRY(recvmsg(socket, &m, MSG_CMSG_CLOEXEC | MSG_DONTWAIT));
	if (n < 0 && errno == EAGAIN)
		return 0;
	if (n != (ssize_t)sizeof *ret)
		return -1;
	const struct cmsghdr *h = CMSG_FIRSTHDR(&m);
	if (h != NULL && h->cmsg_level == SOL_SOCKET && h->cmsg_type == SCM_RIGHTS)
		memcpy(ret_fd, CMSG_DATA(h), sizeof *ret_fd);
	return 1;
}

bool control_send_answer(int socket, const struct control_answer *a)
{
	return send(socket, a, sizeof *a, MSG_NOSIGNAL | MSG_DONTWAIT) == (ssize_t)sizeof *a;
}

bool control_receive_answer(int socket, struct control_answer *ret)
{
	const bool has_one = recv(socket, ret, sizeof *ret, MSG_DONTWAIT) == (ssize_t)sizeof *ret;
	ret->trouble[sizeof ret->trouble - 1] = '\0';
	return has_one;
}
