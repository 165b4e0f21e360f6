/* SPDX-License-Identifier: MIT */
/* Reaches the inboxd that runs on this host: its counters, its socket and its builds. */
#ifndef INBOXD_CTL_COMMON_DAEMON_H
#define INBOXD_CTL_COMMON_DAEMON_H

#include "ctl/ctl.h"
#include "host/handlers.h"
#include "stats/stats.h"

struct daemon_place {
	const char *directory; /* If it is NULL, the first use takes it from the configuration. */
	bool is_configured;    /* The directory was not given by --runtime-directory. */
};

/* Returns NULL if no inboxd runs, or if its counters cannot be read.  To find the directory, it
 * sets ctl->config, which stays NULL if the file has errors. */
struct stats *daemon_map_counters(struct ctl *ctl, struct daemon_place *place, struct err *err);
/* Does the same, but ends the command instead of returning NULL. */
const struct stats *daemon_need_counters(struct ctl *ctl, struct daemon_place *place);

/* The next three leave ctl->config alone.  `directory` is --runtime-directory, or NULL.  Counters
 * stay mapped until the process ends. */
const struct stats *daemon_counters(const struct ctl *ctl, const char *directory);
const struct stats *daemon_counters_if_running(const struct ctl *ctl);
/* Returns a socket for one request. */
int daemon_connect(const struct ctl *ctl, const char *directory);

/* Sends a request, prints the progress that the daemon reports, and ends the command if it fails.
 */
void daemon_ask(const struct ctl *ctl, int fd, const char *request);

/* Notes the processes of consumers before a reload or rollback.  The caller frees the result. */
struct daemon_before *daemon_look_before(const struct stats *running, bool awaits_all);
/* Waits until the old processes have ended, and the consumers that have new ones work, or with
 * awaits_all all consumers.  Returns the number of the former, or ends the command after trouble.
 */
unsigned daemon_await_change(
	const struct ctl *ctl, const struct stats *running, const struct daemon_before *before);

/* Returns the directory in which inboxd keeps builds, also if it is stopped.  The caller frees it.
 */
char *daemon_find_store(struct ctl *ctl);

/* Warns of each plugin of which the daemon runs another build than the copy, as after a rollback.
 * `chosen` is the handler whose file the user has named, or NULL; `option` chooses a build. */
void daemon_warn_of_other_builds(struct ctl *ctl, const struct config_consumer *c,
	const struct handler_copies *copies, const char *chosen, const char *option);

#endif
