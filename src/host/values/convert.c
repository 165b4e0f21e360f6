/* SPDX-License-Identifier: MIT */
/* Writes values: first as JSON, then as bodies and parameters, which fall back on JSON. */
#include "host/values/convert.h"

#include "base/decimal.h"
#include "base/fd.h"
#include "base/json.h"
#include "base/utf8.h"
#include "host/values/column.h"
#include "host/values/times.h"

#include <strings.h>

enum { NAME_BYTES = 63, MOST_DIMENSIONS = 6, MOST_DEPTH = 2 * JSON_MAX_DEPTH };

const struct db_type convert_json = {DB_FORM_JSON}, convert_json_of_msgpack = {DB_FORM_JSON};
static const struct db_type any_text = {DB_FORM_TEXT};
static const char same_name[] = "two columns have the same name: rename one with AS";
#define HAS_NUL "a value has a NUL inside, which only a bytea can hold"
#define NAME_CHARSET                                                                               \
	"; if it is the body, name its character set in content_type, or in body.encoding if all " \
	"messages without a label have it"
static const char has_nul[] = HAS_NUL, bytes_have_nul[] = HAS_NUL NAME_CHARSET;
static const char bytes_are_no_text[] =
	"a value is not UTF-8, so only a bytea can hold it" NAME_CHARSET;
static const char too_many[] = "a value has too many parts: raise worker.memory_max";

static bool refuse(struct conversion *c, const char *why)
{
	c->error = why;
	return false;
}

/* ---- what a value is ------------------------------------------------------------------------- */

static bool is_array(const struct inboxd_tree *v)
{
	return v->kind == INBOXD_IS_ARRAY || v->kind == INBOXD_OWN_ARRAY;
}

static bool is_object(const struct inboxd_tree *v)
{
	return v->kind == INBOXD_IS_OBJECT || v->kind == INBOXD_IS_RECORD ||
		v->kind == INBOXD_OWN_OBJECT;
}

/* JSON has no NaN and no infinity. */
static bool is_finite(struct bytes number)
{
	return number.size != 0 && number.data[number.size - 1] <= '9';
}

/* Returns whether a number such as 3.0 or 1e7 is whole, although an integer type cannot read it. */
static bool is_whole_in_disguise(struct bytes number, int64_t *ret)
{
	size_t i = number.size;
	while (i > 1 && number.data[i - 1] >= '0' && number.data[i - 1] <= '9')
		i--;
	return i > 1 && decimal_read(number, 0, ret);
}

/* All types read such a number alike. */
static bool is_plain_integer(struct bytes number)
{
	size_t i = number.size;
	while (i != 0 && number.data[i - 1] >= '0' && number.data[i - 1] <= '9')
		i--;
	return i != number.size && (i == 0 || (i == 1 && number.data[0] == '-'));
}

/* Returns where the decimal point is, or NULL if the text is not a number such as -12.30. */
static const uint8_t *find_point(struct bytes text)
{
	const uint8_t *point = NULL;
	for (size_t i = 0; i < text.size; i++) {
		const uint8_t byte = text.data[i];
		if (byte == '.' && point == NULL)
			point = &text.data[i];
		else if ((byte < '0' || byte > '9') && (byte != '-' || i != 0))
			return NULL;
	}
	return point;
}

/* Returns whether text and bytea read these bytes alike. */
static bool is_plain_text(struct bytes text)
{
	uint8_t all = 0;
	for (size_t i = 0; i < text.size; i++) {
		if (text.data[i] == '\\' || text.data[i] == '\0')
			return false;
		all |= text.data[i];
	}
	return all < 0x80 || utf8_is_valid(text);
}

bool convert_looks_hexadecimal(struct bytes text)
{
	if (text.size < 2 || text.data[0] != '\\' || text.data[1] != 'x')
		return false;
	for (size_t i = 2; i < text.size; i++) {
		if (text.data[i] != '\0' && strchr(" \t\r\n", text.data[i]) != NULL)
			continue;
		if (++i == text.size || hex_value(text.data[i - 1]) < 0 ||
			hex_value(text.data[i]) < 0)
			return false;
	}
	return true;
}

