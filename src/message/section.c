/* SPDX-License-Identifier: MIT */
/* Finds the value in a section of AMQP 1.0 (parts 1.2 and 3.2 of its specification). */
#include "message/section.h"

enum {
	DESCRIBED = 0x00,
	SMALL_ULONG = 0x53,
	DATA = 0x75,
	VALUE = 0x77,
	/* Of the code of a type: the high half says how wide the size is, the low half the kind. */
	NARROW = 0xa0,
	WIDE = 0xb0,
	BINARY = 0x0,
	STRING = 0x1,
	SYMBOL = 0x3,
	SIZE_AT = 4,
};

/* Takes the first section off *rest. */
static bool take_section(struct bytes *rest, struct bytes *ret)
{
	const struct bytes body = *rest;
	const uint8_t *p = body.data;
	if (body.size <= SIZE_AT || p[0] != DESCRIBED || p[1] != SMALL_ULONG ||
		(p[2] != VALUE && p[2] != DATA))
		return false;
	unsigned width = p[3] & 0xf0u, kind = p[3] & 0x0fu;
	size_t start = SIZE_AT + (width == WIDE ? 4 : 1), size = 0;
	if ((width != NARROW && width != WIDE) || body.size < start ||
		(kind != BINARY && kind != STRING && kind != SYMBOL))
		return false;
	for (size_t i = SIZE_AT; i < start; i++)
		size = size << 8 | p[i];
	if (size > body.size - start)
		return false;
	*ret = bytes_of(p + start, size);
	*rest = bytes_of(p + start + size, body.size - start - size);
	return true;
}

bool section_content(struct bytes body, struct bytes *ret)
{
	struct bytes value;
	if (!take_section(&body, &value) || body.size != 0)
		return false;
	*ret = value;
	return true;
}

bool section_join(struct bytes body, struct buf *out)
{
	for (struct bytes value; take_section(&body, &value);)
		buf_add(out, value.data, value.size);
	return body.size == 0;
}
