/* SPDX-License-Identifier: MIT */
/* Decides whether a message has failed if no queue takes it.  Pure. */
#ifndef INBOXD_PUBLISHER_MANDATORY_H
#define INBOXD_PUBLISHER_MANDATORY_H

#include "inbox/outbox.h"

/* Returns whether a message counts as failed if no queue takes it.  properties are in wire form. */
bool mandatory_applies(const struct config_broker *broker, enum mandatory wanted,
	struct bytes exchange, struct bytes properties);

#endif
