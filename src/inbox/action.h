/* SPDX-License-Identifier: MIT */
/* Transactions of operators, for inboxctl and the page. */
#ifndef INBOXD_INBOX_ACTION_H
#define INBOXD_INBOX_ACTION_H

#include "inbox/array.h"

/* Runs a statement, with the schema in place of "@", in a transaction of its own, and commits.  The
 * table `action` gets the person's name.  *ret: rows as text, freed by the caller also after an
 * error.  limit_ms 0 leaves the session's statement_timeout. */
enum rc action_run(struct db_conn *db, const char *person, uint32_t limit_ms, const char *sql,
	size_t n, const struct db_value *args, struct db_result **ret, struct err *err) MUST_CHECK;

#endif
