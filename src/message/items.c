/* SPDX-License-Identifier: MIT */
/* Members are sorted and not hashed, so no choice of names makes the search slow. */
#include "message/items.h"

#include "base/fd.h"

#include <stdlib.h>

struct items {
	size_t n;
	struct message_item each[];
};

static int compare_names(struct bytes a, struct bytes b)
{
	if (a.size != b.size || a.size == 0)
		return (a.size > b.size) - (a.size < b.size);
	return memcmp(a.data, b.data, a.size);
}

/* Members of the same name keep their order. */
static int compare_members(const void *left, const void *right)
{
	const struct message_item *a = left, *b = right;
	const int order = compare_names(a->name, b->name);
	return order != 0 ? order
			  : (a->value.data > b->value.data) - (a->value.data < b->value.data);
}

static bool is_object(const struct items *all)
{
	return all->n != 0 && all->each[0].name.data != NULL;
}

static struct items *items_of(
	struct message_item *container, items_list_fn *lister, struct arena *memory)
{
	if (container->inside != NULL)
		return container->inside;
	AUTO(buf) struct buf found = {0};
	lister(container->value, memory, &found);
	struct items *all = arena_alloc(memory, sizeof *all + found.size);
	all->n = found.size / sizeof all->each[0];
	if (all->n != 0)
		memcpy(all->each, found.data, found.size);
	if (is_object(all))
		qsort(all->each, all->n, sizeof all->each[0], compare_members);
	return container->inside = all;
}

struct message_item *items_at(
	struct message_item *list, items_list_fn *lister, struct arena *memory, size_t i)
{
	struct items *all = items_of(list, lister, memory);
	return i < all->n ? &all->each[i] : NULL;
}

/* Returns SIZE_MAX if the name is not the number of an item. */
static size_t number_of(struct bytes name)
{
	enum { MOST_DIGITS = 9 };
	size_t number = 0;
	if (name.size == 0 || name.size > MOST_DIGITS || (name.size > 1 && name.data[0] == '0'))
		return SIZE_MAX;
	for (size_t i = 0; i < name.size; i++) {
		if (name.data[i] < '0' || name.data[i] > '9')
			return SIZE_MAX;
		number = 10 * number + (size_t)(name.data[i] - '0');
	}
	return number;
}

struct message_item *items_find(struct message_item *container, items_list_fn *lister,
	struct arena *memory, struct bytes name)
{
	struct items *all = items_of(container, lister, memory);
	if (!is_object(all))
		return items_at(container, lister, memory, number_of(name));
	size_t after = 0; /* It becomes the place after the last member of that name. */
	for (size_t end = all->n; after < end;) {
		const size_t middle = after + (end - after) / 2;
		if (compare_names(all->each[middle].name, name) <= 0)
			after = middle + 1;
		else
			end = middle;
	}
	return after != 0 && bytes_equal(all->each[after - 1].name, name) ? &all->each[after - 1]
									  : NULL;
}
