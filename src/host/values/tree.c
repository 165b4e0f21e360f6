/* SPDX-License-Identifier: MIT */
/* Allocates nodes, parses JSON into them, and finds members by name. */
#include "host/values/tree.h"

#include "base/fd.h"
#include "base/json.h"

#include <stdlib.h>

struct inboxd_tree *tree_new_items(struct arena *memory, size_t n, const struct db_type *type)
{
	struct tree_branch *branch =
		arena_alloc(memory, sizeof *branch + n * sizeof *branch->items);
	branch->type = type;
	branch->index = NULL;
	return branch->items;
}

/* ---- JSON ------------------------------------------------------------------------------------ */

/* The text is copied once.  Strings and numbers stay in that copy, where they get their NUL. */
struct parser {
	const uint8_t *begin, *p, *end;
	char *copy;
	struct arena *memory;
	struct buf *open; /* Holds the finished items of the arrays and objects that are open. */
	size_t room, depth;
};

/* Skips white space, and returns the next byte or 0. */
static inline uint8_t peek(struct parser *s)
{
	for (; s->p < s->end; s->p++)
		if (*s->p > ' ' ||
			(*s->p != ' ' && *s->p != '\n' && *s->p != '\r' && *s->p != '\t'))
			return *s->p;
	return 0;
}

static inline bool take(struct parser *s, uint8_t c)
{
	const bool is_next = peek(s) == c;
	s->p += is_next;
	return is_next;
}

static size_t unescape(struct bytes raw, char *to)
{
	AUTO(buf) struct buf text = {0};
	json_unescape(raw, &text);
	memcpy(to, text.data, text.size);
	return text.size;
}

static inline bool parse_scalar(struct parser *s, struct inboxd_value *ret, uint32_t *ret_kind)
{
	static const uint8_t kinds[] = {[JSON_NULL] = INBOXD_IS_NULL,
		[JSON_BOOL] = INBOXD_IS_BOOL,
		[JSON_NUMBER] = INBOXD_IS_NUMBER,
		[JSON_STRING] = INBOXD_IS_STRING};
	const struct json_token token = json_scalar(s->p, s->end);
	if (token.size == 0)
		return false;
	char *text = s->copy + (s->p - s->begin);
	size_t size = token.size;
	if (token.kind == JSON_STRING) {
		text++;
		size = token.has_escapes ? unescape(bytes_of(s->p, size), text) : size - 2;
	}
	text[size] = '\0';
	s->p += token.size;
	*ret = token.kind != JSON_NULL ? (struct inboxd_value){text, size} : inboxd_null();
	*ret_kind = token.has_flaws ? INBOXD_IS_INVALID : kinds[token.kind];
	return true;
}

static bool parse_container(struct parser *s, struct inboxd_tree *ret);

static inline bool parse_value(struct parser *s, struct inboxd_tree *ret)
{
	const uint8_t c = peek(s);
	if (s->room == 0)
		return false;
	s->room--;
	if (c == '{' || c == '[')
		return parse_container(s, ret);
	return parse_scalar(s, &ret->text, &ret->kind);
}

static bool parse_container(struct parser *s, struct inboxd_tree *ret)
{
	const uint8_t *begin = s->p++;
	const bool is_object = *begin == '{';
	const uint8_t closer = is_object ? '}' : ']';
	const size_t first = s->open->size;
	if (s->depth++ == JSON_MAX_DEPTH)
		return false;
	for (bool has_more = peek(s) != closer; has_more; has_more = take(s, ',')) {
		struct inboxd_tree item = {0};
		if (is_object &&
			(peek(s) != '"' || !parse_scalar(s, &item.name, &item.kind) ||
				!take(s, ':')))
			return false;
		if (!parse_value(s, &item))
			return false;
		buf_add(s->open, &item, sizeof item);
	}
	if (!take(s, closer))
		return false;
	const size_t size = s->open->size - first;
	ret->count = (uint32_t)(size / sizeof *ret);
	if (size != 0)
		ret->items = memcpy(
			tree_new_items(s->memory, ret->count, NULL), s->open->data + first, size);
	ret->kind = is_object ? INBOXD_IS_OBJECT : INBOXD_IS_ARRAY;
	ret->text = (struct inboxd_value){(const char *)begin, (size_t)(s->p - begin)};
	s->open->size = first;
	s->depth--;
	return true;
}

const struct inboxd_tree *tree_parse(
	struct bytes text, struct arena *memory, struct buf *scratch, size_t *room)
{
	if (text.size == 0)
		return NULL;
	struct inboxd_tree *root = arena_alloc(memory, sizeof *root + text.size + 1);
	struct parser s = {text.data, text.data, text.data + text.size,
		memcpy(root + 1, text.data, text.size), memory, scratch, *room, 0};
	*root = (struct inboxd_tree){0};
	buf_clear(scratch);
	if (text.size >= 3 && memcmp(text.data, "\xef\xbb\xbf", 3) == 0)
		s.p += 3;
	const bool is_valid = parse_value(&s, root) && peek(&s) == 0 && s.p == s.end;
	*room = s.room;
	return is_valid ? root : NULL;
}

/* ---- members by name ------------------------------------------------------------------------- */

static int by_name(const void *left, const void *right, void *members)
{
	const struct inboxd_tree *items = members;
	const uint32_t a = *(const uint32_t *)left, b = *(const uint32_t *)right;
	const int order =
		bytes_compare(bytes_of_value(items[a].name), bytes_of_value(items[b].name));
	return order != 0 ? order : (a > b) - (a < b);
}

const uint32_t *tree_index(const struct inboxd_tree *object, struct arena *memory)
{
	if (object->count <= TREE_MOST_WITHOUT_INDEX)
		return NULL;
	uint32_t *index = arena_alloc(memory, object->count * sizeof *index);
	for (uint32_t i = 0; i < object->count; i++)
		index[i] = i;
	qsort_r(index, object->count, sizeof *index, by_name, UNCONST(object->items));
	return index;
}

const struct inboxd_tree *tree_find(
	const struct inboxd_tree *object, const uint32_t *index, struct bytes name)
{
	const struct inboxd_tree *items = object->items;
	uint32_t begin = 0, end = object->count;
	if (index == NULL) {
		while (end-- != 0)
			if (bytes_equal(bytes_of_value(items[end].name), name))
				return &items[end];
		return NULL;
	}
	while (begin < end) {
		const uint32_t middle = begin + (end - begin) / 2;
		if (bytes_compare(bytes_of_value(items[index[middle]].name), name) <= 0)
			begin = middle + 1;
		else
			end = middle;
	}
	const struct inboxd_tree *last = end != 0 ? &items[index[end - 1]] : NULL;
	return last != NULL && bytes_equal(bytes_of_value(last->name), name) ? last : NULL;
}
