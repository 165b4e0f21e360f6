/* SPDX-License-Identifier: MIT */
/* Decides before a batch is formed whether a handler's messages can be joined: by its declared
 * statements, and by how its last batches have ended.
 *
 * This only saves the claims of a batch that would end after its first message.  The rows are right
 * anyway, because join_buffer.c checks each of them. */
#include "host/internal.h"

#include "config/scalar.h"
#include "config/yaml.h"

#include <sys/param.h>

enum { PAUSE_MIN = 16, PAUSE_MAX = 1024 }; /* in messages */

#define DOES_MORE "messages often do more than queue a joined INSERT"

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

enum rc joinable_examine(struct host *h, bool wants_joins, struct err *err)
{
	if (ask_about_declared(h, err) != RC_OK)
		return err->rc;
	const char *why = host_why_not_joined(h, h->plugin->route);
	if (why != NULL && wants_joins)
		joined_log_obstacle(why);
	return RC_OK;
}

/* A batch that ends early gives up the claims of the later messages, and the rest of the frame.  If
 * too few joined messages have made up for that, the plugin's next messages run as a series.  The
 * pause grows while that repeats. */
static void pause_joins(struct plugin *p)
{
	p->join_pause = p->n_joinable >= JOINS_PAY_FROM
		? 0
		: MIN(MAX(4 * p->join_pause, PAUSE_MIN), PAUSE_MAX);
	p->join_pause_left = p->join_pause;
	p->n_joinable = 0;
	if (p->join_pause != 0)
		joined_log_obstacle(DOES_MORE);
}

/* Messages with outside calls have no series to fall back on. */
void joinable_note_run(struct host *h, size_t n_run, bool is_over)
{
	struct plugin *last = h->plugin;
	if (!h->calls.how.only_joins) {
		last->join_pause_left -= last->join_pause_left != 0;
		return;
	}
	for (size_t i = 0; i < n_run - is_over; i++)
		h->plugins[route_of(h, i)->plugin]->n_joinable++;
	if (is_over && n_run < h->calls.n && !last->traits.has_perform)
		pause_joins(last);
}

/* A statement that the server was not asked about gets its chance. */
static const char *obstacle_of(const struct cached_text *statement)
{
	if (statement == NULL || statement->joined.is_timeless ||
		(statement->is_insert && statement->joined.asked_ms == 0))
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
	if (p->join_pause_left != 0)
		return DOES_MORE;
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