bool convert_needs_type(const struct inboxd_tree *v)
{
	const struct bytes text = bytes_of_value(v->text);
	switch (v->kind) {
	case INBOXD_IS_NULL:
	case INBOXD_IS_BOOL:
		return column_form(v) == DB_FORM_JSON;
	case INBOXD_IS_NUMBER:
		return !is_plain_integer(text);
	case INBOXD_OWN_TEXT:
		return !is_plain_text(text);
	case INBOXD_IS_BYTES:
		return tree_type_of(v) != NULL || !is_plain_text(text);
	default:
		return true;
	}
}

static bool is_time(enum db_form form)
{
	return form >= DB_FORM_DATE && form <= DB_FORM_INTERVAL;
}

bool convert_is_checked(const struct db_type *type)
{
	while (type->element != NULL)
		type = type->element;
	for (uint32_t i = 0; i < type->n_fields; i++)
		if (convert_is_checked(type->fields[i].type))
			return true;
	return is_time(type->form) || type->form == DB_FORM_MONEY || type->is_name;
}

bool convert_may_be_misread(struct bytes text)
{
	for (size_t i = 0; i < text.size; i++)
		if (i == NAME_BYTES || (text.data[i] >= '0' && text.data[i] <= '9'))
			return true;
	return false;
}

/* Follows a link, and makes a number of a decimal. */
static bool resolve(struct conversion *c, const struct inboxd_tree *v, struct inboxd_tree *ret)
{
	int64_t units;
	*ret = v->kind == INBOXD_OWN_LINK ? *v->items : *v;
	if (ret->kind != INBOXD_OWN_DECIMAL)
		return true;
	if (ret->count > DECIMAL_SCALE_MAX || !decimal_read(bytes_of_value(ret->text), 0, &units))
		return refuse(c, "a decimal has a scale from 0 to 18, and 64 bits");
	AUTO(buf) struct buf text = {0};
	decimal_add(&text, units, ret->count);
	*ret = (struct inboxd_tree){.text = value_of_bytes(arena_copy(c->memory, buf_bytes(&text))),
		.kind = INBOXD_IS_NUMBER};
	return true;
}

/* Does the same, and parses a text that stands for JSON, an array or a row. */
static bool unpack(struct conversion *c, const struct inboxd_tree *v, struct inboxd_tree *ret)
{
	AUTO(buf) struct buf scratch = {0};
	size_t room = c->most_nodes != 0 ? c->most_nodes : SIZE_MAX;
	if (!resolve(c, v, ret))
		return false;
	if (ret->kind != INBOXD_OWN_JSON && column_form(ret) != DB_FORM_JSON)
		return !column_is_closed(ret) || column_open(c->memory, ret, &room) ||
			refuse(c, room == 0 ? too_many : "the type of a column has changed");
	const struct inboxd_tree *parsed =
		tree_parse(bytes_of_value(ret->text), c->memory, &scratch, &room);
	if (parsed == NULL)
		return refuse(
			c, room == 0 ? too_many : "a string is not JSON, or is nested too deeply");
	*ret = *parsed;
	return true;
}

/* ---- JSON ------------------------------------------------------------------------------------ */

static bool add_string(struct conversion *c, struct buf *out, struct bytes text)
{
	if (!utf8_is_valid(text))
		return refuse(c, "a string is not UTF-8");
	json_add_utf8(out, text);
	return true;
}

static void add_hexadecimal(struct buf *out, struct bytes bytes)
{
	buf_add_str(out, "\\x");
	buf_add_hex(out, bytes);
}

/* Turns 2027-01-02 03:04:05+01 into 2027-01-02T03:04:05+01:00.  Infinity, and other styles than
 * ISO, stay as they are. */
