/* SPDX-License-Identifier: MIT */
/* Consumers of one configuration that would take each other's messages. */
#ifndef INBOXD_CHECK_QUEUES_H
#define INBOXD_CHECK_QUEUES_H

#include "config/config.h"

/* Adds an error, in the form of config_load, for each consumer that has the queue of an earlier
 * one, unless it does not matter which of the two gets a message.  Asks no server. */
void check_shared_queues(const struct config *config, struct buf *errors);

#endif
