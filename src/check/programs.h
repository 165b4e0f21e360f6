/* SPDX-License-Identifier: MIT */
/* The process that the supervisor starts as a probe, before a reload or a restart. */
#ifndef INBOXD_CHECK_PROGRAMS_H
#define INBOXD_CHECK_PROGRAMS_H

#include "host/handlers.h"

/* Runs the probe before a reload or a restart.  It opens and closes the handlers of a consumer,
 * which starts their long-running programs.  Takes the copies, and writes one line to reason_fd.
 * Returns EX_CONFIG if a handler does not open, and EX_UNAVAILABLE if the database is
 * unavailable. */
int check_programs(const struct config_consumer *c, struct handler_copies *copies, int reason_fd);

#endif
