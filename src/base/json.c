/* SPDX-License-Identifier: MIT */
/* A JSON scanner that checks the whole text in one pass and picks one value out of it.
 *
 * `rest` is what is left of the pointer at a value: "" at the value that is looked for, NULL at a
 * value that the pointer does not lead to. */
#include "base/json.h"

#include "base/utf8.h"

#include <endian.h>
#include <stdio.h>
#include <stdlib.h>

struct scan {
	const uint8_t *begin, *p, *end;
	struct json found;
	size_t depth;
	struct json_index *index; /* NULL: members are not noted */
	bool *has_flaws;          /* NULL: a flaw is an error */
};

static struct scan scan_of(struct bytes text)
{
	const uint8_t *p = text.size != 0 ? text.data : (const uint8_t *)"";
	return (struct scan){.begin = p, .p = p, .end = p + text.size};
}

static bool fail(struct scan *s, const char *why)
{
	s->found.why = why;
	return false;
}

/* A value is wrong, but it is clear where it ends.  False: that is an error. */
static bool pass_flaw(struct scan *s, const char *why)
{
	if (s->has_flaws == NULL)
		return fail(s, why);
	*s->has_flaws = true;
	return true;
}

static void skip_space(struct scan *s)
{
	while (s->p < s->end && (*s->p == ' ' || *s->p == '\n' || *s->p == '\r' || *s->p == '\t'))
		s->p++;
}

/* Reads \uXXXX. */
static bool read_unicode(const uint8_t *p, const uint8_t *end, uint32_t *ret)
{
	if (end - p < 6 || p[0] != '\\' || p[1] != 'u')
		return false;
	*ret = 0;
	for (int i = 2; i < 6; i++) {
		int digit = hex_value(p[i]);
		if (digit < 0)
			return false;
		*ret = *ret << 4 | (uint32_t)digit;
	}
	return true;
}

/* Reads the character that the escape at p stands for.  Returns the length of the escape; 0: it is
 * wrong, *ret_why says how. */
static size_t read_escape(const uint8_t *p, const uint8_t *end, uint32_t *ret, const char **ret_why)
{
	static const char from[] = "\"\\/bfnrt", to[] = "\"\\/\b\f\n\r\t";
	const char *simple = end - p >= 2 ? memchr(from, p[1], sizeof from - 1) : NULL;
	uint32_t low;
	if (simple != NULL) {
		*ret = (uint32_t)to[simple - from];
		return 2;
	}
	*ret_why = "unknown escape in a string";
	if (!read_unicode(p, end, ret))
		return 0;
	if (*ret < 0xd800 || *ret > 0xdfff)
		return 6;
	*ret_why = "lone surrogate in a string";
	if (*ret > 0xdbff || !read_unicode(p + 6, end, &low) || low < 0xdc00 || low > 0xdfff)
		return 0;
	*ret = 0x10000 + ((*ret - 0xd800) << 10) + (low - 0xdc00);
	return 12;
}

/* Past characters that need no look: ASCII but for control characters, quote and backslash.  Eight
 * at a time; a byte's top bit is set in `special` if it, or one before it, is none of these. */
static const uint8_t *skip_plain(const uint8_t *p, const uint8_t *end)
{
	const uint64_t ones = UINT64_C(0x0101010101010101), tops = ones << 7;
	while (end - p >= 8) {
		uint64_t v;
		memcpy(&v, p, sizeof v);
		v = le64toh(v);
		uint64_t quote = v ^ ones * '"', backslash = v ^ ones * '\\';
		uint64_t special = v | ((v - ones * 0x20) & ~v) | ((quote - ones) & ~quote) |
			((backslash - ones) & ~backslash);
		if ((special & tops) != 0)
			return p + __builtin_ctzll(special & tops) / 8;
		p += 8;
	}
	while (p < end && *p >= 0x20 && *p < 0x80 && *p != '"' && *p != '\\')
		p++;
	return p;
}

