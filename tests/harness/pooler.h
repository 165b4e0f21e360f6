/* SPDX-License-Identifier: MIT */
/* A pgbouncer in front of the test's database. */
#ifndef INBOXD_TEST_POOLER_H
#define INBOXD_TEST_POOLER_H

#include "harness.h"

struct pooler {
	pid_t pid, application;
	int port; /* at 127.0.0.1; any password will do */
};

/* mode: "session" or "transaction".  It answers when this returns. */
struct pooler pooler_start(struct world *w, const char *mode);

/* Whether INBOXD_TEST_POOLER names a pgbouncer behind which the tests shall run. */
bool pooler_is_under_test(void);
/* Starts that one in transaction mode, on p->port unless that is 0.  An application shares its pool
 * and role, and pooler_stop fails the test if that has found anything in a session. */
void pooler_start_under_test(struct pooler *p, const char *dir, int size);

/* Does nothing if none runs. */
void pooler_stop(struct pooler *p);

#endif
