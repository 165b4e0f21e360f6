/* SPDX-License-Identifier: MIT */
/* Reads texts with placeholders, such as "order {json:/id}".  {{ is a plain brace. */
#ifndef INBOXD_BASE_TEMPLATE_H
#define INBOXD_BASE_TEMPLATE_H

#include "base/buf.h"

#define TEMPLATE_NOT_CLOSED "a \"{\" is not closed; write {{ for a plain one"

/* Appends the text up to the next placeholder, and returns its name, owned.  NULL: there is none;
 * then *rest is empty, unless a brace is not closed. */
static inline char *template_next(const char **rest, struct buf *out)
{
	const char *p = *rest;
	for (; *p != '\0' && (p[0] != '{' || p[1] == '{'); p += *p == '{' ? 2 : 1)
		buf_add_byte(out, (uint8_t)*p);
	const char *end = strchr(p, '}');
	*rest = end != NULL ? end + 1 : p;
	return end != NULL ? xstrndup(p + 1, (size_t)(end - p - 1)) : NULL;
}

#endif
