/* SPDX-License-Identifier: MIT */
/* Reads the routes of a consumer, after all its other options have been read and checked. */
#include "base/fd.h"
#include "config/read.h"
#include "config/route.h"

#include <stdlib.h>
#include <sys/param.h>

static bool is_ignore(const struct yaml_node *node)
{
	return node != NULL && node->kind == NODE_SCALAR &&
		strcasecmp(node->text, ROUTE_IGNORE) == 0;
}

/* ---- one route ------------------------------------------------------------------------------- */

/* A route inherits the consumer's `options`, unless the consumer names a different handler. */
static void complete_handler(
	struct reading *r, const struct config_consumer *c, struct config_route *route)
{
	const struct level *at = &route->origin->level;
	if (route->handler == NULL) {
		refuse_if(r, at, yaml_find(at->own, "handler") == NULL, "handler",
			"is missing\nname the route's handler, or write " ROUTE_IGNORE
			" in place of its options");
		return;
	}
	if (c->defaults.options != NULL &&
		(c->defaults.handler == NULL || strcmp(c->defaults.handler, route->handler) == 0))
		yaml_merge(r->pool, route->options, c->defaults.options);
	complete_options(route);
	route->batch_max = MIN(usual_batch_max(route), c->defaults.batch_max);
	refuse_if(r, at, route->batch_asked > c->defaults.batch_max, "batch.max",
		"is more than the consumer's, which is %u\nraise the consumer's value, too",
		c->defaults.batch_max);
}

static bool runs_program(const struct config_route *route)
{
	return !route->is_ignored && route->handler != NULL && strcmp(route->handler, "exec") == 0;
}

/* A program with `outside` or `concurrency` is guarded by its lease, and has no real commits.  The
 * choice is stored as a value, because most roles do not get the options of handlers. */
static void choose_commit(struct reading *r, struct config_consumer *c, struct config_route *route)
{
	const struct level *at = &route->origin->level;
	const struct yaml_node *outside = yaml_find(route->options, "outside");
	bool is_outside = false;
	if (outside != NULL && outside->kind == NODE_SCALAR)
		(void)scalar_boolean(outside->text, &is_outside);
	const bool is_real = !config_is_concurrent(c) && !is_outside;
	if (level_find(at, "commit") != NULL || level_find(&c->origin->level, "commit") != NULL)
		return;
	refuse_if(r, at,
		is_real &&
			(c->dedup != DEDUP_INBOX ||
				route->key.on_missing == ON_MISSING_KEY_PROCESS),
		"commit",
		"is missing: without `dedup: inbox` and a key, a program's commits cannot be "
		"recorded\nwrite `commit: at_end` to undo them after a failure, or `commit: real` "
		"if a retry may repeat them");
	const char *word = is_real ? "real" : "at_end";
	if (route == &c->defaults)
		read_computed(r, SECTION_CONSUMER, c, "commit", word);
	else
		read_computed(r, SECTION_ROUTE, route, "commit", word);
}

/* Other handlers than exec ignore a `commit` that they inherit, and refuse one of their own. */
static void check_commit(struct reading *r, struct config_consumer *c, struct config_route *route)
{
	const struct level *at = &route->origin->level;
	if (runs_program(route))
		choose_commit(r, c, route);
	if (route->commit != COMMIT_REAL)
		return;
	if (!runs_program(route)) {
		refuse_if(r, at, yaml_find(at->own, "commit") != NULL, "commit",
			"can be real only for the handler exec\nremove it");
		route->commit = COMMIT_AT_END;
		return;
	}
	c->has_real_commits = true;
	refuse_if(r, at, config_is_concurrent(c), "commit",
		"cannot be real with concurrency\nuse `workers`, or a separate consumer");
}

static void add_headers(struct reading *r, const struct source *s, struct string_list *names)
{
	for (size_t i = 0; i < s->n_choices; i++)
		add_headers(r, &s->choices[i], names);
	if (s->type.takes != TAKES_HEADER)
		return;
	char **items = arena_alloc(&r->pool->memory, (names->n + 1) * sizeof *items);
	for (size_t i = 0; i < names->n; i++)
		items[i] = names->items[i];
	items[names->n++] = arena_printf(&r->pool->memory, "%s", s->argument);
	names->items = items;
}

