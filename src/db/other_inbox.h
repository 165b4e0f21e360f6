/* SPDX-License-Identifier: MIT */
/* Notices an inbox in another schema than the one that a program is about to use.  That inbox may
 * have the keys, so that copies would run again.  The user must then name the schema. */
#ifndef INBOXD_DB_OTHER_INBOX_H
#define INBOXD_DB_OTHER_INBOX_H

#include "db/db.h"

/* Is for a login that names no schema.  Returns RC_FATAL if the schema inboxd, which was the
 * default of the first release, has an inbox.  It needs no privileges. */
enum rc db_check_default_schema(struct db_conn *c, struct err *err) MUST_CHECK;

/* Does the same check as a statement of a script. */
extern const char db_check_default_schema_sql[];

/* Returns RC_FATAL, and asks for --schema, if the role may use an inbox in another schema than the
 * session's.  With only_if_new, it does so only if the session's schema has no inbox. */
enum rc db_check_only_inbox(struct db_conn *c, bool only_if_new, struct err *err) MUST_CHECK;

#endif
