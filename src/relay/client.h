/* SPDX-License-Identifier: MIT */
/* The messages of a program's connection after its start. */
#ifndef INBOXD_RELAY_CLIENT_H
#define INBOXD_RELAY_CLIENT_H

#include "relay/internal.h"

/* Takes its messages, as far as that is possible now. */
void client_run(struct relay_client *c);
/* Ends it at once: rolls back its transaction, and drops messages that were not begun. */
void client_abandon(struct relay_client *c);
/* Notes in the report if its transaction is open and has written, or has failed. */
void client_report(struct relay_client *c);
/* Ends its COPY, if it has begun one, with an error. */
void client_end_copy(struct relay_client *c, const char *why);

#endif
