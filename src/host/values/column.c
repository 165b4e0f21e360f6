/* SPDX-License-Identifier: MIT */
/* Parses the output of PostgreSQL's arrays and rows, and gives each value its kind. */
#include "host/values/column.h"

#include "base/fd.h"

static const char json_spaces[] = " \t\r\n";

struct inboxd_tree column_blank(struct arena *memory, const struct db_type *type)
{
	return (struct inboxd_tree){.items = tree_new_items(memory, 0, type)};
}

/* ---- one value ------------------------------------------------------------------------------- */

static void fill_bytea(struct arena *memory, struct inboxd_tree *node, struct bytes text)
{
	if (text.size < 2 || memcmp(text.data, "\\x", 2) != 0) {
		node->kind = INBOXD_IS_STRING; /* The handler has asked for another bytea_output. */
		return;
	}
	const size_t n = text.size / 2 - 1;
	char *bytes = arena_zalloc(memory, n + 1);
	for (size_t i = 0; i < n; i++)
		bytes[i] = (char)hex_byte((const char *)text.data + 2 * i + 2);
	node->text = (struct inboxd_value){bytes, n};
}

static uint32_t kind_of_json(const char *text)
{
	switch (text[strspn(text, json_spaces)]) {
	case '{':
		return INBOXD_IS_OBJECT;
	case '[':
		return INBOXD_IS_ARRAY;
	case '"':
		return INBOXD_IS_STRING;
	case 't':
	case 'f':
		return INBOXD_IS_BOOL;
	case 'n':
		return INBOXD_IS_NULL;
	default:
		return INBOXD_IS_NUMBER;
	}
}

void column_fill(struct arena *memory, struct inboxd_tree *node, struct bytes text)
{
	static const uint8_t kinds[] = {[DB_FORM_TEXT] = INBOXD_IS_STRING,
		[DB_FORM_BOOL] = INBOXD_IS_BOOL,
		[DB_FORM_INTEGER] = INBOXD_IS_NUMBER,
		[DB_FORM_NUMBER] = INBOXD_IS_NUMBER,
		[DB_FORM_BYTEA] = INBOXD_IS_BYTES,
		[DB_FORM_DATE] = INBOXD_IS_STRING,
		[DB_FORM_TIME] = INBOXD_IS_STRING,
		[DB_FORM_TIMETZ] = INBOXD_IS_STRING,
		[DB_FORM_TIMESTAMP] = INBOXD_IS_STRING,
		[DB_FORM_TIMESTAMPTZ] = INBOXD_IS_STRING,
		[DB_FORM_INTERVAL] = INBOXD_IS_STRING,
		[DB_FORM_ARRAY] = INBOXD_IS_ARRAY,
		[DB_FORM_ROW] = INBOXD_IS_RECORD,
		[DB_FORM_MONEY] = INBOXD_IS_STRING,
		[DB_FORM_HSTORE] = INBOXD_IS_STRING,
		[DB_FORM_RANGE] = INBOXD_IS_STRING,
		[DB_FORM_MULTIRANGE] = INBOXD_IS_STRING};
	const enum db_form form = tree_branch_of(node)->type->form;
	if (text.data == NULL) {
		*node = (struct inboxd_tree){.name = node->name};
		return;
	}
	node->text = value_of_bytes(text);
	node->kind = form == DB_FORM_JSON ? kind_of_json(node->text.data) : kinds[form];
	if (form == DB_FORM_BOOL)
		node->text = inboxd_text(text.data[0] == 't' ? "true" : "false");
	else if (form == DB_FORM_BYTEA)
		fill_bytea(memory, node, text);
}

/* ---- arrays and rows ------------------------------------------------------------------------- */

/* Returns where the element or field at p ends: at the next delimiter or `closer` that is outside
 * of quotes and of inner arrays. */
static const char *find_end(const char *p, char delimiter, char closer)
{
	bool is_quoted = false;
	for (size_t depth = 0; *p != '\0'; p++) {
		if (*p == '\\' && p[1] != '\0')
			p++;
		else if (*p == '"')
			is_quoted = !is_quoted;
		else if (is_quoted)
			continue;
		else if (depth == 0 && (*p == delimiter || *p == closer))
			break;
		else if (closer == '}')
			depth += (size_t)((*p == '{') - (*p == '}'));
	}
	return p;
}

