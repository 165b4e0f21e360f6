/* SPDX-License-Identifier: MIT */
/* Routes: each kind of message in a queue has its own handler.
 *
 * A route begins as a copy of its consumer's `defaults`, and replaces the options that it sets.  A
 * consumer without the option `route` has its defaults as its only route. */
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

/* Returns whether a handler comes with inboxd.  Any other one is a plugin. */
bool config_is_shipped(const char *handler);
bool config_has_plugins(const struct config_consumer *c);

/* Returns whether a route of this name matches more than one value. */
bool route_is_pattern(const char *name, bool is_topic);
/* Compares like strcmp, by the order in which routes are tried.  Their order in the file is
 * ignored. */
int route_compare(const char *a, const char *b, bool is_topic);

/* Returns the route of a message, and stores the value of the source `route` in *value.  Returns
 * NULL if no route matches; err then says why, without quoting the value. */
const struct config_route *route_find(const struct config_consumer *c,
	const struct source_message *sm, struct buf *value, struct err *err);
/* Returns the consumer's defaults if no route has this name. */
const struct config_route *route_named(const struct config_consumer *c, struct bytes name);

#endif
