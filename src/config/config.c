/* SPDX-License-Identifier: MIT */
/* What is asked of a configuration that has been loaded, and its end. */
#include "config/config.h"

#include "base/fd.h"
#include "config/read.h"

static void free_route_rules(struct config_route *route)
{
	key_rule_done(&route->key);
	key_rule_done(&route->fingerprint);
	source_done(&route->not_before);
	source_done(&route->not_after);
	for (size_t i = 0; route->history.search != NULL && i < route->history.n_search; i++)
		source_done(&route->history.search[i]);
	for (size_t i = 0; route->history.omit != NULL && i < route->history.omitted.n; i++)
		source_done(&route->history.omit[i]);
}

void config_free_rules(struct config_consumer *c)
{
	order_rule_done(&c->order);
	source_done(&c->route);
	source_done(&c->group.by);
	free_route_rules(&c->defaults);
	for (size_t i = 0; i < c->n_routes; i++)
		if (c->routes[i] != &c->defaults)
			free_route_rules(c->routes[i]);
}

void config_free(struct config *c)
{
	if (c == NULL)
		return;
	for (size_t i = 0; i < c->n_consumers; i++)
		config_free_rules(c->consumers[i]);
	yaml_pool_done(c->source);
	free(c->source);
	free(c);
}

const struct config_consumer *config_find_consumer(const struct config *c, const char *name)
{
	for (size_t i = 0; i < c->n_consumers; i++)
		if (strcmp(c->consumers[i]->name, name) == 0)
			return c->consumers[i];
	return NULL;
}

bool config_is_for_page_only(const struct config *c, const struct config_database *database)
{
	for (size_t i = 0; i < c->n_consumers; i++)
		if (c->consumers[i]->database == database)
			return false;
	for (size_t i = 0; i < c->n_schedules; i++)
		if (c->schedules[i]->database == database)
			return false;
	return database == c->web.database && !database->outbox;
}

void config_error(const struct config_origin *origin, const char *option, size_t item,
	const char *text, struct buf *errors)
{
	AUTO(free) char *whole = xasprintf("%s.%s: %s", origin->path, option, text);
	diag_print(option_place(&origin->level, option, item), whole, errors);
}

void config_harmless_error(const struct config_origin *origin, const char *option, const char *text,
	struct buf *errors)
{
	AUTO(free) char *whole = xasprintf("%s.%s: %s", origin->path, option, text);
	diag_print_harmless(option_place(&origin->level, option, 0), whole, errors);
}

void config_option_error(
	const struct config_route *route, const char *path, const char *text, struct buf *errors)
{
	struct place place;
	AUTO(buf) struct buf whole = {0};
	(void)yaml_at(route->options, path, '/', &place);
	buf_addf(&whole, "%s.options%s", route->origin->path, path[0] != '\0' ? "." : "");
	for (const char *p = path; *p != '\0'; p++)
		buf_add_byte(&whole, (uint8_t)(*p == '/' ? '.' : *p));
	buf_addf(&whole, ": %s", text);
	diag_print(place, buf_str(&whole), errors);
}