/* The headers that the handler sql reads may say who is asking, so the reply depends on them. */
static void find_caller_headers(
	struct reading *r, const struct yaml_node *node, struct string_list *names)
{
	struct source s;
	struct err ignored;
	for (size_t i = 0; i < node->n; i++)
		find_caller_headers(r, node->items[i], names);
	if (node->kind == NODE_SCALAR && source_parse(node->text, &s, &ignored) == RC_OK) {
		add_headers(r, &s, names);
		source_done(&s);
	}
}

static void complete_labels(struct reading *r, struct config_route *route)
{
	if (route->consumer->reply && route->options != NULL && route->handler != NULL &&
		strcmp(route->handler, "sql") == 0)
		find_caller_headers(r, route->options, &route->caller_headers);
}

static struct config_route *read_route(struct reading *r, struct config_consumer *c,
	const struct yaml_node *name, struct yaml_node *node)
{
	struct config_route *route = arena_alloc(&r->pool->memory, sizeof *route);
	*route = c->defaults;
	route->name = name->text;
	/* Each route compiles and owns its rules, even those that it inherits. */
	route->key = (struct key_rule){.on_missing = c->defaults.key.on_missing};
	route->fingerprint = (struct key_rule){0};
	route->not_before = route->not_after = (struct source){0};
	struct level at = {is_ignore(node) ? NULL : node, NULL, name->place};
	route->is_ignored = is_ignore(node) || is_ignore(yaml_find(node, "handler"));
	const bool is_wrong = at.own != NULL && node->kind == NODE_SCALAR && !node->is_broken;
	if (is_wrong) {
		read_error(r, node->place,
			"must be " ROUTE_IGNORE ", or a map of options\n"
			"as in {handler: sql, options: {statement: …}}");
		at.own = NULL;
	}
	if (yaml_at(at.own, "on_failure.statement", '.', NULL) != NULL)
		route->on_failure.parameters = (struct string_list){0};
	read_origin(r, SECTION_ROUTE, name->text, &at, route);
	if (!route->is_ignored && !is_wrong)
		complete_handler(r, c, route);
	check_route_rules(r, c, route);
	check_commit(r, c, route);
	complete_labels(r, route);
	check_debounce(r, route);
	const bool has_timeout = yaml_find(at.own, "handler_timeout") != NULL;
	refuse_if(r, &at, has_timeout && config_is_concurrent(c), "handler_timeout",
		"cannot be set for a route with concurrency, because a late call ends all calls of "
		"its worker\nuse the option timeout of http, or a separate consumer");
	if (has_timeout)
		check_handler_timeout(r, c, route);
	if (has_timeout || yaml_find(at.own, "retry") != NULL)
		check_keep(r, route);
	if (yaml_find(at.own, "on_missing_key") != NULL)
		check_call_keys(r, route);
	if (yaml_find(at.own, "key") != NULL)
		route->key.scope = name->text;
	route->fingerprint.kind = &c->route;
	static const char *const rules[] = {"key", "on_missing_key", "fingerprint"};
	for (size_t i = 0; c->other_entries != NULL && i < sizeof rules / sizeof rules[0]; i++)
		refuse_if(r, &at, yaml_find(at.own, rules[i]) != NULL, rules[i],
			"cannot be set in a consumer that shares its identity\nuse the consumer's "
			"value");
	return route;
}

/* ---- all routes ------------------------------------------------------------------------------ */

static int by_precedence(const void *a, const void *b, void *source)
{
	return route_compare((*(struct config_route *const *)a)->name,
		(*(struct config_route *const *)b)->name, source_has(source, SOURCE_IS_TOPIC));
}

/* Only the bundled handlers are known not to keep their options in static variables. */
static bool can_be_shared(const char *handler)
{
	return strcmp(handler, "sql") == 0 || strcmp(handler, "exec") == 0 ||
		strcmp(handler, "http") == 0;
}

/* A handler does not know the file that names a directory. */
static void locate_directory(struct reading *r, const struct config_route *route)
{
	struct yaml_node *node = yaml_find(route->options, "directory");
	if (route->handler != NULL && strcmp(route->handler, "exec") == 0 && node != NULL &&
		node->kind == NODE_SCALAR && node->text[0] != '/' && node->text[0] != '\0')
		node->text = arena_printf(
			&r->pool->memory, "%s/%s", node->place.file->directory, node->text);
}

