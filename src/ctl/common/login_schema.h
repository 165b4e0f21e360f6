/* SPDX-License-Identifier: MIT */
/* Chooses the inbox for --conninfo when only the configuration file names a schema.
 *
 * Up to 0.3.0 such a command used the default schema, and since 0.4.0 the configured one.  A script
 * may have its keys in either, so the database is asked. */
#ifndef INBOXD_CTL_COMMON_LOGIN_SCHEMA_H
#define INBOXD_CTL_COMMON_LOGIN_SCHEMA_H

#include "db/migrate.h"

/* Says what a command works on. */
struct login_subject {
	const char *consumer; /* NULL: the command names none. */
	const char *key;      /* Holds the key of a job, or NULL. */
	bool is_migration;
	const struct migrate_grant *grants;
	size_t n_grants;
};

struct login_schema {
	const char *name;  /* This is login->schema, or a static string. */
	const char *other; /* Names the other schema if the user may have meant it, or is NULL. */
};

/* Asks in a session of its own, and commits nothing.  login->schema is the configured schema.
 * Returns RC_FATAL if the user must decide. */
enum rc login_schema_choose(const struct config_database *login, struct login_subject subject,
	struct login_schema *ret, struct err *err) MUST_CHECK;

/* For a configuration that cannot be loaded: appends the name of an inbox that it may mean instead
 * of the default one, because that inbox knows the consumer.  Appends nothing if there is none. */
enum rc login_schema_find_other(const struct config_database *login, const char *consumer,
	struct buf *out, struct err *err) MUST_CHECK;

#endif
