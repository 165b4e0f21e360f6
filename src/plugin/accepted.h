/* SPDX-License-Identifier: MIT */
/* Lists the builds that a consumer has run, in the file CONSUMER.accepted of the daemon's store. */
#ifndef INBOXD_PLUGIN_ACCEPTED_H
#define INBOXD_PLUGIN_ACCEPTED_H

#include "plugin/build.h"

enum { ACCEPTED_KEPT = 10 }; /* So many builds are kept for each handler of a consumer. */

struct accepted_build {
	char handler[256], version[64];
	struct build_id id;
	uint64_t at_s; /* Holds the Unix time at which it was accepted. */
	/* A rollback has chosen it instead of the newest one, or has gone back from it. */
	enum accepted_mark { MARK_NONE, MARK_CHOSEN, MARK_WITHDRAWN } mark;
};

/* The newest build comes first.  The list begins as {0}. */
struct accepted {
	struct accepted_build *all;
	size_t n;
};
void accepted_done(struct accepted *a);

static inline void auto_accepted(struct accepted *a)
{
	accepted_done(a);
}

/* Returns the store in a state directory.  The caller frees it. */
char *accepted_store(const char *state_directory);

/* A missing file is an empty list, and so is a store that is NULL. */
struct accepted accepted_read(const char *store, const char *consumer);
/* If the consumer is new to a handler, this adds the builds that another one has run, with their
 * marks.  Returns whether there were any. */
bool accepted_inherit(struct accepted *a, const char *store, const char *handler);
/* Replaces the file, and removes the builds that no consumer lists any more. */
enum rc accepted_write(const struct accepted *a, const char *store, const char *consumer,
	struct err *err) MUST_CHECK;
void accepted_clean(const char *store);

/* These return a handler's build, or NULL: the newest one, the one that ran last, the one before
 * that which is not withdrawn, and the only one with this version or id. */
const struct accepted_build *accepted_newest(const struct accepted *a, const char *handler);
const struct accepted_build *accepted_current(const struct accepted *a, const char *handler);
const struct accepted_build *accepted_previous(const struct accepted *a, const char *handler);
const struct accepted_build *accepted_find(
	const struct accepted *a, const char *handler, const char *name);

/* Makes a build the newest one of its handler, and ends a rollback.  Returns whether that is news.
 */
bool accepted_add(struct accepted *a, const struct accepted_build *b);
void accepted_choose(struct accepted *a, const char *handler, const char *id);

#endif
