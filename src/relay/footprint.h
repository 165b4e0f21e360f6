/* SPDX-License-Identifier: MIT */
/* Which tables the open transactions of a program have used.  Pure.
 *
 * In one session no transaction waits for the locks of another, and each sees what the others have
 * written.  So two that are open at once must keep to different tables.  The server counts scans
 * and written rows for each table, and the differences tell what a statement has touched. */
#ifndef INBOXD_RELAY_FOOTPRINT_H
#define INBOXD_RELAY_FOOTPRINT_H

#include "base/buf.h"

enum touch {
	TOUCH_READ = 1,
	TOUCH_WROTE = 2,
	TOUCH_LOCKED = 4, /* rows, perhaps */
	TOUCH_SHARED = 8, /* the same, by the check of a foreign key */
	TOUCH_FAILED = 16 /* in a statement that failed */
};

/* A table, as the server reports it or as a transaction has used it. */
struct table_use {
	uint32_t oid;
	uint64_t scans, writes;
	bool has_write_lock, has_row_lock; /* of the session, on the table */
	bool has_deferrable;               /* constraints or triggers */
	unsigned touches;
};

struct footprint {
	struct table_use *tables; /* owned; by oid */
	size_t n;
};

void footprint_done(struct footprint *f);

/* `counters` has what the server reported last.  Replaces that for one table, and returns what was
 * done to it in between.  may_lock: by statements that may lock rows. */
unsigned footprint_count(struct footprint *counters, const struct table_use *now, bool may_lock);
void footprint_add(struct footprint *f, uint32_t oid, unsigned touches);
/* Whether these touches may have had another result if the transaction of f had a session of its
 * own. */
bool footprint_conflicts(const struct footprint *f, uint32_t oid, unsigned touches);

/* Appends the OIDs as an array. */
void footprint_add_oids(struct buf *text, const struct footprint *f);

#endif
