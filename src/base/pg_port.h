/* SPDX-License-Identifier: MIT */
/* Completes the port of a connection to PostgreSQL. */
#ifndef INBOXD_BASE_PG_PORT_H
#define INBOXD_BASE_PG_PORT_H

#include <stddef.h>

/* Takes the result of PQport, which is empty if a list of hosts has no port for the chosen one. */
static inline const char *pg_port_of(const char *given)
{
	return given != NULL && given[0] != '\0' ? given : "5432";
}

#endif
