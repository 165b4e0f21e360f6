/* SPDX-License-Identifier: MIT */
/* Finds out where a shared flush or a kept statement would change a result. */
#ifndef INBOXD_DB_FASTER_WAYS_H
#define INBOXD_DB_FASTER_WAYS_H

#include "db/db.h"

/* Decides whether the commits of a series share a flush.  *ret is NULL if they do.  Otherwise it is
 * a constant text that continues the words "no shared flush".  The server is asked as often as by
 * db_catalog_refresh.  Outside a transaction, with nothing queued. */
enum rc db_why_no_shared_flush(struct db_conn *c, const struct config_consumer *consumer,
	const char **ret, struct err *err) MUST_CHECK;

/* Appends a text that names the functions of the database which are wrongly declared IMMUTABLE, if
 * there are any.  A handler whose statements reach one of them has no kept statements. */
enum rc db_find_false_immutables(struct db_conn *c, struct buf *out, struct err *err) MUST_CHECK;

#endif
