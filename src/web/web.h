/* SPDX-License-Identifier: MIT */
/* The web process: the page, metrics and health over HTTP.  It never talks to the broker. */
#ifndef INBOXD_WEB_WEB_H
#define INBOXD_WEB_WEB_H

#include "stats/stats.h"
#include "config/config.h"

/* Runs until SIGTERM ends it.  A port that is taken is tried again. */
_Noreturn void web_main(
	const struct config_web *config, const struct stats *stats, struct stats_slot *slot);

#endif