static void add_timestamp(struct buf *out, const char *text)
{
	const int n_date = (int)strspn(text, "0123456789-");
	if (text[n_date] != ' ') {
		buf_add_str(out, text);
		return;
	}
	const char *time = text + n_date + 1, *end = strchrnul(time, ' ');
	const bool lacks_minutes = end - time > 3 && (end[-3] == '+' || end[-3] == '-');
	buf_addf(out, "%.*sT%.*s%s%s", n_date, text, (int)(end - time), time,
		lacks_minutes ? ":00" : "", end);
}

/* Bytes that do not come from a bytea are taken for a string, if a text can hold them. */
static bool add_json_string(struct conversion *c, struct buf *out, const struct inboxd_tree *v)
{
	AUTO(buf) struct buf text = {0};
	const struct bytes bytes = bytes_or_empty(bytes_of_value(v->text));
	if ((v->kind == INBOXD_IS_BYTES || c->has_binary_strings) &&
		(column_form(v) == DB_FORM_BYTEA || memchr(bytes.data, 0, bytes.size) != NULL ||
			!utf8_is_valid(bytes)))
		add_hexadecimal(&text, bytes);
	else if (column_form(v) == DB_FORM_TIMESTAMP || column_form(v) == DB_FORM_TIMESTAMPTZ)
		add_timestamp(&text, v->text.data);
	else
		return add_string(c, out, bytes_of_value(v->text));
	return add_string(c, out, buf_bytes(&text));
}

static bool add_json(struct conversion *c, struct buf *out, const struct inboxd_tree *given);

/* Of several members with one name, only the last is written. */
static bool add_json_items(struct conversion *c, struct buf *out, const struct inboxd_tree *v)
{
	const bool has_names = is_object(v);
	const uint32_t *index = has_names ? tree_index(v, c->memory) : NULL;
	const char *comma = "";
	if (++c->depth > MOST_DEPTH)
		return refuse(c, "an array or object contains itself, or is nested too deeply");
	buf_add_byte(out, has_names ? '{' : '[');
	for (uint32_t i = 0; i < v->count; i++) {
		const struct inboxd_tree *item = &v->items[i];
		const struct bytes name = bytes_of_value(item->name);
		if (v->kind == INBOXD_IS_RECORD && name.size == 0)
			return refuse(c, same_name);
		if (has_names && tree_find(v, index, name) != item)
			continue;
		buf_add_str(out, comma);
		comma = ",";
		if (has_names && !add_string(c, out, name))
			return false;
		buf_add(out, ":", has_names);
		if (!add_json(c, out, item))
			return false;
	}
	buf_add_byte(out, has_names ? '}' : ']');
	c->depth--;
	return true;
}

static bool add_json(struct conversion *c, struct buf *out, const struct inboxd_tree *given)
{
	struct inboxd_tree v;
	if (!resolve(c, given, &v))
		return false;
	if (column_form(&v) == DB_FORM_HSTORE) {
		v = column_object_of_hstore(c->memory, &v);
		return add_json_items(c, out, &v);
	}
	const struct bytes text = bytes_of_value(v.text);
	switch (column_form(&v) == DB_FORM_JSON ? INBOXD_OWN_JSON : v.kind) {
	case INBOXD_IS_NULL:
		buf_add_str(out, "null");
		return true;
	case INBOXD_IS_NUMBER:
		if (!is_finite(text))
			return tree_type_of(&v) != NULL
				? add_string(c, out, text)
				: refuse(c, "JSON has no NaN and no infinity");
		__attribute__((fallthrough));
	case INBOXD_IS_BOOL:
	case INBOXD_OWN_DURATION:
	case INBOXD_OWN_JSON:
		buf_add(out, text.data, text.size);
		return true;
	case INBOXD_IS_STRING:
	case INBOXD_IS_BYTES:
	case INBOXD_OWN_TEXT:
		return add_json_string(c, out, &v);
	case INBOXD_IS_ARRAY:
	case INBOXD_IS_OBJECT:
	case INBOXD_IS_RECORD:
	case INBOXD_OWN_ARRAY:
	case INBOXD_OWN_OBJECT:
		return unpack(c, given, &v) && add_json_items(c, out, &v);
	default:
		return refuse(c, "a value is NaN, is not Unicode, or has an unknown kind");
	}
}

