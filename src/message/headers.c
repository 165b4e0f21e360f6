/* SPDX-License-Identifier: MIT */
/* A frame has room for more than ten thousand headers, so they are sorted and not searched. */
#include "message/headers.h"

#include "base/fd.h"
#include "message/props.h"

struct header {
	struct bytes name;
	size_t at, size; /* A size of 0 marks a removed header. */
};

static int by_place(const void *a, const void *b)
{
	const struct header *x = a, *y = b;
	return (x->at > y->at) - (x->at < y->at);
}

static int by_name(const void *a, const void *b)
{
	const struct header *x = a, *y = b;
	const int order = bytes_compare(x->name, y->name);
	return order != 0 ? order : by_place(a, b);
}

static int largest_first(const void *a, const void *b)
{
	const struct header *x = a, *y = b;
	return x->size != y->size ? (x->size < y->size) - (x->size > y->size) : by_place(a, b);
}

static struct header *list_sorted(const struct buf *table, comparison_fn_t order, size_t *ret_n)
{
	enum { LEAST_SIZE = 2 }; /* The smallest header has an empty name and no value. */
	struct header *list = xcalloc(table->size / LEAST_SIZE + 1, sizeof *list);
	struct reader r = reader_of(buf_bytes(table));
	struct field f;
	size_t n = 0;
	for (const uint8_t *begin = r.p; field_next(&r, false, &f); begin = r.p)
		list[n++] = (struct header){
			f.name, (size_t)(begin - table->data), (size_t)(r.p - begin)};
	qsort(list, n, sizeof *list, order);
	*ret_n = n;
	return list;
}

static void close_gaps(struct buf *table, struct header *list, size_t n)
{
	qsort(list, n, sizeof *list, by_place);
	table->size = 0;
	for (size_t i = 0; i < n; i++) {
		memmove(table->data + table->size, table->data + list[i].at, list[i].size);
		table->size += list[i].size;
	}
}

void headers_remove_replaced(struct buf *table, size_t from)
{
	size_t n = 0;
	AUTO(free) struct header *list = list_sorted(table, by_name, &n);
	for (size_t i = 1; i < n; i++)
		if (list[i].at >= from && bytes_equal(list[i].name, list[i - 1].name))
			list[i - 1].size = 0;
	close_gaps(table, list, n);
}

size_t headers_remove_largest(struct buf *table, size_t max_bytes)
{
	size_t n = 0, removed = 0;
	AUTO(free) struct header *list = list_sorted(table, largest_first, &n);
	for (size_t size = table->size; size > max_bytes && removed < n; removed++) {
		size -= list[removed].size;
		list[removed].size = 0;
	}
	close_gaps(table, list, n);
	return removed;
}
