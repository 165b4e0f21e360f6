/* SPDX-License-Identifier: MIT */
/* Manages the private copies and the hosts of the handlers for all routes of a consumer. */
#ifndef INBOXD_HOST_HANDLERS_H
#define INBOXD_HOST_HANDLERS_H

#include "config/route.h"
#include "host/host.h"

/* Lists the private copies of a consumer's handler files.  A zeroed struct is an empty list. */
struct handler_copies {
	struct handler_copy *each; /* The list owns the copies; config_route.file is the index. */
	size_t n;
};

/* Copies the handler files of all routes.  Call handler_copies_done even after an error. */
enum rc handler_copies_take(const struct config *config, const struct config_consumer *c,
	struct handler_copies *ret, struct err *err) MUST_CHECK;
/* Does the same, but takes the files from the given source.  `replacement` is taken over as the
 * copy of the handler `name`; both may be NULL. */
enum rc handler_copies_read(const struct config *config, const struct config_consumer *c,
	const struct handler_source *source, const char *name,
	const struct handler_copy *replacement, struct handler_copies *ret,
	struct err *err) MUST_CHECK;
/* Appends the sanitizers that a process needs for these copies. */
void handler_copies_add_sanitizers(const struct handler_copies *copies, struct buf *out);
/* Starts this program again with the sanitizers that the plugins of a configuration need, if it
 * lacks them.  Without a name, it looks at all consumers. */
void handlers_restart_for_sanitizers(const struct config *config, const char *consumer);
void handler_copies_add(struct handler_copies *copies, const struct handler_copy *copy);
bool handler_copies_equal(const struct handler_copies *a, const struct handler_copies *b);
void handler_copies_done(struct handler_copies *copies);

/* Holds the loaded handlers of a consumer.  The struct starts zeroed, and owns its arrays. */
struct handlers {
	struct inboxd_handler *loaded; /* config_route.file is the index into `loaded`. */
	struct host **hosts;           /* Each host needs a session of its own. */
	size_t n_hosts;
	size_t *places; /* Has the index of the host for each config_route.plugin. */
};

/* Loads the copies, and creates the hosts.  Call handlers_done even after an error. */
enum rc handlers_load(const struct config_consumer *c, struct handler_copies *copies,
	struct handlers *ret, struct err *err) MUST_CHECK;
/* Returns whether the handler of any route has perform.  host_check must have run for all routes.
 */
bool handlers_have_calls(const struct handlers *h, const struct config_consumer *c);
/* Adds an error if the consumer has `concurrency` but no route uses it, or if this process may not
 * open enough files for it.  host_check must have run for all routes. */
bool handlers_check_concurrency(
	const struct handlers *h, const struct config_consumer *c, struct buf *errors) MUST_CHECK;
/* Raises the soft limit of open files, for a consumer with `concurrency`. */
void handlers_allow_files(const struct config_consumer *c);
void handlers_done(struct handlers *h);

static inline struct host *handlers_host(const struct handlers *h, const struct config_route *route)
{
	return h->hosts[h->places[route->plugin]];
}

static inline const struct handler_traits *handlers_traits(
	const struct handlers *h, const struct config_route *route)
{
	return host_traits_of(handlers_host(h, route), route);
}

/* Returns whether two routes run the same function with the same options. */
static inline bool handlers_are_same(
	const struct handlers *h, const struct config_route *a, const struct config_route *b)
{
	return a == b ||
		(a->plugin == b->plugin &&
			handlers_traits(h, a)->entry == handlers_traits(h, b)->entry);
}

/* Returns the host of a route, and selects the route in it.  The route must not be ignored. */
struct host *handlers_choose(const struct handlers *h, const struct config_route *route);

#endif