static struct bytes keep(struct conversion *c, const struct buf *text)
{
	return arena_copy(c->memory, bytes_or_empty(buf_bytes(text)));
}

bool convert_to_json(struct conversion *c, const struct inboxd_tree *value, struct bytes *ret)
{
	AUTO(buf) struct buf out = {0};
	if (!add_json(c, &out, value))
		return false;
	*ret = keep(c, &out);
	return true;
}

/* ---- bodies ---------------------------------------------------------------------------------- */

/* An array or object that was read from JSON is passed on as it came. */
static bool add_text(struct conversion *c, struct buf *out, const struct inboxd_tree *v)
{
	const bool is_single = v->kind <= INBOXD_IS_STRING || v->kind == INBOXD_IS_BYTES ||
		v->kind == INBOXD_OWN_TEXT;
	const bool is_from_json = (v->kind == INBOXD_IS_ARRAY || v->kind == INBOXD_IS_OBJECT) &&
		v->text.size != 0 && tree_type_of(v) == NULL;
	if (!is_single && !is_from_json)
		return add_json(c, out, v);
	buf_add(out, v->text.data, v->text.size);
	return true;
}

bool convert_to_body(
	struct conversion *c, const struct inboxd_tree *value, struct bytes *ret, bool *ret_is_json)
{
	AUTO(buf) struct buf out = {0};
	struct inboxd_tree v;
	if (!resolve(c, value, &v) || !add_text(c, &out, &v))
		return false;
	*ret_is_json = is_array(&v) || is_object(&v) || v.kind == INBOXD_OWN_JSON ||
		column_form(&v) == DB_FORM_JSON;
	*ret = v.kind == INBOXD_IS_NULL && !*ret_is_json ? bytes_of(NULL, 0) : keep(c, &out);
	return true;
}

/* ---- parameters ------------------------------------------------------------------------------ */

/* Says what add_for_type has appended. */
enum written { WRITTEN_NULL, WRITTEN_TEXT, WRITTEN_BYTES };

static bool add_for_type(struct conversion *c, struct buf *out, const struct inboxd_tree *given,
	const struct db_type *type, enum written *ret);

/* Appends an element of an array or a field of a row, and for a null the text `null`. */
static bool add_quoted(struct conversion *c, struct buf *out, const struct inboxd_tree *v,
	const struct db_type *type, const char *null)
{
	AUTO(buf) struct buf text = {0}, hexadecimal = {0};
	enum written written;
	c->depth++;
	if (!add_for_type(c, &text, v, type, &written))
		return false;
	c->depth--;
	if (written == WRITTEN_NULL) {
		buf_add_str(out, null);
		return true;
	}
	if (written == WRITTEN_BYTES)
		add_hexadecimal(&hexadecimal, buf_bytes(&text));
	const struct bytes all = buf_bytes(written == WRITTEN_BYTES ? &hexadecimal : &text);
	buf_add_byte(out, '"');
	for (size_t i = 0; i < all.size; i++) {
		buf_add(out, "\\", all.data[i] == '"' || all.data[i] == '\\');
		buf_add_byte(out, all.data[i]);
	}
	buf_add_byte(out, '"');
	return true;
}

/* Holds the length of an array in each dimension. */
struct shape {
	uint32_t lengths[MOST_DIMENSIONS];
	size_t n;
};

static const char ragged[] = "the inner arrays of an array must have one length, and not be empty";

/* The arrays inside an array are a further dimension, unless they are values of its element type.
 */
static bool may_have_dimensions(const struct db_type *type)
{
	return type->element->form != DB_FORM_JSON && type->element->form != DB_FORM_ARRAY;
}

