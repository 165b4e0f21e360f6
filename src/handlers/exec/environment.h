/* SPDX-License-Identifier: MIT */
/* The environment of a program: the variables of the worker without its secrets, those that lead to
 * the database, those of the configuration, and those of the message. */
#ifndef INBOXD_HANDLERS_EXEC_ENVIRONMENT_H
#define INBOXD_HANDLERS_EXEC_ENVIRONMENT_H

#include <inboxd/handler.h>

#include "relay/sockets.h"

enum { PROTOCOL_NEWEST = 2 }; /* A program finds this version in INBOXD_PROTOCOL. */

struct environment {
	char **entries; /* NAME=VALUE, NULL behind the last */
	size_t n, room;
	size_t n_lasting;     /* entries that do not come from the message */
	size_t url, jdbc_url; /* their places; SIZE_MAX: they are not ours */
	const char *url_scheme, *url_parameters; /* Are options; the second may be NULL. */
};

/* conn: the session; s: the sockets that lead to it.  Both NULL: the program has no database. */
void environment_init(struct environment *e, const struct inboxd_host *host,
	struct inboxd_call *call, PGconn *conn, const struct sockets *s);
void environment_done(struct environment *e);

/* Returns the secret that the workers of a consumer share until they are restarted, or NULL. */
const char *environment_generation(void);

/* Before each start of the program. */
void environment_set_urls(struct environment *e, const struct sockets *s);

/* Replaces the variables of the last message.  False: a value does not fit, and the message is
 * rejected. */
bool environment_set_message(
	struct environment *e, const struct inboxd_host *host, struct inboxd_call *call);

/* The trace context of the message, or absent. */
struct inboxd_value environment_traceparent(
	const struct inboxd_host *host, struct inboxd_call *call);

#endif
