/* SPDX-License-Identifier: MIT */
/* A growing byte buffer.  Out of memory ends the process: each of ours may die at any time. */
#ifndef INBOXD_BASE_BUF_H
#define INBOXD_BASE_BUF_H

#include "base/bytes.h"

#include <endian.h>
#include <stdint.h>

struct buf {
	uint8_t *data;
	size_t size; /* bytes in use */
	size_t cap;
};

void buf_done(struct buf *b);           /* frees; the buffer is empty and usable again */
void buf_grow(struct buf *b, size_t n); /* for buf_reserve */

/* Keeps the memory. */
static inline void buf_clear(struct buf *b)
{
	b->size = 0;
}

/* Returns room for n more bytes, behind size. */
static inline uint8_t *buf_reserve(struct buf *b, size_t n)
{
	if (b->data == NULL || b->cap - b->size < n)
		buf_grow(b, n);
	return b->data + b->size;
}

static inline void buf_add(struct buf *b, const void *data, size_t n)
{
	if (n == 0)
		return;
	memcpy(buf_reserve(b, n), data, n);
	b->size += n;
}

static inline void buf_add_byte(struct buf *b, uint8_t c)
{
	buf_add(b, &c, 1);
}

/* Integers are big-endian, as on the AMQP wire; size: 1 to 8 bytes. */
static inline void buf_add_number(struct buf *b, uint64_t v, size_t size)
{
	v = htobe64(v << (64 - 8 * size));
	buf_add(b, &v, size);
}
#define buf_add_u16(b, v) buf_add_number((b), (v), 2)
#define buf_add_u32(b, v) buf_add_number((b), (v), 4)
#define buf_add_u64(b, v) buf_add_number((b), (v), 8)
void buf_put_number(struct buf *b, size_t at, uint64_t v, size_t size); /* overwrites bytes */

void buf_add_str(struct buf *b, const char *s);
void buf_add_hex(struct buf *b, struct bytes bytes); /* two lower-case digits for each byte */
/* Appends a part of a URL.  Each byte but the unreserved characters of RFC 3986 becomes %XX. */
void buf_add_percent_encoded(struct buf *b, struct bytes bytes);
void buf_addf(struct buf *b, const char *fmt, ...) __attribute__((format(printf, 2, 3)));
void buf_consume(struct buf *b, size_t n); /* drops the first n bytes */
const char *buf_str(struct buf *b); /* NUL-terminates behind size; valid until the next change */

static inline struct bytes buf_bytes(const struct buf *b)
{
	return (struct bytes){.data = b->data, .size = b->size};
}

/* Makes malloc keep up to some megabytes of freed memory, so that a process does not ask the system
 * for memory again with each message. */
void memory_keep(void);

/* malloc, calloc, strdup that cannot fail: they abort the process. */
void *xmalloc(size_t n) __attribute__((returns_nonnull, malloc));
void *xcalloc(size_t n, size_t size) __attribute__((returns_nonnull, malloc));
void *xrealloc(void *p, size_t n) __attribute__((returns_nonnull));
char *xstrdup(const char *s) __attribute__((returns_nonnull));
char *xstrndup(const char *s, size_t n) __attribute__((returns_nonnull));
char *xasprintf(const char *fmt, ...) __attribute__((format(printf, 1, 2), returns_nonnull));

/* Reads integers and runs of bytes.  A read past the end sets bad and returns 0 or absent bytes. */
struct reader {
	const uint8_t *p;
	const uint8_t *end;
	bool bad;
};

static inline struct reader reader_of(struct bytes b)
{
	return (struct reader){
		.p = b.data, .end = b.data != NULL ? b.data + b.size : NULL, .bad = false};
}

static inline size_t reader_left(const struct reader *r)
{
	return (size_t)(r->end - r->p);
}

/* A big-endian integer of 1 to 8 bytes. */
static inline uint64_t reader_number(struct reader *r, size_t size)
{
	uint64_t v = 0;
	r->bad = r->bad || reader_left(r) < size;
	if (r->bad)
		return 0;
	memcpy(&v, r->p, size);
	r->p += size;
	return be64toh(v) >> (64 - 8 * size);
}
#define reader_u8(r) ((uint8_t)reader_number((r), 1))
#define reader_u16(r) ((uint16_t)reader_number((r), 2))
#define reader_u32(r) ((uint32_t)reader_number((r), 4))
#define reader_u64(r) reader_number((r), 8)

/* They are borrowed from what is read. */
static inline struct bytes reader_bytes(struct reader *r, size_t n)
{
	const uint8_t *p = r->p;
	r->bad = r->bad || reader_left(r) < n;
	if (r->bad)
		return (struct bytes){0};
	r->p += n;
	return bytes_of(p, n);
}

#endif
