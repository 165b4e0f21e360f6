/* SPDX-License-Identifier: MIT */
/* The web process: metrics and health over HTTP.  It reads the shared counters, and talks to
 * neither broker nor database. */
#ifndef INBOXD_WEB_WEB_H
#define INBOXD_WEB_WEB_H

#include "base/stats.h"

/* Runs until SIGTERM ends it.  address: ADDRESS:PORT; a port that is taken is tried again. */
_Noreturn void web_main(const char *address, const struct stats *stats, struct stats_slot *slot);

#endif
