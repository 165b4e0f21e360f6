/* SPDX-License-Identifier: MIT */
/* Finds the route of a message. */
#include "config/route.h"

#include "message/topic.h"

static bool is_for_others(const char *name)
{
	return strcmp(name, ROUTE_FOR_OTHERS) == 0;
}

bool route_is_pattern(const char *name, bool is_topic)
{
	return is_for_others(name) || (is_topic && topic_is_pattern(bytes_str(name)));
}

static int rank_of(const char *name, bool is_topic)
{
	return route_is_pattern(name, is_topic) + is_for_others(name);
}

int route_compare(const char *a, const char *b, bool is_topic)
{
	const int x = rank_of(a, is_topic), y = rank_of(b, is_topic);
	if (x != y)
		return x - y;
	return (x == 0 ? bytes_compare : topic_compare)(bytes_str(a), bytes_str(b));
}

static const struct config_route *find_exact(const struct config_consumer *c, struct bytes value)
{
	for (size_t from = 0, to = c->n_exact_routes; from < to;) {
		const size_t i = from + (to - from) / 2;
		const int order = bytes_compare(value, bytes_str(c->routes[i]->name));
		if (order == 0)
			return c->routes[i];
		if (order < 0)
			to = i;
		else
			from = i + 1;
	}
	return NULL;
}

const struct config_route *route_find(const struct config_consumer *c,
	const struct source_message *sm, struct buf *value, struct err *err)
{
	buf_clear(value);
	const enum source_result result = source_get(&c->route, sm, SOURCE_AS_VALUE, value, err);
	if (result == SOURCE_UNUSABLE) {
		(void)err_ctx(err, "route");
		return NULL;
	}
	const struct config_route *route = find_exact(c, buf_bytes(value));
	for (size_t i = c->n_exact_routes; route == NULL && i < c->n_routes; i++) {
		const char *name = c->routes[i]->name;
		if (is_for_others(name) || topic_matches(bytes_str(name), buf_bytes(value)))
			route = c->routes[i];
	}
	if (route == NULL)
		(void)err_set(err, RC_REJECT,
			value->size == 0 ? "it has no %s, and there is no route \"#\""
					 : "there is no route for its %s",
			c->route.text);
	return route;
}

const struct config_route *route_named(const struct config_consumer *c, struct bytes name)
{
	for (size_t i = 0; config_has_routes(c) && i < c->n_routes; i++)
		if (bytes_equal(name, bytes_str(c->routes[i]->name)))
			return c->routes[i];
	return &c->defaults;
}

bool config_is_shipped(const char *handler)
{
	return strcmp(handler, "sql") == 0 || strcmp(handler, "exec") == 0 ||
		strcmp(handler, "http") == 0;
}

bool config_has_plugins(const struct config_consumer *c)
{
	for (size_t i = 0; i < c->n_routes; i++)
		if (c->routes[i]->owns_file && !config_is_shipped(c->routes[i]->handler))
			return true;
	return false;
}
