/* SPDX-License-Identifier: MIT */
/* Completes the port of a connection to PostgreSQL. */
#ifndef INBOXD_BASE_PG_PORT_H
#define INBOXD_BASE_PG_PORT_H

#include <netinet/in.h>
#include <stdbool.h>
#include <stdlib.h>
#include <sys/socket.h>

#include <stddef.h>

/* Takes the result of PQport, which is empty if a list of hosts has no port for the chosen one. */
static inline const char *pg_port_of(const char *given)
{
	return given != NULL && given[0] != '\0' ? given : "5432";
}

/* Returns whether the server has seen both ports of the socket, so that nothing stands between.  A
 * Unix socket has the client port 0. */
static inline bool pg_ports_are_direct(int fd, const char *port, long server_port, long client_port)
{
	struct sockaddr_in6 own = {0}; /* Both families have the port in the same place. */
	(void)getsockname(fd, (struct sockaddr *)&own, &(socklen_t){sizeof own});
	return server_port == strtol(pg_port_of(port), NULL, 10) &&
		client_port == (own.sin6_family != AF_UNIX ? ntohs(own.sin6_port) : 0);
}

#endif
