/* SPDX-License-Identifier: MIT */
/* The messages of the extended protocol, and FunctionCall. */
#ifndef INBOXD_RELAY_EXTENDED_H
#define INBOXD_RELAY_EXTENDED_H

#include "relay/internal.h"

/* Each forwards or answers the message with this body.  False: it has to wait. */
bool extended_parse(struct relay_client *c, struct bytes body);
bool extended_bind(struct relay_client *c, struct bytes body);
bool extended_describe(struct relay_client *c, struct bytes body);
bool extended_close(struct relay_client *c, struct bytes body);
bool extended_execute(struct relay_client *c, struct bytes body);
bool extended_function_call(struct relay_client *c, struct bytes body);

#endif