/* Over a string token, p at its quote. */
static bool scan_string(struct scan *s)
{
	size_t n;
	for (s->p++;; s->p += n) {
		const char *why = "string is not UTF-8";
		uint32_t c;
		s->p = skip_plain(s->p, s->end);
		if (s->p == s->end)
			return fail(s, "string without end");
		if (*s->p == '"')
			break;
		if (*s->p < 0x20 && !pass_flaw(s, "control character in a string"))
			return false;
		n = *s->p == '\\' ? read_escape(s->p, s->end, &c, &why)
				  : utf8_decode(s->p, (size_t)(s->end - s->p), NULL);
		if (n != 0)
			continue;
		if (*s->p == '\\' && !read_unicode(s->p, s->end, &c))
			return fail(s, why);
		if (!pass_flaw(s, why))
			return false;
		n = 1;
	}
	s->p++;
	return true;
}

/* Goes over one of two characters, if it is the next. */
static bool skip_one(struct scan *s, char a, char b)
{
	bool is_next = s->p < s->end && (*s->p == (uint8_t)a || *s->p == (uint8_t)b);
	s->p += is_next;
	return is_next;
}

static bool scan_digits(struct scan *s)
{
	const uint8_t *begin = s->p;
	while (s->p < s->end && *s->p >= '0' && *s->p <= '9')
		s->p++;
	return s->p != begin || fail(s, "digit expected in a number");
}

static bool scan_number(struct scan *s)
{
	(void)skip_one(s, '-', '-');
	if (!skip_one(s, '0', '0') && !scan_digits(s))
		return false;
	if (skip_one(s, '.', '.') && !scan_digits(s))
		return false;
	if (!skip_one(s, 'e', 'E'))
		return true;
	(void)skip_one(s, '+', '-');
	return scan_digits(s);
}

static bool scan_scalar(struct scan *s, enum json_kind *ret_kind)
{
	static const struct {
		const char *text;
		enum json_kind kind;
	} words[] = {{"true", JSON_BOOL}, {"false", JSON_BOOL}, {"null", JSON_NULL},
		{"NaN", JSON_NUMBER}, {"Infinity", JSON_NUMBER}, {"-Infinity", JSON_NUMBER}};
	*ret_kind = *s->p == '"' ? JSON_STRING : JSON_NUMBER;
	if (*s->p == '"')
		return scan_string(s);
	if ((*s->p >= '0' && *s->p <= '9') ||
		(*s->p == '-' && (s->end - s->p < 2 || s->p[1] != 'I')))
		return scan_number(s);
	for (size_t i = 0; i < sizeof words / sizeof words[0]; i++) {
		size_t n = strlen(words[i].text);
		if ((size_t)(s->end - s->p) >= n && memcmp(s->p, words[i].text, n) == 0) {
			if (words[i].kind == JSON_NUMBER &&
				!pass_flaw(s, "value expected, not NaN or Infinity"))
				return false;
			s->p += n;
			*ret_kind = words[i].kind;
			return true;
		}
	}
	return fail(s, "value expected");
}

struct json_token json_scalar(const uint8_t *begin, const uint8_t *end)
{
	const uint8_t *plain = begin != end && *begin == '"' ? skip_plain(begin + 1, end) : end;
	if (plain != end && *plain == '"')
		return (struct json_token){(size_t)(plain + 1 - begin), JSON_STRING};
	bool has_flaws = false;
	enum json_kind kind;
	struct scan s = {.p = begin, .end = end, .has_flaws = &has_flaws};
	if (begin == end || !scan_scalar(&s, &kind))
		return (struct json_token){0};
	const size_t size = (size_t)(s.p - begin);
	return (struct json_token){size, (uint8_t)kind,
		kind == JSON_STRING && memchr(begin, '\\', size) != NULL, has_flaws};
}

/* Whether a pointer's first token, which begins behind its slash, is this name. */
static bool is_name(const char *token, struct bytes name)
{
	size_t i = 0;
	for (; *token != '\0' && *token != '/'; token++, i++) {
		uint8_t c = (uint8_t)*token;
		if (c == '~' && token[1] != '\0')
			c = *++token == '1' ? '/' : '~';
		if (i == name.size || name.data[i] != c)
			return false;
	}
	return i == name.size;
}

