/* SPDX-License-Identifier: MIT */
/* The session with PostgreSQL, whose socket is taken from libpq while programs use it, and the
 * private Unix socket on which programs connect. */
#ifndef INBOXD_HANDLERS_EXEC_SESSION_H
#define INBOXD_HANDLERS_EXEC_SESSION_H

#include "relay/relay.h"

#include <libpq-fe.h>
#include <openssl/ssl.h>
#include <poll.h>

#define SESSION_PORT "5432"
enum { SESSION_READ_SIZE = 64 << 10 };

struct connection {
	int fd;
	SSL *ssl;                    /* NULL: without TLS */
	struct relay_client *client; /* NULL: it is the connection to the server */
};

struct session {
	struct relay *relay;

	PGconn *conn; /* NULL while no program uses the session */
	struct connection server;
	bool is_lost; /* the connection to the server has ended */

	char directory[80]; /* of the private socket */
	int lock_fd;        /* locks the directory, as a sign that it is used */
	int listener;
	bool is_full; /* no descriptors are left: the next connection waits */
	int all_fd;   /* epoll: readable when one of all descriptors is; -1: not needed */
	struct connection *connections;
	size_t n;
	uint8_t buffer[SESSION_READ_SIZE];
};

/* Prepares the relay's statements on conn, which has no transaction open, and opens the private
 * socket.  s is zero, with descriptors of -1.  Returns NULL, or why it failed (owned). */
char *session_open(struct session *s, PGconn *conn, bool has_all_fd);
/* Adds a descriptor to all_fd, until it is closed. */
void session_watch(struct session *s, int fd);
void session_close(struct session *s); /* also after session_open has failed */

/* "DATABASE_URL=…" for the private socket in this directory; owned. */
char *session_url_variable(PGconn *conn, const char *directory);

/* Takes the socket from libpq, which must have nothing under way.  Give it back after relay_end,
 * when relay_is_quiet. */
void session_take(struct session *s, PGconn *conn, const struct relay_loan *loan);
void session_give_back(struct session *s);

/* Writes what the sockets take now. */
void session_write(struct session *s);
/* Fills in what to poll for, 2 + n entries, and returns their number.  session_move then reads and
 * writes. */
size_t session_poll(const struct session *s, struct pollfd *ret);
void session_move(struct session *s, const struct pollfd *fds);
/* TLS has data that poll does not show: do not wait. */
bool session_has_pending(const struct session *s);
/* By clock_ms: when session_move is due even if no descriptor is ready; UINT64_MAX: never. */
uint64_t session_deadline_ms(const struct session *s);

/* Cancels the statement that runs at the server. */
void session_cancel(struct session *s);

/* Closes all connections.  What they had sent is still executed. */
void session_drop_connections(struct session *s);

#endif
