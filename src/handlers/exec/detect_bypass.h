/* SPDX-License-Identifier: MIT */
/* Finds connections that a program has to PostgreSQL itself, and not through the relay.  It looks
 * at the sockets of processes, so it misses a connection that is closed again quickly. */
#ifndef INBOXD_HANDLERS_EXEC_DETECT_BYPASS_H
#define INBOXD_HANDLERS_EXEC_DETECT_BYPASS_H

#include "base/buf.h"

#include <netinet/in.h>
#include <sys/types.h>

struct bypass {
	struct in6_addr address; /* Holds the server's address, with IPv4 mapped to IPv6. */
	uint16_t port;           /* Holds the server's port, or 0 if the port is unknown. */
	bool is_local;           /* The server has a Unix socket or a loopback address. */
	struct buf harmless;     /* Lists the inodes of sockets that do not lead to the server. */
};

/* server_fd is the worker's own connection to the server. */
void bypass_init(struct bypass *b, int server_fd, const char *port);
void bypass_done(struct bypass *b);

/* Returns whether the process or a descendant is connected to the server.  `own` is the directory
 * of the relay's socket.  Unix sockets are seen only where the system allows pidfd_getfd(2). */
bool bypass_find(struct bypass *b, pid_t pid, const char *own);

#endif
