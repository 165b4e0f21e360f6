/* SPDX-License-Identifier: MIT */
/* The simple protocol: a Query message, which may have several statements. */
#ifndef INBOXD_RELAY_QUERY_H
#define INBOXD_RELAY_QUERY_H

#include "relay/internal.h"

/* Takes the message, and begins TASK_QUERY.  False: it has to wait. */
bool query_take(struct relay_client *c, struct bytes body);
/* Sends or answers the next statements; after the last one begins TASK_END.  False: it has to wait.
 */
bool query_step(struct relay_client *c);

#endif
