/* SPDX-License-Identifier: MIT */
/* Compares what an application says about itself with the configuration and the servers.  The
 * description is the line "application" of docs/protocol.md, and is empty for other handlers. */
#ifndef INBOXD_CHECK_APPLICATION_H
#define INBOXD_CHECK_APPLICATION_H

#include "check/findings.h"
#include "config/config.h"
#include "db/db.h"
#include "host/handlers.h"

/* Returns whether the application declares this queue at its start. */
bool application_declares(struct bytes description, const char *queue);

/* Reports routes that no message of the application can take. */
void application_check_routes(struct findings *f, struct bytes description,
	const struct config_consumer *c, const struct handlers *handlers, const struct host *host);

/* Reports tables that are missing, or on which the session's role lacks rights. */
void application_check_tables(struct findings *f, struct bytes description, struct db_conn *db);

/* Reports another broker than the consumer's, and queues that nobody consumes. */
void application_check_broker(struct findings *f, struct bytes description,
	const struct config *config, const struct config_consumer *c);

#endif
