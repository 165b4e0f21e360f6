/* SPDX-License-Identifier: MIT */
/* Makes the trees that plugins read, parses JSON into them, and finds their members.  Pure. */
#ifndef INBOXD_HOST_TREE_H
#define INBOXD_HOST_TREE_H

#include "base/arena.h"
#include "base/buf.h"

#include <inboxd/handler.h>

struct db_type;

static inline struct bytes bytes_of_value(struct inboxd_value v)
{
	return bytes_of(v.data, v.size);
}

static inline struct inboxd_value value_of_bytes(struct bytes b)
{
	return (struct inboxd_value){(const char *)b.data, b.size};
}

/* The ABI fixes the size of a node.  So what else the host knows of one stands in front of its
 * items, and a column has such a branch also if it has no items. */
struct tree_branch {
	const struct db_type *type; /* The text is PostgreSQL's for this type.  May be NULL. */
	const uint32_t *index;      /* See tree_index. */
	struct inboxd_tree items[];
};

/* Returns room for the n items of a node, which is not cleared.  `type` may be NULL. */
struct inboxd_tree *tree_new_items(struct arena *memory, size_t n, const struct db_type *type);

static inline bool tree_has_branch(const struct inboxd_tree *node)
{
	return node->items != NULL && node->kind < INBOXD_OWN_TEXT;
}

/* The node must have one. */
static inline struct tree_branch *tree_branch_of(const struct inboxd_tree *node)
{
	return UNCONST((const char *)node->items - offsetof(struct tree_branch, items));
}

/* Returns NULL unless the node is a column, or an element or field of one. */
static inline const struct db_type *tree_type_of(const struct inboxd_tree *node)
{
	return tree_has_branch(node) ? tree_branch_of(node)->type : NULL;
}

/* Accepts the same texts as json_find_by; a value with a flaw gets the kind INBOXD_IS_INVALID.  The
 * tree lies in `memory`, but its arrays and objects borrow their texts.  Each node lowers *room.
 * Returns NULL if the text is not JSON, or if *room has reached 0. */
const struct inboxd_tree *tree_parse(
	struct bytes text, struct arena *memory, struct buf *scratch, size_t *room);

enum { TREE_MOST_WITHOUT_INDEX = 32 };

/* Returns the positions of the members in the order of their names, or NULL if they are so few that
 * a search needs no index. */
const uint32_t *tree_index(const struct inboxd_tree *object, struct arena *memory);
/* Returns the last member with this name, or NULL.  `index` is from tree_index, or NULL. */
const struct inboxd_tree *tree_find(
	const struct inboxd_tree *object, const uint32_t *index, struct bytes name);

#endif
