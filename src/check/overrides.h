/* SPDX-License-Identifier: MIT */
/* Settings of the user that do not hold for a consumer's handler. */
#ifndef INBOXD_CHECK_OVERRIDES_H
#define INBOXD_CHECK_OVERRIDES_H

#include "check/findings.h"
#include "db/db.h"

/* Adds a note for each setting of the user that inboxd overrides in a session with these limits. */
void check_overrides(
	struct findings *f, const struct config_database *database, struct db_limits limits);

#endif
