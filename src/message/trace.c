/* SPDX-License-Identifier: MIT */
/* A traceparent is VERSION-TRACE-SPAN-FLAGS, in lower-case hexadecimal digits. */
#include "message/trace.h"

#include <inttypes.h>
#include <stdio.h>

enum {
	PARENT_SIZE = 55,
	VALUE_MAX = 512, /* the standard asks to pass on at least so much */
	HEADERS_MAX = 120 << 10,
};

struct bytes trace_header(const struct props *p, const char *name)
{
	struct field f;
	bool is_good = props_header(p, bytes_str(name), &f) &&
		(f.kind == FIELD_STRING || f.kind == FIELD_BYTES) && f.content.size <= VALUE_MAX;
	for (size_t i = 0; is_good && i < f.content.size; i++)
		is_good = f.content.data[i] >= ' ' && f.content.data[i] <= '~';
	return is_good ? f.content : bytes_of(NULL, 0);
}

static uint64_t read_hex(struct reader *r, size_t digits)
{
	uint64_t value = 0;
	for (size_t i = 0; i < digits; i++) {
		uint8_t c = reader_u8(r);
		r->bad = r->bad || hex_value(c) < 0 || (c >= 'A' && c <= 'F');
		value = value << 4 | (hex_value(c) & 0xf);
	}
	return value;
}

static void read_dash(struct reader *r)
{
	bool is_dash = reader_u8(r) == '-';
	r->bad = r->bad || !is_dash;
}

bool trace_read(const struct props *p, struct trace_context *ret)
{
	struct reader r = reader_of(trace_header(p, "traceparent"));
	struct trace_context c;
	uint64_t version = read_hex(&r, 2);
	read_dash(&r);
	c.trace_id[0] = read_hex(&r, 16);
	c.trace_id[1] = read_hex(&r, 16);
	read_dash(&r);
	c.span_id = read_hex(&r, 16);
	read_dash(&r);
	c.flags = (uint8_t)read_hex(&r, 2);
	/* Later versions may have more fields. */
	bool has_ended = reader_left(&r) == 0 || (version != 0 && reader_u8(&r) == '-');
	if (r.bad || !has_ended || version == 0xff || (c.trace_id[0] | c.trace_id[1]) == 0 ||
		c.span_id == 0)
		return false;
	*ret = c;
	return true;
}

bool trace_replace(const struct props *p, const struct trace_context *context, struct buf *out)
{
	struct reader r = reader_of(p->value[PROP_HEADERS]);
	struct trace_context old;
	struct field f;
	char text[PARENT_SIZE + 1];
	const size_t before = out->size;
	const bool keeps_state = trace_read(p, &old);
	if (reader_left(&r) > HEADERS_MAX)
		return false;
	for (const uint8_t *begin = r.p; field_next(&r, false, &f); begin = r.p)
		if (!bytes_match(f.name, "traceparent") &&
			(keeps_state || !bytes_match(f.name, "tracestate")))
			buf_add(out, begin, (size_t)(r.p - begin));
	if (r.bad) {
		out->size = before;
		return false;
	}
	(void)snprintf(text, sizeof text, "00-%016" PRIx64 "%016" PRIx64 "-%016" PRIx64 "-%02x",
		context->trace_id[0], context->trace_id[1], context->span_id,
		context->flags & (TRACE_SAMPLED | TRACE_RANDOM));
	field_add_string(out, "traceparent", bytes_str(text));
	return true;
}
