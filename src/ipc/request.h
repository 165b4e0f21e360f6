/* SPDX-License-Identifier: MIT */
/* What inboxctl asks of the supervisor, by the socket `control` in the runtime directory.  Only the
 * daemon's user and root may connect.  A connection carries one request and its replies, each a
 * datagram of text.  A reply begins with an exit code and a space, or with "- " if more follow. */
#ifndef INBOXD_IPC_REQUEST_H
#define INBOXD_IPC_REQUEST_H

#include <stdbool.h>

#define REQUEST_SOCKET "control"
#define REQUEST_RESTART "restart " /* the name of a consumer follows */

enum { REQUEST_TEXT_MAX = 2048, REQUEST_GOES_ON = -1 };

/* For the daemon that owns the directory.  The socket does not block.  -1: see errno. */
int request_listen(const char *directory);
/* -1: see errno. */
int request_connect(const char *directory);

bool request_send(int fd, const char *text);
/* 1: ret has a text; 0: none has come yet; -1: the peer is gone. */
int request_receive(int fd, char ret[REQUEST_TEXT_MAX]);

/* code: an exit code, or REQUEST_GOES_ON.  A peer that is gone or does not read misses it. */
void request_reply(int fd, int code, const char *text);
/* Returns the text of a reply, which points into it. */
const char *request_read_reply(const char *reply, int *ret_code);

#endif
