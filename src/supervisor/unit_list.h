/* SPDX-License-Identifier: MIT */
/* Lists the units and processes that a configuration needs. */
#ifndef INBOXD_SUPERVISOR_UNIT_LIST_H
#define INBOXD_SUPERVISOR_UNIT_LIST_H

#include "config/config.h"

/* Receives a unit with the role of its first process.  consumer is NULL for other roles. */
typedef bool unit_list_take_fn(
	void *arg, const char *role, const char *name, const struct config_consumer *consumer);

/* Calls `take` for each unit in starting order.  Stops and returns false if `take` does so. */
bool unit_list_each(const struct config *config, unit_list_take_fn *take, void *arg);

/* Counts all processes of the daemon, including the supervisor. */
size_t unit_list_count_processes(const struct config *config);

#endif
