/* SPDX-License-Identifier: MIT */
/* Joins the same plain INSERT of several messages into one statement, where that changes nothing.
 */
#ifndef INBOXD_HOST_JOIN_H
#define INBOXD_HOST_JOIN_H

#include "base/arena.h"
#include "db/db.h"

/* What the server has said about one statement.  Begins as {0}. */
struct joined {
	char *many;          /* owned; it takes an array for each parameter.  NULL: there is none */
	struct buf types;    /* uint32_t for each parameter */
	bool is_plain;       /* The text allows a join, whatever its table is. */
	bool uses_sequences; /* The INSERT may leave a value for lastval(). */
	bool is_timeless;    /* It is joined, and uses neither time nor id of the transaction. */
	uint64_t asked_ms;   /* 0: never */
};

/* Asks anew.  It takes two round trips, and nothing may be queued. */
enum rc joined_ask(
	struct joined *j, struct db_conn *db, const char *sql, struct err *err) MUST_CHECK;
void joined_done(struct joined *j);
/* Logs the debug event not_joined. */
void joined_log_obstacle(const char *reason);
#define JOIN_USES_TIME "the table may use now() or the transaction's id"

/* Returns whether the server must be asked: it never was, or an obstacle may be gone by now. */
bool joined_is_due(const struct joined *j, uint64_t now_ms);

/* The parameters of one execution. */
struct join_row {
	size_t owner; /* the caller's */
	uint32_t n;
	const struct db_value *values;
	bool is_converted; /* The values are right only for the types of the joined statement. */
};

enum { JOIN_MOST_BYTES = 1 << 20 }; /* of the values of one statement */

/* Rows in their order.  Begins as {0}. */
struct join_rows {
	struct join_row *items; /* owned */
	size_t n, cap;
	size_t size; /* of all values */
	struct arena copies;
};

/* Adds a copy.  False: the statement would become too large. */
bool join_rows_add(struct join_rows *rows, struct join_row row);
void join_rows_clear(struct join_rows *rows);
void join_rows_done(struct join_rows *rows);

/* Whether the joined statement would read these n rows as the handler's statement does. */
bool joined_takes(const struct joined *j, const struct join_row *rows, size_t n);
/* Returns whether the row can be joined, and is the same in every transaction. */
bool joined_is_timeless(const struct joined *j, const struct join_row *row);
/* Queues one statement for n rows. */
enum rc joined_queue(const struct joined *j, struct db_conn *db, const struct join_row *rows,
	size_t n, struct err *err) MUST_CHECK;

#endif