static void number_handlers(struct reading *r, struct config_consumer *c)
{
	uint32_t n_plugins = 0, n_files = 0;
	bool is_anything_done = false;
	for (size_t i = 0; i < c->n_routes; i++) {
		struct config_route *route = c->routes[i];
		is_anything_done |= !route->is_ignored;
		if (route->is_ignored || route->handler == NULL)
			continue;
		route->plugin = n_plugins;
		route->file = n_files;
		for (size_t k = 0; k < i && route->plugin == n_plugins; k++) {
			const struct config_route *other = c->routes[k];
			if (other->is_ignored || other->handler == NULL ||
				strcmp(other->handler, route->handler) != 0)
				continue;
			if (yaml_equal(other->options, route->options))
				route->plugin = other->plugin;
			if (route->plugin != n_plugins || can_be_shared(route->handler))
				route->file = other->file;
		}
		route->owns_plugin = route->plugin == n_plugins;
		route->owns_file = route->file == n_files;
		n_plugins += route->owns_plugin;
		n_files += route->owns_file;
	}
	refuse_if(r, &c->origin->level, !is_anything_done, "routes",
		"ignores every message\ngive at least one route a handler");
	refuse_if(r, &c->origin->level, n_files > ROUTE_FILES_MAX, "routes",
		"needs %u copies of handlers, and at most %d are possible\n"
		"a handler in C needs one for each set of options",
		n_files, ROUTE_FILES_MAX);
}

static void read_all(struct reading *r, struct config_consumer *c, const struct yaml_node *map)
{
	const size_t mark = read_enter(r, "routes");
	c->routes = arena_alloc(&r->pool->memory, map->n * sizeof(struct config_route *));
	c->n_routes = 0;
	for (size_t i = 0; i < map->n; i++) {
		const struct yaml_node *name = map->keys[i];
		if (name->is_broken)
			continue;
		if (name->text[0] == '\0' || strlen(name->text) > ROUTE_NAME_MAX) {
			read_error(r, name->place,
				"has a name of %zu bytes\n"
				"use 1 to %d bytes; the route \"#\" takes messages without a value",
				strlen(name->text), ROUTE_NAME_MAX);
			continue;
		}
		const size_t inner = read_enter(r, diag_quoted(&r->pool->memory, name->text));
		c->routes[c->n_routes++] = read_route(r, c, name, map->items[i]);
		read_leave(r, inner);
	}
	read_leave(r, mark);
	qsort_r(c->routes, c->n_routes, sizeof(struct config_route *), by_precedence, &c->route);
	for (size_t i = 0; i < c->n_routes; i++) {
		struct config_route *route = c->routes[i];
		route->index = (uint32_t)i;
		locate_directory(r, route);
		c->n_exact_routes +=
			!route_is_pattern(route->name, source_has(&c->route, SOURCE_IS_TOPIC));
		c->has_keys_by_route |= route->key.scope != NULL ||
			route->key.on_missing != c->defaults.key.on_missing;
	}
	if (c->n_routes == map->n)
		number_handlers(r, c);
}

void read_routes(struct reading *r, struct config_consumer *c)
{
	const struct level *at = &c->origin->level;
	const struct yaml_node *map = yaml_find(at->own, "routes");
	const bool has_source = yaml_find(at->own, "route") != NULL;
	c->routes = arena_alloc(&r->pool->memory, sizeof(struct config_route *));
	c->routes[c->n_routes++] = &c->defaults;
	refuse_if(r, at, has_source && map == NULL, "route",
		"needs routes\nwrite each value of route below `routes:`, with a handler");
	refuse_if(r, at, !has_source && map != NULL, "routes",
		"needs route\nname the source that selects a route, as in `route: routing_key`");
	refuse_if(r, at, source_has(&c->route, SOURCE_HAS_PAIR), "route",
		"cannot be cloudevents, which differs for each event\n"
		"name the source of the event type, such as json:/type");
	c->defaults.owns_plugin = c->defaults.owns_file = map == NULL;
	if (map == NULL) {
		check_commit(r, c, &c->defaults);
		complete_labels(r, &c->defaults);
		locate_directory(r, &c->defaults);
	}
	if (map == NULL || map->is_broken)
		return;
	const bool is_good = map->kind == NODE_MAP && map->n != 0 && map->n <= ROUTES_MAX;
	refuse_if(r, at, !is_good, "routes",
		"must be a map of 1 to %d names\nas in {order.placed: {handler: sql, options: …}, "
		"ping: " ROUTE_IGNORE "}",
		ROUTES_MAX);
	if (is_good)
		read_all(r, c, map);
}
