/* SPDX-License-Identifier: MIT */
/* Walks the tree of a configuration, and asks privacy.c about each value. */
#include "config/mark.h"

#include "base/fd.h"
#include "config/mask.h"

static void note_value(struct yaml_pool *pool, const struct yaml_node *node)
{
	AUTO(buf) struct buf shown = {0};
	struct diag_file *file = UNCONST(node->place.file);
	privacy_show(node->privacy, node->written != NULL ? node->written : node->text, &shown);
	if (strcmp(buf_str(&shown), node->text) == 0)
		return;
	struct diag_value *value = arena_alloc(&pool->memory, sizeof *value);
	*value = (struct diag_value){.line = node->place.line,
		.text = node->text,
		.shown = arena_printf(&pool->memory, "%s", buf_str(&shown)),
		.next = file->values,
		.is_hidden_by_alias = node->shared_privacy != NULL && !node->is_copy &&
			node->privacy == PRIVACY_SECRET};
	file->values = value;
}

/* An anchored scalar and its copies share the privacy of the anchor's place, unless one of them is
 * a secret, which makes all secret.  `name` is the scalar's key, and may be NULL. */
static void share_privacy(const struct yaml_node *node, const char *name)
{
	if (node->privacy == PRIVACY_SECRET ||
		(node->privacy != PRIVACY_OPEN && name != NULL && mask_is_secret_name(name)))
		*node->shared_privacy = PRIVACY_SECRET;
	else if (!node->is_copy && *node->shared_privacy != PRIVACY_SECRET)
		*node->shared_privacy = node->privacy;
}

static void mark(struct yaml_node *node, struct bytes *names, size_t n, bool is_first)
{
	if (node->kind == NODE_SCALAR && !node->is_broken) {
		node->privacy = privacy_of(names, n, is_first);
		if (node->shared_privacy != NULL)
			share_privacy(node, n != 0 ? (const char *)names[n - 1].data : NULL);
	}
	for (size_t i = 0; i < node->n; i++) {
		bool is_map = node->kind == NODE_MAP;
		if (is_map)
			names[n] = bytes_str(node->keys[i]->text);
		mark(node->items[i], names, n + is_map, is_first && (is_map || i == 0));
	}
}

/* Records with each file the values that errors must not quote.  mark must have seen all nodes. */
static void note_values(struct yaml_pool *pool, struct yaml_node *node)
{
	if (node->kind == NODE_SCALAR && !node->is_broken) {
		const enum privacy *shared = node->shared_privacy;
		if (shared != NULL && (*shared == PRIVACY_SECRET || node->privacy == PRIVACY_OPEN))
			node->privacy = *shared;
		if (node->written != NULL ||
			(node->privacy != PRIVACY_UNKNOWN && node->privacy != PRIVACY_ARGUMENT))
			note_value(pool, node);
	}
	for (size_t i = 0; i < node->n; i++)
		note_values(pool, node->items[i]);
}

void mark_privacy(struct yaml_pool *pool, struct yaml_node *root)
{
	struct bytes names[YAML_DEPTH_MAX + 1];
	mark(root, names, 0, true);
	note_values(pool, root);
}