/* The same for a string token. */
static bool is_raw_name(const char *token, struct bytes raw)
{
	if (raw.data[1] != (uint8_t)*token && raw.data[1] != '\\' && raw.data[1] != '"' &&
		*token != '~')
		return false; /* most names differ in their first byte */
	if (memchr(raw.data, '\\', raw.size) == NULL)
		return is_name(token, bytes_of(raw.data + 1, raw.size - 2));
	struct buf name = {0};
	json_unescape(raw, &name);
	bool is_same = is_name(token, buf_bytes(&name));
	buf_done(&name);
	return is_same;
}

/* RFC 6901: digits without leading zeros; "-" stands behind the last element, where nothing is. */
static bool is_index(const char *token, size_t index)
{
	char text[24];
	if (strtoull(token, NULL, 10) != index)
		return false;
	(void)snprintf(text, sizeof text, "%zu", index);
	return is_name(token, bytes_str(text));
}

/* Over a member's name and colon. */
static bool scan_name(struct scan *s, struct bytes *ret_raw)
{
	const uint8_t *begin = s->p;
	if (s->p == s->end || *s->p != '"')
		return fail(s, "name expected in an object");
	if (!scan_string(s))
		return false;
	*ret_raw = bytes_of(begin, (size_t)(s->p - begin));
	skip_space(s);
	return skip_one(s, ':', ':') || fail(s, "colon expected behind a name");
}

static bool scan_value(struct scan *s, const char *rest);

/* Over the value of a member, which gets its place in the index. */
static bool index_value(struct scan *s, struct bytes name)
{
	struct json_index *index = s->index;
	if (index->n >= JSON_INDEX_MAX) {
		index->n = JSON_INDEX_MAX + 1;
		return scan_value(s, NULL);
	}
	struct json_member *m = &index->members[index->n++];
	if (!scan_value(s, ""))
		return false;
	*m = (struct json_member){.name = (uint32_t)(name.data - s->begin),
		.name_size = (uint32_t)name.size,
		.value = (uint32_t)(s->found.raw.data - s->begin),
		.value_size = (uint32_t)s->found.raw.size,
		.kind = (uint8_t)s->found.kind,
		.next = index->n};
	return true;
}

/* Over an array or object, p at its opening bracket. */
static bool scan_container(struct scan *s, const char *rest)
{
	const bool is_object = *s->p == '{';
	const char *token = rest != NULL && *rest == '/' ? rest + 1 : NULL;
	const bool is_indexed = is_object && s->index != NULL && rest != NULL;
	if (s->depth++ == JSON_MAX_DEPTH)
		return fail(s, "nested too deep");
	s->p++;
	skip_space(s);
	for (size_t i = 0; s->p < s->end && *s->p != (is_object ? '}' : ']'); i++) {
		struct bytes name;
		if (i != 0 && !skip_one(s, ',', ','))
			return fail(s, "comma or closing bracket expected");
		skip_space(s);
		if (is_object && !scan_name(s, &name))
			return false;
		bool is_on_the_way = token != NULL &&
			(is_object ? is_raw_name(token, name) : is_index(token, i));
		if (is_on_the_way) /* it replaces an earlier member of the same name */
			s->found = (struct json){0};
		const char *further = is_on_the_way ? token + strcspn(token, "/") : NULL;
		if (is_indexed ? !index_value(s, name) : !scan_value(s, further))
			return false;
		skip_space(s);
	}
	if (s->p == s->end)
		return fail(s, is_object ? "object without end" : "array without end");
	s->p++;
	s->depth--;
	return true;
}

/* rest begins with a slash. */
static bool may_have_token(enum json_kind kind, const char *rest)
{
	if (kind != JSON_ARRAY)
		return kind == JSON_OBJECT;
	const size_t n = strcspn(++rest, "/");
	return n != 0 && (strspn(rest, "0123456789") == n || (n == 1 && *rest == '-'));
}