/* An array puts a backslash in front of a quote, and a row doubles the quote. */
static struct bytes unquote(struct arena *memory, const char *p, const char *end)
{
	if (*p != '"')
		return arena_copy(memory, bytes_of(p, (size_t)(end - p)));
	char *text = arena_alloc(memory, (size_t)(end - p)), *to = text;
	for (p++; p < end - 1; p++) {
		p += *p == '\\' || *p == '"';
		*to++ = *p;
	}
	*to = '\0';
	return bytes_of(text, (size_t)(to - text));
}

/* The text may begin with its bounds, as in [0:1]={7,8}.  An inner array has the same type. */
static bool open_array(struct arena *memory, struct inboxd_tree *node, size_t room)
{
	const struct db_type *type = tree_branch_of(node)->type;
	const char *first = strchrnul(node->text.data, '{'), *p = first;
	size_t n = 0;
	for (; *p != '\0' && *p != '}' && first[1] != '}'; n++)
		p = find_end(p + 1, type->delimiter, '}');
	if (*p == '\0' || n > room)
		return false;
	if (n == 0) /* It is opened at each use, and a loop over it compares its items. */
		return true;
	struct inboxd_tree *items = tree_new_items(memory, n, type);
	const struct inboxd_tree blank =
		column_blank(memory, first[1] == '{' ? type : type->element);
	p = first;
	for (size_t i = 0; i < n; i++) {
		const char *begin = p + 1;
		p = find_end(begin, type->delimiter, '}');
		const bool is_null = p - begin == 4 && memcmp(begin, "NULL", 4) == 0;
		items[i] = blank;
		column_fill(
			memory, &items[i], is_null ? bytes_of(NULL, 0) : unquote(memory, begin, p));
	}
	node->items = items;
	node->count = (uint32_t)n;
	return true;
}

static bool open_row(struct arena *memory, struct inboxd_tree *node, size_t room)
{
	const struct db_type *type = tree_branch_of(node)->type;
	struct inboxd_tree *items = tree_new_items(memory, type->n_fields, type);
	const char *p = node->text.data;
	for (uint32_t i = 0; i < type->n_fields; i++) {
		if (*p != (i == 0 ? '(' : ','))
			return false;
		const char *begin = p + 1;
		p = find_end(begin, ',', ')');
		items[i] = column_blank(memory, type->fields[i].type);
		items[i].name = inboxd_text(type->fields[i].name);
		column_fill(memory, &items[i],
			p == begin ? bytes_of(NULL, 0) : unquote(memory, begin, p));
	}
	if (type->n_fields > room || strcmp(p, type->n_fields != 0 ? ")" : "()") != 0)
		return false;
	node->items = items;
	node->count = type->n_fields;
	return true;
}

/* The text is like "a"=>"1", "b"=>NULL. */
struct inboxd_tree column_object_of_hstore(struct arena *memory, const struct inboxd_tree *node)
{
	AUTO(buf) struct buf members = {0};
	for (const char *p = node->text.data; *p == '"'; p += strspn(p, ", ")) {
		const char *arrow = find_end(p, '=', '='), *value = arrow + strspn(arrow, "=>");
		struct inboxd_tree member = {.name = value_of_bytes(unquote(memory, p, arrow))};
		p = find_end(value, ',', ',');
		if (*value == '"') {
			member.text = value_of_bytes(unquote(memory, value, p));
			member.kind = INBOXD_IS_STRING;
		}
		buf_add(&members, &member, sizeof member);
	}
	const size_t n = members.size / sizeof(struct inboxd_tree);
	struct inboxd_tree *items = tree_new_items(memory, n, NULL);
	if (n != 0)
		memcpy(items, members.data, members.size);
	return (struct inboxd_tree){.items = items, .count = (uint32_t)n, .kind = INBOXD_IS_OBJECT};
}

static bool open_json(struct arena *memory, struct inboxd_tree *node, size_t *room)
{
	AUTO(buf) struct buf scratch = {0};
	const struct inboxd_tree *parsed =
		tree_parse(bytes_of_value(node->text), memory, &scratch, room);
	if (parsed != NULL && parsed->count != 0) {
		tree_branch_of(parsed)->type = tree_branch_of(node)->type;
		node->items = parsed->items;
		node->count = parsed->count;
	}
	return parsed != NULL;
}

bool column_open(struct arena *memory, struct inboxd_tree *node, size_t *room)
{
	const enum db_form form = tree_branch_of(node)->type->form;
	if (form == DB_FORM_JSON)
		return open_json(memory, node, room);
	if (!(form == DB_FORM_ARRAY ? open_array(memory, node, *room)
				    : open_row(memory, node, *room)))
		return false;
	*room -= node->count;
	return true;
}
