/* SPDX-License-Identifier: MIT */
#include "message/props.h"

#include <inttypes.h>
#include <math.h>
#include <stdio.h>
#include <stdlib.h>

/* In the order of the flags, from bit 15 down (AMQP 0-9-1, class basic). */
const char *const prop_names[PROP_COUNT] = {
	[PROP_CONTENT_TYPE] = "content_type",
	[PROP_CONTENT_ENCODING] = "content_encoding",
	[PROP_HEADERS] = "headers",
	[PROP_DELIVERY_MODE] = "delivery_mode",
	[PROP_PRIORITY] = "priority",
	[PROP_CORRELATION_ID] = "correlation_id",
	[PROP_REPLY_TO] = "reply_to",
	[PROP_EXPIRATION] = "expiration",
	[PROP_MESSAGE_ID] = "message_id",
	[PROP_TIMESTAMP] = "timestamp",
	[PROP_TYPE] = "type",
	[PROP_USER_ID] = "user_id",
	[PROP_APP_ID] = "app_id",
	[PROP_CLUSTER_ID] = "cluster_id",
};

bool props_decode(struct bytes raw, struct props *ret)
{
	struct reader r = reader_of(raw);
	uint16_t flags = reader_u16(&r);
	*ret = (struct props){0};
	for (enum prop i = 0; i < PROP_COUNT; i++) {
		size_t size = prop_number_size(i);
		if ((flags & (0x8000u >> i)) == 0)
			continue;
		if (i == PROP_HEADERS)
			size = reader_u32(&r);
		else if (size == 0)
			size = reader_u8(&r);
		ret->value[i] = reader_bytes(&r, size);
	}
	/* Bit 0 would announce a second flag word, bit 1 a property that class basic lacks. */
	if (!r.bad && (flags & 3) == 0 && reader_left(&r) == 0)
		return true;
	*ret = (struct props){0};
	return false;
}

static void add_shortstr(struct buf *out, struct bytes text)
{
	size_t n = text.size < 255 ? text.size : 255;
	buf_add_byte(out, (uint8_t)n);
	buf_add(out, text.data, n);
}

static void add_longstr(struct buf *out, struct bytes text)
{
	buf_add_u32(out, (uint32_t)text.size);
	buf_add(out, text.data, text.size);
}

void props_encode(struct buf *out, const struct props *p)
{
	size_t at = out->size;
	uint16_t flags = 0;
	buf_add_u16(out, 0);
	for (enum prop i = 0; i < PROP_COUNT; i++) {
		struct bytes value = p->value[i];
		if (value.data == NULL)
			continue;
		flags |= (uint16_t)(0x8000u >> i);
		if (i == PROP_HEADERS)
			add_longstr(out, value);
		else if (prop_number_size(i) == 0)
			add_shortstr(out, value);
		else
			buf_add(out, value.data, value.size);
	}
	buf_put_number(out, at, flags, sizeof flags);
}

enum prop prop_by_name(struct bytes name)
{
	for (enum prop i = 0; i < PROP_COUNT; i++)
		if (i != PROP_HEADERS && bytes_equal(name, bytes_str(prop_names[i])))
			return i;
	return PROP_COUNT;
}

size_t prop_number_size(enum prop p)
{
	return p == PROP_TIMESTAMP ? 8 : p == PROP_DELIVERY_MODE || p == PROP_PRIORITY ? 1 : 0;
}

uint64_t props_number(const struct props *p, enum prop which)
{
	struct reader r = reader_of(p->value[which]);
	return r.p != NULL ? reader_number(&r, prop_number_size(which)) : 0;
}

bool props_text(const struct props *p, enum prop which, struct buf *out)
{
	if (p->value[which].data == NULL)
		return false;
	if (prop_number_size(which) != 0)
		buf_addf(out, "%" PRIu64, props_number(p, which));
	else
		buf_add(out, p->value[which].data, p->value[which].size);
	return true;
}

/* By their letters, as RabbitMQ and all its clients use them.  RabbitMQ has no unsigned 64-bit
 * integer, but other programs may have stored one. */
static const struct field_type types[] = {
	['A'] = {"array", FIELD_ARRAY},
	['B'] = {"uint8", FIELD_INTEGER, 1},
	['D'] = {"decimal", FIELD_DECIMAL, 4, true},
	['F'] = {"table", FIELD_TABLE},
	['I'] = {"int32", FIELD_INTEGER, 4, true},
	['L'] = {"uint64", FIELD_INTEGER, 8},
	['S'] = {"string", FIELD_STRING},
	['T'] = {"timestamp", FIELD_TIMESTAMP, 8},
	['V'] = {"void", FIELD_VOID},
	['b'] = {"int8", FIELD_INTEGER, 1, true},
	['d'] = {"double", FIELD_FLOAT, 8},
	['f'] = {"float", FIELD_FLOAT, 4},
	['i'] = {"uint32", FIELD_INTEGER, 4},
	['l'] = {"int64", FIELD_INTEGER, 8, true},
	['s'] = {"int16", FIELD_INTEGER, 2, true},
	['t'] = {"bool", FIELD_BOOL, 1},
	['u'] = {"uint16", FIELD_INTEGER, 2},
	['x'] = {"bytes", FIELD_BYTES},
};