static bool scan_value(struct scan *s, const char *rest)
{
	skip_space(s);
	if (s->p == s->end)
		return fail(s, "text ends where a value is expected");
	const uint8_t *begin = s->p;
	enum json_kind kind = *begin == '{' ? JSON_OBJECT : JSON_ARRAY;
	bool is_container = *begin == '{' || *begin == '[';
	if (is_container ? !scan_container(s, rest) : !scan_scalar(s, &kind))
		return false;
	if (rest == NULL)
		return true;
	if (*rest == '\0')
		s->found =
			(struct json){.kind = kind, .raw = bytes_of(begin, (size_t)(s->p - begin))};
	else if (!may_have_token(kind, rest))
		s->found = (struct json){.obstacle = {kind, begin, rest}};
	return true;
}

/* With an index, the pointer is "". */
static bool scan_text(struct bytes text, const char *pointer, struct json_index *index,
	bool *has_flaws, struct json *ret)
{
	struct scan s = scan_of(text);
	s.index = index;
	s.has_flaws = has_flaws;
	if (text.size >= 3 && memcmp(s.p, "\xef\xbb\xbf", 3) == 0)
		s.p += 3;
	bool is_valid = scan_value(&s, pointer);
	if (is_valid) {
		skip_space(&s);
		is_valid = s.p == s.end || fail(&s, "something stands behind the value");
	}
	*ret = s.found;
	if (!is_valid)
		*ret = (struct json){.why = s.found.why, .at = text.size - (size_t)(s.end - s.p)};
	return is_valid;
}

bool json_find(struct bytes text, const char *pointer, struct json *ret)
{
	return scan_text(text, pointer, NULL, NULL, ret);
}

/* The last member with the token's name, among those of one object; NULL: there is none. */
static const struct json_member *find_member(const struct json_index *index, struct bytes text,
	size_t first, size_t end, const char *token)
{
	const struct json_member *found = NULL;
	for (size_t i = first; i < end; i = index->members[i].next) {
		const struct json_member *m = &index->members[i];
		if (is_raw_name(token, bytes_of(text.data + m->name, m->name_size)))
			found = m;
	}
	return found;
}

bool json_find_by(
	struct json_index *index, struct bytes text, const char *pointer, struct json *ret)
{
	if (!index->is_made) {
		index->is_made = true;
		index->has_flaws = false;
		index->n = 0;
		if (text.size > UINT32_MAX || !scan_text(text, "", index, &index->has_flaws, ret))
			index->n = JSON_INDEX_MAX + 1;
	}
	if (index->n == 0 || index->n > JSON_INDEX_MAX || *pointer != '/')
		return scan_text(text, pointer, NULL, &index->has_flaws, ret);
	for (size_t first = 0, end = index->n;;) {
		const struct json_member *m = find_member(index, text, first, end, ++pointer);
		*ret = (struct json){0};
		if (m == NULL)
			return true;
		ret->kind = (enum json_kind)m->kind;
		ret->raw = bytes_of(text.data + m->value, m->value_size);
		pointer += strcspn(pointer, "/");
		if (*pointer == '\0')
			return true;
		if (ret->kind != JSON_OBJECT)
			return scan_text(ret->raw, pointer, NULL, &index->has_flaws, ret);
		first = (size_t)(m - index->members) + 1;
		end = m->next;
	}
}

struct json_each json_each_of(const struct json *container)
{
	struct bytes raw = container->raw;
	if (container->kind < JSON_ARRAY)
		return (struct json_each){0};
	return (struct json_each){
		.rest = bytes_of(raw.data + 1, raw.size - 1), .is_object = *raw.data == '{'};
}

bool json_each_next(struct json_each *e)
{
	struct scan s = scan_of(e->rest);
	bool has_flaws;
	s.has_flaws = e->passes_flaws ? &has_flaws : NULL;
	skip_space(&s);
	(void)skip_one(&s, ',', ',');
	skip_space(&s);
	if (*s.p == '}' || *s.p == ']')
		return false;
	bool is_there = (!e->is_object || scan_name(&s, &e->name)) && scan_value(&s, "");
	e->value = s.found;
	e->rest = bytes_of(s.p, (size_t)(s.end - s.p));
	return is_there;
}

