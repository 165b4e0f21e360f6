/* SPDX-License-Identifier: MIT */
/* The handlers of all routes of a consumer: their copies, and their hosts. */
#ifndef INBOXD_HOST_HANDLERS_H
#define INBOXD_HOST_HANDLERS_H

#include "config/route.h"
#include "host/host.h"

/* Begins as {0}. */
struct handler_copies {
	struct handler_copy *each; /* owned; by config_route.file */
	size_t n;
};

/* After an error, too, handler_copies_done is due. */
enum rc handler_copies_take(const struct config *config, const struct config_consumer *c,
	struct handler_copies *ret, struct err *err) MUST_CHECK;
void handler_copies_add(struct handler_copies *copies, const struct handler_copy *copy);
bool handler_copies_equal(const struct handler_copies *a, const struct handler_copies *b);
void handler_copies_done(struct handler_copies *copies);

/* Begins as {0}. */
struct handlers {
	struct inboxd_handler *loaded; /* owned; by config_route.file */
	struct host **hosts;           /* owned; each needs a session */
	size_t n_hosts;
	struct handler_place {
		size_t host;
		const struct handler_traits *traits;
	} * places; /* owned; by config_route.plugin */
};

/* Loads the copies, and makes the hosts.  After an error, too, handlers_done is due. */
enum rc handlers_load(const struct config_consumer *c, struct handler_copies *copies,
	struct handlers *ret, struct err *err) MUST_CHECK;
/* After host_check of all: adds an error if the consumer has `concurrency`, and no route uses it,
 * or this process may not open enough files for it. */
bool handlers_check_concurrency(
	const struct handlers *h, const struct config_consumer *c, struct buf *errors) MUST_CHECK;
/* Raises the soft limit of open files, for a consumer with `concurrency`. */
void handlers_allow_files(const struct config_consumer *c);
void handlers_done(struct handlers *h);

/* The host of a route that is not ignored, with that route chosen. */
struct host *handlers_choose(const struct handlers *h, const struct config_route *route);

#endif
