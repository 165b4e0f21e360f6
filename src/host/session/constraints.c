/* SPDX-License-Identifier: MIT */
/* Checks deferred constraints whenever the session passes from one message of a batch to the next.
 * If a deferred trigger sets off deferred work there, the batch is given up.
 *
 * A handler that holds the transaction checks its constraints itself. */
#include "base/clock.h"
#include "base/fd.h"
#include "host/internal.h"

enum { CHAINED_ALONE_MS = 60000 };

void sharing_begin(struct host *h)
{
	struct sharing *s = &h->sharing;
	*s = (struct sharing){.interleaves = s->interleaves,
		.alone_until_ms = s->alone_until_ms,
		.is_on = h->calls.n > 1 && !h->traits->holds_transaction};
	s->checks_constraints = s->is_on && db_catalog(h->db)->has_deferrable;
}

/* In a batch even NOWAIT may fail only because another batch holds its locks for so long. */
bool host_has_given_up(const struct host *h, const struct err *err)
{
	return db_error_cause(err->sqlstate) == DB_CAUSE_CHAINED_TRIGGER ||
		(h->calls.n > 1 && !err->is_raised && db_error_is_lock_timeout(err->sqlstate));
}

bool sharing_note_use(struct host *h, size_t index, size_t owner)
{
	struct sharing *s = &h->sharing;
	/* A statement of the batch as a whole may belong to the work of any message. */
	bool is_back = index == h->calls.n ? s->checked_below != 0 : index < s->checked_below;
	s->interleaves = s->interleaves || is_back;
	s->has_unchecked = true;
	s->unchecked = owner;
	s->used_below = index < s->used_below ? s->used_below : index + 1;
	return !is_back;
}

bool sharing_queue_check(struct host *h)
{
	struct sharing *s = &h->sharing;
	if (!s->has_unchecked)
		return false;
	s->has_unchecked = false;
	s->checked_below = s->used_below;
	db_queue_check_constraints(h->db);
	return true;
}

void sharing_note_error(struct sharing *s, const struct err *err)
{
	if (db_error_cause(err->sqlstate) == DB_CAUSE_CHAINED_TRIGGER)
		s->alone_until_ms = clock_ms() + CHAINED_ALONE_MS;
}
