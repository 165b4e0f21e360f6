/* SPDX-License-Identifier: MIT */
/* Finds the value in a section of AMQP 1.0 (parts 1.2 and 3.2 of its specification). */
#include "message/amqp1.h"

enum {
	DESCRIBED = 0x00,
	SMALL_ULONG = 0x53,
	ULONG = 0x80,
	/* Each kind of section in an AMQP 1.0 message has its own descriptor code. */
	HEADER = 0x70,
	DATA = 0x75,
	SEQUENCE = 0x76,
	VALUE = 0x77,
	FOOTER = 0x78,
	/* In a type code, the high four bits give the width of the size, the low four the kind. */
	EMPTY = 0x40,
	NARROW = 0xa0,
	WIDE = 0xb0,
	BINARY = 0x0,
	STRING = 0x1,
	SYMBOL = 0x3,
};

struct value {
	uint8_t code;
	struct bytes content;
};

static struct value read_value(struct reader *r)
{
	static const uint8_t fixed_sizes[] = {0, 1, 2, 4, 8, 16};
	const uint8_t code = reader_u8(r);
	size_t size = 0;
	if (code >= NARROW)
		size = (code & (WIDE - NARROW)) != 0 ? reader_u32(r) : reader_u8(r);
	else if (code >= EMPTY)
		size = fixed_sizes[(code - EMPTY) >> 4];
	else
		r->bad = true;
	return (struct value){code, reader_bytes(r, size)};
}

static bool is_kind(struct value v, unsigned kind)
{
	return v.code == (NARROW | kind) || v.code == (WIDE | kind);
}

/* Returns the descriptor of the next section, or 0 if no section begins at the reader. */
static uint64_t read_descriptor(struct reader *r)
{
	static const char *const names[] = {"amqp:header:list", "amqp:delivery-annotations:map",
		"amqp:message-annotations:map", "amqp:properties:list",
		"amqp:application-properties:map", "amqp:data:binary", "amqp:amqp-sequence:list",
		"amqp:amqp-value:*", "amqp:footer:map"};
	if (reader_u8(r) != DESCRIBED)
		return 0;
	const struct value v = read_value(r);
	struct reader number = reader_of(v.content);
	if (!r->bad && (v.code == SMALL_ULONG || v.code == ULONG))
		return reader_number(&number, v.content.size);
	for (size_t i = 0; i < sizeof names / sizeof names[0]; i++)
		if (is_kind(v, SYMBOL) && bytes_equal(v.content, bytes_str(names[i])))
			return HEADER + i;
	return 0;
}

/* Finds the next text or binary value.  Returns false at the end of the body, and also for any
 * other kind of content, for which it sets r->bad. */
static bool next_content(struct reader *r, struct bytes *ret)
{
	while (!r->bad && reader_left(r) != 0) {
		const uint64_t section = read_descriptor(r);
		const struct value v = read_value(r);
		if (section == DATA || section == VALUE) {
			r->bad |= !is_kind(v, BINARY) && !is_kind(v, STRING) && !is_kind(v, SYMBOL);
			*ret = v.content;
			return !r->bad;
		}
		r->bad |= section < HEADER || section > FOOTER || section == SEQUENCE;
	}
	return false;
}

bool amqp1_content(struct bytes body, struct bytes *ret)
{
	struct reader r = reader_of(body);
	struct bytes value, second;
	if (!next_content(&r, &value) || next_content(&r, &second) || r.bad)
		return false;
	*ret = value;
	return true;
}

bool amqp1_join(struct bytes body, struct buf *out)
{
	struct reader r = reader_of(body);
	const size_t size = out->size;
	bool has_content = false;
	for (struct bytes value; next_content(&r, &value); has_content = true)
		buf_add(out, value.data, value.size);
	if (r.bad)
		out->size = size;
	return has_content && !r.bad;
}
