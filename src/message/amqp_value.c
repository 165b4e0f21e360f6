/* SPDX-License-Identifier: MIT */
#include "message/amqp_value.h"

#include <ctype.h>
#include <errno.h>
#include <stdlib.h>

#include "base/base64.h"
#include "base/fd.h"
#include "base/utf8.h"

struct type {
	const char *name;
	uint8_t letter; /* 0: none */
	bool is_base64;
};

static struct type type_by_name(struct bytes name)
{
	/* Besides the names of the wire's types.  An array stands for any JSON here. */
	static const struct type types[] = {
		{"int", 'l'},
		{"json", 'A'},
		{"base64", 'x', true},
		{"string-base64", 'S', true},
		{"array-base64", 'A', true}, /* for contents that cannot be shown otherwise */
		{"table-base64", 'F', true},
	};
	for (size_t i = 0; i < sizeof types / sizeof types[0]; i++)
		if (bytes_equal(name, bytes_str(types[i].name)))
			return types[i];
	uint8_t letter = field_letter(name);
	return (struct type){field_type(letter)->name, letter};
}

bool amqp_is_type(struct bytes name)
{
	return type_by_name(name).letter != 0;
}

/* ---- numbers -------------------------------------------------------------------------------- */

/* False: it is no number, or does not fit the type. */
static bool parse_number(const char *text, const struct field_type *t, uint64_t *ret)
{
	unsigned unused = 64 - 8u * t->size;
	char *end;
	bool fits = !isspace((unsigned char)text[0]);
	errno = 0;
	if (t->kind == FIELD_FLOAT) {
		double real = strtod(text, &end);
		float small = (float)real;
		uint32_t bits;
		memcpy(&bits, &small, sizeof bits);
		memcpy(ret, &real, sizeof *ret);
		*ret = t->size == sizeof bits ? bits : *ret;
		errno = 0; /* what is too large is infinite */
	} else if (t->is_signed) {
		int64_t v = strtoll(text, &end, 10);
		*ret = (uint64_t)v;
		fits = fits && (int64_t)(*ret << unused) >> unused == v;
	} else {
		*ret = strtoull(text, &end, 10);
		fits = isdigit((unsigned char)text[0]) && *ret << unused >> unused == *ret;
	}
	return fits && errno == 0 && end != text && *end == '\0';
}

static bool add_scalar(struct buf *out, const struct field_type *t, struct bytes text)
{
	/* Numbers are read as C strings, so a NUL inside would hide what stands behind it. */
	AUTO(free) char *s = xstrndup((const char *)text.data, text.size);
	uint64_t v = strcmp(s, "true") == 0;
	if (strlen(s) != text.size)
		return false;
	if (t->kind == FIELD_VOID)
		return text.size == 0;
	if (t->kind == FIELD_DECIMAL) {
		/* 12.34 is a scale of 2 and the integer 1234. */
		char *point = strchr(s, '.');
		size_t scale = point != NULL ? strlen(point + 1) : 0;
		if (point != NULL)
			memmove(point, point + 1, scale + 1);
		if (scale > UINT8_MAX)
			return false;
		buf_add_byte(out, (uint8_t)scale);
	}
	bool is_good =
		t->kind == FIELD_BOOL ? v == 1 || strcmp(s, "false") == 0 : parse_number(s, t, &v);
	buf_add_number(out, v, t->size);
	return is_good;
}

/* ---- from text and JSON to the wire --------------------------------------------------------- */

enum rc amqp_add_text(struct buf *out, struct bytes name, struct bytes text, struct err *err)
{
	const struct type type = type_by_name(name);
	const struct field_type *t = field_type(type.letter);
	if (type.letter == 0)
		return err_set(err, RC_REJECT, "\"%.*s\" is no type", (int)name.size,
			(const char *)name.data);
	if (!type.is_base64 && (t->kind == FIELD_ARRAY || t->kind == FIELD_TABLE)) {
		struct json v;
		if (!json_find(text, "", &v))
			return err_set(err, RC_REJECT, "not JSON at byte %zu: %s", v.at + 1, v.why);
		return amqp_add_json(out, &v, err);
	}
	buf_add_byte(out, type.letter);
	if (t->kind < FIELD_STRING)
		return add_scalar(out, t, text)
			? RC_OK
			: err_set(err, RC_REJECT, "\"%.*s\" is no %s", (int)text.size,
				  (const char *)text.data, type.name);
	buf_add_u32(out, 0); /* its length is known only behind it */
	size_t begin = out->size;
	if (!type.is_base64)
		buf_add(out, text.data, text.size);
	else if (!base64_decode(text, out))
		return err_set(err, RC_REJECT, "this is not base64");
	buf_put_number(out, begin - 4, out->size - begin, 4);
	return RC_OK;
}

