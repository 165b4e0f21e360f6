/* SPDX-License-Identifier: MIT */
/* Decides which messages share a transaction.  Apart from its time and id, they get the results
 * that they would get alone, and keep nobody waiting.
 *
 * A handler may ask for joined INSERTs instead of batches: see SHARING_JOINS.
 *
 * Deferred constraints are checked whenever the session passes from one message to the next.  If
 * a deferred trigger sets off deferred work there, the batch is given up.
 *
 * A handler that holds the transaction checks its constraints itself. */
#include "base/clock.h"
#include "base/fd.h"
#include "host/internal.h"

enum { CHAINED_ALONE_MS = 60000 };

const char *host_why_alone(const struct host *h)
{
	if (h->plugin->traits.holds_transaction)
		return NULL;
	if (db_catalog(h->db)->is_ambiguous)
		return "a constraint that is DEFERRABLE INITIALLY IMMEDIATE has the name of one "
		       "that is INITIALLY DEFERRED, or lies in a schema that the role may not use";
	if (h->sharing.alone_until_ms != 0 && clock_ms() < h->sharing.alone_until_ms)
		return "a deferred trigger has written to a table with deferred triggers or "
		       "constraints, which only a commit runs in the right order";
	return NULL;
}

enum sharing_rule host_sharing_allowed(
	const struct host *h, const struct config_route *route, bool follows_calls)
{
	const struct plugin *p = h->plugins[route->plugin];
	if (route->batch_max == 1 || (p->traits.has_perform && !follows_calls) ||
		(p->traits.uses_conn && !p->traits.holds_transaction) ||
		host_isolation(h) != DB_READ_COMMITTED)
		return SHARING_NONE;
	if (route->batch_asked != 0 ||
		(p->traits.has_batch && (p->handler->flags & INBOXD_BATCH_IF_ASKED) == 0))
		return SHARING_ALL;
	return (p->handler->flags & INBOXD_JOIN_INSERTS) != 0 &&
			(!p->traits.uses_conn || p->traits.has_perform)
		? SHARING_JOINS
		: SHARING_NONE;
}

enum sharing_rule host_sharing(
	const struct host *h, const struct config_route *route, bool follows_calls)
{
	const enum sharing_rule allowed = host_sharing_allowed(h, route, follows_calls);
	if (allowed == SHARING_NONE || h->db == NULL || host_why_alone(h) != NULL)
		return SHARING_NONE;
	return allowed == SHARING_ALL || host_why_not_joined(h, route) == NULL ? allowed
									       : SHARING_NONE;
}

enum sharing_hint host_hint(const struct host *h, const struct config_route *route)
{
	const struct plugin *p = h->plugins[route->plugin];
	if (route->batch_asked != 0 || route->commit == COMMIT_REAL || p->traits.has_perform ||
		p->traits.uses_conn != p->traits.holds_transaction ||
		host_isolation(h) != DB_READ_COMMITTED || host_why_alone(h) != NULL ||
		host_sharing(h, route, false) != SHARING_NONE)
		return HINT_NONE;
	return p->n_joinable >= JOINS_PAY_FROM && (p->handler->flags & INBOXD_JOIN_INSERTS) == 0
		? HINT_JOIN_INSERTS
		: HINT_BATCH_MAX;
}

void sharing_begin(struct host *h)
{
	struct sharing *s = &h->sharing;
	*s = (struct sharing){.interleaves = s->interleaves,
		.alone_until_ms = s->alone_until_ms,
		.is_on = h->calls.n > 1 && !h->plugin->traits.holds_transaction};
	s->checks_constraints = s->is_on && db_catalog(h->db)->has_deferrable;
}

/* In a batch even NOWAIT may fail only because another batch holds its locks for so long. */
bool host_has_given_up(const struct host *h, const struct err *err)
{
	return db_error_cause(err->sqlstate) == DB_CAUSE_CHAINED_TRIGGER ||
		(h->calls.n > 1 && !err->is_raised && db_error_is_lock_timeout(err->sqlstate));
}

/* ---- deferred constraints -------------------------------------------------------------------- */

bool sharing_note_use(struct host *h, size_t index, size_t owner)
{
	struct sharing *s = &h->sharing;
	if (h->sharing.is_one_user)
		return true;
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
	if (!s->has_unchecked || h->sharing.is_one_user)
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

bool sharing_allows_batch(const struct host *h)
{
	return !h->calls.how.only_joins &&
		(!h->sharing.interleaves || !h->sharing.checks_constraints);
}
