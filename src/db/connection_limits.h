/* SPDX-License-Identifier: MIT */
/* Reads how many connections the server, the database and the role allow. */
#ifndef INBOXD_DB_CONNECTION_LIMITS_H
#define INBOXD_DB_CONNECTION_LIMITS_H

#include "db/db.h"

struct db_connection_limit {
	char name[128];
	uint32_t most;
	uint32_t reserve;   /* Is a tenth of that, which further workers leave free. */
	uint32_t used;      /* Includes the session that asks. */
	uint32_t of_inboxd; /* So many of them look like sessions of a daemon with this role. */
};

/* Gives the limit that has the least room beyond its reserve.  Outside a transaction, with nothing
 * queued. */
enum rc db_read_connection_limit(
	struct db_conn *c, struct db_connection_limit *ret, struct err *err) MUST_CHECK;

#endif