enum rc amqp_add_name(struct buf *table, struct bytes name, struct err *err)
{
	if (name.size > 255)
		return err_set(err, RC_REJECT, "the name %.40s… is longer than 255 bytes",
			(const char *)name.data);
	buf_add_byte(table, (uint8_t)name.size);
	buf_add(table, name.data, name.size);
	return RC_OK;
}

static enum rc add_container(struct buf *out, const struct json *v, struct err *err)
{
	buf_add_byte(out, v->kind == JSON_ARRAY ? 'A' : 'F');
	buf_add_u32(out, 0); /* its length is known only behind it */
	size_t begin = out->size;
	for (struct json_each e = json_each_of(v); json_each_next(&e);) {
		AUTO(buf) struct buf name = {0};
		if (v->kind == JSON_OBJECT) {
			json_unescape(e.name, &name);
			if (amqp_add_name(out, buf_bytes(&name), err) != RC_OK)
				return err->rc;
		}
		if (amqp_add_json(out, &e.value, err) != RC_OK)
			return name.size != 0 ? err_ctx(err, "%s", buf_str(&name)) : err->rc;
	}
	buf_put_number(out, begin - 4, out->size - begin, 4);
	return RC_OK;
}

/* {"$type": …, "$value": …}; false when the object is none of these. */
static bool find_typed(const struct json *v, struct json *ret_type, struct json *ret_value)
{
	*ret_type = *ret_value = (struct json){.kind = JSON_ABSENT};
	for (struct json_each e = json_each_of(v); json_each_next(&e);) {
		if (bytes_equal(e.name, bytes_str("\"$type\"")))
			*ret_type = e.value;
		else if (bytes_equal(e.name, bytes_str("\"$value\"")))
			*ret_value = e.value;
		else
			return false;
	}
	return ret_type->kind == JSON_STRING;
}

static enum rc add_typed(
	struct buf *out, const struct json *name, const struct json *value, struct err *err)
{
	AUTO(buf) struct buf type = {0}, text = {0};
	json_unescape(name->raw, &type);
	const struct type t = type_by_name(buf_bytes(&type));
	enum field_kind kind = field_type(t.letter)->kind;
	if (t.letter == 'F' && !t.is_base64 && value->kind == JSON_OBJECT)
		return add_container(out, value, err); /* whatever its names are */
	if (!t.is_base64 && (kind == FIELD_ARRAY || kind == FIELD_TABLE))
		return err_set(
			err, RC_REJECT, "\"$type\" %s does not go with this \"$value\"", t.name);
	if (t.letter != 0 && (value->kind >= JSON_ARRAY || value->kind == JSON_NULL))
		return err_set(
			err, RC_REJECT, "\"$value\" of a %s is a string or a number", t.name);
	json_text(value, &text);
	return amqp_add_text(out, buf_bytes(&type), bytes_of(buf_str(&text), text.size), err);
}

enum rc amqp_add_json(struct buf *out, const struct json *v, struct err *err)
{
	static const char *const types[] = {[JSON_ABSENT] = "void",
		[JSON_NULL] = "void",
		[JSON_BOOL] = "bool",
		[JSON_NUMBER] = "int64",
		[JSON_STRING] = "string"};
	AUTO(buf) struct buf text = {0};
	struct json type, value;
	if (v->kind == JSON_OBJECT && find_typed(v, &type, &value))
		return add_typed(out, &type, &value, err);
	if (v->kind == JSON_OBJECT || v->kind == JSON_ARRAY)
		return add_container(out, v, err);
	if (v->kind != JSON_NULL)
		json_text(v, &text);
	const char *s = buf_str(&text);
	bool is_real = v->kind == JSON_NUMBER && strpbrk(s, ".eE") != NULL;
	return amqp_add_text(
		out, bytes_str(is_real ? "double" : types[v->kind]), bytes_of(s, text.size), err);
}