static bool find_shape(
	struct conversion *c, struct inboxd_tree v, const struct db_type *type, struct shape *ret)
{
	for (ret->n = 0; is_array(&v);) {
		if (ret->n == MOST_DIMENSIONS)
			return refuse(c, "an array has more than 6 dimensions");
		ret->lengths[ret->n++] = v.count;
		if (v.count == 0 || !may_have_dimensions(type))
			return v.count != 0 || ret->n == 1 || refuse(c, ragged);
		if (!unpack(c, v.items, &v))
			return false;
	}
	return true;
}

static bool add_array(struct conversion *c, struct buf *out, const struct inboxd_tree *v,
	const struct db_type *type, const struct shape *shape, size_t dimension)
{
	const bool is_last = dimension + 1 == shape->n;
	if (v->count != shape->lengths[dimension])
		return refuse(c, ragged);
	buf_add_byte(out, '{');
	for (uint32_t i = 0; i < v->count; i++) {
		struct inboxd_tree inner = {0};
		buf_add(out, &type->delimiter, i != 0);
		if (may_have_dimensions(type) && !unpack(c, &v->items[i], &inner))
			return false;
		if (is_array(&inner) == is_last)
			return refuse(c, ragged);
		if (!(is_last ? add_quoted(c, out, &v->items[i], type->element, "NULL")
			      : add_array(c, out, &inner, type, shape, dimension + 1)))
			return false;
	}
	buf_add_byte(out, '}');
	return true;
}

static bool has_field(const struct db_type *type, struct inboxd_value name)
{
	for (uint32_t i = 0; i < type->n_fields; i++)
		if (inboxd_is(name, type->fields[i].name))
			return true;
	return false;
}

static bool holds_json(const struct db_type *type)
{
	return type->form == DB_FORM_JSON || (type->element != NULL && holds_json(type->element));
}

/* A field without a member is NULL.  `own` may be NULL: see INBOXD_OWN_JSON. */
static bool add_row(struct conversion *c, struct buf *out, const struct inboxd_tree *v,
	const struct inboxd_tree *own, const struct db_type *type)
{
	const uint32_t *index = tree_index(v, c->memory);
	for (uint32_t i = 0; i < v->count; i++)
		if (!has_field(type, v->items[i].name)) {
			c->member = v->items[i].name;
			return refuse(
				c, "an object has a member that is no field of the composite type");
		}
	buf_add_byte(out, '(');
	for (uint32_t i = 0; i < type->n_fields; i++) {
		const struct bytes name = bytes_str(type->fields[i].name);
		const struct inboxd_tree *member = own != NULL && !holds_json(type->fields[i].type)
			? tree_find(own, NULL, name)
			: tree_find(v, index, name);
		buf_add(out, ",", i != 0);
		if (member != NULL && !add_quoted(c, out, member, type->fields[i].type, ""))
			return false;
	}
	buf_add_byte(out, ')');
	return true;
}

/* Of several members with one name, hstore would keep any. */
static bool add_hstore(struct conversion *c, struct buf *out, const struct inboxd_tree *v)
{
	const uint32_t *index = tree_index(v, c->memory);
	const char *comma = "";
	for (uint32_t i = 0; i < v->count; i++) {
		const struct inboxd_tree *item = &v->items[i];
		const struct inboxd_tree name = {.text = item->name, .kind = INBOXD_IS_STRING};
		if (v->kind == INBOXD_IS_RECORD && item->name.size == 0)
			return refuse(c, same_name);
		if (tree_find(v, index, bytes_of_value(item->name)) != item)
			continue;
		buf_add_str(out, comma);
		comma = ",";
		if (!add_quoted(c, out, &name, &any_text, ""))
			return false;
		buf_add_str(out, "=>");
		if (!add_quoted(c, out, item, &any_text, "NULL"))
			return false;
	}
	return true;
}

