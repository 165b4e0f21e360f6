/* SPDX-License-Identifier: MIT */
/* A pool runs many requests at once.  Its thread serves the requests, so that they go on and keep
 * their time limits while the worker waits for its database. */
#ifndef INBOXD_HANDLERS_HTTP_POOL_H
#define INBOXD_HANDLERS_HTTP_POOL_H

#include "request.h"

struct pool;

/* The pool keeps `most` connections.  Returns NULL for lack of memory, descriptors or threads. */
struct pool *pool_new(const struct inboxd_host *host, long most);
/* Aborts the requests that have not ended. */
void pool_free(struct pool *p);

/* Returns an open request for pool_send or pool_put, or NULL if the message is rejected. */
struct request *pool_take(struct pool *p, struct inboxd_call *call);
/* Sends a prepared request, and completes the ticket when the request has ended. */
void pool_send(struct pool *p, struct request *take, struct inboxd_ticket *ticket);
/* Gives back a request that has ended or was never sent. */
void pool_put(struct pool *p, struct request *take);

#endif
