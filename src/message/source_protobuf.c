/* SPDX-License-Identifier: MIT */
/* Reads `protobuf:` sources, such as "2.1:int64": the numbers of the fields that lead to a value,
 * and its type.  The wire format has neither names nor types. */
#include "base/fd.h"
#include "message/binary_text.h"
#include "message/source.h"

#include <inttypes.h>
#include <stdlib.h>

enum wire_type { VARINT, FIXED64, SIZED, GROUP_BEGIN, GROUP_END, FIXED32 };
enum { NUMBER_MAX = (1 << 29) - 1, PATH_MAX_SIZE = 16 };

#define OPTIONAL "optional_"
#define IMPLICIT "implicit_"

static const struct type {
	const char *name;
	enum wire_type wire;
	enum { SIGNED, UNSIGNED, ZIGZAG, REAL, BOOLEAN, BYTES, TIME } form;
	unsigned bits;
} types[] = {{"string", SIZED, BYTES}, {"bytes", SIZED, BYTES}, {"bool", VARINT, BOOLEAN, 64},
	{"int32", VARINT, SIGNED, 32}, {"int64", VARINT, SIGNED, 64}, {"enum", VARINT, SIGNED, 32},
	{"uint32", VARINT, UNSIGNED, 32}, {"uint64", VARINT, UNSIGNED, 64},
	{"sint32", VARINT, ZIGZAG, 32}, {"sint64", VARINT, ZIGZAG, 64},
	{"fixed32", FIXED32, UNSIGNED, 32}, {"fixed64", FIXED64, UNSIGNED, 64},
	{"sfixed32", FIXED32, SIGNED, 32}, {"sfixed64", FIXED64, SIGNED, 64},
	{"float", FIXED32, REAL, 32}, {"double", FIXED64, REAL, 64}, {"timestamp", VARINT, TIME}};

struct path {
	uint32_t numbers[PATH_MAX_SIZE + 1]; /* A timestamp has one more level. */
	size_t n;
	const struct type *type;
	bool is_optional;
	bool merges_lists;
	enum source_use use;
};

static const char *read_path(const char *text, struct path *p)
{
	char *end;
	do {
		const unsigned long number = strtoul(text, &end, 10);
		if (*text < '1' || *text > '9' || number > NUMBER_MAX ||
			(*end != '.' && *end != ':'))
			return "write the number of the field and its type, as in "
			       "protobuf:1:string, or protobuf:2.1:int64 for a field of an inner "
			       "message";
		if (p->n == PATH_MAX_SIZE)
			return "a path has at most 16 numbers";
		p->numbers[p->n++] = (uint32_t)number;
		text = end + 1;
	} while (*end == '.');
	p->is_optional = strncmp(text, OPTIONAL, strlen(OPTIONAL)) == 0;
	if (p->is_optional || strncmp(text, IMPLICIT, strlen(IMPLICIT)) == 0)
		text = strchr(text, '_') + 1;
	for (p->type = types; p->type < types + sizeof types / sizeof types[0]; p->type++)
		if (strcmp(p->type->name, text) == 0)
			return NULL;
	return "the type is a scalar type such as string or int64, or enum, or timestamp, and may "
	       "begin with " OPTIONAL " or " IMPLICIT;
}

const char *source_protobuf_error(const char *argument)
{
	return read_path(argument, &(struct path){0});
}

const char *source_protobuf_default(const struct source *s)
{
	struct path p = {0};
	if (!bytes_equal(bytes_str(s->type.name), bytes_str("protobuf:")) ||
		read_path(s->argument, &p) != NULL || p.is_optional || p.type->form == TIME)
		return NULL;
	return p.type->form == BYTES ? "" : p.type->form == BOOLEAN ? "false" : "0";
}

/* ---- the wire format ------------------------------------------------------------------------- */

struct record {
	uint64_t number, value;
	enum wire_type wire;
	struct bytes content;
};

static uint64_t read_varint(struct reader *r)
{
	uint64_t value = 0;
	for (unsigned shift = 0; shift < 64; shift += 7) {
		const uint8_t byte = reader_u8(r);
		value |= (uint64_t)(byte & 0x7f) << shift;
		if (byte < 0x80)
			return value;
	}
	r->bad = true;
	return 0;
}

static struct record read_record(struct reader *r)
{
	const uint64_t tag = read_varint(r);
	struct record f = {.number = tag >> 3, .wire = (enum wire_type)(tag & 7)};
	r->bad |= f.number == 0 || f.number > NUMBER_MAX || f.wire > FIXED32;
	if (f.wire == VARINT || f.wire == SIZED)
		f.value = read_varint(r);
	else if (f.wire == FIXED64)
		f.value = __builtin_bswap64(reader_u64(r));
	else if (f.wire == FIXED32)
		f.value = __builtin_bswap32(reader_u32(r));
	if (f.wire == SIZED)
		f.content = reader_bytes(r, f.value < SIZE_MAX ? (size_t)f.value : SIZE_MAX);
	return f;
}

struct found {
	struct record last; /* Its number is 0 if the field is absent. */
	bool has_parent;
	bool has_list; /* A message on the path is repeated. */
	const char *error;
};

