/* SPDX-License-Identifier: MIT */
/* The worker's sessions with PostgreSQL, and the handlers that are open on them. */
#ifndef INBOXD_WORKER_SESSION_H
#define INBOXD_WORKER_SESSION_H

#include "worker/internal.h"

void session_init(struct session *s, size_t n_hosts);
/* Closes it, and frees all. */
void session_done(struct worker *w);

/* Without a transaction: sets the route that runs, which has a handler, and uses its session. */
void session_choose(struct worker *w, const struct config_route *route);

/* TO_ORIGIN.  The first session is opened when that has come. */
void session_set_origin(struct worker *w, const struct command *m);

/* Connects now, and tells the consumer.  False: the database is away, and the loop tries again. */
bool session_connect(struct worker *w);
/* How long the loop may wait before session_connect_if_due, as the timeout of poll. */
int session_wait_ms(const struct session *s);
void session_connect_if_due(struct worker *w);
/* Between two commands: notices that the session of a host has ended.  is_readable: its descriptor
 * is. */
void session_notice_end(struct worker *w, size_t host, bool is_readable);

/* Closes the session after an error, and tells the consumer.  The loop connects again. */
void session_lost(struct worker *w, const struct err *err);
/* Something was committed, so the next lost session is the first one. */
void session_note_success(struct session *s);

/* The following are for times without a transaction.  False: the session is lost. */

/* Removes what a handler has left in the session, so that it does not reach the next message. */
bool session_clean(struct worker *w);
/* Closes and opens the handler, so that it learns the tables anew. */
bool session_reopen_handler(struct worker *w);

#endif
