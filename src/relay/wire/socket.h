/* SPDX-License-Identifier: MIT */
/* Reads and writes a socket without waiting, with TLS unless `ssl` is NULL. */
#ifndef INBOXD_RELAY_WIRE_SOCKET_H
#define INBOXD_RELAY_WIRE_SOCKET_H

#include "base/bytes.h"

#include <libpq-fe.h>
#include <openssl/ssl.h>
#include <sys/types.h>

/* Both return the number of bytes, 0 if the connection has ended, or -1 if it is not ready.  After
 * -1, the next write must begin with the same bytes. */
ssize_t socket_read(int fd, SSL *ssl, void *ret, size_t size);
ssize_t socket_write(int fd, SSL *ssl, struct bytes data);

/* Cancels the statement that runs in a session, and waits until the server has the request. */
void socket_cancel(PGconn *conn);

#endif
