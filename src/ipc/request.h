/* SPDX-License-Identifier: MIT */
/* inboxctl sends the supervisor requests by the socket `control` in the runtime directory.  Only
 * the daemon's user and root may connect.  A connection carries one request and its replies, each a
 * datagram of text.  A reply begins with an exit code and a space, or with "- " if more follow. */
#ifndef INBOXD_IPC_REQUEST_H
#define INBOXD_IPC_REQUEST_H

#include <stdbool.h>

#define REQUEST_SOCKET "control"
#define REQUEST_RESTART "restart " /* The request continues with the name of a consumer. */
/* The request continues with a handler, a space, and a build or nothing.  Each consumer that goes
 * back is named in a reply "CONSUMER BUILD" before the last one. */
#define REQUEST_ROLLBACK "rollback "
/* The replies before the last one have the errors and warnings of the configuration. */
#define REQUEST_RELOAD "reload"

enum { REQUEST_TEXT_MAX = 2048, REQUEST_GOES_ON = -1 };

/* Both functions return a socket, or -1 with errno set.  Only the daemon that owns the directory
 * may listen, and its socket does not block. */
int request_listen(const char *directory);
int request_connect(const char *directory);

bool request_send(int fd, const char *text);
/* Returns 1 with a text in ret, 0 if no text has come yet, and -1 if the peer is gone. */
int request_receive(int fd, char ret[REQUEST_TEXT_MAX]);

/* Replies with an exit code or REQUEST_GOES_ON.  A peer that does not read misses the reply. */
void request_reply(int fd, int code, const char *text);
/* Returns a pointer to the text within the reply. */
const char *request_read_reply(const char *reply, int *ret_code);

#endif
