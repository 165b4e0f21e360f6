/* SPDX-License-Identifier: MIT */
/* Connections, indexes, settings and clock of a database. */
#ifndef INBOXD_CTL_DOCTOR_DATABASE_H
#define INBOXD_CTL_DOCTOR_DATABASE_H

#include "check/findings.h"
#include "config/config.h"

void doctor_check_database(
	struct findings *f, const struct config *config, const struct config_database *database);

#endif
