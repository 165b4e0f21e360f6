/* SPDX-License-Identifier: MIT */
/* Parses a JSON text into the tree that plugins read.  Pure. */
#ifndef INBOXD_HOST_TREE_H
#define INBOXD_HOST_TREE_H

#include "base/arena.h"
#include "base/buf.h"

#include <inboxd/handler.h>

/* Accepts the same texts as json_find_by; a value with a flaw gets the kind INBOXD_IS_INVALID.  The
 * tree lies in `memory`, but its arrays and objects borrow their texts.  Each node lowers *room.
 * Returns NULL if the text is not JSON, or if *room has reached 0. */
const struct inboxd_tree *tree_parse(
	struct bytes text, struct arena *memory, struct buf *scratch, size_t *room);

#endif
