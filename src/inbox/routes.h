/* SPDX-License-Identifier: MIT */
/* What the database remembers of a consumer's routes: see config/route_keys.h. */
#ifndef INBOXD_INBOX_ROUTES_H
#define INBOXD_INBOX_ROUTES_H

#include "inbox/inbox.h"

/* The stored record of the consumer with the name $1, or NULL; and, without one, whether it has
 * keys. */
#define STORED_ROUTES_SQL "SELECT routes, has_keys FROM @.routes_view WHERE consumer = $1::text"

/* Appends the record that a binary result of that statement stands for. */
void routes_read_stored(
	const struct config_consumer *c, const struct db_result *res, struct buf *out);

#endif
