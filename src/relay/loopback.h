/* SPDX-License-Identifier: MIT */
/* Listens on 127.0.0.1 for drivers that have no Unix sockets.  Any user of the host can reach the
 * port, so a connection gets to the relay only with the password. */
#ifndef INBOXD_RELAY_LOOPBACK_H
#define INBOXD_RELAY_LOOPBACK_H

#include "base/buf.h"

#include <openssl/ssl.h>

struct loopback;

/* Returns NULL if the process cannot listen on 127.0.0.1. */
struct loopback *loopback_open(void);
void loopback_close(struct loopback *l);

unsigned loopback_port(const struct loopback *l);
const char *loopback_password(const struct loopback *l); /* A password is alphanumeric. */
void loopback_change_password(struct loopback *l);
/* Also admits this password, if it is as long as the others.  It is borrowed, and may be NULL. */
void loopback_add_password(struct loopback *l, const char *password);

/* Returns a descriptor that is readable when loopback_next has work. */
int loopback_fd(const struct loopback *l);

/* An admitted connection has sent the password or a CancelRequest.  The caller owns the members. */
struct admitted {
	int fd;
	SSL *ssl;         /* `ssl` is NULL for a connection without TLS. */
	struct buf input; /* Holds what the connection has sent, without the password. */
};

enum loopback_result {
	LOOPBACK_NOTHING,
	LOOPBACK_ADMITTED, /* More connections may be ready, so the caller calls again. */
	LOOPBACK_FULL,     /* The process has no descriptor for the next connection. */
};

/* Continues all logins without blocking. */
enum loopback_result loopback_next(struct loopback *l, struct admitted *ret);

#endif
