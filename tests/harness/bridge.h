/* SPDX-License-Identifier: MIT */
/* The relay between a real PostgreSQL and real clients, in a process of its own that stands in for
 * a worker. */
#ifndef INBOXD_TESTS_INTEGRATION_BRIDGE_H
#define INBOXD_TESTS_INTEGRATION_BRIDGE_H

#include <sys/types.h>

struct bridge {
	pid_t pid;
	int control;
	char dir[64]; /* of its socket, on port 5432 */
};

/* Connects to the server.  Like that of a worker the session is read-only outside of its
 * transactions, and a deferred constraint guards them: a COMMIT that slips through fails.  Both end
 * with the process that has called this. */
void bridge_start(struct bridge *b, const char *conninfo);
/* A message begins: its transaction is open when this returns. */
void bridge_begin(struct bridge *b);
/* Between messages: clients may read. */
void bridge_lend(struct bridge *b);
/* All is taken that clients have sent, the session taken back, and the transaction committed unless
 * it has to fail. Returns "COMMIT", or "ROLLBACK: " and why (static); after bridge_lend "". */
const char *bridge_end(struct bridge *b);
void bridge_stop(struct bridge *b);

#endif
