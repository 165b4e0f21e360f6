/* SPDX-License-Identifier: MIT */
/* Decides which messages share a transaction.  Apart from its time and id, they get the results
 * that they would get alone, and keep nobody waiting.
 *
 * A handler may ask for joined INSERTs instead of batches: see SHARING_JOINS.
 *
 * Deferred constraints are checked whenever the session passes from one message to the next.  If
 * a deferred trigger sets off deferred work there, the batch is given up.
 *
 * A wait for a lock is short, because the transaction holds the rows of other messages meanwhile.
 * Then the transaction fails, and the message waits alone.  No code may catch that error, or the
 * message would have another result than in a transaction of its own.
 *
 * A handler that holds the transaction does all this itself: see short_wait. */
#include "base/catalog.h"
#include "base/clock.h"
#include "base/fd.h"
#include "host/internal.h"

enum { CHAINED_ALONE_MS = 60000 };

static enum db_catching catching_of(const struct host *h)
{
	enum db_catching by_functions = db_catalog(h->db)->catching;
	return by_functions > h->sharing.catching ? by_functions : h->sharing.catching;
}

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
	if (catching_of(h) == DB_CATCHES_ALL)
		return "a function or a DO block may catch query_canceled, so a lock wait cannot "
		       "be cancelled";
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
	return p->has_only_inserted && (p->handler->flags & INBOXD_JOIN_INSERTS) == 0
		? HINT_JOIN_INSERTS
		: HINT_BATCH_MAX;
}

void sharing_begin(struct host *h)
{
	static const enum db_wait waits[] = {[DB_CATCHES_NOTHING] = DB_WAIT_SHORT,
		[DB_CATCHES_LOCK] = DB_WAIT_SHORT_STATEMENT,
		[DB_CATCHES_ALL] = DB_WAIT_FULL};
	struct sharing *s = &h->sharing;
	*s = (struct sharing){.catching = s->catching,
		.interleaves = s->interleaves,
		.alone_until_ms = s->alone_until_ms,
		.is_on = h->calls.n > 1 && !h->plugin->traits.holds_transaction};
	if (!s->is_on)
		return;
	s->checks_constraints = db_catalog(h->db)->has_deferrable;
	s->wait = waits[catching_of(h)];
}

/* ---- lock waits ------------------------------------------------------------------------------ */

/* Returns whether sql contains one of the words, which are separated by "|".  Case is ignored. */
static bool has_any(const char *sql, const char *words)
{
	for (size_t n; *words != '\0'; words += n + (words[n] == '|')) {
		n = strcspn(words, "|");
		AUTO(free) char *word = xstrndup(words, n);
		if (strcasestr(sql, word) != NULL)
			return true;
	}
	return false;
}

/* The code in a statement may be quoted or escaped, unlike the sources that catalog_facts reads.
 * So a word counts wherever it stands, and any exception handler may catch lock_timeout. */
static enum db_catching catching_in(const char *sql)
{
	const char *exception = strcasestr(sql, "exception");
	const char *when = exception != NULL ? strcasestr(exception, "when") : NULL;
	if (has_any(sql, "plpython|plperl|pltcl|plv8|pllua") ||
		(when != NULL && has_any(when, CATALOG_CANCEL_CONDITIONS)))
		return DB_CATCHES_ALL;
	return when != NULL ? DB_CATCHES_LOCK : DB_CATCHES_NOTHING;
}

enum db_catching sharing_learn(struct host *h, const char *sql, bool has_code)
{
	enum db_catching catching = has_code ? catching_in(sql) : DB_CATCHES_NOTHING;
	if (catching > h->sharing.catching)
		h->sharing.catching = catching;
	return catching;
}

bool sharing_allows(const struct sharing *s, enum db_catching catching)
{
	return s->wait == DB_WAIT_FULL ||
		catching <= (s->wait == DB_WAIT_SHORT ? DB_CATCHES_NOTHING : DB_CATCHES_LOCK);
}

enum db_wait sharing_wait(const struct sharing *s, bool is_joined)
{
	return is_joined && s->wait != DB_WAIT_FULL ? DB_WAIT_SHORT : s->wait;
}

bool host_has_given_up(const struct host *h, const struct err *err)
{
	const struct sharing *s = &h->sharing;
	const bool is_short = s->has_own_wait || (h->db != NULL && db_has_cancelled(h->db));
	return db_error_ends_short_wait(err, is_short ? DB_WAIT_SHORT : s->wait) ||
		db_error_cause(err->sqlstate) == DB_CAUSE_CHAINED_TRIGGER;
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
