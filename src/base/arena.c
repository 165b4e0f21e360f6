/* SPDX-License-Identifier: MIT */
/* Each chunk is twice as large as the one before, so there are few to search for a pointer. */
#include "base/arena.h"

#include "base/buf.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

enum { FIRST_CHUNK = 16 << 10, KEPT_CHUNK = 1 << 20 };

struct arena_chunk {
	struct arena_chunk *before;
	size_t used, cap;
	max_align_t data[];
};

void *arena_alloc(struct arena *a, size_t n)
{
	struct arena_chunk *c = a->last;
	const size_t align = _Alignof(max_align_t);
	size_t need = (n + align - 1) / align * align;
	if (c == NULL || c->cap - c->used < need) {
		size_t cap = c != NULL ? 2 * c->cap : FIRST_CHUNK;
		if (a->is_checked)
			cap = need = n;
		if (cap < need)
			cap = need;
		c = xmalloc(sizeof *c + cap);
		c->before = a->last;
		c->used = 0;
		c->cap = cap;
		a->last = c;
	}
	void *p = (char *)c->data + c->used;
	c->used += need;
	return p;
}

void *arena_zalloc(struct arena *a, size_t n)
{
	return memset(arena_alloc(a, n), 0, n);
}

char *arena_printf(struct arena *a, const char *fmt, ...)
{
	va_list ap;
	va_start(ap, fmt);
	size_t size = (size_t)vsnprintf(NULL, 0, fmt, ap) + 1;
	va_end(ap);
	char *text = arena_alloc(a, size);
	va_start(ap, fmt);
	(void)vsnprintf(text, size, fmt, ap);
	va_end(ap);
	return text;
}

void *arena_grow(struct arena *a, void *pointers, size_t n)
{
	if ((n & (n - 1)) != 0) /* its room doubles at each power of two */
		return pointers;
	void *larger = arena_alloc(a, (n != 0 ? 2 * n : 1) * sizeof(void *));
	return n != 0 ? memcpy(larger, pointers, n * sizeof(void *)) : larger;
}

struct bytes arena_copy(struct arena *a, struct bytes b)
{
	if (b.data == NULL)
		return b;
	uint8_t *p = arena_alloc(a, b.size + 1);
	memcpy(p, b.data, b.size);
	p[b.size] = '\0';
	return bytes_of(p, b.size);
}

bool arena_has(const struct arena *a, struct bytes b)
{
	uintptr_t p = (uintptr_t)b.data;
	for (const struct arena_chunk *c = a->last; c != NULL; c = c->before) {
		uintptr_t start = (uintptr_t)c->data;
		if (p >= start && p < start + c->used)
			return b.size < start + c->used - p && b.data[b.size] == '\0';
	}
	return false;
}

void arena_clear(struct arena *a)
{
	struct arena_chunk *c = a->last;
	while (c != NULL && (c->before != NULL || c->cap > KEPT_CHUNK || a->is_checked)) {
		struct arena_chunk *before = c->before;
		free(c);
		c = before;
	}
	if (c != NULL)
		c->used = 0;
	a->last = c;
}

void arena_done(struct arena *a)
{
	arena_clear(a);
	free(a->last);
	a->last = NULL;
}
