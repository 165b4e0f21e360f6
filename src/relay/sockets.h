/* SPDX-License-Identifier: MIT */
/* The sockets of a relay: that of the session with PostgreSQL, which is taken from libpq while
 * programs use it, and the private Unix socket and the port on which programs connect. */
#ifndef INBOXD_RELAY_SOCKETS_H
#define INBOXD_RELAY_SOCKETS_H

#include "relay/loopback.h"
#include "relay/proxy/proxy.h"

#include <libpq-fe.h>
#include <openssl/ssl.h>
#include <poll.h>

#define SOCKETS_PORT "5432"
enum { SOCKETS_READ_SIZE = 64 << 10 };
enum { SOCKETS_FDS = 4 }; /* to poll, beside one for each connection */

struct connection {
	int fd;
	SSL *ssl;                    /* NULL: without TLS */
	struct relay_client *client; /* NULL: it is the connection to the server */
};

struct sockets {
	struct relay *relay;
	struct proxy *proxy; /* If there is a proxy, it takes all connections of the program. */
	bool has_proxy_only; /* The caller sets this before sockets_open if it never lends a
				session. */

	PGconn *conn; /* NULL while no program uses the session */
	struct connection server;
	bool is_lost; /* the connection to the server has ended */
	size_t n_sent;    /* Counts the bytes sent to the server since sockets_take. */
	int user_timeout; /* Holds TCP_USER_TIMEOUT while that is turned off, or 0. */

	char directory[80]; /* of the private socket */
	int lock_fd;        /* locks the directory, as a sign that it is used */
	int listener;
	struct loopback *loopback; /* NULL: there is no port */
	struct buf user, database; /* escaped for a URL */
	bool is_full; /* no descriptors are left: the next connection waits */
	int all_fd;   /* epoll: readable when one of all descriptors is; -1: not needed */
	struct connection *connections;
	size_t n;
	uint8_t buffer[SOCKETS_READ_SIZE];
};

/* Prepares the relay's statements on conn, which has no transaction open, and opens the private
 * socket.  s is zero, with descriptors of -1.  Returns NULL, or why it failed (owned). */
char *sockets_open(struct sockets *s, PGconn *conn, bool has_all_fd);
/* Adds a descriptor to all_fd, until it is closed. */
void sockets_watch(struct sockets *s, int fd);
void sockets_close(struct sockets *s); /* also after sockets_open has failed */

/* Adds the proxy for real commits, after sockets_open.  Returns false after an error of conn. */
bool sockets_open_proxy(
	struct sockets *s, PGconn *conn, const char *schema, struct proxy_hooks hooks);
/* Counts the connections of the program. */
size_t sockets_count(const struct sockets *s);

/* Also listens on a port, if the process can. */
void sockets_open_loopback(struct sockets *s);
/* Lets programs reach the socket under this port, too. */
void sockets_listen_on_port(const struct sockets *s, const char *port);
void sockets_change_password(struct sockets *s);

/* "DATABASE_URL=…" for the port, or else for the private socket; owned. */
char *sockets_url_variable(const struct sockets *s);
/* "JDBC_DATABASE_URL=…"; NULL without a port. */
char *sockets_jdbc_variable(const struct sockets *s);

/* Takes the socket from libpq, which must have nothing under way.  Release it after relay_end,
 * when relay_is_quiet. */
void sockets_take(struct sockets *s, PGconn *conn, const struct relay_loan *loan);
void sockets_release(struct sockets *s);

/* Writes what the sockets take now. */
void sockets_write(struct sockets *s);
/* Fills in what to poll for, SOCKETS_FDS + n entries, and returns their number.  sockets_move then
 * reads and writes. */
size_t sockets_poll(const struct sockets *s, struct pollfd *ret);
void sockets_move(struct sockets *s, const struct pollfd *fds);
/* TLS has data that poll does not show: do not wait. */
bool sockets_has_pending(const struct sockets *s);
/* By clock_ms: when sockets_move is due even if no descriptor is ready; UINT64_MAX: never. */
uint64_t sockets_deadline_ms(const struct sockets *s);

/* Cancels the statement that runs at the server. */
void sockets_cancel(struct sockets *s);

/* Closes all connections.  What they had sent is still executed. */
void sockets_drop_connections(struct sockets *s);
/* Only those that wait for the session. */
void sockets_drop_waiting(struct sockets *s);

#endif
