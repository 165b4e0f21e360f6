/* SPDX-License-Identifier: MIT */
/* The environment of a program: the variables of the worker without its secrets, those that lead to
 * the database, those of the configuration, and those of the message. */
#ifndef INBOXD_HANDLERS_EXEC_ENVIRONMENT_H
#define INBOXD_HANDLERS_EXEC_ENVIRONMENT_H

#include <inboxd/handler.h>

#include "base/buf.h"

#include <libpq-fe.h>

struct environment {
	char **entries; /* NAME=VALUE, NULL behind the last */
	size_t n;
	size_t n_lasting; /* entries that do not come from the message */
};

/* conn: the session; directory: of the private socket that leads to it. */
void environment_init(struct environment *e, const struct inboxd_host *host,
	struct inboxd_call *call, PGconn *conn, const char *directory);
void environment_done(struct environment *e);

/* Replaces the variables of the last message.  False: a value does not fit, and the message is
 * rejected. */
bool environment_set_message(
	struct environment *e, const struct inboxd_host *host, struct inboxd_call *call);

/* The trace context of the message, or absent. */
struct inboxd_value environment_traceparent(
	const struct inboxd_host *host, struct inboxd_call *call);

#endif
