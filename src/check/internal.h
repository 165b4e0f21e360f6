/* SPDX-License-Identifier: MIT */
/* Declares the steps of check_config. */
#ifndef INBOXD_CHECK_INTERNAL_H
#define INBOXD_CHECK_INTERNAL_H

#include "check/check.h"

/* Adds an error, and returns false, if a daemon cannot have so many processes. */
bool check_room_for_processes(struct findings *f, const struct config *config);
void check_options(struct findings *f, const struct config *config);

/* With with_connect, it calls check_servers for each consumer whose handlers are right. */
void check_consumers(struct findings *f, const struct config *config, bool with_connect);
void check_servers(struct findings *f, const struct config *config, const struct config_consumer *c,
	const struct handlers *handlers);

#endif
