/* SPDX-License-Identifier: MIT */
/* A port on 127.0.0.1 for drivers that have no Unix sockets.  Any user of the host can reach it, so
 * a connection gets to the relay only with the password. */
#ifndef INBOXD_RELAY_LOOPBACK_H
#define INBOXD_RELAY_LOOPBACK_H

#include "base/buf.h"

#include <openssl/ssl.h>

struct loopback;

/* NULL: this process cannot listen there. */
struct loopback *loopback_open(void);
void loopback_close(struct loopback *l); /* NULL is fine */

unsigned loopback_port(const struct loopback *l);
const char *loopback_password(const struct loopback *l); /* letters and digits */
void loopback_change_password(struct loopback *l);

/* Readable when loopback_next is due. */
int loopback_fd(const struct loopback *l);

/* A connection that has the password, or that only cancels a statement.  The caller owns all. */
struct admitted {
	int fd;
	SSL *ssl;         /* NULL: without TLS */
	struct buf input; /* what it has sent, without its password */
};

enum loopback_result {
	LOOPBACK_NOTHING,
	LOOPBACK_ADMITTED, /* call again */
	LOOPBACK_FULL,     /* the process has no descriptor for the next connection */
};

/* Goes on with the logins, and never waits. */
enum loopback_result loopback_next(struct loopback *l, struct admitted *ret);

#endif