void json_unescape(struct bytes raw, struct buf *out)
{
	const uint8_t *p = raw.data + 1, *end = raw.data + raw.size - 1;
	while (p < end) {
		const uint8_t *escape = memchr(p, '\\', (size_t)(end - p));
		const uint8_t *stop = escape != NULL ? escape : end;
		buf_add(out, p, (size_t)(stop - p));
		p = stop;
		if (escape != NULL) {
			uint32_t c = 0;
			const char *why;
			size_t n = read_escape(p, end, &c, &why);
			utf8_add(out, n != 0 ? c : '\\');
			p += n != 0 ? n : 1;
		}
	}
}

void json_text(const struct json *value, struct buf *out)
{
	if (value->kind == JSON_STRING)
		json_unescape(value->raw, out);
	else
		buf_add(out, value->raw.data, value->raw.size);
}

char *json_new_text(const struct json *value)
{
	struct buf text = {0};
	if (value->kind != JSON_ABSENT)
		json_text(value, &text);
	char *copy = xstrdup(buf_str(&text));
	buf_done(&text);
	return copy;
}

const char *json_pointer_error(const char *pointer)
{
	if (*pointer != '\0' && *pointer != '/')
		return "a JSON pointer begins with a slash, as in /order/id";
	for (const char *p = pointer; *p != '\0'; p++)
		if (*p == '~' && p[1] != '0' && p[1] != '1')
			return "~ in a JSON pointer is written ~0, and / inside a name ~1";
	return NULL;
}

static void add_escaped(struct buf *out, uint32_t c)
{
	if (c == '"' || c == '\\')
		buf_add(out, (const uint8_t[]){'\\', (uint8_t)c}, 2);
	else if (c < 0x10000)
		buf_addf(out, "\\u%04x", c);
	else
		buf_addf(out, "\\u%04x\\u%04x", 0xd800 + ((c - 0x10000) >> 10),
			0xdc00 + (c & 0x3ff));
}

void json_add_utf8(struct buf *out, struct bytes text)
{
	size_t plain = 0;
	buf_add_byte(out, '"');
	for (size_t i = 0; i < text.size; i++) {
		const uint8_t byte = text.data[i];
		if (byte >= ' ' && byte != '"' && byte != '\\')
			continue;
		buf_add(out, text.data + plain, i - plain);
		add_escaped(out, byte);
		plain = i + 1;
	}
	if (plain < text.size)
		buf_add(out, text.data + plain, text.size - plain);
	buf_add_byte(out, '"');
}

void json_add_string(struct buf *out, struct bytes text)
{
	static const char letters[' '] = {
		['\b'] = 'b', ['\f'] = 'f', ['\n'] = 'n', ['\r'] = 'r', ['\t'] = 't'};
	buf_add_byte(out, '"');
	for (size_t i = 0; i < text.size;) {
		uint32_t c = 0;
		size_t n = utf8_decode(text.data + i, text.size - i, &c);
		if (n == 0)
			buf_addf(out, "\\\\x%02x", text.data[i]);
		else if (c < sizeof letters && letters[c] != '\0')
			buf_addf(out, "\\%c", letters[c]);
		else if (c == '"' || c == '\\' || !utf8_is_visible(c))
			add_escaped(out, c);
		else
			buf_add(out, text.data + i, n);
		i += n != 0 ? n : 1;
	}
	buf_add_byte(out, '"');
}

void json_add_visible(struct buf *out, struct bytes json)
{
	for (size_t i = 0; i < json.size;) {
		uint32_t c = 0;
		const size_t n = utf8_decode(json.data + i, json.size - i, &c);
		if (n == 0)
			buf_addf(out, "\\\\x%02x", json.data[i]);
		else if (c > '~' && !utf8_is_visible(c))
			add_escaped(out, c);
		else
			buf_add(out, json.data + i, n);
		i += n != 0 ? n : 1;
	}
}
