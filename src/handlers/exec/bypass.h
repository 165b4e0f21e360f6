/* SPDX-License-Identifier: MIT */
/* Finds connections that a program has to PostgreSQL itself, and not through the relay.  It looks
 * at the sockets of processes, so it misses a connection that is closed again quickly. */
#ifndef INBOXD_HANDLERS_EXEC_BYPASS_H
#define INBOXD_HANDLERS_EXEC_BYPASS_H

#include "base/buf.h"

#include <netinet/in.h>
#include <sys/types.h>

struct bypass {
	struct in6_addr address; /* of the server; of IPv4 in its mapped form */
	uint16_t port;           /* 0: not known, and nothing is found */
	bool is_local;           /* it is reached by a Unix socket or a loopback address */
	struct buf harmless;     /* inodes of sockets that lead elsewhere */
};

/* server_fd: our own connection to the server. */
void bypass_init(struct bypass *b, int server_fd, const char *port);
void bypass_done(struct bypass *b);

/* Whether this process, or one below it, is connected to the server.  own: the directory of the
 * relay's socket.  Unix sockets are seen only where the system allows pidfd_getfd(2). */
bool bypass_find(struct bypass *b, pid_t pid, const char *own);

#endif
