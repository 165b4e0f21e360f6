/* SPDX-License-Identifier: MIT */
/* Implements the I/O that the relay and the proxy share. */
#include "relay/wire/socket.h"

#include <errno.h>
#include <openssl/err.h>
#include <sys/socket.h>

static ssize_t plain_result(ssize_t n)
{
	return n < 0 && errno != EAGAIN && errno != EINTR ? 0 : n;
}

static ssize_t tls_result(const SSL *ssl, int n)
{
	if (n > 0)
		return n;
	const int error = SSL_get_error(ssl, n);
	return error == SSL_ERROR_WANT_READ || error == SSL_ERROR_WANT_WRITE ? -1 : 0;
}

ssize_t socket_read(int fd, SSL *ssl, void *ret, size_t size)
{
	if (ssl == NULL)
		return plain_result(recv(fd, ret, size, MSG_DONTWAIT));
	ERR_clear_error();
	return tls_result(ssl, SSL_read(ssl, ret, (int)size));
}

ssize_t socket_write(int fd, SSL *ssl, struct bytes data)
{
	if (ssl == NULL)
		return plain_result(send(fd, data.data, data.size, MSG_NOSIGNAL | MSG_DONTWAIT));
	ERR_clear_error();
	return tls_result(ssl,
		SSL_write(ssl, data.data, (int)(data.size < INT32_MAX ? data.size : INT32_MAX)));
}

void socket_cancel(PGconn *conn)
{
#ifdef LIBPQ_HAS_ASYNC_CANCEL /* libpq 17 uses the encryption and the time limit of the session. \
			       */
	PGcancelConn *cancel = PQcancelCreate(conn);
	(void)PQcancelBlocking(cancel);
	PQcancelFinish(cancel);
#else
	char ignored[256];
	PGcancel *cancel = PQgetCancel(conn);
	if (cancel != NULL)
		(void)PQcancel(cancel, ignored, sizeof ignored);
	PQfreeCancel(cancel);
#endif
}
