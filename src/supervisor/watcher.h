/* SPDX-License-Identifier: MIT */
/* Restarts the programs of `inboxd --dev` when their files change, and asks for reloads. */
#ifndef INBOXD_SUPERVISOR_WATCHER_H
#define INBOXD_SUPERVISOR_WATCHER_H

#include "supervisor/restart.h"

/* A watcher that is all zeros watches nothing. */
struct watcher {
	const struct config *config; /* The watcher borrows the configuration that is in force. */
	uint64_t plugins;            /* The caller keeps the sum of builds_watch here. */
	struct watched
		*watched; /* Has an entry for each consumer, then one for the configuration. */
	uint64_t scan_at_ms;
	uint64_t restarting_ns; /* Holds the last Unix time at which a restart was running. */
	bool is_reload_owed;    /* The configuration in the files is not in force. */
};

/* Watches the files of a configuration that has come into force with these units. */
void watcher_take_config(struct watcher *w, const struct config *config, struct unit *units);
void watcher_done(struct watcher *w);

/* Scans the files if scan_at_ms has come, and begins restarts.  Returns whether to reload. */
bool watcher_step(struct watcher *w, struct restarts *restarts, uint64_t now_ms);

#endif
