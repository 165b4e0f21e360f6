/* SPDX-License-Identifier: MIT */
/* Decides which of libpq's variables a program gets, under `exec` and `inboxctl once`. */
#ifndef INBOXD_RELAY_VARIABLES_H
#define INBOXD_RELAY_VARIABLES_H

#include "relay/sockets.h"

enum { ADDRESS_VARIABLES = 4 };

/* Stores the entries NAME=VALUE that lead to the private socket.  The caller frees them. */
void variables_of_socket(const struct sockets *s, PGconn *conn, char *ret[ADDRESS_VARIABLES]);

/* Returns whether a variable selects the server, database or user.  A value may follow the name. */
bool variables_is_address(const char *name);
/* Returns whether it belongs to the login to the server, which inboxd makes for the program. */
bool variables_is_login(const char *name);

/* Returns a warning if this process has such variables that `conn` has not used, because those were
 * probably meant for the program, or else NULL.  The caller frees it. */
char *variables_unused(PGconn *conn);

#endif