/* A string stands for its bytes, unless it is what PostgreSQL and to_jsonb print for a bytea. */
static bool is_printed_bytea(const struct conversion *c, const struct inboxd_tree *v)
{
	const struct bytes text = bytes_of_value(v->text);
	const struct bytes *raw = c->raw != NULL ? (const void *)c->raw->data : NULL;
	if (v->kind == INBOXD_IS_BYTES)
		return false;
	if (column_form(v) == DB_FORM_BYTEA)
		return true;
	for (size_t i = 0;
		v->kind == INBOXD_OWN_TEXT && raw != NULL && i < c->raw->size / sizeof *raw; i++)
		if (bytes_equal(raw[i], text))
			return false;
	return convert_looks_hexadecimal(text);
}

/* A string or bytes of the plugin are JSON text, unless they are inside of another value. */
static bool add_for_json(struct conversion *c, struct buf *out, const struct inboxd_tree *v)
{
	const bool is_text = v->kind == INBOXD_OWN_TEXT || v->kind == INBOXD_IS_BYTES;
	const bool is_container = is_array(v) || is_object(v);
	return is_container || (is_text && c->depth == 0 && tree_type_of(v) == NULL)
		? add_text(c, out, v)
		: add_json(c, out, v);
}

/* ---- types that PostgreSQL may read as something else ---------------------------------------- */

/* Without its unit, the number would count the last field of a type such as `interval hour`. */
static void add_duration(struct buf *out, struct bytes nanoseconds)
{
	int64_t n = 0;
	(void)decimal_read(nanoseconds, 0, &n);
	decimal_add(out, n, 9);
	buf_add_str(out, " seconds");
}

static bool add_time(struct conversion *c, struct buf *out, const struct inboxd_tree *v,
	struct bytes text, enum db_form form)
{
	const char *error = NULL;
	if (v->kind == INBOXD_OWN_DURATION && form == DB_FORM_INTERVAL)
		add_duration(out, text);
	else if (v->kind == INBOXD_OWN_DURATION)
		error = "a duration is no date or time: give it to an interval";
	else if (form == DB_FORM_INTERVAL)
		error = times_add_duration(out, text);
	else
		error = times_add(out, text, form, c->settings);
	return error == NULL || refuse(c, error);
}

/* PostgreSQL skips the separator of thousands wherever it stands.  So with a decimal comma 12.30
 * would be 1230, and so would 12,30 with a decimal point.  The string "1.230" may mean either. */
static bool add_money(struct conversion *c, struct buf *out, const struct inboxd_tree *v,
	struct bytes text, bool has_decimal_comma)
{
	const uint8_t *point = has_decimal_comma ? find_point(text) : NULL;
	const uint8_t *last = memrchr(text.data, has_decimal_comma ? '.' : ',', text.size);
	size_t places = 0;
	while (last != NULL && last + places + 1 < text.data + text.size &&
		last[places + 1] >= '0' && last[places + 1] <= '9')
		places++;
	if (point != NULL ? places == 3 && v->kind != INBOXD_IS_NUMBER : places == 1 || places == 2)
		return refuse(c,
			"a separator in an amount may stand for thousands or for decimals: pass a "
			"number, or cast the parameter to numeric");
	buf_add(out, text.data, text.size);
	if (point != NULL)
		out->data[out->size - places - 1] = ',';
	return true;
}

/* Reads an element, a field or a bound of a literal, up to one of `ends`.  Returns NULL if the text
 * ends first.  *ret_is_quoted says whether any part of it has quotes or a backslash. */
static const char *read_item(
	const char *p, const char *ends, bool in_array, struct buf *ret, bool *ret_is_quoted)
{
	*ret_is_quoted = false;
	for (bool is_inside = false; *p != '\0'; p++) {
		if (!is_inside && strchr(ends, *p) != NULL)
			return p;
		const bool is_escape = (*p == '\\' && p[1] != '\0') ||
			(*p == '"' && p[1] == '"' && is_inside && !in_array);
		*ret_is_quoted |= is_escape || *p == '"';
		p += is_escape;
		if (*p == '"' && !is_escape)
			is_inside = !is_inside;
		else if (is_inside || is_escape || !in_array || !(*ret_is_quoted && *p == ' '))
			buf_add_byte(ret, (uint8_t)*p);
	}
	return NULL;
}

