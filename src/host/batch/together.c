/* SPDX-License-Identifier: MIT */
/* Has all rules on which messages run together: in one transaction, in one series, and in one
 * frame. Other files only choose how many do, within these rules. */
#include "host/batch/together.h"

#include "base/clock.h"
#include "config/scalar.h"
#include "config/yaml.h"
#include "host/internal.h"

/* ---- joined INSERTs -------------------------------------------------------------------------- */

/* These functions only save the claims of a batch that would end after its first message.  The rows
 * are right anyway, because join_buffer.c checks each of them. */

/* Returns whether the handler sql executes its only statement at once, and does not queue it. */
static bool waits_for_result(const struct config_route *route)
{
	const struct yaml_node *result = yaml_find(route->options, "result");
	const struct yaml_node *list = yaml_find(route->options, "statements");
	const struct yaml_node *outcome =
		list != NULL && list->n != 0 ? yaml_find(list->items[0], "on_no_rows") : NULL;
	bool is_on;
	if (outcome == NULL)
		outcome = yaml_find(route->options, "on_no_rows");
	return route->consumer->dedup == DEDUP_OWN_KEY ||
		(result != NULL && result->kind == NODE_SCALAR &&
			scalar_boolean(result->text, &is_on) && is_on) ||
		(outcome != NULL && !bytes_match(bytes_str(outcome->text), "done"));
}

/* The handler sql runs all its statements for each message.  A plugin may choose among them. */
static const char *why_never_joined(const struct plugin *p)
{
	if (strcmp(p->route->handler, "sql") != 0)
		return NULL;
	if (waits_for_result(p->route))
		return "the handler needs the statement's result";
	return p->time_use.declared.n != 1 ? "there are several statements" : NULL;
}

static struct cached_text *find_statement(const struct host *h, const char *sql)
{
	struct cached_text *cached;
	HASH_FIND_STR(h->cache.statements, sql, cached);
	return cached;
}

/* A check also asks for a plugin without the flag, to say whether the flag would help. */
static enum rc ask_about_declared(struct host *h, struct err *err)
{
	struct plugin *p = h->plugin;
	const struct string_list *declared = &p->time_use.declared;
	p->why_not_joined = why_never_joined(p);
	if (p->why_not_joined != NULL ||
		((p->handler->flags & INBOXD_JOIN_INSERTS) == 0 && !db_is_check(h->db)))
		return RC_OK;
	for (size_t i = 0; i < declared->n; i++) {
		struct cached_text *cached = find_statement(h, declared->items[i]);
		if (cached == NULL || !cached->is_insert ||
			joined_ask(&cached->joined, h->db, cached->text, err) == RC_OK)
			continue;
		joined_done(&cached->joined); /* The first message will ask again. */
		if (err->rc == RC_UNAVAILABLE)
			return err->rc;
	}
	return RC_OK;
}

enum rc together_examine(struct host *h, struct err *err)
{
	if (ask_about_declared(h, err) != RC_OK)
		return err->rc;
	const char *why = host_why_not_joined(h, h->plugin->route);
	if (why != NULL && host_sharing_allowed(h, h->plugin->route, true) == SHARING_JOINS)
		joined_log_obstacle(why);
	return RC_OK;
}

/* A statement that the server is to be asked about gets its chance. */
static const char *obstacle_of(const struct cached_text *statement)
{
	if (statement == NULL || statement->joined.is_timeless ||
		(statement->is_insert && joined_is_due(&statement->joined, clock_ms())))
		return NULL;
	if (!statement->joined.is_plain)
		return "the statement is no plain INSERT";
	return statement->joined.many == NULL ? "the table or its types allow no joined INSERT"
					      : JOIN_USES_TIME;
}

const char *host_why_not_joined(const struct host *h, const struct config_route *route)
{
	const struct plugin *p = h->plugins[route->plugin];
	const struct string_list *declared = &p->time_use.declared;
	const char *obstacle = NULL;
	if (p->why_not_joined != NULL)
		return p->why_not_joined;
	for (size_t i = 0; i < declared->n; i++)
		if ((obstacle = obstacle_of(find_statement(h, declared->items[i]))) == NULL)
			return NULL;
	return declared->n > 1 ? "no declared statement is a joined INSERT without now()"
			       : obstacle;
}

bool host_has_declared(const struct host *h, const struct config_route *route)
{
	return h->plugins[route->plugin]->time_use.declared.n != 0;
}

/* ---- a transaction --------------------------------------------------------------------------- */

/* Apart from its time and id, the messages of a transaction get the results that they would get
 * alone, and keep nobody waiting. */

