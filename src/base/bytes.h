/* SPDX-License-Identifier: MIT */
/* A borrowed run of bytes; data == NULL means absent, which is not the same as empty. */
#ifndef INBOXD_BASE_BYTES_H
#define INBOXD_BASE_BYTES_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

struct bytes {
	const uint8_t *data;
	size_t size;
};

static inline struct bytes bytes_of(const void *data, size_t size)
{
	return (struct bytes){.data = data, .size = size};
}

static inline struct bytes bytes_str(const char *s)
{
	return (struct bytes){.data = (const uint8_t *)s, .size = s != NULL ? strlen(s) : 0};
}

static inline struct bytes bytes_or_empty(struct bytes b)
{
	return b.data != NULL ? b : bytes_str("");
}

/* For libraries that lack const in places where they only read. */
#define UNCONST(pointer) ((void *)(uintptr_t)(pointer)) /* NOLINT(performance-no-int-to-ptr) */

static inline bool bytes_equal(struct bytes a, struct bytes b)
{
	return a.size == b.size && (a.size == 0 || memcmp(a.data, b.data, a.size) == 0);
}

/* Whether text is the pattern; if that ends in *, whether text begins with it. */
static inline bool bytes_match(struct bytes text, const char *pattern)
{
	size_t n = strcspn(pattern, "*");
	return (text.size == n || (text.size > n && pattern[n] == '*')) &&
		(n == 0 || memcmp(text.data, pattern, n) == 0);
}

static inline int bytes_compare(struct bytes a, struct bytes b)
{
	size_t n = a.size < b.size ? a.size : b.size;
	int c = n != 0 ? memcmp(a.data, b.data, n) : 0;
	return c != 0 ? c : (a.size > b.size) - (a.size < b.size);
}

/* The value of a hexadecimal digit; -1: c is not one. */
static inline int hex_value(uint8_t c)
{
	if (c >= '0' && c <= '9')
		return c - '0';
	c |= 0x20;
	return c >= 'a' && c <= 'f' ? c - 'a' + 10 : -1;
}

/* The value of the two hexadecimal digits at p; -1: there are not two.  It reads nothing behind a
 * NUL. */
static inline int hex_byte(const char *p)
{
	const int high = hex_value((uint8_t)p[0]);
	const int low = high >= 0 ? hex_value((uint8_t)p[1]) : -1;
	return low >= 0 ? high << 4 | low : -1;
}

/* Writes two lower-case digits for each byte, and a NUL.  Returns the address of the NUL. */
static inline char *hex_write(char *to, struct bytes bytes)
{
	static const char digits[] = "0123456789abcdef";
	for (size_t i = 0; i < bytes.size; i++) {
		*to++ = digits[bytes.data[i] >> 4];
		*to++ = digits[bytes.data[i] & 15];
	}
	*to = '\0';
	return to;
}

#endif
