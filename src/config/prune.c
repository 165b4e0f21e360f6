/* SPDX-License-Identifier: MIT */
/* Removes the parts of a configuration that are not to be read. */
#include "config/prune.h"

#include "config/env.h"
#include "config/scalar.h"

/* A value that is no boolean is reported when its section is read. */
static bool is_off(struct config *c, struct yaml_node *enabled, struct diags *d)
{
	bool is_enabled = true;
	if (enabled == NULL || enabled->kind != NODE_SCALAR)
		return false;
	env_expand(c->source, enabled, false, d);
	return scalar_boolean(enabled->text, &is_enabled) && !is_enabled;
}

/* An entry that only turns something off has a misspelt name, so the one that was meant is on. */
static void prune_section(
	struct config *c, struct yaml_node *map, struct yaml_node *defaults, struct diags *d)
{
	for (size_t i = map != NULL && map->kind == NODE_MAP ? map->n : 0; i-- != 0;) {
		struct yaml_node *own = yaml_find(map->items[i], "enabled");
		if (!is_off(c, own != NULL ? own : yaml_find(defaults, "enabled"), d))
			continue;
		if (own != NULL && map->items[i]->n == 1)
			diag_add(d, map->keys[i]->place,
				"\"%s\" is turned off, but no file defines it\n"
				"correct the name, or remove the entry",
				diag_quoted(&c->source->memory, map->keys[i]->text));
		yaml_remove(map, i);
	}
}

void prune_disabled(struct config *c, struct yaml_node *root, struct diags *d)
{
	prune_section(c, yaml_find(root, "consumers"), yaml_find(root, "defaults"), d);
	prune_section(c, yaml_find(root, "schedules"), NULL, d);
}

/* The options of a broker are checked against each other, so none of them stays. */
static void prune_map(struct yaml_node *map, bool is_whole)
{
	if (map == NULL || map->kind != NODE_MAP)
		return;
	map->unset = yaml_find_unset(map);
	for (size_t i = map->n; map->unset != NULL && i-- != 0;)
		if (is_whole || yaml_find_unset(map->items[i]) != NULL)
			yaml_remove(map, i);
}

void prune_unset(struct yaml_node *root)
{
	const struct yaml_node *brokers = yaml_find(root, "brokers"),
			       *databases = yaml_find(root, "databases");
	prune_map(yaml_find(root, "web"), true);
	prune_map(yaml_find(root, "traces"), true);
	prune_map(yaml_find(root, "broker"), true);
	prune_map(yaml_find(root, "database"), false);
	for (size_t i = 0; brokers != NULL && i < brokers->n; i++)
		prune_map(brokers->items[i], true);
	for (size_t i = 0; databases != NULL && i < databases->n; i++)
		prune_map(databases->items[i], false);
}
