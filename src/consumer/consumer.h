/* SPDX-License-Identifier: MIT */
/* A consumer process: owns the AMQP connection that reads, gives messages to its workers, settles
 * deliveries.  It has no connection to the database. */
#ifndef INBOXD_CONSUMER_CONSUMER_H
#define INBOXD_CONSUMER_CONSUMER_H

#include "stats/stats.h"
#include "config/config.h"
#include "stats/witness.h"

/* Runs until the supervisor asks it to stop, or is gone.  Returns the exit code; closes control_fd.
 */
int consumer_main(const struct config_consumer *config, int control_fd, struct stats *stats,
	struct stats_slot *slot, struct witness *witness);

/* A program with `commit: real` cannot be rolled back, so it is allowed to finish.  Returns how
 * much longer a drain may take for that, or 0 if the consumer has no such route. */
uint64_t consumer_overtime_ms(const struct config_consumer *config);

#endif
