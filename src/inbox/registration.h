/* SPDX-License-Identifier: MIT */
/* Reads what the database remembers of a consumer's routes. */
#ifndef INBOXD_INBOX_REGISTRATION_H
#define INBOXD_INBOX_REGISTRATION_H

#include "inbox/inbox.h"

/* Selects the stored routes (or NULL) of the consumer named $1, and whether it has keys. */
#define STORED_ROUTES_SQL "SELECT routes, has_keys FROM @.routes_view WHERE consumer = $1::text"

/* Appends the stored routes from a binary result of STORED_ROUTES_SQL. */
void routes_read_stored(
	const struct config_consumer *c, const struct db_result *res, struct buf *out);

#endif