/* As in every parser, the last value of a field wins, and the parts of an inner message are merged.
 * The items of a list look like such parts, except that they directly follow each other.  Only the
 * last item counts, unless p->merges_lists. */
static void find(const struct path *p, size_t depth, struct bytes message, struct found *ret)
{
	struct reader r = reader_of(message);
	const bool is_last = depth + 1 == p->n;
	bool was_wanted = false, is_list = false;
	size_t groups = 0;
	ret->has_parent |= is_last;
	while (!r.bad && reader_left(&r) != 0) {
		const struct record f = read_record(&r);
		const bool is_wanted = !r.bad && groups == 0 && f.number == p->numbers[depth];
		is_list |= is_wanted && was_wanted && !is_last;
		was_wanted = is_wanted;
		if (is_wanted && is_list && !p->merges_lists)
			*ret = (struct found){.has_list = true, .error = ret->error};
		if (is_wanted && f.wire != (is_last ? p->type->wire : SIZED))
			ret->error = "a field has another type in this message, or is repeated";
		else if (is_wanted && is_last)
			ret->last = f;
		else if (is_wanted)
			find(p, depth + 1, f.content, ret);
		if (f.wire == GROUP_BEGIN)
			groups++;
		else if (f.wire == GROUP_END && groups-- == 0)
			r.bad = true;
	}
	if (r.bad || groups != 0)
		ret->error = depth == 0 ? "the body is not a Protobuf message, or is incomplete"
					: "a field on the path is not a message";
}

/* ---- values ---------------------------------------------------------------------------------- */

static void add_scalar(const struct path *p, struct record f, struct buf *out)
{
	const struct type *t = p->type;
	const uint64_t value = t->bits == 32 ? (uint32_t)f.value : f.value;
	if (t->form == BYTES)
		buf_add(out, f.content.data, f.content.size);
	else if (t->form == BOOLEAN)
		buf_add_str(out, value != 0 ? "true" : "false");
	else if (t->form == REAL)
		binary_add_real(out, value, t->bits, p->use);
	else if (t->form == UNSIGNED)
		buf_addf(out, "%" PRIu64, value);
	else if (t->form == ZIGZAG)
		buf_addf(out, "%" PRId64, (int64_t)(value >> 1 ^ (0 - (value & 1))));
	else
		buf_addf(out, "%" PRId64, t->bits == 32 ? (int32_t)value : (int64_t)value);
}

static void add_timestamp(struct path p, struct bytes body, struct found *seconds, struct buf *out)
{
	struct found nanos = {0};
	p.numbers[p.n++] = 1;
	find(&p, 0, body, seconds);
	p.numbers[p.n - 1] = 2;
	find(&p, 0, body, &nanos);
	if (seconds->error == NULL && seconds->has_parent &&
		(nanos.error != NULL ||
			!binary_add_time(out, (int64_t)seconds->last.value, nanos.last.value)))
		seconds->error = "the field is not a Timestamp";
}

/* Publishers leave out a field that is zero or empty, unless it is optional. */
static struct found add_value(const struct path *p, struct bytes body, struct buf *out)
{
	struct found f = {0};
	if (p->type->form == TIME) {
		add_timestamp(*p, body, &f, out);
		return f;
	}
	find(p, 0, body, &f);
	f.has_parent &= f.last.number != 0 || !p->is_optional;
	if (f.has_parent)
		add_scalar(p, f.last, out);
	return f;
}

static bool is_same_if_merged(struct path p, struct bytes body, bool is_present, struct bytes value)
{
	AUTO(buf) struct buf merged = {0};
	p.merges_lists = true;
	return add_value(&p, body, &merged).has_parent == is_present &&
		bytes_equal(buf_bytes(&merged), value);
}

static enum source_result result_of(const struct type *type)
{
	if (type->form == BYTES || type->form == TIME)
		return strcmp(type->name, "bytes") == 0 ? SOURCE_BYTES : SOURCE_PRESENT;
	return type->form == BOOLEAN ? SOURCE_BOOL : SOURCE_NUMBER;
}

/* 0.4.0 has merged the items of a list for the keys and fingerprints that it stored.  A copy of
 * such a message must neither get another key nor become a mismatch. */
enum source_result source_protobuf_get(const struct source *s, struct bytes body,
	enum source_use use, struct buf *out, struct err *err)
{
	const size_t start = out->size;
	struct path p = {.merges_lists = use == SOURCE_AS_FINGERPRINT, .use = use};
	struct found f = {.error = read_path(s->argument, &p)};
	p.is_optional |= s->needs_presence;
	if (f.error == NULL)
		f = add_value(&p, body, out);
	if (f.error == NULL && f.has_list && use == SOURCE_AS_KEY &&
		!is_same_if_merged(p, body, f.has_parent,
			bytes_of((const uint8_t *)buf_str(out) + start, out->size - start)))
		f.error = "the field is in an earlier item of a list, but not in the last one";
	if (f.error == NULL)
		return f.has_parent ? source_found(use, result_of(p.type)) : SOURCE_MISSING;
	(void)err_set(err, RC_REJECT, "protobuf:%s: %s", s->argument, f.error);
	return SOURCE_UNUSABLE;
}
