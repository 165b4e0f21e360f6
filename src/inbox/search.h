/* SPDX-License-Identifier: MIT */
/* Reads the stored messages that a selection may match, for inboxctl and the web UI.  The database
 * cannot unpack a body or evaluate a source, so the selection gets the ids of the matches. */
#ifndef INBOXD_INBOX_SEARCH_H
#define INBOXD_INBOX_SEARCH_H

#include "db/db.h"

struct search_limits {
	uint32_t statement_ms;
	uint32_t total_ms;  /* 0 means no limit. */
	uint64_t max_bytes; /* A larger body is not read, before or after it is unpacked. */
	uint64_t most;      /* So many matches of a text in the history are enough; 0 means all. */
};

struct search_report {
	/* Has the JSON that sql/functions/commands/search.sql describes, with the matches. */
	struct buf selection;
	uint64_t digest; /* Is a hash of the matches, or 0 if there are none. */
	uint64_t n_unread;
	struct buf unread; /* Names the first of those, as in "history 7, parked 2". */
};

/* Works in a transaction of its own, which may be left in a failed state after an error.  *ret must
 * be zeroed, and needs auto_search. */
enum rc search_read(struct db_conn *db, const char *selection, struct search_limits limits,
	struct search_report *ret, struct err *err) MUST_CHECK;

static inline void auto_search(struct search_report *r)
{
	buf_done(&r->selection);
	buf_done(&r->unread);
}

#endif
