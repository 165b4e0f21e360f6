/* SPDX-License-Identifier: MIT */
/* `inboxd --check`: everything that can be wrong before any message is taken. */
#ifndef INBOXD_CHECK_CHECK_H
#define INBOXD_CHECK_CHECK_H

#include "check/findings.h"
#include "config/config.h"
#include "db/db.h"
#include "host/handlers.h"

/* Reads the configuration, loads each handler and runs its `check`; with_connect: also logs in to
 * brokers and databases, checks the schema and has the handlers' statements prepared.  Writes what
 * is wrong to standard error and returns EX_CONFIG, or EX_UNAVAILABLE if only a server was out of
 * reach. */
int check_main(const char *config_path, bool with_connect, bool is_quiet);

/* The same, quiet and with the servers, but only for the consumers that a reload would restart. */
int check_for_reload(const char *config_path);

/* The same for the supervisor: quiet, and without servers.  EX_TEMPFAIL: all errors may pass by
 * themselves.  With is_first, no daemon runs yet.  Then the errors of consumers with plugins are
 * only printed, unless no consumer could run at all. */
int check_for_start(const char *config_path, bool is_first);

/* The checks alone.  Returns the configuration, which the caller frees; NULL if it cannot be used.
 */
struct config *check_config(struct findings *f, const char *path, bool with_connect);

/* Adds a note for each setting of the user that inboxd overrides in a session with these limits. */
void check_db_settings(
	struct findings *f, const struct config_database *database, struct db_limits limits);

/* Warns of each database that has too few connections for the configuration. */
void check_connections(struct findings *f, const struct config *config);

/* Adds an error, in the form of config_load, for each consumer that has the queue of an earlier
 * one, unless it does not matter which of the two gets a message.  Asks no server. */
void check_shared_queues(const struct config *config, struct buf *errors);

/* Warns of ticks that would go wrong, and with_connect, checks the servers of the schedules. */
void check_schedules(struct findings *f, const struct config *config, bool with_connect);

/* Runs the probe before a reload or a restart.  It opens and closes the handlers of a consumer,
 * which starts their long-running programs.  Takes the copies, and writes the number of
 * config_secrets_stamp and one line to reason_fd.
 * Returns EX_CONFIG if a handler does not open, and EX_UNAVAILABLE if the database is
 * unavailable. */
int check_programs(const struct config_consumer *c, struct handler_copies *copies, int reason_fd);

#endif
