/* SPDX-License-Identifier: MIT */
/* Checks the options group and debounce, which let messages wait in the database. */
#include "config/read.h"

#include <string.h>

enum { MAX_WAIT_TIMES = 10 };

void check_group(struct reading *r, const struct config_consumer *c)
{
	const struct level *at = &c->origin->level;
	const struct yaml_node *group = yaml_find(at->own, "group");
	refuse_if(r, at,
		group != NULL && group->kind == NODE_MAP && group->n != 0 && !r->is_role &&
			level_find(at, "group.by") == NULL,
		"group",
		"needs the option by\nname the source of the group, as in by: json:/tenant");
}

void check_debounce(struct reading *r, const struct config_route *route)
{
	const struct config_consumer *c = route->consumer;
	const struct level *at = &route->origin->level;
	if (route->name != NULL && yaml_find(at->own, "debounce") == NULL)
		return; /* The consumer's options have been checked. */
	if (route->debounce.quiet_ms == 0) {
		refuse_if(r, at,
			route->debounce.max_wait_ms != 0 && !r->is_role &&
				yaml_at(at->own, "debounce.max_wait", '.', NULL) != NULL &&
				level_find(at, "debounce.quiet") == NULL,
			"debounce.max_wait", "needs debounce.quiet\nadd a time, as in quiet: 5s");
		return;
	}
	refuse_if(r, at, c->order_entity == NULL, "debounce",
		"needs order.entity\nname what the messages are about, as in order: {entity: "
		"json:/id}");
	refuse_if(r, at, c->dedup != DEDUP_INBOX, "debounce",
		"needs dedup: inbox\notherwise a copy of a superseded message would run after the "
		"newest one");
	refuse_if(r, at,
		c->order_entity != NULL && route->key_sources.n == 1 &&
			strcmp(route->key_sources.items[0], c->order_entity) == 0,
		"debounce",
		"would run each entity only once, because key and order.entity are the same\n"
		"use a key that differs for each change, such as message_id");
	refuse_if(r, at, c->reply, "debounce",
		"cannot be used with reply\na superseded request would get no reply; remove one of "
		"the two");
	refuse_if(r, at, config_max_wait_ms(route) < route->debounce.quiet_ms, "debounce.max_wait",
		"is less than debounce.quiet\nraise it, or leave it out");
}

uint64_t config_max_wait_ms(const struct config_route *route)
{
	return route->debounce.max_wait_ms != 0
		? route->debounce.max_wait_ms
		: (uint64_t)MAX_WAIT_TIMES * route->debounce.quiet_ms;
}

bool config_parks_all(const struct config_consumer *c)
{
	bool are_debounced = c->n_routes != 0;
	for (size_t i = 0; i < c->n_routes; i++)
		are_debounced &= c->routes[i]->is_ignored || c->routes[i]->debounce.quiet_ms != 0;
	return are_debounced || config_has_groups(c);
}
