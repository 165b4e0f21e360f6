/* SPDX-License-Identifier: MIT */
/* Many requests at once.  A thread of their own serves them, so that they go on, and keep their
 * time limits, while the worker waits for its database. */
#ifndef INBOXD_HANDLERS_HTTP_POOL_H
#define INBOXD_HANDLERS_HTTP_POOL_H

#include "request.h"

struct pool;

/* most: connections to keep.  NULL: the process lacks memory, descriptors or threads. */
struct pool *pool_new(const struct inboxd_host *host, long most);
/* Requests that have not ended are broken off. */
void pool_free(struct pool *p);

/* An open request.  NULL: the message is rejected.  It goes to one of the next two functions. */
struct request *pool_take(struct pool *p, struct inboxd_call *call);
/* Sends a prepared request, and completes the ticket when it has ended. */
void pool_send(struct pool *p, struct request *take, struct inboxd_ticket *ticket);
/* After that, or in its place. */
void pool_put(struct pool *p, struct request *take);

#endif
