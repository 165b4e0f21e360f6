/* SPDX-License-Identifier: MIT */
/* Routes: each kind of message in a queue has its own handler.
 *
 * A route is a copy of its consumer, with the route's own options in place of the consumer's.  A
 * consumer without the option `route` is its own only route.  So code that is about one message
 * takes its route for the consumer. */
#ifndef INBOXD_CONFIG_ROUTE_H
#define INBOXD_CONFIG_ROUTE_H

#include "config/config.h"

#define ROUTE_FOR_OTHERS "#"
#define ROUTE_IGNORE "ignore"
enum { ROUTES_MAX = 500, ROUTE_NAME_MAX = 255, ROUTE_FILES_MAX = 64 };

static inline bool config_has_routes(const struct config_consumer *c)
{
	return c->route.text != NULL;
}

/* Whether a route of this name takes more than one value. */
bool route_is_pattern(const char *name, bool is_by_routing_key);
/* Like strcmp: which of two routes is tried first.  Their order in the file does not count. */
int route_compare(const char *a, const char *b, bool is_by_routing_key);

/* The route of a message.  *value is replaced by what its source gives.  NULL: it has none, and err
 * says why, without the value. */
const struct config_consumer *route_find(const struct config_consumer *c,
	const struct source_message *sm, struct buf *value, struct err *err);
/* The consumer itself if there is none. */
const struct config_consumer *route_named(const struct config_consumer *c, struct bytes name);

#endif