/* Converts one item of a literal.  Returns the rest of the text, or NULL after an error. */
static const char *add_item(struct conversion *c, struct buf *out, const char *p, const char *ends,
	const struct db_type *type, bool in_array)
{
	AUTO(buf) struct buf text = {0};
	bool is_quoted;
	const char *end = read_item(p, ends, in_array, &text, &is_quoted);
	if (end == NULL)
		return NULL;
	while (in_array && !is_quoted && text.size != 0 && text.data[text.size - 1] <= ' ')
		text.size--;
	const bool is_null =
		!is_quoted && (in_array ? strcasecmp(buf_str(&text), "NULL") == 0 : text.size == 0);
	if (is_null || !convert_is_checked(type)) {
		buf_add(out, p, (size_t)(end - p));
		return end;
	}
	const struct inboxd_tree item = {
		.text = {buf_str(&text), text.size}, .kind = INBOXD_OWN_TEXT};
	return add_quoted(c, out, &item, type, "") ? end : NULL;
}

/* p is at the opening bracket of a row or range.  Returns the rest as add_item does. */
static const char *add_bracketed(
	struct conversion *c, struct buf *out, const char *p, const struct db_type *type)
{
	const bool is_row = type->form == DB_FORM_ROW;
	for (uint32_t i = 0; p != NULL && i < (is_row ? type->n_fields : 2); i++) {
		if (i != 0 && *p != ',')
			return NULL;
		buf_add_byte(out, (uint8_t)*p);
		p = add_item(c, out, p + 1, is_row ? ",)" : ",)]",
			is_row ? type->fields[i].type : type->element, false);
	}
	return p;
}

/* Converts the parts of a text such as {a,b}, (a,b) or [a,b).  What stands between them is copied,
 * and checked by the server. */
static bool add_literal(
	struct conversion *c, struct buf *out, struct bytes text, const struct db_type *type)
{
	const bool in_array = type->form == DB_FORM_ARRAY;
	const char ends[] = {'}', type->delimiter, '\0'};
	const char *p = (const char *)arena_copy(c->memory, text).data;
	if (strlen(p) != text.size)
		return refuse(c, has_nul);
	for (bool is_open = false; p != NULL && *p != '\0';) {
		is_open |= *p == '{';
		if (in_array && is_open && strchr("{ \t\r\n", *p) == NULL &&
			strchr(ends, *p) == NULL)
			p = add_item(c, out, p, ends, type->element, true);
		else if (!in_array && (*p == '(' || *p == '['))
			p = add_bracketed(
				c, out, p, type->form == DB_FORM_MULTIRANGE ? type->element : type);
		else
			buf_add_byte(out, (uint8_t)*p++);
	}
	return p != NULL ||
		refuse(c, c->error != NULL ? c->error : "a string is no array, row or range");
}

/* A column of a type that is checked itself is passed on as PostgreSQL has printed it. */
static bool add_checked(struct conversion *c, struct buf *out, const struct inboxd_tree *v,
	const struct db_type *type)
{
	AUTO(buf) struct buf written = {0};
	struct bytes text = bytes_or_empty(bytes_of_value(v->text));
	const struct db_type *own = tree_type_of(v);
	if (own != NULL && convert_is_checked(own) && !own->is_name && !type->is_name) {
		buf_add(out, text.data, text.size);
		return true;
	}
	if (own == NULL && (is_array(v) || is_object(v))) {
		if (!add_text(c, &written, v))
			return false;
		text = buf_bytes(&written);
	}
	if (is_time(type->form))
		return add_time(c, out, v, text, type->form);
	if (type->form == DB_FORM_MONEY)
		return add_money(c, out, v, text, type->has_decimal_comma);
	if (!type->is_name)
		return add_literal(c, out, text, type);
	buf_add(out, text.data, text.size);
	return text.size <= NAME_BYTES ||
		refuse(c, "a string is too long for the type name, which would cut it");
}

