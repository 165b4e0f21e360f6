/* SPDX-License-Identifier: MIT */
/* Aliases become copies, because reading an option changes its node.  The limits are checked for
 * each copied node, so a small file never takes much time or memory. */
#include "config/yaml.h"

#include <search.h>
#include <stdlib.h>

struct anchor {
	const char *name;       /* by_name needs the name as the first member. */
	struct yaml_node *node; /* Points to the latest node that defines the anchor. */
	bool is_open;           /* The children of the node are still being expanded. */
};

struct expansion {
	struct yaml_pool *pool;
	struct diags *diags;
	void *anchors;            /* The anchors are a tsearch tree of struct anchor. */
	struct place place;       /* Locates the alias that is being replaced. */
	size_t nodes, size_bytes; /* Both sums cover all that the file's aliases have copied. */
};

/* ---- search trees ---------------------------------------------------------------------------- */

/* Each entry of a search tree begins with a pointer to its name. */
static int by_name(const void *a, const void *b)
{
	return strcmp(*(const char *const *)a, *(const char *const *)b);
}

/* Adds an entry unless the tree has one of that name, and returns the entry that is in the tree. */
static void *add_entry(void **tree, void *entry)
{
	void *const *found = tsearch(entry, tree, by_name);
	if (found == NULL)
		abort(); /* Lack of memory ends the process, as in xmalloc. */
	return *found;
}

static void keep_entry(void *entry)
{
	(void)entry; /* The pool owns the entries. */
}

/* ---- aliases --------------------------------------------------------------------------------- */

#define FEWER "\nuse fewer aliases; options that consumers share belong in \"defaults\""

/* Counts a copy of the node against the limits.  `depth` lists and maps enclose the copy. */
static bool has_room_for(struct expansion *e, const struct yaml_node *node, unsigned depth)
{
	e->size_bytes += strlen(node->text);
	for (size_t i = 0; node->kind == NODE_MAP && i < node->n; i++)
		e->size_bytes += strlen(node->keys[i]->text);
	if (++e->nodes > YAML_COPIES_MAX)
		return diag_add(e->diags, e->place,
			"the aliases of this file copy more than %d values" FEWER, YAML_COPIES_MAX);
	if (e->size_bytes > YAML_COPIED_SIZE_MAX)
		return diag_add(e->diags, e->place,
			"the aliases of this file copy more than %d MiB" FEWER,
			YAML_COPIED_SIZE_MAX >> 20);
	if (depth >= YAML_DEPTH_MAX && (node->kind == NODE_LIST || node->kind == NODE_MAP))
		return diag_add(e->diags, e->place,
			"with this alias, lists and maps are nested more than %d deep\n"
			"use less nesting",
			YAML_DEPTH_MAX);
	return true;
}

/* Returns a deep copy of the node, or NULL if a limit is exceeded. */
static struct yaml_node *copy_within_limits(
	struct expansion *e, struct yaml_node *node, unsigned depth)
{
	if (!has_room_for(e, node, depth))
		return NULL;
	if (node->kind == NODE_SCALAR && node->shared_privacy == NULL)
		node->shared_privacy = arena_zalloc(&e->pool->memory, sizeof *node->shared_privacy);
	struct yaml_node *copy = arena_alloc(&e->pool->memory, sizeof *copy);
	*copy = *node;
	copy->is_copy = true;
	copy->n = 0;
	for (size_t i = 0; i < node->n; i++) {
		struct yaml_node *item = copy_within_limits(e, node->items[i], depth + 1);
		if (item == NULL)
			return NULL;
		yaml_append(e->pool, copy, node->kind == NODE_MAP ? node->keys[i] : NULL, item);
	}
	return copy;
}

/* No error quotes the name of an alias, which may be a password that begins with "*". */
static bool replace_alias(struct expansion *e, struct yaml_node *node, unsigned depth)
{
	struct anchor *const *found = tfind(&node->alias, &e->anchors, by_name);
	if (found == NULL || (*found)->is_open) {
		node->is_broken = true;
		diag_add(e->diags, node->place,
			found == NULL ? "this alias has no anchor before it in this file\n"
					"write \"&name\" before the value that \"*name\" stands "
					"for; a string that begins with \"*\" must be quoted"
				      : "this alias is inside its own anchor\n"
					"a value cannot contain itself");
		return true;
	}
	e->place = node->place;
	struct yaml_node *copy = copy_within_limits(e, (*found)->node, depth);
	if (copy == NULL)
		return false;
	copy->alias = node->alias;
	copy->place = node->place;
	*node = *copy;
	return true;
}

