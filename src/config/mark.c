/* SPDX-License-Identifier: MIT */
/* Walks the tree of a configuration, and asks privacy.c about each value. */
#include "config/mark.h"

#include "base/fd.h"

static void note_value(struct yaml_pool *pool, const struct yaml_node *node)
{
	AUTO(buf) struct buf shown = {0};
	struct diag_file *file = UNCONST(node->place.file);
	privacy_show(node->privacy, node->written != NULL ? node->written : node->text, &shown);
	if (strcmp(buf_str(&shown), node->text) == 0)
		return;
	struct diag_value *value = arena_alloc(&pool->memory, sizeof *value);
	*value = (struct diag_value){node->place.line, node->text,
		arena_printf(&pool->memory, "%s", buf_str(&shown)), file->values};
	file->values = value;
}

static void mark(struct yaml_pool *pool, struct yaml_node *node, struct bytes *names, size_t n,
	bool is_first)
{
	if (node->kind == NODE_SCALAR && !node->is_broken) {
		node->privacy = privacy_of(names, n, is_first);
		if (node->written != NULL ||
			(node->privacy != PRIVACY_UNKNOWN && node->privacy != PRIVACY_ARGUMENT))
			note_value(pool, node);
	}
	for (size_t i = 0; i < node->n; i++) {
		bool is_map = node->kind == NODE_MAP;
		if (is_map)
			names[n] = bytes_str(node->keys[i]->text);
		mark(pool, node->items[i], names, n + is_map, is_first && (is_map || i == 0));
	}
}

void mark_privacy(struct yaml_pool *pool, struct yaml_node *root)
{
	struct bytes names[YAML_DEPTH_MAX + 1];
	mark(pool, root, names, 0, true);
}
