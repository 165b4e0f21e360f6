/* SPDX-License-Identifier: MIT */
/* Implements `commit: real`: each connection of a program has a session of its own, and the proxy
 * passes the protocol through.  It adds one thing: before a session first commits a write during an
 * attempt, it leaves a mark (mark_commit in sql/functions/records/real_commits.sql). */
#ifndef INBOXD_RELAY_PROXY_PROXY_H
#define INBOXD_RELAY_PROXY_PROXY_H

#include "relay/relay.h"

#include <libpq-fe.h>
#include <openssl/ssl.h>

/* The proxy turns this 0 in a statement into 1, so that programs can check their connections. */
#define PROXY_PROBE "/* inboxd probe */0"

struct proxy;

struct proxy_hooks {
	/* Begins a login to the server; see db_open_for_program. */
	PGconn *(*open_session)(void *arg, const char *const *parameters);
	/* Runs before the proxy acts on new input of the program, and may call proxy_publish. */
	void (*before_input)(void *arg);
	void *arg;

	/* Only a program with routes of both kinds has these two.  open_relay returns a socket. */
	int (*open_relay)(void *relay_arg);
	void (*cancel_relay)(void *relay_arg);
	void *relay_arg;
};

/* `conn` is the caller's idle session, and `schema` is quoted.  Returns NULL if a query has failed.
 */
struct proxy *proxy_new(PGconn *conn, const char *schema, const struct proxy_hooks *hooks);
void proxy_free(struct proxy *p);
bool proxy_is_pooled(const struct proxy *p);

/* Takes over a connection of the program, which has already sent `input`. */
void proxy_accept(struct proxy *p, int fd, SSL *ssl, struct bytes input);
size_t proxy_count(const struct proxy *p);
void proxy_drop_connections(struct proxy *p);

/* proxy_move has work when proxy_fd is readable.  It waits only for logins and separate marks. */
int proxy_fd(const struct proxy *p);
void proxy_move(struct proxy *p);

/* While is_on, the connections lead to the relay of `commit: at_end`. */
void proxy_use_relay(struct proxy *p, bool is_on);

/* ---- an attempt ------------------------------------------------------------------------------ */

/* `name` is for mark_commit; without it, no mark is left.  `cause` is for cause_of_attempt, or
 * NULL. Both are borrowed until proxy_end. */
void proxy_begin(struct proxy *p, const char *name, const char *cause);

/* Says how a message takes part in an open transaction of the program that has written. */
enum joining {
	JOINS_NOTHING,
	JOINS_TRANSACTION,
	JOINS_COMMIT, /* After a rollback it is sent all the same. */
};

/* Writes a message to the outbox: with such a transaction, or else at once.  `envelope` is JSON for
 * publish_for_program.  A failure becomes the report's reason. */
void proxy_publish(struct proxy *p, struct bytes envelope, struct bytes body, enum joining how,
	uint64_t until_ms);

/* While is_on, commits leave no mark, because the program says that they may be repeated. */
void proxy_set_repeatable(struct proxy *p, bool is_on);

/* Returns whether all statements that began during the attempt have ended. */
bool proxy_is_quiet(const struct proxy *p);

enum { PROXY_CANCEL_MS = 50 }; /* Delays the cancellation of a failed program's statements. */

struct proxy_ending {
	bool is_good;        /* The program has reported success. */
	bool has_exited;     /* So all its connections are closed. */
	bool trusts_program; /* A transaction that has failed or was closed is its own affair. */
	uint64_t until_ms;   /* Statements that still run then are cancelled. */
	/* Waits for the caller's descriptors, and serves them.  Returns false to give up. */
	bool (*move)(void *arg, uint64_t until_ms);

	bool is_late;    /* Is set if statements were cancelled. */
	bool is_certain; /* Is set unless a session was lost, or a statement may still run. */
};

/* Waits for the statements of the attempt, and ends it.  Uncommitted writes make it a failure.
 * After a failure it closes the connections that are busy or have such writes. */
void proxy_end(struct proxy *p, struct proxy_ending *e);

/* Of the report, only `reason` and the members about errors, statements and connections are used.
 * has_changed says that proxy_end has closed a connection. */
const struct relay_report *proxy_report(const struct proxy *p);
bool proxy_last_failure(
	const struct proxy *p, struct bytes *ret_statement, struct bytes *ret_error);

#endif
