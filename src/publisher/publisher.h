/* SPDX-License-Identifier: MIT */
/* The publisher: takes messages from the outbox of one database and publishes them to one broker.
 * Runs no handler; may be killed at any moment: then some messages are published twice, with the
 * same id. */
#ifndef INBOXD_PUBLISHER_PUBLISHER_H
#define INBOXD_PUBLISHER_PUBLISHER_H

#include "config/config.h"
#include "inbox/outbox.h"
#include "ipc/span.h"
#include "stats/stats.h"

/* Whether this database's outbox may have anything for this broker. */
bool publisher_is_wanted(const struct config *config, const struct config_broker *broker,
	const struct config_database *database);

/* Runs until SIGTERM; returns the exit code.  config: one broker, one database and their schedules.
 * wake_fd: an eventfd that is written to whenever something was committed to an outbox; others
 * watch it, too. */
int publisher_main(const struct config *config, int wake_fd, struct spans spans,
	struct stats *stats, struct stats_slot *slot, struct witness *witness);

/* Returns whether a message counts as failed if no queue takes it.  properties are in wire form. */
bool mandatory_applies(const struct config_broker *broker, enum mandatory wanted,
	struct bytes exchange, struct bytes properties);

#endif
