/* SPDX-License-Identifier: MIT */
/* Lets a test send a statement by db_queue or db_exec in the place of a handler. */
#ifndef INBOXD_TESTS_AS_HANDLER_H
#define INBOXD_TESTS_AS_HANDLER_H

#include "base/buf.h"
#include "db/db.h"

/* The result runs with the handler's search path and role.  It is valid until the next call. */
static inline const char *as_handler(const char *sql)
{
	static struct buf text;
	buf_clear(&text);
	buf_addf(&text, DB_QUALIFIED "%s", sql);
	return buf_str(&text);
}

#endif