/* ---- any type -------------------------------------------------------------------------------- */

static bool add_for_type(struct conversion *c, struct buf *out, const struct inboxd_tree *given,
	const struct db_type *type, enum written *ret)
{
	struct inboxd_tree v;
	struct shape shape = {0};
	int64_t whole;
	if (!resolve(c, given, &v))
		return false;
	*ret = WRITTEN_TEXT;
	if (c->depth == 0)
		c->has_base64 = tree_type_of(&v) == &convert_json_of_msgpack;
	if (type->form == DB_FORM_JSON && (v.kind != INBOXD_IS_NULL || v.text.data != NULL))
		return add_for_json(c, out, &v);

	const struct inboxd_tree *own = v.kind == INBOXD_OWN_JSON && v.count == 1 ? v.items : NULL;
	const bool has_parts = type->form == DB_FORM_ARRAY || type->form == DB_FORM_ROW ||
		type->form == DB_FORM_HSTORE;
	const bool is_single_json = column_form(&v) == DB_FORM_JSON && v.kind <= INBOXD_IS_STRING;
	if (((has_parts && tree_type_of(&v) != type) || is_single_json) && !unpack(c, given, &v))
		return false;
	if (v.kind == INBOXD_IS_NULL) {
		*ret = WRITTEN_NULL;
		return true;
	}
	if (type->form == DB_FORM_ARRAY && is_array(&v) && tree_type_of(&v) != type)
		return find_shape(c, v, type, &shape) && add_array(c, out, &v, type, &shape, 0);
	if (type->form == DB_FORM_ROW && is_object(&v) && tree_type_of(&v) != type)
		return add_row(c, out, &v, own, type);
	if (type->form == DB_FORM_HSTORE && is_object(&v))
		return add_hstore(c, out, &v);
	if (convert_is_checked(type) && v.kind != INBOXD_IS_INVALID)
		return add_checked(c, out, &v, type);

	if (type->form == DB_FORM_BYTEA && c->has_base64 && c->depth != 0)
		return refuse(c,
			"binary data inside of MessagePack would be stored as Base64: pass each "
			"value "
			"as a parameter, or decode it in the statement");
	if (type->form == DB_FORM_BYTEA && !is_printed_bytea(c, &v))
		*ret = WRITTEN_BYTES;
	if (type->form == DB_FORM_INTEGER && v.kind == INBOXD_IS_NUMBER &&
		is_whole_in_disguise(bytes_of_value(v.text), &whole))
		decimal_add(out, whole, 0);
	else if (tree_type_of(&v) != NULL) /* A column is passed on as PostgreSQL has printed it. */
		buf_add(out, v.text.data, v.text.size);
	else
		return add_text(c, out, &v);
	return true;
}

bool convert_to_parameter(struct conversion *c, const struct inboxd_tree *value,
	const struct db_type *type, struct db_value *ret)
{
	AUTO(buf) struct buf out = {0};
	enum written written;
	const bool is_bytes =
		(value->kind == INBOXD_OWN_LINK ? value->items : value)->kind == INBOXD_IS_BYTES;
	if (!add_for_type(c, &out, value, type != NULL ? type : &any_text, &written))
		return false;
	if (written == WRITTEN_TEXT && out.size != 0 && memchr(out.data, '\0', out.size) != NULL)
		return refuse(c, is_bytes ? bytes_have_nul : has_nul);
	if (written == WRITTEN_TEXT && is_bytes && !utf8_is_valid(buf_bytes(&out)))
		return refuse(c, bytes_are_no_text);
	const struct bytes text = written != WRITTEN_NULL ? keep(c, &out) : bytes_of(NULL, 0);
	*ret = (struct db_value){text.data, text.size, written == WRITTEN_BYTES};
	return true;
}