const struct field_type *field_type(uint8_t letter)
{
	static const struct field_type none = {.kind = FIELD_ABSENT};
	return letter < sizeof types / sizeof types[0] ? &types[letter] : &none;
}

uint8_t field_letter(struct bytes name)
{
	for (size_t i = 0; i < sizeof types / sizeof types[0]; i++)
		if (types[i].name != NULL && bytes_equal(name, bytes_str(types[i].name)))
			return (uint8_t)i;
	return 0;
}

static void read_number(struct reader *r, const struct field_type *t, struct field *f)
{
	unsigned unused = 64 - 8u * t->size;
	uint64_t v = reader_number(r, t->size);
	f->unsigned_integer = v;
	f->integer = t->is_signed ? (int64_t)(v << unused) >> unused : (int64_t)v;
	f->is_unsigned = !t->is_signed && v > INT64_MAX;
	if (t->kind == FIELD_FLOAT && t->size == 4) {
		float real;
		uint32_t bits = (uint32_t)v;
		memcpy(&real, &bits, sizeof real);
		f->real = (double)real;
	} else if (t->kind == FIELD_FLOAT) {
		memcpy(&f->real, &v, sizeof f->real);
	}
}

bool field_next(struct reader *r, bool is_array, struct field *ret)
{
	if (r->bad || reader_left(r) == 0)
		return false;
	*ret = (struct field){0};
	if (!is_array)
		ret->name = reader_bytes(r, reader_u8(r));
	ret->letter = reader_u8(r);
	const struct field_type *t = field_type(ret->letter);
	ret->kind = t->kind;
	if (t->kind == FIELD_DECIMAL)
		ret->scale = reader_u8(r);
	if (t->size != 0)
		read_number(r, t, ret);
	else if (t->kind >= FIELD_STRING)
		ret->content = reader_bytes(r, reader_u32(r));
	r->bad = r->bad || t->kind == FIELD_ABSENT;
	return !r->bad;
}

bool props_header(const struct props *p, struct bytes name, struct field *ret)
{
	struct reader r = reader_of(p->value[PROP_HEADERS]);
	struct field f;
	*ret = (struct field){.kind = FIELD_ABSENT};
	while (field_next(&r, false, &f))
		if (bytes_equal(f.name, name))
			*ret = f;
	return !r.bad;
}

static void add_decimal(struct buf *out, int64_t value, uint8_t scale)
{
	uint64_t magnitude = value < 0 ? (uint64_t)-value : (uint64_t)value;
	char digits[300];
	(void)snprintf(digits, sizeof digits, "%0*" PRIu64, (int)scale + 1, magnitude);
	size_t n = strlen(digits);
	buf_addf(out, "%s%.*s", value < 0 ? "-" : "", (int)(n - scale), digits);
	if (scale != 0)
		buf_addf(out, ".%s", digits + n - scale);
}

/* Appends the shortest decimal that is read as the same double.  It has a point, even if a handler
 * has set a locale with a comma. */
static void add_real(struct buf *out, double v)
{
	char text[40];
	if (isnan(v)) {
		buf_add_str(out, "nan");
		return;
	}
	for (int digits = 1; digits <= 17; digits++) {
		(void)snprintf(text, sizeof text, "%.*g", digits, v);
		if (strtod(text, NULL) == v)
			break;
	}
	size_t whole = strspn(text, "+-0123456789einf"), rest = whole;
	while (text[rest] != '\0' && strchr("0123456789", text[rest]) == NULL)
		rest++;
	buf_add(out, text, whole);
	if (rest != whole)
		buf_add_byte(out, '.');
	buf_add_str(out, text + rest);
}

bool field_text(const struct field *f, struct buf *out)
{
	switch (f->kind) {
	case FIELD_BOOL:
		buf_add_str(out, f->integer != 0 ? "true" : "false");
		return true;
	case FIELD_INTEGER:
	case FIELD_TIMESTAMP:
		if (f->is_unsigned)
			buf_addf(out, "%" PRIu64, f->unsigned_integer);
		else
			buf_addf(out, "%" PRId64, f->integer);
		return true;
	case FIELD_FLOAT:
		add_real(out, f->real);
		return true;
	case FIELD_DECIMAL:
		add_decimal(out, f->integer, f->scale);
		return true;
	case FIELD_STRING:
	case FIELD_BYTES:
		buf_add(out, f->content.data, f->content.size);
		return true;
	case FIELD_ABSENT:
	case FIELD_VOID:
	case FIELD_ARRAY:
	case FIELD_TABLE:
		break;
	}
	return false;
}

void field_add_string(struct buf *table, const char *name, struct bytes value)
{
	add_shortstr(table, bytes_str(name));
	buf_add_byte(table, 'S');
	add_longstr(table, value);
}

void field_add_integer(struct buf *table, const char *name, int64_t value)
{
	add_shortstr(table, bytes_str(name));
	buf_add_byte(table, 'l');
	buf_add_u64(table, (uint64_t)value);
}
