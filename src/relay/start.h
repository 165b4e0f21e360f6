/* SPDX-License-Identifier: MIT */
/* The start of a connection: encryption, cancellation, who and where, settings. */
#ifndef INBOXD_RELAY_START_H
#define INBOXD_RELAY_START_H

#include "relay/internal.h"

/* Takes the packets of a connection that has not started; that needs no turn unless it changes
 * settings. */
void start_run(struct relay_client *c);

#endif
