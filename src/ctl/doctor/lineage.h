/* SPDX-License-Identifier: MIT */
/* Checks how a database and its daemons would get through a failover, a restore or a copy. */
#ifndef INBOXD_CTL_DOCTOR_LINEAGE_H
#define INBOXD_CTL_DOCTOR_LINEAGE_H

#include "check/findings.h"
#include "db/db.h"

void doctor_check_lineage(struct findings *f, const struct config *config,
	const struct config_database *database, struct db_conn *db);

#endif
