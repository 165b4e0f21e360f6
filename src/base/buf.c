/* SPDX-License-Identifier: MIT */
#include "base/buf.h"

#include <malloc.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

static void out_of_memory(size_t n)
{
	(void)fprintf(stderr, "level=error event=out_of_memory size_bytes=%zu\n", n);
	abort();
}

void memory_keep(void)
{
	enum { MAPPED = 1 << 20, KEPT = 4 << 20 };
	(void)mallopt(M_MMAP_THRESHOLD, MAPPED);
	(void)mallopt(M_TRIM_THRESHOLD, KEPT);
}

void *xmalloc(size_t n)
{
	return xrealloc(NULL, n);
}

void *xcalloc(size_t n, size_t size)
{
	void *p = calloc(n != 0 ? n : 1, size != 0 ? size : 1);
	if (p == NULL)
		out_of_memory(n * size);
	return p;
}

void *xrealloc(void *p, size_t n)
{
	void *q = realloc(p, n != 0 ? n : 1);
	if (q == NULL)
		out_of_memory(n);
	return q;
}

char *xstrdup(const char *s)
{
	return xstrndup(s, strlen(s));
}

char *xstrndup(const char *s, size_t n)
{
	char *p = xmalloc(n + 1);
	memcpy(p, s, n);
	p[n] = '\0';
	return p;
}

char *xasprintf(const char *fmt, ...)
{
	va_list ap;
	char *s = NULL;
	va_start(ap, fmt);
	if (vasprintf(&s, fmt, ap) < 0 || s == NULL)
		out_of_memory(0);
	va_end(ap);
	return s;
}

void buf_done(struct buf *b)
{
	free(b->data);
	*b = (struct buf){0};
}

void buf_grow(struct buf *b, size_t n)
{
	size_t cap = b->cap != 0 ? b->cap : 256;
	if (n > SIZE_MAX / 2 - b->size)
		out_of_memory(n);
	while (cap - b->size < n)
		cap = cap + cap / 2;
	b->data = xrealloc(b->data, cap);
	b->cap = cap;
}

void buf_add_str(struct buf *b, const char *s)
{
	buf_add(b, s, strlen(s));
}

void buf_put_number(struct buf *b, size_t at, uint64_t v, size_t size)
{
	v = htobe64(v << (64 - 8 * size));
	memcpy(b->data + at, &v, size);
}

void buf_add_hex(struct buf *b, struct bytes bytes)
{
	(void)hex_write((char *)buf_reserve(b, 2 * bytes.size + 1), bytes);
	b->size += 2 * bytes.size;
}

void buf_add_percent_encoded(struct buf *b, struct bytes bytes)
{
	for (size_t i = 0; i < bytes.size; i++) {
		const uint8_t c = bytes.data[i];
		const bool is_letter = (c | 0x20) >= 'a' && (c | 0x20) <= 'z';
		if (is_letter || (c != '\0' && strchr("0123456789-._~", c) != NULL))
			buf_add_byte(b, c);
		else
			buf_addf(b, "%%%02X", c);
	}
}

void buf_addf(struct buf *b, const char *fmt, ...)
{
	va_list ap, again;
	va_start(ap, fmt);
	va_copy(again, ap);
	size_t room = b->cap - b->size;
	int n = vsnprintf(b->data != NULL ? (char *)b->data + b->size : NULL, room, fmt, ap);
	va_end(ap);
	if (n > 0 && (size_t)n >= room)
		(void)vsnprintf((char *)buf_reserve(b, (size_t)n + 1), (size_t)n + 1, fmt, again);
	va_end(again);
	if (n > 0)
		b->size += (size_t)n;
}

void buf_consume(struct buf *b, size_t n)
{
	if (n == 0)
		return;
	memmove(b->data, b->data + n, b->size - n);
	b->size -= n;
}

const char *buf_str(struct buf *b)
{
	*buf_reserve(b, 1) = '\0';
	return (const char *)b->data;
}
