/* SPDX-License-Identifier: MIT */
/* Makes the units that run earlier builds of plugins: on request, or in place of refused files. */
#ifndef INBOXD_SUPERVISOR_ROLLBACK_H
#define INBOXD_SUPERVISOR_ROLLBACK_H

#include "supervisor/unit.h"

/* Returns a unit that runs the last accepted builds in place of one whose files are refused, or
 * NULL if there are no other builds.  It logs what follows.  `config` is that of the unit. */
struct unit *rollback_stand_in(const struct unit *refused, const struct config *config);

/* Appends a new unit to *ret for each running one that has the handler.  `build` is "" for the one
 * before the present build.  After an error, the caller frees what was appended. */
enum rc rollback_make_units(struct unit *units, const struct config *config, const char *handler,
	const char *build, struct unit **ret, struct err *err) MUST_CHECK;

#endif
