/* SPDX-License-Identifier: MIT */
/* Declares a worker's sessions with PostgreSQL. */
#ifndef INBOXD_WORKER_SESSION_H
#define INBOXD_WORKER_SESSION_H

#include "worker/state/state.h"

/* ---- session.c ------------------------------------------------------------------------------- */

void session_init(struct session *s, size_t n_hosts);
void session_done(struct worker *w);
void session_set_witness(struct worker *w, struct witness *witness);
/* Executes TO_ORIGIN.  The first session is opened only after that command. */
void session_set_broker(struct worker *w, const struct command *m);

/* Connects to PostgreSQL, and tells the consumer.  After a failure the worker's loop retries. */
bool session_connect(struct worker *w);
/* Returns how long the loop may wait before session_connect_if_due, as the timeout of poll. */
int session_wait_ms(const struct session *s);
void session_connect_if_due(struct worker *w);
/* Notices between two commands that the server has closed the session of a host. */
void session_notice_end(struct worker *w, size_t host, bool is_readable);
/* Closes the session after an error, and tells the consumer.  The loop connects again. */
void session_lost(struct worker *w, const struct err *err);
/* Calls lineage_watch if it is this worker's turn, and the session has no transaction. */
void session_watch(struct worker *w);
/* Notes a commit, so that the next lost session is replaced without a delay. */
void session_note_success(struct session *s);

/* Pauses the consumer, outside a transaction.  May lose the session. */
void session_pause(struct worker *w, const char *reason);

/* Switches to the handler and the session of a route, outside a transaction. */
void session_choose(struct worker *w, const struct config_route *route);
/* Removes what a handler has left in the session, outside a transaction.  Returns false if the
 * session is lost. */
bool session_clean(struct worker *w);
/* Closes and opens the handler, so that it sees changed tables.  Returns false if the session is
 * lost. */
bool session_reopen_handler(struct worker *w);

/* ---- capacity.c ------------------------------------------------------------------------------ */

/* Both need a session outside a transaction.  The second measures only if that is due. */
enum rc capacity_measure(struct worker *w, struct err *err) MUST_CHECK;
enum rc capacity_watch(struct worker *w, struct err *err) MUST_CHECK;

#endif