const char *host_why_alone(const struct host *h)
{
	if (h->traits->holds_transaction)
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
	const struct handler_traits *traits = traits_of_route(h, route);
	if (route->batch_max == 1 || (traits->has_perform && !follows_calls) ||
		(traits->uses_conn && !traits->holds_transaction) ||
		host_isolation(h) != DB_READ_COMMITTED)
		return SHARING_NONE;
	if (route->batch_asked != 0 ||
		(traits->has_batch && (p->handler->flags & INBOXD_BATCH_IF_ASKED) == 0))
		return SHARING_ALL;
	return (p->handler->flags & INBOXD_JOIN_INSERTS) != 0 &&
			(!traits->uses_conn || traits->has_perform)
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

bool host_could_batch(const struct host *h, const struct config_route *route)
{
	const struct handler_traits *traits = traits_of_route(h, route);
	return route->batch_asked == 0 && route->commit != COMMIT_REAL && !traits->has_perform &&
		traits->uses_conn == traits->holds_transaction &&
		host_isolation(h) == DB_READ_COMMITTED && host_why_alone(h) == NULL &&
		host_sharing(h, route, false) == SHARING_NONE;
}

bool together_is_one_call(const struct host *h)
{
	const struct host_try *how = &h->calls.how;
	return h->calls.n > 1 && h->traits->has_batch && !how->is_one_by_one && !how->is_mixed &&
		!how->only_joins && (!h->sharing.interleaves || !h->sharing.checks_constraints);
}

/* A message may leave session state that db_queue_clean cannot undo, or do more than SHARING_JOINS
 * lets others follow. */
bool together_is_over(const struct host *h)
{
	return h->use.is_dirty || h->calls.has_ended_batch ||
		(h->calls.how.only_joins && h->use.last_user != SIZE_MAX);
}

/* ---- a series -------------------------------------------------------------------------------- */

/* If a later message crashes the worker, those in front of it are delivered again.  Then each of
 * them must be recognized, and must not have missed a callback. */

bool series_takes_both(
	const struct handlers *all, const struct config_route *a, const struct config_route *b)
{
	const struct host *h = handlers_host(all, a);
	return h == handlers_host(all, b) && a->batch_max == b->batch_max &&
		a->commit == b->commit && a->interrupted == b->interrupted &&
		a->handler_timeout_ms == b->handler_timeout_ms &&
		traits_of_route(h, a)->uses_conn == traits_of_route(h, b)->uses_conn;
}

/* The offset of a stream shows what is committed, unless the program commits by itself. */
static enum series_end end_by_handler(const struct series_facts *f)
{
	const enum dedup dedup = f->consumer->dedup;
	const bool needs_inbox = f->has_real_commits || !f->consumer->stream;
	if (needs_inbox && dedup == DEDUP_INBOX && f->lacks_key)
		return SERIES_NO_KEY;
	if (f->has_real_commits)
		return dedup == DEDUP_INBOX ? SERIES_GOES_ON : SERIES_NO_DEDUP;
	if (f->traits->has_after_commit)
		return SERIES_AFTER_COMMIT;
	if (needs_inbox && (dedup == DEDUP_NONE || dedup == DEDUP_SHADOW))
		return SERIES_NO_DEDUP;
	return f->traits->has_perform ? SERIES_OUTSIDE_CALL : SERIES_GOES_ON;
}

enum series_end series_end_of(const struct series_facts *f)
{
	if (f->has_failed) /* The consumer decides what runs next. */
		return SERIES_FAILED;
	if (f->is_suspended)
		return SERIES_SUSPENDED;
	if (f->has_held_back)
		return SERIES_HELD_BACK;
	if (f->has_returned)
		return SERIES_RETURNED;
	if (f->has_handler_ended)
		return SERIES_HANDLER_ENDED;
	if (f->is_process_changed) /* The next messages run in another worker. */
		return SERIES_PROCESS_CHANGED;
	if (f->is_stopping && f->has_real_commits) /* A killed program may leave half its work. */
		return SERIES_STOPPING;
	if (f->is_late)
		return SERIES_LATE;
	return f->traits != NULL ? end_by_handler(f) : SERIES_GOES_ON;
}

const char *series_end_text(enum series_end end)
{
	static const char *const texts[] = {
		[SERIES_GOES_ON] = "no message is left",
		[SERIES_OUTSIDE_CALL] = "the handler makes outside calls",
		[SERIES_FAILED] = "a message is not done",
		[SERIES_SUSPENDED] = "a message waits for the callback resume",
		[SERIES_NO_KEY] = "a message has no key",
		[SERIES_AFTER_COMMIT] = "the handler has after_commit",
		[SERIES_NO_DEDUP] = "duplicates would run",
		[SERIES_HELD_BACK] = "the handler has called hold_back",
		[SERIES_RETURNED] = "a message has waited for a lock",
		[SERIES_HANDLER_ENDED] = "the handler has called end_batch",
		[SERIES_PROCESS_CHANGED] = "the handler has changed the process",
		[SERIES_STOPPING] = "the consumer is stopping",
		[SERIES_LATE] = "batch.time is over",
	};
	return texts[end];
}

/* ---- a frame --------------------------------------------------------------------------------- */

enum batching frame_batching(
	const struct handlers *all, const struct config_consumer *c, bool is_trial)
{
	bool has_series = false;
	for (size_t i = 0; i < c->n_routes; i++) {
		const struct config_route *route = c->routes[i];
		if (route->is_ignored)
			continue;
		const struct series_facts facts = {.consumer = c,
			.has_real_commits = route->commit == COMMIT_REAL && !is_trial,
			.traits = traits_of_route(handlers_host(all, route), route)};
		if (!facts.has_real_commits &&
			host_sharing(handlers_host(all, route), route, false) != SHARING_NONE)
			return BATCHING_TOGETHER;
		has_series |= series_end_of(&facts) == SERIES_GOES_ON;
	}
	return has_series ? BATCHING_SERIES : BATCHING_NONE;
}
