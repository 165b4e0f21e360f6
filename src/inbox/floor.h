/* SPDX-License-Identifier: MIT */
/* Lets the scans of a table of waiting messages begin behind its deleted rows.
 *
 * While an old snapshot exists, as during pg_dump, PostgreSQL must keep deleted rows, and each scan
 * for the oldest message would visit all of them.  The floor is a time before which a whole scan
 * has found no message.  Other scans begin there: see scan_floor in sql/functions/base/schema.sql.
 *
 * A row may appear below the floor, if its transaction commits late.  It is only found later,
 * because the whole scan is repeated.  In the outbox that would change the order, so its floor
 * waits for such transactions.  Without an old snapshot there is no floor. */
#ifndef INBOXD_INBOX_FLOOR_H
#define INBOXD_INBOX_FLOOR_H

#include <stdbool.h>
#include <stdint.h>

/* Gives the floor to the rest of a transaction. */
#define FLOOR_SET_SQL(at_ms) "pg_catalog.set_config('inboxd.floor', " at_ms ", true)"

/* Begins as {0}. */
struct floor {
	int64_t at_ms;     /* Holds the floor as the server's Unix time; 0: there is none. */
	uint64_t until_ms; /* The whole scan is repeated then, by clock_ms. */
	int64_t cost;      /* Counts the rows that the whole scan has visited. */
	int64_t wasted;    /* Counts those that other scans have visited in vain since. */
};

/* Notes that a scan has visited so many rows in vain. */
void floor_note(struct floor *f, int64_t visited);
/* Returns whether it is time for a whole scan. */
bool floor_is_due(const struct floor *f, uint64_t now_ms);
/* Takes the result of a whole scan. */
void floor_set(struct floor *f, int64_t at_ms, int64_t visited, uint64_t now_ms);

#endif