/* ---- from the wire to JSON ------------------------------------------------------------------ */

/* A frame of 128 kB has room for tables nested 17 000 deep; the stack has not. */
enum { MOST_DEPTH = 64 };

static void add_value(struct buf *out, const struct field *f, unsigned depth);

static void add_as_base64(struct buf *out, const struct field *f)
{
	bool is_bytes = f->kind == FIELD_BYTES;
	buf_addf(out, "{\"$type\": \"%s%s\", \"$value\": \"",
		is_bytes ? "" : field_type(f->letter)->name, is_bytes ? "base64" : "-base64");
	base64_encode(f->content, out);
	buf_add_str(out, "\"}");
}

/* False if it is nested too deep, or malformed, or has a name that JSON cannot carry.  The headers
 * themselves stay an object in that case, so that the others can still be read. */
static bool add_children(struct buf *out, const struct field *f, unsigned depth)
{
	const bool is_array = f->kind == FIELD_ARRAY;
	struct reader r = reader_of(f->content);
	struct field child;
	if (depth == MOST_DEPTH)
		return false;
	buf_add_byte(out, is_array ? '[' : '{');
	for (const char *comma = ""; field_next(&r, is_array, &child); comma = ", ") {
		buf_add_str(out, comma);
		if (!is_array) {
			if (depth != 0 && !utf8_is_valid(child.name))
				return false;
			json_add_string(out, child.name);
			buf_add_str(out, ": ");
		}
		add_value(out, &child, depth + 1);
	}
	buf_add_byte(out, is_array ? ']' : '}');
	return !r.bad;
}

static void add_array_or_table(struct buf *out, const struct field *f, unsigned depth)
{
	const struct props table = {.value[PROP_HEADERS] = f->content};
	size_t before = out->size;
	struct field type = {0};
	if (f->kind == FIELD_TABLE)
		(void)props_header(&table, bytes_str("$type"), &type);
	/* A table with an entry "$type" must not look like a typed value. */
	if (type.kind != FIELD_ABSENT)
		buf_add_str(out, "{\"$type\": \"table\", \"$value\": ");
	bool is_good = add_children(out, f, depth);
	if (type.kind != FIELD_ABSENT)
		buf_add_byte(out, '}');
	if (!is_good) {
		out->size = before;
		add_as_base64(out, f);
	}
}

static void add_value(struct buf *out, const struct field *f, unsigned depth)
{
	AUTO(buf) struct buf text = {0};
	if (f->kind == FIELD_ARRAY || f->kind == FIELD_TABLE) {
		add_array_or_table(out, f, depth);
		return;
	}
	if (f->kind == FIELD_BYTES || (f->kind == FIELD_STRING && !utf8_is_valid(f->content))) {
		add_as_base64(out, f);
		return;
	}
	if (!field_text(f, &text)) {
		buf_add_str(out, "null");
		return;
	}
	const char *s = buf_str(&text);
	bool is_quoted = f->kind == FIELD_STRING || strpbrk(s, "in") != NULL; /* inf, nan */
	bool is_double = f->letter == 'd' && !is_quoted;
	bool has_own_form = is_double || strchr("Slt", f->letter) != NULL;
	if (!has_own_form)
		buf_addf(out, "{\"$type\": \"%s\", \"$value\": ", field_type(f->letter)->name);
	if (is_quoted)
		json_add_string(out, buf_bytes(&text));
	else
		buf_add_str(out, s);
	if (is_double && strpbrk(s, ".e") == NULL)
		buf_add_str(out, ".0"); /* or it would be an integer */
	if (!has_own_form)
		buf_add_byte(out, '}');
}

void amqp_add_as_json(struct buf *out, const struct field *f)
{
	add_value(out, f, 0);
}
