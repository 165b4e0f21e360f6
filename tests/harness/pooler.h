/* SPDX-License-Identifier: MIT */
/* A pgbouncer in front of the test's database. */
#ifndef INBOXD_TEST_POOLER_H
#define INBOXD_TEST_POOLER_H

#include "harness.h"

struct pooler {
	pid_t pid;
	int port; /* at 127.0.0.1; any password will do */
};

/* mode: "session" or "transaction".  It answers when this returns. */
struct pooler pooler_start(struct world *w, const char *mode);
void pooler_stop(const struct pooler *p);

#endif
