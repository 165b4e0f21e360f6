/* SPDX-License-Identifier: MIT */
/* The units and processes that a configuration asks for. */
#ifndef INBOXD_SUPERVISOR_PLAN_H
#define INBOXD_SUPERVISOR_PLAN_H

#include "config/config.h"

/* role: of the unit's first process.  consumer: NULL for the other roles.  False ends the walk. */
typedef bool plan_take_fn(
	void *arg, const char *role, const char *name, const struct config_consumer *consumer);

/* In the order of their starts.  Returns false if `take` did. */
bool plan_each_unit(const struct config *config, plan_take_fn *take, void *arg);

/* All processes of the daemon, the supervisor included. */
size_t plan_count_processes(const struct config *config);

#endif
