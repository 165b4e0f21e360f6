/* SPDX-License-Identifier: MIT */
/* Scans the files that `inboxd --dev` watches.  Unlike inotify, a scan needs no state for each
 * directory, and also works on folders that are shared with a container or a virtual machine. */
#ifndef INBOXD_SUPERVISOR_SOURCES_H
#define INBOXD_SUPERVISOR_SOURCES_H

#include "config/config.h"

#include <limits.h>

enum { SOURCES_ENTRIES_MAX = 100000 };

struct sources {
	uint64_t digest;  /* The digest changes when a file is written, added or removed. */
	size_t n_entries; /* A scan ends after SOURCES_ENTRIES_MAX files and directories. */
	uint64_t newest_ns;
	char newest[PATH_MAX]; /* Names the file that changed last. */
};

/* Scans the source files of a consumer's programs, without the files of the configuration. */
void sources_scan(
	const struct config *config, const struct config_consumer *c, struct sources *ret);
void sources_scan_config(const struct config *config, struct sources *ret);

#endif
