/* SPDX-License-Identifier: MIT */
/* Well-formed UTF-8 (RFC 3629): no overlong forms, no surrogates, nothing beyond U+10FFFF. */
#ifndef INBOXD_BASE_UTF8_H
#define INBOXD_BASE_UTF8_H

#include "base/buf.h"

#define UTF8_REPLACEMENT "\xef\xbf\xbd" /* U+FFFD */

/* Length of the well-formed sequence at p (1 to 4), and its code point if ret is not NULL; 0 if
 * there is none.  left must not be 0. */
size_t utf8_decode(const uint8_t *p, size_t left, uint32_t *ret);

bool utf8_is_valid(struct bytes text);

/* Returns the text without the byte order mark of UTF-8 at its beginning. */
static inline struct bytes utf8_without_mark(struct bytes text)
{
	const bool has_mark = text.size >= 3 && memcmp(text.data, "\xef\xbb\xbf", 3) == 0;
	return has_mark ? bytes_of(text.data + 3, text.size - 3) : text;
}

static inline bool utf16_has_mark(struct bytes text)
{
	return text.size >= 2 &&
		(memcmp(text.data, "\xff\xfe", 2) == 0 || memcmp(text.data, "\xfe\xff", 2) == 0);
}

/* Appends a code point, which must not be a surrogate. */
void utf8_add(struct buf *out, uint32_t code_point);

/* The length, at most max bytes, at which text can be cut without cutting a character.  Bytes that
 * are not UTF-8 are cut anywhere. */
size_t utf8_cut(struct bytes text, size_t max);

/* Copies text as UTF-8 into out (size bytes with the ending NUL, at least 4).  What is not UTF-8,
 * and control characters except tab and newline, become U+FFFD.  A text that does not fit is cut
 * after a character and ends with an ellipsis. */
void utf8_clean(struct bytes text, char *out, size_t size);

/* False for control characters, and for format characters that look like nothing or that hide,
 * reorder or break the text around them. */
bool utf8_is_visible(uint32_t code_point);

#endif
