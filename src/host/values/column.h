/* SPDX-License-Identifier: MIT */
/* Makes nodes of the values that PostgreSQL prints.  Pure.
 *
 * An array, a row or JSON keeps that text, and gets its items only when somebody needs them. */
#ifndef INBOXD_HOST_COLUMN_H
#define INBOXD_HOST_COLUMN_H

#include "db/types.h"
#include "host/values/tree.h"

/* Returns a node without a value, which column_fill can copy for each value of this type. */
struct inboxd_tree column_blank(struct arena *memory, const struct db_type *type);
/* Gives a blank node its value.  `text` is borrowed and has a NUL behind it; absent is SQL NULL. */
void column_fill(struct arena *memory, struct inboxd_tree *node, struct bytes text);

/* A node that is no column has the form DB_FORM_TEXT. */
static inline enum db_form column_form(const struct inboxd_tree *node)
{
	const struct db_type *type = tree_type_of(node);
	return type != NULL ? type->form : DB_FORM_TEXT;
}

/* Returns whether column_open is due before the node's items can be read. */
static inline bool column_is_closed(const struct inboxd_tree *node)
{
	return node->count == 0 && node->kind >= INBOXD_IS_ARRAY &&
		node->kind <= INBOXD_IS_RECORD && tree_type_of(node) != NULL;
}

/* Gives the node its items.  Each of them lowers *room.  Returns false, and leaves the node as it
 * is, if *room has reached 0 or the text does not fit the type. */
bool column_open(struct arena *memory, struct inboxd_tree *node, size_t *room);

/* Returns the pairs of a column of the type hstore, whose own kind is a string. */
struct inboxd_tree column_object_of_hstore(struct arena *memory, const struct inboxd_tree *node);

#endif