/* ---- merges ---------------------------------------------------------------------------------- */

/* Without an alias "<<" is a name like any other, which the options of a handler may have. */
static bool is_merge(const struct yaml_node *key, const struct yaml_node *value)
{
	if (key->is_quoted || strcmp(key->text, "<<") != 0)
		return false;
	for (size_t i = 0; value->kind == NODE_LIST && i < value->n; i++)
		if (value->items[i]->alias != NULL)
			return true;
	return value->alias != NULL;
}

static bool is_holder_of_anchors(const struct yaml_node *key, const struct yaml_node *value)
{
	(void)value;
	return strncmp(key->text, "x-", 2) == 0;
}

/* Removes the entries that match, and returns the value of the last one, or NULL. */
static struct yaml_node *remove_entries(struct yaml_node *map,
	bool matches(const struct yaml_node *key, const struct yaml_node *value))
{
	struct yaml_node *removed = NULL;
	size_t n = 0;
	for (size_t i = 0; i < map->n; i++) {
		if (matches(map->keys[i], map->items[i])) {
			removed = map->items[i];
			continue;
		}
		map->keys[n] = map->keys[i];
		map->items[n++] = map->items[i];
	}
	map->n = n;
	return removed;
}

/* Applies "<<".  The map's own keys win, then those of earlier aliases.  Inner maps do not
 * merge. */
static void merge(struct expansion *e, struct yaml_node *map, struct yaml_node *value)
{
	const bool is_list = value->kind == NODE_LIST;
	void *names = NULL;
	for (size_t i = 0; i < map->n; i++)
		(void)add_entry(&names, &map->keys[i]->text);
	for (size_t i = 0; i < (is_list ? value->n : 1); i++) {
		const struct yaml_node *from = is_list ? value->items[i] : value;
		if (from->kind != NODE_MAP && !from->is_broken)
			diag_add(e->diags, from->place,
				"only maps can be merged by \"<<\"\n"
				"give another value a name: \"name: *alias\"");
		for (size_t k = 0; from->kind == NODE_MAP && k < from->n; k++) {
			if (tfind(&from->keys[k]->text, &names, by_name) != NULL)
				continue;
			(void)add_entry(&names, &from->keys[k]->text);
			yaml_append(e->pool, map, from->keys[k], from->items[k]);
		}
	}
	tdestroy(names, keep_entry);
}

/* ---- the walk -------------------------------------------------------------------------------- */

static struct anchor *open_anchor(struct expansion *e, struct yaml_node *node)
{
	struct anchor *anchor = arena_alloc(&e->pool->memory, sizeof *anchor);
	anchor->name = node->anchor;
	anchor = add_entry(&e->anchors, anchor);
	anchor->node = node;
	anchor->is_open = true;
	return anchor;
}

/* Expands aliases in the order of the file.  Returns false if a limit is exceeded. */
static bool expand(struct expansion *e, struct yaml_node *node, unsigned depth)
{
	if (node->alias != NULL)
		return replace_alias(e, node, depth);
	struct anchor *anchor = node->anchor != NULL ? open_anchor(e, node) : NULL;
	for (size_t i = 0; i < node->n; i++)
		if ((node->kind == NODE_MAP && !expand(e, node->keys[i], depth + 1)) ||
			!expand(e, node->items[i], depth + 1))
			return false;
	struct yaml_node *merged = node->kind == NODE_MAP ? remove_entries(node, is_merge) : NULL;
	if (merged != NULL)
		merge(e, node, merged);
	if (anchor != NULL)
		anchor->is_open = false;
	return true;
}

struct yaml_node *yaml_alias_expand(struct yaml_pool *pool, struct yaml_node *root, struct diags *d)
{
	struct expansion e = {.pool = pool, .diags = d};
	const bool is_whole = root != NULL && expand(&e, root, 0);
	tdestroy(e.anchors, keep_entry);
	if (!is_whole)
		return NULL;
	(void)remove_entries(root, is_holder_of_anchors);
	return root;
}
