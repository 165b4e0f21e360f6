/* SPDX-License-Identifier: MIT */
/* An index of the lists and objects of a message, in any format.  A handler that reads each item by
 * its number or name then reads the message once, and not once for each item.  Pure. */
#ifndef INBOXD_MESSAGE_ITEMS_H
#define INBOXD_MESSAGE_ITEMS_H

#include "base/arena.h"
#include "base/buf.h"

/* A value of a message, as it is encoded.  Its own items are listed when they are first needed. */
struct message_item {
	struct bytes name; /* It is absent in a list. */
	struct bytes value;
	struct items *inside; /* NULL: they are not listed yet. */
};

/* Appends a struct message_item to `out` for each item of a value.  Names may be kept in `memory`.
 */
typedef void items_list_fn(struct bytes value, struct arena *memory, struct buf *out);

/* Returns the i-th item of a list, or NULL. */
struct message_item *items_at(
	struct message_item *list, items_list_fn *lister, struct arena *memory, size_t i);

/* Returns the last member of an object that has this name, or NULL.  In a list, the name is the
 * number of an item, without leading zeros. */
struct message_item *items_find(struct message_item *container, items_list_fn *lister,
	struct arena *memory, struct bytes name);

#endif
