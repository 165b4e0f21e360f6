/* SPDX-License-Identifier: MIT */
/* A worker: its handlers, their sessions with PostgreSQL, one batch at a time.  It knows nothing of
 * AMQP. */
#ifndef INBOXD_WORKER_WORKER_H
#define INBOXD_WORKER_WORKER_H

#include "stats/stats.h"
#include "stats/witness.h"
#include "config/config.h"
#include "host/handlers.h"
#include "ipc/span.h"
#include "worker/state/hooks.h"

/* Runs until the consumer closes the channel; returns the exit code.  Takes the copies and
 * channel_fd. wake_fd: eventfd of the publishers, written to after the commit of a dead letter.
 * output is NULL unless that of the process is captured.  hooks is NULL in service. */
int worker_main(const struct config_consumer *consumer, struct handler_copies *copies,
	struct capture *output, int channel_fd, int wake_fd, struct spans spans,
	struct stats *stats, struct stats_slot *slot, struct witness *witness,
	const struct worker_hooks *hooks);

#endif
