/* SPDX-License-Identifier: MIT */
/* The relay between programs and a server that both follow a script; their messages as talk.h has
 * them. */
#ifndef INBOXD_TESTS_UNIT_RELAY_SCRIPT_H
#define INBOXD_TESTS_UNIT_RELAY_SCRIPT_H

#include "relay/relay.h"

extern struct relay *relay; /* lent inside a transaction; anew for each test */

/* Makes it, for a database with or without deferred constraints. */
void script_begin(bool has_deferrable);
/* Lends the session again, in this transaction.  The one before was committed. */
void script_lend(uint64_t transaction);

/* A connection that has started. */
struct relay_client *script_connect(void);
/* One that sends a startup packet with these names and values, NULL behind the last. */
struct relay_client *script_start(const char *const *settings);

void says(struct relay_client *c, const char *messages);
void server_says(const char *messages);

/* What has been sent since the last time. */
void server_hears(const char *messages);
void hears(struct relay_client *c, const char *messages);

#endif
